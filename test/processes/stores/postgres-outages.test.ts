// Views and consumers survive a failover, a silent connection, a paused instance and a change of login.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { finished } from 'node:stream/promises';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FollowState, Store, View, ViewOptions } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import type { Client, PoolClient } from 'pg';
import copyStreams from 'pg-copy-streams';
import { TestPostgres } from '../../support/postgres.ts';
import { Relay } from '../../support/postgres-relay.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until } from '../../support/processes.ts';
import { eachWithCluster, type SdkWorld } from '../../support/sdk-world.ts';
import { LONG_DEADLINE } from '../../support/view-checks.ts';

const ignore = (): void => undefined;
const cleanups = new Cleanups();
let postgres: TestPostgres;
let world: SdkWorld;

function open(name: string, store: Store<PoolClient>, options: Partial<ViewOptions<PoolClient>> = {}): View<PoolClient> {
  return world.ledger.view({
    ...{ name, store, onState: ignore },
    clear: async (db) => void (await db.query('CREATE TABLE seen (id serial, at int)')),
    apply: async ({ offset }, db) => void (await db.query('INSERT INTO seen (at) VALUES ($1)', [offset])),
    ...options,
  });
}

async function submitAndRead(view: View<PoolClient>): Promise<number[]> {
  await world.ledger.submit({ type: 'pay', data: '1' });
  return view.read(async (db) => (await db.query('SELECT at FROM seen ORDER BY at')).rows.map(({ at }) => at), LONG_DEADLINE);
}

describe('PostgreSQL outages', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());
  eachWithCluster((next) => {
    world = next;
  });
  describe('failures', failureTests);
  describe('planned stops', plannedStopTests);
  describe('time-outs', timeoutTests);
  describe('logins', loginTests);
});

function plannedStopTests(): void {
  test('a view writes nothing to a fenced server, and continues on its copy', async (context) => {
    const old = await TestPostgres.start(cleanups);
    const [relay, admin] = [await Relay.start(context, old), old.pool()];
    let isFenced = false;
    const onState = (state: FollowState): void => {
      isFenced ||= state.kind === 'retrying' && String(state.cause).includes('the server is read-only');
    };
    await using view = open('fenced', postgresStore({ pool: old.pool({ host: relay.host }) }), { onState, takeoverMs: 1_000 });
    assert.deepEqual(await submitAndRead(view), [1]);
    const next = await old.standby();
    await next.pool().query('SELECT pg_promote()');
    await admin.query('ALTER SYSTEM SET default_transaction_read_only = on');
    await admin.query('SELECT pg_reload_conf()');
    await until('the view reports the fence', () => isFenced, LONG_DEADLINE.deadlineMs);
    await world.ledger.submit({ type: 'pay', data: '1' });
    relay.target = next;
    assert.deepEqual(await submitAndRead(view), [1, 2, 3]);
    assert.deepEqual((await admin.query('SELECT at FROM fenced_1.seen')).rows, [{ at: 1 }]);
  });

  test('a service can end its pool after a graceful close, with the checkpoint stored and the lease released', async () => {
    const [{ ledger }, pool] = [world, postgres.pool()];
    const { place } = await ledger.submit({ type: 'pay', data: '1' });
    await new Promise<void>((started) => {
      ledger.consume({ name: 'graceful', store: postgresStore({ pool }), handle: () => sleep(200, started()) });
    });
    await ledger.close({ finish: true });
    await pool.end();
    const stored = await postgresStore({ pool: postgres.pool() }).read('ledgerline', (_, records) => records.list(''));
    assert.deepEqual([stored.get('consumer/graceful/place/1'), stored.get('turn/consumer/graceful')], [place, undefined]);
  });
}

function failureTests(): void {
  test('a view and a consumer continue after they meet a standby that is then promoted', async (context) => {
    const relay = await Relay.start(context, postgres);
    relay.target = await TestPostgres.start(cleanups);
    const store = postgresStore({ pool: postgres.pool({ host: relay.host }) });
    const causes = new Set<unknown>();
    const onState = (state: FollowState): void => void (state.kind === 'retrying' && causes.add((state.cause as { code?: string }).code));
    let handled = 0;
    const handle = ({ offset }: { readonly offset: number }): void => {
      handled = offset;
    };
    await using view = open('failover', store, { onState, takeoverMs: 1_000 });
    await using _consumer = world.ledger.consume({ name: 'failover', store, handle, takeoverMs: 1_000 });
    assert.deepEqual(await submitAndRead(view), [1]);
    const standby = await relay.target.standby();
    await relay.target.crash();
    relay.target = standby;
    await until('a write is refused by the standby', () => causes.has('0A000'), LONG_DEADLINE.deadlineMs);
    await standby.pool().query('SELECT pg_promote()');
    assert.deepEqual(await submitAndRead(view), [1, 2]);
    await until('the consumer continues', () => handled === 2, LONG_DEADLINE.deadlineMs);
  });

  test('a connection to a standby is discarded, so the next write reaches the primary', async (context) => {
    const relay = await Relay.start(context, postgres);
    relay.target = await postgres.standby();
    const store = postgresStore({ pool: postgres.pool({ host: relay.host, max: 1 }) });
    const write = () => store.write('switchover', async () => 'written');
    await assert.rejects(write(), { code: '0A000' });
    relay.target = postgres;
    assert.equal(await write(), 'written');
  });

  test('any failure to connect is transient, unless the pool has ended', async () => {
    for (const options of [{ user: 'unknown' }, { database: 'unknown' }, { ssl: true }]) {
      const pool = postgres.pool(options);
      const store = postgresStore({ pool });
      await assert.rejects(store.spaces(''), (error) => store.isTransient(error));
      await pool.end();
      await assert.rejects(store.spaces(''), (error) => !store.isTransient(error));
    }
  });

  test("a failure of the store's own statement is transient whatever its code, also after the service's statements", async () => {
    const pool = postgres.pool();
    const store = postgresStore({ pool });
    await store.write('checked', async () => undefined);
    await pool.query('ALTER TABLE checked.ledgerline_records ADD CHECK (false)');
    const write = store.write('checked', (db, records) => db.query('SELECT 1').then(() => records.set('a', '1')));
    await assert.rejects(write, (error) => store.isTransient(error));
  });

  test('an error event of a connection is handled from its checkout on, and so is one of the pool', async () => {
    const pool = postgres.pool().removeAllListeners('error');
    const store = postgresStore({ pool });
    // `pg` emits this before `await pool.connect()` returns if the server's last message arrives with its first.
    pool.once('acquire', (client) => queueMicrotask(() => client.emit('error', new Error('terminating connection'))));
    await store.spaces('');
    assert.equal(pool.emit('error', new Error('an idle connection was lost')), true);
  });
}

function timeoutTests(): void {
  const timeoutMs = 500;

  test("a connection that goes silent fails the store's and the service's statements, and is replaced", async (context) => {
    const relay = await Relay.start(context, postgres);
    const store = postgresStore({ pool: postgres.pool({ host: relay.host, max: 1 }), timeoutMs });
    const retried = (space: string) => until('a write succeeds', () => store.write(space, async () => true).catch(() => false));
    await retried('silent');
    relay.silence();
    await assert.rejects(store.spaces(''), (error) => store.isTransient(error));
    await retried('silent');
    const write = store.write('silent', (db) => {
      relay.silence();
      return db.query('SELECT 1');
    });
    await assert.rejects(write, (error) => store.isTransient(error));
    await retried('silent');
  });

  test('a handshake that never ends does not occupy the pool', async (context) => {
    const relay = await Relay.start(context, postgres);
    const store = postgresStore({ pool: postgres.pool({ host: relay.host, max: 1 }), timeoutMs });
    relay.isSilent = true;
    await assert.rejects(store.spaces(''), (error) => store.isTransient(error));
    relay.isSilent = false;
    await until('a connection is established', () => store.spaces('').then(Boolean, () => false));
  });

  test('neither does the handshake of a call that had to wait for the pool', async (context) => {
    const relay = await Relay.start(context, postgres);
    const pool = postgres.pool({ host: relay.host, max: 1 });
    const stores = [postgresStore({ pool, timeoutMs }), postgresStore({ pool, timeoutMs })] as const;
    relay.isSilent = true;
    await Promise.all(stores.map((store) => assert.rejects(store.spaces(''), (error) => store.isTransient(error))));
    await until('the second call has connected to the relay', () => relay.ignored >= 2);
    relay.isSilent = false;
    await until('a connection is established', () => stores[0].spaces('').then(Boolean, () => false));
  });

  test("the service's own handshake has no time limit while the store waits behind it", async (context) => {
    const relay = await Relay.start(context, postgres);
    const pool = postgres.pool({ host: relay.host, max: 1 });
    const Client: unknown = Reflect.get(pool, 'Client');
    const store = postgresStore({ pool, timeoutMs: 100 });
    const busy = await pool.connect();
    const own = pool.query('SELECT 1').catch((error: unknown) => error);
    await assert.rejects(store.spaces(''));
    relay.isSilent = true;
    busy.release(true);
    for (let retries = 0; retries < 3; retries++) await assert.rejects(store.spaces(''));
    assert.equal(await Promise.race([own, 'pending']), 'pending');
    assert.equal(Reflect.get(pool, 'Client'), Client);
  });

  test('a statement of the service may take longer than the time-out', async () => {
    const store = postgresStore({ pool: postgres.pool({ max: 1 }), timeoutMs });
    let calls = 0;
    const slow = (db: PoolClient) => db.query('SELECT pg_sleep(1.3)').finally(() => calls++);
    // On a loaded machine the store's own statements may time out.
    await until('the write commits', () => store.write('slow', slow).then(Boolean, () => calls > 1 && assert.fail('it was interrupted')));
  });

  test('an instance that is idle inside a write is aborted by the next lease holder', async () => {
    const store = postgresStore({ pool: postgres.pool() });
    const first = open('paused', store);
    await submitAndRead(first);
    await first.close();
    const paused = await postgres.pool().connect();
    const aborted = once(paused.on('error', ignore), 'error');
    await paused.query("BEGIN; UPDATE paused_1.ledgerline_records SET value = value WHERE key = 'progress'");
    await using second = open('paused', store, { takeoverMs: 1_000 });
    assert.deepEqual(await submitAndRead(second), [1, 2]);
    assert.equal((await aborted)[0].code, '57P01');
    paused.release(true);
  });

  test('so is one that is paused in a COPY, to which no timeout of the server applies', async () => {
    const store = postgresStore({ pool: postgres.pool() });
    const first = open('copying', store);
    await submitAndRead(first);
    await first.close();
    const paused = (await postgres.pool().connect()).on('error', ignore);
    await paused.query("BEGIN; UPDATE copying_1.ledgerline_records SET value = value WHERE key = 'progress'");
    const aborted = once(paused.query(copyStreams.from('COPY copying_1.seen FROM STDIN')), 'error');
    await using second = open('copying', store, { takeoverMs: 1_000 });
    assert.deepEqual(await submitAndRead(second), [1, 2]);
    assert.equal((await aborted)[0].code, '57P01');
    paused.release(true);
  });

  test('and one that is paused while it receives a large result', async () => {
    const store = postgresStore({ pool: postgres.pool() });
    const first = open('receiving', store);
    await submitAndRead(first);
    await first.close();
    const paused = (await postgres.pool().connect()).on('error', ignore);
    await paused.query("BEGIN; UPDATE receiving_1.ledgerline_records SET value = value WHERE key = 'progress'");
    const socket = (paused as unknown as Client).connection.stream.pause();
    paused.query("SELECT repeat('x', 1000) FROM generate_series(1, 100000)").catch(ignore);
    await using second = open('receiving', store, { takeoverMs: 1_000 });
    assert.deepEqual(await submitAndRead(second), [1, 2]);
    socket.destroy();
    paused.release(true);
  });

  test('a COPY whose response is lost fails as transient', async (context) => {
    const relay = await Relay.start(context, postgres);
    const store = postgresStore({ pool: postgres.pool({ host: relay.host }), timeoutMs });
    let isSilenced = false;
    const copy = async (db: PoolClient): Promise<void> => {
      await db.query('CREATE TABLE numbers (at int)');
      relay.silence();
      isSilenced = true;
      await finished(db.query(copyStreams.from('COPY numbers FROM STDIN')).end('1\n'));
    };
    // On a loaded machine the store's own statements may time out first.
    while (!isSilenced) await assert.rejects(store.write('copied', copy), (error) => store.isTransient(error));
  });

  for (const what of ['its connection', 'the whole server']) {
    test(`a COPY fails as transient if ${what} goes silent after it has begun`, async (context) => {
      const relay = await Relay.start(context, postgres);
      const [admin, space] = [postgres.pool(), what.replaceAll(' ', '_')];
      const store = postgresStore({ pool: postgres.pool({ host: relay.host }), timeoutMs });
      let isSilenced = false;
      const copy = async (db: PoolClient): Promise<void> => {
        await db.query('CREATE TABLE numbers (at int)');
        const text = `COPY ${space}.numbers FROM STDIN`;
        const stream = db.query(copyStreams.from(text));
        await until(
          'it has begun',
          async () => (await admin.query('SELECT FROM pg_stat_activity WHERE query = $1', [text])).rowCount === 1,
        );
        relay.silence();
        relay.isSilent = what === 'the whole server';
        isSilenced = true;
        await finished(stream.end('1\n'));
      };
      while (!isSilenced) await assert.rejects(store.write(space, copy), (error) => store.isTransient(error));
    });
  }

  test('a slow COPY continues while its rows arrive', async () => {
    const store = postgresStore({ pool: postgres.pool(), timeoutMs });
    let calls = 0;
    const copy = async (db: PoolClient): Promise<void> => {
      await db.query('CREATE TABLE numbers (at int)');
      calls++;
      const stream = db.query(copyStreams.from('COPY numbers FROM STDIN'));
      for (let rows = 0; rows < 20; rows++) await sleep(timeoutMs / 5, stream.write('1\n'));
      await finished(stream.end());
    };
    await until('it commits', () =>
      store.write('trickle', copy).then(
        () => true,
        () => calls > 1 && assert.fail('it was interrupted'),
      ),
    );
  });

  test('invalid options are refused', () => {
    const pool = postgres.pool();
    for (const options of [{ timeoutMs: 0 }, { timeoutMs: Number.POSITIVE_INFINITY }, { sharedTables: ['audit'] }])
      assert.throws(() => postgresStore({ pool, ...options }), { code: 'INVALID' });
  });
}

function loginTests(): void {
  const storeOf = (user: string): Store<PoolClient> => postgresStore({ pool: postgres.pool({ user }) });
  before(() => postgres.pool().query('CREATE ROLE payments; GRANT CREATE ON DATABASE postgres TO payments'));

  test('logins of one group share views, and a login can be dropped afterwards', async () => {
    const admin = postgres.pool();
    await admin.query(
      'DROP SCHEMA IF EXISTS ledgerline CASCADE; CREATE ROLE monday LOGIN IN ROLE payments; CREATE ROLE tuesday LOGIN IN ROLE payments',
    );
    const clear = async (db: PoolClient): Promise<void> =>
      void (await db.query(`CREATE TABLE seen (id serial, at int); CREATE VIEW everything AS TABLE seen; CREATE TYPE pair AS (a int);
        CREATE TYPE kind AS ENUM ('a'); CREATE SEQUENCE numbers; CREATE FUNCTION one(kind) RETURNS int AS 'SELECT 1' LANGUAGE sql`));
    const monday = open('shared', storeOf('monday'), { clear });
    await submitAndRead(monday);
    await monday.close();
    await admin.query('DROP ROLE monday');
    await using tuesday = open('shared', storeOf('tuesday'), { clear });
    assert.deepEqual(await submitAndRead(tuesday), [1, 2]);
    await tuesday.rebuild(LONG_DEADLINE);
  });

  test('a view skips the schemas of others, readable or not, and its first build may still write outside', async () => {
    const admin = postgres.pool();
    await admin.query(`DROP SCHEMA IF EXISTS ledgerline CASCADE; CREATE ROLE sunday LOGIN IN ROLE payments;
      CREATE SCHEMA books_1 CREATE TABLE ledgerline_records (key text, value text); CREATE SCHEMA books_2 CREATE TABLE own (id int);
      CREATE SCHEMA books_3 AUTHORIZATION sunday; CREATE SCHEMA books_4 AUTHORIZATION sunday CREATE TABLE own (id int)`);
    const clear = async (db: PoolClient) => void (await db.query('CREATE TABLE seen (at int); INSERT INTO books_4.own VALUES (1)'));
    await using view = open('books', storeOf('sunday'), { clear });
    assert.deepEqual(await submitAndRead(view), [1]);
    assert.deepEqual(await storeOf('sunday').spaces('books_'), ['books_1', 'books_5']);
    await assert.rejects(view.rebuild(LONG_DEADLINE), /a second build would share books_4.own/);
  });

  test('a prepared schema is used without CREATE on the database, and does not pass to a group that has it', async () => {
    const admin = postgres.pool();
    await admin.query('CREATE ROLE alone LOGIN; CREATE ROLE member LOGIN IN ROLE payments');
    for (const user of ['alone', 'member']) {
      await admin.query(`CREATE SCHEMA AUTHORIZATION ${user}`);
      await Promise.all(['a', 'b'].map((table) => storeOf(user).write(user, (db) => db.query(`CREATE TABLE ${table} ()`))));
      const owners = `SELECT nspowner::regrole AS owner FROM pg_namespace WHERE nspname = '${user}'
        UNION SELECT relowner FROM pg_class WHERE relnamespace = '${user}'::regnamespace`;
      assert.deepEqual((await admin.query(owners)).rows, [{ owner: user }]);
    }
  });

  test("a schema that a login still owns passes to the group at that login's next write; until then the error has a hint", async () => {
    await postgres.pool().query('CREATE ROLE friday LOGIN IN ROLE payments; CREATE ROLE saturday LOGIN IN ROLE payments');
    await postgres
      .pool({ user: 'friday' })
      .query('CREATE SCHEMA older; CREATE TABLE older.ledgerline_records (key text PRIMARY KEY, value text)');
    const write = (user: string) => storeOf(user).write('older', (_, records) => records.set('by', user));
    await assert.rejects(write('saturday'), /REASSIGN OWNED/);
    await write('friday');
    await write('saturday');
  });
}
