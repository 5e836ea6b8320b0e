// LevelDB errors at run time become errors of the log layer (closed, damaged or full), with the location and the next
// step.

import assert from 'node:assert/strict';
import { cp, mkdir, mkdtemp, open, readdir, rm, symlink, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { openLevelKeyIndex } from '../../../../log/level/level-key-index.ts';
import { openLevelStateStore } from '../../../../log/level/level-state-store.ts';
import { bytesOf, pairOf } from '../../../conformance/state-store-suite.ts';
import { type NamedKey, packKeys } from '../../../support/key-rows.ts';
import { rejectsWith } from '../../../support/log-fixture.ts';
import { needs } from '../../../support/prerequisites.ts';

const KEY: NamedKey = { id: new Uint8Array(16).fill(9), record: { offset: 1, content: new Uint8Array(16), isVoid: false } };
const ALL = { from: new Uint8Array(0), to: undefined, limit: 10_000, bytesMax: 1_000_000 };

async function* none(): AsyncGenerator<never, void, undefined> {}

/** The first value of the iteration. */
async function firstOf(values: AsyncIterable<unknown>): Promise<unknown> {
  for await (const value of values) return value;
  return undefined;
}

describe('a LevelDB store', () => {
  let directory = '';
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'ledgerline-level-'));
  });
  after(() => rm(directory, { recursive: true }));

  // After a power cut, a store that has never held data must open without an operator.
  for (const [what, openStore] of [
    ['state', openLevelStateStore],
    ['key index', openLevelKeyIndex],
  ] as const) {
    test(`is recreated if a power cut interrupted its creation: ${what}`, async () => {
      const path = join(directory, `cut-${what}`);
      await mkdir(path);
      await writeFile(join(path, 'CURRENT'), 'MANIFEST-000001\n');
      for (const name of ['MANIFEST-000001', '000003.log', 'LOCK', 'LOG']) await writeFile(join(path, name), '');
      await (await openStore(path)).close();
      await (await openStore(path)).close();
    });

    test(`reports an error if its manifest is lost but its data is not: ${what}`, async () => {
      const path = join(directory, `lost-${what}`);
      await (await openStore(path)).close();
      const manifest = (await readdir(path)).find((name) => name.startsWith('MANIFEST'));
      await writeFile(join(path, manifest ?? assert.fail()), '');
      await rejectsWith(openStore(path), 'CORRUPT');
    });
  }

  // LevelDB memory-maps its tables, so an unreadable page would kill the node with SIGBUS, without a message.
  test('names the directory to remove, instead of mapping a table that is unreadable after a crash', { skip: needs('Linux') }, async () => {
    const path = `${directory}/unreadable`;
    const store = await openLevelStateStore(path);
    await store.apply(1, [pairOf('a', '1')], { index: 1, offset: 1 });
    const copy = `${directory}/unreadable-copy`;
    await cp(path, copy, { recursive: true });
    await store.close();
    // Reading the first byte of a process's own memory fails with EIO.
    await symlink('/proc/self/mem', join(copy, '000099.ldb'));
    const error = await rejectsWith(openLevelStateStore(copy), 'CORRUPT');
    assert.match(error.message, /000099\.ldb cannot be read.*Remove this directory/);
    await rejectsWith(openLevelStateStore(copy), 'CORRUPT');
    await rm(join(copy, '000099.ldb'));
    await (await openLevelStateStore(copy)).close();
  });

  test('deletes a free-space probe file that a crash left behind', async () => {
    const path = `${directory}/probed`;
    await mkdir(path);
    await writeFile(join(path, 'ledgerline-probe'), 'x');
    await (await openLevelStateStore(path)).close();
    assert.ok(!(await readdir(path)).includes('ledgerline-probe'));
  });

  test('reports a truncated table as damage, and names the directory to remove', async () => {
    const path = `${directory}/short`;
    const store = await openLevelStateStore(path);
    await store.apply(1, [pairOf('a', 'x'.repeat(10_000))], { index: 1, offset: 1 });
    await store.close();
    // Opening converts the LevelDB log into a table.
    await (await openLevelStateStore(path)).close();
    const table = (await readdir(path)).find((name) => name.endsWith('.ldb')) ?? assert.fail('there is a table');
    await truncate(join(path, table), 100);
    const error = await rejectsWith(openLevelStateStore(path), 'CORRUPT');
    assert.match(error.message, /Remove this directory/);
  });

  test('opens without reading all its tables after a clean shutdown', { skip: needs('Linux') }, async () => {
    const path = `${directory}/closed`;
    await (await openLevelStateStore(path)).close();
    await symlink('/proc/self/mem', join(path, '000099.ldb'));
    await (await openLevelStateStore(path)).close();
  });

  test('rejects all state store calls with IO once it is closed, and closing again does nothing', async () => {
    const path = `${directory}/closed-state`;
    const store = await openLevelStateStore(path);
    await store.apply(1, [pairOf('a', '1')], { index: 1, offset: 1 });
    const view = await store.view(1);
    await store.close();
    await store.close();
    for (const call of [
      () => store.apply(1, [pairOf('b', '1')], { index: 2, offset: 2 }),
      () => store.load(1, none(), { index: 2, offset: 2 }),
      () => store.view(1),
      () => view.getMany([bytesOf('a')]),
      () => view.range(ALL),
    ]) {
      const error = await rejectsWith(call(), 'IO');
      assert.equal(error.file, path);
      assert.match(error.message, /the state.*not open.*Check the disk/);
    }
    await view.close();
  });

  test('rejects all key index calls with IO once it is closed', async () => {
    const path = `${directory}/closed-keys`;
    const index = await openLevelKeyIndex(path);
    await index.put(1, packKeys([KEY]), 1);
    const view = await index.all(1);
    await index.close();
    for (const call of [
      () => index.put(1, packKeys([]), 2),
      () => index.load(1, none(), 2),
      () => index.getMany(1, [KEY.id]),
      () => index.all(1),
      () => firstOf(view),
    ]) {
      const error = await rejectsWith(call(), 'IO');
      assert.equal(error.file, path);
      assert.match(error.message, /the key index.*not open.*Check the disk/);
    }
    await view.close();
  });

  test('reports a table that is damaged while it is open as CORRUPT, and explains how to recover', async () => {
    const path = `${directory}/damaged`;
    const filling = await openLevelStateStore(path);
    const pairs = Array.from({ length: 9000 }, (_, at) => pairOf(`k${String(at).padStart(5, '0')}`, 'value'.repeat(1 + (at % 5))));
    await filling.apply(1, pairs, { index: 1, offset: 1 });
    await filling.close();
    // Opening converts the LevelDB log into a table.
    await (await openLevelStateStore(path)).close();
    const store = await openLevelStateStore(path);
    const table = (await readdir(path)).find((name) => name.endsWith('.ldb')) ?? assert.fail('Level made no table');
    const file = await open(join(path, table), 'r+');
    const { size } = await file.stat();
    // Damage the middle blocks, because LevelDB has both ends in memory.
    await file.write(new Uint8Array(size >> 1).fill(0xff), 0, size >> 1, size >> 2);
    await file.close();
    const view = await store.view(1);
    for (const call of [
      () => view.getMany([bytesOf('k04500')]),
      () => view.range(ALL),
      () => store.load(1, none(), { index: 2, offset: 2 }),
    ]) {
      const error = await rejectsWith(call(), 'CORRUPT');
      assert.equal(error.file, path);
      assert.match(error.message, /the state is damaged: LevelDB .*Remove this directory.*from the snapshot and the log/);
    }
    await view.close();
    await store.close();
  });
});
