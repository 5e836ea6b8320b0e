// A copy-on-write view of the account table as of one offset. Before the table first changes a part of an account, it
// saves the old value here. A view therefore costs memory in proportion to the accounts that change while it is open:
// at most 50 bytes for each account of the table, plus the accounts whose settings or holds change.
import { type ByteReader, ByteWriter } from '#model/bytes.js';
import type { ByteString } from '../vocabulary/accounts.ts';
import { assert } from '../vocabulary/assert.ts';
import {
  CREDITS,
  counterAt,
  DEBITS,
  LAST_OFFSET,
  numberAt,
  PAGE_BITS,
  PAGE_ROWS,
  POSTED_WORDS,
  ROW_WORDS,
  TRANSACTIONS,
} from './account-row.ts';
import type { HeldAmounts } from './holds.ts';
import { KeyedRows, NO_ROW } from './keyed-rows.ts';
import { RecordStore } from './record-store.ts';
import { decodeSettings, type Settings } from './settings.ts';

/** A copy of one account. */
export interface Account {
  /** The position in the order of opening, from 0. */
  readonly number: number;
  readonly id: ByteString;
  readonly settings: Settings;
  readonly debits: bigint;
  readonly credits: bigint;
  readonly heldDebits: bigint;
  readonly heldCredits: bigint;
  /** The offset of the last transaction with a leg on this account, or 0. */
  readonly lastOffset: number;
  /** How many transactions have a leg on this account. */
  readonly transactions: number;
  /** The offset of the transaction that opened it. */
  readonly openedAt: number;
}

/** The part of an account that totals add up. */
export interface Posted {
  readonly asset: ByteString;
  readonly debits: bigint;
  readonly credits: bigint;
}

/** The current state of the accounts. */
export interface ViewedTable {
  readonly count: number;
  read(account: number): Account;
  assetOf(account: number): ByteString;
  copyRow(account: number, row: Uint32Array): void;
  encodedSettingsOf(account: number): ByteString;
}

const FIRST_SAVED_ROWS = 16;

/** The before-images of the rows of one page that legs have changed. */
class SavedRows {
  /** For each row of the page: its position in `words`, counted in rows from 1, or 0 if it is not saved. */
  readonly positions = new Uint16Array(PAGE_ROWS);
  words = new Uint32Array(FIRST_SAVED_ROWS * POSTED_WORDS);
  #count = 0;

  get memoryBytes(): number {
    return this.positions.byteLength + this.words.byteLength;
  }

  add(row: number, page: Uint32Array): void {
    const at = this.#count * POSTED_WORDS;
    if (at === this.words.length) {
      const larger = new Uint32Array(2 * at);
      larger.set(this.words);
      this.words = larger;
    }
    const { words } = this;
    for (let word = 0; word < POSTED_WORDS; word++) words[at + word] = page[row * ROW_WORDS + word] as number;
    this.positions[row] = ++this.#count;
  }
}

/** Before-images by account number. They are renumbered, because scattered numbers would each take a page. */
class SavedRecords {
  /** Absent while there are none. */
  #saved: { readonly rows: KeyedRows; readonly records: RecordStore } | undefined;

  get memoryBytes(): number {
    return this.#saved === undefined ? 0 : this.#saved.rows.memoryBytes + this.#saved.records.memoryBytes;
  }

  get(account: number): ByteReader | undefined {
    const row = this.#saved?.rows.find(account) ?? NO_ROW;
    return row === NO_ROW ? undefined : this.#saved?.records.get(row);
  }

  /** The account must have none yet. */
  add(account: number, record: Uint8Array): void {
    this.#saved ??= { rows: new KeyedRows({ fieldWords: 0, seed: 0 }), records: new RecordStore() };
    this.#saved.records.set(this.#saved.rows.add(account), record);
  }

  release({ from, to }: { readonly from: number; readonly to: number }): void {
    if (this.#saved === undefined) return;
    const { rows, records } = this.#saved;
    for (let account = from; account <= to; account++) {
      const row = rows.find(account);
      if (row === NO_ROW) continue;
      records.delete(row);
      rows.remove(row);
    }
    if (rows.count === 0) this.clear();
  }

  clear(): void {
    this.#saved = undefined;
  }
}

export class TableView {
  /** The view contains the accounts whose numbers are below this count. */
  readonly count: number;
  readonly #table: ViewedTable;
  readonly #onClose: () => void;
  /** Indexed by page. */
  readonly #rows: (SavedRows | undefined)[];
  /** The before-images of the held amounts and of the settings, by account number. */
  readonly #held = new SavedRecords();
  readonly #settings = new SavedRecords();
  readonly #writer = new ByteWriter();
  readonly #row = new Uint32Array(ROW_WORDS);
  /** Accounts below this number are not read again. */
  #first = 0;

  constructor(table: ViewedTable, onClose: () => void) {
    this.count = table.count;
    this.#table = table;
    this.#onClose = onClose;
    this.#rows = new Array(Math.ceil(this.count / PAGE_ROWS)).fill(undefined);
  }

  /** The memory used by the saved rows and accounts. */
  get memoryBytes(): number {
    let bytes = this.#held.memoryBytes + this.#settings.memoryBytes;
    for (const rows of this.#rows) bytes += rows?.memoryBytes ?? 0;
    return bytes;
  }

  read(account: number): Account {
    assert(this.#isReadable(account), 'an account is within the open part of a view');
    let state = this.#table.read(account);
    const held = this.#held.get(account);
    if (held !== undefined) state = { ...state, heldDebits: held.u128(), heldCredits: held.u128() };
    const settings = this.#settings.get(account);
    if (settings !== undefined) state = { ...state, settings: decodeSettings(settings.text()) };
    const row = this.#row;
    if (!this.#maybeRestore(account, row)) return state;
    return {
      ...state,
      debits: counterAt(row, DEBITS),
      credits: counterAt(row, CREDITS),
      lastOffset: numberAt(row, LAST_OFFSET),
      transactions: numberAt(row, TRANSACTIONS),
    };
  }

  /** Faster than `read`, because it decodes neither the id nor the limits. */
  readPosted(account: number): Posted {
    const row = this.#row;
    this.copyRow(account, row);
    return { asset: this.assetOf(account), debits: counterAt(row, DEBITS), credits: counterAt(row, CREDITS) };
  }

  /** The asset of an account never changes. */
  assetOf(account: number): ByteString {
    return this.#table.assetOf(account);
  }

  /** Fills `row` with the numeric fields of the account (account-row.ts), and allocates nothing. */
  copyRow(account: number, row: Uint32Array): void {
    assert(this.#isReadable(account), 'an account is within the open part of a view');
    this.#table.copyRow(account, row);
    this.#maybeRestore(account, row);
  }

  encodedSettingsOf(account: number): ByteString {
    return this.#settings.get(account)?.text() ?? this.#table.encodedSettingsOf(account);
  }

  /** For a scan by account number: accounts below `end` are not read again. Saved rows are freed page by page. */
  releaseBelow(end: number): void {
    this.#held.release({ from: this.#first, to: end - 1 });
    this.#settings.release({ from: this.#first, to: end - 1 });
    this.#rows.fill(undefined, this.#first >>> PAGE_BITS, end >>> PAGE_BITS);
    this.#first = Math.max(this.#first, end);
  }

  /** Called by the table before it posts a leg to the account, whose row is in `page`. */
  saveRow(account: number, page: Uint32Array): void {
    if (!this.#isReadable(account)) return;
    this.#rows[account >>> PAGE_BITS] ??= new SavedRows();
    const rows = this.#rows[account >>> PAGE_BITS] as SavedRows;
    const row = account % PAGE_ROWS;
    if (rows.positions[row] === 0) rows.add(row, page);
  }

  /** Called by the table before the held amounts of the account change. */
  saveHeld(account: number, { debits, credits }: HeldAmounts): void {
    if (!this.#isReadable(account) || this.#held.get(account) !== undefined) return;
    this.#writer.u128(debits);
    this.#writer.u128(credits);
    this.#held.add(account, this.#writer.take());
  }

  /** Whether `saveSettings` would save anything. */
  needsSettings(account: number): boolean {
    return this.#isReadable(account) && this.#settings.get(account) === undefined;
  }

  /** Called by the table before the settings of the account change. */
  saveSettings(account: number, encoded: ByteString): void {
    if (!this.needsSettings(account)) return;
    this.#writer.text(encoded);
    this.#settings.add(account, this.#writer.take());
  }

  /** Idempotent. */
  close(): void {
    this.#first = this.count;
    this.#rows.fill(undefined);
    this.#held.clear();
    this.#settings.clear();
    this.#onClose();
  }

  #isReadable(account: number): boolean {
    return account >= this.#first && account < this.count;
  }

  /** Copies the saved words of the account into `row`, if a leg has changed them. */
  #maybeRestore(account: number, row: Uint32Array): boolean {
    const rows = this.#rows[account >>> PAGE_BITS];
    if (rows === undefined) return false;
    const position = rows.positions[account % PAGE_ROWS] as number;
    if (position === 0) return false;
    for (let word = 0; word < POSTED_WORDS; word++) row[word] = rows.words[(position - 1) * POSTED_WORDS + word] as number;
    return true;
  }
}
