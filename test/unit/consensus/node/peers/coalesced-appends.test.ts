// Appends to followers outside the fastest quorum are coalesced, without delaying commits, elections or readers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FastestQuorum } from '../../../../../consensus/node/peers/fastest-quorum.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import { COMMIT_NOTICE_MS_MIN } from '../../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const ROUND_TRIP_MS = 2;

/** One client that submits one transaction at a time. */
class Load {
  readonly cluster: TestCluster;
  readonly leader: Host;
  readonly followers: readonly Host[];
  /** The number of appends with entries that the last `run` sent to each follower. */
  appends: number[] = [];
  /** The last index that was sent to each follower. */
  readonly sent: number[] = [];

  constructor(cluster: TestCluster, leader: Host) {
    this.cluster = cluster;
    this.leader = leader;
    this.followers = cluster.hosts.filter((host) => host !== leader);
    cluster.onSend = (_, { message }) => {
      if (message.kind !== 'append' || message.terms.length === 0) return;
      const at = this.followers.findIndex(({ id }) => id === message.to);
      this.appends[at] = (this.appends[at] ?? 0) + 1;
      this.sent[at] = message.previousIndex + message.terms.length;
    };
  }

  static async started(...settings: Parameters<typeof TestCluster.started>): Promise<Load> {
    const cluster = await TestCluster.started(...settings);
    await cluster.caughtUp();
    return new Load(cluster, await cluster.leading());
  }

  /** The follower that campaigns first, and the one that campaigns second. */
  get successors(): [Host, Host] {
    return [defined(this.followers.at(-1), 'a follower'), defined(this.followers[0], 'a follower')];
  }

  /** Returns the latencies. `onCommit` runs after each commit, with their count so far. */
  async run(count: number, onCommit: (count: number) => void = () => undefined): Promise<number[]> {
    const { cluster } = this;
    const stream = cluster.partition(this.leader).openSubmitStream();
    const latencies: number[] = [];
    const submit = (since: number): void =>
      stream.submit([cluster.submission()], () => {
        onCommit(latencies.push(cluster.time.now - since));
        if (latencies.length < count) submit(cluster.time.now);
      });
    this.appends = [];
    submit(cluster.time.now);
    await cluster.time.until(() => latencies.length === count);
    return latencies;
  }
}

for (const nodes of [3, 5]) {
  test(`of ${nodes} nodes, only a quorum gets each entry separately, and all get every entry`, async () => {
    const load = await Load.started(nodes);
    assert.deepEqual(new Set(await load.run(100)), new Set([ROUND_TRIP_MS]));
    assert.equal(load.appends.filter((count) => count < 20).length, (nodes - 1) / 2, `${load.appends}`);
    await load.cluster.time.pass(2 * COMMIT_NOTICE_MS_MIN + 1);
    assert.equal(new Set(load.cluster.hosts.map((host) => load.cluster.partition(host).status().appliedIndex)).size, 1);
    await load.cluster.close();
  });
}

test('a follower that stops responding delays one commit by a few milliseconds', async () => {
  const load = await Load.started(3);
  const latencies = await load.run(40, (count) => count === 15 && load.cluster.isolated.add(load.successors[0].id));
  assert.equal(latencies.filter((ms) => ms > ROUND_TRIP_MS).length, 1);
  assert.ok(Math.max(...latencies) <= 3 * ROUND_TRIP_MS + COMMIT_NOTICE_MS_MIN, `${latencies}`);
  await load.cluster.close();
});

const TRIGGERS: Record<string, (load: Load) => unknown> = {
  'a lost connection': ({ leader, successors }) => leader.node?.unreachable(successors[0].id),
  'a linearizable read on a follower': ({ leader }) => leader.node?.committedOffset(1),
  'a leadership transfer': ({ cluster, leader, successors }) => cluster.partition(leader).transferLeadership(successors[1].id),
};
for (const [name, trigger] of Object.entries(TRIGGERS)) {
  test(`${name} sends the delayed entries immediately`, async () => {
    const load = await Load.started(3);
    const isDelayed: boolean[] = [];
    const check = (): void => {
      isDelayed.push(load.sent[0] !== load.sent[1]);
      trigger(load);
      isDelayed.push(load.sent[0] !== load.sent[1]);
    };
    await load.run(15, (count) => count === 15 && queueMicrotask(check));
    assert.deepEqual(isDelayed, [true, false]);
    await load.cluster.time.pass(100);
    await load.cluster.close();
  });
}

test('the follower that campaigns first has every entry, and wins', async () => {
  const load = await Load.started(3);
  const { cluster, leader, followers } = load;
  await load.run(15, (count) => count === 15 && cluster.isolated.add(leader.id));
  const candidates = new Set<NodeId>();
  cluster.onSend = (from, { message }) => void (message.kind === 'pre-vote-request' && candidates.add(from));
  for (const { node } of followers) node?.unreachable(leader.id);
  const { id } = await cluster.leading();
  assert.deepEqual([...candidates], [id]);
  await cluster.close();
});

test('appends to a follower with a reader are not delayed', async () => {
  const load = await Load.started(3);
  await load.cluster.partition(load.successors[1]).readApplied({ fromOffset: 1, bytesMax: 1 });
  await load.run(20);
  assert.deepEqual(load.appends, [20, 20]);
  await load.cluster.close();
});

test('no append is delayed with `acknowledge: received`', async () => {
  const load = await Load.started(3, {}, { acknowledge: 'received' });
  await load.run(20);
  assert.deepEqual(load.appends, [20, 20]);
  await load.cluster.close();
});

test('a joint configuration needs the fastest majority of each half, and learners never wait', () => {
  const ids = (text: string) => [...text] as NodeId[];
  const quorum = new FastestQuorum({ id: 'a' as NodeId, partition: 0 }, { voters: ids('def'), outgoing: ids('abc'), learners: ids('g') });
  const waitingAfter = (matchIndex: number, order: string): string => {
    for (const id of ids(order)) quorum.record(id, { matchIndex, canWait: true });
    return ids('bcdefg')
      .filter((id) => quorum.canWait(id))
      .join('');
  };
  assert.equal(waitingAfter(1, 'bd'), '');
  assert.equal(waitingAfter(1, 'ecfg'), 'cf');
  assert.equal(waitingAfter(2, 'dfbceg'), 'ce');
});
