// Streams between nodes over links that stall or are slow, with and without TLS. The cases run
// concurrently, because they mostly wait.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { TlsIdentity } from '@ledgerline/client/internal';
import { LinkWatch } from '../../../../consensus/node/fitness/link-watch.ts';
import { PEER_DEAD_PINGS, PEER_PING_MS, PEER_STALLED_PINGS } from '../../../../consensus/vocabulary/limits.ts';
import { fitnessTimeoutMs } from '../../../../consensus/vocabulary/raft-timing.ts';
import { StallWatch } from '../../../../rpc/peers/stall-watch.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { peerCredentials } from '../../../../rpc/tls/node-name.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../../support/certificates.ts';
import { FaultyLink } from '../../../support/faulty-link.ts';
import { appendOf, heartbeat, isConnected, N2, receiverAt, senderTo } from '../../../support/peer-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

interface Setup {
  readonly tls: Awaited<ReturnType<typeof tlsOf>> | undefined;
}

async function tlsOf(t: TestContext) {
  const authority = await Authority.make(t);
  const identityOf = async (node: string) => TlsIdentity.open(await authority.issue(`/O=ledgerline-node/CN=${node}`));
  return { n1: await identityOf('n1'), n2: await identityOf('n2') };
}

async function connected(t: TestContext, { tls }: Setup) {
  const access = accessBy(new Map(), () => undefined);
  const receiver = await receiverAt(t, tls === undefined ? {} : { credentials: tlsServerCredentials(tls.n2, access) });
  const link = await FaultyLink.to(t, receiver.server.port);
  const sender = senderTo(t, link.port, tls === undefined ? {} : { credentials: peerCredentials(tls.n1) });
  await until(() => isConnected(sender));
  const losses = () => sender.events.flatMap((event) => (event.kind === 'peer-lost' ? [event] : []));
  return { receiver, link, sender, losses };
}

async function forEachSetup(t: TestContext, run: (t: TestContext, setup: Setup) => Promise<void>): Promise<void> {
  useSteadyTime(t);
  const setups = [undefined, await tlsOf(t)].map((tls) => ({ tls }));
  await Promise.all(setups.map((setup) => t.test(setup.tls ? 'with TLS' : 'without TLS', (t) => run(t, setup))));
}

for (const direction of ['forward', 'backward'] as const) {
  test(`both lanes are replaced when their connections stall ${direction}`, { concurrency: true }, (t) =>
    forEachSetup(t, async (t, setup) => {
      const { receiver, link, sender, losses } = await connected(t, setup);
      const start = performance.now();
      link.stall(direction);
      await until(() => losses().length >= 2 && isConnected(sender));
      assert.ok(performance.now() - start < PEER_DEAD_PINGS * PEER_PING_MS, 'without waiting for the streams to be closed');
      assert.deepEqual(new Set(losses().map(({ lane }) => lane)), new Set(['bulk', 'control']));
      for (const { reason } of losses()) assert.match(reason, /stalled/);
      assert.ok(sender.lost.includes(N2), 'Raft learns that messages were lost');
      sender.transport.send(N2, heartbeat(1));
      sender.transport.send(N2, appendOf(10));
      await until(() => receiver.received.length === 2);
    }),
  );
}

test('an idle bulk lane makes no progress if large packets are lost, even by reconnecting', { concurrency: true }, (t) =>
  forEachSetup(t, async (t, setup) => {
    const { link, sender } = await connected(t, setup);
    const progress = () => sender.transport.laneProgress(N2);
    const watch = new LinkWatch({ peers: () => [N2], isConnected: () => true, laneProgress: progress, timeoutMs: fitnessTimeoutMs() });
    const timer = setInterval(() => watch.check(100), 100);
    t.after(() => clearInterval(timer));
    await until(() => progress().bulk > 0);
    link.mtuBytes = 1_400;
    await until(() => watch.stalledPeers.length > 0);
    for (let pings = 0; pings < 2 * PEER_STALLED_PINGS; pings++) {
      await sleep(PEER_PING_MS);
      assert.deepEqual(watch.stalledPeers, [N2]);
    }
    link.mtuBytes = Infinity;
    await until(() => watch.stalledPeers.length + watch.downPeers.length === 0);
  }),
);

test('a peer that pauses for longer than the stall limit keeps its streams', { concurrency: true }, (t) =>
  forEachSetup(t, async (t, setup) => {
    const { receiver, link, sender, losses } = await connected(t, setup);
    await link.pause((PEER_STALLED_PINGS + 2.25) * PEER_PING_MS);
    await sleep(2 * PEER_PING_MS);
    assert.deepEqual([losses(), sender.lost, receiver.accepted.length], [[], [], 2]);
  }),
);

test('a frame that takes longer than the stall limits arrives without a reconnect', { concurrency: true }, (t) =>
  forEachSetup(t, async (t, setup) => {
    const { receiver, link, sender, losses } = await connected(t, setup);
    link.bytesPerSecond = 60_000;
    link.latencyMs = 100;
    sender.transport.send(N2, appendOf(300_000));
    await until(() => receiver.received.length === 1 || losses().length > 0);
    assert.deepEqual([losses(), link.connections], [[], 2]);
  }),
);

test('a sudden delay of the whole link costs at most one reconnect', { concurrency: true }, (t) =>
  forEachSetup(t, async (t, setup) => {
    const { receiver, link, sender } = await connected(t, setup);
    link.latencyMs = 800;
    await sleep(5_000);
    await until(() => isConnected(sender));
    sender.transport.send(N2, heartbeat(1));
    await until(() => receiver.received.length === 1);
    assert.ok(receiver.accepted.length <= 4, `${receiver.accepted.length} streams were accepted`);
  }),
);

test('the stall limit doubles while new streams keep stalling at once, and resets after a healthy one', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  let isStalled = false;
  const ignore = () => undefined;
  const stalled = (): void => {
    isStalled = true;
  };
  const watch = new StallWatch({ stalled, resumed: ignore, dead: ignore });
  const limitAfter = (healthyPings: number): number => {
    const stream = { progress: 0, ping: ignore };
    isStalled = false;
    watch.start(stream);
    while (stream.progress++ < healthyPings) t.mock.timers.tick(PEER_PING_MS);
    stream.progress--;
    let pings = 0;
    for (; !isStalled; pings++) t.mock.timers.tick(PEER_PING_MS);
    watch.stop();
    return pings / PEER_STALLED_PINGS;
  };
  assert.deepEqual([0, 0, 0, 0, 0, 0, 100, 0].map(limitAfter), [1, 1, 2, 4, 8, 8, 8, 1]);
});
