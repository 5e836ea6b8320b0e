// Encodes and decodes the accounts, open holds and grants in a snapshot's tables (log/FORMAT.md, "Account effects").
// Both the encoder and the decoder verify that debits equal credits in every asset. Neither allocates memory per
// account when accounts share their settings.

import { ByteReader, ByteWriter } from '#model/bytes.js';
import { isClusterFormat } from '#model/formats.js';
import type { ByteString, GrantFields } from '../vocabulary/accounts.ts';
import { assert, defined } from '../vocabulary/assert.ts';
import { readMutation, writeMutation } from '../vocabulary/effects.ts';
import { AccountBook } from './account-book.ts';
import { COUNTER_WORDS, CREDITS, DEBITS, LAST_OFFSET, numberAt, OPENED_AT, ROW_WORDS, setNumber, TRANSACTIONS } from './account-row.ts';
import type { AccountTable, NewRow } from './account-table.ts';
import type { Hold } from './holds.ts';
import { type FrozenList, itemsOf } from './record-store.ts';
import { assetOf } from './settings.ts';
import type { TableView } from './table-view.ts';

const RECORD_HEADER = 3;
const RECORD_ACCOUNTS = 4;
const RECORD_HOLDS = 5;
/** Present only if the partition has data of cluster format 3. */
const RECORD_PERIOD = 6;
const RECORD_GRANT = 7;
/** Present from data of cluster format 5 on. It stops earlier versions, which would ignore the records of refunds. */
const RECORD_FORMAT = 8;
/** A record ends as soon as it reaches this size, so only the tags of a hold can take it beyond 64 KiB. */
const RECORD_BYTES = 60 * 1024;

/** The accounts and holds as of one offset. The caller must close the view. */
export interface AccountsCopy extends Pick<AccountBook, 'closedBefore' | 'dataFormat'> {
  readonly view: TableView;
  /** Used only to read the ids, which never change. */
  readonly table: AccountTable;
  readonly holds: FrozenList<Hold>;
  /** Sorted by name. */
  readonly grants: readonly GrantFields[];
}

export function copyAccounts(book: AccountBook): AccountsCopy {
  const { table, holds, closedBefore, dataFormat } = book;
  return { view: table.openView(), table, holds: holds.all(), grants: book.sortedGrants(), closedBefore, dataFormat };
}

export function isAccountsRecord(record: Uint8Array): boolean {
  return [RECORD_HEADER, RECORD_ACCOUNTS, RECORD_HOLDS, RECORD_PERIOD, RECORD_GRANT, RECORD_FORMAT].includes(record[0] as number);
}

/** Yields nothing for a partition without account data. Throws before completing if debits and credits differ. */
export function* encodeAccounts(copy: AccountsCopy): Generator<Uint8Array> {
  const { view, holds, closedBefore } = copy;
  const writer = new ByteWriter();
  if (copy.dataFormat >= 3) {
    writer.u8(RECORD_PERIOD);
    if (Number.isFinite(closedBefore)) writer.i64(closedBefore);
    yield writer.take();
  }
  if (copy.dataFormat >= 5) yield Uint8Array.of(RECORD_FORMAT, copy.dataFormat);
  for (const grant of copy.grants) {
    writer.u8(RECORD_GRANT);
    writeMutation(writer, { kind: 'grant', grant });
    yield writer.take();
  }
  if (view.count === 0) return;
  writer.u8(RECORD_HEADER);
  writer.u64(view.count);
  writer.u64(holds.length);
  yield writer.take();
  const balance = new TrialBalance();
  for (let number = 0; number < view.count; ) {
    number = writeAccounts(writer, copy, number, balance);
    view.releaseBelow(number);
    yield writer.take();
  }
  balance.verify();
  for (const hold of itemsOf(holds)) {
    if (writer.length === 0) writer.u8(RECORD_HOLDS);
    writer.u64(hold.placedAt);
    if (hold.tags !== '') writeMutation(writer, { kind: 'tags', tags: hold.tags });
    writeMutation(writer, { kind: 'hold', hold });
    if (writer.length >= RECORD_BYTES) yield writer.take();
  }
  if (writer.length > 0) yield writer.take();
}

/** Writes one record, starting at account `first`. Returns the number of the first account that did not fit. */
function writeAccounts(writer: ByteWriter, { view, table }: AccountsCopy, first: number, balance: TrialBalance): number {
  const row = new Uint32Array(ROW_WORDS);
  const groups = new Map<ByteString, SettingsGroup>();
  let openedAt = 0;
  let number = first;
  writer.u8(RECORD_ACCOUNTS);
  for (; number < view.count && writer.length < RECORD_BYTES; number++) {
    view.copyRow(number, row);
    const debitWords = significantWords(row, DEBITS);
    const creditWords = significantWords(row, CREDITS);
    writer.u8(debitWords | (creditWords << 4));
    for (let word = 0; word < debitWords; word++) writer.u32(row[DEBITS + word] as number);
    for (let word = 0; word < creditWords; word++) writer.u32(row[CREDITS + word] as number);
    writer.varint(numberAt(row, LAST_OFFSET));
    writer.varint(numberAt(row, TRANSACTIONS));
    assert(numberAt(row, OPENED_AT) >= openedAt, 'accounts are numbered in the order of opening');
    writer.varint(numberAt(row, OPENED_AT) - openedAt);
    openedAt = numberAt(row, OPENED_AT);
    table.writeId(number, writer);
    const settings = view.encodedSettingsOf(number);
    let group = groups.get(settings);
    writer.varint(group?.position ?? groups.size);
    if (group === undefined) {
      group = new SettingsGroup(settings, groups.size);
      groups.set(settings, group);
      writer.text(settings);
    }
    group.add(row);
  }
  balance.add(groups.values());
  return number;
}

function significantWords(row: Uint32Array, at: number): number {
  let count = COUNTER_WORDS;
  while (count > 0 && row[at + count - 1] === 0) count--;
  return count;
}

/**
 * Rebuilds an `AccountBook` from its records, in order. Throws on a record that `encodeAccounts` cannot have written.
 */
export class AccountsReader {
  readonly #book: AccountBook;
  readonly #balance = new TrialBalance();
  #expected = { accounts: 0, holds: 0 };

  constructor(seed: number | undefined) {
    this.#book = new AccountBook(seed);
  }

  add(record: Uint8Array): void {
    const reader = new ByteReader(record, 1);
    if (record[0] === RECORD_HEADER) {
      this.#expected = { accounts: reader.u64(), holds: reader.u64() };
      this.#book.table.reserve(this.#expected.accounts);
    } else if (record[0] === RECORD_PERIOD) {
      this.#book.raiseFormat(3);
      if (!reader.isAtEnd) this.#book.closedBefore = reader.i64();
    } else if (record[0] === RECORD_FORMAT) {
      const format = reader.u8();
      assert(isClusterFormat(format), `this version supports cluster format ${format}`);
      this.#book.raiseFormat(format);
    } else if (record[0] === RECORD_GRANT) {
      const mutation = readMutation(reader);
      assert(mutation.kind === 'grant' && reader.isAtEnd, 'the record of a grant contains one grant');
      this.#book.setGrant(mutation.grant);
    } else if (record[0] === RECORD_ACCOUNTS) this.#addAccounts(record, reader);
    else while (!reader.isAtEnd) this.#addHold(reader);
  }

  finish(): AccountBook {
    const { table, holds } = this.#book;
    assert(table.count === this.#expected.accounts && holds.count === this.#expected.holds, 'a snapshot has all its accounts and holds');
    this.#balance.verify();
    return this.#book;
  }

  #addAccounts(record: Uint8Array, reader: ByteReader): void {
    const words = new Uint32Array(ROW_WORDS);
    const row: NewRow = { words, idBytes: record, idStart: 0, idEnd: 0, settings: '' };
    const groups: SettingsGroup[] = [];
    while (!reader.isAtEnd) {
      const lengths = reader.u8();
      readCounter(reader, lengths & 0xf, words, DEBITS);
      readCounter(reader, lengths >>> 4, words, CREDITS);
      setNumber(words, LAST_OFFSET, reader.varint());
      setNumber(words, TRANSACTIONS, reader.varint());
      setNumber(words, OPENED_AT, numberAt(words, OPENED_AT) + reader.varint());
      const idLength = reader.varint();
      row.idStart = reader.at;
      reader.advance(idLength);
      row.idEnd = reader.at;
      const position = reader.varint();
      if (position === groups.length) groups.push(new SettingsGroup(reader.text(), position));
      const group = defined(groups[position], 'the settings that an account refers to');
      group.add(words);
      row.settings = group.settings;
      this.#book.table.addRow(row);
    }
    this.#book.table.indexRows();
    this.#balance.add(groups);
  }

  #addHold(reader: ByteReader): void {
    const placedAt = reader.u64();
    const first = readMutation(reader);
    const mutation = first.kind === 'tags' ? readMutation(reader) : first;
    assert(mutation.kind === 'hold', 'a record of holds contains holds');
    this.#book.addHold(mutation.hold, { placedAt, tags: first.kind === 'tags' ? first.tags : '' });
  }
}

function readCounter(reader: ByteReader, count: number, words: Uint32Array, at: number): void {
  assert(count <= COUNTER_WORDS, 'a counter has at most 128 bits');
  for (let word = 0; word < COUNTER_WORDS; word++) words[at + word] = word < count ? reader.u32() : 0;
}

/** The accounts of one record that have equal settings. */
class SettingsGroup {
  readonly settings: ByteString;
  /** In the order of first use in the record. */
  readonly position: number;
  /** Credits minus debits, word by word without carry. Exact, because a record has far fewer than 2^21 accounts. */
  readonly #sums = new Float64Array(COUNTER_WORDS);

  constructor(settings: ByteString, position: number) {
    this.settings = settings;
    this.position = position;
  }

  get balance(): bigint {
    return this.#sums.reduceRight((higher, sum) => (higher << 32n) + BigInt(sum), 0n);
  }

  add(row: Uint32Array): void {
    const sums = this.#sums;
    for (let word = 0; word < COUNTER_WORDS; word++)
      sums[word] = (sums[word] as number) + (row[CREDITS + word] as number) - (row[DEBITS + word] as number);
  }
}

class TrialBalance {
  readonly #sums = new Map<ByteString, bigint>();

  add(groups: Iterable<SettingsGroup>): void {
    for (const { settings, balance } of groups) {
      const asset = assetOf(settings);
      if (balance !== 0n) this.#sums.set(asset, (this.#sums.get(asset) ?? 0n) + balance);
    }
  }

  verify(): void {
    for (const [asset, sum] of this.#sums)
      assert(sum === 0n, `debits equal credits in ${JSON.stringify(asset)}, but they differ by ${sum}`);
  }
}
