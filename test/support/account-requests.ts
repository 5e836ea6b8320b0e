// Random account requests for the model comparison and the simulator. They use the model's books to target boundary
// cases: exactly the available amount, one more than a hold, a carry between the words of a counter.

import type { Random } from '../../cmd/shared/random.ts';
import {
  type Account,
  availableOf,
  type Books,
  balanceOf,
  COUNTER_MAX,
  type Format,
  formatNeeded,
  type Leg,
  type Metadata,
  type Operation,
  type OperationOf,
  type Request,
} from './account-books.ts';
import { AccountLabels } from './account-labels.ts';
import { BudgetOperations } from './budget-operations.ts';
import { CardOperations } from './card-operations.ts';
import { RefundOperations } from './refund-operations.ts';

/** `mixed` needs `transact` or `begin()`, and so has no `upTo`. The others are one call of `ledger.accounts()`. */
export type Call = BasicCall | 'adjust' | 'grant' | 'revoke';
type BasicCall = 'open' | 'update' | 'transfer' | 'hold' | 'capture' | 'release' | 'reverse' | 'closePeriod' | 'mixed';

export interface AccountRequest extends Request {
  readonly key: string;
  readonly call: Call;
  readonly commitBefore?: number | undefined;
}

export interface AccountRequestsOptions {
  /** The latest known books. They may lag behind the submitted requests. */
  readonly books: () => Books;
  /** The latest known time of the cluster. */
  readonly now: () => number;
  /** Holds expire after one of these times, or never. */
  readonly expiriesMs: readonly number[];
  /** The beginning of its keys and hold ids. Default: none. */
  readonly prefix?: string;
  /** Adds the operations of card-operations.ts, and `commitBefore`. */
  readonly cards?: { readonly clock: () => number; readonly format: () => Format; readonly share?: number } | undefined;
  /** Adds the operations of refund-operations.ts. */
  readonly hasRefunds?: boolean | undefined;
  /** Adds the operations of budget-operations.ts, with these time zones. */
  readonly budgetZones?: readonly string[] | undefined;
}

/** Amounts of this asset go up to the largest counter. */
const HUGE_ASSET = 'WÉ/18';
const ASSETS = ['EUR/2', 'EUR/2', 'EUR/2', HUGE_ASSET];
/** Names that are prefixes of each other, multi-byte characters, and a name that is unsafe as an object property. */
const NAMES = ['users:', 'users:a', 'shop', 'zoë:', '口座', '__proto__'];
const WORD_BITS = [31n, 32n, 53n, 63n, 64n, 96n];
const ACCOUNTS_MAX = 24;
/** Requests usually refer to one of this many most recent keys or holds, which may still be pending. */
const RECENT = 6;
const CARDS_SHARE = 0.45;
const REFUNDS_SHARE = 0.7;
const BUDGETS_SHARE = 0.85;
/** Of refunds or budgets, before the cluster has their format. */
const EARLY_SHARE = 0.1;
const TIME_LIMITS_MS = [0, 1, 2, 5, 20, 500, 5_000];

const WEIGHTS: Readonly<Record<BasicCall, number>> = {
  transfer: 30,
  hold: 16,
  capture: 14,
  release: 6,
  reverse: 10,
  update: 7,
  open: 5,
  closePeriod: 3,
  mixed: 12,
};
const CALLS = Object.entries(WEIGHTS).flatMap(([call, weight]) => Array<BasicCall>(weight).fill(call as BasicCall));
const PARTS = CALLS.filter((call) => call !== 'mixed' && call !== 'closePeriod');
const DATED_CALLS: readonly Call[] = ['transfer', 'capture', 'reverse', 'mixed'];

/** Money enters through the accounts without a lower limit. */
const FIRST_ACCOUNTS: readonly Operation[] = [
  { kind: 'open', id: 'bank', asset: 'EUR/2', min: null },
  { kind: 'open', id: 'users:alice', asset: 'EUR/2' },
  { kind: 'open', id: 'users:bob', asset: 'EUR/2', min: -50n, max: 400n },
  { kind: 'open', id: 'mint', asset: HUGE_ASSET, min: null },
  { kind: 'open', id: 'vault', asset: HUGE_ASSET },
];

export class AccountRequests {
  readonly #random: Random;
  readonly #options: AccountRequestsOptions;
  readonly #prefix: string;
  readonly #labels: AccountLabels;
  readonly #cards: CardOperations | undefined;
  readonly #refunds: RefundOperations | undefined;
  readonly #budgets: BudgetOperations | undefined;
  /** The operations of the next requests. */
  readonly #planned: Operation[][] = [];
  readonly #keys: string[] = [];
  /** The keys of transfers and captures. A key is added again whenever a reversal names it. */
  readonly #payments: string[] = [];
  readonly #holds: string[] = [];

  constructor(random: Random, options: AccountRequestsOptions) {
    this.#random = random;
    this.#options = options;
    this.#prefix = options.prefix ?? '';
    this.#labels = new AccountLabels(random.fork('labels'), options);
    const choices = { newHold: () => this.#hold(), holdId: () => this.#holdId(), accountId: () => this.#idOf(this.#account()) };
    this.#cards = options.cards && new CardOperations(random.fork('cards'), { ...options, ...options.cards, ...choices });
    const someKey = () => this.#reverse().of;
    this.#refunds = options.hasRefunds ? new RefundOperations(random.fork('refunds'), { ...options, ...choices, someKey }) : undefined;
    this.#budgets = options.budgetZones && new BudgetOperations(random.fork('budgets'), { ...options, zones: options.budgetZones });
  }

  /** Returns a well-formed request, which occasionally reuses the key of an earlier one. */
  next(): AccountRequest {
    const random = this.#random;
    const { cards } = this.#options;
    const key = this.#keys.length > 0 && random.chance(0.04) ? this.#oneOf(this.#keys) : `${this.#prefix}key-${this.#keys.length}`;
    // A few requests come too early for the cluster's format.
    const isOld = cards?.format() === 2 && random.chance(0.95);
    let content = this.#content(key, { isOld });
    while (isOld && (content.operations.length === 0 || formatNeeded(content) > 2)) content = this.#content(key, { isOld });
    const { call, operations } = content;
    this.#keys.push(key);
    if (operations.some(({ kind }) => kind === 'leg' || kind === 'capture')) this.#payments.push(key);
    const commitBefore = cards !== undefined && random.chance(0.08) ? cards.clock() + random.pick(TIME_LIMITS_MS) : undefined;
    if (isOld) return { key, call, operations, commitBefore };
    // Without operations, only its tags make a transaction an account transaction.
    const tags = operations.length === 0 ? { order: key } : this.#labels.tags();
    return { key, call, operations, tags, effectiveAt: DATED_CALLS.includes(call) ? this.#labels.valueDate() : undefined, commitBefore };
  }

  #content(key: string, { isOld }: { readonly isOld: boolean }): Pick<AccountRequest, 'call' | 'operations'> {
    const random = this.#random;
    if (!this.#options.books().accounts.has('bank')) return { call: 'open', operations: FIRST_ACCOUNTS };
    const format = this.#options.cards?.format() ?? 6;
    if (this.#budgets !== undefined && random.chance(format < 6 ? EARLY_SHARE : BUDGETS_SHARE)) return this.#budgets.next(key);
    const isEarly = format < 5;
    if (this.#refunds !== undefined && random.chance(isEarly ? EARLY_SHARE : REFUNDS_SHARE)) return this.#refunds.next(key);
    if (this.#cards !== undefined && !isOld && this.#planned.length === 0 && random.chance(this.#options.cards?.share ?? CARDS_SHARE))
      this.#planned.push(...this.#cards.next());
    const planned = this.#planned.shift();
    if (planned !== undefined) return { call: callOf(planned), operations: planned };
    const call = random.pick(CALLS);
    return { call, operations: this.#operations(call) };
  }

  #operations(call: BasicCall): Operation[] {
    const random = this.#random;
    const some = <T>(make: () => T) => Array.from({ length: random.chance(0.6) ? 1 : random.integer(2, 4) }, make);
    switch (call) {
      case 'open':
        return some(() => this.#open());
      case 'update':
        return [this.#update()];
      case 'transfer':
        return this.#legs().map((leg) => ({
          kind: 'leg',
          ...leg,
          ...(random.chance(0.15) ? { force: true } : { upTo: random.chance(0.2) }),
        }));
      case 'hold':
        return [this.#hold()];
      case 'capture':
        return [this.#capture()];
      case 'release':
        return [{ kind: 'release', hold: this.#holdId() }];
      case 'reverse':
        return [{ ...this.#reverse(), force: random.chance(0.25) }];
      case 'closePeriod':
        return [{ kind: 'closePeriod', before: this.#labels.periodEnd() }];
      case 'mixed':
        if (random.chance(0.03)) return [];
        if (random.chance(0.15)) return [this.#hold(), ...some(() => this.#capture(this.#holds.at(-1)))];
        return Array.from({ length: random.integer(1, 3) }, () => random.pick(PARTS))
          .flatMap((part) => this.#operations(part))
          .map((operation) => (operation.kind === 'leg' ? { ...operation, upTo: false } : operation));
    }
  }

  #open(): Operation {
    const random = this.#random;
    const { accounts } = this.#options.books();
    if (accounts.size >= ACCOUNTS_MAX || random.chance(0.3)) {
      const { id, asset, openedWith, min, max } = this.#account();
      // An update may have left `max` below `min`, which `open` refuses as malformed.
      const current = min !== null && max !== null && max < min ? {} : { min, max };
      const limits = random.pick([openedWith, openedWith, current, {}]);
      return { kind: 'open', id, asset: random.chance(0.1) ? 'USD' : asset, ...limits, metadata: this.#metadata() };
    }
    const id = `${random.pick(NAMES)}${random.pick(['', accounts.size])}`;
    const min = random.pick([{}, {}, { min: null }, { min: -this.#smallAmount() }, { min: -this.#wordAmount() }, { min: 5n }]);
    const max = random.pick([{}, {}, { max: null }, { max: 5n + this.#smallAmount() }, { max: this.#wordAmount() }]);
    return { kind: 'open', id, asset: random.pick(ASSETS), ...min, ...max, ...(random.chance(0.3) && { metadata: this.#metadata() }) };
  }

  #update(): Operation {
    const random = this.#random;
    const restricted = [...this.#options.books().accounts.values()].filter(({ status }) => status !== 'open');
    if (restricted.length > 0 && random.chance(0.6)) return { kind: 'update', id: random.pick(restricted).id, status: 'open' };
    const account = this.#account();
    const near = within(-COUNTER_MAX, balanceOf(account) + BigInt(random.integer(-20, 20)));
    const limit = random.pick([{}, { min: near }, { max: near }, { min: 0n, max: null }, { min: null }, { max: null }]);
    const status = random.pick([{}, {}, {}, { status: 'frozen' }, { status: 'closed' }] as const);
    return { kind: 'update', id: this.#idOf(account), ...limit, ...status, ...(random.chance(0.3) && { metadata: this.#metadata() }) };
  }

  /** A later leg often spends what an earlier one has paid in. */
  #legs(): Leg[] {
    const random = this.#random;
    const legs = [this.#leg()];
    for (let last = legs[0]; last !== undefined && legs.length < 4 && random.chance(0.3); last = legs.at(-1)) {
      const paid = this.#options.books().accounts.get(last.to);
      legs.push(paid !== undefined && random.chance(0.6) ? { ...this.#leg(paid), amount: last.amount } : this.#leg());
    }
    return legs;
  }

  #leg(from = this.#payer()): Leg {
    const random = this.#random;
    const others = [...this.#options.books().accounts.values()].filter(({ id }) => id !== from.id);
    const alike = others.filter(({ asset }) => asset === from.asset);
    const to = random.pick(alike.length === 0 || random.chance(0.03) ? others : alike);
    return { from: this.#idOf(from), to: this.#idOf(to), amount: this.#amount(from, to) };
  }

  #amount(from: Account, to: Account): bigint {
    const random = this.#random;
    const near = (boundary: bigint) => within(0n, boundary + BigInt(random.integer(-1, 1)));
    const choice = random.integer(1, 100);
    if (choice <= 5) return 0n;
    if (choice <= 25 && from.min !== null) return near(availableOf(from) - from.min);
    // More than is available only because held credits do not count.
    if (choice <= 30 && from.min !== null) return near(availableOf(from) + from.heldCredits - from.min);
    if (choice <= 40 && to.max !== null) return near(to.max - balanceOf(to) - to.heldCredits);
    if (choice <= 55 && from.min === null) return this.#wordAmount();
    if (choice <= 60) return this.#smallAmount();
    if (choice <= 64 && from.asset === HUGE_ASSET) return near(COUNTER_MAX - from.debits - from.heldDebits);
    if (choice <= 68 && from.asset === HUGE_ASSET) return near(COUNTER_MAX - to.credits - to.heldCredits);
    if (choice <= 80 && from.asset === HUGE_ASSET) return near(2n ** 126n);
    return this.#smallAmount();
  }

  #hold(): OperationOf<'hold'> {
    const random = this.#random;
    const id = this.#holds.length > 0 && random.chance(0.08) ? this.#oneOf(this.#holds) : `${this.#prefix}hold-é${this.#holds.length}`;
    this.#holds.push(id);
    return { kind: 'hold', id, ...this.#leg(), ...(random.chance(0.6) && { expiresInMs: random.pick(this.#options.expiriesMs) }) };
  }

  #capture(hold = this.#holdId()): Operation {
    const random = this.#random;
    const left = this.#options.books().holds.get(hold)?.amount ?? 2n;
    const amount = random.pick([0n, left / 2n, left / 3n, left, within(0n, left + 1n)]);
    return { kind: 'capture', hold, ...(random.chance(0.7) && { amount }), keepRest: random.chance(0.5) };
  }

  #reverse(): Extract<Operation, { kind: 'reverse' }> {
    const random = this.#random;
    if (this.#payments.length === 0 || random.chance(0.15))
      return {
        kind: 'reverse',
        of: random.pick([`${this.#prefix}key-unused`, ...(this.#keys.length > 0 ? [this.#oneOf(this.#keys)] : [])]),
      };
    const of = this.#oneOf(this.#payments);
    this.#payments.push(of);
    return { kind: 'reverse', of };
  }

  #holdId(): string {
    const random = this.#random;
    const known = [...this.#options.books().holds.values()];
    const open = known.filter(({ state }) => state === 'open');
    if (open.length > 0 && random.chance(0.65)) return this.#oneOf(open).id;
    if (known.length > 0 && random.chance(0.6)) return this.#oneOf(known).id;
    return this.#holds.length > 0 ? this.#oneOf(this.#holds) : `${this.#prefix}hold-unused`;
  }

  /** The first accounts are hot, so that concurrent requests depend on each other. */
  #account(): Account {
    const accounts = [...this.#options.books().accounts.values()];
    return this.#random.pick(this.#random.chance(0.5) ? accounts.slice(0, FIRST_ACCOUNTS.length) : accounts);
  }

  /** Prefers an account that can pay, so that most requests succeed. */
  #payer(): Account {
    const canPay = (account: Account) => account.status === 'open' && (account.min === null || availableOf(account) > account.min);
    let account = this.#account();
    for (let tries = 0; tries < 2 && !canPay(account); tries++) account = this.#account();
    return account;
  }

  #idOf({ id }: Account): string {
    return this.#random.chance(0.015) ? `unknown:${id}` : id;
  }

  /** Prefers a recent element. */
  #oneOf<T>(list: readonly T[]): T {
    return this.#random.pick(this.#random.chance(0.6) ? list.slice(-RECENT) : list);
  }

  #smallAmount(): bigint {
    return BigInt(this.#random.integer(1, 120));
  }

  #wordAmount(): bigint {
    return 2n ** this.#random.pick(WORD_BITS) + BigInt(this.#random.integer(-2, 2));
  }

  #metadata(): Metadata {
    return this.#random.pick([{}, { tier: this.#random.integer(1, 3) }, { nöm: 'Zoë' }]);
  }
}

function callOf([first, second]: readonly Operation[]): Call {
  const calls: readonly Call[] = ['update', 'hold', 'adjust', 'capture', 'release'];
  return (second === undefined ? calls.find((call) => call === first?.kind) : undefined) ?? 'mixed';
}

function within(least: bigint, value: bigint): bigint {
  return value < least ? least : value > COUNTER_MAX ? COUNTER_MAX : value;
}
