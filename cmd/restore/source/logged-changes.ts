// Decodes the transactions of a log in any cluster format, and names what each one changed. `restore` reports from this
// what a recovery target undoes, and `reconcile` what the restored ledger lacks.
import { describeBudget } from '#model/budget.js';
import { type ByteString, textOf } from '#model/bytes.js';
import type { Outcome } from '#model/outcome.js';
import { TransferRow } from '#model/transfer-row.js';
import { ANSWER_TYPE, type ParsedTransaction, parseTransaction, type WireAccountOperation } from '#protocol';
import { EXPIRY_TYPE } from '../../../consensus/accounts/outcome.ts';
import { decodeSettings, hasBudgets } from '../../../consensus/accounts/settings.ts';
import { type BatchRow, batchRows } from '../../../consensus/vocabulary/batch.ts';
import { legsIn, type Mutation, mutationsOf } from '../../../consensus/vocabulary/effects.ts';
import type { Entry } from '../../../consensus/vocabulary/types.ts';

/** An administrative change. The log has all settings of an updated account, and not which of them the request gave. */
export type Change = Extract<WireAccountOperation, { readonly kind: 'open' | 'update' | 'grant' | 'revoke' | 'closePeriod' }>;

/** docs/reference/restore.md defines these. */
export type TransactionKind = 'payment' | 'hold' | 'expiry' | 'change' | 'record' | 'decline' | 'void' | 'answer';

export interface LoggedTransaction {
  readonly offset: number;
  readonly timestamp: number;
  readonly kind: TransactionKind;
  readonly row: BatchRow;
  readonly fields: ParsedTransaction;
  readonly outcome: Outcome;
  /** A transaction of the kind `change` has nothing else, but other kinds can have changes too. */
  readonly changes: readonly Change[];
}

/** The id in an update whose account the transaction does not identify. No account has it. */
export const UNKNOWN_ID = '';
const OPEN_TYPE = 'ledgerline.account.open';
/** Few enough that their objects are collected young. An entry can have thousands of transactions. */
const SLICE_TRANSACTIONS = 128;

/** The transactions of an entry, at the offsets `from` to `to`. */
export function transactionsIn(entry: Entry, from: number, to = Number.POSITIVE_INFINITY): LoggedTransaction[] {
  return [...transactionSlicesIn(entry, from, to)].flat();
}

/** Like `transactionsIn`, but decodes a few at a time. No slice is empty. */
export function* transactionSlicesIn(
  { type, payload, count, firstOffset, timestamp }: Entry,
  from: number,
  to = Number.POSITIVE_INFINITY,
): Generator<LoggedTransaction[], void, undefined> {
  if (type !== 'batch' || firstOffset + count <= from) return;
  const rows = batchRows(payload, count).slice(0, Math.max(0, to + 1 - firstOffset));
  for (let start = Math.max(0, from - firstOffset); start < rows.length; start += SLICE_TRANSACTIONS)
    yield rows.slice(start, start + SLICE_TRANSACTIONS).map((row, at) => {
      const fields = parseTransaction(row.transaction);
      const outcome = row.decodeOutcome();
      const changes = row instanceof TransferRow ? [] : changesOf(mutationsOf(row.effects), outcome);
      return { offset: firstOffset + start + at, timestamp, kind: kindOf(row, fields, outcome, changes), row, fields, outcome, changes };
    });
}

function kindOf(row: BatchRow, { type, deltas }: ParsedTransaction, outcome: Outcome, changes: readonly Change[]): TransactionKind {
  if (row.isVoid) return outcome.decline === undefined ? 'void' : 'decline';
  if (outcome.legs.length > 0) return 'payment';
  if (outcome.holds.length > 0) return type === EXPIRY_TYPE ? 'expiry' : 'hold';
  if (type === ANSWER_TYPE && !row.hasDeltas && changes.length === 0) return 'answer';
  return deltas.length === 0 && (changes.length > 0 || type === OPEN_TYPE) ? 'change' : 'record';
}

/** Whether the transaction only uses up its key. */
export function isUnpaid({ kind }: Pick<LoggedTransaction, 'kind'>): boolean {
  return kind === 'decline' || kind === 'void' || kind === 'answer';
}

function changesOf(mutations: readonly Mutation[], outcome: Outcome): Change[] {
  const changes: Change[] = [];
  let ids: ReadonlyMap<number, ByteString> | undefined;
  let counted: ReadonlySet<number> | undefined;
  let position = 0;
  for (const mutation of mutations) {
    if (mutation.kind === 'grant') changes.push({ ...mutation.grant, kind: 'grant' });
    if (mutation.kind === 'revoke') changes.push(mutation);
    if (mutation.kind === 'close') changes.push({ kind: 'closePeriod', before: mutation.time });
    if (mutation.kind !== 'open' && mutation.kind !== 'update') continue;
    const { asset, min, max, status, metadata } = decodeSettings(mutation.settings);
    const { id: recorded, budget, budgetGroups } = outcome.changed[position++] ?? {};
    if (mutation.kind === 'open')
      changes.push({
        kind: 'open',
        id: mutation.id,
        asset,
        min,
        max,
        metadata,
        ...(budget && { budget }),
        ...(budgetGroups && { budgetGroups }),
      });
    else {
      counted ??= new Set(mutations.flatMap((one) => (one.kind === 'counts' ? one.account : [])));
      // Any other update has not named them, and its replay must not need cluster format 6.
      const budgets = (hasBudgets(mutation.settings) || counted.has(mutation.account)) && {
        budget: budget ?? null,
        budgetGroups: budgetGroups ?? [],
      };
      if (recorded === undefined) ids ??= format2Ids(mutations, outcome);
      changes.push({ kind: 'update', id: recorded ?? ids?.get(mutation.account) ?? UNKNOWN_ID, min, max, status, metadata, ...budgets });
    }
  }
  return changes;
}

/**
 * Cluster format 2 logs an update with the account's number alone. Legs have both numbers and ids, and one other
 * account follows by elimination. The order of the outcome proves nothing, because an `open` of an existing account
 * lists it without a mutation.
 */
function format2Ids(mutations: readonly Mutation[], { accounts, legs }: Outcome): ReadonlyMap<number, ByteString> {
  const ids = new Map<number, ByteString>();
  for (const [at, leg] of legsIn(mutations).entries())
    for (const side of ['from', 'to'] as const) ids.set(leg[side], accounts[legs[at]?.[side] ?? -1]?.id ?? UNKNOWN_ID);
  const known = new Set(ids.values());
  const [other, ...more] = accounts.filter(({ id }) => !known.has(id));
  if (other === undefined || more.length > 0) return ids;
  for (const one of mutations) if (one.kind === 'update' && !ids.has(one.account)) ids.set(one.account, other.id);
  return ids;
}

/** What a change applies to, such as `account 'ann'`. */
export function subjectOf(change: Change): string {
  if (change.kind === 'closePeriod') return 'the period';
  if ('name' in change) return `grant '${textOf(change.name)}'`;
  return change.id === UNKNOWN_ID ? 'an account' : `account '${textOf(change.id)}'`;
}

export function changeText(change: Change): string {
  const subject = subjectOf(change);
  if (change.kind === 'closePeriod') return `${subject} before ${new Date(change.before).toISOString()} was closed`;
  if (change.kind === 'update') {
    const { status, min, max, budget, budgetGroups = [] } = change;
    const budgets =
      budget === undefined ? '' : `, budget ${describeBudget(budget)}, groups ${budgetGroups.map(textOf).join(' ') || 'none'}`;
    return `${subject} was updated (${status}, min ${min ?? 'none'}, max ${max ?? 'none'}${budgets})`;
  }
  return `${subject} was ${{ open: 'opened', grant: 'set', revoke: 'revoked' }[change.kind]}`;
}

/** Whether the change overwrites earlier ones of its subject, so that their order matters. */
export function isOrdered({ kind }: Change): boolean {
  return kind === 'update' || kind === 'grant' || kind === 'revoke';
}

/** Whether the change leaves a caller or an account unable to pay. */
export function isRestriction(change: Change): boolean {
  return change.kind === 'revoke' || (change.kind === 'update' && change.status !== 'open');
}
