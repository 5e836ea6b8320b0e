// A budget as requests, outcomes and reads state it, and its message in client.proto.
import type { ByteString } from './bytes.ts';

/** In the order of their fields, which are numbered from 1. */
export const BUDGET_PERIODS = ['day', 'week', 'month'] as const;
export type BudgetPeriod = (typeof BUDGET_PERIODS)[number];
export const DEFAULT_TIME_ZONE = 'UTC';

/** A kind of period without an amount is absent. */
export type PeriodAmounts = { readonly [Period in BudgetPeriod]?: bigint };
/** It has at least one amount. */
export type Budget = PeriodAmounts & { readonly timeZone: string };

/** Omits the periods for which `amountOf` has no amount. */
export function periodAmounts(amountOf: (period: BudgetPeriod, at: number) => bigint | undefined): PeriodAmounts {
  const amounts: { [Period in BudgetPeriod]?: bigint } = {};
  for (const [at, period] of BUDGET_PERIODS.entries()) {
    const amount = amountOf(period, at);
    if (amount !== undefined) amounts[period] = amount;
  }
  return amounts;
}

/** The fields of a `Budget` message, from field 1 on. An empty one is not written. */
export function budgetFields(budget: Budget): ByteString[] {
  return [...BUDGET_PERIODS.map((period) => `${budget[period] ?? ''}`), budget.timeZone === DEFAULT_TIME_ZONE ? '' : budget.timeZone];
}

/** The inverse of `budgetFields`. */
export function budgetOfFields(
  fields: readonly (ByteString | undefined)[],
  parse: (digits: ByteString, period: BudgetPeriod) => bigint,
): Budget {
  const amounts = periodAmounts((period, at) => (fields[at] ? parse(fields[at], period) : undefined));
  return { ...amounts, timeZone: fields[BUDGET_PERIODS.length] || DEFAULT_TIME_ZONE };
}

/** Equal budgets have equal texts. It is empty for none. */
export function budgetText(budget: Budget | null): string {
  return budget === null ? '' : [...BUDGET_PERIODS.map((period) => budget[period] ?? ''), budget.timeZone].join(',');
}

/** Such as `day=100,timeZone=UTC`, in the smallest unit of the asset, for logs and reports. */
export function describeBudget(budget: Budget | null): string {
  return budget === null
    ? 'none'
    : Object.entries(budget)
        .map(([name, value]) => `${name}=${value}`)
        .join(',');
}
