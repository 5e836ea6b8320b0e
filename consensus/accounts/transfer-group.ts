// Posts the transfers of a request from its columns. It resolves the accounts of a whole group first, and then decides
// one transfer after another. It accepts legs between open accounts that are within their limits, with counters that a
// `number` holds exactly, and leaves all else to rules.ts. Both produce the same effects (docs/internals/accounts.md).

import { GROUP_MAX } from '#model/groups.js';
import { type RequestColumns, TRANSFER_LEGS_MAX, type TransferRequest } from '#model/request-columns.js';
import type { PostedAccount, PostedTransfer } from '#model/transfer-row.js';
import { isBudgeted } from './budgets.ts';
import { NO_ACCOUNT } from './id-index.ts';
import type { NumericAccount } from './numeric-account.ts';
import type { PendingAccounts } from './pending-accounts.ts';
import { type Settings, settingsOf } from './settings.ts';

const GROUP_MIN = 8;
/** A group ends early if its transfers have more legs than this. */
const GROUP_LEGS_MAX = 2 * GROUP_MAX;
/** The zigzag encoding of a balance, plus one, must be a safe integer. */
const COUNTERS_MAX = 2 ** 52 - 1;
const NO_SETTINGS = settingsOf({ asset: '', status: 'closed', min: 0n, max: 0n, minAtOpening: 0n, maxAtOpening: 0n, metadata: '' });

class AccountCopy implements NumericAccount, PostedAccount {
  number = 0;
  idAt = 0;
  idEnd = 0;
  settings: Settings = NO_SETTINGS;
  debits = 0;
  credits = 0;
  heldDebits = 0;
  heldCredits = 0;
  lastOffset = 0;
}

/** After `maybePost` has succeeded, it is the `PostedTransfer` of that transfer. */
export class TransferGroup implements PostedTransfer {
  readonly accounts: AccountCopy[] = [];
  accountCount = 0;
  readonly from = new Uint8Array(TRANSFER_LEGS_MAX);
  readonly to = new Uint8Array(TRANSFER_LEGS_MAX);
  /** Whether a payer has a budget or a group. `maybePost` checks no budget. */
  isBudgeted = false;
  /** The index of the group's first transfer in its columns, and the number of transfers. */
  first = 0;
  count = 0;
  #columns: RequestColumns | undefined;
  #firstLeg = 0;
  /** How much of the group was used. It bounds the next one, so that abandoned groups waste little work. */
  #posted = 0;
  /** The account numbers of the group's legs. */
  readonly #payers = new Int32Array(GROUP_LEGS_MAX);
  readonly #payees = new Int32Array(GROUP_LEGS_MAX);

  has({ columns, index }: TransferRequest): boolean {
    return columns === this.#columns && index >= this.first && index < this.first + this.count;
  }

  /** Must be called when the table changes, because an unknown account may then exist. */
  clear(): void {
    this.#columns = undefined;
  }

  /** Begins a group with this transfer. An account whose opening is still pending counts as unknown. */
  load({ columns, index, firstLeg }: TransferRequest, pending: PendingAccounts): void {
    const { view, fromAt, fromEnd, toAt, toEnd } = columns.legs;
    let end = Math.min(columns.count, index + GROUP_MAX, index + GROUP_MIN + 2 * this.#posted);
    while ((columns.firstLeg[end] as number) - firstLeg > GROUP_LEGS_MAX) end--;
    const count = (columns.firstLeg[end] as number) - firstLeg;
    pending.resolveGroup({ view, idAt: fromAt, idEnd: fromEnd, first: firstLeg, count }, this.#payers);
    pending.resolveGroup({ view, idAt: toAt, idEnd: toEnd, first: firstLeg, count }, this.#payees);
    this.#posted = 0;
    this.#columns = columns;
    this.#firstLeg = firstLeg;
    this.first = index;
    this.count = end - index;
  }

  /** Posts the legs of a transfer of the group to copies of their accounts. Returns false if the rules must decide. */
  maybePost({ legs, firstLeg, endLeg }: TransferRequest, pending: PendingAccounts): boolean {
    this.#posted++;
    this.accountCount = 0;
    this.isBudgeted = false;
    for (let leg = firstLeg; leg < endLeg; leg++) {
      const payerNumber = this.#payers[leg - this.#firstLeg] as number;
      const payeeNumber = this.#payees[leg - this.#firstLeg] as number;
      if (payerNumber === NO_ACCOUNT || payeeNumber === NO_ACCOUNT) return false;
      const from = this.#positionOf(payerNumber, legs.fromAt[leg] as number, legs.fromEnd[leg] as number, pending);
      const to = this.#positionOf(payeeNumber, legs.toAt[leg] as number, legs.toEnd[leg] as number, pending);
      const payer = this.accounts[from] as AccountCopy;
      const payee = this.accounts[to] as AccountCopy;
      const amount = legs.amounts[leg] as number;
      if (!isAllowed(payer, payee, amount)) return false;
      this.isBudgeted ||= isBudgeted(payer.settings.budgets);
      payer.debits += amount;
      payee.credits += amount;
      this.from[leg - firstLeg] = from;
      this.to[leg - firstLeg] = to;
    }
    return true;
  }

  /** Copies the account on its first use. */
  #positionOf(number: number, idAt: number, idEnd: number, pending: PendingAccounts): number {
    const { accounts } = this;
    for (let position = 0; position < this.accountCount; position++)
      if ((accounts[position] as AccountCopy).number === number) return position;
    if (this.accountCount === accounts.length) accounts.push(new AccountCopy());
    const account = accounts[this.accountCount] as AccountCopy;
    account.number = number;
    account.idAt = idAt;
    account.idEnd = idEnd;
    pending.readNumeric(number, account);
    return this.accountCount++;
  }
}

/** Whether the full amount can be posted, in which case `upTo` has no effect. */
function isAllowed(from: NumericAccount, to: NumericAccount, amount: number): boolean {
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
function isExact({ debits, credits, heldDebits, heldCredits }: NumericAccount, amount: number): boolean {
  return debits + credits + heldDebits + heldCredits + amount <= COUNTERS_MAX;
}
