// Spreads the steps of all long account reads of a partition over event-loop iterations, so that together they delay
// transfers and heartbeats by only a few milliseconds. It also charges their time to the node's `ReadThrottle`.
import type { ReleaseBudget } from '../../ports/service.ts';
import { ACCOUNT_READ_ITERATION_MS } from '../../vocabulary/limits.ts';
import type { PartitionContext } from '../background/context.ts';

/**
 * Estimates of the work that cannot be timed, because it is spread over I/O callbacks, other threads and gRPC. They
 * weigh reads against each other, and fix the rate that reads keep on a node that is short of CPU or disk.
 */
const COSTS_MS = { call: 1, message: 0.05, scannedItem: 0.01, loggedItem: 0.15, logByte: 0.7e-6 };

type PacerContext = Pick<PartitionContext, 'timers' | 'closableTimers' | 'readThrottle'>;

export class ReadPacer {
  readonly #context: PacerContext;
  /** When the steps last yielded to the event loop. Noticing each iteration instead would slow down every disk read. */
  #resumedAt: number;
  #yielding: Promise<void> | undefined;

  constructor(context: PacerContext) {
    this.#context = context;
    this.#resumedAt = context.timers.monotonic();
  }

  /** Runs `step` at once if the time budget allows, and otherwise after pending I/O has been handled. */
  async run<T>(step: () => T | Promise<T>): Promise<T> {
    const { timers, closableTimers } = this.#context;
    while (timers.monotonic() - this.#resumedAt >= ACCOUNT_READ_ITERATION_MS) {
      this.#yielding ??= closableTimers.yieldToEventLoop().then(() => {
        this.#yielding = undefined;
        this.#resumedAt = timers.monotonic();
      });
      await this.#yielding;
    }
    return step();
  }

  /**
   * Waits for the charges so far. Later ones do not extend the wait, so no reader starves. A read that waits releases
   * its budget, because the reads in that queue would otherwise wait for its delay as well as their own.
   */
  async throttle(release?: ReleaseBudget, msMax = Number.POSITIVE_INFINITY): Promise<void> {
    const ms = Math.floor(Math.min(this.#context.readThrottle.delayMs(), msMax));
    if (ms === 0) return;
    release?.();
    await this.#context.closableTimers.wait(ms);
  }

  /** Returns the milliseconds that it has charged. */
  charge(unit: keyof typeof COSTS_MS, count = 1): number {
    const ms = COSTS_MS[unit] * count;
    this.#context.readThrottle.charge(ms);
    return ms;
  }

  /** Runs `work`, and charges the time of its synchronous part. */
  timed<T>(work: () => T): T {
    const { timers, readThrottle } = this.#context;
    const startedAt = timers.monotonic();
    const result = work();
    readThrottle.charge(timers.monotonic() - startedAt);
    return result;
  }
}
