// Runs a feed, which is a mirror or a webhook, until it ends or its signal is aborted. It reports the state in the
// log, on the `--listen` port and in a progress bar.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Consumer, FollowState, PartitionLag } from '@ledgerline/client';
import type { Logger } from 'pino';
import { listenForScrapes, type MetricsServer, type ScrapeTarget } from '../server/metrics/metrics-server.ts';
import { CommandError, describeError } from '../shared/exit.ts';
import { openProcessLog } from '../shared/process-log.ts';
import type { Progress, StartProgress } from '../shared/progress.ts';
import { RepeatSuppressor } from '../shared/repeat-suppressor.ts';
import { FeedMetrics } from './feed-metrics.ts';

/** The deadline for measuring the lag. It is below the default scrape timeout of Prometheus. */
const STATUS_MS = 3_000;
const PROGRESS_MS = 500;

const STATE_MESSAGES = {
  waiting: 'another instance holds the lease',
  'catching-up': 'catching up with the log',
  live: 'caught up with the log',
} as const;

export type Feed = Pick<Consumer, 'ended' | 'status' | 'close'>;

type ListenAddress = { readonly host: string; readonly port: number };

export interface FeedOptions {
  /** The label of its metrics and log lines, such as `mirror/ledger`. */
  readonly name: string;
  /** Where to serve metrics and probes. */
  readonly listen: ListenAddress | undefined;
  /** Stops the feed. */
  readonly signal: AbortSignal;
  /** Without a progress display, the lag is measured only for scrapes. */
  readonly startProgress: StartProgress | undefined;
  /** Called once the port is open. Nothing may be written earlier. */
  readonly start: (onState: (state: FollowState) => void, log: Logger) => Feed | Promise<Feed>;
}

/** Resolves after a clean stop. Rejects with the error that has stopped the feed. */
export async function runFeed({ name, listen, signal, startProgress, start }: FeedOptions): Promise<void> {
  const bar = new CatchUpBar();
  const log = openProcessLog(process.stderr.fd, { onLine: () => bar.clear() }).child({ feed: name });
  // Node.js would print a warning, such as the SDK's about a database outage, as plain text among the JSON lines.
  process.removeAllListeners('warning').on('warning', ({ message, code }: NodeJS.ErrnoException) => log.warn({ code }, message));
  const monitor = new FeedMonitor(name, log);
  const server = listen === undefined ? undefined : await openPort(listen, monitor);
  const ended = new AbortController();
  try {
    if (server !== undefined) log.info({ event: 'feed-listening', port: server.port }, 'serving metrics and probes');
    const feed = await start((state) => monitor.noteState(state), log);
    monitor.feed = feed;
    const close = (): void => {
      // `ended` reports a failure to close.
      feed.close().catch(() => {});
      log.info({ event: 'feed-stopping' }, 'stopping after a signal');
    };
    if (signal.aborted) close();
    else signal.addEventListener('abort', close, { signal: ended.signal });
    const progress = startProgress && bar.run(startProgress, monitor, ended.signal);
    await feed.ended.finally(() => {
      ended.abort();
      return progress;
    });
  } finally {
    await server?.close();
  }
}

async function openPort({ host, port }: ListenAddress, target: ScrapeTarget): Promise<MetricsServer> {
  return listenForScrapes(`${host}:${port}`, target).catch((cause: Error) => {
    throw new CommandError(cause.message, { code: 'LISTEN', hint: 'choose another address with --listen', cause });
  });
}

class FeedMonitor implements ScrapeTarget {
  feed: Feed | undefined;
  state: FollowState | undefined;
  readonly #metrics: FeedMetrics;
  readonly #log: Logger;
  readonly #repeats = new RepeatSuppressor({ 'feed-retrying': ['reason'], 'feed-state': ['state'] }, () => performance.now());
  /** Concurrent scrapes share one measurement, because the port is unauthenticated. */
  #measuring: Promise<readonly PartitionLag[]> | undefined;

  constructor(name: string, log: Logger) {
    this.#metrics = new FeedMetrics(name);
    this.#log = log;
  }

  get registry(): FeedMetrics['registry'] {
    return this.#metrics.registry;
  }

  noteState(state: FollowState): void {
    this.state = state;
    this.#metrics.noteState(state);
    // The command prints the error of a stopped feed as it exits.
    if (state.kind === 'stopped') return;
    const event = state.kind === 'retrying' ? 'feed-retrying' : 'feed-state';
    const fields = this.#repeats.take(
      event,
      state.kind === 'retrying' ? { reason: describeError(state.cause).message } : { state: state.kind },
    );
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

/** Shows a bar whenever the feed is catching up. */
class CatchUpBar {
  #bar: Progress | undefined;

  async run(startProgress: StartProgress, monitor: FeedMonitor, signal: AbortSignal): Promise<void> {
    while (await sleep(PROGRESS_MS, true, { signal }).catch(() => false)) {
      const lags = monitor.state?.kind === 'catching-up' ? await monitor.lags() : [];
      const sum = (field: 'checkpoint' | 'committed'): number => lags.reduce((total, lag) => total + lag[field], 0);
      if (lags.length > 0) {
        this.#bar ??= await startProgress({ label: 'catching up', total: sum('committed'), unit: 'transactions' });
        this.#bar.update(sum('checkpoint'));
      } else this.clear();
    }
    this.clear();
  }

  /** A line that is printed while the bar is shown would be cut off. The bar returns with its next update. */
  clear(): void {
    this.#bar?.stop();
    this.#bar = undefined;
  }
}
