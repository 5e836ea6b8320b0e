// What every publisher does while its broker is healthy: the messages, the takeovers, and the operator's commands.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { issue } from '../../../cmd/shared/authority.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { type CleanupScope, READY_MS, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { restorableSite } from '../../support/restorable-site.ts';
import { openShop, webhookOf } from '../webhook/instances.ts';
import { eventOf, offsetsOf, Payments, publisherOf, type Rig, range, scopeOf, shopOf } from './publishers.ts';

/** Those of a topic of the mock. */
const KAFKA_PARTITIONS = 4;

/** The tests are independent, so they may run concurrently. */
export function testFeed(rigOf: () => Rig): void {
  const scenarios = {
    'loses nothing when its instances are killed or frozen, and a standby takes over': takeovers,
    'continues after a restore up to the fork, and beyond it only with --rewind': restore,
    'sends log.rewound before the events of a restored cluster, wherever a consumer reads them': rewindEvents,
    "sends the webhook's body and id, in the order of each partition": messages,
    'sends a scoped caller nothing hidden, and stops when the grant is revoked': scopedCaller,
    'skips and repeats events after a move': move,
    'starts again from the beginning after its database is lost': lostDatabase,
  };
  for (const [name, scenario] of Object.entries(scenarios)) test(name, (context) => scenario(context, rigOf()));
}

async function messages(context: CleanupScope, rig: Rig): Promise<void> {
  const shop = await shopOf(context, rig, { name: 'messages' });
  await shop.payments.pay(50, [1]);
  await shop.ledger.submit({ partition: 2, type: 'note', data: 'é€😀\r\n' });
  const instance = shop.start();
  await shop.payments.during(() => shop.stores(80));
  const stored = await shop.checkComplete({ isCalm: true });
  await instance.stop();
  assert.match(instance.err, /"feed":"publisher\/messages","event":"publisher-started"/);
  assert.doesNotMatch(instance.err, /was not published/);

  const { receiver, run } = await webhookOf(shop.scope, 'messages', shop.env);
  run('--concurrency 16');
  await shop.waitFor('the webhook has sent everything', async () => receiver.deliveries.length >= stored.length);
  assert.deepEqual(
    new Map(stored.map(({ headers, body }) => [headers['Ledgerline-Id'], body])),
    new Map(receiver.deliveries.map(({ id, body }) => [id, body])),
  );
  for (const message of stored) {
    const { partition } = eventOf(message).data;
    if (rig.broker.kind === 'kafka') assert.equal(message.key, String(partition));
    else assert.equal(message.subject, `messages.${partition}`);
  }
}

async function takeovers(context: CleanupScope, rig: Rig): Promise<void> {
  const shop = await shopOf(context, rig, { name: 'takeovers' });
  const first = shop.start();
  await shop.stores(2);
  const second = shop.start();
  await second.logs(/"state":"waiting"/);
  await shop.payments.during(async () => {
    await shop.progresses();
    first.kill('SIGSTOP');
    await second.logs(/"state":"(catching-up|live)"/);
    await shop.progresses();
    // It resumes with a batch, a connection and a lease that are all stale.
    first.kill('SIGCONT');
    await first.logs(/"state":"waiting"/);
    await shop.progresses();
    second.kill('SIGKILL');
    await first.logs(/"state":"waiting".*"state":"(catching-up|live)"/s);
    await shop.progresses();
  });
  await shop.checkComplete();
  await first.stop();
}

async function move(context: CleanupScope, rig: Rig): Promise<void> {
  const shop = await shopOf(context, rig, { name: 'moved', partitions: 1 });
  const publishes = async (offsets: number[]) => {
    const instance = shop.start();
    await shop.catchesUp();
    await instance.stop();
    assert.deepEqual(offsetsOf(await shop.destination.read()), offsets);
  };
  await shop.payments.pay(3);
  await publishes([1, 2, 3, 4]);
  assert.match((await shop.move('--offset 3')).out, /replays offsets 3 to 4/);
  await publishes([1, 2, 3, 4, 3, 4]);
  await shop.payments.pay(3);
  assert.match((await shop.move('--offset 7')).out, /skips offsets 5 to 6/);
  await publishes([1, 2, 3, 4, 3, 4, 7]);

  const running = shop.start();
  await shop.payments.pay(1);
  await shop.catchesUp();
  assert.equal((await shop.move('--offset 7')).code, 0);
  await shop.stores(10);
  await running.stop();
  assert.deepEqual(offsetsOf(await shop.destination.read()).slice(6), [7, 8, 7, 8]);
}

async function lostDatabase(context: CleanupScope, rig: Rig): Promise<void> {
  const shop = await shopOf(context, rig, { name: 'lost' });
  const first = shop.start(`--database ${rig.databases[1]}`);
  await shop.payments.during(async () => {
    await shop.stores(20);
    first.kill('SIGKILL');
  });
  const second = shop.start();
  await second.logs(/"publisher-without-checkpoint"/);
  await shop.payments.pay(5);
  await shop.checkComplete();
}

async function scopedCaller(context: CleanupScope, rig: Rig): Promise<void> {
  const scope = scopeOf(context);
  const directory = await temporaryDirectory(scope);
  const { url } = await startCluster(scope, { directory, nodes: 1, isTls: true });
  await issue(join(directory, 'certs'), { name: 'shop', role: 'scoped', days: 1 }, { isNew: true });
  await using admin = await Ledgerline.connect(url, { tls: tlsFilesOf('operator', directory), defaultDeadlineMs: READY_MS });
  await openShop(admin);
  await admin.accounts().grant({ key: 'grant', name: 'shop', read: ['merchants:7'] });
  const { ca, certificate, key } = tlsFilesOf('shop', directory);
  const { start, stores, destination } = await publisherOf(scope, rig, { name: 'scoped', url });
  const instance = start(`--tls-ca ${ca} --tls-certificate ${certificate} --tls-key ${key}`);
  const payments = new Payments(admin);
  // Offsets 3 to 6 pay the merchants 8, 7, 8 and 7.
  for (const _ of range(3, 6)) await payments.pay(1);
  await stores(3);
  await admin.accounts().revoke({ key: 'revoke', name: 'shop' });
  await payments.pay(2);
  await instance.exits(1, /FORBIDDEN: the publisher scoped cannot continue in partition 1/);
  const stored = await destination.read();
  assert.deepEqual(offsetsOf(stored), [1, 4, 6]);
  assert.doesNotMatch(JSON.stringify(stored), /merchants:8|order-|customer/);
}

async function restore(context: CleanupScope, rig: Rig): Promise<void> {
  const scope = scopeOf(context);
  const site = await restorableSite(scope);
  const pay = (key: string) => site.ledger.accounts().transfer({ key, from: 'buyer', to: 'merchants:7', amount: 1n });
  const publisher = (name: string) => publisherOf(scope, rig, { name, url: site.url });
  const publishes = async ({ start, waitFor, destination }: typeof early, offsets: number[], flags = '') => {
    const instance = start(flags);
    await waitFor('the events are stored', async () => offsetsOf(await destination.read()).length >= offsets.length);
    await instance.stop();
    assert.deepEqual(offsetsOf(await destination.read()), offsets);
    return instance;
  };
  const [early, late] = [await publisher('early'), await publisher('late')];
  // Only on NATS does the publisher see messages beyond its checkpoint.
  const ahead = rig.broker.kind === 'nats' ? [await publisher('ahead')] : [];
  await openShop(site.ledger);
  await pay('kept');
  await Promise.all([early, ...ahead].map((one) => publishes(one, [1, 2])));
  const backup = await site.backUp();
  await pay('lost');
  await Promise.all([publishes(late, [1, 2, 3]), ...ahead.map((one) => publishes(one, [1, 2, 3], `--database ${rig.databases[1]}`))]);

  await site.restore(backup);
  await pay('new');
  await pay('newer');
  await publishes(early, [1, 2, 3, 4]);
  for (const one of [late, ...ahead]) {
    await one.start().exits(1, /OTHER_HISTORY: .*\n.*--rewind/);
    assert.equal(await one.destination.count(), 3);
    const rewound = await publishes(one, [1, 2, 3, 3, 4], '--rewind');
    if (one === late) assert.match(rewound.err, /"publisher-rewound"/);
    const stored = (await one.destination.read()).filter((message) => eventOf(message).type !== 'log.rewound');
    assert.deepEqual(
      stored.slice(2).map((message) => eventOf(message).data.key),
      ['lost', 'new', 'newer'],
    );
    assert.equal(new Set(stored.map(({ headers }) => headers['Ledgerline-Id'])).size, 5);
  }
  // The flag is needed only once.
  await pay('newest');
  await Promise.all([late, ...ahead].map((one) => publishes(one, [1, 2, 3, 3, 4, 5])));
}

async function rewindEvents(context: CleanupScope, rig: Rig): Promise<void> {
  const scope = scopeOf(context);
  const site = await restorableSite(scope);
  const pay = (key: string) => site.ledger.accounts().transfer({ key, from: 'buyer', to: 'merchants:7', amount: 1n });
  const publisher = (name: string) => publisherOf(scope, rig, { name, url: site.url });
  /** `R` stands for the notice. The other partitions of a Kafka topic have nothing else. */
  const publishes = async ({ start, stores, destination }: typeof late, events: string, flags = '') => {
    const instance = start(`--rewind ${flags}`);
    const idle = rig.broker.kind === 'kafka' && events.includes('R') ? range(2, KAFKA_PARTITIONS).map(() => 'R') : [];
    await stores(events.length + idle.length);
    await instance.stop();
    const found = new Map<number | undefined, string>();
    for (const message of await destination.read()) {
      const { type, data } = eventOf(message);
      if (type === 'log.rewound') assert.deepEqual(data, { partition: 1, restoredOffset: 3, cluster: site.ledger.cluster });
      found.set(message.partition, `${found.get(message.partition) ?? ''}${type === 'log.rewound' ? 'R' : data.offset}`);
    }
    assert.deepEqual([...found.values()].sort(), [events, ...idle]);
  };
  const late = await publisher('noticed');
  // Their streams are ahead of their checkpoints, and end before or after the fork.
  const [before, beyond] = rig.broker.kind === 'nats' ? [await publisher('before'), await publisher('beyond')] : [];
  const elsewhere = `--database ${rig.databases[1]}`;
  await openShop(site.ledger);
  await Promise.all([before && publishes(before, '1'), beyond && publishes(beyond, '1')]);
  await pay('second');
  await (before && publishes(before, '12', elsewhere));
  await pay('third');
  const backup = await site.backUp();
  await pay('lost');
  await Promise.all([publishes(late, '1234'), beyond && publishes(beyond, '1234', elsewhere)]);

  await site.restore(backup);
  await Promise.all([publishes(late, '1234R'), before && publishes(before, '12R3'), beyond && publishes(beyond, '1234R')]);
  await pay('new');
  await Promise.all([publishes(late, '1234R4'), before && publishes(before, '12R34'), beyond && publishes(beyond, '1234R4')]);
}
