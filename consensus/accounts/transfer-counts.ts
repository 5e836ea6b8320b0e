// Counts the legs of a transfer on the fast path against the budgets of their payers. It has no rule of its own:
// it runs those of budget-rules.ts on a draft that has only the settings of accounts.
import { safeBigint } from '#model/bytes.js';
import type { TransferRequest } from '#model/request-columns.js';
import { countLeg, type Spender, type SpendingContext, withinBudgets } from './budget-rules.ts';
import type { Count } from './budgets.ts';
import type { PendingAccounts } from './pending-accounts.ts';
import { LazySettings, type Settings } from './settings.ts';
import type { TransferGroup } from './transfer-group.ts';

interface Copy extends Spender {
  settings: Settings;
}

/**
 * The accounts whose counts a posted transfer changes, with their new settings, in the order of their first change.
 * Returns `undefined` if the rules must decide, because a budget is too small.
 */
export function maybeCount(
  { legs, firstLeg, endLeg }: TransferRequest,
  posted: TransferGroup,
  context: SpendingContext<Copy> & { readonly draft: CountsDraft },
): readonly Spender[] | undefined {
  for (let leg = firstLeg; leg < endLeg; leg++) {
    const { number, settings } = posted.accounts[posted.from[leg - firstLeg] as number] as Spender;
    const payer = context.draft.peekAt(number, settings);
    const amount = safeBigint(legs.amounts[leg] as number);
    if (withinBudgets(payer, amount, context) < amount) return undefined;
    countLeg(payer, amount, context);
  }
  return context.draft.owners;
}

export class CountsDraft {
  /** The offset that the transfer will have. */
  readonly offset: number;
  readonly owners: Spender[] = [];
  readonly #copies: Copy[] = [];
  readonly #pending: PendingAccounts;

  constructor(pending: PendingAccounts, offset: number) {
    this.#pending = pending;
    this.offset = offset;
  }

  setCounts(owner: Copy, counts: readonly Count[]): void {
    owner.settings = LazySettings.withCounts(owner.settings, counts);
    if (!this.owners.includes(owner)) this.owners.push(owner);
  }

  /** `known` are the settings before the transfer, if the caller has read them. */
  peekAt(number: number, known?: Settings): Copy {
    for (const copy of this.#copies) if (copy.number === number) return copy;
    const copy = { number, settings: known ?? this.#pending.settingsOf(number) };
    this.#copies.push(copy);
    return copy;
  }
}
