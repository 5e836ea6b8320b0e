// Originals of the refunds that the leader refuses because they would move the wrong money.
import type { Ledgerline } from '@ledgerline/client';

export const WALLETS = ['bank', 'ann', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null }));

/** Tops up a wallet, and pays 10.00 from it. */
export function toppedUp(key: string, topUp = 200n) {
  const legs = [
    { from: 'bank', to: 'ann', amount: topUp },
    { from: 'ann', to: 'shop', amount: 1000n },
  ];
  return { key, legs };
}

/** Commits the payment `sale`, and `dispute`, which refunds all of it and charges a fee. */
export async function disputedSale(ledger: Ledgerline): Promise<void> {
  await ledger.accounts().transfer({ key: 'sale', from: 'bank', to: 'shop', amount: 1000n });
  await ledger
    .begin({ type: 'dispute.v1', key: 'dispute' })
    .reverse({ of: 'sale' })
    .transfer({ from: 'ann', to: 'bank', amount: 15n })
    .commit();
}
