// The options of a view, validated and copied.
import type { ViewOptions } from '../../api/api-derive.ts';
import { invalid } from '../../api/errors.ts';
import { shown } from '../../input/arguments.ts';
import { checkSwitch } from '../../input/filter-input.ts';
import { type CheckedFollowOptions, checkFollowOptions } from '../follow-options.ts';

export interface ViewPlan<Db> extends CheckedFollowOptions, Pick<ViewOptions<Db>, 'store' | 'clear' | 'apply' | 'applyState' | 'onState'> {
  /** For errors: `the view balances`. */
  readonly label: string;
  readonly ignoresAccounts: boolean;
}

/** Throws INVALID. */
export function viewPlanOf<Db>(options: ViewOptions<Db>, partitionsOfCluster: number): ViewPlan<Db> {
  const followed = checkFollowOptions(options, partitionsOfCluster);
  const { store, clear, apply, applyState, onState } = options;
  checkFunction(clear, 'clear');
  checkFunction(apply, 'apply');
  if (applyState !== undefined) checkFunction(applyState, 'applyState');
  const ignoresAccounts = checkSwitch(options.ignoresAccounts, 'ignoresAccounts');
  return { ...followed, ignoresAccounts, label: `the view ${followed.name}`, store, clear, apply, applyState, onState };
}

function checkFunction(value: unknown, what: string): void {
  if (typeof value !== 'function') throw invalid(`${what}: expected a function, found ${shown(value)}`);
}
