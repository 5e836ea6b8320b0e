// A view can be read although the cluster always needs more than a second to report its committed offset.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { FakeCluster } from '../../../support/fake-server.ts';

test('a view is readable if each request for the committed offset takes three seconds', async (t) => {
  const cluster = await FakeCluster.start(1);
  const ledger = await Ledgerline.connect(cluster.url);
  t.after(() => ledger.close().finally(() => cluster.stop()));
  const view = ledger.view({ name: 'slow', store: memoryStore(), clear() {}, apply() {} });
  await view.read(() => {});
  let timeouts = 0;
  t.mock.method(ledger, 'committedOffset', async ({ deadlineMs = Number.POSITIVE_INFINITY } = {}) => {
    if (deadlineMs >= 3_000) return 0;
    assert.ok(++timeouts < 10, 'the deadline does not grow');
    throw new LedgerlineError('UNREACHABLE', 'no response');
  });
  assert.equal(await view.read(() => 'rows'), 'rows');
  assert.equal((await view.status()).building, undefined);
});
