// `ledgerline restore`: creates one node's data directory from a backup or an archive. When all initial members are
// restored to the same history, they bootstrap a new cluster with it.

import { existsSync } from 'node:fs';
import { DamagedSnapshotError, fallbackNote } from '../../../log/archive/restore/partition-plan.ts';
import { restoreArchive } from '../../../log/archive/restore/restore-archive.ts';
import { type ArchiveUrl, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { historyDigest } from '../../../log/backup/manifest.ts';
import { type RestoreObserver, restoreBackup } from '../../../log/backup/restoring.ts';
import type { ArchiveSource } from '../../../log/identity/archive-source-file.ts';
import { loadConfig, type ServerConfig } from '../../server/server-config.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { type Context, rendererOf } from '../common/context.ts';
import { accessOf, checkNoArchiveFlags, effectiveSettings, isConfigured, locationToRead, withArchive } from './archive-access.ts';
import { archivePlan, archiveTargetsOf } from './archive-plan.ts';
import type { RestoreArguments } from './backup-commands.ts';
import { backupPlan, cutBackup } from './backup-cut.ts';
import { unevenPartitionsWarning } from './backup-generations.ts';
import { bytesOf, type OutputContext, openBackup, RESUME_NOTE, warnAboutUnfinishedSave, withProgress } from './backup-open.ts';
import { previousArchives, resolveLink } from './restore-link.ts';
import { type RestorePlan, toFlags, transactionsOf } from './restore-plan.ts';
import { checkTarget, nextStepsText, restoreInto, rootWarning } from './restore-target.ts';
import { undoneGrantsWarning } from './undone-grants.ts';

interface Restore {
  readonly config: ServerConfig;
  /** The ids of the other initial members. */
  readonly others: readonly string[];
  readonly plan: RestorePlan;
  /** The archive that has the history before the restored log. */
  readonly archive: ArchiveSource | undefined;
  /** The size of a backup. A plan for an archive has no size, so its progress is counted in transactions. */
  readonly bytes: number | undefined;
}

export async function runRestore(args: RestoreArguments, context: Context, { startsNode = false } = {}): Promise<ExitCode> {
  const render = rendererOf(args, context);
  const output = { context, render };
  const location = locationToRead({ dir: args.dir });
  const { config, others, plan, archive } = await (location.kind === 'archive'
    ? restoreFromArchive(location.url, args, output)
    : restoreFromBackup(location.directory, args, output));
  if (archive !== undefined) warnAboutArchiveSettings(archive, config, output);
  warnAboutMissingDirectory(config, output);
  const nextSteps = nextStepsText(config, { others, digest: historyDigest(plan.history), flags: toFlags(plan.to), startsNode });
  render.document({ node: config.node.id, data: config.node.data, ...plan.json }, () => `${plan.text}\n${nextSteps}`);
  return EXIT.ok;
}

export async function restoreFromBackup(directory: string, args: RestoreArguments, output: OutputContext): Promise<Restore> {
  const backup = await openBackup(directory);
  await warnAboutUnfinishedSave(backup, output);
  const { partitions, limits } = backup.manifest;
  if (backup.manifest.archive === undefined) checkNoArchiveFlags(directory, args);
  const config = await loadConfig(args.config, output.context.env);
  const others = await checkTarget(config, { location: backup.path, partitions: partitions.length, limits });
  const { source, ends } = await cutBackup(backup, { ...args, zone: output.context.timeZone });
  const uneven = ends.length === 0 ? await unevenPartitionsWarning(backup) : undefined;
  if (uneven !== undefined) output.render.note(uneven);
  const archive = await resolveLink(source, { flags: args, config }, output);
  const restore = { config, others, plan: backupPlan(source, ends, backup), archive, bytes: bytesOf(source.manifest) };
  await execute(restore, output);
  return restore;
}

/** Damage inside a snapshot shows only during its download. The restore then continues with a new plan. */
export async function restoreFromArchive(url: ArchiveUrl, args: RestoreArguments, output: OutputContext): Promise<Restore> {
  const { context, render } = output;
  const config = await loadConfig(args.config, context.env);
  const access = accessOf(url, args, config.archive);
  const damaged = new Set<string>();
  const notes = new Set<string>();
  const onNote = (text: string): void => {
    if (!notes.has(text)) render.note(text);
    notes.add(text);
  };
  return withArchive(access, { ...context, render }, async (archive) => {
    const others = await checkTarget(config, { ...archive.identity, location: archive.url });
    const targets = archiveTargetsOf({ ...args, zone: output.context.timeZone }, archive.identity.partitions);
    const source = {
      earlier: archive.identity.earlier,
      settings: await effectiveSettings(access.settings, context.env),
      keyFile: archive.isEncrypted ? access.keyFile : undefined,
    };
    const isToEnd = targets.some(({ point }) => point === undefined);
    const previous = isToEnd ? await previousArchives(archive, { source: { ...access, settings: source.settings }, config }, output) : [];
    for (;;) {
      const plan = await archivePlan(archive, targets, { damaged, onNote, previous });
      const restore = { config, others, plan, archive: source, bytes: undefined };
      try {
        await execute(restore, output);
        return restore;
      } catch (error) {
        if (!(error instanceof DamagedSnapshotError)) throw error;
        damaged.add(error.object);
        onNote(fallbackNote(error.message));
      }
    }
  });
}

async function execute({ config, plan: { history, omitted }, archive, bytes }: Restore, output: OutputContext): Promise<void> {
  const { context, render } = output;
  const directory = { ...config.node, partitions: history.partitions.length, segmentBytes: config.segmentBytes };
  let transactions = 0;
  const onEntry: RestoreObserver['onEntry'] = async (_, { count }) => {
    transactions += count;
  };
  const size =
    bytes === undefined
      ? { total: transactionsOf(history), unit: 'transactions', done: () => transactions }
      : { total: bytes, unit: 'bytes' };
  try {
    const ownerWarning = await withProgress(output, { label: 'restoring', ...size }, (onProgress) =>
      restoreInto(directory, (target) =>
        archive === undefined
          ? restoreBackup(history, target, { onProgress })
          : restoreArchive({ ...archive, history }, target, { onProgress, onEntry }),
      ),
    );
    const warning = ownerWarning ?? (await rootWarning(directory.data));
    if (warning !== undefined) render.note(warning);
  } finally {
    if (context.signal.aborted) render.note(RESUME_NOTE);
  }
  // Grants need cluster format 3.
  for (const log of history.clusterFormat < 3 ? [] : omitted) {
    const warning = await undoneGrantsWarning(log, context.signal);
    if (warning !== undefined) render.note(warning);
  }
}

/** Warns if the configuration would not let the new cluster archive, or keep reading its earlier history. */
function warnAboutArchiveSettings({ settings: { url }, earlier }: ArchiveSource, config: ServerConfig, { render }: OutputContext): void {
  if ([{ url }, ...earlier].some((archive) => isConfigured(archive.url, config.archive))) {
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

function warnAboutMissingDirectory({ archive, file }: ServerConfig, { render }: OutputContext): void {
  const url = archive?.mustExist ? parseArchiveUrl(archive.settings.url) : undefined;
  if (url?.kind !== 'file' || existsSync(url.path)) return;
  render.note(
    `WARNING: ${url.path} does not exist, and ${file} sets archive.mustExist, so nothing would be archived. ` +
      "Before you start the nodes, mount its volume, and create the directory for the node's user",
  );
}
