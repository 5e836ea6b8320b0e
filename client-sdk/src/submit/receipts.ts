// Builds the receipt of a committed transaction, with the effects of its account operations if it has any.

import { emptyBalances, setBalance, withJsonAmounts } from '../../protocol/account-json.ts';
import { bigintOf, decodeAccountOutcome, legOf } from '../../protocol/account-outcome.ts';
import { unzigzag } from '../../protocol/account-tags.ts';
import { textOfBytes, type WireAccountOperation } from '../../protocol/messages-accounts.ts';
import type { AccountEffects, AccountLeg } from '../../protocol/types/account-effects.ts';
import { WireError } from '../../protocol/wire.ts';
import type { SubmitReceipt } from '../api/api.ts';
import type { AccountTransferStatus } from '../api/api-accounts.ts';

/** The result of a committed transfer with `receipts: false`. */
export type CommitStatus = Extract<AccountTransferStatus, { readonly ok: true }>;

export function statusOf({ offset, duplicate }: Pick<SubmitReceipt, 'offset' | 'duplicate'>): CommitStatus {
  return { ok: true, offset, duplicate };
}

/** The effects in the outcome of a committed transaction, or `undefined` if it is malformed or a decline. */
export function maybeEffects(outcome: Uint8Array): AccountEffects | undefined {
  try {
    const decoded = decodeAccountOutcome(outcome);
    return 'declined' in decoded ? undefined : decoded;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/**
 * The effects of a transaction of a run, whose group in the run's balances starts at `values[start]`. Returns
 * `undefined` if the group does not match the operations.
 */
export function maybeRunEffects(
  operations: readonly WireAccountOperation[],
  values: readonly number[],
  start: number,
): AccountEffects | undefined {
  if (!operations.every((operation) => operation.kind === 'leg')) return undefined;
  const legs = operations.map(({ from, to, amount }) => legOf({ from: textOfBytes(from), to: textOfBytes(to), amount }));
  const balances = emptyBalances();
  let unreadable: Set<string> | undefined;
  let at = start;
  for (let use = 0; use < 2 * legs.length; use++) {
    const leg = legs[use >> 1] as AccountLeg;
    const id = use % 2 === 0 ? leg.from : leg.to;
    // The two accounts of the first leg are always distinct.
    if (use > 1 && (typeof balances[id] === 'bigint' || unreadable?.has(id))) continue;
    const value = values[++at] ?? 0;
    if (value > 0) setBalance(balances, id, bigintOf(unzigzag(value - 1)));
    else unreadable = (unreadable ?? new Set<string>()).add(id);
  }
  return at - start === values[start] ? { legs, balances, holds: [], created: [] } : undefined;
}

/**
 * `effects` may be the committed transaction, or an earlier receipt.
 *
 * A receipt with effects is a spread copy of an object literal, to avoid pretenuring. All receipts of one response are
 * live at the same time. If they survive a garbage collection, V8 allocates every later object from that literal in the
 * old generation, where it retains its effects long after the caller has dropped it. V8 does not pretenure copies.
 */
export function receiptOf(fields: Omit<SubmitReceipt, keyof AccountEffects>, effects: Partial<AccountEffects> | undefined): SubmitReceipt {
  const { partition, offset, place, duplicate, durable, key } = fields;
  if (effects?.balances === undefined)
    return place === undefined ? { partition, offset, duplicate, durable, key } : { partition, offset, place, duplicate, durable, key };
  const { legs, balances, holds, created } = effects as AccountEffects;
  const receipt =
    place === undefined
      ? { partition, offset, duplicate, durable, key, legs, balances, holds, created }
      : { partition, offset, place, duplicate, durable, key, legs, balances, holds, created };
  return withJsonAmounts({ ...receipt });
}
