// Scans the account operations and annotations of a canonical transaction with only simple legs, in either encoding.
// It checks them in place, and leaves every other request, and the wording of errors, to `canonicalSubmission`.
import type { LegColumns, LegRange } from '#model/leg-columns.js';
import {
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_OPERATION_TAG,
  ACCOUNT_OPERATIONS_MAX,
  AMOUNT_TAG,
  checkedTime,
  EFFECTIVE_AT_TAG,
  FROM_TAG,
  LEG_TAG,
  maybeSkipTag,
  PACKED_DIGITS_MAX,
  PACKED_LEGS_TAG,
  readPackedLegs,
  skipText,
  TAG_NAME_BYTES_MAX,
  TAG_VALUE_BYTES_MAX,
  TAGS_MAX,
  TAGS_TAG,
  TO_TAG,
  tag,
  UP_TO_TAG,
  unzigzag,
  WIRE_BYTES,
  type WireReader,
} from '#protocol';
import type { HashedOperations } from './digests.ts';

const NAME_TAG = tag(1, WIRE_BYTES);
const VALUE_TAG = tag(2, WIRE_BYTES);
const COLON = 0x3a;
const EQUALS = 0x3d;

/** `legs` is set only for `packed_legs`, because `account_operations` are hashed as they were sent. */
export interface ScannedLegs extends HashedOperations {
  readonly range: LegRange;
  readonly effectiveAt: number | undefined;
  /** The encoded tags end at `restEnd`. */
  readonly tagsAt: number;
}

/** Reads the rest of the transaction, and adds its legs. Returns `undefined` or throws WireError if it cannot. */
export function maybeScanLegs(reader: WireReader, legs: LegColumns): ScannedLegs | undefined {
  const { bytes, at: restAt } = reader;
  const firstLeg = legs.count;
  // In the order of their numbers, `account_operations` precede the annotations, and `packed_legs` follow them.
  while (maybeSkipTag(reader, ACCOUNT_OPERATION_TAG))
    if (legs.count - firstLeg === ACCOUNT_OPERATIONS_MAX || !maybeScanLeg(reader, legs)) return undefined;
  const effectiveAt = maybeSkipTag(reader, EFFECTIVE_AT_TAG) ? checkedTime(unzigzag(reader.minimalVarint()), '`effective_at`') : undefined;
  const tagsAt = reader.at;
  if (!maybeSkipTags(reader, legs.view)) return undefined;
  const restEnd = reader.at;
  const packed = legs.count === firstLeg && maybeSkipTag(reader, PACKED_LEGS_TAG) ? readPackedLegs(reader.field(), legs) : undefined;
  if (legs.count === firstLeg || !reader.isAtEnd) return undefined;
  return { bytes, legs: packed, restAt, restEnd, range: packed ?? { legs, firstLeg, endLeg: legs.count }, effectiveAt, tagsAt };
}

/** Returns false unless the operation is a valid leg without `force`, whose amount has at most 15 digits. */
function maybeScanLeg(reader: WireReader, legs: LegColumns): boolean {
  const { bytes } = reader;
  const legEnd = reader.minimalFieldEnd();
  if (bytes[reader.at++] !== LEG_TAG || reader.minimalFieldEnd() !== legEnd) return false;
  const fromAt = skipTextField(reader, legs.view, FROM_TAG, ACCOUNT_ID_BYTES_MAX);
  const fromEnd = reader.at;
  const toAt = skipTextField(reader, legs.view, TO_TAG, ACCOUNT_ID_BYTES_MAX);
  const toEnd = reader.at;
  if (fromAt < 0 || toAt < 0) return false;
  const amount = readShortAmount(reader);
  const upTo = reader.at + 2 === legEnd && bytes[reader.at] === UP_TO_TAG && bytes[reader.at + 1] === 1;
  if (amount < 0 || (reader.at !== legEnd && !upTo)) return false;
  reader.at = legEnd;
  legs.add(fromAt, fromEnd, toAt, toEnd, amount, upTo);
  return !legs.hasEqualIds(legs.count - 1);
}

/** Returns where the text begins, or -1 unless the next field has this tag and 1 to `bytesMax` bytes of UTF-8. */
function skipTextField(reader: WireReader, view: DataView, fieldTag: number, bytesMax: number): number {
  return reader.bytes[reader.at++] === fieldTag ? skipText(reader, view, bytesMax) : -1;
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

/** Returns false unless the tags at the reader, if any, are valid and sorted by name. */
function maybeSkipTags(reader: WireReader, view: DataView): boolean {
  const { bytes } = reader;
  for (let count = 0, previousAt = 0, previousEnd = 0; maybeSkipTag(reader, TAGS_TAG); count++) {
    const tagEnd = reader.minimalFieldEnd();
    const nameAt = skipTextField(reader, view, NAME_TAG, TAG_NAME_BYTES_MAX);
    const nameEnd = reader.at;
    if (count === TAGS_MAX || nameAt < 0 || !precedes(bytes, previousAt, previousEnd, nameAt, nameEnd)) return false;
    for (let at = nameAt; at < nameEnd; at++) if (bytes[at] === COLON || bytes[at] === EQUALS) return false;
    if (skipTextField(reader, view, VALUE_TAG, TAG_VALUE_BYTES_MAX) < 0 || reader.at !== tagEnd) return false;
    previousAt = nameAt;
    previousEnd = nameEnd;
  }
  return true;
}

/** Whether the first range of `bytes` sorts before the second. */
function precedes(bytes: Uint8Array, leftAt: number, leftEnd: number, rightAt: number, rightEnd: number): boolean {
  for (let left = leftAt, right = rightAt; right < rightEnd; left++, right++) {
    if (left === leftEnd) return true;
    if (bytes[left] !== bytes[right]) return (bytes[left] as number) < (bytes[right] as number);
  }
  return false;
}
