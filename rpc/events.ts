// The events of the RPC layer: one per state change, never one per message. cmd/server formats them as log lines.
import type { WireResult } from '#protocol';
import type { NodeId } from '../consensus/vocabulary/types.ts';
import type { Role } from './roles.ts';

/** The two streams to a peer: `control` for votes, heartbeats and acknowledgements, `bulk` for entries. */
export type LaneName = 'control' | 'bulk';

/** Why a node refuses a peer. The names are those of peer.proto. */
export type PeerRefusalCode =
  | 'OTHER_CLUSTER'
  | 'UNKNOWN_NODE'
  | 'OTHER_INCARNATION'
  | 'WRONG_NODE'
  | 'PROTOCOL'
  | 'FORMING'
  | 'MALFORMED'
  | 'REPLACED'
  | 'REMOVED'
  | 'ROLLED_BACK';

/** One node's refusal of another. `detail` ends with what the operator should do. */
export interface PeerRefusal {
  readonly code: PeerRefusalCode;
  readonly detail: string;
}

/** The identity of a caller. */
export interface CallerFields {
  /** The name in its valid certificate. */
  readonly who?: string;
  /** The party for which it acts as a proxy. The node does not verify this name. */
  readonly onBehalfOf?: string;
  /** The call is exempt from the pause after a restore. */
  readonly reconcile?: true;
  /** The effective role. `unprotected`: the connection has no TLS and declares no role, so it is not restricted. */
  readonly role?: Role | 'unprotected' | undefined;
}

/** The details of an audited action. They never include keys or payloads. */
export interface ActionDetails {
  readonly partition?: number;
  readonly index?: number;
  readonly fromIndex?: number;
  readonly offset?: number;
  readonly fromOffset?: number;
  readonly toOffset?: number;
  /** The number of transactions that a replay has committed. */
  readonly count?: number;
  /** The bytes sent to the client since the previous report of the same call. */
  readonly bytes?: number;
  readonly change?: 'add' | 'promote' | 'update' | 'remove' | 'replace';
  readonly member?: string;
  /** The node that replaces `member`. */
  readonly by?: string;
  /** The addresses of a new or updated member. */
  readonly peer?: string;
  readonly client?: string;
  readonly force?: boolean;
  /** `to` is the requested leader, and `leader` is the actual one. */
  readonly to?: string;
  readonly leader?: string;
  /** An account and its new values. A limit is a decimal integer, or `none`. */
  readonly account?: string;
  readonly asset?: string;
  readonly min?: string;
  readonly max?: string;
  readonly status?: string;
  /** Such as `day=100,timeZone=UTC`, or `none`. */
  readonly budget?: string;
  readonly budgetGroups?: readonly string[];
  /** The amount of a forced capture, or of a forced leg from `account` to `to`. */
  readonly amount?: string;
  /** The end of a closed period, in RFC 3339. */
  readonly before?: string;
  /** The name of a grant, its key prefix, its lists, and its limit on holds. */
  readonly grant?: string;
  readonly keyPrefix?: string;
  readonly rights?: Readonly<Record<string, readonly string[]>>;
  readonly holdsMax?: number;
  /** The outcome is that of an earlier attempt with the same idempotency key. */
  readonly duplicate?: boolean;
}

export interface ClientAction extends CallerFields, ActionDetails {
  readonly kind: 'client-acted';
  readonly remote: string;
  readonly act:
    | 'change-members'
    | 'finalize-upgrade'
    | 'take-snapshot'
    | 'transfer-leadership'
    | 'settle-key'
    | 'reconcile'
    | 'replay'
    | 'resume'
    | 'open-account'
    | 'update-account'
    | 'force-transfer'
    | 'force-capture'
    | 'force-reversal'
    | 'close-period'
    | 'set-grant'
    | 'revoke-grant'
    | 'read-entries'
    | 'read-snapshot'
    | 'read-accounts'
    | 'read-log'
    | 'read-state';
  readonly outcome: 'done' | 'unchanged' | 'begun' | 'sent' | 'refused' | 'declined' | 'forbidden' | 'unknown';
  readonly reason?: string;
}

export interface ClientRefusal extends CallerFields {
  readonly kind: 'client-refused';
  readonly remote: string;
  readonly call: string;
  readonly code: string;
  readonly detail: string;
}

export type RpcEvent =
  /** A client exceeded a rate limit, and is being throttled. `by` is the key in the configuration section `limits`. */
  | { readonly kind: 'client-slowed'; readonly client: string; readonly by: string }
  /** The peer accepted this node's stream. */
  | { readonly kind: 'peer-connected'; readonly node: NodeId; readonly lane: LaneName; readonly address: string }
  /** The stream to a peer ended or could not be opened. Repeated failures with the same reason are reported once. */
  | { readonly kind: 'peer-lost'; readonly node: NodeId; readonly lane: LaneName; readonly address: string; readonly reason: string }
  /** A peer refused this node. */
  | {
      readonly kind: 'peer-refused-us';
      readonly node: NodeId;
      readonly lane: LaneName;
      readonly address: string;
      readonly refusal: PeerRefusal;
    }
  /** This node refused a peer. `node` is the id that the peer claims, which is unverified. */
  | { readonly kind: 'peer-refused'; readonly node: string; readonly remote: string; readonly refusal: PeerRefusal }
  /** This node accepted a peer's stream. */
  | {
      readonly kind: 'peer-accepted';
      readonly node: NodeId;
      readonly lane: LaneName;
      readonly remote: string;
      readonly version: string | undefined;
    }
  /** Messages to a peer are dropped because its queue is full. Reported once, until messages flow again. */
  | { readonly kind: 'peer-queue-full'; readonly node: NodeId; readonly lane: LaneName; readonly bytes: number }
  /** A client sent something invalid, and its stream was closed. */
  | ClientRefusal
  /** A client changed the cluster or the limits of an account, resolved a key or exported data, or tried to. */
  | ClientAction
  /** A certificate has `scoped` and the higher `role`, so no grant limits it. */
  | { readonly kind: 'scoped-role-ignored'; readonly name: string; readonly role: string }
  /** The certificate at the other end is no longer valid, so the connection was closed. */
  | {
      readonly kind: 'certificate-ended';
      readonly name: string;
      readonly remote: string;
      readonly why: 'expired' | 'revoked' | 'untrusted';
    };

/** The log message of `scoped-role-ignored`. */
export const SCOPED_ROLE_IGNORED =
  'a scoped certificate also has a higher role, so no grant limits it: revoke it, and issue one with one role';

/** Receives events for the log. Must not throw. */
export type LogRpc = (event: RpcEvent) => void;

/** Creates the node's spans for transactions that the client traces. Must not throw. */
export interface SubmitTracer {
  /**
   * Called when a transaction with a `traceparent` arrives. The returned function is called with the result, unless the
   * client has disconnected by then.
   */
  received(partition: number, traceparent: string): (result: WireResult) => void;
}

/** Receives the measurements of submit calls, for metrics. Must not throw. */
export interface ClientMeter {
  /**
   * Called for each message with transactions. The returned function is called when the last of them is answered,
   * unless that one was refused.
   */
  received(partition: number): () => void;
  /** A transaction was refused. */
  refused(partition: number, code: string): void;
}
