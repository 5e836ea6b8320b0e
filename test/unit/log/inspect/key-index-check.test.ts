// `verify` accepts a compacted log with only thin snapshots if, and only if, the key index holds their keys.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { LOWEST_ID } from '../../../../consensus/ports/key-transfer.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { RunDirectory } from '../../../../log/keys/run-directory.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { NO_TRANSFER, readManifest, type TransferState, writeManifest } from '../../../../log/keys/run-manifest.ts';
import { chunksOf, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, runOptions, sortedById } from '../../../support/key-runs.ts';
import { damage, entriesAfter, ROOT } from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';
import { levelsOf, loadKeys, openLeveled } from '../keys/leveled-index.ts';
import { appendAll, directoryOf, snapshotAt, verify } from './directory.ts';

const RUNS = `${ROOT}/key-index/runs`;
const ENTRIES = entriesAfter(undefined, { term: 1, sizes: Array.from({ length: 30 }, () => 1000) });
const NEWEST = defined(ENTRIES[27], 'entry 28');
const NEEDED = NEWEST.firstOffset + NEWEST.count - 1;

/** Thin snapshots at entries 25 and 28. `complete` is the index of a complete one. */
function thinDirectory({ complete, isCompacted = true }: { complete?: number; isCompacted?: boolean } = {}): Promise<MemoryDisk> {
  return directoryOf(async (log, disk) => {
    await appendAll(log, ENTRIES);
    for (const entry of [ENTRIES[24], NEWEST]) await snapshotAt(disk, entry, 'thin');
    if (complete !== undefined) await snapshotAt(disk, ENTRIES[complete - 1]);
    if (isCompacted) await log.compact(25);
  });
}

async function withKeys(disk: MemoryDisk, offset: number): Promise<MemoryDisk> {
  await disk.makeDirectory(`${ROOT}/key-index`);
  const index = await RunKeyIndex.open(runOptions(disk, { path: RUNS }));
  await index.put(1, packKeys(hashedKeys(1, offset)), offset);
  await index.close();
  return disk;
}

async function runOf(disk: Disk): Promise<string> {
  return `${RUNS}/${(await disk.list(RUNS)).find((name) => name.endsWith('.run'))}`;
}

async function problems(disk: Disk): Promise<string> {
  return (await verify(disk)).findings.map(({ severity, code, what }) => `${severity} ${code}: ${what}`).join('\n');
}

test('the key index must reach the newest thin snapshot', async () => {
  assert.equal(await problems(await withKeys(await thinDirectory(), NEEDED)), '');
  const behind = await problems(await withKeys(await thinDirectory(), NEEDED - 1));
  assert.match(behind, new RegExp(`^damage KEY_INDEX: .* up to offset ${NEEDED}, but the key index ends at offset ${NEEDED - 1}$`));
});

test('a missing key index is damage, unless the node can rebuild it', async () => {
  assert.match(await problems(await thinDirectory()), /^damage KEY_INDEX: .* the key index is missing$/);
  assert.match(await problems(await thinDirectory({ complete: 2 })), /^damage KEY_INDEX: /);
  assert.equal(await problems(await thinDirectory({ complete: 25 })), '');
  assert.equal(await problems(await thinDirectory({ isCompacted: false })), '');
});

test('a corrupt manifest or block is damage, and so is a missing run', async () => {
  for (const [part, position] of [
    ['manifest', 16],
    ['block', 0],
  ] as const) {
    const disk = await withKeys(await thinDirectory(), NEEDED);
    damage(disk, part === 'manifest' ? `${RUNS}/0001.manifest` : await runOf(disk), (bytes) =>
      bytes.with(position, (bytes[position] ?? 0) ^ 1),
    );
    assert.match(await problems(disk), new RegExp(`^damage KEY_INDEX: .* a ${part} does not match its checksum .*$`));
  }
  const disk = await withKeys(await thinDirectory(), NEEDED);
  await disk.remove(await runOf(disk));
  assert.match(await problems(disk), /^damage KEY_INDEX: .* a run is missing .*$/);
});

test('a run that a running node replaces during the check is not damage', async () => {
  const disk = await withKeys(await thinDirectory(), NEEDED);
  const [run, open] = [await runOf(disk), disk.open.bind(disk)];
  disk.open = async (path, options) => {
    if (path !== run) return open(path, options);
    disk.open = open;
    const index = await RunKeyIndex.open(runOptions(disk, { path: RUNS }));
    await index.load(1, chunksOf(sortedById(hashedKeys(1, NEEDED))), NEEDED);
    await index.close();
    return open(path, options);
  };
  assert.equal(await problems(disk), '');
  assert.notEqual(await runOf(disk), run);
});

async function withLevels(keys = hashedKeys(1, NEEDED)): Promise<MemoryDisk> {
  const disk = await thinDirectory();
  await disk.makeDirectory(`${ROOT}/key-index`);
  const index = await openLeveled(disk, { path: RUNS, finalRunKeys: 8 });
  await loadKeys(index, keys);
  assert.deepEqual(levelsOf(index), [2]);
  await index.close();
  return disk;
}

test('the runs of a level are verified, and an intact run with other keys is damage', async () => {
  const [disk, other] = [await withLevels(), await withLevels(hashedKeys(1001, 1000 + NEEDED))];
  assert.equal(await problems(disk), '');
  const run = await runOf(disk);
  damage(disk, run, (bytes) => bytes.with(0, (bytes[0] ?? 0) ^ 1));
  assert.match(await problems(disk), /^damage KEY_INDEX: .* a block does not match its checksum .*$/);
  disk.plant(run, other.file(run).durable());
  assert.match(await problems(disk), /^damage KEY_INDEX: .* a filter does not match its checksum .*$/);
});

test('a corrupt summary that the node can derive again needs no action, and is not modified', async () => {
  for (const disk of [await withKeys(await thinDirectory(), NEEDED), await withLevels()]) {
    const run = await runOf(disk);
    damage(disk, run, (bytes) => bytes.with(4096, (bytes[4096] ?? 0) ^ 1));
    const { calls } = disk;
    const found = (await verify(disk)).findings.map(({ severity, file, next }) => [severity, file, next.split(':')[0]]);
    assert.deepEqual([found, disk.calls], [[['note', run, 'No action is needed']], calls]);
  }
});

async function withTransfer(offset: number, transfer: Partial<TransferState>): Promise<MemoryDisk> {
  const disk = await withKeys(await thinDirectory(), offset);
  const directory = new RunDirectory(runOptions(disk, { path: RUNS }));
  await writeManifest(directory, 1, { ...(await readManifest(directory, 1)), transfer: { ...NO_TRANSFER, ...transfer } });
  return disk;
}

test('a gap is a note, also if a crash has kept the node from recording it', async () => {
  const note = `note KEY_INDEX: the node has not finished fetching the keys of offsets ${NEEDED} to ${NEEDED}`;
  assert.equal(await problems(await withTransfer(NEEDED, { gaps: [{ after: NEEDED - 1, through: NEEDED, first: LOWEST_ID }] })), note);
  assert.equal(await problems(await withTransfer(NEEDED - 1, { expectedDigest: NEWEST.digest })), note);
  assert.match(await problems(await withTransfer(NEEDED - 1, { expectedDigest: new Uint8Array(32).fill(1) })), /^damage KEY_INDEX: /);
});

test('a downloaded thin snapshot that is ahead of the log needs no keys', async () => {
  const disk = await withKeys(await thinDirectory(), NEEDED);
  await snapshotAt(disk, entriesAfter(ENTRIES.at(-1), { term: 1, sizes: [1000] })[0], 'thin');
  assert.equal(await problems(disk), 'note SNAPSHOT: it is ahead of the log, which ends at 30');
});
