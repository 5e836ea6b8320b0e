// What a node needs to admit a transaction: its canonical bytes, checked against the limits of the cluster, and the ids
// by which its key and locks are looked up. The payload is hashed, never interpreted. Input that is already canonical
// is not copied, unless account operations must be removed from it.
import { isUtf8 } from 'node:buffer';
import {
  ACCOUNT_OPERATION_TAG,
  ACCOUNT_WRITE_TYPES,
  type ByteString,
  bytesField,
  COMMIT_BEFORE_TAG,
  canonicalLegsBytes,
  canonicalSubmission,
  copyLoggedFields,
  creationOffsetOf,
  encodeTransaction,
  latin1,
  loggedBodyBytes,
  maybeSkipTag,
  OPERATION_FIELDS,
  PACKED_LEGS_TAG,
  PIPELINING_TAG,
  PipeliningReader,
  RESERVED_TYPE_PREFIX,
  readPackedLegs,
  type ScannedDelta,
  type ScannedTransaction,
  type SubmittedOperation,
  scanLoggedFields,
  scanTransaction,
  TooLargeError,
  TooManyLocksError,
  TRANSFER_TYPE,
  type TransactionLimits,
  VOID_TYPE,
  type WireAccountOperation,
  type WireAnnotations,
  WireError,
  type WireKey,
  type WireLock,
  type WireLockMode,
  type WirePipelining,
  WireReader,
} from '#protocol';
import { type Content, contentDigest, type HashedOperations, ID_BYTES, keyDigest, shortDigest } from './digests.ts';
import { maybeScanAnnotations } from './packed-annotations.ts';
import { maybeScanLegs, PackedAccounts } from './packed-legs.ts';

/** A linear search is used while the number of deltas times the number of locks is at most this. */
const COMPARISONS_MAX = 64;

export type EnvelopeKey =
  | { readonly kind: 'generated'; readonly id: Uint8Array; readonly creationOffset: number }
  | { readonly kind: 'named'; readonly id: Uint8Array };

export interface EnvelopeLock {
  readonly mode: WireLockMode;
  /** The first 16 bytes of the SHA-256 of the name. */
  readonly id: Uint8Array;
  readonly name: Uint8Array;
}

/** A hold's id, and the first 16 bytes of its SHA-256. */
export interface EnvelopeHold {
  readonly id: ByteString;
  readonly digest: Uint8Array;
}

/** The key of another transaction. `bytes` is the key as the client sent it. */
export type EnvelopeReference = EnvelopeKey & { readonly bytes: Uint8Array };

export type EnvelopeOperation = SubmittedOperation<EnvelopeHold, EnvelopeReference>;

/** The names of the caller and of its proxy. Either may be empty. */
export interface EnvelopeCaller {
  readonly name: ByteString;
  readonly via: ByteString;
}

/** The server's `AccountRequest` has the same shape. */
export interface EnvelopeAccounts {
  /** At least one, unless there are annotations. */
  readonly operations: readonly EnvelopeOperation[];
  readonly annotations?: WireAnnotations | undefined;
  /** Set by the receiver of the transaction. */
  caller?: EnvelopeCaller | undefined;
  /** The transaction's key as the client sent it. */
  readonly keyBytes: Uint8Array;
  /** The same operations, if all are legs that the fast parser accepts. */
  readonly packed?: PackedAccounts['packed'];
}

/**
 * A transaction parsed for admission. The server's `Submission` has the same shape. Each byte array is a digest, or a
 * subarray of `bytes` or of the submitted bytes. Some fields are getters, so a spread does not copy an envelope.
 */
export interface Envelope {
  readonly type: string;
  readonly key: EnvelopeKey;
  readonly content: Uint8Array;
  readonly seen: number | undefined;
  readonly locks: readonly EnvelopeLock[];
  readonly isVoid: boolean;
  /** Whether the transaction puts or deletes state keys. */
  readonly hasDeltas: boolean;
  commitBefore?: number;
  pipelining?: WirePipelining;
  /** Set by the receiver of the transaction, if its caller is scoped. */
  scope?: ByteString;
  /** Included in `content`, but not in `bytes`. */
  readonly accounts?: EnvelopeAccounts;
  /** Canonical, with tag and length. */
  readonly bytes: Uint8Array;
}

export type EnvelopeLimits = TransactionLimits;

/** The only error that `parseEnvelope` throws. The rejection is final: nothing was or will be written. */
export class EnvelopeError extends Error {
  override readonly name = 'EnvelopeError';
  readonly code: 'INVALID' | 'TOO_LARGE' | 'TOO_MANY_LOCKS';

  constructor(code: 'INVALID' | 'TOO_LARGE' | 'TOO_MANY_LOCKS', message: string) {
    super(message);
    this.code = code;
  }
}

const NO_BYTES = new Uint8Array(0);
const NO_LEGS: HashedOperations['legs'] = [];
const NO_LOCKS: readonly EnvelopeLock[] = [];

/** The placeholder content digest for a generated key. It is never compared: the key alone identifies a retry. */
const NO_CONTENT = new Uint8Array(ID_BYTES);

export function envelopeReference(key: WireKey): EnvelopeReference {
  return { ...envelopeKey(key), bytes: key.bytes };
}

export function envelopeHold(id: ByteString): EnvelopeHold {
  return { id, digest: shortDigest(Buffer.from(id, 'latin1')) };
}

/** Converts a key to the id by which a node looks it up. Throws EnvelopeError on a malformed generated key. */
export function envelopeKey(key: WireKey): EnvelopeKey {
  if (key.kind === 'named') return { kind: 'named', id: shortDigest(key.bytes) };
  const creationOffset = creationOffsetOf(key.bytes);
  if (creationOffset === undefined)
    throw new EnvelopeError('INVALID', 'a generated key has 16 bytes and a creation offset of at most 2^53 - 1');
  return { kind: 'generated', id: key.bytes, creationOffset };
}

/**
 * Parses what a client submitted: one transaction with its tag and length, in any valid protobuf encoding. Throws
 * EnvelopeError, and nothing else, if it is malformed, exceeds the limits or has a reserved type.
 */
export function parseEnvelope(submitted: Uint8Array, limits: EnvelopeLimits): Envelope {
  try {
    return maybeParseCanonical(submitted, limits) ?? parseAnyEncoding(submitted, limits);
  } catch (cause) {
    if (cause instanceof TooLargeError) throw new EnvelopeError('TOO_LARGE', cause.message);
    if (cause instanceof TooManyLocksError) throw new EnvelopeError('TOO_MANY_LOCKS', cause.message);
    if (cause instanceof WireError) throw new EnvelopeError('INVALID', cause.message);
    throw cause;
  }
}

/**
 * The fast path. `undefined` unless the bytes are a canonical transaction within the limits, whose account operations,
 * if any, are plain or packed legs. It may have annotations only with such legs.
 */
function maybeParseCanonical(submitted: Uint8Array, limits: EnvelopeLimits): Envelope | undefined {
  if (submitted.length > limits.transactionBytesMax) return undefined;
  try {
    const reader = new WireReader(submitted);
    const fields = scanLoggedFields(reader, limits.locksMax, TRANSFER_TYPE);
    if (reader.isAtEnd && !fields.isTypeOmitted) return checkedEnvelope(fields, submitted);
    const pipelining = maybeSkipTag(reader, PIPELINING_TAG)
      ? new PipeliningReader().read(reader.field(), limits.locksMax).finish(fields.locks, fields.seen)
      : undefined;
    const commitBefore = maybeSkipTag(reader, COMMIT_BEFORE_TAG) ? reader.minimalVarint() : undefined;
    const envelope =
      reader.isAtEnd && !fields.isTypeOmitted
        ? checkedEnvelope(fields, submitted, copyLoggedFields(submitted, fields))
        : maybePacked(fields, reader, limits);
    return envelope && withConditions(envelope, commitBefore, pipelining);
  } catch (cause) {
    if (cause instanceof WireError) return undefined;
    throw cause;
  }
}

/** `fields` were scanned from the bytes of the reader, which is after `commit_before`. Throws WireError. */
function maybePacked(fields: ScannedTransaction, reader: WireReader, limits: EnvelopeLimits): Envelope | undefined {
  const { bytes, at: restAt } = reader;
  // In the order of their numbers, `account_operations` precede the annotations, and `packed_legs` follow them.
  const isPacked = bytes[restAt] !== ACCOUNT_OPERATION_TAG;
  let legs = isPacked ? undefined : maybeScanLegs(reader);
  if (!isPacked && (legs === undefined || fields.isTypeOmitted)) return undefined;
  const isAnnotated = !reader.isAtEnd && bytes[reader.at] !== PACKED_LEGS_TAG;
  const annotations = isAnnotated ? maybeScanAnnotations(reader) : undefined;
  if (isAnnotated && annotations === undefined) return undefined;
  const restEnd = reader.at;
  if (isPacked && maybeSkipTag(reader, PACKED_LEGS_TAG)) legs = readPackedLegs(reader.field());
  if (legs === undefined || !reader.isAtEnd) return undefined;
  const source = { bytes, legs: isPacked ? legs : NO_LEGS, restAt, restEnd };
  if (bytesField(loggedBodyBytes(fields) + canonicalLegsBytes(source.legs) + restEnd - restAt) > limits.transactionBytesMax)
    return undefined;
  return new AccountEnvelope(fields, source, new PackedAccounts(bytes, fields, legs, annotations));
}

function parseAnyEncoding(submitted: Uint8Array, limits: EnvelopeLimits): Envelope {
  const { bytes, commitBefore, pipelining, operations, annotations, operationBytes } = canonicalSubmission(submitted, limits);
  const fields = scanTransaction(bytes, limits.locksMax);
  if (operations.length === 0 && fields.type.startsWith(RESERVED_TYPE_PREFIX)) throw reservedType();
  if (operationBytes.length === 0) return withConditions(checkedEnvelope(fields, bytes), commitBefore, pipelining);
  const whole = Buffer.concat([bytes, operationBytes]);
  const accounts = { operations: operations.map(envelopeOperation), annotations, keyBytes: whole.subarray(fields.keyFrom, fields.keyTo) };
  // The ledger recognizes the retry of a plain transfer by its packed legs, so every encoding must yield them.
  const envelope =
    maybePacked(fields, new WireReader(whole, bytes.length), limits) ??
    new AccountEnvelope(fields, { bytes: whole, legs: NO_LEGS, restAt: bytes.length, restEnd: whole.length }, accounts);
  return withConditions(envelope, commitBefore, pipelining);
}

/** Assigns the fields, because a spread of the envelope is several times slower. */
function withConditions(envelope: Envelope, commitBefore: number | undefined, pipelining: WirePipelining | undefined): Envelope {
  if (commitBefore !== undefined) envelope.commitBefore = commitBefore;
  if (pipelining !== undefined) envelope.pipelining = pipelining;
  return envelope;
}

/** `fields` were scanned from `bytes`. */
function checkedEnvelope(fields: ScannedTransaction, bytes: Uint8Array, logged = bytes): Envelope {
  if (fields.type.startsWith(RESERVED_TYPE_PREFIX)) throw reservedType();
  checkCovered(fields, bytes);
  return envelopeOf(fields, bytes, logged);
}

function reservedType(): EnvelopeError {
  return new EnvelopeError('INVALID', `types that begin with ${RESERVED_TYPE_PREFIX} are reserved`);
}

/** A transaction with account operations. A transfer row needs no `bytes`, and often no `content`, so both are lazy. */
class AccountEnvelope implements Envelope {
  readonly type: string;
  readonly key: EnvelopeKey;
  readonly seen: number | undefined;
  readonly locks: readonly EnvelopeLock[];
  readonly isVoid = false;
  readonly hasDeltas: boolean;
  readonly accounts: EnvelopeAccounts;
  readonly #fields: ScannedTransaction;
  readonly #source: HashedOperations;
  #content: Uint8Array | undefined;
  #bytes: Uint8Array | undefined;

  /** `fields` were scanned from `source.bytes`. */
  constructor(fields: ScannedTransaction, source: HashedOperations, accounts: EnvelopeAccounts) {
    const { type, locks } = fields;
    if (!ACCOUNT_WRITE_TYPES.has(type) && type.startsWith(RESERVED_TYPE_PREFIX)) throw reservedType();
    checkCovered(fields, source.bytes);
    this.type = type;
    this.key = scannedKey(fields, source.bytes);
    this.seen = fields.seen;
    this.locks = locks.length === 0 ? NO_LOCKS : locks.map(envelopeLock);
    this.hasDeltas = changesState(fields.deltas);
    this.accounts = accounts;
    this.#fields = fields;
    this.#source = source;
  }

  get content(): Uint8Array {
    if (this.key.kind === 'generated') return NO_CONTENT;
    this.#content ??= contentDigest(contentOf(this.#fields, this.#source.bytes), this.#source);
    return this.#content;
  }

  get bytes(): Uint8Array {
    this.#bytes ??= copyLoggedFields(this.#source.bytes, this.#fields);
    return this.#bytes;
  }
}

function envelopeOperation(operation: WireAccountOperation): EnvelopeOperation {
  const converted: Record<string, unknown> = { ...operation };
  for (const { type, property } of OPERATION_FIELDS[operation.kind]) {
    const value = converted[property];
    if (type === 'key' && value !== undefined) converted[property] = envelopeReference(value as WireKey);
    if (type === 'holdId' && typeof value === 'string') converted[property] = envelopeHold(value);
  }
  return converted as EnvelopeOperation;
}

/**
 * Every key that is put or deleted must have a write or append lock. Otherwise a reader of that key could miss the
 * change.
 */
function checkCovered({ deltas, locks }: ScannedTransaction, bytes: Uint8Array): void {
  if (!changesState(deltas)) return;
  const isCovered = deltas.length * locks.length <= COMPARISONS_MAX ? linearSearch(locks, bytes) : setSearch(locks, bytes);
  for (const delta of deltas) {
    if (delta.kind !== 'record' && !isCovered(delta))
      throw new EnvelopeError('INVALID', `no write or append lock covers the ${delta.kind} of key ${printableKey(keyOf(delta, bytes))}`);
  }
}

/** A linear search. With the few locks of most transactions, it is faster than building a set of strings. */
function linearSearch(locks: readonly WireLock[], bytes: Uint8Array): (delta: ScannedDelta) => boolean {
  return ({ keyFrom, keyTo }) => {
    for (const { mode, name } of locks) {
      if (mode === 'read' || name.length !== keyTo - keyFrom) continue;
      let at = 0;
      while (at < name.length && name[at] === bytes[keyFrom + at]) at++;
      if (at === name.length) return true;
    }
    return false;
  };
}

function setSearch(locks: readonly WireLock[], bytes: Uint8Array): (delta: ScannedDelta) => boolean {
  const names = new Set<string>();
  for (const { mode, name } of locks) if (mode !== 'read') names.add(latin1(name));
  return (delta) => names.has(latin1(keyOf(delta, bytes)));
}

function keyOf({ keyFrom, keyTo }: ScannedDelta, bytes: Uint8Array): Uint8Array {
  return bytes.subarray(keyFrom, keyTo);
}

function changesState(deltas: readonly ScannedDelta[]): boolean {
  return deltas.length > 0 && deltas.some(({ kind }) => kind !== 'record');
}

function printableKey(key: Uint8Array): string {
  return isUtf8(key) ? JSON.stringify(Buffer.from(key).toString('utf8')) : `0x${Buffer.from(key).toString('hex')}`;
}

function envelopeOf(fields: ScannedTransaction, bytes: Uint8Array, logged = bytes): Envelope {
  const { type, keyKind, seen, locks, deltas } = fields;
  return {
    type,
    key: scannedKey(fields, bytes),
    content: keyKind === 'generated' ? NO_CONTENT : contentDigest(contentOf(fields, bytes)),
    seen,
    locks: locks.length === 0 ? NO_LOCKS : locks.map(envelopeLock),
    isVoid: type === VOID_TYPE,
    hasDeltas: changesState(deltas),
    bytes: logged,
  };
}

function scannedKey({ keyKind: kind, keyFrom, keyTo }: ScannedTransaction, bytes: Uint8Array): EnvelopeKey {
  return kind === 'named' ? { kind, id: keyDigest(bytes, keyFrom, keyTo) } : envelopeKey({ kind, bytes: bytes.subarray(keyFrom, keyTo) });
}

function contentOf({ type, header, dataFrom, dataTo, deltasFrom, loggedTo }: ScannedTransaction, bytes: Uint8Array): Content {
  const data = dataFrom === dataTo ? NO_BYTES : bytes.subarray(dataFrom, dataTo);
  return { type, header, data, deltaBytes: deltasFrom === loggedTo ? NO_BYTES : bytes.subarray(deltasFrom, loggedTo) };
}

function envelopeLock({ mode, name }: WireLock): EnvelopeLock {
  return { mode, name, id: shortDigest(name) };
}

/** The tombstone for `key`, which a node proposes for Resolve. Throws EnvelopeError on a malformed generated key. */
export function voidEnvelope(key: WireKey): Envelope {
  const bytes = encodeTransaction({ type: VOID_TYPE, header: 0, locks: [], key, seen: undefined, data: new Uint8Array(0) });
  return envelopeOf(scanTransaction(bytes, 0), bytes);
}
