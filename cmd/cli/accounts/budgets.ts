// Budgets in the account commands: the flags that set them, and the columns that show them.

import type { Account } from '@ledgerline/client';
import { BUDGET_PERIODS, type Budget } from '#model/budget.js';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import {
  budgetOf,
  checkTimeZone,
  formatBudget,
  formatGroups,
  parseBudget,
  parseGroups,
  type WrittenBudget,
} from '../../../rpc/formats/budget-text.ts';
import type { Column } from '../../../rpc/formats/statement-csv.ts';
import type { TimeZone } from '../../../rpc/formats/time-zone.ts';
import { type CommandError, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { parseUnsigned } from './arguments.ts';
import { tableOf } from './listing.ts';

/** The value of `--budget`. An amount of `none` confirms that the budget has no such period. */
export interface BudgetFlag {
  readonly text: string;
  readonly written: WrittenBudget;
  /** Converts the decimals. */
  readonly inAsset: (asset: string) => Budget;
}

/** Returns `null` for `none`. */
export function parseBudgetFlag(text: string | undefined): BudgetFlag | null | undefined {
  if (text === undefined) return undefined;
  if (text === 'none') return null;
  const parse = () => {
    const budget = parseBudget(text);
    if (budget.amounts.every(([, amount]) => amount === 'none')) throw new RangeError('has no amount for day, week or month');
    checkTimeZone(budget);
    return budget;
  };
  const written = parseFlag(text, parse, { flag: '--budget', example: 'day=50.00,month=900.00,timeZone=Asia/Tokyo' });
  const inAsset = (asset: string) =>
    budgetOf({ ...written, amounts: written.amounts.filter(([, amount]) => amount !== 'none') }, (decimal, period) => {
      const amount = parseUnsigned(decimal, { flag: `--budget ${period}`, noun: 'amount' });
      return typeof amount === 'bigint' ? amount : amount(asset);
    });
  return { text, written, inAsset };
}

/**
 * The error for a flag that would silently remove a period of the account's budget, or use UTC instead of the zone of
 * that budget or of the command.
 */
export function incompleteBudgetError(
  { text, written }: BudgetFlag,
  { account, timeZone }: { readonly account?: Account | undefined; readonly timeZone?: TimeZone | undefined },
): CommandError | undefined {
  const named = new Map(written.amounts);
  const omitted: string[] = [];
  const amounts = BUDGET_PERIODS.flatMap((period) => {
    const current = account?.budget?.[period];
    if (named.has(period)) return `${period}=${named.get(period)}`;
    if (account === undefined || current === undefined) return [];
    omitted.push(period);
    return `${period}=${decimalText(current, account.asset)}`;
  });
  const zones = [account?.budget?.timeZone, timeZone?.name].filter((zone) => zone !== undefined);
  if (!written.namesZone && zones.some((zone) => zone !== written.timeZone)) omitted.push('timeZone');
  if (omitted.length === 0) return undefined;
  const complete = [...amounts, `timeZone=${(written.namesZone ? undefined : zones[0]) ?? written.timeZone}`].join(',');
  const why = account?.budget === undefined ? 'which --time-zone and LEDGERLINE_TIME_ZONE do not set' : 'but replaces the whole budget';
  const changes = omitted.map((name) => (name === 'timeZone' ? 'timeZone=UTC' : `${name}=none`));
  return usageError(
    `--budget '${text}' omits ${omitted.join(' and ')}, ${why}`,
    `nothing was sent: pass ${shellLine(['--budget', complete])} (or write ${changes.join(' and ')} if you mean that)`,
  );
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
