// The code of docs/recipes/month-end-close.md: posts settlement files by value date, and closes a month.
import { isDeepStrictEqual } from 'node:util';
import { type Accounts, LedgerlineError } from '@ledgerline/client';

/** `amount` is negative for a chargeback. */
type Line = { readonly id: string; readonly merchant: string; readonly amount: bigint; readonly settledAt: Date };

/** Call this for every line of a settlement file. If it rejects, call it again. */
export async function postLine(accounts: Accounts, file: string, { id, merchant, amount, settledAt }: Line) {
  const tags = { file, settled: settledAt.toISOString().slice(0, 10) };
  let account = `merchants:${merchant}`;
  let effectiveAt: Date | undefined = settledAt;
  // A decline is permanent under its key, so every call makes the same attempts, and at most one of them posts.
  for (let attempt = 0; ; attempt++) {
    const leg = amount < 0n ? { from: account, to: 'bank', amount: -amount } : { from: 'bank', to: account, amount };
    try {
      await accounts.transfer({ key: `settle${attempt}:${id}`, ...leg, effectiveAt, tags, force: true });
      return { account, isLate: effectiveAt === undefined };
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'DECLINED') throw error;
      if (error.reason === 'PERIOD_CLOSED') effectiveAt = undefined;
      else if (account !== 'suspense') account = 'suspense';
      else if (!error.duplicate) throw error;
    }
  }
}

/** The totals of `bank`, `merchants:` and `suspense`. `end` is the first instant of the next month. */
export function balanceSheet(accounts: Accounts, end: Date) {
  return accounts.tree({ effectiveBefore: end });
}

/** Closes the month, unless it has changed since the draft at `reviewedOffset`. Returns the final balance sheet. */
export async function closeMonth(accounts: Accounts, end: Date, reviewedOffset: number) {
  const current = await balanceSheet(accounts, end);
  if (current.final) return current;
  const reviewed = await accounts.tree({ effectiveBefore: end, asOf: reviewedOffset });
  const totalsOf = (sheet: typeof current) => sheet.children.map(({ name, assets }) => ({ name, assets }));
  if (!isDeepStrictEqual(totalsOf(current), totalsOf(reviewed))) throw new Error('the month changed after its review');
  await accounts.closePeriod({ key: `close:${end.toISOString()}`, before: end });
  return balanceSheet(accounts, end);
}
