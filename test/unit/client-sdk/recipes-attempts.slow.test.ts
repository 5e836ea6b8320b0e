// After a restore, a resubmitted attempt voids the declined ones. A recipe that is then called again finds its result.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chargeBack } from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { refundSale } from '../../../client-sdk/examples/recipes/delayed-funds.ts';
import { openDispute } from '../../../client-sdk/examples/recipes/disputes.ts';
import { postLine } from '../../../client-sdk/examples/recipes/month-end-close.ts';
import { topUp } from '../../../client-sdk/examples/recipes/wallet-top-up.ts';
import { bankOf, PAY } from './accounts/bank.ts';

test('the recipes skip a void attempt, and post nothing twice', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  await accounts.open(['provider', 'to-return', 'suspense', 'network:other', 'fees'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const message = { id: '7', user: 'ann', merchant: 'shop', amount: 5n };
  const { amount } = message;
  await accounts.transfer({ key: 'return:7', replaces: ['top-up:7'], from: 'provider', to: 'to-return', amount });
  await accounts.transfer({
    key: 'chargeback1:7',
    replaces: ['chargeback0:7'],
    from: 'suspense',
    to: 'network:other',
    amount,
    force: true,
  });
  await accounts.transfer({ key: 'settle2:7', replaces: ['settle0:7', 'settle1:7'], from: 'bank', to: 'suspense', amount });
  await accounts.transfer({ key: 'payment:p', ...PAY });
  const { offset } = await accounts.reverse({ key: 'dispute1:7', replaces: ['dispute:7'], type: 'dispute.v1', of: 'payment:p' });

  assert.equal(await topUp(accounts, message), 'to be returned');
  assert.equal(await chargeBack(accounts, message), 'in suspense');
  assert.deepEqual(await postLine(accounts, 'file', { ...message, settledAt: new Date(1e12) }), { account: 'suspense', isLate: true });
  assert.deepEqual(await openDispute(ledger, { ...message, payment: 'p', fee: 1n }), { key: 'dispute1:7', isRefund: true });
  assert.equal(await ledger.committedOffset(), offset);
});

test('a refund whose first attempt is void is made once, and only after the hold has ended', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const [hold, refund] = ['sale:s', { id: '7', sale: 's' }];
  const sale = ledger.begin({ type: 'sale.v1', key: hold }).transfer(PAY);
  await sale.hold({ id: hold, from: PAY.to, to: 'bank', amount: PAY.amount }).commit();
  await ledger.resolve('sale-refund0:7');
  await assert.rejects(refundSale(ledger, refund), { code: 'VOID' });
  const { offset } = await accounts.release({ key: 'release', hold });
  await refundSale(ledger, refund);
  await refundSale(ledger, refund);
  assert.equal(await ledger.committedOffset(), offset + 1);
});
