// The digests of keys, locks and transaction content that a node stores in its tables. A leader
// computes them for every transaction, so short inputs are assembled in one buffer, without allocating.
import { createHash, hash } from 'node:crypto';
import type { LegRange } from '#model/leg-columns.js';
import type { TransferRequest } from '#model/request-columns.js';
import {
  allocate,
  canonicalLegsBytes,
  copyRange,
  type ParsedTransaction,
  type ScannedTransaction,
  TYPE_BYTES_MAX,
  writeCanonicalLegs,
} from '#protocol';
import {
  type DigestQueue,
  type DigestQueueFactory,
  QUEUED_BYTES_MAX,
  sharedDigestQueueFactory,
} from '../../consensus/vocabulary/digest-queue.ts';

export const ID_BYTES = 16;
/** Above this size, hashing the parts incrementally is cheaper than concatenating them first. */
const COPY_BYTES_MAX = 8192;
/** Three 32-bit integers. */
const CONTENT_HEAD_BYTES = 12;
const CACHED_PREFIXES = 256;
const NO_BYTES = new Uint8Array(0);
const NO_OPERATIONS: HashedOperations = { bytes: NO_BYTES, legs: undefined, restAt: 0, restEnd: 0 };

/** A buffer for the input of a hash. */
class HashInput {
  readonly bytes = new Uint8Array(CONTENT_HEAD_BYTES + TYPE_BYTES_MAX + COPY_BYTES_MAX);
  readonly view = new DataView(this.bytes.buffer);
  /** Cached prefixes of `bytes`, indexed by their length. */
  readonly #prefixes = new Array<Uint8Array | undefined>(CACHED_PREFIXES).fill(undefined);

  digest(length: number): Uint8Array {
    if (length >= CACHED_PREFIXES) return shortDigest(this.bytes.subarray(0, length));
    this.#prefixes[length] ??= this.bytes.subarray(0, length);
    return shortDigest(this.#prefixes[length]);
  }
}

const keyInput = new HashInput();
/** This buffer starts with the transaction type, which is usually the same as in the previous transaction. */
const contentInput = new HashInput();
const lastType: { text: string | undefined; bytes: number } = { text: undefined, bytes: 0 };

/** The first 16 bytes of SHA-256, which the tables compare instead of a lock name or a named key. */
export function shortDigest(bytes: Uint8Array): Uint8Array {
  return digestPrefix(hash('sha256', bytes, 'binary'));
}

/** The `shortDigest` of the named key in this range. */
export function keyDigest(bytes: Uint8Array, from: number, to: number): Uint8Array {
  return keyInput.digest(copyRange(bytes, from, to, keyInput.bytes, 0));
}

/** Converts a latin1 digest to bytes. This is faster than allocating an off-heap Buffer for the digest. */
function digestPrefix(characters: string): Uint8Array {
  const bytes = allocate(ID_BYTES);
  for (let at = 0; at < ID_BYTES; at++) bytes[at] = characters.charCodeAt(at);
  return bytes;
}

/** The fields that must be identical in a retry and in the first transaction under its key. */
export type Content = Pick<ParsedTransaction, 'type' | 'header' | 'data' | 'deltaBytes'>;

/** `fields` were scanned from `bytes`. */
export function contentOf({ type, header, dataFrom, dataTo, deltasFrom, loggedTo }: ScannedTransaction, bytes: Uint8Array): Content {
  const data = dataFrom === dataTo ? NO_BYTES : bytes.subarray(dataFrom, dataTo);
  return { type, header, data, deltaBytes: deltasFrom === loggedTo ? NO_BYTES : bytes.subarray(deltasFrom, loggedTo) };
}

/** The account operations and annotations of a request: the legs of `packed_legs`, followed by a range of its bytes. */
export interface HashedOperations {
  readonly bytes: Uint8Array;
  readonly legs: LegRange | undefined;
  /** The range of what is already in the canonical encoding. */
  readonly restAt: number;
  readonly restEnd: number;
}

/**
 * Distinguishes a retry from a different transaction under the same key. It is the first 16 bytes of SHA-256 over
 * u32 size of type | type | u32 header | u32 size of data | data | deltas | account operations | annotations.
 * Integers are little-endian. The last three are in their canonical encoding, each with its tag and length.
 */
export function contentDigest(content: Content, request: HashedOperations = NO_OPERATIONS): Uint8Array {
  const length = maybeWriteContent(content, request);
  if (length !== undefined) return contentInput.digest(length);
  const { legs, restAt, restEnd } = request;
  const encodedLegs = allocate(legs === undefined ? 0 : canonicalLegsBytes(legs));
  if (legs !== undefined) writeCanonicalLegs(encodedLegs, 0, legs);
  const head = contentInput.bytes.subarray(0, writeHead(content));
  const hashed = createHash('sha256').update(head).update(content.data).update(content.deltaBytes).update(encodedLegs);
  return digestPrefix(hashed.update(request.bytes.subarray(restAt, restEnd)).digest('binary'));
}

/** Writes the input of `contentDigest` to `contentInput` and returns its length, unless it is too long to copy. */
function maybeWriteContent(content: Content, { bytes: rest, legs, restAt, restEnd }: HashedOperations): number | undefined {
  const { data, deltaBytes } = content;
  const { bytes } = contentInput;
  const legsBytes = legs === undefined ? 0 : canonicalLegsBytes(legs);
  if (data.length + deltaBytes.length + legsBytes + restEnd - restAt > COPY_BYTES_MAX) return undefined;
  const dataAt = writeHead(content);
  if (data.length > 0) bytes.set(data, dataAt);
  if (deltaBytes.length > 0) bytes.set(deltaBytes, dataAt + data.length);
  const legsAt = dataAt + data.length + deltaBytes.length;
  if (legs !== undefined) writeCanonicalLegs(bytes, legsAt, legs);
  return copyRange(rest, restAt, restEnd, bytes, legsAt + legsBytes);
}

/** Writes what precedes the data to `contentInput`, and returns its length. */
function writeHead({ type, header, data }: Content): number {
  const typeBytes = writeType(type);
  contentInput.view.setUint32(4 + typeBytes, header, true);
  contentInput.view.setUint32(8 + typeBytes, data.length, true);
  return CONTENT_HEAD_BYTES + typeBytes;
}

/** Writes the type and its size to `contentInput`, unless they are already there. Returns the size of the type. */
function writeType(type: string): number {
  if (type !== lastType.text) {
    lastType.bytes = Buffer.from(contentInput.bytes.buffer).write(type, 4);
    lastType.text = type;
    contentInput.view.setUint32(0, lastType.bytes, true);
  }
  return lastType.bytes;
}

/** Fills the digest columns of transfers. A digest may be missing until `flush`. */
export class TransferDigests {
  /** Keys have one block and contents several, so separate queues keep all lanes busy. */
  readonly #keys: DigestQueue | undefined;
  readonly #contents: DigestQueue | undefined;

  constructor(queues: DigestQueueFactory) {
    const options = { digestBytes: ID_BYTES, reference: shortDigest };
    this.#keys = queues.maybeCreate(options);
    this.#contents = queues.maybeCreate(options);
  }

  addKey({ columns, keyAt, keyEnd, digestAt }: TransferRequest): void {
    if (this.#keys !== undefined && keyEnd - keyAt <= QUEUED_BYTES_MAX)
      this.#keys.add(columns.view, keyAt, keyEnd, columns.keyIds, digestAt);
    else setDigest(columns.keyIds, digestAt, keyDigest(columns.bytes, keyAt, keyEnd));
  }

  addContent({ columns, digestAt }: TransferRequest, content: Content, request: HashedOperations): void {
    const length = maybeWriteContent(content, request);
    if (length === undefined) setDigest(columns.contents, digestAt, contentDigest(content, request));
    else if (this.#contents === undefined || length > QUEUED_BYTES_MAX) setDigest(columns.contents, digestAt, contentInput.digest(length));
    else this.#contents.add(contentInput.view, 0, length, columns.contents, digestAt);
  }

  flush(): void {
    this.#keys?.flush();
    this.#contents?.flush();
  }
}

function setDigest(column: DataView, at: number, digest: Uint8Array): void {
  for (let byte = 0; byte < ID_BYTES; byte++) column.setUint8(at + byte, digest[byte] as number);
}

let shared: TransferDigests | undefined;

/** Created on first use, because assembling the hash function takes several milliseconds. */
export function transferDigests(): TransferDigests {
  shared ??= new TransferDigests(sharedDigestQueueFactory());
  return shared;
}

/** Writes the digests that are still missing from their columns. */
export function flushTransferDigests(): void {
  shared?.flush();
}
