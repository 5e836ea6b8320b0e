// Recovers the operations of an exported transaction from its legs, its links, and its originals in the ledger. The
// operations post exactly the legs of the row, in the same order.
import type { AccountTransaction } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Leg, RefundLinks } from './transfer-rows.ts';

type Offsets = readonly { readonly offset: number }[];

export interface Original extends Pick<AccountTransaction, 'status' | 'offset' | 'legs' | 'reversible'> {
  readonly key: string;
  readonly reverses: Offsets;
  readonly partlyReverses?: Offsets;
  readonly reinstates?: Offsets;
}

export interface Reversal {
  readonly original: Original;
  readonly amounts?: bigint[];
  readonly reinstate?: true;
}

export type Operation = Leg | Reversal;

/** A reversal that posts the legs of the row from `start` up to, but not including, `end`. */
interface Span extends Reversal {
  readonly start: number;
  end: number;
}

interface Row {
  readonly legs: readonly Leg[];
  readonly links: RefundLinks;
  /** By id. The legs that belong to any other original stay plain. */
  readonly originals: ReadonlyMap<string, Original>;
}

/** `undefined` if the legs do not match the originals. */
export function planRefund(row: Row): Operation[] | undefined {
  const [partial, whole] = [partialSpans(row), wholeSpans(row)];
  if (partial === undefined || whole === undefined) return undefined;
  const spans = new Map([...partial, ...whole].map((span) => [span.start, span]));
  const operations: Operation[] = [];
  for (let at = 0; at < row.legs.length; at = spans.get(at)?.end ?? at + 1)
    operations.push(spans.get(at) ?? defined(row.legs[at], 'a leg'));
  return operations;
}

/** The offsets of the transactions that this one has refunded. */
export function refundedOffsets({ reverses, partlyReverses = [] }: Original): number[] {
  return [...reverses, ...partlyReverses].map(({ offset }) => offset);
}

/** A refund posts its last leg first, so another one begins wherever the position in the original does not decrease. */
function partialSpans({ legs, links, originals }: Row): Span[] | undefined {
  const spans: (Span & { readonly amounts: bigint[] })[] = [];
  // An original in both lists had several refunds, which must not merge into a whole reversal.
  const unsplit = new Set(links.partlyReverses.filter((id) => links.reverses.includes(id)));
  let previous = 0;
  for (const [at, leg] of legs.entries()) {
    const refunded = links.refundedLegs[at];
    const original = refunded && originals.get(refunded.id);
    if (refunded === undefined || original === undefined) continue;
    const position = positionIn(original, leg, refunded.leg);
    if (position === undefined) return undefined;
    let span = spans.at(-1);
    const isFinal = unsplit.has(refunded.id) && links.refundedLegs.findLastIndex((other) => other?.id === refunded.id) === at;
    const needsSplit = isFinal && spans.filter((other) => other.original === original).length === 1;
    if (span?.original !== original || span.end !== at || position >= previous || needsSplit) {
      span = { original, start: at, end: at, amounts: original.legs.map(() => 0n) };
      spans.push(span);
    }
    span.amounts[position] = leg.amount;
    span.end++;
    previous = position;
  }
  return spans;
}

/** `exported` does not count legs of zero. It decides only among the legs that have the right accounts. */
function positionIn({ legs }: Original, refund: Leg, exported: number): number | undefined {
  const moving = [...legs.entries()].filter(([, { amount }]) => amount > 0n);
  const matching = moving.filter(([, leg]) => isOpposite(leg, refund));
  return matching.find((entry) => matching.length === 1 || entry === moving[exported])?.[0];
}

/**
 * The log does not mark the legs of whole reversals and reinstatements, and orders each kind only among itself. For
 * each pair of prefixes of the two lists, this keeps the placement that ends first.
 */
function wholeSpans(row: Row): readonly Span[] | undefined {
  const { links, originals } = row;
  const partial = new Set(links.refundedLegs.map((leg) => leg?.id));
  const reversed = links.reverses.flatMap((id) => (partial.has(id) ? [] : (originals.get(id) ?? [])));
  const reinstated = links.reinstates.flatMap((id) => originals.get(id) ?? []);
  // A refund that was imported as a plain transfer is undone by reversing it.
  const undoing = reinstated.map(
    (original): Reversal => (refundedOffsets(original).length > 0 ? { original, reinstate: true } : { original }),
  );
  /** By the number of placed reinstatements. */
  const best: (readonly Span[] | undefined)[] = [[]];
  for (const reversal of undoing) best.push(extended(best.at(-1), reversal, row));
  for (const original of reversed) {
    // It is whole again only after the reinstatements of its refunds. `amounts` makes the leader check that.
    const awaited = reinstated.findLastIndex((refund) => refundedOffsets(refund).includes(original.offset)) + 1;
    const isChecked = awaited > 0 && refundedOffsets(original).length === 0;
    const reversal = isChecked ? { original, amounts: original.legs.map(({ amount }) => amount) } : { original };
    for (const count of best.keys()) {
      const choices = [
        count < awaited ? undefined : extended(best[count], reversal, row),
        extended(best[count - 1], undoing[count - 1], row),
      ];
      best[count] = choices.filter((spans) => spans !== undefined).sort((left, right) => endOf(left) - endOf(right))[0];
    }
  }
  return best.at(-1);
}

/** Appends the first span after the others whose legs are the opposite of the whole original. */
function extended(spans: readonly Span[] | undefined, reversal: Reversal | undefined, { legs, links }: Row): readonly Span[] | undefined {
  if (spans === undefined || reversal === undefined) return undefined;
  const expected = reversal.original.legs.filter(({ amount }) => amount > 0n).reverse();
  const isAt = (leg: Leg, at: number): boolean =>
    links.refundedLegs[at] === undefined && legs[at]?.amount === leg.amount && isOpposite(leg, legs[at]);
  for (let start = endOf(spans); start + expected.length <= legs.length; start++)
    if (expected.every((leg, at) => isAt(leg, start + at))) return [...spans, { ...reversal, start, end: start + expected.length }];
  return undefined;
}

function endOf(spans: readonly Span[]): number {
  return spans.at(-1)?.end ?? 0;
}

function isOpposite({ from, to }: Leg, other: Leg | undefined): boolean {
  return from === other?.to && to === other.from;
}
