// Decodes a group of transfer rows ("Transfer rows" in log/FORMAT.md) into columns, which nodes apply and read.
// The columns are reused, so decoding allocates nothing. transfer-row.ts writes the rows.

import { assert } from './assertion.ts';
import { uint16At } from './bytes.ts';
import { GROUP_MAX } from './groups.ts';
import { DIGEST_BYTES, TRANSFER_FLAGS } from './request-columns.ts';
import { putDigest } from './words.ts';

/** Positions in a row, which begins with its size as u16. */
export const FLAGS_AT = 2;
export const KEY_AT = 3;
export const CONTENT_AT = KEY_AT + DIGEST_BYTES;

/** A row stores the numbers of its accounts and of its legs in one byte each. */
const ROW_ITEMS_MAX = 255;
/** The capacity for accounts and for legs. */
const ITEMS_MAX = 4 * GROUP_MAX + ROW_ITEMS_MAX;

const skipped = new Int32Array(1);

/** All ranges refer to `bytes`, and exclude their end. */
export class PostedColumns {
  bytes: Uint8Array = new Uint8Array(0);
  #view: DataView | undefined;
  count = 0;

  // Indexed by row.
  readonly rowAt = new Int32Array(GROUP_MAX);
  readonly flags = new Uint8Array(GROUP_MAX);
  /** The accounts and the legs of a row end where those of the next row begin. */
  readonly firstAccount = new Int32Array(GROUP_MAX + 1);
  readonly firstLeg = new Int32Array(GROUP_MAX + 1);
  readonly #dates = new Float64Array(GROUP_MAX);
  /** The encoded tags. The names of the caller and of its proxy, if any, follow them up to `fieldsAt`. */
  readonly tagsAt = new Int32Array(GROUP_MAX);
  readonly tagsEnd = new Int32Array(GROUP_MAX);
  /** The logged fields of the transaction, without a default type. */
  readonly fieldsAt = new Int32Array(GROUP_MAX);
  readonly fieldsEnd = new Int32Array(GROUP_MAX);

  // Indexed by account. A row lists its accounts in the order of their first use.
  readonly numbers = new Int32Array(ITEMS_MAX);
  /** The offset of the account's previous transaction with a leg, or 0. */
  readonly previousOffsets = new Float64Array(ITEMS_MAX);
  /** After the transaction. */
  readonly balances = new Float64Array(ITEMS_MAX);
  /** The sums of the row's legs from and to the account. */
  readonly debited = new Float64Array(ITEMS_MAX);
  readonly credited = new Float64Array(ITEMS_MAX);
  readonly idAt = new Int32Array(ITEMS_MAX);
  readonly idEnd = new Int32Array(ITEMS_MAX);

  // Indexed by leg. `from` and `to` are indexes into the columns of the accounts.
  readonly from = new Int32Array(ITEMS_MAX);
  readonly to = new Int32Array(ITEMS_MAX);
  readonly amounts = new Float64Array(ITEMS_MAX);

  get view(): DataView {
    this.#view ??= new DataView(this.bytes.buffer, this.bytes.byteOffset, this.bytes.length);
    return this.#view;
  }

  /** The number of accounts of all rows. */
  get accountCount(): number {
    return this.firstAccount[this.count] as number;
  }

  /** Whether the next row might not fit. */
  get isFull(): boolean {
    return this.count === GROUP_MAX || Math.max(this.accountCount, this.firstLeg[this.count] as number) + ROW_ITEMS_MAX > ITEMS_MAX;
  }

  /** The value date of a row, unless it is the timestamp of its entry. */
  effectiveAt(row: number): number | undefined {
    return ((this.flags[row] as number) & TRANSFER_FLAGS.date) === 0 ? undefined : this.#dates[row];
  }

  /** The account number of the payer of a leg. */
  payerOf(leg: number): number {
    return this.numbers[this.from[leg] as number] as number;
  }

  payeeOf(leg: number): number {
    return this.numbers[this.to[leg] as number] as number;
  }

  /** Begins an empty group of rows of this payload. */
  reset(bytes: Uint8Array): void {
    if (bytes !== this.bytes) this.#view = undefined;
    this.bytes = bytes;
    this.count = 0;
  }

  /** Decodes the row at `rowAt`, and returns the position after it. Throws if it is malformed. */
  add(rowAt: number): number {
    const { bytes, count: row } = this;
    const end = rowAt + uint16At(bytes, rowAt);
    const flags = bytes[rowAt + FLAGS_AT] as number;
    const isPlain = (flags & TRANSFER_FLAGS.plain) !== 0;
    let at = rowAt + CONTENT_AT + (isPlain ? 0 : DIGEST_BYTES);
    const firstAccount = this.firstAccount[row] as number;
    const firstLeg = this.firstLeg[row] as number;
    const accountCount = isPlain ? 2 : (bytes[at++] as number);
    const legCount = isPlain ? 1 : (bytes[at++] as number);
    for (let account = firstAccount; account < firstAccount + accountCount; account++) at = this.#readAccount(at, account);
    for (let leg = firstLeg; leg < firstLeg + legCount; leg++) {
      const from = isPlain ? 0 : (bytes[at++] as number);
      const to = isPlain ? 1 : (bytes[at++] as number);
      assert(from < accountCount && to < accountCount, 'a leg refers to accounts of its row');
      this.from[leg] = firstAccount + from;
      this.to[leg] = firstAccount + to;
      at = readVarint(bytes, at, this.amounts, leg);
      const amount = this.amounts[leg] as number;
      this.debited[firstAccount + from] = (this.debited[firstAccount + from] as number) + amount;
      this.credited[firstAccount + to] = (this.credited[firstAccount + to] as number) + amount;
    }
    if ((flags & TRANSFER_FLAGS.date) !== 0) at = readZigzag(bytes, at, this.#dates, row);
    this.tagsAt[row] = at;
    this.tagsEnd[row] = at;
    if ((flags & TRANSFER_FLAGS.tags) !== 0) at = readString(bytes, at, this.tagsAt, this.tagsEnd, row);
    if ((flags & TRANSFER_FLAGS.caller) !== 0) at = skipString(bytes, skipString(bytes, at));
    assert(at <= end && end <= bytes.length, 'a transfer row is complete');
    this.rowAt[row] = rowAt;
    this.flags[row] = flags;
    this.fieldsAt[row] = at;
    this.fieldsEnd[row] = end;
    this.firstAccount[row + 1] = firstAccount + accountCount;
    this.firstLeg[row + 1] = firstLeg + legCount;
    this.count++;
    return end;
  }

  #readAccount(start: number, account: number): number {
    const { bytes } = this;
    this.debited[account] = 0;
    this.credited[account] = 0;
    let at = readCount(bytes, start, this.numbers, account);
    at = readVarint(bytes, at, this.previousOffsets, account);
    at = readZigzag(bytes, at, this.balances, account);
    return readString(bytes, at, this.idAt, this.idEnd, account);
  }

  /** Writes the 16 bytes that distinguish a retry of the row from another request under its key. */
  writeContent(row: number, target: DataView, at: number): void {
    const leg = this.firstLeg[row] as number;
    if (((this.flags[row] as number) & TRANSFER_FLAGS.plain) !== 0) {
      writePlainContent(target, at, this.payerOf(leg), this.payeeOf(leg), this.amounts[leg] as number);
      return;
    }
    putDigest(target, at, this.view, (this.rowAt[row] as number) + CONTENT_AT);
  }
}

/** The account numbers and the amount of a plain transfer replace its content digest. */
export function writePlainContent(target: DataView, at: number, payer: number, payee: number, amount: number): void {
  target.setUint32(at, payer, true);
  target.setUint32(at + 4, payee, true);
  target.setUint32(at + 8, amount >>> 0, true);
  target.setUint32(at + 12, (amount / 2 ** 32) >>> 0, true);
}

/**
 * Returns the position after the varint. It stores the value, because V8 allocates to return a number of 2^31 or more.
 * The caller checks the position against the end of the row.
 */
function readVarint(bytes: Uint8Array, start: number, column: Float64Array, index: number): number {
  let at = start;
  let byte = bytes[at++] as number;
  let low = byte & 0x7f;
  for (let shift = 7; byte >= 0x80 && shift < 28; shift += 7) {
    byte = bytes[at++] as number;
    low |= (byte & 0x7f) << shift;
  }
  let value = low;
  for (let scale = 2 ** 28; byte >= 0x80; scale *= 0x80) {
    byte = bytes[at++] as number;
    value += (byte & 0x7f) * scale;
  }
  column[index] = value;
  return at;
}

function readZigzag(bytes: Uint8Array, start: number, column: Float64Array, index: number): number {
  const end = readVarint(bytes, start, column, index);
  const sign = (bytes[start] as number) & 1;
  column[index] = ((column[index] as number) + sign) * (0.5 - sign);
  return end;
}

/** Like `readVarint`, for an account number or a length. It must be below 2^31. */
function readCount(bytes: Uint8Array, start: number, column: Int32Array, index: number): number {
  let at = start;
  let byte = bytes[at++] as number;
  let value = byte & 0x7f;
  for (let shift = 7; byte >= 0x80; shift += 7) {
    byte = bytes[at++] as number;
    assert(shift < 28 || byte < 8, 'an account number or a length has at most 31 bits');
    value |= (byte & 0x7f) << shift;
  }
  column[index] = value;
  return at;
}

/** Stores the range of a string that follows its length, and returns its end. */
function readString(bytes: Uint8Array, start: number, starts: Int32Array, ends: Int32Array, index: number): number {
  const at = readCount(bytes, start, ends, index);
  const end = at + (ends[index] as number);
  assert(end <= bytes.length, 'a transfer row is complete');
  starts[index] = at;
  ends[index] = end;
  return end;
}

function skipString(bytes: Uint8Array, at: number): number {
  return readString(bytes, at, skipped, skipped, 0);
}
