// The marker and the genesis of a paused restore and of a drill keep their format.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { isResumeKey, resumeKeyOf } from '#model/pause.js';
import { parseGenesis } from '../../../../consensus/ports/genesis.ts';
import { decodeIdentity } from '../../../../log/archive/identity-object.ts';
import { readManifest } from '../../../../log/backup/manifest.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { RESTORED_FROM_FILE, readOrigin } from '../../../../log/identity/backup-markers-file.ts';
import { clusterIdOf, readGenesis } from '../../../../log/identity/genesis-file.ts';

const FIXTURE = resolve('test/fixtures/paused-restore-2');

test('the files of a paused restore are read as paused', async () => {
  const { restoredFrom } = await readOrigin(nodeDisk(), FIXTURE, new Set([RESTORED_FROM_FILE]));
  assert.deepEqual(restoredFrom, { digest: 'a'.repeat(64), isComplete: true, isPaused: true });
  const text = await readGenesis(nodeDisk(), FIXTURE);
  assert.equal(parseGenesis(text, clusterIdOf).paused, true);
  for (const invalid of [text.replace('true', 'false'), text.replace(/"restoredFrom":"a+",/, '')])
    assert.throws(() => parseGenesis(invalid, clusterIdOf), /paused must be absent/);
});

test('the files of a drill are read as a paused drill', async () => {
  const fixture = resolve('test/fixtures/drill-3');
  const { restoredFrom } = await readOrigin(nodeDisk(), fixture, new Set([RESTORED_FROM_FILE]));
  assert.deepEqual(restoredFrom, { digest: 'a'.repeat(64), isComplete: true, isPaused: true, isDrill: true });
  const text = await readGenesis(nodeDisk(), fixture);
  assert.equal(parseGenesis(text, clusterIdOf).drill, true);
  for (const invalid of [text.replace('"drill":true', '"drill":false'), text.replace('"paused":true,', '')])
    assert.throws(() => parseGenesis(invalid, clusterIdOf), /drill must be absent/);
});

test('the manifest and the archive of a drill are read as those of a paused drill', async () => {
  const fixture = resolve('test/fixtures/drill-3');
  const identity = decodeIdentity(await readFile(`${fixture}/archive.json`), { key: undefined, url: fixture });
  for (const kind of [identity, await readManifest(nodeDisk(), fixture)]) assert.deepEqual([kind?.wasPaused, kind?.isDrill], [true, true]);
});

test('the resume key has half of the cluster id', () => {
  const key = resumeKeyOf('a'.repeat(32) + 'b'.repeat(32));
  assert.equal(key, `ledgerline:resume:${'a'.repeat(32)}`);
  for (const form of [key, Buffer.from(key), { named: key }]) assert.ok(isResumeKey(form));
  for (const other of [`${key}a`, key.slice(0, -1), key.toUpperCase(), { generated: Buffer.from(key) }]) assert.ok(!isResumeKey(other));
});
