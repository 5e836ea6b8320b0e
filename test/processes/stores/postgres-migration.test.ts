// Runs docs/recipes/postgres-migration.md against PostgreSQL: with writers in flight, commits out of id order, a killed
// copier, and retries that span the cut-over.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, describe, type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import type { Pool, PoolClient } from 'pg';
import { copy, differences, finish, pay, prepare, stopWrites } from '../../../client-sdk/examples/recipes/postgres-migration.ts';
import { blockIn } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until } from '../../support/processes.ts';

const SCHEMA = blockIn('docs/recipes/postgres-migration.md', 'sql');
const RECIPE = new URL('../../../client-sdk/examples/recipes/postgres-migration.js', import.meta.url).href;
const LOCK_TIMEOUT = { code: '55P03' };
const REJECTED = /moving to Ledgerline/;
/** More than one batch. */
const HISTORY_ROWS = 1_200;
const DATES = ['2020-01-01', '2021-01-01', '2022-07-01', '2024-01-01', '2999-01-01'].map((date) => new Date(date));

const cleanups = new Cleanups();
let postgres: TestPostgres;
let databases = 0;

/** A new database with the accounts of the old ledger, and an empty new ledger. */
async function setUp(context: TestContext) {
  const database = `ledger${++databases}`;
  await postgres.pool().query(`CREATE DATABASE ${database}`);
  const pool = postgres.pool({ database });
  await pool.query(`${SCHEMA}
    INSERT INTO accounts VALUES ('bank', 'EUR/2', NULL, 'open'), ('alice', 'EUR/2', -500, 'open'), ('bob', 'EUR/2', 0, 'frozen'),
      ('former', 'EUR/2', 0, 'closed'), ('unused', 'JPY/0', 0, 'open')`);
  const testing = await memoryLedger();
  context.after(() => testing.close());
  const accounts = testing.ledger.accounts();
  return {
    database,
    pool,
    testing,
    accounts,
    /** An open transaction of the old service. */
    async begin(): Promise<PoolClient> {
      const client = await pool.connect();
      context.after(() => client.release(true));
      await client.query('BEGIN');
      return client;
    },
    async assertCopied(): Promise<void> {
      for (const date of DATES) assert.deepEqual(await differences(pool, accounts, date), [], date.toISOString());
      const copied: string[] = [];
      for await (const { tags } of accounts.transactions()) if (tags?.row !== undefined) copied.push(tags.row);
      const { rows } = await pool.query('SELECT id FROM transfers');
      assert.deepEqual(copied.sort(), rows.map(({ id }) => id).sort());
    },
  };
}

function deposit(db: Pool | PoolClient, key: string, to = 'alice') {
  return db.query("INSERT INTO transfers (key, debit, credit, amount) VALUES ($1, 'bank', $2, 100)", [key, to]);
}

/** Four years in which dates do not follow ids and balances violate today's limits, and a row just before a date. */
function insertHistory(pool: Pool) {
  return pool.query(`
    INSERT INTO transfers (key, debit, credit, amount, booked_at)
    SELECT 'old-' || n, names[1 + n % 4], names[1 + (n + 1 + n % 3) % 4], n * n, '2020-01-01Z'::timestamptz + n * 37 % 1461 * interval '1 day'
    FROM generate_series(1, ${HISTORY_ROWS}) AS n, (VALUES (ARRAY['bank', 'alice', 'bob', 'former'])) AS accounts (names);
    INSERT INTO transfers (key, debit, credit, amount, booked_at)
    VALUES ('large', 'bank', 'alice', 9007199254740993, '2020-12-31T23:59:59.999999Z')`);
}

describe('recipe: migrating from PostgreSQL', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  test('history, limits and statuses are copied while both ledgers take payments', async (context) => {
    const { pool, testing, accounts, assertCopied } = await setUp(context);
    await insertHistory(pool);
    await accounts.open(['new:a', 'new:b'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    let acknowledged = 0;
    const writer = async (name: string): Promise<never> => {
      for (let at = 0; ; at++) {
        await deposit(pool, `${name}-${at}`);
        acknowledged++;
        await accounts.transfer({ key: `new-${name}-${at}`, from: 'new:a', to: 'new:b', amount: 1n });
      }
    };
    const writers = Promise.all(['x', 'y'].map((name) => assert.rejects(writer(name), REJECTED)));
    const afterLockTimeouts = (step: typeof prepare): Promise<void> =>
      step(pool).catch((error) => (error.code === LOCK_TIMEOUT.code ? afterLockTimeouts(step) : Promise.reject(error)));
    await afterLockTimeouts(prepare);
    assert.equal((await differences(pool, accounts, new Date('2021-01-01'))).length, 4, 'nothing is copied yet');
    const copied = copy(pool, accounts);
    await until('the history is copied', async () => (await accounts.transaction('large')) !== undefined);
    await afterLockTimeouts(stopWrites);
    await Promise.all([writers, copied]);
    await finish(pool, testing.ledger);
    await assertCopied();
    assert.equal(Number((await pool.query('SELECT count(*) FROM transfers')).rows[0].count), HISTORY_ROWS + 1 + acknowledged);
    assert.deepEqual(
      (await accounts.get(['bank', 'alice', 'bob', 'former', 'unused'])).map((account) => `${account?.min} ${account?.status}`),
      ['null open', '-500 open', '0 frozen', '0 closed', '0 open'],
    );
  });

  test('no row is lost if it commits after a later one, or is in flight at the start or the cut-over', async (context) => {
    const { pool, testing, accounts, begin, assertCopied } = await setUp(context);
    const [first, slow, last, tooLate] = [await begin(), await begin(), await begin(), await begin()];
    await deposit(first, 'in flight at the start');
    await assert.rejects(prepare(pool), LOCK_TIMEOUT);
    await first.query('COMMIT');
    await prepare(pool);

    await deposit(slow, 'lower id');
    await deposit(last, 'in flight at the cut-over');
    await pool.query("INSERT INTO accounts VALUES ('carol', 'EUR/2', 0, 'open')");
    await deposit(pool, 'higher id', 'carol');
    await copy(pool, accounts);
    assert.equal((await accounts.transaction('higher id'))?.status, 'committed');
    await slow.query('COMMIT');
    const now = new Date('2999-01-01');
    assert.deepEqual((await differences(pool, accounts, now)).map(({ account }) => account).sort(), ['alice', 'bank']);
    await assert.rejects(pool.query('UPDATE transfers SET amount = 1'), REJECTED);

    await tooLate.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM transfers');
    await assert.rejects(stopWrites(pool), LOCK_TIMEOUT);
    await last.query('COMMIT');
    await stopWrites(pool);
    await assert.rejects(deposit(tooLate, 'began before the cut-over'), REJECTED);
    await finish(pool, testing.ledger);
    await assertCopied();
    assert.equal((await accounts.get('alice'))?.balance, 300n);
  });

  test('a copier that is killed between the commit and the dequeue doubles nothing', async (context) => {
    const { database, pool, testing, accounts, begin, assertCopied } = await setUp(context);
    for (const key of ['a', 'b', 'c']) await deposit(pool, key);
    await prepare(pool);
    const blocker = await begin();
    await blocker.query('SELECT FROM migration_queue FOR UPDATE');
    const program = `
      const [{ Ledgerline }, pg, { copy }] = await Promise.all(['@ledgerline/client', 'pg', '${RECIPE}'].map((name) => import(name)));
      const ledger = await Ledgerline.connect('${testing.url}');
      await copy(new pg.default.Pool(${JSON.stringify({ ...postgres.address, database })}), ledger.accounts());`;
    const copier = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: 'inherit' });
    context.after(() => copier.kill('SIGKILL'));
    const blocked = "FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE 'DELETE%'";
    await until('the copier dequeues', async () => (await pool.query(`SELECT ${blocked}`)).rowCount === 1);
    copier.kill('SIGKILL');
    await once(copier, 'exit');
    await pool.query(`SELECT pg_terminate_backend(pid, 10000) ${blocked}`);
    await blocker.query('ROLLBACK');
    assert.deepEqual([(await pool.query('SELECT FROM migration_queue')).rowCount, (await accounts.get('alice'))?.balance], [3, 300n]);

    await copy(pool, accounts);
    await prepare(pool);
    await copy(pool, accounts);
    await assertCopied();
  });

  test('a payment that is retried after the cut-over is paid once, and repeating a step undoes nothing', async (context) => {
    const { pool, testing, accounts } = await setUp(context);
    await deposit(pool, 'response lost');
    await prepare(pool);
    await stopWrites(pool);
    await finish(pool, testing.ledger);
    const payment = { key: 'response lost', from: 'bank', to: 'alice', amount: 100n };
    await pay(accounts, payment);
    await assert.rejects(pay(accounts, { ...payment, amount: 101n }), { code: 'KEY_REUSED' });
    await pay(accounts, { ...payment, key: 'new' });
    await assert.rejects(pay(accounts, { key: 'overdraft', from: 'alice', to: 'bank', amount: 701n }), { reason: 'INSUFFICIENT_FUNDS' });
    await accounts.update({ key: 'raise', id: 'alice', min: -900n });
    await stopWrites(pool);
    await finish(pool, testing.ledger);
    const alice = await accounts.get('alice');
    assert.deepEqual([alice?.balance, alice?.min], [200n, -900n]);
  });

  test('a row whose key looks like an absent value leaves the queue if an earlier run has copied it', async (context) => {
    const { pool, accounts, assertCopied } = await setUp(context);
    await deposit(pool, 'customer-null');
    await prepare(pool);
    await copy(pool, accounts);
    await pool.query('INSERT INTO migration_queue SELECT id FROM transfers');
    await copy(pool, accounts);
    assert.equal((await pool.query('SELECT id FROM migration_queue')).rowCount, 0);
    await assertCopied();
  });

  test('a row that is refused stays in the queue, and prevents the cut-over', async (context) => {
    const { pool, testing, accounts } = await setUp(context);
    await deposit(pool, 'k'.repeat(65));
    await deposit(pool, 'other asset', 'unused');
    await deposit(pool, 'valid');
    await prepare(pool);
    await assert.rejects(copy(pool, accounts), /row 1 is still in the queue/);
    await assert.rejects(finish(pool, testing.ledger), /row 1 is still in the queue/);
    assert.deepEqual((await pool.query('SELECT id FROM migration_queue ORDER BY id')).rows, [{ id: '1' }, { id: '2' }]);
    assert.equal((await accounts.get('alice'))?.balance, 100n);
  });
});
