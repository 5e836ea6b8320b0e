// Replays the legs and holds of a log, and checks balances, limits and the final accounts of the replicas against that
// replay. It tracks only the accounts that are created in the log and have the run's prefix.
import type { Call, WriteCall } from '../record/calls.ts';
import type { Replica } from '../record/run-record.ts';
import type { Finding } from './findings.ts';
import type { Leg, Transaction } from './log-lines.ts';
import { reportState, type Scope } from './replayed-log.ts';
import { type Observation, Timeline } from './timeline.ts';

/** Transactions of these types never update an account. Any other one might, and not every log shows updates. */
const TYPES_WITHOUT_UPDATES = /^ledgerline\.account\.(open|transfer|hold|adjust|capture|release|reverse|expire)$/;

export interface Limits {
  readonly min: bigint | null;
  readonly max: bigint | null;
}

interface Opening extends Limits {
  readonly asset: string;
  readonly call: Call;
}

export interface Account {
  readonly id: string;
  readonly opening: Opening | undefined;
  readonly createdAt: number;
  readonly timeline: Timeline;
  balance: bigint;
  heldDebits: bigint;
  heldCredits: bigint;
  /** The last transaction that touched it. */
  touchedAt: number;
  /** The last recorded balance minus the replayed one. Kept so that a discrepancy is reported only once. */
  drift: bigint;
  mayBeUpdated: boolean;
  /** Findings that rely on its final limits. They are dropped if a later transaction may have updated it. */
  deferred: Finding[];
}

export interface Hold {
  readonly from: string;
  readonly to: string;
  readonly expiresAt: number | undefined;
  /** The next three fields describe the hold after its last change. */
  readonly state: HoldChange['state'];
  readonly reserved: bigint;
  readonly offset: number;
  /** Whether it has had a late clearing. */
  readonly isCleared: boolean;
}

type HoldChange = NonNullable<Transaction['holds']>[number];
type Settings = NonNullable<Transaction['changed']>[number];

export class Accounts {
  readonly #scope: Scope;
  readonly #accounts = new Map<string, Account>();
  readonly #holds = new Map<string, Hold>();
  readonly #settings = new Map<string, Settings>();
  readonly #openings = new Map<string, Opening>();
  readonly #finalLimits = new Map<string, Limits>();
  /** Assets that were moved to or from an account whose asset is not known, so that their total need not be zero. */
  readonly #uncheckedAssets = new Set<string | undefined>();

  /** `final` has the accounts of the replica whose log is replayed. */
  constructor(scope: Scope, final: Replica['accounts']) {
    this.#scope = scope;
    const limit = (text: string | null): bigint | null => (text === null ? null : BigInt(text));
    for (const [id, { min, max }] of Object.entries(final)) this.#finalLimits.set(id, { min: limit(min), max: limit(max) });
    for (const call of scope.calls) {
      if (call.op !== 'open' || call.outcome !== 'ok') continue;
      for (const { id, asset, min = '0', max = null } of call.accounts) {
        if (!this.#openings.has(id)) this.#openings.set(id, { asset, min: limit(min), max: limit(max), call });
      }
    }
  }

  account(id: string): Readonly<Account> | undefined {
    return this.#accounts.get(id);
  }

  /** The last settings in the log, which has them from cluster format 3 on. */
  settings(id: string): Settings | undefined {
    return this.#settings.get(id);
  }

  hold(id: string): Hold | undefined {
    return this.#holds.get(id);
  }

  observations(balances: Readonly<Record<string, string>>): Observation[] {
    return Object.entries(balances).flatMap(([name, balance]) => {
      const timeline = this.#accounts.get(name)?.timeline;
      return timeline === undefined ? [] : [{ name, timeline, value: BigInt(balance) }];
    });
  }

  /** Tests an account's current limits. If it may have been updated, tests its final limits and defers the finding. */
  judgeLimits(id: string, test: (limits: Limits) => Finding | undefined): void {
    const account = this.#accounts.get(id);
    if (account === undefined) return;
    const opening = account.mayBeUpdated ? undefined : account.opening;
    const limits = opening ?? this.#finalLimits.get(id);
    const finding = limits === undefined ? undefined : test(limits);
    if (finding === undefined) return;
    if (opening === undefined) account.deferred.push(finding);
    else reportState(this.#scope, [id], { ...finding, calls: [opening.call, ...(finding.calls ?? [])] });
  }

  replay(transaction: Transaction, request: WriteCall | undefined): void {
    const { offset, balances, legs = [], holds = [], created = [], changed = [] } = transaction;
    for (const settings of changed) this.#settings.set(settings.id, settings);
    if (balances === undefined && legs.length + holds.length === 0) return;
    const { findings } = this.#scope;
    findings.examined('conservation');
    findings.examined('limits');
    for (const id of created) this.#create(id, offset);
    const touched = new Map<Account, { readonly available: bigint; readonly promised: bigint }>();
    const touch = (id: string): void => {
      const account = this.#accounts.get(id);
      if (account !== undefined && !touched.has(account)) touched.set(account, exposureOf(account));
    };
    for (const id of Object.keys(balances ?? {})) touch(id);
    for (const { from, to } of [...legs, ...holds]) for (const id of [from, to]) touch(id);
    const isPlain = isWithoutUpdates(transaction, request);
    const forced = forcedLegsOf(transaction);
    if (!isPlain) for (const account of touched.keys()) Object.assign(account, { mayBeUpdated: true, deferred: [] });

    for (const change of holds) this.#changeHold(change, transaction, request);
    for (const leg of legs) {
      this.#post(leg, offset);
      if (!isPlain || holds.length > 0 || BigInt(leg.amount) === 0n || forced.has(leg)) continue;
      this.#checkLimit(leg.from, 'min', offset);
      this.#checkLimit(leg.to, 'max', offset);
    }
    for (const [account, before] of touched) {
      // The log does not order the holds of a transaction among its legs, so only their net effect is checked.
      if (isPlain && holds.length > 0 && forced.size === 0) {
        const after = exposureOf(account);
        if (after.available < before.available) this.#checkLimit(account.id, 'min', offset);
        if (after.promised > before.promised) this.#checkLimit(account.id, 'max', offset);
      }
      this.#checkBalance(account, transaction);
    }
  }

  #create(id: string, offset: number): void {
    const { log } = this.#scope;
    const existing = this.#accounts.get(id);
    if (existing !== undefined) {
      const message = `${id} was created at offset ${existing.createdAt} and again at offset ${offset}.`;
      this.#scope.findings.report({ anomaly: 'account-mismatch', message, positions: [log.at(existing.createdAt), log.at(offset)] });
    } else if (log.isOwn(id)) {
      const counters = { balance: 0n, heldDebits: 0n, heldCredits: 0n, drift: 0n };
      const start = { createdAt: offset, touchedAt: offset, timeline: new Timeline(0n), mayBeUpdated: false, deferred: [] };
      this.#accounts.set(id, { id, opening: this.#openings.get(id), ...counters, ...start });
    }
  }

  #post(leg: Leg, offset: number): void {
    const [from, to] = [this.#accounts.get(leg.from), this.#accounts.get(leg.to)];
    const amount = BigInt(leg.amount);
    if (from !== undefined) from.balance -= amount;
    if (to !== undefined) to.balance += amount;
    const [debited, credited] = [from?.opening, to?.opening];
    if (from !== undefined && to !== undefined && debited?.asset === credited?.asset) return;
    this.#uncheckedAssets.add(debited?.asset).add(credited?.asset);
    if (debited === undefined || credited === undefined) return;
    this.#scope.findings.report({
      anomaly: 'unbalanced-asset',
      message: `Offset ${offset} debits ${debited.asset} from ${leg.from}, and credits ${credited.asset} to ${leg.to}.`,
      calls: [debited.call, credited.call],
      positions: [this.#scope.log.at(offset)],
    });
  }

  #changeHold(change: HoldChange, transaction: Transaction, request: WriteCall | undefined): void {
    const { id, from, to, state, expiresAt } = change;
    const [payer, payee] = [this.#accounts.get(from), this.#accounts.get(to)];
    if (payer === undefined && payee === undefined) return;
    const before = this.#holds.get(id);
    const problem = holdProblem(before, change, transaction, request);
    if (problem !== undefined) {
      const positions = [...(before === undefined ? [] : [before.offset]), transaction.offset].map((offset) => this.#scope.log.at(offset));
      reportState(this.#scope, [from, to], { ...problem, calls: [request], positions });
    }
    const reserved = state === 'open' ? BigInt(change.amount) : 0n;
    if (payer !== undefined) payer.heldDebits += reserved - (before?.reserved ?? 0n);
    if (payee !== undefined) payee.heldCredits += reserved - (before?.reserved ?? 0n);
    const isCleared = before !== undefined && before.state !== 'open';
    this.#holds.set(id, { from, to, expiresAt, state, reserved, offset: transaction.offset, isCleared });
  }

  #checkLimit(id: string, side: keyof Limits, offset: number): void {
    const account = this.#accounts.get(id);
    if (account === undefined) return;
    const { available, promised } = exposureOf(account);
    this.judgeLimits(id, ({ min, max }) => {
      if (side === 'min' ? min === null || available >= min : max === null || promised <= max) return undefined;
      const result = side === 'min' ? `${available} available, below its minimum of ${min}` : `${promised}, above its maximum of ${max}`;
      return {
        anomaly: 'limit-exceeded',
        message: `Offset ${offset} leaves ${id} with ${result}.`,
        positions: [this.#scope.log.at(offset)],
      };
    });
  }

  #checkBalance(account: Account, { offset, balances = {} }: Transaction): void {
    const { id, balance, touchedAt } = account;
    const recorded = Object.hasOwn(balances, id) ? balances[id] : undefined;
    const drift = recorded === undefined ? undefined : BigInt(recorded) - balance;
    if (drift !== 0n && drift !== account.drift) {
      reportState(this.#scope, [id], {
        anomaly: 'balance-mismatch',
        message: `Offset ${offset} records ${recorded ?? 'no balance'} for ${id}, but the legs add up to ${balance}.`,
        positions: [this.#scope.log.at(touchedAt), this.#scope.log.at(offset)],
      });
    }
    account.drift = drift ?? account.drift;
    account.touchedAt = offset;
    account.timeline.set(offset, balance);
  }

  /** Compares the result of the replay with the acknowledged `open` calls and with the replicas. */
  finish(replicas: readonly Replica[]): void {
    const { log, findings } = this.#scope;
    for (const { id, deferred } of this.#accounts.values()) for (const finding of deferred) reportState(this.#scope, [id], finding);
    for (const [id, { call }] of this.#openings) {
      if (this.#accounts.has(id) || !log.isOwn(id) || !log.hasStart || !log.isComplete) continue;
      reportState(this.#scope, [id], {
        anomaly: 'lost-write',
        message: `${id} was opened, but the log does not create it.`,
        calls: [call],
      });
    }
    for (const replica of replicas) {
      if (replica.error !== undefined) continue;
      if (replica.to === log.last) this.#compare(replica);
      else if (this.#accounts.size > 0)
        findings.doubt('conservation', `The accounts of ${replica.node} are not as of the end of the replayed log`);
    }
  }

  #compare({ node, accounts }: Replica): void {
    const { log } = this.#scope;
    const reported = new Map(Object.entries(accounts));
    // A node reports its holds as of a time after the end of its log, so some may have expired since.
    const expiring = new Set(
      [...this.#holds.values()].flatMap(({ state, expiresAt, from }) => (state === 'open' && expiresAt !== undefined ? [from] : [])),
    );
    for (const account of this.#accounts.values()) {
      const difference = differenceOf(account, reported.get(account.id), expiring);
      if (difference === undefined) continue;
      const message = `${node} reports ${difference}.`;
      reportState(this.#scope, [account.id], { anomaly: 'account-mismatch', message, positions: [log.at(account.touchedAt)] });
    }
    const totals = new Map<string | undefined, { total: bigint; readonly ids: string[] }>();
    for (const [id, { balance }] of reported) {
      const account = this.#accounts.get(id);
      if (account !== undefined) {
        const sum = totals.get(account.opening?.asset) ?? { total: 0n, ids: [] };
        sum.total += BigInt(balance);
        sum.ids.push(id);
        totals.set(account.opening?.asset, sum);
      } else if (log.hasStart) {
        reportState(this.#scope, [id], { anomaly: 'account-mismatch', message: `${node} reports ${id}, which its log does not create.` });
      }
    }
    for (const [asset, { total, ids }] of totals) {
      if (total === 0n || this.#uncheckedAssets.has(asset)) continue;
      const message = `On ${node}, the balances of ${asset ?? "the service's accounts"} add up to ${total} instead of 0.`;
      reportState(this.#scope, ids, { anomaly: 'unbalanced-asset', message });
    }
  }
}

/** The amounts that `min` and `max` bound. */
export function exposureOf({ balance, heldDebits, heldCredits }: Readonly<Account>): { available: bigint; promised: bigint } {
  return { available: balance - heldDebits, promised: balance + heldCredits };
}

function isWithoutUpdates({ type }: Transaction, request: WriteCall | undefined): boolean {
  return TYPES_WITHOUT_UPDATES.test(type) || (request !== undefined && request.op !== 'submit' && request.op !== 'list-append');
}

function forcedLegsOf({ legs = [], forcedLegs = [] }: Transaction): ReadonlySet<Leg | undefined> {
  return new Set(forcedLegs.map((at) => legs[at]));
}

function differenceOf(account: Account, reported: Replica['accounts'][string] | undefined, expiring: ReadonlySet<string>) {
  const { id, balance, heldDebits, opening } = account;
  if (reported === undefined) return `no account ${id}, but the log creates it`;
  if (BigInt(reported.balance) !== balance) return `a balance of ${reported.balance} for ${id}, but the legs add up to ${balance}`;
  if (!expiring.has(id) && BigInt(reported.held) !== heldDebits)
    return `${reported.held} on hold for ${id}, but its open holds add up to ${heldDebits}`;
  if (opening === undefined || account.mayBeUpdated) return undefined;
  const [now, opened] = [reported, opening].map((limits) => `${limits.min ?? 'none'} and ${limits.max ?? 'none'}`);
  return now === opened ? undefined : `the limits ${now} for ${id}, which was opened with ${opened}`;
}

/** A change reports the hold's remaining amount. Unless it is an adjustment, a leg must post the difference. */
function holdProblem(
  before: Hold | undefined,
  change: HoldChange,
  transaction: Transaction,
  request: WriteCall | undefined,
): Finding | undefined {
  const { offset, type, legs = [] } = transaction;
  const { id, from, to, state } = change;
  const isOfHold = (leg: Leg | undefined): boolean => leg?.from === from && leg.to === to;
  const isForced = [...forcedLegsOf(transaction)].some(isOfHold);
  const mismatch = (problem: string): Finding => ({ anomaly: 'hold-mismatch', message: `At offset ${offset}, the hold ${id} ${problem}.` });
  if (before === undefined) return state === 'open' ? undefined : mismatch(`is ${state}, but it was never placed`);
  if (from !== before.from || to !== before.to) return mismatch('has other accounts than before');
  if (before.state !== 'open') {
    if (isForced && state === before.state && state !== 'captured' && change.amount === '0')
      return before.isCleared ? { ...mismatch(`is cleared again after offset ${before.offset}`), anomaly: 'double-capture' } : undefined;
    const problem = `is ${state}, but it was already ${before.state} at offset ${before.offset}`;
    return { ...mismatch(problem), anomaly: state === 'captured' ? 'double-capture' : 'hold-mismatch' };
  }
  const remaining = state === 'open' ? BigInt(change.amount) : 0n;
  if (request?.op === 'adjust' && remaining !== before.reserved + BigInt(request.by))
    return mismatch(`goes from ${before.reserved} to ${remaining}, but was adjusted by ${request.by}`);
  if (state === 'open' && (type === 'ledgerline.account.adjust' || !isWithoutUpdates(transaction, request))) return undefined;
  const captured = before.reserved - BigInt(change.amount);
  if (state === 'released' || state === 'expired')
    return captured === 0n ? undefined : mismatch(`frees ${change.amount} of ${before.reserved}`);
  const posted = legs.filter(isOfHold).map(({ amount }) => BigInt(amount));
  if (posted.includes(captured)) return undefined;
  const excess = posted.find((amount) => amount > before.reserved);
  // The log does not show `excess: 'checked'`, so only a recorded `capture` proves that no excess was allowed.
  if (excess !== undefined && change.amount === '0' && (isForced || request?.op !== 'capture')) return undefined;
  if (excess !== undefined)
    return { ...mismatch(`is captured for ${excess}, but only ${before.reserved} was held`), anomaly: 'over-capture' };
  return mismatch(`goes from ${before.reserved} to ${change.amount}, but no leg posts the difference`);
}
