// When the failure of a probe discards the connection that the batches share.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { BrokerError, type MessageBatch } from '../../../../../cmd/feeds/publish/broker.ts';
import { BrokerLink } from '../../../../../cmd/feeds/publish/broker-link.ts';
import { parseTarget } from '../../../../../cmd/feeds/publish/broker-target.ts';

const BATCH: MessageBatch = {
  partition: 1,
  generation: 'first',
  messages: [{ offset: 1, id: '1', key: '1', body: Buffer.from('{}') }],
  storedThrough: async () => 0,
};

/** A link with a probe in flight. The test decides how the probe and the batches end. */
async function probing() {
  const connection = {
    isClosed: false,
    failProbe: (_: Error) => {},
    acknowledge: (_: number) => {},
    check: () => new Promise((_, reject) => Object.assign(connection, { failProbe: reject })),
    send: (): Promise<number> => new Promise((resolve) => Object.assign(connection, { acknowledge: resolve })),
    close: (): void => void Object.assign(connection, { isClosed: true }),
  };
  const target = parseTarget({ to: 'nats://127.0.0.1:1', stream: 'LEDGER' });
  const link = new BrokerLink({ target, credentialsFile: undefined, caFile: undefined }, async () => connection);
  const probe = link.check();
  await setImmediate();
  return { connection, probe, send: () => link.send(BATCH, new AbortController().signal) };
}

test('an unanswered probe discards an idle connection', async () => {
  const { connection, probe } = await probing();
  connection.failProbe(new Error('timeout'));
  await assert.rejects(probe, /timeout/);
  assert.equal(connection.isClosed, true);
});

// NATS drops a request that arrives during an election. Its timeout used to fail the batches of the new leader.
test('an unanswered probe leaves the connection to a batch in flight', async () => {
  const { connection, probe, send } = await probing();
  const sending = send();
  await setImmediate();
  connection.failProbe(new Error('timeout'));
  await assert.rejects(probe, /timeout/);
  connection.acknowledge(1);
  assert.deepEqual([await sending, connection.isClosed], [1, false]);
});

test('an unanswered probe passes if the broker has acknowledged a batch meanwhile', async () => {
  const { connection, probe, send } = await probing();
  const sending = send();
  await setImmediate();
  connection.acknowledge(1);
  await sending;
  connection.failProbe(new Error('timeout'));
  await probe;
  assert.equal(connection.isClosed, false);
});

test('a probe that finds an unsafe destination discards the connection under a batch', async () => {
  const { connection, probe, send } = await probing();
  const sending = send();
  await setImmediate();
  connection.failProbe(new BrokerError('interest retention', 'change it'));
  await assert.rejects(probe, /interest retention/);
  connection.acknowledge(1);
  await sending;
  assert.equal(connection.isClosed, true);
});
