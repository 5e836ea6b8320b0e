// The example in log/FORMAT.md, against which other readers can be tested, equals what the code writes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { encodeTransaction } from '@ledgerline/client/internal';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import { type EntryBody, ZERO_DIGEST } from '../../../../consensus/vocabulary/types.ts';
import { chainDigest } from '../../../../log/format/chain-digest.ts';
import { SEGMENT_HEADER_BYTES, segmentSeed } from '../../../../log/format/segment-header.ts';
import { encodeWrite } from '../../../../log/format/write-unit.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';

/** One write of a no-op and of a batch with one transaction, the first of partition 1 of a node. */
function exampleWrite(): { readonly bytes: Buffer; readonly digests: readonly string[] } {
  const transaction = encodeTransaction({
    type: 'pay.v1',
    header: 0,
    locks: [{ mode: 'write', name: Buffer.from('alice') }],
    key: { kind: 'named', bytes: Buffer.from('invoice-1') },
    seen: undefined,
    data: Buffer.from('100'),
  });
  const payload = encodeBatch([parseEnvelope(transaction, { transactionBytesMax: 1_000, locksMax: 1 })]);
  const common = { term: 1, timestamp: 1_700_000_000_000, firstOffset: 1 };
  const noOp: EntryBody = { ...common, type: 'no-op', count: 0, payload: new Uint8Array(0) };
  const batch: EntryBody = { ...common, type: 'batch', count: 1, payload };
  const first = chainDigest(ZERO_DIGEST, 1, noOp);
  const second = chainDigest(first, 2, batch);
  const entries = [
    { ...noOp, index: 1, previousDigest: ZERO_DIGEST, digest: first },
    { ...batch, index: 2, previousDigest: first, digest: second },
  ];
  const seed = segmentSeed({ incarnation: '00112233445566778899aabbccddeeff', partition: 1, sequence: 1 });
  const { parts } = encodeWrite(entries, { seed, position: SEGMENT_HEADER_BYTES });
  return { bytes: Buffer.concat(parts), digests: [first, second].map((digest) => Buffer.from(digest).toString('hex')) };
}

test('the example of FORMAT.md is what the log writes, byte for byte', () => {
  const page = readFileSync('log/FORMAT.md', 'utf8');
  const { bytes, digests } = exampleWrite();
  const rows = [...page.matchAll(/^([0-9a-f]{4}) {2}((?:[0-9a-f]{2} ){15}[0-9a-f]{2})/gm)];
  const positions = rows.map(([, position]) => Number.parseInt(position ?? '', 16));
  assert.deepEqual(
    positions,
    rows.map((_, at) => SEGMENT_HEADER_BYTES + 16 * at),
  );
  assert.equal(rows.map(([, , row]) => row).join(' '), bytes.toString('hex').replace(/..(?!$)/g, '$& '));
  for (const digest of digests) assert.ok(page.includes(digest), `the page says the chain digest ${digest}`);
});
