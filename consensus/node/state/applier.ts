// Applies committed entries to the ledger in log order, from the cache at the head and from the log when catching up.
// The named-key index follows: named keys stay in memory until the index holds them durably. Hands what was applied to
// the state. Waits when index or state lag too far, or when entries are damaged.

import type { Ledger } from '../../ledger/ledger.ts';
import { DamagedEntriesError } from '../../ports/errors.ts';
import type { StateProgress } from '../../ports/state-store.ts';
import type { Cancel } from '../../ports/timers.ts';
import { assert } from '../../vocabulary/assert.ts';
import { batchRows } from '../../vocabulary/batch.ts';
import { KEY_INDEX_WRITE_MS, READ_BYTES_MAX, TURN_BYTES_MAX, TURN_TRANSACTIONS_MAX } from '../../vocabulary/limits.ts';
import type { Entry } from '../../vocabulary/types.ts';
import type { PartitionContext, ReplicaHost } from '../background/context.ts';
import type { EntryReader } from '../log/entry-reader.ts';
import type { StartingPoint } from '../log/starting-point.ts';
import type { StateApplier } from './state-applier.ts';

/** Named keys of one write of the index. Each was measured to take 25 µs. */
const KEYS_PER_WRITE = 4096;

/** What the applier reads from and applies to, and whom it tells. */
export interface ApplierParts {
  readonly ledger: Ledger;
  readonly reader: EntryReader;
  readonly state: StateApplier;
  readonly host: ReplicaHost;
  /** A snapshot-point is applied, and nothing after it. */
  readonly onSnapshotPoint: (entry: Entry) => void;
  /** These entries, in order, are applied. */
  readonly onApplied: (entries: readonly Entry[]) => void;
}

export class Applier {
  readonly #context: PartitionContext;
  readonly #parts: ApplierParts;
  /** Named keys wait to be written to the index with others. */
  #indexTimer: Cancel | undefined;
  #committedIndex: number;
  /** The run that reads ahead of the cache, if there is one; another number means that it is over. */
  #run = 0;
  #isRunning = false;
  #isPaused = false;
  #closed = false;
  #indexing: Promise<void> | undefined;
  /** Index of the last applied entry. */
  appliedIndex: number;
  /** The key index says that it is complete up to this offset. */
  #indexedThrough: number;

  constructor(context: PartitionContext, start: StartingPoint, parts: ApplierParts) {
    this.#context = context;
    this.#parts = parts;
    context.budget.namedKeys.track(context.partition, () => parts.ledger.namedKeysPending);
    this.appliedIndex = start.snapshot?.info.index ?? 0;
    this.#committedIndex = this.appliedIndex;
    this.#indexedThrough = start.indexedThrough;
  }

  /** Everything up to here is committed and durable here. */
  get committedIndex(): number {
    return this.#committedIndex;
  }

  /** Everything up to `index` is committed and durable here, and is applied with the next `apply`. */
  commit(index: number): void {
    assert(index > this.#committedIndex, 'commits move on');
    this.#committedIndex = index;
  }

  /** Applies nothing more until `resume`; resolves when the index is not written any more. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    this.#isRunning = false;
    this.#run++;
    await this.#indexing;
  }

  /** Goes on after the last entry of an installed snapshot. Ledger and key index already have what it has. */
  resume({ index, offset }: StateProgress): void {
    assert(this.#isPaused, 'only what was paused goes on');
    this.#isPaused = false;
    this.appliedIndex = index;
    this.#indexedThrough = offset;
    this.#committedIndex = Math.max(this.#committedIndex, index);
    this.#indexSoon();
    this.apply();
  }

  /** Resolves when the key index durably holds all named keys up to `offset`, and says so; `offset` is applied. */
  async indexThrough(offset: number): Promise<void> {
    const { keyIndex, partition } = this.#context;
    const { ledger } = this.#parts;
    assert(offset <= ledger.appliedOffset, 'only what is applied can be in the index');
    while (this.#indexedThrough < offset && !this.#closed && !this.#isPaused) {
      if (this.#indexing !== undefined || ledger.namedKeysPending > 0) {
        await this.#writeIndex();
      } else {
        // Nothing to write, but the index does not say yet that it is complete so far.
        await this.#indexOnce(async () => {
          await keyIndex.put(partition, [], offset);
          this.#indexedThrough = offset;
        });
      }
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#indexTimer?.();
    await this.#indexing;
  }

  /** Applies what is committed: at once, or in later turns if there is much, or nothing can be applied now. */
  apply(): void {
    if (this.#isRunning || this.#isPaused || this.#closed) return;
    this.#applyCached();
    if (this.appliedIndex < this.#committedIndex && !this.#isPaused) void this.#applyAll(++this.#run).catch(this.#context.fatal);
  }

  /** One turn's work, if it is there. */
  #applyCached(): void {
    if (this.#isIndexBehind() || this.#parts.state.isBehind) return;
    const entries: Entry[] = [];
    const turn = new Turn();
    for (let index = this.appliedIndex + 1; index <= this.#committedIndex; index++) {
      const entry = this.#parts.reader.cached(index, index)?.[0];
      if (entry === undefined || !turn.take(entry)) break;
      entries.push(entry);
    }
    this.#applyEntries(entries);
  }

  async #applyAll(run: number): Promise<void> {
    this.#isRunning = true;
    // Once everything closes nothing that is waited for comes: what is awaited resolves at once, again and again.
    const isOver = () => this.#closed || this.#context.pauses.isClosed || run !== this.#run;
    while (this.appliedIndex < this.#committedIndex && !isOver()) {
      while (this.#isIndexBehind() && !isOver()) await this.#writeIndex();
      while (this.#parts.state.isBehind && !isOver()) await this.#parts.state.room();
      if (isOver()) return;
      const entries = await this.#readNext();
      if (isOver()) return;
      assert(entries === 'damaged' || entries.length > 0, 'committed entries are in the log');
      if (entries === 'damaged') {
        await this.#parts.host.repaired();
        continue;
      }
      for (const portion of portionsOf(entries)) {
        await new Promise<void>((resolve) => this.#context.timers.endOfTurn(resolve));
        if (isOver()) return;
        this.#applyEntries(portion);
      }
    }
    if (!isOver()) this.#isRunning = false;
  }

  async #readNext(): Promise<Entry[] | 'damaged'> {
    try {
      return await this.#parts.reader.read({ from: this.appliedIndex + 1, to: this.#committedIndex, bytesMax: READ_BYTES_MAX });
    } catch (error) {
      if (error instanceof DamagedEntriesError) return 'damaged';
      throw error;
    }
  }

  #applyEntries(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    const { ledger, state, onSnapshotPoint, onApplied } = this.#parts;
    for (const entry of entries) {
      assert(entry.index === this.appliedIndex + 1, 'entries are applied one after the other');
      let hasDeltas = false;
      if (entry.type === 'batch') {
        const rows = batchRows(entry.payload, entry.count);
        ledger.apply({ firstOffset: entry.firstOffset, rows });
        hasDeltas = rows.some((row) => row.hasDeltas);
      }
      this.appliedIndex = entry.index;
      state.take(entry, { hasDeltas });
      if (entry.type === 'snapshot-point') onSnapshotPoint(entry);
    }
    this.#indexSoon();
    onApplied(entries);
  }

  /** Writes what named keys memory holds, and what comes until then, in a while. */
  #indexSoon(): void {
    const { timers, fatal } = this.#context;
    if (this.#indexTimer !== undefined || this.#closed || this.#parts.ledger.namedKeysPending === 0) return;
    this.#indexTimer = timers.after(KEY_INDEX_WRITE_MS, () => {
      this.#indexTimer = undefined;
      if (this.#closed || this.#isPaused) return;
      this.#writeIndex().then(() => this.#indexSoon(), fatal);
    });
  }

  #isIndexBehind(): boolean {
    return !this.#context.budget.namedKeys.hasRoom(this.#context.partition, { more: 1 });
  }

  /** Writes what named keys memory holds; one write at a time. */
  #writeIndex(): Promise<void> {
    return this.#indexOnce(() => this.#writeKeys());
  }

  #indexOnce(write: () => Promise<void>): Promise<void> {
    this.#indexing ??= write().finally(() => {
      this.#indexing = undefined;
    });
    return this.#indexing;
  }

  async #writeKeys(): Promise<void> {
    const { keys, appliedOffset } = this.#parts.ledger.namedKeysToIndex(KEYS_PER_WRITE);
    if (keys.length === 0) return;
    await this.#context.keyIndex.put(this.#context.partition, keys, appliedOffset);
    this.#parts.ledger.namedKeysIndexed(appliedOffset);
    this.#indexedThrough = appliedOffset;
  }
}

/** What is applied in one turn of the event loop: at least one entry. */
class Turn {
  #transactions = 0;
  #bytes = 0;

  take(entry: Entry): boolean {
    const isFull = this.#transactions >= TURN_TRANSACTIONS_MAX || this.#bytes >= TURN_BYTES_MAX;
    if (isFull) return false;
    this.#transactions += Math.max(1, entry.count);
    this.#bytes += entry.payload.length;
    return true;
  }
}

/** The entries in their order, divided among turns. */
function portionsOf(entries: readonly Entry[]): Entry[][] {
  const portions: Entry[][] = [];
  let turn: Turn | undefined;
  for (const entry of entries) {
    if (turn?.take(entry) !== true) {
      turn = new Turn();
      turn.take(entry);
      portions.push([]);
    }
    portions.at(-1)?.push(entry);
  }
  return portions;
}
