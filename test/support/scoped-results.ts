// What the naive model expects the SDK to return for each read of scoped-reads.ts, while no write is in flight.
import { type Account, availableOf, balanceOf, openHoldsOf, totalsOf, type Version } from './account-books.ts';
import type { AccountModel } from './account-model.ts';
import { compareBytes, holdAt, pastAccountsOf, statementOf, treeOf } from './account-reports.ts';
import { GENERATED, type Scope } from './grant-model.ts';
import { refundStatusOf } from './refund-model.ts';
import { type PastOptions, type ScopedRead, sortedHolds } from './scoped-reads.ts';

export const FORBIDDEN = 'FORBIDDEN';

export interface KnownLog {
  readonly model: AccountModel;
  readonly lastOffset: number;
  /** By key. A void that `resolve` wrote has no `version`. */
  readonly used: ReadonlyMap<string, { readonly offset: number; readonly version?: Version }>;
  /** The caller that the log records for a transaction. */
  readonly callerOf: (version: Version) => string | undefined;
}

/** The model does not predict these fields, which do not depend on a grant. */
const UNMODELLED = ['cursor', 'place', 'type', 'timestamp', 'final', 'closedBefore'];

/** Drops the unmodelled and the undefined fields, and replaces generated keys and data with markers. */
export function comparable(value: unknown): unknown {
  if (value instanceof Uint8Array) return 'data';
  if (Array.isArray(value)) return value.map(comparable);
  if (typeof value === 'string' && value.startsWith(GENERATED)) return GENERATED;
  if (typeof value !== 'object' || value === null) return value;
  if ('generated' in value) return GENERATED;
  const fields = Object.entries(value).filter(([name, field]) => field !== undefined && !UNMODELLED.includes(name));
  return Object.fromEntries(fields.map(([name, field]) => [name, comparable(field)]));
}

export function expectedResult(read: ScopedRead, scope: Scope, log: KnownLog): unknown {
  const { model, lastOffset } = log;
  if (read.kind === 'committedOffset') return lastOffset;
  if (read.kind === 'denied' || scope.grant === undefined) return FORBIDDEN;
  switch (read.kind) {
    case 'get': {
      const { accounts, stateOf } = accountsAt(read.past, scope, log);
      if (!read.ids.every((id) => scope.has('read', id))) return FORBIDDEN;
      return read.ids.map((id) => accounts.get(id)).map((account) => account && stateOf(account));
    }
    case 'list':
    case 'totals':
    case 'tree': {
      const { accounts, stateOf, offset } = accountsAt(read.past, scope, log);
      if (read.kind === 'totals') return { offset, assets: totalsOf({ accounts }, read.prefix) };
      if (read.kind === 'tree') return { offset, children: treeOf(accounts, read.prefix) };
      const listed = [...accounts.values()].filter(({ id }) => id.startsWith(read.prefix));
      return listed.sort((one, other) => compareBytes(one.id, other.id)).map(stateOf);
    }
    case 'statement': {
      if (!scope.has('read', read.id)) return FORBIDDEN;
      const lines = statementOf(model, read.id, read).toReversed();
      return lines.slice(0, 2 * read.limit).map((line) => ({ ...scope.visibleLine(line), leg: undefined }));
    }
    case 'holds':
      if (!scope.has('read', read.id)) return FORBIDDEN;
      return sortedHolds(
        openHoldsOf(model.books, read.id).map((hold) => ({ ...scope.visibleHold(hold), state: undefined, offset: lastOffset })),
      );
    case 'getHold':
      return scope.mayGetHold(read.id) ? holdAt(model, read.id, lastOffset) : FORBIDDEN;
    case 'transactions':
      if (read.hold !== undefined && !scope.hasReadablePrefix(read.hold)) return FORBIDDEN;
      return scope.matchesOf(read).flatMap((version) => (version.offset < read.since ? [] : [transactionOf(version, scope, log)]));
    default:
      return resultForKey(read, scope.forKeyedReads(), log);
  }
}

function resultForKey({ kind, key }: Extract<ScopedRead, { kind: 'transaction' | 'lookup' | 'resolve' }>, scope: Scope, log: KnownLog) {
  const { offset, version } = log.used.get(key) ?? {};
  const isOwn = version === undefined ? scope.ownsNamedKey(key) : scope.owns(version);
  const isReadable = version === undefined ? scope.readsNamedKey(key) : scope.readsInFull(version);
  if (!(kind === 'resolve' ? isOwn : isReadable)) return FORBIDDEN;
  const declined = version !== undefined && 'declined' in version.outcome ? version.outcome : undefined;
  const isVoid = version === undefined || declined !== undefined;
  if (kind === 'resolve') return isVoid ? { kind: 'void', ...declined } : { kind: 'committed', offset };
  if (kind === 'lookup')
    return offset === undefined ? { kind: 'not-yet' } : { kind: isVoid ? 'void' : 'committed', offset, isVoid, ...declined };
  if (version !== undefined) return transactionOf(version, scope, log);
  const nothing = { legs: [], holds: [], balances: {}, assets: {}, changed: [], reverses: [], reversible: [], tags: {}, data: 'data' };
  return offset && { status: 'void', offset, key, ...nothing };
}

function accountsAt({ asOf, effectiveBefore }: PastOptions, scope: Scope, { model, lastOffset }: KnownLog) {
  const offset = asOf ?? lastOffset;
  const isPast = asOf !== undefined || effectiveBefore !== undefined;
  const all = isPast ? pastAccountsOf(model, { asOf: offset, effectiveBefore: effectiveBefore?.getTime() }) : model.books.accounts;
  const stateOf = (account: Account) => {
    const details = isPast
      ? { id: account.id, asset: account.asset }
      : { ...account, openedWith: undefined, available: availableOf(account) };
    return { ...details, balance: balanceOf(account), offset };
  };
  return { accounts: scope.readable(all), stateOf, offset };
}

export function transactionOf(version: Version, scope: Scope, { model, callerOf }: KnownLog): unknown {
  const { offset, key, effectiveAt, outcome, attempt, books } = version;
  const visible = scope.visibleVersion(version);
  if (visible === undefined) return undefined;
  const { isFull, forcedLegs, ...parts } = visible;
  const { reversedBy, ...refundStatus } = refundStatusOf(model.books, version);
  const ids = [...parts.legs, ...parts.holds].flatMap(({ from, to }) => [from, to]);
  return {
    status: 'declined' in outcome ? 'declined' : 'committed',
    offset,
    effectiveAt,
    ...parts,
    ...(isFull && { key, data: 'data', caller: callerOf(version), ...refundStatus }),
    assets: Object.fromEntries(ids.map((id) => [id, books.accounts.get(id)?.asset])),
    forcedLegs: forcedLegs.length > 0 ? forcedLegs : undefined,
    reversedBy: reversedBy && scope.visibleReference(reversedBy),
    refundedLegs: parts.refundedLegs.length > 0 ? parts.refundedLegs : undefined,
    declined: 'declined' in outcome ? { ...outcome.declined, ...attempt } : undefined,
  };
}
