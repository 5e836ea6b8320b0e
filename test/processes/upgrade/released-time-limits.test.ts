// Time limits in a cluster that is rolled back: a released node reads the log, and never ignores a limit.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Decision, Ledgerline } from '@ledgerline/client';
import { needs } from '../../support/prerequisites.ts';
import { READY_MS, ready } from '../../support/processes.ts';
import { RELEASES, releasedVersion } from '../../support/released.ts';
import { failureOf } from '../../support/sdk-world.ts';
import { startUpgradedCluster } from '../../support/upgraded-cluster.ts';

for (const release of RELEASES) {
  test(`a leader of ${release} fails calls that depend on the time, and still answers retries of a decision`, {
    skip: needs('the release history'),
  }, async (t) => {
    const released = await releasedVersion(release);
    const { cluster, restart } = await startUpgradedCluster(t, released.main, { nodes: 1 });
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
    const limit = Date.now() + 3_600_000;
    const limited = (decision: Decision): string => {
      decision.commitBefore(limit).put('k', 'v');
      return 'paid';
    };
    assert.equal((await failureOf(ledger.submit({ type: 'bid', data: 'x', commitBefore: 1 }))).code, 'TOO_LATE');
    await ledger.transact({ type: 'pay', key: 'first' }, limited);

    await restart('n1', released.main);
    await ready(cluster);
    const calls = [
      () => ledger.submit({ type: 'bid', data: 'x', commitBefore: limit }),
      () => ledger.transact({ type: 'pay', key: 'second' }, limited),
      () => ledger.transact({ type: 'clock' }, (decision) => decision.now),
    ];
    // The first call after the restart may have an unanswered attempt on the old connection.
    assert.equal((await ledger.submit({ type: 'plain', data: 'x' })).offset, 2);
    for (const call of calls) {
      const { code, outcome, hint } = await failureOf(call());
      assert.deepEqual([code, outcome], ['VERSION_SKEW', 'none']);
      assert.match(hint, /upgrade all nodes/);
    }
    assert.equal((await ledger.transact({ type: 'pay', key: 'first' }, limited)).value, 'paid');
    assert.equal(await ledger.committedOffset(), 2);
  });
}
