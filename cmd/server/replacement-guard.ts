// Keeps a node from serving a cluster that a restore has replaced (docs/reference/restore.md). Only a mark that was
// read stops the node, never a failure to read.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { within } from '../../consensus/waits/within.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../../log/disk/small-file.ts';
import { unless } from '../../log/format/errors.ts';
import { Serial } from '../../log/keys/serial.ts';
import { STATE_DIRECTORY } from '../../log/level/directories.ts';
import { CommandError } from '../shared/exit.ts';
import type { Log } from './log-lines.ts';

/** The pause between two reads of a source. Restores also wait for nodes of 0.6.0, so it must not change. */
export const MARK_POLL_MS = 10_000;
/** The time from reading a mark to the exit. It covers the archiver's backlog of 2 s and a retry. */
export const LAST_UPLOAD_MS = 5_000;
/** `startMs` bounds the wait for the first result of each source. */
const TIMING = { startMs: 5_000, pollMs: MARK_POLL_MS, stopMs: LAST_UPLOAD_MS };
const WAITING_CHECK_MS = 100;
/** The pause after a failure at startup, when DNS or a mount may be about to become available. */
const START_RETRY_MS = 250;
/** In the state directory, where earlier releases ignore it. */
const FILE_NAME = 'replaced';
const FENCING_PAGE = 'docs/reference/restore.md';
export const ABANDON_PAGE = 'docs/operating/restore.md#abandon-a-restore';

/** A place where a restore marks the cluster that it replaces. */
export interface MarkSource {
  readonly name: string;
  /** Without `successor`, the cluster is not replaced. `undefined` proves nothing: the source may have been lost. */
  read(): Promise<{ readonly successor: string | undefined } | undefined>;
}

interface Options {
  readonly sources: readonly MarkSource[];
  readonly data: string;
  readonly log: Log;
  /** Called if a mark appears after `admit` has returned. It refuses clients, and uploads what was acknowledged. */
  readonly drain: () => Promise<void>;
  /** Called after `drain`, or when its time is over. */
  readonly stop: (error: CommandError) => void;
  /** The node has just bootstrapped or joined its cluster, so it need not wait for the sources. */
  readonly isNew?: boolean;
  readonly timing?: typeof TIMING;
}

export class ReplacementGuard {
  readonly #options: Required<Options>;
  /** The names of the sources that have shown a mark, and have not withdrawn it. */
  #marked = new Set<string>();
  /** For each source that has not been read yet, the reason. */
  readonly #unread = new Map<string, string>();
  readonly #saves = new Serial();
  readonly #closing = new AbortController();
  #isStarting = true;
  #isAdmitted = false;

  constructor(options: Options) {
    this.#options = { isNew: false, timing: TIMING, ...options };
  }

  /** Empty unless the cluster is replaced. */
  get waitingFor(): string {
    return this.#marked.size === 0 ? '' : `an operator, because ${this.#problem}: see ${FENCING_PAGE}`;
  }

  /** Resolves when the node may serve, or `signal` aborts. */
  async admit(signal: AbortSignal): Promise<void> {
    const { sources, data, log, isNew, timing } = this.#options;
    this.#marked = new Set(await rememberedMarks(data));
    for (const source of this.#marked) log('cluster-replaced', { source, next: `see ${FENCING_PAGE}` });
    const firstReads = Promise.all(sources.map((source) => new Promise<void>((done) => void this.#poll(source, done))));
    if (!isNew) await within(() => firstReads, { timeoutMs: timing.startMs, signal: AbortSignal.any([signal, this.#closing.signal]) });
    this.#isStarting = false;
    while (this.#marked.size > 0 && !signal.aborted) await sleep(WAITING_CHECK_MS);
    this.#isAdmitted = !signal.aborted;
    if (!isNew) for (const [source, error] of this.#unread) log('replacement-unchecked', { source, error });
  }

  close(): void {
    this.#closing.abort();
  }

  get #problem(): string {
    return `a restore has replaced this cluster, according to ${[...this.#marked].join(' and ')}`;
  }

  /** Never rejects. A source that hangs delays no other. */
  async #poll(source: MarkSource, onRead: () => void): Promise<void> {
    this.#unread.set(source.name, 'no response');
    while (!this.#closing.signal.aborted) {
      try {
        const result = await source.read();
        this.#unread.delete(source.name);
        if (result !== undefined && !this.#closing.signal.aborted) await this.#handleResult(source.name, result.successor);
        onRead();
      } catch (error) {
        this.#unread.set(source.name, messageOf(error));
      }
      const { pollMs } = this.#options.timing;
      await this.#pause(this.#isStarting && this.#unread.has(source.name) ? Math.min(START_RETRY_MS, pollMs) : pollMs);
    }
  }

  async #handleResult(source: string, successor: string | undefined): Promise<void> {
    const { log } = this.#options;
    if (successor === undefined) {
      if (this.#marked.delete(source)) await this.#save();
      return;
    }
    if (this.#marked.has(source)) return;
    this.#marked.add(source);
    log('cluster-replaced', { source, successor, next: `see ${FENCING_PAGE}` });
    const saved = this.#save().catch(() => undefined);
    if (this.#isAdmitted) await this.#drainAndStop(saved);
    else await within(() => saved, { timeoutMs: this.#options.timing.stopMs });
  }

  /** The node stops in time even if its disk or the archive hangs. */
  async #drainAndStop(saved: Promise<void>): Promise<void> {
    const { drain, stop, timing } = this.#options;
    // A mark in a second source must not stop the node again.
    this.#isAdmitted = false;
    let isDrained = false;
    const drained = drain().then(() => {
      isDrained = true;
    });
    await within(() => Promise.allSettled([saved, drained]), { timeoutMs: timing.stopMs });
    const loss = isDrained ? '' : 'keep the data directory, because the archive may lack its last transactions; ';
    stop(new CommandError(this.#problem, { code: 'REPLACED', hint: `${loss}see ${FENCING_PAGE}` }));
  }

  #save(): Promise<void> {
    const { data } = this.#options;
    return this.#saves.run(async () => {
      await removeIfExists(nodeDisk(), markFileOf(data) + TEMPORARY_SUFFIX);
      const lines = [...this.#marked].map((source) => `${source}\n`);
      await writeSmallFile(nodeDisk(), { directory: join(data, STATE_DIRECTORY), name: FILE_NAME }, Buffer.from(lines.join('')));
    });
  }

  #pause(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.#closing.signal }).catch(() => undefined);
  }
}

/** The file in which a node remembers the marks. */
export function markFileOf(data: string): string {
  return join(data, STATE_DIRECTORY, FILE_NAME);
}

/** The names of the sources in which this node has seen a mark. */
export async function rememberedMarks(data: string): Promise<string[]> {
  const remembered = await unless('ENOENT', readFile(markFileOf(data), 'utf8'));
  return remembered?.split('\n').filter((line) => line !== '') ?? [];
}
