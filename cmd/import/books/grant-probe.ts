// Checks the rights that an import needs before its first write. A scoped caller cannot read its grant, so it sends its
// requests with a time limit that has passed. The leader checks the grant first, and leaves the key unused.
import { LedgerlineError } from '@ledgerline/client';
import { CommandError, describeError } from '../../shared/exit.ts';
import type { ImportClient } from '../records/import-client.ts';
import type { RowFile } from './row-file.ts';

export const EXPIRED = { commitBefore: 1 } as const;
/** The results of a probe that the grant allows. */
const ALLOWED_CODES = ['TOO_LATE', 'DECLINED', 'KEY_REUSED', 'VOID'];

export async function isScoped({ accounts: { partition } }: RowFile, { ledger, signal }: ImportClient): Promise<boolean> {
  try {
    // This key is not UTF-8, so no key prefix covers it.
    await ledger.lookup({ named: Uint8Array.of(0xff) }, { partition, signal });
    return false;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'FORBIDDEN') return true;
    throw error;
  }
}

/** Throws unless the error of a probe shows that the request is allowed. `where` begins the message. */
export function checkProbe(error: unknown, where: string): void {
  const { code, message, hint, exit } = describeError(error);
  if (ALLOWED_CODES.includes(code)) return;
  throw new CommandError(`${where}: ${message}`, {
    exit,
    code,
    hint: `${hint}. This run wrote nothing: run the same command again`,
    cause: error,
  });
}
