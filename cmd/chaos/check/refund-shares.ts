// Checks how a refund of an `amount` was divided among the legs of its original. It tests the guarantees of
// docs/refunds.md, and does not repeat the node's rounding.
import type { Leg } from './log-lines.ts';

/** Each list has one entry for each of `legs`. */
export interface Refundable {
  readonly legs: readonly Leg[];
  readonly assets: readonly (string | undefined)[];
  /** What each leg can still return. */
  left: readonly bigint[];
  /** What was left when the present series of proportional refunds began. */
  base: readonly bigint[];
  /** False after a refund whose request is not recorded, because it may or may not have begun a new series. */
  isBaseExact: boolean;
}

/** The sum of `amounts` over the legs that debit a payer: an account that is only debited, in the first leg's asset. */
export function payersTotal({ legs, assets }: Refundable, amounts: readonly bigint[]): bigint {
  const credited = new Set(legs.filter(({ amount }) => BigInt(amount) > 0n).map(({ to }) => to));
  return legs.reduce((sum, { from }, at) => (credited.has(from) || assets[at] !== assets[0] ? sum : sum + (amounts[at] ?? 0n)), 0n);
}

/** Call it after a refund of an `amount` has been deducted from `left`. */
export function sharesProblem(original: Refundable): string | undefined {
  const { legs, base, left } = original;
  const [paid, unrefunded] = [payersTotal(original, base), payersTotal(original, left)];
  if (unrefunded === 0n) return left.some((amount) => amount > 0n) ? 'repays the payers in full, but leaves a remainder' : undefined;
  const limit = toleranceOf(original) * paid;
  for (const [at, amount] of base.entries()) {
    const error = (left[at] ?? 0n) * paid - amount * unrefunded;
    if (error > limit || -error > limit) return `leaves ${left[at]} of leg ${at}, whose proportion is ${(amount * unrefunded) / paid}`;
  }
  const netOf = (id: string, amounts: readonly bigint[]): bigint =>
    legs.reduce((sum, { from, to }, at) => sum + (to === id ? 1n : from === id ? -1n : 0n) * (amounts[at] ?? 0n), 0n);
  const intermediary = legs.find(({ to }) => netOf(to, base) === 0n && netOf(to, left) !== 0n)?.to;
  return intermediary && `changes the balance of ${intermediary}, which only passed money on`;
}

/** An upper bound on what each leg returns in a refund of `amount`. */
export function largestShares(original: Refundable, amount: bigint): readonly bigint[] {
  const { base, left } = original;
  const [paid, unrefunded] = [payersTotal(original, base), payersTotal(original, left) - amount];
  if (unrefunded <= 0n) return left;
  return left.map((before, at) => {
    const after = ((base[at] ?? 0n) * unrefunded) / paid - toleranceOf(original);
    return after > 0n ? before - after : before;
  });
}

/** One unit for each leg. An inexact base can itself be off by as much. */
function toleranceOf({ legs, isBaseExact }: Refundable): bigint {
  return BigInt(legs.length) * (isBaseExact ? 1n : 2n);
}
