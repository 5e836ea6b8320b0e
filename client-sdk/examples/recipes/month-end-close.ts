// The code of docs/recipes/month-end-close.md: posts settlement files by value date, and closes a month.
import { isDeepStrictEqual } from 'node:util';
import { type Accounts, type AccountTree, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat } from './repeated-step.ts';

/** `amount` is negative for a chargeback. */
type Line = { readonly id: string; readonly merchant: string; readonly amount: bigint; readonly settledAt: Date };

/** Call this for every line of a settlement file. If it rejects, call it again. */
export async function postLine(accounts: Accounts, file: string, { id, merchant, amount, settledAt }: Line) {
  const tags = { file, settled: settledAt.toISOString().slice(0, 10) };
  let account = `merchants:${merchant}`;
  let effectiveAt: Date | undefined = settledAt;
  const earlier: string[] = [];
  let isAfterVoid = false;
  // A decline is permanent under its key, so every call makes the same attempts, and at most one of them posts.
  for (let attempt = 0; ; attempt++) {
    const leg = amount < 0n ? { from: account, to: 'bank', amount: -amount } : { from: 'bank', to: account, amount };
    const key = `settle${attempt}:${id}`;
    try {
      const step = { key, replaces: earlier.slice(-256), ...leg, effectiveAt, tags, force: true };
      await accounts.transfer(step).catch(ignoreRepeat);
      return { account, isLate: effectiveAt === undefined };
    } catch (error) {
      if (!LedgerlineError.is(error)) throw error;
      earlier.push(key);
      // A restore can turn a decline into a void. That has no reason, so the later attempts can have other content.
      if (error.code === 'VOID') isAfterVoid = true;
      else if (error.code === 'KEY_REUSED' && isAfterVoid) {
        if (error.declined === undefined) return earlierResult(accounts, key, settledAt);
      } else if (error.code !== 'DECLINED') throw error;
      else if (error.reason === 'PERIOD_CLOSED') effectiveAt = undefined;
      else if (account !== 'suspense') account = 'suspense';
      else if (!error.duplicate) throw error;
    }
  }
}

async function earlierResult(accounts: Accounts, key: string, settledAt: Date) {
  const posted = await accounts.transaction(key);
  const leg = posted?.legs[0];
  if (leg === undefined) throw new Error(`${key} is not a settlement`);
  return { account: leg.from === 'bank' ? leg.to : leg.from, isLate: posted?.effectiveAt !== settledAt.getTime() };
}

/** The totals of `bank`, `merchants:` and `suspense`. `end` is the first instant of the next month. */
export async function balanceSheet(accounts: Accounts, end: Date): Promise<AccountTree> {
  const options = { effectiveBefore: end, limit: 1_000 };
  const sheet = await accounts.tree(options);
  const children = [...sheet.children];
  for (let page = sheet; page.children.length === options.limit; children.push(...page.children))
    page = await accounts.tree({ ...options, asOf: sheet.offset, after: children.at(-1)?.name });
  return { ...sheet, children };
}

/** Every posting raises the debits or the credits of its row, whereas a new account changes neither. */
function totalsOf({ children }: AccountTree) {
  const rows = children.flatMap(({ name, assets }) =>
    Object.entries(assets).map(([asset, { debits, credits }]) => ({ name, asset, debits, credits })),
  );
  return rows.filter(({ debits, credits }) => debits + credits > 0n);
}

/** Closes the month, unless it has changed since the `reviewed` draft. Returns the final balance sheet. */
export async function closeMonth(accounts: Accounts, end: Date, reviewed: AccountTree) {
  const current = await balanceSheet(accounts, end);
  if (current.final) return current;
  if (!isDeepStrictEqual(totalsOf(current), totalsOf(reviewed))) throw new Error('the month changed after its review');
  await accounts.closePeriod({ key: `close:${end.toISOString()}`, before: end });
  return balanceSheet(accounts, end);
}
