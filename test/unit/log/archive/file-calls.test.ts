// The file system calls of file stores: their limit for the process, their number in a listing, and their errors.
import assert from 'node:assert/strict';
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { asArchiveError } from '../../../../log/archive/archive-errors.ts';
import { ArchiveError } from '../../../../log/archive/archive-types.ts';
import { FileCalls } from '../../../../log/archive/stores/file-calls.ts';
import { FileTypeCache, fileFailure } from '../../../../log/archive/stores/file-store.ts';
import { StoreError } from '../../../../log/archive/stores/object-store.ts';
import { openStore } from '../../../../log/archive/stores/open-store.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

function hungVolume(t: TestContext) {
  const finishers: ((result: string) => void)[] = [];
  t.after(() => {
    for (const finish of finishers) finish('at the end');
  });
  return { finishers, hang: (): Promise<string> => new Promise((resolve) => finishers.push(resolve)) };
}

test('hung calls time out, and never occupy more than two threads', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const calls = new FileCalls(1000);
  const discarded: string[] = [];
  const { hang, finishers } = hungVolume(t);
  const hung = [1, 2, 3].map(() => calls.run(hang, async (result) => discarded.push(result)));
  t.mock.timers.tick(1000);
  await Promise.all(hung.map((call) => assert.rejects(call, { code: 'ETIMEDOUT' })));
  const next = calls.run(async () => 'next');
  finishers[0]?.('late');
  assert.deepEqual([await next, finishers.length, discarded], ['next', 2, ['late']]);
});

test('all stores share two threads, and closing one aborts only its own calls', async (t) => {
  const { hang, finishers } = hungVolume(t);
  const [closed, other] = [new FileCalls(60_000), new FileCalls(60_000)];
  const aborted = [1, 2, 3].map(() => assert.rejects(closed.run(hang), /closed/));
  let hasStarted = false;
  const waiting = other.run(async () => {
    hasStarted = true;
  });
  closed.abort(new Error('closed'));
  await Promise.all(aborted);
  assert.equal(hasStarted, false);
  finishers[0]?.('late');
  await waiting;
  assert.deepEqual([hasStarted, finishers.length], [true, 2]);
});

test('a hung read-only store leaves a thread for uploads', async (t) => {
  const { hang, finishers } = hungVolume(t);
  const earlier = new FileCalls(60_000, { isReadOnly: true });
  const aborted = [1, 2].map(() => assert.rejects(earlier.run(hang), /closed/));
  assert.equal(await new FileCalls(5_000).run(async () => 'uploaded'), 'uploaded');
  assert.equal(finishers.length, 1);
  earlier.abort(new Error('closed'));
  await Promise.all(aborted);
});

/** A read-only store with the files `a`, `b` and `c`, and the directory `d`. */
async function smallStore(t: TestContext) {
  const root = await temporaryDirectory(t);
  const store = await openStore({ url: pathToFileURL(root).href }, { env: {}, isReadOnly: true });
  t.after(() => store.close());
  for (const name of ['a', 'b', 'c']) await writeFile(join(root, name), '');
  await mkdir(join(root, 'd'));
  return { root, store };
}

test('a listing occupies one thread, even if the volume reports no file types', async (t) => {
  const { store } = await smallStore(t);
  // Few file systems report DT_UNKNOWN, so it is injected below `node:fs`, whose fallback is the subject of the test.
  type Binding = Record<'readdir' | 'lstat', (...args: unknown[]) => Promise<unknown[]>>;
  const binding = (process as unknown as { binding(name: 'fs'): Binding }).binding('fs');
  const { readdir, lstat } = binding;
  t.mock.method(binding, 'readdir', async (...args: unknown[]) => {
    const result = await readdir(...args);
    const [names, types] = result;
    return Array.isArray(types) ? [names, types.map(() => 0)] : result;
  });
  const calls = { waiting: 0, waitingMax: 0 };
  t.mock.method(binding, 'lstat', async (...args: unknown[]) => {
    calls.waitingMax = Math.max(calls.waitingMax, ++calls.waiting);
    await setImmediate();
    calls.waiting--;
    return lstat(...args);
  });
  const listing = await store.list('').finally(() => t.mock.restoreAll());
  assert.deepEqual([listing, calls.waitingMax], [{ objects: ['a', 'b', 'c'], directories: ['d'] }, 1]);
});

test('a listing makes a call only for each name that the previous listing lacked', async (t) => {
  const { root, store } = await smallStore(t);
  await store.list('');
  await rm(join(root, 'a'));
  const run = t.mock.method(FileCalls.prototype, 'run');
  assert.deepEqual([await store.list(''), run.mock.callCount()], [{ objects: ['b', 'c'], directories: ['d'] }, 2]);
  await mkdir(join(root, 'a'));
  assert.deepEqual([await store.list(''), run.mock.callCount()], [{ objects: ['b', 'c'], directories: ['a', 'd'] }, 2 + 3]);
});

test('every listing follows symbolic links', async (t) => {
  const { root, store } = await smallStore(t);
  for (const target of ['a', 'd', 'missing']) await symlink(target, join(root, `to-${target}`));
  assert.deepEqual(await store.list(''), { objects: ['a', 'b', 'c', 'to-a'], directories: ['d', 'to-d'] });
  await rm(join(root, 'a'));
  assert.deepEqual(await store.list(''), { objects: ['b', 'c'], directories: ['d', 'to-d'] });
});

test('the cache of file types evicts the directories that were listed longest ago', () => {
  const cache = new FileTypeCache(4);
  const types = new Map([
    ['a', 'file'],
    ['b', 'directory'],
  ] as const);
  for (const directory of ['one', 'two', 'one', 'three']) cache.set(directory, types);
  assert.deepEqual(
    ['one', 'two', 'three'].map((directory) => cache.get(directory)),
    [types, undefined, types],
  );
});

test('a failure of a store has exactly one next step', () => {
  const parts = (failure: StoreError) => {
    const error = asArchiveError(failure);
    assert.ok(error instanceof ArchiveError);
    return [error.message, error.next];
  };
  const cause = Object.assign(new Error('Refused. It is read-only'), { code: 'EROFS' });
  assert.deepEqual(parts(fileFailure('create x', cause)), ['cannot create x: Refused. It is read-only', 'Mount the volume read-write.']);
  assert.match(parts(new StoreError('cannot read x: the store is closed')).join('|'), /is closed\|Check that the store is reachable/);
  assert.match(parts(new StoreError('cannot read St. Gallen: the store is closed')).join('|'), /St\. Gallen: the store is closed\|Check/);
});
