// Routing: a string always maps to the same partition, and is used only if the program requests routing.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { partitionOf } from '#client-sdk/dist/src/input/route.js';
import { eachWithCluster } from '../../../support/sdk-world.ts';

test('a string maps to the partition that client.proto specifies', () => {
  // sha256('alice') begins with 2b d8 06 c9 7f 0e.
  assert.equal(partitionOf('alice', 16), (0x2bd806c97f0e % 16) + 1);
  assert.equal(partitionOf(Buffer.from('alice'), 16), partitionOf('alice', 16));
  assert.equal(partitionOf('anything', 1), 1);
  const used = new Set(Array.from({ length: 200 }, (_, at) => partitionOf(`account-${at}`, 16)));
  assert.equal(used.size, 16);
});

describe('in a cluster of several partitions', () => {
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ ledger } = world), { nodes: 1, partitions: 16 });

  test('a string maps to one partition, and an empty string is rejected', async () => {
    const partition = ledger.partitionOf('alice');
    assert.equal(partition, partitionOf('alice', 16));
    const { receipt } = await ledger.transact({ type: 't', key: 'k', partition }, (decision) => void decision.put('alice', '1'));
    assert.equal(receipt?.partition, partition);
    assert.equal((await ledger.lookup('k', { partition })).kind, 'committed');
    assert.throws(() => ledger.partitionOf(''), /empty/);
  });

  test('a decision and its retry go to the partition of their route', async () => {
    const options = { type: 't', key: 'k', route: 'bob' };
    const { receipt } = await ledger.transact(options, (decision) => void decision.put('bob', '1'));
    assert.equal(receipt?.partition, partitionOf('bob', 16));
    const again = await ledger.transact(options, () => undefined);
    assert.deepEqual([again.receipt?.partition, again.receipt?.offset], [receipt?.partition, receipt?.offset]);
    const partition = (partitionOf('bob', 16) % 16) + 1;
    await assert.rejects(
      ledger.transact({ ...options, partition }, () => undefined),
      /the route maps to partition/,
    );
  });

  test('an application field named `route` does not reroute a payment, which could commit its key twice', async () => {
    const payment = { type: 't', data: 'ten euros', key: 'invoice-1' };
    assert.equal((await ledger.submit(payment)).partition, 1);
    for (const route of ['alice', '', 7, { path: '/payments' }]) {
      const refusal = { message: /unknown option `route`/, outcome: 'unknown', key: { named: payment.key, partition: 1 } };
      await assert.rejects(ledger.submit({ ...payment, ...{ route } }), refusal);
    }
  });
});
