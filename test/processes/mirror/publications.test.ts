// A rebuild of a published mirror, with a real subscriber. A publication follows a renamed schema, so the documented
// swap must move it, or logical replication ends without a message.
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { pino } from 'pino';
import { openDatabase } from '../../../cmd/feeds/database.ts';
import { prepareMirror } from '../../../cmd/feeds/mirror/prepare-mirror.ts';
import { MIRROR_TABLES, MirrorDatabase, openAccounts, pay, socketUrl } from '../../support/mirror.ts';
import { blockIn } from '../../support/page.ts';
import { startPgBouncer, TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, READY_MS, until } from '../../support/processes.ts';
import { restorableSite } from '../../support/restorable-site.ts';

const SWAP = blockIn('docs/mirror.md#rebuilding', 'sql');
const PUBLISHED_SWAP = blockIn('docs/reference/mirror.md#rebuilding-published-tables', 'sql', 0);
const RESUBSCRIBE = blockIn('docs/reference/mirror.md#rebuilding-published-tables', 'sql', 1);
const TABLES = MIRROR_TABLES.map((table) => `ledger.${table}`).join(', ');
const cleanups = new Cleanups();
let postgres: TestPostgres;

/** Does what `mirror run --once` does, and returns its warnings. */
async function mirror(ledger: Ledgerline, url: string, schema = 'ledger'): Promise<string[]> {
  const warnings: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line) => void warnings.push(JSON.parse(line).msg) });
  const pool = await openDatabase(url, { timeoutMs: READY_MS });
  try {
    const connections = { ledger, pool, schema, timeoutMs: READY_MS, signal: new AbortController().signal };
    const { start } = await prepareMirror(connections, { once: true, rewind: false });
    await (await start(() => {}, log)).ended;
    return warnings;
  } finally {
    await pool.end();
  }
}

const namesIn = (warnings: readonly string[]) => warnings.map((warning) => /^the publication (.+?) covers/.exec(warning)?.[1]);
const statementIn = ([warning = '']: readonly string[]): string => /`(.*)`/.exec(warning)?.[1] ?? assert.fail(warning);

/** The page's statements for a subscriber of this database. */
function resubscription({ address }: MirrorDatabase): string[] {
  const connection = `host=${address.host} user=${address.user} dbname=${address.database}`;
  return RESUBSCRIBE.replace('host=db dbname=books', connection).split(/(?<=;)\n(?=.)/);
}

async function setUp(context: TestContext) {
  const [testing, db] = [await memoryLedger(), await MirrorDatabase.create(postgres, "ENCODING 'UTF8' TEMPLATE template0")];
  context.after(() => testing.close());
  const { ledger } = testing;
  await openAccounts(ledger);
  await mirror(ledger, db.url);
  return { ledger, db };
}

describe('the publications of a rebuilt mirror', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.startTuned(cleanups, ['wal_level = logical', 'fsync = off']);
  });
  after(() => cleanups.run());

  for (const [kind, objects] of Object.entries({ schema: 'TABLES IN SCHEMA ledger', table: `TABLE ${TABLES}` }))
    test(`one by ${kind} is named, and its subscriber has every row after the steps of the page`, async (context) => {
      const { ledger, db } = await setUp(context);
      const subscriber = await MirrorDatabase.create(await TestPostgres.start(context));
      await mirror(ledger, subscriber.url);
      const [drop = '', ...subscribe] = resubscription(db);
      const isCopied = async () => String(await subscriber.contents()) === String(await db.contents());
      await db.rows(`CREATE PUBLICATION books FOR ${objects}`);
      for (const step of subscribe) await subscriber.rows(step);
      await until('the first copy', async () => {
        return (await subscriber.rows("SELECT FROM pg_subscription_rel WHERE srsubstate <> 'r'")).length === 0 && isCopied();
      });
      assert.deepEqual(await mirror(ledger, db.url), []);

      await pay(ledger, 2);
      const warnings = await mirror(ledger, db.url, 'ledger_v2');
      assert.deepEqual(namesIn(warnings), ['books']);
      if (kind === 'schema') assert.ok(PUBLISHED_SWAP.replaceAll('\n', ' ').includes(statementIn(warnings)));
      await db.rows(kind === 'schema' ? PUBLISHED_SWAP : `${statementIn(warnings)}; ${SWAP}`);
      await pay(ledger, 1);
      assert.deepEqual(await mirror(ledger, db.url), []);

      // A refresh copies nothing, because the names are the same, so the two payments of the rebuild are missing.
      await subscriber.rows('ALTER SUBSCRIPTION books REFRESH PUBLICATION');
      const offsets = async () => String(await subscriber.rows('SELECT log_offset FROM ledger.transactions ORDER BY 1'));
      await until('the payment after the swap', async () => (await offsets()) === '1,4');
      for (const step of [drop, ...subscribe]) await subscriber.rows(step);
      await until('the second copy', isCopied);
      await pay(ledger, 1);
      await mirror(ledger, db.url);
      await until('a later payment', isCopied);
      await subscriber.rows(drop);
    });

  test('one of all tables stops a subscriber that lacks the new schema', async (context) => {
    const { ledger, db } = await setUp(context);
    const subscriber = await MirrorDatabase.create(await TestPostgres.start(context));
    await mirror(ledger, subscriber.url);
    await db.rows('CREATE PUBLICATION books FOR ALL TABLES');
    const [drop = '', ...subscribe] = resubscription(db);
    for (const step of subscribe) await subscriber.rows(step);
    assert.deepEqual(await mirror(ledger, db.url, 'ledger_v2'), []);
    await until(
      'it fails',
      async () => (await subscriber.rows('SELECT FROM pg_stat_subscription_stats WHERE apply_error_count > 0')).length > 0,
    );
    await subscriber.rows(drop);
  });

  test('the mirror after the swap names those that were left behind, until they are corrected', async (context) => {
    const { ledger, db } = await setUp(context);
    await db.rows(`CREATE TABLE notes (id int); CREATE PUBLICATION own FOR TABLE notes; CREATE PUBLICATION whole FOR ALL TABLES;
      CREATE PUBLICATION "My books" FOR TABLE notes, ledger.postings, ledger.holds`);
    await mirror(ledger, db.url, 'ledger_v2');
    await db.rows(`${SWAP} ALTER PUBLICATION "My books" ADD TABLE ledger.holds`);
    const warnings = await mirror(ledger, db.url);
    assert.deepEqual(namesIn(warnings), ['"My books"']);
    await db.rows(statementIn(warnings));
    const published = await db.rows(
      "SELECT schemaname || '.' || tablename FROM pg_publication_tables WHERE pubname = 'My books' ORDER BY 1",
    );
    assert.deepEqual([published.flat(), await mirror(ledger, db.url)], [['ledger.holds', 'ledger.postings', 'public.notes'], []]);
  });

  test('one with a column list or a row filter gets no statement that would publish more', async (context) => {
    const { ledger, db } = await setUp(context);
    await db.rows(`CREATE PUBLICATION narrow FOR TABLE ledger.accounts (partition, id);
      CREATE PUBLICATION short FOR TABLE ledger.postings WHERE (partition = 2)`);
    const warnings = await mirror(ledger, db.url, 'ledger_v2');
    assert.deepEqual(namesIn(warnings), ['narrow', 'short']);
    for (const warning of warnings) assert.match(warning, /^[^`]*same column lists and row filters[^`]*$/);
  });

  test('those of another ledger are ignored, but not those from before a restore', async (context) => {
    const { db } = await setUp(context);
    const scope = new Cleanups();
    context.after(() => scope.run());
    const site = await restorableSite(scope);
    await openAccounts(site.ledger);
    await mirror(site.ledger, db.url, 'earlier');
    await db.rows('CREATE PUBLICATION other FOR TABLE ledger.postings; CREATE PUBLICATION restored FOR TABLE earlier.postings');
    await site.restore(await site.backUp());
    assert.deepEqual(namesIn(await mirror(site.ledger, db.url, 'later')), ['restored']);
  });

  test('a login without privileges is warned, and neither a lock nor a hidden catalog stops its mirror', async (context) => {
    const { ledger, db } = await setUp(context);
    await db.rows(`CREATE PUBLICATION books FOR TABLE ${TABLES}; CREATE ROLE feed LOGIN; CREATE SCHEMA ledger_v2 AUTHORIZATION feed`);
    const url = socketUrl({ ...db.address, user: 'feed' });
    assert.deepEqual(namesIn(await mirror(ledger, url, 'ledger_v2')), ['books']);
    const locker = await db.pool.connect();
    await locker.query(`BEGIN; LOCK ${TABLES}, ledger.ledgerline_records`);
    assert.deepEqual(namesIn(await mirror(ledger, db.url, 'ledger_v3').finally(() => locker.release(true))), ['books']);
    await db.rows('REVOKE SELECT ON pg_publication FROM PUBLIC');
    await pay(ledger, 1);
    assert.match(String(await mirror(ledger, url, 'ledger_v2')), /^could not check the publications \(permission denied/);
    assert.deepEqual(await db.rows('SELECT log_offset FROM ledger_v2.progress'), [['2']]);
  });

  test('they are named behind PgBouncer', { skip: needs('PgBouncer') }, async (context) => {
    const { ledger, db } = await setUp(context);
    await using other = await memoryLedger();
    await mirror(other.ledger, db.url, 'other');
    await db.rows(`CREATE PUBLICATION books FOR TABLE ${TABLES}; CREATE PUBLICATION other FOR TABLE other.postings`);
    const url = socketUrl({ ...db.address, host: await startPgBouncer(context, postgres.address) });
    assert.deepEqual(namesIn(await mirror(ledger, url, 'ledger_v2')), ['books']);
  });
});
