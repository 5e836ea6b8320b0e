// Which archive locations keep a new cluster from bootstrapping.
import assert from 'node:assert/strict';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { BootstrapGuard } from '../../../../cmd/server/archive/bootstrap-guard.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

/** Guards the directory `archive`, after creating these files. A name that ends with a slash is a directory. */
async function guardWith(t: TestContext, names: readonly string[]) {
  const root = await temporaryDirectory(t);
  for (const name of names) {
    await mkdir(join(root, dirname(name)), { recursive: true });
    await (name.endsWith('/') ? mkdir(join(root, name)) : writeFile(join(root, name), 'unreadable'));
  }
  const path = join(root, 'archive');
  const guard = new BootstrapGuard({ url: pathToFileURL(path).href }, {});
  t.after(() => guard.close());
  const nextBlocker = async (): Promise<string | undefined> => {
    for (const before = guard.blocker(); guard.blocker() === before; ) await setImmediate();
    return guard.blocker();
  };
  assert.match(guard.blocker() ?? '', /^is checking/);
  return { path, nextBlocker };
}

test('empty directories and unrelated files do not block', async (t) => {
  for (const names of [['archive/'], ['archive/partition-0001/chunks/', 'archive/notes.txt', 'archive/other/archive.json']])
    assert.equal(await (await guardWith(t, names)).nextBlocker(), undefined);
});

test('archive.json or an object of a partition blocks, even if it cannot be decoded', async (t) => {
  for (const name of ['archive/archive.json', 'archive/partition-0002/chunks/1.chunk'])
    assert.match(
      (await (await guardWith(t, [name])).nextBlocker()) ?? '',
      /holds the history.*ledgerline restore file:.*new, empty ledger/,
    );
});

test('an unusable location blocks until it works, and is checked again after that', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { path, nextBlocker } = await guardWith(t, ['archive']);
  assert.match((await nextBlocker()) ?? '', /until it can read.*ledgerline restore file:.*ENOTDIR/);
  // The file keeps its inode, which the directory could otherwise reuse.
  await rename(path, `${path}.old`);
  await mkdir(path);
  t.mock.timers.tick(2_000);
  assert.equal(await nextBlocker(), undefined);
  await writeFile(join(path, 'archive.json'), '');
  t.mock.timers.tick(2_000);
  assert.match((await nextBlocker()) ?? '', /holds the history/);
  await rm(path, { recursive: true });
  t.mock.timers.tick(2_000);
  assert.match((await nextBlocker()) ?? '', /does not exist/);
});

test('a missing directory blocks until it exists, and is not created', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { path, nextBlocker } = await guardWith(t, []);
  assert.match((await nextBlocker()) ?? '', /does not exist.*the volume is mounted/);
  await mkdir(path);
  t.mock.timers.tick(2_000);
  assert.equal(await nextBlocker(), undefined);
});
