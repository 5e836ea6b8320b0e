// The code of docs/recipes/currency-exchange.md: exchanges two assets atomically at a quoted rate.
import type { Accounts } from '@ledgerline/client';

export interface Quote {
  readonly id: string;
  readonly user: string;
  readonly sell: { readonly currency: string; readonly amount: bigint };
  readonly buy: { readonly currency: string; readonly amount: bigint };
  readonly expiresAt: Date;
}

/** The rate is a fraction of smallest units: at 161.37 yen per euro, 10,000 cents buy 16,137 yen. Rounds down. */
export function convert(amount: bigint, rate: { readonly sell: bigint; readonly buy: bigint }): bigint {
  return (amount * rate.buy) / rate.sell;
}

/** Rejects with DECLINED if either side has insufficient funds, and with TOO_LATE if the quote has expired. */
export async function exchange(
  accounts: Accounts,
  { id, user, sell, buy, expiresAt }: Quote,
  prefix = '',
): Promise<void> {
  const legs = [
    { from: `wallets:${user}:${sell.currency}`, to: `liquidity:${sell.currency}`, amount: sell.amount },
    { from: `liquidity:${buy.currency}`, to: `wallets:${user}:${buy.currency}`, amount: buy.amount },
  ];
  await accounts.transfer({ key: `${prefix}exchange:${id}`, legs, commitBefore: expiresAt });
}
