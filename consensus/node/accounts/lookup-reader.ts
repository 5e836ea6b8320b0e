// Reads the key index records and log entries that the leader needs to decide reversals and operations on holds.

import { reportedHolds } from '../../accounts/reported-holds.ts';
import type { AccountLookup, RequiredLookups } from '../../ledger/account-lookup.ts';
import { ArchiveUnavailableError, LostHistoryError } from '../../ports/archive.ts';
import type { PartitionContext } from '../background/context.ts';
import { readKeys } from '../background/key-reads.ts';
import { sharedWait } from '../log/archive-fetches.ts';
import type { AccountHistory } from './account-history.ts';

/** The most log entries and transactions that one lookup round reads for a message. They bound the client's delay. */
const ENTRIES_MAX = 64;
const TRANSACTIONS_MAX = 512;
/** Once a message has this many mutations cached, a round reads only one transaction. No reversal has that many. */
const CACHED_MUTATIONS_MAX = 32 * 1024;
/**
 * How long a round waits for the archive. All later transactions of the client's stream wait too, so a reversal whose
 * target takes longer is refused. The fetch continues, and the client's retry finds the result.
 */
const ARCHIVE_WAIT_MS = 50;

export interface AccountLookupRequest {
  readonly wanted: RequiredLookups;
  /** The ledger's applied offset, read in the synchronous step that lists `wanted` and calls `runAccountLookups`. */
  readonly appliedOffset: number;
  readonly into: AccountLookup;
}

export async function runAccountLookups(context: PartitionContext, history: AccountHistory, request: AccountLookupRequest): Promise<void> {
  const { wanted, appliedOffset, into } = request;
  const records = await readKeys(context, [...wanted.ids.values()]);
  for (const [at, text] of [...wanted.ids.keys()].entries()) into.records.set(text, { record: records[at], appliedOffset });
  let cached = 0;
  for (const mutations of into.mutations.values()) if (typeof mutations !== 'string') cached += mutations.length;
  const wait = sharedWait(context.timers, ARCHIVE_WAIT_MS);
  const entries = new Set<number>();
  for (const offset of [...wanted.offsets].slice(0, TRANSACTIONS_MAX)) {
    if (entries.size === ENTRIES_MAX) return;
    const logged = await history.transactionAt(offset, wait).catch((error: unknown) => {
      if (error instanceof LostHistoryError) return 'compacted' as const;
      if (error instanceof ArchiveUnavailableError) return 'archive-unavailable' as const;
      throw error;
    });
    // A failed read counts as an entry of its own.
    entries.add(typeof logged === 'string' ? -offset : logged.entry.index);
    // The rules do not read settings, which may be large.
    const mutations = typeof logged === 'string' ? logged : logged.posted.mutations().filter((mutation) => !('settings' in mutation));
    into.mutations.set(offset, mutations);
    if (typeof logged === 'string' || typeof mutations === 'string') continue;
    if (mutations.some((mutation) => 'digest' in mutation)) into.holds.set(offset, reportedHolds(logged.posted.decodeOutcome()));
    cached += mutations.length;
    if (cached >= CACHED_MUTATIONS_MAX) return;
  }
}
