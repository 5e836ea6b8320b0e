// A timing wheel that serves the deadlines of thousands of calls, and the watchdogs of streams, with one timer. Time is
// counted in ticks, not by the clock. After an event loop stall, the responses that are waiting in sockets are
// therefore read before any deadline expires.
import { Timer } from './timer.ts';

export const TICK_MS = 50;
const SLOTS = 256;
/** The maximum number of missed ticks that a late timer catches up on. */
const CATCH_UP_TICKS = 4;

/** An entry that the ticker calls back once. The ticker owns all its fields. */
export interface Timed {
  dueTick: number;
  /** The neighbors in its slot; `undefined` at the ends of the list, and while it is not scheduled. */
  previous?: Timed | undefined;
  next?: Timed | undefined;
  onTime(): void;
}

/**
 * An intrusive linked list. A `Set` is rehashed whenever it grows, and its old hash table would retain the calls until
 * the next full garbage collection.
 */
interface Slot {
  first: Timed | undefined;
  last: Timed | undefined;
}

export class Ticker {
  readonly #slots: readonly Slot[] = Array.from({ length: SLOTS }, () => ({ first: undefined, last: undefined }));
  readonly #watchers = new Set<() => void>();
  #timer: Timer | undefined;
  #tick = 0;
  #size = 0;
  #lastAt = 0;

  /** Calls `entry.onTime()` after at least `ms`. Keeps the process alive until then. */
  add(entry: Timed, ms: number): void {
    this.addAt(entry, this.#tick + 1 + Math.ceil(ms / TICK_MS));
  }

  /** Like `add`, for the `dueTick` of another entry. If that has come, this one is due at the next tick. */
  addAt(entry: Timed, dueTick: number): void {
    entry.dueTick = Math.max(dueTick, this.#tick + 1);
    const slot = this.#slot(entry.dueTick);
    entry.previous = slot.last;
    if (slot.last === undefined) slot.first = entry;
    else slot.last.next = entry;
    slot.last = entry;
    this.#size++;
    this.#start();
    if (this.#size === 1) this.#timer?.ref();
  }

  /** Cancels an entry. Does nothing if it is not scheduled. */
  remove(entry: Timed): void {
    this.#maybeRemove(entry);
  }

  #maybeRemove(entry: Timed): boolean {
    const slot = this.#slot(entry.dueTick);
    const { previous, next } = entry;
    if (previous === undefined && slot.first !== entry) return false;
    if (previous === undefined) slot.first = next;
    else previous.next = next;
    if (next === undefined) slot.last = previous;
    else next.previous = previous;
    entry.previous = undefined;
    entry.next = undefined;
    this.#size--;
    if (this.#size === 0) this.#timer?.unref();
    return true;
  }

  /** All scheduled entries. */
  entries(): Timed[] {
    return this.#slots.flatMap(entriesOf);
  }

  /** Calls back on every tick until cancelled. Does not keep the process alive. */
  watch(callback: () => void): () => void {
    this.#watchers.add(callback);
    this.#start();
    return () => this.#watchers.delete(callback);
  }

  /** Removes all entries and watchers. */
  clear(): void {
    for (const entry of this.entries()) this.remove(entry);
    this.#watchers.clear();
    this.#stop();
  }

  #slot(tick: number): Slot {
    const slot = this.#slots[tick % SLOTS];
    if (slot === undefined) throw new RangeError(`there is no slot for tick ${tick}`);
    return slot;
  }

  #start(): void {
    if (this.#timer !== undefined) return;
    this.#lastAt = performance.now();
    this.#timer = new Timer(() => this.#onTimer(), TICK_MS, { repeats: true });
    if (this.#size === 0) this.#timer.unref();
  }

  #stop(): void {
    this.#timer?.stop();
    this.#timer = undefined;
  }

  #onTimer(): void {
    const now = performance.now();
    const ticks = Math.min(CATCH_UP_TICKS, Math.max(1, Math.round((now - this.#lastAt) / TICK_MS)));
    this.#lastAt = now;
    for (let count = 0; count < ticks; count++) this.#advance();
    for (const watcher of this.#watchers) watcher();
    if (this.#size === 0 && this.#watchers.size === 0) this.#stop();
  }

  #advance(): void {
    this.#tick++;
    // An entry may remove others, or add itself again.
    for (const entry of entriesOf(this.#slot(this.#tick))) {
      if (entry.dueTick <= this.#tick && this.#maybeRemove(entry)) entry.onTime();
    }
  }
}

function entriesOf(slot: Slot): Timed[] {
  const entries: Timed[] = [];
  for (let entry = slot.first; entry !== undefined; entry = entry.next) entries.push(entry);
  return entries;
}
