// Explains KEY_REUSED to an import. The usual cause is a row that has paid and is now read differently, so the SDK's
// advice to use another key would pay it twice.
import { LedgerlineError } from '@ledgerline/client';

/** `undefined` for any other error, and if the key has paid nothing. */
export function reusedKeyHint(error: unknown, partition: number): string | undefined {
  if (!LedgerlineError.is(error) || error.code !== 'KEY_REUSED' || error.offset === undefined || error.declined !== undefined)
    return undefined;
  const scoped = `or as a scoped caller \`ledgerline accounts transaction KEY --partition ${partition}\``;
  return `this id is already committed: compare with \`ledgerline get ${error.offset} --partition ${partition}\`, ${scoped}. Keep the id, because the row would commit again under a new one. A rerun needs the same --encoding as the first run`;
}
