// Converts a received `AccountOutcome` (client.proto) to the effects and the decline of the public API.

import { DECLINE_REASONS, HOLD_STATES } from '../model/account-codes.ts';
import type { Outcome, OutcomeHold } from '../model/outcome.ts';
import { readOutcome } from '../model/outcome-reader.ts';
import { emptyBalances, setBalance } from './account-json.ts';
import { textOfBytes, type WireDecline } from './messages-accounts.ts';
import type { AccountDecline, AccountEffects, AccountHoldChange, AccountLeg } from './types/account-effects.ts';
import { WireError, WireReader } from './wire.ts';

export { safeBigint as bigintOf } from '../model/bytes.ts';
export { readDecline as decodeDecline } from '../model/outcome-reader.ts';
export { DECLINE_REASONS, HOLD_STATES };

export type DecodedOutcome = AccountEffects | { readonly declined: AccountDecline };

/** Throws WireError. */
export function receivedOutcome(bytes: Uint8Array): Outcome {
  return readOutcome(new WireReader(bytes));
}

/** Throws WireError. */
export function decodeAccountOutcome(bytes: Uint8Array): DecodedOutcome {
  return effectsOf(receivedOutcome(bytes));
}

/** Throws WireError. */
export function effectsOf({ accounts, legs, holds, decline }: Outcome): DecodedOutcome {
  if (decline !== undefined) return { declined: publicDecline(decline) };
  const balances = emptyBalances();
  const created: string[] = [];
  const ids = accounts.map((account) => {
    const id = textOfBytes(account.id);
    if (account.createdWithAsset !== '') created.push(id);
    if (account.balance !== undefined) setBalance(balances, id, account.balance);
    return id;
  });
  return {
    legs: legs.map(({ from, to, amount }) => legOf({ from: idAt(ids, from), to: idAt(ids, to), amount })),
    balances,
    holds: holds.length === 0 ? [] : holds.map((hold) => holdOf(hold, ids)),
    created,
  };
}

/** `operation` is not enumerable, because it is public only as a field of `LedgerlineError`. */
export function publicDecline({ reason, leg, account, operation }: WireDecline): AccountDecline {
  const decline = { reason, leg, account: account === '' ? undefined : textOfBytes(account) };
  return Object.defineProperty(decline, 'operation', { value: operation });
}

/**
 * Copies a leg, to avoid pretenuring: see `receiptOf` in submit/receipts.ts. It does not use a spread, because adding
 * `toJSON` to such a copy is slow on Node.js 20.
 */
export function legOf({ from, to, amount }: AccountLeg): AccountLeg {
  const leg = {} as { from: string; to: string; amount: bigint };
  leg.from = from;
  leg.to = to;
  leg.amount = amount;
  return leg;
}

function holdOf({ id, from, to, state, amount, expiresAt }: OutcomeHold, ids: readonly string[]): AccountHoldChange {
  const hold = { from: idAt(ids, from), to: idAt(ids, to), state, amount, expiresAt };
  return id === '' ? (hold as AccountHoldChange) : { id: textOfBytes(id), ...hold };
}

function idAt(ids: readonly string[], position: number): string {
  const id = ids[position];
  if (id === undefined) throw new WireError(`an outcome refers to account ${position} of ${ids.length}`);
  return id;
}
