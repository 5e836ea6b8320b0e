// The rules of a leg, which debits one account or draws from several sources in order.
import type { LegSource } from '#model/account-operations.gen.js';
import type { Decline, Right } from '../vocabulary/accounts.ts';
import type { AccountState, Draft, DraftAccount } from './draft.ts';
import type { Grant } from './grant.ts';
import { checkRight, type Violation } from './grant-checks.ts';
import { checkMovement, clamp, largestAllowed, receivable, spendable } from './movement-checks.ts';
import { NO_RIGHT, type OperationRules } from './operation-rules.ts';
import { declined, type Failure, type OperationOf, type RuleContext } from './rule-context.ts';

export const LEG: OperationRules<'leg'> = {
  run: (leg, context) => (leg.sources === undefined ? transfer(leg, context) : draw(leg, leg.sources, context.draft)),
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

function transfer(leg: OperationOf<'leg'>, { draft, grant }: RuleContext): Failure | undefined {
  const from = draft.account(leg.from);
  if (from === undefined) return declined('UNKNOWN_ACCOUNT', leg.from);
  const to = draft.account(leg.to);
  if (to === undefined) return declined('UNKNOWN_ACCOUNT', leg.to);
  const amount = leg.upTo ? largestAllowed(from, to, leg.amount) : leg.amount;
  const failure = checkMovement(from, to, larger(amount, leg.atLeast ?? 0n), { force: leg.force, grant });
  if (failure === undefined) draft.post(from, to, amount, { isForced: leg.force });
  return failure;
}

/** Posts one ordinary leg for each source that gives something. The other sources stay out of the outcome. */
function draw(leg: OperationOf<'leg'>, sources: readonly LegSource[], draft: Draft): Failure | undefined {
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
  let missing = wanted;
  const parts = accounts.map((account, at) => {
    const { atMost = missing, keep } = sources[at] as LegSource;
    const amount = account.settings.status === 'open' ? spendable(account, clamp(atMost, missing), keep) : 0n;
    missing -= amount;
    return { id: account.id, amount };
  });
  if (wanted - missing < least) return decline(declined('INSUFFICIENT_FUNDS', accounts.at(-1)?.id));
  for (const { id, amount } of parts.filter((part) => part.amount > 0n)) {
    const [from, to] = [draft.account(id), draft.account(leg.to)] as [DraftAccount, DraftAccount];
    const failure = checkMovement(from, to, amount);
    if (failure !== undefined) return decline(failure, id);
    draft.post(from, to, amount);
  }
  return undefined;
}

function checkSources(grant: Grant, right: Right, sources: readonly LegSource[]): Violation {
  const denied = sources.find(({ account }) => !grant.allows(right, account));
  return denied && checkRight(grant, right, denied.account);
}

function larger(first: bigint, second: bigint): bigint {
  return first > second ? first : second;
}
