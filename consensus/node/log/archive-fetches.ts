// The requests of one partition to its archive. A caller waits only for a bounded time, while the request continues in
// the background, so that a retry finds its result. Identical requests are merged, and a failure is briefly remembered.
// Each purpose has its own queue and limits, so that queries cannot crowd out submits.
import { ArchiveUnavailableError, LostHistoryError } from '../../ports/archive.ts';
import { ReadQueue } from '../../ports/read-queue.ts';
import type { Timers } from '../../ports/timers.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { PartitionContext } from '../background/context.ts';

/** `decision`: a reversal or an operation on a hold. `receipt`: the effects of a duplicate. `query`: any other read. */
export type ReadPurpose = 'decision' | 'receipt' | 'query';

/**
 * The most requests in progress, which cannot be cancelled. The cache of the archive loads eight chunks at once, but
 * many requests share a chunk, or find it there. One round of refunds can make 64 requests for a single hung chunk.
 */
const RUNNING_MAX: Readonly<Record<ReadPurpose, number>> = { decision: 256, receipt: 16, query: 64 };
/** The most unfinished requests of one purpose, and the most callers waiting. It bounds memory while a store hangs. */
export const WAITING_MAX = 512;
/** The most results and failures of one purpose that are remembered. All running requests can end at once. */
const KEPT_MAX: Readonly<Record<ReadPurpose, number>> = { decision: RUNNING_MAX.decision, receipt: 128, query: 128 };
/** How long a failure is returned without a new request, so that retrying clients do not overload the store. */
const FAILURE_KEPT_MS = 1_000;
/** How long a queued request or a result is kept without a caller. Clients retry several times within that time. */
const RETRY_MS = 2_000;

/** How a read of the history waits. `ms` and `onWait` have no effect on reads of the local log. */
export interface ArchiveWait {
  /** Default: `query`. */
  readonly purpose?: ReadPurpose;
  /** Once it returns true, no client needs the result, and further reads find nothing. */
  readonly isAbandoned?: (() => boolean) | undefined;
  /** The limit for one request, counted from its start, so that a retry does not wait for a hung request again. */
  readonly ms: number;
  /** Called before each request. The caller then releases whatever other reads may be waiting for. */
  readonly onWait?: (() => void) | undefined;
}

/** A wait for several requests, which together take at most `ms` from now. */
export function sharedWait(timers: Timers, ms: number, purpose: ReadPurpose): ArchiveWait {
  const endsAt = timers.monotonic() + ms;
  return {
    purpose,
    get ms() {
      return endsAt - timers.monotonic();
    },
  };
}

interface Waiter extends Pick<ArchiveWait, 'isAbandoned'> {
  readonly settle: (result: Promise<unknown>) => void;
}

interface Fetch {
  readonly startedAt: number;
  readonly waiters: Set<Waiter>;
  /** When a caller that may retry last stopped waiting. */
  leftAt: number | undefined;
}

interface Queue {
  readonly limit: ReadQueue;
  readonly unfinished: Map<string, Fetch>;
  /** The oldest first. */
  readonly kept: Map<string, { readonly id: number; readonly result: Promise<unknown> }>;
  readonly keptMax: number;
  waiterCount: number;
}

export class ArchiveFetches {
  readonly #context: Pick<PartitionContext, 'timers' | 'closableTimers' | 'archive'>;
  readonly #queues = { decision: newQueue('decision'), receipt: newQueue('receipt'), query: newQueue('query') };
  /** The cause of the last failure, until a request succeeds. */
  #lastFailure: string | undefined;
  #keptCount = 0;

  constructor(context: Pick<PartitionContext, 'timers' | 'closableTimers' | 'archive'>) {
    this.#context = context;
  }

  /** Starts `request`, or joins the one with the same `key`. Rejects only with `ArchiveUnavailableError`. */
  async run<T>(key: string, request: () => Promise<T>, { ms, onWait, isAbandoned, purpose = 'query' }: ArchiveWait): Promise<T> {
    const { timers } = this.#context;
    const queue = this.#queues[purpose];
    onWait?.();
    const kept = queue.kept.get(key);
    if (kept !== undefined) return kept.result as Promise<T>;
    const joined = queue.unfinished.get(key);
    if (queue.waiterCount >= WAITING_MAX || (joined === undefined && queue.unfinished.size >= WAITING_MAX))
      throw this.error(`${WAITING_MAX} reads are already waiting for it`);
    const fetch = joined ?? { startedAt: timers.monotonic(), waiters: new Set(), leftAt: undefined };
    return new Promise<T>((resolve) => {
      const settle = (result: Promise<unknown>): void => {
        cancel();
        fetch.waiters.delete(waiter);
        queue.waiterCount--;
        resolve(result as Promise<T>);
      };
      const waiter = { settle, isAbandoned };
      const cancel = timers.after(Math.max(0, fetch.startedAt + ms - timers.monotonic()), () => {
        // A duplicate succeeds without its effects, so its client does not retry.
        if (purpose !== 'receipt' && !isAbandoned?.()) fetch.leftAt = timers.monotonic();
        settle(Promise.reject(this.slowError()));
      });
      fetch.waiters.add(waiter);
      queue.waiterCount++;
      if (joined !== undefined) return;
      queue.unfinished.set(key, fetch);
      // The waiters receive any failure.
      void queue.limit.run(() => this.#execute(queue, key, fetch, request));
    });
  }

  /** The error for a read that stopped waiting. A store that is down often appears slow, so it adds any known cause. */
  slowError(): ArchiveUnavailableError {
    return this.error('it has not responded in time');
  }

  /** An error with this reason, followed by the last failure of reading or archiving, if there is one. */
  error(reason: string): ArchiveUnavailableError {
    const cause = this.#lastFailure ?? this.#context.archive?.progress?.status().failure?.message;
    return unavailable(cause === undefined ? reason : `${reason} (last failure: ${cause})`);
  }

  /** Makes the request, unless all its callers have left while it was queued. Never rejects. */
  async #execute(queue: Queue, key: string, fetch: Fetch, request: () => Promise<unknown>): Promise<void> {
    const finish = (result: Promise<unknown>, keptMs: number): void => {
      queue.unfinished.delete(key);
      for (const { settle } of fetch.waiters) settle(result);
      if (keptMs > 0) this.#keep(queue, key, result, keptMs);
    };
    if (!this.#isWanted(fetch)) return finish(failed(this.slowError()), 0);
    const retryMs = (): number => (fetch.leftAt === undefined ? 0 : RETRY_MS);
    try {
      const value = await request();
      this.#lastFailure = undefined;
      finish(Promise.resolve(value), retryMs());
    } catch (cause) {
      if (cause instanceof LostHistoryError) return finish(failed(cause), retryMs());
      this.#lastFailure = messageOf(cause);
      finish(failed(unavailable(this.#lastFailure, cause)), FAILURE_KEPT_MS);
    }
  }

  #isWanted({ waiters, leftAt }: Fetch): boolean {
    const { timers, closableTimers } = this.#context;
    if (closableTimers.isClosed) return false;
    return [...waiters].some(({ isAbandoned }) => !isAbandoned?.()) || (leftAt !== undefined && timers.monotonic() < leftAt + RETRY_MS);
  }

  #keep({ kept, keptMax }: Queue, key: string, result: Promise<unknown>, ms: number): void {
    const id = this.#keptCount++;
    kept.set(key, { id, result });
    if (kept.size > keptMax) kept.delete(kept.keys().next().value as string);
    void this.#context.closableTimers.wait(ms).then(() => kept.get(key)?.id === id && kept.delete(key));
  }
}

function newQueue(purpose: ReadPurpose): Queue {
  return { limit: new ReadQueue(RUNNING_MAX[purpose]), unfinished: new Map(), kept: new Map(), keptMax: KEPT_MAX[purpose], waiterCount: 0 };
}

/** A rejected promise that may have no caller left. */
function failed(error: ArchiveUnavailableError): Promise<never> {
  const result = Promise.reject(error);
  result.catch(() => undefined);
  return result;
}

function unavailable(reason: string, cause?: unknown): ArchiveUnavailableError {
  return new ArchiveUnavailableError(`this part of the history is in the archive, which cannot be read now: ${reason}`, { cause });
}
