// Builds the receipt of a committed transaction, with the effects of its account operations if it has any.

import { withJsonAmounts } from '../../protocol/account-json.ts';
import { decodeAccountOutcome } from '../../protocol/account-outcome.ts';
import type { WireAccountOperation } from '../../protocol/messages-accounts.ts';
import type { AccountEffects } from '../../protocol/types/account-effects.ts';
import { WireError } from '../../protocol/wire.ts';
import type { SubmitReceipt } from '../api/api.ts';

/** The effects in the outcome of a committed transaction, or `undefined` if it is malformed or a decline. */
export function maybeEffects(outcome: Uint8Array, operations: readonly WireAccountOperation[] | undefined): AccountEffects | undefined {
  try {
    const decoded = decodeAccountOutcome(outcome, operations);
    return 'declined' in decoded ? undefined : decoded;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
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
