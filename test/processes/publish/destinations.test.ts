// Destinations that would lose what they acknowledge or that stop responding, and an instance that must not write.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { after, before, describe, test } from 'node:test';
import { startKafka, type TestKafka } from '../../support/brokers/kafka.ts';
import { KAFKA_ERRORS } from '../../support/brokers/kafka-front.ts';
import { startNats, type TestNats } from '../../support/brokers/nats.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { NEWER_NODE, needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { offsetsOf, type Rig, retries, shopOf, twoDatabases } from './publishers.ts';

describe('the destination of a publisher on NATS', { skip: needs('NATS', 'PostgreSQL'), concurrency: 2 }, () => {
  const cleanups = new Cleanups();
  let rig: Rig<TestNats>;
  before(async () => {
    rig = { databases: await twoDatabases(await TestPostgres.start(cleanups)), broker: await startNats(cleanups) };
  });
  after(() => cleanups.run());

  // The client of NATS never closes a socket on which no greeting has arrived, so each attempt must close its own.
  test('accumulates no sockets if it accepts connections and stays silent', async (context) => {
    const shop = await shopOf(context, rig, { name: 'silent', partitions: 1 });
    const sockets: Socket[] = [];
    const silent = createServer((socket) => sockets.push(socket.on('error', () => {}).resume()));
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    shop.scope.after(async () => void silent.close());
    const instance = shop.start(`--to nats://127.0.0.1:${(silent.address() as AddressInfo).port}`);
    await retries(instance, /cannot connect to NATS/);
    // An attempt that starts before the client has reported its first timeout leaves a second socket.
    // Each attempt is followed by the two connections of its diagnosis.
    const isSettled = async () => sockets.length >= 7 && sockets.slice(6).some(({ closed }) => closed);
    await shop.waitFor('the socket of a later attempt is closed', isSettled);
    assert.ok(sockets.slice(0, 7).filter(({ closed }) => !closed).length <= 2);
    await instance.stop();
  });

  // Such a stream acknowledges a message that no consumer wants, and deletes it.
  test('is refused if it has interest retention', async (context) => {
    const destination = await rig.broker.create('interest', { retention: 'interest' });
    const shop = await shopOf(context, rig, { name: 'interest', destination, partitions: 1 });
    await retries(shop.start(), /was not published: .*interest retention/);
    const { state } = await rig.broker.call<{ state: { last_seq: number } }>('STREAM.INFO.interest');
    assert.deepEqual([state.last_seq, (await shop.partitions())[0]?.checkpoint], [0, 0]);
  });

  // The warning advises a replay, which would repeat every event.
  test('is not reported as changed after a mistyped one that received nothing', async (context) => {
    const shop = await shopOf(context, rig, { name: 'corrected', partitions: 1 });
    const first = shop.start();
    await shop.catchesUp();
    await first.stop();
    await shop.payments.pay(1);
    const mistyped = shop.start(rig.broker.destination('mistyped').flags.join(' '));
    await retries(mistyped, /no stream mistyped/);
    await mistyped.stop();
    const corrected = shop.start();
    await shop.catchesUp();
    assert.match(mistyped.err, /publisher-destination-changed/);
    assert.doesNotMatch(corrected.err, /publisher-destination-changed|publisher-stream-truncated/);
  });

  test('is reported if it was created again, whether or not the publisher was running', async (context) => {
    const shop = await shopOf(context, rig, { name: 'recreated', partitions: 1 });
    const recreate = async () => {
      await rig.broker.call('STREAM.DELETE.recreated');
      await rig.broker.create('recreated');
      await shop.payments.pay(1);
    };
    const running = shop.start();
    await shop.catchesUp();
    assert.doesNotMatch(running.err, /publisher-stream-truncated/);
    await recreate();
    await running.logs(/"publisher-stream-truncated","sequence":1/);
    await running.stop();
    await recreate();
    await shop.start().logs(/"publisher-stream-truncated","sequence":1/);
  });

  test('receives a replay in order if it is created again while the publisher is stopped', async (context) => {
    const destination = await rig.broker.create('ordered');
    const shop = await shopOf(context, rig, { name: 'ordered', destination, partitions: 1 });
    const first = shop.start();
    await shop.payments.pay(2);
    await shop.catchesUp();
    await first.stop();
    await shop.payments.pay(1);
    await rig.broker.call('STREAM.DELETE.ordered');
    await rig.broker.create('ordered');
    assert.equal((await shop.move('--offset 2')).code, 0);
    shop.start();
    await shop.catchesUp();
    assert.deepEqual(offsetsOf(await destination.read()), [2, 3, 4]);
  });

  test('is reported by a standby that started before the first event, even if no write is acknowledged', async (context) => {
    const shop = await shopOf(context, rig, { name: 'unacknowledged', partitions: 1 });
    const remove = () => rig.broker.call('STREAM.DELETE.unacknowledged');
    await remove();
    const first = shop.start();
    await retries(first, /has no stream/);
    const standby = shop.start();
    await standby.logs(/"state":"waiting"/);
    await rig.broker.create('unacknowledged');
    await shop.catchesUp();
    await first.stop();
    await remove();
    await rig.broker.create('unacknowledged', { max_bytes: 1, discard: 'new' });
    await shop.payments.pay(1);
    await shop.waitFor('a third attempt fails', async () => ((await shop.partitions())[0]?.blockedBy?.attempts ?? 0) >= 3);
    assert.equal(standby.err.match(/"publisher-stream-truncated","sequence":1/g)?.length, 1);
    assert.doesNotMatch(first.err, /publisher-stream-truncated/);
  });

  test('is reported again by an instance that regains the lease and has seen no message since its report', async (context) => {
    const shop = await shopOf(context, rig, { name: 'twice', partitions: 1 });
    const recreate = async (settings?: object) => {
      await rig.broker.call('STREAM.DELETE.twice');
      await rig.broker.create('twice', settings);
      await shop.payments.pay(1);
    };
    const first = shop.start();
    await shop.catchesUp();
    await recreate({ max_bytes: 1, discard: 'new' });
    await first.logs(/publisher-stream-truncated/);
    first.kill('SIGSTOP');
    try {
      await recreate();
      await shop.move('--offset 1');
      const successor = shop.start();
      await shop.catchesUp();
      await successor.stop();
      await recreate();
    } finally {
      first.kill('SIGCONT');
    }
    await first.logs(/(?:"publisher-stream-truncated","sequence":1.*){2}/s);
    await shop.waitFor('the event is blocked', async () =>
      /has lost its messages/.test((await shop.partitions())[0]?.blockedBy?.reason ?? ''),
    );
    assert.equal(await shop.destination.count(), 0);
  });

  // The last message is of another generation, so the instance must not send its batch again after that message.
  test('receives nothing from a frozen instance once its successor has written after a move', async (context) => {
    const broker = await startNats(context);
    const shop = await shopOf(context, { ...rig, broker }, { name: 'frozen', partitions: 1 });
    const frozen = shop.start();
    await shop.catchesUp();
    // The instance freezes with offset 2 in flight, which the stream then refuses because of this message.
    await broker.append('frozen.other');
    broker.freeze();
    try {
      await shop.payments.pay(1);
      const renewals = new Set<string>();
      const renewedAt = async () => JSON.parse((await shop.status('-o', 'json')).out).publishers[0].holder.renewedAt;
      await shop.waitFor('the lease is renewed twice', async () => renewals.add(await renewedAt()).size > 2);
      frozen.kill('SIGSTOP');
    } finally {
      broker.thaw();
    }
    await shop.payments.pay(2);
    assert.equal((await shop.move('--offset 4')).code, 0);
    const successor = shop.start();
    await shop.catchesUp();
    await successor.stop();
    frozen.kill('SIGCONT');
    await shop.payments.pay(1);
    await shop.catchesUp();
    await frozen.stop();
    const stored = (await shop.destination.read()).filter(({ headers }) => 'Ledgerline-Id' in headers);
    assert.deepEqual(offsetsOf(stored), [1, 4, 5]);
  });
});

describe('the destination of a publisher on Kafka', { skip: needs('kcat', 'a newer Node.js', 'PostgreSQL'), concurrency: 2 }, () => {
  const cleanups = new Cleanups();
  let rig: Rig<TestKafka>;
  before(async () => {
    rig = { databases: await twoDatabases(await TestPostgres.start(cleanups)), node: NEWER_NODE, broker: await startKafka(cleanups) };
  });
  after(() => cleanups.run());

  // The probe must contact the broker, because the client never closes by itself.
  test('fails /readyz of an idle publisher while it is down', async (context) => {
    const broker = await startKafka(context);
    const shop = await shopOf(context, { ...rig, broker }, { name: 'idle', partitions: 1 });
    const [, port] = await shop.start('--listen 0').logs(/"feed-listening","port":(\d+)/);
    const responds = (status: number) =>
      shop.waitFor(`/readyz responds ${status}`, async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).status === status);
    await shop.catchesUp();
    await responds(200);
    await broker.kill();
    await responds(503);
    await broker.restart();
    await responds(200);
  });

  test('is refused until it is no longer compacted', async (context) => {
    const shop = await shopOf(context, rig, { name: 'compacted', partitions: 1 });
    rig.broker.front.cleanupPolicies.set('compacted', 'compact,delete');
    const instance = shop.start();
    await retries(instance, /was not published: the topic compacted is compacted/);
    assert.equal(await shop.destination.count(), 0);
    rig.broker.front.cleanupPolicies.delete('compacted');
    await shop.checkComplete();
  });

  test('is used with a warning if its cleanup policy cannot be read', async (context) => {
    const shop = await shopOf(context, rig, { name: 'unreadable', partitions: 1 });
    rig.broker.front.cleanupPolicies.set('unreadable', KAFKA_ERRORS.TOPIC_AUTHORIZATION_FAILED);
    await shop.start().logs(/"publisher-topic-unchecked","reason":"[^"]*authoriz.*DescribeConfigs/i);
    await shop.checkComplete({ isCalm: true });
  });
});
