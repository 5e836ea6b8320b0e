// A node before 0.2.0 ignores `onBehalfOf`, so it would serve a scoped caller with all the rights of its proxy.
// Version 0.4.0 neither sends nor reads the rights of a tail.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { presentRights } from '@ledgerline/client/internal';
import { needs } from '../../support/prerequisites.ts';
import { READY_MS, ready } from '../../support/processes.ts';
import { RELEASES, releasedVersion } from '../../support/released.ts';
import { startUpgradedCluster } from '../../support/upgraded-cluster.ts';

for (const release of RELEASES) {
  test(`a node of ${release} serves no call for a scoped caller, even if the client connected before the rollback`, {
    skip: needs('the release history'),
  }, async (t) => {
    const released = await releasedVersion(release);
    const { cluster, restart } = await startUpgradedCluster(t, released.main, { nodes: 1 });
    const options = { deadlineMs: READY_MS, onBehalfOf: { name: 'cards', role: 'scoped' } } as const;
    await using scoped = await Ledgerline.connect(cluster.url, options);
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
    await restart('n1', released.main);
    await ready(cluster);
    const { offset } = await ledger.submit(
      { type: 'note', key: 'note', deltas: [{ put: 'k', value: 'secret' }] },
      { deadlineMs: READY_MS },
    );

    await assert.rejects(Ledgerline.connect(cluster.url, options), { code: 'VERSION_SKEW' });
    const limit = { deadlineMs: 2_000 };
    const tail = scoped.tail({ signal: AbortSignal.timeout(limit.deadlineMs) });
    const calls = [
      scoped.submit({ type: 'note', key: 'card:1', data: '' }, limit),
      scoped.resolve('unused', limit),
      scoped.lookup('note', limit),
      scoped.state().get('k', limit),
      tail[Symbol.asyncIterator]().next(),
    ];
    await Promise.all(calls.map((call) => assert.rejects(call)));
    assert.equal(await ledger.committedOffset(), offset);
  });
}

test('a client of 0.4.0 ignores the rights of a tail, and a node of 0.4.0 reports none', {
  skip: needs('the release history'),
}, async (t) => {
  const released = await releasedVersion('2f08052');
  const { cluster, restart } = await startUpgradedCluster(t, released.main, { nodes: 1 });
  const options = { deadlineMs: READY_MS, onBehalfOf: { name: 'shop', role: 'scoped' } } as const;
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  await ledger.accounts().grant({ key: 'grant', name: 'shop', read: ['shop'] });
  const { offset } = await ledger.accounts().open({ id: 'shop', asset: 'EUR' });
  await using earlier = await released.Ledgerline.connect(cluster.url, options);
  assert.deepEqual({ ...(await earlier.get(offset))?.balances }, { shop: 0n });
  await using scoped = await Ledgerline.connect(cluster.url, options);
  const names = () =>
    Promise.all([scoped, ledger].map(async (one) => (await presentRights(one, { partition: 1, signal: t.signal }))?.name));
  assert.deepEqual(await names(), ['shop', '']);
  await restart('n1', released.main);
  await ready(cluster);
  assert.deepEqual(await names(), [undefined, undefined]);
});
