// `replaces` against scripted nodes, when the result of an earlier attempt cannot be determined.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { problemResponse } from '../../../../rpc/http/problem.ts';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

const SECOND = { key: 'b', replaces: ['a'], type: 'note', data: 'x' };

describe('an earlier attempt', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });

  async function refuseAndCompact(between: () => Promise<unknown>): Promise<void> {
    await ledger.transact({ key: 'a', type: 'pay' }, (decision) => decision.refuse());
    await between();
    cluster.node('n1').firstOffset = 2;
  }

  test('that is compacted fails the call, which neither pays nor reports a payment', async () => {
    await refuseAndCompact(() => ledger.resolve('voided'));
    for (const key of ['b', 'voided']) {
      const error = await failureOf(ledger.submit({ ...SECOND, key }));
      assert.deepEqual([error.code, error.paidKey, String(error.key)], ['COMPACTED', undefined, key]);
      assert.match(problemResponse(error, { isWrite: true, hints: { COMPACTED: 'use a transfer' } }).document.hint, /Do not pay/);
    }
    assert.equal(await ledger.committedOffset(), 2);
  });

  test('that is compacted does not hide the result of a later one', async () => {
    await refuseAndCompact(() => ledger.submit(SECOND));
    assert.equal((await ledger.submit(SECOND)).duplicate, true);
    await assert.rejects(ledger.submit({ ...SECOND, key: 'c', replaces: ['a', 'b'] }), { paidKey: 'b' });
  });

  test('that is unresolved at the deadline leaves the new key unused', async () => {
    cluster.leader = '';
    await assert.rejects(ledger.submit(SECOND, { deadlineMs: 100 }), {
      outcome: 'none',
      retryable: true,
      key: { named: 'b', partition: 1 },
    });
    cluster.elect('n1');
    assert.equal(await ledger.committedOffset(), 0);
  });
});
