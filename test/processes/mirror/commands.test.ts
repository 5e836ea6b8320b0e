// `ledgerline mirror run` and `verify` as a user runs them: the checks before the first write, the objects of users,
// and the differences that `verify` finds.
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { postgresStore } from '@ledgerline/client/postgres';
import { type MemoryLedgerOptions, memoryLedger } from '@ledgerline/client/testing';
import { MIRROR_TABLES, MirrorDatabase, openAccounts, pay, socketUrl } from '../../support/mirror.ts';
import { readPage } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, command, commandInProcess, exitOf, startCommand, until } from '../../support/processes.ts';

const [, REBUILD = ''] = /```sql\n(ALTER SCHEMA .*)\n/.exec(readPage('docs/mirror.md')) ?? [];
const cleanups = new Cleanups();
let postgres: TestPostgres;

async function startLedger(context: TestContext, options: MemoryLedgerOptions = {}) {
  const testing = await memoryLedger(options);
  context.after(() => testing.close());
  return testing;
}

/** A ledger with three accounts and five transfers in each partition, and an empty database. */
async function setUp(context: TestContext, options: MemoryLedgerOptions = {}) {
  const testing = await startLedger(context, options);
  await openAccounts(testing.ledger);
  await pay(testing.ledger, 5);
  return { testing, ledger: testing.ledger, db: await MirrorDatabase.create(postgres) };
}

/** Creates a login without privileges, and returns its name and URL. */
async function addLogin(db: MirrorDatabase): Promise<{ readonly user: string; readonly url: string }> {
  const user = `of_${db.address.database}`;
  await db.rows(`CREATE ROLE ${user} LOGIN`);
  return { user, url: socketUrl({ ...db.address, user }) };
}

describe('ledgerline mirror', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  test('the commands of the page copy every partition, and continue where they stopped', async (context) => {
    const { testing, ledger, db } = await setUp(context, { partitions: 2 });
    const [run, verify] = (readPage('docs/mirror.md').match(/(?<=^ledgerline )mirror[ \w-]+/gm) ?? []).map((line) =>
      line.trim().split(' '),
    );
    const options = { url: testing.url, env: { LEDGERLINE_DATABASE: db.url } };
    const first = await command(run ?? [], options);
    assert.deepEqual([first.code, first.out], [0, 'partition 1 is mirrored up to offset 6\npartition 2 is mirrored up to offset 6\n']);
    await pay(ledger, 2);
    await db.succeeds(testing, 'run --once');
    const verified = await command(verify ?? [], options);
    assert.deepEqual(verified, {
      code: 0,
      out: 'the mirror matches the ledger at offset 8 of partition 1, offset 8 of partition 2\n',
      err: '',
    });
    assert.deepEqual(await db.rows('SELECT id, balance FROM ledger.accounts WHERE partition = 2 ORDER BY id'), [
      ['a', '-711'],
      ['b', '704'],
      ['c', '7'],
    ]);
    assert.deepEqual(await db.rows('SELECT cursor FROM ledger.progress WHERE partition = 1'), [[(await ledger.get(8))?.place]]);
  });

  test('it serves metrics and probes, reports an idle ledger, and releases its lease on SIGTERM', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    const child = startCommand(['mirror', 'run', '--database', db.url, '--listen', '127.0.0.1:0'], { url: testing.url });
    let log = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      log += text;
    });
    await until('the mirror is live', () => log.includes('caught up with the log'));
    const get = (path: string) => fetch(`http://127.0.0.1:${/"port":(\d+)/.exec(log)?.[1]}${path}`);
    assert.deepEqual([(await get('/livez')).status, (await get('/readyz')).status], [200, 200]);
    await until('the offset is a metric', async () =>
      (await (await get('/metrics')).text()).includes('ledgerline_feed_offset{partition="1",feed="mirror/ledger"} 6\n'),
    );
    const idleSince = new Date();
    await until(
      'checked_at advances',
      async () => (await db.rows('SELECT FROM ledger.progress WHERE checked_at > $1', [idleSince])).length > 0,
    );

    // The lease holder does the work of `--once`.
    await pay(ledger, 1);
    assert.equal(await db.succeeds(testing, 'run --once'), 'partition 1 is mirrored up to offset 7\n');
    assert.deepEqual(await db.rows('SELECT count(*) FROM ledger.transactions'), [['7']]);

    child.kill('SIGTERM');
    assert.deepEqual(await exitOf(child), [0, null], log);
    assert.deepEqual(await db.rows('SELECT key FROM ledger.ledgerline_records WHERE value IS NOT NULL ORDER BY key'), [
      ['mirror'],
      ['refunds-mirrored'],
    ]);
  });

  test('on a terminal, it shows progress while it catches up, and clears the bar before it logs', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await db.succeeds(testing, 'run --once');
    await db.rows(`CREATE TABLE gate AS SELECT 1;
      CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS
        'BEGIN WHILE EXISTS (TABLE public.gate) LOOP PERFORM pg_sleep(0.05); END LOOP; RETURN NULL; END';
      CREATE TRIGGER wait AFTER INSERT ON ledger.postings EXECUTE FUNCTION wait()`);
    await pay(ledger, 2);
    const child = startCommand(['mirror', 'run', '--database', db.url], { url: testing.url, isTerminal: true });
    let err = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      err += text;
    });
    await until('the bar is shown', () => err.includes('6/8 transactions'));
    await db.rows('DELETE FROM gate');
    await until('it is live', () => err.includes('caught up with the log'));
    child.kill('SIGTERM');
    assert.deepEqual(await exitOf(child), [0, null], err);
    const afterClearing = err.split('\n').map((line) => line.split('\x1b[2K').at(-1));
    for (const line of afterClearing) assert.match(line ?? '', /^(\{.*\})?$/);
  });

  test('an empty ledger has a checked row of progress for each partition', async (context) => {
    const [testing, db] = [await startLedger(context, { partitions: 2 }), await MirrorDatabase.create(postgres)];
    await db.succeeds(testing, 'run --once --schema select');
    await db.succeeds(testing, 'verify --schema select');
    assert.deepEqual(await db.rows('SELECT partition, log_offset, checked_at IS NOT NULL FROM "select".progress ORDER BY 1'), [
      [1, '0', true],
      [2, '0', true],
    ]);
    const other = await db.command(await startLedger(context, { partitions: 2, seed: 2 }), 'run --once --schema select');
    assert.match(other.err, /OTHER_HISTORY: .*the tables belong to cluster/);
  });

  test('a missing database or an invalid schema name is a usage error', async () => {
    assert.match((await commandInProcess(['mirror', 'run'])).err, /USAGE: no database is given/);
    for (const schema of ['Ledger', 'a"b', 'a.b', '1a', 'pg_books', 'a'.repeat(64), 'ledgerline']) {
      const { code, err } = await commandInProcess(['mirror', 'run', '--database', socketUrl(postgres.address), '--schema', schema]);
      assert.equal(code, 2, err);
      assert.match(err, /not a valid name|reserved for views/);
    }
  });

  test('a schema of something else, of another cluster or of a later release is refused, and nothing is written', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await db.rows('CREATE SCHEMA shop; CREATE TABLE shop.accounts (id int)');
    for (const [name, table] of Object.entries({ totals: 'CREATE TABLE totals (id int)', bare: 'SELECT' })) {
      const store = postgresStore({ pool: db.pool });
      await using view = ledger.view({ name, store, clear: async (client) => void (await client.query(table)), apply: () => {} });
      await view.read(() => undefined);
    }
    for (const schema of ['ledger', 'later', 'partial']) await db.succeeds(testing, `run --once --schema ${schema}`);
    await db.rows(`UPDATE later.ledgerline_records SET value = replace(value, '"version":1', '"version":2'); DROP TABLE partial.holds`);
    const [shorter, longer] = [await startLedger(context, { seed: 2 }), await startLedger(context, { seed: 3 })];
    await openAccounts(longer.ledger);
    await pay(longer.ledger, 9);
    const state = async () => [await db.objects(), await db.contents(), await db.rows('SELECT xmin, * FROM ledger.ledgerline_records')];
    const earlier = await state();
    for (const [cluster, schema, code, message] of [
      [testing, 'shop', 2, /the schema shop is not a mirror, and has the table accounts/],
      [testing, 'totals_1', 2, /the schema totals_1 is not a mirror, and has the table totals/],
      [testing, 'bare_1', 2, /the schema bare_1 is not a mirror/],
      [testing, 'partial', 2, /the mirror lacks the table partial.holds/],
      [testing, 'later', 1, /VERSION: .* have version 2, and this release supports 1/],
      [shorter, 'ledger', 1, /OTHER_HISTORY: the schema ledger mirrors another cluster.*\n {2}next step: check --url/],
      [longer, 'ledger', 1, /OTHER_HISTORY: the schema ledger mirrors another cluster/],
    ] as const) {
      for (const name of ['run', 'verify']) {
        const result = await db.command(cluster, `${name} --schema ${schema}`);
        assert.match(result.err, message);
        assert.equal(result.code, code);
      }
    }
    assert.match((await db.command(testing, 'verify --schema absent')).err, /the schema absent has no mirror/);
    assert.deepEqual(await state(), earlier);
  });

  test('each missing privilege is named before anything is written, and an empty schema is enough', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    const { user, url } = await addLogin(db);
    const grantsWhatIsNamed = async (line: string, privilege: string): Promise<void> => {
      const earlier = await db.objects();
      const { code, err } = await db.command(testing, line, url);
      assert.deepEqual([code, /`(GRANT .*?)`/.exec(err)?.[1]], [2, `GRANT ${privilege} TO ${user}`], err);
      assert.deepEqual(await db.objects(), earlier);
      await db.rows(`GRANT ${privilege} TO ${user}`);
    };
    await db.rows('CREATE SCHEMA ledger');
    await grantsWhatIsNamed('run', 'USAGE ON SCHEMA ledger');
    await grantsWhatIsNamed('run', 'CREATE ON SCHEMA ledger');
    // Two first instances race to create the tables.
    await Promise.all([db.succeeds(testing, 'run --once', url), db.succeeds(testing, 'run --once', url)]);
    assert.deepEqual(new Set((await db.objects()).map(([schema]) => schema)), new Set(['ledger', 'public']));
    await db.rows(`REVOKE UPDATE ON ledger.holds FROM ${user}`);
    await grantsWhatIsNamed('run', 'UPDATE ON "ledger".holds');
    await grantsWhatIsNamed('run --schema second', `CREATE ON DATABASE ${db.address.database}`);
    await pay(ledger, 1);
    for (const schema of ['ledger', 'second']) await db.succeeds(testing, `run --once --schema ${schema}`, url);
    assert.deepEqual(await db.contents('second'), await db.contents());
  });

  test('views, indexes, foreign keys and grants of users survive a restart and a rebuild', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    const { user, url } = await addLogin(db);
    await db.succeeds(testing, 'run --once');
    await db.rows(`CREATE VIEW ledger.volume AS SELECT sum(units) FROM ledger.postings WHERE side = 'credit';
      CREATE INDEX ON ledger.postings (account);
      ALTER TABLE ledger.postings ADD FOREIGN KEY (partition, account) REFERENCES ledger.accounts,
        ADD FOREIGN KEY (partition, log_offset) REFERENCES ledger.transactions;
      GRANT USAGE ON SCHEMA ledger TO ${user}; GRANT SELECT ON ALL TABLES IN SCHEMA ledger TO ${user}`);
    const objects = await db.objects();
    await pay(ledger, 1);
    await db.succeeds(testing, 'run --once');
    const contents = await db.contents();
    await db.rows(`TRUNCATE ${MIRROR_TABLES.map((table) => `ledger.${table}`)}`);
    await db.succeeds(testing, 'run --once');
    assert.deepEqual([await db.objects(), await db.contents(), await db.rows('TABLE ledger.volume')], [objects, contents, [['616']]]);
    await db.succeeds(testing, 'verify --full', url);
  });

  test('a constraint or a trigger that refuses a row stops the mirror, which skips nothing', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await db.succeeds(testing, 'run --once');
    await db.rows(`CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'`);
    const contents = await db.contents();
    await pay(ledger, 2);
    const skipping = (event: string, table: string) =>
      [
        `CREATE TRIGGER own BEFORE ${event} ON ledger.${table} FOR EACH ROW EXECUTE FUNCTION skip()`,
        `DROP TRIGGER own ON ledger.${table}`,
        new RegExp(`only 0 of \\d rows of ${table} were written`),
      ] as const;
    for (const [add, remove, message] of [
      [
        'ALTER TABLE ledger.postings ADD CONSTRAINT own CHECK (log_offset < 8)',
        'ALTER TABLE ledger.postings DROP CONSTRAINT own',
        /"own"; DETAIL: Failing row contains \(1, 8, /,
      ],
      skipping('INSERT', 'transactions'),
      skipping('UPDATE', 'accounts'),
    ] as const) {
      await db.rows(add);
      const { code, err } = await db.command(testing, 'run --once');
      assert.match(err, /REJECTED: PostgreSQL rejected offsets 7 to 8 of partition 1: /);
      assert.match(err, message);
      assert.deepEqual([code, await db.contents()], [1, contents]);
      await db.rows(remove);
    }
    await db.succeeds(testing, 'run --once');
    assert.match(await db.succeeds(testing, 'verify'), /at offset 8 /);
  });

  test('a COPY that fails before or after the server has read its megabytes stops the mirror in the same way', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await db.succeeds(testing, 'run --once');
    await db.rows(`ALTER TABLE ledger.transactions ADD CONSTRAINT own CHECK (type <> 'large');
      CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''refused early''; END';
      CREATE TRIGGER own BEFORE INSERT ON ledger.transactions EXECUTE FUNCTION refuse()`);
    await Promise.all(Array.from({ length: 12 }, () => ledger.submit({ type: 'large', data: new Uint8Array(900_000) })));
    for (const message of [/^1 .*REJECTED: .*refused early/s, /^1 .*REJECTED: .*"own"/s]) {
      const { code, err } = await db.command(testing, 'run --once');
      assert.match(`${code} ${err}`, message);
      await db.rows('DROP TRIGGER IF EXISTS own ON ledger.transactions');
    }
  });

  test('a batch shrinks until it fits the statement timeout', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await db.succeeds(testing, 'run --once');
    await db.rows(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS
        'BEGIN PERFORM pg_sleep(60) FROM added OFFSET 0 LIMIT (SELECT count(*) / 6 FROM added); RETURN NULL; END';
      CREATE TRIGGER slow AFTER INSERT ON ledger.transactions REFERENCING NEW TABLE AS added EXECUTE FUNCTION slow()`);
    await pay(ledger, 10);
    await db.caughtUp(ledger, db.start(context, ledger, { pool: postgres.pool({ ...db.address, statement_timeout: 500 }) }));
    await db.succeeds(testing, 'verify --full');
  });

  test("a batch also shrinks after the store's own timeout", async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await db.succeeds(testing, 'run --once');
    await db.rows(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1); RAISE division_by_zero; END';
      CREATE CONSTRAINT TRIGGER slow AFTER UPDATE ON ledger.progress INITIALLY DEFERRED
        FOR EACH ROW WHEN (NEW.log_offset > OLD.log_offset + 5) EXECUTE FUNCTION slow()`);
    await pay(ledger, 10);
    await db.caughtUp(ledger, db.start(context, ledger, { store: postgresStore({ pool: db.pool, timeoutMs: 500 }) }));
    await db.succeeds(testing, 'verify --full');
  });

  test('a prepared schema keeps its owner although the login is in a group, and a view leaves it alone', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    const { user, url } = await addLogin(db);
    await db.rows(`CREATE ROLE team ROLE ${user}; GRANT CREATE ON DATABASE ${db.address.database} TO team;
      CREATE SCHEMA books_1 AUTHORIZATION ${user}`);
    await db.succeeds(testing, 'run --once --schema books_1', url);
    // Earlier releases wrote no comment.
    await db.rows('COMMENT ON TABLE books_1.ledgerline_records IS NULL');
    await db.succeeds(testing, 'run --once --schema books_1', url);
    assert.deepEqual(await db.rows("SELECT FROM pg_shdepend WHERE deptype = 'o' AND refobjid = 'team'::regrole"), []);
    const store = postgresStore({ pool: db.pool });
    await using view = ledger.view({ name: 'books', store, clear: () => {}, apply: () => {} });
    await view.read(() => {});
    await view.rebuild();
    await until('the old build is dropped', async () => String(await store.spaces('books_')) === 'books_1,books_3');
    await db.succeeds(testing, 'verify --full --schema books_1');
  });

  test('the advice of verify and the statements of the page replace a damaged mirror, and keep its rows', async (context) => {
    const { testing, db } = await setUp(context);
    await db.succeeds(testing, 'run --once');
    await db.rows("UPDATE ledger.postings SET effective_at = '2025-02-01'");
    const damaged = await db.contents();
    assert.match(await db.succeeds(testing, 'verify'), /\nnot compared: dates, .*--full/);
    const advice = async () => /`ledgerline mirror (.*)`/.exec((await db.command(testing, 'verify --full')).out)?.[1] ?? '';
    await db.succeeds(testing, await advice());
    assert.equal(await advice(), 'run --once --schema ledger_v3');
    await db.rows(REBUILD);
    for (const line of ['run --once', 'verify --full']) await db.succeeds(testing, line);
    assert.deepEqual(await db.contents('ledger_old'), damaged);
  });

  test('verify --full finds a change in any column, and missing or extra rows that cancel', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await ledger.accounts().transfer({ key: 'sale', from: 'a', to: 'b', amount: 9n });
    await ledger.accounts().reverse({ key: 'refund', of: 'sale' });
    await ledger.accounts().hold({ key: 'h', from: 'a', to: 'b', amount: 5n, expiresAt: new Date('2100-01-01') });
    await db.succeeds(testing, 'run --once');
    for (const table of MIRROR_TABLES) await db.rows(`CREATE TABLE saved_${table} AS TABLE ledger.${table}`);
    const restore = MIRROR_TABLES.map((table) => `DELETE FROM ledger.${table}; INSERT INTO ledger.${table} TABLE saved_${table}`).join(';');
    const columns = await db.rows(`SELECT table_name, column_name, udt_name FROM information_schema.columns
      WHERE table_schema = 'ledger' AND table_name NOT IN ('progress', 'ledgerline_records')`);
    const others: Record<string, string> = { bool: 'true', timestamptz: "'1999-01-01'", jsonb: "'7'", _int8: "'{6}'", bytea: "'x'" };
    const changes = columns.map(([table, column, type]) => {
      const value = others[String(type)] ?? (type === 'text' ? `concat(${column}, 'x')` : `coalesce(${column}, 0) + 100`);
      return `UPDATE ledger.${table} SET ${column} = ${value}`;
    });
    for (const change of [
      ...changes,
      "UPDATE ledger.transactions SET reverses = '{6}' WHERE key = 'refund'",
      'DELETE FROM ledger.postings WHERE log_offset IN (7, 8)',
      'DELETE FROM ledger.holds',
      'UPDATE ledger.holds SET log_offset = 1',
      "INSERT INTO ledger.holds VALUES (2, 'extra', 'a', 'b', 'open', 1, NULL, 9)",
      `UPDATE ledger.progress SET cursor = '${(await ledger.get(8))?.place}'`,
    ]) {
      await db.rows(`${restore}; ${change}`);
      const { code, out, err } = await db.command(testing, 'verify --full');
      assert.equal(code, 6, `${change}: ${out}${err}`);
    }
  });

  test('verify --full accepts a hold and an account that change in a later batch', async (context) => {
    const { testing, ledger, db } = await setUp(context);
    await ledger.accounts().hold({ key: 'h', from: 'a', to: 'b', amount: 5n, expiresAt: new Date('2100-01-01') });
    await Promise.all(Array.from({ length: 11 }, () => ledger.submit({ type: 'large', data: new Uint8Array(900_000) })));
    await ledger.accounts().release({ key: 'released', hold: 'h' });
    await ledger.accounts().update({ key: 'frozen', id: 'c', status: 'frozen' });
    for (const line of ['run --once', 'verify --full']) await db.succeeds(testing, line);
    await db.rows("UPDATE ledger.holds SET state = 'open', units = 5; UPDATE ledger.accounts SET status = 'open'");
    const { out } = await db.command(testing, 'verify --full');
    assert.match(
      out,
      /^partition 1, account "c": it differs in status\npartition 1: the hold "h" differs in state, units\nthe mirror has 2 /,
    );
  });

  test('verify finds each changed, missing and extra row, as of the offset of the mirror', async (context) => {
    const { testing, ledger, db } = await setUp(context, { partitions: 2 });
    await ledger.accounts().transfer({ key: 'zero', from: 'a', to: 'c', amount: 0n });
    await db.succeeds(testing, 'run --once');
    await db.rows('CREATE SCHEMA saved');
    const tables = ['transactions', 'postings', 'accounts', 'progress'];
    for (const table of tables) await db.rows(`CREATE TABLE saved.${table} AS TABLE ledger.${table}`);
    await ledger.accounts().open({ id: 'later', asset: 'EUR/2' });
    await pay(ledger, 3);
    await db.succeeds(testing, 'verify');

    const posting = "partition = 2 AND log_offset = 2 AND leg = 0 AND side = 'credit'";
    const unbalanced = '2 a,b: leg 0 of offset 2 is not a debit and a credit that cancel';
    const copyOf = (table: string, where: string, change: string) =>
      `CREATE TEMP TABLE copy ON COMMIT DROP AS SELECT * FROM ${table} WHERE ${where}; UPDATE copy SET ${change}; INSERT INTO ${table} TABLE copy`;
    const cases: Readonly<Record<string, readonly string[]>> = {
      "UPDATE accounts SET balance = 6 WHERE partition = 2 AND id = 'c'": ['2 c: its balance is 6, not 5'],
      "UPDATE accounts SET asset = 'USD/2' WHERE partition = 1 AND id = 'a'": ['1 a: it or a posting has the asset "USD/2", not "EUR/2"'],
      "DELETE FROM accounts WHERE partition = 2 AND id = 'c'": ['2 c: its row in accounts is missing'],
      [copyOf('accounts', "id = 'a'", "id = 'later'")]: [
        '1 later: the ledger has no such account',
        '2 later: the ledger has no such account',
      ],
      [`UPDATE postings SET units = 101 WHERE ${posting}`]: ['2 b: the units of its postings sum to 506, not 505', unbalanced],
      [`UPDATE postings SET amount = 1.5 WHERE ${posting}`]: ['2 b: the amounts of its postings sum to 5.55, not 5.05', unbalanced],
      [`UPDATE postings SET counterparty = 'c' WHERE ${posting}`]: [unbalanced],
      [`UPDATE postings SET asset = 'USD/2' WHERE ${posting}`]: ['2 b: it or a posting has the asset "USD/2", not "EUR/2"'],
      "DELETE FROM postings WHERE units = 0 AND side = 'debit'": ['1 c: leg 0 of offset 7 is not a debit and a credit that cancel'],
      'DELETE FROM postings WHERE partition = 1 AND leg = 1': [
        '1 b: the units of its postings sum to 510, not 505',
        '1 b: the amounts of its postings sum to 5.10, not 5.05',
        '1 c: the units of its postings sum to 0, not 5',
        '1 c: the amounts of its postings sum to 0.00, not 0.05',
      ],
      [copyOf('postings', 'units = 0', 'log_offset = 8')]: ['1 a,c: leg 0 of offset 8 is beyond the checkpoint'],
      'DELETE FROM transactions WHERE partition = 1 AND log_offset IN (1, 3, 4, 7)': [
        '1 : transactions lacks offset 1',
        '1 : transactions lacks offsets 3 to 4',
        '1 : transactions lacks offset 7',
      ],
      [copyOf('transactions', 'log_offset = 7', 'partition = 2')]: ['2 : transactions has the extra offset 7'],
      [copyOf('transactions', 'log_offset = 7', 'partition = 3')]: ['3 : transactions has the extra offset 7'],
    };
    const restore = tables.map((table) => `DELETE FROM ledger.${table}; INSERT INTO ledger.${table} TABLE saved.${table}`).join(';');
    for (const [change, expected] of Object.entries(cases)) {
      await db.rows(`${restore}; SET LOCAL search_path = ledger; ${change}`);
      const { code, out, err } = await db.command(testing, 'verify -o json');
      assert.equal(code, 6, `${change}: ${out}${err}`);
      const { differences } = JSON.parse(out) as { differences: { partition: number; accounts: string[]; message: string }[] };
      assert.deepEqual(
        differences.map(({ partition, accounts, message }) => `${partition} ${accounts}: ${message}`),
        expected,
        change,
      );
    }
    await db.rows(`${restore}; INSERT INTO ledger.accounts SELECT 1, 'extra-' || n, 'EUR/2', 0 FROM generate_series(1, 2500) AS n`);
    const { out } = await db.command(testing, 'verify');
    assert.match(out, /^partition 1, account "extra-1": the ledger has no such account\n/);
    assert.match(out, /\nthe mirror has more than 1000 differences from the ledger at offset 7 of partition 1, /);
  });
});
