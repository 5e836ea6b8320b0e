// The log of a gateway or a feed: JSON lines in the format of a node, without secrets.
import { type Logger, pino } from 'pino';
import { lineWriter } from './line-writer.ts';
import { redacted } from './redact.ts';

export interface ProcessLogOptions {
  readonly level?: 'info' | 'warn';
  /** Removes the secrets that `redacted` does not recognize. */
  readonly redact?: (line: string) => string;
  /** Called before each line is written. */
  readonly onLine?: () => void;
}

/** Logs to a file descriptor, which the caller closes. */
export function openProcessLog(fd: number, { level = 'info', redact = (line) => line, onLine }: ProcessLogOptions = {}): Logger {
  const base = { pid: process.pid };
  const writer = lineWriter(fd, base);
  return pino(
    { level, base, timestamp: pino.stdTimeFunctions.isoTime, formatters: { level: (label) => ({ level: label }) } },
    {
      write: (line) => {
        onLine?.();
        writer.write(redact(redacted(line)));
      },
    },
  );
}
