// Whether an amount may move, or be reserved, between two accounts: their assets, statuses and limits.
import { AMOUNT_MAX, type Decline } from '../vocabulary/accounts.ts';
import { assert } from '../vocabulary/assert.ts';
import type { AccountState } from './draft.ts';
import type { Grant } from './grant.ts';
import { declined } from './rule-context.ts';

/** What the checks read of an account. */
export type MovedAccount = Pick<AccountState, 'id' | 'debits' | 'credits' | 'heldDebits' | 'heldCredits'> & {
  readonly settings: Pick<AccountState['settings'], 'asset' | 'status' | 'min' | 'max'>;
};

/** The checks of a leg or a new hold, in the documented order. With a `grant`, `force` may not skip the `max`. */
export function checkMovement(
  from: MovedAccount,
  to: MovedAccount,
  amount: bigint,
  { force, grant }: { readonly force?: boolean | undefined; readonly grant?: Grant | undefined } = {},
): Decline | undefined {
  assert(from !== to, 'a leg has two different accounts');
  if (from.settings.asset !== to.settings.asset) return declined('ASSET_MISMATCH', from.id);
  const closed = checkNotClosed(from, to);
  if (closed !== undefined) return closed;
  if (from.settings.status === 'frozen' && !force) return declined('ACCOUNT_FROZEN', from.id);
  if (from.debits + from.heldDebits + amount > AMOUNT_MAX) return declined('OVERFLOW', from.id);
  if (to.credits + to.heldCredits + amount > AMOUNT_MAX) return declined('OVERFLOW', to.id);
  if (force && (grant === undefined || grant.allows('force', to.id))) return undefined;
  if (!force && amount > spendable(from, amount)) return declined('INSUFFICIENT_FUNDS', from.id);
  if (amount > receivable(to, amount)) return declined('LIMIT_EXCEEDED', to.id);
  return undefined;
}

export function checkNotClosed(from: MovedAccount, to: MovedAccount): Decline | undefined {
  if (from.settings.status === 'closed') return declined('ACCOUNT_CLOSED', from.id);
  return to.settings.status === 'closed' ? declined('ACCOUNT_CLOSED', to.id) : undefined;
}

export function largestAllowed(from: MovedAccount, to: MovedAccount, amount: bigint): bigint {
  return receivable(to, spendable(from, amount));
}

/** How much of `amount` the lower limit and `keep` allow. Held debits count, and held credits do not. */
export function spendable({ settings, credits, debits, heldDebits }: MovedAccount, amount: bigint, keep?: bigint): bigint {
  const min = keep !== undefined && (settings.min === null || keep > settings.min) ? keep : settings.min;
  return min === null ? amount : clamp(credits - debits - heldDebits - min, amount);
}

/** How much of `amount` the upper limit allows. Held credits count, and held debits do not. */
export function receivable({ settings: { max }, credits, debits, heldCredits }: MovedAccount, amount: bigint): bigint {
  return max === null ? amount : clamp(max - (credits - debits) - heldCredits, amount);
}

/** `amount`, but at most `headroom`, and never below zero. */
export function clamp(headroom: bigint, amount: bigint): bigint {
  if (headroom >= amount) return amount;
  return headroom > 0n ? headroom : 0n;
}
