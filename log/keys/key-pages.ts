// Reads one page of a range for a peer. A page needs no state, so any node can continue where another stopped.
import { isIdInRange, isRowInSpan, type KeyPage, type KeyRange, type OffsetSpan } from '../../consensus/ports/key-transfer.ts';
import { compareIds, type KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import { filterRows, idAt } from './row-streams.ts';
import { type Run, withRuns } from './run.ts';
import type { RunSet } from './run-set.ts';

/** Retains its runs synchronously. Rows outside the span count towards `rowsMax`, which thus bounds the time. */
export function readPage(all: RunSet<Run>, range: KeyRange, rowsMax: number): Promise<KeyPage> {
  const bounded = { ...range, last: all.lastIdOfPage(range) };
  const runs = all.within(bounded);
  return withRuns(runs.all, async () => {
    const parts: KeyRows[] = [];
    let examined = 0;
    let lastId: Uint8Array | undefined;
    let next: Uint8Array | undefined;
    for await (const rows of runs.rows((run) => run.chunksOf(bounded))) {
      const isInPage = (at: number): boolean => {
        if (next !== undefined || !isIdInRange(bounded, rows, at)) return false;
        if (++examined === rowsMax) lastId = idAt(rows, at);
        // A key and an ordered record with the same id stay together.
        if (lastId !== undefined && compareIds(lastId, 0, rows, at) < 0) next = idAt(rows, at);
        return next === undefined && isRowInSpan(range, rows, at);
      };
      parts.push(filterRows(rows, isInPage));
      if (next !== undefined) break;
    }
    if (bounded.last !== range.last) next ??= idAfter(bounded.last);
    return { rows: Buffer.concat(parts), next, spanRows: estimateRows(all.all, range) };
  });
}

function idAfter(id: Uint8Array): Uint8Array {
  const next = new Uint8Array(id);
  const at = next.findLastIndex((byte) => byte < 0xff);
  next[at] = (id[at] as number) + 1;
  return next.fill(0, at + 1);
}

/** Assumes that the rows of a run are spread evenly over its span. */
function estimateRows(runs: readonly Run[], { after, through }: OffsetSpan): number {
  let rows = 0;
  for (const { info } of runs) {
    const shared = Math.min(through, info.span.through) - Math.max(after, info.span.after);
    if (shared > 0) rows += (info.keys * shared) / (info.span.through - info.span.after);
  }
  return Math.ceil(rows);
}
