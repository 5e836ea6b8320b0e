// The code of docs/recipes/reconciliation.md: compares the account `bank` with the statement of the real bank account.
import type { Accounts } from '@ledgerline/client';

/** `amount` is positive for money that the bank received. */
export type BankLine = { readonly reference: string; readonly amount: bigint };
type Period = { readonly since: Date; readonly until: Date };

/** Returns the references whose sums differ. A side without such a line has `undefined`. */
export async function reconcile(accounts: Accounts, period: Period, lines: Iterable<BankLine>, bankId = 'bank') {
  const sums = new Map<string, { bank?: bigint; ledger?: bigint }>();
  const add = (reference: string, side: 'bank' | 'ledger', amount: bigint): void => {
    const sum = sums.get(reference);
    sums.set(reference, { ...sum, [side]: (sum?.[side] ?? 0n) + amount });
  };
  for (const { reference, amount } of lines) add(reference, 'bank', amount);
  for await (const { key, tags, offset, amount } of accounts.statement(bankId, { ...period, by: 'effectiveAt' })) {
    const fallback = typeof key === 'string' ? key.replace(/^settle\d+:/, '') : `offset ${offset}`;
    const reference = tags?.reference ?? fallback;
    add(reference, 'ledger', -amount); // a deposit debits the bank account
  }
  const differences = [...sums].filter(([, { bank = 0n, ledger = 0n }]) => bank !== ledger);
  return differences.map(([reference, { bank, ledger }]) => ({ reference, bank, ledger }));
}

/** The amount that the ledger expects in the bank account just before this time. */
export async function expectedAtBank(accounts: Accounts, time: Date, bankId = 'bank'): Promise<bigint> {
  return -((await accounts.get(bankId, { effectiveBefore: time }))?.balance ?? 0n);
}

/** The total balance of all wallets, read at one offset while payments continue. */
export async function owedToCustomers(accounts: Accounts): Promise<bigint> {
  return (await accounts.totals({ prefix: 'wallets:' })).assets['EUR/2']?.balance ?? 0n;
}
