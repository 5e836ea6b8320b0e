// Replays reversals, partial refunds and reinstatements, and checks that no leg returns more than it moved. It follows
// the links in the log, so it also covers the calls that are in no history.
import { isDeepStrictEqual } from 'node:util';
import type { ReverseCall, WriteCall } from '../record/calls.ts';
import type { Accounts } from './accounts.ts';
import type { Anomaly, Finding } from './findings.ts';
import { areSameLegs, type Leg, linksOf, type Transaction } from './log-lines.ts';
import { largestShares, payersTotal, type Refundable, sharesProblem } from './refund-shares.ts';
import { reportState, type Scope } from './replayed-log.ts';

/** A transaction with legs, which a later one may refund or reinstate. */
interface Entry extends Refundable {
  readonly key: string;
  readonly offset: number;
  readonly call: WriteCall | undefined;
  readonly tags: Transaction['tags'];
  /** A `reversal` returns its originals whole, and may have other legs. */
  readonly kind: 'payment' | 'reversal' | 'refund' | 'reinstatement';
  /** What a reinstatement of this transaction gives back to its originals. */
  readonly returned: { readonly original: Entry; readonly amounts: readonly bigint[] }[];
  /** Not implied by `left`, because a transaction of zeros can be reversed once. */
  isEmpty: boolean;
  /** The last transaction that changed `left`. */
  changedBy: Entry | undefined;
}

export class Refunds {
  readonly #scope: Scope;
  readonly #accounts: Accounts;
  readonly #entries = new Map<string, Entry>();
  /** The `of` of every recorded call. */
  readonly #requested = new Set<string>();
  /** Before cluster format 3, the log does not name the original of a reversal. */
  #hasLinks = false;

  constructor(scope: Scope, accounts: Accounts) {
    this.#scope = scope;
    this.#accounts = accounts;
    for (const call of scope.calls) if (call.op === 'reverse') this.#requested.add(call.of);
  }

  tagsOf(key: string): Transaction['tags'] {
    return this.#entries.get(key)?.tags;
  }

  /** The legs that the call would post now, if its original is known. With `amount`, they are upper bounds. */
  legsOf(call: ReverseCall): readonly Leg[] | undefined {
    const original = this.#entries.get(call.of);
    if (original === undefined) return undefined;
    return oppositeLegs(original, call.amount === undefined ? listedAmounts(call, original) : largestShares(original, BigInt(call.amount)));
  }

  /** Whether the transaction returns what the call requested. Call it before the transaction is replayed. */
  matches(call: ReverseCall, transaction: Transaction): boolean {
    const original = this.#entries.get(call.of);
    if (original === undefined) return true;
    const { legs = [], reinstates = [] } = transaction;
    if (linksOf(transaction).some(({ offset }) => offset !== original.offset)) return false;
    if (reinstates.length !== (call.reinstate ? 1 : 0)) return false;
    const amounts = loggedAmounts(transaction, original);
    if (!areSameLegs(legs, oppositeLegs(original, amounts))) return false;
    if (call.amount !== undefined) return payersTotal(original, amounts) === BigInt(call.amount);
    return isDeepStrictEqual(amounts, listedAmounts(call, original));
  }

  /** A fact that contradicts the reason for a decline, and the offset that established it. */
  refute(call: ReverseCall, reason: string): { readonly fact: string; readonly since: number } | undefined {
    const { log, history } = this.#scope;
    const original = this.#entries.get(call.of);
    if (original === undefined) return undefined;
    const { key, offset, kind, left, isEmpty, changedBy = original } = original;
    if (reason === 'UNKNOWN_TRANSFER') {
      const isKindKnown = this.#hasLinks || original.call?.op === 'transfer' || original.call?.op === 'capture';
      const isValid = call.reinstate ? isReinstatable(original) : kind === 'payment' && isKindKnown;
      return isValid ? { fact: `${key} is committed`, since: offset } : undefined;
    }
    // A service need not record its reversals.
    if (!(log.isBuiltIn(key) ? history.isComplete : this.#hasLinks && !log.hasForeign)) return undefined;
    const exceeds =
      call.amount === undefined
        ? listedAmounts(call, original).some((amount, at) => amount > (left[at] ?? 0n))
        : BigInt(call.amount) > payersTotal(original, left);
    const isWrong = reason === 'ALREADY_REVERSED' ? !isEmpty : reason === 'EXCEEDS_ORIGINAL' && (isEmpty || !exceeds);
    return isWrong ? { fact: `the legs of ${key} can still return ${left.join(', ')}`, since: changedBy.offset } : undefined;
  }

  /** Call it after the accounts have replayed the transaction, which may open the accounts of its legs. */
  replay(key: string, transaction: Transaction, call: WriteCall | undefined): void {
    const { offset, legs = [], tags, reverses = [], partlyReverses = [], reinstates = [] } = transaction;
    const kind = kindOf(transaction, call);
    // The built-in workloads record every call, so most of their transactions need not be kept.
    const isKept = !this.#scope.log.isBuiltIn(key) || this.#requested.has(key);
    if (legs.length === 0 || (kind === 'payment' && !isKept)) return;
    const left = amountsOf(legs);
    const assets = legs.map(({ from, to }) => (this.#accounts.settings(from) ?? this.#accounts.settings(to))?.asset);
    const state = { left, base: left, isBaseExact: true, isEmpty: false, changedBy: undefined };
    const entry: Entry = { key, offset, call, legs, assets, tags, kind, returned: [], ...state };
    this.#hasLinks ||= linksOf(transaction).length > 0;
    const linked = (link: { readonly offset: number }) => this.#entries.get(this.#scope.log.keyAt(link.offset) ?? '') ?? [];
    // The log does not order the operations of a transaction. Reinstating first accepts every order that is valid.
    for (const refund of reinstates.flatMap(linked)) this.#reinstate(refund, entry, transaction);
    const requested = call?.op === 'reverse' && !call.reinstate ? this.#entries.get(call.of) : undefined;
    const originals = requested === undefined ? new Set([...reverses, ...partlyReverses].flatMap(linked)) : [requested];
    for (const original of originals) this.#refund(original, entry, transaction);
    if (isKept && !this.#entries.has(key)) this.#entries.set(key, entry);
  }

  #refund(original: Entry, by: Entry, transaction: Transaction): void {
    const amounts = loggedAmounts(transaction, original);
    if (!this.#maybeDeduct(original, amounts, by)) return;
    by.returned.push({ original, amounts });
    const call = by.call?.op === 'reverse' ? by.call : undefined;
    const isShared = call?.amount !== undefined;
    if (!isShared) Object.assign(original, { base: original.left, isBaseExact: call !== undefined });
    const problem = legsProblem(transaction, original) ?? linkProblem(transaction, original) ?? (isShared && sharesProblem(original));
    if (problem) this.#reportMismatch(original, by, `The refund of ${original.key} at offset ${by.offset} ${problem}.`);
  }

  #reinstate(refund: Entry, by: Entry, transaction: Transaction): void {
    if (!this.#maybeDeduct(refund, amountsOf(refund.legs), by)) return;
    const problem = isReinstatable(refund) ? legsProblem(transaction, refund) : `undoes a ${refund.kind}`;
    if (problem) this.#reportMismatch(refund, by, `The reinstatement of ${refund.key} at offset ${by.offset} ${problem}.`);
    for (const { original, amounts } of refund.returned) {
      const left = original.left.map((amount, at) => amount + (amounts[at] ?? 0n));
      Object.assign(original, { left, base: left, isBaseExact: true, isEmpty: false, changedBy: by });
    }
  }

  /** Reports the anomaly instead if the amounts are not left. */
  #maybeDeduct(original: Entry, amounts: readonly bigint[], by: Entry): boolean {
    const { key, changedBy = original } = original;
    if (original.isEmpty) {
      const message = `${key} was reversed at offset ${changedBy.offset} and again at offset ${by.offset}.`;
      this.#scope.findings.report(this.#finding('double-reversal', message, [changedBy, by]));
      return false;
    }
    const left = original.left.map((amount, at) => amount - (amounts[at] ?? 0n));
    const at = left.findIndex((amount) => amount < 0n);
    if (at >= 0) {
      const message = `Offset ${by.offset} returns ${amounts[at]} of leg ${at} of ${key}, of which only ${original.left[at]} was left.`;
      reportState(this.#scope, [key], this.#finding('over-refund', message, [...new Set([original, changedBy, by])]));
      return false;
    }
    Object.assign(original, { left, isEmpty: left.every((amount) => amount === 0n), changedBy: by });
    return true;
  }

  #reportMismatch(original: Entry, by: Entry, message: string): void {
    reportState(this.#scope, [original.key], this.#finding('refund-mismatch', message, [original, by]));
  }

  #finding(anomaly: Anomaly, message: string, witnesses: readonly Entry[]): Finding {
    const positions = witnesses.map(({ offset }) => this.#scope.log.at(offset));
    return { anomaly, message, calls: witnesses.map(({ call }) => call), positions };
  }
}

function kindOf({ reverses = [], partlyReverses, reinstates, refundedLegs }: Transaction, call: WriteCall | undefined): Entry['kind'] {
  if (reinstates?.length) return 'reinstatement';
  if (partlyReverses?.length || refundedLegs?.length || call?.op === 'reverse') return 'refund';
  return reverses.length > 0 ? 'reversal' : 'payment';
}

function isReinstatable({ kind }: Entry): boolean {
  return kind === 'refund' || kind === 'reversal';
}

function amountsOf(legs: readonly Leg[]): bigint[] {
  return legs.map(({ amount }) => BigInt(amount));
}

/** What a call without `amount` requests of each leg. If nothing is left, it counts as a second whole reversal. */
function listedAmounts({ amounts }: ReverseCall, { legs, left, isEmpty }: Entry): readonly bigint[] {
  return amounts?.map(BigInt) ?? (isEmpty ? amountsOf(legs) : left);
}

/** What the transaction returns of each leg of an original. A whole reversal has no `refundedLegs`. */
function loggedAmounts({ legs = [], refundedLegs = [] }: Transaction, original: Entry): bigint[] {
  const parts = refundedLegs.filter(({ offset }) => offset === original.offset);
  if (parts.length === 0) return amountsOf(original.legs);
  const amounts = original.legs.map(() => 0n);
  for (const { leg, originalLeg } of parts) amounts[originalLeg] = (amounts[originalLeg] ?? 0n) + BigInt(legs[leg]?.amount ?? 0);
  return amounts;
}

/** The last leg comes first. Only a whole reversal keeps legs of zero. */
function oppositeLegs({ legs }: Entry, amounts: readonly bigint[]): Leg[] {
  const opposite = legs.map(({ from, to }, at) => ({ from: to, to: from, amount: String(amounts[at] ?? 0n) })).reverse();
  return isDeepStrictEqual(amounts, amountsOf(legs)) ? opposite : opposite.filter(({ amount }) => amount !== '0');
}

/** The transaction may have other legs before and after those that return the original. */
function legsProblem({ legs = [], refundedLegs = [] }: Transaction, original: Entry): string | undefined {
  const parts = refundedLegs.filter(({ offset }) => offset === original.offset);
  if (parts.length === 0) {
    const whole = oppositeLegs(original, amountsOf(original.legs));
    return legs.some((_, at) => areSameLegs(legs.slice(at, at + whole.length), whole)) ? undefined : 'does not return all of its legs';
  }
  const wrong = parts.find(({ leg, originalLeg }) => {
    const paid = original.legs[originalLeg];
    return paid === undefined || legs[leg]?.from !== paid.to || legs[leg].to !== paid.from;
  });
  return wrong && `returns leg ${wrong.originalLeg} between other accounts`;
}

/** Call it after the refund has been deducted. */
function linkProblem(transaction: Transaction, { kind, offset, isEmpty }: Entry): string | undefined {
  const { reverses = [], reinstates = [] } = transaction;
  if (kind === 'refund' || kind === 'reinstatement') return `reverses a ${kind}`;
  // A reinstatement in the same transaction may have followed the refund that left nothing.
  if (linksOf(transaction).length === 0 || reinstates.length > 0) return undefined;
  if (reverses.some((link) => link.offset === offset) === isEmpty) return undefined;
  return isEmpty ? 'leaves nothing, but is logged as partial' : 'leaves a remainder, but is logged as complete';
}
