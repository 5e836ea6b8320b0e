// Follows the log through the gateway's server-sent events, and records it as one tail. Like a browser, it reconnects
// to the same URL with `Last-Event-ID`, and never filters or reorders what it receives.
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { BATCH_MS, type Call, STREAM_READER } from '../record/calls.ts';
import { parseJson } from '../record/read-run.ts';
import { BACKOFF_MS, type GatewayClient, invalidResult, problemResult, unansweredResult } from './gateway-client.ts';
import type { Received } from './readers.ts';
import type { WorkloadContext } from './workload.ts';

/** After the load has stopped, the reader has this long to receive the last acknowledged write. */
const CATCH_UP_MS = 60_000;

const transactionSchema = z.object({ offset: z.int().positive(), key: z.unknown() });

interface ServerEvent {
  readonly event: string;
  readonly id: string | undefined;
  readonly data: string;
}

/** How a connection ended. */
type Ending = Pick<Call, 'outcome' | 'status' | 'error'>;

/** Returns once the load has stopped and the reader has reached `highestOffset`. Throws if it does not get there. */
export async function followEvents(gateway: GatewayClient, context: WorkloadContext, highestOffset: () => number): Promise<void> {
  const { recorder, signal } = context;
  const reader = new EventReader(gateway);
  const closing = new AbortController();
  const client = { name: STREAM_READER };
  const line = { op: 'tail', reader: STREAM_READER, from: 1, received: [] as Received } as const;
  const reading = (async () => {
    while (!closing.signal.aborted) {
      await recorder.call(client, line, () => reader.connect(closing.signal));
      await sleep(BACKOFF_MS);
    }
  })();
  // The `finally` block reports a failure.
  reading.catch(() => undefined);
  const recordBatch = () =>
    recorder.call(client, line, async () => {
      await sleep(BATCH_MS);
      return { received: reader.received.splice(0) };
    });
  try {
    while (!signal.aborted) await recordBatch();
    const end = performance.now() + CATCH_UP_MS;
    let isBehind: boolean;
    do {
      isBehind = reader.lastOffset < highestOffset();
      await recordBatch();
    } while (isBehind && performance.now() < end);
    if (isBehind) throw new Error(`the event stream stopped at offset ${reader.lastOffset} of ${highestOffset()}`);
  } finally {
    closing.abort();
    await reading;
  }
}

class EventReader {
  /** The transactions that are not yet in the history. */
  readonly received: Received = [];
  lastOffset = 0;
  readonly #gateway: GatewayClient;
  #lastEventId: string | undefined;

  constructor(gateway: GatewayClient) {
    this.#gateway = gateway;
  }

  /** Reads from one connection until it ends. */
  async connect(signal: AbortSignal): Promise<Ending> {
    const headers = { accept: 'text/event-stream', ...(this.#lastEventId !== undefined && { 'last-event-id': this.#lastEventId }) };
    try {
      const response = await this.#gateway.open({ method: 'GET', path: '/v1/log/events?from=1', headers }, signal);
      const { statusCode: status = 0 } = response;
      if (status !== 200) return problemResult(status, await text(response));
      for await (const { event, id, data } of serverEvents(response.setEncoding('utf8'))) {
        if (event === 'problem') return problemResult(status, data);
        this.#lastEventId = id ?? this.#lastEventId;
        if (event !== 'message' || data === '') continue;
        const parsed = parseJson(data, transactionSchema);
        if (!('value' in parsed)) return invalidResult(status);
        const { offset, key } = parsed.value;
        this.received.push(typeof key === 'string' ? { offset, key } : { offset });
        this.lastOffset = offset;
      }
      return { outcome: 'ok', status };
    } catch (error) {
      return unansweredResult(error, signal);
    }
  }
}

/** Parses an event stream whose lines end with a line feed. An event that the connection cuts short is discarded. */
async function* serverEvents(chunks: AsyncIterable<string>): AsyncGenerator<ServerEvent> {
  let pending = '';
  for await (const chunk of chunks) {
    const blocks = (pending + chunk).split('\n\n');
    pending = blocks.pop() ?? '';
    for (const block of blocks) {
      const lines = block.split('\n');
      const field = (name: string) =>
        lines.flatMap((one) => (one.startsWith(`${name}:`) ? [one.slice(name.length + 1).replace(/^ /, '')] : []));
      yield { event: field('event').at(-1) ?? 'message', id: field('id').at(-1), data: field('data').join('\n') };
    }
  }
}
