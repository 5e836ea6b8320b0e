// The mirror applies each transaction exactly once while instances, the database and the cluster fail. A reader checks
// throughout that every snapshot is a balanced prefix of each partition.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { liftDrill } from '../../support/drill.ts';
import { type Instance, MIRROR_TABLES, MirrorDatabase, openAccounts, pay, socketUrl } from '../../support/mirror.ts';
import { startPgBouncer, TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import {
  Cleanups,
  commandInProcess,
  commandsOf,
  exitOf,
  READY_MS,
  startCluster,
  startCommand,
  temporaryDirectory,
  until,
  variablesFor,
} from '../../support/processes.ts';

const SOCKET = '.s.PGSQL.5432';
const TAKEOVER = { takeoverMs: 1_000 };
/** The partitions that are not a balanced prefix, given that every transaction but the first has two legs. */
const BROKEN_PARTITIONS = `SELECT partition FROM ledger.progress AS checkpoint WHERE
  (SELECT (count(*), coalesce(max(log_offset), 0)) FROM ledger.transactions WHERE partition = checkpoint.partition) <> (log_offset, log_offset)
  OR (SELECT count(*) FROM ledger.postings WHERE partition = checkpoint.partition) <> 4 * greatest(log_offset - 1, 0)
  OR (SELECT sum(balance) FROM ledger.accounts WHERE partition = checkpoint.partition) <> 0
  OR EXISTS (SELECT FROM ledger.accounts WHERE partition = checkpoint.partition
    AND balance <> (SELECT coalesce(sum(units), 0) FROM ledger.postings WHERE partition = checkpoint.partition AND account = id))`;
const cleanups = new Cleanups();
let postgres: TestPostgres;

/** Checks snapshots until `finish`, which also compares the tables with those of a mirror that had no faults. */
function watchSnapshots(scope: Cleanups, db: MirrorDatabase) {
  const broken: unknown[] = [];
  let isWatching = true;
  const watching = (async () => {
    // A snapshot may fail while the database is down.
    for (; isWatching; await sleep(20)) broken.push(...(await db.rows(BROKEN_PARTITIONS).catch(() => [])));
  })();
  const stop = async (): Promise<void> => {
    isWatching = false;
    await watching;
  };
  scope.after(stop);
  return async (cluster: { readonly url: string }, last = db): Promise<void> => {
    await stop();
    assert.deepEqual([...broken, ...(await last.rows(BROKEN_PARTITIONS))], []);
    await last.succeeds(cluster, 'verify --full');
    await last.succeeds(cluster, 'run --once --schema undisturbed');
    assert.deepEqual(await last.contents(), await last.contents('undisturbed'));
  };
}

function scopeOf(context: TestContext): Cleanups {
  const scope = new Cleanups();
  context.after(() => scope.run());
  return scope;
}

/** Two partitions with a few transfers, which are already mirrored. */
async function setUp(context: TestContext, start?: (scope: Cleanups) => Promise<TestPostgres>) {
  const scope = scopeOf(context);
  const server = (await start?.(scope)) ?? postgres;
  const testing = await memoryLedger({ partitions: 2 });
  scope.after(() => testing.close());
  const db = await MirrorDatabase.create(server);
  await openAccounts(testing.ledger);
  await pay(testing.ledger, 5);
  await db.succeeds(testing, 'run --once');
  return { scope, server, testing, ledger: testing.ledger, db, finish: watchSnapshots(scope, db) };
}

function retriesOf({ states }: Instance): string {
  return states.flatMap((state) => (state.kind === 'retrying' ? String(state.cause) : [])).join('\n');
}

/** Forwards a Unix socket to `target`. It can cut a connection after the server has committed postings on it. */
async function startRelay(scope: Cleanups, target: TestPostgres) {
  const relay = { host: await temporaryDirectory(scope), target, repliesToLose: 0 };
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(join(relay.target.address.host, SOCKET));
    for (const socket of [near, far]) sockets.add(socket.on('error', () => {}).on('close', () => void [near.destroy(), far.destroy()]));
    let hasPostings = false;
    near.on('data', (bytes) => {
      hasPostings ||= bytes.includes('.postings (');
      far.write(bytes);
    });
    far.on('data', (bytes) => {
      const isCommitted = hasPostings && bytes.includes('COMMIT');
      if (isCommitted) hasPostings = false;
      if (!isCommitted || relay.repliesToLose === 0) return void near.write(bytes);
      relay.repliesToLose--;
      near.destroy();
    });
  });
  await once(server.listen(join(relay.host, SOCKET)), 'listening');
  scope.after(async () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return relay;
}

function startProcess(url: string, db: MirrorDatabase) {
  const started = { child: startCommand(['mirror', 'run', '--database', db.url], { url }), log: '' };
  started.child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    started.log += text;
  });
  return started;
}

async function succeeds(cluster: DevCluster, ...args: string[]): Promise<void> {
  const { code, out, err } = await commandsOf(cluster).run(...args);
  assert.equal(code, 0, out + err);
}

function connectTo(cluster: DevCluster): Promise<Ledgerline> {
  return Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, ...cluster.connectTls });
}

describe('the mirror under faults', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
    test(`another instance takes over from one that gets ${signal} in the middle of a batch`, async (context) => {
      const { scope, testing, ledger, db, finish } = await setUp(context);
      await db.rows(`CREATE TABLE gate AS SELECT 1;
        CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS
          'BEGIN WHILE EXISTS (TABLE public.gate) LOOP PERFORM pg_sleep(0.05); END LOOP; RETURN NULL; END';
        CREATE TRIGGER wait AFTER INSERT ON ledger.postings EXECUTE FUNCTION wait()`);
      await pay(ledger, 20);
      const first = startProcess(testing.url, db);
      const waiting = "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";
      await until('the batch is half written', async () => (await db.rows(waiting)).length > 0);
      first.child.kill(signal);
      await db.rows('DELETE FROM gate');
      const second = db.start(scope, ledger, TAKEOVER);
      await pay(ledger, 20);
      await db.caughtUp(ledger, second);
      if (signal === 'SIGSTOP') {
        // The first instance resumes with an outdated batch, and later holds the lease again.
        first.child.kill('SIGCONT');
        await second.mirror.close();
        await pay(ledger, 20);
        await db.caughtUp(ledger);
        first.child.kill('SIGTERM');
        assert.deepEqual(await exitOf(first.child), [0, null], first.log);
      }
      await finish(testing);
    });
  }

  test('instances that all believe that they hold the lease write each transaction once', async (context) => {
    const { scope, testing, ledger, db, finish } = await setUp(context);
    // The lease is never stored, so every instance finds it free. None renews it within the test.
    await db.rows(`CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
      CREATE TRIGGER skip BEFORE INSERT ON ledger.ledgerline_records FOR EACH ROW WHEN (NEW.key <> 'mirror') EXECUTE FUNCTION skip()`);
    const instances = [1, 2, 3].map(() => db.start(scope, ledger, { takeoverMs: 3_600_000 }));
    await until('two instances have lost a race', async () => {
      await pay(ledger, 10);
      await db.caughtUp(ledger, ...instances);
      return instances.filter((instance) => retriesOf(instance).includes('CheckpointMoved')).length >= 2;
    });
    await db.succeeds(testing, 'verify');
    await finish(testing);
  });

  test('a batch whose commit has no reply is not written again', async (context) => {
    const { scope, testing, ledger, db, finish } = await setUp(context);
    const relay = await startRelay(scope, postgres);
    const instance = db.start(scope, ledger, { pool: postgres.pool({ ...db.address, host: relay.host }) });
    relay.repliesToLose = 2;
    await until('the replies are lost', async () => {
      await pay(ledger, 10);
      await db.caughtUp(ledger, instance);
      return relay.repliesToLose === 0;
    });
    await pay(ledger, 10);
    await db.caughtUp(ledger, instance);
    assert.match(retriesOf(instance), /Connection terminated/);
    await finish(testing);
  });

  test('tables that are restored to an earlier point are completed, whether the ledger is idle or not', async (context) => {
    const { scope, testing, ledger, db, finish } = await setUp(context);
    for (const table of MIRROR_TABLES) await db.rows(`CREATE TABLE saved_${table} AS TABLE ledger.${table}`);
    // The connections stay open, so only the checkpoint reveals the restore.
    const restore = MIRROR_TABLES.map((table) => `DELETE FROM ledger.${table}; INSERT INTO ledger.${table} TABLE saved_${table}`);
    const instance = db.start(scope, ledger);
    for (const later of [3, 0]) {
      await pay(ledger, 10);
      await db.caughtUp(ledger, instance);
      await db.rows(`LOCK ledger.progress IN EXCLUSIVE MODE; ${restore.join(';')}`);
      if (later > 0) await pay(ledger, later);
      await db.caughtUp(ledger, instance);
    }
    await finish(testing);
  });

  test('it waits out a crash of the database, and completes a standby that was promoted while it lagged', async (context) => {
    const { scope, server, testing, ledger, db, finish } = await setUp(context, (own) => TestPostgres.start(own));
    const standby = await server.standby();
    await standby.crash();
    const relay = await startRelay(scope, server);
    const instance = db.start(scope, ledger, { ...TAKEOVER, pool: server.pool({ ...db.address, host: relay.host }) });
    await pay(ledger, 200);
    await server.crash();
    await pay(ledger, 10);
    await until('the outage is reported', () => instance.states.at(-1)?.kind === 'retrying');
    await server.restart();
    await db.caughtUp(ledger, instance);
    await until('the mirror is live again', () => instance.states.at(-1)?.kind === 'live');

    await server.crash();
    await standby.restart();
    const promoted = new MirrorDatabase(standby, db.address.database);
    assert.deepEqual(await promoted.rows('SELECT count(*) FROM ledger.transactions'), [['12']]);
    relay.target = standby;
    await promoted.rows('SELECT pg_promote()');
    await promoted.caughtUp(ledger, instance);
    await finish(testing, promoted);
  });

  test('two instances and verify work behind PgBouncer in transaction mode', { skip: needs('PgBouncer') }, async (context) => {
    const { scope, testing, ledger, db, finish } = await setUp(context);
    const address = { ...db.address, host: await startPgBouncer(scope, postgres.address) };
    const start = () => db.start(scope, ledger, { ...TAKEOVER, pool: postgres.pool(address) });
    const [first, second] = [start(), start()];
    for (const step of [() => undefined, () => first.mirror.close()]) {
      await Promise.all([pay(ledger, 300), step(), db.succeeds(testing, 'verify', socketUrl(address))]);
      await db.caughtUp(ledger, first, second);
    }
    await db.succeeds(testing, 'run --once --schema pooled', socketUrl(address));
    assert.deepEqual(await db.contents('pooled'), await db.contents());
    await finish(testing);
  });

  test('it waits out an outage of the cluster, and follows a restored one only if that has its transactions', async (context) => {
    const scope = scopeOf(context);
    const cluster = await startCluster(scope, { nodes: 1 });
    const [db, backup] = [await MirrorDatabase.create(postgres), join(await temporaryDirectory(scope), 'backup')];
    const finish = watchSnapshots(scope, db);
    const restoreTo = async (offset: number): Promise<Ledgerline> => {
      await cluster.kill('n1');
      await rm(cluster.dataDirectory('n1'), { recursive: true });
      await succeeds(cluster, 'restore', backup, '--drill', '--config', cluster.configFile('n1'), '--to', String(offset));
      await liftDrill(cluster.dataDirectory('n1'));
      cluster.startNode('n1');
      return connectTo(cluster);
    };
    await using original = await connectTo(cluster);
    await openAccounts(original);
    await pay(original, 5);
    const running = startProcess(cluster.url, db);
    await db.caughtUp(original);
    await until('the mirror is live', () => running.log.includes('caught up with the log'));
    await cluster.kill('n1');
    const killedAt = new Date();
    await until('the outage is logged', () => running.log.includes('retrying after a failure'));
    assert.equal((await db.command(cluster, 'run --timeout 200ms')).code, 3);
    await sleep(1_200);
    assert.deepEqual(await db.rows('SELECT checked_at < $1 FROM ledger.progress', [killedAt]), [[true]]);
    cluster.startNode('n1');
    await pay(original, 5);
    await db.caughtUp(original);
    await succeeds(cluster, 'backup', 'save', backup);

    await using complete = await restoreTo(11);
    assert.notEqual(complete.cluster, original.cluster);
    await db.succeeds(cluster, 'verify --full');
    await pay(complete, 5);
    await db.caughtUp(complete);
    await finish(cluster);

    const contents = await db.contents();
    const exit = exitOf(running.child);
    await using shorter = await restoreTo(6);
    assert.deepEqual(await exit, [1, null], running.log);
    assert.match(running.log, /\nledgerline: OTHER_HISTORY: .*offset 16.*\n {2}next step: .*keep these tables.*new schema/);
    await pay(shorter, 20);
    assert.match((await db.command(cluster, 'run')).err, /OTHER_HISTORY/);
    await db.succeeds(cluster, 'run --once --schema restored');
    assert.deepEqual(await db.contents(), contents);
  });

  test('a reader can mirror, a scoped caller cannot, and a compacted log stops the mirror', async (context) => {
    const scope = scopeOf(context);
    const cluster = await startCluster(scope, { nodes: 1, isTls: true, storage: { retention: 'snapshot' } });
    const db = await MirrorDatabase.create(postgres);
    const certs = dirname(String(variablesFor(cluster).LEDGERLINE_TLS_CA));
    const runAs = (role: string, line: string) => {
      const identity = { LEDGERLINE_TLS_CERTIFICATE: join(certs, `${role}.crt`), LEDGERLINE_TLS_KEY: join(certs, `${role}.key`) };
      const env = { ...variablesFor(cluster), ...identity, LEDGERLINE_DATABASE: db.url, LEDGERLINE_TIMEOUT: '60s' };
      return commandInProcess(['mirror', ...line.split(' ')], { env });
    };
    for (const role of ['reader', 'scoped']) await succeeds(cluster, 'certs', 'issue', role, '--role', role, '--dir', certs);
    await using ledger = await connectTo(cluster);
    await openAccounts(ledger);
    await ledger.accounts().grant({ key: 'grant', name: 'scoped', read: ['*'] });
    for (const line of ['run', 'verify'])
      assert.match((await runAs('scoped', line)).err, /FORBIDDEN: a scoped caller reads only part of the log/);
    assert.deepEqual(await db.objects(), [['public', null]]);
    for (const line of ['run --once', 'verify']) assert.equal((await runAs('reader', line)).code, 0);
    assert.deepEqual(await db.rows('SELECT DISTINCT caller FROM ledger.transactions'), [[(await ledger.get(1))?.caller ?? assert.fail()]]);

    await until('the log is compacted', async () => {
      await ledger.submit({ type: 'large', data: Buffer.alloc(600_000) });
      assert.equal((await runAs('reader', 'run --once --schema complete')).code, 0);
      await ledger.snapshots().take();
      return ledger.get(3).then(
        () => false,
        (error) => error.code === 'COMPACTED',
      );
    });
    const earlier = [await db.objects(), await db.contents()];
    for (const line of ['run', 'run --schema fresh']) {
      const { code, err } = await runAs('reader', line);
      assert.match(err, /COMPACTED: .* needs history that the cluster no longer has: partition 1: .*\n {2}next step: .*archive/);
      assert.equal(code, 1);
    }
    assert.deepEqual([await db.objects(), await db.contents()], earlier);

    await pay(ledger, 1);
    await runAs('reader', 'run --once --schema complete');
    await db.rows('UPDATE complete.postings SET forced = true');
    const { code, out, err } = await runAs('reader', 'verify --full --schema complete');
    assert.match(out + err, /has 4 differences .*\nnot compared: the columns of offsets 1 to .*\nnext step: keep these tables/);
    assert.equal(code, 6);
    await db.rows('UPDATE complete.accounts SET balance = 0');
    assert.match((await runAs('reader', 'verify --schema complete')).out, /next step: keep these tables.*compacted/);
  });
});
