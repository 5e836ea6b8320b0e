// The console's health summary, and its agreement with `ledgerline status` and `ledgerline can-stop`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterMembers, ClusterStatus, NodeStatus } from '@ledgerline/client';
import { healthOf, type PartitionStatus, STALE_MS } from '../../../../cmd/console/cluster/health.ts';
import { warningsOf } from '../../../../cmd/shared/status/concerns.ts';
import { stopBlockers } from '../../../../cmd/shared/status/stop-blockers.ts';
import { HEALTHY_STORAGE } from '../../../support/storage-status.ts';

const STATES = {
  up: {},
  down: { role: 'unreachable', last: 0, applied: 0, digest: '', storage: undefined },
  cutOff: { isCutOff: true },
  full: { storage: { ...HEALTHY_STORAGE, isFull: true }, unfit: { reason: 'full-disk', forMs: 0, canServe: false } },
  stalled: { unfit: { reason: 'stalled-disk', forMs: 60_000, canServe: false } },
  badLink: { isLinkStalled: true },
  behind: { applied: 9 },
  inDoubt: { storage: { ...HEALTHY_STORAGE, claim: { index: 10, term: 1 } } },
  learner: { role: 'learner', applied: 2 },
  forked: { digest: 'bb' },
} as const satisfies Record<string, Partial<NodeStatus>>;
type State = keyof typeof STATES;

/** n1 leads, and every voter should have applied entry 10. */
function partitionOf(states: readonly State[], changes: Partial<PartitionStatus> = {}): PartitionStatus {
  const nodes = states.map((state, at): NodeStatus => {
    const role = at === 0 ? 'leader' : 'follower';
    return { id: `n${at + 1}`, role, last: 10, applied: 10, digest: 'aa', storage: HEALTHY_STORAGE, ...STATES[state] };
  });
  return { partition: 1, leader: 'n1', term: 1, committed: 5, digestIndex: 2, joint: undefined, nodes, ...changes };
}

function statusOf(...partitions: PartitionStatus[]): ClusterStatus {
  return { cluster: 'c', acknowledge: 'durable', partitions };
}

function health(status: ClusterStatus) {
  return healthOf({ sample: { status, previous: statusOf(partitionOf(['up'])), at: 0 }, problem: undefined, now: 0 });
}

function words(...partitions: PartitionStatus[]): string {
  const { level, summary } = health(statusOf(...partitions));
  return `${level}: ${summary}`;
}

const NO_LEADER = { leader: '', committed: undefined };

test('the summary counts the voters that a quorum can spare', () => {
  const cases: [State[], string][] = [
    [['up'], 'healthy: 1 of 1 node, can lose none'],
    [['up', 'up', 'up'], 'healthy: 3 of 3 nodes, can lose 1'],
    [['up', 'up', 'up', 'up'], 'healthy: 4 of 4 nodes, can lose 1'],
    [['up', 'up', 'up', 'up', 'up'], 'healthy: 5 of 5 nodes, can lose 2'],
    [['up', 'up', 'up', 'learner', 'learner'], 'healthy: 5 of 5 nodes, can lose 1'],
    [['up', 'up', 'up', 'up', 'down'], 'degraded: 4 of 5 nodes, can lose 1'],
    [['up', 'up', 'down'], 'degraded: 2 of 3 nodes, can lose none'],
    [['down', 'up', 'up'], 'degraded: 2 of 3 nodes, can lose none'],
    [['up', 'up', 'cutOff'], 'degraded: 2 of 3 nodes, can lose none'],
    [['up', 'up', 'full'], 'degraded: 3 of 3 nodes, can lose none'],
    [['up', 'up', 'behind'], 'degraded: 3 of 3 nodes, can lose none'],
    [['up', 'inDoubt', 'inDoubt'], 'degraded: 3 of 3 nodes, can lose none'],
    [['up', 'up', 'forked'], 'critical: 3 of 3 nodes, data at risk'],
  ];
  for (const [states, expected] of cases) assert.equal(words(partitionOf(states)), expected, states.join());
});

test('joint consensus needs a majority of both sets of voters', () => {
  const joint = { outgoing: ['n1', 'n2', 'n3'], voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };
  assert.equal(words(partitionOf(['up', 'up', 'up', 'up', 'up'], { joint })), 'healthy: 5 of 5 nodes, can lose 1');
  assert.equal(words(partitionOf(['up', 'up', 'up', 'up', 'down'], { joint })), 'degraded: 4 of 5 nodes, can lose 1');
  assert.equal(words(partitionOf(['up', 'up', 'down', 'up', 'up'], { joint })), 'degraded: 4 of 5 nodes, can lose none');
});

test('a partition that cannot commit is critical, and the worst partition decides', () => {
  const healthy = partitionOf(['up', 'up', 'up']);
  assert.equal(words(partitionOf(['down', 'up', 'up'], NO_LEADER)), 'critical: 2 of 3 nodes, no leader');
  assert.equal(words(partitionOf(['down', 'down', 'up'], NO_LEADER)), 'critical: 1 of 3 nodes, no quorum');
  assert.equal(words(partitionOf(['up', 'down', 'down'], { committed: undefined })), 'critical: 1 of 3 nodes, no quorum');
  assert.equal(words(partitionOf(['up', 'full', 'full'], { blocked: 'no-space' })), 'critical: 3 of 3 nodes, writes blocked');
  assert.equal(words(healthy, { ...healthy, partition: 2, ...NO_LEADER }), 'critical: 3 of 3 nodes, no leader in partition 2');
  assert.equal(words(healthy, partitionOf(['up', 'cutOff', 'up'], { partition: 2 })), 'degraded: 2 of 3 nodes, can lose none');
});

test('a healthy status is not shown once it is old, or after a failed poll', () => {
  const sample = { status: statusOf(partitionOf(['up', 'up', 'up'])), previous: undefined, at: 0 };
  const unknown = (summary: string) => ({ level: 'unknown', summary, problems: [] });
  assert.equal(healthOf({ sample, problem: undefined, now: STALE_MS }).level, 'healthy');
  assert.deepEqual(healthOf({ sample, problem: undefined, now: STALE_MS + 1 }), unknown('Status out of date'));
  assert.deepEqual(healthOf({ sample, problem: { status: 0 }, now: 0 }), unknown('Gateway unreachable'));
  assert.deepEqual(healthOf({ sample, problem: { status: 503 }, now: 0 }), unknown('Cluster unreachable'));
  assert.deepEqual(healthOf({ sample, problem: { status: 403 }, now: 0 }), unknown('Status unavailable'));
  assert.deepEqual(healthOf({ sample: undefined, problem: undefined, now: 0 }), unknown('Checking…'));
});

test('a failure of a proxy or of authentication is not attributed to the cluster', () => {
  for (const [status, code, detail, summary] of [
    [502, 'HTTP_502', 'The request failed with status 502', 'Gateway unreachable'],
    [503, 'UNAVAILABLE', "the gateway cannot obtain the key of the token's issuer", 'Sign-in unavailable'],
    [503, 'UNAVAILABLE', 'the gateway cannot use its issuers file', 'Sign-in unavailable'],
    [503, 'UNAVAILABLE', 'the gateway cannot use its tokens file', 'Sign-in unavailable'],
    [503, 'UNAVAILABLE', 'the gateway cannot connect to the cluster: unable to get issuer certificate', 'Cluster unreachable'],
  ] as const)
    assert.equal(healthOf({ sample: undefined, problem: { status, code, detail }, now: 0 }).summary, summary);
});

test('the cluster can lose a node exactly if can-stop allows every node to stop, and every warning of status is listed', () => {
  const states = ['up', 'down', 'cutOff', 'full', 'stalled', 'badLink', 'behind', 'inDoubt', 'learner'] as const;
  const combinations = (length: number): State[][] =>
    length === 1 ? [['up']] : combinations(length - 1).flatMap((start) => states.map((state) => [...start, state]));
  for (const combination of [2, 3, 4, 5].flatMap(combinations)) {
    const partition = partitionOf(combination);
    const status = statusOf(partition);
    const voters = partition.nodes.filter(({ role }) => role !== 'learner').map(({ id }) => id);
    const members = { partitions: [{ partition: 1, voters, outgoing: [], progress: [] }] } as unknown as ClusterMembers;
    const canStopAny = partition.nodes.every(({ id }) => stopBlockers({ node: id, members, status, goals: [10] }).length === 0);
    const { summary, problems } = health(status);
    if (canStopAny) assert.match(summary, /can lose \d/, `${combination}: ${summary}`);
    else assert.doesNotMatch(summary, /can lose \d/, `${combination}: ${summary}`);
    for (const warning of warningsOf(status)) assert.ok(problems.includes(warning), warning);
  }
});
