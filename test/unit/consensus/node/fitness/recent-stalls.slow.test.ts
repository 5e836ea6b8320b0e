// Every kind of stall delays the return of leaderships, and a plain restart does not.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecentStalls } from '../../../../../consensus/node/fitness/recent-stalls.ts';
import type { UnfitReason } from '../../../../../consensus/vocabulary/fitness.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { ClientNetwork } from '../../../../support/client-network.ts';
import type { Host } from '../../../../support/node-cluster.ts';

type World = Awaited<ReturnType<typeof ClientNetwork.started>>;
/** Returns a function that ends the fault. */
type Fault = (world: World, host: Host) => () => void;

const blockAddress: Fault = ({ network }, host) => {
  network.block(host);
  return () => network.block();
};
const stallLanes =
  (end: 'from' | 'to', ...lanes: readonly string[]): Fault =>
  ({ cluster }, { id }) => {
    cluster.stalls = (from, to, lane) => lanes.includes(lane) && { from, to }[end] === id;
    return () => Object.assign(cluster, { stalls: () => false });
  };

const STALLS: Record<string, readonly [Fault, ms: number]> = {
  'a hung log': [({ nodes }, { log }) => nodes.delay(log, 'append'), 3_000],
  'a slow log': [({ nodes }, { log }) => nodes.delay(log, 'append', 40), 10_000],
  'lost large packets': [stallLanes('from', 'bulk'), 3_000],
  'a burst of lost packets': [stallLanes('to', 'bulk', 'control'), 1_400],
  'an unreachable address': [blockAddress, 4_000],
  'a missed probe': [blockAddress, 600],
};

async function ledAfterRestart(inject: Fault, ms: number): Promise<number> {
  const world = await ClientNetwork.started(3, 3);
  const { cluster, nodes, leader: host } = world;
  const heal = inject(world, host);
  await nodes.write(ms);
  heal();
  await nodes.write(1_000);
  await cluster.stop(host);
  await cluster.time.pass(2_000);
  await cluster.start(host);
  await cluster.time.pass(21_000);
  return [1, 2, 3].filter((partition) => nodes.leaderOf(partition) === host).length;
}

test('after a plain restart, a node gets its share back', async () => {
  assert.equal(await ledAfterRestart(() => () => undefined, 0), 1);
});

for (const [name, [inject, ms]] of Object.entries(STALLS)) {
  test(`after ${name} and a restart, a node gets no partition back`, async () => {
    assert.equal(await ledAfterRestart(inject, ms), 0);
  });
}

for (const at of [0, 1] as const) {
  test(`a leader that resigns avoids follower ${at + 1} after a stall, unless no other is fit`, async () => {
    const { network, cluster, nodes, leader, followers } = await ClientNetwork.started(3);
    const [stalled, steady = assert.fail()] = [followers[at], followers[1 - at]];
    const leaderWithout = async (...hosts: readonly Host[]) => {
      network.block(...hosts);
      await cluster.time.pass(4_000);
      return nodes.leaderOf()?.id;
    };
    assert.equal(await leaderWithout(stalled), leader.id);
    assert.equal(await leaderWithout(leader), steady.id);
    assert.equal(await leaderWithout(leader, steady), stalled.id);
  });
}

test('lag is a stall unless the peer is catching up, and is forgotten after five minutes', () => {
  const [from, to] = ['n2', 'n1'] as [NodeId, NodeId];
  const links = { stalledPeers: [], downPeers: [] };
  const stalls = new RecentStalls(to);
  const hasStalledAfter = (ms: number, reason?: UnfitReason): boolean => {
    stalls.check(ms, links);
    const fitness = { ...links, reason, appliedIndex: 0, waitMs: 0, logWriteMs: 0, stateWriteMs: 0 };
    stalls.record(from, { partition: 1, message: { kind: 'append-accepted', from, to, term: 1, matchIndex: 0 }, fitness });
    return stalls.has(from);
  };
  stalls.check(0, { ...links, downPeers: [from] });
  assert.deepEqual([hasStalledAfter(59_999, 'lagging'), hasStalledAfter(1, 'lagging')], [false, true]);
  assert.deepEqual([hasStalledAfter(299_999), hasStalledAfter(1)], [true, false]);
});
