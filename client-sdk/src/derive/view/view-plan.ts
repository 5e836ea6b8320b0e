// The options of a view, validated and copied.
import type { FollowState, ViewOptions } from '../../api/api-derive.ts';
import { invalid } from '../../api/errors.ts';
import { shown } from '../../input/arguments.ts';
import { checkFollowOptions } from '../follow-options.ts';

export interface ViewPlan<Db> extends Pick<ViewOptions<Db>, 'name' | 'store' | 'clear' | 'apply' | 'applyState' | 'tags'> {
  /** For errors: `the view balances`. */
  readonly label: string;
  readonly partitions: readonly number[];
  /** `undefined` selects all types. */
  readonly types: readonly string[] | undefined;
  readonly accounts?: readonly string[] | undefined;
  readonly takeoverMs: number;
  readonly slowMs: number;
  readonly usesDeadLetters: boolean;
  readonly onState: ((state: FollowState) => void) | undefined;
}

/** Throws INVALID. */
export function viewPlanOf<Db>(options: ViewOptions<Db>, partitionsOfCluster: number): ViewPlan<Db> {
  const { name, partitions, types, accounts, tags, takeoverMs, slowMs, usesDeadLetters } = checkFollowOptions(options, partitionsOfCluster);
  const { store, clear, apply, applyState, onState } = options;
  checkFunction(clear, 'clear');
  checkFunction(apply, 'apply');
  if (applyState !== undefined) checkFunction(applyState, 'applyState');
  return {
    ...{ name, store, clear, apply, applyState, partitions, types, accounts, tags, takeoverMs, slowMs, usesDeadLetters, onState },
    label: `the view ${name}`,
  };
}

function checkFunction(value: unknown, what: string): void {
  if (typeof value !== 'function') throw invalid(`${what}: expected a function, found ${shown(value)}`);
}
