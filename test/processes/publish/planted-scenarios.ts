// The scenarios of single brokers that planted-bugs.test.ts also runs.
import assert from 'node:assert/strict';
import type { TestNats } from '../../support/brokers/nats.ts';
import type { TestRabbitMq } from '../../support/brokers/rabbitmq.ts';
import type { CleanupScope } from '../../support/processes.ts';
import { offsetsOf, type Rig, shopOf } from './publishers.ts';

/**
 * Another writer appends one message just before a batch. The second message of the batch then finds the sequence
 * that it expects, although the first was rejected.
 */
export async function overtakenBatch(context: CleanupScope, rig: Rig<TestNats>): Promise<void> {
  const shop = await shopOf(context, rig, { name: 'overtaken', partitions: 1 });
  const instance = shop.start();
  await shop.catchesUp();
  for (let round = 0; round < 3; round++) {
    instance.kill('SIGSTOP');
    await shop.payments.pay(8);
    await rig.broker.append('overtaken.other');
    instance.kill('SIGCONT');
    await shop.checkComplete();
  }
}

/** An instance with its own database stores the events of an atomic batch just before that batch arrives. */
export async function overtakenAtomicBatch(context: CleanupScope, rig: Rig<TestNats>): Promise<void> {
  const destination = await rig.broker.create('atomic', { allow_atomic: true });
  const shop = await shopOf(context, rig, { name: 'atomic', destination, partitions: 1 });
  await shop.payments.pay(8);
  const instance = shop.start();
  shop.start(`--database ${rig.databases[1]}`);
  await shop.catchesUp();
  for (let round = 0; round < 3; round++) {
    instance.kill('SIGSTOP');
    await shop.payments.pay(8);
    await shop.catchesUp('--database', rig.databases[1]).finally(() => instance.kill('SIGCONT'));
    await shop.catchesUp();
    assert.equal(await destination.count(), (await shop.ends())[0], 'the stream has repeated events');
  }
  await shop.checkComplete();
}

/** The documented repair starts with an empty stream and a checkpoint, which is also how a loss looks. */
export async function repairedStream(context: CleanupScope, rig: Rig<TestNats>): Promise<void> {
  const shop = await shopOf(context, rig, { name: 'repaired', partitions: 1 });
  const loss = async () => (await shop.partitions())[0]?.loss;
  const publishAndRecreate = async (offsets: readonly number[]) => {
    const instance = shop.start();
    await shop.waitFor('it catches up or stops', async () => (await loss()) !== undefined || shop.isCaughtUp());
    await instance.stop();
    assert.equal(await loss(), undefined, 'the status shows a loss');
    assert.deepEqual(offsetsOf(await shop.destination.read()), offsets);
    await rig.broker.call('STREAM.DELETE.repaired');
    await rig.broker.create('repaired');
  };
  await shop.payments.pay(2);
  await publishAndRecreate([1, 2, 3]);
  await shop.move('--offset 2');
  await publishAndRecreate([2, 3]);
  shop.start();
  await shop.waitFor('the status shows the next loss', async () => (await loss())?.sequence === 1);
}

/** RabbitMQ confirms a message that no queue has taken, after it has returned it. */
export async function unroutableMessage(context: CleanupScope, rig: Rig<TestRabbitMq>): Promise<void> {
  const name = 'unroutable';
  const shop = await shopOf(context, rig, { name });
  await rig.broker.withChannel(async (channel) => {
    await channel.unbindQueue(name, name, '#');
    await channel.bindQueue(name, name, `${name}.1`);
  });
  await shop.payments.pay(5);
  const instance = shop.start();
  await shop.waitFor('it fails or ends', async () => instance.err.includes('was not published') || shop.isCaughtUp());
  await rig.broker.withChannel((channel) => channel.bindQueue(name, name, `${name}.2`));
  await shop.checkComplete();
  assert.match(instance.err, /"feed-retrying".*"reason":"[^"]*unroutable\.2.*"hint":"[^"]*bind/);
}
