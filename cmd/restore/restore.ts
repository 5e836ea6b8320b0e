// The only sequence of a restore, for the command, the bundles and the chart. docs/internals/restores.md explains its
// five steps. When all initial members are restored to the same history, they bootstrap a new cluster with it.
import { DamagedSnapshotError, fallbackNote } from '../../log/archive/restore/partition-plan.ts';
import { restoreArchive } from '../../log/archive/restore/restore-archive.ts';
import { type RestoreObserver, restoreBackup } from '../../log/backup/restoring.ts';
import type { ArchiveSource } from '../../log/identity/archive-source-file.ts';
import type { ServerConfig } from '../server/server-config.ts';
import type { WorkContext } from '../shared/progress.ts';
import { checkEmpty, isRestored, restoreInto, rootWarning } from './data-directory.ts';
import { type Fence, warnNotFenced } from './fence.ts';
import { withSource } from './open-source.ts';
import { planRestore, warnAboutConfiguration } from './plan.ts';
import { type Host, type NodeContext, type RestoreRequest, warnMarksStay } from './request.ts';
import { RESUME_NOTE, withProgress } from './source/backup-open.ts';
import { type SourcePlan, transactionsOf } from './source/source-plan.ts';
import { undoneChangesWarnings } from './source/undone-changes.ts';

export interface Restored {
  /** The configuration with which the data directory was written. */
  readonly config: ServerConfig;
  readonly plan: SourcePlan;
  /** Absent for a drill. */
  readonly fence: Fence | undefined;
  /** The archives that may have later transactions than the source. */
  readonly omitted: readonly string[];
}

interface Write {
  readonly isDrill: boolean;
  readonly config: ServerConfig;
  readonly plan: SourcePlan;
  /** The archive that has the history before the restored log. */
  readonly archive: ArchiveSource | undefined;
  /** The size of a backup. A plan for an archive has no size, so its progress is counted in transactions. */
  readonly bytes: number | undefined;
}

/** Creates the data directory of the host's node. A repeated call continues an interrupted one. */
export async function restore(given: RestoreRequest, host: Host): Promise<Restored> {
  // A target such as `5m` must select the same point before and after the wait.
  const request = { ...given, target: { ...given.target, now: Date.now() } };
  const onNote = noteOnce(host);
  // A drill marks nothing, so it can leave the slow checks to the write.
  const replacement = await planRestore(request, host, { isQuick: request.replace === undefined, onNote });
  const records: string[] = [];
  try {
    let fence: Fence | undefined;
    if (replacement !== undefined) {
      await host.checkStillRequested?.();
      const { marked, notFenced } = await replacement.mark();
      // A process that is killed prints nothing more.
      if (marked.length > 0) host.note(`marked ${marked.join(' and ')} as replaced`);
      // The record follows the archives, which can still refuse the restore.
      await host.recordAncestors?.(replacement.clusters).then(() => records.push('the bootstrap record'));
      await replacement.waitUntilStopped(marked);
      fence = { marked, notFenced: [...notFenced, ...(await replacement.checkAgain(marked))] };
      for (const reason of fence.notFenced) warnNotFenced(reason, host);
    }
    const config = (await host.prepareDirectory?.()) ?? host.config;
    const plan = await writeSource(request, { ...host, config }, onNote);
    return { config, plan, fence, omitted: replacement?.omitted ?? [] };
  } catch (error) {
    const places = [...((await replacement?.remainingMarks()) ?? []), ...records];
    if (places.length > 0) warnMarksStay(places, host);
    throw error;
  }
}

function noteOnce({ note }: WorkContext): (text: string) => void {
  const printed = new Set<string>();
  return (text) => {
    if (!printed.has(text)) note(text);
    printed.add(text);
  };
}

/** Damage inside a snapshot shows only during its download. The restore then continues from an older one. */
function writeSource(request: RestoreRequest, output: NodeContext, onNote: (text: string) => void): Promise<SourcePlan> {
  return withSource(request, output, async (source) => {
    await checkEmpty(output.config.node.data);
    const damaged = new Set<string>();
    for (;;) {
      const plan = await source.plan({ onNote, damaged });
      const write = { config: output.config, plan, archive: await source.link(), bytes: source.bytes, isDrill: request.isDrill };
      try {
        await execute(write, output);
        warnAboutConfiguration(write.archive, output);
        return plan;
      } catch (error) {
        if (!(error instanceof DamagedSnapshotError)) throw error;
        damaged.add(error.object);
        onNote(fallbackNote(error.message));
      }
    }
  });
}

async function execute({ config, plan: { history, omitted }, archive, bytes, isDrill }: Write, output: WorkContext): Promise<void> {
  const { signal, note } = output;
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
      restoreInto(directory, async (target) => {
        // An earlier run may have been killed before it printed its result.
        if (await isRestored(config, history, { isDrill })) return;
        const marked = { ...target, isPaused: true, isDrill };
        await (archive === undefined
          ? restoreBackup(history, marked, { onProgress })
          : restoreArchive({ ...archive, history }, marked, { onProgress, onEntry }));
      }),
    );
    const warning = ownerWarning ?? (await rootWarning(directory.data));
    if (warning !== undefined) note(warning);
  } finally {
    if (signal.aborted) note(RESUME_NOTE);
  }
  for (const warning of await undoneChangesWarnings(omitted, signal)) note(warning);
}
