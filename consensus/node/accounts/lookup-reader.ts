// Reads the log entries that the leader needs to decide reversals and operations on holds.

import { reportedHolds } from '../../accounts/reported-holds.ts';
import type { UnreadableLegs } from '../../accounts/rule-context.ts';
import type { AccountLookup } from '../../ledger/account-lookup.ts';
import { ArchiveUnavailableError, LostHistoryError } from '../../ports/archive.ts';
import { withoutSettings } from '../../vocabulary/effects.ts';
import type { PartitionContext } from '../background/context.ts';
import { type ArchiveWait, sharedWait } from '../log/archive-fetches.ts';
import type { AccountHistory } from './account-history.ts';
import type { Original } from './recent-originals.ts';

/** The most log entries and transactions that one lookup round reads for a message. They bound the client's delay. */
const ENTRIES_MAX = 64;
const TRANSACTIONS_MAX = 512;
/** A round starts no read after this time, so that on a slow disk the client gets results before it resends. */
const ROUND_MS = 250;
/** Once a message has this many mutations cached, a round reads only one transaction. No reversal has that many. */
const CACHED_MUTATIONS_MAX = 32 * 1024;
/**
 * How long a round waits for the archive. All later transactions of the client's stream wait too, so a reversal whose
 * target takes longer is refused. The fetch continues, and the client's retry finds the result.
 */
const ARCHIVE_WAIT_MS = 50;

export interface AccountLookupRequest {
  readonly offsets: ReadonlySet<number>;
  readonly into: AccountLookup;
  /** Whether the message has been refused, or its client has left. */
  readonly isAbandoned: () => boolean;
}

export async function runAccountLookups(context: PartitionContext, history: AccountHistory, request: AccountLookupRequest): Promise<void> {
  const { offsets, into, isAbandoned } = request;
  let cached = 0;
  for (const mutations of into.mutations.values()) if (typeof mutations !== 'string') cached += mutations.length;
  const { timers } = context;
  const wait = sharedWait(timers, ARCHIVE_WAIT_MS, 'decision');
  const endsAt = timers.monotonic() + ROUND_MS;
  const entries = new Set<number>();
  for (const offset of [...offsets].slice(0, TRANSACTIONS_MAX)) {
    const recent = offset < history.firstOffset ? undefined : history.originals.get(offset);
    const original = recent ?? (await readOriginal(history, offset, wait, entries));
    into.mutations.set(offset, typeof original === 'string' ? original : original.mutations);
    if (typeof original !== 'string') {
      if (original.holds !== undefined) into.holds.set(offset, original.holds);
      cached += original.mutations.length;
      if (cached >= CACHED_MUTATIONS_MAX) return;
    }
    if (entries.size === ENTRIES_MAX || timers.monotonic() >= endsAt || isAbandoned()) return;
  }
}

/** Adds the index of the entry to `entries`. */
async function readOriginal(
  history: AccountHistory,
  offset: number,
  wait: ArchiveWait,
  entries: Set<number>,
): Promise<Original | UnreadableLegs> {
  const logged = await history.transactionAt(offset, wait).catch((error: unknown) => {
    if (error instanceof LostHistoryError) return error.place === 'log' ? ('lost' as const) : ('compacted' as const);
    if (error instanceof ArchiveUnavailableError) return 'archive-unavailable' as const;
    throw error;
  });
  // A failed read counts as an entry of its own.
  entries.add(typeof logged === 'string' ? -offset : logged.entry.index);
  if (typeof logged === 'string') return logged;
  const mutations = withoutSettings(logged.posted.mutations());
  const holds = mutations.some((mutation) => 'digest' in mutation) ? reportedHolds(logged.posted.decodeOutcome()) : undefined;
  const original = { mutations, holds };
  history.originals.add(offset, original);
  return original;
}
