// Encodes and decodes the ledger's tables as snapshot records (section `tables`). Equal logs produce equal bytes on
// every node: rows are written in order of their last write, along with the evicted offsets. Named keys are not
// included, because they are in the key index.
//
// log/FORMAT.md ("Snapshot") has the layout: a header, then locks, generated keys and accounts.

import { setUint64 } from '#model/words.js';
import type { AccountBook } from '../accounts/account-book.ts';
import { type AccountsCopy, AccountsReader, encodeAccounts, isAccountsRecord } from '../accounts/snapshot-records.ts';
import { assert } from '../vocabulary/assert.ts';
import { IdTable, type IdTableCopy, IdTableRows, type RowCursor } from './id-table.ts';
import { RecentKeys, type RecentKeysCopy } from './recent-keys.ts';

const VERSION = 1;
const HEADER_BYTES = 1 + 8 + 2 * 16;
const ID_BYTES = 16;
const ROW_BYTES = ID_BYTES + 8;
const TABLE_LOCKS = 1;
const TABLE_KEYS = 2;
const HIGH = 2 ** 32;
const VOID_BIT = 2 ** 31;
/** Rows per record. A record stays below 64 KiB, so that processing it does not block the event loop for long. */
const RECORD_ROWS = 2_500;

/** A copy of the tables at one applied offset. Later changes to the ledger do not affect it. */
export interface LedgerTables {
  readonly appliedOffset: number;
  readonly writers: IdTableCopy;
  readonly generatedKeys: RecentKeysCopy;
  readonly accounts: AccountsCopy;
  /** Releases the memory for reuse by the next copy. The tables must not be read afterwards. */
  readonly release: () => void;
}

/** Tables decoded from a snapshot. */
export interface RestoredTables {
  readonly appliedOffset: number;
  readonly writers: IdTable;
  readonly generatedKeys: RecentKeys;
  readonly accounts: AccountBook;
}

/** Yields records below 64 KiB. They share a buffer, so each is valid only until the next one is requested. */
export function* encodeTables(tables: Omit<LedgerTables, 'release'>): Generator<Uint8Array> {
  const { appliedOffset, writers, generatedKeys } = tables;
  const header = new Uint8Array(HEADER_BYTES);
  const view = new DataView(header.buffer);
  view.setUint8(0, VERSION);
  const numbers = [appliedOffset, writers.evictedOffset, writers.size, generatedKeys.evictedOffset, generatedKeys.size];
  for (const [at, number] of numbers.entries()) setUint64(view, 1 + 8 * at, number);
  yield header;
  yield* encodeLocks(writers);
  yield* encodeKeys(generatedKeys);
  yield* encodeAccounts(tables.accounts);
}

function* encodeLocks(copy: IdTableCopy): Generator<Uint8Array> {
  const rows = copy.rows();
  const record = new Uint8Array(1 + Math.min(copy.size, RECORD_ROWS) * ROW_BYTES);
  record[0] = TABLE_LOCKS;
  for (let left = copy.size; left > 0; left -= RECORD_ROWS) yield encodeRecord(record, rows, Math.min(left, RECORD_ROWS));
  assert(!rows.advance(), 'the rows of a copied table match its size');
}

/** Encodes the next `count` rows as a record in `memory`. */
function encodeRecord(memory: Uint8Array, rows: RowCursor, count: number): Uint8Array {
  const record = memory.subarray(0, 1 + count * ROW_BYTES);
  const view = new DataView(record.buffer);
  for (let at = 1; at < record.length; at += ROW_BYTES) {
    const hasRow = rows.advance();
    assert(hasRow, 'the rows of a copied table match its size');
    const { offset } = rows;
    for (let byte = 0; byte < ID_BYTES; byte += 4) view.setInt32(at + byte, rows.idWord(byte / 4), true);
    view.setUint32(at + ID_BYTES, offset % HIGH, true);
    view.setUint32(at + ID_BYTES + 4, Math.floor(offset / HIGH), true);
  }
  return record;
}

/** Key rows are already in record format. */
function* encodeKeys({ size, parts }: RecentKeysCopy): Generator<Uint8Array> {
  const record = new Uint8Array(1 + Math.min(size, RECORD_ROWS) * ROW_BYTES);
  record[0] = TABLE_KEYS;
  let end = 1;
  for (const part of parts) {
    for (let from = 0; from < part.length; ) {
      const rows = part.subarray(from, from + record.length - end);
      record.set(rows, end);
      from += rows.length;
      end += rows.length;
      if (end < record.length) continue;
      yield record;
      end = 1;
    }
  }
  if (end > 1) yield record.subarray(0, end);
}

/** The decoded header and the rows read so far. */
interface PartialTables {
  readonly appliedOffset: number;
  readonly rows: readonly [number, number];
  readonly locks: IdTableRows;
  readonly keys: RecentKeys;
}

/** Rebuilds the tables from the records of a snapshot, in order, applying this cluster's size limits. */
export class TablesReader {
  readonly #limits: { readonly lockRows: number; readonly recentKeys: number };
  #tables: PartialTables | undefined;
  readonly #found: [number, number] = [0, 0];
  readonly #accounts: AccountsReader;

  /** `seed`: see `AccountBook`. */
  constructor(limits: { readonly lockRows: number; readonly recentKeys: number }, seed?: number) {
    this.#limits = limits;
    this.#accounts = new AccountsReader(seed);
  }

  /** Adds the next record. Throws if `encodeTables` cannot have produced it. */
  add(record: Uint8Array): void {
    const view = new DataView(record.buffer, record.byteOffset, record.length);
    if (this.#tables === undefined) this.#addHeader(view);
    else if (isAccountsRecord(record)) this.#accounts.add(record);
    else this.#addRows(this.#tables, record, view);
  }

  /** Returns the tables after all records have been added. Throws if any are missing. */
  finish(): RestoredTables {
    const tables = this.#tables;
    assert(tables !== undefined, 'tables begin with their header');
    assert(tables.rows[0] === this.#found[0] && tables.rows[1] === this.#found[1], 'the row counts of the tables match their header');
    const { appliedOffset, locks, keys } = tables;
    return { appliedOffset, writers: IdTable.of(locks), generatedKeys: keys, accounts: this.#accounts.finish() };
  }

  #addHeader(view: DataView): void {
    assert(view.byteLength === HEADER_BYTES, 'tables begin with their header');
    assert(view.getUint8(0) === VERSION, `the tables have version ${view.getUint8(0)}, but this node supports version ${VERSION}`);
    const number = (at: number) => getUint64(view, 1 + 8 * at);
    const { lockRows, recentKeys } = this.#limits;
    const rows = [number(2), number(4)] as const;
    const locks = new IdTableRows({ rowsMax: lockRows, rows: rows[0], evictedOffset: number(1) });
    const keys = new RecentKeys({ rowsMax: recentKeys, evictedOffset: number(3) });
    this.#tables = { appliedOffset: number(0), rows, locks, keys };
  }

  #addRows({ appliedOffset, locks, keys }: PartialTables, record: Uint8Array, view: DataView): void {
    const isLocks = record[0] === TABLE_LOCKS;
    assert(isLocks || record[0] === TABLE_KEYS, 'a table record holds locks or keys');
    assert(record.length > 1 && (record.length - 1) % ROW_BYTES === 0, 'a table record has whole rows');
    const table = isLocks ? locks : keys;
    this.#found[isLocks ? 0 : 1] += (record.length - 1) / ROW_BYTES;
    for (let at = 1; at < record.length; at += ROW_BYTES) {
      const high = view.getUint32(at + ID_BYTES + 4, true);
      const offset = (high % VOID_BIT) * HIGH + view.getUint32(at + ID_BYTES, true);
      assert(offset >= 1 && offset <= appliedOffset, 'a row has an applied offset');
      table.add(record, at, offset, high >= VOID_BIT);
    }
  }
}

function getUint64(view: DataView, at: number): number {
  const value = view.getUint32(at + 4, true) * HIGH + view.getUint32(at, true);
  assert(Number.isSafeInteger(value), 'a number in the tables is a safe integer');
  return value;
}
