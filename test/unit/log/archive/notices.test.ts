// The notices of an archive: their order, their authentication, and their stored format.
import assert from 'node:assert/strict';
import { chown, cp, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Notices } from '../../../../log/archive/notices.ts';
import { openStore } from '../../../../log/archive/stores/open-store.ts';
import { needs } from '../../../support/prerequisites.ts';
import { emptyArchive } from './restore/saved-archive.ts';

const KEY = Buffer.alloc(32, 7);

async function noticesOf(context: TestContext, options: Parameters<typeof emptyArchive>[1] = {}) {
  const { directory, archive } = await emptyArchive(context, options);
  await writeFile(join(directory, 'key'), KEY.toString('hex'));
  const store = await openStore({ url: archive.url }, { env: {}, isReadOnly: false });
  const notices = (await Notices.open(store, [join(directory, 'key'), undefined])) ?? assert.fail('there is no archive');
  return { notices, path: (name = '') => join(directory, 'archive', name) };
}

test('concurrent changes all take effect, and a repeated one writes nothing', async (context) => {
  const { notices, path } = await noticesOf(context);
  await notices.update(() => ({ replacedBy: undefined }));
  assert.equal(await notices.read(), undefined);
  await Promise.all([{ movedTo: 'a' }, { replacedBy: 'b' }, { replacedBy: 'b' }].map((change) => notices.update(() => change)));
  assert.deepEqual(await notices.read(), { movedTo: 'a', replacedBy: 'b' });
  await notices.update(() => ({ replacedBy: undefined }));
  assert.deepEqual(await notices.read(), { movedTo: 'a', replacedBy: undefined });
  assert.equal((await readdir(path())).filter((name) => name.startsWith('notice-')).length, 3);
});

test('a notice is valid only with its own key, cluster, number and content', async (context) => {
  const texts: string[] = [];
  for (const options of [{ key: KEY }, {}, { key: KEY, clusterId: 'e'.repeat(64) }]) {
    const { notices, path } = await noticesOf(context, options);
    await notices.update(() => ({ replacedBy: 's3://next' }));
    texts.push(await readFile(path('notice-1.json'), 'utf8'));
  }
  const [valid = '', ...foreign] = texts;
  const { notices, path } = await noticesOf(context, { key: KEY });
  for (const text of [...foreign, valid.replace('next', 'text'), valid.slice(0, -2), '', 'null']) {
    await writeFile(path('notice-1.json'), text);
    await assert.rejects(notices.read(), { code: 'DAMAGED' }, text);
  }
  await writeFile(path('notice-1.json'), valid.replace('"version":1', '"version":2'));
  await assert.rejects(notices.read(), { code: 'VERSION' });
  await writeFile(path('notice-1.json'), valid);
  assert.equal((await notices.read())?.replacedBy, 's3://next');
  await writeFile(path('notice-2.json'), valid);
  await assert.rejects(notices.read(), { code: 'DAMAGED' });
});

test('a notice of format 1 stays readable', async (context) => {
  const { notices, path } = await noticesOf(context, { key: KEY, clusterId: 'e'.repeat(64) });
  await cp('test/fixtures/notice-format-1', path(), { recursive: true });
  assert.deepEqual(await notices.read(), { movedTo: 's3://acme/moved', replacedBy: 's3://acme/restored' });
});

test('the nodes can read a notice that root has written', { skip: needs('root') }, async (context) => {
  const { notices, path } = await noticesOf(context);
  await chown(path(), 4711, 4711);
  await notices.update(() => ({ replacedBy: 's3://next' }));
  assert.equal((await stat(path('notice-1.json'))).uid, 4711);
});
