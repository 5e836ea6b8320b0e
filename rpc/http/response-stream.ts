// A response that is written incrementally, with backpressure: an event stream or an export. It is interrupted when
// the caller disconnects, stops reading or loses its credentials, when the partition is lost, and at shutdown.
import type { ServerResponse } from 'node:http';
import type { FastifyReply } from 'fastify';
import type { ApiContext, HttpCaller } from './api-context.ts';
import { partitionLost } from './lost-partition.ts';
import { MemoryBudget, type Reservation } from './memory-budget.ts';
import { Problem } from './problem.ts';

export interface StreamTiming {
  /** How often an open stream authenticates its caller again, and checks the contact with its partition. */
  readonly authenticateMs: number;
  /** How often an event stream sends a comment, which keeps proxies from closing an idle connection. */
  readonly heartbeatMs: number;
  /** How long a reader may accept no data before an event stream discards what it has read ahead. */
  readonly pauseMs: number;
  /**
   * How long a reader may accept no data of a stream, or take to read any other response, before it is disconnected.
   */
  readonly stallMs: number;
  /**
   * How long the tail of an event stream may reconnect without progress, as on a link that loses only large packets.
   * It exceeds the 31 s in which the SDK raises its timeout for a large entry on a slow link.
   */
  readonly reconnectMs: number;
}

export const STREAM_TIMING: StreamTiming = {
  authenticateMs: 1_000,
  heartbeatMs: 15_000,
  pauseMs: 500,
  stallMs: 60_000,
  reconnectMs: 35_000,
};

/** Text is collected up to this length before it is written. With one item, it bounds what a slow reader can pin. */
const CHUNK_LENGTH = 32 * 1024;
/** How far the SDK reads ahead of a stream. */
const READ_AHEAD_BYTES = 4 * 1024 * 1024;
/** The read-ahead of those streams of one caller that are not yet known to have a working reader. */
const READ_AHEAD_BYTES_MAX = 4 * READ_AHEAD_BYTES;
/** A stream that has not paused after this time has a working reader, and no longer delays the others. */
const PROBATION_MS = 2_000;

interface StreamRequest {
  readonly caller: HttpCaller;
  readonly reply: FastifyReply;
  readonly partition: number;
}

/** Counts the open streams of each caller. */
export class Streams {
  readonly #context: ApiContext;
  readonly #timing: StreamTiming;
  readonly #open = new Map<string | undefined, Set<ResponseStream>>();
  readonly #readAhead = new MemoryBudget(READ_AHEAD_BYTES_MAX);

  constructor(context: ApiContext, timing: StreamTiming) {
    this.#context = context;
    this.#timing = timing;
    context.closing.addEventListener('abort', () => this.#interruptAll(), { once: true });
  }

  get count(): number {
    return [...this.#open.values()].reduce((sum, { size }) => sum + size, 0);
  }

  #interruptAll(): void {
    for (const streams of this.#open.values()) for (const stream of streams) stream.interrupt(shuttingDown());
  }

  /** Rejects only if `send` fails before the response has begun. After that, a failure aborts the connection. */
  async run({ caller, reply, partition }: StreamRequest, send: (stream: ResponseStream) => Promise<void>): Promise<undefined> {
    const { name } = caller;
    const { closing, streamsMax } = this.#context;
    if (closing.aborted) throw shuttingDown();
    const open = this.#open.get(name) ?? new Set();
    if (open.size >= streamsMax) throw new Problem('TOO_MANY_STREAMS', `a caller can have at most ${streamsMax} open streams and exports`);
    const stream = new ResponseStream(reply, this.#timing, () => this.#readAhead.reserve(name, READ_AHEAD_BYTES));
    this.#open.set(name, open.add(stream));
    const timer = setInterval(() => {
      this.#authenticate(stream, reply, caller);
      if (this.#context.contactWith(partition) === 'none') stream.interrupt(partitionLost(partition));
    }, this.#timing.authenticateMs);
    try {
      await send(stream);
    } catch (error) {
      if (!stream.hasBegun) throw stream.causeOf(error);
      if (!stream.signal.aborted) reply.log.warn({ err: error }, 'aborted a streamed response');
      reply.raw.destroy();
    } finally {
      clearInterval(timer);
      stream.release();
      open.delete(stream);
      if (open.size === 0) this.#open.delete(name);
    }
    return undefined;
  }

  /** A stream reads with the rights that its caller had at the start, which an edit of tokens or rules can restrict. */
  #authenticate(stream: ResponseStream, { request }: FastifyReply, before: HttpCaller): void {
    try {
      const { name, role, subject } = this.#context.authenticate(request);
      if ((role === 'scoped' || subject !== undefined) && (role !== before.role || name !== before.name))
        throw new Problem('FORBIDDEN', `the token now belongs to the ${role} caller '${name}'`, { hint: 'repeat the request' });
    } catch (error) {
      stream.interrupt(error);
    }
  }
}

export class ResponseStream {
  readonly #reply: FastifyReply;
  readonly #response: ServerResponse;
  readonly #timing: StreamTiming;
  readonly #reserve: () => Reservation;
  readonly #interruption = new AbortController();
  readonly #onClose = (): void => this.interrupt(new Problem('UNAVAILABLE', 'the caller disconnected'));
  #heartbeat: NodeJS.Timeout | undefined;
  #chunk = '';
  #hasBegun = false;

  constructor(reply: FastifyReply, timing: StreamTiming, reserve: () => Reservation) {
    this.#reserve = reserve;
    this.#reply = reply;
    this.#response = reply.raw;
    this.#timing = timing;
    // The socket is watched instead of the response, which gets no event while it is queued behind a pipelined one.
    const { socket } = reply.request.raw;
    if (socket.destroyed) this.#onClose();
    else socket.once('close', this.#onClose);
  }

  /** Aborted when the stream is interrupted. */
  get signal(): AbortSignal {
    return this.#interruption.signal;
  }

  get reconnectMs(): number {
    return this.#timing.reconnectMs;
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  interrupt(reason: unknown): void {
    this.#interruption.abort(reason);
  }

  /** An interruption surfaces as the SDK's ABORTED. This returns the reason behind it. */
  causeOf(error: unknown): unknown {
    return this.signal.aborted ? this.signal.reason : error;
  }

  /** Sends the status 200 and the headers, including those that the host's hooks have set. */
  begin(headers: Readonly<Record<string, string>>, { heartbeat }: { readonly heartbeat?: string } = {}): void {
    this.#hasBegun = true;
    this.#reply.headers({ 'cache-control': 'no-store', 'x-accel-buffering': 'no', ...headers }).hijack();
    for (const [name, value] of Object.entries(this.#reply.getHeaders())) if (value !== undefined) this.#response.setHeader(name, value);
    this.#response.strictContentLength = true;
    this.#response.writeHead(200).flushHeaders();
    if (heartbeat === undefined) return;
    this.#heartbeat = setInterval(() => this.sendOrDrop(heartbeat), this.#timing.heartbeatMs);
  }

  /** Sends an item at once, unless the reader is behind. */
  sendOrDrop(item: string): void {
    if (!this.#response.writableNeedDrain) this.#response.write(item);
  }

  /** Waits until the stream may start to read from the cluster. The returned function ends its reservation. */
  async reserveReadAhead(): Promise<() => void> {
    const { granted, release } = this.#reserve();
    await granted;
    const timer = setTimeout(release, PROBATION_MS);
    return () => {
      clearTimeout(timer);
      release();
    };
  }

  /** Buffers whole items, so that a heartbeat never splits one. Returns whether it is time to flush. */
  buffer(item: string): boolean {
    this.#chunk += item;
    return this.#chunk.length >= CHUNK_LENGTH;
  }

  /** A response is either text or bytes. Bytes are not buffered. */
  async write(item: string | Uint8Array): Promise<void> {
    if (typeof item !== 'string') this.#response.write(item);
    else if (!this.buffer(item)) return;
    await this.flush();
  }

  /** Resolves when the connection accepts more data. Rejects if the stream is interrupted. */
  async flush(): Promise<void> {
    if (await this.tryFlush(this.#timing.stallMs)) return;
    this.interrupt(new Problem('REQUEST_TIMEOUT', 'the caller stopped reading'));
    this.signal.throwIfAborted();
  }

  /** Like `flush`, but resolves with false if the connection accepts no more data in time. */
  async tryFlush(waitMs = this.#timing.pauseMs): Promise<boolean> {
    const { signal } = this;
    const response = this.#response;
    signal.throwIfAborted();
    if (this.#chunk !== '') response.write(this.#chunk);
    this.#chunk = '';
    if (!response.writableNeedDrain) return true;
    await new Promise<void>((resolve) => {
      const settle = (): void => {
        clearTimeout(timer);
        response.off('drain', settle);
        signal.removeEventListener('abort', settle);
        resolve();
      };
      const timer = setTimeout(settle, waitMs);
      response.once('drain', settle);
      signal.addEventListener('abort', settle);
    });
    signal.throwIfAborted();
    return !response.writableNeedDrain;
  }

  /** Ends the response as complete. A reader that is not accepting data is disconnected instead. */
  end(last = ''): void {
    this.release();
    if (this.#response.writableNeedDrain) this.#response.destroy();
    else this.#response.end(this.#chunk + last);
  }

  release(): void {
    clearInterval(this.#heartbeat);
    this.#reply.request.raw.socket.off('close', this.#onClose);
  }
}

function shuttingDown(): Problem {
  return new Problem('SHUTTING_DOWN', 'the gateway is shutting down');
}
