// A hold with `expiresInMs: 0` would look open and reserve nothing, although 0 means no expiry in TigerBeetle.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { bankOf, PAY } from '../accounts/bank.ts';

type Place = (ledger: Ledgerline, key: string, expiresInMs: number | undefined) => Promise<unknown>;
const CALLS: Readonly<Record<string, Place>> = {
  hold: (ledger, key, expiresInMs) => ledger.accounts().hold({ key, ...PAY, amount: 1n, expiresInMs }),
  begin: async (ledger, key, expiresInMs) => {
    const order = ledger.begin({ type: 'order', key });
    return order.hold({ id: key, ...PAY, amount: 1n, expiresInMs }).commit();
  },
  transact: (ledger, key, expiresInMs) =>
    ledger.transact({ type: 'order', key }, (decision) => void decision.hold({ id: key, ...PAY, amount: 1n, expiresInMs })),
};

for (const [name, place] of Object.entries(CALLS)) {
  test(`${name} refuses a lifetime of 0 with an unknown outcome, and leaves the key for the corrected hold`, async (t) => {
    const { ledger } = await bankOf(t);
    const refusal = { code: 'INVALID', outcome: 'unknown', key: { named: 'hold-1', partition: 1 }, hint: /lifetime.*keep the key/ };
    await assert.rejects(place(ledger, 'hold-1', 0), refusal);
    assert.equal((await ledger.lookup('hold-1')).kind, 'not-yet');
    await place(ledger, 'hold-1', 1);
    await place(ledger, 'hold-2', undefined);
  });
}
