// What one client uses of a node: connections, open calls, requests and bytes a second. A client is the name in its
// certificate, or its address where there is no TLS, however many processes that is.
import { ledgerService } from '@ledgerline/client/internal';
import { CLIENT_CALLS_MAX, CLIENT_CONNECTIONS_MAX, CLIENT_WAITING_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import { Allowance } from './allowance.ts';

/** What each client may use. Rates may be `Number.POSITIVE_INFINITY`. */
export interface ClientLimits {
  readonly connections: number;
  readonly streams: number;
  readonly requestsPerSecond: number;
  readonly bytesPerSecond: number;
}

export const DEFAULT_CLIENT_LIMITS: ClientLimits = {
  connections: CLIENT_CONNECTIONS_MAX,
  streams: CLIENT_CALLS_MAX,
  requestsPerSecond: Number.POSITIVE_INFINITY,
  bytesPerSecond: Number.POSITIVE_INFINITY,
};

/** A rate that a client has used up. */
export type SlowedBy = 'requestsPerSecond' | 'bytesPerSecond';

/** Milliseconds between two reports that the same client is served more slowly. */
const SLOWED_REPORT_MS = 60_000;

export interface ClientUseOptions {
  /** Milliseconds on a monotonic clock. */
  readonly now?: () => number;
  /** Told when the client begins to wait, once a minute. */
  readonly onSlowed?: (by: SlowedBy) => void;
}

/** What a client does in one of three ways, and when it may do more of that. */
export class Rates {
  readonly #now: () => number;
  readonly #onSlowed: (by: SlowedBy, now: number) => void;
  readonly #isPaced: boolean;
  readonly #requests: Allowance;
  readonly #bytes: Allowance;
  #restsUntil = 0;
  #requestBytes = 0;

  constructor({ requestsPerSecond, bytesPerSecond }: ClientLimits, now: () => number, onSlowed: (by: SlowedBy, now: number) => void) {
    this.#now = now;
    this.#onSlowed = onSlowed;
    this.#isPaced = Number.isFinite(requestsPerSecond) || Number.isFinite(bytesPerSecond);
    this.#requests = new Allowance(requestsPerSecond);
    this.#bytes = new Allowance(bytesPerSecond);
  }

  /** A call or a transaction. */
  countRequest(): void {
    if (this.#isPaced) this.#requests.take(1, this.#now());
  }

  /** Of this client, or to it. */
  countBytes(bytes: number): void {
    if (this.#isPaced) this.#bytes.take(bytes, this.#now());
  }

  /** Accounts for the memory of a received request until `releaseRequest`. Returns false if it exceeds the limit. */
  maybeHoldRequest(bytes: number): boolean {
    if (this.#requestBytes + bytes > CLIENT_WAITING_BYTES_MAX) return false;
    this.#requestBytes += bytes;
    return true;
  }

  releaseRequest(bytes: number): void {
    this.#requestBytes -= bytes;
  }

  /** It may do nothing more for so many milliseconds. */
  rest(ms: number): void {
    this.#restsUntil = this.#now() + ms;
  }

  /** Milliseconds that are left of `rest`. */
  restMs(): number {
    if (this.#restsUntil === 0) return 0;
    const leftMs = Math.max(0, this.#restsUntil - this.#now());
    if (leftMs === 0) this.#restsUntil = 0;
    return leftMs;
  }

  /** Milliseconds until it may do more; 0: now. */
  waitMs(): number {
    if (!this.#isPaced) return this.restMs();
    const now = this.#now();
    const requestsMs = this.#requests.waitMs(now);
    const bytesMs = this.#bytes.waitMs(now);
    const slowedMs = Math.max(requestsMs, bytesMs);
    if (slowedMs > 0) this.#onSlowed(requestsMs > bytesMs ? 'requestsPerSecond' : 'bytesPerSecond', now);
    return Math.max(slowedMs, this.restMs());
  }
}

/**
 * Each way has the whole of the rates for itself. Otherwise a service whose readers catch up could not pay until they
 * have: some of them have always taken more than is paid for.
 */
export class ClientUse {
  readonly name: string;
  connections = 0;
  /** Open calls. */
  streams = 0;
  /** Transactions. */
  readonly submits: Rates;
  /** Streams that answer one request. */
  readonly reads: Rates;
  /** Single calls. */
  readonly calls: Rates;

  constructor(name: string, limits: ClientLimits = DEFAULT_CLIENT_LIMITS, options: ClientUseOptions = {}) {
    const { now = () => performance.now(), onSlowed = () => undefined } = options;
    let slowedAt = Number.NEGATIVE_INFINITY;
    const slowed = (by: SlowedBy, at: number): void => {
      if (at - slowedAt < SLOWED_REPORT_MS) return;
      slowedAt = at;
      onSlowed(by);
    };
    this.name = name;
    this.submits = new Rates(limits, now, slowed);
    this.reads = new Rates(limits, now, slowed);
    this.calls = new Rates(limits, now, slowed);
  }

  /** Where a call with this path counts. */
  ratesOf(path: string): Rates {
    if (path === ledgerService.submit.path) return this.submits;
    return READINGS.has(path) ? this.reads : this.calls;
  }
}

const READINGS: ReadonlySet<string> = new Set([ledgerService.tail.path, ledgerService.fetchSnapshot.path, ledgerService.readEntries.path]);
