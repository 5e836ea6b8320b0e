// The trace of `ledgerline serve --trace FILE`: one JSON object per line, as described in consensus/core/TRACE.md. Each
// step is written before the node executes it, so after a kill -9 the trace contains every externally visible step. The
// file is never fsynced.

import { fstatSync, openSync, readSync } from 'node:fs';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { jsonLine } from '../../rpc/formats/printable.ts';
import { CommandError } from '../shared/exit.ts';
import { FileThread } from '../shared/file-thread.ts';

/** The node waits for each write, so tracing stops once consecutive slow writes have taken this long. */
const DELAY_MS_MAX = 3_000;

export interface TraceFileOptions {
  /** The file is appended to, and is created if it is missing. */
  readonly path: string;
  /** Called once if a write fails or hangs. Tracing then stops, because a trace with a gap is useless. */
  readonly onFailure: (error: unknown) => void;
}

export class TraceFile {
  /** The run number of the last record that was already in the file, or 0 if there is none. */
  readonly lastRun: number;
  readonly #onFailure: (error: unknown) => void;
  readonly #thread: FileThread;
  #file: number | undefined;
  #delayMs = 0;

  /** Throws `CommandError` if the file cannot be opened for appending. */
  constructor({ path, onFailure }: TraceFileOptions) {
    this.#onFailure = onFailure;
    let end: string;
    try {
      this.#file = openSync(path, 'a+');
      end = readTail(this.#file);
    } catch (error) {
      const hint = 'name a file in an existing, writable directory';
      throw new CommandError(`the trace cannot be written: ${messageOf(error)}`, { code: 'TRACE', hint });
    }
    this.#thread = new FileThread();
    this.lastRun = Number([...end.matchAll(/"run":([0-9]+)/g)].at(-1)?.[1] ?? 0);
    // Terminate a line that was torn when an earlier process was killed.
    if (end !== '' && !end.endsWith('\n')) this.#write('\n');
  }

  /** Writes the records of one step. Never throws. */
  write(records: readonly object[]): void {
    if (this.#file === undefined) return;
    let lines = '';
    for (const record of records) lines += `${jsonLine(JSON.stringify(record))}\n`;
    this.#write(lines);
  }

  /** Idempotent. */
  close(): void {
    if (this.#file !== undefined) this.#thread.start('close', [this.#file], () => this.#thread.close());
    this.#file = undefined;
  }

  #write(text: string): void {
    if (this.#file === undefined) return;
    let rest = Buffer.from(text);
    let failure: string | undefined;
    while (rest.length > 0 && failure === undefined) {
      this.#thread.start('write', [this.#file, rest], (reply) => {
        if ('error' in reply) failure = reply.error.message;
        else rest = rest.subarray(reply.value);
      });
      const waitedMs = this.#thread.wait(DELAY_MS_MAX - this.#delayMs);
      this.#delayMs = waitedMs === 0 ? 0 : this.#delayMs + waitedMs;
      if (this.#thread.isBusy) failure = `its writes have delayed the node for ${DELAY_MS_MAX} ms`;
    }
    if (failure === undefined) return;
    this.close();
    this.#onFailure(new Error(failure));
  }
}

/** How much of the end of the file is searched for the last run number: enough for several records. */
const TAIL_BYTES = 64 * 1024;

function readTail(file: number): string {
  const { size } = fstatSync(file);
  const end = Buffer.alloc(Math.min(size, TAIL_BYTES));
  return end.toString('utf8', 0, readSync(file, end, 0, end.length, size - end.length));
}
