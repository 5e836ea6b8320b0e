// The checks of refunds at strict level 3, which must hold with a leader of any release that has partial refunds.
import assert from 'node:assert/strict';
import { Ledgerline } from '@ledgerline/client';

export const REFUSED = {
  code: 'INVALID',
  outcome: 'none',
  message: /paid out more than it received/,
  hint: /`amounts`.*a scoped caller needs/,
};
export const WALLETS = ['bank', 'ann', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null }));

/** Tops up a wallet, and pays 10.00 from it. */
export function toppedUp(key: string, topUp = 200n) {
  const legs = [
    { from: 'bank', to: 'ann', amount: topUp },
    { from: 'ann', to: 'shop', amount: 1000n },
  ];
  return { key, legs };
}

/** Uses the last partition. */
export async function checkStrictRefunds(url: string): Promise<void> {
  const patient = { deadlineMs: 60_000, defaultDeadlineMs: 60_000 };
  await using lenient = await Ledgerline.connect(url, { ...patient, strict: 2 });
  await using ledger = await Ledgerline.connect(url, { ...patient, strict: 3 });
  const partition = ledger.partitions;
  const accounts = ledger.accounts({ partition });
  await accounts.open(WALLETS);
  await accounts.grant({ key: 'grant', name: 'support', keyPrefix: 'support:', reverseKeys: ['pay:'] });
  await using support = await Ledgerline.connect(url, { ...patient, strict: 3, onBehalfOf: { name: 'support', role: 'scoped' } });
  await accounts.transferMany([0n, 200n, 999n, 1000n].map((topUp) => toppedUp(`pay:${topUp}`, topUp)));

  const before = await ledger.committedOffset({ partition });
  const [refund, options] = [
    { of: 'pay:200', amount: 100n },
    { type: 'refund', key: 'refund', partition },
  ];
  const refused = [
    () => accounts.reverse({ key: 'refund', ...refund }),
    () => accounts.reverse({ key: 'refund', of: 'pay:999', amount: 1000n, force: true }),
    () => support.accounts({ partition }).reverse({ key: 'support:1', ...refund }),
    () => ledger.begin(options).reverse({ of: 'pay:0', amount: 1n }).reverse(refund).commit(),
    () => ledger.transact(options, (decision) => void decision.put('a', 'b').reverse(refund)),
  ];
  for (const call of refused) await assert.rejects(call, REFUSED, String(call));
  await assert.rejects(support.accounts({ partition }).reverse({ key: 'support:1', of: 'other', amount: 1n }), { code: 'FORBIDDEN' });
  assert.equal(await ledger.committedOffset({ partition }), before);

  // The originals are still pending, and share a message with their refunds.
  await Promise.all([
    accounts.transfer(toppedUp('pending')),
    accounts.transfer(toppedUp('plain', 0n)),
    assert.rejects(accounts.reverse({ key: 'early', of: 'pending', amount: 1n }), REFUSED),
    ...Array.from({ length: 20 }, (_, at) => accounts.reverse({ key: `part-${at}`, of: 'plain', amount: 1n })),
  ]);
  assert.deepEqual((await accounts.transaction('plain'))?.reversible, [0n, 980n]);
  await support.accounts({ partition }).reverse({ key: 'support:1', of: 'pay:1000', amount: 1n });
  await accounts.reverse({ key: 'refund', of: 'pay:999', amounts: [0n, 200n] });
  await accounts.reverse({ key: 'rest', of: 'pay:999' });

  const first = await lenient.accounts({ partition }).reverse({ key: 'old', ...refund });
  const { offset, duplicate, legs } = await accounts.reverse({ key: 'old', ...refund });
  assert.deepEqual([offset, duplicate, legs], [first.offset, true, first.legs]);
  await assert.rejects(accounts.reverse({ key: 'old', ...refund, amount: 1n }), { code: 'KEY_REUSED' });
  for (const client of [lenient, ledger])
    await assert.rejects(client.accounts({ partition }).reverse({ key: 'declined', ...refund, amount: 500n }), {
      reason: 'EXCEEDS_ORIGINAL',
    });
}
