// One partition as its tails see it. Lets them know that more was applied. What several of them ask in one turn of the
// event loop, it asks the partition once: readers that have caught up all ask the same.
import type { AppliedRange, PartitionService, PartitionStatus } from '../../consensus/ports/service.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import type { TailTurns } from './tail-turns.ts';

export class TailFeed {
  readonly #partition: PartitionService;
  readonly #turns: TailTurns;
  readonly #followers = new Set<() => void>();
  #cancelApplied: () => void = () => undefined;
  /** What was asked in this turn. */
  #status: PartitionStatus | undefined;
  readonly #reads = new Map<number, Promise<readonly Entry[]>>();
  #isForgetting = false;

  constructor(partition: PartitionService, turns: TailTurns) {
    this.#partition = partition;
    this.#turns = turns;
  }

  /** See `PartitionService.onApplied`; but calls back in a later turn. */
  onApplied(callback: () => void): () => void {
    if (this.#followers.size === 0) this.#cancelApplied = this.#partition.onApplied(() => this.#handleApplied());
    this.#followers.add(callback);
    return () => {
      this.#turns.leave(callback);
      if (this.#followers.delete(callback) && this.#followers.size === 0) this.#cancelApplied();
    };
  }

  status(): PartitionStatus {
    this.#forgetSoon();
    this.#status ??= this.#partition.status();
    return this.#status;
  }

  /** See `PartitionService.readApplied`. */
  read(range: AppliedRange): Promise<readonly Entry[]> {
    this.#forgetSoon();
    let read = this.#reads.get(range.fromOffset);
    if (read === undefined) {
      read = this.#partition.readApplied(range);
      this.#reads.set(range.fromOffset, read);
    }
    return read;
  }

  /** A message with these entries, at least one. */
  encode(entries: readonly Entry[]): Buffer {
    return this.#turns.messages.encode(entries, this.status());
  }

  #handleApplied(): void {
    this.#forget();
    for (const follower of this.#followers) this.#turns.wait(follower);
  }

  #forgetSoon(): void {
    if (this.#isForgetting) return;
    this.#isForgetting = true;
    setImmediate(() => {
      this.#isForgetting = false;
      this.#forget();
    });
  }

  #forget(): void {
    this.#status = undefined;
    this.#reads.clear();
  }
}
