// The Raft messages of one partition: the RPCs of Raft Figure 2, plus pre-vote (thesis §9.6), leadership transfer
// (thesis §3.10) and heartbeats that carry ReadIndex rounds (thesis §6.4). The core produces and consumes these
// messages, and never sees the payload of an entry.
import type { FitnessReport } from './fitness.ts';
import type { EntryBody, NodeId } from './types.ts';

interface Addressed {
  readonly from: NodeId;
  readonly to: NodeId;
  /**
   * The sender's term. In a pre-vote request and in a granted pre-vote, the term in which the candidate would campaign.
   */
  readonly term: number;
}

export interface PreVoteRequest extends Addressed {
  readonly kind: 'pre-vote-request';
  readonly lastIndex: number;
  readonly lastTerm: number;
}
export interface PreVoteReply extends Addressed {
  readonly kind: 'pre-vote-reply';
  readonly granted: boolean;
}
export interface VoteRequest extends Addressed {
  readonly kind: 'vote-request';
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The leader asked the candidate to campaign (thesis §3.10), so voters bypass leader stickiness. */
  readonly isTransfer: boolean;
}
export interface VoteReply extends Addressed {
  readonly kind: 'vote-reply';
  readonly granted: boolean;
}

/**
 * AppendEntries. `terms[i]` and `sizes[i]` describe the entry at `previousIndex + 1 + i`. Both are empty if the message
 * only carries `commit` or probes a position. The core estimates the sizes of old entries. The driver corrects them,
 * and may send only a non-empty prefix of the entries; the reply then reports the last index that the follower
 * appended.
 */
export interface Append extends Addressed {
  readonly kind: 'append';
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly terms: readonly number[];
  /** The wire size of each entry. The receiver needs them for flow control if it becomes leader. */
  readonly sizes: readonly number[];
  readonly commit: number;
}
/** The follower's durable log matches the leader's up to `matchIndex`. */
export interface AppendAccepted extends Addressed {
  readonly kind: 'append-accepted';
  readonly matchIndex: number;
}
/**
 * The follower's log matches the leader's up to `matchIndex`, but may not be durable yet. Sent immediately, and only
 * with `acknowledge: received`. It affects only which entries the leader may acknowledge to clients.
 */
export interface AppendReceived extends Addressed {
  readonly kind: 'append-received';
  readonly matchIndex: number;
}
/**
 * The follower's log does not match the leader's at `rejectedIndex`. `hintIndex` and `hintTerm` are the last position
 * at or below it where the logs may agree, which lets the leader skip whole terms (Raft §5.3, as in etcd-io/raft).
 */
export interface AppendRejected extends Addressed {
  readonly kind: 'append-rejected';
  readonly rejectedIndex: number;
  readonly hintIndex: number;
  readonly hintTerm: number;
}

/**
 * The entries that the follower needs are compacted, so it must fetch and install the leader's snapshot at
 * `index`^`indexTerm`. Repeated with every heartbeat. The follower replies with `append-accepted` once it has committed
 * and persisted at least that position.
 */
export interface InstallSnapshot extends Addressed {
  readonly kind: 'install-snapshot';
  readonly index: number;
  readonly indexTerm: number;
}

/**
 * Leadership transfer (thesis §3.10): the receiver, whose log matches the leader's, campaigns immediately. May arrive
 * more than once.
 */
export interface TimeoutNow extends Addressed {
  readonly kind: 'timeout-now';
}

/**
 * `commit` never exceeds the follower's match index. `round` numbers the ReadIndex rounds, and is 0 before the first.
 */
export interface Heartbeat extends Addressed {
  readonly kind: 'heartbeat';
  readonly commit: number;
  readonly round: number;
  /**
   * No reply is needed: the follower has responded since the last quorum check, and nothing is in flight. A reply is
   * harmless.
   */
  readonly isQuiet?: true;
}
export interface HeartbeatReply extends Addressed {
  readonly kind: 'heartbeat-reply';
  readonly round: number;
}

export type Message =
  | PreVoteRequest
  | PreVoteReply
  | VoteRequest
  | VoteReply
  | Append
  | AppendAccepted
  | AppendReceived
  | AppendRejected
  | InstallSnapshot
  | TimeoutNow
  | Heartbeat
  | HeartbeatReply;

/** A clock probe or response, piggybacked on a message (node/clock). */
export interface ClockSample {
  /** The sender's clock, milliseconds since 1970. */
  readonly time: number;
  /**
   * In a request for the receiver's time, the sender's monotonic time in whole milliseconds, which the response echoes.
   * 0 if this is not a request.
   */
  readonly asks: number;
  /** The `asks` value of the request that this responds to, or 0. */
  readonly answers: number;
  /** The time according to the majority of the clocks, or 0 if the sender does not know it. */
  readonly majority: number;
}

/**
 * A message as the transport carries it. An append includes its entries and the chain digest of the preceding entry.
 * `isFull` is set if the sender's disk is full. `canWait` on an acknowledgement allows the leader to coalesce appends.
 */
export type PeerMessage =
  | {
      readonly partition: number;
      readonly message: Exclude<Message, Append>;
      readonly clock?: ClockSample;
      readonly isFull?: true;
      readonly canWait?: true;
      readonly fitness?: FitnessReport;
    }
  | { readonly partition: number; readonly message: Append; readonly entries: readonly EntryBody[]; readonly digestBefore: Uint8Array };
