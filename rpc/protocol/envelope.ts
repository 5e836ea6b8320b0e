// What a node needs to admit a transaction: its canonical bytes, checked against the limits of the cluster, and the ids
// by which its key and locks are looked up. The payload is hashed, never interpreted. Input that is already canonical
// is not copied, unless account operations must be removed from it.
import { isUtf8 } from 'node:buffer';
import { resumeKeyOf } from '#model/pause.js';
import { RequestColumns, TRANSFER_LEGS_MAX } from '#model/request-columns.js';
import {
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_WRITE_TYPES,
  ANSWER_TYPE,
  type ByteString,
  bytesField,
  COMMIT_BEFORE_TAG,
  canonicalLegsBytes,
  canonicalSubmission,
  copyLoggedFields,
  creationOffsetOf,
  encodeTransaction,
  isPackable,
  isUnsetTime,
  latin1,
  loggedBodyBytes,
  maybeSkipTag,
  OPERATION_FIELDS,
  PIPELINING_TAG,
  PipeliningReader,
  RESERVED_TYPE_PREFIX,
  type ScannedDelta,
  type ScannedTransaction,
  scanLoggedFields,
  scanTransaction,
  TooLargeError,
  TooManyLocksError,
  TRANSFER_TYPE,
  type TransactionLimits,
  unpackLegs,
  VOID_TYPE,
  type WireAccountOperation,
  type WireAnnotations,
  WireError,
  type WireKey,
  type WireLock,
  type WirePipelining,
  WireReader,
} from '#protocol';
import type { AccountOperation, HoldId, OtherKey } from '../../consensus/vocabulary/accounts.ts';
import type { Key, Lock, Submission } from '../../consensus/vocabulary/types.ts';
import { contentDigest, contentOf, flushTransferDigests, type HashedOperations, ID_BYTES, keyDigest, shortDigest } from './digests.ts';
import { maybeScanLegs } from './leg-scanner.ts';
import { maybeAddPlainTransfer } from './plain-transfer.ts';
import { addTransfer, hasOnlyOperations } from './transfer-envelope.ts';

/** A linear search is used while the number of deltas times the number of locks is at most this. */
const COMPARISONS_MAX = 64;

/**
 * A transaction parsed for admission. Its receiver sets `scope` and `accounts.caller`. Each byte array is a digest, or
 * a subarray of `bytes` or of the submitted bytes.
 */
export interface Envelope extends Submission {
  commitBefore?: number | undefined;
  pipelining?: WirePipelining | undefined;
  scope?: ByteString | undefined;
}

/** The account operations and annotations of a request, and the form in which they are hashed. */
interface ParsedAccounts {
  readonly operations: readonly WireAccountOperation[];
  readonly annotations: WireAnnotations | undefined;
  readonly hashed: HashedOperations;
  readonly mistake?: string | undefined;
}

export type EnvelopeLimits = TransactionLimits;

/** Why the parser rejects a transaction. The rejection is final: nothing was or will be written. */
export class EnvelopeError extends Error {
  override readonly name = 'EnvelopeError';
  readonly code: 'INVALID' | 'TOO_LARGE' | 'TOO_MANY_LOCKS';

  constructor(code: 'INVALID' | 'TOO_LARGE' | 'TOO_MANY_LOCKS', message: string) {
    super(message);
    this.code = code;
  }
}

const NO_LOCKS: readonly Lock[] = [];
/** An upper bound for a packed leg: its ids, its amount, and the tags and lengths. */
const CANONICAL_LEG_BYTES_MAX = 2 * ACCOUNT_ID_BYTES_MAX + 64;

/** The placeholder content digest for a generated key. It is never compared: the key alone identifies a retry. */
const NO_CONTENT = new Uint8Array(ID_BYTES);

export function envelopeReference(key: WireKey): OtherKey {
  return { ...envelopeKey(key), bytes: key.bytes };
}

export function envelopeHold(id: ByteString): HoldId {
  return { id, digest: shortDigest(Buffer.from(id, 'latin1')) };
}

/** Converts a key to the id by which a node looks it up. Throws EnvelopeError on a malformed generated key. */
export function envelopeKey(key: WireKey): Key {
  if (key.kind === 'named') return { kind: 'named', id: shortDigest(key.bytes) };
  const creationOffset = creationOffsetOf(key.bytes);
  if (creationOffset === undefined)
    throw new EnvelopeError('INVALID', 'a generated key has 16 bytes and a creation offset of at most 2^53 - 1');
  return { kind: 'generated', id: key.bytes, creationOffset };
}

/** The transactions of a message, as ranges of its bytes. Each includes its tag and length. */
export interface TransactionRanges {
  readonly starts: readonly number[];
  readonly ends: readonly number[];
}

/** Parses the transactions of one message. Its transfers share one set of columns. */
export class MessageParser {
  readonly #bytes: Uint8Array;
  readonly #ranges: TransactionRanges;
  readonly #limits: EnvelopeLimits;
  /** Allocated for the first transaction with legs. */
  #columns: RequestColumns | undefined;
  #next = 0;

  constructor(bytes: Uint8Array, ranges: TransactionRanges, limits: EnvelopeLimits) {
    this.#bytes = bytes;
    this.#ranges = ranges;
    this.#limits = limits;
  }

  /**
   * Parses the next `count` transactions, in any valid protobuf encoding. One that is malformed, exceeds the limits or
   * has a reserved type yields an error.
   */
  parse(count: number): (Envelope | EnvelopeError)[] {
    const { starts, ends } = this.#ranges;
    const parsed: (Envelope | EnvelopeError)[] = [];
    for (; parsed.length < count; this.#next++) parsed.push(this.#parseOne(starts[this.#next] as number, ends[this.#next] as number));
    flushTransferDigests();
    return parsed;
  }

  #parseOne(start: number, end: number): Envelope | EnvelopeError {
    const plain = this.#columns && maybeAddPlainTransfer(this.#columns, start, end, this.#limits);
    if (plain !== undefined) return plain;
    try {
      return this.#maybeParseCanonical(start, end) ?? parseAnyEncoding(this.#bytes.subarray(start, end), this.#limits);
    } catch (cause) {
      if (cause instanceof EnvelopeError) return cause;
      if (cause instanceof TooLargeError) return new EnvelopeError('TOO_LARGE', cause.message);
      if (cause instanceof TooManyLocksError) return new EnvelopeError('TOO_MANY_LOCKS', cause.message);
      if (cause instanceof WireError) return new EnvelopeError('INVALID', cause.message);
      throw cause;
    }
  }

  /**
   * `undefined` unless the range is a canonical transaction within the limits, whose account operations, if any, are
   * simple legs. It may have annotations only with such legs.
   */
  #maybeParseCanonical(start: number, end: number): Envelope | undefined {
    const [bytes, limits] = [this.#bytes, this.#limits];
    if (end - start > limits.transactionBytesMax) return undefined;
    try {
      const reader = new WireReader(bytes, start, end);
      const fields = scanLoggedFields(reader, limits.locksMax, TRANSFER_TYPE);
      if (reader.isAtEnd && !fields.isTypeOmitted)
        return checkedEnvelope(fields, bytes, end - start === bytes.length ? bytes : bytes.subarray(start, end));
      const pipelining = maybeSkipTag(reader, PIPELINING_TAG)
        ? new PipeliningReader().read(reader.field(), limits.locksMax).finish(fields.locks, fields.seen)
        : undefined;
      const commitBefore = maybeSkipTag(reader, COMMIT_BEFORE_TAG) ? reader.minimalVarint() : undefined;
      if (reader.isAtEnd && !fields.isTypeOmitted)
        return withConditions(checkedEnvelope(fields, bytes, copyLoggedFields(bytes, fields)), commitBefore, pipelining);
      this.#columns ??= new RequestColumns(bytes, this.#ranges.starts.length);
      const envelope = maybeParseLegs(fields, reader, this.#columns, limits);
      return envelope && withConditions(envelope, commitBefore, pipelining);
    } catch (cause) {
      if (cause instanceof WireError) return undefined;
      throw cause;
    }
  }
}

/** `fields` were scanned from the bytes of the reader, which is after `commit_before`. Throws WireError. */
function maybeParseLegs(
  fields: ScannedTransaction,
  reader: WireReader,
  columns: RequestColumns,
  limits: EnvelopeLimits,
): Envelope | undefined {
  // The previous transaction may have added legs without being a transfer.
  columns.legs.count = columns.firstLeg[columns.count] as number;
  const scanned = maybeScanLegs(reader, columns.legs);
  if (scanned === undefined || (fields.isTypeOmitted && scanned.legs === undefined)) return undefined;
  const { bytes, legs, range, restAt, restEnd, effectiveAt, tagsAt } = scanned;
  if (isUnsetTime(effectiveAt)) return undefined;
  const otherBytes = loggedBodyBytes(fields) + restEnd - restAt;
  const mayExceed = bytesField(otherBytes + (range.endLeg - range.firstLeg) * CANONICAL_LEG_BYTES_MAX) > limits.transactionBytesMax;
  if (mayExceed && bytesField(otherBytes + (legs === undefined ? 0 : canonicalLegsBytes(legs))) > limits.transactionBytesMax)
    return undefined;
  const isTransfer =
    fields.keyKind === 'named' &&
    fields.locks.length === 0 &&
    !changesState(fields.deltas) &&
    range.endLeg - range.firstLeg <= TRANSFER_LEGS_MAX;
  if (isTransfer) {
    checkAccountType(fields.type);
    return addTransfer(columns, fields, scanned);
  }
  const tags = latin1(bytes.subarray(tagsAt, restEnd));
  const annotations = effectiveAt === undefined && tags === '' ? undefined : { effectiveAt, tags };
  return accountEnvelope(fields, { operations: unpackLegs(range), annotations, hashed: scanned });
}

function parseAnyEncoding(submitted: Uint8Array, limits: EnvelopeLimits): Envelope {
  const { bytes, commitBefore, pipelining, operations, annotations, operationBytes, mistake } = canonicalSubmission(submitted, limits);
  const fields = scanTransaction(bytes, limits.locksMax);
  if (operations.length === 0 && fields.type.startsWith(RESERVED_TYPE_PREFIX)) throw reservedType();
  if (operationBytes.length === 0) return withConditions(checkedEnvelope(fields, bytes, bytes), commitBefore, pipelining);
  const whole = Buffer.concat([bytes, operationBytes]);
  const hashed = { bytes: whole, legs: undefined, restAt: bytes.length, restEnd: whole.length };
  // A transfer is logged in the same row, whichever encoding its client has used.
  const transfer =
    mistake === undefined &&
    isPackable(operations) &&
    maybeParseLegs(fields, new WireReader(whole, bytes.length), new RequestColumns(whole, 1), limits);
  return withConditions(transfer || accountEnvelope(fields, { operations, annotations, hashed, mistake }), commitBefore, pipelining);
}

/** Assigns the fields, because a spread of the envelope is several times slower. */
function withConditions(envelope: Envelope, commitBefore: number | undefined, pipelining: WirePipelining | undefined): Envelope {
  if (commitBefore !== undefined) envelope.commitBefore = commitBefore;
  if (pipelining !== undefined) envelope.pipelining = pipelining;
  return envelope;
}

/** `fields` were scanned from `bytes`. */
function checkedEnvelope(fields: ScannedTransaction, bytes: Uint8Array, logged: Uint8Array): Envelope {
  if (fields.type.startsWith(RESERVED_TYPE_PREFIX)) throw reservedType();
  checkCovered(fields, bytes);
  return envelopeOf(fields, bytes, logged);
}

function reservedType(): EnvelopeError {
  return new EnvelopeError('INVALID', `types that begin with ${RESERVED_TYPE_PREFIX} are reserved`);
}

function checkAccountType(type: string): void {
  if (type !== TRANSFER_TYPE && type.startsWith(RESERVED_TYPE_PREFIX) && !ACCOUNT_WRITE_TYPES.has(type)) throw reservedType();
}

/** A transaction for the general account rules. `fields` were scanned from `hashed.bytes`. */
function accountEnvelope(fields: ScannedTransaction, { operations, annotations, hashed, mistake }: ParsedAccounts): Envelope {
  const { bytes } = hashed;
  checkAccountType(fields.type);
  checkCovered(fields, bytes);
  const isOneLeg = operations.length === 1 && isPackable(operations) && operations[0]?.upTo !== true;
  const accounts = {
    operations: operations.map(envelopeOperation),
    annotations,
    keyBytes: bytes.subarray(fields.keyFrom, fields.keyTo),
    isPlain: isOneLeg && annotations === undefined && hasOnlyOperations(fields),
    ...(mistake && { mistake }),
  };
  return Object.assign(envelopeOf(fields, bytes, copyLoggedFields(bytes, fields), hashed), { accounts });
}

export function envelopeOperation(operation: WireAccountOperation): AccountOperation {
  if (operation.kind === 'leg') return operation;
  const converted: Record<string, unknown> = { ...operation };
  for (const { type, property } of OPERATION_FIELDS[operation.kind]) {
    const value = converted[property];
    if (type === 'key' && value !== undefined) converted[property] = envelopeReference(value as WireKey);
    if (type === 'holdId' && typeof value === 'string') converted[property] = envelopeHold(value);
  }
  return converted as AccountOperation;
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

/** `hashed` is what the content hash covers besides the logged fields, or the hash itself. */
function envelopeOf(fields: ScannedTransaction, bytes: Uint8Array, logged: Uint8Array, hashed?: HashedOperations | Uint8Array): Envelope {
  const { type, keyKind, seen, locks, deltas } = fields;
  const envelope = {
    key: scannedKey(fields, bytes),
    content: keyKind === 'generated' ? NO_CONTENT : hashed instanceof Uint8Array ? hashed : contentDigest(contentOf(fields, bytes), hashed),
    seen,
    locks: locks.length === 0 ? NO_LOCKS : locks.map(envelopeLock),
    isVoid: type === VOID_TYPE,
    hasDeltas: changesState(deltas),
    bytes: logged,
  };
  return type === ANSWER_TYPE ? { ...envelope, isAnswer: true } : envelope;
}

function scannedKey({ keyKind: kind, keyFrom, keyTo }: ScannedTransaction, bytes: Uint8Array): Key {
  return kind === 'named' ? { kind, id: keyDigest(bytes, keyFrom, keyTo) } : envelopeKey({ kind, bytes: bytes.subarray(keyFrom, keyTo) });
}

function envelopeLock({ mode, name }: WireLock): Lock {
  return { mode, name, id: shortDigest(name) };
}

/** A transaction as a node has logged it, which may have a reserved type. Throws WireError and EnvelopeError. */
export function loggedEnvelope(
  { transaction: bytes, content }: { readonly transaction: Uint8Array; readonly content: Uint8Array },
  { locksMax }: EnvelopeLimits,
): { readonly envelope: Envelope; readonly keyBytes: Uint8Array; readonly type: string } {
  const fields = scanTransaction(bytes, locksMax);
  checkCovered(fields, bytes);
  const keyBytes = bytes.subarray(fields.keyFrom, fields.keyTo);
  const envelope =
    fields.type === VOID_TYPE ? voidEnvelope({ kind: fields.keyKind, bytes: keyBytes }) : envelopeOf(fields, bytes, bytes, content);
  return { envelope, keyBytes, type: fields.type };
}

/** The tombstone for `key`, which a node proposes for Resolve. Throws EnvelopeError on a malformed generated key. */
export function voidEnvelope(key: WireKey): Envelope {
  const bytes = encodeTransaction({ type: VOID_TYPE, header: 0, locks: [], key, seen: undefined, data: new Uint8Array(0) });
  return envelopeOf(scanTransaction(bytes, 0), bytes, bytes);
}

/** The id of the key that ends the pause of this cluster. */
export function resumeKeyIdOf(cluster: string): Uint8Array {
  return Uint8Array.from(shortDigest(Buffer.from(resumeKeyOf(cluster))));
}
