// Turns random account requests into the transactions of simulated clients, and registers them with the checker.
import type { Random } from '../../cmd/shared/random.ts';
import type { Operation } from '../support/account-books.ts';
import { type AccountRequest, AccountRequests } from '../support/account-requests.ts';
import { FAST_ZONES } from '../support/fast-zones.ts';
import { GrantRequests } from '../support/grant-requests.ts';
import type { AccountChecker } from './account-checker.ts';
import { encodedTagsOf, namedKey, wireOperationOf } from './account-wire.ts';
import { type CommittedLog, textOf } from './committed-log.ts';
import type { Plan } from './plan.ts';
import { EPOCH_MS } from './timers.ts';
import type { PreparedTransaction, TransactionFields } from './workload.ts';

type WireKey = TransactionFields['key'];

/** The shortest expire before the hold is committed, and the longest never expires. */
const EXPIRIES_MS = [1, 1, 2, 5, 20, 100, 400, 2_000, 86_400_000];
/** The fraction of the admin's requests that set or revoke a grant. */
const GRANT_CHANGES_SHARE = 0.45;
/** The fraction of retries among the transfers of a group. */
const GROUP_RETRIES_SHARE = 0.3;
/** It is high, because the histories without card payments cover the other requests. */
const CARDS_SHARE = 0.7;
/** Most holds end within a second. There are so many of these that some outlast an upgrade or a compaction. */
const LASTING_HOLDS = Array.from({ length: 8 }, (_, number) => `lasting-${number}`);
/** The fraction of the admin's requests that place or change them, in a history with card payments. */
const LASTING_HOLDS_SHARE = 0.12;

/** What the ordinary workload contributes. */
export interface OrdinaryParts {
  /** A transaction with data, locks or deltas. */
  readonly fields: TransactionFields;
  /** The scoped caller that will submit it, if any. */
  readonly caller: string | undefined;
  /** Asks for a transfer that admission can take from the columns, or for the retry of one. */
  readonly isInGroup: boolean;
  readonly prepare: (fields: TransactionFields) => PreparedTransaction;
}

export class AccountWorkload {
  readonly #random: Random;
  readonly #checker: AccountChecker;
  readonly #requests: AccountRequests | GrantRequests;
  readonly #hasCards: boolean;
  /** Wire keys, by the key name in the request. */
  readonly #keys = new Map<string, WireKey>();
  readonly #composed: PreparedTransaction[] = [];
  readonly #grouped: PreparedTransaction[] = [];

  constructor(
    committed: CommittedLog,
    random: Random,
    plan: Pick<Plan, 'hasCards' | 'hasGrants' | 'hasScopedTails' | 'hasRefunds' | 'hasBudgets'>,
  ) {
    const { hasCards, hasGrants, hasScopedTails = false } = plan;
    const checker = committed.accounts;
    const now = () => committed.timestamp || EPOCH_MS;
    this.#random = random;
    this.#checker = checker;
    this.#hasCards = hasCards === true;
    const cards = hasCards && { clock: checker.clock, format: checker.format, share: CARDS_SHARE };
    this.#requests = new (hasGrants ? GrantRequests : AccountRequests)(random.fork('requests'), {
      books: () => checker.model.books,
      now,
      expiriesMs: EXPIRIES_MS,
      cards,
      hasRefunds: plan.hasRefunds,
      budgetZones: plan.hasBudgets && [...FAST_ZONES.keys()],
      ...(hasScopedTails && { hasFormat4Fields: true }),
    });
  }

  /** Returns a new request, or a retry of any earlier one, whose entry may have been compacted since. */
  compose({ fields, caller, isInGroup, prepare }: OrdinaryParts): PreparedTransaction {
    const random = this.#random;
    if (this.#composed.length > 0 && random.chance(0.1)) return random.pick(this.#composed);
    // A recent key is pending or in the memtable, and an old one is in the key index.
    if (isInGroup && this.#grouped.length > 0 && random.chance(GROUP_RETRIES_SHARE))
      return random.pick(random.chance(0.5) ? this.#grouped.slice(-8) : this.#grouped);
    const transfer = isInGroup ? this.#maybeTransfer() : undefined;
    const { key: name, call, operations, tags = {}, effectiveAt, commitBefore } = transfer ?? this.#next(caller);
    // The ordinary workload's key is either generated, or a named key that other transactions compete for.
    const key = random.chance(0.15) ? fields.key : namedKey(name);
    const type = `ledgerline.account.${call === 'closePeriod' ? 'close-period' : call}`;
    const mixed = caller !== undefined && random.chance(0.8) ? { ...fields, locks: [], deltas: [] } : fields;
    const content = call === 'mixed' ? mixed : { type, header: 0, locks: [], seen: undefined, data: new Uint8Array(0) };
    const encoded = encodedTagsOf(tags);
    const annotations = encoded === '' && effectiveAt === undefined ? undefined : { effectiveAt, tags: encoded };
    const transaction = prepare({
      ...content,
      key,
      annotations,
      commitBefore,
      accountOperations: operations.map((operation) => wireOperationOf(operation, (of) => this.#key(of))),
    });
    const withKeys = operations.map((operation) =>
      operation.kind === 'reverse' ? { ...operation, of: this.#checker.registerKey(this.#key(operation.of)) } : operation,
    );
    this.#checker.register(
      { key: this.#checker.registerKey(key), content: textOf(transaction.submission.content) },
      { operations: withKeys, tags, effectiveAt },
      commitBefore,
    );
    this.#keys.set(name, key);
    this.#composed.push(transaction);
    if (transfer !== undefined) this.#grouped.push(transaction);
    return transaction;
  }

  /** Small legs between open accounts of one asset, so that most succeed. `undefined` until there are such accounts. */
  #maybeTransfer(): AccountRequest | undefined {
    const random = this.#random;
    const { accounts } = this.#checker.model.books;
    const asset = accounts.get('bank')?.asset;
    const ids = [...accounts].filter(([, account]) => account.asset === asset && account.status === 'open').map(([id]) => id);
    if (ids.length < 2) return undefined;
    const operations = Array.from({ length: random.pick([1, 1, 1, 2]) }, (): Operation => {
      const [from = '', to = ''] = random.shuffle(ids);
      return { kind: 'leg', from, to, amount: BigInt(random.integer(0, 3)) };
    });
    return { key: `grouped-${this.#grouped.length}`, call: 'transfer', operations };
  }

  /** Places the lasting holds, or changes one without ending it. */
  #maybeUseLastingHold(): AccountRequest | undefined {
    const { accounts, holds } = this.#checker.model.books;
    const key = `lasting-${this.#composed.length}`;
    if (!accounts.has('bank')) return undefined;
    if (!LASTING_HOLDS.some((id) => holds.has(id))) {
      const operations = LASTING_HOLDS.map((id): Operation => ({ kind: 'hold', id, from: 'bank', to: 'users:alice', amount: 40n }));
      return { key, call: 'mixed', operations };
    }
    const hold = LASTING_HOLDS.findLast((id) => holds.get(id)?.state === 'open');
    if (hold === undefined) return undefined;
    const capture = { kind: 'capture', hold, amount: 1n, keepRest: true } as const;
    const changes: Operation[] = [
      ...[1n, -1n].map((by) => ({ kind: 'adjust', hold, by }) as const),
      ...(['checked', 'forced'] as const).map((excess) => ({ ...capture, excess })),
    ];
    return { key, call: 'mixed', operations: [this.#checker.format() === 2 ? capture : this.#random.pick(changes)] };
  }

  #next(caller: string | undefined): AccountRequest {
    const isLasting = this.#hasCards && caller === undefined && this.#random.chance(LASTING_HOLDS_SHARE);
    const lasting = isLasting ? this.#maybeUseLastingHold() : undefined;
    if (lasting !== undefined) return lasting;
    const requests = this.#requests;
    if (requests instanceof AccountRequests) return requests.next();
    return caller === undefined && this.#random.chance(GRANT_CHANGES_SHARE) ? requests.change() : requests.next(caller);
  }

  #key(name: string): WireKey {
    return this.#keys.get(name) ?? namedKey(name);
  }
}
