// Distinguishes an outage, which ends by itself, from a failure that needs an operator. Supervisors restart a feed
// only after the exit statuses of an outage or a crash.
import { LedgerlineError } from '@ledgerline/client';
import { isTransientError } from '@ledgerline/client/internal';
import { CommandError, describeError, EXIT } from '../shared/exit.ts';

/** Returns the error with the exit status 3 or 4, or `undefined` if it is not an outage. */
export function outageOf(cause: unknown): CommandError | undefined {
  const { exit, code, message, hint } = describeError(cause);
  if (exit === EXIT.unreachable || exit === EXIT.noQuorum) return new CommandError(message, { exit, code, hint, cause });
  const outage = { exit: EXIT.unreachable, code: 'UNREACHABLE', cause };
  if (LedgerlineError.is(cause) && cause.retryable && code !== 'FORBIDDEN') return new CommandError(message, { ...outage, code, hint });
  if (!isTransientError(cause)) return undefined;
  return new CommandError(`PostgreSQL is unavailable: ${message}`, { ...outage, hint: 'check the server, and try again' });
}
