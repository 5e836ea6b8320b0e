// The code of docs/recipes/escrow.md: keeps the money of all orders in one account, with a hold for each order.
// In every function, `id` identifies one attempt.
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';

type Attempt = { readonly id: string; readonly order: string };
type Funding = Attempt & { readonly buyer: string; readonly amount: bigint };
type Payout = Attempt & { readonly seller: string; readonly amount: bigint };

/** Rejects with DECLINED if the buyer has insufficient funds. */
export async function fundOrder(ledger: Ledgerline, { id, order, buyer, amount }: Funding, prefix = '') {
  if (amount <= 0n) throw new Error('the amount must be positive, because an order is funded only once');
  const [hold, wallet] = [`${prefix}escrow:${order}`, `wallets:${buyer}`];
  try {
    // The empty hold comes first, so that a funded order is recognized even if the buyer cannot pay it again.
    await ledger
      .begin({ type: 'escrow-fund.v1', key: `${prefix}escrow-fund:${id}`, tags: { order } })
      .hold({ id: hold, from: 'escrow', to: wallet, amount: 0n })
      .transfer({ from: wallet, to: 'escrow', amount })
      .adjust({ hold, by: amount })
      .commit();
    return 'funded';
  } catch (error) {
    if (LedgerlineError.is(error) && error.reason === 'HOLD_EXISTS') return 'already funded';
    throw error;
  }
}

/** Pays a seller from the order's money. Rejects with DECLINED if less than `amount` is left. */
export async function payFromOrder(ledger: Ledgerline, { id, order, seller, amount }: Payout, prefix = '') {
  await ledger
    .begin({ type: 'escrow-payout.v1', key: `${prefix}escrow-payout:${id}` })
    .adjust({ hold: `${prefix}escrow:${order}`, by: -amount })
    .transfer({ from: 'escrow', to: `sellers:${seller}`, amount })
    .commit();
}

/** Returns `amount` to the buyer, or without it all that is left. Rejects with DECLINED if the order has too little. */
export async function refundOrder(accounts: Accounts, refund: Attempt & { readonly amount?: bigint }, prefix = '') {
  const [key, hold] = [`${prefix}escrow-refund:${refund.id}`, `${prefix}escrow:${refund.order}`];
  // An `amount` that is present but undefined is refused, and does not refund everything.
  const part = 'amount' in refund ? { amount: refund.amount, keepRest: true } : {};
  await accounts.capture({ type: 'escrow-refund.v1', key, hold, ...part });
}
