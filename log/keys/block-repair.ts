// Rewrites corrupt blocks of a run in place, from the rows of a peer (docs/internals/key-transfer.md). Each row is in
// one block or gap, so the lost rows are those that the peer has and that are nowhere else on this node.
import { HIGHEST_ID, isRowInSpan, type KeyRange, type KeySource, LOWEST_ID, type OffsetSpan } from '../../consensus/ports/key-transfer.ts';
import { compareIds, compareRows, KEY_ROW_BYTES, type KeyRows, lastRowOf } from '../../consensus/vocabulary/key-rows.ts';
import { filterRows, idAt } from './row-streams.ts';
import { type Run, withRuns } from './run.ts';
import { BLOCK_BYTES, BLOCK_ROW_BYTES, type CorruptBlocks, pathOf, type RunFile, sealBlock } from './run-file.ts';
import type { Gap } from './run-manifest.ts';
import { RunSet } from './run-set.ts';

/** 16 MiB. The rows are held in memory until they are counted. */
const HOLE_BLOCKS_MAX = 4096;

/** Consecutive corrupt blocks, with `end` exclusive, and the intact rows next to them. */
interface Hole {
  readonly start: number;
  readonly end: number;
  readonly before: KeyRows | undefined;
  readonly after: KeyRows | undefined;
}

/** The runs and gaps are those of one manifest. */
export interface BlockRepair {
  readonly run: Run;
  readonly blocks: CorruptBlocks;
  readonly runs: readonly Run[];
  readonly gaps: readonly Gap[];
  readonly source: KeySource;
}

/** Returns false if the source fails. Throws `CORRUPT` if the blocks cannot be repaired in place. */
export function repairBlocks(repair: BlockRepair): Promise<boolean> {
  const { run, blocks, runs } = repair;
  const { file } = run;
  return withRuns(runs, async () => {
    for (let number = blocks.from; number < blocks.from + blocks.count; number++) {
      if ((await file.maybeReadBlock(number)) !== undefined) continue;
      const hole = await holeAround(file, number);
      if (hole.end - hole.start > HOLE_BLOCKS_MAX) throw blocks.error;
      const rows = await fetchRows(repair, hole);
      if (rows === undefined) return false;
      await writeBlocks(file, hole, rows);
      if ((await file.maybeReadBlock(number)) === undefined) throw blocks.error;
      reportRepair(file, hole.end - hole.start);
    }
    return true;
  });
}

export function reportRepair({ location }: RunFile, blocks: number): void {
  location.directory.observe?.({ kind: 'key-blocks-repaired', partition: location.partition, file: pathOf(location), blocks });
}

/** Stops searching once the hole is too large. */
async function holeAround(file: RunFile, number: number): Promise<Hole> {
  let [start, end] = [number, number + 1];
  let before: KeyRows | undefined;
  let after: KeyRows | undefined;
  for (; start > 0 && end - start <= HOLE_BLOCKS_MAX; start--) {
    before = await file.maybeReadBlock(start - 1);
    if (before !== undefined) break;
  }
  for (; end < file.blocks && end - start <= HOLE_BLOCKS_MAX; end++) {
    after = await file.maybeReadBlock(end);
    if (after !== undefined) break;
  }
  return { start, end, before: before && lastRowOf(before), after };
}

async function fetchRows({ run, blocks, runs, gaps, source }: BlockRepair, hole: Hole): Promise<KeyRows | undefined> {
  const { span, placement, keys } = run.info;
  const { before, after } = hole;
  const others = new RunSet(runs.filter((other) => other !== run));
  const last = after ? idAt(after, 0) : (placement?.last ?? HIGHEST_ID);
  const parts: KeyRows[] = [];
  let missingBytes = Math.min(hole.end * BLOCK_ROW_BYTES, keys * KEY_ROW_BYTES) - hole.start * BLOCK_ROW_BYTES;
  let first: Uint8Array | undefined = before ? idAt(before, 0) : (placement?.first ?? LOWEST_ID);
  while (first !== undefined && missingBytes >= 0) {
    const page = await source({ ...span, first, last });
    if (page === undefined) return undefined;
    const { rows } = page;
    const isBetween = (at: number) =>
      !(before && compareRows(rows, at, before, 0) <= 0) && !(after && compareRows(rows, at, after, 0) >= 0);
    const candidates = filterRows(rows, (at) => isBetween(at) && !isInGap(gaps, rows, at));
    const lost = await withoutRowsOf(others, candidates, span);
    // A copy frees the buffer of the page.
    parts.push(new Uint8Array(lost));
    missingBytes -= lost.length;
    first = page.next;
  }
  if (missingBytes !== 0) throw blocks.error;
  return Buffer.concat(parts);
}

export function isInGap(gaps: readonly Gap[], rows: KeyRows, at: number): boolean {
  return gaps.some((gap) => isRowInSpan(gap, rows, at) && compareIds(gap.first, 0, rows, at) <= 0);
}

export async function withoutRowsOf(runs: RunSet<Run>, rows: KeyRows, span: OffsetSpan): Promise<KeyRows> {
  if (rows.length === 0) return rows;
  const range: KeyRange = { ...span, first: idAt(rows, 0), last: idAt(rows, rows.length - KEY_ROW_BYTES) };
  const found = new Set<number>();
  let at = 0;
  for await (const own of runs.within(range).rows((run) => run.chunksOf(range))) {
    for (let ownAt = 0; ownAt < own.length && at < rows.length; ) {
      const order = compareRows(rows, at, own, ownAt);
      if (order === 0) found.add(at);
      if (order <= 0) at += KEY_ROW_BYTES;
      else ownAt += KEY_ROW_BYTES;
    }
  }
  return filterRows(rows, (position) => !found.has(position));
}

/** These are the original bytes, so an interrupted write does no harm. */
async function writeBlocks({ handle, location }: RunFile, { start, end }: Hole, rows: KeyRows): Promise<void> {
  const bytes = new Uint8Array((end - start) * BLOCK_BYTES);
  for (let next = 0; next < end - start; next++) {
    const block = bytes.subarray(next * BLOCK_BYTES, (next + 1) * BLOCK_BYTES);
    const part = rows.subarray(next * BLOCK_ROW_BYTES, (next + 1) * BLOCK_ROW_BYTES);
    block.set(part);
    sealBlock(block, location, { number: start + next, rowBytes: part.length });
  }
  await handle.write(start * BLOCK_BYTES, [bytes]);
  await handle.sync();
}
