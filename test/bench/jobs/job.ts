// What a system offers for a row of the job benchmark, and the two ways to measure it: a loop of calls, or one run.
import { callWhile } from '../measure.ts';
import { untilIdle } from '../server-usage.ts';
import { steadyState } from '../steady-state.ts';

/** V8 needs thousands of calls to optimize their code. */
const WARM_UP_CALLS = 3000;
/** The warm-up of a slow call ends after the time of this many rounds. */
const WARM_UP_ROUNDS_MAX = 6;
const SETTLE_MS_MAX = 30_000;

export interface Sizes {
  /** The duration of a round of calls. */
  readonly seconds: number;
  /** The earlier payments of each customer, which is also the length of a statement page. */
  readonly orders: number;
  /** The transactions that a new view applies. */
  readonly backlog: number;
  /** The accounts, and the transfers, of the rows `large`. */
  readonly large: number;
  /** The accounts of the row `first-listing`. */
  readonly accounts: number;
}

/** The results of a round, by their unit, such as `a second`. */
export type Figures = Readonly<Record<string, number>>;

/** Both methods throw if an answer is wrong. */
export interface Job {
  warmUp?(): Promise<unknown>;
  /** `round` is counted from 1. */
  round(round: number): Promise<Figures>;
}

/** By the name of the row. */
export type Jobs = Readonly<Record<string, Job>>;

/** Keeps `inFlight` calls running. */
export function callsJob(call: () => Promise<void>, { inFlight, seconds }: { readonly inFlight: number; readonly seconds: number }): Job {
  return {
    warmUp() {
      const end = performance.now() + 1000 * WARM_UP_ROUNDS_MAX * seconds;
      let left = WARM_UP_CALLS * Math.min(inFlight, 4);
      return callWhile({ outstanding: inFlight, condition: () => left-- > 0 && performance.now() < end, call });
    },
    async round() {
      const { perSecond } = await steadyState(() => call().then(() => 1), { inFlight, seconds, leadInSeconds: seconds / 10 });
      return { 'a second': perSecond };
    },
  };
}

/** The rate of one run of `work`, which completes `count` operations. */
export async function rateOf(count: number, work: () => Promise<unknown>): Promise<Figures> {
  const began = performance.now();
  await work();
  return { 'a second': (1000 * count) / (performance.now() - began) };
}

/** Lets the servers finish their background work, which would slow down the next round of any system. */
export function settle(pids: readonly number[]): Promise<void> {
  return untilIdle(pids, SETTLE_MS_MAX);
}
