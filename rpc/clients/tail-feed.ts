// The feed that all tails of one partition share. It notifies them of newly applied entries, and deduplicates their
// reads within one event-loop iteration, because all caught-up readers request the same entries.
import type { AppliedRange, PartitionService, PartitionStatus, ReleaseBudget } from '../../consensus/ports/service.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import { isOutOfDate } from './redirects.ts';
import type { TailScheduler } from './tail-scheduler.ts';

interface SharedRead {
  readonly entries: Promise<readonly Entry[]>;
  /** Resolves if the read waits for the archive. Each tail that shares it then releases its budget. */
  readonly waitsForArchive: Promise<void>;
}

export class TailFeed {
  readonly #partition: PartitionService;
  readonly #scheduler: TailScheduler;
  readonly #subscribers = new Set<() => void>();
  readonly #pacedSubscribers = new Set<() => void>();
  readonly #pauseMs: () => number;
  /** Set during a pause of the paced subscribers. */
  #pauseTimer: NodeJS.Timeout | undefined;
  #wasAppliedInPause = false;
  #cancelApplied: () => void = () => undefined;
  /** Results cached for the current event-loop iteration. */
  #status: PartitionStatus | undefined;
  #reads = new Map<number, SharedRead>();
  #isClearScheduled = false;

  /** `pauseMs` returns the minimum time between two calls of a paced subscriber. */
  constructor(partition: PartitionService, scheduler: TailScheduler, pauseMs: () => number) {
    this.#pauseMs = pauseMs;
    this.#partition = partition;
    this.#scheduler = scheduler;
  }

  /** Like `PartitionService.onApplied`, but calls back in a later event-loop iteration. */
  onApplied(callback: () => void, { isPaced }: { readonly isPaced: boolean }): () => void {
    const subscribers = isPaced ? this.#pacedSubscribers : this.#subscribers;
    const isUnused = (): boolean => this.#subscribers.size + this.#pacedSubscribers.size === 0;
    if (isUnused()) {
      // Without a subscriber, applying has not cleared the cache.
      this.#clearCache();
      this.#cancelApplied = this.#partition.onApplied(() => this.#handleApplied());
    }
    subscribers.add(callback);
    return () => {
      this.#scheduler.leave(callback);
      if (subscribers.delete(callback) && isUnused()) this.#cancelApplied();
    };
  }

  /** The status for tail messages. It has no leader while the replica is out of date, so that readers move. */
  status(): PartitionStatus {
    this.#scheduleClear();
    if (this.#status !== undefined) return this.#status;
    const status = this.#partition.status();
    this.#status = isOutOfDate(status) ? { ...status, leader: undefined } : status;
    return this.#status;
  }

  /** See `PartitionService.readApplied`. */
  read(range: AppliedRange, release?: ReleaseBudget): Promise<readonly Entry[]> {
    this.#scheduleClear();
    let read = this.#reads.get(range.fromOffset);
    if (read === undefined) {
      let onWait = (): void => undefined;
      const waitsForArchive = new Promise<void>((resolve) => {
        onWait = resolve;
      });
      read = { entries: this.#partition.readApplied(range, onWait), waitsForArchive };
      this.#reads.set(range.fromOffset, read);
    }
    void read.waitsForArchive.then(release);
    return read.entries;
  }

  /** Encodes a tail message. `entries` must not be empty. */
  encode(entries: readonly Entry[]): Buffer {
    return this.#scheduler.messages.encode(entries, this.status());
  }

  #handleApplied(): void {
    this.#clearCache();
    for (const subscriber of this.#subscribers) this.#scheduler.wait(subscriber);
    if (this.#pauseTimer === undefined) this.#wakePaced();
    else this.#wasAppliedInPause = true;
  }

  /** The first entry after a quiet period is delivered without a pause. */
  #wakePaced(): void {
    for (const subscriber of this.#pacedSubscribers) this.#scheduler.wait(subscriber);
    const pauseMs = this.#pacedSubscribers.size === 0 ? 0 : this.#pauseMs();
    if (pauseMs === 0) return;
    this.#wasAppliedInPause = false;
    this.#pauseTimer = setTimeout(() => {
      this.#pauseTimer = undefined;
      if (this.#wasAppliedInPause) this.#wakePaced();
    }, pauseMs).unref();
  }

  #scheduleClear(): void {
    if (this.#isClearScheduled) return;
    this.#isClearScheduled = true;
    setImmediate(() => {
      this.#isClearScheduled = false;
      this.#clearCache();
    });
  }

  #clearCache(): void {
    this.#status = undefined;
    // After `clear`, the old tables of a Map would keep all their entries alive until a major garbage collection.
    if (this.#reads.size > 0) this.#reads = new Map();
  }
}
