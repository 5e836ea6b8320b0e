// Compares the reads of the current accounts and of statements in log order with the model, after a history that both
// have applied. bookkeeping-reads.ts compares the other reads.
import assert from 'node:assert/strict';
import type { AccountReads, AccountStatementLine, CommittedTransaction } from '@ledgerline/client';
import type { Random } from '../../cmd/shared/random.ts';
import { type Account, availableOf, balanceOf, openHoldsOf, totalsOf } from '../support/account-books.ts';
import { collect } from '../support/account-journal.ts';
import type { AccountModel } from '../support/account-model.ts';
import { compareBytes, holdAt, type StatementLine, statementOf } from '../support/account-reports.ts';
import { budgetsAsRead } from '../support/budget-model.ts';

export interface ReplayedHistory {
  readonly model: AccountModel;
  /** The whole log, from offset 1. */
  readonly log: readonly CommittedTransaction[];
  /** The time of the cluster. */
  readonly now: number;
}

export const PREFIXES = ['', 'users:', 'users:a', 'zoë', '口', 'none'];

const byId = (one: { id: string }, other: { id: string }): number => compareBytes(one.id, other.id);

export async function compareReads(accounts: AccountReads, history: ReplayedHistory, random: Random): Promise<void> {
  const { books } = history.model;
  const offset = history.log.length;
  const all = [...books.accounts.values()].sort(byId);
  const asRead = (account: Account) => {
    const { openedWith: _, ...fields } = account;
    const budgets = budgetsAsRead(books.budgets, account.id, { timestamp: history.now });
    return { ...fields, ...budgets, balance: balanceOf(account), available: availableOf(account), offset };
  };
  const ids = [...all.map(({ id }) => id), 'unknown'];
  assert.deepEqual(await accounts.get(ids), [...all.map(asRead), undefined]);
  const closed = Number.isFinite(books.closedBefore) && { closedBefore: books.closedBefore };
  for (const prefix of PREFIXES) {
    assert.deepEqual(await collect(accounts.list({ prefix })), all.filter(({ id }) => id.startsWith(prefix)).map(asRead));
    assert.deepEqual(await accounts.totals({ prefix }), { offset, ...closed, assets: totalsOf(books, prefix) });
  }
  for (const id of ids) {
    const holds = openHoldsOf(books, id).map(({ state: _, ...hold }) => ({ ...hold, offset }));
    const listed = await collect(accounts.holds(id));
    // The model does not record which holds one transaction placed, so `account-paging` checks the order.
    assert.deepEqual(listed.map(({ cursor: _, ...hold }) => hold).sort(byId), holds.sort(byId));
    await compareStatement(accounts, { model: history.model, log: history.log, id }, random);
  }
}

/** Compares every hold and its history. */
export async function compareHolds(accounts: AccountReads, { model, log }: ReplayedHistory, random: Random): Promise<void> {
  const comparisons = [...model.books.holds.keys(), 'unknown'].map(async (hold) => {
    const newestFirst = random.chance(0.5);
    const offsets = model.historyOf(hold).map(({ offset }) => offset);
    const history = await collect(accounts.transactions({ hold, newestFirst, declined: random.chance(0.5) }));
    assert.deepEqual(
      { hold: await accounts.getHold(hold), history: history.map(({ offset }) => offset) },
      { hold: holdAt(model, hold, log.length), history: newestFirst ? offsets.toReversed() : offsets },
    );
  });
  await Promise.all(comparisons);
}

async function compareStatement(
  accounts: AccountReads,
  { model, log, id }: Omit<ReplayedHistory, 'now'> & { id: string },
  random: Random,
): Promise<void> {
  const lines = await collect(accounts.statement(id));
  assert.deepEqual(
    lines.map(comparableLine),
    statementOf(model, id).map((line) => expectedLine(line, log)),
  );
  if (lines.length === 0) return;
  const newestFirst = random.chance(0.5);
  const ordered = newestFirst ? lines.toReversed() : lines;
  const at = random.integer(0, lines.length - 1);
  const limit = random.integer(1, 40);
  const page = accounts.statement(id, { after: ordered[at]?.cursor, limit, newestFirst });
  assert.deepEqual(await collect(page), ordered.slice(at + 1, at + 1 + limit));
  const [since = 0, until = 0] = [random.pick(log).timestamp, random.pick(log).timestamp].sort((one, other) => one - other);
  assert.deepEqual(
    await collect(accounts.statement(id, { since: new Date(since), until: new Date(until), newestFirst })),
    ordered.filter(({ timestamp }) => timestamp >= since && timestamp < until),
  );
}

export function comparableLine({ cursor: _, key, ...line }: AccountStatementLine) {
  return { ...line, key: typeof key === 'object' && 'named' in key ? key.named : key };
}

export function expectedLine({ leg: _, ...line }: StatementLine, log: ReplayedHistory['log']) {
  return { ...line, place: log[line.offset - 1]?.place, type: log[line.offset - 1]?.type };
}
