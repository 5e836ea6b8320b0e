// Checks the key transfers of one partition (docs/internals/key-index.md). A served page has exactly the committed
// records of its range, as does every index at the end. A thin snapshot is installed only for keys that a majority has
// flushed. The voters change only if a majority of the new ones has no gap, unless a fault has caused the gap.
import { HIGHEST_ID, type KeyPage, type KeyRange, LOWEST_ID, type OffsetSpan } from '../../consensus/ports/key-transfer.ts';
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import { KEY_ROW_BYTES, type KeyRows, keyOffsetAt } from '../../consensus/vocabulary/key-rows.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { PartitionChecker } from './checkers.ts';
import { textOf } from './committed-log.ts';
import { halvesOf, hasQuorum, membershipOfEntry } from './configurations.ts';
import type { Report } from './violation.ts';

const NAMED = 'named:';

export class KeyChecker {
  readonly #checker: PartitionChecker;
  readonly #report: Report;
  /** The records that any node has derived from its log, by offset. The model knows only their number and the key. */
  readonly #records: (Set<string> | undefined)[] = [];
  /** The offsets whose current records match the model. */
  readonly #verified = new Set<number>();

  constructor(checker: PartitionChecker, report: Report) {
    this.#checker = checker;
    this.#report = report;
  }

  flushBegins(rows: KeyRows): void {
    for (const [number, record] of recordsIn(rows).entries()) {
      const offset = keyOffsetAt(rows, number * KEY_ROW_BYTES);
      if (this.#records[offset]?.has(record)) continue;
      this.#records[offset] = (this.#records[offset] ?? new Set<string>()).add(record);
      this.#verified.delete(offset);
    }
  }

  /** A restored node loads the records up to `through` from its snapshot, so only the old cluster has flushed them. */
  inherit(old: KeyChecker, through: number): void {
    for (let offset = 1; offset <= through; offset++) this.#records[offset] = old.#records[offset];
  }

  served(node: NodeId, range: KeyRange, page: KeyPage): void {
    const difference = this.#differenceOf(range, page);
    if (difference !== undefined) this.#report('key-page', `${node} serves a page that ${difference}`);
  }

  /** `rows` are all records of an index with this applied offset. */
  compareIndex(node: NodeId, rows: KeyRows, through: number): void {
    const difference = this.#differenceOf({ after: 0, through, first: LOWEST_ID, last: HIGHEST_ID }, { rows, next: undefined });
    if (difference !== undefined) this.#report('key-index', `the key index of ${node} ${difference}`);
  }

  /** The majority may be of any configuration that has been in effect since the last of these keys was written. */
  installsThin(node: NodeId, offset: number, flushedBy: (node: NodeId) => number): void {
    const { memberships, transactions } = this.#checker.committed;
    const superseded = memberships.all.filter(({ index }) => index < (transactions[offset]?.index ?? 0)).length;
    const committed = [memberships.initial, ...memberships.all.map(membershipOfEntry)].slice(superseded);
    const hasFlushed = (voter: NodeId) => flushedBy(voter) >= offset;
    if (![...committed, ...this.#checker.configurations()].some((membership) => hasQuorum(halvesOf(membership), hasFlushed)))
      this.#report('key-copies', `${node} installs a thin snapshot of offset ${offset}, which no majority has flushed`);
  }

  changesVoters(leader: NodeId, voters: readonly NodeId[], hasGap: (node: NodeId) => boolean): void {
    if (!hasQuorum([voters], (voter) => !hasGap(voter)))
      this.#report('key-copies', `${leader} changes the voters to ${voters.join('+')}, with gaps on ${voters.filter(hasGap).join('+')}`);
  }

  #differenceOf(range: KeyRange, { rows, next }: Pick<KeyPage, 'rows' | 'next'>): string | undefined {
    const unknown = this.#firstUnlikeModel(range);
    if (unknown !== undefined) return `covers offset ${unknown}, whose records are not flushed or differ from the model`;
    const [first, last, end] = [textOf(range.first), textOf(range.last), next && textOf(next)];
    const found = new Set(recordsIn(rows));
    let surplus = rows.length / KEY_ROW_BYTES;
    for (let offset = range.after + 1; offset <= range.through; offset++) {
      for (const record of this.#records[offset] ?? []) {
        if (record < first || (end !== undefined && record >= end) || record.slice(0, ID_BYTES) > last) continue;
        if (!found.has(record)) return `lacks a record of offset ${offset}`;
        surplus--;
      }
    }
    return surplus === 0 ? undefined : `has ${surplus} records that are repeated, uncommitted or out of range`;
  }

  #firstUnlikeModel({ after, through }: OffsetSpan): number | undefined {
    const { transactions, accounts } = this.#checker.committed;
    for (let offset = after + 1; offset <= through; offset++) {
      if (this.#verified.has(offset)) continue;
      const key = transactions[offset]?.key;
      if (key === undefined) return offset;
      const records = [...(this.#records[offset] ?? [])];
      const isNamed = key.startsWith(NAMED);
      const count = Number(isNamed) + accounts.derivedRecordsBefore(offset + 1) - accounts.derivedRecordsBefore(offset);
      if (records.length !== count || (isNamed && !records.some((record) => record.startsWith(key.slice(NAMED.length))))) return offset;
      this.#verified.add(offset);
    }
    return undefined;
  }
}

/** Each row as a latin1 string. The strings sort by id. */
function recordsIn(rows: KeyRows): string[] {
  return Array.from({ length: rows.length / KEY_ROW_BYTES }, (_, at) =>
    textOf(rows.subarray(at * KEY_ROW_BYTES, (at + 1) * KEY_ROW_BYTES)),
  );
}
