// Finds the legs that a row refunds, if it names only its originals. Unlike an exported refund (refund-plan.ts), it may
// list its legs in any order. The operations move exactly the row's amount between each pair of accounts.
import { type Original, type Reversal, refundedOffsets } from './refund-plan.ts';
import { type Leg, legsText } from './transfer-rows.ts';

/** A leg of an original, and what it can still return. */
interface Source {
  readonly original: Original;
  readonly position: number;
  left: bigint;
}

/** A leg of the row, or the part of it that one source returns. */
interface Part extends Leg {
  readonly source: Source;
}

/** The legs that a whole reversal posts. */
export function mirrored(legs: readonly Leg[]): Leg[] {
  return legs.toReversed().map(({ from, to, amount }) => ({ from: to, to: from, amount }));
}

export function isMirror(legs: readonly Leg[], original: Original): boolean {
  return legsText(mirrored(original.legs)) === legsText(legs);
}

/** Whether both lists move the same amount between each pair of accounts. */
export function movesSame(legs: readonly Leg[], others: readonly Leg[]): boolean {
  return totalsOf([...legs, ...others.map((leg) => ({ ...leg, amount: -leg.amount }))]).size === 0;
}

/** If so, the result of `matchRefund` depends on the earlier refunds. */
export function hasParallelLegs(originals: readonly Original[]): boolean {
  return [...sourcesOf(originals).values()].some(({ length }) => length > 1);
}

/** `undefined` if the legs do not match. The amounts may exceed what is left. */
export function matchRefund(legs: readonly Leg[], originals: readonly Original[]): Reversal[] | undefined {
  if (originals.some(({ reinstates = [] }) => reinstates.length > 0)) return undefined;
  const refund = originals.find((original) => refundedOffsets(original).length > 0);
  if (refund !== undefined)
    return originals.length === 1 && movesSame(legs, mirrored(refund.legs)) ? [{ original: refund, reinstate: true }] : undefined;
  const parts = partsOf(legs, originals);
  if (parts === undefined || parts.length === 0) return undefined;
  // A refund posts its last leg first. If an account would then pay before it receives, the row keeps its own order.
  const sorted = parts.toSorted(
    ({ source: left }, { source: right }) =>
      originals.indexOf(left.original) - originals.indexOf(right.original) || right.position - left.position,
  );
  return refundsOf(paysBeforeReceiving(sorted) ? parts : sorted);
}

function partsOf(legs: readonly Leg[], originals: readonly Original[]): Part[] | undefined {
  const sources = sourcesOf(originals);
  for (const [pair, total] of totalsOf(legs)) {
    const candidates = sources.get(pair);
    if (candidates === undefined) return undefined;
    // The row does not show how a part is divided among several payments between the same accounts.
    const isShared = new Set(candidates.map(({ original }) => original)).size > 1;
    if (isShared && total < candidates.reduce((sum, { left }) => sum + left, 0n)) return undefined;
  }
  return legs.flatMap((leg) => draw(leg, sources.get(pairOf(leg)) ?? []));
}

/** Divides the leg only if no source covers it. The last source takes any excess. */
function draw(leg: Leg, candidates: readonly Source[]): Part[] {
  const covering = candidates.find(({ left }) => left === leg.amount) ?? candidates.find(({ left }) => left > leg.amount);
  const sources = covering === undefined ? candidates : [covering];
  const parts: Part[] = [];
  let rest = leg.amount;
  for (const source of sources) {
    const amount = source === sources.at(-1) || rest < source.left ? rest : source.left;
    if (amount > 0n) parts.push({ ...leg, amount, source });
    source.left -= amount;
    rest -= amount;
  }
  return parts;
}

/** Another refund begins wherever the position in the original increases. */
function refundsOf(parts: readonly Part[]): Reversal[] {
  const refunds: Required<Omit<Reversal, 'reinstate'>>[] = [];
  let previous = 0;
  for (const { source, amount } of parts) {
    const { original, position } = source;
    let refund = refunds.at(-1);
    if (refund?.original !== original || position > previous) {
      refund = { original, amounts: original.legs.map(() => 0n) };
      refunds.push(refund);
    }
    refund.amounts[position] = (refund.amounts[position] ?? 0n) + amount;
    previous = position;
  }
  return refunds;
}

function paysBeforeReceiving(legs: readonly Leg[]): boolean {
  const payers = new Set<string>();
  return legs.some(({ from, to }) => payers.add(from).has(to));
}

/** By the accounts of the leg that would refund them. */
function sourcesOf(originals: readonly Original[]): Map<string, Source[]> {
  const sources = new Map<string, Source[]>();
  for (const original of originals)
    for (const [position, { from, to, amount }] of original.legs.entries()) {
      if (amount === 0n) continue;
      const pair = pairOf({ from: to, to: from });
      const parallel = sources.get(pair) ?? [];
      parallel.push({ original, position, left: original.reversible?.[position] ?? amount });
      sources.set(pair, parallel);
    }
  return sources;
}

/** By pair of accounts, without totals of zero. */
function totalsOf(legs: readonly Leg[]): Map<string, bigint> {
  const totals = new Map<string, bigint>();
  for (const leg of legs) totals.set(pairOf(leg), (totals.get(pairOf(leg)) ?? 0n) + leg.amount);
  return new Map([...totals].filter(([, total]) => total !== 0n));
}

function pairOf({ from, to }: Omit<Leg, 'amount'>): string {
  return JSON.stringify([from, to]);
}
