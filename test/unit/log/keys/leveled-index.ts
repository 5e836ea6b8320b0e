// Helpers for the tests of levels and of the memory budget.
import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import type { KeyIndex, RangeRead } from '../../../../consensus/ports/key-index.ts';
import { KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { nextMerge, queuesOf } from '../../../../log/keys/merge-plan.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { RunSet } from '../../../../log/keys/run-set.ts';
import { chunksOf, type NamedKey } from '../../../support/key-rows.ts';
import { runOptions, sortedById, type TestRunOptions, yieldUntil } from '../../../support/key-runs.ts';

export const NO_MEMORY = { bytes: 0, backlogBytes: 0 };

export async function openLeveled(disk: Disk, options: TestRunOptions = {}): Promise<RunKeyIndex> {
  const index = await RunKeyIndex.open(runOptions(disk, { finalRunKeys: 16, ...options }));
  index.enableLevels();
  return index;
}

/** Replaces the keys of partition 1. Their number is the applied offset. */
export function loadKeys(index: KeyIndex, keys: readonly NamedKey[]): Promise<void> {
  return index.load(1, chunksOf(sortedById(keys)), keys.length, keys.length);
}

/** The levels of partition 1 that have runs. The tiers count as level 0. */
export function levelsOf(index: RunKeyIndex): number[] {
  return [...new Set(index.partition(1).runs.map(({ info }) => info.placement?.level ?? 0))].sort();
}

export function isMerged({ partitions, directory }: RunKeyIndex): boolean {
  const sets = [...partitions.values()].map(({ runs }) => new RunSet(runs));
  return sets.every((runs) => queuesOf(runs).every((queue) => nextMerge(runs, queue, directory) === undefined));
}

/** Waits until no merge is due, and the summaries are loaded. */
export async function settle(index: RunKeyIndex): Promise<void> {
  await yieldUntil(() => isMerged(index));
  for (const partition of index.partitions.values()) await partition.loadSummaries();
  await setImmediate();
}

/** Partition 1 finds exactly those of the keys that are at or below its applied offset, which is returned. */
export async function checkLookups(index: KeyIndex, keys: readonly NamedKey[]): Promise<number> {
  const offset = await index.appliedOffset(1);
  const ids = keys.map(({ id }) => id);
  const expected = keys.map(({ record }) => (record.offset <= offset ? record : undefined));
  assert.deepEqual(await index.getMany(1, ids), expected);
  return offset;
}

export function hexRows(rows: Uint8Array): string[] {
  const bytes = Buffer.from(rows);
  return Array.from({ length: rows.length / KEY_ROW_BYTES }, (_, at) =>
    bytes.toString('hex', at * KEY_ROW_BYTES, (at + 1) * KEY_ROW_BYTES),
  );
}

/** Reads a whole range, and returns its slices in ascending order. */
export async function readSlices(index: KeyIndex, partition: number, read: RangeRead): Promise<string[][]> {
  const slices: string[][] = [];
  for (let { from, to } = read; Buffer.compare(from, to) < 0; ) {
    const slice = await index.range(partition, { ...read, from, to });
    assert.ok(Buffer.compare(slice.from, slice.to) < 0, 'a slice makes progress');
    assert.equal(read.isDescending ? Buffer.compare(slice.to, to) : Buffer.compare(slice.from, from), 0);
    slices.push(slice.parts.flatMap(hexRows).sort());
    [from, to] = read.isDescending ? [from, slice.from] : [slice.to, to];
  }
  return read.isDescending ? slices.reverse() : slices;
}

export interface RunRead {
  readonly path: string;
  readonly position: number;
  readonly length: number;
}

/** Counts the open runs, and awaits `onRead` before each read of one. */
export function watchRuns(disk: Disk, onRead: (read: RunRead) => unknown): Disk & { openRuns: number } {
  const open: Disk['open'] = async (path, options) => {
    const file = await disk.open(path, options);
    if (!path.endsWith('.run')) return file;
    watched.openRuns++;
    return {
      ...file,
      async read(position, length) {
        await onRead({ path, position, length });
        return file.read(position, length);
      },
      close() {
        watched.openRuns--;
        return file.close();
      },
    };
  };
  const watched = { ...disk, open, openRuns: 0 };
  return watched;
}
