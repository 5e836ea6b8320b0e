// Loads data for a component: cancels obsolete requests, retries transient failures, and optionally refreshes.
import { createContext } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';
import { getJson, isTransient, type ProblemDocument, problemOf } from './http.ts';

/** The delay before a retry doubles between these bounds. */
const RETRY_MS = { min: 500, max: 5000 };
/** The pause before the refresh of a scan is a multiple of the last request's duration, to bound the load. */
const SCAN_REFRESH = { minMs: 3000, durations: 100 };

/** The `visit` of the route. */
export const VisitContext = createContext(0);

/** `value` and `problem` are absent during the first load. A failed refresh keeps the last `value`. */
export interface Resource<T> {
  readonly value?: T | undefined;
  readonly problem?: ProblemDocument | undefined;
  /** When `value` was requested, in milliseconds since 1970 by the browser's clock. */
  readonly readAt?: number | undefined;
  /** Set for a past report. */
  readonly run?: ReportRun | undefined;
}

export interface ReportRun {
  /** In transactions. Absent until the node reports it. */
  readonly progress: { readonly done: number; readonly total: number } | undefined;
  readonly isCancelled: boolean;
  /** Cancels the report, or starts it again. */
  readonly toggle: () => void;
}

export function retryDelayMs(failures: number): number {
  return Math.min(RETRY_MS.max, RETRY_MS.min * 2 ** failures);
}

/**
 * Calls `load` whenever `key` changes, and on every visit. `refreshMs` is the pause between loads, or a function of the
 * last value that returns `undefined` to stop. A hidden tab does not refresh.
 */
export function useResource<T>(
  key: string,
  load: (signal: AbortSignal) => Promise<T>,
  refreshMs?: number | ((value: T) => number | undefined),
): Resource<T> {
  const [state, setState] = useState<Resource<T> & { readonly key: string }>({ key });
  const visit = useContext(VisitContext);
  useEffect(() => {
    const abort = new AbortController();
    let timer: number | undefined;
    let failures = 0;
    const schedule = (delayMs: number | undefined): void => {
      if (delayMs !== undefined) timer = window.setTimeout(() => (document.hidden ? schedule(RETRY_MS.min) : void run()), delayMs);
    };
    const run = async (): Promise<void> => {
      try {
        const readAt = Date.now();
        const value = await load(abort.signal);
        if (abort.signal.aborted) return;
        failures = 0;
        setState({ key, value, readAt });
        schedule(typeof refreshMs === 'function' ? refreshMs(value) : refreshMs);
      } catch (error) {
        if (abort.signal.aborted) return;
        const problem = problemOf(error);
        setState((last) => ({ ...(last.key === key && last), key, problem }));
        if (isTransient(problem)) schedule(retryDelayMs(failures++));
      }
    };
    void run();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [key, visit]);
  return state.key === key ? state : {};
}

export function useJson<T>(path: string, refreshMs?: number): Resource<T> {
  return useResource(path, (signal) => getJson<T>(path, signal), refreshMs);
}

/** For a read whose cost grows with the partition, such as totals. */
export function useScan<T>(path: string, shouldRefresh: (value: T) => boolean, load = getJson<T>): Resource<T> {
  const { value, ...rest } = useResource(
    path,
    async (signal) => {
      const startMs = performance.now();
      return { body: await load(path, signal), durationMs: performance.now() - startMs };
    },
    ({ body, durationMs }) => (shouldRefresh(body) ? Math.max(SCAN_REFRESH.minMs, SCAN_REFRESH.durations * durationMs) : undefined),
  );
  return { ...rest, value: value?.body };
}
