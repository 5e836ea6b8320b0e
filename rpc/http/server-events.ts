// The format of server-sent events. log-routes.ts decides which transactions a stream sends.
import type { TailPage } from '@ledgerline/client';
import type { onSendHookHandler } from 'fastify';
import { jsonLine } from '../formats/printable.ts';
import { transactionText } from './response-json.ts';
import type { ResponseStream } from './response-stream.ts';

export const EVENTS_TYPE = 'text/event-stream';
/** The connection is not reused, so that a stream that ends during shutdown does not leave it idle. */
const HEADERS = { 'content-type': `${EVENTS_TYPE}; charset=utf-8`, connection: 'close' };
const HEARTBEAT = ': heartbeat\n\n';
/** How long a browser waits before it reconnects. */
const RECONNECT_MS = 1_000;

type Position = Pick<TailPage, 'offset' | 'place'>;

/** Starts a finite stream, to which a client must not reconnect. */
export function beginReportEvents(stream: ResponseStream): void {
  stream.begin(HEADERS, { heartbeat: HEARTBEAT });
}

export function beginEvents(stream: ResponseStream): Promise<void> {
  stream.begin(HEADERS, { heartbeat: HEARTBEAT });
  return stream.write(`retry: ${RECONNECT_MS}\n\n`);
}

/** A block without `data` dispatches no event, but moves `Last-Event-ID` past filtered transactions. */
export function progressBlock(place: string | undefined): string {
  return place === undefined ? '' : `id: ${place}\n\n`;
}

export function problemEvent(json: string): string {
  return `event: problem\ndata: ${jsonLine(json)}\n\n`;
}

/** Stops early if the reader pauses, and then returns the position of the last event that was written. */
export async function sendPage(stream: ResponseStream, page: TailPage): Promise<Position | undefined> {
  for (const transaction of page.transactions) {
    const id = transaction.place === undefined ? '' : `id: ${transaction.place}\n`;
    if (stream.buffer(`${id}data: ${jsonLine(transactionText(transaction))}\n\n`) && !(await stream.tryFlush())) return transaction;
  }
  if (page.place !== page.transactions.at(-1)?.place) stream.buffer(progressBlock(page.place));
  return (await stream.tryFlush()) ? undefined : page;
}

/**
 * An `EventSource` reconnects when a stream ends, but never after a status other than 200. It therefore gets a
 * retryable problem as a stream of one event. Callers that do not ask for events in `Accept` get the status.
 */
export const sendRetryableProblemAsEvent: onSendHookHandler = (request, reply, problem, done) => {
  const isRetryable = reply.statusCode >= 500 || reply.statusCode === 429;
  if (!isRetryable || !request.headers.accept?.toLowerCase().includes(EVENTS_TYPE)) return done(null, problem);
  const retryMs = 1_000 * Number(reply.getHeader('retry-after'));
  void reply.code(200).headers(HEADERS);
  done(null, `retry: ${retryMs}\n\n${problemEvent(String(problem))}`);
};
