// `ledgerline publish` with a real NATS server, where each event is stored once and in order.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { startNats, type TestNats } from '../../support/brokers/nats.ts';
import { natsOperator } from '../../support/brokers/nats-operator.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { CURRENT_NATS, needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { checkCredentials, checkFull, PASSWORD, testAccess, testOutages, testRefusals } from './broker-scenarios.ts';
import { testFeed } from './feed-scenarios.ts';
import { overtakenBatch } from './planted-scenarios.ts';
import { MESSAGE_BYTES_MAX, offsetsOf, type Rig, range, retries, shopOf, twoDatabases } from './publishers.ts';

describe('a publisher to NATS', { skip: needs('NATS', 'PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let rig: Rig<TestNats>;
  let secured: Rig<TestNats>;
  before(async () => {
    const databases = await twoDatabases(await TestPostgres.start(cleanups));
    rig = { databases, broker: await startNats(cleanups, { messageBytesMax: MESSAGE_BYTES_MAX }) };
    secured = { databases, broker: await startNats(cleanups, { hasTls: true, password: PASSWORD }) };
  });
  after(() => cleanups.run());

  describe('while the server runs', { concurrency: 2 }, () => {
    testFeed(() => rig);
    testRefusals(() => rig);
    testAccess(() => secured);

    test('stores each event once although two instances have separate databases', async (context) => {
      const shop = await shopOf(context, rig, { name: 'rivals' });
      const rivals = rig.databases.map((database) => shop.start(`--database ${database}`));
      for (const rival of rivals) await rival.logs(/"state":"live"/);
      await shop.payments.during(() => shop.stores(200));
      await shop.catchesUp('--database', rig.databases[1]);
      await shop.checkComplete();
    });

    test('stores no part of a batch that another writer has overtaken', { skip: needs('a current NATS') }, async (context) =>
      overtakenBatch(context, { ...rig, broker: await startNats(context, { program: CURRENT_NATS }) }),
    );

    test('waits while the stream is full', async (context) => {
      const destination = await rig.broker.create('full', { max_msgs: 25, discard: 'new' });
      const makeRoom = () => rig.broker.call('STREAM.UPDATE.full', { name: 'full', subjects: ['full.>'], storage: 'file' });
      await checkFull(await shopOf(context, rig, { name: 'full', destination }), { reason: /maximum messages/, makeRoom });
    });

    test('repeats nothing after retention has emptied the stream', async (context) => {
      const shop = await shopOf(context, rig, { name: 'emptied', partitions: 1 });
      const continuesAt = async (offset: number) => {
        await shop.payments.pay(3);
        await shop.catchesUp();
        assert.deepEqual(offsetsOf(await shop.destination.read()), range(offset, offset + 2));
      };
      const first = shop.start();
      await shop.catchesUp();
      await rig.broker.call('STREAM.PURGE.emptied');
      await continuesAt(2);
      await first.stop();
      await rig.broker.call('STREAM.UPDATE.emptied', { name: 'emptied', subjects: ['emptied.>'], storage: 'file', max_age: 1e8 });
      await shop.waitFor('the messages expire', async () => (await shop.destination.count()) === 0);
      await rig.broker.call('STREAM.UPDATE.emptied', { name: 'emptied', subjects: ['emptied.>'], storage: 'file' });
      shop.start();
      await continuesAt(5);
    });

    test('refuses a stream in memory', async (context) => {
      const destination = await rig.broker.create('volatile', { storage: 'memory' });
      await retries((await shopOf(context, rig, { name: 'volatile', destination })).start(), /durable storage/);
      assert.equal(await destination.count(), 0);
    });

    test('stores nothing in another stream that has its subject', async (context) => {
      const other = await rig.broker.create('other');
      await retries((await shopOf(context, rig, { name: 'misrouted' })).start('--subject other'), /lacks the subject other.1/);
      assert.equal(await other.count(), 0);
    });

    test('authenticates with a token', async (context) => {
      const token = 'planted-right-token';
      const broker = await startNats(context, {
        authentication: { configuration: `authorization { token: "${token}" }`, reader: { token } },
      });
      const [wrong, right] = [JSON.stringify({ token: 'planted-wrong-token' }), JSON.stringify({ token })];
      await checkCredentials(await shopOf(context, { ...rig, broker }, { name: 'token' }), { wrong, right, secret: /planted-/ });
    });

    test('authenticates with a .creds file', async (context) => {
      const { authentication, creds } = natsOperator();
      const broker = await startNats(context, { authentication });
      const files = { wrong: natsOperator().creds, right: creds, secret: /SU[A-Z2-7]{56}|eyJ/ };
      await checkCredentials(await shopOf(context, { ...rig, broker }, { name: 'creds' }), files);
    });
  });

  test('warns if the checkpoint was used for another destination', async (context) => {
    const shop = await shopOf(context, rig, { name: 'changed', partitions: 1 });
    const first = shop.start();
    await shop.catchesUp();
    await first.stop();
    const other = await rig.broker.create('elsewhere');
    await shop.start(other.flags.join(' ')).logs(/"publisher-destination-changed".*"previous":"the stream changed /);
    assert.doesNotMatch(first.err, /publisher-destination-changed/);
  });

  describe('in an outage', () => {
    testOutages(() => rig);

    test('continues in a stream that retention has emptied before the server restarted', async (context) => {
      const shop = await shopOf(context, rig, { name: 'restarted', partitions: 1 });
      shop.start();
      await shop.catchesUp();
      await rig.broker.call('STREAM.PURGE.restarted');
      await rig.broker.kill();
      await rig.broker.restart();
      await shop.payments.pay(3);
      await shop.catchesUp();
      assert.deepEqual(offsetsOf(await shop.destination.read()), [2, 3, 4]);
    });
  });
});
