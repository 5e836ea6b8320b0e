// Frequent linearizable reads wake only the followers that confirm them first, and do not depend on any one of them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HEARTBEAT_COALESCE_MS } from '../../../../../consensus/node/peers/heartbeat-sender.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const ROUND_TRIP_MS = 2;

/** One client that makes one read at a time. */
class Reader {
  readonly cluster: TestCluster;
  readonly leader: Host;
  /** The rounds of the heartbeats that each follower was sent. */
  readonly rounds = new Map<NodeId, number[]>();

  constructor(cluster: TestCluster, leader: Host) {
    this.cluster = cluster;
    this.leader = leader;
    cluster.onSend = (_, { message }) => {
      if (message.kind === 'heartbeat') this.rounds.set(message.to, [...(this.rounds.get(message.to) ?? []), message.round]);
    };
  }

  static async started(nodes: number): Promise<Reader> {
    const cluster = await TestCluster.started(nodes);
    await cluster.caughtUp();
    return new Reader(cluster, await cluster.leading());
  }

  /** The follower that was sent the most heartbeats. */
  get busiest(): NodeId {
    return defined([...this.rounds].sort(([, left], [, right]) => right.length - left.length)[0], 'a follower')[0];
  }

  /** Returns the latency of each read that succeeds, and the code of each that fails. */
  async run(count: number): Promise<(number | string)[]> {
    const { time } = this.cluster;
    const results: (number | string)[] = [];
    const read = async (): Promise<void> => {
      while (results.length < count) {
        const startedAt = time.now;
        const result = await this.cluster.partition(this.leader).committedOffset();
        results.push(result.kind === 'offset' ? time.now - startedAt : result.code);
      }
    };
    await Promise.all([read(), time.until(() => results.length === count)]);
    return results;
  }
}

for (const nodes of [3, 5]) {
  test(`of ${nodes} nodes, only a quorum gets each round separately, and all get the last one`, async () => {
    const reader = await Reader.started(nodes);
    assert.deepEqual(new Set(await reader.run(100)), new Set([ROUND_TRIP_MS]));
    await reader.cluster.time.pass(HEARTBEAT_COALESCE_MS);
    const sent = [...reader.rounds.values()];
    assert.ok(sent.flat().length <= (100 + 25) * ((nodes - 1) / 2), `${sent.map(({ length }) => length)}`);
    assert.deepEqual(
      sent.map((rounds) => rounds.at(-1)),
      Array(nodes - 1).fill(100),
    );
    await reader.cluster.close();
  });
}

test('occasional reads ask every follower at once', async () => {
  const reader = await Reader.started(3);
  await reader.run(1);
  for (let round = 2; round <= 4; round++) {
    await reader.cluster.time.pass(HEARTBEAT_COALESCE_MS);
    await reader.run(1);
    assert.deepEqual(
      [...reader.rounds.values()].map((rounds) => rounds.at(-1)),
      [round, round],
    );
  }
  await reader.cluster.close();
});

test('a follower that stops responding delays one read by a few milliseconds', async () => {
  const reader = await Reader.started(3);
  await reader.run(11);
  reader.cluster.isolated.add(reader.busiest);
  const [first, ...later] = await reader.run(20);
  assert.ok(Number(first) > ROUND_TRIP_MS && Number(first) <= HEARTBEAT_COALESCE_MS + ROUND_TRIP_MS, `${first}`);
  assert.deepEqual(new Set(later), new Set([ROUND_TRIP_MS]));
  await reader.cluster.close();
});

test('a lost connection to a follower delays no read', async () => {
  const reader = await Reader.started(3);
  await reader.run(11);
  const lost = reader.busiest;
  reader.cluster.isolated.add(lost);
  const reading = reader.run(20);
  reader.leader.node?.unreachable(lost);
  assert.deepEqual(new Set(await reading), new Set([ROUND_TRIP_MS]));
  await reader.cluster.close();
});

test('a leader that is cut off grants no further read', async () => {
  const reader = await Reader.started(3);
  await reader.run(11);
  reader.cluster.isolated.add(reader.leader.id);
  assert.deepEqual(await reader.run(1), ['NOT_LEADER']);
  await reader.cluster.close();
});
