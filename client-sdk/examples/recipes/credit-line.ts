// The code of docs/recipes/credit-line.md: a revolving loan with a changeable limit, interest and repayments.
import type { Accounts } from '@ledgerline/client';

type Request = { readonly id: string; readonly user: string; readonly amount: bigint };

export async function openCreditLine(accounts: Accounts, user: string): Promise<void> {
  await accounts.open([
    { id: `loans:${user}`, asset: 'EUR/2', max: 0n },
    { id: `interest:${user}`, asset: 'EUR/2', min: null, max: 0n },
    { id: `repayments:${user}`, asset: 'EUR/2' },
    { id: 'income', asset: 'EUR/2' },
  ]);
}

export async function setLimit(accounts: Accounts, { id, user, amount }: Request, prefix = ''): Promise<void> {
  await accounts.update({ key: `${prefix}limit:${id}`, id: `loans:${user}`, min: -amount });
}

/** Rejects with DECLINED and the reason INSUFFICIENT_FUNDS if the loan would exceed the limit. */
export async function draw(accounts: Accounts, { id, user, amount }: Request, prefix = ''): Promise<void> {
  await accounts.transfer({ key: `${prefix}draw:${id}`, from: `loans:${user}`, to: `wallets:${user}`, amount });
}

/** Charges 1% of the debt at `periodEnd`, which must be in the past. */
export async function chargeInterest(accounts: Accounts, user: string, periodEnd: Date, prefix = ''): Promise<void> {
  const loan = await accounts.get(`loans:${user}`, { asOf: periodEnd });
  if (loan === undefined) return;
  const key = `${prefix}interest:${user}:${periodEnd.getTime()}`;
  await accounts.transfer({ key, from: `interest:${user}`, to: 'income', amount: -loan.balance / 100n });
}

/** Pays the interest first, then the loan. Any excess returns to the wallet, as far as its `max` allows. */
export async function repay(accounts: Accounts, { id, user, amount }: Request, prefix = ''): Promise<void> {
  const repayments = `repayments:${user}`;
  await accounts.transfer({
    key: `${prefix}repay:${id}`,
    legs: [
      { from: `wallets:${user}`, to: repayments, amount },
      { from: repayments, to: `interest:${user}`, amount, upTo: true },
      { from: repayments, to: `loans:${user}`, amount, upTo: true },
      { from: repayments, to: `wallets:${user}`, amount, upTo: true },
    ],
  });
}

/** Returns up to `amount` of an excess for which the wallet had no room. */
export async function returnExcess(accounts: Accounts, { id, user, amount }: Request, prefix = ''): Promise<void> {
  await accounts.transfer({
    key: `${prefix}excess:${id}`,
    from: `repayments:${user}`,
    to: `wallets:${user}`,
    amount,
    upTo: true,
  });
}
