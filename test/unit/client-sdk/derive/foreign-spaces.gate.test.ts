// A view uses and drops only its own builds, whatever else has a name of the same form.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import type { Store } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { sqliteStore } from '@ledgerline/client/sqlite';
import { Builds } from '#client-sdk/dist/src/derive/view/builds.js';
import { openerOf } from '#client-sdk/dist/src/stores/sqlite-library.js';
import { needs } from '../../../support/prerequisites.ts';
import { temporaryDirectory } from '../../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../../support/released.ts';
import { eachWithCluster, type SdkWorld } from '../../../support/sdk-world.ts';

const PROGRESS = '{"v":1,"cluster":"other","partitions":{}}';

async function create(store: Store<unknown>, spaces: Record<string, Record<string, string>>): Promise<void> {
  for (const [space, contents] of Object.entries(spaces))
    await store.write(space, (_, records) => Promise.all(Object.entries(contents).map(([key, value]) => records.set(key, value))));
}

async function sweep(store: Store<unknown>): Promise<readonly string[]> {
  await new Builds({ store, name: 'books', types: undefined }).sweep(new AbortController().signal);
  return store.spaces('books_');
}

describe('a view among foreign spaces', () => {
  let world: SdkWorld;
  eachWithCluster((next) => {
    world = next;
  });

  async function buildTwice(store: Store<unknown>): Promise<void> {
    await using view = world.ledger.view({ name: 'books', store, clear: () => {}, apply: () => {} });
    await view.read(() => {});
    await view.rebuild();
  }

  test('skips a mirror, a space of the service and a copy of a build, and leaves them unchanged', async () => {
    const store = memoryStore();
    const foreign = { books_1: { mirror: '{}' }, books_2: {}, books_2026: { progress: PROGRESS }, books_4: { progress: PROGRESS } };
    await create(store, foreign);
    await buildTwice(store);
    assert.deepEqual(await sweep(store), [...Object.keys(foreign), 'books_5']);
    for (const [space, contents] of Object.entries(foreign))
      assert.deepEqual(Object.fromEntries(await store.read(space, (_, records) => records.list(''))), contents);
  });

  test('drops the builds of an earlier release, but not what has taken one of their numbers', async () => {
    const store = memoryStore();
    const foreign = { books_0: { progress: PROGRESS }, books_1: { mirror: '{}', progress: PROGRESS }, books_2: { progress: '50%' } };
    const obsolete = { books_3: { progress: PROGRESS }, books_4: { failure: '{"v":1,"at":"","message":"no"}' } };
    await create(store, { ledgerline: { 'view/books': '{"v":1,"building":5,"last":5}' }, ...foreign, ...obsolete });
    assert.deepEqual(await sweep(store), Object.keys(foreign));
  });

  test('skips a mirror that appears after its number was chosen', async () => {
    const store = memoryStore();
    await create(store, { ledgerline: { 'view/books': '{"v":1,"building":1,"last":1}' }, books_1: { mirror: '{}' } });
    await buildTwice(store);
    assert.deepEqual(await sweep(store), ['books_1', 'books_3']);
    assert.deepEqual([...(await store.read('books_1', (_, records) => records.list('')))], [['mirror', '{}']]);
  });

  test('the last release reads and keeps a record with skipped numbers', { skip: needs('the release history') }, async () => {
    const store = memoryStore();
    await create(store, { books_1: {} });
    await buildTwice(store);
    await using released = await (await releasedVersion(LAST_RELEASE)).Ledgerline.connect(world.cluster.url);
    await using view = released.view({ name: 'books', store, clear: () => {}, apply: () => {} });
    await view.rebuild();
    const { serving, skipped } = (await new Builds({ store, name: 'books', types: undefined }).record()) ?? {};
    assert.deepEqual([serving, skipped], [4, [1]]);
  });

  test('continues its first build if only its record is lost', async () => {
    const store = memoryStore();
    await create(store, { books_1: { progress: PROGRESS } });
    await buildTwice(store);
    assert.deepEqual(await sweep(store), ['books_2']);
  });

  test('does not wait for a write of another view whose name starts with its own', { skip: needs('SQLite') }, async () => {
    using store = sqliteStore({ file: ':memory:' });
    await using _view = await store.write('books_summary_1', async () => {
      const view = world.ledger.view({ name: 'books', store, clear: () => {}, apply: () => {} });
      assert.equal(await view.read(() => 'served'), 'served');
      return view;
    });
  });

  test('changes no byte of a foreign file in SQLite', { skip: needs('SQLite') }, async (context) => {
    const directory = await temporaryDirectory(context);
    const [database, text] = [join(directory, 'views.books_1.db'), join(directory, 'views.books_3.db')];
    const own = (await openerOf())(database);
    own.exec('CREATE TABLE adjustments AS SELECT 1');
    own.close();
    writeFileSync(text, 'not a database\n'.repeat(100));
    const earlier = [readFileSync(database), readFileSync(text)];
    using store = sqliteStore({ file: join(directory, 'views.db') });
    await buildTwice(store);
    await store.drop('books_1');
    assert.deepEqual(await sweep(store), ['books_4']);
    assert.deepEqual([readFileSync(database), readFileSync(text)], earlier);
  });
});
