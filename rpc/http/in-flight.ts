// Bounds the memory that unfinished requests can pin: their number on each connection and for each caller, and the time
// that a complete response may wait for its reader.
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyReply } from 'fastify';
import type { HttpCaller } from './api-context.ts';
import { Problem } from './problem.ts';

/** The maximum number of unfinished responses on one connection. */
export const PIPELINE_MAX = 32;
const SWEEP_MS = 1_000;

interface Unfinished {
  /** When a sweep first found the response complete, and first in the queue of its connection. */
  stalledAt: number | undefined;
  onFinish: (() => void) | undefined;
}

export class InFlight {
  readonly #requestsMax: number;
  /** The responses of each connection are in the order in which they are sent. */
  readonly #connections = new Map<Socket, Map<ServerResponse, Unfinished>>();
  readonly #counts = new Map<string | undefined, number>();
  readonly #timer: NodeJS.Timeout;

  constructor({ requestsMax, stallMs }: { readonly requestsMax: number; readonly stallMs: number }) {
    this.#requestsMax = requestsMax;
    // One sweep is cheaper than a timer for each response.
    this.#timer = setInterval(() => this.#closeStalled(stallMs), Math.min(SWEEP_MS, stallMs)).unref();
  }

  /**
   * Returns false if the request must be dropped. Beyond the limit the connection is closed without a response, which
   * leaves the outcome of pending writes unknown to their senders.
   */
  track({ raw: response, request }: FastifyReply): boolean {
    const { socket } = request.raw;
    if (socket.destroyed) return false;
    const responses = this.#connections.get(socket) ?? this.#watch(socket);
    if (responses.size >= PIPELINE_MAX) {
      socket.destroy();
      return false;
    }
    responses.set(response, { stalledAt: undefined, onFinish: undefined });
    response.on('finish', () => {
      responses.get(response)?.onFinish?.();
      responses.delete(response);
    });
    return true;
  }

  /**
   * Counts a request until its response is finished and the returned function has been called, so that disconnecting
   * does not free the slot of a call that is still running. Throws RATE_LIMITED.
   */
  admit({ name }: HttpCaller, { raw: response, request }: FastifyReply): () => void {
    const count = this.#counts.get(name) ?? 0;
    if (count >= this.#requestsMax) throw new Problem('RATE_LIMITED', `a caller can have at most ${this.#requestsMax} requests in flight`);
    this.#counts.set(name, count + 1);
    const unfinished = this.#connections.get(request.raw.socket)?.get(response);
    let awaited = unfinished === undefined ? 1 : 2;
    const release = (): void => {
      if (--awaited > 0) return;
      const left = (this.#counts.get(name) ?? 1) - 1;
      if (left === 0) this.#counts.delete(name);
      else this.#counts.set(name, left);
    };
    if (unfinished !== undefined) unfinished.onFinish = release;
    return release;
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #watch(socket: Socket): Map<ServerResponse, Unfinished> {
    const responses = new Map<ServerResponse, Unfinished>();
    this.#connections.set(socket, responses);
    // Each pipelined stream adds a listener.
    socket.setMaxListeners(socket.getMaxListeners() + PIPELINE_MAX);
    // A queued response emits no event when its connection closes.
    socket.once('close', () => {
      this.#connections.delete(socket);
      for (const { onFinish } of responses.values()) onFinish?.();
      responses.clear();
    });
    return responses;
  }

  #closeStalled(stallMs: number): void {
    const now = performance.now();
    for (const [socket, [first]] of this.#connections) {
      if (first === undefined) continue;
      const [response, unfinished] = first;
      if (!response.writableEnded) continue;
      unfinished.stalledAt ??= now;
      if (now - unfinished.stalledAt >= stallMs) socket.destroy();
    }
  }
}
