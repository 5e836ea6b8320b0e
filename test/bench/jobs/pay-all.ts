// Fills a ledger with numbered payments.
import type { Accounts } from '@ledgerline/client';
import { LIST_LENGTH } from '../transfers/ledgerline.ts';

type Transfer = Parameters<Accounts['transferMany']>[0][number];

/** Commits the payments in the order of their numbers, and throws if one fails. */
export async function payAll(accounts: Accounts, count: number, transferAt: (number: number) => Transfer): Promise<void> {
  for (let first = 0; first < count; first += LIST_LENGTH) {
    const list = Array.from({ length: Math.min(LIST_LENGTH, count - first) }, (_, at) => transferAt(first + at));
    for (const status of await accounts.transferMany(list, { receipts: false })) if (!status.ok) throw status.error;
  }
}
