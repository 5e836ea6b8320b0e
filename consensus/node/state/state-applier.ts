// Writes the deltas of applied entries to the state store, off the acknowledgement path, in atomic batches that record
// their position in the log. Until then, reads of keys get the deltas from memory (state-cache.ts). Applied entries are
// committed and durable on this node, so the state is never ahead of the log.

import type { StateChange, StateProgress, StateView } from '../../ports/state-store.ts';
import type { Cancel } from '../../ports/timers.ts';
import { assert, defined } from '../../vocabulary/assert.ts';
import { transactionsWithDeltas } from '../../vocabulary/batch.ts';
import { STATE_CACHE_BYTES, STATE_PARSE_BYTES, STATE_WRITE_BYTES, STATE_WRITE_MS } from '../../vocabulary/limits.ts';
import type { Entry } from '../../vocabulary/types.ts';
import { ClosedError } from '../background/closable-timers.ts';
import type { PartitionContext } from '../background/context.ts';
import type { Deadline } from '../background/deadline.ts';
import { StateCache } from './state-cache.ts';

interface EntryItem {
  readonly kind: 'entry';
  readonly entry: Entry;
  /** Set when the entry is parsed, by the first read or write that needs it. */
  changes: readonly StateChange[] | undefined;
}

/** An entry with deltas, or a position at which a view must be opened before later entries are written. */
type Item =
  | EntryItem
  | {
      readonly kind: 'view';
      readonly progress: StateProgress;
      readonly digest: Uint8Array | undefined;
      readonly resolve: (view: StateView) => void;
      readonly reject: (error: unknown) => void;
    };

interface Waiter {
  readonly offset: number;
  /** `applied` is satisfied from memory; `stored` forces a write. */
  readonly stage: 'applied' | 'stored';
  readonly done: (isReached: boolean) => void;
}

/** The values of the requested keys as of the entry at `position`. */
export interface CachedValues {
  readonly position: StateProgress;
  /** The offset of the store at the time when the cached values were read. */
  readonly storedOffset: number;
  /** `miss`: the key has not changed between `storedOffset` and `position`, so the store has its value. */
  readonly values: readonly (Uint8Array | undefined | 'miss')[];
  /** Caches a value that was read from a view at `progress` after a cache miss. */
  readonly fill: (change: StateChange, progress: StateProgress) => void;
}

export class StateApplier {
  readonly #context: PartitionContext;
  /** The position up to which the state store is durable. */
  progress: StateProgress;
  /** The position of the last entry passed to `take`. */
  #lastQueued: StateProgress;
  /** The chain digest of that entry. `undefined` until an entry is queued. */
  #lastDigest: Uint8Array | undefined;
  #queue: Item[] = [];
  /** The entries of the queue whose changes are not in the cache yet, oldest first. */
  #unparsed: EntryItem[] = [];
  #cache: StateCache;
  /** Bytes of entries with deltas that are not in the state yet. */
  #pendingBytes = 0;
  readonly #waiters = new Set<Waiter>();
  #writing: Promise<void> | undefined;
  #timer: Cancel | undefined;
  /** The number of view requests in the queue. */
  #pendingViews = 0;
  #isDue = false;
  #isPaused = false;
  #isClosed = false;

  /** `progress` is the durable position of the store. */
  constructor(context: PartitionContext, progress: StateProgress) {
    this.#context = context;
    this.progress = progress;
    this.#lastQueued = progress;
    this.#cache = this.#newCache();
    context.budget.stateBytes.track(context.partition, () => this.#pendingBytes);
  }

  /** True while the state is being replaced from a snapshot. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Whether the backlog exceeds the memory budget, so that the applier must wait. */
  get isBehind(): boolean {
    return !this.#context.budget.stateBytes.hasCapacity(this.#context.partition, { more: 1 });
  }

  /**
   * Queues the next entry that the ledger has applied. Entries that the store already has, as during replay after a
   * restart, are skipped.
   */
  take(entry: Entry, options: { readonly hasDeltas: boolean }): void {
    if (entry.index <= this.#lastQueued.index) return;
    this.#lastQueued = { index: entry.index, offset: entry.firstOffset + entry.count - 1 };
    this.#lastDigest = entry.digest;
    if (options.hasDeltas) {
      const item: EntryItem = { kind: 'entry', entry, changes: undefined };
      this.#queue.push(item);
      this.#unparsed.push(item);
      this.#pendingBytes += entry.payload.length;
      this.#timer ??= this.#context.timers.after(STATE_WRITE_MS, () => this.#handleTimer());
    }
    this.#wake();
    this.#write();
  }

  /**
   * Opens a view of the state at exactly `index`, the entry just passed to `take`. Later entries are not written until
   * the view is open. Returns `undefined` if the state is already past that index.
   */
  viewAt(index: number): Promise<StateView> | undefined {
    const progress = this.#lastQueued;
    if (progress.index !== index || this.#isPaused) return undefined;
    return new Promise((resolve, reject) => {
      this.#queue.push({ kind: 'view', progress, digest: this.#lastDigest, resolve, reject });
      this.#pendingViews++;
      this.#write();
    });
  }

  /** Resolves when the backlog has been written. */
  async waitForCapacity(): Promise<void> {
    this.#write();
    await this.#writing;
  }

  /** Whether the store has everything up to `offset`. Forces a write if necessary, and waits until the deadline. */
  reached(offset: number, deadline: Deadline): Promise<boolean> {
    return this.#waitFor({ offset, stage: 'stored' }, deadline);
  }

  /**
   * The in-memory values of these keys, as of `offset` or later. Never forces a write. `undefined` if `offset` is not
   * applied by the deadline, or the state is being replaced from a snapshot.
   */
  async cached(keys: readonly Uint8Array[], offset: number, deadline: Deadline): Promise<CachedValues | undefined> {
    const isApplied = await this.#waitFor({ offset, stage: 'applied' }, deadline);
    const cache = this.#cache;
    const { index } = this.#lastQueued;
    for (let bytes = 0; isApplied && (this.#unparsed[0]?.entry.index ?? Number.POSITIVE_INFINITY) <= index; ) {
      if (bytes < STATE_PARSE_BYTES) bytes += this.#parseNext().entry.payload.length;
      else {
        bytes = 0;
        await this.#context.closableTimers.yieldToEventLoop();
      }
    }
    const next = this.#unparsed[0]?.entry;
    const position = next === undefined ? this.#lastQueued : { index: next.index - 1, offset: next.firstOffset - 1 };
    if (!isApplied || this.#isPaused || cache !== this.#cache || position.offset < offset) return undefined;
    const fill: CachedValues['fill'] = ({ key, value }, progress) => {
      if (progress.index === this.progress.index) cache.addStored(key, value);
    };
    return { position, storedOffset: this.progress.offset, values: keys.map((key) => cache.get(key)), fill };
  }

  #newCache(): StateCache {
    return new StateCache(STATE_CACHE_BYTES / this.#context.genesis.partitions);
  }

  #hasReached({ offset, stage }: Omit<Waiter, 'done'>): boolean {
    return !this.#isPaused && (stage === 'applied' ? this.#lastQueued : this.progress).offset >= offset;
  }

  #waitFor(wanted: Omit<Waiter, 'done'>, deadline: Deadline): Promise<boolean> {
    if (this.#hasReached(wanted)) return Promise.resolve(true);
    if (this.#isClosed || deadline.isExpired) return Promise.resolve(false);
    return new Promise((resolve) => {
      const waiter: Waiter = {
        ...wanted,
        done: (isReached) => {
          cancel();
          this.#waiters.delete(waiter);
          resolve(isReached);
        },
      };
      const cancel = deadline.onExpired(() => waiter.done(false));
      this.#waiters.add(waiter);
      this.#write();
    });
  }

  /** Discards the queue before the state is replaced, and resolves when the write in progress has finished. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    this.#timer?.();
    this.#timer = undefined;
    const queue = this.#queue;
    this.#queue = [];
    this.#unparsed = [];
    this.#cache = this.#newCache();
    this.#pendingBytes = 0;
    this.#pendingViews = 0;
    for (const item of queue) if (item.kind === 'view') item.reject(new ClosedError('the state is being replaced'));
    await this.#writing;
  }

  /**
   * Resumes from the loaded state. It may be older than the previous state, because a log with corruption or an unclear
   * write can be reset to a snapshot below the applied index.
   */
  resume(progress: StateProgress): void {
    assert(this.#isPaused, 'only a paused applier resumes');
    this.#isPaused = false;
    this.#isDue = false;
    this.#lastQueued = progress;
    this.progress = progress;
    this.#advanceProgress(progress);
  }

  /** Idempotent. Unwritten changes are recovered from the log. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const waiter of [...this.#waiters]) waiter.done(false);
    await this.pause();
  }

  #handleTimer(): void {
    this.#timer = undefined;
    this.#isDue = true;
    this.#write();
  }

  #write(): void {
    if (this.#writing !== undefined || !this.#shouldWrite()) return;
    this.#writing = this.#writeAll();
    this.#writing.catch(this.#context.fatal);
  }

  /** Whether to write now: the timer has fired, the backlog is large, or a reader or snapshot is waiting. */
  #shouldWrite(): boolean {
    if (this.#isPaused) return false;
    if (this.#isDue || this.#pendingViews > 0 || this.#pendingBytes >= STATE_WRITE_BYTES || this.isBehind) return true;
    for (const { offset, stage } of this.#waiters) if (stage === 'stored' && offset <= this.#lastQueued.offset) return true;
    return false;
  }

  async #writeAll(): Promise<void> {
    try {
      while (this.#shouldWrite()) {
        this.#isDue = false;
        await this.#writeOnce();
      }
    } finally {
      this.#writing = undefined;
    }
    if (!this.#isPaused && this.#pendingBytes > 0) {
      this.#timer ??= this.#context.timers.after(STATE_WRITE_MS, () => this.#handleTimer());
    }
  }

  async #writeOnce(): Promise<void> {
    const { stateStore, partition, genesis, fitness } = this.#context;
    const { changes, progress, digest, bytes, view } = await this.#collect();
    if (this.#isPaused) {
      view?.reject(new ClosedError('the state is being replaced'));
      return;
    }
    if (progress.index > this.progress.index) {
      const binding = { ...progress, cluster: genesis.clusterId, digest: defined(digest, 'the digest of a queued entry') };
      await fitness.meters.stateWrite.track(stateStore.apply(partition, changes, progress, binding));
    }
    this.#pendingBytes = Math.max(0, this.#pendingBytes - bytes);
    this.#cache.markWritten(progress.index);
    this.#advanceProgress(progress);
    if (view !== undefined) await this.#open(view);
  }

  /** Collects the changes for the next write, up to `STATE_WRITE_BYTES` or the next view request. */
  async #collect() {
    const changes: StateChange[] = [];
    let bytes = 0;
    let parsed = 0;
    let progress = this.progress;
    let digest: Uint8Array | undefined;
    while (bytes < STATE_WRITE_BYTES) {
      const item = this.#queue.shift();
      if (item === undefined) return { changes, progress: this.#lastQueued, digest: this.#lastDigest, bytes, view: undefined };
      if (item.kind === 'view') {
        this.#pendingViews--;
        return { changes, progress: item.progress, digest: item.digest, bytes, view: item };
      }
      const { entry } = item;
      if (item.changes === undefined) this.#parseNext();
      for (const change of defined(item.changes, 'the changes of a parsed entry')) changes.push(change);
      progress = { index: entry.index, offset: entry.firstOffset + entry.count - 1 };
      digest = entry.digest;
      bytes += entry.payload.length;
      if (bytes - parsed < STATE_PARSE_BYTES) continue;
      parsed = bytes;
      await this.#context.closableTimers.yieldToEventLoop();
    }
    return { changes, progress, digest, bytes, view: undefined };
  }

  #parseNext(): EntryItem {
    const item = defined(this.#unparsed.shift(), 'an entry to parse');
    const { entry } = item;
    const changes: StateChange[] = [];
    for (const transaction of transactionsWithDeltas(entry.payload, entry.count)) {
      for (const delta of this.#context.deltasOf(transaction)) {
        if (delta.kind === 'put') changes.push({ key: delta.key, value: delta.value });
        else if (delta.kind === 'delete') changes.push({ key: delta.key, value: undefined });
      }
    }
    item.changes = changes;
    this.#cache.addUnwritten(changes, entry.index);
    return item;
  }

  async #open(item: Extract<Item, { kind: 'view' }>): Promise<void> {
    try {
      const view = await this.#context.stateStore.view(this.#context.partition);
      assert(view.progress.index === item.progress.index, 'a new view is at the position of the last write');
      item.resolve(view);
    } catch (error) {
      item.reject(error);
    }
  }

  #advanceProgress(progress: StateProgress): void {
    if (progress.index >= this.progress.index) this.progress = progress;
    this.#wake();
  }

  #wake(): void {
    for (const waiter of this.#waiters) if (this.#hasReached(waiter)) waiter.done(true);
  }
}
