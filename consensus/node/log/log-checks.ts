// Consistency checks of the log: against a received append before it is processed, and against the key index and the
// state store at startup. Their failures cannot be repaired automatically, so the errors state what differs and where.

import { equalBytes } from '#model/bytes.js';
import type { Status } from '../../core/interface.ts';
import type { StateProgress } from '../../ports/state-store.ts';
import type { Message, PeerMessage } from '../../vocabulary/messages.ts';
import type { Entry, EntryBody, LogBase, LogPosition, NodeId } from '../../vocabulary/types.ts';
import { DivergenceError, LostEntriesError, RolledBackError } from '../background/events.ts';

export type ReceivedAppend = Extract<PeerMessage, { readonly entries: unknown }>;

/**
 * Returns the reason to drop the append. Returns `undefined` if it is valid, or if this log does not match its previous
 * entry, in which case the core rejects it. `previous` is the local entry at `previousIndex`, if any. The same index
 * and term must imply the same history (Raft §5.3); otherwise this throws `DivergenceError`.
 */
export function checkReceivedAppend(options: {
  readonly partition: number;
  readonly from: NodeId;
  readonly append: ReceivedAppend;
  readonly previous: LogBase | undefined;
}): string | undefined {
  const { partition, from, append, previous } = options;
  const { previousIndex, previousTerm } = append.message;
  if (previous?.term !== previousTerm) return undefined;
  if (!equalBytes(previous.digest, append.digestBefore)) {
    throw new DivergenceError(
      `partition ${partition}: the log of this node differs from that of ${from} at index ${previousIndex}, term ${previousTerm}: the chain digest is ` +
        `${hexOf(previous.digest)} here and ${hexOf(append.digestBefore)} there, so one of the two logs is corrupt, was tampered with, or was rolled back`,
    );
  }
  return offsetMismatch(append.entries, previous.nextOffset);
}

/**
 * The commit index in a heartbeat never exceeds what this node has acknowledged to that leader. If the log is shorter,
 * the disk was rolled back during the leader's term, and this throws `RolledBackError`. A node with a claim is exempt,
 * because the core advances it past the term in which it acknowledged the lost entries. Returns the message.
 */
export function checkedMessage({ partition, message }: PeerMessage, status: () => Pick<Status, 'term' | 'lastIndex' | 'claim'>): Message {
  if (message.kind !== 'heartbeat') return message;
  const own = status();
  if (message.term < own.term || own.claim !== undefined || message.commit <= own.lastIndex) return message;
  throw new RolledBackError(
    `partition ${partition}: the log of this node ends at entry ${own.lastIndex}, but it acknowledged committed entries to ${message.from}, up to index ${message.commit}: ` +
      'its data directory is an old copy, or its disk lost fsynced writes',
  );
}

/**
 * The key index and the state store hold only applied, and therefore locally durable, data, so they are never ahead of
 * the log. If one is, the log has lost entries that may have been acknowledged (for example, a corrupt last write that
 * looks torn), and this node's votes and responses cannot be trusted. Claimed entries do not count as lost: if they
 * were applied they are committed, and peers restore them before the claim is cleared.
 */
export function checkNothingLost(options: {
  readonly partition: number;
  /** The last entry of the log. */
  readonly last: StateProgress;
  readonly claim: LogPosition | undefined;
  readonly indexedThrough: number;
  readonly state: StateProgress;
}): void {
  const { partition, last, claim, indexedThrough, state } = options;
  if (claim === undefined && indexedThrough > last.offset) {
    throw new LostEntriesError(
      `partition ${partition}: the key index was written when offset ${indexedThrough} was applied here, but the log ends at offset ${last.offset}: ` +
        'the log has lost its tail, or the key index belongs to a different log',
    );
  }
  if (state.index > Math.max(last.index, claim?.index ?? 0)) {
    throw new LostEntriesError(
      `partition ${partition}: the state was written when entry ${state.index} was applied here, but the log ends at entry ${last.index}: ` +
        'the log has lost its tail, or the state belongs to a different log',
    );
  }
}

/** The log base immediately after this entry, which the next entry must match. */
export function baseAfter({ index, term, firstOffset, count, digest }: Entry): LogBase {
  return { index, term, nextOffset: firstOffset + count, digest };
}

function hexOf(digest: Uint8Array): string {
  return Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Checks that the offsets of the entries continue from `nextOffset`. Returns the reason if they do not. */
function offsetMismatch(entries: readonly EntryBody[], nextOffset: number): string | undefined {
  let expected = nextOffset;
  for (const entry of entries) {
    if (entry.firstOffset !== expected) return `its first offset is ${entry.firstOffset}, not ${expected}`;
    expected += entry.count;
  }
  return undefined;
}
