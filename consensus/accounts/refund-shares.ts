// Divides a refund among the legs of a payment (docs/internals/accounts.md, "Rounding"). Each share is a function of
// the total that has been refunded, so rounding errors do not add up over several refunds.

import type { ByteString } from '../vocabulary/accounts.ts';
import { clamp } from './movement-checks.ts';

export interface SharedLeg {
  /** Account numbers. A leg that moved nothing credits no account, so that it does not change who the payers are. */
  readonly from: number;
  readonly to: number | undefined;
  readonly asset: ByteString;
  readonly amount: bigint;
}

/** Money that later legs can pass on, and the part of it that is refunded. */
interface Pool {
  size: bigint;
  refund: bigint;
}

/** Shares are defined only if money flows forward: no account is credited after it was debited. */
export function flowsForward(legs: readonly Omit<SharedLeg, 'asset'>[]): boolean {
  const debited = new Set<number | undefined>();
  return legs.every(({ from, to, amount }) => amount === 0n || !debited.add(from).has(to));
}

/** The sum of `amounts` over the legs of the payers: the accounts that are only debited, in the first leg's asset. */
export function payersTotal(legs: readonly SharedLeg[], amounts: readonly bigint[]): bigint {
  return fundsByAsset(legs, amounts).get(legs[0]?.asset ?? '') ?? 0n;
}

/** The sums of `amounts` over the legs of the accounts that are only debited. */
function fundsByAsset(legs: readonly SharedLeg[], amounts: readonly bigint[]): Map<ByteString, bigint> {
  const credited = new Set(legs.map(({ to }) => to));
  const funds = new Map<ByteString, bigint>();
  for (const [at, { from, asset }] of legs.entries())
    if (!credited.has(from)) funds.set(asset, (funds.get(asset) ?? 0n) + (amounts[at] ?? 0n));
  return funds;
}

/** What each leg has returned once the payers have got `refunded` back, which is from 1 to what they paid. */
export function cumulativeShares(legs: readonly SharedLeg[], refunded: bigint): bigint[] {
  const amounts = legs.map(({ amount }) => amount);
  const paid = payersTotal(legs, amounts);
  // By account number. The accounts that are only debited share the pool of their asset.
  const pools = new Map<SharedLeg['to'] | ByteString, Pool>(legs.map(({ to }) => [to, { size: 0n, refund: 0n }]));
  for (const [asset, size] of fundsByAsset(legs, amounts)) pools.set(asset, { size, refund: (size * refunded) / paid });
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

/** Such an account pays with its own money, but does not count as a payer. A leg of zero credits nothing. */
export function hasToppedUpPayer<Id>(legs: readonly { readonly from: Id; readonly to: Id; readonly amount: bigint }[]): boolean {
  const unspent = new Map<Id, bigint>();
  for (const { to, amount } of legs) if (amount > 0n) unspent.set(to, (unspent.get(to) ?? 0n) + amount);
  for (const { from, amount } of legs) {
    const left = unspent.get(from);
    if (left === undefined) continue;
    if (amount > left) return true;
    unspent.set(from, left - amount);
  }
  return false;
}
