// The ids and contents of the records that account effects add to the key index (log/FORMAT.md, "Account effects").
// Each is written once. No client can choose a named key whose digest equals one of these ids.

import { ByteReader, ByteWriter, bytesOf } from '#model/bytes.js';
import { type ByteString, type Decline, HOLD_STATES, type HoldState } from '../vocabulary/accounts.ts';
import { assert, defined } from '../vocabulary/assert.ts';
import { ID_BYTES } from '../vocabulary/batch.ts';
import { KIND_OPERATION_DECLINE, readMutation, writeMutation } from '../vocabulary/effects.ts';
import type { EndedHold } from './holds.ts';

/** The checkpoint interval: checkpoint k of an account stores the offset of its (k * interval)-th transaction. */
export const CHECKPOINT_TRANSACTIONS = 32;

const TAG_REVERSED = 1;
const TAG_DECLINE = 2;
const TAG_CHECKPOINT = 3;
const TAG_STEP = 4;
/** The size of a decline mutation before its account id. The last two of these bytes hold the length of the id. */
const DECLINE_HEAD_BYTES = 8;

export const NO_CONTENT = new Uint8Array(ID_BYTES);

const writer = new ByteWriter();

export function endedHoldId(digest: ByteString): Uint8Array {
  const id = bytesOf(digest);
  id[0] = ~(id[0] as number);
  return id;
}

/** The record exists if a late clearing has been posted against the hold. */
export function clearedHoldId(digest: ByteString): Uint8Array {
  const id = bytesOf(digest);
  id[1] = ~(id[1] as number);
  return id;
}

export function endedHoldContent({ state, placedAt }: { readonly state: HoldState; readonly placedAt: number }): Uint8Array {
  writer.u64(HOLD_STATES.indexOf(state));
  writer.u64(placedAt);
  return writer.take();
}

export function endedHoldOf(content: Uint8Array): Pick<EndedHold, 'state' | 'placedAt'> {
  const reader = new ByteReader(content);
  return { state: defined(HOLD_STATES[reader.u64()], 'the state of an ended hold') as EndedHold['state'], placedAt: reader.u64() };
}

/** The record exists if the transaction at this offset was reversed whole before it had any step. */
export function reversedId(offset: number): Uint8Array {
  return taggedId(TAG_REVERSED, offset, 0);
}

/** The record has the offset of the transaction that logged this step of the one at `offset`. */
export function stepId(offset: number, step: number): Uint8Array {
  return taggedId(TAG_STEP, offset, step);
}

export function stepContent({ isEmpty }: { readonly isEmpty: boolean }): Uint8Array {
  return isEmpty ? NO_CONTENT.with(0, 1) : NO_CONTENT;
}

/** Whether the step left nothing to reverse. */
export function stepIsEmpty(content: Uint8Array): boolean {
  return content[0] === 1;
}

/** `checkpoint` is numbered from 1. The record stores the offset of the checkpointed transaction. May reuse `into`. */
export function checkpointId(account: number, checkpoint: number, into?: Uint8Array): Uint8Array {
  return taggedId(TAG_CHECKPOINT, checkpoint, account, into);
}

/** Part 0 exists if the transaction at this offset is a decline. */
export function declinePartId(offset: number, part: number): Uint8Array {
  return taggedId(TAG_DECLINE, offset, part);
}

/** Splits a decline into the contents of its key index records. */
export function declineParts(decline: Decline): Uint8Array[] {
  writeMutation(writer, { kind: 'decline', decline });
  while (writer.length % ID_BYTES !== 0) writer.u8(0);
  const bytes = writer.take();
  return Array.from({ length: bytes.length / ID_BYTES }, (_, part) => bytes.subarray(part * ID_BYTES, (part + 1) * ID_BYTES));
}

export function declinePartCount(firstPart: Uint8Array): number {
  const operationBytes = firstPart[0] === KIND_OPERATION_DECLINE ? 2 : 0;
  return Math.ceil((DECLINE_HEAD_BYTES + new ByteReader(firstPart, DECLINE_HEAD_BYTES - 2).u16() + operationBytes) / ID_BYTES);
}

export function declineOfParts(parts: readonly Uint8Array[]): Decline {
  const bytes = new Uint8Array(parts.length * ID_BYTES);
  for (const [at, part] of parts.entries()) bytes.set(part, at * ID_BYTES);
  const mutation = readMutation(new ByteReader(bytes));
  assert(mutation.kind === 'decline', 'the records of a decline hold a decline');
  return mutation.decline;
}

/** The index's Bloom filter derives its probes from both ends of an id, so both ends must depend on all arguments. */
function taggedId(tag: number, number: number, part: number, id: Uint8Array = new Uint8Array(ID_BYTES)): Uint8Array {
  const high = Math.floor(number / 2 ** 32);
  const hash = mix(mix(mix(tag, number | 0), high), part);
  for (let byte = 0; byte < 4; byte++) {
    id[byte] = hash >> (8 * byte);
    id[5 + byte] = number >> (8 * byte);
    id[11 + byte] = part >> (8 * byte);
  }
  id[4] = tag;
  id[9] = high;
  id[10] = high >> 8;
  id[15] = hash >>> 24;
  return id;
}

function mix(hash: number, word: number): number {
  const first = Math.imul(hash ^ word, 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
