// Groups the rows of `import --postings` by id, in the order of their first rows. The rows of an id need not be
// adjacent: a first pass finds the runs of adjacent rows that a later run continues, so that only incomplete
// transactions, and those behind them, are held in memory.

import type { BadLine, ImportRecord } from '../formats/import-records.ts';
import { Fingerprints } from '../records/fingerprints.ts';
import { badLineError, orBadLine } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { RowReader } from './row-reader.ts';

/** Maximum number of rows between the first and the last row of a transaction, which bounds memory use. */
const HELD_ROWS_MAX = 500_000;

/** Adjacent rows with the same id. */
interface Run {
  readonly kind: 'run';
  readonly key: string;
  readonly line: number;
  readonly records: ImportRecord[];
}

export interface PostingGroup {
  readonly kind: 'group';
  readonly key: string;
  readonly line: number;
  readonly runs: Run[];
  isComplete: boolean;
}

export type GroupPass = (file: RowFile) => AsyncIterable<readonly (PostingGroup | BadLine)[]>;

/** Makes the first pass. Throws a `CommandError` if a transaction could be committed without some of its rows. */
export async function surveyPostings(file: RowFile): Promise<GroupPass> {
  await using fingerprints = new Fingerprints();
  let runCount = 0;
  let rowsWithoutId = 0;
  for await (const items of runsOf(file)) {
    for (const item of items) {
      if (item.kind === 'run') fingerprints.add({ key: item.key, content: '', line: runCount++, nth: 0, mayRepeat: true });
      // Without one row a transaction does not balance, but without two it may.
      else if (item.isLast || (file.skipBad && ++rowsWithoutId > 1))
        throw badLineError(file, item, 'nothing was sent: correct the line, which cannot be skipped because its transaction is unknown');
    }
  }
  const isContinued = new Uint8Array(runCount);
  for (const runs of fingerprints.buckets()) {
    const last = new Map(runs.map(({ key, line }) => [key, line]));
    for (const { key, line } of runs) if (last.get(key) !== line) isContinued[line] = 1;
  }
  return (view) => groupsOf(view, isContinued);
}

async function* groupsOf(file: RowFile, isContinued: Uint8Array): AsyncGenerator<readonly (PostingGroup | BadLine)[]> {
  const held = new Map<string, PostingGroup>();
  let heldRows = 0;
  let runCount = 0;
  for await (const items of runsOf(file)) {
    const ready: (PostingGroup | BadLine)[] = items.filter((item) => item.kind === 'bad');
    for (const run of items.filter((item) => item.kind === 'run')) {
      const group = held.get(run.key) ?? { kind: 'group', key: run.key, line: run.line, runs: [], isComplete: false };
      held.set(run.key, group);
      group.runs.push(run);
      group.isComplete = isContinued[runCount++] !== 1;
      heldRows += run.records.length;
    }
    for (const group of held.values()) {
      if (!group.isComplete) {
        checkHeld(file, group, heldRows);
        break;
      }
      held.delete(group.key);
      for (const { records } of group.runs) heldRows -= records.length;
      ready.push(group);
    }
    yield ready;
  }
  yield [...held.values()].map(({ line }) => ({ kind: 'bad', line, reason: 'the rest of the transaction has disappeared' }));
}

async function* runsOf(file: RowFile): AsyncGenerator<readonly (Run | BadLine)[]> {
  const reader = new RowReader(file);
  let run: Run | undefined;
  for await (const items of file.records()) {
    const ended: (Run | BadLine)[] = [];
    for (const item of items) {
      const key = item.kind === 'bad' ? item : orBadLine(item, (record) => reader.key(record));
      if (typeof key !== 'string') ended.push(key);
      if (typeof key !== 'string' || item.kind === 'bad') continue;
      if (run !== undefined && run.key !== key) ended.push(run);
      if (run?.key !== key) run = { kind: 'run', key, line: item.line, records: [] };
      checkHeld(file, run, run.records.push(item));
    }
    yield ended;
  }
  if (run !== undefined) yield [run];
}

function checkHeld(file: RowFile, { key, line }: Pick<Run, 'key' | 'line'>, rows: number): void {
  if (rows <= HELD_ROWS_MAX) return;
  const reason = `the rows of '${key}' are spread over more than ${HELD_ROWS_MAX} lines`;
  throw badLineError(file, { line, reason }, 'nothing was sent: sort the file by transaction');
}
