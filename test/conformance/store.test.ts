// Tests the SDK's in-memory and SQLite stores, with whichever SQLite library this Node.js can load. The PostgreSQL
// store needs a server: see test/processes/stores.
import assert from 'node:assert/strict';
import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { compileFunction } from 'node:vm';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { type SqliteDatabase, type SqliteStatement, sqliteStore } from '@ledgerline/client/sqlite';
import { needs } from '../support/prerequisites.ts';
import { temporaryDirectory } from '../support/processes.ts';
import { storeSuite, tableOf } from './store-suite.ts';

storeSuite('memory', async () => {
  const store = memoryStore<string>();
  const table = tableOf<MemoryTable<string>>({
    make: () => undefined,
    put: (db, key, value) => db.set(key, value),
    all: (db) => [...db].sort(),
  });
  const port = { store, other: store, table };
  return { port, reopen: async () => port, dispose: async () => undefined };
});

describe('SQLite', { skip: needs('SQLite') }, () => {
  const table = tableOf<SqliteDatabase>({
    make: (db) => db.exec('CREATE TABLE texts (key TEXT PRIMARY KEY, value TEXT)'),
    put: (db, key, value) => db.prepare('INSERT OR REPLACE INTO texts VALUES (?, ?)').run(key, value),
    all: (db) => (db.prepare('SELECT key, value FROM texts ORDER BY key').all() as Record<string, string>[]).map(Object.values),
  });

  storeSuite('SQLite', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'ledgerline-sqlite-'));
    const open = () => sqliteStore({ file: join(directory, 'views.db') });
    const [store, other] = [open(), open()];
    const port = { store, other, table };
    const dispose = async (): Promise<void> => {
      store.close();
      other.close();
      await rm(directory, { recursive: true });
    };
    return { port, reopen: async () => port, dispose };
  });

  storeSuite('SQLite in memory', async () => {
    const store = sqliteStore({ file: ':memory:' });
    const port = { store, other: store, table };
    return { port, reopen: async () => port, dispose: async () => store.close() };
  });

  test('an in-memory store creates no files and shares nothing with the next one', async () => {
    for (const file of [':memory:', ':memory:', 'file::memory:?cache=shared', 'file:views?mode=memory']) {
      using store = sqliteStore({ file });
      assert.deepEqual(await store.spaces(''), []);
      await store.write('a', (db) => table.make(db));
      assert.deepEqual(
        readdirSync('.').filter((name) => name.includes(':')),
        [],
      );
    }
    assert.throws(() => sqliteStore({ file: undefined as never }), { code: 'INVALID' });
  });

  test('an empty file name is refused, unless it already has checkpoints', async (context) => {
    const original = process.cwd();
    process.chdir(await temporaryDirectory(context));
    try {
      assert.throws(() => sqliteStore({ file: '' }), { code: 'INVALID' });
      writeFileSync('.ledgerline', '');
      using store = sqliteStore({ file: '' });
      await store.write('a', (db) => table.make(db));
      assert.deepEqual([await store.spaces('a'), existsSync('.a')], [['a'], true]);
    } finally {
      process.chdir(original);
    }
  });

  test('only the owner can read the files of a new space', async (context) => {
    const directory = await temporaryDirectory(context);
    using store = sqliteStore({ file: join(directory, 'views.db') });
    await store.write('a', (db) => table.make(db));
    const modes = readdirSync(directory).map((name) => statSync(join(directory, name)).mode & 0o777);
    assert.deepEqual(modes, [0o600, 0o600, 0o600]);
  });

  test('safe integers are numbers and larger ones are exact bigints', async () => {
    using store = sqliteStore({ file: ':memory:' });
    const safe = Number.MAX_SAFE_INTEGER;
    const values = [-(2n ** 63n), -(2n ** 53n), -safe, 0, 1.5, safe, 2n ** 53n, 2n ** 53n + 1n, 2n ** 63n - 1n];
    const check = async (db: SqliteDatabase): Promise<void> => {
      const select = db.prepare('SELECT cents FROM amounts ORDER BY cents');
      const centsOf = (row: unknown): unknown => (row as { cents: unknown }).cents;
      assert.deepEqual(select.all().map(centsOf), values);
      assert.deepEqual(Array.from(select.iterate(), centsOf), values);
      assert.equal(centsOf(select.get()), values[0]);
    };
    await store.write('a', async (db) => {
      db.exec('CREATE TABLE amounts (id INTEGER PRIMARY KEY, cents INTEGER)');
      for (const value of values) db.prepare('INSERT INTO amounts (cents) VALUES (?)').run(value);
      await check(db);
      const inserted = db.prepare('INSERT INTO amounts VALUES (?, 0)').run(2n ** 53n + 1n);
      assert.deepEqual({ ...inserted }, { changes: 1, lastInsertRowid: 2n ** 53n + 1n });
      db.exec('DELETE FROM amounts WHERE id > 100');
    });
    await store.read('a', check);
  });

  test("a statement that asks for bigints through its library's own switch gets only bigints", async () => {
    using store = sqliteStore({ file: ':memory:' });
    await store.write('a', async (db) => {
      const select = db.prepare('SELECT 1 AS one') as SqliteStatement &
        Partial<Record<'safeIntegers' | 'setReadBigInts', (on: boolean) => void>>;
      (select.safeIntegers ?? select.setReadBigInts)?.call(select, true);
      assert.deepEqual({ ...(select.get() as object) }, { one: 1n });
    });
  });

  test('a statement after the end of a write throws if no view is there to report it', async () => {
    using store = sqliteStore({ file: ':memory:' });
    const db = await store.write('a', async (lent) => lent);
    assert.throws(() => db.exec('CREATE TABLE late (id)'), { name: 'IsolationError', reason: 'late-statement' });
  });

  test('a missing directory is a transient failure', async (context) => {
    const directory = join(await temporaryDirectory(context), 'unmounted');
    using store = sqliteStore({ file: join(directory, 'views.db') });
    const write = () => store.write('a', (db) => table.make(db));
    await assert.rejects(write(), (error) => store.isTransient(error));
    await assert.rejects(store.spaces(''), (error) => store.isTransient(error));
    await mkdir(directory);
    await write();
  });

  test('SQLite is found when a bundler has replaced the import of a computed name with a stub', async () => {
    const bundle = join(process.cwd(), 'client-sdk/dist/commonjs/src/stores/sqlite.js');
    const stub = (name: string): unknown => (name.includes('sqlite') ? assert.fail('not in the bundle') : createRequire(bundle)(name));
    const loaded = { exports: {} as { sqliteStore: typeof sqliteStore } };
    compileFunction(await readFile(bundle, 'utf8'), ['require', 'module'])(stub, loaded);
    using store = loaded.exports.sqliteStore({ file: ':memory:' });
    assert.equal(await store.write('a', async () => 'written'), 'written');
  });

  test('a space is a file next to the configured one, and its commits are synced', async (context) => {
    const directory = await temporaryDirectory(context);
    using store = sqliteStore({ file: join(directory, 'views') });
    for (const name of ['views', 'views.txt', 'views.A', 'view.a', 'views.b.db']) await writeFile(join(directory, name), '');
    const settings = await store.write('a', async (db) => [
      db.prepare('PRAGMA journal_mode').get(),
      db.prepare('PRAGMA synchronous').get(),
    ]);
    assert.deepEqual(
      settings.map((row) => ({ ...(row as object) })),
      [{ journal_mode: 'wal' }, { synchronous: 2 }],
    );
    assert.ok(existsSync(join(directory, 'views.a')));
    assert.deepEqual(await store.spaces(''), ['a']);
  });

  test('a space is dropped regardless of its content', async (context) => {
    using store = sqliteStore({ file: join(await temporaryDirectory(context), 'views.db') });
    const made = `CREATE TABLE owners (id INTEGER PRIMARY KEY AUTOINCREMENT);
      CREATE TABLE "odd ""name" (owner REFERENCES owners);
      CREATE VIEW owned AS SELECT * FROM owners;
      CREATE TRIGGER forbidden BEFORE DELETE ON owners BEGIN SELECT raise(ABORT, 'never'); END;
      CREATE VIRTUAL TABLE words USING fts5(word);
      INSERT INTO owners VALUES (1);
      INSERT INTO "odd ""name" VALUES (1)`;
    for (let round = 1; round <= 2; round++) {
      await store.write('a', async (db) => db.exec(made));
      await store.drop('a');
      assert.deepEqual(await store.spaces(''), []);
    }
  });

  test('a closed store rejects calls, and close is idempotent', async (context) => {
    const store = sqliteStore({ file: join(await temporaryDirectory(context), 'views.db') });
    await store.write('a', async () => store.close());
    store.close();
    await assert.rejects(
      store.read('a', async () => undefined),
      /the store was closed/,
    );
  });
});
