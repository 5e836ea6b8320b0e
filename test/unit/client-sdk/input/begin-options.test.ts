// The type of `begin` must allow each option that it stores. The compiler checks that half of these tests.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';
import { openUnlimited } from '../../../support/account-journal.ts';

const LEG = { from: 'ann', to: 'bank', amount: 5n };

test('`begin` takes data, a payload, and the key of a receipt', async () => {
  await using memory = await memoryLedger({ types: { 'payout.v1': z.object({ memo: z.string() }) } });
  const { ledger } = memory;
  const accounts = ledger.accounts();
  await openUnlimited(accounts, ['ann', 'bank']);
  const { key } = await ledger.begin({ type: 'note.v1', key: 'text', data: 'Rent' }).transfer(LEG).commit();
  assert.equal((await ledger.begin({ type: 'note.v1', key, data: 'Rent' }).transfer(LEG).commit()).duplicate, true);
  const payout = ledger.begin({ type: 'payout.v1', key: 'typed', payload: { memo: 'Rent' }, tags: { order: '17' } });
  const { offset } = await payout.transfer(LEG).commit();
  assert.equal(String((await accounts.transaction('text'))?.data), 'Rent');
  assert.deepEqual(Reflect.get((await ledger.get(offset)) ?? {}, 'payload'), { memo: 'Rent' });

  await assert.rejects(ledger.begin({ type: 'note.v1', data: 'Rent' }).put('a', 'b').commit(), /data or deltas, not both/);
});
