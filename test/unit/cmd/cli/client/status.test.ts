// The conclusions that status and the snapshot list draw from the nodes' reports.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterStatus, NodeStatus, StorageStatus } from '@ledgerline/client';
import { differences } from '../../../../../cmd/cli/client/snapshot.ts';
import { exceededThresholds, statusJson, statusText } from '../../../../../cmd/cli/client/status.ts';
import { warningsOf } from '../../../../../cmd/shared/status/concerns.ts';
import { fitnessProblems } from '../../../../../cmd/shared/status/fitness.ts';
import { withoutQuorum } from '../../../../../cmd/shared/status/lost-entries.ts';
import { bytesAmount } from '../../../../../cmd/shared/units.ts';
import { snapshotAt } from '../../../../support/fake-storage.ts';
import { HEALTHY_STORAGE } from '../../../../support/storage-status.ts';

const STORAGE: StorageStatus = { ...HEALTHY_STORAGE, repairedRanges: 3 };

function nodeOf(id: string, storage: Partial<StorageStatus> | undefined = {}, digest = 'aa'): NodeStatus {
  return { id, role: 'follower', last: 1, applied: 1, digest, storage: { ...STORAGE, ...storage } };
}

function statusOf(...partitions: NodeStatus[][]): ClusterStatus {
  return {
    cluster: 'c',
    acknowledge: 'durable',
    partitions: partitions.map((nodes, at) => ({
      partition: at + 1,
      leader: 'n1',
      term: 1,
      committed: 1,
      digestIndex: 1,
      joint: undefined,
      nodes,
    })),
  };
}

test('entry indexes are not confused with offsets, and nothing is assumed about an unreachable node', () => {
  const away: NodeStatus = { ...nodeOf('n3'), role: 'unreachable', last: 0, applied: 0, digest: '', storage: undefined };
  const lines = statusText(statusOf([nodeOf('n1'), away])).split('\n');
  assert.match(lines.find((line) => line.includes('NODE')) ?? '', /LAST ENTRY +APPLIED ENTRY/);
  assert.equal(
    lines
      .find((line) => line.includes('n3'))
      ?.trim()
      .replaceAll(/\s+/g, ' '),
    'n3 unreachable',
  );
});

test('a cut-off voter, a leader out of reach and a stalled partition need attention', () => {
  assert.match(warningsOf(statusOf([nodeOf('n1'), { ...nodeOf('n2'), isCutOff: true }])).join(), /^n2: cut off from the leader/);
  const away: NodeStatus = { ...nodeOf('n1'), role: 'unreachable', storage: undefined };
  assert.deepEqual(warningsOf(statusOf([away, nodeOf('n2')])), ['n1: leads, but cannot be reached from here']);
  const well = statusOf([nodeOf('n1')]);
  const stalled = { ...well, partitions: well.partitions.map((one) => ({ ...one, blocked: 'not-acknowledged' as const })) };
  assert.match(
    warningsOf(stalled).join(),
    /^partition 1 commits nothing: a majority does not acknowledge writes, because of the network or the disks$/,
  );
});

function unfitNode(id: string, reason: string, forMs: number): NodeStatus {
  return { ...nodeOf(id), unfit: { reason, forMs, canServe: false } };
}

test('unfitness is shown at once, and needs attention after ten seconds', () => {
  const after = (forMs: number) => statusOf([nodeOf('n1'), unfitNode('n2', 'stalled-disk', forMs)]);
  assert.deepEqual(warningsOf(after(9_999)), []);
  assert.match(statusText(after(1)), /^unfit: n2 \(stalled-disk\)$/m);
  assert.match(JSON.stringify(statusJson(after(1))), /"unfit":{"reason":"stalled-disk","forMs":1,"canServe":false}/);
  assert.deepEqual(warningsOf(after(10_000)), ['n2 has a stalled disk (unfit for 10.0 s)']);
});

test('a fault is reported once with its partitions, even if its reason is from a later release', () => {
  const sick = (forMs: number) => [nodeOf('n1'), unfitNode('n2', 'overheated', forMs)];
  assert.deepEqual(warningsOf(statusOf(sick(30_000), sick(20_000))), ['n2 reports the condition overheated (unfit for 30.0 s)']);
  assert.match(warningsOf(statusOf(sick(0), sick(20_000))).join(), /^n2 reports the condition overheated in partition 2 /);
  const full = { ...unfitNode('n1', 'full-disk', 20_000), storage: { ...STORAGE, isFull: true } };
  assert.deepEqual(warningsOf(statusOf([full])), ['n1: disk full, read-only (1 B free)']);
});

test('a stalled link is attributed to the node that reports a stalled network, and never to disks', () => {
  const behindLink = (id: string): NodeStatus => ({ ...nodeOf(id), isLinkStalled: true });
  assert.deepEqual(warningsOf(statusOf([nodeOf('n1'), behindLink('n2')])), ['n2 has a stalled link to the leader n1']);
  const status = statusOf([unfitNode('n1', 'stalled-network', 500), behindLink('n2'), behindLink('n3')]);
  assert.deepEqual(warningsOf(status), []);
  const partitions = status.partitions.map((one) => ({ ...one, blocked: 'not-acknowledged' as const }));
  assert.deepEqual(warningsOf({ ...status, partitions }), ['partition 1 commits nothing: n1 has stalled links to its peers']);
});

test('a stalled link and an unfit node each refer to their own section of the runbook', () => {
  const status = statusOf([nodeOf('n1'), { ...nodeOf('n2'), isLinkStalled: true }, unfitNode('n3', 'slow-disk', 60_000)]);
  const sections = fitnessProblems(status).map(({ remedy }) => remedy.split('runbook.md#')[1]);
  assert.deepEqual(sections, ['a-stalled-link', 'an-unfit-node']);
});

test('a broken link between followers is reported once, unless one of them cannot serve', () => {
  const warningsWith = (n3: NodeStatus) =>
    warningsOf(statusOf([nodeOf('n1'), { ...nodeOf('n2'), brokenLinks: ['n3'] }, { ...n3, brokenLinks: ['n2'] }]));
  assert.deepEqual(warningsWith(nodeOf('n3')), ['n2 has a broken link to n3']);
  assert.deepEqual(warningsWith(unfitNode('n3', 'stalled-network', 500)), []);
});

test("a follower needs attention if its log ends before the leader's begins", () => {
  const leader = { ...nodeOf('n1', { firstIndex: 101 }), last: 200 };
  const warningsAt = (last: number) => warningsOf(statusOf([leader, { ...nodeOf('n2'), last }]));
  assert.match(warningsAt(99).join(), /^n2: waits for a snapshot/);
  assert.deepEqual(warningsAt(100), []);
});

test("the first line shows the version, or each node's version if they differ", () => {
  const firstLine = (...versions: string[]) => {
    const nodes = versions.map((version, at) => ({ ...nodeOf(`n${at + 1}`), version }));
    const away: NodeStatus = { ...nodeOf('n9'), role: 'unreachable', digest: '', storage: undefined };
    return statusText(statusOf([...nodes, away])).split('\n')[0];
  };
  assert.equal(firstLine('0.8.0', '0.8.0'), 'cluster c   version 0.8.0');
  assert.equal(firstLine('0.8.0', '0.9.0'), 'cluster c   versions: n1 0.8.0, n2 0.9.0');
  assert.equal(firstLine(), 'cluster c');
});

test('nodes exposed to other machines are listed, and nodes that do not report exposure are omitted', () => {
  const reports = [false, undefined, true].map((isProtected, at) => ({
    ...nodeOf(`n${at + 1}`),
    ...(isProtected === undefined ? {} : { isProtected }),
  }));
  const status = statusOf(reports);
  assert.equal(statusText(status).split('\n')[1], 'UNPROTECTED: other machines need no certificate to read and write at n1');
  const { partitions } = statusJson(status) as { partitions: { nodes: { isProtected: boolean | null }[] }[] };
  assert.deepEqual(
    partitions[0]?.nodes.map(({ isProtected }) => isProtected),
    [false, null, true],
  );
  assert.deepEqual(warningsOf(status), []);
  assert.equal(statusText(statusOf(reports.slice(1))).split('\n')[1], '');
});

test('a node is reported if its lag or its repairs exceed the maximum', () => {
  const late: NodeStatus = { ...nodeOf('n2', { repairedRanges: 4 }), applied: 5 };
  const away: NodeStatus = { ...nodeOf('n3'), role: 'unreachable', applied: 0, digest: '', storage: undefined };
  const status = statusOf([{ ...nodeOf('n1'), applied: 8 }, late, away]);
  assert.deepEqual(exceededThresholds(status, { lag: 3, repaired: 4 }), []);
  assert.deepEqual(exceededThresholds(status, { lag: 2, repaired: 3 }), [
    'n2, partition 1: lacks 3 entries',
    'n2, partition 1: repaired 4 damaged ranges since it started: its disk may be failing',
  ]);
  const { partitions } = statusJson(status) as { partitions: { nodes: { lag: number | null }[] }[] };
  assert.deepEqual(
    partitions[0]?.nodes.map(({ lag }) => lag),
    [0, 3, null],
  );
});

test('a healthy cluster needs no attention, even after repairs', () => {
  assert.deepEqual(warningsOf(statusOf([nodeOf('n1'), nodeOf('n2')])), []);
});

test('a node-wide problem is reported once, and a partition problem names its partition', () => {
  const away: NodeStatus = { ...nodeOf('n3'), role: 'unreachable', digest: '', storage: undefined };
  const full = nodeOf('n1', { isFull: true });
  const found = warningsOf(statusOf([full, nodeOf('n2'), away], [full, nodeOf('n2', { diverged: ['n1'] }), away]));
  assert.deepEqual(found, [
    'n1: disk full, read-only (1 B free)',
    'n3: unreachable',
    'n2, partition 2: its state differs from that of n1: see ledgerline snapshot list',
  ]);
});

const LOST = { from: 21, to: 21, file: 'f', position: 9, why: 'rot', lost: { firstOffset: 20, lastOffset: 20 } };
const OTHER = { from: 30, to: 31, file: 'f', position: 99, why: 'rot' };

test('data without a valid copy on any node is reported once, with its location and the options', () => {
  const damaged = { damage: [LOST], damagedRanges: 1, claim: { index: 61, term: 1 } };
  const nodes = ['n1', 'n2', 'n3'].map((id) => nodeOf(id, damaged));
  const [words, ...others] = warningsOf(statusOf(nodes));
  assert.match(words ?? '', /^partition 1: no node has a good copy of entry 21 \(offset 20\): damaged on n1, n2, n3\. All nodes respond/);
  assert.match(words ?? '', /ledgerline restore.*reconcile\.md/);
  assert.deepEqual(others, [], 'nothing is being repaired');
  const covered = warningsOf(statusOf(nodes.map(({ id }) => nodeOf(id, { ...damaged, snapshotIndex: 21 }))));
  assert.match(covered.join(), /a snapshot covers them/);
  const away: NodeStatus = { ...nodeOf('n3'), role: 'unreachable', digest: '', storage: undefined };
  assert.match(warningsOf(statusOf([...nodes.slice(0, 2), away]))[0] ?? '', /damaged on n1, n2; start n3, which may have one$/);
  const both = warningsOf(statusOf([nodeOf('n1', { damage: [LOST, OTHER], damagedRanges: 2 })]));
  assert.match(both[1] ?? '', /^n1: log damaged, repairing 1 range \(first: entries 30 to 31/);
});

test('the transactions in lost entries are listed as far as they are known', () => {
  const wordsOf = (lost: { firstOffset: number | undefined; lastOffset: number | undefined }) =>
    /entry 21( \(.*?\))?:/.exec(warningsOf(statusOf([nodeOf('n1', { damage: [{ ...LOST, lost }], damagedRanges: 1 })]))[0] ?? '')?.[1];
  assert.equal(wordsOf({ firstOffset: 5, lastOffset: 9 }), ' (offsets 5 to 9)');
  assert.equal(wordsOf({ firstOffset: 5, lastOffset: 4 }), ' (no transactions)');
  assert.equal(wordsOf({ firstOffset: 5, lastOffset: undefined }), ' (transactions from offset 5 on)');
  assert.equal(wordsOf({ firstOffset: undefined, lastOffset: 9 }), ' (transactions up to offset 9)');
  assert.equal(wordsOf({ firstOffset: undefined, lastOffset: undefined }), undefined);
});

test('without a quorum, the advice is to start only the unreachable nodes', () => {
  const partitionOf = (...nodes: NodeStatus[]) => statusOf(nodes).partitions;
  const away: NodeStatus = { ...nodeOf('n2'), role: 'unreachable', digest: '', storage: undefined };
  assert.equal(
    withoutQuorum(partitionOf(nodeOf('n1'), away)),
    'no quorum in partition 1: start the nodes that are unreachable: n2. If their disks are lost, see docs/operating/restore.md',
  );
  assert.match(withoutQuorum(partitionOf(nodeOf('n1', { damage: [LOST], damagedRanges: 1 }))), /entries are lost, see above$/);
  assert.match(withoutQuorum(partitionOf(nodeOf('n1'))), /though all nodes respond: an election may be in progress/);
});

test('early acknowledgement is reported first', () => {
  assert.match(warningsOf({ ...statusOf([nodeOf('n1', { isFull: true })]), acknowledge: 'received' })[0] ?? '', /^ACKNOWLEDGE: RECEIVED/);
});

test('clock skew and a timestamp in the future are reported with the next step', () => {
  const differences = [
    { node: 'n3', aheadMs: 2_000, than: undefined },
    { node: 'n1', aheadMs: -90_000, than: 'n2' },
  ];
  const ahead = [{ partition: 1, aheadMs: 172_800_000, until: Date.UTC(2030, 0, 2) }];
  assert.deepEqual(warningsOf({ ...statusOf([nodeOf('n1')]), clocks: { differences, ahead } }), [
    'n3: its clock is 2.0 s ahead: set up NTP on that machine (see timedatectl)',
    'n1, n2: their clocks differ by 1.5 m, and there is no third node to decide which is right: set up NTP on both machines (see timedatectl)',
    'partition 1: its last transaction has the time 2030-01-02T00:00:00.000Z, 2.0 d ahead: a clock was wrong. Until then, new transactions get the same timestamp',
  ]);
});

test('divergent histories have the highest priority', () => {
  assert.match(warningsOf(statusOf([nodeOf('n1'), nodeOf('n2', {}, 'bb')])).join(), /histories differ at index 1/);
});

test('states are compared at the indexes that two nodes share', () => {
  const [seven, eight] = [snapshotAt(7, 1), snapshotAt(8, 1)];
  const odd = { ...seven, stateDigest: Buffer.alloc(32, 0xee) };
  assert.deepEqual(
    differences([
      { node: 'n1', snapshots: [eight, seven] },
      { node: 'n2', snapshots: [seven] },
      { node: 'n3', snapshots: undefined },
    ]),
    [],
  );
  assert.deepEqual(
    differences([
      { node: 'n1', snapshots: [eight, seven] },
      { node: 'n2', snapshots: [seven] },
      { node: 'n3', snapshots: [odd] },
    ]),
    ['the states at index 7 differ: n1, n2 have 0707070707070707; n3 have eeeeeeeeeeeeeeee'],
  );
});

test('bytes are shown in the largest unit that fits', () => {
  assert.deepEqual([0, 1023, 1024, 1536, 102_400, 1024 ** 3 * 1.25].map(bytesAmount), [
    '0 B',
    '1023 B',
    '1.0 KiB',
    '1.5 KiB',
    '100 KiB',
    '1.3 GiB',
  ]);
});

test('the copies of the keys are counted even if another reason hides a gap', () => {
  const unfit = { reason: 'stalled-disk', forMs: 1, canServe: false };
  const current = (id: string): NodeStatus => ({ ...nodeOf(id, { firstIndex: 5 }), last: 9, applied: 9 });
  const status = statusOf([
    current('n1'),
    { ...current('stalled'), unfit },
    { ...current('gap'), unfit: { ...unfit, missingKeys: { fetchedBytes: 41, stalledMs: 20_000 } } },
    { ...current('unstarted'), unfit, applied: 0 },
    { ...current('late'), last: 3 },
    { ...current('learner'), role: 'learner' },
    { ...current('down'), role: 'unreachable', storage: undefined },
  ]);
  assert.match(statusText(status), /^voters with all keys: 2 \(n1, stalled\)\nmissing keys on gap: 41 B fetched, stalled for 20.0 s$/m);
  assert.match(JSON.stringify(statusJson(status)), /"keyCopies":2,/);
});

test('a successor that has yet to apply its log is no copy of the keys, and is shown with its progress', () => {
  const unfit = { reason: 'lagging', forMs: 1, canServe: false, missingKeys: { fetchedBytes: 0, stalledMs: 0 } };
  const status = statusOf([
    { ...nodeOf('n1', {}), last: 9, applied: 9 },
    { ...nodeOf('n4', {}), last: 9, applied: 2, unfit },
  ]);
  assert.match(statusText(status), /^voters with all keys: 1 \(n1\)\nmissing keys on n4: it has applied 2 of 9 entries$/m);
});
