// The in-memory ledger drops single responses out of a compact result.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';

test('the transfers beside a dropped response keep their offsets and balances', async () => {
  await using memory = await memoryLedger();
  await using ledger = await Ledgerline.connect(memory.url);
  const accounts = ledger.accounts();
  await accounts.open(['a', 'b'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  memory.dropNextResponse();
  const receipts = await Promise.all(['k', 'l', 'm'].map((key) => accounts.transfer({ key, from: 'a', to: 'b', amount: 1n })));
  assert.deepEqual(
    receipts.map(({ offset, duplicate, balances }) => `${offset} ${duplicate} ${balances?.b}`),
    ['2 true 1', '3 false 2', '4 false 3'],
  );
});
