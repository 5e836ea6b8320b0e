// Compares a committed transaction with the request and the receipt of a call.
import { isDeepStrictEqual } from 'node:util';
import { withoutWhiteSpace } from '../../../rpc/formats/transaction-json.ts';
import type { RequestedLeg, WriteCall } from '../record/calls.ts';
import { areSameLegs, type Leg, parseList, type Transaction } from './log-lines.ts';
import type { Refunds } from './refunds.ts';

export interface Committed {
  readonly transaction: Transaction;
  /** The raw log line, in which the numbers in JSON data keep their full precision. */
  readonly line: string;
  /** The refunds before this transaction. */
  readonly refunds: Refunds;
}

export function matchesRequest(call: WriteCall, { transaction, line, refunds }: Committed): boolean {
  const { legs = [], holds = [] } = transaction;
  const hold = holds.length === 1 && 'hold' in call && holds[0]?.id === call.hold ? holds[0] : undefined;
  switch (call.op) {
    case 'transfer':
      return holds.length === 0 && hasRequestedLegs(legs, call.legs);
    case 'hold':
      return legs.length === 0 && hold?.state === 'open' && areSameLegs([hold], [call]);
    case 'adjust':
      // The account replay checks the new amount.
      return legs.length === 0 && (hold?.state === 'open' || hold?.state === 'released');
    case 'capture': {
      if (hold === undefined || (hold.state !== 'captured' && hold.state !== 'open')) return false;
      // A capture without an amount must take the whole hold. The account replay checks the captured amount.
      if (call.amount === undefined) return legs.length === 1 && BigInt(hold.amount) === 0n;
      return areSameLegs(legs, [{ from: hold.from, to: hold.to, amount: call.amount }]);
    }
    case 'release':
      return legs.length === 0 && hold?.state === 'released';
    case 'reverse':
      return holds.length === 0 && legs.length > 0 && refunds.matches(call, transaction);
    case 'submit':
      return call.data === undefined || hasData(transaction, line, call.data);
    case 'list-append':
      return hasAppends(transaction, appendsOf(call));
  }
}

/** Whether the transaction has the tags, the value date and the forced legs that the call states. */
export function hasAnnotations({ tags = {}, effectiveAt, force }: WriteCall, transaction: Transaction): boolean {
  const { legs = [], forcedLegs = [] } = transaction;
  return (
    Object.entries(tags).every(([name, value]) => transaction.tags?.[name] === value) &&
    (effectiveAt === undefined || effectiveAt === (transaction.effectiveAt ?? transaction.timestamp)) &&
    (force === undefined || forcedLegs.length === (force ? legs.length : 0))
  );
}

/** For a call that is known to state all of its annotations: the transaction has no others, except inherited tags. */
export function hasExactAnnotations(call: WriteCall, transaction: Transaction, inherited: Transaction['tags']): boolean {
  const { tags, effectiveAt = transaction.timestamp, force = false } = call;
  return (
    hasAnnotations({ ...call, effectiveAt, force }, transaction) && isDeepStrictEqual(transaction.tags ?? {}, { ...inherited, ...tags })
  );
}

/**
 * Whether the effects in the call's receipt, if it recorded any, are those of the transaction. The receipt of a scoped
 * caller omits the balances that it may not read.
 */
export function matchesReceipt({ effects }: WriteCall, transaction: Transaction, { isScoped }: { readonly isScoped: boolean }): boolean {
  const { legs = [], holds = [], balances = {} } = transaction;
  return (
    effects === undefined ||
    (areSameLegs(effects.legs, legs) &&
      areSameLegs(effects.holds, holds) &&
      effects.holds.every(({ id, state }, at) => id === holds[at]?.id && state === holds[at].state) &&
      (isScoped
        ? Object.entries(effects.balances).every(([id, one]) => one === balances[id])
        : isDeepStrictEqual(effects.balances, balances)))
  );
}

/** The elements that a call appends to each list. */
export function appendsOf({ steps }: Extract<WriteCall, { op: 'list-append' }>): Map<string, number[]> {
  const appends = new Map<string, number[]>();
  for (const step of steps) if ('append' in step) appends.set(step.append, [...(appends.get(step.append) ?? []), step.value]);
  return appends;
}

export function areSameLists(left: readonly number[], right: readonly number[]): boolean {
  return left.length === right.length && left.every((element, at) => element === right[at]);
}

/** The sources of a leg must give its amount together, in their order. sources.ts checks what each one gives. */
function hasRequestedLegs(legs: readonly Leg[], requested: readonly RequestedLeg[]): boolean {
  const expected: Leg[] = [];
  for (const leg of requested) {
    if (!('sources' in leg)) {
      expected.push(leg);
      continue;
    }
    let needed = BigInt(leg.amount);
    for (const { account } of leg.sources) {
      const next = legs[expected.length];
      if (needed <= 0n || next?.from !== account) continue;
      expected.push({ ...next, to: leg.to });
      needed -= BigInt(next.amount);
    }
    if (needed !== 0n) return false;
  }
  return areSameLegs(legs, expected);
}

function hasData({ dataBase64, deltas }: Transaction, line: string, data: string): boolean {
  if (dataBase64 !== undefined) return dataBase64 === Buffer.from(data).toString('base64');
  // The line of a transaction with deltas does not include its data.
  return deltas !== undefined || withoutWhiteSpace(line).endsWith(`"data":${withoutWhiteSpace(data)}}`);
}

/** Compares only the appended elements. The serializability check covers the elements before them. */
function hasAppends({ deltas = [] }: Transaction, appends: ReadonlyMap<string, number[]>): boolean {
  return [...appends].every(([name, elements]) => {
    const stored = parseList(deltas.findLast(({ put }) => put === name)?.value ?? '');
    return stored !== undefined && areSameLists(stored.slice(-elements.length), elements);
  });
}
