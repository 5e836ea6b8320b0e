// `verify` accepts a compacted log with only thin snapshots if, and only if, the key index holds their keys.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { chunksOf, packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, runOptions, sortedById } from '../../../support/key-runs.ts';
import { damage, entriesAfter, ROOT } from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';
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

test('a corrupt manifest, block or filter is damage, and so is a missing run', async () => {
  for (const [part, position] of [
    ['manifest', 16],
    ['block', 0],
    ['filter', 4096],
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
