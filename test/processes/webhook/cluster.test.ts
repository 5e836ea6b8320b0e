// Webhooks on a real node with TLS: scoped callers, an outage, a restore and compaction. The tests build on each other.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import { queueEvents } from '../../../client-sdk/examples/recipes/merchant-webhooks.ts';
import { issue } from '../../../cmd/shared/authority.ts';
import { DevCluster, freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { WebhookEvent } from '../../../rpc/http/webhook-event.ts';
import { liftDrill } from '../../support/drill.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { blockIn } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandsOf, READY_MS, ready, temporaryDirectory, until } from '../../support/processes.ts';
import { failureOf } from '../../support/sdk-world.ts';
import { checkSchema } from '../../unit/rpc/http/served-api.ts';
import { openShop, startPython, urlOf, webhookOf } from './instances.ts';
import { SECRET } from './receiver.ts';

const SHOP = { name: 'shop', keyPrefix: 'shop:', read: ['merchants:7'], readTags: ['order'] };
const cleanups = new Cleanups();

/** A cluster of one node, which is restored from `backup` if that is given. */
async function startSite(backup?: string) {
  const directory = await temporaryDirectory(cleanups);
  const storage = { retention: 'snapshot' };
  const cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 2, basePort: 0, isTls: true, storage });
  cleanups.after(() => cluster.stop('SIGKILL'));
  if (backup !== undefined) {
    await commandsOf(cluster).json('restore', backup, '--drill', '--config', cluster.configFile('n1'));
    await liftDrill(cluster.dataDirectory('n1'));
  }
  cluster.startNode('n1');
  for (const [name, role] of [
    ['shop', 'scoped'],
    ['rival', 'scoped'],
    ['cards', 'writer'],
  ] as const)
    await issue(join(directory, 'certs'), { name, role, days: 1 }, { isNew: true });
  await ready(cluster);
  const connect = async (name: string): Promise<Ledgerline> => {
    const ledger = await Ledgerline.connect(cluster.url, { tls: tlsFilesOf(name, directory), defaultDeadlineMs: READY_MS });
    cleanups.after(() => ledger.close());
    return ledger;
  };
  /** The connection flags of a caller. */
  const as = (name: string): string => {
    const { ca, certificate, key } = tlsFilesOf(name, directory);
    return `--url ${cluster.url} --tls-ca ${ca} --tls-certificate ${certificate} --tls-key ${key}`;
  };
  return { cluster, as, connect, admin: await connect('operator'), cards: (await connect('cards')).accounts() };
}

async function pay(accounts: Accounts, order: string, { to = 'merchants:7', amount = 100n } = {}): Promise<number> {
  const tags = { card: 'hidden', ...(order === 'untagged' ? {} : { order }) };
  return (await accounts.transfer({ key: `hidden:${order}`, from: 'buyer', to, amount, tags, data: 'hidden' })).offset;
}

describe('a webhook on a cluster', { skip: needs('PostgreSQL') }, () => {
  let site: Awaited<ReturnType<typeof startSite>>;
  let postgres: TestPostgres;
  const webhook = (name: string) => webhookOf(cleanups, name, { LEDGERLINE_DATABASE: urlOf(postgres) });
  before(async () => {
    [site, postgres] = await Promise.all([startSite(), TestPostgres.start(cleanups)]);
    await openShop(site.admin);
    await site.admin.accounts().grant({ key: 'grant', ...SHOP });
  });
  after(() => cleanups.run());

  test('sends a scoped caller nothing hidden, waits out an outage, and stops when the grant is revoked', async () => {
    const { as, admin, cards, cluster } = site;
    const { receiver, run } = await webhook('scoped');
    await run(as('shop')).exits(1, /FORBIDDEN: the webhook scoped cannot continue in partition 2/);
    await run(`${as('shop')} --partition 1 --account merchants:8`).exits(1, /FORBIDDEN: .*merchants:8/);
    const flags = `${as('shop')} --partition 1 --declined`;
    const instance = run(flags);
    const paid = await pay(cards, '1');
    await pay(cards, '2', { to: 'merchants:8' });
    await assert.rejects(pay(cards, '3', { amount: 99_999n }), { code: 'DECLINED' });
    await receiver.receives(paid);
    await cluster.kill('n1');
    await run(`${flags} --timeout 200ms`).exits(3, /UNREACHABLE/);
    cluster.startNode('n1');
    const untagged = await pay(cards, 'untagged');
    await receiver.receives(untagged);
    await admin.accounts().revoke({ key: 'revoke', name: 'shop' });
    const late = await pay(cards, '4');
    await instance.exits(1, /FORBIDDEN: the webhook scoped cannot continue in partition 1.*\n.*ledgerline webhook move/);
    assert.deepEqual(receiver.offsets, [1, paid, untagged]);
    const events = receiver.deliveries.map(({ event }) => event);
    assert.doesNotMatch(JSON.stringify(events), /hidden|merchants:8|cards/);
    assert.deepEqual(
      [events[1].data.tags, Object.keys(events[1].data.balances), events[2].data.tags],
      [{ order: '1' }, ['merchants:7'], undefined],
    );
    for (const event of events) checkSchema(WebhookEvent, event);

    await admin.accounts().grant({ key: 'grant-again', ...SHOP });
    const again = run(flags);
    await receiver.receives(late);
    await again.stop();

    const reader = await webhook('callers');
    const filtered = reader.run(`${as('operator')} --caller cards`);
    await reader.receiver.receives(late);
    await filtered.stop();
    assert.deepEqual(reader.receiver.offsets, [paid, paid + 1, untagged, late]);
    assert.notEqual(reader.receiver.deliveries[0]?.id, receiver.deliveries[1]?.id, 'a scoped id is not the hash of the key');
  });

  test('warns of each account prefix outside the grant, and starts even at level 2', async () => {
    for (const [name, outside] of Object.entries({ shop: ['buyer', 'merchants:70'], operator: [] })) {
      const { receiver, spawn } = await webhook(`prefixes_${name}`);
      const prefixes = ['buyer', 'merchants:', 'merchants:7', 'merchants:70'].map((prefix) => `--account-prefix ${prefix}`);
      const instance = spawn(`${site.as(name)} --partition 1 ${prefixes.join(' ')}`);
      await receiver.receives(1);
      await instance.stop();
      assert.deepEqual(instance.err.match(/(?<="webhook-prefix-outside-grant","prefix":")[^"]+/g) ?? [], outside);
    }
  });

  test('refuses another tenant, wider bodies and a narrowed grant, until the move of its hint', async () => {
    const { as, admin, cards } = site;
    const grant = (key: string, read: string[]) => admin.accounts().grant({ key, name: 'rival', read });
    await grant('rival', ['merchants:8', 'buyer']);
    const { receiver, run, move, status, followHint } = await webhook('tenants');
    const flags = (name: string) => `${as(name)} --partition 1`;
    await run(`${flags('rival')} --tag card=hidden`).exits(2, /card/);
    const shop = run(flags('shop'));
    const paid = await pay(cards, 'tenant');
    await receiver.receives(paid);
    const refusal = await run(flags('rival')).exits(1, /FORBIDDEN: the webhook tenants belongs to the caller 'shop'/);
    assert.equal((await move(`${as('operator')} --partition 1 --offset 1`)).code, 0);
    await shop.stop();
    assert.equal((await move(`${as('shop')} --partition 1 --offset 2`)).code, 0);
    await run(flags('rival')).exits(1, /belongs to the caller 'shop'/);

    await followHint(refusal, String(paid + 1));
    const rival = run(flags('rival'));
    await receiver.receives(await pay(cards, 'rival', { to: 'merchants:8' }));
    await grant('narrowed', ['merchants:8']);
    const held = await pay(cards, 'held', { to: 'merchants:8' });
    assert.match(await followHint(await rival.exits(1, /lost `read` on 'buyer'/)), /its position is unchanged/);
    assert.ok(!receiver.offsets.includes(held));
    const accepted = run(`${flags('rival')} --account merchants:8`);
    await receiver.receives(held);
    await grant('widened', ['merchants:8', 'buyer']);
    await receiver.receives(await pay(cards, 'widened', { to: 'merchants:8' }));
    await accepted.stop();
    assert.match((await status(...as('operator').split(' '))).out, /caller: rival\n +its read rights changed at offset \d+/);
    await run(`${flags('operator')} --account merchants:8`).exits(1, /belongs to the caller 'rival'/);
    assert.match((await move(`${as('operator')} --partition 1 --offset 1`)).err, /belongs to the caller that runs it next/);
  });

  test('a move accepts lost rights only in its own partition', async () => {
    const { as, admin, cards } = site;
    const second = admin.accounts({ partition: 2 });
    await second.grant({ key: 'rival', name: 'rival', read: ['a', 'b'] });
    const { receiver, run, move, status } = await webhook('partial');
    const flags = `${as('rival')}`;
    const instance = run(flags);
    const paid = await pay(cards, 'partial', { to: 'merchants:8' });
    await receiver.receives(paid);
    await until('both partitions record the caller', async () =>
      /(caller: rival.*){2}/s.test((await status(...as('operator').split(' '))).out),
    );
    await second.grant({ key: 'narrowed', name: 'rival', read: ['a'] });
    await instance.exits(1, /lost `read` on 'b'/);
    const toEnd = () => move(`${as('rival')} --partition 1 --offset ${paid + 1}`);
    await toEnd();
    assert.match((await toEnd()).out, /its position is unchanged/);
    await run(flags).exits(1, /lost `read` on 'b'/);
  });

  test('continues in a restored cluster only from a checkpoint that it can prove, or after a move', async () => {
    const [early, late, scoped] = [await webhook('early'), await webhook('late'), await webhook('late_scoped')];
    const deliver = async ({ run, receiver }: typeof early, caller: string, offset: number): Promise<void> => {
      receiver.deliveries.length = 0;
      const instance = run(`${caller} --partition 1 --declined`);
      await receiver.receives(offset);
      await instance.stop();
    };
    const end = await pay(site.cards, 'kept');
    await deliver(early, site.as('operator'), end);
    const backup = join(await temporaryDirectory(cleanups), 'backup');
    await commandsOf(site.cluster).json('backup', 'save', backup);
    await assert.rejects(pay(site.cards, 'declined', { amount: 99_999n }), { code: 'DECLINED' });
    await pay(site.cards, 'lost');
    await deliver(late, site.as('operator'), end + 2);
    await deliver(scoped, site.as('shop'), end + 2);
    const [declined, lost] = late.receiver.deliveries.slice(-2);
    const lostScoped = scoped.receiver.deliveries.at(-1);
    assert.equal(declined?.event.type, 'transaction.declined');

    const { as, cards } = await startSite(backup);
    await late.run(`${as('operator')} --partition 1 --declined`).exits(1, /OTHER_HISTORY/);
    for (const order of ['declined', 'lost', 'new']) await pay(cards, order);
    await deliver(early, as('operator'), end + 3);
    assert.deepEqual(early.receiver.offsets, [end + 1, end + 2, end + 3]);
    for (const [one, caller] of [
      [late, as('operator')],
      [scoped, as('shop')],
    ] as const) {
      await one.followHint(await one.run(`${caller} --partition 1 --declined`).exits(1, /OTHER_HISTORY/), String(end + 1));
      assert.equal(one.receiver.offsets.at(-1), end + 2);
      await deliver(one, caller, end + 3);
      assert.deepEqual(one.receiver.offsets, [end + 1, end + 2, end + 3]);
    }
    const [notice, committed, resubmitted] = late.receiver.deliveries;
    assert.equal(notice?.event.type, 'log.rewound');
    assert.deepEqual([committed?.event.data.key, resubmitted?.id], [declined?.event.data.key, lost?.id]);
    assert.notEqual(committed?.id, declined?.id);
    assert.notEqual(scoped.receiver.deliveries[2]?.id, lostScoped?.id);
  });

  test('stops at a compacted offset, and continues after the move of its hint', async () => {
    const { as, admin, cluster } = site;
    const submit = async () => (await admin.submit({ partition: 2, type: 'large', data: 'x'.repeat(50_000) })).offset;
    // They overflow the first log segment, which holds 1 MiB.
    for (let count = 0; count < 25; count++) await submit();
    let last = 0;
    await until('the log is compacted', async () => {
      await commandsOf(cluster).json('snapshot', 'now', '--partition', '2');
      last = await submit();
      return ((await admin.status()).partitions[1]?.nodes[0]?.storage?.firstIndex ?? 1) > 1;
    });
    const { receiver, run, followHint } = await webhook('compacted');
    const flags = `${as('operator')} --partition 2`;
    const err = await run(flags).exits(1, /COMPACTED: the webhook compacted cannot continue in partition 2/);
    const first = Number(/skips offsets 1 to (\d+)/.exec(await followHint(err))?.[1]) + 1;
    const instance = run(flags);
    await receiver.receives(last);
    await instance.stop();
    assert.deepEqual([receiver.offsets[0], receiver.offsets.length], [first, last - first + 1]);
  });

  test('a scoped webhook that crashed before a restore stops, although the restore has its checkpoint', async () => {
    const old = await startSite();
    await openShop(old.admin);
    await old.admin.accounts().grant({ key: 'grant', ...SHOP });
    const kept = await pay(old.cards, 'kept');
    const [crashed, stopped] = [await webhook('crashed'), await webhook('stopped')];
    const flagsIn = ({ as }: typeof old) => `${as('shop')} --partition 1 --rewind`;
    for (const one of [crashed, stopped]) {
      const instance = one.spawn(flagsIn(old));
      await until('the checkpoint is stored', async () =>
        (await one.status(...old.as('shop').split(' '))).out.includes(`next offset ${kept + 1}`),
      );
      instance.kill(one === crashed ? 'SIGKILL' : 'SIGTERM');
      await instance.exits(one === crashed ? null : 0);
    }
    const backup = join(crashed.directory, 'backup');
    await commandsOf(old.cluster).json('backup', 'save', backup);
    const next = await startSite(backup);
    const later = await pay(next.cards, 'later');
    await crashed.run(flagsIn(next)).exits(1, /interrupted before a restore/);
    await crashed.followHint(await crashed.run(flagsIn(next)).exits(1, new RegExp(`gets a new id.*--offset ${kept + 1}\\b`)));
    for (const { run, receiver } of [crashed, stopped]) {
      const instance = run(flagsIn(next));
      await receiver.receives(later);
      await instance.stop();
      const types = receiver.deliveries.slice(2).map(({ event }) => event.type);
      assert.deepEqual(types, ['log.rewound', 'transaction.committed']);
    }
  });

  test("the examples apply another party's payment once, although a restore changes its id", { skip: needs('Python') }, async () => {
    const [old, db, [port]] = [await startSite(), await MirrorDatabase.create(postgres), await freePorts(1)];
    await openShop(old.admin);
    await old.admin.accounts().open({ id: 'sellers:ann', asset: 'EUR/2' });
    await old.admin.accounts().grant({ key: 'grant', ...SHOP });
    const byKey = { key: 'rival', name: 'rival', keyPrefix: 'rival:', read: ['sellers:*'], readKeys: ['hidden:'] };
    for (const partition of [1, 2]) await old.admin.accounts({ partition }).grant(byKey);
    await db.rows(`${blockIn('docs/recipes/merchant-webhooks.md', 'sql')}; INSERT INTO merchants VALUES ('ann', '', '')`);
    const { run, directory, followHint } = await webhook('examples');
    await writeFile(join(directory, 'orders.secret'), SECRET);
    const receiver = startPython(cleanups, [resolve('docs/webhook-receiver.py'), String(port)], directory);
    const url = `http://127.0.0.1:${port}/`;
    await until('the receiver listens', () => fetch(url).then(Boolean, () => false));
    const sql = (text: string): Promise<string> => {
      const program =
        'import sqlite3, sys; print(*sqlite3.connect("orders.db", isolation_level=None).execute(sys.argv[1]), file=sys.stderr)';
      return startPython(cleanups, ['-c', program, text], directory).exits(0);
    };
    await sql("INSERT INTO orders (id, merchant, cents) VALUES ('lost', 'merchants:7', 100)");
    const backup = join(directory, 'backup');
    await commandsOf(old.cluster).json('backup', 'save', backup);

    /** Pays the order and the seller, and then a new amount, which marks the end. Returns the order's offset. */
    const payAndDeliver = async ({ as, cards, connect }: typeof old, amount: bigint): Promise<number> => {
      const offset = await pay(cards, 'lost');
      await pay(cards, 'ann', { to: 'sellers:ann' });
      await pay(cards, `end-${amount}`, { to: 'sellers:ann', amount });
      const flags = `${as('shop')} --partition 1 --type ledgerline.account.transfer --rewind --to ${url}`;
      if (amount > 1n) {
        await followHint(await run(flags).exits(1, /gets a new id/));
        const stopped = queueEvents(await connect('rival'), db.pool, 'id secret');
        const { restoredOffset = assert.fail() } = await failureOf(stopped.ended);
        await stopped.moveTo({ partition: 1, offset: restoredOffset + 1 });
      }
      const instance = run(flags);
      await using _consumer = queueEvents(await connect('rival'), db.pool, 'id secret');
      await until(
        'the end is queued',
        async () => (await db.rows(`SELECT FROM merchant_events WHERE body LIKE '%["${amount}"]%'`)).length > 0,
      );
      // After the restore, `log.rewound` precedes the second delivery of the order.
      await receiver.logs(new RegExp(`(" 204 [^]*?){${amount > 1n ? 3 : 1}}`));
      await instance.stop();
      return offset;
    };
    await payAndDeliver(old, 1n);
    const next = await startSite(backup);
    await next.admin.submit({ partition: 1, type: 'shift', data: 'x' });
    const offset = await payAndDeliver(next, 2n);
    const queued = await db.rows("SELECT body::json #>> '{data,amounts,0}' FROM merchant_events ORDER BY position");
    assert.deepEqual(queued.flat(), ['100', '1', '2']);
    assert.equal(await sql('SELECT paid, paid_by, (SELECT count(DISTINCT id) FROM webhooks) FROM orders'), `(1, '1:${offset}', 2)\n`);
  });
});
