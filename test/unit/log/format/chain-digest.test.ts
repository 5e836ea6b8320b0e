// The chain digest against an independent implementation of FORMAT.md, with payloads below and above the size up to
// which they are copied.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import fc from 'fast-check';
import { DigestQueueFactory } from '../../../../consensus/vocabulary/digest-queue.ts';
import type { EntryBody } from '../../../../consensus/vocabulary/types.ts';
import { ChainDigestQueue, chainDigest } from '../../../../log/format/chain-digest.ts';
import { runsOf } from '../../../support/property-runs.ts';

const CODES = { 'no-op': 1, batch: 2, 'snapshot-point': 3, membership: 4 } as const;

/** The digest as FORMAT.md defines it. */
function expected(previousDigest: Uint8Array, index: number, body: EntryBody): Buffer {
  const fields = Buffer.alloc(48);
  fields.writeBigUInt64LE(BigInt(index), 0);
  fields.writeBigUInt64LE(BigInt(body.term), 8);
  fields.writeBigUInt64LE(BigInt(body.firstOffset), 16);
  fields.writeBigUInt64LE(BigInt(body.timestamp), 24);
  fields.writeUInt32LE(body.count, 32);
  fields.writeUInt32LE(body.payload.length, 36);
  fields.writeUInt8(CODES[body.type], 40);
  return createHash('sha256').update('LLENTRY1').update(previousDigest).update(fields).update(body.payload).digest();
}

test('the digest is the SHA-256 of the fields in FORMAT.md, for consecutive payloads of every size', () => {
  const safe = fc.nat({ max: Number.MAX_SAFE_INTEGER });
  const bytes = (length: number): fc.Arbitrary<Uint8Array> => fc.uint8Array({ minLength: length, maxLength: length });
  const body = fc.record<EntryBody>({
    term: safe,
    type: fc.constantFrom('no-op', 'batch', 'snapshot-point', 'membership'),
    timestamp: safe,
    firstOffset: safe,
    count: fc.nat({ max: 2 ** 32 - 1 }),
    payload: fc.constantFrom(0, 1, 100, 20_000, 32_767, 32_768, 32_769, 50_000).chain(bytes),
  });
  fc.assert(
    fc.property(bytes(32), safe, body, (previousDigest, index, of) => {
      assert.deepEqual(Buffer.from(chainDigest(previousDigest, index, of)), expected(previousDigest, index, of));
    }),
    { numRuns: runsOf(60) },
  );
});

for (const hasWebAssembly of [true, false]) {
  test(`a queue computes the same digests ${hasWebAssembly ? 'with' : 'without'} WebAssembly`, (t) => {
    const { WebAssembly } = globalThis as { WebAssembly?: unknown };
    t.after(() => Object.assign(globalThis, { WebAssembly }));
    if (!hasWebAssembly) Object.assign(globalThis, { WebAssembly: undefined });
    // A payload of 415 bytes is the largest that is queued.
    const entries = [0, 30, 415, 416, 1, 100, 40_000, 64].map((length, at) => ({
      index: at + 1,
      term: 2,
      type: 'batch' as const,
      timestamp: 1000 + at,
      firstOffset: at + 1,
      count: 1,
      payload: new Uint8Array(length).fill(at),
      previousDigest: new Uint8Array(32).fill(100 + at),
    }));
    const queue = new ChainDigestQueue(new DigestQueueFactory());
    const digests = new Uint8Array(1 + 32 * entries.length);
    for (const [position, entry] of entries.entries()) queue.add(entry, new DataView(digests.buffer, 1), 32 * position);
    queue.flush();
    assert.deepEqual([...digests], [0, ...entries.flatMap((entry) => [...expected(entry.previousDigest, entry.index, entry)])]);
  });
}
