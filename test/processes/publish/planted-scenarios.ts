// The scenarios of single brokers that planted-bugs.test.ts also runs.
import assert from 'node:assert/strict';
import type { TestNats } from '../../support/brokers/nats.ts';
import type { TestRabbitMq } from '../../support/brokers/rabbitmq.ts';
import type { CleanupScope } from '../../support/processes.ts';
import { type Rig, shopOf } from './publishers.ts';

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
