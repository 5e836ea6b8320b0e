// 0001-01-01 is the unset time of Go and .NET. It is refused, except as the start of a range.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listOf } from '../../../support/account-history.ts';
import { bankOf, PAY } from '../accounts/bank.ts';

const UNSET = new Date('0001-01-01T00:00:00Z');
const REFUSED = { code: 'INVALID', message: /is 0001-01-01, the value of an unset time/ };

test('every write refuses an unset time in any zone with an unknown outcome, but accepts the next day', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const key = 'key';
  for (const time of [UNSET, new Date('0001-01-01T00:00:00-08:00'), new Date('0001-01-01T00:00:00+09:00')]) {
    const writes = [
      () => accounts.transfer({ ...PAY, key, effectiveAt: time }),
      async () => {
        // The first item of a list never takes the fast path.
        const [, result] = await accounts.transferMany([
          { ...PAY, key: 'first' },
          { ...PAY, key, effectiveAt: time },
        ]);
        if (!result?.ok) throw result?.error;
      },
      () => accounts.hold({ ...PAY, key, expiresAt: time }),
      () => accounts.adjust({ key, hold: 'h', by: 1n, expiresAt: time }),
      () => accounts.capture({ key, hold: 'h', effectiveAt: time }),
      () => accounts.reverse({ key, of: 'deposit', effectiveAt: time }),
      () => accounts.closePeriod({ key, before: time }),
      async () => ledger.begin({ key, type: 'a', effectiveAt: time }),
      () => ledger.transact({ key, type: 'a', effectiveAt: time }, () => 1),
      () => ledger.transact({ key, type: 'a' }, (decision) => void decision.hold({ ...PAY, id: 'h', expiresAt: time })),
    ];
    for (const write of writes)
      await assert.rejects(write, { ...REFUSED, outcome: 'unknown', key: { named: key, partition: 1 } }, String(write));
  }
  assert.equal((await accounts.transfer({ ...PAY, key, effectiveAt: new Date('0001-01-02') })).duplicate, false);
});

test('a read refuses an unset time as its end, and reads everything since one', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const reads = [
    () => accounts.totals({ asOf: UNSET }),
    () => accounts.get('shop', { effectiveBefore: UNSET }),
    () => listOf(accounts.statement('alice', { until: UNSET })),
    () => listOf(accounts.transactions({ until: UNSET })),
  ];
  for (const read of reads) await assert.rejects(async () => read(), { ...REFUSED, outcome: 'none' }, String(read));
  assert.equal((await listOf(accounts.statement('alice', { since: UNSET }))).length, 1);
  assert.equal(await ledger.offsetAt(UNSET), 1);
});
