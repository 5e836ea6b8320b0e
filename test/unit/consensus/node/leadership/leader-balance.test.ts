// Leaders are balanced across the nodes, one transfer at a time, and stay put once they are balanced.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Fitness } from '../../../../../consensus/node/background/fitness.ts';
import { LeaderBalance } from '../../../../../consensus/node/leadership/leader-balance.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const VOTERS = ['n1', 'n2', 'n3'].map((id) => id as NodeId);
const POLL_MS = 10_000;

/** The transfers that n1 makes in three checks, if `leaders[i]` leads partition i + 1. */
async function handOvers(
  leaders: (string | undefined)[],
  options: {
    readonly unable?: readonly string[];
    readonly unwilling?: readonly string[];
    /** Wins the elections of unwilling targets, and then returns the leadership. */
    readonly winner?: NodeId;
    readonly voters?: readonly NodeId[][];
    /** Nodes whose clocks are far from the others. */
    readonly far?: readonly string[];
    readonly full?: readonly string[];
  } = {},
): Promise<string[]> {
  const time = new VirtualTime();
  const made: string[] = [];
  const partitions = leaders.map((_, at) => ({
    voters: () => options.voters?.[at] ?? VOTERS,
    leader: () => leaders[at] as NodeId | undefined,
    canTransferTo: (node: NodeId) => leaders[at] === 'n1' && !(options.unable ?? []).includes(node),
    transferTo: async (node: NodeId) => {
      made.push(`${at + 1} to ${node}`);
      const isTaken = !(options.unwilling ?? []).includes(`${at + 1} ${node}`);
      if (isTaken) leaders[at] = node;
      const leader = isTaken ? node : options.winner;
      return leader === undefined ? ({ kind: 'not-taken', to: node } as const) : ({ kind: 'transferred', leader, changed: true } as const);
    },
  }));
  const fitness = new Fitness({
    isFull: (node) => (options.full ?? []).includes(node),
    isClockSkewed: (node) => (options.far ?? []).includes(node),
  });
  const balance = new LeaderBalance({ id: 'n1' as NodeId, partitions: () => partitions, fitness, timers: time });
  await time.pass(3 * POLL_MS + 1);
  balance.close();
  await time.pass(3 * POLL_MS);
  return made;
}

test('a node that leads all partitions transfers them until the leader counts differ by at most one', async () => {
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1']), ['1 to n2', '2 to n3']);
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1', 'n1', 'n1', 'n1']), ['1 to n2', '2 to n3', '3 to n2']);
});

test('a balanced assignment is left unchanged', async () => {
  assert.deepEqual(await handOvers(['n1', 'n2', 'n3']), []);
  assert.deepEqual(await handOvers(['n1', 'n1', 'n2', 'n3']), []);
  assert.deepEqual(await handOvers(['n2', 'n2', 'n2']), [], 'that is for n2 to mend');
});

test('a node that cannot take over is skipped, and nothing moves while a partition has no leader', async () => {
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1'], { unable: ['n2'] }), ['1 to n3']);
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1'], { unable: ['n2', 'n3'] }), []);
  assert.deepEqual(await handOvers(['n1', 'n1', undefined]), []);
});

// Regression: every check chose the same partition for a follower whose log of it was damaged. Clients waited each
// time, and no other partition was tried.
test('a failed transfer is not retried for minutes, and other partitions are transferred meanwhile', async () => {
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1', 'n1'], { unwilling: ['1 n2'] }), ['1 to n2', '2 to n2', '1 to n3']);
});

test('a transfer whose election a third node wins counts as failed', async () => {
  const made = await handOvers(['n1', 'n1', 'n1', 'n1'], { unwilling: ['1 n2'], winner: 'n3' as NodeId });
  assert.deepEqual(made, ['1 to n2', '2 to n2', '1 to n3']);
});

test('only voters take over, and not in a partition that is changing its voters or that this node is leaving', async () => {
  const [n1, n2, n3] = VOTERS as [NodeId, NodeId, NodeId];
  const joint: NodeId[] = [];
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1'], { voters: [joint, [n2, n3], [n1, n3]] }), ['3 to n3']);
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1'], { voters: [joint, joint, joint] }), []);
});

test('the leader of a single partition is not moved', async () => {
  assert.deepEqual(await handOvers(['n1']), []);
});

test('a node with a skewed clock transfers all its partitions, one per check', async () => {
  assert.deepEqual(await handOvers(['n1'], { far: ['n1'] }), ['1 to n2']);
  assert.deepEqual(await handOvers(['n1', 'n2', 'n1'], { far: ['n1'] }), ['1 to n3', '3 to n2']);
  assert.deepEqual(await handOvers(['n1'], { far: ['n1'], unable: ['n2', 'n3'] }), [], 'it leads on if nobody else can');
});

test('leadership is not transferred to a node with a skewed clock', async () => {
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1'], { far: ['n2'] }), ['1 to n3']);
  assert.deepEqual(await handOvers(['n1'], { far: ['n1', 'n2'] }), ['1 to n3']);
});

test('a full disk is treated like a skewed clock', async () => {
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1'], { full: ['n2'] }), ['1 to n3']);
  assert.deepEqual(await handOvers(['n1'], { full: ['n1'], far: ['n2'] }), ['1 to n3']);
});

test('eligible successors are ordered with healthy nodes first and full disks last', () => {
  const [n1, n2, n3] = VOTERS as [NodeId, NodeId, NodeId];
  const fitness = new Fitness({ isFull: (node) => node === n1, isClockSkewed: (node) => node !== n3 });
  assert.deepEqual(fitness.bestFirst([n1, n2, n3]), [n3, n2, n1]);
  assert.deepEqual(
    [n1, n2, n3].map((node) => fitness.unfitReason(node)),
    ['full-disk', 'wrong-clock', undefined],
  );
});
