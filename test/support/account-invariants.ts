// Invariants that must hold after every account transaction, independently of the rules. They catch bugs that the model
// and the implementation share.
import {
  type Account,
  availableOf,
  type Books,
  balanceOf,
  COUNTER_MAX,
  type Leg,
  type Operation,
  totalsOf,
  type Version,
} from './account-books.ts';
import { PERIODS } from './budget-model.ts';

const NO_COUNTERS = { debits: 0n, credits: 0n, heldDebits: 0n, heldCredits: 0n };

/** Describes the first invariant that the step from `before` to `after` breaks. */
export function brokenInvariant(before: Books, after: Books, operations: readonly Operation[]): string | undefined {
  for (const [asset, { balance }] of Object.entries(totalsOf(after))) if (balance !== 0n) return `${asset} is out of balance by ${balance}`;
  const open = [...after.holds.values()].filter(({ state }) => state === 'open');
  if (open.some(({ amount }) => amount < 0n)) return 'a hold is negative';
  const [heldFrom, heldTo] = [sumsBy('from', open), sumsBy('to', open)];
  for (const account of after.accounts.values()) {
    const { id, debits, credits, heldDebits, heldCredits } = account;
    if (heldDebits !== (heldFrom.get(id) ?? 0n) || heldCredits !== (heldTo.get(id) ?? 0n))
      return `the held amounts of ${id} are not those of its open holds`;
    const earlier = before.accounts.get(id) ?? { ...account, ...NO_COUNTERS };
    if (earlier === account) continue;
    if (debits + heldDebits > COUNTER_MAX || credits + heldCredits > COUNTER_MAX) return `a counter of ${id} overflows`;
    if (debits < earlier.debits || credits < earlier.credits) return `a posted counter of ${id} decreases`;
    const broken = brokenLimit(earlier, account, { operations, books: after });
    if (broken !== undefined) return broken;
  }
  return undefined;
}

/** Like `brokenInvariant`, for the invariants of budgets in docs/internals/accounts.md. */
export function brokenBudget(before: Books, { operations, books, outcome }: Version, { isPaused = false } = {}): string | undefined {
  if (books.budgets === before.budgets) return undefined;
  if ('declined' in outcome) return 'a decline changes a count';
  const isForced = operations.some((operation) => operation.kind === 'capture' && operation.excess === 'forced');
  for (const [id, { budget, counts }] of books.budgets) {
    const isUpdated = operations.some((operation) => operation.kind === 'update' && operation.id === id && operation.budget !== undefined);
    for (const period of PERIODS) {
      const [earlier, count] = [before.budgets.get(id)?.counts[period], counts[period]];
      if (count === undefined) continue;
      if (count.used < 0n) return `the ${period} of ${id} is negative`;
      if (isUpdated) continue;
      if (earlier !== undefined && count.first < earlier.first) return `the ${period} of ${id} goes back`;
      const hasGrown = count.used > (earlier?.first === count.first ? earlier.used : 0n);
      if (hasGrown && count.used > (budget?.[period] ?? 0n) && !isForced && !isPaused) return `${id} exceeds its ${period}`;
    }
  }
  return undefined;
}

/**
 * Unless a transaction sets a limit, it takes the account further beyond it by at most the amounts that it forces. The
 * limits count open holds, so neither a release nor the capture of a held amount needs an exception.
 */
function brokenLimit(earlier: Account, account: Account, { operations, books }: { operations: readonly Operation[]; books: Books }) {
  const { id } = account;
  if (operations.some((operation) => operation.kind === 'reverse' && operation.force === true)) return undefined;
  const sets = (limit: 'min' | 'max') =>
    operations.some((operation) => operation.kind === 'update' && operation.id === id && operation[limit] !== undefined);
  const forced = operations.flatMap((operation) => forcedLegsOf(operation, books));
  if (!sets('min') && belowMin(account) > belowMin(earlier) + (sumsBy('from', forced).get(id) ?? 0n)) return `${id} falls below its min`;
  if (!sets('max') && aboveMax(account) > aboveMax(earlier) + (sumsBy('to', forced).get(id) ?? 0n)) return `${id} rises above its max`;
  return undefined;
}

function forcedLegsOf(operation: Operation, { holds }: Books): Leg[] {
  if (operation.kind === 'leg') return operation.force === true ? [operation] : [];
  if (operation.kind !== 'capture' || operation.excess !== 'forced') return [];
  const hold = holds.get(operation.hold);
  return hold === undefined ? [] : [{ ...hold, amount: operation.amount ?? 0n }];
}

function belowMin(account: Account): bigint {
  return account.min !== null && availableOf(account) < account.min ? account.min - availableOf(account) : 0n;
}

/** Assumes that all holds to the account are captured. */
function aboveMax(account: Account): bigint {
  const highest = balanceOf(account) + account.heldCredits;
  return account.max !== null && highest > account.max ? highest - account.max : 0n;
}

function sumsBy(side: 'from' | 'to', legs: readonly Leg[]): Map<string, bigint> {
  const sums = new Map<string, bigint>();
  for (const leg of legs) sums.set(leg[side], (sums.get(leg[side]) ?? 0n) + leg.amount);
  return sums;
}
