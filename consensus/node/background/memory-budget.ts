// The memory budget of a node: the limits on queues and caches that all its partitions share. A single busy partition
// may use all of a limit. Each component reports its own usage and decides what to do when a limit is reached.
import type { Ledger } from '../../ledger/ledger.ts';
import {
  ENTRY_CACHE_BYTES_MAX,
  NAMED_KEYS_PENDING_MAX,
  PENDING_BYTES_MAX,
  PENDING_TRANSACTIONS_MAX,
  STATE_PENDING_BYTES_MAX,
  WRITE_QUEUE_BYTES_MAX,
} from '../../vocabulary/limits.ts';
import { CachePool } from './cache-pool.ts';

/** Headroom above the limit for idle partitions, as a fraction of it. It exceeds the largest client message. */
const RESERVE = 1 / 4;
/** The share of the JavaScript heap for open scans. Trees and totals collect their results there. */
const SCANS_HEAP_SHARE = 1 / 4;
/** Pending account operations take about seven times their logged size on the heap, and may fill half of it. */
const PENDING_HEAP_SHARE = 1 / 16;
/** The heap is sized from the memory. A node with 1 GiB of memory gets a quarter of `NAMED_KEYS_PENDING_MAX`. */
const HEAP_BYTES_PER_NAMED_KEY = 2048;

/**
 * A limit on the sum over all partitions. A busy partition cannot starve the others: each is guaranteed an equal share,
 * and an idle one may take a single larger request from the reserve. The sum stays below 2.25 times the limit.
 */
export class SharedLimit {
  readonly #max: number;
  readonly #share: number;
  readonly #usages = new Map<number, () => number>();

  constructor(options: { readonly max: number; readonly partitions: number }) {
    this.#max = options.max;
    this.#share = Math.ceil(options.max / options.partitions);
  }

  /** The share of the limit that each partition is guaranteed. */
  get share(): number {
    return this.#share;
  }

  /** Registers how to read the current usage of a partition, until `forget`. */
  track(partition: number, usage: () => number): void {
    this.#usages.set(partition, usage);
  }

  forget(partition: number): void {
    this.#usages.delete(partition);
  }

  /** Whether the partition may use `more` in addition to its current usage. */
  hasCapacity(partition: number, { more }: { readonly more: number }): boolean {
    const own = this.#usages.get(partition)?.() ?? 0;
    if (own + more <= this.#share) return true;
    let total = more;
    for (const usage of this.#usages.values()) total += usage();
    const reserve = RESERVE * this.#max;
    return total <= this.#max + (own === 0 && more <= reserve ? reserve : 0);
  }
}

/** A permit that one partition holds at a time. Waiters get it in order. */
export class Permit {
  #released: Promise<void> = Promise.resolve();

  /** Resolves with the function that releases the permit. */
  acquire(): Promise<() => void> {
    const previous = this.#released;
    return new Promise((acquired) => {
      this.#released = new Promise((release) => void previous.then(() => acquired(release)));
    });
  }
}

/** Rounds down to a power of two, which is how a memtable grows. */
function namedKeysMaxFor(heapBytes: number): number {
  const fitting = 2 ** Math.floor(Math.log2(heapBytes / HEAP_BYTES_PER_NAMED_KEY));
  return Math.min(NAMED_KEYS_PENDING_MAX, Math.max(NAMED_KEYS_PENDING_MAX / 4, fitting));
}

export class MemoryBudget {
  readonly entryCaches = new CachePool(ENTRY_CACHE_BYTES_MAX);
  /** Submitted to a leader and not yet applied. */
  readonly pendingBytes: SharedLimit;
  /** The same usage, limited by the heap. It is checked without the new message, which may exceed the whole limit. */
  readonly pendingOnHeap: SharedLimit;
  readonly pendingTransactions: SharedLimit;
  /** Not yet written to the log. */
  readonly writeQueueBytes: SharedLimit;
  /** Applied and not yet written to the state store or the key index. */
  readonly stateBytes: SharedLimit;
  readonly namedKeys: SharedLimit;
  readonly scanBytes: SharedLimit;
  /** A repair must hold this permit to buffer more than `REPAIR_SMALL_BYTES`. */
  readonly largeRepair = new Permit();
  /** Each partition's accounts and open holds. They are never evicted, so they have no quota. */
  readonly accounts = new Map<number, Ledger>();
  readonly #partitions: number;

  constructor(partitions: number, { heapBytes = Number.POSITIVE_INFINITY }: { readonly heapBytes?: number | undefined } = {}) {
    this.#partitions = partitions;
    this.scanBytes = new SharedLimit({ max: SCANS_HEAP_SHARE * heapBytes, partitions });
    this.pendingBytes = new SharedLimit({ max: PENDING_BYTES_MAX, partitions });
    this.pendingOnHeap = new SharedLimit({ max: PENDING_HEAP_SHARE * heapBytes, partitions });
    this.pendingTransactions = new SharedLimit({ max: PENDING_TRANSACTIONS_MAX, partitions });
    this.writeQueueBytes = new SharedLimit({ max: WRITE_QUEUE_BYTES_MAX, partitions });
    this.stateBytes = new SharedLimit({ max: STATE_PENDING_BYTES_MAX, partitions });
    this.namedKeys = new SharedLimit({ max: namedKeysMaxFor(heapBytes), partitions });
  }

  /** False while a partition has no replica, or is replacing its accounts with those of a snapshot. */
  get countsAllAccounts(): boolean {
    return this.accounts.size === this.#partitions && [...this.accounts.values()].every((ledger) => !ledger.hasDroppedAccounts);
  }

  get accountsBytes(): number {
    let total = 0;
    for (const ledger of this.accounts.values()) total += ledger.accountsBytes;
    return total;
  }

  /** `accountsBytes` without open holds and pending changes. */
  get accountTablesBytes(): number {
    let total = 0;
    for (const ledger of this.accounts.values()) total += ledger.accounts.table.memoryBytes;
    return total;
  }

  /** Stops counting the queues of a partition whose replica has closed. */
  forget(partition: number): void {
    const limits = [
      this.pendingBytes,
      this.pendingOnHeap,
      this.pendingTransactions,
      this.writeQueueBytes,
      this.stateBytes,
      this.namedKeys,
      this.scanBytes,
    ];
    for (const limit of limits) limit.forget(partition);
    this.accounts.delete(partition);
  }
}
