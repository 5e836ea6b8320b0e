// The rules of the operations that move no money: the settings of accounts, conditions, closed periods and grants.
import type { AmountBounds } from '#model/account-operations.gen.js';
import { namesBudgets, setsLimits } from '../vocabulary/accounts.ts';
import { matchesBudgets, openedBudgets, updatedBudgets } from './budget-rules.ts';
import type { Draft } from './draft.ts';
import { checkRight } from './grant-checks.ts';
import { NO_RIGHT, type OperationRules, type RightCheck } from './operation-rules.ts';
import { declined, type Failure, type OperationOf, type RuleContext } from './rule-context.ts';
import { settingsOf } from './settings.ts';

type SettingsCheck = RightCheck<OperationOf<'open' | 'update'>>;

const manages: SettingsCheck = ({ id }, grant) => checkRight(grant, 'manage', id);
const forcesLimits: SettingsCheck = (operation, grant) => (setsLimits(operation) ? checkRight(grant, 'force', operation.id) : undefined);
const managesGroups: SettingsCheck = ({ budgetGroups = [] }, grant) => {
  const denied = budgetGroups.find((group) => !grant.allows('manage', group));
  return denied && checkRight(grant, 'manage', denied);
};

export const OPEN: OperationRules<'open'> = {
  run: open,
  rights: {
    id: manages,
    min: forcesLimits,
    max: NO_RIGHT,
    asset: NO_RIGHT,
    metadata: NO_RIGHT,
    budget: NO_RIGHT,
    budgetGroups: managesGroups,
  },
  indirect: null,
  probe: null,
};

export const UPDATE: OperationRules<'update'> = {
  run: update,
  rights: {
    id: manages,
    min: forcesLimits,
    max: forcesLimits,
    status: forcesLimits,
    metadata: NO_RIGHT,
    budget: forcesLimits,
    budgetGroups: (operation, grant) => forcesLimits(operation, grant) ?? managesGroups(operation, grant),
  },
  indirect: null,
  probe: null,
};

export const REQUIRE: OperationRules<'require'> = {
  run: (operation, { draft }) => checkCondition(operation, draft),
  rights: {
    account: ({ account }, grant) => checkRight(grant, 'read', account),
    status: NO_RIGHT,
    balance: NO_RIGHT,
    available: NO_RIGHT,
    heldDebits: NO_RIGHT,
    heldCredits: NO_RIGHT,
  },
  indirect: null,
  probe: null,
};

export const CLOSE_PERIOD: OperationRules<'closePeriod'> = {
  run: ({ before }, { draft }) => void draft.close(before),
  rights: 'admin',
  indirect: null,
  probe: null,
};

export const GRANT: OperationRules<'grant'> = {
  run: (grant, { draft }) => void draft.setGrant(grant.name, grant),
  rights: 'admin',
  indirect: null,
  probe: null,
};

export const REVOKE: OperationRules<'revoke'> = {
  run: ({ name }, { draft }) => void draft.setGrant(name),
  rights: 'admin',
  indirect: null,
  probe: null,
};

function open(operation: OperationOf<'open'>, context: RuleContext): Failure | undefined {
  const { draft } = context;
  const { id, asset, min, max, metadata } = operation;
  const existing = draft.account(id)?.settings;
  if (existing === undefined) {
    const budgets = openedBudgets(operation, context);
    if (typeof budgets === 'string' || 'reason' in budgets) return budgets;
    draft.open(id, settingsOf({ asset, status: 'open', min, max, minAtOpening: min, maxAtOpening: max, metadata, budgets }));
    if (namesBudgets(operation)) draft.markCounted(id);
    return undefined;
  }
  const hasLimits = (existing.minAtOpening === min && existing.maxAtOpening === max) || (existing.min === min && existing.max === max);
  return existing.asset === asset && hasLimits && matchesBudgets(operation, existing.budgets, draft)
    ? undefined
    : declined('ACCOUNT_EXISTS', id);
}

function update(operation: OperationOf<'update'>, context: RuleContext): Failure | undefined {
  const { draft } = context;
  const account = draft.account(operation.id);
  if (account === undefined) return declined('UNKNOWN_ACCOUNT', operation.id);
  const { settings } = account;
  const { min = settings.min, max = settings.max, status = settings.status, metadata = settings.metadata } = operation;
  const budgets = updatedBudgets(operation, account, context);
  if (typeof budgets === 'string' || 'reason' in budgets) return budgets;
  draft.update(account, settingsOf({ ...settings, min, max, status, metadata, budgets }));
  if (namesBudgets(operation) || budgets.budget !== null) draft.markCounted(account.id);
  return undefined;
}

function checkCondition(condition: OperationOf<'require'>, draft: Draft): Failure | undefined {
  const account = draft.account(condition.account);
  if (account === undefined) return declined('UNKNOWN_ACCOUNT', condition.account);
  const { settings, credits, debits, heldDebits, heldCredits } = account;
  const isMet =
    (condition.status ?? settings.status) === settings.status &&
    isWithin(credits - debits, condition.balance) &&
    isWithin(credits - debits - heldDebits, condition.available) &&
    isWithin(heldDebits, condition.heldDebits) &&
    isWithin(heldCredits, condition.heldCredits);
  return isMet ? undefined : declined('CONDITION_FAILED', account.id);
}

function isWithin(value: bigint, bounds: AmountBounds | undefined): boolean {
  const { eq = value, gte = value, lte = value } = bounds ?? {};
  return value === eq && value >= gte && value <= lte;
}
