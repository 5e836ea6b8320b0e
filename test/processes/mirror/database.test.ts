// How a feed connects to PostgreSQL: the forms of the URL, the sources of the password, and the refused databases.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { MirrorDatabase, openAccounts, socketUrl } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, command, temporaryDirectory, until } from '../../support/processes.ts';

const PASSWORD = 'hunter2 @/#';
const cleanups = new Cleanups();
let postgres: TestPostgres;
let testing: MemoryLedger;
let db: MirrorDatabase;

/** The URL of the login `finance`, which needs a password. */
function financeUrl(password?: string): string {
  return socketUrl({ ...db.address, user: password === undefined ? 'finance' : `finance:${encodeURIComponent(password)}` });
}

describe('the database of a feed', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
    testing = await memoryLedger();
    cleanups.after(() => testing.close());
    await openAccounts(testing.ledger);
    db = await MirrorDatabase.create(postgres);
    await db.rows(`CREATE ROLE finance LOGIN PASSWORD '${PASSWORD}'; GRANT CREATE ON DATABASE ${db.address.database} TO finance`);
    const rules = 'local all finance scram-sha-256\nlocal all all trust\nlocal replication all trust\n';
    await writeFile(String((await db.rows('SHOW hba_file'))[0]), rules);
    await postgres.crash();
    await postgres.restart();
    await until('the pool has reconnected', () => db.rows('SELECT').then(Boolean, () => false));
  });
  after(() => cleanups.run());

  test('a wrong URL, login or database is reported without the password', async (context) => {
    const withoutServer = await temporaryDirectory(context);
    const user = 'finance:hunter2';
    for (const [url, code, message] of [
      ['password=hunter2 dbname=books', 2, /--database is not a PostgreSQL URL/],
      ['postgres://finance:hunter2@[/books', 2, /--database is not a valid URL/],
      [socketUrl({ ...db.address, user: 'finance:hunter2%ff' }), 2, /--database is not a valid URL/],
      [financeUrl('hunter2'), 2, /refused the connection: password authentication failed for user "finance"/],
      [`${financeUrl()}&password=hunter2`, 2, /password authentication failed/],
      [socketUrl({ ...db.address, user: 'postgres:hunter2', database: 'absent' }), 2, /database "absent" does not exist/],
      [socketUrl({ ...db.address, user, host: withoutServer }), 3, /UNREACHABLE: cannot connect to PostgreSQL: connect ENOENT/],
    ] as const) {
      const result = await db.command(testing, 'run', url);
      assert.match(result.err, message);
      assert.doesNotMatch(result.out + result.err, /hunter2/);
      assert.equal(result.code, code, result.err);
    }
    assert.deepEqual(await db.objects(), [['public', null]]);
  });

  test('the password can come from the URL, PGPASSWORD or a password file', async (context) => {
    const home = await temporaryDirectory(context);
    const run = (url: string, env: Record<string, string> = {}) =>
      command(['mirror', 'run', '--once', '--database', url], { url: testing.url, env: { HOME: home, ...env } });
    const without = await run(financeUrl());
    assert.match(without.err, /refused the connection: .*\n.*PGPASSWORD or ~\/.pgpass/);
    await db.succeeds(testing, 'run --once', financeUrl(PASSWORD));
    const fromVariable = await run(financeUrl(), { PGPASSWORD: PASSWORD, NODE_PG_FORCE_NATIVE: '1' });
    await writeFile(join(home, '.pgpass'), `*:*:${db.address.database}:finance:${PASSWORD}\n`, { mode: 0o600 });
    for (const { code, err } of [fromVariable, await run(financeUrl())]) {
      assert.equal(code, 0, err);
      assert.doesNotMatch(err, /hunter2|Warning/);
    }
  });

  test('every form of a Unix socket works', async () => {
    const { host, user, database } = db.address;
    for (const url of [
      db.url,
      `postgresql://${user}@${encodeURIComponent(host)}/${database}`,
      `socket:${host}?db=${database}&user=${user}`,
    ])
      await db.succeeds(testing, 'run --once --schema sockets', url);
  });

  test('a database that is not UTF-8 is refused', async () => {
    const latin1 = await MirrorDatabase.create(postgres, "ENCODING 'LATIN1' TEMPLATE template0");
    const { code, err } = await latin1.command(testing, 'run');
    assert.match(err, /the database has the encoding LATIN1\n.*ENCODING 'UTF8'/);
    assert.deepEqual([code, await latin1.objects()], [2, [['public', null]]]);
  });

  test('a standby can be verified, but not written', async () => {
    await db.succeeds(testing, 'run --once --schema replicated');
    const standby = new MirrorDatabase(await postgres.standby(), db.address.database);
    const { code, err } = await standby.command(testing, 'run --schema replicated');
    assert.match(err, /the database is a standby/);
    assert.equal(code, 2);
    await standby.succeeds(testing, 'verify --schema replicated');
  });
});
