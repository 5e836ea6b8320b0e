// The feed that all tails of one partition share. It notifies them of newly applied entries, and deduplicates their
// reads within one event-loop iteration, because all caught-up readers request the same entries.
import type { AppliedRange, PartitionService, PartitionStatus, ReleaseBudget } from '../../consensus/ports/service.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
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
  #cancelApplied: () => void = () => undefined;
  /** Results cached for the current event-loop iteration. */
  #status: PartitionStatus | undefined;
  readonly #reads = new Map<number, SharedRead>();
  #isClearScheduled = false;

  constructor(partition: PartitionService, scheduler: TailScheduler) {
    this.#partition = partition;
    this.#scheduler = scheduler;
  }

  /** Like `PartitionService.onApplied`, but calls back in a later event-loop iteration. */
  onApplied(callback: () => void): () => void {
    if (this.#subscribers.size === 0) this.#cancelApplied = this.#partition.onApplied(() => this.#handleApplied());
    this.#subscribers.add(callback);
    return () => {
      this.#scheduler.leave(callback);
      if (this.#subscribers.delete(callback) && this.#subscribers.size === 0) this.#cancelApplied();
    };
  }

  status(): PartitionStatus {
    this.#scheduleClear();
    this.#status ??= this.#partition.status();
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
    this.#reads.clear();
  }
}
