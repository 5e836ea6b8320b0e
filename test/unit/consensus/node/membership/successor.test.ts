// The successor of a dead voter votes once its log matches, and counts as lacking keys until it has applied that log.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { MembersChange } from '../../../../../consensus/ports/service.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import type { FitnessReport, UnfitReason } from '../../../../../consensus/vocabulary/fitness.ts';
import type { PeerMessage } from '../../../../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const N4 = 'n4' as NodeId;
/** Longer than it takes a replica to count as lagging. */
const SETTLED_MS = 5_000;

interface Replacement {
  readonly isDead: boolean;
  /** Changes each report of the successor. */
  readonly reported?: (report: FitnessReport) => FitnessReport;
  readonly prepare?: (cluster: TestCluster) => void;
}

/** Without a `KeyReport`, a report shows a replay only by its reason. */
const withoutKeyReport = ({ keys, ...report }: FitnessReport): FitnessReport => ({
  ...report,
  reason: report.reason ?? (keys?.isMissing ? 'lagging' : undefined),
});

/** Holds back the application of entries, as a long log does. Returns the function that lets it continue. */
function holdReplay(cluster: TestCluster, host: Host): () => void {
  const applier = defined(host.node?.replica(1), 'a replica').state;
  let isHeld = true;
  Object.defineProperty(applier, 'isBehind', { get: () => isHeld });
  applier.waitForCapacity = () => new Promise((resolve) => cluster.time.after(isHeld ? 50 : 0, resolve));
  return () => {
    isHeld = false;
  };
}

/** Replaces a follower with a node that stores the log, but does not apply it before `finishReplay`. */
async function replaced(t: TestContext, { isDead, reported = (report) => report, prepare }: Replacement) {
  const cluster = await TestCluster.withCommitted(5);
  const [leader, old] = [await cluster.leading(), await cluster.follower()];
  const other = defined(
    cluster.hosts.find((host) => host !== leader && host !== old),
    'a third node',
  );
  const change = async (wanted: MembersChange) => cluster.resolved(defined((await cluster.leading()).node, 'a node').changeMembers(wanted));
  if (isDead) await cluster.stop(old);
  const sent: FitnessReport[] = [];
  cluster.onSend = (from, message: PeerMessage) => {
    if (from !== N4 || !('fitness' in message) || message.fitness === undefined) return;
    sent.push(message.fitness);
    Object.assign(message, { fitness: reported(message.fitness) });
  };
  await change({ kind: 'replace', id: old.id, by: { id: N4, peerAddress: cluster.prepare(N4), clientAddress: 'n4:2' } });
  cluster.isolated.add(N4);
  const successor = await cluster.join(N4);
  const finishReplay = holdReplay(cluster, successor);
  t.after(async () => {
    finishReplay();
    await cluster.time.pass(100);
    await cluster.close();
  });
  prepare?.(cluster);
  await cluster.time.pass(500);
  cluster.isolated.clear();
  if (isDead) {
    // The copy of a long log takes so long that the successor counts as lagging by its end.
    cluster.drops = (message) => 'entries' in message;
    await cluster.time.pass(SETTLED_MS);
    cluster.drops = () => false;
  }
  await cluster.time.pass(SETTLED_MS);
  const isVoter = () => cluster.partition(leader).status().membership.voters.includes(N4);
  return { cluster, leader, other, successor, sent, change, finishReplay, isVoter };
}

test('the successor of a dead voter votes before it has applied the log, so that another follower can fail', async (t) => {
  const { cluster, other, successor, isVoter } = await replaced(t, { isDead: true });
  assert.deepEqual([isVoter(), cluster.partition(successor).status().appliedIndex], [true, 0]);
  await cluster.stop(other);
  assert.equal(await cluster.commit(), 6);
});

test('a successor that is elected during its replay passes its log and the leadership on', async (t) => {
  const { cluster, leader, other, successor } = await replaced(t, { isDead: true });
  cluster.isolated.add(other.id);
  await cluster.commit();
  await cluster.stop(leader);
  cluster.isolated.clear();
  assert.equal(await cluster.commit(), 7);
  assert.deepEqual([(await cluster.leading()).id, cluster.partition(successor).status().appliedIndex], [other.id, 0]);
});

test('the successor of a running voter votes only once it has applied the log', async (t) => {
  const { cluster, finishReplay, isVoter } = await replaced(t, { isDead: false });
  assert.equal(isVoter(), false);
  finishReplay();
  await cluster.time.until(isVoter);
});

for (const [kind, reported] of [
  ['with a key report', undefined],
  ['without a key report', withoutKeyReport],
] as const)
  test(`no further voter leaves until a successor ${kind} has applied the log`, async (t) => {
    const { cluster, other, change, finishReplay, isVoter } = await replaced(t, { isDead: true, ...(reported && { reported }) });
    assert.equal(isVoter(), true);
    const remove = () => change({ kind: 'remove', id: other.id, force: false });
    assert.match(JSON.stringify(await remove()), /NO_QUORUM.*wait for n4 to fetch them or apply the log/);
    finishReplay();
    await cluster.time.pass(1_000);
    assert.equal((await remove()).kind, 'members-changed');
  });

test('a successor reports its replay as missing keys', async (t) => {
  const { cluster, successor, sent, finishReplay } = await replaced(t, { isDead: true });
  const reported = () => [sent.at(-1)?.keys?.isMissing, cluster.partition(successor).status().unfit?.missingKeys !== undefined];
  assert.deepEqual(reported(), [true, true]);
  finishReplay();
  await cluster.time.pass(1_000);
  assert.deepEqual(reported(), [false, false]);
});

for (const reason of ['full-disk', 'stalled-disk', 'stalled-network', 'loading'] satisfies UnfitReason[])
  test(`a learner that reports ${reason} does not succeed a dead voter`, async (t) => {
    const { isVoter } = await replaced(t, { isDead: true, reported: (report) => ({ ...report, reason }) });
    assert.equal(isVoter(), false);
  });

test('a learner that has been sent the whole log, but has stored only a part, does not succeed a dead voter', async (t) => {
  const prepare = (cluster: TestCluster): void => {
    const { onSend } = cluster;
    cluster.onSend = (from, message) => {
      onSend(from, message);
      if (from === N4 && message.message.kind === 'append-accepted')
        Object.assign(message.message, { matchIndex: Math.min(1, message.message.matchIndex) });
    };
  };
  const { isVoter } = await replaced(t, { isDead: true, prepare });
  assert.equal(isVoter(), false);
});
