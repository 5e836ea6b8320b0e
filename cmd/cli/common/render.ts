// The renderer of every command, for `-o table|json|ndjson`. Data goes to stdout; notes, progress and errors go to
// stderr.

import { escapedLine, escapedText } from '../../../rpc/formats/printable.ts';
import type { ErrorReport } from '../../shared/exit.ts';

export const OUTPUT_FORMATS = ['table', 'json', 'ndjson'] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

/** The output streams: `process.stdout` and `process.stderr`, or a test's buffers. */
export interface Streams {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Adds the connection flags of the running command to the commands that a message suggests. */
  readonly completeCommands?: (text: string) => string;
}

/** Writes a stream of records as a JSON array, as NDJSON or as text. Call `end` once. */
export interface RecordWriter {
  /** `json` is one line of JSON. `text` builds the line or lines for table output. */
  record(json: string, text: () => string | readonly string[]): void;
  end(): void;
}

/**
 * Escapes control and direction characters in all output, because users' text could use them to hide or reorder other
 * text. Output to a pipe is escaped too, because a pager or `ssh` passes it on to a terminal.
 */
export class Renderer {
  readonly format: OutputFormat;
  readonly #streams: Streams;

  constructor(format: OutputFormat, streams: Streams) {
    this.format = format;
    this.#streams = { ...streams, out: (text) => streams.out(escapedText(text)), err: (text) => streams.err(escapedText(text)) };
  }

  /** Prints the result of a command: one line of JSON, or `text()` for table output. */
  document(value: unknown, text: () => string): void {
    this.jsonDocument(JSON.stringify(value), () => this.withFlags(text()));
  }

  /** Like `document`, for serialized JSON. The text may contain user data, so no flags are added to it. */
  jsonDocument(json: string, text: () => string): void {
    this.#streams.out(`${this.format === 'table' ? text() : json}\n`);
  }

  /** Streams records. `table` prints each one immediately and unaligned, because a tail is unbounded. */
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

  /** Prints an informational message to stderr, as one line. */
  note(text: string): void {
    this.#streams.err(`${escapedLine(this.withFlags(text))}\n`);
  }

  /** The text with the connection flags of the running command added to each command in it. */
  withFlags(text: string): string {
    return this.#streams.completeCommands?.(text) ?? text;
  }

  /** Prints an error with its next step: as text for table output, and otherwise as one line of JSON. */
  error(described: ErrorReport): void {
    const report = { ...described, hint: this.withFlags(described.hint) };
    if (this.format === 'table') {
      const unknown = report.outcome === 'unknown' ? ' (outcome unknown)' : '';
      const hint = report.hint === '' ? '' : `\n  next step: ${report.hint}`;
      // A line break in a quoted value must not begin a line that looks like a result or a next step.
      const message = report.message.replaceAll('\t', '\\t').replace(/\n(?: {1,4})?/g, '\n    ');
      this.#streams.err(`ledgerline: ${report.code}: ${message}${unknown}${hint}\n`);
      return;
    }
    this.#streams.err(`${JSON.stringify({ error: report })}\n`);
  }
}
