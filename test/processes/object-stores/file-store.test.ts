// The file store on a real file system: the contract, durability, other processes, and failures of the volume.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, promises, readlinkSync } from 'node:fs';
import { chmod, type FileHandle, link, mkdir, open, readdir, realpath, rename, stat, utimes, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join, relative } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { machineArchiveFindings } from '../../../cmd/cli/doctor/archive.ts';
import { loadConfig } from '../../../cmd/server/server-config.ts';
import { fileFailure } from '../../../log/archive/stores/file-store.ts';
import { checkStoreWrites } from '../../../log/archive/stores/open-store.ts';
import { assertHolds, bytesOf, openFor, streamed, testObjectStore } from '../../support/object-store-contract.ts';
import { needs } from '../../support/prerequisites.ts';
import { temporaryDirectory } from '../../support/processes.ts';

const LINUX_ONLY = { skip: needs('Linux', '/dev/full') };

async function newRoot(t: TestContext): Promise<{ root: string; url: string }> {
  const root = join(await realpath(await temporaryDirectory(t)), 'new', 'an archive 100%');
  return { root, url: pathToFileURL(root).href };
}

/** Runs `body` in another process, where `open()` opens the store, and returns its output. */
async function inProcess(url: string, body: string): Promise<string> {
  const module = pathToFileURL('build/log/archive/stores/open-store.js').href;
  const script = `import { checkStoreWrites, openStore } from '${module}';
    const open = () => openStore({ url: process.argv[1] }, { env: {}, isReadOnly: false }); ${body}`;
  return (await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script, url])).stdout;
}

testObjectStore('file', async (t) => ({ ...(await newRoot(t)), env: {} }));

test('directories and objects are private to their owner', async (t) => {
  const { root, url } = await newRoot(t);
  await (await openFor(t, { url })).create('a/one', bytesOf('1'));
  const modes = await Promise.all(['', 'a', 'a/one'].map(async (name) => (await stat(join(root, name))).mode & 0o777));
  assert.deepEqual(modes, [0o700, 0o700, 0o600]);
});

test('an object is synced before it is linked, and its directories before anyone relies on it', LINUX_ONLY, async (t) => {
  const { root, url } = await newRoot(t);
  const store = await openFor(t, { url });
  const handle = await open(root);
  await handle.close();
  const prototype = Object.getPrototypeOf(handle) as FileHandle;
  const { sync } = prototype;
  const synced: string[] = [];
  t.mock.method(prototype, 'sync', function (this: FileHandle) {
    const path = relative(root, readlinkSync(`/proc/self/fd/${this.fd}`)).replace(/^\.tmp\/.*/, 'temporary');
    synced.push(`/${path} ${existsSync(join(root, 'a/b/one')) ? 'after' : 'before'}`);
    return sync.call(this);
  });
  const parents = ['/a/b after', '/a after', '/ after'];
  await store.create('a/b/one', bytesOf('1'));
  assert.deepEqual(synced.splice(0), ['/temporary before', ...parents]);
  assert.equal(await store.create('a/b/one', bytesOf('1')), 'exists');
  assert.deepEqual(synced.splice(0), parents);
  await store.get('a/b/one', 1);
  assert.deepEqual(synced, []);
  // This is the state that a writer leaves if it is killed between the link and the fsync.
  await link(join(root, 'a/b/one'), join(root, '.tmp', 'left'));
  await store.get('a/b/one', 1);
  assert.deepEqual(synced, parents);
});

test('processes that share a directory create each object exactly once', async (t) => {
  const { url } = await newRoot(t);
  const body = `const store = await open();
    for (let n = 0; n < 30; n++) if ((await store.create(n + '/x', Buffer.from(n + ' ' + process.pid))) === 'created') console.log(n + ' ' + process.pid);`;
  const lines = (await Promise.all([1, 2, 3].map(() => inProcess(url, body)))).join('').trim().split('\n');
  assert.equal(lines.length, 30);
  const store = await openFor(t, { url });
  for (const line of lines) await assertHolds(store, `${line.split(' ')[0]}/x`, bytesOf(line));
});

test('stale temporary files are removed, and recent or foreign ones are kept', async (t) => {
  const { root, url } = await newRoot(t);
  const [stale, recent] = [`${randomUUID()}.part`, `${randomUUID()}.part`];
  await mkdir(join(root, '.tmp'), { recursive: true });
  for (const name of [stale, recent, 'foreign']) await writeFile(join(root, '.tmp', name), '');
  for (const name of [stale, 'foreign']) await utimes(join(root, '.tmp', name), 1, 1);
  const store = await openFor(t, { url });
  await store.create('one', bytesOf('1'));
  await assert.rejects(store.create('two', streamed(bytesOf('2'), new Error('failed'))));
  assert.deepEqual((await readdir(join(root, '.tmp'))).sort(), [recent, 'foreign'].sort());
});

test('an unmounted volume is an error until it returns, and is not recreated', async (t) => {
  const { root, url } = await newRoot(t);
  const store = await openFor(t, { url });
  await store.create('one', bytesOf('1'));
  const assertFails = async (message: RegExp): Promise<void> => {
    for (const call of [() => store.create('a/two', bytesOf('2')), () => store.get('one', 1), () => store.list('')])
      await assert.rejects(call, { name: 'StoreError', message });
  };
  await rename(root, `${root}.away`);
  await assertFails(/does not exist.*mounted/);
  await mkdir(root);
  await assertFails(/replaced by an empty one.*mounted/);
  await rename(`${root}.away`, root);
  await assertHolds(store, 'one', bytesOf('1'));
});

test('a read-only store does not create its directory', async (t) => {
  const { root, url } = await newRoot(t);
  const store = await openFor(t, { url }, { isReadOnly: true });
  await assert.rejects(store.get('one', 1), /does not exist/);
  assert.equal(existsSync(root), false);
});

test('a directory in place of an object does not count as the object', async (t) => {
  const store = await openFor(t, await newRoot(t));
  await store.create('a/one', bytesOf('1'));
  await assert.rejects(store.create('a', bytesOf('1')), { name: 'StoreError', message: /it is a directory.*move away/ });
});

test('missing permissions, a full volume and missing hard links are explained', LINUX_ONLY, async (t) => {
  const directory = await temporaryDirectory(t);
  await chmod(directory, 0o500);
  const body = 'if (process.getuid() === 0) process.setuid(65534); await open().catch((error) => console.log(error.message));';
  assert.match(await inProcess(`file://${directory}/archive`, body), /EACCES.*Give the user of this process access/);
  await chmod(directory, 0o700);
  const explain = (error: unknown): string => fileFailure('create x', error).message;
  assert.match(String(await writeFile('/dev/full', 'x').catch(explain)), /ENOSPC.*volume is full/);
  // Linking a directory fails with the same code as linking on a file system without hard links.
  assert.match(String(await link(directory, join(directory, 'link')).catch(explain)), /EPERM.*supports hard links/);
});

test('the check of a location leaves no file or directory, whether or not the location exists', async (t) => {
  const { root, url } = await newRoot(t);
  const tree = () => readdir(join(root, '..', '..'), { recursive: true });
  await assert.rejects(checkStoreWrites({ url }, {}), /does not exist/);
  assert.deepEqual(await tree(), []);
  const store = await openFor(t, { url });
  for (const name of ['before-the-first-object', 'after-it']) {
    const before = await tree();
    await checkStoreWrites({ url }, {});
    assert.deepEqual(await tree(), before);
    await store.create(name, bytesOf('1'));
  }
});

test('the check distinguishes a user without access from a volume that does not work', LINUX_ONLY, async (t) => {
  const directory = await temporaryDirectory(t);
  await chmod(directory, 0o555);
  const body = `if (process.getuid() === 0) process.setuid(65534);
    await checkStoreWrites({ url: process.argv[1] }, {}).catch((error) => console.log(error.constructor.name));`;
  assert.equal(await inProcess(`file://${directory}`, body), 'AccessDeniedError\n');
  await chmod(directory, 0o700);
});

test('doctor fails a volume whose hard links are missing or replace files, and leaves nothing', async (t) => {
  const [directory, volume] = [await temporaryDirectory(t), await temporaryDirectory(t)];
  const file = join(directory, 'node.yaml');
  const cluster = { initialMembers: [{ id: 'n1', client: '127.0.0.1:7401', peer: '127.0.0.1:7501' }] };
  const check = async (path: string): Promise<string> => {
    await writeFile(file, JSON.stringify({ node: { id: 'n1', data: 'data' }, cluster, archive: { url: pathToFileURL(path).href } }));
    const [finding] = await machineArchiveFindings({ config: await loadConfig(file, {}), env: {}, pid: undefined });
    assert.deepEqual(await readdir(volume), []);
    return `${finding?.result} ${finding?.message}`;
  };
  assert.match(await check(volume), /^OK/);
  assert.match(await check(join(volume, 'new')), /^FAIL .*does not exist/);
  const { mock } = t.mock.method(promises, 'link');
  syncBuiltinESMExports();
  t.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  for (const code of ['ENOTSUP', 'EPERM']) {
    mock.mockImplementation(() => Promise.reject(Object.assign(new Error(code), { code, syscall: 'link' })));
    assert.match(await check(volume), /^FAIL .*supports hard links/);
  }
  mock.mockImplementation((from, to) => promises.copyFile(from, to));
  assert.match(await check(volume), /^FAIL .*a link replaces an existing file/);
});
