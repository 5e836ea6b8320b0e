// The requests of one partition to its archive. A caller waits only for a bounded time, while the request continues in
// the background, so that a retry finds its result. Identical requests are merged, and a failure is briefly remembered.
import { ArchiveUnavailableError, LostHistoryError } from '../../ports/archive.ts';
import type { Timers } from '../../ports/timers.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { PartitionContext } from '../background/context.ts';

/** The maximum number of requests in progress or remembered. It bounds memory while the store hangs. */
const FETCHES_MAX = 256;
/** How long a failure is returned without a new request, so that retrying clients do not overload the store. */
const FAILURE_KEPT_MS = 1_000;
/** How long a result that a caller stopped waiting for is kept. Clients retry several times within that time. */
const RESULT_KEPT_MS = 2_000;

/** How a read waits for the archive. It has no effect on reads of the local log. */
export interface ArchiveWait {
  /** The limit for one request, counted from its start, so that a retry does not wait for a hung request again. */
  readonly ms: number;
  /** Called before each request. The caller then releases whatever other reads may be waiting for. */
  readonly onWait?: (() => void) | undefined;
}

/** A wait for several requests, which together take at most `ms` from now. */
export function sharedWait(timers: Timers, ms: number): ArchiveWait {
  const endsAt = timers.monotonic() + ms;
  return {
    get ms() {
      return endsAt - timers.monotonic();
    },
  };
}

interface Fetch<T> {
  readonly startedAt: number;
  readonly result: Promise<T>;
  isAbandoned: boolean;
}

export class ArchiveFetches {
  readonly #context: Pick<PartitionContext, 'timers' | 'closableTimers' | 'archive'>;
  readonly #fetches = new Map<string, Fetch<unknown>>();
  /** The cause of the last failure, until a request succeeds. */
  #lastFailure: string | undefined;

  constructor(context: Pick<PartitionContext, 'timers' | 'closableTimers' | 'archive'>) {
    this.#context = context;
  }

  /** Starts `request`, or joins the one with the same `key`. Rejects only with `ArchiveUnavailableError`. */
  async run<T>(key: string, request: () => Promise<T>, { ms, onWait }: ArchiveWait): Promise<T> {
    const { timers } = this.#context;
    onWait?.();
    const fetch = (this.#fetches.get(key) as Fetch<T> | undefined) ?? this.#start(key, request);
    return new Promise((resolve, reject) => {
      const cancel = timers.after(Math.max(0, fetch.startedAt + ms - timers.monotonic()), () => {
        fetch.isAbandoned = true;
        reject(this.slowError());
      });
      fetch.result.then(resolve, reject).then(cancel, cancel);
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

  #start<T>(key: string, request: () => Promise<T>): Fetch<T> {
    if (this.#fetches.size >= FETCHES_MAX) throw this.error(`${FETCHES_MAX} reads are already waiting for it`);
    const { timers, closableTimers } = this.#context;
    const forget = (): void => void this.#fetches.delete(key);
    const result = Promise.resolve()
      .then(request)
      .then(
        (value) => {
          this.#lastFailure = undefined;
          if (fetch.isAbandoned) void closableTimers.wait(RESULT_KEPT_MS).then(forget);
          else forget();
          return value;
        },
        (cause: unknown) => {
          if (cause instanceof LostHistoryError) {
            void closableTimers.wait(fetch.isAbandoned ? RESULT_KEPT_MS : 0).then(forget);
            throw cause;
          }
          this.#lastFailure = messageOf(cause);
          void closableTimers.wait(FAILURE_KEPT_MS).then(forget);
          throw unavailable(this.#lastFailure, cause);
        },
      );
    const fetch: Fetch<T> = { startedAt: timers.monotonic(), result, isAbandoned: false };
    this.#fetches.set(key, fetch);
    return fetch;
  }
}

function unavailable(reason: string, cause?: unknown): ArchiveUnavailableError {
  return new ArchiveUnavailableError(`this part of the history is in the archive, which cannot be read now: ${reason}`, { cause });
}
