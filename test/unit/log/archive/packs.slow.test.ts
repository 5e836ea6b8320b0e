// Packs on the file store: when they are written, what a read costs, and that no fault of a pack changes a result.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import type { EntryRun } from '../../../../log/archive/archive-types.ts';
import { entryAtIndex } from '../../../../log/archive/entry-run.ts';
import { PACK_LIMITS } from '../../../../log/archive/pack/pack-job.ts';
import { checkPartition } from '../../../../log/archive/restore/archive-check.ts';
import { stageArchive } from '../../../../log/archive/restore/archive-staging.ts';
import { ChunkWalk, numbersIn } from '../../../../log/archive/restore/chunk-walk.ts';
import { checkPacks } from '../../../../log/archive/restore/derived-check.ts';
import { planPartition } from '../../../../log/archive/restore/partition-plan.ts';
import { assertSameEntries, diskWith, entryAfter } from '../../../support/log-fixture.ts';
import { LIMITS, pack, packName, readerOf } from './packed-archive.ts';
import { at, chain, chunkName, listed, MODES, refused, Site, uniform } from './sample-archive.ts';

/** Three entries to a chunk. Every seventh has no transaction, and two share each timestamp. */
const ENTRIES = chain(Array.from({ length: 90 }, (_, number) => ({ count: number % 7 === 6 ? 0 : 2, afterMs: 10 * (number % 2) })));

async function packed(t: TestContext, key?: Uint8Array) {
  const site = await Site.open(t, { isDurable: true });
  const archive = await site.fill(ENTRIES, { size: 3, key });
  assert.deepEqual(await pack(archive), [10, 10, 10]);
  site.takeRequests();
  site.otherReads.length = 0;
  return { site, archive };
}

for (const [mode, key] of MODES) {
  test(`${mode}: reads by index, offset and time use packs, and one chunk of each to confirm it`, async (t) => {
    const { site, archive } = await packed(t, key);
    const { history, readAll, skipped } = readerOf(archive);
    assert.deepEqual(await readAll(90), ENTRIES);
    for (const { index, firstOffset, count } of ENTRIES)
      if (count > 0) assert.equal(await history.indexOfOffset(firstOffset + count - 1), index);
    assert.deepEqual([site.takeRequests(), skipped], [{ heads: 0, chunks: 3, lists: 0 }, []]);
    for (let time = 995; time < 1460; time += 5) {
      const expected = ENTRIES.find(({ timestamp }) => timestamp >= time);
      assert.deepEqual(await history.firstEntryAt({ time, to: 90 }), expected);
    }
  });

  test(`${mode}: an entry of an open pack takes one request`, async (t) => {
    const { site, archive } = await packed(t, key);
    const { history } = readerOf(archive);
    await history.read({ from: 31, to: 31, bytesMax: 0 });
    site.otherReads.length = 0;
    assert.deepEqual(await history.read({ from: 50, to: 50, bytesMax: 0 }), [at(ENTRIES, 50)]);
    assert.deepEqual(site.otherReads, [packName(2)]);
    assert.deepEqual(history.recentBatchAt(at(ENTRIES, 48).firstOffset + 1), at(ENTRIES, 48));
  });

  test(`${mode}: a missing, corrupt or truncated pack is reported, and reads and restores use its chunks`, async (t) => {
    const { site, archive } = await packed(t, key);
    const intact = await site.read(packName(2));
    const faults = [
      () => site.remove(packName(2)),
      ...[9, 100, 4000, -300, -10].map((position) => () => site.flip(packName(2), position)),
      ...[0, 4000, intact.length - 1].map((length) => () => site.put(packName(2), intact.subarray(0, length))),
      async () => site.put(packName(2), await site.read(packName(1))),
    ];
    for (const fault of faults) {
      await fault();
      const { readAll, skipped } = readerOf(archive);
      assert.deepEqual(await readAll(90), ENTRIES);
      assert.match(skipped.join(), /00000002\.pack is damaged/);
      const notes: string[] = [];
      const walk = await ChunkWalk.open(archive, 1, (note) => notes.push(note));
      assert.deepEqual(await listed(walk.entriesAfter({ index: 4 })), ENTRIES.slice(4));
      assert.match(notes.join(), /reading chunks instead of a pack: .*00000002\.pack/);
      const { findings, warnings, packs, chunksRead } = await checkPartition(archive, 1, () => undefined);
      assert.deepEqual([findings, warnings.length, packs, chunksRead], [[], 1, 2, 14]);
      await site.put(packName(2), intact);
    }
  });
}

test('a sequential reader finds the next blocks loaded, also in the next pack and when it reads backward', async (t) => {
  const { site, archive } = await packed(t);
  for (const [indexes, requests] of [
    [[21, 25], { [packName(1)]: 3, [packName(2)]: 5 }],
    [[85, 81], { [packName(3)]: 7 }],
  ] as const) {
    const { history } = readerOf(archive);
    site.otherReads.length = 0;
    for (const index of indexes) await history.read({ from: index, to: index, bytesMax: 0 });
    const isLoaded = () =>
      Object.entries(requests).every(([name, count]) => site.otherReads.filter((read) => read === name).length > count);
    for (let turns = 0; !isLoaded(); turns++) {
      assert.ok(turns < 1000, site.otherReads.join());
      await site.read(packName(1));
    }
  }
});

test('a pack of another history with the same cluster id is not used', async (t) => {
  const { site, archive } = await packed(t);
  for (const size of [3, 2]) {
    const other = await Site.open(t);
    await pack(await other.fill(chain(uniform(90, { bytes: 30 })), { size }));
    await site.put(packName(1), await other.read(packName(1)));
    const { readAll, skipped } = readerOf(archive);
    assert.deepEqual(await readAll(90), ENTRIES);
    assert.match(skipped.join(), /does not match the chain digest of the chunks/);
  }
});

test('packs stay usable if a repair divides the chunks beneath them differently', async (t) => {
  const { site, archive } = await packed(t);
  await archive.partition(1).replaceChunk(10, ENTRIES.slice(27, 28));
  await archive.partition(1).replaceChunk(11, ENTRIES.slice(28, 33));
  const { readAll, skipped } = readerOf(archive);
  assert.deepEqual([await readAll(90), skipped], [ENTRIES, []]);
  assert.ok(site.takeRequests().chunks <= 4);
});

test('a read that must prove the chunks ignores packs', async (t) => {
  const { site, archive } = await packed(t);
  await site.flip(chunkName(5), -100);
  const { history } = readerOf(archive);
  const range = { from: 14, to: 14, bytesMax: 0 };
  assert.deepEqual(await history.read(range), [at(ENTRIES, 14)]);
  await assert.rejects(history.read({ ...range, ignoresPacks: true }), /0005\.chunk is damaged/);
});

test('packs do not hide chunks of another history', async (t) => {
  const site = await Site.open(t);
  const archive = await site.fill(ENTRIES, { size: 3 });
  const fork = chain(uniform(90, { bytes: 30 }));
  for (const number of [11, 12]) await archive.partition(1).replaceChunk(number, fork.slice(3 * number - 3, 3 * number));
  assert.deepEqual(await pack(archive), [10, 1, 10, 7]);
  await assert.rejects(readerOf(archive).readAll(90), /does not continue/);
});

test('a verification and a restore report chunks that are lost at the end, and accept fewer that a repair has uploaded', async (t) => {
  const { site, archive } = await packed(t);
  for (let number = 25; number <= 30; number++) await site.remove(chunkName(number));
  const check = async () => (await checkPartition(archive, 1, () => undefined)).findings.map(({ what }) => what).join();
  assert.match(await check(), /0025\.chunk is missing: a pack has later entries/);
  const options = { damaged: new Set<string>(), onNote: () => undefined };
  await refused(planPartition(archive, 1, { ...options, point: undefined }), 'DAMAGED', /a pack has later entries/);
  assert.equal(
    (await planPartition(archive, 1, { ...options, point: { kind: 'offset', last: at(ENTRIES, 72).firstOffset + 1 } })).kind,
    'planned',
  );
  await refused(
    planPartition(archive, 1, { ...options, point: { kind: 'offset', last: at(ENTRIES, 80).firstOffset } }),
    'DAMAGED',
    /a pack has/,
  );
  const disk = await diskWith([]);
  await disk.makeDirectory('/staged');
  const [staged] = (await stageArchive(archive, { disk, path: '/staged', onProgress: () => undefined, onNote: () => undefined }))
    .partitions;
  assert.deepEqual([staged?.archivedIndex, staged?.committedIndex, staged?.lastReadable.digest], [72, 90, at(ENTRIES, 90).digest]);
  assert.match(staged?.damage ?? '', /a pack has later entries/);
  await archive.partition(1).createChunk(25, ENTRIES.slice(72));
  assert.equal(await check(), '');
  const more = chain(uniform(9), at(ENTRIES, 90));
  for (const [position, entry] of more.entries()) await archive.partition(1).createChunk(26 + position, [entry]);
  assert.deepEqual(await pack(archive), [9]);
});

test('packing starts after an accepted loss', async (t) => {
  const site = await Site.open(t);
  const archive = await site.fill(ENTRIES, { size: 3 });
  assert.deepEqual(await pack(archive, { lostThrough: at(ENTRIES, 61).firstOffset - 1 }), [10]);
  assert.ok(site.takeRequests().chunks < 20);
});

test('a short pack is written only once enough of its chunks have left the local log', async (t) => {
  const archive = await (await Site.open(t)).fill(ENTRIES.slice(0, 51), { size: 3 });
  assert.deepEqual(await pack(archive, { baseIndex: 0 }), [10]);
  assert.deepEqual(await pack(archive, { baseIndex: 35 }), []);
  assert.deepEqual(await pack(archive, { baseIndex: 36 }), [7]);
  assert.deepEqual(await pack(archive), []);
});

test('a pack with the maximum number of blocks ends inside a chunk, and the next one continues there', async (t) => {
  const archive = await (await Site.open(t)).fill(ENTRIES, { size: 3 });
  assert.deepEqual(await pack(archive, { limits: { ...LIMITS, chunksMax: 100, blockBytes: 1 } }), [22, 9]);
  assert.deepEqual(await readerOf(archive).readAll(90), ENTRIES);
});

test('the packer leaves out lost and corrupt chunks, and continues before a corrupt newest pack', async (t) => {
  const site = await Site.open(t);
  const archive = await site.fill(ENTRIES, { size: 3 });
  await site.remove(chunkName(5));
  await site.flip(chunkName(6), -100);
  assert.deepEqual(await pack(archive), [4, 10, 10, 4]);
  await site.flip(packName(4), 20);
  assert.deepEqual(await pack(archive), [4]);
  const { history } = readerOf(archive);
  assert.deepEqual(await history.read({ from: 90, to: 90, bytesMax: 0 }), [at(ENTRIES, 90)]);
  await assert.rejects(history.read({ from: 14, to: 14, bytesMax: 0 }), /has no chunk 5/);
});

test('racing packers write each pack once, and none writes into a location without the archive', async (t) => {
  const site = await Site.open(t, { isDurable: true });
  const archive = await site.fill(ENTRIES, { size: 3 });
  const identity = await site.read('archive.json');
  await site.remove('archive.json');
  await refused(pack(archive), 'DAMAGED', /archive\.json is missing/);
  await site.put('archive.json', identity);
  assert.deepEqual((await Promise.all([pack(archive), pack(archive), pack(archive)])).flat(), [10, 10, 10]);
  assert.deepEqual(await readerOf(archive).readAll(90), ENTRIES);
});

test('a reader uses packs that were deleted and written again with other boundaries', async (t) => {
  const { site, archive } = await packed(t);
  const { history, clock, readAll } = readerOf(archive);
  await history.read({ from: 31, to: 31, bytesMax: 0 });
  await rm(`${site.path}/partition-0001/packs`, { recursive: true });
  await pack(archive, { limits: { ...LIMITS, chunksMax: 6, blockEntries: 5 } });
  assert.deepEqual(await readAll(90), ENTRIES);
  clock.ms += 10_000;
  // This read starts the next listing.
  await readAll(90);
  site.takeRequests();
  assert.deepEqual(await readAll(90), ENTRIES);
  assert.ok(site.takeRequests().chunks <= 5);
});

test('a verification lists the chunks beneath packs, and reads them on request', async (t) => {
  const { site, archive } = await packed(t);
  const check = async (readsAllChunks: boolean) => {
    const { findings, chunks, chunksRead, packs } = await checkPartition(archive, 1, () => undefined, { readsAllChunks });
    return { damaged: findings.map(({ object }) => Number(/(\d+)\.chunk/.exec(object)?.[1])), chunks, chunksRead, packs };
  };
  assert.deepEqual(await check(false), { damaged: [], chunks: 30, chunksRead: 6, packs: 3 });
  await site.remove(chunkName(15));
  await site.flip(chunkName(25), -100);
  assert.deepEqual(await check(false), { damaged: [15], chunks: 30, chunksRead: 7, packs: 3 });
  assert.deepEqual(await check(true), { damaged: [15, 25], chunks: 30, chunksRead: 30, packs: 3 });
});

test('a verification lists each directory once, and finds the chunks that are missing at its ends', async (t) => {
  const site = await Site.open(t);
  const archive = await site.fill(chain(uniform(2_100)), { size: 1 });
  assert.deepEqual(await pack(archive, { limits: { ...PACK_LIMITS, chunksMax: 700 } }), [700, 700, 700]);
  const missing = [2, 699, 702, 999, 1_000, 1_999, 2_000, 2_099];
  for (const number of missing) await site.remove(chunkName(number));
  site.takeRequests();
  const { covered } = await checkPacks(archive.partition(1), { onBytes: () => undefined, onBlock: () => undefined });
  assert.equal(site.takeRequests().lists, 3);
  const uncovered = [...numbersIn({ from: 1, to: 2_100 })].filter(
    (number) => !covered.some(({ from, to }) => from <= number && number <= to),
  );
  assert.deepEqual(new Set(uncovered), new Set([...missing, 1, 700, 701, 1_400, 1_401, 2_100]));
});

for (const [mode, key] of MODES) {
  test(`${mode}: a verification reads several blocks with each request`, async (t) => {
    const site = await Site.open(t, { isDurable: true });
    const entries: Entry[] = [];
    // Random bytes do not compress.
    for (let count = 0; count < 10; count++)
      entries.push(entryAfter(entries.at(-1), { term: 1, payload: new Uint8Array(randomBytes(300_000)) }));
    const archive = await site.fill(entries, { size: 1, key });
    await pack(archive);
    site.otherReads.length = 0;
    const read: Entry[] = [];
    const onBlock = (block: EntryRun) => void read.push(entryAtIndex(block, block.last.index) as Entry);
    assert.deepEqual((await checkPacks(archive.partition(1), { onBytes: () => undefined, onBlock })).warnings, []);
    assertSameEntries(read, entries);
    assert.equal(site.otherReads.length, 1 + 3);
  });
}
