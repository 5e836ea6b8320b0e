// An archive on the file store: its creation, keys, listings, chunks and snapshots, and the fixtures of version 1.
import assert from 'node:assert/strict';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { createArchive, openArchive, readKeyFile } from '../../../../log/archive/archive.ts';
import { objectName, SNAPSHOTS } from '../../../../log/archive/numbered-objects.ts';
import { openStore } from '../../../../log/archive/stores/open-store.ts';
import { toHex } from '../../../../log/format/bytes.ts';
import { baseAt } from '../../../support/log-fixture.ts';
import {
  at,
  chain,
  chunkName,
  flipped,
  identityOf,
  inPieces,
  KEY,
  listed,
  MODES,
  refused,
  SECRET,
  Site,
  snapshotAt,
  uniform,
} from './sample-archive.ts';

const FIXTURES = new URL('../../../../../test/fixtures/archive-format-1/', import.meta.url);
const ENTRIES = chain([{ count: 0 }, ...uniform(3)]);
const OTHER = 'd2'.repeat(32);

for (const [mode, key] of MODES) {
  test(`${mode}: chunks and snapshots are created once and read back`, async (t) => {
    const site = await Site.open(t, { isDurable: true });
    const partition = (await createArchive(site.store, identityOf(), { key })).partition(1);
    const entries = chain(uniform(5, { bytes: 200_000 }));
    const { info, file } = await snapshotAt(at(entries, 5), 300_000);
    const content = { bytes: file.length, open: () => inPieces(file, 7001) };
    assert.deepEqual(
      [await partition.chunk(1), await partition.chunkHead(1), await partition.snapshotInfo(5)],
      [undefined, undefined, undefined],
    );
    await refused(listed(partition.snapshotBytes(info)), 'DAMAGED', /missing/);
    const created = await partition.createChunk(1, entries);
    assert.deepEqual(created, { isCreated: true, bytes: (await site.read(chunkName(1))).length });
    assert.equal((await partition.createChunk(1, entries.slice(0, 1))).isCreated, false);
    const head = await partition.chunkHead(1);
    assert.deepEqual(await partition.chunk(1), { ...head, entries, last: baseAt(at(entries, 5)), bytes: created.bytes });
    assert.deepEqual(await partition.createSnapshot(info, content), { isCreated: true });
    assert.deepEqual(await partition.createSnapshot(info, content), { isCreated: false });
    assert.deepEqual(await partition.snapshotInfo(5), info);
    assert.ok(Buffer.concat(await listed(partition.snapshotBytes(info))).equals(file));
    await refused(listed(partition.snapshotBytes({ ...info, stateKeys: 1 })), 'DAMAGED', /not the expected/);
    for (const name of [chunkName(1), objectName(SNAPSHOTS, { partition: 1, number: 5 }), 'archive.json']) {
      const stored = await site.read(name);
      assert.equal(stored.includes(SECRET), key === undefined && name !== 'archive.json');
      assert.ok(!stored.includes(Buffer.from(KEY)) && !stored.includes(toHex(KEY)));
    }
  });

  test(`${mode}: a corrupt snapshot file is not uploaded, and moved objects are refused`, async (t) => {
    const site = await Site.open(t);
    const archive = await site.fill(ENTRIES, { size: 2, key });
    const partition = archive.partition(1);
    const { info, file } = await snapshotAt(at(ENTRIES, 4));
    await refused(
      partition.createSnapshot(info, { bytes: file.length, open: () => inPieces(flipped(file, 170)) }),
      'DAMAGED',
      /not uploaded/,
    );
    assert.deepEqual(await listed(partition.snapshotIndexes()), []);
    await partition.createSnapshot(info, { bytes: file.length, open: () => inPieces(file) });
    await site.put(objectName(SNAPSHOTS, { partition: 1, number: 3 }), await site.read(objectName(SNAPSHOTS, { partition: 1, number: 4 })));
    await refused(partition.snapshotInfo(3), 'DAMAGED');
    await site.put(chunkName(1, 2), await site.read(chunkName(1)));
    await refused(archive.partition(2).chunkHead(1), 'DAMAGED', /partition-0002/);
    site.isDown = true;
    for (const call of [() => partition.chunk(1), () => partition.lastChunkNumber(), () => listed(partition.snapshotBytes(info))])
      await refused(call(), 'STORE', /down/);
  });

  test(`${mode}: the fixture of version 1 is readable`, async () => {
    const store = await openStore({ url: new URL(mode, FIXTURES).href }, { env: {}, isReadOnly: true });
    const archive = await openArchive(store, { key: key && (await readKeyFile(fileURLToPath(new URL('key.hex', FIXTURES)))) });
    assert.ok(archive !== undefined);
    assert.deepEqual([archive.identity.earlier[0]?.cluster, archive.isEncrypted], [OTHER, key !== undefined]);
    const partition = archive.partition(1);
    assert.equal(await partition.lastChunkNumber(), 1);
    assert.deepEqual((await partition.chunk(1))?.entries, chain([{ count: 0 }, { bytes: 4200 }, {}]));
    assert.deepEqual(await listed(partition.snapshotIndexes()), [3]);
    const info = await partition.snapshotInfo(3);
    assert.ok(info !== undefined);
    assert.ok(Buffer.concat(await listed(partition.snapshotBytes(info))).includes(SECRET));
  });
}

test('of two racing creators, one wins and the other is refused', async (t) => {
  const { store } = await Site.open(t, { isDurable: true });
  const results = await Promise.allSettled(
    [identityOf(), identityOf({ cluster: OTHER })].map((identity) => createArchive(store, identity)),
  );
  assert.deepEqual(results.map((result) => (result.status === 'fulfilled' ? 'won' : result.reason.code)).sort(), ['OTHER_HISTORY', 'won']);
});

test('a creator that finds the objects of a faster node of its cluster opens that archive', async (t) => {
  const site = await Site.open(t);
  const list = async (directory: string) => {
    if (directory === '') await site.fill(ENTRIES, { size: 2, key: KEY });
    return site.store.list(directory);
  };
  const archive = await createArchive({ ...site.store, list }, identityOf(), { key: KEY });
  assert.equal((await archive.partition(1).chunk(2))?.last.index, 4);
});

test('a location with other objects is refused, but hidden names and empty directories are ignored', async (t) => {
  for (const [name, code] of [
    ['notes.txt', 'OTHER_HISTORY'],
    ['My Files/a', 'OTHER_HISTORY'],
    [chunkName(1), 'DAMAGED'],
  ] as const) {
    const site = await Site.open(t);
    await site.put(name, 'x');
    await refused(createArchive(site.store, identityOf()), code);
    assert.ok(!(await readdir(site.path)).includes('archive.json'));
  }
  const site = await Site.open(t);
  for (const name of ['.probe', 'lost+found/1']) await site.put(name, 'x');
  await mkdir(join(site.path, 'partition-0001/log/0000'), { recursive: true });
  assert.equal(await openArchive(site.store), undefined);
  assert.deepEqual((await createArchive(site.store, identityOf())).identity, identityOf());
});

test('an archive has cluster format 2 until it is raised, and a later format is refused', async (t) => {
  const site = await Site.open(t);
  const archive = await createArchive(site.store, identityOf());
  await archive.raiseFormat(2);
  assert.deepEqual([await archive.clusterFormat(), (await site.store.list('')).objects], [2, ['archive.json']]);
  await Promise.all([archive.raiseFormat(3), archive.raiseFormat(3)]);
  assert.deepEqual([await archive.clusterFormat(), (await site.store.list('')).objects], [3, ['archive.json', 'cluster-format-3']]);
  for (const format of [4, 5, 6] as const) {
    await archive.raiseFormat(format);
    assert.equal(await archive.clusterFormat(), format);
  }
  await site.store.create('cluster-format-7', Uint8Array.of(0));
  await refused(archive.clusterFormat(), 'VERSION', /cluster format 7/);
});

test('checkIdentity detects a deleted, changed or replaced identity', async (t) => {
  const site = await Site.open(t);
  const archive = await site.fill([], { size: 1 });
  await archive.checkIdentity();
  for (const [identity, code] of [
    [{ partitions: 1 }, 'DAMAGED'],
    [{ cluster: OTHER }, 'OTHER_HISTORY'],
  ] as const) {
    await site.remove('archive.json');
    await refused(archive.checkIdentity(), 'DAMAGED', /missing/);
    await site.fill([], { size: 1, identity });
    await refused(archive.checkIdentity(), code);
  }
});

test('a wrong key, a missing key and an unexpected key are distinguished', async (t) => {
  const [plain, encrypted] = [await Site.open(t), await Site.open(t)];
  await plain.fill([], { size: 1 });
  await encrypted.fill([], { size: 1, key: KEY });
  await refused(openArchive(plain.store, { key: KEY }), 'KEY', /unencrypted/);
  await refused(openArchive(encrypted.store), 'KEY', /no key/);
  await refused(openArchive(encrypted.store, { key: new Uint8Array(32) }), 'KEY', /another key/);
});

test('listings cross directories, skip empty ones and foreign names, and stay short', async (t) => {
  const site = await Site.open(t);
  const partition = (await site.fill([], { size: 1 })).partition(1);
  assert.equal(await partition.lastChunkNumber(), 0);
  for (const number of [1, 998, 999, 1001, 157_000_000]) await site.put(chunkName(number), 'x');
  for (const number of [5, 99_999, 100_000, 3e11]) await site.put(objectName(SNAPSHOTS, { partition: 1, number }), 'x');
  site.takeRequests();
  assert.deepEqual([await partition.lastChunkNumber(), site.takeRequests().lists], [157_000_000, 3]);
  await mkdir(join(site.path, 'partition-0001/log/0158/000'), { recursive: true });
  for (const name of [
    '0157/000/0157000001.chunk.bak',
    '0157/000/0158000001.chunk',
    '0157/old copy/x',
    '9999/999/9999999999.chunk',
    'README',
  ])
    await site.put(`partition-0001/log/${name}`, 'x');
  assert.deepEqual([await partition.lastChunkNumber(), await partition.lastChunkNumber(156_999_999)], [157_000_000, 1001]);
  assert.deepEqual(await partition.missingChunks(997, 1002), [997, 1000, 1002]);
  assert.deepEqual([await partition.missingChunks(998, 999), await partition.missingChunks(1, 0)], [[], []]);
  assert.deepEqual(await listed(partition.snapshotIndexes()), [3e11, 100_000, 99_999, 5]);
  assert.deepEqual(await listed(partition.snapshotIndexes(99_999)), [99_999, 5]);
});

test('a key file is hexadecimal or base64, as any editor saves it', async (t) => {
  const site = await Site.open(t);
  const hex = toHex(KEY);
  const read = async (content: Uint8Array | string) => {
    await site.put('key', content);
    return readKeyFile(join(site.path, 'key'));
  };
  const utf16 = Buffer.from(`\ufeff${hex}\r\n`, 'utf16le');
  for (const content of [hex, `\ufeff${hex.toUpperCase()}\r\n`, `${Buffer.from(KEY).toString('base64')}\n`])
    assert.deepEqual(await read(content), KEY);
  for (const content of [utf16, Buffer.from(utf16).swap16()]) await refused(read(content), 'KEY', /save the file as UTF-8/);
  await refused(read(KEY), 'KEY', /key file/);
  for (const content of ['', hex.slice(1), `${hex}00`, hex.slice(0, 43), `${hex}\n${hex}`, hex + ' '.repeat(2000)])
    await refused(read(content), 'KEY', /^the key file \S+ must contain only a 32-byte key/);
  await refused(readKeyFile(join(site.path, 'absent')), 'KEY', /cannot read/);
});
