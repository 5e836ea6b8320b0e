// Appends records to the audit log file without blocking callers. While the disk is full or slow, records wait in a
// bounded queue; on overflow they are dropped and counted. The file is only appended to, so it can be marked
// append-only.

import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { hasCode } from '../../../log/format/errors.ts';
import { FileThread } from '../file-thread.ts';
import { type AuditPosition, type AuditRecord, CHAIN_START, lineAfter } from './audit-line.ts';
import { interruptionOf, readEnd } from './last-line.ts';

/** Maximum number of queued lines, about half a kilobyte each. */
const QUEUE_MAX = 1_000;
/** Separate limit for bulk lines, one per opened or updated account. It exceeds what one transaction can produce. */
const BULK_QUEUE_MAX = 100_000;
/** Lines per write. Without batching, a busy event loop would limit the log to a few hundred lines a second. */
const WRITE_LINES_MAX = 256;
/** Delay before a failed write is retried. */
const RETRY_MS = 1_000;
/** A write that makes no progress for this long is reported as failed. */
const SLOW_MS = 5_000;

export interface AuditFileOptions {
  readonly path: string;
  /** The node id, which is written into every line. */
  readonly node: string;
  /** Called when writing fails, and then not again until `recovered` has been called. */
  readonly failed: (why: string) => void;
  readonly recovered: () => void;
  /** Called after each fsync with the last durable line. */
  readonly wrote: (end: AuditPosition) => void;
  /** Each write takes the whole queue. A flood of records then slows the process down instead of being dropped. */
  readonly drainsQueue?: boolean | undefined;
  /** For tests. */
  readonly retryMs?: number;
  readonly slowMs?: number;
}

/** A batch of consecutive lines, with the number and digest of the last one. */
interface Batch extends AuditPosition {
  readonly count: number;
  readonly bytes: Buffer;
}

export class AuditFile {
  readonly #options: AuditFileOptions;
  readonly #queue: AuditRecord[] = [];
  /** The records in `#queue` that are bulk lines. */
  readonly #bulk = new Set<AuditRecord>();
  readonly #thread = new FileThread();
  #file: number | undefined;
  /** The last complete line, or `undefined` until the file has been read. */
  #end: AuditPosition | undefined;
  /** The batch being written. `#written` counts its bytes that are already in the file. */
  #next: Batch = { ...CHAIN_START, count: 0, bytes: Buffer.alloc(0) };
  #written = 0;
  /** True if a crash left the last line without a newline. */
  #lacksNewline = false;
  #dropped = 0;
  /** Dropped lines that no `missing` record has reported yet. */
  #unreported = 0;
  #needsReopen = false;
  #hasFailed = false;
  #isClosing = false;
  #isClosed = false;
  #isWriting = false;
  #writing: Promise<void> | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(options: AuditFileOptions) {
    this.#options = options;
  }

  /** The number of queued lines. */
  get waiting(): number {
    return this.#queue.length;
  }

  /** The number of lines dropped because the queue was full. */
  get missing(): number {
    return this.#dropped;
  }

  /** Bulk lines have their own limit, so that they cannot displace other lines. */
  append(record: AuditRecord, { isBulk } = { isBulk: false }): void {
    if (isBulk ? this.#bulk.size >= BULK_QUEUE_MAX : this.#queue.length - this.#bulk.size >= QUEUE_MAX) {
      this.#dropped++;
      this.#unreported++;
      return;
    }
    this.#reportDropped();
    const stamped = this.#timestamped(record);
    this.#queue.push(stamped);
    if (isBulk) this.#bulk.add(stamped);
    this.#write();
  }

  /** Switches to a new file at the same path, after log rotation. */
  reopen(): void {
    this.#needsReopen = true;
    this.#write();
  }

  /** Flushes the queue, if possible, and closes the file. */
  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#writing;
    if (this.#queue.length > 0) {
      this.#write();
      await this.#writing;
    }
    clearTimeout(this.#retry);
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#writing;
    await this.#closeFile(this.#file);
    this.#thread.close();
  }

  /** Never rejects. The descriptor is released even if the call fails, so it must not be closed again. */
  async #closeFile(file: number | undefined): Promise<void> {
    if (file !== undefined) await this.#thread.call('close', file).catch(() => undefined);
  }

  #timestamped(record: AuditRecord): AuditRecord {
    return { time: new Date().toISOString(), node: this.#options.node, ...record };
  }

  #reportDropped(): void {
    if (this.#unreported > 0) this.#queue.push(this.#timestamped({ event: 'missing', lines: this.#unreported }));
    this.#unreported = 0;
  }

  #write(): void {
    if (this.#isWriting || this.#isClosed) return;
    this.#isWriting = true;
    clearTimeout(this.#retry);
    this.#writing = this.#writeAll();
  }

  /** Never rejects. */
  async #writeAll(): Promise<void> {
    const { slowMs = SLOW_MS, retryMs = RETRY_MS } = this.#options;
    const slow = setTimeout(() => this.#fail(`nothing was written for ${slowMs} ms`), slowMs).unref();
    try {
      do {
        const file = await this.#opened();
        const before = this.#end;
        while (await this.#writeNext(file)) slow.refresh();
        if (this.#end === undefined || this.#end === before) continue;
        await sync(this.#thread, file);
        this.#options.wrote(this.#end);
      } while (this.#queue.length > 0 || this.#needsReopen);
      if (this.#hasFailed) this.#options.recovered();
      this.#hasFailed = false;
    } catch (error) {
      this.#fail(messageOf(error));
      if (!this.#isClosing) this.#retry = setTimeout(() => this.#write(), retryMs).unref();
    }
    clearTimeout(slow);
    this.#isWriting = false;
  }

  #fail(why: string): void {
    if (!this.#hasFailed) this.#options.failed(why);
    this.#hasFailed = true;
  }

  /** Returns the file to write to. A partly written batch is always completed in the same file. */
  async #opened(): Promise<number> {
    if (this.#file !== undefined && (!this.#needsReopen || this.#written > 0)) return this.#file;
    this.#needsReopen = false;
    let file: number | undefined;
    try {
      file = await this.#thread.call('open', this.#options.path, 'a+', 0o600);
      await this.#resumeIn(file);
    } catch (error) {
      this.#needsReopen = true;
      await this.#closeFile(file);
      throw error;
    }
    await this.#closeFile(this.#file);
    this.#file = file;
    return file;
  }

  async #resumeIn(file: number): Promise<void> {
    const size = await this.#thread.call('size', file);
    if (this.#end !== undefined) {
      // Write a line to a new file immediately, so that the next startup can find the end of the chain there.
      if (size === 0 && this.#end.number > 0) this.#queue.unshift(this.#timestamped({ event: 'continued' }));
      return;
    }
    const end = await readEnd(this.#thread, { fd: file, size });
    const interruption = interruptionOf(end);
    if (interruption !== undefined) this.#queue.unshift(this.#timestamped(interruption));
    this.#lacksNewline = size > 0 && !end.endsWithNewline;
    this.#end = end.last;
  }

  /** Returns false if there is nothing to write to this file. */
  async #writeNext(file: number): Promise<boolean> {
    if (this.#written === 0) {
      if (this.#queue.length === 0 || this.#needsReopen) return false;
      this.#next = this.#nextBatch();
    }
    const { number, digest, count, bytes } = this.#next;
    while (this.#written < bytes.length) this.#written += await this.#thread.call('write', file, bytes.subarray(this.#written));
    this.#written = 0;
    this.#lacksNewline = false;
    this.#end = { number, digest };
    for (const record of this.#queue.splice(0, count)) this.#bulk.delete(record);
    this.#reportDropped();
    return true;
  }

  #nextBatch(): Batch {
    const records = this.#queue.slice(0, this.#options.drainsQueue ? undefined : WRITE_LINES_MAX);
    const parts: Buffer[] = this.#lacksNewline ? [Buffer.from('\n')] : [];
    let last = this.#end ?? CHAIN_START;
    for (const record of records) {
      const line = lineAfter(last, record);
      parts.push(line.bytes);
      last = line;
    }
    return { number: last.number, digest: last.digest, count: records.length, bytes: Buffer.concat(parts) };
  }
}

/** Ignores EINVAL, because pipes and some devices do not support fsync. */
async function sync(thread: FileThread, file: number): Promise<void> {
  try {
    await thread.call('datasync', file);
  } catch (error) {
    if (!hasCode(error, 'EINVAL')) throw error;
  }
}
