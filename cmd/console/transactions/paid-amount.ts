// The one amount that a list or a verdict shows for a transaction with several legs or holds.

export interface Movement {
  readonly from: string;
  readonly to: string;
  readonly amount: string;
}

export interface Paid extends Movement {
  readonly asset: string | undefined;
  /** The asset of some movements is unknown, so they are not counted. */
  readonly isPartial: boolean;
}

type Group = [Movement, ...Movement[]];

/** Groups the movements that shared accounts connect, and that therefore have one asset. */
export function connectedGroups(movements: readonly Movement[]): Group[] {
  const sets = new Map<string, string[]>();
  for (const { from, to } of movements) {
    const [debited, credited] = [sets.get(from) ?? [from], sets.get(to) ?? [to]];
    if (debited === credited) continue;
    const [larger, smaller] = debited.length < credited.length ? [credited, debited] : [debited, credited];
    larger.push(...smaller);
    for (const id of [from, to, ...smaller]) sets.set(id, larger);
  }
  const groups = new Map<unknown, Group>();
  for (const movement of movements) {
    const group = groups.get(sets.get(movement.from));
    if (group === undefined) groups.set(sets.get(movement.from), [movement]);
    else group.push(movement);
  }
  return [...groups.values()];
}

/**
 * What the payers paid together in the asset of the first movement, with the accounts of the largest movement. Money
 * that an account passes on, such as a fee or a top-up, counts once. Money that returns to a payer does not reduce the
 * amount below the largest movement.
 */
export function paidAmount(movements: readonly Movement[], assetOf: (id: string) => string | undefined): Paid | undefined {
  const groups = connectedGroups(movements);
  if (groups.length === 0) return undefined;
  const assets = groups.map(([{ from }]) => assetOf(from));
  const counted = groups.filter((_, at) => at === 0 || (assets[0] !== undefined && assets[at] === assets[0])).flat();
  const outflows = new Map<string, bigint>();
  for (const { from, to, amount } of counted) {
    outflows.set(from, (outflows.get(from) ?? 0n) + BigInt(amount));
    outflows.set(to, (outflows.get(to) ?? 0n) - BigInt(amount));
  }
  const total = [...outflows.values()].reduce((sum, outflow) => (outflow > 0n ? sum + outflow : sum), 0n);
  const { from, to, amount } = counted.reduce((largest, other) => (BigInt(other.amount) > BigInt(largest.amount) ? other : largest));
  return {
    from,
    to,
    amount: total > BigInt(amount) ? String(total) : amount,
    asset: assets[0],
    isPartial: groups.length > 1 && assets.includes(undefined),
  };
}
