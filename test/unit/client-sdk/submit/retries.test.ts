// A retry of `submit` is a duplicate if only the version of its type, or stripped payload fields, differ.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Ledgerline, type TransactionInput } from '@ledgerline/client';
import { z } from 'zod';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

describe('a retry of a submit', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });
  const FIRST = { type: 'pay.v1', key: 'k', deltas: [{ put: 'a', value: '1' }, { record: 'r' }] };

  test('is a duplicate under another version of the type, if the content is the same', async () => {
    const receipt = await ledger.submit(FIRST);
    for (const type of ['pay.v2', 'pay']) assert.deepEqual(await ledger.submit({ ...FIRST, type }), { ...receipt, duplicate: true });
    const others: Partial<TransactionInput>[] = [
      { type: 'refund.v1' },
      { header: 1 },
      { deltas: [{ put: 'a', value: '2' }, { record: 'r' }] },
      { deltas: [{ put: 'a', value: '1' }, { delete: 'r' }] },
      { deltas: [{ put: 'a', value: '1' }] },
    ];
    for (const other of others) {
      const { code, outcome } = await failureOf(ledger.submit({ ...FIRST, type: 'pay.v2', ...other }));
      assert.deepEqual([code, outcome], ['KEY_REUSED', 'none']);
    }
  });

  test('is a duplicate if the first version stripped a field that the second keeps', async () => {
    const v1 = z.object({ cents: z.number() });
    await using typed = await Ledgerline.connect(cluster.url, { types: { 'pay.v1': v1, 'pay.v2': v1.extend({ memo: z.string() }) } });
    const payload = { cents: 1, memo: 'm' };
    await typed.submit({ type: 'pay.v1', key: 'k', payload });
    assert.equal((await typed.submit({ type: 'pay.v2', key: 'k', payload })).duplicate, true);
    assert.equal((await failureOf(typed.submit({ type: 'pay.v2', key: 'k', payload: { ...payload, cents: 2 } }))).code, 'KEY_REUSED');
  });

  test('is a duplicate of a compacted transaction that has the stripped fields', async () => {
    await using typed = await Ledgerline.connect(cluster.url, { types: { 'pay.v1': z.object({ cents: z.number() }) } });
    const payload = { cents: 1, card: '4111' };
    await ledger.submit({ ...FIRST, deltas: [{ record: JSON.stringify(payload) }, ...FIRST.deltas] });
    cluster.node('n1').firstOffset = 2;
    assert.equal((await typed.submit({ ...FIRST, type: 'pay.v1', payload })).duplicate, true);
    const other = { ...payload, cents: 2 };
    assert.equal((await failureOf(typed.submit({ ...FIRST, type: 'pay.v1', payload: other }))).code, 'KEY_REUSED');
    assert.equal(await ledger.committedOffset(), 1);
  });

  test('has an unknown outcome if the first transaction cannot be read in time', async () => {
    await ledger.submit(FIRST);
    const controller = new AbortController();
    cluster.node('n1').committedScript = () => {
      controller.abort();
      return { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
    };
    const { code, outcome } = await failureOf(ledger.submit({ ...FIRST, type: 'pay.v2' }, { signal: controller.signal }));
    assert.deepEqual([code, outcome], ['ABORTED', 'unknown']);
  });
});
