// Bounds the memory that unfinished requests can pin: their number on each connection and for each caller, the size of
// their bodies, and the time that a complete response may wait for its reader.
import { setMaxListeners } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { HttpCaller } from './api-context.ts';
import { MemoryBudget, type Reservation } from './memory-budget.ts';
import { Problem } from './problem.ts';

/** The maximum number of unfinished responses on one connection. */
export const PIPELINE_MAX = 32;
/** The total size of the large bodies that one caller can have in memory. */
export const BODIES_BYTES_MAX = 32 * 1024 * 1024;
/** The same for all callers together. */
const ALL_BODIES_BYTES_MAX = 4 * BODIES_BYTES_MAX;
/** Node.js reads this much together with the headers, so delaying a smaller body would save nothing. */
const SMALL_BODY_BYTES = 64 * 1024;
const SWEEP_MS = 1_000;
/**
 * How long calls continue after their connection has closed. A healthy cluster completes them in this time, which costs
 * less than cancelling them, and gives the audit log their offsets.
 */
const DISCONNECT_GRACE_MS = 1_000;

/** The slot of a request among those of its caller. */
export interface Admission {
  /** `performance.now()` when the headers were accepted. */
  readonly admittedAt: number;
  /** Aborted shortly after a disconnect. A signal is expensive, so the requests of a connection share one. */
  readonly abandoned: AbortSignal;
  /** Defined for a large body, which must not be read until it is granted. */
  readonly body: Reservation | undefined;
  /** Keeps the slot until the returned function is called, even if the caller disconnects. */
  hold(): () => void;
  /** Calls `listener` when the response is finished or its connection closes, or at once if that has happened. */
  onEnd(listener: () => void): void;
}

declare module 'fastify' {
  interface FastifyRequest {
    admission: Admission | null;
  }
}

export function admissionOf({ admission }: FastifyRequest): Admission {
  return defined(admission ?? undefined, 'the admission of a request to the API');
}

interface Unfinished {
  readonly response: ServerResponse;
  /** When a sweep first found the response complete, and first in the queue of its connection. */
  stalledAt: number | undefined;
  readonly listeners: (() => void)[];
}

interface Connection {
  /** In the order in which they are sent. */
  readonly responses: Unfinished[];
  readonly abandoned: AbortSignal;
}

export class InFlight {
  readonly #requestsMax: number;
  readonly #connections = new Map<Socket, Connection>();
  readonly #counts = new Map<string | undefined, number>();
  readonly #bodies = new MemoryBudget(BODIES_BYTES_MAX, { totalBytesMax: ALL_BODIES_BYTES_MAX });
  readonly #timer: NodeJS.Timeout;

  constructor({ requestsMax, stallMs }: { readonly requestsMax: number; readonly stallMs: number }) {
    this.#requestsMax = requestsMax;
    // One sweep is cheaper than a timer for each response.
    this.#timer = setInterval(() => this.#closeStalled(stallMs), Math.min(SWEEP_MS, stallMs)).unref();
  }

  get usage(): { readonly requests: number; readonly bodyBytes: number } {
    return { requests: [...this.#counts.values()].reduce((sum, count) => sum + count, 0), bodyBytes: this.#bodies.usedBytes };
  }

  /**
   * Returns false if the request must be dropped. Beyond the limit the connection is closed without a response, which
   * leaves the outcome of pending writes unknown to their senders.
   */
  track({ raw: response, request }: FastifyReply): boolean {
    const { socket } = request.raw;
    if (socket.destroyed) return false;
    const { responses } = this.#connections.get(socket) ?? this.#watch(socket);
    if (responses.length >= PIPELINE_MAX) {
      socket.destroy();
      return false;
    }
    const unfinished: Unfinished = { response, stalledAt: undefined, listeners: [] };
    responses.push(unfinished);
    response.on('finish', () => {
      const at = responses.indexOf(unfinished);
      if (at >= 0) notify(responses.splice(at, 1));
    });
    return true;
  }

  /**
   * Counts a request from its headers until its response is finished. Returns `undefined` if its connection has closed.
   * Throws RATE_LIMITED.
   */
  admit({ name }: HttpCaller, { raw: response, request }: FastifyReply): Admission | undefined {
    const connection = this.#connections.get(request.raw.socket);
    if (connection === undefined) return undefined;
    const { responses, abandoned } = connection;
    const unfinished = responses.find((one) => one.response === response);
    if (unfinished === undefined) return undefined;
    if ((this.#counts.get(name) ?? 0) >= this.#requestsMax)
      throw new Problem('RATE_LIMITED', `a caller can have at most ${this.#requestsMax} requests in flight`);
    const bytes = bodyBytesOf(request);
    const body = bytes === 0 ? undefined : this.#bodies.reserve(name, bytes);
    let holders = 0;
    const release = (): void => {
      if (--holders > 0) return;
      this.#count(name, -1);
      body?.release();
    };
    const hold = (): (() => void) => {
      if (holders++ === 0) this.#count(name, 1);
      return release;
    };
    const onEnd = (listener: () => void): void => {
      if (responses.includes(unfinished)) unfinished.listeners.push(listener);
      else listener();
    };
    onEnd(hold());
    return { admittedAt: performance.now(), abandoned, body, hold, onEnd };
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #count(name: string | undefined, change: number): void {
    const count = (this.#counts.get(name) ?? 0) + change;
    if (count === 0) this.#counts.delete(name);
    else this.#counts.set(name, count);
  }

  #watch(socket: Socket): Connection {
    const responses: Unfinished[] = [];
    const abandon = new AbortController();
    setMaxListeners(0, abandon.signal);
    const connection = { responses, abandoned: abandon.signal };
    this.#connections.set(socket, connection);
    // Each pipelined stream adds a listener.
    socket.setMaxListeners(socket.getMaxListeners() + PIPELINE_MAX);
    // A queued response emits no event when its connection closes.
    socket.once('close', () => {
      this.#connections.delete(socket);
      if (responses.length > 0) setTimeout(() => abandon.abort(), DISCONNECT_GRACE_MS).unref();
      notify(responses.splice(0));
    });
    return connection;
  }

  #closeStalled(stallMs: number): void {
    const now = performance.now();
    for (const [socket, { responses }] of this.#connections) {
      const [first] = responses;
      if (!first?.response.writableEnded) continue;
      first.stalledAt ??= now;
      if (now - first.stalledAt >= stallMs) socket.destroy();
    }
  }
}

function notify(ended: readonly Unfinished[]): void {
  for (const { listeners } of ended) for (const listener of listeners) listener();
}

/** The bytes to reserve. A chunked body can reach the limit, and one that declares more is refused unread. */
function bodyBytesOf(request: FastifyRequest): number {
  const { 'content-length': length = 0, 'transfer-encoding': encoding } = request.headers;
  if (encoding !== undefined) return request.routeOptions.bodyLimit;
  const bytes = Number(length);
  return bytes > SMALL_BODY_BYTES && bytes <= request.routeOptions.bodyLimit ? bytes : 0;
}
