// The digest of the bytes between the payloads does not depend on the read size, or on where a walk pauses.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { NoSpaceError } from '../../../../consensus/ports/errors.ts';
import { FileWindow } from '../../../../log/disk/file-window.ts';
import { FRAME_HEADER_BYTES, frameBytes } from '../../../../log/format/frame.ts';
import { emptyLogEnd } from '../../../../log/format/log-end.ts';
import { SEGMENT_HEADER_BYTES, type SegmentHeader } from '../../../../log/format/segment-header.ts';
import { encodeWrite } from '../../../../log/format/write-unit.ts';
import { scanFrames } from '../../../../log/segments/frame-scan.ts';
import { SealDigest } from '../../../../log/segments/seal-digest.ts';
import { DEFAULT_SEGMENT_SIZES, Segment } from '../../../../log/segments/segment.ts';
import { SegmentIndex } from '../../../../log/segments/segment-index.ts';
import { entriesAfter, INCARNATION } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const SEED = 7;
const BLOCK = new Uint8Array(SEGMENT_HEADER_BYTES).fill(3);
/**
 * The payload sizes of each write. They cover every padding length, and writes with and without zeros before the end
 * mark.
 */
const WRITES = [[0], [1, 7, 8], [9, 0, 0, 250], [64], [0, 3000], [2], [3, 4, 5, 6], [333]];

/**
 * The bytes of a segment, its entry positions, and the digest that FORMAT.md defines, computed from the layout alone.
 */
function laidOut() {
  const parts: Uint8Array[] = [BLOCK];
  const payloads: { readonly from: number; readonly to: number }[] = [];
  let position = SEGMENT_HEADER_BYTES;
  let end = position;
  let entries = entriesAfter(undefined, { term: 1, sizes: [] });
  for (const sizes of WRITES) {
    const added = entriesAfter(entries.at(-1), { term: 1, sizes });
    const write = encodeWrite(added, { seed: SEED, position });
    for (const [at, frame] of write.framePositions.entries()) {
      const from = frame + FRAME_HEADER_BYTES;
      payloads.push({ from, to: from + (sizes[at] ?? 0) });
      end = frame + frameBytes(sizes[at] ?? 0);
    }
    parts.push(...write.parts);
    position += write.bytes;
    entries = [...entries, ...added];
  }
  const bytes = Uint8Array.from(Buffer.concat(parts));
  const between = [...bytes.subarray(0, end)].filter((_, at) => !payloads.some(({ from, to }) => from <= at && at < to));
  return { bytes, end, count: entries.length, digest: new Uint8Array(createHash('sha256').update(Uint8Array.from(between)).digest()) };
}

const segment = laidOut();

/**
 * Scans a file in pieces of `entries` entries, each with its own window. Returns the total digest and the end position.
 */
async function digestOf(bytes: Uint8Array, options: { readonly chunkBytes: number; readonly entries: number }) {
  const disk = new MemoryDisk();
  disk.plant('/segment', bytes);
  const file = await disk.open('/segment', { create: false });
  const digest = new SealDigest(bytes.subarray(0, SEGMENT_HEADER_BYTES));
  let place = { position: SEGMENT_HEADER_BYTES, end: emptyLogEnd() };
  let bytesRead = 0;
  for (;;) {
    const window = new FileWindow(file, bytes.length, options.chunkBytes);
    const index = new SegmentIndex(place.end);
    let left = options.entries;
    const visit = (): void => {
      left--;
    };
    const source = { window, path: '/segment', seed: SEED, position: place.position, toPosition: window.size };
    await scanFrames({ ...source, index, limit: segment.count + 1, digest, visit, shouldStop: () => left === 0 });
    bytesRead += window.bytesRead;
    if (left > 0 || index.end.lastIndex === segment.count) return { digest: digest.value(), bytesRead };
    place = { position: index.endPosition, end: index.end };
  }
}

test('the digest covers all bytes except the payloads, with any read size and wherever a scan pauses', async () => {
  for (let chunkBytes = 1; chunkBytes < 400; chunkBytes += chunkBytes < 40 ? 1 : 7) {
    for (const entries of [1, 5, 1000]) {
      const found = await digestOf(segment.bytes, { chunkBytes, entries });
      assert.deepEqual(found.digest, segment.digest, `${chunkBytes} bytes, ${entries} entries`);
    }
  }
});

test('a scan whose chunks are larger than its frames reads few bytes twice', async () => {
  const { bytesRead } = await digestOf(segment.bytes, { chunkBytes: 4096, entries: 1000 });
  assert.ok(bytesRead < 1.5 * (segment.bytes.length - SEGMENT_HEADER_BYTES), `${bytesRead} bytes`);
});

test('any changed byte before the end changes the digest, even in a payload, and no byte after the end does', async () => {
  for (let at = 0; at < segment.bytes.length; at++) {
    if (at > 600 && at < SEGMENT_HEADER_BYTES && at % 97 > 0) continue;
    const bytes = segment.bytes.slice();
    bytes[at] = (bytes[at] ?? 0) ^ (1 << (at & 7));
    const { digest } = await digestOf(bytes, { chunkBytes: 500, entries: 1000 });
    assert.equal(Buffer.compare(digest, segment.digest) === 0, at >= segment.end, `byte ${at} of ${segment.end}`);
  }
});

test('a file that ends in the padding of its last frame has a different digest, because missing bytes are not zeros', async () => {
  const whole = await digestOf(segment.bytes.subarray(0, segment.end), { chunkBytes: 500, entries: 1000 });
  assert.deepEqual(whole.digest, segment.digest);
  const short = await digestOf(segment.bytes.subarray(0, segment.end - 1), { chunkBytes: 500, entries: 1000 });
  assert.notDeepEqual(short.digest, segment.digest);
});

test('the running digest of an active segment matches its bytes, even after an out-of-space write', async () => {
  const { lastIndex, lastTerm, nextOffset, lastDigest } = emptyLogEnd();
  const header: SegmentHeader = {
    incarnation: INCARNATION,
    partition: 1,
    sequence: 1,
    firstIndex: lastIndex + 1,
    previousTerm: lastTerm,
    firstOffset: nextOffset,
    previousDigest: lastDigest,
    reason: 'full',
    edition: 0,
    capacity: undefined,
  };
  const disk = new MemoryDisk();
  await disk.makeDirectory('/log');
  const written = await Segment.create(disk, '/log', header, DEFAULT_SEGMENT_SIZES);
  const { path, seed } = written.live;
  const file = await disk.open(path, { create: false });
  const block = await file.read(0, SEGMENT_HEADER_BYTES);
  let entries = entriesAfter(undefined, { term: 1, sizes: [] });
  // The total is several times the amount that is hashed at once.
  for (let write = 0; write < 400; write++) {
    const added = entriesAfter(entries.at(-1), { term: 1, sizes: WRITES[write % WRITES.length] ?? [] });
    if (write % 50 === 49) {
      disk.noSpaceFor = '.segment';
      await assert.rejects(written.append(added), NoSpaceError);
      disk.noSpaceFor = undefined;
    }
    await written.append(added);
    entries = [...entries, ...added];
    if (write % 7 > 0) continue;
    const digest = new SealDigest(block);
    const window = new FileWindow(file, await file.size(), 4096);
    const index = new SegmentIndex(emptyLogEnd());
    const place = { position: SEGMENT_HEADER_BYTES, toPosition: window.size };
    await scanFrames({ window, path, seed, ...place, index, limit: entries.length + 1, digest, shouldStop: () => false });
    assert.equal(index.end.lastIndex, entries.length);
    assert.deepEqual(written.digest(), digest.value(), `after ${write + 1} writes`);
  }
  await file.close();
  await written.close();
});
