// What `status` and `doctor` conclude from the nodes' reports about the archive.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ArchiveStatus, ClusterStatus, NodeStatus } from '@ledgerline/client';
import { statusJson, statusText } from '../../../../../cmd/cli/client/status.ts';
import { clusterArchiveFindings } from '../../../../../cmd/cli/doctor/archive.ts';
import { warningsOf } from '../../../../../cmd/shared/status/concerns.ts';
import { HEALTHY_STORAGE } from '../../../../support/storage-status.ts';

const CURRENT: ArchiveStatus = {
  url: 's3://bucket/ledger',
  offset: 120,
  lagMs: 0,
  snapshotOffset: undefined,
  restorableOffset: 120,
  failure: undefined,
  failures: 0,
  uploadedBytes: 0,
};
const DENIED = { code: 'STORE', message: 'access denied. Check the credentials' };

type Report = Partial<ArchiveStatus> | 'none' | 'unreachable';

function nodeOf(report: Report, at: number): NodeStatus {
  const node = { id: `n${at + 1}`, role: at === 0 ? 'leader' : 'follower', last: 1, applied: 1, digest: 'aa' } as const;
  if (report === 'unreachable') return { ...node, role: 'unreachable', storage: undefined };
  return { ...node, storage: report === 'none' ? HEALTHY_STORAGE : { ...HEALTHY_STORAGE, archive: { ...CURRENT, ...report } } };
}

/** Each argument has the reports of n1, n2 and so on for one partition. n1 leads. */
function statusOf(...partitions: Report[][]): ClusterStatus {
  const common = { leader: 'n1', term: 1, committed: 120, digestIndex: 1, joint: undefined };
  return {
    cluster: 'c',
    acknowledge: 'durable',
    partitions: partitions.map((reports, at) => ({ ...common, partition: at + 1, nodes: reports.map(nodeOf) })),
  };
}

const archiveLines = (status: ClusterStatus) => statusText(status).match(/^.*archive.*$/gm) ?? [];
const results = (status: ClusterStatus) => clusterArchiveFindings({ status }).map(({ result }) => result);

test('without an archive, no output mentions one', () => {
  const status = statusOf(['none', 'none', 'unreachable']);
  assert.deepEqual(archiveLines(status), []);
  assert.doesNotMatch(JSON.stringify(statusJson(status)), /archive/);
  assert.deepEqual(results(status), []);
});

test('a healthy archive takes one line, with the progress of the best-informed node', () => {
  const status = statusOf([
    { offset: 90, restorableOffset: 90, lagMs: 60_000, url: 's3://bucket/old' },
    { lagMs: 1_500 },
    { offset: undefined, lagMs: 90_000 },
  ]);
  assert.deepEqual(archiveLines(status), ['archive s3://bucket/ledger   archived offset 120   lag 1.5 s   restorable offset 120']);
  assert.deepEqual(clusterArchiveFindings({ status }), [
    { result: 'OK', message: 's3://bucket/ledger is current, with a lag of 1.5 s (restorable offset 120)' },
  ]);
});

test("the restorable offset is the leader's, unless it does not know it or cannot reach the store", () => {
  const restorable = (leader: Report) =>
    JSON.parse(JSON.stringify(statusJson(statusOf([leader, { restorableOffset: 110 }, {}])))).partitions[0].archive.restorableOffset;
  assert.equal(restorable({ restorableOffset: 40 }), 40);
  assert.equal(restorable({ restorableOffset: 0, failure: { code: 'DAMAGED', message: 'missing' } }), 0);
  for (const leader of [{ restorableOffset: undefined }, { restorableOffset: 40, failure: DENIED }, 'none', 'unreachable'] as const)
    assert.equal(restorable(leader), 120);
});

test('an unrestorable archive is not reported as a failure to upload, and hides none', () => {
  const failure = { code: 'UNRESTORABLE', message: 'chunk 2 is missing.' };
  assert.deepEqual(clusterArchiveFindings({ status: statusOf([{ failure }]) }), [
    {
      result: 'FAIL',
      message: 'n1: the archive cannot restore all history: chunk 2 is missing',
      remedy: 'docs/operating/runbook.md#the-archive-cannot-be-restored',
    },
  ]);
  assert.deepEqual(warningsOf(statusOf([{ failure }], [{ failure: DENIED }])), [
    'n1: cannot archive partition 2, so the log grows on disk: access denied. Check the credentials',
    'n1: the archive cannot restore all history in partition 1: chunk 2 is missing.',
  ]);
});

test('an unrestorable archive needs attention although only a follower reports its reach', () => {
  const silent = { restorableOffset: undefined };
  assert.deepEqual(warningsOf(statusOf([silent, { restorableOffset: 0 }])), [
    'the archive cannot restore all history in partition 1: a restore reaches only offset 0. If this persists, run ledgerline snapshot now',
  ]);
  assert.deepEqual(warningsOf(statusOf([silent, { offset: 90, restorableOffset: 90 }])), []);
  assert.deepEqual(results(statusOf([silent, silent])), ['OK']);
});

test('a lag above 30 seconds needs attention, even if a node with nothing to archive reports none', () => {
  assert.deepEqual(warningsOf(statusOf([{}, { lagMs: 30_000 }])), []);
  const status = statusOf([{}, { lagMs: 30_001 }]);
  assert.deepEqual(warningsOf(status), [
    'the archive lags by 30.0 s, and newer transactions exist only on the nodes: check the store and the bandwidth to it',
  ]);
  assert.deepEqual(results(status), ['WARN']);
  assert.match(
    warningsOf(statusOf([{ lagMs: 40_000 }], [{}], [{ lagMs: 120_000 }])).join(),
    /^the archive lags by 2.0 m in partition 1, 3,/,
  );
});

test('a failing node is named although the archive is current, and equal causes are merged', () => {
  const status = statusOf([{}, { failure: DENIED }, { failure: DENIED }], [{ failure: DENIED }, { failure: DENIED }, { failure: DENIED }]);
  assert.deepEqual(warningsOf(status), [
    'n2, n3: cannot archive, so the log grows on disk: access denied. Check the credentials',
    'n1: cannot archive partition 2, so the log grows on disk: access denied. Check the credentials',
  ]);
  assert.deepEqual(results(status), ['FAIL', 'FAIL']);
});

test('a stalled key rebuild is not reported as a failure to archive', () => {
  const message = 'the rebuild of the key index is stalled: access denied';
  assert.deepEqual(warningsOf(statusOf([{}], [{ failure: { code: 'STORE', message } }])), [
    `n1: cannot read the archive in partition 2: ${message}`,
  ]);
});

test("doctor adds the runbook entry to a node's message", () => {
  assert.deepEqual(clusterArchiveFindings({ status: statusOf([{ failure: { code: 'KEY', message: 'wrong key. Check it.' } }]) }), [
    {
      result: 'FAIL',
      message: 'n1: cannot archive, so the log grows on disk: wrong key. Check it',
      remedy: 'docs/operating/runbook.md#a-node-cannot-archive',
    },
  ]);
});

test('a node without an archive is named once, and nothing is assumed about an unreachable node', () => {
  const status = statusOf([{}, 'none', 'unreachable'], [{}, 'none', 'unreachable']);
  const [unreachable, missing, ...others] = warningsOf(status);
  assert.deepEqual([unreachable, others], ['n3: unreachable', []]);
  assert.match(missing ?? '', /^n2: no archive is configured, so retention can drop unarchived history: copy /);
  assert.deepEqual(results(status), ['WARN']);
});

test('a store that has not responded yet is not reported as current, and unknown values are null in JSON', () => {
  const status = statusOf([{ offset: undefined, restorableOffset: undefined }]);
  assert.deepEqual(archiveLines(status), ['archive s3://bucket/ledger   archived offset unknown   lag 0 ms   restorable offset unknown']);
  assert.deepEqual(results(status), ['WARN']);
  const [partition] = JSON.parse(JSON.stringify(statusJson(status))).partitions;
  assert.deepEqual(partition.archive, { url: CURRENT.url, offset: null, restorableOffset: null, lagMs: 0 });
  assert.deepEqual(partition.nodes[0].storage.archive, {
    ...CURRENT,
    offset: null,
    restorableOffset: null,
    snapshotOffset: null,
    failure: null,
  });
});
