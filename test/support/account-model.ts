// A naive model of accounts, written from the public API without the code of consensus/accounts. It copies its Maps
// for every transaction and keeps each version, so "all or nothing" and past balances need no logic of their own.
// Idempotency is left to the caller, which applies each key at most once. account-reports.ts has the model's reads,
// and grant-model.ts the rights of scoped callers.
import { type Books, type Hold, isDue, type Request, type Transaction, type Version } from './account-books.ts';
import { Draft } from './account-rules.ts';
import { isInvalidRefund } from './refund-model.ts';

const NO_BOOKS: Books = {
  accounts: new Map(),
  holds: new Map(),
  reversals: new Map(),
  clearedLate: new Set(),
  closedBefore: Number.NEGATIVE_INFINITY,
  grants: new Map(),
  budgets: new Map(),
};

export class AccountModel {
  /** In log order. */
  readonly versions: Version[] = [];
  /** The transactions that were not declined, by key. */
  readonly #committed = new Map<string, Version>();
  readonly #placements = new Map<string, Version>();

  get books(): Books {
    return this.versions.at(-1)?.books ?? NO_BOOKS;
  }

  /** The books right after this offset. */
  booksAt(offset: number): Books {
    return this.versions.findLast((version) => version.offset <= offset)?.books ?? NO_BOOKS;
  }

  /** The transaction with this key, unless it was declined. */
  committedWith(key: string): Version | undefined {
    return this.#committed.get(key);
  }

  /** Whether the request has a refund that is `INVALID` for its committed original. */
  hasInvalidRefund({ operations }: Request): boolean {
    return operations.some((operation) => isInvalidRefund(operation, (key) => this.#committed.get(key)));
  }

  /** The transaction that placed a hold. */
  placementOf(hold: string): Version | undefined {
    return this.#placements.get(hold);
  }

  /** The committed transactions that placed or changed a hold. */
  historyOf(hold: string): Version[] {
    return this.versions.filter(({ outcome }) => 'holds' in outcome && outcome.holds.some(({ id }) => id === hold));
  }

  /** The transaction that ended a hold. */
  endOf(hold: string): Version | undefined {
    return this.historyOf(hold).find(({ books }) => books.holds.get(hold)?.state !== 'open');
  }

  /**
   * Runs the next transaction of the log, and changes nothing. A decline lacks the details that are at the `unreadable`
   * offsets. Throws if a hold is expired that is not open and due.
   */
  decide(transaction: Transaction, unreadable: readonly number[] = []): Version {
    const history = { committed: this.#committed, placements: this.#placements, endOf: (hold: string) => this.endOf(hold), unreadable };
    return new Draft(this.books, history, transaction).decide();
  }

  add(version: Version): void {
    this.versions.push(version);
    if ('declined' in version.outcome) return;
    this.#committed.set(version.key, version);
    for (const operation of version.operations) if (operation.kind === 'hold') this.#placements.set(operation.id, version);
  }

  /** The open holds that are due to expire. */
  dueAt(timestamp: number): Hold[] {
    return [...this.books.holds.values()].filter((hold) => hold.state === 'open' && isDue(hold, timestamp));
  }
}
