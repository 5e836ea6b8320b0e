// A view, consumer or mirror whose database hangs or is slow stops reporting `live`. If only its own connections are
// affected, a standby takes over.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { FollowState, Ledgerline, Store } from '@ledgerline/client';
import { leaseRecordKey, SDK_SPACE, withLease } from '@ledgerline/client/internal';
import { postgresStore } from '@ledgerline/client/postgres';
import { memoryLedger } from '@ledgerline/client/testing';
import { type PoolClient, Query } from 'pg';
import { Mirror } from '../../../cmd/feeds/mirror/mirror.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { Relay } from '../../support/postgres-relay.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, READY_MS, until } from '../../support/processes.ts';

/** A shorter lease can expire on a loaded machine, which would cause a takeover without any fault. */
const TAKEOVER_MS = 10_000;
const TIMEOUT_MS = 2_000;
/** Timeouts that the load of the machine causes postpone the next yield. */
const WAIT_MS = 3 * READY_MS;
const LARGE = 'x'.repeat(8_000);
const INSERT = 'INSERT INTO transactions VALUES ($1, $2)';
const UNBLOCK = 'DELETE FROM public.blocked';
const cleanups = new Cleanups();
let postgres: TestPostgres;

interface Options {
  readonly store: Store<PoolClient>;
  readonly takeoverMs: number;
  readonly onState: (state: FollowState) => void;
}

function startView(ledger: Ledgerline, options: Options, insert: (db: PoolClient, values: unknown[]) => Promise<unknown>) {
  return ledger.view({
    ...{ ...options, name: 'books', slowMs: TIMEOUT_MS },
    clear: async (db) => void (await db.query('CREATE TABLE transactions (log_offset int PRIMARY KEY, data bytea)')),
    apply: async ({ offset, data }, db) => void (await insert(db, [offset, data])),
  });
}

const START = {
  view: (ledger: Ledgerline, options: Options) => startView(ledger, options, (db, values) => db.query(INSERT, values)),
  'view with a submittable': (ledger: Ledgerline, options: Options) =>
    startView(ledger, options, (db, values) => once(db.query(new Query(INSERT, values)), 'end')),
  consumer: (ledger: Ledgerline, options: Options) => ledger.consume({ ...options, name: 'books', handle() {} }),
  mirror: (ledger: Ledgerline, options: Options) => new Mirror({ ...options, ledger, schema: 'books_1', timeoutMs: READY_MS }),
};
type Kind = keyof typeof START;

async function setUp(context: TestContext, kind: Kind) {
  const [instances, scope] = [new Cleanups(), new Cleanups()];
  // Closing the relay first ends the calls that hang.
  context.after(() => scope.run().finally(() => instances.run()));
  const testing = await memoryLedger();
  instances.after(() => testing.close());
  const [db, relay] = [await MirrorDatabase.create(postgres), await Relay.start(scope, postgres)];
  const start = (host = db.address.host) => {
    const states: FollowState['kind'][] = [];
    const store = postgresStore({ pool: postgres.pool({ ...db.address, host, idleTimeoutMillis: 1_000 }), timeoutMs: TIMEOUT_MS });
    const instance = START[kind](testing.ledger, { store, takeoverMs: TAKEOVER_MS, onState: (state) => states.push(state.kind) });
    instances.after(() => instance.close());
    const checkpoint = async () => (await instance.status().catch(() => undefined))?.partitions[0]?.checkpoint;
    return {
      reports: (...kinds: typeof states) =>
        until(`the ${kind} reports ${kinds}`, () => kinds.some((one) => one === states.at(-1)), WAIT_MS),
      reaches: (offset: number) => until(`the ${kind} reaches offset ${offset}`, async () => (await checkpoint()) === offset, WAIT_MS),
    };
  };
  const submit = async () => (await testing.ledger.submit({ type: 'note', data: LARGE })).offset;
  const holder = start(relay.host);
  await holder.reaches(await submit());
  await holder.reports('live');
  return { scope, db, relay, holder, start, submit };
}

/** The server keeps executing each insert of a transaction until `UNBLOCK`. */
async function blockInserts(db: MirrorDatabase, schema: string, timing: 'IMMEDIATE' | 'DEFERRED'): Promise<void> {
  await db.rows(`CREATE TABLE public.blocked AS SELECT 1;
    CREATE FUNCTION block() RETURNS trigger LANGUAGE plpgsql AS
      'BEGIN WHILE EXISTS (SELECT FROM public.blocked) LOOP PERFORM pg_sleep(0.1); END LOOP; RETURN NULL; END';
    CREATE CONSTRAINT TRIGGER block AFTER INSERT ON ${schema}.transactions INITIALLY ${timing} FOR EACH ROW EXECUTE FUNCTION block()`);
}

const FAULTS = {
  'all of its connections hang': { hangsOn: () => true },
  'its connections are slow': { delayMs: TIMEOUT_MS * 0.8 },
  // As on a path that loses large packets. A consumer writes only its checkpoint.
  'its writes hang, but its lease renewals succeed': {
    hangsOn: (bytes: Buffer) => bytes.length > LARGE.length || bytes.includes('/place/'),
  },
};

describe('a database that hangs', { skip: needs('PostgreSQL'), concurrency: 6 }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  for (const kind of Object.keys(START) as Kind[]) {
    for (const [name, fault] of Object.entries(FAULTS)) {
      test(`a standby takes over from a ${kind} if ${name}`, async (context) => {
        const { relay, holder, start, submit } = await setUp(context, kind);
        Object.assign(relay, fault);
        const offset = await submit();
        const standby = start();
        await standby.reports('live');
        await standby.reaches(offset);
        await holder.reports('retrying', 'waiting');
      });
    }
  }

  test('the only instance continues after it has yielded its lease', async (context) => {
    const { relay, holder, submit } = await setUp(context, 'view');
    let hangs = 0;
    relay.hangsOn = (bytes) => bytes.length > LARGE.length && hangs++ < 2;
    await holder.reaches(await submit());
    await holder.reports('live');
  });

  test('a standby polls the lease without its lock, so a slow one cannot delay the renewals', async (context) => {
    const { pool } = await MirrorDatabase.create(postgres);
    const [store, key] = [postgresStore({ pool }), leaseRecordKey('books')];
    await store.write(SDK_SPACE, (_, records) => records.set(key, 'another instance'));
    const holder = await pool.connect();
    context.after(() => holder.release(true));
    await holder.query('BEGIN; SELECT FROM ledgerline.ledgerline_records FOR UPDATE');
    const polled = new AbortController();
    const callbacks = { onWait: () => polled.abort('waiting'), onRetry: (cause: unknown) => polled.abort(cause) };
    await withLease({ store, name: 'books', takeoverMs: READY_MS, ...callbacks }, async () => {}, polled.signal);
    assert.equal(polled.signal.reason, 'waiting');
  });

  test('a mirror does not report live for a write that ends after its lease', async (context) => {
    await using testing = await memoryLedger();
    const db = await MirrorDatabase.create(postgres);
    const { mirror, states } = db.start(context, testing.ledger);
    await until('the mirror is live', () => states.at(-1)?.kind === 'live');
    await blockInserts(db, 'ledger', 'IMMEDIATE');
    await testing.ledger.submit({ type: 'note', data: '' });
    const isStalled = (state?: FollowState) => state?.kind === 'retrying' && /has not finished/.test(String(state.cause));
    await until('the write stalls', () => isStalled(states.at(-1))).finally(() => Promise.all([mirror.close(), db.rows(UNBLOCK)]));
    assert.equal(states.at(-1)?.kind, 'retrying');
  });

  for (const [kind, timing, state] of [
    ['mirror', 'IMMEDIATE', 'retrying'],
    ['view', 'DEFERRED', 'catching-up'],
  ] as const) {
    test(`a ${kind} is not live while the server does not finish a write`, async (context) => {
      const { scope, db, holder, submit } = await setUp(context, kind);
      await blockInserts(db, 'books_1', timing);
      const unblock = async () => void (await db.rows(UNBLOCK));
      scope.after(unblock);
      const offset = await submit();
      await holder.reports(state);
      await unblock();
      await holder.reaches(offset);
      await holder.reports('live');
    });
  }
});
