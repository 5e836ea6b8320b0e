// The working copy of what one transaction changes. The rules modify only the draft, so discarding it undoes all
// operations of the transaction.

import type { LegPosting } from '#model/effects-layout.js';
import type { Link, OutcomeLeg } from '#model/outcome.js';
import type { ByteString, EncodedTags, GrantFields, HoldState, OtherKey } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';
import type { Mutation, ReversalStep } from '../vocabulary/effects.ts';
import { type Count, encodeCounts, isBudgeted } from './budgets.ts';
import { Grant } from './grant.ts';
import type { EndedHold, Hold } from './holds.ts';
import { REVERSED, type ReversalState } from './reversal-state.ts';
import { LazySettings, type Settings } from './settings.ts';
import type { Account } from './table-view.ts';

/** The fields of an account that the rules use. */
export type AccountState = Omit<Account, 'transactions' | 'openedAt'>;

export interface DraftAccount extends AccountState {
  settings: Settings;
  debits: bigint;
  credits: bigint;
  heldDebits: bigint;
  heldCredits: bigint;
  lastOffset: number;
  /** `lastOffset` before this transaction. */
  readonly previousOffset: number;
  /** The position in `Draft.accounts`. */
  readonly position: number;
  readonly isCreated: boolean;
}

/** The state before the transaction, including all applied and pending transactions. */
export interface DraftBase {
  /** Whether postings with this value date are declined. */
  isClosed(effectiveAt: number): boolean;
  readonly accountCount: number;
  readonly closedBefore: number;
  account(id: ByteString): AccountState | undefined;
  idOf(account: number): ByteString;
  /** Also `undefined` for a hold that an applied transaction ended, because only the key index records those. */
  hold(digest: ByteString): Hold | EndedHold | undefined;
  /** The number of open holds whose ids begin with this prefix. */
  openHoldCount(prefix: ByteString): number;
  /** The state of the transaction at this offset, if a pending one has changed it. */
  pendingReversal(offset: number): ReversalState | undefined;
  assetOf(account: number): ByteString;
}

/** A leg with the positions of its accounts in `Draft.accounts`, which is how the outcome refers to them. */
interface DraftLeg extends LegPosting {
  readonly fromPosition: number;
  readonly toPosition: number;
  readonly original: OutcomeLeg['original'];
}

interface LegOptions {
  readonly isReversal?: boolean;
  readonly isForced?: boolean | undefined;
  readonly original?: OutcomeLeg['original'];
}

/** A leg or a hold that an operation tries to post, as far as it is known. */
export interface Attempt {
  readonly from?: ByteString;
  readonly to?: ByteString;
  readonly amount: bigint | undefined;
}

/** `from` and `to` are positions in `Draft.accounts`. */
interface OutcomeHold {
  readonly from: number;
  readonly to: number;
  readonly amount: bigint;
  readonly id: ByteString;
  readonly state: HoldState;
  readonly expiresAt: number | undefined;
}

/** Up to this many accounts, a linear search is faster than a `Map`. */
const LINEAR_SEARCH_MAX = 8;

export class Draft {
  /** The offset that the transaction will have. */
  readonly offset: number;
  /** In the order of first use. */
  readonly accounts: DraftAccount[] = [];
  readonly mutations: (DraftLeg | Exclude<Mutation, LegPosting>)[] = [];
  legCount = 0;
  holdChanges: OutcomeHold[] | undefined;
  /** The ids of the created accounts, in the order of their numbers. */
  created: ByteString[] | undefined;
  holds: Map<ByteString, Hold | EndedHold> | undefined;
  /** The new states of earlier transactions, by offset. */
  reversed: Map<number, ReversalState> | undefined;
  /** The keys of the transactions that the outcome refers to, by offset. */
  links: Partial<Record<Link, Map<number, OtherKey>>> | undefined;
  /** The settings after each `open` and `update`. */
  readonly changes: { readonly id: ByteString; readonly settings: Settings }[] = [];
  /** The tags of the holds and originals that the operations refer to, in their order. */
  readonly inheritedTags = new Set<EncodedTags>();
  /** The attempts of the latest operation. The last one is the failing one. */
  attempts: Attempt[] = [];
  /** The number of mutations of earlier transactions that the operations have examined. */
  mutationsRead = 0;
  /** The offsets of the earlier transactions that late clearings have read. */
  clearingSources: Set<number> | undefined;
  /** The grants that it sets or revokes, by name. */
  grants: Map<ByteString, Grant | undefined> | undefined;
  /** Set if the transaction closes a period. */
  closedBefore: number | undefined;
  hasPlacedHold = false;
  /** The groups whose counts it changes, and that it does not use otherwise. They are not part of the outcome. */
  groups: Map<ByteString, AccountState> | undefined;
  /** The accounts whose counts it changes, or whose budget or groups it sets. */
  #counted: Set<ByteString> | undefined;
  readonly #base: DraftBase;
  #byId: Map<ByteString, DraftAccount> | undefined;

  constructor(base: DraftBase, offset: number) {
    this.#base = base;
    this.offset = offset;
  }

  account(id: ByteString): DraftAccount | undefined {
    const touched = this.#findTouched(id);
    if (touched !== undefined) return touched;
    const state = this.groups?.get(id) ?? this.#base.account(id);
    this.groups?.delete(id);
    return state === undefined ? undefined : this.#add(state, false);
  }

  accountAt(number: number): DraftAccount {
    return defined(this.account(this.idOf(number)), 'the account with a known number');
  }

  idOf(number: number): ByteString {
    const { accountCount } = this.#base;
    return number < accountCount ? this.#base.idOf(number) : defined(this.created?.[number - accountCount], 'a created account');
  }

  hold(digest: ByteString): Hold | EndedHold | undefined {
    return this.holds?.get(digest) ?? this.#base.hold(digest);
  }

  /** Before this transaction. */
  openHoldCount(prefix: ByteString): number {
    return this.#base.openHoldCount(prefix);
  }

  pendingReversal(offset: number): ReversalState | undefined {
    return this.reversed?.get(offset) ?? this.#base.pendingReversal(offset);
  }

  /** Like `account`, but does not add it to the outcome. */
  peek(id: ByteString): AccountState | undefined {
    return this.#findTouched(id) ?? this.groups?.get(id) ?? this.#base.account(id);
  }

  peekAt(number: number): AccountState {
    return defined(this.peek(this.idOf(number)), 'the account with a known number');
  }

  /** The account must exist before this transaction. */
  assetOf(account: number): ByteString {
    return this.#base.assetOf(account);
  }

  open(id: ByteString, settings: Settings): void {
    this.created ??= [];
    const number = this.#base.accountCount + this.created.length;
    this.created.push(id);
    this.#add({ number, id, settings, debits: 0n, credits: 0n, heldDebits: 0n, heldCredits: 0n, lastOffset: 0 }, true);
    this.mutations.push({ kind: 'open', id, settings: settings.encoded });
    this.changes.push({ id, settings });
  }

  update(account: DraftAccount, settings: Settings): void {
    account.settings = settings;
    this.mutations.push({ kind: 'update', account: account.number, settings: settings.encoded });
    this.changes.push({ id: account.id, settings });
  }

  /** `owner` must be the current state of the account. */
  setCounts(owner: AccountState, counts: readonly Count[]): void {
    const settings = LazySettings.withCounts(owner.settings, counts);
    const touched = this.#findTouched(owner.id);
    if (touched !== undefined) touched.settings = settings;
    else {
      this.groups ??= new Map();
      this.groups.set(owner.id, { ...owner, settings });
    }
    this.markCounted(owner.id);
  }

  /** Includes the account in `logCounts`. */
  markCounted(id: ByteString): void {
    this.#counted ??= new Set();
    this.#counted.add(id);
  }

  /** Adds the mutations of the changed counts. Call it once, after the last operation. */
  logCounts(time: number): void {
    if (this.#counted === undefined) return;
    for (const id of this.#counted) {
      const { number, settings } = defined(this.peek(id), 'a counted account');
      this.mutations.push({ kind: 'counts', account: number, time, counts: encodeCounts(settings.budgets.counts) });
    }
  }

  /** Whether earlier transactions have closed the period of this value date. */
  isClosed(effectiveAt: number): boolean {
    return this.#base.isClosed(effectiveAt);
  }

  close(before: number): void {
    this.closedBefore = Math.max(before, this.closedBefore ?? this.#base.closedBefore);
    this.mutations.push({ kind: 'close', time: this.closedBefore });
  }

  /** Without `grant`, it revokes the grant of that name. */
  setGrant(name: ByteString, grant?: GrantFields): void {
    const after = grant && new Grant(grant);
    this.grants ??= new Map();
    this.grants.set(name, after);
    this.mutations.push(after === undefined ? { kind: 'revoke', name } : { kind: 'grant', grant: after.fields });
  }

  post(from: DraftAccount, to: DraftAccount, amount: bigint, { isReversal = false, isForced = false, original }: LegOptions = {}): void {
    from.debits += amount;
    to.credits += amount;
    from.lastOffset = this.offset;
    to.lastOffset = this.offset;
    this.legCount++;
    this.mutations.push({
      kind: 'leg',
      isReversal,
      from: from.number,
      to: to.number,
      amount,
      previousOfFrom: from.previousOffset,
      previousOfTo: to.previousOffset,
      checkOfFrom: checkOf(from),
      checkOfTo: checkOf(to),
      fromPosition: from.position,
      toPosition: to.position,
      isForced,
      original,
    });
  }

  placeHold(hold: Hold): void {
    this.hasPlacedHold = true;
    this.mutations.push({ kind: 'hold', hold });
    this.#setHold(hold, hold, { reserves: hold.amount, reported: hold.amount });
  }

  adjustHold(hold: Hold, { amount, expiresAt }: Pick<Hold, 'amount' | 'expiresAt'>): void {
    const adjusted = { ...hold, amount, expiresAt };
    this.mutations.push({ kind: 'revision', digest: hold.digest, state: 'open', amount, captured: 0n, expiresAt });
    this.#setHold(adjusted, adjusted, { reserves: amount - hold.amount, reported: amount });
    this.#free(hold, hold.amount - amount);
  }

  /** `captured` is posted separately, and may exceed the hold. Unless the hold stays open, the rest is released. */
  changeHold(hold: Hold, state: HoldState, captured: bigint): Hold | EndedHold {
    const { digest, expiresAt, placedAt } = hold;
    const rest = captured < hold.amount ? hold.amount - captured : 0n;
    const amount = state === 'open' ? rest : 0n;
    const after = state === 'open' ? { ...hold, amount } : { state, placedAt, endedAt: this.offset, isCleared: false, last: hold };
    this.mutations.push({ kind: 'revision', digest, state, amount, captured, expiresAt });
    this.#setHold(hold, after, { reserves: amount - hold.amount, reported: rest });
    this.#free(hold, rest - amount);
    return after;
  }

  /** Records a late clearing, whose leg is posted separately. */
  clearHold(hold: Hold, ended: EndedHold, captured: bigint): void {
    this.mutations.push({ kind: 'revision', digest: hold.digest, state: ended.state, amount: 0n, captured, expiresAt: hold.expiresAt });
    this.#setHold(hold, { ...ended, isCleared: true }, { reserves: 0n, reported: 0n });
  }

  /** Records that the transaction at this offset, whose state was `before`, is returned whole. */
  markReversed(offset: number, before: ReversalState): void {
    if (before.number > 0) this.addStep(offset, before, { isEmpty: true });
    else this.#setReversal({ kind: 'reversed', offset }, REVERSED);
  }

  addStep(offset: number, before: ReversalState, change: Partial<ReversalStep>): void {
    const { isEmpty = false, isRestoring = false, returned = [], remaining = [], shares = [] } = change;
    const step: ReversalStep = { kind: 'step', offset, number: before.number + 1, isEmpty, isRestoring, returned, remaining, shares };
    this.#setReversal(step, step);
  }

  link(link: Link, offset: number, key: OtherKey): void {
    this.links ??= {};
    this.links[link] ??= new Map();
    this.links[link].set(offset, key);
  }

  #setReversal(mutation: Extract<Mutation, { readonly kind: 'reversed' | 'step' }>, after: ReversalState): void {
    this.reversed ??= new Map();
    this.reversed.set(mutation.offset, after);
    this.mutations.push(mutation);
  }

  #setHold(hold: Hold, after: Hold | EndedHold, { reserves, reported }: { readonly reserves: bigint; readonly reported: bigint }): void {
    const from = this.accountAt(hold.from);
    const to = this.accountAt(hold.to);
    from.heldDebits += reserves;
    to.heldCredits += reserves;
    this.holds ??= new Map();
    this.holds.set(hold.digest, after);
    const state = 'state' in after ? after.state : 'open';
    this.holdChanges ??= [];
    this.holdChanges.push({ id: hold.id, from: from.position, to: to.position, state, amount: reported, expiresAt: hold.expiresAt });
  }

  /** Returns what a hold frees, if anything, to the counts that include its placement. */
  #free({ from, placedAt }: Hold, amount: bigint): void {
    if (amount <= 0n) return;
    const payer = this.accountAt(from);
    const { budgets } = payer.settings;
    if (!isBudgeted(budgets)) return;
    const groups = budgets.groups.filter(({ joinedAt }) => joinedAt <= placedAt).map(({ account }) => this.peekAt(account));
    // A count is below the amount only after it has stopped at the largest value.
    const reduced = (count: Count): Count => ({ ...count, used: count.used > amount ? count.used - amount : 0n });
    const includesHold = ({ since }: Count): boolean => since <= placedAt;
    for (const owner of [payer, ...groups]) {
      const { counts } = owner.settings.budgets;
      if (counts.some(includesHold))
        this.setCounts(
          owner,
          counts.map((count) => (includesHold(count) ? reduced(count) : count)),
        );
    }
  }

  #findTouched(id: ByteString): DraftAccount | undefined {
    if (this.#byId !== undefined) return this.#byId.get(id);
    for (const account of this.accounts) if (account.id === id) return account;
    return undefined;
  }

  #add(state: AccountState, isCreated: boolean): DraftAccount {
    const { number, id, settings, debits, credits, heldDebits, heldCredits, lastOffset } = state;
    const position = this.accounts.length;
    const account = {
      number,
      id,
      settings,
      debits,
      credits,
      heldDebits,
      heldCredits,
      lastOffset,
      previousOffset: lastOffset,
      position,
      isCreated,
    };
    this.accounts.push(account);
    if (this.#byId !== undefined) this.#byId.set(id, account);
    else if (position === LINEAR_SEARCH_MAX) this.#byId = new Map(this.accounts.map((one) => [one.id, one]));
    return account;
  }
}

function checkOf({ credits, debits }: DraftAccount): number {
  return Number(BigInt.asUintN(32, credits - debits));
}
