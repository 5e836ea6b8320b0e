// The naive model of grants: what a scoped caller may do and see at one offset. It is written from the public API,
// without the code of consensus/accounts. Only the `max` of a forced posting is in account-rules.ts.
import {
  type Account,
  type Books,
  type Decline,
  type Effects,
  type Grant,
  hasRight,
  type Leg,
  type Operation,
  type Reference,
  type RefundLinks,
  type Right,
  type Tags,
  type Version,
} from './account-books.ts';
import type { AccountModel } from './account-model.ts';
import { matchesOf, type StatementLine } from './account-reports.ts';
import { containsReversal, refundLinksOf } from './refund-model.ts';

/** The first word of a rule occurs in the message of its FORBIDDEN. */
export const WRITE_RULES = [
  'grant',
  'admin',
  'writer for the state',
  'writer without operations',
  'keyPrefix of the key',
  'keyPrefix of a new hold',
  'keyPrefix of a hold',
  'keyPrefix of an original',
  'manage',
  'force for a limit',
  'read for a condition',
  'read for the payer of upTo',
  'read for the max of upTo',
  ...(['leg', 'new hold', 'hold', 'reversal', 'duplicate'] as const).flatMap(
    (what) => [`debit for a ${what}`, `credit for a ${what}`] as const,
  ),
  ...(['leg', 'hold', 'reversal', 'duplicate'] as const).map((what) => `force for a ${what}` as const),
] as const;
export type WriteRule = (typeof WRITE_RULES)[number] | 'force for a new hold' | 'holdsMax' | 'read for a source';

/** The keys of the model that begin with this are generated. */
export const GENERATED = 'generated:';

export interface Write {
  readonly key: string;
  readonly operations: readonly Operation[];
  /** Whether it has locks or deltas. */
  readonly usesState: boolean;
}

export interface ScopeOptions {
  /** Default: the end of the log. */
  readonly offset?: number;
  /** Returns the text of a named key of the model. Default: the key itself. */
  readonly nameOf?: (key: string) => string | undefined;
  /** For `transaction` and `lookup`, in which `reverseKeys` reveal what `readKeys` do. */
  readonly isKeyedRead?: boolean;
}

/** A hidden field is `undefined`. */
type Hiding<Value, Field extends keyof Value> = Omit<Value, Field> & { readonly [Name in Field]: Value[Name] | undefined };

export class Scope {
  readonly name: string;
  readonly grant: Grant | undefined;
  readonly #model: AccountModel;
  readonly #books: Books;
  readonly #options: Required<ScopeOptions>;

  constructor(
    model: AccountModel,
    name: string,
    { offset = Number.POSITIVE_INFINITY, nameOf = (key) => key, isKeyedRead = false }: ScopeOptions = {},
  ) {
    this.name = name;
    this.#model = model;
    this.#books = model.booksAt(offset);
    this.#options = { offset, nameOf, isKeyedRead };
    this.grant = this.#books.grants.get(name);
  }

  forKeyedReads(): Scope {
    return new Scope(this.#model, this.name, { ...this.#options, isKeyedRead: true });
  }

  has(right: Right, id: string): boolean {
    return this.grant !== undefined && hasRight(this.grant, right, id);
  }

  /** Whether the text of a key, or the id of a hold, has the caller's prefix. */
  hasPrefix(text: string | undefined): boolean {
    return this.grant !== undefined && this.grant.keyPrefix !== '' && text?.startsWith(this.grant.keyPrefix) === true;
  }

  /** Whether it has the caller's prefix, or one of its `readKeys`. */
  hasReadablePrefix(text: string | undefined): boolean {
    if (this.#options.isKeyedRead && this.grant?.reverseKeys?.some((prefix) => text?.startsWith(prefix))) return true;
    return this.hasPrefix(text) || (this.grant?.readKeys ?? []).some((prefix) => text?.startsWith(prefix));
  }

  readsNamedKey(key: string): boolean {
    return !key.startsWith(GENERATED) && this.hasReadablePrefix(this.#options.nameOf(key));
  }

  ownsNamedKey(key: string): boolean {
    return !key.startsWith(GENERATED) && this.hasPrefix(this.#options.nameOf(key));
  }

  #hasReverseKey(key: string): boolean {
    return !key.startsWith(GENERATED) && (this.grant?.reverseKeys ?? []).some((prefix) => this.#options.nameOf(key)?.startsWith(prefix));
  }

  /** Whether `reverseKeys` allow the operation, unless its original contains a reversal. */
  isRefundByKey(operation: Operation): boolean {
    return operation.kind === 'reverse' && this.#hasReverseKey(operation.of) && !operation.amounts && !operation.reinstate;
  }

  /** A generated key belongs to the caller that sent it, or to the owner of the hold that it expires. */
  owns({ key, scope, operations: [first] }: Version): boolean {
    if (!key.startsWith(GENERATED)) return this.ownsNamedKey(key);
    return first?.kind === 'expire' ? this.hasPrefix(first.hold) : (this.grant?.keyPrefix ?? '') !== '' && scope === this.name;
  }

  /** Whether the caller reads the transaction like its own. */
  readsInFull(version: Version): boolean {
    const [first] = version.operations;
    return this.owns(version) || (first?.kind === 'expire' ? this.hasReadablePrefix(first.hold) : this.readsNamedKey(version.key));
  }

  /** The rules that a write violates if its key is unused. */
  violationsOf(write: Write): WriteRule[] {
    const behind = write.operations.flatMap((operation, at) => this.#behind(operation, write.operations.slice(0, at)));
    return this.grant === undefined
      ? ['grant']
      : [...this.namedViolationsOf(write), ...behind, ...unless(this.#fitsHoldsMax(write), 'holdsMax')];
  }

  /** The rules that a write violates if it repeats this transaction. */
  duplicateViolationsOf(write: Write, original: Version): WriteRule[] {
    const { outcome, forcedLegs } = original;
    const named = this.namedViolationsOf(write);
    if (named.length > 0 || 'declined' in outcome) return named;
    if (!this.owns(original)) return ['keyPrefix of the key'];
    const legs = outcome.legs.flatMap((leg, at) => this.#moves(leg, 'duplicate', forcedLegs.includes(at)));
    const isByKey = write.operations.some((operation) => this.isRefundByKey(operation));
    return [...(isByKey ? legs.filter(isForceRule) : legs), ...outcome.holds.flatMap((hold) => this.#moves(hold, 'duplicate'))];
  }

  /** The rules that a write violates by the keys, holds and accounts that it names. */
  namedViolationsOf({ key, operations, usesState }: Write): WriteRule[] {
    if (this.grant === undefined) return ['grant'];
    const isExempt = key.startsWith(GENERATED) && operations.every(({ kind }) => kind === 'open');
    return [
      ...unless(!usesState, 'writer for the state'),
      ...unless(operations.length > 0, 'writer without operations'),
      ...unless(isExempt || this.ownsNamedKey(key), 'keyPrefix of the key'),
      ...operations.flatMap((operation) => this.#named(operation)),
    ];
  }

  /** A request's earlier operations count. A forced capture does not, because it may clear a hold that has ended. */
  #fitsHoldsMax({ operations }: Write): boolean {
    const holdsMax = this.grant?.holdsMax;
    if (holdsMax === undefined) return true;
    let open = [...this.#books.holds.values()].filter(({ id, state }) => state === 'open' && this.hasPrefix(id)).length;
    for (const operation of operations) {
      if (operation.kind === 'hold' && ++open > holdsMax) return false;
      if (operation.kind === 'release' || (operation.kind === 'capture' && !operation.keepRest && operation.excess !== 'forced')) open--;
    }
    return true;
  }

  #named(operation: Operation): WriteRule[] {
    switch (operation.kind) {
      case 'open':
      case 'update': {
        const { id, min = 0n } = operation;
        const setsLimit =
          operation.kind === 'open'
            ? min === null || min < 0n
            : [operation.min, operation.max, operation.status, operation.budget, operation.budgetGroups].some(
                (value) => value !== undefined,
              );
        const managed = [id, ...(operation.budgetGroups ?? [])];
        return [
          ...unless(
            managed.every((one) => this.has('manage', one)),
            'manage',
          ),
          ...unless(!setsLimit || this.has('force', id), 'force for a limit'),
        ];
      }
      case 'leg':
      case 'hold':
        if (operation.kind === 'leg' && operation.sources !== undefined) {
          const { sources, to } = operation;
          return sources.flatMap(({ account: from }) => [
            ...this.#moves({ from, to }, 'leg'),
            ...unless(this.has('read', from), 'read for a source'),
          ]);
        }
        return [
          ...(operation.kind === 'leg' ? this.#moves(operation, 'leg', operation.force) : this.#moves(operation, 'new hold')),
          ...unless(operation.kind === 'leg' || this.hasPrefix(operation.id), 'keyPrefix of a new hold'),
          ...unless(operation.upTo !== true || this.has('read', operation.from), 'read for the payer of upTo'),
        ];
      case 'adjust':
      case 'capture':
      case 'release':
        return unless(this.hasPrefix(operation.hold), 'keyPrefix of a hold');
      case 'reverse':
        return unless(this.ownsNamedKey(operation.of) || this.#hasReverseKey(operation.of), 'keyPrefix of an original');
      case 'require':
        return unless(this.has('read', operation.account), 'read for a condition');
      default:
        return ['admin'];
    }
  }

  /** The rules for what only the ledger knows: the accounts of a hold or an original, and whether there is a `max`. */
  #behind(operation: Operation, earlier: readonly Operation[]): WriteRule[] {
    if (operation.kind === 'leg' || operation.kind === 'hold') {
      const hasMax = (this.#books.accounts.get(operation.to)?.max ?? null) !== null;
      return unless(operation.upTo !== true || !hasMax || this.has('read', operation.to), 'read for the max of upTo');
    }
    if (operation.kind === 'reverse') {
      const original = this.#model.committedWith(operation.of);
      if (original === undefined || original.offset > this.#options.offset) return [];
      const isWhole = original.legs.every(({ amount }, at) => amount === operation.amounts?.[at]);
      const legs = original.legs.filter((_, at) => isWhole || operation.amounts?.[at] !== 0n);
      const rules = legs.flatMap(({ from, to }) => this.#moves({ from: to, to: from }, 'reversal', operation.force));
      return this.isRefundByKey(operation) && !containsReversal(original) ? rules.filter(isForceRule) : rules;
    }
    if (!('hold' in operation)) return [];
    const placed = earlier.flatMap((other) => (other.kind === 'hold' && other.id === operation.hold ? [other] : []));
    const hold = this.#books.holds.get(operation.hold) ?? placed[0];
    return hold === undefined ? [] : this.#moves(hold, 'hold', operation.kind === 'capture' && operation.excess === 'forced');
  }

  #moves({ from, to }: Omit<Leg, 'amount'>, what: 'leg' | 'new hold' | 'hold' | 'reversal' | 'duplicate', isForced = false): WriteRule[] {
    return [
      ...unless(this.has('debit', from), `debit for a ${what}`),
      ...unless(this.has('credit', to), `credit for a ${what}`),
      ...unless(!isForced || this.has('force', from), `force for a ${what}`),
    ];
  }

  mayGetHold(id: string): boolean {
    const hold = this.#books.holds.get(id);
    if ((this.grant?.readKeys ?? []).some((prefix) => id.startsWith(prefix))) return true;
    return this.hasPrefix(id) && (hold === undefined || this.#readsEither(hold) || this.#moves(hold, 'hold').length === 0);
  }

  readable(accounts: ReadonlyMap<string, Account>): Map<string, Account> {
    return new Map([...accounts].filter(([id]) => this.has('read', id)));
  }

  /** The effects in a receipt, or in a transaction of the caller. */
  visibleEffects({ legs, balances, holds, created }: Effects) {
    const readable = Object.entries(balances).filter(([id]) => this.has('read', id));
    return { legs, balances: Object.fromEntries(readable), holds: holds.map((hold) => this.visibleHold(hold)), created };
  }

  visibleHold<Held extends { readonly id: string }>(hold: Held): Hiding<Held, 'id'> {
    return { ...hold, id: this.hasReadablePrefix(hold.id) ? hold.id : undefined };
  }

  visibleReference({ key, offset }: Reference): Hiding<Reference, 'key'> {
    return { key: this.readsNamedKey(key) ? key : undefined, offset };
  }

  /** The parts of a transaction that depend on the grant, or `undefined` if the caller does not see it. */
  visibleVersion(version: Version) {
    const { outcome } = version;
    const isFull = this.readsInFull(version);
    const isShown = (leg: Leg) => isFull || this.#readsEither(leg);
    const all = 'declined' in outcome ? { legs: [], balances: {}, holds: [], created: [] } : outcome;
    const { legs, balances, holds } = this.visibleEffects({ ...all, legs: all.legs.filter(isShown), holds: all.holds.filter(isShown) });
    const changed = version.changed.filter(({ id }) => this.has('read', id));
    if (!isFull && Object.keys(balances).length === 0) return undefined;
    const forcedLegs = version.forcedLegs.map((at) => legs.indexOf(all.legs[at] as Leg)).filter((at) => at >= 0);
    const reverses = version.reverses.map((original) => this.visibleReference(original));
    return {
      isFull,
      tags: this.#visibleTags(version),
      legs,
      balances,
      holds,
      changed,
      forcedLegs,
      reverses,
      refundedLegs: isFull ? version.refundedLegs : [],
      ...this.#visibleLinks(version),
    };
  }

  /** It names the payer instead of a budget's owner that the caller may not read. */
  visibleDecline(decline: Decline, { attempt }: Version): Decline {
    const isHidden = decline.reason === 'BUDGET_EXCEEDED' && !this.has('read', decline.account ?? '');
    return isHidden ? { ...decline, account: attempt.from } : decline;
  }

  visibleLine(line: StatementLine) {
    const version = this.#model.versions.find(({ offset }) => offset === line.offset) as Version;
    const reverses = line.reverses.map((original) => this.visibleReference(original));
    return {
      ...line,
      reverses,
      ...this.#visibleLinks(line),
      key: this.readsInFull(version) ? line.key : undefined,
      tags: this.#visibleTags(version),
    };
  }

  #visibleLinks(links: RefundLinks) {
    return refundLinksOf(links, (reference) => this.visibleReference(reference));
  }

  /** A search matches only by the tags that are visible. */
  matchesOf(query: { tags: Tags; declined: boolean; hold?: string | undefined }): Version[] {
    return matchesOf(this.#model, query).filter((version) => {
      const visible = this.visibleVersion(version);
      return visible !== undefined && Object.keys(query.tags).every((name) => Object.hasOwn(visible.tags ?? {}, name));
    });
  }

  /** `undefined` for a foreign transaction without any of `readTags`. */
  #visibleTags(version: Version): Tags | undefined {
    if (this.readsInFull(version)) return version.tags;
    const readable = Object.entries(version.tags).filter(([name]) => this.grant?.readTags?.includes(name));
    return readable.length === 0 ? undefined : Object.fromEntries(readable);
  }

  #readsEither({ from, to }: Leg): boolean {
    return this.has('read', from) || this.has('read', to);
  }
}

function unless(isAllowed: boolean, rule: WriteRule): WriteRule[] {
  return isAllowed ? [] : [rule];
}

function isForceRule(rule: WriteRule): boolean {
  return rule.startsWith('force');
}
