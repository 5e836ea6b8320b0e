// The compact encoding of the legs of a request ("Packed legs" in docs/reference/encodings.md), and its conversion to
// the canonical encoding, which defines the size and the content hash of a transaction.
import { isUtf8 } from 'node:buffer';
import type { LegColumns, LegRange } from '../model/leg-columns.ts';
import { isAsciiRange } from '../model/words.ts';
import { ACCOUNT_ID_BYTES_MAX } from './account-fields.ts';
import { ACCOUNT_OPERATION_TAG } from './account-operation-writer.ts';
import { hasOnlyPackedFields } from './account-operations.ts';
import type { WireAccountOperation, WireLeg } from './messages-accounts.ts';
import { copyRange } from './slab.ts';
import { bytesField, latin1, tag, varintBytes, WIRE_BYTES, WIRE_VARINT, WireError, type WireReader, writeVarint } from './wire.ts';

export const PACKED_LEGS_TAG = tag(15, WIRE_BYTES);
/** As many as a transfer row has. A node budgets parsing by bytes and transactions, and a packed leg has few bytes. */
export const PACKED_LEGS_MAX = 64;
/** Twice an amount of this many digits, plus one, is a safe integer. */
export const PACKED_DIGITS_MAX = 15;
export const PACKED_AMOUNT_MAX = 10 ** PACKED_DIGITS_MAX - 1;

/** The tags of a leg in the canonical encoding. */
export const LEG_TAG = tag(1, WIRE_BYTES);
export const FROM_TAG = tag(1, WIRE_BYTES);
export const TO_TAG = tag(2, WIRE_BYTES);
export const AMOUNT_TAG = tag(3, WIRE_BYTES);
export const UP_TO_TAG = tag(4, WIRE_VARINT);

type PackableLeg = Pick<WireLeg, 'from' | 'to' | 'upTo'> & { readonly amount: number };

export function isPackable(operations: readonly WireAccountOperation[]): operations is readonly WireLeg[] {
  if (operations.length === 0 || operations.length > PACKED_LEGS_MAX) return false;
  return operations.every((one) => one.kind === 'leg' && hasOnlyPackedFields(one) && one.amount <= PACKED_AMOUNT_MAX);
}

function packedAmount(amount: number, { upTo }: Pick<WireLeg, 'upTo'>): number {
  return 2 * amount + (upTo ? 1 : 0);
}

/** The size of the field, without its tag and length. */
export function packedLegsBytes(legs: readonly WireLeg[]): number {
  let bytes = 0;
  for (const leg of legs) {
    const { from, to, amount } = leg;
    bytes += varintBytes(from.length) + from.length + varintBytes(to.length) + to.length + varintBytes(packedAmount(Number(amount), leg));
  }
  return bytes;
}

/**
 * Writes one leg of the field at `start`, and returns the position after it. The ids are byte strings, or text if
 * `charset` is ASCII. It returns -1 for other text: a separate check would read each id twice.
 */
export function writePackedLeg(target: Buffer, start: number, leg: PackableLeg, charset: 'ascii' | 'latin1'): number {
  const codeMax = charset === 'ascii' ? 0x7f : 0xff;
  const toAt = writeId(target, start, leg.from, codeMax);
  const amountAt = toAt < 0 ? -1 : writeId(target, toAt, leg.to, codeMax);
  return amountAt < 0 ? -1 : writeVarint(target, amountAt, packedAmount(leg.amount, leg));
}

function writeId(target: Buffer, start: number, id: string, codeMax: number): number {
  const { length } = id;
  const at = writeVarint(target, start, length);
  let bits = 0;
  for (let position = 0; position < length; position++) {
    const code = id.charCodeAt(position);
    bits |= code;
    target[at + position] = code;
  }
  return bits <= codeMax ? at + length : -1;
}

/** Validates the content of the field, which must have at least one leg, and adds it to `legs`. Throws WireError. */
export function readPackedLegs(reader: WireReader, legs: LegColumns): LegRange {
  const firstLeg = legs.count;
  do {
    if (legs.count - firstLeg === PACKED_LEGS_MAX) throw new WireError(`more than ${PACKED_LEGS_MAX} legs need \`account_operations\``);
    readLeg(reader, legs, legs.count - firstLeg);
  } while (!reader.isAtEnd);
  return { legs, firstLeg, endLeg: legs.count };
}

function readLeg(reader: WireReader, legs: LegColumns, position: number): void {
  const fromAt = skipText(reader, legs.view, ACCOUNT_ID_BYTES_MAX);
  const fromEnd = reader.at;
  const toAt = skipText(reader, legs.view, ACCOUNT_ID_BYTES_MAX);
  const toEnd = reader.at;
  if (fromAt < 0 || toAt < 0) throw legError(position, `an account id must have 1 to ${ACCOUNT_ID_BYTES_MAX} bytes of UTF-8`);
  const value = reader.minimalVarint();
  const amount = Math.floor(value / 2);
  if (amount > PACKED_AMOUNT_MAX)
    throw legError(position, `an amount of more than ${PACKED_DIGITS_MAX} digits needs \`account_operations\``);
  legs.add(fromAt, fromEnd, toAt, toEnd, amount, value !== 2 * amount);
  if (legs.hasEqualIds(legs.count - 1)) throw legError(position, '`from` and `to` must be different accounts');
}

function legError(position: number, problem: string): WireError {
  return new WireError(`packed leg ${position}: ${problem}`);
}

/**
 * Skips a length and its text. Returns where the text begins, or -1 unless it has 1 to `bytesMax` bytes of UTF-8.
 * `view` has the bytes of the reader.
 */
export function skipText(reader: WireReader, view: DataView, bytesMax: number): number {
  const end = reader.minimalFieldEnd();
  const { bytes, at: start } = reader;
  reader.at = end;
  if (end === start || end - start > bytesMax) return -1;
  return isAsciiRange(view, start, end) || isUtf8(bytes.subarray(start, end)) ? start : -1;
}

export function unpackLegs({ legs, firstLeg, endLeg }: LegRange): WireLeg[] {
  const unpacked: WireLeg[] = [];
  for (let leg = firstLeg; leg < endLeg; leg++) {
    const from = latin1(legs.bytes.subarray(legs.fromAt[leg], legs.fromEnd[leg]));
    const to = latin1(legs.bytes.subarray(legs.toAt[leg], legs.toEnd[leg]));
    unpacked.push({ kind: 'leg', from, to, amount: BigInt(legs.amounts[leg] as number), upTo: legs.upTo[leg] === 1 });
  }
  return unpacked;
}

/** The size of the legs as `account_operations`, with their tags and lengths. */
export function canonicalLegsBytes({ legs, firstLeg, endLeg }: LegRange): number {
  let bytes = 0;
  for (let leg = firstLeg; leg < endLeg; leg++) bytes += bytesField(bytesField(legFieldsBytes(legs, leg)));
  return bytes;
}

/** Writes the legs as `account_operations` at `start`, and returns the position after them. It allocates nothing. */
export function writeCanonicalLegs(target: Uint8Array, start: number, { legs, firstLeg, endLeg }: LegRange): number {
  let at = start;
  for (let leg = firstLeg; leg < endLeg; leg++) {
    const fields = legFieldsBytes(legs, leg);
    at = writeTagged(target, at, ACCOUNT_OPERATION_TAG, bytesField(fields));
    at = writeTagged(target, at, LEG_TAG, fields);
    at = writeTagged(target, at, FROM_TAG, legs.fromBytes(leg));
    at = copyRange(legs.bytes, legs.fromAt[leg] as number, legs.fromEnd[leg] as number, target, at);
    at = writeTagged(target, at, TO_TAG, legs.toBytes(leg));
    at = copyRange(legs.bytes, legs.toAt[leg] as number, legs.toEnd[leg] as number, target, at);
    const amount = legs.amounts[leg] as number;
    const digits = digitCount(amount);
    at = writeTagged(target, at, AMOUNT_TAG, digits) + digits;
    for (let digit = 1, rest = amount; digit <= digits; digit++) {
      // `%` is slow for numbers beyond 32 bits.
      const tens = Math.floor(rest / 10);
      target[at - digit] = 0x30 + rest - 10 * tens;
      rest = tens;
    }
    if (legs.upTo[leg]) at = writeTagged(target, at, UP_TO_TAG, 1);
  }
  return at;
}

function legFieldsBytes(legs: LegColumns, leg: number): number {
  const amountBytes = bytesField(digitCount(legs.amounts[leg] as number));
  return bytesField(legs.fromBytes(leg)) + bytesField(legs.toBytes(leg)) + amountBytes + (legs.upTo[leg] ? 2 : 0);
}

function digitCount(amount: number): number {
  let count = 1;
  for (let power = 10; power <= amount; power *= 10) count++;
  return count;
}

/** Writes a tag and a varint, and returns the position after them. */
function writeTagged(target: Uint8Array, at: number, fieldTag: number, value: number): number {
  target[at] = fieldTag;
  return writeVarint(target, at + 1, value);
}
