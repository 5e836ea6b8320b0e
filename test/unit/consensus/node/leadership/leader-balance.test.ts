// Leaders are balanced across the nodes, one transfer at a time, and stay put once they are balanced.
import assert from 'node:assert/strict';
import { test } from 'node:test';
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
  const balance = new LeaderBalance({ id: 'n1' as NodeId, partitions: () => partitions, timers: time });
  await time.pass(3 * POLL_MS + 1);
  balance.close();
  await time.pass(3 * POLL_MS);
  return made;
}

test('a node that leads all partitions transfers them until the leader counts differ by at most one', async () => {
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1']), ['1 to n2', '2 to n3']);
  assert.deepEqual(await handOvers(['n1', 'n1', 'n1', 'n1', 'n1', 'n1']), ['1 to n2', '2 to n3', '3 to n2']);
});

test('a transfer that takes several rounds is not followed by another', async () => {
  const time = new VirtualTime();
  const made: number[] = [];
  const partitions = [1, 2].map((partition) => ({
    voters: () => VOTERS,
    leader: () => 'n1' as NodeId,
    canTransferTo: () => !made.includes(partition),
    transferTo: () => new Promise<never>(() => made.push(partition)),
  }));
  const balance = new LeaderBalance({ id: 'n1' as NodeId, partitions: () => partitions, timers: time });
  await time.pass(3 * POLL_MS + 1);
  balance.close();
  assert.deepEqual(made, [1]);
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

// A transfer to a follower whose log is damaged fails every time, and clients wait for each attempt.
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
