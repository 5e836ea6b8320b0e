// Counts what accounts spend against their budgets, and checks payments and declines against those counts. It follows a
// budget from the creation of its account until the budget or its members change, or until a member pays in a mixed
// transaction, whose operations the log does not order.
import type { WriteCall } from '../record/calls.ts';
import type { Accounts } from './accounts.ts';
import type { Transaction } from './log-lines.ts';
import { reportState, type Scope } from './replayed-log.ts';

const PERIODS = ['day', 'week', 'month'] as const;
const ACCOUNT_CALL = /^ledgerline\.account\.(transfer|hold|adjust|capture|release|expire|reverse)$/;

type Settings = NonNullable<Transaction['changed']>[number];

/** A later period has a new one, so a hold returns only to the counts in which it was placed. */
interface Count {
  readonly owner: string;
  readonly period: (typeof PERIODS)[number];
  readonly amount: bigint;
  /** The first local date, as its midnight in UTC. */
  readonly start: number;
  used: bigint;
}

export class Budgets {
  readonly #scope: Scope;
  readonly #accounts: Accounts;
  readonly #followed = new Map<string, { readonly dates: Intl.DateTimeFormat; counts: readonly Count[] }>();
  readonly #holds = new Map<string, readonly Count[]>();

  constructor(scope: Scope, accounts: Accounts) {
    this.#scope = scope;
    this.#accounts = accounts;
  }

  /** Call it before the accounts replay the transaction. */
  replay(transaction: Transaction, request: WriteCall | undefined): void {
    for (const settings of transaction.changed ?? []) this.#change(settings, transaction);
    if (this.#followed.size === 0) return;
    if (transaction.declined === undefined) this.#count(transaction, request?.op ?? ACCOUNT_CALL.exec(transaction.type)?.[1]);
    else if (request !== undefined) this.#checkDecline(transaction, request);
  }

  #change({ id, budget, budgetGroups = [] }: Settings, transaction: Transaction): void {
    const { created = [], legs = [], holds = [], changed = [], timestamp } = transaction;
    const before = this.#accounts.settings(id);
    const isAlone = legs.length + holds.length === 0 && changed.filter((one) => one.id === id).length === 1;
    if (created.includes(id) && isAlone) {
      const dates = budget && this.#scope.log.isOwn(id) ? maybeDatesIn(budget.timeZone) : undefined;
      const counts = PERIODS.flatMap((period) =>
        budget?.[period] === undefined ? [] : { owner: id, period, amount: BigInt(budget[period]), start: -1, used: 0n },
      );
      if (dates !== undefined) this.#followed.set(id, { dates, counts });
      return;
    }
    if (JSON.stringify(budget) !== JSON.stringify(before?.budget)) this.#followed.delete(id);
    this.#advance(id, timestamp);
    const earlier = before?.budgetGroups ?? [];
    if (JSON.stringify(budgetGroups) !== JSON.stringify(earlier))
      for (const group of [...earlier, ...budgetGroups]) this.#followed.delete(group);
  }

  #count(transaction: Transaction, call: string | undefined): void {
    const { legs = [], holds = [], forcedLegs = [], timestamp } = transaction;
    if (call === 'reverse') return;
    if (call === 'transfer') {
      for (const [at, { from, amount }] of legs.entries()) if (!forcedLegs.includes(at)) this.#spend(from, BigInt(amount), transaction);
      return;
    }
    if (!['hold', 'adjust', 'capture', 'release', 'expire'].includes(call ?? '')) {
      for (const { from } of [...legs, ...holds]) for (const owner of this.#ownersOf(from)) this.#followed.delete(owner);
      return;
    }
    for (const { id, from, state, amount } of holds) {
      if (call === 'hold') this.#holds.set(id, this.#countsOf(from, timestamp));
      const posted = BigInt(legs[0]?.amount ?? 0);
      const growth = posted + (state === 'open' ? BigInt(amount) : 0n) - (this.#accounts.hold(id)?.reserved ?? 0n);
      if (growth > 0n) this.#spend(from, growth, transaction);
      else for (const count of this.#holds.get(id) ?? []) count.used += growth;
      if (state !== 'open') this.#holds.delete(id);
    }
  }

  #spend(payer: string, spent: bigint, { offset, timestamp, holds = [], forcedLegs = [] }: Transaction): void {
    const isForcedCapture = holds.length > 0 && forcedLegs.length > 0;
    for (const count of this.#countsOf(payer, timestamp)) {
      count.used += spent;
      const { owner, period, amount, used } = count;
      if (used <= amount || spent === 0n || isForcedCapture) continue;
      const message = `At offset ${offset}, ${owner} has used ${used} of its budget of ${amount} for the ${period}.`;
      reportState(this.#scope, [owner], { anomaly: 'limit-exceeded', message, positions: [this.#scope.log.at(offset)] });
    }
  }

  /** A scoped caller's decline may name the payer instead of the group. */
  #checkDecline({ offset, timestamp, declined, caller }: Transaction, call: WriteCall): void {
    if (declined?.reason !== 'BUDGET_EXCEEDED' || this.#scope.scopedCallers.has(caller)) return;
    const { account: owner = '', leg } = declined;
    if (!this.#followed.has(owner)) return;
    let asked = 0n;
    for (const one of call.op === 'transfer' ? call.legs.slice(0, leg + 1) : call.op === 'hold' ? [call] : []) {
      if ('sources' in one) return;
      if (this.#ownersOf(one.from).includes(owner)) asked += BigInt(one.amount);
    }
    if (asked === 0n || this.#countsOf(owner, timestamp).some((count) => count.owner === owner && count.used + asked > count.amount))
      return;
    const message = `${call.key} was declined with BUDGET_EXCEEDED at offset ${offset}, but ${owner} had room for ${asked}.`;
    reportState(this.#scope, [owner], { anomaly: 'unjustified-decline', message, calls: [call], positions: [this.#scope.log.at(offset)] });
  }

  #ownersOf(payer: string): string[] {
    return [payer, ...(this.#accounts.settings(payer)?.budgetGroups ?? [])];
  }

  #countsOf(payer: string, timestamp: number): Count[] {
    return this.#ownersOf(payer).flatMap((owner) => this.#advance(owner, timestamp));
  }

  /** Returns the owner's counts, after it has replaced those whose period has passed. */
  #advance(owner: string, timestamp: number): readonly Count[] {
    const budget = this.#followed.get(owner);
    if (budget === undefined) return [];
    const [month = 0, day = 0, year = 0] = budget.dates.format(timestamp).split('/').map(Number);
    const sinceMonday = (new Date(Date.UTC(year, month - 1, day)).getUTCDay() + 6) % 7;
    const days = { day, week: day - sinceMonday, month: 1 };
    budget.counts = budget.counts.map((count) => {
      const start = Date.UTC(year, month - 1, days[count.period]);
      return start > count.start ? { ...count, start, used: 0n } : count;
    });
    return budget.counts;
  }
}

/** Returns `undefined` if this runtime lacks the zone. */
function maybeDatesIn(timeZone: string): Intl.DateTimeFormat | undefined {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone });
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
