// A transaction that moves money needs an idempotency key of the caller, or a retry would pay again.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AccountOperations } from '@ledgerline/client';
import { generatedKey } from '../../../support/generated-key.ts';
import { bankOf, PAY } from '../accounts/bank.ts';

const OPERATIONS: Record<keyof AccountOperations, object> = {
  open: { id: 'other', asset: 'EUR/2' },
  update: { id: 'shop', max: 1_000n },
  require: { account: 'shop', status: 'open' },
  transfer: PAY,
  hold: { ...PAY, id: 'h' },
  adjust: { hold: 'h', by: 2n },
  capture: { hold: 'h' },
  release: { hold: 'h' },
  reverse: { of: 'k' },
};
const REFUSED = { code: 'INVALID', outcome: 'none', hint: /pass an idempotency key.*sent before without a key, it may have committed/ };

test('exactly the operations that move money need a key', async (t) => {
  const { ledger } = await bankOf(t);
  for (const [kind, input] of Object.entries(OPERATIONS) as [keyof AccountOperations, never][]) {
    const begin = () => ledger.begin({ type: 'pay.v1' })[kind](input).commit();
    const transact = () => ledger.transact({ type: 'pay.v1' }, (decision) => decision[kind](input));
    for (const call of [begin, transact]) {
      if (['open', 'update', 'require'].includes(kind)) await call();
      else await assert.rejects(call, { ...REFUSED, message: /moves money but has no `key`/ }, kind);
    }
  }
});

test('`transact` with a `request` needs a key, and does not run without one', async (t) => {
  const { ledger } = await bankOf(t);
  await assert.rejects(ledger.transact({ type: 'pay.v1', request: 1 }, assert.fail as never), {
    ...REFUSED,
    message: /`request` but has no `key`/,
  });
});

test('the generated key of an earlier error is a key', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const key = await generatedKey(ledger);
  const pay = () => ledger.begin({ type: 'pay.v1', key }).transfer(PAY).commit();
  assert.deepEqual([(await pay()).duplicate, (await pay()).duplicate], [false, true]);
  assert.equal((await accounts.get('shop'))?.balance, PAY.amount);
});
