// The one renderer of every command: `-o table|json|ndjson`. Data goes to stdout; notes, progress and errors go to
// stderr.
import type { ErrorReport } from './exit.ts';
import { escapedLine, escapedText } from './printable.ts';

export const OUTPUT_FORMATS = ['table', 'json', 'ndjson'] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

/** Where text goes: `process.stdout` and `process.stderr`, or a test's buffers. */
export interface Streams {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Adds the connection flags of the running command to the commands that a message suggests. */
  readonly completeCommands?: (text: string) => string;
}

/** A stream of records of one kind: a JSON array, a line of JSON each, or text. Call `end` once. */
export interface RecordWriter {
  /** `json` is one line of JSON; `text` makes the line for a human, or several. */
  record(json: string, text: () => string | readonly string[]): void;
  end(): void;
}

/** The data of a transaction could use control characters to hide the text before them. So people see none. */
export class Renderer {
  readonly format: OutputFormat;
  readonly #streams: Streams;

  constructor(format: OutputFormat, streams: Streams) {
    this.format = format;
    this.#streams = streams;
  }

  /** The one result of a command: one line of JSON, or what `text` makes for a human. */
  document(value: unknown, text: () => string): void {
    this.jsonDocument(JSON.stringify(value), () => this.withFlags(text()));
  }

  /** As `document`, for a value that is JSON already. The text may hold user data, so no flags are added to it. */
  jsonDocument(json: string, text: () => string): void {
    this.#streams.out(`${this.format === 'table' ? escapedText(text()) : json}\n`);
  }

  /** Records as they come. `table` prints each one at once: a tail has no end, so its columns cannot be aligned. */
  records(): RecordWriter {
    const { format } = this;
    const write = this.#streams.out;
    let count = 0;
    return {
      record(json, text) {
        const separator = count === 0 ? '[' : ',\n';
        count++;
        if (format === 'table')
          write(
            [text()]
              .flat()
              .map((line) => `${escapedLine(line)}\n`)
              .join(''),
          );
        else if (format === 'ndjson') write(`${json}\n`);
        else write(`${separator}${json}`);
      },
      end() {
        if (format === 'json') write(count === 0 ? '[]\n' : ']\n');
      },
    };
  }

  /** Something a human wants to know beside the data. */
  note(text: string): void {
    this.#streams.err(`${escapedText(this.withFlags(text))}\n`);
  }

  /** The text with the connection flags of the running command added to each command in it. */
  withFlags(text: string): string {
    return this.#streams.completeCommands?.(text) ?? text;
  }

  /** An error with its next step; one line of JSON unless a human reads. */
  error(described: ErrorReport): void {
    const report = { ...described, hint: this.withFlags(described.hint) };
    if (this.format === 'table') {
      const unknown = report.outcome === 'unknown' ? ' (outcome unknown)' : '';
      const hint = report.hint === '' ? '' : `\n  next step: ${report.hint}`;
      this.#streams.err(escapedText(`ledgerline: ${report.code}: ${report.message}${unknown}${hint}\n`));
      return;
    }
    this.#streams.err(`${JSON.stringify({ error: report })}\n`);
  }
}
