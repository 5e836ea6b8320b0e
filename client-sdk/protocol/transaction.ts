// The canonical encoding of a transaction (docs/reference/encodings.md): its writer, and a strict parser that accepts
// exactly what the writer produces. canonical.ts converts other encodings; rpc/protocol/envelope.ts applies the limits.

import { isUtf8 } from 'node:buffer';
import { accountOperationsBytes, writeAccountOperations } from './account-operation-writer.ts';
import { OPERATIONS } from './account-operations.ts';
import { encodeAnnotations, type WireAnnotations } from './account-tags.ts';
import { GENERATED_KEY_BYTES, KEY_BYTES_MAX } from './codec-parts.ts';
import { DELTA_TAG, DELTAS_MAX, deltasAt, deltasBytes, type ScannedDelta, scanDelta, type WireDelta, writeDeltas } from './deltas.ts';
import type { WireKey } from './messages.ts';
import type { WireAccountOperation, WireLeg } from './messages-accounts.ts';
import { PACKED_LEGS_TAG, packedLegsBytes, writePackedLeg } from './packed-legs.ts';
import { pipeliningBytes, type WirePipelining, writePipelining } from './pipelining.ts';
import { allocate, copyRange } from './slab.ts';
import { TRANSACTION_TAG } from './stream-codec.ts';
import {
  bytesField,
  checkUint,
  checkUint32,
  type MeasuredText,
  varintBytes,
  WireError,
  WireReader,
  writeContent,
  writeVarint,
} from './wire.ts';

export type WireLockMode = 'write' | 'read' | 'append';

export interface WireLock {
  readonly mode: WireLockMode;
  readonly name: Uint8Array;
}

/** Every field of a transaction. */
export interface TransactionFields {
  readonly type: string;
  readonly header: number;
  readonly locks: readonly WireLock[];
  readonly key: WireKey;
  /** `undefined` for a blind write. */
  readonly seen: number | undefined;
  /** Empty if there are deltas. */
  readonly data: Uint8Array;
  /** Absent if there are none. */
  readonly deltas?: readonly WireDelta[];
}

/** A parsed transaction. */
export interface ParsedTransaction extends TransactionFields {
  readonly deltas: readonly WireDelta[];
  /** The encoded deltas, with their tags and lengths. */
  readonly deltaBytes: Uint8Array;
}

export const TYPE_BYTES_MAX = 64;
export const LOCK_NAME_BYTES_MAX = 256;
/** Types with this prefix are reserved for the cluster. */
export const RESERVED_TYPE_PREFIX = 'ledgerline.';
/** The type of a void: a tombstone after which nothing else can commit under its key. */
export const VOID_TYPE = 'ledgerline.void';
/** The type of a transaction that holds only an answer, so that readers do not mistake a refusal for a payment. */
export const ANSWER_TYPE = 'transact.answer';
/** The default type of a transfer. */
export const TRANSFER_TYPE = 'ledgerline.account.transfer';
/** The reserved types that a client may give to a transaction with account operations. */
export const ACCOUNT_WRITE_TYPES: ReadonlySet<string> = new Set(Object.values(OPERATIONS).flatMap(({ defaultType }) => defaultType ?? []));

export const TYPE_TAG = 0x0a;
export const HEADER_TAG = 0x10;
export const LOCK_TAG = 0x1a;
export const GENERATED_KEY_TAG = 0x22;
export const NAMED_KEY_TAG = 0x2a;
export const SEEN_TAG = 0x30;
export const DATA_TAG = 0x3a;
export const COMMIT_BEFORE_TAG = 0x48;
export const LOCK_MODE_TAG = 0x08;
export const LOCK_NAME_TAG = 0x12;

export const TRANSFER_TYPE_BYTES: Buffer = Buffer.from(TRANSFER_TYPE);
/** The field that a transaction with packed legs may omit. */
export const TRANSFER_TYPE_FIELD: Uint8Array = Uint8Array.of(TYPE_TAG, TRANSFER_TYPE_BYTES.length, ...TRANSFER_TYPE_BYTES);

/** Indexed by the enum value on the wire. */
export const LOCK_MODES: readonly (WireLockMode | undefined)[] = [undefined, 'write', 'read', 'append'];

/** The encoded size of a lock's fields: the mode (two bytes), and the tag, length and bytes of the name. */
function lockBytes(lock: WireLock): number {
  return 3 + varintBytes(lock.name.length) + lock.name.length;
}

export interface WritableKey {
  readonly kind: WireKey['kind'];
  readonly bytes: Uint8Array | MeasuredText;
}

/** A transaction that is ready to be measured and encoded. */
export interface Writable {
  /** UTF-8. With `packedLegs`, it is empty for the default type. */
  readonly type: Uint8Array;
  readonly header: number;
  readonly locks: readonly WireLock[];
  /** `undefined` for a generated key, for which `writeTransaction` only reserves space. */
  readonly key: WritableKey | undefined;
  readonly seen: number | undefined;
  /** Empty if there are deltas. */
  readonly data: Uint8Array | MeasuredText;
  readonly deltas: readonly WireDelta[];
  /** Submitted but not logged: the leader removes this field, which is not part of the canonical encoding. */
  readonly commitBefore?: number | undefined;
  /** Submitted but not logged, like `commitBefore`. */
  readonly pipelining?: WirePipelining | undefined;
  /** Submitted but not logged: the leader removes the operations and logs their effects. */
  readonly accountOperations?: readonly WireAccountOperation[] | undefined;
  /** The same operations, if they are written in the packed form. */
  readonly packedLegs?: readonly WireLeg[] | undefined;
  /** Submitted but not logged, like the operations. */
  readonly annotations?: WireAnnotations | undefined;
}

/** The encoded size of all fields, without the tag and length of the transaction. */
export function bodyBytes(fields: Writable): number {
  let bytes = bytesField(fields.key?.bytes.length ?? GENERATED_KEY_BYTES);
  if (!omitsType(fields)) bytes += bytesField(fields.type.length);
  if (fields.header !== 0) bytes += 1 + varintBytes(fields.header);
  for (const lock of fields.locks) bytes += bytesField(lockBytes(lock));
  if (fields.seen !== undefined) bytes += 1 + varintBytes(fields.seen);
  if (fields.commitBefore !== undefined) bytes += 1 + varintBytes(fields.commitBefore);
  bytes += pipeliningBytes(fields.pipelining);
  if (fields.data.length > 0) bytes += bytesField(fields.data.length);
  if (fields.packedLegs !== undefined) bytes += bytesField(packedLegsBytes(fields.packedLegs));
  else if (fields.accountOperations !== undefined) bytes += accountOperationsBytes(fields.accountOperations);
  if (fields.annotations !== undefined) bytes += encodeAnnotations(fields.annotations).length;
  return fields.deltas.length === 0 ? bytes : bytes + deltasBytes(fields.deltas);
}

function omitsType({ type, packedLegs }: Writable): boolean {
  return type.length === 0 && packedLegs !== undefined;
}

function writeField(target: Buffer, at: number, field: { readonly tag: number; readonly content: Uint8Array | MeasuredText }): number {
  target[at] = field.tag;
  return writeContent(target, writeVarint(target, at + 1, field.content.length), field.content);
}

/**
 * Writes the transaction at `start`, with its protobuf tag and length. `body` is its `bodyBytes`. Returns the position
 * of the key, where the caller must write a generated key if the transaction has none.
 */
export function writeTransaction(
  target: Buffer,
  start: number,
  { fields, body }: { readonly fields: Writable; readonly body: number },
): number {
  target[start] = TRANSACTION_TAG;
  const bodyAt = writeVarint(target, start + 1, body);
  let at = omitsType(fields) ? bodyAt : writeField(target, bodyAt, { tag: TYPE_TAG, content: fields.type });
  if (fields.header !== 0) {
    target[at] = HEADER_TAG;
    at = writeVarint(target, at + 1, fields.header);
  }
  for (const lock of fields.locks) {
    target[at] = LOCK_TAG;
    at = writeVarint(target, at + 1, lockBytes(lock));
    target[at] = LOCK_MODE_TAG;
    target[at + 1] = LOCK_MODES.indexOf(lock.mode);
    at = writeField(target, at + 2, { tag: LOCK_NAME_TAG, content: lock.name });
  }
  const { key } = fields;
  const keyBytes = key?.bytes.length ?? GENERATED_KEY_BYTES;
  target[at] = key?.kind === 'named' ? NAMED_KEY_TAG : GENERATED_KEY_TAG;
  const keyAt = writeVarint(target, at + 1, keyBytes);
  if (key !== undefined) writeContent(target, keyAt, key.bytes);
  at = keyAt + keyBytes;
  if (fields.seen !== undefined) {
    target[at] = SEEN_TAG;
    at = writeVarint(target, at + 1, fields.seen);
  }
  if (fields.data.length > 0) at = writeField(target, at, { tag: DATA_TAG, content: fields.data });
  if (fields.deltas.length > 0) at = writeDeltas(target, at, fields.deltas);
  if (fields.pipelining !== undefined) at = writePipelining(target, at, fields.pipelining);
  if (fields.commitBefore !== undefined) {
    target[at] = COMMIT_BEFORE_TAG;
    at = writeVarint(target, at + 1, fields.commitBefore);
  }
  const { accountOperations, packedLegs } = fields;
  if (accountOperations !== undefined && packedLegs === undefined) at = writeAccountOperations(target, at, accountOperations);
  if (fields.annotations !== undefined) at += target.write(encodeAnnotations(fields.annotations), at, 'latin1');
  if (packedLegs !== undefined) {
    target[at] = PACKED_LEGS_TAG;
    at = writeVarint(target, at + 1, packedLegsBytes(packedLegs));
    for (const { from, to, amount, upTo } of packedLegs)
      at = writePackedLeg(target, at, { from, to, amount: Number(amount), upTo }, 'latin1');
  }
  if (at !== bodyAt + body) throw new RangeError(`the encoded transaction has ${at - bodyAt} bytes, expected ${body}`);
  return keyAt;
}

/**
 * Encodes a transaction with its protobuf tag and length, as it appears in a SubmitRequest, the log and a TailBatch.
 * Throws RangeError on numbers out of range.
 */
export function encodeTransaction(fields: TransactionFields & Pick<Writable, 'accountOperations' | 'annotations' | 'pipelining'>): Buffer {
  checkUint32(fields.header, 'header');
  if (fields.seen !== undefined) checkUint(fields.seen, 'seen');
  const { deltas = [] } = fields;
  if (fields.data.length > 0 && deltas.length > 0) throw new RangeError('a transaction may have data or deltas, not both');
  const writable = { ...fields, type: Buffer.from(fields.type), deltas };
  const body = bodyBytes(writable);
  const target = Buffer.allocUnsafe(bytesField(body));
  writeTransaction(target, 0, { fields: writable, body });
  return target;
}

/** The transaction has more locks than the caller of the parser allows. */
export class TooManyLocksError extends WireError {}

/** The fields of one encoded transaction. Fields that only some callers need are given as byte ranges. */
export interface ScannedTransaction {
  readonly type: string;
  /** The bytes have no type, and `type` is the default. That is valid only with packed legs. */
  readonly isTypeOmitted: boolean;
  readonly header: number;
  readonly locks: readonly WireLock[];
  readonly keyKind: WireKey['kind'];
  readonly keyFrom: number;
  readonly keyTo: number;
  readonly seen: number | undefined;
  readonly dataFrom: number;
  readonly dataTo: number;
  readonly deltas: readonly ScannedDelta[];
  /** From here to `loggedTo` there are only deltas, with their tags and lengths. */
  readonly deltasFrom: number;
  /** The range of the fields that are logged, without the tag and length of the transaction. */
  readonly loggedFrom: number;
  readonly loggedTo: number;
}

const NO_LOCKS: readonly WireLock[] = [];
const NO_DELTAS: readonly ScannedDelta[] = [];

/**
 * The fields of one encoded transaction, given with its tag and length. Bytes are not copied.
 * Throws WireError unless the encoding is canonical: fields in ascending order, each once, none unknown and none with
 * its default value; varints in their shortest form; lengths within the limits of every cluster. Throws
 * TooManyLocksError as soon as there are more than `locksMax`.
 */
export function parseTransaction(bytes: Uint8Array, locksMax: number = Number.POSITIVE_INFINITY): ParsedTransaction {
  return parsedOf(scanTransaction(bytes, locksMax), bytes);
}

/** Parses the output of `writeTransaction`, and returns the fields that the leader will log. Bytes are not copied. */
export function parseLoggedFields(submitted: Uint8Array): ParsedTransaction {
  return parsedOf(scanLoggedFields(new WireReader(submitted), Number.POSITIVE_INFINITY, TRANSFER_TYPE), submitted);
}

function parsedOf(scanned: ScannedTransaction, bytes: Uint8Array): ParsedTransaction {
  const { type, header, locks, keyKind, keyFrom, keyTo, seen, dataFrom, dataTo, deltas, deltasFrom, loggedTo } = scanned;
  return {
    type,
    header,
    locks,
    key: { kind: keyKind, bytes: bytes.subarray(keyFrom, keyTo) },
    seen,
    data: bytes.subarray(dataFrom, dataTo),
    deltas: deltasAt(bytes, deltas),
    deltaBytes: bytes.subarray(deltasFrom, loggedTo),
  };
}

/** Like `parseTransaction`, but does not allocate subarrays for the fields that a node never reads. */
export function scanTransaction(bytes: Uint8Array, locksMax: number): ScannedTransaction {
  return scanRange(new WireReader(bytes), locksMax);
}

/** Like `scanTransaction`, for a transaction that fills the reader's whole range. */
export function scanRange(reader: WireReader, locksMax: number): ScannedTransaction {
  const scanned = scanLoggedFields(reader, locksMax);
  if (!reader.isAtEnd) throw new WireError(`field ${Math.floor(nextTag(reader) / 8)} is unknown, repeated or out of order`);
  return scanned;
}

/**
 * Like `scanRange`, but leaves the reader at the first field that does not belong to a logged transaction. The type is
 * required unless `defaultType` is given.
 */
export function scanLoggedFields(reader: WireReader, locksMax: number, defaultType?: typeof TRANSFER_TYPE): ScannedTransaction {
  if (reader.minimalVarint() !== TRANSACTION_TAG) throw new WireError('not a transaction');
  if (reader.minimalFieldEnd() !== reader.end) throw new WireError('the length prefix of the transaction does not match its size');
  const loggedFrom = reader.at;
  let tag = nextTag(reader);
  const isTypeOmitted = tag !== TYPE_TAG;
  const type = isTypeOmitted ? defaultType : parseType(reader);
  if (type === undefined) throw new WireError('the type is missing');
  if (!isTypeOmitted) tag = nextTag(reader);
  let header = 0;
  if (tag === HEADER_TAG) {
    header = reader.minimalVarint();
    if (header === 0 || header > 0xffff_ffff) throw new WireError('the header is 0 or larger than 2^32 - 1');
    tag = nextTag(reader);
  }
  let locks = NO_LOCKS;
  if (tag === LOCK_TAG) {
    locks = parseLocks(reader, locksMax);
    tag = nextTag(reader);
  }
  const keyKind = keyKindOf(tag);
  const keyTo = reader.minimalFieldEnd();
  const keyFrom = reader.at;
  checkKeyBytes(keyKind, keyTo - keyFrom);
  reader.at = keyTo;
  tag = nextTag(reader);
  let seen: number | undefined;
  if (tag === SEEN_TAG) {
    seen = reader.minimalVarint();
    tag = nextTag(reader);
  }
  let dataFrom = reader.end;
  let dataTo = reader.end;
  if (tag === DATA_TAG) {
    dataTo = reader.minimalFieldEnd();
    dataFrom = reader.at;
    reader.at = dataTo;
    if (dataFrom === dataTo) throw new WireError('empty data must be omitted');
    tag = nextTag(reader);
    if (tag === DELTA_TAG) throw new WireError('a transaction may have data or deltas, not both');
  }
  let deltas = NO_DELTAS;
  const deltasFrom = tag === 0 ? reader.at : reader.at - varintBytes(tag);
  if (tag === DELTA_TAG) deltas = scanDeltas(reader);
  else reader.at = deltasFrom;
  const loggedTo = reader.at;
  return { type, isTypeOmitted, header, locks, keyKind, keyFrom, keyTo, seen, dataFrom, dataTo, deltas, deltasFrom, loggedFrom, loggedTo };
}

/**
 * The type of the transaction in the reader's range if it has no other field, as when a grant hides them. The reader
 * does not advance. Throws WireError.
 */
export function maybeOnlyType({ bytes, at, end }: WireReader): string | undefined {
  const reader = new WireReader(bytes, at, end);
  if (reader.varint() !== TRANSACTION_TAG || reader.fieldEnd() !== end || nextTag(reader) !== TYPE_TAG) return undefined;
  const type = parseType(reader);
  return reader.isAtEnd ? type : undefined;
}

/** The size of the fields that are logged, including an omitted type. */
export function loggedBodyBytes({ isTypeOmitted, loggedFrom, loggedTo }: ScannedTransaction): number {
  return (isTypeOmitted ? TRANSFER_TYPE_FIELD.length : 0) + loggedTo - loggedFrom;
}

/** A copy of the scanned transaction, with its tag and length, that has only the fields that are logged. */
export function copyLoggedFields(bytes: Uint8Array, fields: ScannedTransaction): Uint8Array {
  const body = loggedBodyBytes(fields);
  const target = allocate(bytesField(body));
  target[0] = TRANSACTION_TAG;
  let at = writeVarint(target, 1, body);
  if (fields.isTypeOmitted) at = copyRange(TRANSFER_TYPE_FIELD, 0, TRANSFER_TYPE_FIELD.length, target, at);
  copyRange(bytes, fields.loggedFrom, fields.loggedTo, target, at);
  return target;
}

/** Parses consecutive locks. The tag of the first one has been read. */
function parseLocks(reader: WireReader, locksMax: number): WireLock[] {
  const locks: WireLock[] = [];
  do {
    if (locks.length >= locksMax) throw new TooManyLocksError(`more than ${locksMax} locks`);
    locks.push(parseLock(reader));
  } while (maybeSkipTag(reader, LOCK_TAG));
  return locks;
}

/** Scans consecutive deltas. The tag of the first one has been read. */
function scanDeltas(reader: WireReader): ScannedDelta[] {
  const deltas: ScannedDelta[] = [];
  do {
    if (deltas.length >= DELTAS_MAX) throw new WireError(`more than ${DELTAS_MAX} deltas`);
    deltas.push(scanDelta(reader));
  } while (maybeSkipTag(reader, DELTA_TAG));
  return deltas;
}

/** Skips the next tag if it equals `tag`. All tags of a transaction are one byte. */
export function maybeSkipTag(reader: WireReader, tag: number): boolean {
  if (reader.isAtEnd || reader.bytes[reader.at] !== tag) return false;
  reader.at++;
  return true;
}

/**
 * The deltas of one encoded transaction, given with its tag and length, in their order. Bytes are not copied. Throws
 * WireError.
 */
export function deltasOf(transaction: Uint8Array): readonly WireDelta[] {
  return deltasAt(transaction, scanTransaction(transaction, Number.POSITIVE_INFINITY).deltas);
}

/** Reads the next tag. Returns 0 at the end of the transaction. */
function nextTag(reader: WireReader): number {
  if (reader.isAtEnd) return 0;
  const tag = reader.minimalVarint();
  if (tag === 0) throw new WireError('field 0 does not exist');
  return tag;
}

function canonicalBytes(reader: WireReader): Uint8Array {
  const end = reader.minimalFieldEnd();
  const view = reader.bytes.subarray(reader.at, end);
  reader.at = end;
  return view;
}

/**
 * Caches the last parsed type. Most transactions have the type of the previous one, and comparing bytes is faster than
 * decoding the string again.
 */
const lastType = { bytes: new Uint8Array(0), text: '' };

function parseType(reader: WireReader): string {
  const end = reader.minimalFieldEnd();
  const length = end - reader.at;
  if (length < 1 || length > TYPE_BYTES_MAX) throw new WireError(`a type must have 1 to ${TYPE_BYTES_MAX} bytes`);
  if (!isNext(reader, lastType.bytes, length)) {
    const view = reader.bytes.subarray(reader.at, end);
    if (!isUtf8(view)) throw new WireError('the type is not UTF-8');
    lastType.text = Buffer.from(view.buffer, view.byteOffset, view.length).toString('utf8');
    lastType.bytes = Uint8Array.from(view);
  }
  reader.at = end;
  return lastType.text;
}

/** Whether the next `length` bytes equal `expected`. */
function isNext({ bytes, at }: WireReader, expected: Uint8Array, length: number): boolean {
  if (length !== expected.length) return false;
  for (let position = 0; position < length; position++) if (bytes[at + position] !== expected[position]) return false;
  return true;
}

function parseLock(outer: WireReader): WireLock {
  const reader = outer.minimalField();
  if (nextTag(reader) !== LOCK_MODE_TAG) throw new WireError('the mode of a lock is missing');
  const mode = LOCK_MODES[reader.minimalVarint()];
  if (mode === undefined) throw new WireError('the mode of a lock is unknown');
  if (nextTag(reader) !== LOCK_NAME_TAG) throw new WireError('the name of a lock is missing');
  const name = canonicalBytes(reader);
  if (name.length < 1 || name.length > LOCK_NAME_BYTES_MAX) throw new WireError(`the name of a lock has 1 to ${LOCK_NAME_BYTES_MAX} bytes`);
  if (!reader.isAtEnd) throw new WireError('a lock has an unknown field');
  return { mode, name };
}

function keyKindOf(tag: number): WireKey['kind'] {
  if (tag === GENERATED_KEY_TAG) return 'generated';
  if (tag === NAMED_KEY_TAG) return 'named';
  throw new WireError('the key is missing');
}

function checkKeyBytes(kind: WireKey['kind'], bytes: number): void {
  if (kind === 'generated') {
    if (bytes !== GENERATED_KEY_BYTES) throw new WireError(`a generated key has ${GENERATED_KEY_BYTES} bytes`);
  } else if (bytes < 1 || bytes > KEY_BYTES_MAX) throw new WireError(`a named key has 1 to ${KEY_BYTES_MAX} bytes`);
}
