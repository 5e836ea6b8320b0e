// The code of docs/recipes/several-wallets.md: pays from promotional credit, a gift card and cash, in that order.
import type { Accounts } from '@ledgerline/client';

type Purchase = { readonly id: string; readonly user: string; readonly amount: bigint };
type Refund = { readonly id: string; readonly purchase: string; readonly amount?: bigint };

export async function purchase(accounts: Accounts, { id, user, amount }: Purchase, prefix = '') {
  const sources = [
    { account: `wallets:${user}:promo`, atMost: amount / 2n },
    { account: `wallets:${user}:gift` },
    { account: `wallets:${user}:cash` },
  ];
  return (await accounts.transfer({ key: `${prefix}purchase:${id}`, sources, to: 'shop', amount })).legs;
}

/** Returns `amount`, by default all that is left, to the wallets in proportion to what each paid. */
export async function refundPurchase(accounts: Accounts, { id, purchase, ...rest }: Refund, prefix = '') {
  const part = 'amount' in rest ? { amount: rest.amount } : {};
  await accounts.reverse({ ...part, key: `${prefix}purchase-refund:${id}`, of: `${prefix}purchase:${purchase}` });
}
