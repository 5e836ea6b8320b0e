// How a feed connects to PostgreSQL: the forms of the URL, the sources of the password, and the refused databases.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createPrivateKey } from 'node:crypto';
import { appendFile, chown, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { openDatabase } from '../../../cmd/feeds/database.ts';
import { DatabasePool } from '../../../cmd/feeds/database-pool.ts';
import { describeError } from '../../../cmd/shared/exit.ts';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { Authority } from '../../support/certificates.ts';
import { MirrorDatabase, openAccounts, socketUrl } from '../../support/mirror.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs, postgresDirectory } from '../../support/prerequisites.ts';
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

const ENCRYPTION = 'SELECT ssl::text FROM pg_stat_ssl WHERE pid = pg_backend_pid()';

/** Returns `true` or `false`, or the error with its hint. */
async function encryptionOf(url: string, env = {}): Promise<string> {
  try {
    const pool = await openDatabase(url, { timeoutMs: 60_000, env });
    return (await pool.query(ENCRYPTION).finally(() => pool.end())).rows[0].ssl;
  } catch (error) {
    return JSON.stringify(describeError(error));
  }
}

/** A server on 127.0.0.1 that offers TLS. The login `plain` must not use it, and `certified` needs a certificate. */
async function startWithTls(context: TestContext) {
  const [server, authority, [port]] = await Promise.all([TestPostgres.start(context), Authority.make(context), freePorts(1)]);
  await server.pool().query('CREATE ROLE plain LOGIN; CREATE ROLE certified LOGIN');
  await server.crash();
  const data = join(server.address.host, 'data');
  const [{ cert, key }, { uid, gid }] = [await authority.issueForLoopback(), await stat(data)];
  const rules = 'host all postgres all trust\nhostnossl all plain all trust\nhostssl all certified all cert\n';
  for (const [name, text] of Object.entries({
    'server.crt': cert,
    'server.key': key,
    'ca.crt': await readFile(authority.ca),
    'pg_hba.conf': rules,
  })) {
    await writeFile(join(data, name), text, { mode: 0o600 });
    await chown(join(data, name), uid, gid);
  }
  await appendFile(join(data, 'postgresql.conf'), `ssl = on\nssl_ca_file = 'ca.crt'\nport = ${port}\n`);
  await server.restart('127.0.0.1');
  return { port, ca: authority.ca, client: await authority.issue('/CN=certified') };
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
    const { code, err } = await standby.command(testing, 'run --once --schema replicated');
    assert.match(err, /the database is a standby/);
    assert.equal(code, 3);
    await standby.succeeds(testing, 'verify --full --schema replicated');
    const hosts = [join(db.address.host, 'absent'), standby.address.host, db.address.host].map(encodeURIComponent);
    for (const url of [`postgres://postgres@${hosts}/${db.address.database}`, `${db.url}&host=${hosts}&sslmode=require`])
      await db.succeeds(testing, 'run --once --schema replicated', url);
  });

  test('a statement of the first checks has a deadline', async (context) => {
    const pool = new DatabasePool(db.url, { timeoutMs: 500 });
    context.after(() => pool.end());
    await assert.rejects(pool.query('SELECT pg_sleep(60)'), /timeout/);
  });

  test('a remote host needs a valid certificate, or an explicit sslmode', async (context) => {
    const { port, ca } = await startWithTls(context);
    // This spelling reaches the server on loopback, but counts as remote. The certificate does not name it.
    const at = (user: string) => `postgres://${user}@127.1:${port}/postgres`;
    for (const env of [{}, { PGSSLMODE: '' }, { PGSSLMODE: 'verify_full' }])
      for (const url of [at('postgres'), at('plain'), `${at('plain')}?ssl=`, `${at('plain')}?sslmode=`])
        assert.match(await encryptionOf(url, env), /cannot use TLS with PostgreSQL.*sslrootcert=FILE/, url);
    assert.match(await encryptionOf(at('postgres'), { PGSSLROOTCERT: ca }), /use a host that the certificate names/);
    assert.equal(await encryptionOf(`${at('postgres')}?sslmode=no-verify`), 'true');
    assert.equal(await encryptionOf(`${at('plain')}?sslmode=disable`), 'false');
    for (const PGSSLMODE of ['disable', 'allow']) assert.equal(await encryptionOf(at('plain'), { PGSSLMODE }), 'false');
  });

  test('what psql connects to is reached with the same encryption, or the error names the parameter', async (context) => {
    const { port, ca, client } = await startWithTls(context);
    const [closed] = await freePorts(1);
    const at = (user: string, host = '127.0.0.1') => `postgres://${user}@${host}:${port}/postgres`;
    const locked = join(await temporaryDirectory(context), 'locked.key');
    const encoding = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'secret' } as const;
    await writeFile(locked, createPrivateKey(await readFile(client.key)).export(encoding), { mode: 0o600 });
    const cases: readonly (readonly [url: string, env?: Record<string, string>, hint?: RegExp])[] = [
      [at('postgres')],
      [at('plain')],
      [`${at('postgres')}?sslmode=disable`],
      [at('postgres'), { PGSSLMODE: 'disable' }],
      [at('postgres'), { PGSSLMODE: 'verify-full', PGSSLROOTCERT: ca }],
      [`${at('postgres')}?sslmode=require`, { PGSSLROOTCERT: ca }],
      [`${at('postgres')}?sslmode=verify-full&sslrootcert=${ca}`],
      [at('postgres'), { PGSSLKEY: locked }],
      [`${at('certified')}?sslpassword=secret`, { PGSSLCERT: client.certificate, PGSSLKEY: locked }],
      [at('certified'), { PGSSLCERT: client.certificate, PGSSLKEY: client.key }],
      [`${at('postgres', `127.0.0.1:${closed},127.0.0.1`)}?target_session_attrs=read-write`],
      ['postgres://postgres@/postgres', { PGHOST: '127.0.0.1,127.0.0.1', PGPORT: `${closed},${port}` }],
      [`${at('postgres')}?sslmode=require`, {}, /sslrootcert=FILE.*sslmode=no-verify/],
      [at('postgres'), { PGSSLMODE: 'require' }, /sslmode=no-verify/],
      [`${at('postgres', 'localhost')}?sslmode=verify-ca&sslrootcert=${ca}`, {}, /uselibpqcompat=true/],
      [`${at('postgres')}_absent?dbname=postgres`, {}, /dbname, which is not supported/],
    ];
    for (const [url, env = {}, hint] of cases) {
      const { stdout } = await promisify(execFile)(join(postgresDirectory() ?? '', 'psql'), ['-XAt', url, '-c', ENCRYPTION], { env });
      assert.match(await encryptionOf(url, env), hint ?? new RegExp(`^${stdout.trim()}$`), url);
    }
    for (const advised of ['sslmode=no-verify', `sslmode=verify-ca&uselibpqcompat=true&sslrootcert=${ca}`])
      assert.equal(await encryptionOf(`${at('postgres', 'localhost')}?${advised}`), 'true');
    for (const unusable of [client.key, dirname(ca), `${ca}.absent`, 'system']) {
      assert.match(await encryptionOf(`${at('postgres')}?sslrootcert=${unusable}`), /sslrootcert/);
      assert.match(await encryptionOf(at('postgres'), { PGSSLMODE: 'verify-full', PGSSLROOTCERT: unusable }), /PGSSLROOTCERT/);
    }
    assert.equal(await encryptionOf(`${at('plain')}?ssl=`), 'false');
    assert.match(await encryptionOf(at('certified')), /sslcert/);
    assert.match(await encryptionOf(`${at('plain')}?sslmode=no-verify`), /sslmode/);
  });
});
