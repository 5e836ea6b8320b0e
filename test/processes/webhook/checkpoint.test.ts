// The checkpoint of a webhook: `--from`, `move`, stored filters, several instances, and faults of the database.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdir, rename, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { postgresStore } from '@ledgerline/client/postgres';
import type { Pool } from 'pg';
import { startPgBouncer, TestPostgres } from '../../support/postgres.ts';
import { has, NEWER_NODE, needs } from '../../support/prerequisites.ts';
import { Cleanups, MAIN, temporaryDirectory, until } from '../../support/processes.ts';
import { fromNow, type Instance, memoryWebhook, urlOf } from './instances.ts';

const SOCKET = '.s.PGSQL.5432';
const LIVE = /"state":"live"/;
const WAITING = /"state":"waiting"/;
const RECORDS = 'ledgerline_webhooks.ledgerline_records';

describe('a webhook on PostgreSQL', { skip: needs('PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let postgres: TestPostgres;
  let pool: Pool;
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
    pool = postgres.pool();
  });
  after(() => cleanups.run());

  const webhook = (context: TestContext, name: string, partitions = 1) => memoryWebhook(context, name, urlOf(postgres), partitions);
  const recordsOf = async (name: string, database = pool) =>
    (await database.query(`SELECT * FROM ${RECORDS} WHERE key LIKE $1 ORDER BY key`, [`%webhook/${name}%`])).rows;
  const stored = (name: string, offset: number, database = pool) =>
    until(`offset ${offset} is stored`, async () =>
      new RegExp(`p1-\\w+-1-${offset}-`).test(JSON.stringify(await recordsOf(name, database))),
    );

  test('applies --from only without a checkpoint, and logs that', async (context) => {
    const { receiver, spawn, note } = await webhook(context, 'now');
    await note();
    const first = spawn(await fromNow());
    await first.logs(/"level":"warn".*"webhook-without-checkpoint".*"partition":1,"offset":2,/);
    first.kill('SIGKILL');
    await first.exits(null);
    await pool.query(`DELETE FROM ${RECORDS} WHERE key = 'turn/webhook/now'`);
    await note();
    const second = spawn('--from now');
    await receiver.receives(await note());
    await second.stop();
    assert.deepEqual(receiver.offsets, [2, 3]);
    assert.doesNotMatch(second.err, /without-checkpoint/);
  });

  test('skips nothing after it has lost its checkpoint, and refuses a start that could', async (context) => {
    const { receiver, run, status, note } = await webhook(context, 'lost', 2);
    await note();
    await run('--from now').exits(2, /no checkpoint for partition 1.*\n.*write --from \d{4}-[-\dT:]+Z,/);
    await run('--from 2999-01-01T00:00Z').exits(2, /in the future/);
    assert.match((await status()).err, /has no webhook lost/);
    const from = await fromNow();
    const first = run(from);
    await receiver.receives(await note());
    await first.stop();
    await note();
    await pool.query(`DELETE FROM ${RECORDS} WHERE key LIKE '%webhook/lost%'`);
    await run('--from now').exits(2, /no checkpoint/);
    const second = run(from);
    await receiver.receives(3);
    await second.stop();
    assert.deepEqual(receiver.offsets, [2, 2, 3]);
  });

  test('shares nothing with a consumer of the same name', async (context) => {
    const { ledger, receiver, run, note } = await webhook(context, 'same');
    const handled: number[] = [];
    await using _consumer = ledger.consume({ name: 'same', store: postgresStore({ pool }), handle: ({ offset }) => handled.push(offset) });
    await note();
    await until('the consumer has the first', () => handled.length === 1);
    const instance = run();
    await receiver.receives(await note());
    await until('the consumer has both', () => handled.length === 2);
    await instance.stop();
    assert.deepEqual([handled, receiver.offsets].flat(), [1, 2, 1, 2]);
  });

  test('is moved past a failing event and back while it runs, and a mistaken move changes nothing', async (context) => {
    const { receiver, run, move, note } = await webhook(context, 'moved', 2);
    await Promise.all([note(), note(), note()]);
    assert.match((await move('--partition 1 --offset 1')).err, /NOT_FOUND: .* no checkpoint of the webhook moved in partition 1/);
    assert.deepEqual(await recordsOf('moved'), []);
    receiver.respond = (response, { event }) => response.writeHead(event.data.offset === 2 ? 422 : 200).end();
    const instance = run('--partition 1');
    await receiver.receives(2);
    await stored('moved', 1);
    for (const [flags, code, message] of [
      ['--offset 3', 2, /has 2 partitions/],
      ['--partition 1 --offset 5', 2, /beyond the end .*\n.*--offset 4 skips everything/],
      ['--partition 1 --offset 0', 2, /whole number from 1/],
      ['--partition 2 --offset 1', 1, /no checkpoint/],
      ['--partition 3 --offset 1', 2, /UNKNOWN_PARTITION/],
    ] as const) {
      const result = await move(flags);
      assert.equal(result.code, code, result.err);
      assert.match(result.err, message);
    }
    assert.match((await move('--partition 1 --offset 3')).out, /continues at offset 3 of partition 1: it skips offsets 2 to 2\n/);
    await stored('moved', 3);
    receiver.respond = (response) => response.end();
    const { out } = await move('--partition 1 --offset 1 -o json');
    assert.deepEqual(JSON.parse(out), { name: 'moved', partition: 1, offset: 1, previousOffset: 4 });
    await receiver.receives(3, 2);
    await run('--partition 2').exits(2, /has the filters `--partition 1`/);
    await instance.stop();
    await move('--partition 1 --offset 1');
    assert.match((await move('--partition 1 --offset 4')).out, /skips offsets 1 to 3/);
    assert.deepEqual(receiver.offsets.slice(-4), [3, 1, 2, 3]);
    receiver.checkIds();
  });

  test('skips a failing event without repeating those that were delivered after it', async (context) => {
    const { receiver, run, move, note } = await webhook(context, 'skipped');
    await Promise.all([note(), note(), note(), note()]);
    receiver.respond = (response, { event }) => response.writeHead(event.data.offset === 1 ? 422 : 200).end();
    const instance = run('--concurrency 2');
    await stored('skipped', 4);
    assert.match((await move('--offset 2')).out, /it skips offsets 1 to 1\n/);
    await instance.stop();
    const next = run();
    await receiver.receives(await note());
    await next.stop();
    assert.deepEqual(
      receiver.offsets.filter((offset) => offset > 1),
      [2, 3, 4, 5],
    );
  });

  test('refuses a filter that cannot match, before storing it', async (context) => {
    const { run, status } = await webhook(context, 'unmatched');
    for (const filter of [
      '--type transaction.committed',
      '--type transaction.declined',
      '--type pay*',
      '--account merchants:*',
      '--caller m*',
    ])
      assert.ok((await run(`${filter}`).exits(2)).includes(filter.replace(/^\S+ /, '')), filter);
    assert.match((await status()).err, /NOT_FOUND/);
  });

  test('sends what a filter that cannot match has skipped, after the moves of its hint', async (context) => {
    const { receiver, run, followHint, note } = await webhook(context, 'unmatchable');
    await note('pay');
    const from = await fromNow();
    const skipped = await note('pay');
    const first = run(`--type other ${from}`);
    await receiver.receives(await note('other'));
    await first.stop();
    await run('--type pay* --from now').exits(2, /then run `ledgerline webhook move .* --offset OFFSET .*where OFFSET is/);
    const moves = [...(await run(`--type pay* ${from}`).exits(2)).matchAll(/`ledgerline webhook move .*?`/g)];
    assert.equal(moves.length, 2);
    for (const [move] of moves) await followHint(move);
    const corrected = run('--type pay');
    await receiver.receives(skipped);
    await corrected.stop();
    assert.deepEqual(receiver.offsets, [skipped + 1, skipped], 'nothing from before its start');
  });

  test('refuses other filters, whatever their order, until the move of its hint', async (context) => {
    const { receiver, run, followHint, note } = await webhook(context, 'filters', 2);
    const first = run('--type a --type b');
    await receiver.receives(await note('a'));
    await first.stop();
    const second = run('--type b --type a --type b --partition 2 --partition 1 --concurrency 2');
    await receiver.receives(await note('b'));
    await second.stop();
    await note('c');
    const before = await recordsOf('filters');
    for (const flags of ['--declined', '--partition 1', '--account a', '--account-prefix a', '--tag a=b', '--caller a'])
      await run(`--type a --type b ${flags}`).exits(2, /has the filters `--type a --type b --partition 1 --partition 2`, and this/);
    const err = await run('--type c').exits(2);
    assert.deepEqual(await recordsOf('filters'), before);
    assert.match(await followHint(err), /its position is unchanged/);
    const third = run('--type c --from now');
    await receiver.receives(3);
    await third.stop();
    await run('--type a --type b').exits(2, /has the filters `--type c /);
    assert.deepEqual(receiver.offsets, [1, 2, 3]);
  });

  test('keeps its filters after a move that skips or replays events', async (context) => {
    const { receiver, run, move, note } = await webhook(context, 'mistyped');
    const instance = run('--type a');
    await receiver.receives(await note('a'));
    await instance.stop();
    for (const offset of [1, 2]) {
      assert.equal((await move(`--offset ${offset}`)).code, 0);
      const mistyped = run('--type aa');
      const isStored = async () => JSON.stringify(await recordsOf('mistyped')).includes('"aa');
      await until('it exits or stores its filters', async () => mistyped.code !== undefined || isStored());
      assert.match(mistyped.err, /has the filters `--type a /);
    }
  });

  test('applies new filters from the checkpoint of every partition, also where it had delivered out of order', async (context) => {
    const { receiver, run, followHint, note } = await webhook(context, 'widened', 2);
    for (const type of ['a', 'b', 'a']) await note(type);
    receiver.respond = (response, { event }) => response.writeHead(event.data.offset === 1 ? 500 : 200).end();
    const narrow = run('--type a --concurrency 2');
    await stored('widened', 3);
    await narrow.stop();
    receiver.respond = (response) => response.end();
    assert.match(await followHint(await run('--type a --type b').exits(2)), /delivered out of order are sent again/);
    receiver.deliveries.length = 0;
    const wide = run('--type a --type b');
    await receiver.receives(await note('a'));
    await wide.stop();
    assert.deepEqual(receiver.offsets, [1, 2, 3, 4]);
  });

  test('fails over and moves behind PgBouncer in transaction mode', { skip: needs('PgBouncer') }, async (context) => {
    const host = await startPgBouncer(context, postgres.address);
    const { receiver, run, move, note } = await memoryWebhook(context, 'pooled', urlOf(postgres, { host }));
    const first = run();
    await receiver.receives(await note());
    const second = run();
    await first.stop();
    await stored('pooled', await note());
    assert.equal((await move('--offset 1')).code, 0);
    await receiver.receives(2, 2);
    await second.stop();
    assert.deepEqual(receiver.offsets, [1, 2, 1, 2]);
  });

  test('logs a warning of the process as JSON', async (context) => {
    const { spawn } = await webhook(context, 'warned');
    const instance = spawn('', [
      process.execPath,
      '--import',
      `data:text/javascript,process.on('SIGUSR2',()=>process.emitWarning('planted'))`,
    ]);
    await instance.logs(LIVE);
    instance.kill('SIGUSR2');
    await instance.logs(/planted/);
    await instance.stop();
    assert.match(instance.err, /"level":"warn".*"planted"/);
    assert.doesNotMatch(instance.err, /^[^{\n]/m);
  });

  test('stops a paused instance that resumes with the old filters', async (context) => {
    const { receiver, run, spawn, move, note } = await webhook(context, 'fenced');
    const old = spawn('--type a');
    await receiver.receives(await note('a'));
    await stored('fenced', 1);
    old.kill('SIGSTOP');
    assert.equal((await move('--offset 2')).code, 0);
    await note('b');
    receiver.respond = (response) => response.writeHead(410).end();
    await run('--type b').exits(1, /GONE/);
    receiver.respond = (response) => response.end();
    await note('c');
    old.kill('SIGCONT');
    await old.exits(2, /has the filters `--type b/);
    const next = run('--type b');
    await receiver.receives(2, 2);
    await next.stop();
    assert.deepEqual(receiver.offsets, [1, 2, 2]);
  });

  test('fails over from a paused and from a killed instance, with the same ids and no gap', async (context) => {
    const { receiver, spawn, note } = await webhook(context, 'failover');
    const first = spawn();
    await first.logs(LIVE);
    const second = spawn();
    await second.logs(WAITING);
    const faults = new Map([
      [10, () => first.kill('SIGSTOP')],
      [20, () => [second.kill('SIGKILL'), first.kill('SIGCONT')]],
    ]);
    receiver.respond = (response, { event: { data } }) => {
      faults.get(data.offset)?.();
      faults.delete(data.offset);
      response.end();
    };
    await Promise.all(Array.from({ length: 30 }, () => note()));
    await receiver.receives(30);
    await first.stop();
    const all = Array.from({ length: 30 }, (_, at) => at + 1);
    assert.deepEqual([...new Set(receiver.offsets)], all);
    assert.ok(receiver.offsets.length > all.length, 'the events in flight were repeated');
    receiver.checkIds();
  });

  test('repeats nothing after a lost reply to a commit, and waits for a restart of the database', async (context) => {
    const host = await temporaryDirectory(context);
    let lost = 0;
    let isArmed = false;
    const relay = createServer((near) => {
      const far = connect(join(postgres.address.host, SOCKET));
      let sent = '';
      for (const socket of [near, far]) socket.on('error', () => {}).on('close', () => [near.destroy(), far.destroy()]);
      near.on('data', (chunk) => {
        sent = (chunk.includes('BEGIN') ? '' : sent) + chunk;
        far.write(chunk);
      });
      far.on('data', (chunk) => {
        if (!isArmed || !sent.includes('/place/') || !chunk.includes('COMMIT')) return void near.write(chunk);
        [isArmed, lost] = [false, lost + 1];
        near.destroy();
      });
    });
    await once(relay.listen(join(host, SOCKET)), 'listening');
    context.after(() => void relay.close());
    const { receiver, spawn, note } = await memoryWebhook(context, 'outage', urlOf(postgres, { host }));
    const instance = spawn();
    await instance.logs(LIVE);
    isArmed = true;
    await note();
    await until('a reply is lost', () => lost === 1);
    await stored('outage', await note());
    assert.deepEqual(receiver.offsets, [1, 2]);

    await postgres.crash();
    await spawn().exits(3, /UNREACHABLE: cannot connect to PostgreSQL/);
    await note();
    await postgres.restart();
    await stored('outage', await note());
    await instance.stop();
    assert.deepEqual([...new Set(receiver.offsets)], [1, 2, 3, 4]);
    receiver.checkIds();
  });

  test('repeats events after a restore of the database, and stops if the restore has no checkpoint', async (context) => {
    await pool.query('CREATE DATABASE books');
    const { receiver, run, note } = await memoryWebhook(context, 'restored', urlOf(postgres, { database: 'books' }));
    const restore = async (backup: string): Promise<void> => {
      await pool.query('DROP DATABASE books WITH (FORCE)');
      await pool.query(`CREATE DATABASE books TEMPLATE ${backup}`);
    };
    const first = run();
    await receiver.receives(await note());
    await first.stop();
    await pool.query('CREATE DATABASE backup TEMPLATE books');
    const second = run('--from now');
    await receiver.receives(await note());
    await stored('restored', await note(), postgres.pool({ database: 'books' }));
    await restore('backup');
    await note();
    await receiver.receives(3, 2);
    await receiver.receives(await note());
    assert.deepEqual(receiver.offsets.slice(-4), [2, 3, 4, 5]);
    receiver.checkIds();
    await restore('template0');
    await second.exits(1, /the checkpoint of the webhook restored has disappeared/);
    await note();
    await run('--from now').exits(2, /no checkpoint/);
    const third = run();
    await receiver.receives(6);
    await third.stop();
  });

  test('refuses the checkpoint of another cluster before it writes or sends, even if that is only an offset', async (context) => {
    const [own, other] = [await webhook(context, 'foreign'), await webhook(context, 'foreign')];
    await Promise.all([other.note(), other.note(), other.note()]);
    const instance = own.run();
    await own.receiver.receives(await own.note());
    await instance.stop();
    for (const message of [/the log has diverged/, /offset 1, belongs to the cluster/]) {
      const before = await recordsOf('foreign');
      assert.match(await other.run().exits(1, message), /OTHER_HISTORY: the webhook foreign cannot continue in partition 1/);
      assert.deepEqual([await recordsOf('foreign'), other.receiver.offsets], [before, []]);
      assert.match((await other.status()).out, /lag unknown: the checkpoint belongs to the cluster/);
      await own.move('--offset 2');
    }
    const running = own.run();
    await own.receiver.receives(await own.note());
    assert.match((await other.move('--offset 3')).out, /of another cluster/);
    await running.exits(1, /OTHER_HISTORY/);
    const adopted = other.run();
    await other.receiver.receives(3);
    await adopted.stop();
    assert.deepEqual(other.receiver.offsets, [3]);
  });

  test('starts no second checkpoint beside its default file, and can change its database', {
    skip: needs('a newer Node.js'),
  }, async (context) => {
    const { receiver, spawn, run, move, note, env, directory } = await memoryWebhook(context, 'beside', '');
    const file = join(directory, 'beside.webhook.db');
    const deliver = async (instance: Instance): Promise<void> => receiver.receives(await note()).then(() => instance.stop());
    await deliver(spawn('', [NEWER_NODE]));
    env.LEDGERLINE_DATABASE = urlOf(postgres);
    await spawn('--from now').exits(2, /has the checkpoint file (\S+), but .*\n.*`--database \1`/);
    await spawn('--database other.db', [NEWER_NODE]).exits(2, /has the checkpoint file/);
    await deliver(spawn(`--from now --database ${file}`, [NEWER_NODE]));

    const options = { cwd: directory, env: { ...env, LEDGERLINE_DATABASE: '' } };
    assert.match((await promisify(execFile)(NEWER_NODE, [MAIN, 'webhook', 'status'], options)).stdout, /^webhook beside.*next offset 3,/s);
    await note();
    await rename(file, `${file}.old`);
    const changed = spawn(await fromNow());
    await changed.logs(LIVE);
    await move('--offset 3');
    await receiver.receives(3);
    await changed.stop();
    await deliver(run());
    assert.deepEqual(receiver.offsets, [1, 2, 3, 4]);
  });

  test('exits at startup if the login lacks a privilege', async (context) => {
    await pool.query('CREATE DATABASE locked');
    await pool.query('CREATE ROLE hooks LOGIN');
    const { receiver, run, note } = await memoryWebhook(context, 'locked', urlOf(postgres, { database: 'locked', user: 'hooks' }));
    await run().exits(2, /permission denied for database locked. The login needs CREATE/);
    await pool.query('GRANT CREATE ON DATABASE locked TO hooks');
    const instance = run();
    await receiver.receives(await note());
    await instance.stop();
    const admin = postgres.pool({ database: 'locked' });
    for (const privilege of ['DELETE', 'UPDATE', 'INSERT', 'SELECT']) {
      await admin.query(`GRANT ALL ON ${RECORDS} TO hooks; REVOKE ${privilege} ON ${RECORDS} FROM hooks`);
      await run().exits(2, /permission denied for table/);
    }
  });
});

describe('a webhook on SQLite', () => {
  test('keeps its checkpoint in NAME.webhook.db, and warns if that is lost', { skip: needs('a newer Node.js') }, async (context) => {
    const { receiver, spawn, note, directory } = await memoryWebhook(context, 'orders', '');
    for (const isNew of [true, false]) {
      const instance = spawn('', [NEWER_NODE]);
      await receiver.receives(await note());
      await instance.stop();
      assert.equal(instance.err.includes('webhook-without-checkpoint'), isNew);
    }
    assert.deepEqual([receiver.offsets, await readdir(directory)].flat(), [1, 2, 'orders.webhook.db', 'secret']);
    await rm(join(directory, 'orders.webhook.db'));
    await spawn('', [NEWER_NODE]).logs(/"webhook-without-checkpoint","database":".*orders.webhook.db"/);
    await writeFile(join(directory, 'notes.txt'), 'not a database');
    await spawn('--database notes.txt', [NEWER_NODE]).exits(1, /cannot use .*notes.txt: file is not a database/);
  });

  test('creates no file without an SQLite library, or for a mistyped move', async (context) => {
    const { spawn, move, directory } = await memoryWebhook(context, 'orders', '');
    const hideSqlite = `data:text/javascript,const get=process.getBuiltinModule;process.getBuiltinModule=(id)=>id==='node:sqlite'?undefined:get(id)`;
    // The native addon of better-sqlite3 may be installed.
    const instance = spawn('', [process.execPath, '--no-addons', '--import', hideSqlite]);
    await instance.exits(2, /has no node:sqlite.*\n.*Node.js 22.13 or newer, or give --database a PostgreSQL URL/);
    const { err } = await move(`--offset 1 --database ${join(directory, 'typo.db')}`);
    assert.match(err, has('SQLite') ? /typo.db has no checkpoint/ : /has no node:sqlite/);
    assert.deepEqual(await readdir(directory), ['secret']);
  });
});
