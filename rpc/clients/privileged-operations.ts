// Which account operations are privileged, and what the audit log records about them. They can create money or stop
// payments. account-guard.ts authorizes and reports them.
import { describeBudget } from '#model/budget.js';
import { textOfBytes } from '#protocol';
import { type AccountOperation, isForced, OPTIONAL_LISTS, RIGHTS, setsLimits } from '../../consensus/vocabulary/accounts.ts';
import type { Submission } from '../../consensus/vocabulary/types.ts';
import type { ActionDetails, ClientAction } from '../events.ts';

export interface PrivilegedOperation {
  /** The event in the audit log. */
  readonly act: ClientAction['act'];
  /** `limits`: the role in `accounts.limitsRole`. */
  readonly role: 'admin' | 'limits';
  /** Names the operation in a refusal. */
  readonly action: string;
  /** Metadata, keys and hold ids are the application's data, and are omitted. */
  readonly values: ActionDetails;
}

type OperationOf<Kind> = Extract<AccountOperation, { readonly kind: Kind }>;

const FORCED = { role: 'limits', action: 'a posting with `force`' } as const;
const GRANT_CHANGE = { role: 'admin', action: 'changing a grant' } as const;
const never = () => false as const;

/** A new operation does not compile without an entry. */
const PRIVILEGES: { readonly [Kind in AccountOperation['kind']]: (operation: OperationOf<Kind>) => PrivilegedOperation | false } = {
  leg: ({ force, from, to, amount }) =>
    force === true && {
      ...FORCED,
      act: 'force-transfer',
      values: { account: textOfBytes(from), to: textOfBytes(to), amount: String(amount) },
    },
  open: (open) =>
    setsLimits(open) && {
      act: 'open-account',
      role: 'limits',
      action: `opening account ${JSON.stringify(textOfBytes(open.id))} with a \`min\` below zero`,
      values: { account: textOfBytes(open.id), asset: textOfBytes(open.asset), ...limitsOf(open) },
    },
  update: (update) =>
    setsLimits(update) && {
      act: 'update-account',
      role: 'limits',
      action: `changing a limit or the status of account ${JSON.stringify(textOfBytes(update.id))}`,
      values: { account: textOfBytes(update.id), ...limitsOf(update), ...(update.status && { status: update.status }) },
    },
  capture: (capture) =>
    isForced(capture) && { act: 'force-capture', role: 'limits', action: "a capture with `excess: 'forced'`", values: amountOf(capture) },
  reverse: (reverse) => isForced(reverse) && { ...FORCED, act: 'force-reversal', values: amountOf(reverse) },
  closePeriod: ({ before }) => ({
    act: 'close-period',
    role: 'admin',
    action: 'closing a period',
    values: { before: new Date(before).toISOString() },
  }),
  grant: (grant) => ({ ...GRANT_CHANGE, act: 'set-grant', values: grantValuesOf(grant) }),
  revoke: ({ name }) => ({ ...GRANT_CHANGE, act: 'revoke-grant', values: { grant: textOfBytes(name) } }),
  hold: never,
  adjust: never,
  release: never,
  expire: never,
  require: never,
};

/** Returns the privileged operations of a transaction, or `undefined` if it has none. */
export function privilegedOperationsOf({ accounts }: Submission): readonly PrivilegedOperation[] | undefined {
  if (accounts === undefined || accounts.transfer !== undefined) return undefined;
  let found: PrivilegedOperation[] | undefined;
  for (const operation of accounts.operations) {
    const privileged = PRIVILEGES[operation.kind](operation as never);
    if (privileged === false) continue;
    found ??= [];
    found.push(privileged);
  }
  return found;
}

function amountOf({ amount }: { readonly amount?: bigint | undefined }): ActionDetails {
  return amount === undefined ? {} : { amount: String(amount) };
}

function limitsOf({ min, max, budget, budgetGroups }: OperationOf<'open' | 'update'>): ActionDetails {
  return {
    ...(min !== undefined && { min: String(min ?? 'none') }),
    ...(max !== undefined && { max: String(max ?? 'none') }),
    ...(budget !== undefined && { budget: describeBudget(budget) }),
    ...(budgetGroups !== undefined && { budgetGroups: budgetGroups.map(textOfBytes) }),
  };
}

function grantValuesOf(grant: OperationOf<'grant'>): ActionDetails {
  const { name, keyPrefix, holdsMax } = grant;
  const lists = [...RIGHTS, ...OPTIONAL_LISTS.filter((list) => grant[list].length > 0)];
  const rights = Object.fromEntries(lists.map((list) => [list, grant[list].map(textOfBytes)]));
  return { grant: textOfBytes(name), keyPrefix: textOfBytes(keyPrefix), rights, ...(holdsMax !== undefined && { holdsMax }) };
}
