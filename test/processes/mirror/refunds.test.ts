// The refund columns of a mirror, including those of rows that a release without refunds has written.
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { copying, startFixtureNode } from '../../support/fixture-node.ts';
import { MirrorDatabase, openAccounts, socketUrl } from '../../support/mirror.ts';
import { readPage } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, READY_MS, startCluster, until } from '../../support/processes.ts';
import { commitRefunds, postedTransactions } from '../../support/refund-history.ts';

const DROP_COLUMNS = 'ALTER TABLE ledger.transactions DROP partly_reverses, DROP reinstates, DROP refunded_legs';
const cleanups = new Cleanups();
let postgres: TestPostgres;

/** Like `run --once` for partition 1. Returns what it has logged. */
async function runOnce(context: TestContext, db: MirrorDatabase, ledger: Ledgerline): Promise<unknown[]> {
  const events: unknown[] = [];
  const add = (fields: unknown): void => void events.push(fields);
  const targets = [{ partition: 1, offset: await ledger.committedOffset({ partition: 1 }), time: 0 }];
  await db.start(context, ledger, { targets, log: { info: add, warn: add } }).mirror.ended;
  return events;
}

describe('refunds in a mirror', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  test('the query of the page gives what the ledger can still return of each payment', async () => {
    await using testing = await memoryLedger();
    for (let seed = 1; seed <= 10; seed++) await commitRefunds(testing.ledger, { seed, steps: 3 * seed });
    const db = await MirrorDatabase.create(postgres);
    for (const line of ['run --once', 'verify --full']) await db.succeeds(testing, line);
    const query = /^WITH payment AS [^;]*/m.exec(readPage('docs/reference/mirror.md#queries'))?.[0].replace("'first'", '$1') ?? '';
    for (const { key, reversible } of await postedTransactions(testing.ledger))
      if (String(key).includes('pay'))
        assert.deepEqual(
          await db.rows(query, [key]),
          reversible?.map((left, leg) => [leg, String(left)]),
        );
    assert.notDeepEqual(
      await db.rows('SELECT FROM ledger.transactions, unnest(reverses) AS original GROUP BY original HAVING count(*) > 1'),
      [],
    );
  });

  test('rows that a release without refunds wrote are filled after an upgrade', async (context) => {
    const fixture = 'test/fixtures/release-e106efe/mirror-of-refunds';
    const { cluster, ledger } = await startFixtureNode(context, copying(fixture));
    const [db, to] = [await MirrorDatabase.create(postgres), await ledger.committedOffset()];
    await db.psql(['--file', `${fixture}/mirror.sql`]);
    const { out } = await db.command(cluster, 'verify --full');
    assert.match(out, /refunded_legs\n.*differs in decline_reason\n.*next step: an earlier release wrote these rows/s);
    // A row gets another `xmin` if it is written again.
    const payments = () =>
      db.rows("SELECT xmin, pg_relation_filenode(tableoid) FROM ledger.transactions WHERE key LIKE '1:pay%' ORDER BY key");
    const earlier = await payments();
    await commitRefunds(ledger, { seed: 11, steps: 5 });
    assert.deepEqual(await runOnce(context, db, ledger), [{ event: 'mirror-backfill', partition: 1, from: 1, to }]);
    await db.succeeds(cluster, 'verify --full');
    assert.deepEqual([await payments(), await runOnce(context, db, ledger)], [earlier, []]);
  });

  test('an upgrade waits for a running query, and reads the earlier log only once', async (context) => {
    const { cluster, ledger } = await startFixtureNode(context, copying('test/fixtures/release-e106efe'));
    const db = await MirrorDatabase.create(postgres);
    await db.psql(['--file', 'test/fixtures/release-e106efe/mirror.sql']);
    const report = await db.pool.connect();
    try {
      await report.query('BEGIN; SELECT FROM ledger.transactions');
      const { mirror, states } = db.start(context, ledger);
      await until('the lock times out', async () => states.some(({ kind }) => kind === 'retrying'));
      await mirror.close();
    } finally {
      report.release(true);
    }
    await runOnce(context, db, ledger);
    await commitRefunds(ledger, { seed: 1, steps: 10 });
    assert.deepEqual(await runOnce(context, db, ledger), []);
    await db.succeeds(cluster, 'verify --full');
  });

  test('a login that does not own the table is given the statement, and an interrupted backfill resumes', async () => {
    await using testing = await memoryLedger({ partitions: 2 });
    await openAccounts(testing.ledger);
    const accounts = testing.ledger.accounts({ partition: 2 });
    await accounts.transferMany(Array.from({ length: 11 }, (_, at) => ({ key: `p${at}`, from: 'a', to: 'b', amount: 100n })));
    await Promise.all(Array.from({ length: 1_100 }, (_, at) => accounts.reverse({ key: `r${at}`, of: `p${at % 11}`, amount: 1n })));
    const db = await MirrorDatabase.create(postgres);
    await db.succeeds(testing, 'run --once');
    await db.rows(`${DROP_COLUMNS}; DELETE FROM ledger.ledgerline_records WHERE key <> 'mirror'; CREATE ROLE writer LOGIN;
      GRANT USAGE ON SCHEMA ledger TO writer; GRANT ALL ON ALL TABLES IN SCHEMA ledger TO writer; REVOKE UPDATE ON ledger.transactions FROM writer`);
    const run = () => db.command(testing, 'run --once', socketUrl({ ...db.address, user: 'writer' }));
    await db.rows(/`(ALTER .*?)`/.exec((await run()).err)?.[1] ?? assert.fail());
    await db.rows('ALTER TABLE ledger.transactions ADD CONSTRAINT stop CHECK (log_offset < 1100 OR refunded_legs IS NULL)');
    assert.match((await run()).err, /REJECTED/);
    assert.deepEqual(await db.rows('SELECT count(refunded_legs) > 0 FROM ledger.transactions'), [[true]]);
    await db.rows('ALTER TABLE ledger.transactions DROP CONSTRAINT stop');
    assert.equal((await run()).code, 0);
    await db.succeeds(testing, 'verify --full');
  });

  test('compacted offsets are reported, and the others are filled', async (context) => {
    const cluster = await startCluster(context, { nodes: 1, storage: { retention: 'snapshot' } });
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
    const db = await MirrorDatabase.create(postgres);
    await until('the log is compacted', async () => {
      await ledger.submit({ type: 'large', data: Buffer.alloc(600_000) });
      await runOnce(context, db, ledger);
      await ledger.snapshots().take();
      return ledger.get(1).then(
        () => false,
        (error) => error.code === 'COMPACTED',
      );
    });
    await commitRefunds(ledger, { seed: 1, steps: 10 });
    await runOnce(context, db, ledger);
    await db.rows(DROP_COLUMNS);
    assert.match(JSON.stringify(await runOnce(context, db, ledger)), /"mirror-backfill-incomplete","partition":1,"from":1,/);
    await db.succeeds(cluster, 'verify --full');
  });
});
