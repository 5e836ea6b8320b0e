// `ledgerline restore` from an archive: the newest usable snapshot at or before the target, and the entries after it.
import type { Archive } from '../../../log/archive/archive-types.ts';
import { DamagedSnapshotError, fallbackNote } from '../../../log/archive/restore/partition-plan.ts';
import { type PlannedHistory, restoreArchive } from '../../../log/archive/restore/restore-archive.ts';
import type { ArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { historyDigest } from '../../../log/backup/manifest.ts';
import { loadConfig, type ServerConfig } from '../../server/server-config.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { maybeProgress } from '../common/progress.ts';
import { type ArchiveAccess, type ArchiveFlags, accessOf, effectiveSettings, isConfigured, withArchive } from './archive-access.ts';
import { archiveTargetsOf, historyJson, historyText, planHistory, toFlags } from './archive-plan.ts';
import { type CutArguments, cutEndOf, endText } from './backup-cut.ts';
import { type OutputContext, RESUME_NOTE } from './backup-open.ts';
import { checkTarget, nextStepsText, restoreInto, rootWarning } from './restore-target.ts';

export async function restoreFromArchive(
  url: ArchiveUrl,
  args: ArchiveFlags & CutArguments & { readonly config: string },
  output: OutputContext,
): Promise<ExitCode> {
  const { context, render } = output;
  const config = await loadConfig(args.config, context.env);
  const access = accessOf(url, args, config.archive);
  const { history, others } = await withArchive(access, context, async (archive) => {
    const others = await checkTarget(config, { ...archive.identity, location: archive.url });
    return { others, history: await restoreWithFallback({ archive, access, config }, args, output) };
  });
  warnAboutArchiveSettings(url.url, config, output);
  const hasTarget = args.until !== undefined || (args.to ?? []).length > 0;
  const ends = hasTarget ? history.partitions.map((partition) => cutEndOf(partition, partition.leftOut)) : [];
  const { id, data } = config.node;
  render.document({ node: id, data, ...historyJson(history), ...(hasTarget ? { ends } : {}) }, () => {
    const omitted = ends.filter(({ leftOut }) => leftOut !== null).map(endText);
    const nextSteps = nextStepsText(config, { others, digest: historyDigest(history), flags: toFlags(history) });
    return [historyText(history), ...omitted, nextSteps].join('\n');
  });
  return EXIT.ok;
}

/** Warns if the configuration would not let the new cluster archive, or keep reading the history at `url`. */
export function warnAboutArchiveSettings(url: string, config: ServerConfig, { render }: OutputContext): void {
  if (isConfigured(url, config.archive)) {
    render.note(
      `WARNING: archive.url in ${config.file} is the archive of the old cluster, and the new cluster never writes there. ` +
        'Set it to a new, empty location on all nodes: until then, nothing is archived and the log is not compacted',
    );
  }
  if (config.archive === undefined && config.storage.retention.keep !== 'everything') {
    render.note(
      `WARNING: ${config.file} sets storage.retention without an archive. After its first compaction, the new cluster cannot read ` +
        `the history in ${url}. Before you start the nodes, set archive.url to a new, empty location on all of them`,
    );
  }
}

interface Restore {
  readonly archive: Archive;
  readonly access: ArchiveAccess;
  readonly config: ServerConfig;
}

/** Damage inside a snapshot shows only during its download. The restore then continues with a new plan. */
async function restoreWithFallback(restore: Restore, args: CutArguments, output: OutputContext): Promise<PlannedHistory> {
  const { archive } = restore;
  const targets = archiveTargetsOf(args, archive.identity.partitions);
  const damaged = new Set<string>();
  const notes = new Set<string>();
  const onNote = (text: string): void => {
    if (!notes.has(text)) output.render.note(text);
    notes.add(text);
  };
  for (;;) {
    const history = await planHistory(archive, targets, { damaged, onNote });
    try {
      await restoreWithProgress(restore, history, output);
      return history;
    } catch (error) {
      if (!(error instanceof DamagedSnapshotError)) throw error;
      damaged.add(error.object);
      onNote(fallbackNote(error.message));
    }
  }
}

async function restoreWithProgress({ archive, access, config }: Restore, history: PlannedHistory, output: OutputContext): Promise<void> {
  const { context, render } = output;
  const { partitions } = history;
  const total = partitions.reduce((sum, { base, last }) => sum + last.nextOffset - base.nextOffset, 0);
  const progress = await maybeProgress({ ...context, render }, { label: 'restoring', total, unit: 'transactions' });
  let [transactions, bytes] = [0, 0];
  const observer = {
    onProgress(count: number): void {
      context.signal.throwIfAborted();
      bytes += count;
      progress.update(transactions, `${bytes} bytes`);
    },
    async onEntry(_: number, { count }: { readonly count: number }): Promise<void> {
      transactions += count;
    },
  };
  const source = {
    history,
    earlier: archive.identity.earlier,
    settings: await effectiveSettings(access.settings, context.env),
    keyFile: archive.isEncrypted ? access.keyFile : undefined,
  };
  try {
    const ownerWarning = await restoreInto({ ...config.node, partitions: partitions.length, segmentBytes: config.segmentBytes }, (target) =>
      restoreArchive(source, target, observer),
    );
    const warning = ownerWarning ?? (await rootWarning(config.node.data));
    progress.stop();
    if (warning !== undefined) render.note(warning);
  } finally {
    progress.stop();
    if (context.signal.aborted) render.note(RESUME_NOTE);
  }
}
