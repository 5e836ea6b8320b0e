// The text of a budget and of its groups, in the flags and tables of the commands and in the files of the importer.
import { BUDGET_PERIODS, type Budget, type BudgetPeriod, DEFAULT_TIME_ZONE } from '#model/budget.js';
import { BUDGET_GROUPS_MAX, TIME_ZONE_NAME } from '#protocol';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { zoneOffsets } from '../../consensus/vocabulary/zone-offsets.ts';
import { decimalText } from './amounts.ts';
import { isJson } from './transaction-json.ts';

/** A budget whose amounts are not converted yet, because that needs the asset. */
export interface WrittenBudget {
  readonly amounts: readonly (readonly [period: BudgetPeriod, text: string])[];
  readonly timeZone: string;
  /** Otherwise `timeZone` is the default. */
  readonly namesZone: boolean;
}

/** Such as `day=1.00,timeZone=UTC`. */
export function formatBudget(budget: Budget, asset: string): string {
  const amounts = BUDGET_PERIODS.flatMap((period) =>
    budget[period] === undefined ? [] : `${period}=${decimalText(budget[period], asset)}`,
  );
  return [...amounts, `timeZone=${budget.timeZone}`].join(',');
}

/** Throws a `RangeError` whose message continues a sentence about the text. */
export function parseBudget(text: string): WrittenBudget {
  return writtenBudget(
    text.split(',').map((member) => {
      const [name = '', ...value] = member.split('=');
      return [name.trim(), value.join('=').trim()];
    }),
  );
}

/** Like `parseBudget`, for the members of an object. */
export function writtenBudget(members: readonly (readonly [name: string, value: unknown])[]): WrittenBudget {
  const values = new Map<string, string>();
  for (const [name, value] of members) {
    if (![...BUDGET_PERIODS, 'timeZone'].includes(name)) throw new RangeError(`has '${name}' instead of day, week, month or timeZone`);
    if (values.has(name)) throw new RangeError(`has ${name} twice`);
    if (typeof value !== 'string' || value === '') throw new RangeError(`has no text for ${name}`);
    values.set(name, value);
  }
  const amounts = BUDGET_PERIODS.flatMap((period) => {
    const text = values.get(period);
    return text === undefined ? [] : [[period, text] as const];
  });
  if (amounts.length === 0) throw new RangeError('has no amount for day, week or month');
  return { amounts, timeZone: values.get('timeZone') ?? DEFAULT_TIME_ZONE, namesZone: values.has('timeZone') };
}

/** Throws like `parseBudget`. It is slow, so check each zone once. */
export function checkTimeZone({ timeZone }: WrittenBudget): void {
  try {
    if (!TIME_ZONE_NAME.test(timeZone)) throw new RangeError('is not an IANA name');
    zoneOffsets(timeZone);
  } catch (cause) {
    throw new RangeError(`has the time zone '${timeZone}', which ${messageOf(cause)}`, { cause });
  }
}

export function budgetOf({ amounts, timeZone }: WrittenBudget, unitsOf: (text: string, period: BudgetPeriod) => bigint): Budget {
  return { ...Object.fromEntries(amounts.map(([period, text]) => [period, unitsOf(text, period)])), timeZone };
}

/** The ids with commas between them, or a JSON list if `parseGroups` would misread that. */
export function formatGroups(ids: readonly string[]): string {
  return ids.some((id) => /,|^[[\s]|\s$|^none$/i.test(id)) ? JSON.stringify(ids) : ids.join(',');
}

/** Takes either text of `formatGroups`, or a list. Throws a `RangeError` that continues a sentence about the value. */
export function parseGroups(value: unknown): string[] {
  const isList = typeof value === 'string' && value.startsWith('[') && isJson(value);
  const ids: unknown = typeof value !== 'string' ? value : isList ? JSON.parse(value) : value.split(',').map((id) => id.trim());
  if (!Array.isArray(ids) || ids.some((id) => typeof id !== 'string' || id === '')) throw new RangeError('is not a list of account ids');
  if (ids.length > BUDGET_GROUPS_MAX) throw new RangeError(`has more than ${BUDGET_GROUPS_MAX} accounts`);
  if (new Set(ids).size < ids.length) throw new RangeError('has an account twice');
  return ids;
}
