// `default_transaction_read_only` fences a server or database against the store, but not a role or session.
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, test } from 'node:test';
import { type PostgresPool, postgresStore } from '@ledgerline/client/postgres';
import type { Pool, PoolConfig } from 'pg';
import { DatabasePool } from '../../../cmd/feeds/database-pool.ts';
import { startPgBouncer, TestPostgres } from '../../support/postgres.ts';
import { Relay } from '../../support/postgres-relay.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until } from '../../support/processes.ts';

const SETTING = 'default_transaction_read_only';
const FENCES = ['SYSTEM', 'DATABASE app', 'ROLE ALL'];
const ROLES = ['ROLE service', 'ROLE service IN DATABASE app'];
const FENCED = { code: '25006', message: /is read-only: default_transaction_read_only is on/ };
const LONG_MS = 60_000;
const cleanups = new Cleanups();
let old: TestPostgres;
let next: TestPostgres;
let admin: Pool;

const poolOf = (options: PoolConfig = {}) => old.pool({ user: 'service', database: 'app', max: 1, ...options });
const storeOf = (pool: PostgresPool) => postgresStore({ pool, timeoutMs: LONG_MS });
const write = (pool: PostgresPool, value = 'any') => storeOf(pool).write('fence', (_, records) => records.set('key', value));
const read = (pool: PostgresPool) => storeOf(pool).read('fence', (_, records) => records.get('key'));

async function alter(target: string, value: string): Promise<void> {
  await admin.query(`ALTER ${target} SET ${SETTING} = ${value}`);
  if (target !== 'SYSTEM') return;
  const loadedAt = async () => (await admin.query('SELECT pg_conf_load_time()::text AS at')).rows[0].at;
  const previous = await loadedAt();
  await admin.query('SELECT pg_reload_conf()');
  await until('the configuration is reloaded', async () => (await loadedAt()) !== previous, LONG_MS);
  // The server accepts a connection only after it has signalled all sessions.
  await old.pool({ maxUses: 1 }).query('SELECT 1');
}

async function startServer(): Promise<TestPostgres> {
  const server = await TestPostgres.start(cleanups);
  const pool = server.pool();
  for (const statement of ['CREATE ROLE service LOGIN', 'CREATE DATABASE app OWNER service']) await pool.query(statement);
  return server;
}

describe('a read-only default in PostgreSQL', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    old = await startServer();
    next = await startServer();
    admin = old.pool({ options: `-c ${SETTING}=off` });
  });
  afterEach(async () => {
    for (const target of [...FENCES, ...ROLES]) await alter(target, 'DEFAULT');
  });
  after(() => cleanups.run());
  for (const target of FENCES) fenceTests(target);

  test('of a role, a session or another database is not a fence', async () => {
    await alter('DATABASE template1', 'on');
    await alter('SYSTEM', 'off');
    await write(poolOf({ options: `-c ${SETTING}=on` }));
    const session = poolOf();
    await session.query(`SET ${SETTING} = on`);
    await write(session);
    await assert.rejects(session.query('CREATE SCHEMA other'), { code: '25006' });
    for (const target of ROLES) {
      await alter(target, 'on');
      await write(poolOf());
    }
    await alter('DATABASE app', 'on');
    await assert.rejects(write(poolOf()), FENCED);
  });
});

function fenceTests(target: string): void {
  for (const isPooled of [false, true]) {
    const name = `ALTER ${target} stops the writes of open and new sessions until it is undone${isPooled ? ', behind PgBouncer' : ''}`;
    test(name, { skip: isPooled && needs('PgBouncer') }, async (context) => {
      const pool = poolOf(isPooled ? { host: await startPgBouncer(context, { ...old.address, user: 'service' }) } : {});
      const store = storeOf(pool);
      await write(pool, 'before');
      await alter(target, 'yes');
      await assert.rejects(write(pool), FENCED);
      await assert.rejects(store.drop('fence'), FENCED);
      await assert.rejects(
        store.write('created', async () => assert.fail()),
        (error) => store.isTransient(error),
      );
      assert.deepEqual([await read(pool), await store.spaces('')], ['before', ['fence']]);
      await alter(target, 'DEFAULT');
      await write(pool);
    });
  }

  test(`ALTER ${target} moves a store to the new server at its address, and a feed to its next host`, async (context) => {
    const relay = await Relay.start(context, old);
    const hosts = [old, next].map(({ address }) => encodeURIComponent(address.host));
    const feed = new DatabasePool(`postgres://service@${hosts}/app`, { timeoutMs: LONG_MS });
    context.after(() => feed.end());
    const pools = [poolOf({ host: relay.host }), feed];
    for (const pool of pools) await write(pool, 'old');
    await alter(target, 'on');
    relay.target = next;
    for (const pool of pools) {
      await assert.rejects(write(pool), FENCED);
      await write(pool, target);
    }
    assert.deepEqual([await read(poolOf()), await read(poolOf({ host: next.address.host }))], ['old', target]);
  });

  test(`ALTER ${target} exempts only a role or session that turns the setting off`, async () => {
    await alter(target, 'on');
    const session = poolOf();
    await session.query(`SET ${SETTING} = off`);
    await write(session);
    await session.query(`SET ${SETTING} = on`);
    await assert.rejects(write(session), FENCED);
    await alter('ROLE service', 'off');
    await write(poolOf());
  });
}
