// A tail with `data: false` delivers everything except the content, which `get` fetches.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import type { TailOptions } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';
import { listOf } from '../../../support/account-history.ts';

const memory = await memoryLedger({ partitions: 2, types: { 'order.v1': z.object({ id: z.number() }) } });
const { ledger } = memory;
const accounts = ledger.accounts();
const first = await ledger.submit({ type: 'order.v1', key: 'order', header: 7, payload: { id: 17 } });
await ledger.submit({ type: 'stock.v1', key: 'stock', deltas: [{ put: 'stock/1', value: '5' }, { record: 'note' }] });
await ledger.submit({ type: 'empty.v1', key: 'empty', data: '' });
await accounts.open([
  { id: 'bank', asset: 'EUR/2', min: null },
  { id: 'toJSON', asset: 'EUR/2' },
]);
await accounts.transfer({ key: 'paid', from: 'bank', to: 'toJSON', amount: 5n, data: 'memo', tags: { order: '17' } });
await assert.rejects(accounts.transfer({ key: 'declined', from: 'toJSON', to: 'bank', amount: 9n }), { code: 'DECLINED' });
const to = await ledger.committedOffset();

describe('a tail without data', () => {
  after(() => memory.close());

  test('all other fields are the same as in a full tail, with every filter and start', async () => {
    const cases: [TailOptions, count: number][] = [
      [{}, 6],
      [{ after: first.place }, 5],
      [{ since: 0 }, 6],
      [{ types: ['order.v1'], headers: [7] }, 1],
      [{ lockPrefixes: ['stock/'] }, 1],
      [{ accounts: ['bank'], tags: { order: '17' } }, 1],
    ];
    for (const [options, count] of cases) {
      const whole = await listOf(ledger.tail({ ...options, to, data: true }));
      const headers = await listOf(ledger.tail({ ...options, to, data: false }));
      assert.deepEqual(
        headers,
        whole.map(({ data: _data, deltas: _deltas, ...header }) => header),
      );
      assert.deepEqual(structuredClone(headers).map(Object.keys), headers.map(Object.keys));
      assert.equal(JSON.parse(JSON.stringify(headers)).length, count);
    }
  });

  test('omitted content cannot be mistaken for empty content', async () => {
    const [order] = await listOf(ledger.tail({ types: ['order.v1'], data: false, to }));
    const omitted = { code: 'INVALID', hint: /ledger\.get\(1, \{ partition: 1 \}\)/ };
    assert.ok(order !== undefined);
    // This compiles only if the type has none of the three fields.
    const fields: Exclude<'data' | 'deltas' | 'payload', keyof typeof order>[] = ['data', 'deltas', 'payload'];
    for (const field of fields) assert.throws(() => Reflect.get(order, field), omitted);
  });

  test('`get` fetches the content of a transaction from a merged tail', async () => {
    await ledger.submit({ type: 'order.v1', key: 'other', partition: 2, payload: { id: 18 } });
    const payloads = new Map<number, unknown>();
    for await (const header of ledger.tail({ partitions: 'all', types: ['order.v1'], data: false })) {
      assert.ok(!Object.keys(header).includes('data'));
      const whole = await ledger.get(header.offset, { partition: header.partition });
      assert.equal(whole?.place, header.place);
      if (payloads.set(header.partition, Object(whole).payload).size === 2) break;
    }
    assert.deepEqual(Object.fromEntries(payloads), { 1: { id: 17 }, 2: { id: 18 } });
  });

  test('`data` must be a boolean', () => {
    for (const data of ['false', 0, null]) assert.throws(() => ledger.tail({ data } as never), { code: 'INVALID', message: /^data: / });
  });
});
