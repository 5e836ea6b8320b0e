// Briefly keeps what the leader has read of the earlier transactions that reversals and operations on holds refer to,
// so that a resent request continues where its last attempt ended. Applied transactions never change.
import type { ReportedHolds } from '../../accounts/reported-holds.ts';
import type { Mutation } from '../../vocabulary/effects.ts';
import type { ClosableTimers } from '../background/closable-timers.ts';

/** The size of a generation, in mutations and transactions: the originals of 4,096 plain transfers, or about 2 MiB. */
const GENERATION_ITEMS_MAX = 8 * 1024;
/** The lifetime of a generation. It is the default deadline of a call, within which a client resends. */
const GENERATION_MS = 10_000;

export interface Original {
  readonly mutations: readonly Mutation[];
  /** `undefined` if it changed no hold. */
  readonly holds: ReportedHolds | undefined;
}

export class RecentOriginals {
  readonly #timers: ClosableTimers;
  /** By offset. */
  #newer = new Map<number, Original>();
  #older = new Map<number, Original>();
  #newerItems = 0;
  #isExpiring = false;

  constructor(timers: ClosableTimers) {
    this.#timers = timers;
  }

  get(offset: number): Original | undefined {
    const original = this.#newer.get(offset) ?? this.#older.get(offset);
    if (original !== undefined) this.add(offset, original);
    return original;
  }

  add(offset: number, original: Original): void {
    if (this.#newer.has(offset)) return;
    this.#newer.set(offset, original);
    this.#newerItems += 1 + original.mutations.length;
    if (this.#newerItems >= GENERATION_ITEMS_MAX) this.#dropOlder();
    // It never rejects.
    if (!this.#isExpiring) void this.#expire();
  }

  async #expire(): Promise<void> {
    this.#isExpiring = true;
    while (this.#newer.size + this.#older.size > 0) {
      await this.#timers.wait(GENERATION_MS);
      this.#dropOlder();
    }
    this.#isExpiring = false;
  }

  #dropOlder(): void {
    this.#older = this.#newer;
    this.#newer = new Map();
    this.#newerItems = 0;
  }
}
