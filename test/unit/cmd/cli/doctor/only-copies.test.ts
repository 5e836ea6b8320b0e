// The warnings of `doctor` and `members` about history that only one node has.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterStatus } from '@ledgerline/client';
import { clusterOnlyCopyFindings } from '../../../../../cmd/cli/doctor/history.ts';
import { longerRetentions, removalRefusal, removalWarnings } from '../../../../../cmd/shared/status/only-copies.ts';

const node = (keep: string, firstIndex: number, limit = 0) => ({ retention: { keep, limit }, storage: { firstIndex, damage: [] } });
const WHOLE = node('everything', 1);
const SHORT = node('bytes', 50, 1000);
const ARCHIVED = { ...SHORT, storage: { firstIndex: 50, damage: [], archive: {} } };

function statusOf(...nodes: readonly object[]): ClusterStatus {
  return { partitions: [{ partition: 1, nodes: nodes.map((one, at) => ({ id: `n${at + 1}`, ...one })) }] } as unknown as ClusterStatus;
}

test('a longer retention is reported before anything is compacted, unless there is an archive', () => {
  const longer = (...nodes: object[]) => longerRetentions(statusOf(...nodes)).map(({ id, peers }) => `${id} > ${peers}`);
  assert.deepEqual(longer(node('bytes', 1, 1000), node('snapshot', 1), WHOLE), ['n1 > n2', 'n3 > n1,n2']);
  assert.deepEqual(longer(SHORT, node('bytes', 50, 1001), node('age', 49, 5)), ['n2 > n1', 'n3 > n1,n2']);
  assert.deepEqual(longer({}, WHOLE), []);
  assert.deepEqual(longer(SHORT, node('bytes', 40, 1000), {}), []);
  assert.deepEqual(longer(ARCHIVED, WHOLE), []);
});

test('doctor names a node with a preserved log, and how to save it', () => {
  assert.deepEqual(clusterOnlyCopyFindings({ status: statusOf(WHOLE, WHOLE) }), []);
  const findings = clusterOnlyCopyFindings({ status: statusOf(WHOLE, { ...WHOLE, hasPreservedLog: true }) });
  assert.match(JSON.stringify(findings), /^\[\{"result":"WARN","message":"n2 has preserved .*copy \.preserved-log .* delete it[^{]*$/);
});

test('removing a node warns only if it may have the only copy', () => {
  const warning = (...nodes: object[]) => removalWarnings(statusOf(...nodes), 'n1').join();
  assert.match(warning(WHOLE, SHORT, SHORT), /^n1 has the only copy of the older history of partition 1/);
  assert.match(warning({}, SHORT, SHORT), /^n1 does not respond, and may have the only copy/);
  assert.match(warning({ ...SHORT, hasPreservedLog: true }, SHORT), /^n1 has a preserved log/);
  for (const nodes of [
    [WHOLE, WHOLE, SHORT],
    [{}, WHOLE],
    [WHOLE, ARCHIVED],
    [node('bytes', 40, 1000), SHORT],
  ])
    assert.equal(warning(...nodes), '');
});

test('removing a node is refused only if it is known to have the only copy', () => {
  const refusal = (...nodes: object[]) => removalRefusal(statusOf(...nodes), 'n1');
  const corrupt = (archive?: object) => ({
    ...WHOLE,
    storage: { firstIndex: 1, archive, damage: [{ from: 6, lost: { lastOffset: 152 } }] },
  });
  assert.match(refusal(WHOLE, SHORT) ?? '', /^n1 has the only copy.*refunded$/);
  for (const nodes of [[corrupt()], [corrupt(), node('everything', 35)], [corrupt({})], [corrupt({ offset: 152 })]])
    assert.match(refusal(...nodes) ?? '', /entry 6 is corrupt/);
  for (const nodes of [[WHOLE], [{}, SHORT], [corrupt(), WHOLE], [corrupt(), corrupt()], [corrupt({ offset: 153 })]])
    assert.equal(refusal(...nodes), undefined);
});
