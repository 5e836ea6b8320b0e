// Reports the state of a feed in its log, its metrics and its readiness probe.
import type { Consumer, FollowState, PartitionLag } from '@ledgerline/client';
import { isResponseTimeout, STORE_HINT, StoreTimeoutError, sleep, TransportError } from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import type { ScrapeTarget } from '../server/metrics/metrics-server.ts';
import { describeError } from '../shared/exit.ts';
import { RepeatSuppressor } from '../shared/repeat-suppressor.ts';
import { FeedMetrics } from './feed-metrics.ts';

/** The deadline for measuring the lag. It is below the default scrape timeout of Prometheus. */
const STATUS_MS = 3_000;
const PROBE_INTERVAL_MS = 2_000;
/** Longer than an election. */
const PROBE_DEADLINE_MS = 5_000;

const STATE_MESSAGES = {
  waiting: 'another instance holds the lease',
  'catching-up': 'catching up with the log',
  live: 'caught up with the log',
} as const;

/** A call that fails if the cluster is unavailable. */
export type ClusterProbe = (options: { readonly deadlineMs: number; readonly signal: AbortSignal }) => Promise<unknown>;

export class FeedMonitor implements ScrapeTarget {
  feed: Pick<Consumer, 'status'> | undefined;
  readonly #metrics: FeedMetrics;
  readonly #log: Logger;
  /** The last state that the feed itself has reported. */
  #reported: FollowState | undefined;
  /** Set while the probe of the cluster fails. */
  #outage: FollowState | undefined;
  #repeats: { readonly event: string; readonly suppressor: RepeatSuppressor } | undefined;
  /** Concurrent scrapes share one measurement, because the port is unauthenticated. */
  #measuring: Promise<readonly PartitionLag[]> | undefined;

  constructor(name: string, log: Logger) {
    this.#metrics = new FeedMetrics(name);
    this.#log = log;
  }

  get registry(): FeedMetrics['registry'] {
    return this.#metrics.registry;
  }

  get state(): FollowState | undefined {
    return this.#outage ?? this.#reported;
  }

  noteState(state: FollowState): void {
    this.#reported = state;
    if (this.#outage === undefined || state.kind === 'retrying') this.#publish(state);
  }

  /** Logs a process warning. */
  noteWarning({ message, code }: NodeJS.ErrnoException): void {
    this.#log.warn({ event: 'feed-warning', code }, message);
  }

  /** Probes until the signal is aborted. A standby makes no other calls, so it would not notice that it is cut off. */
  async watchCluster(probe: ClusterProbe, signal: AbortSignal): Promise<void> {
    for (await sleep(PROBE_INTERVAL_MS, signal); !signal.aborted; await sleep(PROBE_INTERVAL_MS, signal)) {
      const previous = this.#outage;
      this.#outage = await probe({ deadlineMs: PROBE_DEADLINE_MS, signal }).then(
        () => undefined,
        (cause: unknown) => ({ kind: 'retrying', cause }) as const,
      );
      if (this.#outage !== previous && this.state !== undefined && !signal.aborted) this.#publish(this.state);
    }
    this.#outage = undefined;
  }

  #publish(state: FollowState): void {
    this.#metrics.noteState(state);
    // The command prints the error of a stopped feed as it exits.
    if (state.kind === 'stopped') return;
    const event = state.kind === 'retrying' ? 'feed-retrying' : 'feed-state';
    // A change between failing and working is never suppressed, so that the last line of the log is true.
    if (this.#repeats?.event !== event)
      this.#repeats = { event, suppressor: new RepeatSuppressor({ [event]: ['reason', 'state'] }, () => performance.now()) };
    const fields = this.#repeats.suppressor.take(event, state.kind === 'retrying' ? failureFields(state.cause) : { state: state.kind });
    if (fields === undefined) return;
    if (state.kind === 'retrying') this.#log.warn({ event, ...fields }, 'retrying after a failure');
    else this.#log.info({ event, ...fields }, STATE_MESSAGES[state.kind]);
  }

  /** Empty while the cluster or the database is unavailable. */
  lags(): Promise<readonly PartitionLag[]> {
    this.#measuring ??= (async () => (await this.feed?.status({ deadlineMs: STATUS_MS }))?.partitions ?? [])()
      .catch(() => [])
      .finally(() => {
        this.#measuring = undefined;
      });
    return this.#measuring;
  }

  async text(): Promise<string> {
    return this.#metrics.text(await this.lags());
  }

  /** An instance that waits for the lease is ready to take over. */
  whyNotReady(): string | undefined {
    const kind = this.state?.kind ?? 'starting';
    return kind in STATE_MESSAGES ? undefined : kind;
  }
}

/** An error can add to its log line through the property `logFields`. */
function failureFields(cause: unknown): Record<string, unknown> {
  const { message, hint } = describeError(cause);
  // gRPC describes a dropped connection in terms of HTTP/2 frames.
  const isDropped = cause instanceof TransportError && /RST_STREAM|Connection dropped|Call cancelled|ECONNRESET/.test(message);
  const reason = isDropped ? `lost the connection to the node at ${cause.address}; reconnecting` : message;
  const isStoreHung = isResponseTimeout(cause) || cause instanceof StoreTimeoutError;
  return {
    reason,
    hint: hint || (isStoreHung ? STORE_HINT : undefined),
    ...(cause instanceof Error ? Reflect.get(cause, 'logFields') : {}),
  };
}
