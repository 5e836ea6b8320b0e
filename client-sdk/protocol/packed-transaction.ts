// Converts a transaction to the form with packed legs, and back for a node that does not accept that form.
import { LegColumns } from '../model/leg-columns.ts';
import { EFFECTIVE_AT_TAG } from './account-tags.ts';
import { canonicalLegsBytes, isPackable, PACKED_LEGS_TAG, readPackedLegs, writeCanonicalLegs } from './packed-legs.ts';
import { allocate, copyRange } from './slab.ts';
import { TRANSACTION_TAG } from './stream-codec.ts';
import { maybeSkipTag, TRANSFER_TYPE_BYTES, TRANSFER_TYPE_FIELD, TYPE_TAG, type Writable } from './transaction.ts';
import { bytesField, WireReader, writeVarint } from './wire.ts';

const NO_BYTES = new Uint8Array(0);

/** Returns `undefined` unless the transaction has account operations, all of which can be packed. */
export function maybePack(fields: Writable): Writable | undefined {
  const { type, accountOperations } = fields;
  if (accountOperations === undefined || !isPackable(accountOperations)) return undefined;
  return { ...fields, type: TRANSFER_TYPE_BYTES.equals(type) ? NO_BYTES : type, packedLegs: accountOperations };
}

/**
 * Replaces the packed legs of a transaction that this SDK has written with `account_operations`, and restores its type.
 * Any other transaction is returned unchanged. Both have their tag and length.
 */
export function unpackTransaction(bytes: Uint8Array): Uint8Array {
  const reader = new WireReader(bytes, 1).field();
  const bodyAt = reader.at;
  const annotationsAt = skipFieldsBelow(reader, EFFECTIVE_AT_TAG);
  const legsAt = skipFieldsBelow(reader, PACKED_LEGS_TAG);
  if (!maybeSkipTag(reader, PACKED_LEGS_TAG)) return bytes;
  const legs = readPackedLegs(reader.field(), new LegColumns(bytes));
  const type = bytes[bodyAt] === TYPE_TAG ? NO_BYTES : TRANSFER_TYPE_FIELD;
  const body = type.length + (legsAt - bodyAt) + canonicalLegsBytes(legs);
  const target = allocate(bytesField(body));
  target[0] = TRANSACTION_TAG;
  let at = copyRange(type, 0, type.length, target, writeVarint(target, 1, body));
  at = copyRange(bytes, bodyAt, annotationsAt, target, at);
  at = writeCanonicalLegs(target, at, legs);
  copyRange(bytes, annotationsAt, legsAt, target, at);
  return target;
}

/** Returns the position of the first field with at least this tag, or the end. Every tag is one byte. */
function skipFieldsBelow(reader: WireReader, fieldTag: number): number {
  while (!reader.isAtEnd && (reader.bytes[reader.at] as number) < fieldTag) reader.skip(reader.varint());
  return reader.at;
}
