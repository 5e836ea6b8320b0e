// The rules of the naive model: what each operation does to a copy of the books, and why it is declined.
import {
  type Account,
  type Attempt,
  amountOf,
  availableOf,
  type Books,
  balanceOf,
  type Capture,
  CONDITION_AMOUNTS,
  COUNTER_MAX,
  type Decline,
  type Details,
  type Grant,
  type Hold,
  hasRight,
  isDue,
  isIncompleteClearing,
  type Leg,
  NO_ATTEMPT,
  type Operation,
  type OperationOf,
  type Reason,
  type Reference,
  type Refund,
  type Reversals,
  type Source,
  type Tags,
  type Transaction,
  type Version,
} from './account-books.ts';
import { BudgetDraft, type BudgetSettings, settingsOf } from './budget-model.ts';
import { amountsOf, isInvalidRefund, isTarget, payersPart, refundLinksOf, reversalsOf, sharesOf, sumOf } from './refund-model.ts';

/** Format 2 records none of these. */
const NO_DETAILS = { changed: [], reverses: [], refundedLegs: [], forcedLegs: [], attempt: NO_ATTEMPT, failedOperation: undefined };

/** Thrown to abort a draft. It does not extend `Error`, because capturing stack traces would dominate the run time. */
class Declined {
  readonly decline: Decline;

  constructor(decline: Decline) {
    this.decline = decline;
  }
}

type HoldReference = { readonly hold: string; readonly amount?: bigint };
type Link = 'reverses' | 'partlyReverses' | 'reinstates';
type Counter = 'debits' | 'credits' | 'heldDebits' | 'heldCredits';

interface History {
  readonly committed: ReadonlyMap<string, Version>;
  readonly placements: ReadonlyMap<string, Version>;
  readonly endOf: (hold: string) => Version | undefined;
  readonly unreadable: readonly number[];
}

/** Runs one transaction on a copy of the books. */
export class Draft {
  readonly accounts: Map<string, Account>;
  readonly holds: Map<string, Hold>;
  readonly reversals: Map<string, Reversals>;
  readonly clearedLate: Set<string>;
  closedBefore: number;
  grants: ReadonlyMap<string, Grant>;
  readonly #budgets: BudgetDraft;
  readonly #before: Books;
  readonly #history: History;
  readonly #transaction: Transaction;
  readonly #timestamp: number;
  readonly #touched = new Set<string>();
  readonly #legs: Leg[] = [];
  readonly #changedHolds: Hold[] = [];
  readonly #forcedLegs: number[] = [];
  readonly #captures: Capture[] = [];
  readonly #created: string[] = [];
  readonly #changed: Details['changed'][number][] = [];
  readonly #links: Record<Link, Reference[]> = { reverses: [], partlyReverses: [], reinstates: [] };
  readonly #refunds: Refund[] = [];
  readonly #refundedLegs: Details['refundedLegs'][number][] = [];
  readonly #consulted: number[] = [];
  #tags: Tags;
  /** The legs or the hold that the current operation has tried so far. */
  #attempts: Attempt[] = [];
  /** The `leg` that a decline of the current operation reports. */
  #position = 0;
  #isInvalid = false;

  constructor(books: Books, history: History, transaction: Transaction) {
    this.accounts = new Map(books.accounts);
    this.holds = new Map(books.holds);
    this.reversals = new Map(books.reversals);
    this.clearedLate = new Set(books.clearedLate);
    this.closedBefore = books.closedBefore;
    this.grants = books.grants;
    this.#budgets = new BudgetDraft(books.budgets, transaction);
    this.#before = books;
    this.#history = history;
    this.#transaction = transaction;
    this.#timestamp = transaction.timestamp;
    this.#tags = transaction.tags ?? {};
  }

  decide(): Version {
    const { key, offset, timestamp, format, scope, operations, effectiveAt = timestamp } = this.#transaction;
    const firstPosting = operations.findIndex(({ kind }) => kind === 'leg' || kind === 'capture' || kind === 'reverse');
    const isClosed = firstPosting >= 0 && effectiveAt < this.closedBefore;
    let declined: Decline | undefined;
    let failed = -1;
    if (isClosed) {
      // This reason precedes all others, so the operations run only to find the first leg and the inherited tags.
      for (const operation of operations.slice(0, firstPosting + 1)) this.#try(operation);
      declined = { reason: 'PERIOD_CLOSED', leg: firstPosting, account: undefined };
      failed = firstPosting;
    } else while (declined === undefined && ++failed < operations.length) declined = this.#try(operations[failed] as Operation);
    const transaction = { key, offset, timestamp, format, scope, operations, effectiveAt, tags: this.#tags };
    const common = {
      ...transaction,
      consulted: this.#consulted,
      unreadable: this.#history.unreadable,
      isInvalid: this.#isInvalid && !isClosed,
      ...NO_DETAILS,
    };
    if (declined !== undefined) {
      const details = format === 3 && { attempt: this.#attempts.at(isClosed ? 0 : -1) ?? NO_ATTEMPT, failedOperation: failed };
      return { ...common, ...details, outcome: { declined }, legs: [], captures: [], refunds: [], books: this.#before };
    }
    const { accounts, holds, reversals, clearedLate, closedBefore, grants } = this;
    const balances = Object.fromEntries([...this.#touched].map((id) => [id, balanceOf(this.#account(id))]));
    const outcome = { legs: this.#legs, balances, holds: this.#changedHolds, created: this.#created };
    const books = { accounts, holds, reversals, clearedLate, closedBefore, grants, budgets: this.#budgets.books };
    const links = { reverses: this.#links.reverses, ...refundLinksOf(this.#links), refundedLegs: this.#refundedLegs };
    const details = format === 3 && { changed: this.#changed, ...links, forcedLegs: this.#forcedLegs };
    return { ...common, ...details, outcome, legs: this.#legs, captures: this.#captures, refunds: this.#refunds, books };
  }

  #try(operation: Operation): Decline | undefined {
    this.#attempts = [];
    try {
      this.#run(operation);
      return undefined;
    } catch (error) {
      if (error instanceof Declined) return error.decline;
      throw error;
    }
  }

  #run(operation: Operation): void {
    if (operation.kind === 'reverse') {
      this.#reverse(operation);
      return;
    }
    if ('from' in operation) this.#attempts.push({ from: operation.from || undefined, to: operation.to, amount: operation.amount });
    if (operation.kind === 'open') this.#open(operation);
    else if (operation.kind === 'update') this.#update(operation);
    else if (operation.kind === 'leg' && operation.sources !== undefined) this.#draw(operation, operation.sources);
    else if (operation.kind === 'leg') this.#transfer(operation);
    else if (operation.kind === 'hold') this.#hold(operation);
    else if (operation.kind === 'adjust') this.#adjust(operation);
    else if (operation.kind === 'require') this.#require(operation);
    else if (operation.kind === 'capture') this.#capture(operation);
    else if (operation.kind === 'release') this.#end(this.#openHold(operation), 'released');
    else if (operation.kind === 'closePeriod') this.closedBefore = Math.max(this.closedBefore, operation.before);
    else if (operation.kind === 'grant' || operation.kind === 'revoke') this.#changeGrant(operation);
    else this.#expire(operation.hold);
    this.#position++;
  }

  #changeGrant(operation: OperationOf<'grant' | 'revoke'>): void {
    const grants = new Map(this.grants);
    if (operation.kind === 'revoke') grants.delete(operation.name);
    else {
      const { kind: _, ...grant } = operation;
      grants.set(grant.name, grant);
    }
    this.grants = grants;
  }

  #open(operation: OperationOf<'open'>): void {
    const { id, asset, min = 0n, max = null, metadata = {} } = operation;
    const existing = this.accounts.get(id);
    if (existing === undefined) {
      this.#checkBudgetSettings({ id, asset }, operation);
      this.#budgets.open(id, operation);
      const counters = { debits: 0n, credits: 0n, heldDebits: 0n, heldCredits: 0n };
      this.accounts.set(id, { id, asset, ...counters, min, max, status: 'open', metadata, openedWith: { min, max } });
      this.#created.push(id);
      this.#changed.push({ id, asset, min, max, status: 'open', metadata, ...settingsOf(this.#budgets.books, id) });
    } else {
      const hasLimits = [existing, existing.openedWith].some((limits) => limits.min === min && limits.max === max);
      if (existing.asset !== asset || !hasLimits || !this.#budgets.matches(id, operation)) this.#decline('ACCOUNT_EXISTS', id);
    }
    this.#touched.add(id);
  }

  #update(update: OperationOf<'update'>): void {
    const account = this.#account(update.id);
    const { min = account.min, max = account.max, status = account.status, metadata = account.metadata } = update;
    this.accounts.set(account.id, { ...account, min, max, status, metadata });
    this.#checkBudgetSettings(account, update);
    this.#budgets.update(account.id, update);
    this.#changed.push({
      id: account.id,
      asset: account.asset,
      min,
      max,
      status,
      metadata,
      ...settingsOf(this.#budgets.books, account.id),
    });
    this.#touched.add(account.id);
  }

  #checkBudgetSettings({ id, asset }: Pick<Account, 'id' | 'asset'>, settings: BudgetSettings): void {
    this.#isInvalid ||= this.#budgets.hasUnknownZone(id, settings);
    for (const group of settings.budgetGroups ?? []) if (this.#account(group).asset !== asset) this.#decline('ASSET_MISMATCH', group);
  }

  #transfer(leg: Leg & { readonly force?: boolean }): void {
    const amount = this.#check(leg);
    this.#post({ ...leg, amount });
    if (leg.force !== true) this.#budgets.spend(leg.from, amount);
  }

  #declineForBudget({ owner, payer }: { readonly owner: string; readonly payer: string }): never {
    const { scope } = this.#transaction;
    const grant = scope === undefined ? undefined : this.grants.get(scope);
    this.#decline('BUDGET_EXCEEDED', grant === undefined || hasRight(grant, 'read', owner) ? owner : payer);
  }

  /** Checks a leg or a new hold, in the documented order of reasons. Returns the amount that moves. */
  #check(leg: Leg & { readonly upTo?: boolean; readonly atLeast?: bigint; readonly force?: boolean; readonly isRefund?: boolean }): bigint {
    const from = this.#account(leg.from);
    const to = this.#account(leg.to);
    if (from.asset !== to.asset) this.#decline('ASSET_MISMATCH', from.id);
    this.#checkNotClosed(leg);
    if (from.status === 'frozen' && leg.force !== true) this.#decline('ACCOUNT_FROZEN', from.id);
    const mayDebit = from.min === null ? undefined : availableOf(from) - from.min;
    const mayCredit = to.max === null ? undefined : to.max - balanceOf(to) - to.heldCredits;
    const rooms = leg.force === true || leg.isRefund === true ? [] : this.#budgets.roomsOf(from.id);
    let { amount } = leg;
    if (leg.upTo === true) {
      amount = leastOf([amount, ...rooms.map(({ room }) => room)]);
      if (mayDebit !== undefined && amount > mayDebit) amount = mayDebit;
      if (mayCredit !== undefined && amount > mayCredit) amount = mayCredit;
      const { atLeast = 0n } = leg;
      if (amount < atLeast) amount = atLeast;
    }
    if (from.debits + from.heldDebits + amount > COUNTER_MAX) this.#decline('OVERFLOW', from.id);
    if (to.credits + to.heldCredits + amount > COUNTER_MAX) this.#decline('OVERFLOW', to.id);
    if (amount === 0n || (leg.force === true && this.#mayExceedMax(to.id))) return amount;
    if (mayDebit !== undefined && amount > mayDebit && leg.force !== true) this.#decline('INSUFFICIENT_FUNDS', from.id);
    for (const { owner, room } of rooms) if (amount > room) this.#declineForBudget({ owner, payer: from.id });
    if (mayCredit !== undefined && amount > mayCredit) this.#decline('LIMIT_EXCEEDED', to.id);
    return amount;
  }

  /** A decline reports the whole amount, and the source that fails or else the last one. */
  #draw({ to, amount, upTo = false, atLeast = 1n }: OperationOf<'leg'>, sources: readonly Source[]): void {
    const attempt = (from: string): Account => {
      this.#attempts.push({ from, to, amount });
      return this.#account(from);
    };
    const payers = sources.map((source) => ({ ...source, ...attempt(source.account) }));
    const payee = this.#account(to);
    for (const { id } of payers) if (attempt(id).asset !== payee.asset) this.#decline('ASSET_MISMATCH', id);
    if (payee.status === 'closed') this.#decline('ACCOUNT_CLOSED', to);
    const offers = payers.map((payer) => {
      const floors = [payer.min, payer.keep].filter((floor) => typeof floor === 'bigint');
      const offer = leastOf([payer.atMost ?? amount, ...floors.map((floor) => availableOf(payer) - floor)]);
      return payer.status === 'open' && offer > 0n ? offer : 0n;
    });
    const required = upTo ? atLeast : amount;
    if (sumOf(offers) < required) this.#decline('INSUFFICIENT_FUNDS', payers.at(-1)?.id);
    const room = payee.max === null ? amount : payee.max - balanceOf(payee) - payee.heldCredits;
    const total = room < required ? required : leastOf([amount, room]);
    const trial = this.#budgets.copy();
    const given: bigint[] = [];
    const limits: { owner: string; payer: string }[] = [];
    for (const [at, { id: payer }] of payers.entries()) {
      const wanted = leastOf([offers[at] as bigint, total - sumOf(given)]);
      const tooSmall = trial.roomsOf(payer).filter((one) => one.room < wanted);
      limits.push(...tooSmall.map(({ owner }) => ({ owner, payer })));
      given.push(leastOf([wanted, ...tooSmall.map((one) => one.room)]));
      trial.spend(payer, given[at] as bigint);
    }
    const [limit] = limits;
    if (limit !== undefined && sumOf(given) < required) this.#declineForBudget({ ...limit, payer: attempt(limit.payer).id });
    for (const [at, { id }] of payers.entries()) {
      const leg = { from: attempt(id).id, to, amount: given[at] as bigint };
      if (leg.amount > 0n) this.#transfer(leg);
    }
  }

  #mayExceedMax(id: string): boolean {
    const { scope } = this.#transaction;
    if (scope === undefined) return true;
    const grant = this.grants.get(scope);
    return grant !== undefined && hasRight(grant, 'force', id);
  }

  #checkNotClosed({ from, to }: Leg): void {
    for (const id of [from, to]) if (this.#account(id).status === 'closed') this.#decline('ACCOUNT_CLOSED', id);
  }

  #post({ from, to, amount, force }: Leg & { readonly force?: boolean }): void {
    if (force === true) this.#forcedLegs.push(this.#legs.length);
    this.#add(from, 'debits', amount);
    this.#add(to, 'credits', amount);
    this.#legs.push({ from, to, amount });
  }

  #hold({ id, from, to, amount: wanted, upTo = false, atLeast = 1n, expiresInMs, expiresAt }: OperationOf<'hold'>): void {
    if (this.holds.has(id)) this.#decline('HOLD_EXISTS');
    const amount = this.#check({ from, to, amount: wanted, upTo, atLeast });
    this.#reserve({ from, to, amount });
    this.#budgets.spend(from, amount, id);
    const expiry = expiresInMs === undefined ? expiresAt : this.#timestamp + expiresInMs;
    this.#setHold({ id, from, to, amount, state: 'open', expiresAt: expiry === undefined ? undefined : Math.max(0, expiry) });
  }

  #adjust({ hold: id, by, expiresAt }: OperationOf<'adjust'>): void {
    const hold = this.#openHold({ hold: id, amount: by < 0n ? -by : by });
    const amount = hold.amount + by;
    if (amount < 0n) this.#decline('EXCEEDS_HOLD');
    if (by < 0n && amount === 0n) {
      this.#end(hold, 'released');
      return;
    }
    if (by > 0n) this.#check({ ...hold, amount: by });
    if (by > 0n) this.#budgets.spend(hold.from, by);
    else this.#budgets.free(hold.from, -by, id);
    this.#reserve({ ...hold, amount: by });
    this.#setHold({ ...hold, amount, expiresAt: expiresAt === undefined ? hold.expiresAt : Math.max(0, expiresAt) });
  }

  #capture(capture: OperationOf<'capture'>): void {
    const hold = this.#findHold(capture);
    if (this.clearedLate.has(hold.id)) this.#decline('HOLD_CAPTURED');
    const isLate = hold.state === 'open' ? this.#countsAsExpired(hold) : hold.state !== 'captured';
    if (isLate && capture.excess === 'forced') {
      this.#clearLate(hold, capture);
      return;
    }
    this.#checkOpen(hold);
    const { amount = hold.amount, keepRest = false } = capture;
    const excess = amount > hold.amount ? amount - hold.amount : 0n;
    if (excess > 0n && capture.excess === undefined) this.#decline('EXCEEDS_HOLD');
    this.#checkNotClosed(hold);
    if (excess > 0n) this.#check({ ...hold, amount: excess, force: capture.excess === 'forced' });
    this.#budgets.spend(hold.from, excess);
    this.#reserve({ ...hold, amount: excess - amount });
    this.#post({ ...hold, amount, force: capture.excess === 'forced' });
    this.#captures.push({ hold: hold.id, amount, excess, isLate: false });
    const rest = { ...hold, amount: hold.amount + excess - amount };
    if (keepRest && rest.amount > 0n) this.#setHold(rest);
    else this.#end(rest, 'captured');
  }

  #clearLate(hold: Hold, capture: OperationOf<'capture'>): void {
    const { amount = 0n } = capture;
    const end = this.#history.endOf(hold.id);
    if (isIncompleteClearing(capture)) this.#isInvalid = true;
    else this.#attempts = end === undefined || this.#consult(end) ? [{ from: hold.from, to: hold.to, amount }] : [];
    if (hold.state === 'open') this.#end(hold, 'expired');
    this.#post({ ...hold, amount: this.#check({ ...hold, amount, force: true }), force: true });
    this.#budgets.spend(hold.from, amount);
    this.#captures.push({ hold: hold.id, amount, excess: amount, isLate: true });
    this.#changedHolds.push({ ...hold, state: hold.state === 'open' ? 'expired' : hold.state, amount: 0n });
    this.clearedLate.add(hold.id);
  }

  #require(condition: OperationOf<'require'>): void {
    const account = this.#account(condition.account);
    const isMet = CONDITION_AMOUNTS.every((name) => {
      const amount = amountOf(account, name);
      const { eq = amount, gte = amount, lte = amount } = condition[name] ?? {};
      return amount === eq && amount >= gte && amount <= lte;
    });
    if (!isMet || (condition.status ?? account.status) !== account.status) this.#decline('CONDITION_FAILED', account.id);
    this.#touched.add(account.id);
  }

  #expire(id: string): void {
    const hold = this.holds.get(id);
    if (hold?.state !== 'open') throw new Error(`hold ${id} expires, but it is ${hold?.state ?? 'unknown'}`);
    if (!isDue(hold, this.#timestamp)) throw new Error(`hold ${id} expires at ${this.#timestamp}, but it is due at ${hold.expiresAt}`);
    this.#inherit(this.#history.placements.get(id));
    this.#end(hold, 'expired');
  }

  #reverse(operation: OperationOf<'reverse'>): void {
    const original = this.#history.committed.get(operation.of);
    if (original === undefined) this.#decline('UNKNOWN_TRANSFER');
    const { reversedBy } = reversalsOf(this, original);
    if (!this.#consult(original)) {
      if (reversedBy !== undefined) this.#decline('ALREADY_REVERSED');
      if (!isTarget(operation, original)) this.#decline('UNKNOWN_TRANSFER');
      return;
    }
    this.#inherit(original);
    if (!isTarget(operation, original)) this.#decline('UNKNOWN_TRANSFER');
    if (isInvalidRefund(operation, () => original)) this.#isInvalid = true;
    else if (reversedBy !== undefined) {
      this.#attempts = original.legs.slice(-1).map((leg) => oppositeOf(leg));
      this.#decline('ALREADY_REVERSED');
    } else this.#return(operation, original);
  }

  #return(operation: OperationOf<'reverse'>, original: Version): void {
    const { key, offset, legs } = original;
    const before = reversalsOf(this, original);
    const amounts = operation.amount === undefined ? (operation.amounts ?? before.left) : this.#divide(operation.amount, original);
    const left = before.left.map((amount, at) => amount - (amounts[at] as bigint));
    const isWhole = `${amounts}` === `${amountsOf(legs)}`;
    const posted = legs
      .map((leg, at) => ({ at, leg: oppositeOf(leg, amounts[at]) }))
      .filter(({ leg }) => isWhole || leg.amount !== 0n)
      .reverse();
    for (const [position, { at, leg }] of posted.entries()) {
      if ((left[at] as bigint) >= 0n) continue;
      this.#attempts.push(leg);
      this.#position += position;
      this.#decline('EXCEEDS_ORIGINAL');
    }
    const { force = false } = operation;
    for (const { at, leg } of posted) {
      this.#attempts.push(leg);
      if (leg.amount !== 0n) this.#check({ ...leg, force, isRefund: true });
      if (!isWhole) this.#refundedLegs.push({ leg: this.#legs.length, offset, originalLeg: at });
      this.#post({ ...leg, force });
      this.#position++;
    }
    const own = { key: this.#transaction.key, offset: this.#transaction.offset };
    const reversedBy = sumOf(left) === 0n ? own : undefined;
    const steps = [...before.steps, { offset: own.offset, isWhole }];
    this.reversals.set(key, { left, base: operation.amount === undefined ? left : before.base, reversedBy, steps });
    if (operation.reinstate) for (const refund of original.refunds) this.#restore(refund);
    else this.#refunds.push({ of: key, amounts, isWhole, isFirst: before.steps.length === 0 });
    const links = this.#links[operation.reinstate ? 'reinstates' : reversedBy ? 'reverses' : 'partlyReverses'];
    if (!links.some((link) => link.key === key)) links.push({ key, offset });
  }

  #divide(amount: bigint, original: Version): bigint[] {
    const { left, base } = reversalsOf(this, original);
    const legs = original.legs.map((leg, at) => ({
      from: leg.from,
      to: leg.amount > 0n ? leg.to : '',
      amount: base[at] as bigint,
      asset: this.#account(leg.from).asset,
    }));
    if (amount > payersPart(legs, left)) {
      this.#attempts.push(oppositeOf(original.legs[0] as Leg, amount));
      this.#decline('EXCEEDS_ORIGINAL');
    }
    const returned = base.map((whole, at) => whole - (left[at] as bigint));
    return sharesOf(legs, payersPart(legs, returned) + amount).map((share, at) => share - (returned[at] as bigint));
  }

  #restore({ of, amounts }: Refund): void {
    const before = this.reversals.get(of) as Reversals;
    const left = before.left.map((amount, at) => amount + (amounts[at] as bigint));
    const steps = [...before.steps, { offset: this.#transaction.offset, isRestoring: true }];
    this.reversals.set(of, { left, base: left, reversedBy: undefined, steps });
  }

  /** Earlier values take precedence, and the request's own come first. */
  #inherit(source: Version | undefined): void {
    this.#tags = { ...source?.tags, ...this.#tags };
  }

  /** Returns whether the transaction can be read from the log. */
  #consult({ offset }: Version): boolean {
    this.#consulted.push(offset);
    return !this.#history.unreadable.includes(offset);
  }

  /** Without an `amount`, the attempt is of what is still held or, for an ended hold, of what was placed. */
  #findHold({ hold: id, amount }: HoldReference): Hold {
    const hold = this.holds.get(id);
    const placement = this.#history.placements.get(id);
    const isEnded = hold !== undefined && hold.state !== 'open';
    const isReadable = !isEnded || placement === undefined || this.#consult(placement);
    const changes = placement !== undefined && 'holds' in placement.outcome ? placement.outcome.holds : this.#changedHolds;
    const known = isEnded ? changes.find((change) => change.id === id) : hold;
    if (isReadable) this.#inherit(placement);
    this.#attempts.push(isReadable ? { from: known?.from, to: known?.to, amount: amount ?? known?.amount } : { ...NO_ATTEMPT, amount });
    return hold ?? this.#decline('UNKNOWN_HOLD');
  }

  #openHold(reference: HoldReference): Hold {
    return this.#checkOpen(this.#findHold(reference));
  }

  #checkOpen(hold: Hold): Hold {
    if (hold.state === 'captured') this.#decline('HOLD_CAPTURED');
    if (hold.state === 'released') this.#decline('HOLD_RELEASED');
    if (hold.state === 'expired' || this.#countsAsExpired(hold)) this.#decline('HOLD_EXPIRED');
    return hold;
  }

  #countsAsExpired(hold: Hold): boolean {
    return this.#transaction.isPaused !== true && isDue(hold, this.#timestamp);
  }

  #end(hold: Hold, state: Hold['state']): void {
    this.#budgets.free(hold.from, hold.amount, hold.id);
    this.#reserve({ ...hold, amount: -hold.amount });
    this.#setHold({ ...hold, state });
  }

  #setHold(hold: Hold): void {
    this.holds.set(hold.id, hold);
    this.#changedHolds.push(hold);
  }

  #reserve({ from, to, amount }: Leg): void {
    this.#add(from, 'heldDebits', amount);
    this.#add(to, 'heldCredits', amount);
  }

  #add(id: string, counter: Counter, amount: bigint): void {
    const account = this.#account(id);
    this.accounts.set(id, { ...account, [counter]: account[counter] + amount });
    this.#touched.add(id);
  }

  #account(id: string): Account {
    return this.accounts.get(id) ?? this.#decline('UNKNOWN_ACCOUNT', id);
  }

  #decline(reason: Reason, account?: string): never {
    throw new Declined({ reason, leg: this.#position, account });
  }
}

function oppositeOf(leg: Leg, amount = leg.amount): Leg {
  return { from: leg.to, to: leg.from, amount };
}

function leastOf(amounts: readonly bigint[]): bigint {
  return amounts.find((amount) => amounts.every((other) => amount <= other)) as bigint;
}
