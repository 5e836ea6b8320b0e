// Converts any valid protobuf encoding of a Transaction to the canonical one (docs/reference/encodings.md). This is the
// slow path, for bytes that the strict parser in transaction.ts has rejected. That parser validates the result.

import { LegColumns } from '../model/leg-columns.ts';
import { parseAccountOperation } from './account-operation-parser.ts';
import { ACCOUNT_OPERATION_TAG, ACCOUNT_OPERATIONS_MAX, encodeAccountOperations } from './account-operation-writer.ts';
import { AnnotationsReader, encodeAnnotations, type WireAnnotations } from './account-tags.ts';
import { DELETE_TAG, DELTA_TAG, DELTAS_MAX, PUT_KEY_TAG, PUT_TAG, PUT_VALUE_TAG, RECORD_TAG, type WireDelta } from './deltas.ts';
import type { WireAccountOperation } from './messages-accounts.ts';
import { PACKED_LEGS_TAG, readPackedLegs, unpackLegs } from './packed-legs.ts';
import { PIPELINING_TAG, PipeliningReader, type WirePipelining } from './pipelining.ts';
import { TRANSACTION_TAG } from './stream-codec.ts';
import {
  bodyBytes,
  COMMIT_BEFORE_TAG,
  DATA_TAG,
  GENERATED_KEY_TAG,
  HEADER_TAG,
  LOCK_MODE_TAG,
  LOCK_MODES,
  LOCK_NAME_TAG,
  LOCK_TAG,
  NAMED_KEY_TAG,
  SEEN_TAG,
  TooManyLocksError,
  TRANSFER_TYPE_BYTES,
  TYPE_TAG,
  type WireLock,
  type Writable,
  writeTransaction,
} from './transaction.ts';
import { emptyLimitDetail, findUnsetTime } from './unset-values.ts';
import { bytesField, unknownField, WireError, WireReader } from './wire.ts';

export interface TransactionLimits {
  /** The maximum size of one canonically encoded transaction, with its tag, length and account operations. */
  readonly transactionBytesMax: number;
  readonly locksMax: number;
}

const NO_LIMITS: TransactionLimits = { transactionBytesMax: Number.POSITIVE_INFINITY, locksMax: Number.POSITIVE_INFINITY };

/** The canonical encoding exceeds `transactionBytesMax`. */
export class TooLargeError extends WireError {}

export interface CanonicalTransaction {
  readonly bytes: Buffer;
  /** The time limit that the leader checks. It is not part of `bytes`. */
  readonly commitBefore: number | undefined;
}

export interface CanonicalSubmission extends CanonicalTransaction {
  /** Not part of `bytes`. */
  readonly pipelining: WirePipelining | undefined;
  /** Not part of `bytes`. */
  readonly operations: readonly WireAccountOperation[];
  /** Not part of `bytes`. */
  readonly annotations: WireAnnotations | undefined;
  /** The canonical encoding of `operations` and `annotations`. */
  readonly operationBytes: Uint8Array;
  /** Why the leader must refuse the transaction if its key is unused. */
  readonly mistake?: string;
}

/** Like `canonicalSubmission`, for a logged transaction. Throws WireError if it has account operations. */
export function canonicalTransaction(logged: Uint8Array): CanonicalTransaction {
  const { bytes, commitBefore, operationBytes } = canonicalSubmission(logged, NO_LIMITS);
  if (operationBytes.length > 0) throw new WireError('a logged transaction has account operations');
  return { bytes, commitBefore };
}

/**
 * Re-encodes one transaction, given with its tag and length. Throws WireError if it is malformed or has an unknown
 * field, and TooManyLocksError or TooLargeError before it copies the payload.
 */
export function canonicalSubmission(bytes: Uint8Array, limits: TransactionLimits): CanonicalSubmission {
  const reader = new WireReader(bytes);
  if (reader.varint() !== TRANSACTION_TAG) throw new WireError('not a transaction');
  if (reader.fieldEnd() !== reader.end) throw new WireError('the length prefix of the transaction does not match its size');
  const { fields, commitBefore, pipelining, operations, annotations, mistake: emptyLimit } = readFields(reader, limits.locksMax);
  let operationBytes = encodeAccountOperations(operations);
  if (annotations !== undefined) operationBytes = Buffer.concat([operationBytes, Buffer.from(encodeAnnotations(annotations), 'latin1')]);
  const body = bodyBytes(fields);
  const length = bytesField(body + operationBytes.length);
  if (length > limits.transactionBytesMax)
    throw new TooLargeError(`the transaction has ${length} bytes, at most ${limits.transactionBytesMax} are allowed`);
  const target = Buffer.allocUnsafe(bytesField(body));
  writeTransaction(target, 0, { fields, body });
  const mistake = emptyLimit ?? findUnsetTime(operations, annotations);
  return { bytes: target, commitBefore, pipelining, operations, annotations, operationBytes, ...(mistake && { mistake }) };
}

/** The last occurrence of a bytes field. Overwritten occurrences allocate nothing. */
class LastBytes {
  #from = 0;
  #to = 0;

  read(reader: WireReader): void {
    this.#to = reader.fieldEnd();
    this.#from = reader.at;
    reader.at = this.#to;
  }

  clear(): void {
    this.#to = this.#from;
  }

  bytesIn({ bytes }: WireReader): Uint8Array {
    return bytes.subarray(this.#from, this.#to);
  }
}

interface SubmittedFields extends Pick<CanonicalSubmission, 'commitBefore' | 'pipelining' | 'operations' | 'annotations'> {
  /** The fields that are logged. */
  readonly fields: Writable;
  readonly mistake: string | undefined;
}

function readFields(reader: WireReader, locksMax: number): SubmittedFields {
  const type = new LastBytes();
  const key = new LastBytes();
  const data = new LastBytes();
  const packedLegs = new LastBytes();
  const locks: WireLock[] = [];
  const deltas: WireDelta[] = [];
  const operations: WireAccountOperation[] = [];
  let mistake: string | undefined;
  const annotations = new AnnotationsReader();
  let header = 0;
  let keyTag = 0;
  let seen: number | undefined;
  let commitBefore: number | undefined;
  let pipelining: PipeliningReader | undefined;
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag === TYPE_TAG) type.read(reader);
    else if (tag === HEADER_TAG) header = reader.varint();
    else if (tag === SEEN_TAG) seen = reader.varint();
    else if (tag === COMMIT_BEFORE_TAG) commitBefore = reader.varint();
    else if (tag === PIPELINING_TAG) pipelining = (pipelining ?? new PipeliningReader()).read(reader.field(), locksMax);
    else if (tag === DATA_TAG) data.read(reader);
    else if (tag === PACKED_LEGS_TAG) packedLegs.read(reader);
    else if (tag === GENERATED_KEY_TAG || tag === NAMED_KEY_TAG) {
      keyTag = tag;
      key.read(reader);
    } else if (tag === LOCK_TAG) {
      if (locks.length >= locksMax) throw new TooManyLocksError(`more than ${locksMax} locks`);
      locks.push(readLock(reader.field()));
    } else if (tag === DELTA_TAG) {
      if (deltas.length >= DELTAS_MAX) throw new WireError(`more than ${DELTAS_MAX} deltas`);
      deltas.push(readDelta(reader.field()));
    } else if (tag === ACCOUNT_OPERATION_TAG) {
      if (operations.length >= ACCOUNT_OPERATIONS_MAX) throw new WireError(`more than ${ACCOUNT_OPERATIONS_MAX} account operations`);
      const onEmptyLimit = (name: string): void => {
        mistake ??= emptyLimitDetail(operations.length, name);
      };
      operations.push(parseAccountOperation(reader.field(), operations.length, { onEmptyLimit }));
    } else if (!annotations.maybeRead(reader, tag)) throw unknownField('the transaction', tag);
  }
  if (keyTag === 0) throw new WireError('the key is missing');
  const kind = keyTag === NAMED_KEY_TAG ? 'named' : 'generated';
  const wireKey = { kind, bytes: key.bytesIn(reader) } as const;
  const fields = { type: type.bytesIn(reader), header, locks, key: wireKey, seen, data: data.bytesIn(reader), deltas };
  const submitted = {
    fields,
    commitBefore,
    pipelining: pipelining?.finish(locks, seen),
    operations,
    annotations: annotations.finish(),
    mistake,
  };
  return withPackedLegs(submitted, packedLegs.bytesIn(reader));
}

/** `bytes` is the content of `packed_legs`, which is empty if the field is absent. */
function withPackedLegs(submitted: SubmittedFields, bytes: Uint8Array): SubmittedFields {
  if (bytes.length === 0) return submitted;
  if (submitted.operations.length > 0) throw new WireError('a transaction may have `account_operations` or `packed_legs`, not both');
  const fields = submitted.fields.type.length === 0 ? { ...submitted.fields, type: TRANSFER_TYPE_BYTES } : submitted.fields;
  return { ...submitted, fields, operations: unpackLegs(readPackedLegs(new WireReader(bytes), new LegColumns(bytes))) };
}

function readLock(reader: WireReader): WireLock {
  const name = new LastBytes();
  let number = 0;
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag === LOCK_MODE_TAG) number = reader.varint();
    else if (tag === LOCK_NAME_TAG) name.read(reader);
    else throw unknownField('a lock', tag);
  }
  const mode = LOCK_MODES[number];
  if (mode === undefined) throw new WireError(`the mode of a lock is ${number === 0 ? 'missing' : 'unknown'}`);
  return { mode, name: name.bytesIn(reader) };
}

/** The last member of the oneof wins. Consecutive `put` fields merge; another member between them resets the put. */
function readDelta(reader: WireReader): WireDelta {
  const key = new LastBytes();
  const value = new LastBytes();
  let change = 0;
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag !== change) {
      key.clear();
      value.clear();
    }
    change = tag;
    if (tag === PUT_TAG) mergePut(reader.field(), { key, value });
    else if (tag === DELETE_TAG) key.read(reader);
    else if (tag === RECORD_TAG) value.read(reader);
    else throw unknownField('a delta', tag);
  }
  if (change === PUT_TAG) return { kind: 'put', key: key.bytesIn(reader), value: value.bytesIn(reader) };
  if (change === DELETE_TAG) return { kind: 'delete', key: key.bytesIn(reader) };
  if (change === RECORD_TAG) return { kind: 'record', data: value.bytesIn(reader) };
  throw new WireError('a delta is neither a put nor a delete nor a record');
}

function mergePut(reader: WireReader, { key, value }: { readonly key: LastBytes; readonly value: LastBytes }): void {
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag === PUT_KEY_TAG) key.read(reader);
    else if (tag === PUT_VALUE_TAG) value.read(reader);
    else throw unknownField('a put', tag);
  }
}
