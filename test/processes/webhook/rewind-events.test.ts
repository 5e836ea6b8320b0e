// `log.rewound` after real restores: when the notice is sent, and what the example receiver makes of it.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { issue } from '../../../cmd/shared/authority.ts';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { RewindEvent } from '../../../rpc/http/webhook-event.ts';
import { asset, excluding, fund, startSite } from '../../support/lost-site.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until, variablesFor } from '../../support/processes.ts';
import { startPython, urlOf, webhookOf } from './instances.ts';
import { type Receiver, SECRET } from './receiver.ts';

const FLAGS = '--rewind';
const MERCHANT = 'merchants:7';

/** The offset of each transaction, and `restored OFFSET` for a notice. */
function eventsOf({ deliveries }: Receiver): (string | number)[] {
  return deliveries.map(({ event: { type, data } }) => (type === 'log.rewound' ? `restored ${data.restoredOffset}` : data.offset));
}

describe('the event log.rewound', { skip: needs('PostgreSQL'), concurrency: 2 }, () => {
  const cleanups = new Cleanups();
  let database: string;
  before(async () => {
    database = urlOf(await TestPostgres.start(cleanups));
  });
  after(() => cleanups.run());

  test('precedes all other events, despite failures, a crash, a move and a second restore', async (context) => {
    const site = await startSite(context);
    const pay = async (...keys: string[]) => {
      for (const key of keys) await site.accounts.transfer(fund(key, 'ann', 1n));
    };
    const webhook = (name: string) => webhookOf(context, name, { ...variablesFor(site.cluster), LEDGERLINE_DATABASE: database });
    const all = await Promise.all([webhook('failing'), webhook('idle'), webhook('ahead'), webhook('stopped'), webhook('steady')]);
    const [failing, idle, ahead, stopped, steady] = all;
    const delivers = async ({ run, receiver }: typeof idle, flags: string, events: (string | number)[]) => {
      receiver.deliveries.length = 0;
      const instance = run(flags);
      await until(`${events}`, () => receiver.deliveries.length >= events.length || instance.code !== undefined);
      await instance.stop();
      assert.deepEqual(eventsOf(receiver), events);
      return receiver.deliveries[0] ?? assert.fail();
    };
    const restore = async () => {
      await site.lose();
      for (const { env, receiver } of all) {
        Object.assign(env, variablesFor(site.cluster));
        receiver.deliveries.length = 0;
      }
    };
    await pay('kept');
    await site.save();
    await pay('lost');
    await Promise.all([failing, stopped, steady].map((one) => delivers(one, '', [1, 2, 3])));
    await delivers(idle, `${FLAGS} --account bob`, [1]);
    // Offset 3 is acknowledged, but the checkpoint stays before the fork. The consumer itself then rewinds.
    const { respond } = ahead.receiver;
    ahead.receiver.respond = (response, { event }) => response.writeHead(event.data.offset === 2 ? 500 : 204).end();
    const blocked = ahead.run('--concurrency 4');
    await ahead.receiver.receives(3);
    await blocked.stop();
    ahead.receiver.respond = respond;

    // The cluster is paused, and commits nothing.
    await restore();
    const notice = await delivers(idle, `${FLAGS} --account bob`, ['restored 2']);
    assert.deepEqual(RewindEvent.parse(notice.event).data, { partition: 1, restoredOffset: 2, cluster: site.ledger.cluster });
    await ahead.run().exits(1, /OTHER_HISTORY/);
    assert.deepEqual(eventsOf(ahead.receiver), []);
    await delivers(ahead, FLAGS, ['restored 2', 2]);

    assert.equal((await site.run('resume', '--force')).code, 0);
    await pay('new', 'newer');
    // The resume is a void at offset 3.
    await delivers(steady, FLAGS, ['restored 2', 4, 5]);
    failing.receiver.respond = (response) => response.writeHead(500).end();
    const killed = failing.spawn(`${FLAGS} --concurrency 8`);
    const shown = new RegExp(`blocked by offset 3, webhook-id ${notice.id}\n.*log.rewound: the receiver responded with 500`);
    await until('the status shows the failure', async () => shown.test((await failing.status()).out));
    killed.kill('SIGKILL');
    await killed.exits(null, /log.rewound of partition 1 was not delivered/);
    assert.equal((await failing.move('--offset 2')).code, 0);
    failing.receiver.respond = (response) => response.writeHead(410).end();
    await failing.run(FLAGS).exits(1, /GONE: the event log.rewound/);
    assert.deepEqual([...new Set(failing.receiver.deliveries.map(({ id }) => id))], [notice.id]);
    failing.receiver.respond = respond;

    await site.save();
    await restore();
    await delivers(failing, FLAGS, ['restored 2', 2, 4, 5]);
    await stopped.followHint(await stopped.run().exits(1, /OTHER_HISTORY/), '3');
    await delivers(stopped, '', ['restored 2', 4, 5]);
    assert.notEqual((await delivers(steady, FLAGS, ['restored 5'])).id, notice.id);
  });

  test("gives the example receiver the ledger's totals after an exclusion", { skip: needs('Python') }, async (context) => {
    const site = await startSite(context, { isTls: true });
    const orders = ['kept', 'unrefunded', 'excluded', 'replayed', 'refunded', 'partial', 'later'];
    const centsOf = (order: string) => 10n ** BigInt(orders.indexOf(order) + 1);
    const pay = (order: string) => site.accounts.transfer({ ...fund(order, MERCHANT, centsOf(order)), tags: { order } });
    const startShop = async (name: string) => {
      const webhook = await webhookOf(context, name, { LEDGERLINE_DATABASE: database });
      const [cwd, [port]] = [webhook.directory, await freePorts(1)];
      const url = `http://127.0.0.1:${port}/`;
      await writeFile(join(cwd, 'orders.secret'), SECRET);
      startPython(context, [resolve('docs/webhook-receiver.py'), String(port)], cwd);
      await until('the receiver listens', () => fetch(url).then(Boolean, () => false));
      const program = `import sqlite3, sys
rows = sqlite3.connect("orders.db", isolation_level=None).execute(sys.argv[1])
sys.stderr.write(" ".join(str(row[0]) for row in rows))`;
      const sql = (text: string) => startPython(context, ['-c', program, text], cwd).exits(0);
      await sql(`INSERT INTO orders (id, merchant, cents) VALUES ${orders.map((id) => `('${id}', '${MERCHANT}', ${centsOf(id)})`)}`);
      let { cluster } = site.ledger;
      return async (paid: string, undone: string): Promise<void> => {
        const directory = resolve(site.cluster.configFile('n1'), '../..');
        if (name === 'scoped') await issue(join(directory, 'certs'), { name, role: 'scoped', days: 1 }, { isNew: false });
        const { certificate, key } = tlsFilesOf(name === 'scoped' ? name : 'operator', directory);
        Object.assign(webhook.env, variablesFor(site.cluster), { LEDGERLINE_TLS_CERTIFICATE: certificate, LEDGERLINE_TLS_KEY: key });
        if (name === 'scoped' && cluster !== site.ledger.cluster)
          await webhook.followHint(await webhook.run(`${FLAGS} --to ${url}`).exits(1, /OTHER_HISTORY: .*\n.*gets a new id/));
        cluster = site.ledger.cluster;
        const instance = webhook.run(`${FLAGS} --to ${url} --concurrency 4`);
        const end = `next offset ${(await site.ledger.committedOffset()) + 1},`;
        await until(`${name} has caught up`, async () => instance.code !== undefined || (await webhook.status()).out.includes(end));
        await instance.stop();
        const state = ['id FROM orders WHERE paid', 'cents FROM totals', 'order_id FROM review'].map((rows) => sql(`SELECT ${rows}`));
        assert.deepEqual(await Promise.all(state), [paid, String(await site.balanceOf(MERCHANT)), ''], name);
        if (name === 'unscoped') assert.equal(await sql('SELECT key FROM undone ORDER BY key'), undone);
      };
    };
    const shops = await Promise.all(['unscoped', 'scoped'].map(startShop));
    const havePaid = (paid: string, undone = '') => Promise.all(shops.map((check) => check(paid, undone)));
    await site.accounts.open([{ id: MERCHANT, asset }]);
    await site.accounts.grant({ key: 'grant', name: 'scoped', read: [MERCHANT], readTags: ['order'] });
    for (const order of orders.slice(0, 2)) await pay(order);
    await site.save();
    for (const order of orders.slice(2, 6)) await pay(order);
    await site.accounts.reverse({ key: 'bad-refund', of: 'unrefunded' });
    await site.accounts.reverse({ key: 'refund', of: 'refunded' });
    await site.accounts.reverse({ key: 'part', of: 'partial', amount: 7n });
    await havePaid('kept excluded replayed partial');

    const { source } = await site.lose();
    assert.equal((await site.replay(source, ...excluding('1:excluded', '1:bad-refund'), '--yes')).code, 0);
    assert.equal((await site.run('resume')).code, 0);
    await havePaid('kept unrefunded replayed partial', 'bad-refund excluded');
    await pay('later');
    await site.accounts.reverse({ key: 'late-refund', of: 'replayed' });
    await havePaid('kept unrefunded partial later', 'bad-refund excluded');
  });
});
