// Follows the end of a partition's log, and resumes after a failure or a pause. Memory and rendering are bounded at any
// rate of transactions: only the newest events are kept, and they are parsed only when they are displayed.
import { useContext, useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useIsScoped } from '../api/caller.ts';
import { ApiError, isTransient, type Parameters, type ProblemDocument, problemOf, request, withQuery } from '../api/http.ts';
import type { Transaction } from '../api/ledger.ts';
import { retryDelayMs, VisitContext } from '../api/use-resource.ts';

const RENDER_INTERVAL_MS = 400;
/**
 * The stream of a filter or a scoped user starts this many transactions before the end. Any other view that is further
 * behind skips ahead.
 */
export const LOOKBACK = 10_000;

export interface LogOptions {
  readonly partition: number;
  /** The end of the log. The stream starts once it is known. */
  readonly committed: number | undefined;
  readonly filter: Parameters;
  readonly rowsMax: number;
  readonly isPaused: boolean;
}

export interface Log {
  /** Newest first. `undefined` until the stream has started. */
  readonly rows: readonly Transaction[] | undefined;
  readonly problem: ProblemDocument | undefined;
  /** When the stream last delivered anything, which can be a heartbeat. */
  readonly readAt: number | undefined;
}

/** The state of one filter's stream, which outlives its connections. */
interface Feed {
  options: LogOptions;
  readonly isScoped: boolean;
  log: Log;
  /** The events that are not displayed yet, oldest first. */
  pending: string[];
  lastEventId: string | undefined;
  /** The first retained offset, once the gateway has reported it. */
  firstOffset: number;
  /** Set once the stream has started. */
  readAt: number | undefined;
  problem: ProblemDocument | undefined;
}

interface ServerEvent {
  readonly name: string;
  readonly id: string | undefined;
  readonly data: string;
}

export function useLog(options: LogOptions): Log {
  // A log that becomes shorter has been replaced, as when `ledgerline dev` restarts.
  const seen = useRef({ committed: 0, replacements: 0 }).current;
  if ((options.committed ?? seen.committed) < seen.committed) seen.replacements++;
  seen.committed = options.committed ?? seen.committed;
  const isScoped = useIsScoped();
  const visit = useContext(VisitContext);
  const feed = useMemo(
    () => newFeed(options, { isScoped }),
    [withQuery(String(options.partition), options.filter), seen.replacements, visit],
  );
  feed.options = options;
  const [, setRendered] = useState(feed.log);
  // A browser has six connections to a host, so hidden tabs must not keep theirs.
  const isActive = useIsVisible() && !options.isPaused && options.committed !== undefined;
  useEffect(() => {
    if (!isActive) return;
    const abort = new AbortController();
    void follow(feed, abort.signal);
    const timer = setInterval(() => setRendered(flush(feed)), RENDER_INTERVAL_MS);
    return () => {
      abort.abort();
      clearInterval(timer);
    };
  }, [feed, isActive]);
  return feed.log;
}

function newFeed(options: LogOptions, { isScoped }: Pick<Feed, 'isScoped'>): Feed {
  const log = { rows: undefined, problem: undefined, readAt: undefined };
  return { options, isScoped, log, pending: [], lastEventId: undefined, firstOffset: 1, readAt: undefined, problem: undefined };
}

function flush(feed: Feed): Log {
  const { log, pending, problem, readAt } = feed;
  const hasRows = pending.length > 0 || (log.rows === undefined && readAt !== undefined);
  if (!hasRows && problem === log.problem && readAt === log.readAt) return log;
  const added = pending.splice(0).map((data): Transaction => JSON.parse(data));
  feed.log = { problem, readAt, rows: hasRows ? [...added.reverse(), ...(log.rows ?? [])].slice(0, feed.options.rowsMax) : log.rows };
  return feed.log;
}

async function follow(feed: Feed, signal: AbortSignal): Promise<void> {
  for (let failures = 0; !signal.aborted; failures++) {
    let response: Response | undefined;
    try {
      response = await connect(feed, signal);
      for await (const events of readEvents(response)) {
        if (signal.aborted) return;
        for (const { name, id, data } of events) {
          if (name === 'problem') throw new ApiError(JSON.parse(data));
          if (name === 'message' && data !== '') feed.pending.push(data);
          feed.lastEventId = id ?? feed.lastEventId;
          failures = 0;
        }
        feed.readAt = Date.now();
        feed.pending = feed.pending.slice(-feed.options.rowsMax);
      }
    } catch (error) {
      if (signal.aborted) return;
      const problem = problemOf(error);
      if (problem.code === 'COMPACTED' || problem.code === 'OTHER_HISTORY') {
        feed.lastEventId = undefined;
        feed.firstOffset = problem.code === 'COMPACTED' ? (problem.offset ?? 1) : 1;
      } else if (problem.status !== 401 || response === undefined) {
        // A 401 within a stream is not shown: its token has expired, and a proxy sends a newer one on reconnecting.
        feed.problem = problem;
        if (!isTransient(problem)) return;
      }
    }
    await new Promise((resolve) => setTimeout(resolve, retryDelayMs(failures)));
  }
}

async function connect(feed: Feed, signal: AbortSignal): Promise<Response> {
  const { partition, committed = 0, filter, rowsMax } = feed.options;
  const isFiltered = feed.isScoped || withQuery('', filter) !== '';
  const isFarBehind = !isFiltered && committed - (feed.log.rows?.[0]?.offset ?? 0) > LOOKBACK;
  const lastEventId = isFarBehind ? undefined : feed.lastEventId;
  const from = Math.max(feed.firstOffset, committed + 1 - (isFiltered ? LOOKBACK : rowsMax));
  // A scoped user may be unable to look up the asset of either account.
  const path = withQuery('v1/log/events', { partition, from, ...filter, declined: true, assets: feed.isScoped || undefined });
  const response = await request(path, signal, lastEventId === undefined ? {} : { 'Last-Event-ID': lastEventId });
  // Rows from before a skip would hide the gap.
  if (lastEventId === undefined) Object.assign(feed, { lastEventId, pending: [], log: { ...feed.log, rows: undefined } });
  feed.readAt = Date.now();
  feed.problem = undefined;
  return response;
}

function useIsVisible(): boolean {
  const [isVisible, setIsVisible] = useState(!document.hidden);
  useEffect(() => {
    const update = (): void => setIsVisible(!document.hidden);
    document.addEventListener('visibilitychange', update);
    return () => document.removeEventListener('visibilitychange', update);
  }, []);
  return isVisible;
}

/**
 * Yields the complete server-sent events of each chunk. Comments, such as heartbeats, yield an empty list.
 * `EventSource` is not used, because it cannot send a bearer token.
 */
async function* readEvents(response: Response): AsyncGenerator<ServerEvent[]> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let chunk = await reader?.read(); chunk?.done === false; chunk = await reader?.read()) {
    const blocks = (rest + chunk.value).split('\n\n');
    rest = blocks.pop() ?? '';
    yield blocks.map(parseEvent).filter(({ id, data }) => id !== undefined || data !== '');
  }
}

function parseEvent(block: string): ServerEvent {
  const lines = block.split('\n');
  const values = (field: string): string[] =>
    lines.filter((line) => line.startsWith(field)).map((line) => line.slice(field.length).trimStart());
  return { name: values('event:')[0] ?? 'message', id: values('id:')[0], data: values('data:').join('\n') };
}
