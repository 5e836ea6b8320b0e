// The id of an hledger entry is its position in the journal. An inserted entry gives the last one an unused id, under
// which it would be posted again, so the used ids are compared with the log before anything is sent.
import { LedgerlineError } from '@ledgerline/client';
import { CommandError, EXIT } from '../../shared/exit.ts';
import type { RowFile } from './row-file.ts';
import { type FileTransfer, legsText } from './transfer-rows.ts';

/** The number of reads in flight. */
const READS_MAX = 64;
const HINT =
  'nothing was sent: move new entries to the end of the journal, and correct an imported entry with a new one. A rerun needs the same --time-zone or LEDGERLINE_TIME_ZONE. Pass another --key-prefix only for another journal, because it posts every entry again';

/** Throws a `CommandError` if the id of an entry is committed with other legs or another date. */
export async function checkPositions(file: RowFile, entries: AsyncIterable<readonly FileTransfer[]>, signal: AbortSignal): Promise<void> {
  for await (const items of entries) {
    for (let at = 0; at < items.length; at += READS_MAX) {
      const page = items.slice(at, at + READS_MAX);
      const conflicts = await Promise.all(page.map((entry) => isConflict(entry, file, signal)));
      const entry = page[conflicts.indexOf(true)];
      if (entry === undefined) continue;
      const message = `${file.name}: line ${entry.line}: another entry was imported as '${entry.key}'`;
      throw new CommandError(message, { exit: EXIT.conflict, code: 'KEY_REUSED', hint: HINT });
    }
  }
}

async function isConflict({ key, legs, effectiveAt }: FileTransfer, { accounts }: RowFile, signal: AbortSignal): Promise<boolean> {
  try {
    const found = await accounts.transaction(key, { signal });
    return found?.status === 'committed' && (found.effectiveAt !== effectiveAt || legsText(found.legs) !== legsText(legs));
  } catch (error) {
    // The leader still compares the request when it is sent.
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return false;
    throw error;
  }
}
