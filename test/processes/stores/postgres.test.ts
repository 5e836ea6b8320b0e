// The PostgreSQL store: the shared store suite, and behaviour that is specific to a database server.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { postgresStore } from '@ledgerline/client/postgres';
import type { Pool, PoolClient } from 'pg';
import type { Store } from '#client-sdk/dist/src/api/api-store.js';
import { storeSuite, tableOf } from '../../conformance/store-suite.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { checkKilledWriters } from './kill-writers.ts';
import { addNext, openTarget } from './writer.ts';

describe('PostgreSQL', { skip: needs('PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let postgres: TestPostgres;
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
    await postgres.pool().query('CREATE ROLE service LOGIN; GRANT CREATE ON DATABASE postgres TO service');
  });
  after(() => cleanups.run());

  const table = tableOf<PoolClient>({
    make: (db) => db.query('CREATE TABLE texts (key text PRIMARY KEY, value text)'),
    put: (db, key, value) => db.query('INSERT INTO texts VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = $2', [key, value]),
    all: async (db) => (await db.query({ text: 'SELECT key, value FROM texts ORDER BY key', rowMode: 'array' })).rows,
  });

  storeSuite('PostgreSQL', async () => {
    // This user has only the privileges that docs/views.md requires.
    const pools = [postgres.pool({ user: 'service' }), postgres.pool({ user: 'service' })] as const;
    const [store, other] = [postgresStore({ pool: pools[0] }), postgresStore({ pool: pools[1] })];
    const port = { store, other, table };
    const dispose = async (): Promise<void> => {
      for (const space of await store.spaces('')) await store.drop(space);
      for (const pool of pools) await pool.end();
    };
    return { port, reopen: async () => port, dispose };
  });

  /** A store with a single connection, so that a test can inspect the connection after its release. */
  function single(): { readonly pool: Pool; readonly store: Store<PoolClient> } {
    const pool = postgres.pool({ max: 1 });
    return { pool, store: postgresStore({ pool }) };
  }

  test("queries search the namespace before the service's tables, and the connection is released unchanged", async () => {
    const { pool, store } = single();
    await pool.query(`CREATE SCHEMA own; CREATE TABLE own.owners (name text); INSERT INTO own.owners VALUES ('of the service');
      CREATE TABLE own.balances (balance int); SET search_path = own`);
    await store.write('joined', async (db) => db.query('CREATE TABLE balances AS SELECT 500 AS balance'));
    const { rows } = await store.read('joined', async (db) => db.query('SELECT balance, name FROM balances, owners'));
    assert.deepEqual(rows, [{ balance: 500, name: 'of the service' }]);
    await assert.rejects(store.write('joined', async (db) => db.query('SELECT nothing')));
    await assert.rejects(store.read('joined', async (db) => db.query('SELECT nothing')));
    // Two queries return the same now() if they are in one transaction.
    const [first, second] = [await pool.query('SELECT now()::text'), await pool.query('SELECT now()::text')];
    assert.notDeepEqual(first.rows, second.rows);
    assert.deepEqual((await pool.query('SHOW search_path')).rows, [{ search_path: 'own' }]);
  });

  test('a write with a failed query is not committed, even if its function continues', async () => {
    const { store } = single();
    const write = store.write('caught', async (db, records) => {
      await records.set('a', '1');
      await db.query('SELECT nothing').catch(() => undefined);
    });
    await assert.rejects(write, { code: '25P02' });
    assert.deepEqual(await store.spaces('caught'), []);
  });

  test('a transaction that the service left open on a connection is rolled back, and does not affect the store', async () => {
    const { pool, store } = single();
    await store.write('abandoned', (_, records) => records.set('a', '0'));
    await pool.query('CREATE TABLE payments (id int)');
    const leftOpen = ['INSERT INTO payments VALUES (1)', 'INSERT INTO payments VALUES (1); SELECT nothing'];
    const calls = [
      () => store.write('abandoned', (_, records) => records.set('a', '1')),
      () => store.write('abandoned_too', async () => undefined),
      () => store.read('abandoned', (_, records) => records.get('a')),
      () => store.spaces('abandoned'),
      () => store.drop('abandoned_too'),
    ];
    for (const call of calls) {
      for (const isolation of ['READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE']) {
        for (const left of leftOpen) {
          const connection = await pool.connect();
          await connection.query(`BEGIN ISOLATION LEVEL ${isolation}; ${left}`).catch(() => undefined);
          connection.release();
          await call();
          await pool.query('ROLLBACK');
          assert.deepEqual((await pool.query('SELECT * FROM payments')).rows, []);
        }
      }
    }
  });

  test('a prepared statement works when the next build has different columns', async () => {
    const { store } = single();
    await store.write('shaped_1', async (db) => db.query('CREATE TABLE shaped AS SELECT 1 AS one'));
    await store.write('shaped_2', async (db) => db.query('CREATE TABLE shaped AS SELECT 1 AS one, 2 AS two'));
    const all = async (db: PoolClient) => (await db.query({ name: 'all', text: 'SELECT * FROM shaped' })).rows;
    assert.deepEqual(await store.read('shaped_1', all), [{ one: 1 }]);
    await assert.rejects(store.read('shaped_2', all), (error) => store.isTransient(error));
    assert.deepEqual(await store.read('shaped_2', all), [{ one: 1, two: 2 }]);
  });

  test('a writer that stalls during a write does not block the others', async () => {
    const [silent, other] = [single(), single()];
    await silent.store.write('silent', (_, records) => records.set('a', '1'));
    const write = silent.store.write('silent', async (db, records) => {
      await records.get('a');
      assert.deepEqual((await db.query('SHOW idle_in_transaction_session_timeout')).rows, [{ idle_in_transaction_session_timeout: '10s' }]);
      // Shortens the same timeout for the test.
      await db.query('SET LOCAL idle_in_transaction_session_timeout = 50');
      await other.store.write('silent', (_, records) => records.set('a', '2'));
      await records.set('a', '3');
    });
    await assert.rejects(write, (error) => silent.store.isTransient(error));
    assert.equal(await other.store.read('silent', (_, records) => records.get('a')), '2');
    assert.deepEqual((await silent.pool.query('SHOW idle_in_transaction_session_timeout')).rows, [
      { idle_in_transaction_session_timeout: '0' },
    ]);
  });

  test('a write whose function ends the transaction fails', async () => {
    const { store } = single();
    await assert.rejects(
      store.write('ended', async (db) => db.query('COMMIT')),
      { code: '25P01' },
    );
    await assert.rejects(
      store.write('ended', async (db) => db.query('ROLLBACK')),
      { code: '25P01' },
    );
  });

  test('a schema of the service is neither used nor dropped', async () => {
    const { pool, store } = single();
    await pool.query('CREATE SCHEMA billing; CREATE TABLE billing.invoices AS SELECT 1 AS number');
    await assert.rejects(
      store.write('billing', async () => undefined),
      /the schema billing was not created by Ledgerline/,
    );
    await store.drop('billing');
    assert.equal((await pool.query('SELECT * FROM billing.invoices')).rowCount, 1);
  });

  test('a space is kept while dropping it would delete a column or a table of the service', async () => {
    const { pool, store } = single();
    await store.write('typed_1', (db) =>
      db.query("CREATE TYPE kind AS ENUM ('a'); CREATE TABLE parent (kind kind); CREATE TABLE plain ()"),
    );
    for (const definition of ['(kinds typed_1.kind[])', '() INHERITS (typed_1.plain)']) {
      await pool.query(`CREATE TABLE dependent ${definition}`);
      await store.drop('typed_1');
      assert.deepEqual(await store.spaces('typed'), ['typed_1']);
      await pool.query('DROP TABLE dependent');
    }
    await store.drop('typed_1');
    assert.deepEqual(await store.spaces('typed'), []);
  });

  test('the unlogged tables of a view become logged, or the write fails', async () => {
    const { pool, store } = single();
    const clear = `CREATE UNLOGGED TABLE early (id int); CREATE UNLOGGED TABLE parent (id int PRIMARY KEY);
      CREATE UNLOGGED TABLE child (id int REFERENCES parent); ALTER TABLE early ADD FOREIGN KEY (id) REFERENCES parent`;
    await store.write('unlogged_1', async (db, _, scope) => scope?.call(() => db.query(clear), { isSetup: true }));
    assert.deepEqual((await pool.query("SELECT relname FROM pg_class WHERE relpersistence = 'u'")).rows, []);
    const cycle = `CREATE UNLOGGED TABLE one (id int PRIMARY KEY); CREATE UNLOGGED TABLE other (id int PRIMARY KEY REFERENCES one);
      ALTER TABLE one ADD FOREIGN KEY (id) REFERENCES other`;
    const write = store.write('unlogged_2', async (db, _, scope) => scope?.call(() => db.query(cycle), { isSetup: true }));
    await assert.rejects(write, (error: Error) => /Remove UNLOGGED/.test(error.message) && !store.isTransient(error));
  });

  test('making a large table logged may take longer than the timeout', async () => {
    const pool = postgres.pool();
    const clear = `CREATE FUNCTION slow(id int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT id FROM pg_sleep(1.1)';
      CREATE UNLOGGED TABLE large AS SELECT 1 AS id; CREATE INDEX ON large (slow(id))`;
    const store = postgresStore({ pool, timeoutMs: 1_000 });
    await store.write('large_1', async (db, _, scope) => scope?.call(() => db.query(clear), { isSetup: true }));
    assert.deepEqual((await pool.query("SELECT relpersistence FROM pg_class WHERE relname = 'large'")).rows, [{ relpersistence: 'p' }]);
  });

  test('a reader that waited for the namespace sees its latest contents', async () => {
    const { pool, store } = single();
    await store.write('waited', async (db) => db.query('CREATE TABLE texts AS SELECT 1 AS number'));
    const rival = await pool.connect();
    await rival.query('BEGIN; LOCK TABLE waited.ledgerline_records; TRUNCATE waited.texts; INSERT INTO waited.texts VALUES (2)');
    const other = postgresStore({ pool: postgres.pool() });
    const reading = other.read('waited', async (db) => (await db.query('SELECT number FROM texts')).rows);
    const waiting = `SELECT 1 FROM pg_locks WHERE NOT granted AND relation = 'waited.ledgerline_records'::regclass`;
    while ((await rival.query(waiting)).rowCount === 0);
    await rival.query('COMMIT');
    rival.release();
    assert.deepEqual(await reading, [{ number: 2 }]);
  });

  test('the process and the store survive a connection that breaks during a write', async () => {
    const { store } = single();
    const killer = postgres.pool();
    const write = store.write('broken', async (db, records) => {
      await records.set('a', '1');
      const { rows } = await db.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
      const broken = new Promise((resolve) => db.once('end', resolve));
      await killer.query('SELECT pg_terminate_backend($1)', [rows[0]?.pid]);
      await broken;
      await records.set('a', '2');
    });
    await assert.rejects(write, (error) => store.isTransient(error));
    assert.deepEqual(await store.spaces('broken'), []);
    await store.write('broken', async (_, records) => records.set('a', '3'));
  });

  test('killed writers leave no partial transaction and lose no commit', async () => {
    await checkKilledWriters({ host: postgres.address.host });
  });

  test('a server crash loses no commit, and the stores resume after the restart', async () => {
    const store = openTarget({ host: postgres.address.host });
    let committed = 0;
    let isBack = false;
    const writing = (async () => {
      for (let after = 0; after < 5; ) {
        try {
          committed = await addNext(store);
          if (isBack) after++;
        } catch (error) {
          if (!store.isTransient(error)) throw error;
          await new Promise((resolve) => setTimeout(resolve, 5));
        }
      }
    })();
    const first = committed;
    while (committed < first + 20) await new Promise((resolve) => setImmediate(resolve));
    await postgres.crash();
    await postgres.restart();
    isBack = true;
    await writing;
    const rows = await store.read(async (numbers) => numbers.all());
    assert.deepEqual(
      rows,
      Array.from({ length: committed }, (_, at) => at + 1),
    );
    await store.close();
  });
});
