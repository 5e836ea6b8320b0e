// The result of checking a run: `result.json`, and the output of `ledgerline chaos run -o json`.
import type { Call } from './calls.ts';

export type Verdict = 'PASS' | 'FAIL' | 'INCONCLUSIVE';

/** One anomaly, with the smallest set of operations that proves it. */
export interface Violation {
  /** The class of the anomaly, such as `lost-write` or `stale-read`. */
  readonly anomaly: string;
  readonly message: string;
  readonly calls: readonly Call[];
  /** Transactions as `ledgerline tail -o ndjson` prints them, with the node that served each. */
  readonly transactions: readonly { readonly node: string; readonly transaction: unknown }[];
}

export interface CheckResult {
  /** A stable identifier, such as `durability`. */
  readonly name: string;
  /** A description of the guarantee, such as "No acknowledged write was lost". */
  readonly title: string;
  /** `skipped`: the history has nothing to check. */
  readonly status: 'passed' | 'failed' | 'inconclusive' | 'skipped';
  /** What was examined, or why the check did not pass. */
  readonly detail: string;
  readonly violationCount: number;
  /** The first few violations. */
  readonly violations: readonly Violation[];
}

export interface RunResult {
  readonly verdict: Verdict;
  /** The verdict in one or two sentences. */
  readonly summary: string;
  readonly checks: readonly CheckResult[];
  readonly counts: {
    readonly calls: number;
    /** Distinct idempotency keys whose write was acknowledged. */
    readonly acknowledged: number;
    readonly declined: number;
    readonly refused: number;
    /** Writes that ended with an unknown outcome, and how many of them were never resolved. */
    readonly unknown: number;
    readonly unresolved: number;
    readonly faults: number;
  };
  /** The longest time without an acknowledged write, excluding faults that removed the quorum. */
  readonly longestUnavailableMs: number;
  /** In a run with gateways: the number of requests with each HTTP status. `0` counts those without a response. */
  readonly httpStatuses?: Readonly<Record<string, number>>;
}
