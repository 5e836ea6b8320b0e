// Recognizes the entries of a journal that this ledger has exported. The id of an entry is its position in the journal,
// and not the key of its transaction, so an import would post it again.
import { type AccountKey, LedgerlineError } from '@ledgerline/client';
import { journalText } from '../../../rpc/formats/posting-export.ts';
import { ignoring } from '../../shared/assets.ts';
import type { ImportClient } from '../records/import-client.ts';
import { isUnused } from './predicted-declines.ts';
import type { RowFile } from './row-file.ts';
import type { FileTransfer, Leg } from './transfer-rows.ts';

/** A journal has only the day of the value date, and its export and import may be in different time zones. */
const DATE_SHIFT_MS_MAX = 3 * 86_400_000;

/** Whether the entry is not imported yet, and its code is the key of a transaction that it repeats. */
export async function repeatsExported(entry: FileTransfer, file: RowFile, client: ImportClient): Promise<boolean> {
  return (await isExported(entry, file, client)) && (await isUnused(entry.key, file, client));
}

async function isExported({ heading, legs, effectiveAt = 0 }: FileTransfer, file: RowFile, { signal }: ImportClient): Promise<boolean> {
  if (heading === undefined || heading.code === '') return false;
  try {
    const found = await file.accounts.transaction(keyOfCode(heading.code), { signal }).catch(ignoring('FORBIDDEN', 'INVALID'));
    return (
      found?.status === 'committed' &&
      `${journalText(heading.description)} | `.startsWith(`${found.type} | `) &&
      Math.abs(found.effectiveAt - effectiveAt) < DATE_SHIFT_MS_MAX &&
      // `--signs` may have inverted the legs.
      totalOf(found.legs) === totalOf(legs)
    );
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
    // The key is used, but cannot be compared. A number may be a check number that equals an imported position.
    return !/^\d+$/.test(heading.code);
  }
}

function keyOfCode(code: string): AccountKey {
  const text = journalText(code);
  const base64 = /^base64 (\S+)$/.exec(text)?.[1];
  return base64 === undefined ? text : Buffer.from(base64, 'base64');
}

function totalOf(legs: readonly Leg[]): bigint {
  return legs.reduce((sum, { from, to, amount }) => (from === to ? sum : sum + amount), 0n);
}
