// Random requests of several scoped callers and an admin, for the model comparison and the simulator. Most grants lack
// only a few rights, so that a request is often allowed, or violates exactly one rule.
import type { Random } from '../../cmd/shared/random.ts';
import { type Books, type Grant, type Operation, type OperationOf, RIGHTS, type Right } from './account-books.ts';
import { type AccountRequest, AccountRequests, type AccountRequestsOptions } from './account-requests.ts';

/** The beginning of each scoped caller's keys and hold ids. */
export const KEY_PREFIXES: Readonly<Record<string, string>> = { cards: 'card:', 'cards-2': 'cards:', zoë: 'zoë:' };
export const SCOPED_CALLERS = Object.keys(KEY_PREFIXES);
/** It contains the prefix of a scoped caller. */
const ADMIN_PREFIX = 'x-card:';
/** Ids that are prefixes of other ids, a prefix that is a whole id, and a `*` that is not the last character. */
const PATTERNS = [
  'bank',
  'bank*',
  'mint',
  'vault',
  'users:*',
  'users:a*',
  'users:',
  'users:a',
  'users:alice',
  'users:bob',
  'users*b',
  '*s',
  'shop*',
  'zoë:*',
  '口*',
];
/** Names of frequent and rare tags, and prefixes of such names, which must match nothing. */
const READ_TAGS = ['order', 'order', 'shop', 'a', 'é', '__proto__', 'orde'];
/** They cover a caller, two callers, only keys or only holds, and some keys of the admin. */
const READ_KEYS = ['card:', 'card', 'cards:key', 'zoë:hold', ADMIN_PREFIX, `${ADMIN_PREFIX}key-1`];
const NO_WRITES = { keyPrefix: '', debit: [], credit: [], manage: [], force: [] };
/** The fraction of requests that belong to another caller, or have the key or the operations of one. */
const FOREIGN_SHARE = 0.15;

/** The accounts of the scenarios. */
const PAIR = ['pair:1', 'pair:2'] as const;
const LEG = { from: PAIR[0], to: PAIR[1], amount: 5n };
/** `name` is the key of a payment and the id of a hold, both with the accounts of `LEG`. */
const SCENARIO_OPERATIONS: readonly ((name: string) => Operation)[] = [
  (of) => ({ kind: 'reverse', of, force: false }),
  (of) => ({ kind: 'reverse', of, force: true }),
  (hold) => ({ kind: 'capture', hold, amount: 9n, excess: 'forced' }),
  (hold) => ({ kind: 'release', hold }),
  (hold) => ({ kind: 'adjust', hold, by: 1n }),
  (name) => ({ kind: 'hold', id: `${name}-2`, ...LEG, upTo: true }),
  () => ({ kind: 'leg', ...LEG, upTo: true }),
  () => ({ kind: 'leg', ...LEG, force: true }),
];

interface Scenario {
  readonly operationOf: (name: string) => Operation;
  /** The caller has every right, except this one on one account of the pair. */
  readonly right: Right;
  readonly allowed: string;
}

export interface GrantRequestsOptions extends AccountRequestsOptions {
  /** Grants may have `readTags`, `readKeys` and `holdsMax`, or lack a key prefix. */
  readonly hasFormat4Fields?: boolean;
}

export class GrantRequests {
  readonly #random: Random;
  readonly #books: () => Books;
  readonly #options: GrantRequestsOptions;
  /** By caller. The admin is `undefined`. */
  readonly #requests = new Map<string | undefined, AccountRequests>();
  #scenarios: Scenario[] = [];
  #changes = 0;

  constructor(random: Random, options: GrantRequestsOptions) {
    this.#random = random;
    this.#options = options;
    this.#books = options.books;
    for (const [caller, prefix] of [[undefined, ADMIN_PREFIX] as const, ...Object.entries(KEY_PREFIXES)])
      this.#requests.set(
        caller,
        new AccountRequests(random.fork(prefix), { ...options, prefix, books: withHoldsOf(prefix, options.books) }),
      );
  }

  /** Returns a request of a scoped caller or, without one, of the admin. */
  next(caller: string | undefined): AccountRequest {
    const random = this.#random;
    const requests = [...this.#requests.values()];
    const own = (this.#requests.get(caller) as AccountRequests).next();
    if (caller !== undefined && random.chance(0.01)) return { ...this.change(), key: own.key };
    if (!random.chance(FOREIGN_SHARE)) return own;
    const foreign = random.pick(requests).next();
    return random.pick([foreign, { ...foreign, key: own.key }, { ...foreign, key: own.key }, { ...own, key: foreign.key }]);
  }

  /** Returns a request of the admin that sets or revokes a grant. */
  change(name = this.#random.pick(SCOPED_CALLERS)): AccountRequest {
    const isRevoked = this.#random.chance(this.#books().grants.has(name) ? 0.15 : 0.05);
    return this.#changeOf(isRevoked ? { kind: 'revoke', name } : { kind: 'grant', ...this.#withReverseKeys(this.#grant(name)) });
  }

  /**
   * Returns a request of the caller, the admin's request that it refers to, and two grants that differ in one right.
   * Each combination occurs once, in random order, before any is repeated.
   */
  scenario(name: string): Record<'request' | 'preparation' | 'narrow' | 'full', AccountRequest> {
    if (this.#scenarios.length === 0) {
      const gaps = RIGHTS.filter((right) => right !== 'manage').flatMap((right) => PAIR.map((allowed) => ({ right, allowed })));
      this.#scenarios = this.#random.shuffle(SCENARIO_OPERATIONS.flatMap((operationOf) => gaps.map((gap) => ({ operationOf, ...gap }))));
    }
    const { operationOf, right, allowed } = this.#scenarios.pop() as Scenario;
    const keyPrefix = KEY_PREFIXES[name] as string;
    const key = `${keyPrefix}scenario-${this.#changes}`;
    const operation = operationOf(key);
    const isForced = 'excess' in operation || ('force' in operation && operation.force === true);
    const limited = (max: bigint | null) => PAIR.map((id): Operation => ({ kind: 'update', id, status: 'open', min: null, max }));
    const operations: Operation[] = [
      ...PAIR.map((id): Operation => ({ kind: 'open', id, asset: 'EUR/2', min: null })),
      ...limited(null),
      { kind: 'leg', ...LEG },
      { kind: 'hold', id: key, ...LEG, expiresInMs: 10 },
      // Every forced posting exceeds the `max`, and no other does.
      ...limited(isForced ? -(2n ** 120n) : 2n ** 120n),
    ];
    const full = { kind: 'grant', name, keyPrefix, debit: ['*'], credit: ['*'], read: ['*'], manage: ['*'], force: ['*'] } as const;
    const call = operation.kind === 'leg' ? 'transfer' : (operation.kind as AccountRequest['call']);
    return {
      request: { key: `${key}-request`, call, operations: [operation] },
      preparation: { key, call: 'mixed', operations },
      narrow: this.#changeOf({ ...full, [right]: [allowed] }),
      full: this.#changeOf(full),
    };
  }

  #changeOf(operation: OperationOf<'grant' | 'revoke'>): AccountRequest {
    return { key: `${ADMIN_PREFIX}grant-${this.#changes++}`, call: operation.kind, operations: [operation] };
  }

  #grant(name: string): Grant {
    const random = this.#random;
    const prefix = KEY_PREFIXES[name] as string;
    // One prefix covers two callers, and the others cover only keys, only holds, or another caller.
    const keyPrefix = random.chance(0.88) ? prefix : random.pick(['card', `${prefix}key`, `${prefix}key`, `${prefix}hold`, 'card:']);
    const restricted = random.shuffle(RIGHTS).slice(0, random.pick([0, 1, 1, 1, 2]));
    const [debit = [], credit = [], read = [], manage = [], force = []] = RIGHTS.map((right) => {
      if (!restricted.includes(right) && !(right === 'read' && random.chance(0.5))) return ['*'];
      return random.shuffle(PATTERNS).slice(0, random.integer(0, 8));
    });
    const grant = { name, keyPrefix, debit, credit, read, manage, force };
    const { hasFormat4Fields = false, cards } = this.#options;
    // A few grants come too early for the cluster's format.
    return hasFormat4Fields && random.chance(cards?.format() === 3 ? 0.1 : 0.9) ? this.#withFormat4Fields(grant) : grant;
  }

  #withReverseKeys(grant: Grant): Grant {
    const random = this.#random;
    const { hasRefunds, cards } = this.#options;
    if (!hasRefunds || grant.keyPrefix === '' || random.chance(cards?.format() === 4 ? 0.9 : 0.4)) return grant;
    const reverseKeys = [...new Set([random.pick(READ_KEYS), grant.keyPrefix])];
    return { ...grant, reverseKeys, ...random.pick([{}, { debit: ['users:*'], credit: ['shop*'] }]) };
  }

  /** `holdsMax` is close to the number of the caller's open holds. */
  #withFormat4Fields(grant: Grant): Grant {
    const random = this.#random;
    const some = (values: readonly string[]): string[] => [...new Set(random.shuffle(values).slice(0, random.integer(1, 3)))];
    const open = [...this.#books().holds.values()].filter(({ id, state }) => state === 'open' && id.startsWith(grant.keyPrefix));
    return {
      ...grant,
      ...(random.chance(0.1) && NO_WRITES),
      ...(random.chance(0.6) && { readTags: some(READ_TAGS) }),
      ...(random.chance(0.4) && { readKeys: some(READ_KEYS) }),
      ...(random.chance(0.5) && { holdsMax: Math.max(0, open.length + random.pick([-1, 0, 1, 1, 1, 2])) }),
    };
  }
}

/** Returns the books without the holds of other callers. */
function withHoldsOf(prefix: string, books: () => Books): () => Books {
  let cached: { readonly all: Books; readonly own: Books } | undefined;
  return () => {
    const all = books();
    if (cached?.all !== all) cached = { all, own: { ...all, holds: new Map([...all.holds].filter(([id]) => id.startsWith(prefix))) } };
    return cached.own;
  };
}
