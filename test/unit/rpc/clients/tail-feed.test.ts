// The status that the tails of a partition share.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TailFeed } from '../../../../rpc/clients/tail-feed.ts';
import { TailScheduler } from '../../../../rpc/clients/tail-scheduler.ts';
import { transactionOf } from '../../../support/client-world.ts';
import { FakeNode } from '../../../support/fake-node.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';

// A heartbeat caches the status while a scoped tail waits for its grant. With that offset, the tail would stop before
// the last entry of an idle log.
test('the first subscriber gets a status that includes what was applied before it subscribed', () => {
  const partition = new FakeNode().partitions[0] ?? assert.fail();
  const feed = new TailFeed(partition, new TailScheduler(), () => 0);
  assert.equal(feed.status().appliedOffset, 0);
  partition.commit([parseEnvelope(transactionOf(1), { transactionBytesMax: 4096, locksMax: 2 })]);
  const cancel = feed.onApplied(() => undefined, { isPaced: true });
  assert.equal(feed.status().appliedOffset, 1);
  cancel();
});
