// `ledgerline publish` with a real RabbitMQ node and quorum queues.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { startRabbitMq, type TestRabbitMq } from '../../support/brokers/rabbitmq.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { checkFull, PASSWORD, testAccess, testOutages, testRefusals } from './broker-scenarios.ts';
import { testFeed } from './feed-scenarios.ts';
import { unroutableMessage } from './planted-scenarios.ts';
import { MESSAGE_BYTES_MAX, type Rig, retries, shopOf, twoDatabases } from './publishers.ts';

describe('a publisher to RabbitMQ', { skip: needs('RabbitMQ', 'PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let rig: Rig<TestRabbitMq>;
  before(async () => {
    const databases = await twoDatabases(await TestPostgres.start(cleanups));
    // A node is slow to start, so every test uses the one with TLS. The planted bugs run without it.
    rig = { databases, broker: await startRabbitMq(cleanups, { hasTls: true, password: PASSWORD, messageBytesMax: MESSAGE_BYTES_MAX }) };
  });
  after(() => cleanups.run());

  describe('while the node runs', { concurrency: 2 }, () => {
    testFeed(() => rig);
    testRefusals(() => rig);
    testAccess(() => rig);

    test('retries a message that no queue takes', (context) => unroutableMessage(context, rig));

    test('waits while the queue is full', async (context) => {
      const destination = await rig.broker.create('full', { 'x-max-length': 100, 'x-overflow': 'reject-publish' });
      await checkFull(await shopOf(context, rig, { name: 'full', destination }), { reason: /rejected it/, makeRoom: destination.read });
    });

    // A quorum queue stores every message on disk, but a classic queue only those that are marked.
    test('marks its messages as persistent', async (context) => {
      const shop = await shopOf(context, rig, { name: 'persistent' });
      await rig.broker.withChannel(async (channel) => {
        await channel.assertQueue('classic', { durable: true });
        await channel.bindQueue('classic', 'persistent', '#');
        shop.start();
        await shop.catchesUp();
        const message = await channel.get('classic');
        assert.equal(message === false ? undefined : message.properties.deliveryMode, 2);
      });
    });
  });

  describe('in an outage', () => {
    test('waits while a disk alarm blocks publishers', async (context) => {
      const shop = await shopOf(context, rig, { name: 'alarm' });
      const instance = shop.start();
      await shop.catchesUp();
      await shop.payments
        .during(async () => {
          await rig.broker.setDiskAlarm('raised');
          await retries(instance, /blocks publishers: low on disk/);
        })
        .finally(() => rig.broker.setDiskAlarm('cleared'));
      await shop.checkComplete();
    });

    testOutages(() => rig);

    test('continues in a queue that was declared just before the node was killed', async (context) => {
      const shop = await shopOf(context, rig, { name: 'young' });
      await rig.broker.kill();
      await rig.broker.restart();
      shop.start();
      await shop.checkComplete();
    });
  });
});
