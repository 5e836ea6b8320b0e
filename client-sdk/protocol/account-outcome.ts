// Decodes an `AccountOutcome` and an `AccountDecline` (client.proto). Hand-written for speed: every transfer has one.

import { DECLINE_REASONS, HOLD_STATES } from '../model/account-codes.ts';
import { emptyBalances, setBalance } from './account-json.ts';
import { textOfBytes, type WireAccountOperation, type WireDecline } from './messages-accounts.ts';
import type { AccountDecline, AccountEffects, AccountHoldChange, AccountLeg } from './types/account-effects.ts';
import { latin1, tag, WIRE_BYTES, WIRE_VARINT, WireError, WireReader } from './wire.ts';

export { DECLINE_REASONS, HOLD_STATES };

const F1_VARINT = tag(1, WIRE_VARINT);
const F1_BYTES = tag(1, WIRE_BYTES);
const F2_VARINT = tag(2, WIRE_VARINT);
const F2_BYTES = tag(2, WIRE_BYTES);
const F3_VARINT = tag(3, WIRE_VARINT);
const F3_BYTES = tag(3, WIRE_BYTES);
const F4_VARINT = tag(4, WIRE_VARINT);
const F4_BYTES = tag(4, WIRE_BYTES);
const F5_VARINT = tag(5, WIRE_VARINT);
const F5_BYTES = tag(5, WIRE_BYTES);
const F6_VARINT = tag(6, WIRE_VARINT);

const INTEGER = /^-?[0-9]{1,39}$/;
/** A `number` holds this many decimal digits exactly. */
const SAFE_DIGITS = 15;

const NO_OPERATIONS: readonly WireAccountOperation[] = [];

export type DecodedOutcome = AccountEffects | { readonly declined: AccountDecline };

/**
 * Throws WireError. The `operations` of the request are optional and do not change the result: their ids are reused,
 * which is faster than decoding new strings and then interning them as property names.
 */
export function decodeAccountOutcome(bytes: Uint8Array, operations = NO_OPERATIONS): DecodedOutcome {
  const accounts = new TouchedAccounts(operations);
  let legs: WireReader[] | undefined;
  let holds: WireReader[] | undefined;
  for (const reader = new WireReader(bytes); !reader.isAtEnd; ) {
    const fieldTag = reader.varint();
    if (fieldTag === F1_BYTES) accounts.read(reader.field());
    else if (fieldTag === F2_BYTES) legs = appended(legs, reader.field());
    else if (fieldTag === F3_BYTES) holds = appended(holds, reader.field());
    else if (fieldTag === F4_BYTES) return { declined: publicDecline(decodeDecline(reader.field())) };
    else reader.skip(fieldTag);
  }
  const { ids, balances, created } = accounts;
  return { legs: legs?.map((leg) => readLeg(leg, ids)) ?? [], balances, holds: holds?.map((hold) => readHold(hold, ids)) ?? [], created };
}

/** Most lists have one item, and `push` on an empty array allocates capacity for 17. */
function appended<T>(list: T[] | undefined, item: T): T[] {
  if (list === undefined) return [item];
  list.push(item);
  return list;
}

/** Throws WireError. */
export function decodeDecline(reader: WireReader): WireDecline {
  let code = 0;
  let exactCode = 0;
  let leg = 0;
  let account = '';
  let operation: number | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === F1_VARINT) code = reader.varint();
    else if (fieldTag === F2_VARINT) leg = reader.uint32();
    else if (fieldTag === F3_BYTES) account = latin1(reader.view());
    else if (fieldTag === F4_VARINT) exactCode = reader.varint();
    else if (fieldTag === F5_VARINT) operation = reader.uint32();
    else reader.skip(fieldTag);
  }
  const reason = DECLINE_REASONS[exactCode] ?? DECLINE_REASONS[code];
  if (reason === undefined) throw new WireError(`decline reason ${code} is unknown`);
  return operation === undefined ? { reason, leg, account } : { reason, leg, account, operation };
}

/** `operation` is not enumerable, because it is public only as a field of `LedgerlineError`. */
export function publicDecline({ reason, leg, account, operation }: WireDecline): AccountDecline {
  const decline = { reason, leg, account: account === '' ? undefined : textOfBytes(account) };
  return Object.defineProperty(decline, 'operation', { value: operation });
}

/** The accounts of one outcome. */
class TouchedAccounts {
  readonly ids: string[] = [];
  readonly created: string[] = [];
  readonly balances = emptyBalances();
  readonly #operations: readonly WireAccountOperation[];
  /** An outcome lists accounts in the order of their first use, so the search for an id continues at this operation. */
  #position = 0;

  constructor(operations: readonly WireAccountOperation[]) {
    this.#operations = operations;
  }

  read(reader: WireReader): void {
    let id = '';
    let balanceAt: number | undefined;
    let isCreated = false;
    while (!reader.isAtEnd) {
      const fieldTag = reader.varint();
      if (fieldTag === F1_BYTES) id = this.#readId(reader);
      else if (fieldTag === F2_BYTES) balanceAt = skipBytes(reader);
      else if (fieldTag === F3_BYTES) isCreated = reader.view().length > 0;
      else reader.skip(fieldTag);
    }
    this.ids.push(id);
    if (isCreated) this.created.push(id);
    // A node omits only the balance of an account that a scoped caller may not read. It writes a zero as "0".
    if (balanceAt !== undefined) setBalance(this.balances, id, integerAt(reader, balanceAt));
  }

  #readId(reader: WireReader): string {
    for (; this.#position < this.#operations.length; this.#position++) {
      const operation = this.#operations[this.#position];
      if (operation?.kind !== 'leg') continue;
      if (maybeSkipAscii(reader, operation.from)) return operation.from;
      if (maybeSkipAscii(reader, operation.to)) return operation.to;
    }
    return reader.string();
  }
}

/** Skips the next length-delimited field if it equals `text` and is ASCII of fewer than 128 bytes. */
function maybeSkipAscii(reader: WireReader, text: string): boolean {
  const { bytes } = reader;
  const { length } = text;
  const start = reader.at + 1;
  if (length >= 0x80 || start + length > reader.end || bytes[reader.at] !== length) return false;
  // Backwards, because ids tend to share a prefix.
  for (let at = length - 1; at >= 0; at--) {
    const code = text.charCodeAt(at);
    if (code >= 0x80 || bytes[start + at] !== code) return false;
  }
  reader.at = start + length;
  return true;
}

function readLeg(reader: WireReader, ids: readonly string[]): AccountLeg {
  let from = 0;
  let to = 0;
  let amountAt: number | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === F1_VARINT) from = reader.uint32();
    else if (fieldTag === F2_VARINT) to = reader.uint32();
    else if (fieldTag === F3_BYTES) amountAt = skipBytes(reader);
    else reader.skip(fieldTag);
  }
  return legOf({ from: idAt(ids, from), to: idAt(ids, to), amount: integerAt(reader, amountAt) });
}

/**
 * Copies a leg, to avoid pretenuring: see `receiptOf` in submit/receipts.ts. It does not use a spread, because adding
 * `toJSON` to such a copy is slow on Node.js 20.
 */
export function legOf({ from, to, amount }: AccountLeg): AccountLeg {
  const leg = {} as { from: string; to: string; amount: bigint };
  leg.from = from;
  leg.to = to;
  leg.amount = amount;
  return leg;
}

function readHold(reader: WireReader, ids: readonly string[]): AccountHoldChange {
  let id = '';
  let from = 0;
  let to = 0;
  let code = 0;
  let amountAt: number | undefined;
  let expiresAt: number | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === F1_BYTES) id = reader.string();
    else if (fieldTag === F2_VARINT) from = reader.uint32();
    else if (fieldTag === F3_VARINT) to = reader.uint32();
    else if (fieldTag === F4_VARINT) code = reader.varint();
    else if (fieldTag === F5_BYTES) amountAt = skipBytes(reader);
    else if (fieldTag === F6_VARINT) expiresAt = reader.varint();
    else reader.skip(fieldTag);
  }
  const state = HOLD_STATES[code];
  if (state === undefined) throw new WireError(`hold state ${code} is unknown`);
  const hold = { from: idAt(ids, from), to: idAt(ids, to), state, amount: integerAt(reader, amountAt), expiresAt };
  return id === '' ? (hold as AccountHoldChange) : { id, ...hold };
}

function idAt(ids: readonly string[], position: number): string {
  const id = ids[position];
  if (id === undefined) throw new WireError(`an outcome refers to account ${position} of ${ids.length}`);
  return id;
}

/** Skips a length-delimited field, and returns where its length begins. */
function skipBytes(reader: WireReader): number {
  const { at } = reader;
  reader.at = reader.fieldEnd();
  return at;
}

/**
 * Only the last occurrence of a field counts, so the integer is parsed after the whole message has been scanned. This
 * moves the reader back to `at`.
 */
function integerAt(reader: WireReader, at: number | undefined): bigint {
  if (at === undefined) return 0n;
  reader.at = at;
  return readInteger(reader);
}

/** A length-delimited decimal integer. Most are short and non-negative, and are parsed without creating a string. */
function readInteger(reader: WireReader): bigint {
  const end = reader.fieldEnd();
  const { bytes, at: start } = reader;
  reader.at = end;
  let value = end > start && end - start <= SAFE_DIGITS ? 0 : -1;
  for (let at = start; at < end && value >= 0; at++) {
    const digit = (bytes[at] as number) - 0x30;
    value = digit >= 0 && digit <= 9 ? value * 10 + digit : -1;
  }
  if (value >= 0) return bigintOf(value);
  const text = latin1(bytes.subarray(start, end));
  if (!INTEGER.test(text)) throw new WireError('an amount is not a decimal integer');
  return BigInt(text);
}

/** V8 inlines 64-bit arithmetic and the conversion of 32-bit integers. Any other `BigInt(value)` is a runtime call. */
export function bigintOf(value: number): bigint {
  const high = Math.trunc(value / 1e9);
  return BigInt.asIntN(64, BigInt(high | 0) * 1_000_000_000n + BigInt((value - high * 1e9) | 0));
}
