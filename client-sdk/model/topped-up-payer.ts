// Recognizes the originals whose refund by `amount` returns more than that amount. The leader and the SDK share the
// rule (docs/internals/refunds.md, "Strict refunds").

/** The `detail` of the refusal. Clients select their hint by it. */
export const TOPPED_UP_PAYER =
  'an account of the original was credited and paid out more than it received, so a refund by `amount` returns more than that amount';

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
