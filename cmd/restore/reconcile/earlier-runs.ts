// Determines how far the cluster of a source had come with its own reconciliation. The restored log has only the part
// of that record which precedes the fork.
import { resumeKeyOf } from '@ledgerline/client/internal';
import { latin1 } from '#protocol';
import { RecordedRuns, type RecordedSource, runOf, startKeyOf } from '../recorded-runs.ts';
import { isResume } from './keys.ts';
import type { Partition } from './partition.ts';

interface EarlierRuns {
  /** What the cluster, or an ancestor, had left unfinished since the last resume. */
  readonly unfinished: readonly RecordedSource[];
  readonly clean: readonly RecordedSource[];
  /** What was unfinished at a resume, which an operator has therefore forced. */
  readonly abandoned: readonly RecordedSource[];
}

/** `undefined` if the source can add nothing to what the restored log shows. Call it once the record is read. */
export async function earlierRunsOf(partition: Partition, signal: AbortSignal): Promise<EarlierRuns | undefined> {
  const { cluster, old, fork, record, predecessor } = partition;
  const { clusters, recording, runs: inherited } = record.inheritance;
  if (predecessor === undefined || !clusters.includes(cluster)) return undefined;
  const runs = new RecordedRuns();
  for (const run of inherited) runs.add(run);
  const writers = clusters.slice(clusters.indexOf(cluster));
  const abandoned: RecordedSource[] = [];
  let hasRecord = recording.includes(cluster);
  for await (const transactions of old.transactions(fork + 1)) {
    signal.throwIfAborted();
    for (const key of transactions.filter(isResume).map(({ fields }) => latin1(fields.key.bytes))) {
      hasRecord ||= key === startKeyOf(cluster);
      for (const run of writers.flatMap((writer) => runOf(key, writer) ?? [])) runs.add(run);
      if (!writers.some((writer) => key === resumeKeyOf(writer))) continue;
      abandoned.push(...runs.unfinished);
      if (key === resumeKeyOf(cluster)) return { unfinished: [], clean: runs.clean, abandoned };
    }
  }
  // A cluster that was restored without a pause has no resume key either, and older backups do not record the pause.
  const neverServed = predecessor.wasPaused || hasRecord || old.lastOffset <= predecessor.fork;
  if (neverServed && runs.stateOf(predecessor.cluster) === 'absent') runs.add({ ...predecessor, kind: 'begun' });
  const unfinished = runs.unfinished.filter((source) => !abandoned.some((one) => one.cluster === source.cluster));
  return { unfinished, clean: runs.clean, abandoned };
}
