// Tracks the free space of the disk that all partitions share. It polls periodically, and subtracts the bytes written
// between polls. It admits the background writers, and reports whether the disk is full; the partitions decide how to
// react.

import type { FreeBytes } from '../../ports/disk.ts';
import { type DiskSpace, SPACE_PRIORITIES, type SpaceAllocation, type SpacePriority } from '../../ports/disk-space.ts';
import { NoSpaceError } from '../../ports/errors.ts';
import type { Cancel, Timers } from '../../ports/timers.ts';
import { SPACE_CHECK_MS } from '../../vocabulary/limits.ts';
import type { NodeEvent } from './events.ts';

/**
 * A snapshot or merge starts only if this share of its size stays free above the reserve, and stops at half of that. It
 * thus deletes its file before payments reach the reserve, and does not start again at once.
 */
const HEADROOM_SHARE = 1 / 4;
/** Half of this covers what the state store and other programs usually write between two polls. */
const HEADROOM_BYTES_MAX = 64 * 1024 * 1024;

interface Writer {
  readonly priority: SpacePriority;
  readonly bytes: number;
  written: number;
  /** A writer that was stopped is `deleted` from its release until a poll has seen the freed space. */
  state: 'writing' | 'stopped' | 'deleted';
}

export class FreeSpace implements DiskSpace {
  readonly #freeBytes: FreeBytes;
  readonly #reserveBytes: number;
  readonly #observe: (event: NodeEvent) => void;
  readonly #cancel: Cancel;
  readonly #lowListeners: (() => void)[] = [];
  readonly #changeListeners: (() => void)[] = [];
  #polling: Promise<void> | undefined;
  #isClosed = false;
  /** The result of the last poll. `undefined` before the first poll, and the disk then counts as not full. */
  #free: number | undefined;
  #written = 0;
  /** Ordered by priority, and then by age. */
  #writers: Writer[] = [];
  #reportedFull = false;

  constructor(options: {
    readonly freeBytes: FreeBytes;
    readonly reserveBytes: number;
    readonly timers: Pick<Timers, 'every'>;
    readonly observe: (event: NodeEvent) => void;
  }) {
    this.#freeBytes = options.freeBytes;
    this.#reserveBytes = options.reserveBytes;
    this.#observe = options.observe;
    this.#cancel = options.timers.every(SPACE_CHECK_MS, () => this.poll());
    this.poll();
  }

  /** The estimated free bytes, or 0 before the first poll. */
  get freeBytes(): number {
    return Math.max(0, (this.#free ?? 0) - this.#written);
  }

  /** Whether free space is below the reserve. */
  get isFull(): boolean {
    return !this.#hasRoomFor(0);
  }

  setAside(bytes: number, priority: SpacePriority): SpaceAllocation | undefined {
    const writer: Writer = { priority, bytes, written: 0, state: 'writing' };
    const writers = [...this.#writers, writer].sort((left, right) => rankOf(left.priority) - rankOf(right.priority));
    if (!this.#canAdmit(writer, writers)) return undefined;
    this.#writers = writers;
    return {
      wrote: (count) => {
        writer.written += count;
        this.wrote(count);
      },
      check: () => this.#check(writer),
      release: () => this.#release(writer),
    };
  }

  /** Whether a writer that is refused with this priority may fit once others have finished. */
  hasWritersBefore(priority: SpacePriority): boolean {
    // An immediate writer frees nothing, and may itself wait for space.
    return this.#writers.some((other) => other.priority !== 'immediate' && rankOf(other.priority) <= rankOf(priority));
  }

  #canAdmit(writer: Writer, writers: readonly Writer[]): boolean {
    if (writer.priority === 'immediate') return true;
    const mayUseReserve = writer.priority === 'essential' && !this.hasWritersBefore('essential');
    if (mayUseReserve && writer.bytes <= this.freeBytes) return true;
    return !this.isFull && this.#hasRoomFor(bytesNeeded(writer, writers) + headroomOf(writer));
  }

  #check(writer: Writer): void {
    if (rankOf(writer.priority) <= rankOf('essential')) return;
    if (!this.isFull && this.#hasRoomFor(bytesNeeded(writer, this.#writers) + headroomOf(writer) / 2)) return;
    writer.state = 'stopped';
    throw new NoSpaceError('not enough free disk space');
  }

  #release(writer: Writer): void {
    if (writer.state === 'writing') this.#writers = this.#writers.filter((other) => other !== writer);
    else writer.state = 'deleted';
    if (writer.priority !== 'immediate') this.poll();
  }

  /** Whether this many more bytes would leave the reserve free. */
  #hasRoomFor(bytes: number): boolean {
    return this.#free === undefined || this.#free - this.#written - bytes >= this.#reserveBytes;
  }

  /** Records bytes that were submitted to the disk. */
  wrote(bytes: number): void {
    this.#written += bytes;
    this.#reportChange();
  }

  /** Polls the disk now, for callers that suspect it is full. */
  poll(): void {
    void this.measure();
  }

  measure(): Promise<void> {
    this.#polling ??= this.#poll().finally(() => {
      this.#polling = undefined;
    });
    return this.#polling;
  }

  /** Calls `listener` after every poll that finds less than the reserve. */
  onLow(listener: () => void): void {
    this.#lowListeners.push(listener);
  }

  /** Calls `listener` when `isFull` changes, possibly while a write is being queued. */
  onChanged(listener: () => void): void {
    this.#changeListeners.push(listener);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }

  async #poll(): Promise<void> {
    if (this.#isClosed) return;
    const deleted = this.#writers.filter(({ state }) => state === 'deleted');
    const before = this.#written;
    try {
      this.#free = await this.#freeBytes();
      // Bytes written during the poll may be missing from its result, so they are still subtracted.
      this.#written -= before;
    } catch {
      // The previous result minus the bytes written since is still the best estimate.
    }
    this.#writers = this.#writers.filter((writer) => !deleted.includes(writer));
    this.#reportChange();
    if (this.isFull) for (const listener of this.#lowListeners) listener();
  }

  #reportChange(): void {
    if (this.isFull === this.#reportedFull) return;
    this.#reportedFull = this.isFull;
    const bytes = { freeBytes: this.freeBytes, reserveBytes: this.#reserveBytes };
    this.#observe({ kind: this.isFull ? 'space-low' : 'space-back', ...bytes });
    for (const listener of this.#changeListeners) listener();
  }
}

function rankOf(priority: SpacePriority): number {
  return SPACE_PRIORITIES.indexOf(priority);
}

function deletesItsFile({ priority }: Writer): boolean {
  return priority === 'snapshot' || priority === 'merge';
}

function headroomOf(writer: Writer): number {
  return deletesItsFile(writer) ? Math.min(HEADROOM_SHARE * Math.max(writer.bytes, writer.written), HEADROOM_BYTES_MAX) : 0;
}

/**
 * What this writer and those before it have yet to write, less what the others would free by stopping. If the writer
 * needs that space, they fail their next check.
 */
function bytesNeeded(writer: Writer, writers: readonly Writer[]): number {
  const position = writers.indexOf(writer);
  let bytes = 0;
  for (const [at, other] of writers.entries()) {
    if (at <= position && other.state === 'writing') bytes += Math.max(0, other.bytes - other.written);
    else if (deletesItsFile(other)) bytes -= other.written;
  }
  return bytes;
}
