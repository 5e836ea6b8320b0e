// Errors are prompt and short, and their hints never advise a wrong payment.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { listOf } from '../../support/account-history.ts';
import { commandInProcess } from '../../support/processes.ts';
import { failureOf } from '../../support/sdk-world.ts';

test('every read through a handle of a closed client fails with CLOSED, without waiting for its deadline', async () => {
  await using testing = await memoryLedger();
  const ledger = await Ledgerline.connect(testing.url, { defaultDeadlineMs: 3_600_000 });
  const [accounts, state, snapshots] = [ledger.accounts(), ledger.state(), ledger.snapshots()];
  await ledger.close();
  const reads = [
    () => accounts.get('a'),
    () => accounts.get('a', { asOf: 1 }),
    () => accounts.getHold('a'),
    () => accounts.transaction('a'),
    () => accounts.grants(),
    () => accounts.totals(),
    () => accounts.tree(),
    () => listOf(accounts.list()),
    () => listOf(accounts.holds('a')),
    () => listOf(accounts.statement('a')),
    () => listOf(accounts.transactions()),
    () => listOf(accounts.movements({ since: new Date(0), until: new Date(1) })),
    () => state.get('a'),
    () => listOf(state.range()),
    () => snapshots.list(),
    () => snapshots.take(),
  ];
  for (const read of reads) await assert.rejects(read, { code: 'CLOSED' }, String(read));
});

test('no error quotes a long value in full', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['a', 'b'].map((id) => ({ id, asset: 'EUR/2' })));
  const payment = { key: 'k', from: 'a', to: 'b' };
  const long = '9'.repeat(5_000);
  for (const more of [{ amount: BigInt(long) }, { amount: -(10n ** 500n) }, { amount: long }, { amount: 1n, [`x${long}`]: 1 }])
    assert.ok((await failureOf(accounts.transfer({ ...payment, ...more }))).message.length < 400);
  for (const flag of [`--units=${long}`, `--amount=${long}.00`, `--amount=${long}`, `--amount=${long}x`]) {
    const { code, err } = await commandInProcess(['transfer', '--key=k', '--from=a', '--to=b', flag], { url: testing.url });
    assert.deepEqual([code, err.length < 600], [2, true], flag.slice(0, 20));
  }
});

test('the hint of TOO_LATE does not advise a later limit', () => {
  assert.match(new LedgerlineError('TOO_LATE', '').hint, /do not extend its limit/);
});

test('a flag with two swapped letters is not mistaken for another', async () => {
  for (const [typed, meant] of Object.entries({ kye: 'key', form: 'from', untis: 'units', kepe: 'keep' }))
    assert.match((await commandInProcess(['transfer', '--key=k', `--${typed}=1`], {})).err, new RegExp(`did you mean --${meant}\\?`));
});
