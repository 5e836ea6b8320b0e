// Runs a mirror, a webhook or a publisher, until it ends or its signal is aborted. It owns the log, the
// `--listen` port and the progress bar, and decides when the feed connects again.

import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import type { Consumer, FollowState } from '@ledgerline/client';
import type { Logger } from 'pino';
import { listenForScrapes, type MetricsServer, type ScrapeTarget } from '../server/metrics/metrics-server.ts';
import { CommandError, describeError, EXIT } from '../shared/exit.ts';
import { openProcessLog } from '../shared/process-log.ts';
import type { Progress, StartProgress } from '../shared/progress.ts';
import { redacted } from '../shared/redact.ts';
import { type ClusterProbe, FeedMonitor } from './feed-monitor.ts';
import { outageOf } from './outage.ts';

const PROGRESS_MS = 500;
const RECONNECT_MS = 1_000;

export interface Feed extends Pick<Consumer, 'ended' | 'status' | 'close'> {
  /** Fails if the destination is unavailable, which an idle feed or a standby would not notice otherwise. */
  readonly probe?: () => Promise<unknown>;
}

type ListenAddress = { readonly host: string; readonly port: number };

export interface RunOptions {
  /** The label of its metrics and log lines, such as `mirror/ledger`. */
  readonly name: string;
  /** Where to serve metrics and probes. They report an outage at startup, so the feed waits instead of exiting. */
  readonly listen: ListenAddress | undefined;
  /** Stops the feed. */
  readonly signal: AbortSignal;
  /** The feed ends by itself. Like other commands, it fails after an outage at startup, and SIGHUP interrupts it. */
  readonly once?: boolean;
}

/** A feed whose connections are open. */
export interface FeedOptions {
  readonly probe: ClusterProbe;
  /** Without a progress display, the lag is measured only for scrapes. */
  readonly startProgress: StartProgress | undefined;
  readonly start: (onState: (state: FollowState) => void, log: Logger) => Feed | Promise<Feed>;
}

/** Opens the connections, awaits `follow`, and closes them. It may be called again after it has failed. */
type Connect = (follow: (feed: FeedOptions) => Promise<void>) => Promise<void>;

/** Resolves after a clean stop. Rejects with the error that has stopped the feed. */
export function runFeed(options: RunOptions, connect: Connect): Promise<void> {
  return new FeedRunner(options).run(connect);
}

class FeedRunner {
  readonly #options: RunOptions;
  readonly #bar = new CatchUpBar();
  readonly #log: Logger;
  readonly #monitor: FeedMonitor;
  #hasStarted = false;

  constructor(options: RunOptions) {
    this.#options = options;
    this.#log = openProcessLog(process.stderr.fd, { onLine: () => this.#bar.clear() }).child({ feed: options.name });
    this.#monitor = new FeedMonitor(options.name, this.#log);
  }

  async run(connect: Connect): Promise<void> {
    const { listen, once, signal } = this.#options;
    // Node.js would print a warning, such as the SDK's about a database outage, as plain text among the JSON lines.
    process.removeAllListeners('warning').on('warning', (warning) => this.#monitor.noteWarning(warning));
    // Without a terminal, SIGHUP comes from log rotation or a reload.
    if (!once && ![0, 1, 2].some(isatty)) process.removeAllListeners('SIGHUP').on('SIGHUP', () => {});
    const server = listen === undefined ? undefined : await openPort(listen, this.#monitor);
    process.on('uncaughtException', exitAfterCrash);
    try {
      if (server !== undefined) this.#log.info({ event: 'feed-listening', port: server.port }, 'serving metrics and probes');
      do {
        try {
          return await connect((feed) => this.#follow(feed));
        } catch (error) {
          this.#handleFailure(error);
        }
      } while (await sleep(RECONNECT_MS, true, { signal }).catch(() => false));
    } finally {
      process.off('uncaughtException', exitAfterCrash);
      await server?.close();
    }
  }

  /** Throws unless the feed should connect again, or was interrupted. */
  #handleFailure(error: unknown): void {
    const { listen, once, signal } = this.#options;
    const outage = outageOf(error);
    if (signal.aborted && (outage !== undefined || error === signal.reason)) return;
    // A client is bound to one cluster id. A new one finds out whether a restored cluster has the same history.
    const isReplaced = this.#hasStarted && describeError(error).code === 'WRONG_CLUSTER';
    const waits = outage !== undefined && (this.#hasStarted || (listen !== undefined && !once));
    if (!isReplaced && !waits) throw outage ?? asCrash(error) ?? error;
    this.#monitor.noteState({ kind: 'retrying', cause: outage ?? error });
  }

  async #follow({ start, probe, startProgress }: FeedOptions): Promise<void> {
    const { signal } = this.#options;
    const monitor = this.#monitor;
    const feed = await start((state) => monitor.noteState(state), this.#log);
    this.#hasStarted = true;
    monitor.feed = feed;
    const close = (): void => {
      // `ended` reports a failure to close.
      feed.close().catch(() => {});
      this.#log.info({ event: 'feed-stopping' }, 'stopping after a signal');
    };
    const ended = new AbortController();
    if (signal.aborted) close();
    else signal.addEventListener('abort', close, { signal: ended.signal });
    const probeAll: ClusterProbe = (options) => probe(options).then(feed.probe);
    const watchers = [monitor.watchCluster(probeAll, ended.signal), startProgress && this.#bar.run(startProgress, monitor, ended.signal)];
    await feed.ended.finally(() => {
      monitor.feed = undefined;
      ended.abort();
      return Promise.all(watchers);
    });
  }
}

/** Node.js would exit with 1, after which a supervisor waits for an operator. */
function exitAfterCrash(error: unknown): never {
  try {
    writeSync(process.stderr.fd, `${redacted(String(error instanceof Error ? error.stack : error))}\n`);
  } finally {
    process.exit(EXIT.crashed);
  }
}

/** Every error that needs an operator has a code of its own. */
function asCrash(cause: unknown): CommandError | undefined {
  const { code, message } = describeError(cause);
  if (code !== 'FAILED' && !(cause instanceof TypeError || cause instanceof RangeError) && code !== 'ERR_ASSERTION') return undefined;
  return new CommandError(message, { exit: EXIT.crashed, code, hint: 'start it again, and report this error', cause });
}

/** A failure counts as an outage: the previous instance may still have the port, or the interface may not be up yet. */
async function openPort({ host, port }: ListenAddress, target: ScrapeTarget): Promise<MetricsServer> {
  return listenForScrapes(`${host}:${port}`, target).catch((cause: Error) => {
    throw new CommandError(cause.message, { exit: EXIT.unreachable, code: 'LISTEN', hint: 'choose another address with --listen', cause });
  });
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
