// Prevents the deadlock of a `close()` that waits for an application callback while that callback awaits `close()`.
// V8's async stack trace lists the functions that await the current one, and costs nothing until it is captured.
import { randomUUID } from 'node:crypto';
import { sleep } from './backoff.ts';

/** The interval between deadlock checks. A callback may start to await `close()` some time after calling it. */
const CHECK_MS = 20;
/** Later checks do not keep the process alive, because `closed` may never settle. */
const REFERENCED_CHECKS = 25;
/** The maximum number of async functions between a callback and `close()`. */
const FRAMES_MAX = 200;

/** The application callbacks of one consumer, view or client. */
export class Callbacks {
  readonly #name = `callback_${randomUUID().slice(0, 8)}`;
  readonly run = this.mark(async <T>(callback: () => T | Promise<T>): Promise<T> => await callback());

  /** Renames an async function that awaits the callbacks, so that a stack trace identifies their owner. */
  mark<Caller extends (...args: never[]) => Promise<unknown>>(caller: Caller): Caller {
    return Object.defineProperty(caller, 'name', { value: this.#name });
  }

  /** Resolves when `closed` settles, or earlier if one of these callbacks or of `others` awaits this call. */
  async waitUnlessInside(closed: Promise<unknown>, others: readonly Callbacks[] = []): Promise<void> {
    const settled = new AbortController();
    const stop = (): void => settled.abort();
    closed.then(stop, stop);
    for (let checks = 0; ; checks++) {
      await sleep(CHECK_MS, settled.signal, { ref: checks < REFERENCED_CHECKS });
      if (settled.signal.aborted) return;
      const names = stackFunctionNames();
      if ([this, ...others].some((callbacks) => names.includes(callbacks.#name))) return;
    }
  }
}

/** Bypasses the application's stack trace settings, which may truncate the trace or rename its functions. */
function stackFunctionNames(): string {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Reflect.set(Error, 'stackTraceLimit', FRAMES_MAX);
  Reflect.set(Error, 'prepareStackTrace', (_: Error, sites: NodeJS.CallSite[]) => sites.map((site) => site.getFunctionName()).join());
  try {
    return String(new Error().stack);
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
  }
}
