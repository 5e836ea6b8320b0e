// Writes the protobuf messages of client.proto that a leader creates itself: the outcome of account operations, and the
// transactions that record a decline or an expiry. All are in the canonical encoding.

import type { Annotations } from '#model/annotations.js';
import { type ByteWriter, byteString } from '#model/bytes.js';
import {
  numberField,
  textBytes,
  varintBytes,
  writeHeader,
  writeNumber,
  writeOptionalNumber,
  writeText,
  writeTime,
} from '#model/protobuf-fields.js';
import { ACCOUNT_STATUSES, type ByteString, DECLINE_REASONS, type Decline, HOLD_STATES } from '../vocabulary/accounts.ts';
import type { Key } from '../vocabulary/types.ts';
import type { Attempt, Draft } from './draft.ts';

export const VOID_TYPE = 'ledgerline.void';
export const EXPIRY_TYPE = 'ledgerline.account.expire';

/** Writes the body of an `AccountOutcome`. */
export function writeOutcome(writer: ByteWriter, { accounts, postings, holdChanges }: Draft): void {
  for (const { id, debits, credits, isCreated, settings } of accounts) {
    writeMessage(writer, 1, [id, (credits - debits).toString(), isCreated ? settings.asset : '']);
  }
  for (const posting of postings) {
    if (posting.kind !== 'leg') continue;
    const { fromPosition: from, toPosition: to, amount, isForced } = posting;
    writeMessage(writer, 2, [from, to, amount.toString(), isForced ? 1 : 0]);
  }
  if (holdChanges === undefined) return;
  for (const { id, from, to, state, amount, expiresAt } of holdChanges) {
    const digits = amount.toString();
    const code = HOLD_STATES.indexOf(state);
    const expiryBytes = expiresAt === undefined ? 0 : 1 + varintBytes(expiresAt);
    writeHeader(writer, 3, textBytes(id) + numberField(from) + numberField(to) + numberField(code) + textBytes(digits) + expiryBytes);
    writeText(writer, 1, id);
    writeNumber(writer, 2, from);
    writeNumber(writer, 3, to);
    writeNumber(writer, 4, code);
    writeText(writer, 5, digits);
    writeOptionalNumber(writer, 6, expiresAt);
  }
}

/** Writes the body of the `AccountOutcome` of a decline. */
export function writeDeclineOutcome(writer: ByteWriter, { reason, leg, account, operation }: Decline): void {
  const isReleased = DECLINE_REASONS.indexOf(reason) <= DECLINE_REASONS.indexOf('ALREADY_REVERSED');
  // Clients of version 0.2.0 reject a reason that they do not know.
  const code = DECLINE_REASONS.indexOf(isReleased ? reason : 'LIMIT_EXCEEDED');
  const exactCode = isReleased ? 0 : DECLINE_REASONS.indexOf(reason);
  const operationBytes = operation === undefined ? 0 : 1 + varintBytes(operation);
  writeHeader(writer, 4, numberField(code) + numberField(leg) + textBytes(account) + numberField(exactCode) + operationBytes);
  writeNumber(writer, 1, code);
  writeNumber(writer, 2, leg);
  writeText(writer, 3, account);
  writeNumber(writer, 4, exactCode);
  writeOptionalNumber(writer, 5, operation);
}

/** Appends the fields of cluster format 3 to an `AccountOutcome`. */
export function writeAnnotations(writer: ByteWriter, { caller, effectiveAt, tags }: Annotations, details: OutcomeDetails): void {
  const { changes, reversed, attempt, closedBefore } = details;
  if (caller !== undefined) {
    writeText(writer, 5, caller.name);
    writeText(writer, 6, caller.via);
  }
  if (changes !== undefined) {
    for (const { id, settings } of changes) {
      const { asset, min, max, status, metadata } = settings;
      writeMessage(writer, 7, [id, asset, `${min ?? ''}`, `${max ?? ''}`, ACCOUNT_STATUSES.indexOf(status), metadata]);
    }
  }
  if (reversed !== undefined) {
    // A key has at most 64 bytes, so its length is one byte.
    for (const [offset, { kind, bytes }] of reversed)
      writeMessage(writer, 8, [String.fromCharCode(kind === 'generated' ? 0x0a : 0x12, bytes.length) + byteString(bytes), offset]);
  }
  if (attempt !== undefined) writeMessage(writer, 9, [attempt.from ?? '', attempt.to ?? '', `${attempt.amount ?? ''}`]);
  writeTime(writer, 10, closedBefore);
  writeTime(writer, 12, effectiveAt);
  writer.raw(tags);
}

export interface OutcomeDetails extends Partial<Pick<Draft, 'changes' | 'reversed' | 'closedBefore'>> {
  readonly attempt?: Attempt | undefined;
}

/** Writes a message whose fields are numbered from 1. */
function writeMessage(writer: ByteWriter, field: number, values: readonly (ByteString | number)[]): void {
  let length = 0;
  for (const value of values) length += typeof value === 'string' ? textBytes(value) : numberField(value);
  writeHeader(writer, field, length);
  for (const [at, value] of values.entries()) {
    if (typeof value === 'string') writeText(writer, at + 1, value);
    else writeNumber(writer, at + 1, value);
  }
}

/** Writes a `Transaction` with only a type and a key, preceded by its tag and length. */
export function writeBareTransaction(writer: ByteWriter, type: string, keyKind: Key['kind'], keyBytes: Uint8Array): void {
  const key = byteString(keyBytes);
  writeHeader(writer, 15, textBytes(type) + textBytes(key));
  writeText(writer, 1, type);
  writeText(writer, keyKind === 'generated' ? 4 : 5, key);
}
