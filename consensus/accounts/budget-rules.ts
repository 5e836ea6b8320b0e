// The rules of budgets: what fits, what counts, and how an `open` or an `update` sets them. The draft returns what a
// hold frees. docs/internals/accounts.md has the invariants.
import { type Budget, budgetText, type PeriodAmounts, periodAmounts } from '#model/budget.js';
import { AMOUNT_MAX, type ByteString, type Decline } from '../vocabulary/accounts.ts';
import { type Budgets, type Count, type Membership, NO_BUDGETS, periodsOf } from './budgets.ts';
import type { Calendar } from './calendar.ts';
import type { AccountState, Draft, DraftAccount } from './draft.ts';
import { checkMovement, clamp } from './movement-checks.ts';
import { declined, type Failure, type OperationOf, type RuleContext } from './rule-context.ts';

/** What the earlier sources of a leg will spend, by the number of a budget's owner. */
export type Planned = Map<number, bigint>;

/** A payer or a group, as far as spending needs it. */
export type Spender = Pick<AccountState, 'number' | 'settings'>;

/** The part of a `RuleContext` that spending needs. The fast path has a smaller draft, and runs the same rules. */
export interface SpendingContext<Account extends Spender> extends Pick<RuleContext, 'calendar' | 'isPaused'> {
  readonly draft: {
    readonly offset: number;
    peekAt(number: number): Account;
    setCounts(owner: Account, counts: readonly Count[]): void;
  };
}

/** What is used in the current periods. */
export function usedOf({ budget, counts }: Budgets, calendar: Calendar): PeriodAmounts | undefined {
  if (budget === null) return undefined;
  return periodAmounts((period) => {
    const count = counts.find((one) => one.period === period);
    return count && usedNow(count, budget, calendar);
  });
}

function usedNow({ period, start, used }: Count, { timeZone }: Budget, calendar: Calendar): bigint {
  return calendar.startOf(period, timeZone) > start ? 0n : used;
}

/** Only a later period resets a count, so no date is spent twice. */
function advanced(count: Count, { timeZone }: Budget, { calendar, draft }: SpendingContext<Spender>): Count {
  const { period } = count;
  const start = calendar.startOf(period, timeZone);
  return start > count.start ? { period, start, since: draft.offset, used: 0n } : count;
}

/** The payer and its groups, as far as they have a budget. */
function ownersOf<Account extends Spender>(payer: Account, { draft }: SpendingContext<Account>): Account[] {
  const { budget, groups } = payer.settings.budgets;
  const owners = budget === null ? [] : [payer];
  for (const { account } of groups) {
    const group = draft.peekAt(account);
    if (group.settings.budgets.budget !== null) owners.push(group);
  }
  return owners;
}

/** How much of `amount` the budget of one account allows. */
function roomIn({ number, settings }: Spender, amount: bigint, calendar: Calendar, planned?: Planned): bigint {
  const budget = settings.budgets.budget as Budget;
  let room = amount;
  for (const count of settings.budgets.counts)
    room = clamp((budget[count.period] as bigint) - usedNow(count, budget, calendar) - (planned?.get(number) ?? 0n), room);
  return room;
}

/** During the pause after a restore, budgets neither decline nor reduce anything. */
function limitingOwnersOf<Account extends Spender>(payer: Account, context: SpendingContext<Account>): Account[] {
  return context.isPaused ? [] : ownersOf(payer, context);
}

/** How much of `amount` the budgets of the payer and its groups allow. */
export function withinBudgets<Account extends Spender>(
  payer: Account,
  amount: bigint,
  context: SpendingContext<Account>,
  planned?: Planned,
): bigint {
  return limitingOwnersOf(payer, context).reduce((room, owner) => roomIn(owner, room, context.calendar, planned), amount);
}

/** Adds what one source will spend. */
export function plan(payer: AccountState, amount: bigint, context: RuleContext, planned: Planned): void {
  for (const { number } of limitingOwnersOf(payer, context)) planned.set(number, (planned.get(number) ?? 0n) + amount);
}

/** The decline names the owner of the first budget that is too small, unless the caller may not read it. */
export function checkBudgets(payer: AccountState, amount: bigint, context: RuleContext, planned?: Planned): Decline | undefined {
  const { calendar, grant } = context;
  const owner = limitingOwnersOf(payer, context).find((one) => roomIn(one, amount, calendar, planned) < amount);
  return owner && declined('BUDGET_EXCEEDED', grant === undefined || grant.allows('read', owner.id) ? owner.id : payer.id);
}

/** The checks of an unforced leg, hold or increase. As for other reasons, the payer precedes the payee. */
export function checkSpending(from: DraftAccount, to: DraftAccount, amount: bigint, context: RuleContext): Decline | undefined {
  const failure = checkMovement(from, to, amount);
  return failure === undefined || failure.reason === 'LIMIT_EXCEEDED' ? (checkBudgets(from, amount, context) ?? failure) : failure;
}

/** Counts the amount against the budgets of the payer and its groups. Even zero advances their periods. */
export function countSpending<Account extends Spender>(payer: Account, amount: bigint, context: SpendingContext<Account>): void {
  for (const owner of ownersOf(payer, context)) {
    const { budget, counts } = owner.settings.budgets;
    const after = counts.map((before) => {
      const { period, start, since, used } = advanced(before, budget as Budget, context);
      return { period, start, since, used: clamp(AMOUNT_MAX, used + amount) };
    });
    context.draft.setCounts(owner, after);
  }
}

/** Unlike a hold, a leg of zero cannot grow later, so it changes no count. */
export function countLeg<Account extends Spender>(payer: Account, amount: bigint, context: SpendingContext<Account>): void {
  if (amount > 0n) countSpending(payer, amount, context);
}

/** The budgets of a new account. */
export function openedBudgets(operation: OperationOf<'open'>, context: RuleContext): Budgets | Failure {
  const { asset } = operation;
  // No earlier hold of the transaction can belong to the account or to a member of it.
  const budgets = changedBudgets(operation, { asset, budgets: NO_BUDGETS, offset: context.draft.offset }, context);
  if (typeof budgets === 'string' || 'reason' in budgets || budgets === NO_BUDGETS) return budgets;
  return { ...budgets, budgetAtOpening: budgetText(budgets.budget), groupsAtOpening: budgets.groups.map(({ account }) => account) };
}

/** Every update advances the counts, because a replay cannot tell if it named the budget, and states it again. */
export function updatedBudgets(operation: OperationOf<'update'>, { settings }: DraftAccount, context: RuleContext): Budgets | Failure {
  const { draft } = context;
  // A new count or group has not counted the earlier holds of this transaction, which have the same offset.
  const offset = draft.hasPlacedHold ? draft.offset + 1 : draft.offset;
  const { budget = settings.budgets.budget ?? undefined } = operation;
  return changedBudgets({ ...operation, budget }, { asset: settings.asset, budgets: settings.budgets, offset }, context);
}

interface Before {
  readonly asset: ByteString;
  readonly budgets: Budgets;
  /** The `since` of a new count, and the `joinedAt` of a new group. */
  readonly offset: number;
}

function changedBudgets({ budget, budgetGroups }: OperationOf<'open' | 'update'>, before: Before, context: RuleContext): Budgets | Failure {
  let { budgets } = before;
  if (budget !== undefined) {
    const isNewZone = budget !== null && budget.timeZone !== budgets.budget?.timeZone;
    if (isNewZone && !context.isReplay && !context.calendar.hasZone(budget.timeZone)) return 'unknown-zone';
    budgets = { ...budgets, budget, counts: budget === null ? [] : countsFor(budget, before, context) };
  }
  if (budgetGroups === undefined) return budgets;
  const groups: Membership[] = [];
  for (const id of budgetGroups) {
    const group = context.draft.peek(id);
    if (group === undefined) return declined('UNKNOWN_ACCOUNT', id);
    if (group.settings.asset !== before.asset) return declined('ASSET_MISMATCH', id);
    groups.push(budgets.groups.find(({ account }) => account === group.number) ?? { account: group.number, joinedAt: before.offset });
  }
  return { ...budgets, groups };
}

/** A count that stays is advanced in the old zone and then in the new one, so the transaction cannot reset it again. */
function countsFor(budget: Budget, { budgets, offset }: Before, context: RuleContext): Count[] {
  return periodsOf(budget).map((period) => {
    const start = context.calendar.startOf(period, budget.timeZone);
    const earlier = budgets.counts.find((count) => count.period === period);
    const kept = earlier && advanced(earlier, budgets.budget as Budget, context);
    return kept === undefined || start > kept.start ? { period, start, since: offset, used: 0n } : kept;
  });
}

/** Whether each setting that a repeated `open` names has its current or its original value. */
export function matchesBudgets({ budget, budgetGroups }: OperationOf<'open'>, existing: Budgets, draft: Draft): boolean {
  if (budget !== undefined && ![budgetText(existing.budget), existing.budgetAtOpening].includes(budgetText(budget))) return false;
  if (budgetGroups === undefined) return true;
  return [existing.groups.map(({ account }) => account), existing.groupsAtOpening].some(
    (numbers) => numbers.length === budgetGroups.length && numbers.every((number) => budgetGroups.includes(draft.idOf(number))),
  );
}
