// The fast path of admission, for the common transaction: legs between open accounts that are within their limits,
// with counters that a `number` holds exactly. It never declines: any transaction that it cannot accept falls back to
// rules.ts. Both produce the same effects for the transactions that it accepts (docs/internals/accounts.md).
import type { PackedLegs } from '../vocabulary/accounts.ts';
import { PostedTransfer } from '../vocabulary/posted-transfer.ts';
import type { Settings } from './settings.ts';

/** Accounts are found by a linear search, so longer transactions are left to the rules. */
const LEGS_MAX = 64;
/** The zigzag encoding of a balance, plus one, must be a safe integer. */
const COUNTERS_MAX = 2 ** 52 - 1;

/** Like `DraftAccount`, but with `number` counters, which are rounded if they exceed 2^53. */
export interface PlainAccount {
  settings: Settings;
  debits: number;
  credits: number;
  heldDebits: number;
  heldCredits: number;
  lastOffset: number;
}

/** The state before the transaction, including all applied and pending transactions. */
export interface PlainBase {
  /** The number of the account whose id is this range of `bytes`, if the account is in the applied table. */
  numberOf(bytes: Uint8Array, start: number, end: number): number | undefined;
  /** Sets every field of `target`. */
  readPlain(number: number, target: Partial<PlainAccount>): void;
}

/** Posts the legs of one transaction after another to copies of their accounts, which it reuses. */
export class PlainTransfer {
  readonly posted = new PostedTransfer();
  readonly #states: Partial<PlainAccount>[] = [];

  /** The counters of an account of `posted`. */
  state(position: number): PlainAccount {
    return this.#states[position] as PlainAccount;
  }

  /** Returns false if the rules must decide. */
  maybePost({ bytes, legs }: PackedLegs, base: PlainBase): boolean {
    if (legs.length > LEGS_MAX) return false;
    const { posted } = this;
    posted.reset(bytes);
    for (const { fromAt, fromEnd, toAt, toEnd, amount } of legs) {
      const from = this.#positionOf(base, fromAt, fromEnd);
      const to = this.#positionOf(base, toAt, toEnd);
      if (from === undefined || to === undefined) return false;
      const payer = this.state(from);
      const payee = this.state(to);
      if (!isAllowed(payer, payee, amount)) return false;
      payer.debits += amount;
      payee.credits += amount;
      posted.account(from).balance = payer.credits - payer.debits;
      posted.account(to).balance = payee.credits - payee.debits;
      posted.addLeg(from, to, amount);
    }
    return true;
  }

  /** Adds the account on its first use. */
  #positionOf(base: PlainBase, idAt: number, idEnd: number): number | undefined {
    const { posted } = this;
    const number = base.numberOf(posted.bytes, idAt, idEnd);
    if (number === undefined) return undefined;
    let position = 0;
    for (; position < posted.accountCount; position++) if (posted.account(position).number === number) return position;
    if (position === this.#states.length) this.#states.push({ debits: 0, credits: 0, heldDebits: 0, heldCredits: 0, lastOffset: 0 });
    base.readPlain(number, this.state(position));
    const account = posted.addAccount();
    account.number = number;
    account.previousOffset = this.state(position).lastOffset;
    account.idAt = idAt;
    account.idEnd = idEnd;
    return position;
  }
}

/** Whether the full amount can be posted, in which case `upTo` has no effect. */
function isAllowed(from: PlainAccount, to: PlainAccount, amount: number): boolean {
  return (
    from.settings.status === 'open' &&
    to.settings.status === 'open' &&
    from.settings.asset === to.settings.asset &&
    isExact(from, amount) &&
    isExact(to, amount) &&
    from.credits - from.debits - from.heldDebits - amount >= from.settings.lowest &&
    to.credits - to.debits + to.heldCredits + amount <= to.settings.highest
  );
}

/** No summand is negative and rounding is monotonic, so if the sum is a safe integer, every partial result is too. */
function isExact({ debits, credits, heldDebits, heldCredits }: PlainAccount, amount: number): boolean {
  return debits + credits + heldDebits + heldCredits + amount <= COUNTERS_MAX;
}
