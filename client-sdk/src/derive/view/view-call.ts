// One call on a view, and its error when the deadline passes. A call waits in turn for the cluster, the store, the
// tables and the query. The error names the phase that used the most time, which need not be the last one.
import type { Stall } from '../../api/api-derive.ts';
import { LedgerlineError } from '../../api/errors.ts';
import { messageOf } from '../../api/stopped-error.ts';
import type { CallScope } from '../../cluster/call-scope.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { STORE_HINT } from '../follow-options.ts';
import { describeCall } from '../stall-watch.ts';

/** The normal maximum duration of a poll of the view's records. Any excess counts as waiting for the store. */
const POLL_MS_MAX = 250;
const RETRY_HINT = 'try again, or raise `deadlineMs`';

/** `tables`: polling until the lease holder has applied enough. `search`: see missing-types.ts. */
export type Phase = 'cluster' | 'store' | 'tables' | 'search' | 'query';

/** Why the tables cannot serve the call yet. In the error, `message` follows the view's name. */
export interface Shortfall {
  readonly message: string;
  readonly hint: string;
  /** The call waits for a whole build, so a faster cluster or store would not have helped. */
  readonly needsBuild?: boolean;
}

export interface ViewCallOptions {
  readonly label: string;
  readonly partitions: readonly number[];
  readonly cluster: Pick<Cluster, 'diagnose'>;
  /** The error after which this instance's worker is retrying, and the application callback that it is waiting for. */
  readonly worker: () => { readonly problem: unknown; readonly running: Stall | undefined };
}

export class ViewCall {
  readonly scope: CallScope;
  /** What the call last waited for in the phase `tables`. */
  shortfall: Shortfall = { message: 'did not catch up in time', hint: RETRY_HINT };
  readonly #startedAt = performance.now();
  readonly #options: ViewCallOptions;
  readonly #spentMs: Record<Phase, number> = { cluster: 0, store: 0, tables: 0, search: 0, query: 0 };
  #phase: Phase = 'store';
  #enteredAt = performance.now();

  constructor(scope: CallScope, options: ViewCallOptions) {
    this.scope = scope;
    this.#options = options;
  }

  enter(phase: Phase): void {
    const now = performance.now();
    const ms = now - this.#enteredAt;
    const excessMs = this.#phase === 'tables' ? Math.max(0, ms - POLL_MS_MAX) : 0;
    this.#spentMs[this.#phase] += ms - excessMs;
    this.#spentMs.store += excessMs;
    this.#phase = phase;
    this.#enteredAt = now;
  }

  /** The error of a call that has timed out or was cancelled. */
  failure(): LedgerlineError {
    const error = this.scope.failure();
    if (error.code === 'ABORTED' || error.code === 'CLOSED') return error;
    const { lastFailure } = this.scope;
    if (LedgerlineError.is(lastFailure)) return lastFailure;
    const now = performance.now();
    const isStuck = now - this.#enteredAt > Math.max(POLL_MS_MAX, (now - this.#startedAt) / 2);
    const isPolling = this.#phase !== 'query' && lastFailure === undefined && !isStuck;
    this.enter(this.#phase);
    const [phase, spentMs] = (Object.entries(this.#spentMs) as [Phase, number][]).reduce((most, one) => (one[1] > most[1] ? one : most));
    const ms = Math.round(spentMs);
    const cluster = this.#clusterFailure(ms);
    // Committed transactions can be read without a leader, so only the phase `cluster` depends on a quorum.
    const isCutOff = cluster.code !== 'DEADLINE' && cluster.code !== 'NO_QUORUM';
    if (this.shortfall.needsBuild === true && isPolling && !isCutOff) return this.#tablesFailure();
    const { label } = this.#options;
    const failed = lastFailure === undefined ? undefined : `kept failing for ${ms} ms: ${messageOf(lastFailure)}`;
    const late = (message: string, hint: string) => new LedgerlineError('DEADLINE', `${label}: ${message}`, { hint, cause: lastFailure });
    if (phase === 'store') return late(`the store ${failed ?? `did not respond for ${ms} ms`}`, STORE_HINT);
    if (phase === 'query')
      return late(
        `the query ${failed ?? `ran for ${ms} ms, and the deadline passed`}`,
        failed === undefined ? 'make the function passed to `read` or `transact` faster, or raise `deadlineMs`' : 'see `cause`',
      );
    if (phase === 'cluster' || isCutOff) return cluster;
    if (phase === 'tables') return this.#tablesFailure();
    return late(
      `the tables may have been built with other \`types\`, and searching the log for missing transactions took ${ms} ms`,
      RETRY_HINT,
    );
  }

  #clusterFailure(ms: number): LedgerlineError {
    const { label, cluster, partitions } = this.#options;
    const problems = partitions.map((partition) => cluster.diagnose(partition, ms));
    const problem = problems.find(({ code }) => code !== 'DEADLINE');
    if (problem !== undefined) return new LedgerlineError(problem.code, `${label}: ${problem.message}`, problem);
    return new LedgerlineError('DEADLINE', `${label}: the cluster did not respond for ${ms} ms`, { hint: RETRY_HINT });
  }

  #tablesFailure(): LedgerlineError {
    const { problem, running } = this.#options.worker();
    const { message, hint } = this.shortfall;
    const runningMs = running === undefined ? 0 : Date.now() - running.since;
    const late = (why: string, next: string) =>
      new LedgerlineError('DEADLINE', `${this.#options.label} ${message}${why}`, { hint: next, cause: problem });
    if (running !== undefined && runningMs > Math.max(POLL_MS_MAX, this.#spentMs.tables / 2))
      return late(
        `; ${describeCall(running)} has been running for ${runningMs} ms`,
        `check \`${running.callback}\` for slow queries and locks`,
      );
    if (problem !== undefined)
      return late(`; applying fails with: ${messageOf(problem)}`, 'fix the failure in `cause`: the view then continues automatically');
    return late('', hint);
  }
}
