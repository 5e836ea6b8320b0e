// Which peers a node queries about lost entries. A peer that neither the member list nor another node names is included
// once it sends a message.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KnownPeers } from '../../../../../consensus/node/membership/known-peers.ts';
import type { PeerLogEnd, PeerRequests } from '../../../../../consensus/ports/peer-requests.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';
import { partitionContext } from '../../../../support/partition-context.ts';

const id = (name: string) => name as NodeId;

// The voter has lost its memberships, and no other node is up to name the newest voter.
test('a node that lost the entry that added a voter queries that voter once it gets a message from it', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(4);
  const change = async (wanted: Parameters<NonNullable<typeof node>['changeMembers']>[0]) =>
    cluster.resolved((await cluster.leading()).node?.changeMembers(wanted) ?? assert.fail());
  const { node } = cluster.host(1);
  cluster.prepare('n4');
  await change({ kind: 'add', id: id('n4'), peerAddress: 'n4:1', clientAddress: 'n4:2' });
  const newest = await cluster.join('n4');
  await cluster.caughtUp();
  await change({ kind: 'promote', id: id('n4') });
  await cluster.time.until(() => cluster.partition(newest).status().membership.voters.includes(id('n4')));
  await cluster.caughtUp();
  const [victim, ...others] = cluster.hosts.filter((host) => host !== newest);
  assert.ok(victim !== undefined);
  await cluster.stop(victim);
  victim.log.corrupt(1, victim.log.lastIndex, { noticed: true });
  for (const host of others) await cluster.stop(host);
  await cluster.start(victim);
  await cluster.time.until(() => victim.log.damage.length === 0);
  for (const host of others) await cluster.start(host);
  await cluster.caughtUp();
  await cluster.close();
});

test('such a peer is queried until it is down and no node names it, and again after its next message', async () => {
  const away = new Set<NodeId>();
  const end: PeerLogEnd = { last: { index: 1, term: 1 }, firstIndex: 1, claim: undefined, electors: [id('n1'), id('n2')], leads: false };
  const logEnd = async (node: NodeId) => (away.has(node) ? Promise.reject(new Error('away')) : end);
  const peerRequests: Partial<PeerRequests> = { logEnd };
  const context = partitionContext({ peerRequests: peerRequests as PeerRequests }, { memberIds: () => [id('n1'), id('n2')] });
  const peers = new KnownPeers(context, () => ({ index: 0, term: 0, membership: context.initialMembership }));
  assert.deepEqual(peers.all(), ['n2']);
  peers.markSeen(id('n3'));
  assert.deepEqual(peers.all(), ['n2', 'n3']);
  assert.equal(await peers.discover(), false);
  assert.deepEqual(peers.all(), ['n2', 'n3']);
  away.add(id('n3'));
  await peers.discover();
  assert.deepEqual(peers.all(), ['n2']);
  peers.markSeen(id('n3'));
  assert.deepEqual(peers.all(), ['n2', 'n3']);
});
