// Writes one snapshot file in the background, throttled so that it does not slow down submissions.

import type { SpaceAllocation } from '../../ports/disk-space.ts';
import { KeysUnavailableError, NoSpaceError } from '../../ports/errors.ts';
import { namedKeyRecords } from '../../ports/snapshot-records.ts';
import { type SnapshotSection, type SnapshotWriter, storeOf } from '../../ports/snapshot-store.ts';
import { AssertionError, assert } from '../../vocabulary/assert.ts';
import { SNAPSHOT_BYTES_PER_SECOND } from '../../vocabulary/limits.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { SnapshotHeader, SnapshotInfo } from '../../vocabulary/types.ts';
import { ClosedError } from '../background/closable-timers.ts';
import type { PartitionContext } from '../background/context.ts';

/** The burst allowance of the rate limit, for a writer that was delayed by a busy event loop. */
const CATCH_UP_MS = 100;

/** A non-fatal failure to write a snapshot. `cause` has the reason. */
export class SnapshotWriteError extends Error {}

export type WriterContext = Pick<PartitionContext, 'partition' | 'snapshots' | 'keyIndex' | 'timers' | 'closableTimers'>;

interface WriterOptions {
  readonly header: SnapshotHeader;
  /** The caller releases it. */
  readonly allocation: SpaceAllocation;
  /** Called between records, and throws to cancel. */
  readonly check: () => void;
}

export class PacedWriter {
  readonly #context: WriterContext;
  readonly #header: SnapshotHeader;
  readonly #writer: SnapshotWriter;
  readonly #allocation: SpaceAllocation;
  readonly #check: () => void;
  /** The monotonic time at which the rate limit allows the next write. */
  #dueAt: number;

  private constructor(context: WriterContext, parts: WriterOptions & { writer: SnapshotWriter }) {
    this.#context = context;
    this.#header = parts.header;
    this.#writer = parts.writer;
    this.#allocation = parts.allocation;
    this.#check = parts.check;
    this.#dueAt = context.timers.monotonic();
  }

  /** All methods reject with `SnapshotWriteError` or `NoSpaceError` if the file cannot be written. */
  static async create(context: WriterContext, options: WriterOptions): Promise<PacedWriter> {
    const writer = await writing(() => storeOf(context.snapshots, options.header).create(options.header));
    return new PacedWriter(context, { ...options, writer });
  }

  /** Appends one record. */
  async add(section: SnapshotSection, record: Uint8Array, bytesPerSecond = SNAPSHOT_BYTES_PER_SECOND): Promise<void> {
    this.#check();
    await writing(() => this.#writer.write(section, record));
    this.#allocation.wrote(record.length);
    await this.#pause(record.length, bytesPerSecond);
  }

  /** Appends the named keys up to the offset of the snapshot, from the key index. */
  async addNamedKeys(): Promise<void> {
    const { keyIndex, partition } = this.#context;
    const throughOffset = this.#header.nextOffset - 1;
    const keys = await keyIndex.all(partition);
    try {
      this.#check();
      assert(keys.appliedOffset >= throughOffset, 'the key index holds all keys of a snapshot');
      for await (const record of namedKeyRecords(keys, { throughOffset })) await this.add('named-keys', record, SNAPSHOT_BYTES_PER_SECOND);
    } finally {
      await keys.close();
    }
  }

  /** See `SnapshotWriter.finish`. */
  finish(): Promise<SnapshotInfo> {
    return writing(() => this.#writer.finish((bytes) => this.#pause(bytes, SNAPSHOT_BYTES_PER_SECOND)));
  }

  /** See `SnapshotWriter.abort`. */
  abort(): Promise<void> {
    return this.#writer.abort();
  }

  async #pause(bytes: number, bytesPerSecond: number): Promise<void> {
    this.#check();
    this.#allocation.check();
    const now = this.#context.timers.monotonic();
    this.#dueAt = Math.max(this.#dueAt, now - CATCH_UP_MS) + (bytes * 1000) / bytesPerSecond;
    if (this.#dueAt > now) await this.#context.closableTimers.wait(Math.ceil(this.#dueAt - now));
  }
}

/**
 * Reports a non-fatal snapshot failure, and rethrows any other error. `NoSpaceError` is non-fatal: the snapshot does
 * not fit, or a full disk invalidates the views of the state and the key index.
 */
export function reportFailure(
  { partition, observe }: Pick<PartitionContext, 'partition' | 'observe'>,
  index: number,
  error: unknown,
): void {
  if (!(error instanceof SnapshotWriteError || error instanceof NoSpaceError || error instanceof KeysUnavailableError)) throw error;
  observe({ kind: 'snapshot-failed', partition, index, why: messageOf(error instanceof SnapshotWriteError ? error.cause : error) });
}

/** Wraps failures of snapshot files in `SnapshotWriteError`. Failed assertions and cancellation pass through. */
export async function writing<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof AssertionError || error instanceof ClosedError || error instanceof SnapshotWriteError) throw error;
    throw new SnapshotWriteError('the snapshot cannot be written', { cause: error });
  }
}
