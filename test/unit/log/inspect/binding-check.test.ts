// `verify` reports a key index or a state that was derived from another history, even if the node could rebuild it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Binding } from '../../../../consensus/ports/binding.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { clusterIdOf } from '../../../../log/identity/genesis-file.ts';
import { verifyDirectory } from '../../../../log/inspect/verify.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, runOptions } from '../../../support/key-runs.ts';
import { damage, entriesAfter, entryAfter, ROOT } from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';
import { submission } from '../../../support/submissions.ts';
import { levelsOf, loadKeys, openLeveled } from '../keys/leveled-index.ts';
import { appendAll, directoryOf, GENESIS, verify } from './directory.ts';

const RUNS = `${ROOT}/key-index/runs`;
const ENTRIES = entriesAfter(undefined, { term: 1, sizes: [100, 100, 100] });
const { index, digest, firstOffset, count } = defined(ENTRIES[1], 'entry 2');
const OWN: Binding = { cluster: clusterIdOf(GENESIS), index, digest, offset: firstOffset + count - 1 };
const OTHER_DIGEST = { ...OWN, digest: new Uint8Array(32) };

async function withKeys(binding: Binding): Promise<MemoryDisk> {
  const disk = await directoryOf(async (log) => void (await appendAll(log, ENTRIES)));
  await disk.makeDirectory(`${ROOT}/key-index`);
  const keys = await RunKeyIndex.open(runOptions(disk, { path: RUNS }));
  await keys.put(1, packKeys(hashedKeys(1, OWN.offset)), OWN.offset);
  await keys.bind(1, binding);
  assert.deepEqual(await keys.binding(1), binding);
  await keys.close();
  return disk;
}

async function problems(disk: MemoryDisk, state = OWN): Promise<string[]> {
  const found: string[] = [];
  for await (const { severity, code, what } of verifyDirectory(disk, ROOT, { states: new Map([[1, { ...state, binding: state }]]) }))
    found.push(`${severity} ${code}: ${what}`);
  return found;
}

test('stores that are bound to this log are sound', async () => {
  assert.deepEqual(await problems(await withKeys(OWN)), []);
});

for (const [binding, why] of [
  [OTHER_DIGEST, 'its chain digest at entry 2 differs from that of the log'],
  [{ ...OWN, cluster: 'f'.repeat(64), index: 99 }, `it was written in cluster ${'f'.repeat(64)}`],
] as const) {
  test(`a store is damage if ${why.slice(0, 30)}`, async () => {
    const expected = ['KEY_INDEX', 'STATE'].map((code) => `damage ${code}: it belongs to another history: ${why}`);
    assert.deepEqual(await problems(await withKeys(binding), binding), expected);
  });
}

test('a corrupt binding counts as missing', async () => {
  const disk = await withKeys(OWN);
  damage(disk, `${RUNS}/0001.binding`, (bytes) => bytes.with(20, (bytes[20] ?? 0) ^ 1));
  assert.deepEqual(await problems(disk), []);
});

test('without a binding, the keys in a level are compared with the log, even if a summary is corrupt', async () => {
  const [keys, entries] = [hashedKeys(1, 6), [] as Entry[]];
  for (const { id, record } of keys) {
    // The fixture derives a count of 1 from this length.
    const payload = encodeBatch([{ ...submission({ key: { kind: 'named', id }, bytes: new Uint8Array(1) }), content: record.content }]);
    entries.push(entryAfter(entries.at(-1), { term: 1, payload }));
  }
  const foreign = keys.map((key) => (key.record.offset === 4 ? { ...key, id: new Uint8Array(16) } : key));
  for (const [loaded, expected] of [
    [keys, []],
    [foreign, ['it belongs to another history: it lacks the key of offset 4']],
  ] as const) {
    const disk = await directoryOf(async (log) => void (await appendAll(log, entries)));
    await disk.makeDirectory(`${ROOT}/key-index`);
    const leveled = await openLeveled(disk, { path: RUNS, finalRunKeys: 2 });
    await loadKeys(leveled, loaded);
    await leveled.close();
    damage(disk, `${RUNS}/0001-0000000001.run`, (bytes) => bytes.fill(1, 4096));
    assert.deepEqual([levelsOf(leveled), (await verify(disk)).findings.map(({ what }) => what)], [[2], expected]);
  }
});
