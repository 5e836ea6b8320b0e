// An idle client closes its streams after a minute, and the next call opens a new one.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { FakeCluster } from '../../../support/fake-server.ts';
import { until } from '../../../support/until.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros' };
/** Shorter than the timeout for an unresponsive stream. */
const STEP_MS = 500;

/** Advances the mock clock by `ms` in steps, and lets real messages and heartbeats arrive between them. */
async function pass(t: TestContext, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += STEP_MS) {
    t.mock.timers.tick(STEP_MS);
    // Each delay spans at least one event-loop iteration, and a heartbeat needs several to arrive.
    for (let iteration = 0; iteration < 4; iteration++) await delay(0);
  }
}

test('an idle stream is closed after a minute without losing a call', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const cluster = await FakeCluster.start(1);
  const ledger = await Ledgerline.connect(cluster.url);
  t.after(async () => {
    await ledger.close();
    cluster.stop();
  });
  const node = cluster.node('n1');
  await ledger.submit(PAYMENT);
  await pass(t, 40_000);
  await ledger.submit(PAYMENT);
  await pass(t, 40_000);
  assert.equal(node.openStreams, 1, 'the second call kept it open');
  await pass(t, 25_000);
  await until(() => node.openStreams === 0);
  const { offset } = await ledger.submit(PAYMENT);
  assert.deepEqual([offset, node.openStreams], [3, 1]);
});

/** Pays, idles for over a minute, and pays again on a termination signal. */
const SERVICE = `
  import { mock } from 'node:test';
  import { setTimeout as delay } from 'node:timers/promises';
  import { Ledgerline } from '@ledgerline/client';
  mock.timers.enable({ apis: ['setInterval'] });
  const ledger = await Ledgerline.connect(process.argv[1]);
  process.once('SIGTERM', async () => {
    await ledger.submit({ type: 'payment.v1', data: 'the last' });
    await ledger.close();
  });
  await ledger.submit({ type: 'payment.v1', data: 'the first' });
  for (let passed = 0; passed < 65_000; passed += 900) {
    mock.timers.tick(900);
    // The stream must get a heartbeat before the next tick. The round trips wait for a node that was stalled.
  await delay(60);
  for (let trip = 0; trip < 2; trip++) await ledger.committedOffset();
  }
  console.log('idle');
`;

test('a service that only waits for a signal stays alive, and can still pay', async (t) => {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  const service = spawn(process.execPath, ['--input-type=module', '-e', SERVICE, cluster.url], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => service.kill('SIGKILL'));
  await once(service.stdout, 'data');
  await until(() => cluster.node('n1').openStreams === 0);
  // A process that nothing keeps alive would exit in this time.
  await delay(200);
  assert.deepEqual([cluster.node('n1').openStreams, service.exitCode], [0, null]);
  service.kill('SIGTERM');
  assert.deepEqual(await once(service, 'exit'), [0, null]);
  assert.equal(cluster.log.transactions.length, 2);
});
