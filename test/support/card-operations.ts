// Random operations of card payments: partial approvals, adjustments, captures above the hold, and conditions. They
// target the exact headroom of both limits and the millisecond of an expiry, and race with freezes and limit changes.
import type { Random } from '../../cmd/shared/random.ts';
import {
  type Account,
  amountOf,
  availableOf,
  type Books,
  balanceOf,
  CONDITION_AMOUNTS,
  COUNTER_MAX,
  type Hold,
  type Leg,
  type Operation,
  type OperationOf,
} from './account-books.ts';

/** Where `AccountRequests` has its own choice of a hold or an account. */
export interface CardOperationsOptions {
  readonly books: () => Books;
  /** The current time, which may be later than the latest timestamp. */
  readonly clock: () => number;
  readonly expiriesMs: readonly number[];
  readonly newHold: () => OperationOf<'hold'>;
  readonly holdId: () => string;
  readonly accountId: () => string;
}

/** A hold is about to expire if its expiry is at most this far from the current time. */
const SOON_MS = 25;
const OLDEST_HOLDS = 4;

export class CardOperations {
  readonly #random: Random;
  readonly #options: CardOperationsOptions;

  constructor(random: Random, options: CardOperationsOptions) {
    this.#random = random;
    this.#options = options;
  }

  /** Returns the operations of one or more transactions, which are to be submitted in quick succession. */
  next(): Operation[][] {
    const random = this.#random;
    const choice = random.integer(1, 100);
    if (choice <= 16) return this.#lifeOfHold();
    if (choice <= 26) return this.#closing();
    const operation = random.pick([
      () => this.#hold(),
      () => this.#adjust(),
      () => this.#adjust(),
      () => this.#capture(),
      () => this.#capture(),
      () => this.#require(),
    ])();
    return choice <= 50 ? this.#withRace(operation) : [[operation]];
  }

  /** A hold and several changes of it, in one transaction or in one each. */
  #lifeOfHold(): Operation[][] {
    const random = this.#random;
    // The transactions of one entry have the same timestamp, so these expiries hit its exact millisecond.
    const shortestMs = Math.min(...this.#options.expiriesMs);
    const hold = random.chance(0.5) ? this.#hold() : { ...this.#options.newHold(), expiresInMs: shortestMs + random.integer(0, 1) };
    const change = () => {
      const [adjust, capture] = [this.#adjust(hold.id, hold), this.#capture(hold.id, hold)];
      return random.pick<Operation>([adjust, adjust, capture, capture, { kind: 'release', hold: hold.id }]);
    };
    const changes = Array.from({ length: random.integer(1, 4) }, change);
    if (random.chance(0.4)) return [hold, ...changes].map((operation) => [operation]);
    const { upTo: _, atLeast: __, ...whole } = hold;
    return random.chance(0.75) ? [[whole, ...changes]] : [[hold], changes];
  }

  /** A condition before or after an operation that changes what it tests. */
  #closing(): Operation[][] {
    const random = this.#random;
    const change = random.chance(0.5) ? this.#adjust() : this.#capture();
    const hold = this.#options.books().holds.get(change.hold);
    const condition = this.#require(hold && random.pick([hold.from, hold.to]));
    return [random.shuffle([change, condition])];
  }

  /** Surrounds the operation with a restriction of one of its accounts and its removal. */
  #withRace(operation: Operation): Operation[][] {
    const random = this.#random;
    const { accounts, holds } = this.#options.books();
    const leg = 'hold' in operation ? holds.get(operation.hold) : 'from' in operation ? operation : undefined;
    const [from, to] = operation.kind === 'require' ? [operation.account, operation.account] : [leg?.from, leg?.to];
    const [payer, payee] = [accounts.get(from ?? ''), accounts.get(to ?? '')];
    if (payer === undefined || payee === undefined) return [[operation]];
    const slack = BigInt(random.integer(-2, 5));
    const frozen = [{ id: payer.id, status: 'frozen' }, { status: 'open' }] as const;
    const [restriction, removal] = random.pick([
      frozen,
      frozen,
      frozen,
      [{ id: random.pick([payer, payee]).id, status: 'closed' }, { status: 'open' }],
      [{ id: payer.id, min: signed(availableOf(payer) - slack) }, { min: payer.min }],
      [{ id: payer.id, min: signed(availableOf(payer) - slack) }, { min: payer.min }],
      [{ id: payee.id, max: signed(balanceOf(payee) + payee.heldCredits + slack) }, { max: payee.max }],
    ] as const);
    return [[{ kind: 'update', ...restriction }], [operation], [{ kind: 'update', id: restriction.id, ...removal }]];
  }

  #hold(): OperationOf<'hold'> {
    const random = this.#random;
    const relative = this.#options.newHold();
    const { expiresInMs: _, ...plain } = relative;
    const hold = random.chance(0.6) ? { ...plain, expiresAt: this.#expiry() } : relative;
    if (random.chance(0.4)) return hold;
    const amount = unsigned(hold.amount + random.pick([1n, 1n, 50n]));
    const atLeast = random.pick([0n, 1n, amount, this.#nearHeadroom(hold), this.#nearHeadroom(hold)]);
    return { ...hold, amount, upTo: true, ...(random.chance(0.6) && atLeast <= amount && { atLeast }) };
  }

  #adjust(id = this.#holdId(), hold: Leg | undefined = this.#options.books().holds.get(id)): OperationOf<'adjust'> {
    const random = this.#random;
    const left = hold?.amount ?? 2n;
    const increase = random.pick([this.#nearHeadroom(hold), BigInt(random.integer(1, 30))]);
    const by = random.pick([0n, 0n, increase, increase, increase, -1n, -left / 2n, -left, signed(-left - 1n)]);
    return { kind: 'adjust', hold: id, by, ...(random.chance(by === 0n ? 0.9 : 0.4) && { expiresAt: this.#expiry() }) };
  }

  #capture(id = this.#holdId({ endedShare: 0.3 }), hold: Leg | undefined = this.#options.books().holds.get(id)): OperationOf<'capture'> {
    const random = this.#random;
    const left = hold?.amount ?? 2n;
    const amount = unsigned(
      random.pick([left / 2n, left, left + 1n, left + 15n, left + this.#nearHeadroom(hold), left + this.#nearHeadroom(hold)]),
    );
    const excess = random.pick(['checked', 'forced'] as const);
    return { kind: 'capture', hold: id, ...(random.chance(0.92) && { amount }), keepRest: random.chance(0.12), excess };
  }

  #require(id = this.#options.accountId()): OperationOf<'require'> {
    const random = this.#random;
    const account = this.#options.books().accounts.get(id);
    const boundsAround = (amount: bigint) => {
      const [eq, gte, lte] = [random.pick([0n, 0n, 0n, 1n]), random.pick([-200n, 0n, 0n, 1n]), random.pick([200n, 0n, 0n, -1n])].map(
        (difference) => signed(amount + difference),
      ) as [bigint, bigint, bigint];
      return random.pick([{ eq }, { gte }, { lte }, { gte, lte }, { eq, gte, lte }]);
    };
    const names = random.shuffle(CONDITION_AMOUNTS).slice(0, random.pick([0, 1, 1, 1, 2]));
    const amounts = names.map((name) => [name, boundsAround(account === undefined ? 0n : amountOf(account, name))] as const);
    const status = random.pick(['open', 'open', 'open', 'frozen', 'closed'] as const);
    return { kind: 'require', account: id, ...((names.length === 0 || random.chance(0.3)) && { status }), ...Object.fromEntries(amounts) };
  }

  /** Prefers a hold that is about to expire, and the oldest ones, which may be compacted or from format 2. */
  #holdId({ endedShare = 0 } = {}): string {
    const random = this.#random;
    const holds = [...this.#options.books().holds.values()];
    const now = this.#options.clock();
    const isSoon = ({ state, expiresAt = 0 }: Hold) => state === 'open' && Math.abs(expiresAt - now) <= SOON_MS;
    const soon = holds.filter(isSoon);
    if (soon.length > 0 && random.chance(0.7)) return random.pick(soon).id;
    const ended = holds.filter(({ state }) => state === 'released' || state === 'expired');
    if (ended.length > 0 && random.chance(endedShare)) return random.pick(random.chance(0.5) ? ended : ended.slice(-3)).id;
    const oldest = holds.filter(({ state }) => state === 'open').slice(0, OLDEST_HOLDS);
    return oldest.length > 0 && random.chance(0.4) ? random.pick(oldest).id : this.#options.holdId();
  }

  /** Occasionally in the past, or before 1970. */
  #expiry(): number {
    const random = this.#random;
    const now = this.#options.clock();
    return random.chance(0.06) ? random.pick([now - 1, 0, -5]) : now + random.pick(this.#options.expiriesMs);
  }

  /** Within one of the largest amount that the limits and the counters allow. Small if there is no limit. */
  #nearHeadroom(leg: Leg | undefined): bigint {
    const random = this.#random;
    const { accounts } = this.#options.books();
    const [from, to] = [accounts.get(leg?.from ?? ''), accounts.get(leg?.to ?? '')];
    const headroom = from === undefined || to === undefined ? undefined : headroomOf(from, to);
    return unsigned((headroom ?? 20n) + BigInt(random.integer(-1, 1)));
  }
}

function headroomOf(from: Account, to: Account): bigint | undefined {
  const counterRoom = COUNTER_MAX - from.debits - from.heldDebits;
  const rooms = [
    ...(from.min === null ? [] : [availableOf(from) - from.min]),
    ...(to.max === null ? [] : [to.max - balanceOf(to) - to.heldCredits]),
    ...(counterRoom < COUNTER_MAX / 2n ? [counterRoom] : []),
  ];
  return rooms.sort((one, other) => (one < other ? -1 : 1))[0];
}

function unsigned(amount: bigint): bigint {
  return amount < 0n ? 0n : signed(amount);
}

function signed(amount: bigint): bigint {
  return amount < -COUNTER_MAX ? -COUNTER_MAX : amount > COUNTER_MAX ? COUNTER_MAX : amount;
}
