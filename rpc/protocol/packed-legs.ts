// The account operations of a transaction that has only simple legs, in either encoding. The ids stay in the submitted
// bytes, so that a leader can post the legs without creating a string or a bigint.
import {
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_OPERATION_TAG,
  ACCOUNT_OPERATIONS_MAX,
  AMOUNT_TAG,
  bytesField,
  FROM_TAG,
  hasEqualIds,
  LEG_TAG,
  loggedBodyBytes,
  PACKED_DIGITS_MAX,
  type PackedLeg,
  type ScannedTransaction,
  skipText,
  TO_TAG,
  TRANSFER_TYPE,
  TRANSFER_TYPE_FIELD,
  UP_TO_TAG,
  unpackLegs,
  type WireAnnotations,
  type WireLeg,
  type WireReader,
} from '#protocol';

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
      fieldsAt: loggedFrom + (hasDefaultType && !fields.isTypeOmitted ? TRANSFER_TYPE_FIELD.length : 0),
      fieldsEnd: loggedTo,
      loggedBytes: bytesField(loggedBodyBytes(fields)),
      isPlain: hasDefaultType && !hasContent && legs.length === 1 && legs[0]?.upTo === false,
    };
    this.annotations = annotations;
    this.#keyFrom = fields.keyFrom;
    this.#keyTo = fields.keyTo;
  }

  get operations(): readonly WireLeg[] {
    this.#operations ??= unpackLegs(this.packed);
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
    const fromAt = skipTextField(reader, FROM_TAG, ACCOUNT_ID_BYTES_MAX);
    const fromEnd = reader.at;
    const toAt = skipTextField(reader, TO_TAG, ACCOUNT_ID_BYTES_MAX);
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

/** Returns where the text begins, or -1 unless the next field has this tag and 1 to `bytesMax` bytes of UTF-8. */
export function skipTextField(reader: WireReader, fieldTag: number, bytesMax: number): number {
  return reader.bytes[reader.at++] === fieldTag ? skipText(reader, bytesMax) : -1;
}

/** Returns -1 unless the next field is the amount of a leg, and a `number` holds it exactly. */
function readShortAmount(reader: WireReader): number {
  if (reader.bytes[reader.at++] !== AMOUNT_TAG) return -1;
  const end = reader.minimalFieldEnd();
  const { bytes, at: start } = reader;
  reader.at = end;
  if (end === start || end - start > PACKED_DIGITS_MAX || (bytes[start] === 0x30 && end - start > 1)) return -1;
  let amount = 0;
  for (let at = start; at < end; at++) {
    const digit = (bytes[at] as number) - 0x30;
    if (digit < 0 || digit > 9) return -1;
    amount = amount * 10 + digit;
  }
  return amount;
}
