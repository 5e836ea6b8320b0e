// The error of a write names the function that awaited it, within the default limit of ten frames.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { accountWrites, PAYMENT } from '../../../support/account-writes.ts';
import { failureOf } from '../../../support/sdk-world.ts';

async function chargeSubscription(write: () => Promise<unknown>): Promise<void> {
  await write();
}

async function checkStacks(writes: Record<string, () => Promise<unknown>>): Promise<void> {
  const checks = Object.entries(writes).map(async ([name, write]) => {
    const { code, stack } = await failureOf(chargeSubscription(write));
    assert.notEqual(code, 'INVALID', stack);
    assert.match(`${name}: ${stack}`, /at (async )?chargeSubscription/);
  });
  await Promise.all(checks);
}

test('a write that misses its deadline names its caller', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const options = { deadlineMs: 50 };
  await testing.dropResponses(() =>
    checkStacks({
      ...accountWrites(ledger.accounts(), options),
      submit: () => ledger.submit({ type: 't', data: '' }, options),
      commit: () => ledger.begin({ type: 't' }).put('a', 'b').commit(options),
      transact: () => ledger.transact({ type: 't', ...options }, (decision) => void decision.put('c', 'd')),
    }),
  );
});

test('a write that the leader rejects names its caller', async () => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  await ledger.submit({ type: 't', key: 'taken', data: '' });
  await checkStacks({
    transfer: () => ledger.accounts().transfer({ key: 'transfer', ...PAYMENT }),
    status: () => ledger.accounts().transfer({ key: 'status', ...PAYMENT }, { receipts: false }),
    generalStatus: () => ledger.accounts().transfer({ key: 'é', ...PAYMENT }, { receipts: false }),
    hold: () => ledger.accounts().hold({ key: 'hold', ...PAYMENT }),
    submit: () => ledger.submit({ type: 't', key: 'taken', data: 'other' }),
    commit: () => ledger.begin({ type: 't', key: 'commit' }).transfer(PAYMENT).commit(),
    transact: () => ledger.transact({ type: 't', key: 'transact' }, (decision) => void decision.transfer(PAYMENT)),
  });
});
