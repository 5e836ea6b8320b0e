// The part of an account's settings that has its budget, its counts and its groups (log/FORMAT.md, "Budgets").
// budget-rules.ts decides how they change.
import { BUDGET_PERIODS, type Budget, type BudgetPeriod, budgetText } from '#model/budget.js';
import { ByteReader, ByteWriter, byteString, safeBigint } from '#model/bytes.js';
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

const COMMA = 0x2c;
const DIGIT_ZERO = 0x30;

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

export function writeCounts(target: ByteWriter, counts: readonly Count[]): void {
  for (const { start, since, used } of counts) {
    target.u32(start);
    target.u48(since);
    target.u128(used);
  }
}

export function encodeCounts(counts: readonly Count[]): ByteString {
  writeCounts(writer, counts);
  const start = writer.end();
  return byteString(writer.buffer, start, writer.position);
}

/** Moves `reader` from the start of the section to its counts, and returns their length. */
export function seekCountsInSection(reader: ByteReader): number {
  reader.u16();
  return reader.u8();
}

/** `reader` is at the start of the section. */
export function readBudgets(reader: ByteReader): Budgets {
  const counted = new ByteReader(reader.bytes, reader.advance(seekCountsInSection(reader)), reader.at);
  const textBytes = reader.u8();
  const textEnd = reader.at + textBytes;
  const counts: Count[] = [];
  let budget: { -readonly [Field in keyof Budget]: Budget[Field] } | null = null;
  // Every payment reads the text, and `split` would take longer than all of its rules.
  if (textBytes > 0) {
    budget = {} as Budget;
    for (const period of BUDGET_PERIODS) {
      const amount = readAmount(reader);
      if (amount === undefined) continue;
      budget[period] = amount;
      counts.push({ period, start: counted.u32() | 0, since: counted.u48(), used: counted.u128() });
    }
    budget.timeZone = reader.raw(textEnd - reader.at);
  }
  assert(counted.isAtEnd, 'a budget has one count for each amount');
  const budgetAtOpening = reader.raw(reader.u8());
  const groups: Membership[] = [];
  for (let left = reader.u8(); left > 0; left--) groups.push({ account: reader.u32(), joinedAt: reader.u48() });
  const groupsAtOpening: number[] = [];
  for (let left = reader.u8(); left > 0; left--) groupsAtOpening.push(reader.u32());
  return { budget, counts, groups, budgetAtOpening, groupsAtOpening };
}

/** Reads an amount of a `budgetText`, which may be empty, and the comma after it. */
function readAmount(reader: ByteReader): bigint | undefined {
  const { bytes, at: start } = reader;
  let end = start;
  let value = 0;
  for (; end < bytes.length && bytes[end] !== COMMA; end++) value = 10 * value + ((bytes[end] as number) - DIGIT_ZERO);
  reader.advance(end + 1 - start);
  if (end === start) return undefined;
  return value <= Number.MAX_SAFE_INTEGER ? safeBigint(value) : BigInt(byteString(bytes, start, end));
}

/** The kinds of period for which the budget has an amount. */
export function periodsOf(budget: Budget | null): BudgetPeriod[] {
  return BUDGET_PERIODS.filter((period) => budget?.[period] !== undefined);
}
