// The balancers of several nodes with preferred leaders, in virtual time.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaderBalance } from '../../../../../consensus/node/leadership/leader-balance.ts';
import { LeaderPreference } from '../../../../../consensus/node/leadership/leader-preference.ts';
import { LEADER_BALANCE_MS } from '../../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const VOTERS = ['n1', 'n2', 'n3'] as NodeId[];

/** `leaders[i]` leads partition i + 1. n4 is a learner. */
function clusterOf(leaders: (string | undefined)[], listOf: (id: string) => string[] | undefined) {
  const time = new VirtualTime();
  const unfit = new Set<string>();
  const warnings: string[] = [];
  const transferRounds: number[] = [];
  let round = 0;
  const preferences = VOTERS.map((id) => {
    const names = listOf(id) as NodeId[] | undefined;
    const onUnknown = (name: NodeId) => void warnings.push(`${id}: ${name}`);
    const preference = names && new LeaderPreference({ names, arePods: false, members: () => [...VOTERS, 'n4' as NodeId], onUnknown });
    const partitions = leaders.map((_, at) => ({
      voters: () => VOTERS,
      leader: () => leaders[at] as NodeId | undefined,
      canTransferTo: (node: NodeId) => leaders[at] === id && !unfit.has(node),
      transferTo: async (leader: NodeId) => {
        leaders[at] = leader;
        transferRounds.push(round);
        return { kind: 'transferred', leader, changed: true } as const;
      },
    }));
    new LeaderBalance({ id, partitions: () => partitions, preference, timers: time });
    return preference;
  });
  const pass = async (rounds: number) => {
    for (const last = round + rounds; round < last; ) {
      round++;
      await time.pass(LEADER_BALANCE_MS);
    }
    return leaders.toSorted();
  };
  /** Restarts n1 between two rounds. n2 wins its partitions. */
  const restart = (): void => {
    for (const preference of preferences) preference?.recordDown(['n1' as NodeId]);
    for (const [at, leader] of leaders.entries()) if (leader === 'n1') leaders[at] = 'n2';
  };
  return { leaders, unfit, warnings, transferRounds, pass, restart };
}

test('all partitions move to the preferred node after the wait, and stay there', async () => {
  const { pass, transferRounds } = clusterOf(['n2', 'n2', 'n2'], () => ['n1']);
  assert.deepEqual(await pass(40), ['n1', 'n1', 'n1']);
  assert.deepEqual(transferRounds, [4, 4, 4]);
  assert.deepEqual(await clusterOf(['n2', undefined], () => ['n1']).pass(4), ['n1', undefined]);
});

test('several preferred nodes share the partitions', async () => {
  for (const leader of VOTERS)
    assert.deepEqual(await clusterOf(Array(4).fill(leader), () => ['n1', 'n2']).pass(5), ['n1', 'n1', 'n2', 'n2']);
});

test('the other voters share the partitions until the preferred node is fit', async () => {
  const { pass, unfit } = clusterOf(['n2', 'n2'], () => ['n1']);
  unfit.add('n1');
  assert.deepEqual(await pass(10), ['n2', 'n3']);
  unfit.clear();
  assert.deepEqual(await pass(1), ['n1', 'n1']);
});

test('a learner and an unknown id are ignored, and each node warns once of the unknown id', async () => {
  const { pass, warnings } = clusterOf(['n2', 'n2', 'n2'], () => ['n4', 'n9']);
  assert.deepEqual(await pass(10), VOTERS);
  assert.deepEqual(warnings, ['n1: n9', 'n2: n9', 'n3: n9']);
});

test('a manual transfer lasts for the wait, so that the preferred node can be stopped', async () => {
  const { pass, leaders } = clusterOf(['n1'], () => ['n1']);
  await pass(10);
  leaders[0] = 'n2';
  assert.deepEqual([await pass(3), await pass(1)], [['n2'], ['n1']]);
});

test('a node that keeps restarting stops receiving partitions, and an hour resets the wait', async () => {
  for (const [upRounds, expected] of [
    [3, []],
    [6, [4]],
    [12, [4, 19]],
  ] as const) {
    const { pass, restart, transferRounds } = clusterOf(['n1'], () => ['n1']);
    for (let count = 0; count < 10; count++) {
      restart();
      await pass(upRounds);
    }
    assert.deepEqual(transferRounds, expected);
    assert.deepEqual(await pass(400), ['n1']);
    restart();
    assert.deepEqual(await pass(4), ['n1']);
  }
});

test('nodes that prefer each other slow down to one transfer in five minutes', async () => {
  const { pass, transferRounds } = clusterOf(['n1'], (id) => [id === 'n1' ? 'n2' : 'n1']);
  await pass(800);
  const gaps = transferRounds.map((round, at) => round - (transferRounds[at - 1] ?? 0));
  assert.deepEqual([Math.min(...gaps), Math.min(...gaps.slice(8))], [3, 30]);
});

test('a preferred node without the list is offered its partitions ever more rarely', async () => {
  const { pass, transferRounds } = clusterOf(['n1', 'n2'], (id) => (id === 'n1' ? undefined : ['n1']));
  await pass(400);
  assert.ok(transferRounds.filter((round) => round > 100).length <= 20, transferRounds.join());
});

test('the name of a pod also matches the later ids of its node', () => {
  const matches = (arePods: boolean) => {
    const preference = new LeaderPreference({ names: ['pod-1' as NodeId], arePods, members: () => [], onUnknown: () => {} });
    return ['pod-1', 'pod-1-3fa9', 'pod-10'].filter((id) => preference.has(id as NodeId));
  };
  assert.deepEqual([matches(true), matches(false)], [['pod-1', 'pod-1-3fa9'], ['pod-1']]);
});
