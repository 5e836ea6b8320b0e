// Writes log lines synchronously, but without ever blocking. If the disk is full or the reader of a pipe has
// stalled, lines wait in a bounded buffer. Pino's own writer would block the whole process instead.
import { writeSync } from 'node:fs';
import type { DestinationStream } from 'pino';
import { escapedText } from '../../rpc/formats/printable.ts';

/** The buffer limit. Further lines are dropped, and their number is logged once writing resumes. */
const BUFFER_BYTES_MAX = 1024 * 1024;
/** The retry interval for buffered lines when no new line triggers a write. */
const RETRY_MS = 1_000;

/** The level and message of the event `lines-missing`. */
export const LINES_MISSING = ['warn', 'dropped log lines that could not be written'] as const;

interface LineWriterOptions {
  readonly fd: number;
  /** Builds the line that reports how many lines were dropped. */
  readonly droppedLine: (lines: number) => string;
}

class LineWriter implements DestinationStream {
  #fd: number;
  readonly #droppedLine: (lines: number) => string;
  readonly #buffer: Buffer[] = [];
  #bufferedBytes = 0;
  #dropped = 0;
  #retry: NodeJS.Timeout | undefined;

  constructor({ fd, droppedLine }: LineWriterOptions) {
    // Accessing `process.stdout` makes a pipe non-blocking, so a write to a full one fails with EAGAIN.
    this.#fd = fd === 1 ? process.stdout.fd : fd;
    this.#droppedLine = droppedLine;
  }

  /** Redirects buffered and future lines to `fd`. Returns the previous descriptor, which the caller must close. */
  moveTo(fd: number): number {
    const before = this.#fd;
    this.#fd = fd === 1 ? process.stdout.fd : fd;
    return before;
  }

  write(line: string): void {
    // JSON leaves C1 controls and direction characters unescaped, and logs are read on terminals.
    const bytes = Buffer.from(escapedText(line));
    if (this.#bufferedBytes > 0 && this.#bufferedBytes + bytes.length > BUFFER_BYTES_MAX) {
      this.#dropped++;
      return;
    }
    this.#push(bytes);
    this.#flush();
  }

  #push(bytes: Buffer): void {
    this.#buffer.push(bytes);
    this.#bufferedBytes += bytes.length;
  }

  #flush(): void {
    clearTimeout(this.#retry);
    for (;;) {
      const next = this.#buffer[0];
      if (next === undefined) {
        if (this.#dropped === 0) return;
        this.#push(Buffer.from(this.#droppedLine(this.#dropped)));
        this.#dropped = 0;
        continue;
      }
      let written: number;
      try {
        written = writeSync(this.#fd, next);
      } catch {
        this.#retry = setTimeout(() => this.#flush(), RETRY_MS).unref();
        return;
      }
      this.#bufferedBytes -= written;
      if (written === next.length) this.#buffer.shift();
      else this.#buffer[0] = next.subarray(written);
    }
  }
}

/** Creates a writer for a file or pipe that may be temporarily unwritable. `base` has the fields of every line. */
export function lineWriter(fd: number, base: Readonly<Record<string, unknown>> = {}): LineWriter {
  const event = 'lines-missing';
  const [level, msg] = LINES_MISSING;
  const droppedLine = (lines: number): string =>
    `${JSON.stringify({ level, time: new Date().toISOString(), ...base, event, lines, msg })}\n`;
  return new LineWriter({ fd, droppedLine });
}
