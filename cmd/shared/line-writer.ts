// Writes log lines synchronously while their destination keeps up. If its disk is full, slow or hung, or the reader of
// a pipe has stalled, lines wait in a bounded buffer. Pino's own writer would block the whole process instead.
import { fstatSync, writeSync } from 'node:fs';
import type { DestinationStream } from 'pino';
import { escapedText } from '../../rpc/formats/printable.ts';
import { FileThread } from './file-thread.ts';

/** The buffer limit. Further lines are dropped, and their number is logged once writing resumes. */
const BUFFER_BYTES_MAX = 1024 * 1024;
/** The retry interval for buffered lines when no new line triggers a write. */
const RETRY_MS = 1_000;
/** The event loop waits for a file for at most `WAIT_MS` in each `WAIT_PERIOD_MS`. */
const WAIT_MS = 20;
const WAIT_PERIOD_MS = 1_000;
/** How long a process waits for its last lines. */
const FLUSH_MS = 1_000;

/** The level and message of the event `lines-missing`. */
export const LINES_MISSING = ['warn', 'dropped log lines that could not be written'] as const;

interface LineWriterOptions {
  readonly fd: number | undefined;
  /** Builds the line that reports how many lines were dropped. */
  readonly droppedLine: (lines: number) => string;
}

class LineWriter implements DestinationStream {
  #fd: number | undefined;
  /** Whether `#fd` is non-blocking. Writes to anything else go through `#thread`. */
  #isPipe = false;
  #ownsFd = false;
  #thread: FileThread | undefined;
  #isWriting = false;
  #period = { endsAt: 0, waitedMs: 0 };
  readonly #droppedLine: (lines: number) => string;
  readonly #buffer: Buffer[] = [];
  #bufferedBytes = 0;
  #dropped = 0;
  #retry: NodeJS.Timeout | undefined;

  constructor({ fd, droppedLine }: LineWriterOptions) {
    this.#droppedLine = droppedLine;
    if (fd !== undefined) this.moveTo(fd);
  }

  /** Redirects buffered and future lines to a descriptor of the caller. If it is a pipe, it must be non-blocking. */
  moveTo(fd: number): void {
    // Accessing `process.stdout` makes a pipe non-blocking, so a write to a full one fails with EAGAIN.
    const stat = fstatSync(fd === 1 ? process.stdout.fd : fd);
    this.#use(fd, { isPipe: stat.isFIFO() || stat.isSocket(), ownsFd: false });
  }

  /** Redirects buffered and future lines to the end of a file. Rejects if it cannot be opened. */
  async open(path: string): Promise<void> {
    this.#thread ??= new FileThread();
    this.#use(await this.#thread.call('open', path, 'a'), { isPipe: false, ownsFd: true });
  }

  /** Blocks briefly until the lines are written, and returns false if the file hangs. Also runs at exit. */
  readonly flush = (): boolean => {
    this.#thread?.wait(FLUSH_MS);
    process.off('exit', this.flush);
    return !this.#isWriting;
  };

  #use(fd: number, { isPipe, ownsFd }: { readonly isPipe: boolean; readonly ownsFd: boolean }): void {
    if (this.#ownsFd && this.#fd !== undefined) this.#thread?.start('close', [this.#fd], () => undefined);
    this.#fd = fd;
    this.#isPipe = isPipe;
    this.#ownsFd = ownsFd;
    this.#writeBuffer();
  }

  write(line: string): void {
    // JSON leaves C1 controls and direction characters unescaped, and logs are read on terminals.
    const bytes = Buffer.from(escapedText(line));
    if (this.#bufferedBytes > 0 && this.#bufferedBytes + bytes.length > BUFFER_BYTES_MAX) {
      this.#dropped++;
      return;
    }
    this.#push(bytes);
    const wasBehind = this.#isWriting;
    this.#writeBuffer();
    if (!wasBehind && this.#isWriting) this.#waitBriefly();
  }

  #waitBriefly(): void {
    const startedAt = performance.now();
    if (startedAt >= this.#period.endsAt) this.#period = { endsAt: startedAt + WAIT_PERIOD_MS, waitedMs: 0 };
    this.#thread?.wait(WAIT_MS - this.#period.waitedMs);
    this.#period.waitedMs += performance.now() - startedAt;
  }

  #push(bytes: Buffer): void {
    this.#buffer.push(bytes);
    this.#bufferedBytes += bytes.length;
  }

  #writeBuffer(): void {
    clearTimeout(this.#retry);
    while (this.#fd !== undefined && !this.#isWriting) {
      const next = this.#buffer[0];
      if (next === undefined) {
        if (this.#dropped === 0) return;
        this.#push(Buffer.from(this.#droppedLine(this.#dropped)));
        this.#dropped = 0;
      } else if (this.#isPipe) {
        try {
          this.#consume(next, writeSync(this.#fd, next));
        } catch {
          this.#retryLater();
          return;
        }
      } else {
        this.#writeInThread(this.#fd);
      }
    }
  }

  /** One write takes all buffered lines, so that a slow file catches up. */
  #writeInThread(fd: number): void {
    const bytes = Buffer.concat(this.#buffer.splice(0));
    this.#buffer.push(bytes);
    this.#isWriting = true;
    process.on('exit', this.flush);
    this.#thread ??= new FileThread();
    this.#thread.start('write', [fd, bytes], (reply) => {
      this.#isWriting = false;
      process.off('exit', this.flush);
      if ('error' in reply) return this.#retryLater();
      this.#consume(bytes, reply.value);
      this.#writeBuffer();
    });
  }

  #consume(first: Buffer, writtenBytes: number): void {
    this.#bufferedBytes -= writtenBytes;
    if (writtenBytes === first.length) this.#buffer.shift();
    else this.#buffer[0] = first.subarray(writtenBytes);
  }

  #retryLater(): void {
    this.#retry = setTimeout(() => this.#writeBuffer(), RETRY_MS).unref();
  }
}

/** Without `fd`, lines are buffered until `open` or `moveTo`. `base` has the fields of every line. */
export function lineWriter(fd: number | undefined, base: Readonly<Record<string, unknown>> = {}): LineWriter {
  const event = 'lines-missing';
  const [level, msg] = LINES_MISSING;
  const droppedLine = (lines: number): string =>
    `${JSON.stringify({ level, time: new Date().toISOString(), ...base, event, lines, msg })}\n`;
  return new LineWriter({ fd, droppedLine });
}
