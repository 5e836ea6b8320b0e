// Budgets in the account commands: the flags that set them, and the columns that show them.

import type { Account } from '@ledgerline/client';
import { BUDGET_PERIODS, type Budget } from '#model/budget.js';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import { budgetOf, checkTimeZone, formatBudget, formatGroups, parseBudget, parseGroups } from '../../../rpc/formats/budget-text.ts';
import type { Column } from '../../../rpc/formats/statement-csv.ts';
import { usageError } from '../../shared/exit.ts';
import { parseUnsigned } from './arguments.ts';
import { tableOf } from './listing.ts';

/** Returns `null` for `none`, and otherwise a function that converts the decimals once the asset is known. */
export function parseBudgetFlag(text: string | undefined): ((asset: string) => Budget) | null | undefined {
  if (text === undefined) return undefined;
  if (text === 'none') return null;
  const parse = () => {
    const budget = parseBudget(text);
    checkTimeZone(budget);
    return budget;
  };
  const written = parseFlag(text, parse, { flag: '--budget', example: 'day=50.00,month=900.00,timeZone=Asia/Tokyo' });
  return (asset) =>
    budgetOf(written, (decimal, period) => {
      const amount = parseUnsigned(decimal, { flag: `--budget ${period}`, noun: 'amount' });
      return typeof amount === 'bigint' ? amount : amount(asset);
    });
}

export function parseGroupsFlag(text: string | undefined): string[] | undefined {
  if (text === undefined) return undefined;
  return text === 'none' ? [] : parseFlag(text, parseGroups, { flag: '--budget-groups', example: 'family,company' });
}

function parseFlag<T>(text: string, parse: (text: string) => T, { flag, example }: { flag: string; example: string }): T {
  try {
    return parse(text);
  } catch (error) {
    throw usageError(`${flag} '${text}' ${messageOf(error)}`, `write it like ${example}, or none`);
  }
}

/** As `import --accounts` reads them. A cell is empty if the account lacks the setting. */
export const BUDGET_COLUMNS: readonly Column<Account>[] = [
  { name: 'budget', cell: ({ budget, asset }) => (budget === undefined ? '' : formatBudget(budget, asset)) },
  { name: 'budgetGroups', cell: ({ budgetGroups = [] }) => formatGroups(budgetGroups) },
];

/** What the accounts have used and left in each period, and their groups. Returns no table that would be empty. */
export function budgetTables(accounts: readonly Account[]): string[] {
  const periods = accounts.flatMap(({ id, asset, budget, budgetUsed }) =>
    BUDGET_PERIODS.flatMap((period) => {
      const [amount, used = 0n] = [budget?.[period], budgetUsed?.[period]];
      if (budget === undefined || amount === undefined) return [];
      return { id, asset, period, timeZone: budget.timeZone, budget: amount, used, left: used < amount ? amount - used : 0n };
    }),
  );
  const members = accounts.filter(({ budgetGroups }) => budgetGroups !== undefined);
  const tables: string[] = [];
  if (periods.length > 0)
    tables.push(
      tableOf(periods, [
        { name: 'account', cell: ({ id }) => id },
        { name: 'period', cell: ({ period }) => period },
        ...(['budget', 'used', 'left'] as const).map(
          (name): Column<(typeof periods)[number]> => ({ name, isNumber: true, cell: (row) => decimalText(row[name], row.asset) }),
        ),
        { name: 'time zone', cell: ({ timeZone }) => timeZone },
      ]),
    );
  if (members.length > 0)
    tables.push(
      tableOf(members, [
        { name: 'account', cell: ({ id }) => id },
        { name: 'budget groups', cell: ({ budgetGroups = [] }) => formatGroups(budgetGroups) },
      ]),
    );
  return tables;
}
