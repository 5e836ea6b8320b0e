// Tracks one client's usage of a node: connections, open calls, and requests and bytes per second. A client is
// identified by the name in its certificate, or by its address without TLS, and may consist of many processes.
import { ledgerService } from '#protocol';
import { CLIENT_CALLS_MAX, CLIENT_CONNECTIONS_MAX, CLIENT_WAITING_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';

const BURST_MS = 250;

/** The limits for each client. Rates may be `Number.POSITIVE_INFINITY`. */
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

/** The rate limit that a client has exceeded. */
export type ThrottledBy = 'requestsPerSecond' | 'bytesPerSecond';

/** Minimum interval between reports that the same client is throttled. */
const THROTTLE_REPORT_MS = 60_000;

export interface ClientUsageOptions {
  /** Milliseconds on a monotonic clock. */
  readonly now?: () => number;
  /** Called when the client is throttled, at most once a minute. */
  readonly onThrottled?: (by: ThrottledBy) => void;
}

/** The rate limiters and request memory of one client, for one of the three classes of traffic. */
export class Rates {
  readonly #now: () => number;
  readonly #onThrottled: (by: ThrottledBy, now: number) => void;
  readonly #isLimited: boolean;
  readonly #requests: RateLimiter;
  readonly #bytes: RateLimiter;
  #suspendedUntil = 0;
  #requestBytes = 0;

  constructor({ requestsPerSecond, bytesPerSecond }: ClientLimits, now: () => number, onThrottled: (by: ThrottledBy, now: number) => void) {
    this.#now = now;
    this.#onThrottled = onThrottled;
    this.#isLimited = Number.isFinite(requestsPerSecond) || Number.isFinite(bytesPerSecond);
    this.#requests = new RateLimiter(requestsPerSecond);
    this.#bytes = new RateLimiter(bytesPerSecond);
  }

  /** Counts one call or transaction. */
  countRequest(): void {
    if (this.#isLimited) this.#requests.take(1, this.#now());
  }

  /** Counts bytes received from or sent to the client. */
  countBytes(bytes: number): void {
    if (this.#isLimited) this.#bytes.take(bytes, this.#now());
  }

  /** Reserves memory for a received request until `releaseRequest`. Returns false if that would exceed the limit. */
  maybeHoldRequest(bytes: number): boolean {
    if (this.#requestBytes + bytes > CLIENT_WAITING_BYTES_MAX) return false;
    this.#requestBytes += bytes;
    return true;
  }

  releaseRequest(bytes: number): void {
    this.#requestBytes -= bytes;
  }

  /** Suspends this class of traffic for `ms`. */
  suspend(ms: number): void {
    this.#suspendedUntil = this.#now() + ms;
  }

  /** The remaining milliseconds of the suspension. */
  suspendedMs(): number {
    if (this.#suspendedUntil === 0) return 0;
    const leftMs = Math.max(0, this.#suspendedUntil - this.#now());
    if (leftMs === 0) this.#suspendedUntil = 0;
    return leftMs;
  }

  /** Milliseconds until the client may continue, or 0. */
  waitMs(): number {
    if (!this.#isLimited) return this.suspendedMs();
    const now = this.#now();
    const requestsMs = this.#requests.waitMs(now);
    const bytesMs = this.#bytes.waitMs(now);
    const throttledMs = Math.max(requestsMs, bytesMs);
    if (throttledMs > 0) this.#onThrottled(requestsMs > bytesMs ? 'requestsPerSecond' : 'bytesPerSecond', now);
    return Math.max(throttledMs, this.suspendedMs());
  }
}

/**
 * Submits, read streams and unary calls are rate-limited separately. Otherwise readers that are catching up would keep
 * a shared limiter permanently in debt, and block the same client's submits.
 */
export class ClientUsage {
  readonly name: string;
  connections = 0;
  /** Open calls. */
  streams = 0;
  /** Transactions. */
  readonly submits: Rates;
  /** Server-streaming calls. */
  readonly reads: Rates;
  /** Unary calls, except SubmitOne. */
  readonly calls: Rates;

  constructor(name: string, limits: ClientLimits = DEFAULT_CLIENT_LIMITS, options: ClientUsageOptions = {}) {
    const { now = () => performance.now(), onThrottled = () => undefined } = options;
    let reportedAt = Number.NEGATIVE_INFINITY;
    const report = (by: ThrottledBy, at: number): void => {
      if (at - reportedAt < THROTTLE_REPORT_MS) return;
      reportedAt = at;
      onThrottled(by);
    };
    this.name = name;
    this.submits = new Rates(limits, now, report);
    this.reads = new Rates(limits, now, report);
    this.calls = new Rates(limits, now, report);
  }

  /** The class of traffic to which a call with this path belongs. */
  ratesOf(path: string): Rates {
    if (isSubmit(path)) return this.submits;
    return READ_STREAMS.has(path) ? this.reads : this.calls;
  }
}

/** Whether the call with this path submits transactions. */
function isSubmit(path: string): boolean {
  return path === ledgerService.submit.path || path === ledgerService.submitOne.path;
}

const READ_STREAMS: ReadonlySet<string> = new Set([
  ledgerService.tail.path,
  ledgerService.fetchSnapshot.path,
  ledgerService.readEntries.path,
  ledgerService.scanAccounts.path,
]);

/**
 * A rate limiter. A client that exceeds the rate goes into debt, and waits until the debt is repaid. Unused capacity
 * accumulates only briefly, because a burst of a whole second's quota would delay all other clients.
 */
export class RateLimiter {
  /** `Number.POSITIVE_INFINITY` if there is no limit. */
  readonly #perSecond: number;
  /** The time, in milliseconds, at which all usage so far is repaid. */
  #paidAt = Number.NEGATIVE_INFINITY;

  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  /** Records usage, even if it exceeds the limit. `now` is in milliseconds on a monotonic clock. */
  take(count: number, now: number): void {
    this.#paidAt = Math.max(this.#paidAt, now - BURST_MS) + (count * 1_000) / this.#perSecond;
  }

  /** Milliseconds until further usage is allowed, or 0. */
  waitMs(now: number): number {
    return Math.max(0, this.#paidAt - now);
  }
}
