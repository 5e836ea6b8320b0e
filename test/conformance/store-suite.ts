// The conformance suite for the SDK's `Store`, on any database.
import assert from 'node:assert/strict';
import { describe } from 'node:test';
import type { Records, Store } from '#client-sdk/dist/src/api/api-store.js';
import { type On, suiteOf } from './suite.ts';

/** Two service instances' handles to one store, and a string table as the service would query it. */
export interface StoreOfInstances {
  readonly store: Store<unknown>;
  readonly other: Store<unknown>;
  readonly table: TableOfTexts;
}

export interface TableOfTexts {
  /** Creates the table. */
  make(db: unknown): Promise<void>;
  put(db: unknown, key: string, value: string): Promise<void>;
  /** Sorted by key. */
  all(db: unknown): Promise<readonly (readonly [string, string])[]>;
}

/** Adapts the table of a store whose callbacks receive a `Db`. */
export function tableOf<Db>(table: {
  make(db: Db): unknown;
  put(db: Db, key: string, value: string): unknown;
  all(db: Db): unknown;
}): TableOfTexts {
  return {
    make: async (db) => void (await table.make(db as Db)),
    put: async (db, key, value) => void (await table.put(db as Db, key, value)),
    all: async (db) => (await table.all(db as Db)) as [string, string][],
  };
}

type StoreTest = On<StoreOfInstances>;

/** Registers the tests of one implementation. */
export const storeSuite = suiteOf<StoreOfInstances>('store', writeTests, recordTests, readTests, spaceTests);

/** Creates a space with one row, and a record with the same value. */
async function fill({ store, table }: StoreOfInstances, space: string, value: string): Promise<void> {
  await store.write(space, async (db, records) => {
    await table.make(db);
    await table.put(db, 'row', value);
    await records.set('record', value);
  });
}

/** Reads what `fill` wrote. */
async function found({ table }: StoreOfInstances, db: unknown, records: Records): Promise<unknown> {
  return [await table.all(db), await records.get('record')];
}

function filled(value: string): unknown {
  return [[['row', value]], value];
}

function writeTests(on: StoreTest): void {
  describe('writes', () => {
    on('tables and records are visible to all instances once a write has finished', async (port) => {
      await fill(port, 'a', '1');
      for (const store of [port.store, port.other])
        assert.deepEqual(await store.read('a', (db, records) => found(port, db, records)), filled('1'));
      await port.other.write('a', async (db, records) => {
        assert.deepEqual(await found(port, db, records), filled('1'));
        await port.table.put(db, 'row', '2');
        await records.set('record', '2');
        assert.deepEqual(await found(port, db, records), filled('2'));
      });
      assert.deepEqual(await port.store.read('a', (db, records) => found(port, db, records)), filled('2'));
    });

    on('a failed write changes nothing, and rejects with the error of its callback', async (port) => {
      const mistake = new Error('a mistake');
      const fail = (space: string) =>
        port.store.write(space, async (db, records) => {
          if (space === 'new') await port.table.make(db);
          await port.table.put(db, 'row', '2');
          await port.table.put(db, 'other row', '2');
          await records.set('record', '2');
          throw mistake;
        });
      await fill(port, 'a', '1');
      await assert.rejects(fail('a'), (error) => error === mistake);
      await assert.rejects(fail('new'), (error) => error === mistake);
      assert.equal(port.store.isTransient(mistake), false);
      assert.deepEqual(await port.other.read('a', (db, records) => found(port, db, records)), filled('1'));
      assert.deepEqual(await port.other.spaces(''), ['a']);
    });

    on('a write or read returns the result of its callback', async ({ store }) => {
      assert.equal(await store.write('a', async () => 4711), 4711);
      assert.equal(await store.read('a', async () => 'text'), 'text');
    });
  });
}

/** Increments a record, and retries on transient errors. */
async function increment(store: Store<unknown>, key: string): Promise<void> {
  for (;;) {
    try {
      return await store.write('a', async (_, records) => {
        const before = Number((await records.get(key)) ?? 0);
        await new Promise((resolve) => setImmediate(resolve));
        await records.set(key, String(before + 1));
      });
    } catch (error) {
      if (!store.isTransient(error)) throw error;
    }
  }
}

function recordTests(on: StoreTest): void {
  describe('records', () => {
    on('a record holds any string, and can be deleted', async ({ store }) => {
      const texts = ['', ' ', `'"\\%_$1;--`, '{"a":"\\u0000"}', 'Zürich 🏦\n', 'x'.repeat(100_000)];
      for (const text of texts) {
        await store.write('a', async (_, records) => {
          await records.set('text', text);
          await records.set(text.slice(0, 100), 'key');
        });
        const read = await store.read('a', async (_, records) => [await records.get('text'), await records.get(text.slice(0, 100))]);
        assert.deepEqual(read, [text, 'key']);
      }
      await store.write('a', async (_, records) => {
        await records.set('text', undefined);
        await records.set('never there', undefined);
        assert.equal(await records.get('text'), undefined);
      });
      assert.equal(await store.read('a', async (_, records) => records.get('text')), undefined);
    });

    on('list returns the records with a prefix, sorted by key', async ({ store }) => {
      await store.write('a', async (_, records) => {
        for (const key of ['b/2', 'a%', 'b/10', 'B/1', 'b', 'ab/', 'b/']) await records.set(key, `of ${key}`);
        assert.equal(await records.get('b/none'), undefined);
        await records.set('b/gone', 'text');
        await records.set('b/gone', undefined);
        assert.deepEqual([...(await records.list('b/')).keys()], ['b/', 'b/10', 'b/2']);
      });
      await store.read('a', async (_, records) => {
        assert.deepEqual(Object.fromEntries(await records.list('b/')), { 'b/': 'of b/', 'b/10': 'of b/10', 'b/2': 'of b/2' });
        assert.deepEqual([...(await records.list('%')).keys()], []);
        assert.deepEqual([...(await records.list('a%')).keys()], ['a%']);
        assert.deepEqual([...(await records.list('')).keys()], ['B/1', 'a%', 'ab/', 'b', 'b/', 'b/10', 'b/2']);
      });
    });

    on('concurrent increments of a record are serialized, even if it does not exist yet', async ({ store, other }) => {
      await Promise.all(Array.from({ length: 20 }, (_, at) => increment(at % 2 === 0 ? store : other, 'count')));
      await Promise.all(Array.from({ length: 20 }, (_, at) => increment(at % 2 === 0 ? store : other, `count ${at % 5}`)));
      const counts = await store.read('a', async (_, records) => [...(await records.list('count')).values()]);
      assert.deepEqual(counts, ['20', '4', '4', '4', '4', '4']);
    });
  });
}

function readTests(on: StoreTest): void {
  describe('reads', () => {
    on('a reader keeps its snapshot while others write and drop the space', async (port) => {
      await fill(port, 'a', '1');
      const after: Promise<void>[] = [];
      const before = await port.store.read('a', async (db, records) => {
        // The reader has not accessed the table before this write and this drop.
        await port.other.write('a', async (changed, changedRecords) => {
          await port.table.put(changed, 'row', '2');
          await changedRecords.set('record', '2');
        });
        after.push(port.other.drop('a'));
        // Give the store time to start the drop.
        await new Promise((resolve) => setTimeout(resolve, 20));
        return found(port, db, records);
      });
      assert.deepEqual(before, filled('1'));
      await Promise.all(after);
      await assert.rejects(
        port.store.read('a', async () => assert.fail('it was dropped')),
        /there is no space a/,
      );
    });

    on('while a space is dropped and recreated, readers see the whole old one, the whole new one, or none', async (port) => {
      await fill(port, 'a', '0');
      let isDone = false;
      const seen = new Set<string>();
      const reading = [port.store, port.other, port.store].map(async (store) => {
        while (!isDone) {
          const read = await store.read('a', (db, records) => found(port, db, records)).catch((error: Error) => error.message);
          seen.add(JSON.stringify(read));
        }
      });
      for (let round = 1; round <= 5; round++) {
        await port.other.drop('a');
        await fill(port, 'a', String(round));
      }
      isDone = true;
      await Promise.all(reading);
      const possible: unknown[] = ['there is no space a', ...Array.from({ length: 6 }, (_, round) => filled(String(round)))];
      for (const one of possible) seen.delete(JSON.stringify(one));
      assert.deepEqual([...seen], []);
    });

    on('a reader cannot write', async (port) => {
      await fill(port, 'a', '1');
      await assert.rejects(
        port.store.read('a', (db) => port.table.put(db, 'row', '2')),
        // The error must not be retryable.
        (error) => !port.store.isTransient(error),
      );
      await assert.rejects(port.store.read('a', (_, records) => records.set('record', '2')));
      assert.deepEqual(await port.store.read('a', (db, records) => found(port, db, records)), filled('1'));
      await fill(port, 'b', '1');
    });
  });
}

function spaceTests(on: StoreTest): void {
  describe('spaces', () => {
    on('each space has its own tables and records, until it is dropped', async (port) => {
      assert.deepEqual(await port.store.spaces(''), []);
      for (const space of ['view_1', 'view_2', 'viewer']) await fill(port, space, `of ${space}`);
      assert.deepEqual(await port.other.spaces('view_'), ['view_1', 'view_2']);
      assert.deepEqual(await port.other.read('view_1', (db, records) => found(port, db, records)), filled('of view_1'));
      await port.other.drop('view_1');
      await port.store.drop('view_1');
      assert.deepEqual(await port.store.spaces(''), ['view_2', 'viewer']);
      await fill(port, 'view_1', 'again');
      assert.deepEqual(await port.store.read('view_1', (db, records) => found(port, db, records)), filled('again'));
    });

    on('several instances can create a space concurrently', async ({ store, other }) => {
      const write = (one: Store<unknown>, key: string) => one.write('new', (_, records) => records.set(key, 'here'));
      await Promise.all([write(store, '1'), write(other, '2'), write(store, '3'), write(other, '4')]);
      assert.deepEqual([...(await store.read('new', (_, records) => records.list(''))).keys()], ['1', '2', '3', '4']);
    });

    on('a name consists of lowercase letters, digits and _', async ({ store }) => {
      const valid = ['0', '_', 'x'.repeat(63)];
      for (const name of valid) await store.write(name, async () => undefined);
      assert.deepEqual(await store.spaces(''), valid);
      for (const name of ['', 'A', 'ä', 'a b', 'a"b', "a'b", 'a.b', '../a', 'a\n', 'a\0', 'x'.repeat(64)]) {
        const refused = { name: 'TypeError', message: /invalid space name/ };
        await assert.rejects(async () => store.write(name, async () => undefined), refused);
        await assert.rejects(async () => store.read(name, async () => undefined), refused);
        await assert.rejects(async () => store.drop(name), refused);
      }
      assert.deepEqual(await store.spaces(''), valid);
    });
  });
}
