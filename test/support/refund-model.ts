// Refunds in the naive model: which transactions can be refunded, how an amount is divided, and what reads report.
// It is written from the public API, without the code of consensus/accounts. account-rules.ts posts the legs.
import type { Books, Leg, Operation, OperationOf, RefundLinks, Reversals, Version } from './account-books.ts';

/** `to` is empty if the leg of the original moved nothing. */
export type AssetLeg = Leg & { readonly asset: string };

export function sumOf(amounts: readonly bigint[]): bigint {
  return amounts.reduce((sum, amount) => sum + amount, 0n);
}

export function amountsOf(legs: readonly Leg[]): bigint[] {
  return legs.map(({ amount }) => amount);
}

export function reversalsOf({ reversals }: Pick<Books, 'reversals'>, { key, legs }: Version): Reversals {
  return reversals.get(key) ?? { left: amountsOf(legs), base: amountsOf(legs), reversedBy: undefined, steps: [] };
}

export function containsReversal({ operations }: Version): boolean {
  return operations.some(({ kind }) => kind === 'reverse');
}

/** Otherwise the operation is declined with `UNKNOWN_TRANSFER`. */
export function isTarget({ reinstate }: OperationOf<'reverse'>, { legs, refunds, reinstates }: Version): boolean {
  if (reinstates !== undefined) return false;
  if (reinstate) return refunds.length > 0;
  return refunds.every(({ isWhole, isFirst }) => isWhole && isFirst) && legs.length > refunds.flatMap(({ amounts }) => amounts).length;
}

/** Whether the operation is `INVALID` because of the legs of its original. */
export function isInvalidRefund(operation: Operation, originalOf: (key: string) => Version | undefined): boolean {
  if (operation.kind !== 'reverse' || operation.reinstate) return false;
  const original = originalOf(operation.of);
  if (original === undefined || !isTarget(operation, original)) return false;
  const { legs } = original;
  if (containsReversal(original)) return true;
  if (operation.amount === undefined) return operation.amounts !== undefined && operation.amounts.length !== legs.length;
  const moved = legs.filter(({ amount }) => amount > 0n);
  const total = (side: 'from' | 'to', id: string): bigint => sumOf(amountsOf(moved.filter((leg) => leg[side] === id)));
  return moved.some(({ to }, at) => moved.slice(0, at).some(({ from }) => from === to) || total('from', to) > total('to', to));
}

/** The sum of those `amounts` that belong to the legs of payers. */
export function payersPart(legs: readonly AssetLeg[], amounts: readonly bigint[]): bigint {
  const isPayer = ({ from, asset }: AssetLeg): boolean => asset === legs[0]?.asset && legs.every(({ to }) => to !== from);
  return sumOf(legs.map((leg, at) => (isPayer(leg) ? (amounts[at] as bigint) : 0n)));
}

/** What each leg has returned when the payers have got `total` back. Each pool is recomputed from the earlier legs. */
export function sharesOf(legs: readonly AssetLeg[], total: bigint): bigint[] {
  const paid = payersPart(legs, amountsOf(legs));
  const credited = new Set(legs.map(({ to }) => to));
  const proportionOf = (amount: bigint): bigint => (amount * total) / paid;
  const done: (AssetLeg & Record<'share' | 'covered' | 'taken', bigint>)[] = [];
  for (const leg of legs) {
    // Accounts that are only debited share the pool of their asset.
    const drawsAlike = (other: AssetLeg): boolean =>
      other.from === leg.from || (other.asset === leg.asset && !credited.has(other.from) && !credited.has(leg.from));
    const [credits, debits] = [done.filter(({ to }) => to === leg.from), done.filter(drawsAlike)];
    const funded = sumOf(amountsOf(credits.length > 0 ? credits : legs.filter(drawsAlike)));
    const owed = credits.length > 0 ? sumOf(credits.map(({ share }) => share)) : proportionOf(funded);
    const size = funded - sumOf(debits.map(({ covered }) => covered));
    const refund = owed - sumOf(debits.map(({ taken }) => taken));
    const [covered, taken] = leg.amount >= size ? [size, refund] : [leg.amount, (refund * leg.amount) / size];
    done.push({ ...leg, covered, taken, share: taken + proportionOf(leg.amount - covered) });
  }
  return done.map(({ share }) => share);
}

/** Copies the links that are not empty. */
export function refundLinksOf<From, To = From>(
  { partlyReverses = [], reinstates = [] }: RefundLinks<From>,
  convert = (reference: From) => reference as unknown as To,
): RefundLinks<To> {
  return {
    ...(partlyReverses.length > 0 && { partlyReverses: partlyReverses.map(convert) }),
    ...(reinstates.length > 0 && { reinstates: reinstates.map(convert) }),
  };
}

/** The fields of a read that later refunds change. */
export function refundStatusOf(books: Books, version: Version) {
  const { left, reversedBy, steps } = reversalsOf(books, version);
  const isListed = steps.length > 1 || steps.some(({ isWhole }) => !isWhole);
  return {
    reversible: version.reinstates === undefined ? left : left.map(() => 0n),
    ...(reversedBy && { reversedBy }),
    ...(isListed && { reversalOffsets: [...new Set(steps.map(({ offset }) => offset))] }),
  };
}
