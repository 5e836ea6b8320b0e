// Finds the rows of corrupt blocks (docs/internals/key-index.md). Each row is in one block or gap, so the lost rows
// are those that a peer has and that are nowhere else on this node.
import { isRowInSpan, type KeyRange, type KeySource, type OffsetSpan } from '../../consensus/ports/key-transfer.ts';
import { compareIds, compareRows, KEY_ROW_BYTES, type KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import { filterRows, idAt } from './row-streams.ts';
import type { Run } from './run.ts';
import { CancelledError } from './run-directory.ts';
import type { Gap } from './run-manifest.ts';
import type { RunSet } from './run-set.ts';

/** Yields each page without the rows of `others` and `gaps`. Throws `CancelledError` if the source fails. */
export async function* lostRows(
  source: KeySource,
  range: KeyRange,
  { others, gaps }: { readonly others: RunSet<Run>; readonly gaps: readonly Gap[] },
): AsyncGenerator<KeyRows, void, undefined> {
  for (let first: Uint8Array | undefined = range.first; first !== undefined; ) {
    const page = await source({ ...range, first });
    if (page === undefined) throw new CancelledError('no peer supplies the keys');
    const candidates = filterRows(page.rows, (at) => !isInGap(gaps, page.rows, at));
    yield await withoutRowsOf(others, candidates, range);
    first = page.next;
  }
}

function isInGap(gaps: readonly Gap[], rows: KeyRows, at: number): boolean {
  return gaps.some((gap) => isRowInSpan(gap, rows, at) && compareIds(gap.first, 0, rows, at) <= 0);
}

async function withoutRowsOf(runs: RunSet<Run>, rows: KeyRows, span: OffsetSpan): Promise<KeyRows> {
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
