// The part of an account's settings that has its budget, its counts and its groups (log/FORMAT.md, "Budgets").
// budget-rules.ts decides how they change.
import { BUDGET_PERIODS, type Budget, type BudgetPeriod, budgetOfFields, budgetText } from '#model/budget.js';
import { ByteReader, ByteWriter, byteString } from '#model/bytes.js';
import type { ByteString } from '../vocabulary/accounts.ts';
import { assert } from '../vocabulary/assert.ts';

/** What is used of one amount of a budget. */
export interface Count {
  readonly period: BudgetPeriod;
  /** The first local date of the period that it counts, in days since 1970. */
  readonly start: number;
  /** It includes the holds that were placed from this offset on. */
  readonly since: number;
  readonly used: bigint;
}

export interface Membership {
  /** The number of the group's account. */
  readonly account: number;
  /** The group has counted the member's holds that were placed from this offset on. */
  readonly joinedAt: number;
}

export interface Budgets {
  readonly budget: Budget | null;
  /** One for each amount of the budget, in the order of `BUDGET_PERIODS`. */
  readonly counts: readonly Count[];
  readonly groups: readonly Membership[];
  /** A repeated `open` is compared with these. The budget is a `budgetText`. */
  readonly budgetAtOpening: string;
  readonly groupsAtOpening: readonly number[];
}

export const NO_BUDGETS: Budgets = { budget: null, counts: [], groups: [], budgetAtOpening: '', groupsAtOpening: [] };

/** The position of the counts in the section. Their length precedes them. */
export const COUNTS_AT = 3;

const writer = new ByteWriter();

/** Whether the spending of the account counts against any budget. */
export function isBudgeted({ budget, groups }: Budgets): boolean {
  return budget !== null || groups.length > 0;
}

/** Empty if the account has no budget or group, and was opened without them. */
export function encodeBudgets(budgets: Budgets): ByteString {
  const { budget, counts, groups, budgetAtOpening, groupsAtOpening } = budgets;
  if (!isBudgeted(budgets) && budgetAtOpening === '' && groupsAtOpening.length === 0) return '';
  const texts = [encodeCounts(counts), budgetText(budget), budgetAtOpening];
  writer.u16(0);
  for (const text of texts) {
    writer.u8(text.length);
    writer.raw(text);
  }
  writer.u8(groups.length);
  for (const { account, joinedAt } of groups) {
    writer.u32(account);
    writer.u48(joinedAt);
  }
  writer.u8(groupsAtOpening.length);
  for (const account of groupsAtOpening) writer.u32(account);
  writer.patchU16(0, writer.length - 2);
  return byteString(writer.take());
}

export function encodeCounts(counts: readonly Count[]): ByteString {
  for (const { start, since, used } of counts) {
    writer.u32(start);
    writer.u48(since);
    writer.u128(used);
  }
  const start = writer.end();
  return byteString(writer.buffer, start, writer.position);
}

/** `reader` is at the start of the section. */
export function readBudgets(reader: ByteReader): Budgets {
  reader.u16();
  const countBytes = reader.u8();
  const counted = new ByteReader(reader.bytes, reader.advance(countBytes), reader.at);
  const text = reader.raw(reader.u8());
  const budget = text === '' ? null : budgetOfFields(text.split(','), (digits) => BigInt(digits));
  const counts = periodsOf(budget).map((period) => ({ period, start: counted.u32() | 0, since: counted.u48(), used: counted.u128() }));
  assert(counted.isAtEnd, 'a budget has one count for each amount');
  const budgetAtOpening = reader.raw(reader.u8());
  const groups: Membership[] = [];
  for (let left = reader.u8(); left > 0; left--) groups.push({ account: reader.u32(), joinedAt: reader.u48() });
  const groupsAtOpening: number[] = [];
  for (let left = reader.u8(); left > 0; left--) groupsAtOpening.push(reader.u32());
  return { budget, counts, groups, budgetAtOpening, groupsAtOpening };
}

/** The kinds of period for which the budget has an amount. */
export function periodsOf(budget: Budget | null): BudgetPeriod[] {
  return BUDGET_PERIODS.filter((period) => budget?.[period] !== undefined);
}
