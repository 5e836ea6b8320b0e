// The two marks of the cluster format in a real data directory.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { type TestContext, test } from 'node:test';
import { NodeFormat } from '../../../../cmd/server/node-format.ts';
import type { ClusterFormat } from '../../../../consensus/ports/cluster-format.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { findBackup } from '../../../../log/backup/generations.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { writeFormatFile } from '../../../../log/identity/format-file.ts';
import { takeInventory } from '../../../../log/inspect/inventory.ts';
import { openLevelKeyIndex } from '../../../../log/level/level-key-index.ts';
import { INCARNATION } from '../../../support/log-fixture.ts';

/** Formats 1 to 3 stand for any that a version writes. */
async function open(path: string, options: { readonly oldestWritten?: ClusterFormat } = { oldestWritten: 1 }) {
  const directory = await openDataDirectory({ disk: nodeDisk(), path, nodeId: 'n1' as NodeId, newIncarnation: () => INCARNATION });
  const keyIndex = await openLevelKeyIndex(`${path}/key-index`);
  const events: string[] = [];
  const format = await NodeFormat.open({ directory, keyIndex }, (event) => void events.push(event), options.oldestWritten);
  const formats = () => [format.current, directory.format, keyIndex.format];
  return { format, events, formats, [Symbol.asyncDispose]: () => keyIndex.close() };
}

async function emptyDirectory(t: TestContext): Promise<string> {
  const path = await mkdtemp(`${tmpdir()}/ledgerline-format-`);
  t.after(() => rm(path, { recursive: true }));
  return path;
}

async function finalizedDirectory(t: TestContext): Promise<string> {
  const path = await emptyDirectory(t);
  await using node = await open(path);
  await node.format.raise(3, 'a test');
  return path;
}

test('concurrent calls raise the format once, and listeners see both marks', async (t) => {
  await using node = await open(await emptyDirectory(t));
  const seen: number[][] = [];
  node.format.onRaised(() => seen.push(node.formats()));
  const calls = [node.format.raise(3, 'one'), node.format.raise(3, 'two')];
  assert.equal(node.format.current, 1);
  await Promise.all(calls);
  await node.format.raise(3, 'three');
  assert.deepEqual([seen, node.events], [[[3, 3, 3]], ['format-raised']]);
});

test('overlapping calls raise the format to the highest one, and a lower one never decreases it', async (t) => {
  await using node = await open(await emptyDirectory(t));
  const seen: number[][] = [];
  node.format.onRaised(() => seen.push(node.formats()));
  await Promise.all(([2, 3, 2] as const).map((format) => node.format.raise(format, 'a test')));
  assert.deepEqual(
    [seen.map(String), node.formats()],
    [
      ['2,2,2', '3,3,3'],
      [3, 3, 3],
    ],
  );
});

test('a start keeps format 2, and completes a change to format 3 that a crash interrupted', async (t) => {
  const path = await emptyDirectory(t);
  for (const expected of [1, 2]) {
    await using node = await open(path);
    assert.deepEqual(node.formats(), [expected, expected, expected]);
    await node.format.raise(2, 'a test');
  }
  await writeFormatFile(nodeDisk(), path, 3);
  await using node = await open(path);
  assert.deepEqual(node.formats(), [3, 3, 3]);
});

test('a start raises both marks of an earlier release to format 5, and logs that once', async (t) => {
  const path = await finalizedDirectory(t);
  for (const events of [['format-raised'], []]) {
    await using node = await open(path, {});
    assert.deepEqual([node.formats(), node.events], [[5, 5, 5], events]);
  }
});

test('a failed write keeps format 1, is logged, and can be repeated', async (t) => {
  const path = await emptyDirectory(t);
  await using node = await open(path);
  await nodeDisk().makeDirectory(`${path}/manifest.json`);
  await assert.rejects(node.format.raise(3, 'one'), { code: 'IO' });
  assert.deepEqual(node.formats(), [1, 1, 1]);
  await rm(`${path}/manifest.json`, { recursive: true });
  await node.format.raise(3, 'two');
  assert.deepEqual(
    [node.formats(), node.events],
    [
      [3, 3, 3],
      ['format-not-raised', 'format-raised'],
    ],
  );
});

for (const mark of ['manifest.json', 'key-index']) {
  test(`a start restores the format if ${mark} is missing`, async (t) => {
    const path = await finalizedDirectory(t);
    await rm(`${path}/${mark}`, { recursive: true });
    await using node = await open(path);
    assert.deepEqual(node.formats(), [3, 3, 3]);
  });
}

test('the manifest of a data directory is not a finding, and does not make it a backup', async (t) => {
  const path = await finalizedDirectory(t);
  assert.deepEqual([(await takeInventory(nodeDisk(), path)).findings, await findBackup(nodeDisk(), path)], [[], undefined]);
});

test('a later format is refused by version, and a damaged manifest as damage', async (t) => {
  const path = await finalizedDirectory(t);
  const body = { format: 'ledgerline data directory', version: 7 };
  const checksum = createHash('sha256').update(JSON.stringify(body)).digest('hex');
  await writeFile(`${path}/manifest.json`, JSON.stringify({ ...body, checksum }));
  await assert.rejects(open(path), { code: 'VERSION' });
  await assert.rejects(takeInventory(nodeDisk(), path), { code: 'VERSION' });
  for (const damaged of [JSON.stringify({ ...body, version: 2, checksum }), '', 'null']) {
    await writeFile(`${path}/manifest.json`, damaged);
    await assert.rejects(open(path), { code: 'CORRUPT' });
    assert.deepEqual(
      (await takeInventory(nodeDisk(), path)).findings.map(({ severity }) => severity),
      ['damage'],
    );
  }
});
