// How much of a transaction has been returned, as its last step records it (docs/internals/accounts.md). Admission and
// reads both find that step in the key index.
import type { Mutation, ReversalStep } from '../vocabulary/effects.ts';

/** `number` is 0 for a transaction without steps. */
export type ReversalState = Pick<ReversalStep, 'number' | 'isEmpty' | 'remaining' | 'shares'>;

export const INTACT: ReversalState = { number: 0, isEmpty: false, remaining: [], shares: [] };
export const REVERSED: ReversalState = { ...INTACT, isEmpty: true };

/** Steps are numbered from 1 without gaps, so an exponential search finds the last one. 0 if there is none. */
export function lastStepNumber(exists: (step: number) => boolean): number {
  let found = 0;
  let missing = 1;
  while (exists(missing)) [found, missing] = [missing, 2 * missing];
  while (missing - found > 1) {
    const middle = Math.floor((found + missing) / 2);
    if (exists(middle)) found = middle;
    else missing = middle;
  }
  return found;
}

/** The last step of each original among the mutations of a transaction, by the offset of that original. */
export function lastStepsIn(mutations: readonly Mutation[]): Map<number, ReversalStep> {
  const steps = new Map<number, ReversalStep>();
  for (const mutation of mutations) if (mutation.kind === 'step') steps.set(mutation.offset, mutation);
  return steps;
}
