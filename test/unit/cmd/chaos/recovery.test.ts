// When a cluster under continuous load counts as recovered, and which node is named while it does not.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecoveryProgress, type Reports } from '../../../../cmd/chaos/faults/recovery.ts';

const MEMBERSHIP = { voters: ['n1', 'n2'], outgoing: [], isCommitted: true };
const STORAGE = { isFull: false, damagedRanges: 0, claim: undefined };

/** A leader n1 that has applied its log up to `lastIndex`, and a follower n2 with these differences. */
function reports(lastIndex: number, follower: object | undefined, leader: object = {}): Reports {
  const common = { partition: 1, term: 2, leader: 'n1', lastIndex, appliedIndex: lastIndex, membership: MEMBERSHIP, storage: STORAGE };
  return new Map([
    ['n1', [{ ...common, role: 'leader', ...leader }]],
    ['n2', follower && [{ ...common, role: 'follower', ...follower }]],
  ]) as unknown as Reports;
}

test('a follower has caught up once it has applied what the leader had a moment ago', () => {
  const progress = new RecoveryProgress();
  assert.deepEqual(progress.problems(reports(100, { appliedIndex: 95 }), 0), ['n2 is behind, at index 95 of 100']);
  assert.deepEqual(progress.problems(reports(110, { appliedIndex: 105 }), 50), []);
});

test('a follower that reaches a position of long ago is still behind', () => {
  const progress = new RecoveryProgress();
  progress.problems(reports(100, { appliedIndex: 10 }), 0);
  assert.deepEqual(progress.problems(reports(900, { appliedIndex: 105 }), 20_000), ['n2 is behind, at index 105 of 900']);
  assert.deepEqual(progress.problems(reports(910, { appliedIndex: 905 }), 20_500), []);
});

test('the log of a new leader replaces the goal, because the old one may have been truncated', () => {
  const progress = new RecoveryProgress();
  progress.problems(reports(100, { appliedIndex: 90 }), 0);
  assert.deepEqual(progress.problems(reports(95, { term: 3 }, { term: 3 }), 50), []);
});

test('each obstacle names its node', () => {
  const cases: [Reports, string][] = [
    [reports(5, undefined), 'n2 does not respond'],
    [reports(5, {}, { role: 'candidate' }), 'there is no leader'],
    [reports(5, { leader: undefined }), 'n2 does not follow the leader n1'],
    [reports(5, { term: 3 }), 'n2 does not follow the leader n1'],
    [reports(5, { storage: { ...STORAGE, isFull: true } }), 'n2 has a full disk'],
    [reports(5, { storage: { ...STORAGE, damagedRanges: 1 } }), 'n2 has corrupt entries'],
    [reports(5, { unfit: { missingKeys: { fetchedBytes: 0, stalledMs: 0 } } }), 'n2 is fetching missing keys'],
    [reports(5, { storage: { ...STORAGE, claim: { index: 6, term: 2 } } }), 'n2 has an unresolved log tail'],
    [reports(5, { membership: { ...MEMBERSHIP, voters: ['n1'] } }), 'n2 is not a voter'],
    [reports(5, { membership: { ...MEMBERSHIP, outgoing: ['n1'] } }), 'n2 has an unfinished membership change'],
  ];
  for (const [report, problem] of cases) assert.deepEqual(new RecoveryProgress().problems(report, 0), [problem]);
});
