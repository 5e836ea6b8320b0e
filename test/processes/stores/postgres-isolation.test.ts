// Rows and checkpoint commit together in PostgreSQL, whatever a view's functions do, and builds never share tables.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, beforeEach, describe, test } from 'node:test';
import type { FollowState, View, ViewOptions } from '@ledgerline/client';
import { type PostgresStoreOptions, postgresStore } from '@ledgerline/client/postgres';
import { type Pool, type PoolClient, Query } from 'pg';
import { controlOf, statementsOf } from '#client-sdk/dist/src/stores/sql-statements.js';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { eachWithCluster, type SdkWorld } from '../../support/sdk-world.ts';
import { until } from '../../support/until.ts';
import { LONG_DEADLINE, reasonOf, stoppedBy, warningsOf } from '../../support/view-checks.ts';

type Options = Partial<ViewOptions<PoolClient>>;

const CREATE = 'CREATE TABLE balances (id int PRIMARY KEY, cents int); INSERT INTO balances VALUES (1, 0)';
const CREDIT = 'UPDATE balances SET cents = cents + 100';
const ignore = (): void => undefined;
const running =
  (text: string) =>
  async (...args: [...unknown[], PoolClient]): Promise<void> =>
    void (await (args.at(-1) as PoolClient).query(text));

const cleanups = new Cleanups();
let postgres: TestPostgres;
let pool: Pool;
let world: SdkWorld;
let views = 0;

/** Views that one test opens have the same name. */
function open(options: Options = {}, storeOptions: Partial<PostgresStoreOptions<Pool>> = {}): View<PoolClient> {
  const store = postgresStore({ pool, ...storeOptions });
  return world.ledger.view({ name: `view${views}`, store, clear: running(CREATE), apply: running(CREDIT), onState: ignore, ...options });
}

function balance(view: View<PoolClient>): Promise<number> {
  return view.read(async (db) => (await db.query('SELECT cents FROM balances')).rows[0].cents, LONG_DEADLINE);
}

/** Credits every transaction, and also calls `run` for the second. */
function atSecond(run: (db: PoolClient) => unknown): ViewOptions<PoolClient>['apply'] {
  return async ({ offset }, db) => {
    await db.query(CREDIT);
    if (offset === 2) await run(db);
  };
}

describe('a view in PostgreSQL', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
    pool = postgres.pool();
  });
  after(() => cleanups.run());
  eachWithCluster((next) => {
    world = next;
  });
  beforeEach(async () => {
    views++;
    await pool.query('DROP TABLE IF EXISTS public.balances');
    for (let count = 0; count < 3; count++) await world.ledger.submit({ type: 'credit', data: '100' });
  });

  describe('transaction control', transactionTests);
  describe('transaction control in a read', readTests);
  describe('failures of statements', failureTests);
  describe('tables outside the schema', externalTests);

  test('the schema of a renamed view can be dropped, and a rollback of the service builds it again', async () => {
    await using old = open();
    await balance(old);
    await old.close();
    await using renamed = open({ name: 'renamed' });
    await balance(renamed);
    await pool.query(`DROP SCHEMA view${views}_1 CASCADE`);
    await world.ledger.submit({ type: 'credit', data: '100' });
    await using rolledBack = open();
    assert.deepEqual([await balance(renamed), await balance(rolledBack)], [400, 400]);
  });

  test('the lexer and the server agree on which statements end a transaction', async () => {
    const texts = String.raw`COMMIT|end work|SELECT 1;abort|commit and chain|ROLLBACK AND CHAIN|/* a /* b */ c */ COMMIT|/* /* */ COMMIT */
      |SELECT ';COMMIT'|SELECT 'a'';COMMIT'|SELECT '\';COMMIT|SELECT E'\';COMMIT'|SELECT E'a''\';COMMIT'|SELECT E'\\';COMMIT
      |SELECT 1 AS ";COMMIT"|SELECT $$;COMMIT$$|SELECT $a$ $$;COMMIT $a$|SELECT 1 AS a$$;COMMIT|SELECT date'2026-01-01';END
      |SELECT (ARRAY[1])[1];COMMIT|SELECT 1 -- ;COMMIT|SELECT 1 --${'\r'};COMMIT|SELECT CASE WHEN true THEN 1 END|BEGIN
      |DO $$ BEGIN NULL; END $$|SAVEPOINT a; ROLLBACK WORK TO SAVEPOINT a|PREPARE transaction AS SELECT 1
      |CREATE FUNCTION pg_temp.a() RETURNS int BEGIN ATOMIC SELECT 1; SELECT CASE WHEN true THEN 1 END; END
      |CREATE FUNCTION pg_temp.b() RETURNS int BEGIN ATOMIC SELECT 1; END; END`.split('|');
    const client = await pool.connect();
    const id = async (): Promise<unknown> => (await client.query('SELECT txid_current() AS id')).rows[0].id;
    try {
      for (const text of texts) {
        await client.query('ROLLBACK; BEGIN');
        const first = await id();
        await client.query(text);
        const isEnd = statementsOf(text, 'postgres').some((statement) => controlOf(statement, 'postgres')?.kind === 'end');
        assert.equal(isEnd, first !== (await id()), text);
      }
    } finally {
      client.release(true);
    }
  });
});

function transactionTests(): void {
  const escapes: Record<string, (db: PoolClient) => unknown> = {
    'COMMIT among other statements': (db) => db.query(`COMMIT; BEGIN; ${CREDIT}`),
    'a ROLLBACK whose refusal is caught': (db) => db.query({ text: 'ROLLBACK' }).catch(ignore),
    'COMMIT with a callback': (db) => new Promise((resolve) => db.query('COMMIT', resolve)),
    'a rollback to the savepoint of another call': (db) => db.query('ROLLBACK TO earlier'),
    'the release of the connection': (db) => db.release(),
  };
  for (const [what, leave] of Object.entries(escapes)) {
    test(`stops at ${what} and commits nothing, even if it sets failures aside`, async () => {
      const apply: Options['apply'] = async (transaction, db) => {
        if (transaction.offset === 1) await db.query('SAVEPOINT earlier');
        await atSecond(leave)(transaction, db);
      };
      const states: FollowState[] = [];
      const broken = open({ apply, onFailure: 'dead-letter', onState: (state) => states.push(state) });
      await assert.rejects(balance(broken), stoppedBy(/offset 2/));
      await until(() => states.some((state) => state.kind === 'stopped' && reasonOf(state.error) === 'transaction-control'));
      await broken.close();
      await using corrected = open();
      assert.equal(await balance(corrected), 300);
    });
  }

  test('the server refuses a COMMIT that bypasses the guard', async () => {
    const store = postgresStore({ pool });
    const write = store.write('bypassed', async (db) => {
      await db.query(CREATE);
      await Object.getPrototypeOf(db).query.call(db, 'COMMIT');
    });
    await assert.rejects(write, /only_the_store_may_commit/);
    assert.deepEqual(await store.spaces('bypassed'), []);
  });

  test('includes the statements that a function started without awaiting them', async () => {
    const credit = async (db: PoolClient): Promise<void> => {
      const { rows } = await db.query('SELECT cents FROM balances');
      await db.query('UPDATE balances SET cents = $1', [rows[0].cents + 100]);
    };
    await using view = open({ apply: (_, db) => void credit(db) });
    assert.equal(await balance(view), 300);
  });

  test('stops when a statement arrives after the commit, and the next start rebuilds it', async () => {
    let kept: PoolClient | undefined;
    const states: string[] = [];
    const apply: Options['apply'] = (_, db) => {
      kept = db;
    };
    const broken = open({ apply, onState: ({ kind }) => states.push(kind) });
    await balance(broken);
    await assert.rejects(async () => kept?.query(CREDIT), { reason: 'late-statement' });
    // The rejection could crash the process, so the build is already discarded.
    const { rows } = await pool.query(`SELECT value FROM view${views}_1.ledgerline_records WHERE key = 'progress'`);
    assert.match(rows[0].value, /discarded/);
    await until(() => states.at(-1) === 'stopped');
    await assert.rejects(balance(broken), stoppedBy(/after the function had returned/));
    await broken.close();
    await using corrected = open();
    assert.equal(await balance(corrected), 300);
  });

  test('`rebuild()` corrects the rows if the discard of a build could not be stored', async (context) => {
    const warnings = warningsOf(context);
    let kept: PoolClient | undefined;
    const apply: Options['apply'] = (_, db) => {
      kept = db;
    };
    await using broken = open({ apply });
    await balance(broken);
    await pool.query(`ALTER TABLE view${views}_1.ledgerline_records ADD CHECK (value NOT LIKE '%discarded%')`);
    await assert.rejects(async () => kept?.query(CREDIT), { reason: 'late-statement' });
    await broken.close();
    await until(() => warnings.some((text) => text.includes('call rebuild()')));
    await using corrected = open();
    assert.equal(await balance(corrected), 0);
    await corrected.rebuild(LONG_DEADLINE);
    assert.equal(await balance(corrected), 300);
  });
}

function failureTests(): void {
  const raise = (state: string): string => `DO $$ BEGIN RAISE 'raised' USING ERRCODE = '${state}'; END $$`;
  const mistakes: Record<string, (db: PoolClient) => unknown> = {
    'a missing parameter': (db) => db.query('SELECT $1::int, $2::int', [1]),
    'a failure that the function catches': (db) => db.query('SELECT 1 / 0').catch(ignore),
    'a failure that the function does not await': (db) => void db.query('SELECT 1 / 0'),
    'a parameter that cannot be sent, in a statement that is not awaited': (db) => void db.query('SELECT $1::json', [{ cents: 1n }]),
    'a deferred constraint': (db) => db.query('CREATE TABLE twice (id int UNIQUE INITIALLY DEFERRED); INSERT INTO twice VALUES (1), (1)'),
    'a transaction made read-only': (db) => db.query('SET TRANSACTION READ ONLY'),
    "a network error of the function's own": () => {
      throw new Error('fetch failed', { cause: Object.assign(new Error('refused'), { code: 'ECONNREFUSED', syscall: 'connect' }) });
    },
  };
  for (const [what, mistake] of Object.entries(mistakes)) {
    test(`sets the transaction aside after ${what}`, async () => {
      await using view = open({ apply: atSecond(mistake), onFailure: 'dead-letter' });
      assert.equal(await balance(view), 200);
      assert.deepEqual(
        (await view.deadLetters()).map(({ offset }) => offset),
        [2],
      );
    });
  }

  const replace = (): never => assert.fail('replaced by the service');
  const accidents: Record<string, (db: PoolClient) => unknown> = {
    'a serialization failure': (db) => db.query(raise('40001')),
    'a deadlock that the function catches': (db) => db.query(raise('40P01')).catch(ignore),
    'a deadlock that the function replaces with its own error': (db) => db.query(raise('40P01')).catch(replace),
    'a lost connection that the function catches': (db) => db.query('SELECT pg_terminate_backend(pg_backend_pid())').catch(ignore),
    'a lost connection that the function replaces': (db) => db.query('SELECT pg_terminate_backend(pg_backend_pid())').catch(replace),
    'a failure that the function undoes with a savepoint': (db) =>
      db.query('SAVEPOINT a; SELECT 1 / 0').catch(() => db.query('ROLLBACK TO a')),
  };
  for (const [what, accident] of Object.entries(accidents)) {
    test(`applies the transaction once after ${what}`, async () => {
      let calls = 0;
      await using view = open({ apply: atSecond((db) => ++calls <= 3 && accident(db)), onFailure: 'dead-letter' });
      assert.equal(await balance(view), 300);
      assert.deepEqual(await view.deadLetters(), []);
    });
  }
}

function externalTests(): void {
  const reset = running('UPDATE balances SET cents = 0');

  for (const [when, clear] of [['in clear', reset] as const, ['in apply', ignore] as const]) {
    test(`keeps running with one warning, and refuses a second build that changes them ${when}`, async (context) => {
      const warnings = warningsOf(context);
      await pool.query(CREATE);
      await using view = open({ clear });
      assert.equal(await balance(view), 300);
      await assert.rejects(view.rebuild(LONG_DEADLINE), stoppedBy(/a second build would share public\.balances/));
      await world.ledger.submit({ type: 'credit', data: '100' });
      assert.equal(await balance(view), 400);
      assert.equal(warnings.filter((warning) => /writes to public\.balances/.test(warning)).length, 1);
    });
  }

  test('may read and reference them, and write to those in sharedTables', async (context) => {
    const warnings = warningsOf(context);
    await pool.query('CREATE TABLE owners (id int PRIMARY KEY); INSERT INTO owners VALUES (1); CREATE TABLE audit (id int PRIMARY KEY)');
    const clear = running(`${CREATE}; ALTER TABLE balances ADD FOREIGN KEY (id) REFERENCES owners`);
    const apply = running(`${CREDIT}; SELECT FROM owners FOR SHARE; INSERT INTO audit VALUES (1) ON CONFLICT DO NOTHING`);
    await using view = open({ clear, apply }, { sharedTables: ['public.audit'] });
    await balance(view);
    await view.rebuild(LONG_DEADLINE);
    assert.deepEqual([await balance(view), warnings], [300, []]);
  });

  test("does not let clear drop the service's table of the same name", async () => {
    await pool.query(CREATE);
    await using view = open({ clear: running(`DROP TABLE IF EXISTS balances; ${CREATE}`) });
    await assert.rejects(balance(view), stoppedBy(/tried to drop public\.balances/));
    assert.equal((await pool.query('SELECT FROM public.balances')).rowCount, 1);
  });

  test('a changed search_path outlives neither the call nor the transaction', async () => {
    const single = postgres.pool({ max: 1 });
    await using view = open({ apply: running(`${CREDIT}; SET search_path = pg_catalog`) }, { pool: single });
    assert.equal(await balance(view), 300);
    assert.deepEqual((await single.query('SHOW search_path')).rows, [{ search_path: '"$user", public' }]);
  });

  test("stops if a changed search_path redirects a write to the service's table", async () => {
    await pool.query(CREATE);
    await using view = open({ apply: running(`SET search_path = public; ${CREDIT}`) });
    await assert.rejects(balance(view), stoppedBy(/changed search_path and wrote to public\.balances/));
    assert.deepEqual((await pool.query('SELECT cents FROM public.balances')).rows, [{ cents: 0 }]);
  });
}

function readTests(): void {
  const cents = async (db: PoolClient): Promise<number> => (await db.query('SELECT cents FROM balances')).rows[0].cents;

  test('the snapshot and the search path outlast every statement that would end them', async () => {
    await pool.query(CREATE);
    await using view = open();
    const ends = [
      'commit',
      'END',
      'ROLLBACK',
      'abort',
      'COMMIT AND CHAIN',
      'SELECT 1; COMMIT; BEGIN',
      'BEGIN; SET LOCAL search_path = public; END',
    ];
    await view.read(async (db) => {
      await world.ledger.submit({ type: 'credit', data: '100' });
      assert.equal(await balance(view), 400);
      for (const text of ends) {
        await db.query(text);
        await db.query({ text, name: text });
        await new Promise((resolve) => db.query(text, resolve));
        assert.equal(await cents(db), 300, text);
      }
      await assert.rejects(db.query('START TRANSACTION; SELECT 1 / 0'), { code: '22012' });
      await db.query('ROLLBACK');
      assert.equal(await cents(db), 300);
    }, LONG_DEADLINE);
  });

  test('a read that leaves the view in another way fails', async () => {
    await pool.query(CREATE);
    await using view = open();
    const readAfter = (leave: (db: PoolClient) => Promise<unknown>) => view.read((db) => leave(db).then(() => cents(db)), LONG_DEADLINE);
    for (const text of ['COMMIT', 'COMMIT AND CHAIN'])
      await assert.rejects(
        readAfter((db) => once(db.query(new Query(text)), 'end')),
        { reason: 'transaction-control' },
      );
    for (const text of ['SET search_path = public', 'RESET ALL'])
      await assert.rejects(readAfter(running(text)), { reason: 'external-table' });
    assert.equal(await readAfter(running("SELECT set_config('app.tenant', 'a', true) FROM public.balances")), 300);
  });

  test('statements that are sent as one text read the view or fail', async () => {
    await pool.query(CREATE);
    await using view = open();
    const select = 'SELECT cents FROM balances';
    const read = (text: string) =>
      view.read(async (db) => [await db.query({ text, rowMode: 'array' })].flat().map(({ rows }) => rows.flat()), LONG_DEADLINE);
    for (const last of ['COMMIT', 'ROLLBACK', "SET search_path = ''"])
      await assert.rejects(read(`BEGIN; SET LOCAL search_path = public; ${select}; ${last}`), { reason: 'external-table' }, last);
    assert.deepEqual(await read(`COMMIT; ${select}`), [[], [300]]);
    assert.deepEqual(await read(`BEGIN; SELECT set_config('app.tenant', 'a', true); ${select}; COMMIT`), [[], ['a'], [300], []]);
  });

  test('a read fails if it left the view under a search path that it has since restored', async () => {
    await pool.query(CREATE);
    await using view = open();
    const readBetween = (first: string, last: string) =>
      view.read(async (db) => {
        await db.query(first);
        return cents(db).finally(() => db.query(last));
      }, LONG_DEADLINE);
    for (const last of ['COMMIT', 'ROLLBACK', 'ROLLBACK TO own', "SET search_path = ''"])
      await assert.rejects(readBetween('BEGIN; SAVEPOINT own; SET LOCAL search_path = public', last), { reason: 'external-table' }, last);
    assert.equal(await readBetween("BEGIN; SELECT set_config('app.tenant', 'a', true)", 'COMMIT'), 300);
  });
}
