// Replaces all corrupt runs of a partition with the rows of a peer, if their blocks cannot be repaired in place
// (docs/internals/key-index.md). The old files stay until as many rows are durable as they had.
import { HIGHEST_ID, type KeyRange, type KeySource, LOWEST_ID } from '../../consensus/ports/key-transfer.ts';
import { type KeyRows, keyCountOf } from '../../consensus/vocabulary/key-rows.ts';
import { reportRepair } from './block-repair.ts';
import { lostRows } from './lost-rows.ts';
import { keysIn } from './merge-plan.ts';
import type { PartitionRuns } from './partition-runs.ts';
import { type Run, withRuns } from './run.ts';
import { RunSet } from './run-set.ts';

/** Rejects with `CancelledError` if the source fails, and with `corruption` if it has another number of rows. */
export async function replaceCorruptRuns(partition: PartitionRuns, source: KeySource, corruption: Error): Promise<true> {
  const removed = [...partition.corrupt.keys()];
  const range = rangeOf(removed);
  const others = new RunSet(partition.runs.filter((run) => !partition.corrupt.has(run))).within(range);
  const { gaps } = partition.transfer;
  async function* countedRows(): AsyncGenerator<KeyRows, void, undefined> {
    let count = 0;
    for await (const lost of lostRows(source, range, { others, gaps })) {
      count += keyCountOf(lost);
      yield lost;
    }
    if (count !== keysIn(removed)) throw corruption;
  }
  await withRuns(others.all, () => partition.replace(removed, countedRows()));
  for (const { file } of removed) reportRepair(file, file.blocks);
  return true;
}

function rangeOf(runs: readonly Run[]): KeyRange {
  const ids = runs.flatMap(({ info: { placement } }) => (placement ? [placement.first, placement.last] : [LOWEST_ID, HIGHEST_ID]));
  ids.sort(Buffer.compare);
  return {
    after: Math.min(...runs.map(({ info }) => info.span.after)),
    through: Math.max(...runs.map(({ info }) => info.span.through)),
    first: ids[0] as Uint8Array,
    last: ids.at(-1) as Uint8Array,
  };
}
