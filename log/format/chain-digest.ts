// The chain digest, a 32-byte hash by which nodes compare their histories. See FORMAT.md ("Chain digest").

import { createHash, hash } from 'node:crypto';
import type { ChainDigest } from '../../consensus/ports/partition-storage.ts';
import { type DigestQueue, type DigestQueueFactory, QUEUED_BYTES_MAX } from '../../consensus/vocabulary/digest-queue.ts';
import { DIGEST_BYTES, type Entry } from '../../consensus/vocabulary/types.ts';
import { setUint64, viewOf } from './bytes.ts';
import { codeOfType } from './entry-codes.ts';
import type { FrameHeader } from './frame.ts';

const DOMAIN = 'LLENTRY1';
const PREFIX_BYTES = 88;
/**
 * Payloads up to this size are copied after the prefix, because hashing in one call saves more than the copy costs
 * (measured: 1.6 µs instead of 2.3 for 1 KiB, 9.8 instead of 11.7 for 19 KiB, 47 instead of 43 for 64 KiB).
 */
const COPY_BYTES_MAX = 32 * 1024;
/** A reusable buffer for the prefix and the payload. */
const scratch = new Uint8Array(PREFIX_BYTES + COPY_BYTES_MAX);
const scratchView = viewOf(scratch);
for (let at = 0; at < DOMAIN.length; at++) scratch[at] = DOMAIN.charCodeAt(at);

/** SHA-256 over the previous digest and the entry's index, fields and payload. */
export const chainDigest: ChainDigest = (previousDigest, index, body) => {
  const { payload } = body;
  writePrefix(previousDigest, index, body);
  if (payload.length > COPY_BYTES_MAX) {
    return new Uint8Array(createHash('sha256').update(scratch.subarray(0, PREFIX_BYTES)).update(payload).digest());
  }
  scratch.set(payload, PREFIX_BYTES);
  return bytesOf(hash('sha256', scratch.subarray(0, PREFIX_BYTES + payload.length), 'binary'));
};

function writePrefix(previousDigest: Uint8Array, index: number, body: Parameters<ChainDigest>[2]): void {
  scratch.set(previousDigest, 8);
  setUint64(scratchView, 40, index);
  setUint64(scratchView, 48, body.term);
  setUint64(scratchView, 56, body.firstOffset);
  setUint64(scratchView, 64, body.timestamp);
  scratchView.setUint32(72, body.count, true);
  scratchView.setUint32(76, body.payload.length, true);
  scratch[80] = codeOfType(body.type);
}

/** Computes the chain digests of independent entries. Four small ones take about as long as one and a half alone. */
export class ChainDigestQueue {
  readonly #queue: DigestQueue | undefined;

  constructor(queues: DigestQueueFactory) {
    this.#queue = queues.maybeCreate({ digestBytes: DIGEST_BYTES, reference: (input) => hash('sha256', input, 'buffer') });
  }

  /** The digest is written at `at`, no later than by the next `flush`. */
  add(entry: Omit<Entry, 'digest'>, target: DataView, at: number): void {
    const { previousDigest, index, payload } = entry;
    if (this.#queue === undefined || PREFIX_BYTES + payload.length > QUEUED_BYTES_MAX) {
      new Uint8Array(target.buffer, target.byteOffset).set(chainDigest(previousDigest, index, entry), at);
      return;
    }
    writePrefix(previousDigest, index, entry);
    scratch.set(payload, PREFIX_BYTES);
    this.#queue.add(scratchView, 0, PREFIX_BYTES + payload.length, target, at);
  }

  flush(): void {
    this.#queue?.flush();
  }
}

/** Converts a binary string to bytes. This is 0.4 µs faster than allocating an off-heap Buffer for the digest. */
function bytesOf(characters: string): Uint8Array {
  const bytes = new Uint8Array(DIGEST_BYTES);
  for (let at = 0; at < DIGEST_BYTES; at++) bytes[at] = characters.charCodeAt(at);
  return bytes;
}

/** Builds the entry of a frame whose payload has been verified, and recomputes its digest unless one is `given`. */
export function entryOf(header: FrameHeader, payload: Uint8Array, given?: Uint8Array): Entry {
  const { index, term, type, timestamp, firstOffset, count, previousDigest } = header;
  const body = { term, type, timestamp, firstOffset, count, payload };
  const digest = given ?? chainDigest(previousDigest, index, body);
  // Listing the fields is five times faster than spreading them.
  return { index, term, type, timestamp, firstOffset, count, payload, previousDigest, digest };
}
