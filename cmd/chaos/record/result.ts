// The result of checking a run: `result.json`, and the output of `ledgerline chaos run -o json`.
import type { ChaosCheck, ChaosResult } from '@ledgerline/client/testing';
import type { Call } from './calls.ts';

export type Verdict = ChaosResult['verdict'];

/** One anomaly, with the smallest set of operations that proves it. */
export interface Violation extends Omit<ChaosCheck['violations'][number], 'calls'> {
  readonly calls: readonly Call[];
}

export interface CheckResult extends ChaosCheck {
  readonly violations: readonly Violation[];
}

/** The part of the published result that follows from the history. */
export interface RunResult extends Omit<ChaosResult, 'seed' | 'directory' | 'report' | 'command'> {
  readonly checks: readonly CheckResult[];
}
