// Converts the responses of account reads to the public types.
import { annotationsOf } from '../../protocol/account-annotations.ts';
import { emptyBalances, withJson, withJsonAmounts, withJsonList } from '../../protocol/account-json.ts';
import { effectsOf, receivedOutcome } from '../../protocol/account-outcome.ts';
import type {
  WireAccountState,
  WireAssetTotal,
  WireGrant,
  WireLoggedTransaction,
  WireStatementLine,
} from '../../protocol/codec-account-reads.ts';
import { textOfBytes } from '../../protocol/messages-accounts.ts';
import { type ParsedTransaction, parseTransaction, VOID_TYPE } from '../../protocol/transaction.ts';
import { WireReader } from '../../protocol/wire.ts';
import type { Account, AccountAssetTotals, AccountGrant, AccountStatementLine, AccountTransaction } from '../api/api-account-reads.ts';
import type { CursorFormatter } from '../input/cursor.ts';
import { publicKey, publicRef, publicTags, setLinks, withAnnotations } from '../read/account-annotations.ts';
import { isStoredRefusal } from '../submit/stored-refusal.ts';

type Writable<T> = { -readonly [Name in keyof T]: T[Name] };

/** The partition of a page, and the formatter of its cursors. */
export interface PageSource {
  readonly partition: number;
  readonly cursors: CursorFormatter;
}

export function assetsOf(totals: readonly WireAssetTotal[]): Record<string, AccountAssetTotals> {
  return Object.fromEntries(
    totals.map(({ asset, debits, credits }) => [textOfBytes(asset), withJson({ debits, credits, balance: credits - debits })]),
  );
}

export function accountOf(state: WireAccountState, offset: number): Account {
  const { debits, credits, heldDebits, heldCredits, min, max, status, budget, budgetGroups, budgetUsed } = state;
  const balance = credits - debits;
  return withJson({
    id: textOfBytes(state.id),
    asset: textOfBytes(state.asset),
    balance,
    available: balance - heldDebits,
    debits,
    credits,
    heldDebits,
    heldCredits,
    min,
    max,
    status,
    metadata: state.metadata === '' ? {} : JSON.parse(textOfBytes(state.metadata)),
    ...(budget && { budget: withJson({ ...budget }), budgetUsed: withJson({ ...budgetUsed }) }),
    ...(budgetGroups && { budgetGroups: budgetGroups.map(textOfBytes) }),
    offset,
  });
}

/** A grant of cluster format 3 has only the fields that earlier releases accept. */
export function grantOf(grant: WireGrant): AccountGrant {
  const { name, keyPrefix, debit, credit, read, manage, force, readTags, readKeys, reverseKeys, holdsMax } = grant;
  return {
    name: textOfBytes(name),
    keyPrefix: textOfBytes(keyPrefix),
    debit: debit.map(textOfBytes),
    credit: credit.map(textOfBytes),
    read: read.map(textOfBytes),
    manage: manage.map(textOfBytes),
    force: force.map(textOfBytes),
    ...(readTags.length > 0 && { readTags: readTags.map(textOfBytes) }),
    ...(readKeys.length > 0 && { readKeys: readKeys.map(textOfBytes) }),
    ...(reverseKeys.length > 0 && { reverseKeys: reverseKeys.map(textOfBytes) }),
    ...(holdsMax !== undefined && { holdsMax }),
  };
}

export function lineOf(line: WireStatementLine, cursor: string, { partition, cursors }: PageSource): AccountStatementLine {
  const { offset, timestamp, effectiveAt = timestamp } = line;
  // Assignments keep the order of the fields, and are much faster than a spread within the literal.
  const place = cursors.cursorAt(offset, line.entry) ?? '';
  const result = { offset, place, cursor, timestamp, effectiveAt } as Writable<AccountStatementLine>;
  if (line.key !== undefined) result.key = publicKey(line.key, partition);
  if (line.key !== undefined || line.tags !== '') result.tags = publicTags(line.tags);
  result.type = line.type;
  setLinks(result, line, partition);
  result.counterparty = textOfBytes(line.counterparty);
  result.amount = line.amount;
  result.balance = line.balance;
  if (line.data !== undefined) result.data = Buffer.from(line.data);
  return withJson(result);
}

/** Throws WireError. */
export function transactionOf(logged: WireLoggedTransaction, { partition, cursors }: PageSource): AccountTransaction {
  const { offset, timestamp, entry, outcome, reversedBy, reversible, reversalOffsets } = logged;
  const { key, type, data, deltas } = parseVisible(logged.transaction);
  const received = receivedOutcome(outcome);
  const decoded = effectsOf(received);
  const annotations = annotationsOf(received);
  const { legs, holds, balances } = 'declined' in decoded ? { legs: [], holds: [], balances: emptyBalances() } : decoded;
  const isVoid = type === VOID_TYPE || isStoredRefusal({ type, data, deltas, legs, holds });
  const status = 'declined' in decoded ? 'declined' : isVoid ? 'void' : 'committed';
  // As in `lineOf`, the order of the assignments is that of the fields.
  const result = { status, offset, cursor: cursors.cursorAt(offset, entry) ?? '' } as Writable<AccountTransaction>;
  if (key && data) {
    result.key = publicKey(key, partition);
    result.data = Buffer.from(data);
  }
  result.tags = {};
  result.type = type;
  result.timestamp = timestamp;
  withAnnotations(result, annotations, { partition, timestamp });
  if (key === undefined && annotations.tags === '') delete result.tags;
  result.legs = legs;
  result.holds = holds;
  result.balances = balances;
  result.assets = usedAssets(logged.assets, result);
  if (reversedBy) result.reversedBy = publicRef(reversedBy, partition);
  const isFinal = reversedBy !== undefined || annotations.reinstates.length > 0;
  if (key) result.reversible = withJsonList(legs.map((leg, at) => (isFinal ? 0n : (reversible[at] ?? leg.amount))));
  if (reversalOffsets.length > 0) result.reversalOffsets = reversalOffsets;
  if ('declined' in decoded) {
    const { from, to, amount } = annotations.attempted ?? {};
    result.declined = withJson({ ...decoded.declined, from, to, amount });
  }
  return withJsonAmounts(result);
}

/** The assets of the accounts in the legs and holds. */
function usedAssets(assets: WireLoggedTransaction['assets'], { legs, holds }: AccountTransaction): AccountTransaction['assets'] {
  const used = new Set<string>();
  for (const { from, to } of legs) used.add(from).add(to);
  for (const { from, to } of holds) used.add(from).add(to);
  // Without a prototype, any id can be assigned, and V8 creates no hidden class for each set of ids.
  const byId: Record<string, string> = Object.create(null);
  for (const account of assets) {
    const id = textOfBytes(account.id);
    if (used.has(id)) byId[id] = textOfBytes(account.asset);
  }
  return Object.setPrototypeOf(byId, Object.prototype);
}

/** A scoped caller gets only the first field, the type, of a transaction whose key is hidden. Throws WireError. */
function parseVisible(transaction: Uint8Array): Partial<ParsedTransaction> & { readonly type: string } {
  const outer = new WireReader(transaction);
  outer.varint();
  const fields = outer.field();
  fields.varint();
  const type = fields.string();
  return fields.isAtEnd ? { type } : parseTransaction(transaction);
}
