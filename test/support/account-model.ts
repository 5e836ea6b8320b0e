// A naive model of accounts, written from the public API without the code of consensus/accounts. It copies its Maps
// for every transaction and keeps each version, so "all or nothing" and past balances need no logic of their own.
// Idempotency is left to the caller, which applies each key at most once.

export const COUNTER_MAX = 2n ** 128n - 1n;

export const REASONS = [
  'UNKNOWN_ACCOUNT',
  'ASSET_MISMATCH',
  'ACCOUNT_CLOSED',
  'ACCOUNT_FROZEN',
  'OVERFLOW',
  'INSUFFICIENT_FUNDS',
  'LIMIT_EXCEEDED',
  'ACCOUNT_EXISTS',
  'HOLD_EXISTS',
  'UNKNOWN_HOLD',
  'HOLD_CAPTURED',
  'HOLD_RELEASED',
  'HOLD_EXPIRED',
  'EXCEEDS_HOLD',
  'UNKNOWN_TRANSFER',
  'ALREADY_REVERSED',
  'PERIOD_CLOSED',
] as const;

export type Reason = (typeof REASONS)[number];
export type Status = 'open' | 'frozen' | 'closed';
export type Metadata = Readonly<Record<string, string | number>>;
type Limit = bigint | null;

export interface Leg {
  readonly from: string;
  readonly to: string;
  readonly amount: bigint;
}

export type Operation =
  | { readonly kind: 'open'; readonly id: string; readonly asset: string; min?: Limit; max?: Limit; metadata?: Metadata }
  | { readonly kind: 'update'; readonly id: string; min?: Limit; max?: Limit; status?: Status; metadata?: Metadata }
  | ({ readonly kind: 'leg'; upTo?: boolean } & Leg)
  | ({ readonly kind: 'hold'; readonly id: string; expiresInMs?: number } & Leg)
  | { readonly kind: 'capture'; readonly hold: string; amount?: bigint; keepRest?: boolean }
  | { readonly kind: 'release'; readonly hold: string }
  | { readonly kind: 'reverse'; readonly of: string }
  /** Only the cluster submits this operation. */
  | { readonly kind: 'expire'; readonly hold: string };

export interface Account {
  readonly id: string;
  readonly asset: string;
  readonly debits: bigint;
  readonly credits: bigint;
  readonly heldDebits: bigint;
  readonly heldCredits: bigint;
  readonly min: Limit;
  readonly max: Limit;
  readonly status: Status;
  readonly metadata: Metadata;
  readonly openedWith: { readonly min: Limit; readonly max: Limit };
}

/** `amount` is what the hold reserves while it is open, and afterwards what was freed without being posted. */
export interface Hold extends Leg {
  readonly id: string;
  readonly state: 'open' | 'captured' | 'released' | 'expired';
  readonly expiresAt: number | undefined;
}

export interface Decline {
  readonly reason: Reason;
  readonly leg: number;
  readonly account: string | undefined;
}

export interface Effects {
  readonly legs: readonly Leg[];
  readonly balances: Readonly<Record<string, bigint>>;
  readonly holds: readonly Hold[];
  readonly created: readonly string[];
}

export type Outcome = Effects | { readonly declined: Decline };

export interface Transaction {
  readonly key: string;
  readonly offset: number;
  readonly timestamp: number;
  readonly operations: readonly Operation[];
}

export interface StatementLine {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: string;
  readonly counterparty: string;
  readonly amount: bigint;
  readonly balance: bigint;
}

export interface Books {
  readonly accounts: ReadonlyMap<string, Account>;
  /** Includes ended holds. In creation order. */
  readonly holds: ReadonlyMap<string, Hold>;
  /** The keys of the transactions that were reversed. */
  readonly reversed: ReadonlySet<string>;
}

const NO_BOOKS: Books = { accounts: new Map(), holds: new Map(), reversed: new Set() };

export function balanceOf(account: Account): bigint {
  return account.credits - account.debits;
}

export function availableOf(account: Account): bigint {
  return balanceOf(account) - account.heldDebits;
}

export class AccountModel {
  readonly #versions: { readonly transaction: Transaction; readonly effects: Effects; readonly books: Books }[] = [];
  /** The legs of each transaction that `reverse` may name, by key. */
  readonly #reversible = new Map<string, readonly Leg[]>();

  get books(): Books {
    return this.#versions.at(-1)?.books ?? NO_BOOKS;
  }

  /** The books right after this offset. */
  booksAt(offset: number): Books {
    return this.#versions.findLast(({ transaction }) => transaction.offset <= offset)?.books ?? NO_BOOKS;
  }

  /** Transactions must be applied in log order. Throws if a hold is expired that is not open and due. */
  apply(transaction: Transaction): Outcome {
    const draft = new Draft(this.books, this.#reversible, transaction.timestamp);
    try {
      for (const operation of transaction.operations) draft.run(operation);
    } catch (error) {
      if (error instanceof Declined) return { declined: error.decline };
      throw error;
    }
    const { accounts, holds, reversed } = draft;
    const effects = draft.effects();
    this.#versions.push({ transaction, effects, books: { accounts, holds, reversed } });
    if (transaction.operations.some(({ kind }) => kind === 'leg' || kind === 'capture'))
      this.#reversible.set(transaction.key, effects.legs);
    return effects;
  }

  /** The open holds that are due to expire. */
  dueAt(timestamp: number): Hold[] {
    return [...this.books.holds.values()].filter((hold) => hold.state === 'open' && isDue(hold, timestamp));
  }

  /** One line for each posted leg of the account, oldest first. */
  statement(id: string): StatementLine[] {
    const lines: StatementLine[] = [];
    let balance = 0n;
    for (const { transaction, effects } of this.#versions) {
      const { offset, timestamp, key } = transaction;
      for (const leg of effects.legs) {
        if (leg.from !== id && leg.to !== id) continue;
        const amount = leg.from === id ? -leg.amount : leg.amount;
        balance += amount;
        lines.push({ offset, timestamp, key, counterparty: leg.from === id ? leg.to : leg.from, amount, balance });
      }
    }
    return lines;
  }
}

/** The posted counters of the accounts whose id begins with the prefix, summed by asset. */
export function totalsOf({ accounts }: Books, prefix = ''): Record<string, { debits: bigint; credits: bigint; balance: bigint }> {
  const assets: ReturnType<typeof totalsOf> = {};
  for (const account of accounts.values()) {
    if (!account.id.startsWith(prefix)) continue;
    const { debits = 0n, credits = 0n, balance = 0n } = assets[account.asset] ?? {};
    assets[account.asset] = { debits: debits + account.debits, credits: credits + account.credits, balance: balance + balanceOf(account) };
  }
  return assets;
}

/** The open holds from or to an account, in creation order. */
export function openHoldsOf({ holds }: Books, id: string): Hold[] {
  return [...holds.values()].filter((hold) => hold.state === 'open' && (hold.from === id || hold.to === id));
}

function isDue(hold: Hold, timestamp: number): boolean {
  return hold.expiresAt !== undefined && timestamp >= hold.expiresAt;
}

/** Thrown to abort a draft. It does not extend `Error`, because capturing stack traces would dominate the run time. */
class Declined {
  readonly decline: Decline;

  constructor(decline: Decline) {
    this.decline = decline;
  }
}

type Counter = 'debits' | 'credits' | 'heldDebits' | 'heldCredits';

/** Runs one transaction on a copy of the books. */
class Draft {
  readonly accounts: Map<string, Account>;
  readonly holds: Map<string, Hold>;
  readonly reversed: Set<string>;
  readonly #reversible: ReadonlyMap<string, readonly Leg[]>;
  readonly #timestamp: number;
  readonly #touched = new Set<string>();
  readonly #legs: Leg[] = [];
  readonly #changedHolds: Hold[] = [];
  readonly #created: string[] = [];
  /** The `leg` that a decline of the current operation reports. */
  #position = 0;

  constructor(books: Books, reversible: ReadonlyMap<string, readonly Leg[]>, timestamp: number) {
    this.accounts = new Map(books.accounts);
    this.holds = new Map(books.holds);
    this.reversed = new Set(books.reversed);
    this.#reversible = reversible;
    this.#timestamp = timestamp;
  }

  run(operation: Operation): void {
    if (operation.kind === 'reverse') {
      this.#reverse(operation.of);
      return;
    }
    if (operation.kind === 'open') this.#open(operation);
    else if (operation.kind === 'update') this.#update(operation);
    else if (operation.kind === 'leg') this.#post({ ...operation, amount: this.#check(operation) });
    else if (operation.kind === 'hold') this.#hold(operation);
    else if (operation.kind === 'capture') this.#capture(operation);
    else if (operation.kind === 'release') this.#end(this.#openHold(operation.hold), 'released');
    else this.#expire(operation.hold);
    this.#position++;
  }

  effects(): Effects {
    const balances = Object.fromEntries([...this.#touched].map((id) => [id, balanceOf(this.#account(id))]));
    return { legs: this.#legs, balances, holds: this.#changedHolds, created: this.#created };
  }

  #open({ id, asset, min = 0n, max = null, metadata = {} }: Extract<Operation, { kind: 'open' }>): void {
    const existing = this.accounts.get(id);
    if (existing === undefined) {
      const counters = { debits: 0n, credits: 0n, heldDebits: 0n, heldCredits: 0n };
      this.accounts.set(id, { id, asset, ...counters, min, max, status: 'open', metadata, openedWith: { min, max } });
      this.#created.push(id);
    } else if (existing.asset !== asset || ![existing, existing.openedWith].some((limits) => limits.min === min && limits.max === max)) {
      this.#decline('ACCOUNT_EXISTS', id);
    }
    this.#touched.add(id);
  }

  #update(update: Extract<Operation, { kind: 'update' }>): void {
    const account = this.#account(update.id);
    const { min = account.min, max = account.max, status = account.status, metadata = account.metadata } = update;
    this.accounts.set(account.id, { ...account, min, max, status, metadata });
    this.#touched.add(account.id);
  }

  /** Checks a leg or a new hold, in the documented order of reasons. Returns the amount that moves. */
  #check(leg: Leg & { readonly upTo?: boolean }): bigint {
    const from = this.#account(leg.from);
    const to = this.#account(leg.to);
    if (from.asset !== to.asset) this.#decline('ASSET_MISMATCH', from.id);
    this.#checkNotClosed(leg);
    if (from.status === 'frozen') this.#decline('ACCOUNT_FROZEN', from.id);
    const mayDebit = from.min === null ? undefined : availableOf(from) - from.min;
    const mayCredit = to.max === null ? undefined : to.max - balanceOf(to) - to.heldCredits;
    let { amount } = leg;
    if (leg.upTo === true) {
      if (mayDebit !== undefined && amount > mayDebit) amount = mayDebit;
      if (mayCredit !== undefined && amount > mayCredit) amount = mayCredit;
      if (amount < 0n) amount = 0n;
    }
    if (from.debits + from.heldDebits + amount > COUNTER_MAX) this.#decline('OVERFLOW', from.id);
    if (to.credits + to.heldCredits + amount > COUNTER_MAX) this.#decline('OVERFLOW', to.id);
    if (amount === 0n) return amount;
    if (mayDebit !== undefined && amount > mayDebit) this.#decline('INSUFFICIENT_FUNDS', from.id);
    if (mayCredit !== undefined && amount > mayCredit) this.#decline('LIMIT_EXCEEDED', to.id);
    return amount;
  }

  #checkNotClosed({ from, to }: Leg): void {
    for (const id of [from, to]) if (this.#account(id).status === 'closed') this.#decline('ACCOUNT_CLOSED', id);
  }

  #post({ from, to, amount }: Leg): void {
    this.#add(from, 'debits', amount);
    this.#add(to, 'credits', amount);
    this.#legs.push({ from, to, amount });
  }

  #hold({ id, from, to, amount, expiresInMs }: Extract<Operation, { kind: 'hold' }>): void {
    if (this.holds.has(id)) this.#decline('HOLD_EXISTS');
    this.#check({ from, to, amount });
    this.#reserve({ from, to, amount });
    this.#setHold({
      id,
      from,
      to,
      amount,
      state: 'open',
      expiresAt: expiresInMs === undefined ? undefined : this.#timestamp + expiresInMs,
    });
  }

  #capture(capture: Extract<Operation, { kind: 'capture' }>): void {
    const hold = this.#openHold(capture.hold);
    const { amount = hold.amount, keepRest = false } = capture;
    if (amount > hold.amount) this.#decline('EXCEEDS_HOLD');
    this.#checkNotClosed(hold);
    this.#reserve({ ...hold, amount: -amount });
    this.#post({ ...hold, amount });
    const rest = { ...hold, amount: hold.amount - amount };
    if (keepRest && rest.amount > 0n) this.#setHold(rest);
    else this.#end(rest, 'captured');
  }

  #expire(id: string): void {
    const hold = this.holds.get(id);
    if (hold?.state !== 'open') throw new Error(`hold ${id} expires, but it is ${hold?.state ?? 'unknown'}`);
    if (!isDue(hold, this.#timestamp)) throw new Error(`hold ${id} expires at ${this.#timestamp}, but it is due at ${hold.expiresAt}`);
    this.#end(hold, 'expired');
  }

  #reverse(key: string): void {
    const legs = this.#reversible.get(key);
    if (legs === undefined) this.#decline('UNKNOWN_TRANSFER');
    if (this.reversed.has(key)) this.#decline('ALREADY_REVERSED');
    for (const { from, to, amount } of legs.toReversed()) this.run({ kind: 'leg', from: to, to: from, amount });
    this.reversed.add(key);
  }

  #openHold(id: string): Hold {
    const hold = this.holds.get(id);
    if (hold === undefined) this.#decline('UNKNOWN_HOLD');
    if (hold.state === 'captured') this.#decline('HOLD_CAPTURED');
    if (hold.state === 'released') this.#decline('HOLD_RELEASED');
    if (hold.state === 'expired' || isDue(hold, this.#timestamp)) this.#decline('HOLD_EXPIRED');
    return hold;
  }

  #end(hold: Hold, state: Hold['state']): void {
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
