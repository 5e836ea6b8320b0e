// Stores the checkpoint of one partition while the handler continues. Everything handled during one write is stored by
// the next, so a slow handler gets a write per transaction and a fast one gets batches.
import type { SetAside } from '../../api/api-derive.ts';
import type { Store } from '../../api/api-store.ts';
import { backoffMs, sleep } from '../../cluster/backoff.ts';
import { Bell } from '../view/bell.ts';
import type { Ahead, Checkpoint, ConsumerPlaces, Handled } from './places.ts';

/** Handlers wait once this many transactions are handled but not stored. A crash redelivers them. */
const UNSTORED_MAX = 100;
/** A checkpoint that only skips filtered transactions is stored within this time. */
const PASSED_MS = 10_000;

/** The stored checkpoint is not this instance's: another instance held the lease, or `moveTo` was called. */
export class PlaceMoved extends Error {}

export interface PlaceKeeperOptions {
  readonly places: ConsumerPlaces;
  readonly isTransient: Store<unknown>['isTransient'];
  readonly partition: number;
  readonly stored: Checkpoint;
  /** What is handled after the checkpoint. It must not include a transaction before `handled` is called for it. */
  readonly ahead: () => Ahead | undefined;
  /** Once it is aborted, failed writes are not retried, because the next instance is waiting. */
  readonly signal: AbortSignal;
  /** A write failed and will be retried. */
  readonly onRetry: (cause: unknown) => void;
  /** The retry succeeded. */
  readonly onRecovered: () => void;
  /** Nothing more can be stored. Every further call fails with this error. */
  readonly onFailure: (error: unknown) => void;
}

export class PlaceKeeper {
  readonly #options: PlaceKeeperOptions;
  /** Rings after each write, and after a failure. */
  readonly #written = new Bell();
  #stored: Checkpoint;
  #reached: Handled;
  #handledCount = 0;
  #storedCount = 0;
  #aside: SetAside[] = [];
  #isWriting = false;
  #failure: { readonly error: unknown } | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: PlaceKeeperOptions) {
    this.#options = options;
    this.#stored = options.stored;
    this.#reached = options.stored.place;
  }

  /**
   * One more transaction is handled, and the checkpoint is now `place`. Waits until a dead letter is stored, and while
   * too much is unstored. Rejects with PlaceMoved, or with a permanent failure of the store.
   */
  async handled(place: Handled, aside?: SetAside): Promise<void> {
    this.#reached = place;
    const count = ++this.#handledCount;
    if (aside !== undefined) this.#aside.push(aside);
    this.#store();
    const needed = aside === undefined ? count - UNSTORED_MAX + 1 : count;
    while (this.#storedCount < needed && this.#failure === undefined) await this.#written.next();
    this.#check();
  }

  /** The checkpoint is now `place`, because the transactions up to there are filtered out. */
  passed(place: Handled): void {
    this.#check();
    if (place === this.#reached) return;
    this.#reached = place;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#store();
    }, PASSED_MS).unref();
  }

  /** Stores what is left. Rejects as `handled` does. */
  async end(): Promise<void> {
    clearTimeout(this.#timer);
    this.#store();
    while (this.#isWriting) await this.#written.next();
    this.#check();
  }

  #check(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  #store(): void {
    if (this.#isWriting || this.#failure !== undefined) return;
    this.#isWriting = true;
    // Callers wait through `#written`.
    void this.#write();
  }

  /** Writes until everything is stored. Never rejects. */
  async #write(): Promise<void> {
    try {
      while (this.#reached !== this.#stored.place || this.#storedCount < this.#handledCount) await this.#move();
    } catch (error) {
      this.#failure = { error };
      this.#options.onFailure(error);
    } finally {
      this.#isWriting = false;
      this.#written.ring();
    }
  }

  async #move(): Promise<void> {
    const { places, partition, ahead, signal, isTransient, onRetry, onRecovered } = this.#options;
    const move = { from: this.#stored, to: { place: this.#reached, ahead: ahead() }, aside: this.#aside };
    const count = this.#handledCount;
    this.#aside = [];
    let isMoved: boolean | undefined;
    let failures = 0;
    while (isMoved === undefined) {
      try {
        isMoved = await places.move(partition, move);
      } catch (error) {
        if (signal.aborted || !isTransient(error)) throw error;
        onRetry(error);
        await sleep(backoffMs(++failures), signal);
      }
    }
    if (!isMoved) throw new PlaceMoved('another instance has moved the checkpoint');
    if (failures > 0) onRecovered();
    this.#stored = move.to;
    this.#storedCount = count;
    this.#written.ring();
  }
}
