// When the failure of a probe discards the connection that the batches share, how long a slow broker may take, and
// which addresses the link tries.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type Address, BrokerError, type MessageBatch } from '../../../../../cmd/feeds/publish/broker.ts';
import { BrokerLink } from '../../../../../cmd/feeds/publish/broker-link.ts';
import { parseTarget } from '../../../../../cmd/feeds/publish/broker-target.ts';
import { delay, useMockTime } from '../../../../support/mock-time.ts';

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

// NATS drops a request that arrives during an election. Its timeout must not fail the batches of the new leader.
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

/** Sends the batch four times. Returns the outcomes, and the timeouts that each connection was given. */
async function sendToSlowBroker(t: TestContext, batch: MessageBatch, { connectMs = 0, sendMs = 0 }) {
  const pass = useMockTime(t);
  const timeouts: number[][] = [];
  const target = parseTarget({ to: 'nats://127.0.0.1:1', stream: 'LEDGER' });
  const link = new BrokerLink(
    { target, credentialsFile: undefined, caFile: undefined },
    async (settings) => {
      timeouts.push([settings.connectMs, settings.acknowledgementMs]);
      await delay(connectMs);
      const close = (): void => void Object.assign(connection, { isClosed: true });
      const connection = { isClosed: false, check: async () => {}, send: () => delay(sendMs).then(() => 1), close };
      return connection;
    },
    async () => 'a hint',
  );
  const outcomes: unknown[] = [];
  for (let sent = 0; sent < 4; sent++) {
    void link.send(batch, new AbortController().signal).then(
      () => outcomes.push('stored'),
      () => outcomes.push('failed'),
    );
    while (outcomes.length === sent) await pass(1_000);
  }
  return { outcomes: outcomes.join(), timeouts };
}

test('a broker that needs 40 seconds for each event gets them', async (t) => {
  const { outcomes, timeouts } = await sendToSlowBroker(t, BATCH, { sendMs: 40_000 });
  assert.deepEqual([outcomes, timeouts.map(([, ms]) => ms)], ['failed,failed,stored,stored', [15_000, 30_000, 60_000]]);
});

test('a batch of several events does not extend the timeout, because it can shrink', async (t) => {
  const { outcomes } = await sendToSlowBroker(t, { ...BATCH, messages: [...BATCH.messages, ...BATCH.messages] }, { sendMs: 20_000 });
  assert.equal(outcomes, 'failed,failed,failed,failed');
});

test('a broker that needs 7 seconds for each connection gets them', async (t) => {
  const { outcomes, timeouts } = await sendToSlowBroker(t, BATCH, { connectMs: 7_000 });
  assert.deepEqual([outcomes, timeouts.map(([ms]) => ms)], ['failed,stored,stored,stored', [5_000, 10_000]]);
});

/** A link whose `--to` has the port 1. Each broker is a port, and `running` is what the cluster advertises. */
function linkToCluster() {
  const cluster = { running: [] as number[], tried: [] as number[], diagnosed: [] as number[], errors: new Map<number, Error>() };
  const target = parseTarget({ to: 'kafka://127.0.0.1:1', topic: 'ledger' });
  const connect = async ({ port }: Address) => {
    cluster.tried.push(port);
    if (!cluster.running.includes(port)) throw cluster.errors.get(port) ?? Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    const advertised = cluster.running.map((port) => ({ host: '127.0.0.1', port }));
    return { isClosed: true, advertised, check: async () => {}, send: async () => 1, close: () => {} };
  };
  const link = new BrokerLink({ target, credentialsFile: undefined, caFile: undefined }, connect, async ({ address }) => {
    cluster.diagnosed.push(address.port);
    return 'a hint';
  });
  /** Sends over a new connection. Returns the ports that it has tried, and then 0 if it has failed. */
  const sendWith = async (running: readonly number[]): Promise<number[]> => {
    Object.assign(cluster, { running, tried: [] });
    await link.send(BATCH, new AbortController().signal).catch(() => cluster.tried.push(0));
    return cluster.tried;
  };
  return { cluster, sendWith };
}

test('the link follows a cluster whose brokers are all replaced', async () => {
  const { sendWith } = linkToCluster();
  for (let first = 1; first < 30; first++) assert.notEqual((await sendWith([first, first + 1, first + 2])).at(-1), 0);
});

test('a broker that is no longer advertised is tried last, and only the most recent ones are kept', async () => {
  const { sendWith } = linkToCluster();
  for (let first = 1; first <= 20; first++) await sendWith([first, first + 1]);
  const tried = await sendWith([]);
  assert.deepEqual([new Set(tried.slice(0, 3)), tried.slice(3)], [new Set([1, 20, 21]), [19, 18, 17, 16, 15, 14, 13, 12, 0]]);
  assert.equal((await sendWith([19])).at(-1), 19);
});

test('each new connection starts with another broker', async () => {
  const { sendWith } = linkToCluster();
  const all = [1, 2, 3];
  assert.deepEqual([await sendWith(all), await sendWith(all), await sendWith(all), await sendWith(all)], [[1], [2], [3], [1]]);
});

test('only one address is diagnosed, and a server that was reached comes first', async () => {
  const { cluster, sendWith } = linkToCluster();
  await sendWith([1, 2, 3]);
  cluster.errors.set(3, new Error('Connection closed'));
  await sendWith([]);
  assert.deepEqual(cluster.diagnosed, [3]);
});
