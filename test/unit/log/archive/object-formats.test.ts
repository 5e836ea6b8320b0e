// The decoders of an archive's objects detect every changed bit and every truncation, and survive arbitrary input.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { ArchiveError } from '../../../../log/archive/archive-types.ts';
import { ByteReader } from '../../../../log/archive/byte-reader.ts';
import { decodeChunk, decodeChunkHead, encodeChunk } from '../../../../log/archive/chunk-format.ts';
import { decrypt, encrypt, encryptedBytes } from '../../../../log/archive/encryption.ts';
import { decodeIdentity, encodeIdentity } from '../../../../log/archive/identity-object.ts';
import { decodeDescription, encodeDescription, verifiedSnapshotFile } from '../../../../log/archive/snapshot-object.ts';
import { checksum, viewOf } from '../../../../log/format/bytes.ts';
import { sha256 } from '../../../../log/format/json-fields.ts';
import { segmentSeed } from '../../../../log/format/segment-header.ts';
import { baseAt } from '../../../support/log-fixture.ts';
import { runsOf, sized } from '../../../support/property-runs.ts';
import { at, CLUSTER, chain, flipped, identityOf, inPieces, KEY, listed, refused, snapshotAt, uniform } from './sample-archive.ts';

const LOCATION = { cluster: CLUSTER, partition: 1, number: 7, index: 3, url: 'URL', name: 'name', key: KEY };
const SEED = segmentSeed({ incarnation: CLUSTER.slice(0, 32), partition: 1, sequence: 7 });
const ENTRIES = chain([{ bytes: 5 }, { count: 0 }, { bytes: 16 }]);
const FIRST_FRAME = 4096 + 64;

const encrypted = async (plain: Uint8Array) => Buffer.concat(await listed(encrypt([plain], LOCATION)));
const decrypted = async (bytes: Uint8Array, object = LOCATION) => Buffer.concat(await listed(decrypt(inPieces(bytes, 70_001), object)));

/** Every truncation, an extension, and one inverted bit in every byte. */
async function sweep(bytes: Uint8Array, decode: (bytes: Uint8Array) => unknown): Promise<void> {
  await decode(bytes);
  const check = (changed: Uint8Array, what: string) => assert.rejects(async () => decode(changed), { code: 'DAMAGED' }, what);
  await check(Buffer.concat([bytes, Uint8Array.of(0)]), 'extended');
  for (let position = 0; position < bytes.length; position += sized({ quick: 7, full: 1 })) {
    await check(bytes.subarray(0, position), `truncated to ${position}`);
    await check(flipped(bytes, position), `byte ${position}`);
  }
}

function editedIdentity(key: Uint8Array | undefined, fields: Record<string, unknown>): Uint8Array {
  const { checksum: _, ...body } = { ...JSON.parse(Buffer.from(encodeIdentity(identityOf(), key)).toString()), ...fields };
  return Buffer.from(JSON.stringify({ ...body, checksum: sha256(JSON.stringify(body)) }));
}

test('every byte of a chunk is verified', async () => {
  await sweep(await encodeChunk(ENTRIES, LOCATION), (bytes) => decodeChunk(bytes, LOCATION));
});

test('every byte of an encrypted object is verified', async () => {
  await sweep(await encrypted(Buffer.alloc(100, 1)), decrypted);
});

test('every byte of a snapshot and its description is verified', async () => {
  const { info, file } = await snapshotAt(at(ENTRIES, 3));
  const damaged = (what: string) => new ArchiveError('DAMAGED', { what, next: '' });
  await sweep(file, (bytes) => listed(verifiedSnapshotFile(new ByteReader(inPieces(bytes, 50)), info, damaged)));
  await sweep(encodeDescription(info, CLUSTER), (bytes) => decodeDescription(bytes, LOCATION));
});

test('no changed bit alters the meaning of archive.json', async () => {
  const bytes = encodeIdentity(identityOf(), KEY);
  for (let position = 0; position < bytes.length; position += sized({ quick: 7, full: 1 })) {
    const decode = async () => decodeIdentity(flipped(bytes, position), LOCATION);
    await decode().then(
      (found) => assert.deepEqual(found, identityOf()),
      (error) => assert.equal(error.code, 'DAMAGED'),
    );
  }
});

test('a chunk is refused if a whole write or its last entry is replaced', async () => {
  const entries = chain(uniform(257));
  const bytes = await encodeChunk(entries, LOCATION);
  const shorter = await encodeChunk(entries.slice(0, 256), LOCATION);
  const other = await encodeChunk([...entries.slice(0, 256), ...chain([{ afterMs: 11 }], at(entries, 256))], LOCATION);
  const trailer = bytes.subarray(-80);
  for (const segment of [shorter, other])
    await refused(
      decodeChunk(new Uint8Array(Buffer.concat([segment.subarray(0, -80), trailer])), LOCATION),
      'DAMAGED',
      /digest in its trailer/,
    );
  await refused(decodeChunk(Buffer.concat([bytes.subarray(0, -80), new Uint8Array(64), trailer]), LOCATION), 'DAMAGED', /last write/);
});

test('a write that claims more bytes than the chunk has is refused without scanning them', async () => {
  const chunk = await encodeChunk(ENTRIES, LOCATION);
  viewOf(chunk).setUint32(4096 + 12, 2 ** 31, true);
  viewOf(chunk).setUint32(4096, checksum(chunk.subarray(4100, FIRST_FRAME), SEED), true);
  await refused(decodeChunk(chunk, LOCATION), 'DAMAGED', /extends past the trailer/);
});

test('a chunk is valid only for its cluster, partition and number', async () => {
  const bytes = await encodeChunk(ENTRIES, LOCATION);
  for (const cluster of ['d2'.repeat(32), `${CLUSTER.slice(0, 62)}00`])
    await refused(decodeChunk(bytes, { ...LOCATION, cluster }), 'DAMAGED', /another cluster/);
  for (const moved of [{ partition: 2 }, { number: 8 }])
    assert.throws(() => decodeChunkHead(bytes, { ...LOCATION, ...moved }), /it is chunk 7 of partition 1/);
});

test('entries that do not form a chain, or do not match their digests, are not encoded', async () => {
  await refused(encodeChunk([at(ENTRIES, 1), at(ENTRIES, 3)], LOCATION), 'DAMAGED', /expected entry 2/);
  await refused(encodeChunk([at(ENTRIES, 1), at(chain(uniform(2)), 2)], LOCATION), 'DAMAGED', /digest chain/);
  await refused(encodeChunk([{ ...at(ENTRIES, 1), payload: Uint8Array.of(1) }], LOCATION), 'DAMAGED', /does not match its digest/);
});

test('later versions are reported as such, not as corruption', async () => {
  const newer = (part: Uint8Array, seed = 0): Uint8Array => {
    viewOf(part).setUint32(12, 9, true);
    viewOf(part).setUint32(8, checksum(part.subarray(12), seed), true);
    return part;
  };
  const unknownType = (position: number) => (chunk: Uint8Array) => {
    chunk[position + 16] = 99;
    viewOf(chunk).setUint32(position, checksum(chunk.subarray(position + 4, position + 96), SEED), true);
  };
  const edits = [(chunk: Uint8Array) => newer(chunk.subarray(-80), SEED), (chunk: Uint8Array) => newer(chunk.subarray(0, 512))];
  for (const edit of [...edits, unknownType(FIRST_FRAME), unknownType(FIRST_FRAME + 104)]) {
    const chunk = await encodeChunk(ENTRIES, LOCATION);
    edit(chunk);
    await refused(decodeChunk(chunk, LOCATION), 'VERSION');
  }
  const object = await encrypted(Uint8Array.of(1));
  newer(object.subarray(0, 48));
  await refused(decrypted(object), 'VERSION');
  const { info } = await snapshotAt(at(ENTRIES, 3));
  assert.throws(() => decodeDescription(newer(encodeDescription(info, CLUSTER)), LOCATION), { code: 'VERSION' });
  assert.throws(() => decodeIdentity(editedIdentity(KEY, { version: 3 }), LOCATION), { code: 'VERSION' });
});

test('encryption round-trips on both sides of each block boundary, with a new salt each time', async () => {
  for (const length of [0, 1, 8191, 8192, 8193, 270_335, 270_336, 270_337]) {
    const plain = Buffer.alloc(length, 'abc');
    const bytes = await encrypted(plain);
    assert.equal(bytes.length, encryptedBytes(length));
    assert.ok(plain.equals(await decrypted(bytes)));
    assert.ok(!bytes.subarray(48).equals((await encrypted(plain)).subarray(48)));
  }
});

test('an encrypted object cannot be cut at a block, reordered, renamed or read with another key', async () => {
  const bytes = await encrypted(Buffer.alloc(600_000, 'abc'));
  const [one, two, three] = [48 + 8208, 48 + 8208 + 262_160, 48 + 8208 + 2 * 262_160];
  await refused(decrypted(bytes.subarray(0, three)), 'DAMAGED', /truncated/);
  const swapped = Buffer.concat([bytes.subarray(0, one), bytes.subarray(two, three), bytes.subarray(one, two), bytes.subarray(three)]);
  await refused(decrypted(swapped), 'DAMAGED', /block 1 fails/);
  for (const other of [{ name: 'other' }, { cluster: 'd2'.repeat(32) }, { key: new Uint8Array(32) }])
    await refused(decrypted(bytes, { ...LOCATION, ...other }), 'DAMAGED', /block 0 fails/);
});

test('an edit of an encrypted archive.json is detected even with a correct checksum', () => {
  assert.throws(() => decodeIdentity(editedIdentity(KEY, { partitions: 1 }), LOCATION), /fails authentication/);
  assert.throws(() => decodeIdentity(editedIdentity(KEY, { encryption: null }), LOCATION), { code: 'KEY' });
});

test('chunks of any shape round-trip', async () => {
  const shape = fc.record({ count: fc.nat(3), bytes: fc.oneof(fc.nat(40), fc.constantFrom(600, 300_000)), afterMs: fc.nat(5) });
  await fc.assert(
    fc.asyncProperty(fc.array(shape, { minLength: 1, maxLength: 8 }), async (shapes) => {
      const entries = chain(shapes, at(ENTRIES, 3));
      const base = { ...baseAt(at(ENTRIES, 3)), term: 0 };
      const expected = { number: 7, base, timestamp: at(entries, 4).timestamp, entries, last: baseAt(at(entries, 3 + entries.length)) };
      assert.deepEqual(await decodeChunk(await encodeChunk(entries, LOCATION), LOCATION), expected);
    }),
    { numRuns: runsOf(30) },
  );
});

test('arbitrary input is either decoded or refused with an ArchiveError', async () => {
  const chunk = await encodeChunk(ENTRIES, LOCATION);
  const fields = fc.constantFrom('format', 'version', 'cluster', 'partitions', 'limits', 'earlier', 'encryption', 'mac');
  const tolerate = async (decode: () => unknown): Promise<void> => {
    try {
      await decode();
    } catch (error) {
      assert.ok(error instanceof ArchiveError, String(error));
    }
  };
  await fc.assert(
    fc.asyncProperty(
      fc.uint8Array({ maxLength: 300, size: 'max' }),
      fc.nat(150),
      fields,
      fc.jsonValue(),
      async (junk, position, field, value) => {
        for (const decode of [decodeChunk, decrypted, decodeDescription, decodeIdentity]) await tolerate(() => decode(junk, LOCATION));
        for (const key of [KEY, undefined])
          await tolerate(() => decodeIdentity(editedIdentity(key, { [field]: value }), { key, url: 'URL' }));
        // Valid checksums take the junk past the first check, into the fields of the write and frame headers.
        const forged = chunk.slice();
        forged.set(junk.subarray(0, 4), 4096 + position);
        viewOf(forged).setUint32(4096, checksum(forged.subarray(4100, FIRST_FRAME), SEED), true);
        viewOf(forged).setUint32(FIRST_FRAME, checksum(forged.subarray(FIRST_FRAME + 4, FIRST_FRAME + 96), SEED), true);
        await tolerate(async () => assert.deepEqual((await decodeChunk(forged, LOCATION)).entries, ENTRIES));
      },
    ),
    { numRuns: runsOf(200) },
  );
});
