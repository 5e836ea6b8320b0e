// No membership change leaves fewer than a majority of the voters running with all keys.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { MembersChange } from '../../../../../consensus/ports/service.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import type { FitnessReport } from '../../../../../consensus/vocabulary/fitness.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import type { TestCluster } from '../../../../support/node-cluster.ts';
import { keysOf, TransferringCluster } from '../snapshots/transferring-cluster.ts';

async function change(cluster: TestCluster, wanted: MembersChange) {
  return cluster.resolved(defined((await cluster.leading()).node, 'a node').changeMembers(wanted));
}

/** Each report of missing keys is overtaken by the sender's last fit report, as if that had been delayed. */
function delayFitReports(cluster: TestCluster): void {
  const lastFit = new Map<NodeId, FitnessReport>();
  cluster.onSend = (from, message) => {
    if (!('fitness' in message) || message.fitness === undefined) return;
    if (message.fitness.keys?.isMissing) Object.assign(message, { fitness: defined(lastFit.get(from), 'an earlier report') });
    else if (message.fitness.reason === undefined) lastFit.set(from, message.fitness);
  };
}

/** Replaces a follower with a node that cannot fill its gap. */
async function replaced(t: TestContext, { isDead = false, isReordered = false }) {
  const site = await TransferringCluster.started(t);
  const { cluster } = site;
  if (isReordered) delayFitReports(cluster);
  const [leader, old] = [await cluster.leading(), await cluster.follower()];
  if (isDead) await cluster.stop(old);
  await site.compactPast(20);
  site.blockKeys();
  const by = { id: 'n4' as NodeId, peerAddress: cluster.prepare('n4'), clientAddress: 'n4:2' };
  assert.equal((await change(cluster, { kind: 'replace', id: old.id, by })).kind, 'members-changed');
  const successor = await cluster.join(by.id);
  await cluster.time.until(() => keysOf(successor).isMissing);
  await cluster.time.pass(3_000);
  return { site, successor, isVoter: () => cluster.partition(leader).status().membership.voters.includes(by.id) };
}

test('the successor of a dead voter votes before it has the keys', async (t) => {
  const { successor, isVoter } = await replaced(t, { isDead: true });
  assert.deepEqual([isVoter(), keysOf(successor).isMissing], [true, true]);
});

for (const isReordered of [false, true]) {
  const condition = isReordered ? ', even if its reports are reordered' : '';

  test(`the successor of a healthy voter votes only once it has the keys${condition}`, async (t) => {
    const { site, successor, isVoter } = await replaced(t, { isReordered });
    assert.equal(isVoter(), false);
    site.cluster.peerStubs.clear();
    await site.cluster.time.until(isVoter);
    await site.archiving.assertKnowsKeys(successor);
  });

  test(`a voter with all keys cannot be removed until another has filled its gap${condition}`, async (t) => {
    const site = await TransferringCluster.started(t);
    if (isReordered) delayFitReports(site.cluster);
    const { late, other } = await site.withGap();
    const remove = () => change(site.cluster, { kind: 'remove', id: other.id, force: false });
    assert.match(JSON.stringify(await remove()), new RegExp(`NO_QUORUM.*wait for ${late.id} to fetch them`));
    site.cluster.peerStubs.clear();
    await site.assertRecovers(late);
    await site.cluster.time.pass(500);
    assert.equal((await remove()).kind, 'members-changed');
  });
}
