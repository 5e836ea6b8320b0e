// Divides a refund among the legs of a payment (docs/internals/refunds.md, "Rounding"). Each share is a function of the
// total that has been refunded, so rounding errors do not add up over several refunds.

import type { ByteString } from '../vocabulary/accounts.ts';
import { clamp } from './movement-checks.ts';

export interface SharedLeg {
  /** Account numbers. */
  readonly from: number;
  readonly to: number;
  readonly asset: ByteString;
  readonly amount: bigint;
}

/** Money that later legs can pass on, and the part of it that is refunded. */
interface Pool {
  size: bigint;
  refund: bigint;
}

/** Shares are defined only if money flows forward: no account is credited after it was debited. */
export function flowsForward(legs: readonly Pick<SharedLeg, 'from' | 'to'>[]): boolean {
  const debited = new Set<number>();
  return legs.every(({ from, to }) => !debited.add(from).has(to));
}

/** The sum of `amounts` over the legs of the payers: the accounts that are only debited, in the first leg's asset. */
export function payersTotal(legs: readonly SharedLeg[], amounts: readonly bigint[], asset = legs[0]?.asset): bigint {
  const credited = new Set(legs.map(({ to }) => to));
  return legs.reduce((sum, leg, at) => (leg.asset === asset && !credited.has(leg.from) ? sum + (amounts[at] ?? 0n) : sum), 0n);
}

/** What each leg has returned once the payers have got `refunded` back, which is from 1 to what they paid. */
export function cumulativeShares(legs: readonly SharedLeg[], refunded: bigint): bigint[] {
  const amounts = legs.map(({ amount }) => amount);
  const paid = payersTotal(legs, amounts);
  // By account number. The accounts that are only debited share the pool of their asset.
  const pools = new Map<number | ByteString, Pool>(legs.map(({ to }) => [to, { size: 0n, refund: 0n }]));
  for (const asset of new Set(legs.map((leg) => leg.asset))) {
    const size = payersTotal(legs, amounts, asset);
    pools.set(asset, { size, refund: (size * refunded) / paid });
  }
  return legs.map(({ from, to, asset, amount }) => {
    const source = (pools.get(from) ?? pools.get(asset)) as Pool;
    const target = pools.get(to) as Pool;
    const passedOn = clamp(source.size, amount);
    const fromPool = passedOn === 0n ? 0n : (source.refund * passedOn) / source.size;
    const share = fromPool + ((amount - passedOn) * refunded) / paid;
    source.size -= passedOn;
    source.refund -= fromPool;
    target.size += amount;
    target.refund += share;
    return share;
  });
}
