// The fast parser of account operations, for a transaction that has only canonical legs. It leaves the ids in the
// submitted bytes, so that a leader can post the legs without creating a string or a bigint.
import { isUtf8 } from 'node:buffer';
import {
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_OPERATION_TAG,
  ACCOUNT_OPERATIONS_MAX,
  bytesField,
  latin1,
  type ScannedTransaction,
  TRANSFER_TYPE,
  tag,
  WIRE_BYTES,
  WIRE_VARINT,
  type WireAnnotations,
  type WireLeg,
  type WireReader,
} from '#protocol';

const LEG_TAG = tag(1, WIRE_BYTES);
const FROM_TAG = tag(1, WIRE_BYTES);
const TO_TAG = tag(2, WIRE_BYTES);
const AMOUNT_TAG = tag(3, WIRE_BYTES);
const UP_TO_TAG = tag(4, WIRE_VARINT);
/** A `number` holds this many decimal digits exactly. */
const SAFE_DIGITS = 15;

/** The server's `PackedLeg` has the same shape. */
export interface PackedLeg {
  readonly fromAt: number;
  readonly fromEnd: number;
  readonly toAt: number;
  readonly toEnd: number;
  readonly amount: number;
  readonly upTo: boolean;
}

/** The server's `PackedLegs` has the same shape, and documents the fields. */
export interface PackedLegs {
  readonly bytes: Uint8Array;
  readonly legs: readonly PackedLeg[];
  readonly hasDefaultType: boolean;
  readonly fieldsAt: number;
  readonly fieldsEnd: number;
  readonly loggedBytes: number;
  readonly isPlain: boolean;
}

/** The account operations of a transaction as packed legs. `operations` unpacks them on first use. */
export class PackedAccounts {
  readonly packed: PackedLegs;
  readonly annotations: WireAnnotations | undefined;
  caller: { readonly name: string; readonly via: string } | undefined;
  readonly #keyFrom: number;
  readonly #keyTo: number;
  #operations: readonly WireLeg[] | undefined;

  /** All positions are in `bytes`. */
  constructor(bytes: Uint8Array, fields: ScannedTransaction, legs: readonly PackedLeg[], annotations: WireAnnotations | undefined) {
    const { loggedFrom, loggedTo } = fields;
    const hasDefaultType = fields.type === TRANSFER_TYPE;
    const hasContent = fields.header !== 0 || fields.dataFrom < fields.dataTo || fields.deltas.length > 0 || annotations !== undefined;
    this.packed = {
      bytes,
      legs,
      hasDefaultType,
      fieldsAt: loggedFrom + (hasDefaultType ? bytesField(TRANSFER_TYPE.length) : 0),
      fieldsEnd: loggedTo,
      loggedBytes: bytesField(loggedTo - loggedFrom),
      isPlain: hasDefaultType && !hasContent && legs.length === 1 && legs[0]?.upTo === false,
    };
    this.annotations = annotations;
    this.#keyFrom = fields.keyFrom;
    this.#keyTo = fields.keyTo;
  }

  get operations(): readonly WireLeg[] {
    const { bytes, legs } = this.packed;
    this.#operations ??= legs.map(({ fromAt, fromEnd, toAt, toEnd, amount, upTo }) => ({
      kind: 'leg',
      from: latin1(bytes.subarray(fromAt, fromEnd)),
      to: latin1(bytes.subarray(toAt, toEnd)),
      amount: BigInt(amount),
      upTo,
    }));
    return this.#operations;
  }

  get keyBytes(): Uint8Array {
    return this.packed.bytes.subarray(this.#keyFrom, this.#keyTo);
  }
}

/**
 * Parses the consecutive operations at the reader if all are valid legs in the canonical encoding, with
 * amounts of at most 15 digits. Otherwise it returns `undefined` or throws WireError. It therefore declines a leg
 * with any other field than those of `PackedLeg`.
 */
export function maybeScanLegs(reader: WireReader): PackedLeg[] | undefined {
  const { bytes, end } = reader;
  let legs: PackedLeg[] | undefined;
  while (reader.at < end && bytes[reader.at] === ACCOUNT_OPERATION_TAG) {
    reader.at++;
    if (legs?.length === ACCOUNT_OPERATIONS_MAX) return undefined;
    const legEnd = reader.minimalFieldEnd();
    if (bytes[reader.at++] !== LEG_TAG || reader.minimalFieldEnd() !== legEnd) return undefined;
    const fromAt = skipText(reader, FROM_TAG, ACCOUNT_ID_BYTES_MAX);
    const fromEnd = reader.at;
    const toAt = skipText(reader, TO_TAG, ACCOUNT_ID_BYTES_MAX);
    const toEnd = reader.at;
    if (fromAt < 0 || toAt < 0) return undefined;
    const amount = readShortAmount(reader);
    const upTo = reader.at + 2 === legEnd && bytes[reader.at] === UP_TO_TAG && bytes[reader.at + 1] === 1;
    const leg = { fromAt, fromEnd, toAt, toEnd, amount, upTo };
    if (amount < 0 || (reader.at !== legEnd && !upTo) || hasEqualIds(bytes, leg)) return undefined;
    reader.at = legEnd;
    // Most transactions have one leg, and `push` would reserve 17 elements.
    if (legs === undefined) legs = [leg];
    else legs.push(leg);
  }
  return legs;
}

/** Compares backwards, because ids tend to share a prefix. */
function hasEqualIds(bytes: Uint8Array, { fromAt, fromEnd, toAt, toEnd }: PackedLeg): boolean {
  if (fromEnd - fromAt !== toEnd - toAt) return false;
  for (let from = fromEnd - 1, to = toEnd - 1; from >= fromAt; from--, to--) if (bytes[from] !== bytes[to]) return false;
  return true;
}

/** Returns where the text begins, or -1 unless the next field has this tag and 1 to `bytesMax` bytes of UTF-8. */
export function skipText(reader: WireReader, fieldTag: number, bytesMax: number): number {
  if (reader.bytes[reader.at++] !== fieldTag) return -1;
  const end = reader.minimalFieldEnd();
  const { bytes, at: start } = reader;
  reader.at = end;
  if (end === start || end - start > bytesMax) return -1;
  let bits = 0;
  for (let at = start; at < end; at++) bits |= bytes[at] as number;
  return bits < 0x80 || isUtf8(bytes.subarray(start, end)) ? start : -1;
}

/** Returns -1 unless the next field is the amount of a leg, and a `number` holds it exactly. */
function readShortAmount(reader: WireReader): number {
  if (reader.bytes[reader.at++] !== AMOUNT_TAG) return -1;
  const end = reader.minimalFieldEnd();
  const { bytes, at: start } = reader;
  reader.at = end;
  if (end === start || end - start > SAFE_DIGITS || (bytes[start] === 0x30 && end - start > 1)) return -1;
  let amount = 0;
  for (let at = start; at < end; at++) {
    const digit = (bytes[at] as number) - 0x30;
    if (digit < 0 || digit > 9) return -1;
    amount = amount * 10 + digit;
  }
  return amount;
}
