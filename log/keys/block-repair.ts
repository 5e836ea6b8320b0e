// Rewrites corrupt blocks of a run in place, from the rows of a peer (docs/internals/key-index.md).
import { HIGHEST_ID, type KeySource, LOWEST_ID } from '../../consensus/ports/key-transfer.ts';
import { compareRows, KEY_ROW_BYTES, type KeyRows, lastRowOf } from '../../consensus/vocabulary/key-rows.ts';
import { lostRows } from './lost-rows.ts';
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

/** Throws `CancelledError` if the source fails, and `CORRUPT` if the blocks cannot be repaired in place. */
export function repairBlocks(repair: BlockRepair): Promise<true> {
  const { run, blocks, runs } = repair;
  const { file } = run;
  return withRuns(runs, async () => {
    for (let number = blocks.from; number < blocks.from + blocks.count; number++) {
      if ((await file.maybeReadBlock(number)) !== undefined) continue;
      // There is no file to write to, so the rows would be fetched twice.
      if (run.isDeleted) throw blocks.error;
      const hole = await holeAround(file, number);
      if (hole.end - hole.start > HOLE_BLOCKS_MAX) throw blocks.error;
      await writeBlocks(file, hole, await fetchRows(repair, hole));
      if ((await file.maybeReadBlock(number)) === undefined) throw blocks.error;
      reportRepair(file, hole.end - hole.start);
    }
    return true as const;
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

async function fetchRows({ run, blocks, runs, gaps, source }: BlockRepair, hole: Hole): Promise<KeyRows> {
  const { span, placement, keys } = run.info;
  const { before, after } = hole;
  const others = new RunSet(runs.filter((other) => other !== run));
  const last = after ? idAt(after, 0) : (placement?.last ?? HIGHEST_ID);
  const parts: KeyRows[] = [];
  let missingBytes = Math.min(hole.end * BLOCK_ROW_BYTES, keys * KEY_ROW_BYTES) - hole.start * BLOCK_ROW_BYTES;
  const first = before ? idAt(before, 0) : (placement?.first ?? LOWEST_ID);
  for await (const rows of lostRows(source, { ...span, first, last }, { others, gaps })) {
    const isBetween = (at: number) =>
      !(before && compareRows(rows, at, before, 0) <= 0) && !(after && compareRows(rows, at, after, 0) >= 0);
    const lost = filterRows(rows, isBetween);
    // A copy frees the buffer of the page.
    parts.push(new Uint8Array(lost));
    missingBytes -= lost.length;
    if (missingBytes < 0) break;
  }
  if (missingBytes !== 0) throw blocks.error;
  return Buffer.concat(parts);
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
