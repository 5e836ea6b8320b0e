// Group commit: everything that waits goes to the log in one synced write, while the next batch forms. Owns the order
// "hard state before the entries of its term" (Raft Figure 2) and the one number that may be promised on: the durable
// sequence. Where nobody waits for the disk (`acknowledge: received`) it lets entries gather for a little while.

import { NoSpaceError } from '../../ports/errors.ts';
import type { Cancel } from '../../ports/timers.ts';
import { assert } from '../../vocabulary/assert.ts';
import {
  ACKNOWLEDGE_SYNC_BYTES,
  ACKNOWLEDGE_SYNC_MS,
  ACKNOWLEDGE_SYNC_WRITES,
  ENTRY_OVERHEAD_BYTES,
  SPACE_CHECK_MS,
  WRITE_BYTES_MAX,
} from '../../vocabulary/limits.ts';
import type { Entry, HardState, LogBase } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';

export interface QueuedWrite {
  readonly sequence: number;
  readonly hardState: HardState | undefined;
  /** The log restarts after this base, before `entries`: everything queued or written before is void. */
  readonly reset?: LogBase | undefined;
  /** Consecutive; what the log holds from the first one on is void. Empty if only the hard state changes. */
  readonly entries: readonly Entry[];
}

/** How long entries may wait for others: until one of these is reached. */
export interface Gathering {
  readonly ms: number;
  readonly bytes: number;
  readonly writes: number;
}

/** With `acknowledge: received` no client waits for the disk, so one sync may serve more entries. */
const GATHERING: Gathering = { ms: ACKNOWLEDGE_SYNC_MS, bytes: ACKNOWLEDGE_SYNC_BYTES, writes: ACKNOWLEDGE_SYNC_WRITES };

export class LogWriter {
  readonly #context: PartitionContext;
  readonly #onDurable: (sequence: number) => void;
  /**
   * Absent: everything is written at once. Entries may gather; a hard state or a reset never waits, nor does what is
   * queued before it.
   */
  readonly #gathering: Gathering | undefined;
  /** The end of the time for which what waits may gather. */
  #timer: Cancel | undefined;
  /** What waits may gather no longer. */
  #isUrgent = false;
  #closing = false;
  #queue: QueuedWrite[] = [];
  #writing: Promise<void> | undefined;
  #closed = false;
  /** Bytes of entries that wait or are being written. */
  queuedBytes = 0;

  constructor(context: PartitionContext, onDurable: (sequence: number) => void, gathering = GATHERING) {
    this.#context = context;
    this.#onDurable = onDurable;
    this.#gathering = context.genesis.acknowledge === 'received' ? gathering : undefined;
    context.budget.writeQueueBytes.track(context.partition, () => this.queuedBytes);
  }

  enqueue(write: QueuedWrite): void {
    if (this.#closed || this.#closing) return;
    this.#queue.push(write);
    const bytes = bytesOf(write);
    this.queuedBytes += bytes;
    this.#context.space.wrote(bytes);
    if (write.hardState !== undefined || write.reset !== undefined) this.#isUrgent = true;
    this.#schedule();
  }

  /** Somebody waits for what is queued now. */
  hurry(): void {
    if (this.#queue.length === 0) return;
    this.#isUrgent = true;
    this.#schedule();
  }

  /**
   * Takes no more and resolves when the write under way has ended. What waits was never promised, unless it gathers:
   * then it may have been accepted, and is written.
   */
  async close(): Promise<void> {
    this.#closing = true;
    if (this.#gathering === undefined) this.#closed = true;
    else this.hurry();
    await this.#writing;
    this.#closed = true;
    this.#timer?.();
  }

  /** Writes what waits if it is time, or sees to it that it will be. */
  #schedule(): void {
    if (this.#writing !== undefined || this.#queue.length === 0 || this.#closed) return;
    if (this.#isDue()) {
      this.#writing = this.#writeAll();
      return;
    }
    this.#timer ??= this.#context.timers.after(this.#gathering?.ms ?? 0, () => {
      this.#timer = undefined;
      this.hurry();
    });
  }

  #isDue(): boolean {
    const gathering = this.#gathering;
    if (gathering === undefined || this.#isUrgent) return true;
    return this.queuedBytes >= gathering.bytes || this.#queue.length >= gathering.writes;
  }

  async #writeAll(): Promise<void> {
    try {
      // What arrives while another has its turn with the storage still joins this write.
      while (this.#queue.length > 0 && !this.#closed && this.#isDue()) {
        const isLastAttempt = this.#closing;
        if (await this.#context.lock.run(() => this.#writeWaiting())) continue;
        if (isLastAttempt) this.#closed = true;
        // Meanwhile others have their turns: a compaction may bring the space.
        else await this.#context.pauses.wait(SPACE_CHECK_MS);
      }
    } catch (error) {
      this.#closed = true;
      // Nothing may be promised any more.
      this.#context.fatal(error);
    } finally {
      this.#writing = undefined;
      this.#schedule();
    }
  }

  /** `false`: there was no space, and it waits again. */
  #writeWaiting(): Promise<boolean> {
    if (this.#closed) return Promise.resolve(true);
    const writes = this.#queue.splice(0, countOfOnce(this.#queue));
    // Whoever waited for all that was queued still does.
    this.#isUrgent &&= this.#queue.length > 0;
    this.#timer?.();
    this.#timer = undefined;
    return this.#writeOnce(writes);
  }

  async #writeOnce(writes: readonly QueuedWrite[]): Promise<boolean> {
    const last = writes[writes.length - 1];
    assert(last !== undefined, 'there is something to write');
    const { hardState, reset, entries } = writes.length === 1 ? last : merge(writes);
    if (hardState !== undefined) await this.#context.storage.saveHardState(hardState);
    if (reset !== undefined) await this.#context.storage.reset(reset);
    const isWritten = entries.length === 0 || (await this.#maybeAppend(entries));
    for (const write of writes) this.queuedBytes -= bytesOf(write);
    if (!isWritten) this.#putBack({ sequence: last.sequence, hardState: undefined, entries });
    else if (!this.#closed) this.#onDurable(last.sequence);
    return isWritten;
  }

  /** Whether there was space. */
  async #maybeAppend(entries: readonly Entry[]): Promise<boolean> {
    const { entrySteps, partition, storage } = this.#context;
    try {
      entrySteps?.writing(partition, entries);
      await storage.append(entries);
      entrySteps?.synced(partition, entries);
      return true;
    } catch (error) {
      if (!(error instanceof NoSpaceError)) throw error;
      this.#context.space.look();
      return false;
    }
  }

  /** Before all that came meanwhile, which may void some of it. */
  #putBack(write: QueuedWrite): void {
    this.#queue.unshift(write);
    this.queuedBytes += bytesOf(write);
    this.#isUrgent = true;
  }
}

/** How many of these are written at once, at least one: so many as fit into `WRITE_BYTES_MAX`. */
function countOfOnce(queue: readonly QueuedWrite[]): number {
  let bytes = 0;
  const excess = queue.findIndex((write, at) => {
    bytes += bytesOf(write);
    return at > 0 && bytes > WRITE_BYTES_MAX;
  });
  return excess < 0 ? queue.length : excess;
}

/**
 * What several writes amount to: the newest hard state, the last reset, and the entries that neither it nor a later
 * write voids.
 */
function merge(writes: readonly QueuedWrite[]): { hardState: HardState | undefined; reset: LogBase | undefined; entries: Entry[] } {
  let hardState: HardState | undefined;
  let reset: LogBase | undefined;
  let entries: Entry[] = [];
  for (const write of writes) {
    hardState = write.hardState ?? hardState;
    if (write.reset !== undefined) {
      reset = write.reset;
      entries = [];
    }
    const first = write.entries[0];
    if (first === undefined) continue;
    while (entries.length > 0 && (entries[entries.length - 1]?.index ?? 0) >= first.index) entries.pop();
    for (const entry of write.entries) entries.push(entry);
  }
  return { hardState, reset, entries };
}

function bytesOf(write: QueuedWrite): number {
  let bytes = 0;
  for (const entry of write.entries) bytes += entry.payload.length + ENTRY_OVERHEAD_BYTES;
  return bytes;
}
