// A leader must have the entries that were committed in an earlier term, regardless of the term in which they were
// created.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { genesisMembership } from '../../../consensus/ports/membership.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../consensus/vocabulary/limits.ts';
import type { Entry, NodeId } from '../../../consensus/vocabulary/types.ts';
import { AccountChecker } from '../../simulation/account-checker.ts';
import { firstMembers } from '../../simulation/cluster.ts';
import { CommittedLog } from '../../simulation/committed-log.ts';
import { CommittedMemberships } from '../../simulation/configurations.ts';
import { Coverage } from '../../simulation/coverage.ts';
import type { Report } from '../../simulation/violation.ts';

/** Consecutive no-ops of these terms. */
function noOps(terms: readonly number[]): Entry[] {
  const digest = (index: number) => new Uint8Array(32).fill(index);
  return terms.map((term, at) => ({
    index: at + 1,
    term,
    type: 'no-op',
    timestamp: 1,
    firstOffset: 1,
    count: 0,
    payload: new Uint8Array(0),
    previousDigest: digest(at),
    digest: digest(at + 1),
  }));
}

// A node can win term 9, and learn that only after the leader of term 10 has committed an entry of term 8. It then
// leads correctly without that entry, so the term of the commit counts, and not that of the entry.
test('an entry of term 8 that was committed in term 10 is required of leaders after term 10, but not of term 9', () => {
  const report: Report = (kind, message) => assert.fail(`${kind}: ${message}`);
  const initial = genesisMembership({ members: firstMembers(['n1' as NodeId]) }, 1);
  const accounts = new AccountChecker({ report, coverage: new Coverage(), clock: () => 0, format: () => 3 });
  const log = new CommittedLog(DEFAULT_CLUSTER_LIMITS, new CommittedMemberships({ partition: 1, initial, report }), report, accounts);
  const [first, second, third] = noOps([7, 8, 10]);
  assert.ok(first !== undefined && second !== undefined && third !== undefined);
  log.add(first, 7);
  log.add(second, 10);
  log.add(third, 10);
  assert.deepEqual(
    [7, 8, 9, 10, 11].map((term) => log.lastIndexCommittedBefore(term)),
    [0, 1, 1, 1, 3],
  );
});
