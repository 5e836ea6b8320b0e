// Finds the keys of a resent batch in the log. The key index needs one random read for each key, whereas a job that is
// run again repeats the order of the log, so one entry has hundreds of its keys. Keys that the log does not have there
// are left to the index.

import type { Ledger } from '../../ledger/ledger.ts';
import { ArchiveUnavailableError } from '../../ports/archive.ts';
import type { Entry, Submission } from '../../vocabulary/types.ts';
import type { AccountHistory } from '../accounts/account-history.ts';
import { isFinished, type WaitingMessage } from './waiting-messages.ts';

/** With fewer submissions left in the message, reading the index costs less than decoding an entry. */
export const REPEATED_SUBMISSIONS_MIN = 32;
/** The most entries that one round reads. They bound the delay of its results. */
export const REPEATED_ENTRIES_MAX = 8;

interface Parts {
  readonly ledger: Pick<Ledger, 'appliedOffset' | 'keysOf'>;
  readonly history: Pick<AccountHistory, 'isArchived' | 'transactionAt'>;
}

/** The offset that the submission at this position probably has, if the two before it were committed consecutively. */
export function expectedOffset({ submissions, lookups }: WaitingMessage, position: number): number | undefined {
  if (submissions.length - position < REPEATED_SUBMISSIONS_MIN) return undefined;
  const offset = lookups[position - 1]?.record?.offset;
  return offset !== undefined && lookups[position - 2]?.record?.offset === offset - 1 ? offset + 1 : undefined;
}

/** Records the results of the submissions from position `first` on, for as long as they follow the log. */
export async function findRepeatedKeys(message: WaitingMessage, first: number, parts: Parts): Promise<void> {
  const { submissions, lookups } = message;
  const { ledger } = parts;
  for (let position = first, entries = 0; entries < REPEATED_ENTRIES_MAX; entries++) {
    const offset = expectedOffset(message, position);
    const entry = offset === undefined ? undefined : await maybeReadEntry(offset, parts);
    if (entry === undefined || isFinished(message)) return;
    const keys = ledger.keysOf(entry);
    const start = position;
    for (; position < submissions.length; position++) {
      const { key } = submissions[position] as Submission;
      const record = key.kind === 'named' ? keys.get(key.id) : undefined;
      if (record === undefined) break;
      lookups[position] = { record, appliedOffset: ledger.appliedOffset };
    }
    if (position === start) return;
  }
}

/** The applied entry with this offset, if the node's own log has it intact. */
async function maybeReadEntry(offset: number, { ledger, history }: Parts): Promise<Entry | undefined> {
  if (offset > ledger.appliedOffset || history.isArchived(offset)) return undefined;
  const logged = await history.transactionAt(offset, { ms: 0, purpose: 'receipt' }).catch((error: unknown) => {
    // The entry was compacted during the read.
    if (error instanceof ArchiveUnavailableError) return undefined;
    throw error;
  });
  return typeof logged === 'object' ? logged.entry : undefined;
}
