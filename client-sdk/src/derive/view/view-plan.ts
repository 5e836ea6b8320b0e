// The options of a view, validated and copied.
import type { ViewOptions } from '../../api/api-derive.ts';
import { invalid } from '../../api/errors.ts';
import { shown } from '../../input/arguments.ts';
import { type CheckedFollowOptions, checkFollowOptions } from '../follow-options.ts';

/** The prefix of the default types of account operations. */
const ACCOUNT_TYPES = 'ledgerline.account.';

export interface ViewPlan<Db> extends CheckedFollowOptions, Pick<ViewOptions<Db>, 'store' | 'clear' | 'apply' | 'applyState' | 'onState'> {
  /** For errors: `the view balances`. */
  readonly label: string;
  /** The view is known to need account operations, which the state lacks. */
  readonly needsLegs: boolean;
}

/** Throws INVALID. */
export function viewPlanOf<Db>(options: ViewOptions<Db>, partitionsOfCluster: number): ViewPlan<Db> {
  const followed = checkFollowOptions(options, partitionsOfCluster);
  const { store, clear, apply, applyState, onState } = options;
  checkFunction(clear, 'clear');
  checkFunction(apply, 'apply');
  if (applyState !== undefined) checkFunction(applyState, 'applyState');
  const { accounts, accountPrefixes, tags, types = [] } = followed;
  const selectsAccounts = (accounts ?? accountPrefixes ?? tags) !== undefined || types.some((type) => type.startsWith(ACCOUNT_TYPES));
  // A view that follows money usually has no filter, so only its code shows that. A helper of `apply` is not seen.
  const needsLegs = selectsAccounts || /\blegs\b/.test(String(apply));
  return { ...followed, needsLegs, label: `the view ${followed.name}`, store, clear, apply, applyState, onState };
}

function checkFunction(value: unknown, what: string): void {
  if (typeof value !== 'function') throw invalid(`${what}: expected a function, found ${shown(value)}`);
}
