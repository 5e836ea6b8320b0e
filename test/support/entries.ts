// Small, consecutive entries with a simple chain digest, for tests of the driver's components.
import type { Entry, EntryBody } from '../../consensus/vocabulary/types.ts';

/** A cheap substitute for the chain digest: a 32-byte checksum of the previous digest, the index and the body. */
export function testDigest(previous: Uint8Array, index: number, body: EntryBody): Uint8Array {
  const digest = new Uint8Array(32);
  let at = 0;
  for (const part of [previous, [index, body.term, body.firstOffset, body.count], body.payload]) {
    for (let next = 0; next < part.length; next++, at++) digest[at % 32] = ((digest[at % 32] ?? 0) * 31 + (part[next] ?? 0) + at) & 255;
  }
  return digest;
}

/** A batch of `count` transactions with a payload of `bytes` bytes; the payload is not a real batch. */
export function entry(options: {
  readonly index: number;
  readonly term?: number;
  readonly firstOffset?: number;
  readonly count?: number;
  readonly bytes?: number;
}): Entry {
  const { index, term = 1, firstOffset = index, count = 1, bytes = 10 } = options;
  const body: EntryBody = { term, type: 'batch', timestamp: 1000 + index, firstOffset, count, payload: new Uint8Array(bytes).fill(index) };
  const previousDigest = new Uint8Array(32).fill(index - 1);
  return { ...body, index, previousDigest, digest: testDigest(previousDigest, index, body) };
}
