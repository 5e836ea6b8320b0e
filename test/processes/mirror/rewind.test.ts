// `ledgerline mirror run --rewind` after real restores. The result must equal a rebuild, and keep every lost row.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { after, before, describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import { memoryLedger } from '@ledgerline/client/testing';
import { rewindMirror } from '../../../cmd/feeds/mirror/rewind.ts';
import { readCheckpoints } from '../../../cmd/feeds/mirror/schema.ts';
import { LOST_TABLES } from '../../../cmd/feeds/mirror/tables.ts';
import { Random } from '../../../cmd/shared/random.ts';
import { withBug } from '../../planted-bugs/plant.ts';
import { MIRROR_TABLES, MirrorDatabase, openAccounts, pay, socketUrl } from '../../support/mirror.ts';
import { blockIn } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, exitOf, MAIN, READY_MS, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { restorableSite } from '../../support/restorable-site.ts';
import { writeRandomly } from './random-writes.ts';

const REWIND = 'run --once --rewind';
const LEG = { from: 'a', to: 'b', amount: 5n };
const cleanups = new Cleanups();
let postgres: TestPostgres;

async function setUp(context: TestContext, options?: Parameters<typeof restorableSite>[1]) {
  const scope = new Cleanups();
  context.after(() => scope.run());
  const [site, db] = [await restorableSite(scope, options), await MirrorDatabase.create(postgres)];
  await openAccounts(site.ledger);
  const equalsRebuild = async (...schemas: string[]): Promise<void> => {
    await db.rows('DROP SCHEMA IF EXISTS rebuilt CASCADE');
    await db.succeeds(site, 'run --once --schema rebuilt');
    for (const schema of schemas) {
      assert.deepEqual(await db.contents(schema), await db.contents('rebuilt'));
      await db.succeeds(site, `verify --full --schema ${schema}`);
    }
  };
  /** Mirrors what `write` commits, and then loses it. */
  const lose = async (write: () => Promise<unknown>, ...flags: string[]): Promise<void> => {
    const backup = await site.backUp();
    await write();
    await db.succeeds(site, 'run --once');
    await site.restore(backup, ...flags);
  };
  return { scope, site, db, equalsRebuild, lose };
}

/** The rows of accounts, and those of holds, as JSON. */
function stateRows(db: MirrorDatabase, from: (table: string) => string): Promise<string[][]> {
  const read = (table: string) => db.rows(`SELECT (to_jsonb(row) - 'rewind' - 'rewound_at')::text FROM ${from(table)}`);
  return Promise.all(['accounts', 'holds'].map(async (table) => (await read(table)).map(String)));
}

/** Each of the `earlier` rows is unchanged or kept, and nothing else is kept. */
async function checkKeptState(db: MirrorDatabase, { schema, rewind, earlier }: { schema: string; rewind: number; earlier: string[][] }) {
  const present = await stateRows(db, (table) => `${schema}.${table} AS row`);
  const kept = await stateRows(db, (table) => `${schema}.lost_${table} AS row WHERE rewind = ${rewind}`);
  for (const [at, rows] of earlier.entries()) {
    const expected = rows.filter((row) => kept[at]?.includes(row) || !present[at]?.includes(row));
    assert.deepEqual(kept[at]?.toSorted(), expected.toSorted());
  }
}

describe('rewinding a mirror', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  for (const seed of [1, 2]) {
    test(`random histories equal a rebuild after three restores, also from a lower fork (seed ${seed})`, async (context) => {
      const partitions = [1, 2, 3, 4];
      const { site, db, equalsRebuild, lose } = await setUp(context, { partitions: partitions.length });
      const random = new Random(seed);
      const ends = () => Promise.all(partitions.map((partition) => site.ledger.committedOffset({ partition })));
      const write = async (counts: readonly number[]): Promise<void> => {
        for (const [at, end] of (await ends()).entries())
          await writeRandomly(site.ledger.accounts({ partition: at + 1 }), random, { first: end + 1, count: random.pick(counts) });
      };
      const read = (from: (table: string) => string, value = "to_jsonb(row) - 'rewind' - 'rewound_at'") =>
        Promise.all(['transactions', 'postings'].map((table) => db.rows(`SELECT (${value})::text FROM ${from(table)} ORDER BY 1`)));
      const lost: unknown[] = [];
      for (let round = 0; round < 3; round++) {
        await write([30]);
        const forks = await ends();
        await lose(() => write([10, 30]).then(() => db.succeeds(site, 'run --once --schema lower')));
        await write([0, 5, 35]);
        const isLost = `log_offset > (ARRAY[${forks}])[partition]`;
        const keptVersions = () => read((table) => `ledger.${table} WHERE NOT ${isLost}`, 'xmin, ctid');
        const kept = await keptVersions();
        lost.push(await read((table) => `ledger.${table} AS row WHERE ${isLost}`));
        const earlier = await stateRows(db, (table) => `ledger.${table} AS row`);
        await db.succeeds(site, REWIND);
        assert.deepEqual(await keptVersions(), kept);
        await checkKeptState(db, { schema: 'ledger', rewind: round + 1, earlier });

        if (round === 0) for (const table of Object.keys(LOST_TABLES)) await db.rows(`CREATE TABLE lower.${table} (LIKE ledger.${table})`);
        const checkpoints = await readCheckpoints(db.pool, 'lower');
        const lower = checkpoints.map(({ partition, offset }, at) => ({
          partition,
          mirroredOffset: offset,
          offset: random.integer(0, forks[at] ?? 0),
        }));
        const options = {
          ledger: site.ledger,
          schema: 'lower',
          timeoutMs: READY_MS,
          signal: context.signal,
          checkpoints,
          transactionsMax: 13,
        };
        const rewind = () =>
          postgresStore({ pool: db.pool }).write('lower', (client, records) => rewindMirror(lower, { ...options, db: client, records }));
        await rewind();
        await checkKeptState(db, { schema: 'lower', rewind: round + 1, earlier });
        await assert.rejects(rewind(), { name: 'CheckpointMoved' });
        await equalsRebuild('ledger', 'lower');
      }
      for (const schema of ['ledger', 'lower'])
        for (const [at, rows] of lost.entries())
          assert.deepEqual(await read((table) => `${schema}.lost_${table} AS row WHERE rewind = ${at + 1}`), rows);
    });
  }

  test('it needs the flag and a descendant, works in the pause, and lists what to resubmit', async (context) => {
    const { site, db, lose } = await setUp(context, { partitions: 2 });
    await db.succeeds(site, 'run --once --schema behind');
    await lose(async () => {
      for (const key of ['first', 'second']) await site.ledger.accounts().transfer({ key, ...LEG });
      await assert.rejects(site.ledger.accounts().transfer({ key: 'declined', ...LEG, to: 'absent' }));
    }, '--replace');
    assert.equal((await site.ledger.status()).partitions[0]?.paused, true);
    await db.succeeds(site, 'run --once --schema behind');
    const earlier = [await db.objects(), await db.contents()];
    for (const line of ['run', 'verify'])
      assert.match((await db.command(site, line)).err, /OTHER_HISTORY: .*\n.*--rewind.* after offset 1 /);
    await using unknown = await memoryLedger({ partitions: 2 });
    assert.match((await db.command(unknown, REWIND)).err, /OTHER_HISTORY: .*\n {2}next step: check --url/);
    assert.deepEqual([await db.objects(), await db.contents()], earlier);

    for (const line of [REWIND, REWIND, 'verify --full']) await db.succeeds(site, line);
    const query = blockIn('docs/mirror.md#after-a-restore', 'sql');
    const listed = async () => (await db.pool.query(query)).rows.map(({ key, action }) => `${action} ${key}`);
    assert.deepEqual(await listed(), ['resubmit first', 'resubmit second', 'void declined']);
    await site.command('resume', '--force');
    await site.ledger.accounts().transfer({ key: 'first', ...LEG });
    for (const key of ['second', 'declined']) await site.ledger.resolve(key, { partition: 1 });
    await db.succeeds(site, 'run --once');
    assert.deepEqual(await listed(), ['review second']);
  });

  test('it keeps the lost opens, freezes, limits and expiries', async (context) => {
    const { site, db, lose } = await setUp(context);
    const accounts = () => site.ledger.accounts();
    await accounts().open(['suspect', 'capped', 'idle'].map((id) => ({ id, asset: 'EUR/2' })));
    for (const key of ['due', 'captured-later', 'untouched']) await accounts().hold({ key, ...LEG });
    await lose(async () => {
      await accounts().open({ id: 'newcomer', asset: 'EUR/2', max: 777n });
      await accounts().update({ key: 'freeze', id: 'suspect', status: 'frozen' });
      await accounts().update({ key: 'cap', id: 'capped', max: 9n });
      await accounts().transfer({ key: 'paid', ...LEG });
      await accounts().hold({ key: 'short', ...LEG, expiresInMs: 1 });
      for (const hold of ['due', 'captured-later']) await accounts().adjust({ key: `end-${hold}`, hold, by: 0n, expiresAt: new Date() });
      for (const id of ['short', 'due', 'captured-later'])
        await until('the expiry', async () => (await accounts().getHold(id))?.state === 'expired');
    }, '--replace');
    await using admin = await Ledgerline.connect(site.url, { reconcile: true, defaultDeadlineMs: READY_MS });
    await admin.accounts().capture({ key: 'capture', hold: 'captured-later' });
    const earlier = await stateRows(db, (table) => `ledger.${table} AS row`);
    await db.succeeds(site, REWIND);
    await checkKeptState(db, { schema: 'ledger', rewind: 1, earlier });
    assert.deepEqual(
      await db.rows("SELECT FROM ledger.lost_accounts WHERE id = 'idle' UNION SELECT FROM ledger.lost_holds WHERE state = 'open'"),
      [],
    );
    const section = 'docs/reference/mirror.md#finding-lost-changes';
    const listed = async (index: number) => (await db.pool.query(blockIn(section, 'sql', index))).rows;
    assert.deepEqual(
      (await listed(0)).map(({ action, id, status, max }) => `${action} ${id} ${status} ${max}`),
      ['update capped open 9', 'open newcomer open 777', 'update suspect frozen null'],
    );
    assert.deepEqual(
      (await listed(1)).map(({ id, present_state }) => `${id} ${present_state}`),
      ['captured-later captured', 'due open', 'short null'],
    );
  });

  test('a planted bug that overwrites a lost release with a later capture is detected', async (context) => {
    const { site, db, lose } = await setUp(context);
    await site.ledger.accounts().hold({ key: 'hold', ...LEG });
    await lose(async () => {
      await site.ledger.accounts().transfer({ key: 'paid', ...LEG });
      await site.ledger.accounts().release({ key: 'release', hold: 'hold' });
    });
    await site.ledger.accounts().capture({ key: 'capture', hold: 'hold' });
    const earlier = await stateRows(db, (table) => `ledger.${table} AS row`);
    const change = { file: 'cmd/feeds/mirror/rewind.js', find: 'await keepOverwrittenRows(batch, options);', replace: '' };
    await withBug({ name: 'overwritten-hold', story: '', ...change }, { copied: ['cmd'] }, async (root) => {
      const buggy: { MirrorDatabase: typeof MirrorDatabase } = await import(`${root}test/support/mirror.js`);
      await new buggy.MirrorDatabase(postgres, db.address.database).succeeds(site, REWIND);
    });
    await assert.rejects(checkKeptState(db, { schema: 'ledger', rewind: 1, earlier }), /"state": "released"/);
  });

  test('a running instance rewinds by itself, to an empty log too, and reopens many holds', async (context) => {
    const { scope, site, db, equalsRebuild, lose } = await setUp(context);
    const keys = Array.from({ length: 1_030 }, (_, at) => `many-${at}`);
    await Promise.all(keys.map((id) => site.ledger.accounts().open({ id, asset: 'EUR/2' })));
    await Promise.all(keys.map((key) => site.ledger.accounts().hold({ key, from: 'a', to: key, amount: 0n })));
    const child = spawn(
      process.execPath,
      [MAIN, 'mirror', 'run', '--rewind', '--url', site.url, '--database', db.url, '--timeout', '60s'],
      { stdio: 'ignore' },
    );
    scope.after(async () => void child.kill('SIGKILL'));
    await db.caughtUp(site.ledger);
    const reaches = (offset: number) =>
      until('the rewind', async () => (await db.rows(`SELECT FROM ledger.progress WHERE log_offset = ${offset}`)).length > 0);
    await lose(() => Promise.all(keys.map((hold) => site.ledger.accounts().release({ key: `release-${hold}`, hold }))));
    await reaches(1 + 2 * keys.length);
    await equalsRebuild('ledger');
    await site.restore(await site.backUp(), '--to', '0');
    await reaches(0);
    await equalsRebuild('ledger');
  });

  test('a kill changes nothing, and `--once` then waits for the lease and rewinds', async (context) => {
    const { scope, site, db, equalsRebuild, lose } = await setUp(context, { partitions: 2 });
    await lose(() => pay(site.ledger, 5));
    await db.rows(`CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(600); END';
      CREATE TRIGGER stall AFTER UPDATE ON ledger.progress FOR EACH ROW EXECUTE FUNCTION stall()`);
    const earlier = await db.contents();
    const child = spawn(
      process.execPath,
      [MAIN, 'mirror', 'run', '--rewind', '--url', site.url, '--database', db.url, '--timeout', '60s'],
      { stdio: 'ignore' },
    );
    scope.after(async () => void child.kill('SIGKILL'));
    const stalled = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    await until('the rows were moved', async () => (await db.rows(`SELECT ${stalled}`)).length > 0);
    await Promise.all([exitOf(child), child.kill('SIGKILL')]);
    await db.rows(`SELECT pg_terminate_backend(pid) ${stalled}; DROP FUNCTION stall CASCADE`);
    assert.deepEqual(await db.contents(), earlier);
    await db.succeeds(site, REWIND);
    assert.deepEqual(await db.rows('SELECT rewind, count(*) FROM ledger.lost_transactions GROUP BY 1'), [[1, '10']]);
    await equalsRebuild('ledger');
  });

  test("users' grants, foreign keys and publications stay, and no reference moves to a new transaction", async (context) => {
    const { site, db, equalsRebuild, lose } = await setUp(context);
    await lose(async () => {
      await site.ledger.accounts().open({ id: 'lost', asset: 'EUR/2' });
      await site.ledger.accounts().hold({ key: 'hold', ...LEG, to: 'lost' });
      await site.ledger.accounts().capture({ key: 'capture', hold: 'hold' });
    });
    await pay(site.ledger, 5);
    const toTransaction = 'FOREIGN KEY (partition, log_offset) REFERENCES ledger.transactions';
    await db.rows(`CREATE ROLE feed LOGIN; CREATE ROLE auditor LOGIN; GRANT USAGE ON SCHEMA ledger TO feed, auditor;
      GRANT SELECT ON ALL TABLES IN SCHEMA ledger TO auditor;
      GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA ledger TO feed; GRANT DELETE ON ledger.ledgerline_records TO feed;
      ALTER TABLE ledger.postings ADD ${toTransaction}, ADD FOREIGN KEY (partition, account) REFERENCES ledger.accounts;
      ALTER TABLE ledger.holds ADD ${toTransaction}, ADD FOREIGN KEY (partition, to_account) REFERENCES ledger.accounts;
      CREATE TABLE notes (partition int, log_offset bigint PRIMARY KEY, ${toTransaction} INITIALLY DEFERRED); INSERT INTO notes VALUES (1, 1), (1, 4);
      CREATE PUBLICATION named FOR TABLE ${MIRROR_TABLES.map((table) => `ledger.${table}`)};
      CREATE PUBLICATION whole FOR ALL TABLES WITH (publish = 'insert, update')`);
    const [earlier, url] = [await db.contents(), socketUrl({ ...db.address, user: 'feed' })];
    for (const privilege of ['CREATE ON SCHEMA ledger', ...MIRROR_TABLES.slice(0, -1).map((table) => `DELETE ON "ledger".${table}`)]) {
      const grant = `GRANT ${privilege} TO feed`;
      assert.match((await db.command(site, REWIND, url)).err, new RegExp(grant));
      await db.rows(grant);
    }
    assert.match((await db.command(site, REWIND, url)).err, /REJECTED: PostgreSQL rejected the rewind: .*\(1, 4\) is still referenced/);
    assert.deepEqual(await db.contents(), earlier);
    await db.rows('DELETE FROM notes WHERE log_offset = 4');
    const { stderr } = await runProcess(MAIN, `${REWIND} --url ${site.url} --database ${url}`);
    assert.deepEqual(stderr.match(/the publication \w+ \w+/g), ['the publication whole omits', 'the publication whole includes']);
    await db.succeeds(site, 'verify --full', socketUrl({ ...db.address, user: 'auditor' }));
    await equalsRebuild('ledger');
  });

  test('it rewinds to a snapshot at which the restored log starts', async (context) => {
    const { site, db, lose } = await setUp(context, { storage: { retention: 'snapshot' } });
    // They overflow the first log segment.
    for (let count = 0; count < 25; count++) await site.ledger.submit({ type: 'large', data: 'x'.repeat(50_000) });
    await db.succeeds(site, 'run --once');
    await until('the log is compacted', async () => {
      await site.command('snapshot', 'now');
      return site.ledger.get(1).then(
        () => false,
        ({ code }) => code === 'COMPACTED',
      );
    });
    await lose(() => site.ledger.accounts().update({ key: 'freeze', id: 'a', status: 'frozen' }));
    await assert.rejects(site.ledger.get(26), { code: 'COMPACTED' });
    for (const line of [REWIND, 'verify --full']) await db.succeeds(site, line);
    await pay(site.ledger, 2);
    for (const line of ['run --once', 'verify --full']) await db.succeeds(site, line);
    assert.deepEqual(await db.rows('SELECT DISTINCT status FROM ledger.accounts'), [['open']]);
  });

  test('a mirror of the last release is rewound, and that release continues it', {
    skip: needs('the release history'),
  }, async (context) => {
    const [{ site, db, equalsRebuild }, { main }] = [await setUp(context), await releasedVersion(LAST_RELEASE)];
    const refundAndMirror = async (key: string): Promise<void> => {
      await site.ledger.accounts().reverse({ key, of: 'paid', amount: 1n });
      await runProcess(main, `run --once --url ${site.url} --database ${db.url}`);
    };
    await site.ledger.accounts().transfer({ key: 'paid', ...LEG });
    await site.ledger.accounts().reverse({ key: 'kept', of: 'paid', amount: 1n });
    const backup = await site.backUp();
    await refundAndMirror('lost');
    await site.restore(backup);
    await db.succeeds(site, REWIND);
    await refundAndMirror('new');
    await db.succeeds(site, 'run --once');
    await equalsRebuild('ledger');
    assert.deepEqual(await db.rows('SELECT key FROM ledger.lost_transactions'), [['lost']]);
  });

  test('the last release and this build rewind the same mirror in turn', { skip: needs('the release history') }, async (context) => {
    const [{ site, db, equalsRebuild, lose }, { main }] = [await setUp(context), await releasedVersion(LAST_RELEASE)];
    for (const [key, program] of Object.entries({ first: main, second: MAIN, third: main })) {
      await lose(() => site.ledger.accounts().transfer({ key, ...LEG }));
      await runProcess(program, `${REWIND} --url ${site.url} --database ${db.url}`);
    }
    await runProcess(main, `verify --full --url ${site.url} --database ${db.url}`);
    await equalsRebuild('ledger');
    assert.equal(String(await db.rows('SELECT rewind, key FROM ledger.lost_transactions ORDER BY 1')), '1,first,2,second,3,third');
    assert.equal(
      String(await db.rows('SELECT rewind, id, balance FROM ledger.lost_accounts ORDER BY 1, 2')),
      [1, 2, 3].map((rewind) => `${rewind},a,-5,${rewind},b,5`).join(),
    );
  });
});

function runProcess(main: string, line: string) {
  return promisify(execFile)(process.execPath, [main, 'mirror', ...line.split(' '), '--timeout', '60s'], { timeout: READY_MS });
}
