import { checkRight } from './grant-checks.ts';
import { checkMovement, largestAllowed } from './movement-checks.ts';
import { NO_RIGHT, type OperationRules } from './operation-rules.ts';
import { declined, type Failure, type OperationOf, type RuleContext } from './rule-context.ts';

export const LEG: OperationRules<'leg'> = {
  run: transfer,
  rights: {
    from: ({ from }, grant) => checkRight(grant, 'debit', from),
    to: ({ to }, grant) => checkRight(grant, 'credit', to),
    force: ({ force, from }, grant) => (force ? checkRight(grant, 'force', from) : undefined),
    upTo: ({ upTo, from }, grant) => (upTo ? checkRight(grant, 'read', from) : undefined),
    amount: NO_RIGHT,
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
  const failure = checkMovement(from, to, amount, { force: leg.force, grant });
  if (failure === undefined) draft.post(from, to, amount, { isForced: leg.force });
  return failure;
}
