// Bounds the wait for work that may hang, such as a query or a callback of the application.
import type { Cancellation } from './end-signal.ts';
import { Timer } from './timer.ts';

/** Calls `expire` after `ms`, and returns a function that cancels the call. */
type StartTimer = (ms: number, expire: () => void) => () => void;

interface Bound<Late> {
  readonly timeoutMs?: number;
  /** The default is a `Timer`. */
  readonly startTimer?: StartTimer;
  /** Ends the wait when it is aborted, or if it already is. */
  readonly signal?: Cancellation | undefined;
  /** Runs as soon as the bound is reached, and returns or throws the outcome. The default outcome is `undefined`. */
  readonly orElse?: () => Late;
}

/**
 * Calls `work`, and settles like it unless the bound is reached first. The work then continues, and its result or
 * rejection is ignored. No timer or listener outlasts the wait.
 */
export async function within<T, Late = undefined>(work: () => Promise<T>, bound: Bound<Late>): Promise<T | Late> {
  const { timeoutMs, startTimer = startRestartingTimer, signal, orElse } = bound;
  let expire = (): void => {};
  const late = new Promise<Late>((resolve, reject) => {
    expire = () => {
      try {
        resolve(orElse?.() as Late);
      } catch (error) {
        reject(error);
      }
    };
  });
  const cancel = timeoutMs === undefined ? undefined : startTimer(timeoutMs, expire);
  signal?.addEventListener('abort', expire);
  const isAborted = signal?.aborted;
  try {
    const working = work();
    if (isAborted) expire();
    return await Promise.race([working, late]);
  } finally {
    cancel?.();
    signal?.removeEventListener('abort', expire);
  }
}

function startRestartingTimer(ms: number, expire: () => void): () => void {
  const timer = new Timer(expire, ms);
  return () => timer.stop();
}

/** Unlike a `Timer`, it is discarded with the fake timers of a test. */
export function startPlainTimer(ms: number, expire: () => void): () => void {
  const timer = setTimeout(expire, ms);
  return () => clearTimeout(timer);
}
