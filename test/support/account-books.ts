// The operations, state and history of the naive model of accounts (account-model.ts), as plain values.
import { type BudgetBooks, type BudgetSettings, namesBudgets } from './budget-model.ts';

export const COUNTER_MAX = 2n ** 128n - 1n;
/** How far a value date may be ahead of the cluster's time. */
export const AHEAD_MS_MAX = 60_000;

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
  'EXCEEDS_ORIGINAL',
  'PERIOD_CLOSED',
  'CONDITION_FAILED',
  'BUDGET_EXCEEDED',
] as const;

export type Reason = (typeof REASONS)[number];
export type Status = 'open' | 'frozen' | 'closed';
export type Metadata = Readonly<Record<string, string | number>>;
export type Tags = Readonly<Record<string, string>>;
type Limit = bigint | null;

export interface Leg {
  readonly from: string;
  readonly to: string;
  readonly amount: bigint;
}

export interface Source {
  readonly account: string;
  readonly atMost?: bigint;
  readonly keep?: bigint;
}

export const CONDITION_AMOUNTS = ['balance', 'available', 'heldDebits', 'heldCredits'] as const;
export type ConditionAmount = (typeof CONDITION_AMOUNTS)[number];
export type Bounds = { readonly [Bound in 'eq' | 'gte' | 'lte']?: bigint };

export const RIGHTS = ['debit', 'credit', 'read', 'manage', 'force'] as const;
export type Right = (typeof RIGHTS)[number];
/** `keyPrefix` is empty if the caller owns no key. The optional fields are absent if they are empty or unlimited. */
export type Grant = {
  readonly name: string;
  readonly keyPrefix: string;
  readonly readTags?: readonly string[];
  readonly readKeys?: readonly string[];
  readonly reverseKeys?: readonly string[];
  readonly holdsMax?: number;
} & { readonly [List in Right]: readonly string[] };

/** The cluster formats with accounts. Later formats log the requests of format 3 as that format does. */
export type Format = 2 | 3 | 4 | 5 | 6;

export type Operation =
  | ({ readonly kind: 'open'; readonly id: string; readonly asset: string; min?: Limit; max?: Limit; metadata?: Metadata } & BudgetSettings)
  | ({ readonly kind: 'update'; readonly id: string; min?: Limit; max?: Limit; status?: Status; metadata?: Metadata } & BudgetSettings)
  /** With `sources`, `from` is empty. */
  | ({ readonly kind: 'leg'; upTo?: boolean; atLeast?: bigint; force?: boolean; sources?: readonly Source[] } & Leg)
  | ({ readonly kind: 'hold'; readonly id: string; expiresInMs?: number; expiresAt?: number; upTo?: boolean; atLeast?: bigint } & Leg)
  | { readonly kind: 'adjust'; readonly hold: string; readonly by: bigint; expiresAt?: number }
  | { readonly kind: 'capture'; readonly hold: string; amount?: bigint; keepRest?: boolean; excess?: 'checked' | 'forced' }
  | { readonly kind: 'release'; readonly hold: string }
  | { readonly kind: 'reverse'; readonly of: string; force?: boolean; amount?: bigint; amounts?: readonly bigint[]; reinstate?: boolean }
  | ({ readonly kind: 'require'; readonly account: string; status?: Status } & { [Amount in ConditionAmount]?: Bounds })
  | { readonly kind: 'closePeriod'; readonly before: number }
  | ({ readonly kind: 'grant' } & Grant)
  | { readonly kind: 'revoke'; readonly name: string }
  /** Only the cluster submits this operation. */
  | { readonly kind: 'expire'; readonly hold: string };

export type OperationOf<Kind> = Extract<Operation, { readonly kind: Kind }>;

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

export interface Request {
  readonly operations: readonly Operation[];
  readonly tags?: Tags | undefined;
  readonly effectiveAt?: number | undefined;
}

export interface Transaction extends Request {
  readonly key: string;
  readonly offset: number;
  readonly timestamp: number;
  /** The cluster format in which it was logged. */
  readonly format: 2 | 3;
  /** The name of its caller, if that is scoped. */
  readonly scope?: string | undefined;
  /** It was admitted during the pause after a restore, in which no hold counts as expired. */
  readonly isPaused?: boolean;
  /** The time zones that its leader lacks. */
  readonly lackedZones?: readonly string[] | undefined;
}

export type Reference = Pick<Transaction, 'key' | 'offset'>;

/** The failing leg or hold of a decline, as far as it is known. */
export type Attempt = { readonly [Field in keyof Leg]: Leg[Field] | undefined };

/** A list is absent if it is empty. */
export interface RefundLinks<Link = Reference> {
  readonly partlyReverses?: readonly Link[];
  readonly reinstates?: readonly Link[];
}

/** What one operation has returned of each leg of its original. */
export interface Refund {
  readonly of: string;
  readonly amounts: readonly bigint[];
  readonly isWhole: boolean;
  /** The original had never been refunded. */
  readonly isFirst: boolean;
}

/** What later transactions have done to one transaction. */
export interface Reversals {
  /** What each leg can still return. */
  readonly left: readonly bigint[];
  /** What was left after the last step other than a refund by `amount`. */
  readonly base: readonly bigint[];
  readonly reversedBy: Reference | undefined;
  readonly steps: readonly { readonly offset: number; readonly isWhole?: boolean; readonly isRestoring?: boolean }[];
}

/** What the log records about a transaction besides its outcome. */
export interface Details extends RefundLinks {
  readonly effectiveAt: number;
  /** Including the inherited ones. */
  readonly tags: Tags;
  readonly changed: readonly (Pick<Account, 'id' | 'asset' | 'min' | 'max' | 'status' | 'metadata'> & BudgetSettings)[];
  readonly reverses: readonly Reference[];
  readonly refundedLegs: readonly { readonly leg: number; readonly offset: number; readonly originalLeg: number }[];
  /** Positions in `legs`. */
  readonly forcedLegs: readonly number[];
  readonly attempt: Attempt;
  /** The index of the operation that was declined. */
  readonly failedOperation: number | undefined;
}

export interface Capture {
  readonly hold: string;
  readonly amount: bigint;
  /** The part of the amount that was not on hold. */
  readonly excess: bigint;
  /** Whether the hold had been released or had expired. */
  readonly isLate: boolean;
}

/** A committed or declined transaction, with the books right after it. */
export interface Version extends Details, Omit<Transaction, 'tags' | 'effectiveAt'> {
  readonly outcome: Outcome;
  readonly legs: readonly Leg[];
  readonly captures: readonly Capture[];
  readonly refunds: readonly Refund[];
  /** Whether a late clearing, a refund or a time zone is `INVALID`. The request is then not logged. */
  readonly isInvalid: boolean;
  readonly books: Books;
  /** The offsets of the originals and ended holds that it refers to, whose details are only in the log. */
  readonly consulted: readonly number[];
  /** Those of them that could not be read. */
  readonly unreadable: readonly number[];
}

export interface Books {
  readonly accounts: ReadonlyMap<string, Account>;
  /** Includes ended holds. In creation order. */
  readonly holds: ReadonlyMap<string, Hold>;
  /** By the key of a transaction that has been refunded or reinstated. */
  readonly reversals: ReadonlyMap<string, Reversals>;
  /** The ids of the holds that have had their late clearing. */
  readonly clearedLate: ReadonlySet<string>;
  readonly closedBefore: number;
  /** By name. */
  readonly grants: ReadonlyMap<string, Grant>;
  /** By the id of an account that has ever had a budget or a group, or has been a group. */
  readonly budgets: BudgetBooks;
}

export const NO_ATTEMPT: Attempt = { from: undefined, to: undefined, amount: undefined };

export function balanceOf(account: Account): bigint {
  return account.credits - account.debits;
}

export function availableOf(account: Account): bigint {
  return balanceOf(account) - account.heldDebits;
}

export function amountOf(account: Account, name: ConditionAmount): bigint {
  if (name === 'balance') return balanceOf(account);
  return name === 'available' ? availableOf(account) : account[name];
}

export function hasRight(grant: Grant, right: Right, id: string): boolean {
  return grant[right].some((pattern) => (pattern.endsWith('*') ? id.startsWith(pattern.slice(0, -1)) : id === pattern));
}

/** The request is `NOT_FINALIZED` below this cluster format. */
export function formatNeeded({ operations, tags = {}, effectiveAt }: Request): Format {
  if (operations.some((operation) => (operation.kind === 'open' || operation.kind === 'update') && namesBudgets(operation))) return 6;
  if (operations.some(hasFormat5Fields)) return 5;
  if (operations.some((operation) => operation.kind === 'grant' && hasFormat4Fields(operation))) return 4;
  const isNew = (operation: Operation): boolean => {
    if (operation.kind === 'leg' || operation.kind === 'reverse') return operation.force === true;
    if (operation.kind === 'hold') return operation.upTo === true || operation.expiresAt !== undefined;
    if (operation.kind === 'capture') return operation.excess !== undefined;
    return ['adjust', 'require', 'closePeriod', 'grant', 'revoke'].includes(operation.kind);
  };
  return effectiveAt !== undefined || Object.keys(tags).length > 0 || operations.some(isNew) ? 3 : 2;
}

function hasFormat5Fields(operation: Operation): boolean {
  if (operation.kind === 'leg') return (operation.sources ?? operation.atLeast) !== undefined;
  if (operation.kind === 'reverse') return (operation.amount ?? operation.amounts) !== undefined || operation.reinstate === true;
  return operation.kind === 'grant' && operation.reverseKeys !== undefined;
}

function hasFormat4Fields({ keyPrefix, readTags, readKeys, holdsMax }: Grant): boolean {
  return keyPrefix === '' || (readTags ?? readKeys ?? holdsMax) !== undefined;
}

/** Whether the operation is `INVALID` if it turns out to be a late clearing. */
export function isIncompleteClearing(operation: Operation): boolean {
  return operation.kind === 'capture' && operation.excess === 'forced' && (operation.amount === undefined || operation.keepRest === true);
}

/** Whether the request is `INVALID` at this time of the cluster. */
export function isPremature({ operations, effectiveAt }: Request, time: number): boolean {
  if (effectiveAt !== undefined && effectiveAt > time + AHEAD_MS_MAX) return true;
  return operations.some((operation) => operation.kind === 'closePeriod' && operation.before > time);
}

/** The posted counters of the accounts whose id begins with the prefix, summed by asset. */
export function totalsOf(
  { accounts }: Pick<Books, 'accounts'>,
  prefix = '',
): Record<string, { debits: bigint; credits: bigint; balance: bigint }> {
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

export function isDue(hold: Hold, timestamp: number): boolean {
  return hold.expiresAt !== undefined && timestamp >= hold.expiresAt;
}
