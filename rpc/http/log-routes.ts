// The routes that read the log: in pages, and as server-sent events.
import type { Ledgerline, Tail, TailFilter, TailOptions, TailPage, TailState } from '@ledgerline/client';
import { TailOverload } from '@ledgerline/client/internal';
import { z } from 'zod';
import { GRANTED_READ } from '../roles.ts';
import {
  booleanParameter,
  integerParameter,
  numberOrTimeParameter,
  pageParameters,
  partitionParameter,
  repeatedParameter,
  tagParameter,
  tagsOf,
} from './fields.ts';
import { type LogRange, logRange, placeBefore, timeoutError } from './log-range.ts';
import { problemResponse } from './problem.ts';
import { Page, transactionText } from './response-json.ts';
import { LogPage } from './response-schemas.ts';
import type { ResponseStream } from './response-stream.ts';
import { type Call, json, type Route, route, untilDisconnected } from './route.ts';
import { beginEvents, EVENTS_TYPE, problemEvent, progressBlock, sendPage } from './server-events.ts';

const READ = { method: 'GET', permission: GRANTED_READ, tag: 'Log' } as const;

const FIRST_PARAMETERS = {
  from: integerParameter('The first offset. Default: 1.', { min: 1 }).optional(),
  after: z.string().optional().describe('Instead of `from`: continues after the transaction with this `place`.'),
  since: numberOrTimeParameter('milliseconds since 1970', 'Instead of `from`: starts at this time, inclusive.').optional(),
  type: repeatedParameter(z.string(), 'Selects the transactions of this type.'),
  header: repeatedParameter(integerParameter('A header.', { max: 2 ** 32 - 1 }), 'Selects the transactions with this header.'),
  lockPrefix: repeatedParameter(z.string(), 'Selects the transactions with a write or append lock that has this prefix.'),
  account: repeatedParameter(z.string(), 'Selects the transactions that touched this account.'),
  partition: partitionParameter,
  tag: tagParameter,
};
/** Generated clients take parameters by position, so new ones must come last. */
const LAST_PARAMETERS = {
  caller: repeatedParameter(z.string(), 'Selects the transactions that this caller wrote.'),
  accountPrefix: repeatedParameter(z.string(), 'Selects the transactions that touched an account with this prefix.'),
  declined: booleanParameter(
    'Adds the attempted leg to each decline, and lets declines match the filters by that leg and their tags. Default: false.',
  ).optional(),
  assets: booleanParameter('Adds `assets` to each account transaction. Default: false.').optional(),
};
const EventsQuery = z.strictObject({ ...FIRST_PARAMETERS, ...LAST_PARAMETERS });
const PageQuery = z.strictObject({
  ...FIRST_PARAMETERS,
  to: integerParameter('The last offset, inclusive. Default: the last committed transaction.').optional(),
  ...pageParameters,
  ...LAST_PARAMETERS,
});
type EventsQuery = z.infer<typeof EventsQuery>;

function conditionsOf({ type, header, lockPrefix, account, tag, caller, accountPrefix }: EventsQuery): TailFilter {
  return {
    types: type,
    headers: header,
    lockPrefixes: lockPrefix,
    accounts: account,
    accountPrefixes: accountPrefix,
    tags: tagsOf(tag),
    callers: caller,
  };
}

function filterOf(query: EventsQuery): TailOptions {
  return { ...conditionsOf(query), declined: query.declined, assets: query.assets };
}

/** A tail retries indefinitely, so the gateway bounds each wait for transactions that it knows to be committed. */
async function nextPage(
  tail: Tail,
  pages: AsyncIterator<TailPage, undefined>,
  { deadlineMs, overload }: { readonly deadlineMs: number; readonly overload: TailOverload },
): Promise<TailPage> {
  const timer = setTimeout(() => tail.close(), deadlineMs);
  try {
    const { value } = await pages.next();
    if (value === undefined) throw timeoutError(overload, deadlineMs);
    overload.onProgress();
    return value;
  } finally {
    clearTimeout(timer);
  }
}

async function readPage(ledger: Ledgerline, call: Call<unknown, z.infer<typeof PageQuery>>): Promise<string> {
  const { query, options, request, caller } = call;
  // In Node.js 20, a tail leaks memory for as long as its signal lives, so it must not get that of the connection.
  const reader = { isScoped: caller.role === 'scoped', options: untilDisconnected(call) };
  const range = await logRange(ledger, query, query.cursor, reader);
  const to = Math.min(query.to ?? range.committed, range.committed);
  const page = new Page(request, query.limit);
  const end = ({ offset, place }: Pick<TailPage, 'offset' | 'place'>) => page.text(offset < to ? place : undefined, { offset, place });
  const overload = new TailOverload();
  const filter = filterOf(query);
  const isFiltered = reader.isScoped || Object.values(conditionsOf(query)).some((condition) => condition !== undefined);
  // Without a filter or a grant, the end of a full page is known, and the node need not send more.
  const last = isFiltered ? to : Math.min(to, range.first + query.limit - 1);
  const tail = ledger.tail({ ...range.start, ...filter, to: last, onState: (state) => overload.onState(state) });
  try {
    if (range.first > to)
      return end({ offset: Math.min(range.first - 1, range.committed), place: await placeBefore(ledger, range, filter, reader) });
    for (const pages = tail.pages(); ; ) {
      const read = await nextPage(tail, pages, { deadlineMs: options.deadlineMs, overload });
      for (const transaction of read.transactions) {
        page.add(transactionText(transaction));
        if (page.isFull && transaction !== read.transactions.at(-1)) return end(transaction);
      }
      if (page.isFull || read.offset >= last) return end(read);
    }
  } finally {
    tail.close();
  }
}

async function sendEvents(ledger: Ledgerline, call: Call<unknown, EventsQuery>, stream: ResponseStream): Promise<void> {
  const { query, options, request, caller } = call;
  const reader = { isScoped: caller.role === 'scoped', options: { ...options, signal: stream.signal } };
  const lastEventId = request.headers['last-event-id'];
  const filter = filterOf(query);
  const range = await logRange(ledger, query, lastEventId ? String(lastEventId) : undefined, reader);
  try {
    if (range.first > range.committed) {
      const place = await placeBefore(ledger, range, filter, reader);
      await beginEvents(stream);
      stream.buffer(progressBlock(place));
    }
    for (let start: LogRange['start'] | undefined = range.start; start !== undefined; ) {
      if (stream.hasBegun) await stream.flush();
      start = await sendUntilPause(ledger, stream, { start, filter, deadlineMs: options.deadlineMs });
    }
    stream.end();
  } catch (error) {
    if (!stream.hasBegun) throw error;
    const { document } = problemResponse(stream.causeOf(error), { isWrite: false, partition: range.start.partition, caller });
    if (document.code === 'INTERNAL') request.log.error({ err: error }, 'an event stream failed unexpectedly');
    stream.end(problemEvent(JSON.stringify(document)));
  }
}

/**
 * Sends events until the reader pauses, and returns where to resume, or `undefined` if the tail has ended. A tail reads
 * megabytes ahead, so a stream holds none while it waits for its reader.
 */
async function sendUntilPause(
  ledger: Ledgerline,
  stream: ResponseStream,
  { start, filter, deadlineMs }: { readonly start: LogRange['start']; readonly filter: TailOptions; readonly deadlineMs: number },
): Promise<LogRange['start'] | undefined> {
  const { partition } = start;
  const release = await stream.reserveReadAhead();
  const overload = new TailOverload();
  let giveUp: NodeJS.Timeout | undefined;
  // Heartbeats would hide from the reader that the nodes keep rejecting the read, as they do without their archive.
  const watchRejections = (): void => {
    if (overload.error !== undefined) giveUp ??= setTimeout(() => tail.close(), deadlineMs);
    else {
      clearTimeout(giveUp);
      giveUp = undefined;
    }
  };
  let reconnecting: NodeJS.Timeout | undefined;
  const onWorking = (): void => {
    clearTimeout(reconnecting);
    reconnecting = undefined;
    overload.onProgress();
  };
  const onState = (state: TailState): void => {
    const stallMs = Math.max(deadlineMs, stream.reconnectMs);
    const isLeaderless = state.kind === 'catching-up' && state.waitsFor?.what === 'leader';
    if (state.kind === 'connecting' || state.kind === 'reconnecting' || isLeaderless)
      reconnecting ??= setTimeout(() => stream.interrupt(timeoutError(overload, stallMs)), stallMs);
    // A tail does not become live beyond the end of the log, or while the gateway reaches only followers.
    else if (state.kind === 'live' || (state.kind === 'catching-up' && state.behind === 0)) onWorking();
    overload.onState(state);
    watchRejections();
    if (state.kind === 'live') release();
  };
  const tail = ledger.tail({ ...start, ...filter, signal: stream.signal, onState });
  try {
    for (const pages = tail.pages(); ; ) {
      const page = stream.hasBegun ? (await pages.next()).value : await nextPage(tail, pages, { deadlineMs, overload });
      if (page === undefined && overload.error !== undefined) throw overload.error;
      if (page === undefined) return undefined;
      onWorking();
      watchRejections();
      if (!stream.hasBegun) await beginEvents(stream);
      const last = await sendPage(stream, page);
      if (last !== undefined) return last.place === undefined ? { partition, from: last.offset + 1 } : { partition, after: last.place };
    }
  } finally {
    tail.close();
    clearTimeout(giveUp);
    clearTimeout(reconnecting);
    release();
  }
}

export const LOG_ROUTES: readonly Route[] = [
  route({
    ...READ,
    path: '/v1/log',
    operationId: 'listTransactions',
    summary: 'Read the log in pages',
    description:
      'Lists committed transactions in log order. With filters or for a scoped caller, a page can be empty without being the last.',
    query: PageQuery,
    responses: json(LogPage),
    handle: readPage,
  }),
  route({
    ...READ,
    path: '/v1/log/events',
    operationId: 'streamTransactions',
    summary: 'Follow the log',
    description:
      'Sends each transaction as a server-sent event whose `data` is a Transaction and whose `id` is its `place`. A stream that fails, or whose grant is revoked, sends an event named `problem`, and ends. With `Accept: text/event-stream`, a 429 or 5xx is also sent as such an event, with the status 200.',
    query: EventsQuery,
    headers: { 'Last-Event-ID': z.string().optional().describe('The last `id` received. It overrides `from`, `after` and `since`.') },
    responses: { [EVENTS_TYPE]: z.string() },
    handle: (ledger, call) => call.stream((stream) => sendEvents(ledger, call, stream)),
  }),
];
