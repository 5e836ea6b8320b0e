// Runs the code of docs/recipes/escrow.md on a ledger in memory, beside another order whose money must stay untouched.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { fundOrder, payFromOrder, refundOrder } from '../../../client-sdk/examples/recipes/escrow.ts';
import { funded } from '../../support/recipe-scenarios.ts';

const FUNDING = { id: 'f1', order: 'o1', buyer: 'alice', amount: 50_00n };

/** Alice has paid all of her 50.00 for the order o1, and Bob all of his 70.00 for o2. */
async function start(context: TestContext) {
  const testing = await memoryLedger();
  context.after(() => testing.close());
  const { ledger } = testing;
  const accounts = ledger.accounts();
  const funds = { 'wallets:alice': 50_00n, 'wallets:bob': 70_00n, 'sellers:ann': 0n, escrow: 0n };
  await funded(funds, { 'wallets:alice': { max: 60_00n } })(accounts);
  await fundOrder(ledger, FUNDING);
  await fundOrder(ledger, { id: 'f2', order: 'o2', buyer: 'bob', amount: 70_00n });
  const payOut = (id: string, amount: bigint, rest = {}) => payFromOrder(ledger, { id, order: 'o1', seller: 'ann', amount, ...rest });
  const refund = (id: string, part: { amount?: bigint } = {}) => refundOrder(accounts, { id, order: 'o1', ...part });
  /** What Alice, the seller and o1 have. Asserts that the rest of `escrow` is exactly the money of o2. */
  const shares = async () => {
    const [alice, ann, escrow] = await accounts.get(['wallets:alice', 'sellers:ann', 'escrow']);
    const [left, other] = [(await accounts.getHold('escrow:o1'))?.amount, (await accounts.getHold('escrow:o2'))?.amount];
    assert.deepEqual([escrow?.available, other], [0n, 70_00n]);
    return [alice?.balance, ann?.balance, left];
  };
  return { testing, ledger, accounts, payOut, refund, shares };
}

test('an order is paid out and refunded in parts, and each step is safe to repeat', async (context) => {
  const { testing, ledger, accounts, payOut, refund, shares } = await start(context);
  testing.dropNextResponse();
  await payOut('p1', 30_00n);
  await refund('r1', { amount: 5_00n });
  assert.deepEqual(await shares(), [5_00n, 30_00n, 15_00n]);
  for (let round = 0; round < 2; round++) {
    assert.equal(await fundOrder(ledger, FUNDING), 'funded');
    await Promise.all([payOut('p1', 30_00n), refund('r1', { amount: 5_00n }), refund('r2')]);
    assert.deepEqual(await shares(), [20_00n, 30_00n, 0n]);
  }
  const keys = [];
  for await (const { key } of accounts.transactions({ tags: { order: 'o1' } })) keys.push(key);
  assert.deepEqual(keys, ['escrow-fund:f1', 'escrow-payout:p1', 'escrow-refund:r1', 'escrow-refund:r2']);
});

test('an order cannot take the money of another', async (context) => {
  const { accounts, payOut, refund, shares } = await start(context);
  await assert.rejects(payOut('p1', 50_01n), { reason: 'EXCEEDS_HOLD' });
  await assert.rejects(refund('r1', { amount: 50_01n }), { reason: 'EXCEEDS_HOLD' });
  await assert.rejects(payOut('p2', 1n, { order: 'unknown' }), { reason: 'UNKNOWN_HOLD' });
  await assert.rejects(accounts.transfer({ key: 'plain', from: 'escrow', to: 'sellers:ann', amount: 1n }), {
    reason: 'INSUFFICIENT_FUNDS',
  });
  await assert.rejects(accounts.reverse({ key: 'reversal', of: 'escrow-fund:f1' }), { reason: 'INSUFFICIENT_FUNDS' });
  await payOut('p3', 50_00n);
  await assert.rejects(payOut('p4', 1n), { reason: 'HOLD_RELEASED' });
  await assert.rejects(refund('r2'), { reason: 'HOLD_RELEASED' });
  assert.deepEqual(await shares(), [0n, 50_00n, 0n]);
});

test('a declined or invalid step leaves the order unchanged', async (context) => {
  const { payOut, refund, shares } = await start(context);
  await assert.rejects(payOut('p1', 1_00n, { seller: 'unknown' }), { reason: 'UNKNOWN_ACCOUNT' });
  await assert.rejects(payOut('p2', -1_00n), { code: 'INVALID' });
  await assert.rejects(refund('r1', { amount: undefined as never }), { code: 'INVALID' });
  assert.deepEqual(await shares(), [0n, 0n, 50_00n]);
});

test('an order is funded once, with or without funds and after its end, but a decline does not use its id', async (context) => {
  const { ledger, refund, shares } = await start(context);
  assert.equal(await fundOrder(ledger, { ...FUNDING, id: 'without funds' }), 'already funded');
  await assert.rejects(fundOrder(ledger, { ...FUNDING, id: 'declined', order: 'o3' }), { reason: 'INSUFFICIENT_FUNDS' });
  await refund('r1');
  assert.equal(await fundOrder(ledger, { ...FUNDING, id: 'ended' }), 'already funded');
  const results = await Promise.all(['a', 'b', 'c'].map((id) => fundOrder(ledger, { ...FUNDING, id, order: 'o3', amount: 10_00n })));
  assert.deepEqual(results.sort(), ['already funded', 'already funded', 'funded']);
  assert.deepEqual(await shares(), [40_00n, 0n, 0n]);
});

test('the refund of an expired order returns what a concurrent payout has left', async (context) => {
  const { testing, payOut, refund, shares } = await start(context);
  await testing.clock.advance(400 * 24 * 3_600_000);
  const concurrent = testing.beforeNextCommit(() => payOut('p1', 20_00n));
  await refund('expiry');
  await concurrent;
  await assert.rejects(payOut('p2', 1n), { reason: 'HOLD_CAPTURED' });
  assert.deepEqual(await shares(), [30_00n, 20_00n, 0n]);
});

test("held money counts towards the max of the buyer's wallet", async (context) => {
  const { accounts, refund, shares } = await start(context);
  await accounts.open({ id: 'provider', asset: 'EUR/2', min: null });
  await accounts.transfer({ key: 'top-up', from: 'provider', to: 'wallets:alice', amount: 99_00n, upTo: true });
  await refund('r1');
  assert.deepEqual(await shares(), [60_00n, 0n, 0n]);
});

test('a hold that expires leaves money without an order, as the page warns', async (context) => {
  const { testing, accounts, refund } = await start(context);
  await accounts.adjust({ key: 'expiry', hold: 'escrow:o1', by: 0n, expiresAt: new Date(testing.clock.now() + 1000) });
  await testing.clock.advance(2000);
  await assert.rejects(refund('r1'), { reason: 'HOLD_EXPIRED' });
  assert.equal((await accounts.get('escrow'))?.available, 50_00n);
});

// An empty funding would use up the order, and its real funding would return `already funded`.
test('an order cannot be funded with nothing', async (context) => {
  const { ledger, refund } = await start(context);
  await refund('r1');
  await assert.rejects(fundOrder(ledger, { ...FUNDING, id: 'empty', order: 'o3', amount: 0n }), /positive/);
  assert.equal(await fundOrder(ledger, { ...FUNDING, id: 'real', order: 'o3' }), 'funded');
});

test('a reversed refund leaves money without an order, and a closed wallet gets no refund, as the page warns', async (context) => {
  const { accounts, refund } = await start(context);
  await refund('r1', { amount: 5_00n });
  await accounts.reverse({ key: 'reversal', of: 'escrow-refund:r1' });
  assert.equal((await accounts.get('escrow'))?.available, 5_00n);
  await accounts.update({ key: 'close', id: 'wallets:alice', status: 'closed' });
  await assert.rejects(refund('r2'), { reason: 'ACCOUNT_CLOSED' });
});
