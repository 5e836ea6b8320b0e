// What a node needs to admit a transaction: its canonical bytes, checked against the limits of the cluster, and the ids
// that the tables compare. The payload is hashed, never interpreted. Bytes that are canonical already are not copied.
import { isUtf8 } from 'node:buffer';
import { createHash, hash } from 'node:crypto';
import { canonicalTransaction, TooLargeError, type TransactionLimits } from './canonical.ts';
import type { ScannedDelta } from './deltas.ts';
import { birthOf } from './generated-key.ts';
import type { WireKey } from './messages.ts';
import {
  encodeTransaction,
  type ParsedTransaction,
  RESERVED_TYPE_PREFIX,
  type ScannedTransaction,
  scanTransaction,
  TooManyLocksError,
  TYPE_BYTES_MAX,
  VOID_TYPE,
  type WireLock,
  type WireLockMode,
} from './transaction.ts';
import { latin1, WireError } from './wire.ts';

export const ID_BYTES = 16;
/** From this many bytes on it is cheaper to hash the parts one by one than to copy them together first. */
const COPY_BYTES_MAX = 8192;
/** Three numbers. */
const CONTENT_HEAD_BYTES = 12;
/** The content that is being hashed. It begins with the type, which most transactions share with the one before. */
const scratch = Buffer.allocUnsafeSlow(CONTENT_HEAD_BYTES + TYPE_BYTES_MAX + COPY_BYTES_MAX);
const scratchType: { text: string | undefined; bytes: number } = { text: undefined, bytes: 0 };
/** Deltas times locks. */
const COMPARISONS_MAX = 64;

export type EnvelopeKey =
  | { readonly kind: 'generated'; readonly id: Uint8Array; readonly birth: number }
  | { readonly kind: 'named'; readonly id: Uint8Array };

export interface EnvelopeLock {
  readonly mode: WireLockMode;
  /** First 16 bytes of SHA-256 over the name. */
  readonly id: Uint8Array;
  readonly name: Uint8Array;
}

/**
 * A transaction as admission sees it. The server's `Submission` has the same shape. Byte arrays are views into `bytes`,
 * or digests.
 */
export interface Envelope {
  readonly type: string;
  readonly key: EnvelopeKey;
  readonly content: Uint8Array;
  readonly seen: number | undefined;
  readonly locks: readonly EnvelopeLock[];
  readonly isVoid: boolean;
  /** Puts or deletes keys of the state. */
  readonly hasDeltas: boolean;
  readonly commitBefore?: number;
  /** Canonical, with tag and length. */
  readonly bytes: Uint8Array;
}

export type EnvelopeLimits = TransactionLimits;

/** The one error of `parseEnvelope`: nothing was written and nothing ever will be. */
export class EnvelopeError extends Error {
  override readonly name = 'EnvelopeError';
  readonly code: 'INVALID' | 'TOO_LARGE' | 'TOO_MANY_LOCKS';

  constructor(code: 'INVALID' | 'TOO_LARGE' | 'TOO_MANY_LOCKS', message: string) {
    super(message);
    this.code = code;
  }
}

const NO_LOCKS: readonly EnvelopeLock[] = [];

/** Under a generated key: nobody ever compares it, for the key of a repeat says enough. */
const NO_CONTENT = new Uint8Array(ID_BYTES);

/** What tables compare in place of a name or a named key: the first 16 bytes of SHA-256. */
export function shortDigest(bytes: Uint8Array): Uint8Array {
  return beginningOf(hash('sha256', bytes, 'binary'));
}

/** A byte of each character: sooner made than the Buffer that a hash is otherwise, whose bytes lie outside the heap. */
function beginningOf(characters: string): Uint8Array {
  const bytes = new Uint8Array(ID_BYTES);
  for (let at = 0; at < ID_BYTES; at++) bytes[at] = characters.charCodeAt(at);
  return bytes;
}

/** What a repeat must have in common with the first transaction under its key. */
type Content = Pick<ParsedTransaction, 'type' | 'header' | 'data' | 'deltaBytes'>;

/**
 * Tells a repeat from another transaction under the same key: the first 16 bytes of SHA-256 over u32 bytes of type |
 * type | u32 header | u32 bytes of data | data | deltas, each with its tag and length, little-endian (client.proto,
 * `Transaction`).
 */
export function contentDigest(fields: Content): Uint8Array {
  const { type, header, data, deltaBytes } = fields;
  const typeBytes = writeType(type);
  scratch.writeUInt32LE(header, 4 + typeBytes);
  scratch.writeUInt32LE(data.length, 8 + typeBytes);
  const dataAt = CONTENT_HEAD_BYTES + typeBytes;
  const end = dataAt + data.length + deltaBytes.length;
  if (end - dataAt > COPY_BYTES_MAX) {
    return beginningOf(createHash('sha256').update(scratch.subarray(0, dataAt)).update(data).update(deltaBytes).digest('binary'));
  }
  scratch.set(data, dataAt);
  scratch.set(deltaBytes, dataAt + data.length);
  return shortDigest(new Uint8Array(scratch.buffer, 0, end));
}

/** Writes the first two parts, unless they stand there. Returns the bytes of the type. */
function writeType(type: string): number {
  if (type !== scratchType.text) {
    scratchType.bytes = scratch.write(type, 4);
    scratchType.text = type;
    scratch.writeUInt32LE(scratchType.bytes, 0);
  }
  return scratchType.bytes;
}

/** The key as tables compare it. Throws EnvelopeError on a generated key that is not one. */
export function envelopeKey(key: WireKey): EnvelopeKey {
  if (key.kind === 'named') return { kind: 'named', id: shortDigest(key.bytes) };
  const birth = birthOf(key.bytes);
  if (birth === undefined) throw new EnvelopeError('INVALID', 'a generated key has 16 bytes and a birth of at most 2^53 - 1');
  return { kind: 'generated', id: key.bytes, birth };
}

/**
 * Parses what a client submitted: one transaction with its tag and length, in any valid protobuf encoding. Throws
 * EnvelopeError, and nothing else, if it is malformed, exceeds the limits or has a reserved type.
 */
export function parseEnvelope(submitted: Uint8Array, limits: EnvelopeLimits): Envelope {
  try {
    const fields = maybeScanCanonical(submitted, limits);
    if (fields !== undefined) return checkedEnvelope(fields, submitted);
    const { bytes, commitBefore } = canonicalTransaction(submitted, limits);
    const envelope = checkedEnvelope(scanTransaction(bytes, limits.locksMax), bytes);
    return commitBefore === undefined ? envelope : { ...envelope, commitBefore };
  } catch (cause) {
    if (cause instanceof TooLargeError) throw new EnvelopeError('TOO_LARGE', cause.message);
    if (cause instanceof TooManyLocksError) throw new EnvelopeError('TOO_MANY_LOCKS', cause.message);
    if (cause instanceof WireError) throw new EnvelopeError('INVALID', cause.message);
    throw cause;
  }
}

/** The fast path. `undefined` if the bytes are not a canonical transaction within the limits. */
function maybeScanCanonical(bytes: Uint8Array, limits: EnvelopeLimits): ScannedTransaction | undefined {
  if (bytes.length > limits.transactionBytesMax) return undefined;
  try {
    return scanTransaction(bytes, limits.locksMax);
  } catch (cause) {
    if (cause instanceof WireError) return undefined;
    throw cause;
  }
}

function checkedEnvelope(fields: ScannedTransaction, bytes: Uint8Array): Envelope {
  if (fields.type.startsWith(RESERVED_TYPE_PREFIX)) {
    throw new EnvelopeError('INVALID', `types that begin with ${RESERVED_TYPE_PREFIX} are reserved`);
  }
  checkCovered(fields, bytes);
  return envelopeOf(fields, bytes);
}

/**
 * Every key that is put or deleted must have a write or append lock. Otherwise a reader of that key could miss the
 * change.
 */
function checkCovered({ deltas, locks }: ScannedTransaction, bytes: Uint8Array): void {
  if (!changeState(deltas)) return;
  const isCovered = deltas.length * locks.length <= COMPARISONS_MAX ? comparing(locks, bytes) : lookingUp(locks, bytes);
  for (const delta of deltas) {
    if (delta.kind !== 'record' && !isCovered(delta))
      throw new EnvelopeError('INVALID', `no write or append lock covers the ${delta.kind} of key ${printableKey(keyOf(delta, bytes))}`);
  }
}

/** Most transactions have so few locks that to compare them is sooner done than to make texts of them for a set. */
function comparing(locks: readonly WireLock[], bytes: Uint8Array): (delta: ScannedDelta) => boolean {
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

function lookingUp(locks: readonly WireLock[], bytes: Uint8Array): (delta: ScannedDelta) => boolean {
  const names = new Set<string>();
  for (const { mode, name } of locks) if (mode !== 'read') names.add(latin1(name));
  return (delta) => names.has(latin1(keyOf(delta, bytes)));
}

function keyOf({ keyFrom, keyTo }: ScannedDelta, bytes: Uint8Array): Uint8Array {
  return bytes.subarray(keyFrom, keyTo);
}

function changeState(deltas: readonly ScannedDelta[]): boolean {
  return deltas.length > 0 && deltas.some(({ kind }) => kind !== 'record');
}

function printableKey(key: Uint8Array): string {
  return isUtf8(key) ? JSON.stringify(Buffer.from(key).toString('utf8')) : `0x${Buffer.from(key).toString('hex')}`;
}

function envelopeOf(fields: ScannedTransaction, bytes: Uint8Array): Envelope {
  const { type, keyKind, keyFrom, keyTo, seen, locks, deltas } = fields;
  return {
    type,
    key: envelopeKey({ kind: keyKind, bytes: bytes.subarray(keyFrom, keyTo) }),
    content: keyKind === 'generated' ? NO_CONTENT : contentOf(fields, bytes),
    seen,
    locks: locks.length === 0 ? NO_LOCKS : locks.map(envelopeLock),
    isVoid: type === VOID_TYPE,
    hasDeltas: changeState(deltas),
    bytes,
  };
}

function contentOf({ type, header, dataFrom, dataTo, deltasFrom }: ScannedTransaction, bytes: Uint8Array): Uint8Array {
  return contentDigest({ type, header, data: bytes.subarray(dataFrom, dataTo), deltaBytes: bytes.subarray(deltasFrom) });
}

function envelopeLock({ mode, name }: WireLock): EnvelopeLock {
  return { mode, name, id: shortDigest(name) };
}

/**
 * The void that settles `key`: what a node proposes for Resolve. Throws EnvelopeError on a generated key that is not
 * one.
 */
export function voidEnvelope(key: WireKey): Envelope {
  const bytes = encodeTransaction({ type: VOID_TYPE, header: 0, locks: [], key, seen: undefined, data: new Uint8Array(0) });
  return envelopeOf(scanTransaction(bytes, 0), bytes);
}
