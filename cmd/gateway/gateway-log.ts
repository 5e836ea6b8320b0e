// The gateway's log: JSON lines in the format of a node's log. Successful requests are not logged.
import { type Logger, pino } from 'pino';
import { lineWriter } from '../shared/line-writer.ts';
import { redacted } from '../shared/redact.ts';
import { TOKEN_PATTERN } from './token-file.ts';

/** Logs to a file descriptor, which the caller closes. */
export function openGatewayLog(fd: number, level: 'info' | 'warn' = 'info'): Logger {
  const base = { pid: process.pid };
  const writer = lineWriter(fd, base);
  return pino(
    { level, base, timestamp: pino.stdTimeFunctions.isoTime, formatters: { level: (label) => ({ level: label }) } },
    // A caller can put its token anywhere, such as in a path that an error message quotes.
    { write: (line) => writer.write(redacted(line).replace(TOKEN_PATTERN, '(left out)')) },
  );
}
