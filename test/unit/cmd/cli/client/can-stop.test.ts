// Whether a node is safe to stop, based on what the nodes report about themselves and each other.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterMembers, ClusterStatus, NodeStatus, StorageStatus } from '@ledgerline/client';
import { stopBlockers } from '../../../../../cmd/shared/status/stop-blockers.ts';
import { HEALTHY_STORAGE } from '../../../../support/storage-status.ts';

const RANGE = { from: 5, to: 6, file: 'f', position: 1, why: 'rot' };
const FULL = { unfit: { reason: 'full-disk', forMs: 0, canServe: false } } as const;

interface Given {
  /** The applied index of each node, or `undefined` if it does not respond. */
  readonly applied: Readonly<Record<string, number | undefined>>;
  readonly leader?: string;
  readonly outgoing?: readonly string[];
  readonly learners?: readonly string[];
  readonly storage?: Readonly<Record<string, Partial<StorageStatus>>>;
  /** The nodes that the leader cannot reach. */
  readonly cutOff?: readonly string[];
  readonly faults?: Readonly<Record<string, Pick<NodeStatus, 'unfit' | 'isLinkStalled' | 'brokenLinks'>>>;
  readonly outage?: { readonly blocked: 'not-acknowledged' } | { readonly committed: undefined };
}

/** Returns the reasons not to stop `node`, for one partition with 100 required entries. */
function reasons(
  node: string,
  { applied, leader = 'n1', outgoing = [], learners = [], storage = {}, cutOff = [], faults = {}, outage }: Given,
): string[] {
  const ids = Object.keys(applied);
  const voters = ids.filter((id) => !learners.includes(id) && !(outgoing.length > 0 && id === 'n4'));
  const nodes = ids.map((id): NodeStatus => {
    const at = applied[id];
    if (at === undefined) return { id, role: 'unreachable', last: 0, applied: 0, digest: '', storage: undefined };
    const role = id === leader ? 'leader' : 'follower';
    return { id, role, last: at, applied: at, digest: 'aa', storage: { ...HEALTHY_STORAGE, ...storage[id] }, ...faults[id] };
  });
  const common = { partition: 1, leader, committed: leader === '' ? undefined : 100 };
  const status: ClusterStatus = {
    cluster: 'c',
    acknowledge: 'durable',
    partitions: [{ ...common, term: 1, digestIndex: 1, joint: undefined, nodes, ...outage }],
  };
  const progress = ids.map((id) => ({ id, matchIndex: 100, isActive: !cutOff.includes(id) }));
  const partition = { ...common, voters, outgoing, learners, index: 0, isCommitted: true, lastIndex: 100, progress };
  const members: ClusterMembers = {
    intended: { voters, learners },
    members: [],
    partitions: [{ ...partition, isConverged: true, missing: [], leaving: [] }],
    stragglers: [],
  };
  return stopBlockers({ node, members, status, goals: [100] }).map(({ reason }) => reason);
}

test('one of three nodes can be stopped while the other two are caught up', () => {
  for (const node of ['n1', 'n2', 'n3']) assert.deepEqual(reasons(node, { applied: { n1: 100, n2: 100, n3: 101 } }), []);
});

test('a lagging node is reported with its lag, and can itself be stopped', () => {
  const applied = { n1: 100, n2: 100, n3: 99 };
  const [reason] = reasons('n2', { applied });
  assert.equal(reason, 'without n2 there would be 1 of 3 voters, and 2 are needed: n3 lacks 1 entry');
  assert.match(reasons('n1', { applied: { ...applied, n3: 1 } })[0] ?? '', /n3 lacks 99 entries$/);
  assert.deepEqual(reasons('n3', { applied }), []);
});

test('a voter counts only if it responds and is in contact with its leader', () => {
  const away = { n1: 100, n2: 100, n3: undefined };
  assert.match(reasons('n2', { applied: away })[0] ?? '', /n3 does not respond$/);
  assert.deepEqual(reasons('n3', { applied: away }), []);
  assert.match(reasons('n2', { applied: { n1: 100, n2: 100, n3: 100 }, cutOff: ['n3'] })[0] ?? '', /n3 does not respond$/);
});

test('a voter with a full disk does not count, even if it is caught up', () => {
  const full = { applied: { n1: 100, n2: 100, n3: 100 }, storage: { n3: { isFull: true } }, faults: { n3: FULL } };
  assert.deepEqual(reasons('n2', full), ['without n2 there would be 1 of 3 voters, and 2 are needed: the disk of n3 is full']);
  assert.match(reasons('n1', full)[0] ?? '', /the disk of n3 is full$/);
  assert.deepEqual(reasons('n3', full), []);
});

test('a sole voter cannot be stopped, but a learner can', () => {
  const applied = { n1: 100, n2: 100 };
  assert.deepEqual(reasons('n1', { applied, learners: ['n2'] }), ['without n1 there would be 0 of 1 voters, and 1 are needed']);
  assert.deepEqual(reasons('n2', { applied, learners: ['n2'] }), []);
});

test('a joint configuration needs a majority of both sets', () => {
  const applied = { n1: 100, n2: 100, n3: 100, n4: undefined };
  assert.match(reasons('n2', { applied, outgoing: ['n1', 'n2', 'n4'] })[0] ?? '', /1 of 3 voters, and 2 are needed: n4 does not respond$/);
  assert.deepEqual(reasons('n3', { applied, outgoing: ['n1', 'n2', 'n4'] }), []);
});

test('no node can be stopped without a leader', () => {
  assert.deepEqual(reasons('n3', { applied: { n1: 100, n2: 100, n3: 100 }, leader: '' }), ['it has no leader now']);
});

test('a leader can be stopped only if another node can lead', () => {
  const applied = { n1: 100, n2: 100, n3: 100 };
  const damaged = { damage: [RANGE], damagedRanges: 1 };
  const claim = { claim: { index: 100, term: 1 } };
  assert.match(reasons('n1', { applied, storage: { n2: damaged, n3: claim } })[0] ?? '', /^no node but n1 can lead/);
  const five = { ...applied, n4: 100, n5: 100 };
  const storage = { n2: { isFull: true }, n3: claim, n4: claim, n5: claim };
  assert.match(reasons('n1', { applied: five, storage, faults: { n2: FULL } })[0] ?? '', /^no node but n1 can lead/);
  assert.deepEqual(reasons('n2', { applied, storage: { n2: damaged, n3: claim } }), []);
  assert.deepEqual(reasons('n1', { applied, storage: { n2: { ...damaged, snapshotIndex: 6 }, n3: claim } }), [], 'a snapshot covers it');
});

const CAUGHT_UP = { n1: 100, n2: 100, n3: 100 };

test('a voter that cannot serve does not count, even for a moment, and can itself be stopped', () => {
  for (const [reason, text] of [
    ['loading', 'is loading its keys or a snapshot'],
    ['stalled-disk', 'has a stalled disk'],
    ['lagging', 'is lagging behind its peers'],
    ['overheated', 'reports the condition overheated'],
  ] as const) {
    const given = { applied: CAUGHT_UP, faults: { n3: { unfit: { reason, forMs: 0, canServe: false } } } };
    assert.deepEqual(reasons('n1', given), [`without n1 there would be 1 of 3 voters, and 2 are needed: n3 ${text}`]);
    assert.deepEqual(reasons('n3', given), []);
    assert.deepEqual(reasons('n1', { ...given, applied: { ...CAUGHT_UP, n4: 100, n5: 100 } }), []);
  }
});

test('a slow voter counts', () => {
  assert.deepEqual(
    reasons('n1', { applied: CAUGHT_UP, faults: { n3: { unfit: { reason: 'slow-disk', forMs: 60_000, canServe: true } } } }),
    [],
  );
});

test('either end of a stalled link can be stopped, but not the third node', () => {
  const given: Given = { applied: CAUGHT_UP, faults: { n3: { isLinkStalled: true } } };
  assert.match(reasons('n2', given).join(), /n3 has a stalled link to its leader$/);
  assert.deepEqual([reasons('n1', given), reasons('n3', given)], [[], []]);
});

test('during an outage, the leader can be stopped only if it is the node that cannot serve', () => {
  const faults = { n1: { unfit: { reason: 'stalled-network', forMs: 0, canServe: false } } };
  for (const outage of [{ blocked: 'not-acknowledged' }, { committed: undefined }] as const) {
    assert.deepEqual(reasons('n1', { applied: CAUGHT_UP, outage, faults }), []);
    assert.equal(reasons('n1', { applied: CAUGHT_UP, outage }).length, 1);
  }
});

test('the leader must keep running if a broken link leaves no follower with a majority', () => {
  const given = { applied: CAUGHT_UP, faults: { n2: { brokenLinks: ['n3'] }, n3: { brokenLinks: ['n2'] } } };
  for (const n1 of [{}, { unfit: { reason: 'stalled-disk', forMs: 0, canServe: false } }])
    assert.deepEqual(reasons('n1', { ...given, faults: { ...given.faults, n1 } }), [
      'without n1 no leader would reach a majority: n2 has a broken link to n3',
    ]);
  assert.deepEqual(reasons('n2', given), []);
  assert.deepEqual(reasons('n1', { ...given, applied: { ...CAUGHT_UP, n4: 100, n5: undefined } }), []);
});

test('no other voter can be stopped until a successor has applied its log, whichever release it runs', () => {
  const lagging = { reason: 'lagging', forMs: 1, canServe: false };
  for (const unfit of [undefined, lagging, { ...lagging, missingKeys: { fetchedBytes: 0, stalledMs: 0 } }]) {
    const given = { applied: { n1: 100, n2: 100, n3: 40 }, faults: { n3: { ...(unfit && { unfit }) } } };
    for (const node of ['n1', 'n2']) assert.match(reasons(node, given).join(), /n3 lacks 60 entries/);
    assert.deepEqual(reasons('n3', given), []);
  }
});
