// Reads the legs of a transaction that a refund names. A scoped caller may read every original that it may refund.
import { effectsOf, receivedOutcome } from '../../protocol/account-outcome.ts';
import type { WireKey } from '../../protocol/messages.ts';
import type { AccountEffects } from '../../protocol/types/account-effects.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { type AccountReadOptions, queryAccounts } from './account-read-calls.ts';

/** Resolves with `undefined` if the key is unused. Rejects with LedgerlineError. */
export async function originalLegs(
  context: ClientContext,
  key: WireKey,
  options: AccountReadOptions,
): Promise<AccountEffects['legs'] | undefined> {
  const query = { kind: 'transaction', key } as const;
  const [found] = (await queryAccounts(context, { query, kind: 'transactions' }, options)).answer.transactions;
  if (found === undefined) return undefined;
  const effects = effectsOf(receivedOutcome(found.outcome));
  return 'declined' in effects ? [] : effects.legs;
}
