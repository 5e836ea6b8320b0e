// The rules of a leg, which debits one account or draws from several sources in order.
import type { LegSource } from '#model/account-operations.gen.js';
import type { ByteString, Decline, Right } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';
import { checkBudgets, checkSpending, countLeg, type Planned, plan, withinBudgets } from './budget-rules.ts';
import type { AccountState, DraftAccount } from './draft.ts';
import type { Grant } from './grant.ts';
import { checkRight, type Violation } from './grant-checks.ts';
import { checkMovement, clamp, largestAllowed, receivable, spendable } from './movement-checks.ts';
import { NO_RIGHT, type OperationRules } from './operation-rules.ts';
import { declined, type Failure, type OperationOf, type RuleContext } from './rule-context.ts';

/** What one source gives. */
interface Part {
  readonly id: ByteString;
  readonly amount: bigint;
  /** Set if a budget has reduced the amount. */
  readonly exceeded: Decline | undefined;
}

export const LEG: OperationRules<'leg'> = {
  run: (leg, context) => (leg.sources === undefined ? transfer(leg, context) : draw(leg, leg.sources, context)),
  rights: {
    from: ({ from, sources }, grant) => (sources === undefined ? checkRight(grant, 'debit', from) : undefined),
    sources: ({ sources = [] }, grant) => checkSources(grant, 'debit', sources) ?? checkSources(grant, 'read', sources),
    to: ({ to }, grant) => checkRight(grant, 'credit', to),
    force: ({ force, from }, grant) => (force ? checkRight(grant, 'force', from) : undefined),
    upTo: ({ upTo, from, sources }, grant) => (upTo && sources === undefined ? checkRight(grant, 'read', from) : undefined),
    amount: NO_RIGHT,
    atLeast: NO_RIGHT,
  },
  indirect: null,
  probe: null,
};

function transfer(leg: OperationOf<'leg'>, context: RuleContext): Failure | undefined {
  const { draft, grant } = context;
  const from = draft.account(leg.from);
  if (from === undefined) return declined('UNKNOWN_ACCOUNT', leg.from);
  const to = draft.account(leg.to);
  if (to === undefined) return declined('UNKNOWN_ACCOUNT', leg.to);
  const amount = leg.upTo ? withinBudgets(from, largestAllowed(from, to, leg.amount), context) : leg.amount;
  const least = larger(amount, leg.atLeast ?? 0n);
  const failure = leg.force ? checkMovement(from, to, least, { force: true, grant }) : checkSpending(from, to, least, context);
  if (failure !== undefined) return failure;
  draft.post(from, to, amount, { isForced: leg.force });
  if (!leg.force) countLeg(from, amount, context);
  return undefined;
}

/** Posts one ordinary leg for each source that gives something. The other sources stay out of the outcome. */
function draw(leg: OperationOf<'leg'>, sources: readonly LegSource[], context: RuleContext): Failure | undefined {
  const { draft } = context;
  const decline = (failure: Decline, from = (sources.at(-1) as LegSource).account): Decline => {
    draft.attempts.push({ from, to: leg.to, amount: leg.amount });
    return failure;
  };
  const found = sources.map(({ account }) => draft.peek(account));
  const unknown = sources[found.indexOf(undefined)]?.account;
  if (unknown !== undefined) return decline(declined('UNKNOWN_ACCOUNT', unknown), unknown);
  const accounts = found as AccountState[];
  const payee = draft.peek(leg.to);
  if (payee === undefined) return decline(declined('UNKNOWN_ACCOUNT', leg.to));
  const foreign = accounts.find(({ settings }) => settings.asset !== payee.settings.asset)?.id;
  if (foreign !== undefined) return decline(declined('ASSET_MISMATCH', foreign), foreign);
  if (payee.settings.status === 'closed') return decline(declined('ACCOUNT_CLOSED', leg.to));

  const least = leg.upTo ? (leg.atLeast ?? 1n) : leg.amount;
  // If the payee cannot receive `least`, a posting below is declined for its limit.
  const wanted = larger(receivable(payee, leg.amount), least);
  const offers = accounts.map((account, at) => {
    const { atMost = wanted, keep } = sources[at] as LegSource;
    return { account, amount: account.settings.status === 'open' ? spendable(account, clamp(atMost, wanted), keep) : 0n };
  });
  if (sumOf(offers) < least) return decline(declined('INSUFFICIENT_FUNDS', accounts.at(-1)?.id));
  const parts = divide(wanted, offers, context);
  if (sumOf(parts) < least) {
    const reduced = parts.find(({ exceeded }) => exceeded !== undefined);
    return decline(defined(reduced?.exceeded, 'the budget that causes a shortfall'), reduced?.id);
  }
  for (const { id, amount } of parts.filter((part) => part.amount > 0n)) {
    const [from, to] = [draft.account(id), draft.account(leg.to)] as [DraftAccount, DraftAccount];
    const failure = checkMovement(from, to, amount);
    if (failure !== undefined) return decline(failure, id);
    draft.post(from, to, amount);
    countLeg(from, amount, context);
  }
  return undefined;
}

/** Each source gives what is missing, as far as its funds and the budgets allow after the earlier sources. */
function divide(
  wanted: bigint,
  offers: readonly { readonly account: AccountState; readonly amount: bigint }[],
  context: RuleContext,
): Part[] {
  const planned: Planned = new Map();
  let missing = wanted;
  return offers.map(({ account, amount: funds }) => {
    const offered = clamp(funds, missing);
    const exceeded = checkBudgets(account, offered, context, planned);
    const amount = withinBudgets(account, offered, context, planned);
    plan(account, amount, context, planned);
    missing -= amount;
    return { id: account.id, amount, exceeded };
  });
}

function sumOf(parts: readonly { readonly amount: bigint }[]): bigint {
  return parts.reduce((sum, { amount }) => sum + amount, 0n);
}

function checkSources(grant: Grant, right: Right, sources: readonly LegSource[]): Violation {
  const denied = sources.find(({ account }) => !grant.allows(right, account));
  return denied && checkRight(grant, right, denied.account);
}

function larger(first: bigint, second: bigint): bigint {
  return first > second ? first : second;
}
