// The file that names the archive from which a node was restored. It is read back exactly or rejected.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { ARCHIVE_SOURCE_FILE, type ArchiveSource, writeArchiveSource } from '../../../../log/identity/archive-source-file.ts';
import { takeInventory } from '../../../../log/inspect/inventory.ts';
import { damage, INCARNATION, ROOT, rejectsWith } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const FIXTURE = new URL('../../../../../test/fixtures/archive-source-1/archive-source', import.meta.url);
const FILE = `${ROOT}/${ARCHIVE_SOURCE_FILE}`;
const through = (index: number) => [{ index, term: 2, nextOffset: 41, digest: new Uint8Array(32).fill(index) }];
const SOURCE: ArchiveSource = {
  settings: { url: 's3://ledger/second', endpoint: 'http://127.0.0.1:8333', region: 'eu-west-1', pathStyle: true, credentials: 'static' },
  keyFile: '/etc/ledgerline/clé',
  earlier: [
    { url: 's3://ledger/second', cluster: 'b'.repeat(64), through: through(9), restoredOffsets: [52] },
    { url: 'file:///archive/first', cluster: 'a'.repeat(64), through: through(7), restoredOffsets: [40] },
  ],
};

async function sourceOf(disk: MemoryDisk): Promise<ArchiveSource | undefined> {
  return (await openDataDirectory({ disk, path: ROOT, nodeId: 'n1' as NodeId, newIncarnation: () => INCARNATION })).archiveSource;
}

async function directoryWith(source: ArchiveSource): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  assert.equal(await sourceOf(disk), undefined);
  await writeArchiveSource(disk, ROOT, source);
  return disk;
}

test('a data directory reports its archive source, with or without the optional settings', async () => {
  const withProxy = { ...SOURCE, settings: { ...SOURCE.settings, proxy: 'http://127.0.0.1:3128' } };
  for (const source of [SOURCE, withProxy, { settings: { url: 'file:///archive' }, earlier: SOURCE.earlier }]) {
    const disk = await directoryWith(source);
    assert.deepEqual(await sourceOf(disk), source);
    assert.deepEqual((await takeInventory(disk, ROOT)).findings, []);
  }
});

test('the archives of the cluster are recorded where the releases of its format tolerate them', async () => {
  const own = [
    {
      settings: { url: 's3://ledger/third', region: 'eu-west-1' },
      keyFile: '/etc/key',
      starts: [9, null],
      holes: { 1: { chunk: 40, index: 90 } },
    },
    { settings: { url: 'file:///archive/own' }, starts: [0, 0] },
  ];
  for (const [format, source, isAtTop] of [
    [1, undefined, false],
    [1, SOURCE, true],
    [2, undefined, true],
    [2, SOURCE, true],
  ] as const) {
    const disk = source === undefined ? new MemoryDisk() : await directoryWith(source);
    const open = () => openDataDirectory({ disk, path: ROOT, nodeId: 'n1' as NodeId, newIncarnation: () => INCARNATION });
    const directory = await open();
    await disk.makeDirectory(`${ROOT}/state`);
    if (format === 2) await directory.raiseFormat(2);
    await directory.saveOwnArchives(own);
    const { archiveSource, ownArchives } = await open();
    assert.deepEqual([archiveSource, ownArchives], [source, own]);
    const names = await disk.list(ROOT);
    assert.equal(names.includes(ARCHIVE_SOURCE_FILE), isAtTop, names.join());
    assert.deepEqual((await takeInventory(disk, ROOT)).findings, []);
  }
});

test('version 1 of the file is read', async () => {
  const disk = await directoryWith({ settings: { url: 'file:///archive' }, earlier: [] });
  const bytes = await readFile(FIXTURE);
  damage(disk, FILE, () => bytes);
  assert.deepEqual(await sourceOf(disk), SOURCE);
});

test('a damaged file, a later version and invalid values are rejected, and listed as findings', async () => {
  const signed = (version: number, text: string) => () =>
    Buffer.from(`ledgerline archive-source ${version} ${createHash('sha256').update(text).digest('hex')}\n${text}`);
  for (const [change, code] of [
    [(bytes: Uint8Array) => bytes.slice(0, -1), 'CORRUPT'],
    [(bytes: Uint8Array) => bytes.slice(1), 'CORRUPT'],
    [signed(2, '{}'), 'VERSION'],
    [signed(1, '{"settings":{},"earlier":[]}'), 'CORRUPT'],
    [signed(1, '{"settings":{"url":"s3://a","pathStyle":1},"earlier":[]}'), 'CORRUPT'],
    [signed(1, '{"settings":{"url":"s3://a","credentials":"other"},"earlier":[]}'), 'CORRUPT'],
  ] as const) {
    const disk = await directoryWith(SOURCE);
    damage(disk, FILE, change);
    await rejectsWith(sourceOf(disk), code);
    assert.deepEqual(
      (await takeInventory(disk, ROOT)).findings.map(({ file }) => file),
      [FILE],
    );
  }
});
