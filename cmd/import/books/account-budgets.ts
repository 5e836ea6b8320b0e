// The budgets and groups of `import --accounts`: reads them from a record, and orders the rows so that a group is
// opened before its members.
import type { Account } from '@ledgerline/client';
import { type Budget, budgetText } from '#model/budget.js';
import { ACCOUNT_ID_BYTES_MAX } from '#protocol';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { parseDecimal, parseUnits, paymentUnitsOf } from '../../../rpc/formats/amounts.ts';
import { budgetOf, checkTimeZone, parseBudget, parseGroups, writtenBudget } from '../../../rpc/formats/budget-text.ts';
import type { ImportRecord } from '../formats/import-records.ts';
import { checkSize, type RowReader } from './row-reader.ts';

/** A setting that the row lacks is absent, so that such a row needs no cluster format with budgets. */
export interface BudgetSettings {
  readonly budget?: Budget;
  readonly budgetGroups?: readonly string[];
}

interface RowContext {
  readonly id: string;
  readonly asset: string;
  /** Ledgerline printed the record as JSON, so an object has amounts in the smallest unit. */
  readonly isListed: boolean;
  /** The time zones that earlier rows have shown to exist. This row adds its own. */
  readonly zones: Set<string>;
}

/** Throws a `RangeError` that explains why the line is bad. */
export function budgetSettingsOf(record: ImportRecord, reader: RowReader, { id, asset, isListed, zones }: RowContext): BudgetSettings {
  const setting = <T>(name: string, parse: (cell: unknown) => T): T | undefined => {
    const value = reader.value(record, name) ?? '';
    const cell = typeof value === 'string' ? value.trim() : value;
    if (typeof cell === 'string' && /^(none)?$/i.test(cell)) return undefined;
    try {
      return parse(cell);
    } catch (cause) {
      throw new RangeError(`'${name}' ${messageOf(cause)} (to ignore the column, pass --column ${name}=)`, { cause });
    }
  };
  const budget = setting('budget', (cell) => {
    const isObject = typeof cell === 'object' && cell !== null;
    const written = isObject ? writtenBudget(Object.entries(cell)) : parseBudget(String(cell));
    if (!zones.has(written.timeZone)) checkTimeZone(written);
    zones.add(written.timeZone);
    return budgetOf(written, (text, period) => {
      try {
        return (isListed && isObject) || text === '0' ? parseUnits(text) : paymentUnitsOf(parseDecimal(text), asset);
      } catch (cause) {
        throw new RangeError(`has ${period}=${text}, which ${messageOf(cause)}`, { cause });
      }
    });
  });
  const budgetGroups = setting('budgetGroups', parseGroups) ?? [];
  for (const group of budgetGroups) checkSize(group, { what: 'a budget group', bytesMax: ACCOUNT_ID_BYTES_MAX });
  if (budgetGroups.includes(id)) throw new RangeError("'budgetGroups' has the account itself");
  return { ...(budget && { budget }), ...(budgetGroups.length > 0 && { budgetGroups }) };
}

/** Whether the account has each setting that the row names. */
export function hasBudgetSettings(account: Account | undefined, { budget, budgetGroups }: BudgetSettings): boolean {
  return (
    (budget === undefined || budgetText(budget) === budgetText(account?.budget ?? null)) &&
    (budgetGroups === undefined || JSON.stringify(budgetGroups) === JSON.stringify(account?.budgetGroups))
  );
}

/** Yields each row after the rows of its groups. Rows whose groups form a cycle come last, and will be declined. */
export function* groupsFirst<Row extends { readonly account: BudgetSettings & { readonly id: string } }>(
  rows: readonly Row[],
): Generator<readonly Row[]> {
  for (let left = rows; left.length > 0; ) {
    const ids = new Set(left.map(({ account }) => account.id));
    const waiting = new Set(left.flatMap(({ account }) => (account.budgetGroups?.some((group) => ids.has(group)) ? account.id : [])));
    if (waiting.size === ids.size) waiting.clear();
    yield left.filter(({ account }) => !waiting.has(account.id));
    left = left.filter(({ account }) => waiting.has(account.id));
  }
}
