// The messages that wait for admission, and their streams. admission.ts owns their order and position, and
// message-lookups.ts their lookups.

import type { AccountLookup } from '../../ledger/account-lookup.ts';
import type { NamedKeyLookup } from '../../ledger/ledger.ts';
import type { ClusterFormat } from '../../ports/cluster-format.ts';
import type { CommittedReply, SubmitReply } from '../../ports/service.ts';
import type { Submission } from '../../vocabulary/types.ts';

export interface Message {
  readonly submissions: readonly Submission[];
  readonly reply: SubmitReply;
  readonly committed: CommittedReply | undefined;
  /** See `SubmitStream.submit`. */
  readonly requestId: number | undefined;
}

export interface WaitingMessage extends Message {
  readonly stream: Stream;
  /** On the monotonic clock. */
  readonly arrivedAt: number;
  bytes: number;
  /** The position of the next submission to admit. */
  next: number;
  /** The key index results, by position in the message. */
  readonly lookups: (NamedKeyLookup | undefined)[];
  /** The result that `lookups` has for the transfers whose keys the filters of the index rule out. */
  screened: NamedKeyLookup | undefined;
  /** A round of lookups is queued or running. */
  isLookingUp: boolean;
  accountLookup: AccountLookup | undefined;
  /** The latest rounds that have read the disk: the value of `next` at which they started, and their number. */
  rounds: { readonly position: number; readonly count: number } | undefined;
  /** The reads of the latest round, until admission has used them. */
  reads: number;
  /**
   * The cluster format at the first flush during which the message was waiting. Transactions that need a higher one are
   * refused even after `upgrade finalize`, because they must not overtake earlier ones that the same flush refused.
   */
  format: ClusterFormat | undefined;
}

export class Stream {
  messages: WaitingMessage[] = [];
  /** The submissions of `messages` that are not admitted yet. */
  transactions = 0;
  closed = false;
  /** See `WriterOptions`. */
  isReconciling = false;
  /** The messages whose next round of lookups has not started, oldest first. It may include finished ones. */
  readonly queued: WaitingMessage[] = [];
  /** The sum of `reads` of the messages. */
  reads = 0;
  /** When a round for the stream last ended, and when it last shed load. On the monotonic clock. */
  servedAt = Number.NEGATIVE_INFINITY;
  shedAt = Number.NEGATIVE_INFINITY;
}

/** Whether every submission was admitted, refused or dropped. */
export function isFinished({ next, submissions }: WaitingMessage): boolean {
  return next === submissions.length;
}

/** The number of rounds that have read the disk since the message last advanced. */
export function roundsAtPosition({ rounds, next }: WaitingMessage): number {
  return rounds?.position === next ? rounds.count : 0;
}
