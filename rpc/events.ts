// What rpc reports for the log: one event for a change of state, never one for each message. cmd makes log lines of
// them.
import type { WireResult } from '@ledgerline/client/internal';
import type { NodeId } from '../consensus/vocabulary/types.ts';
import type { Role } from './tls/roles.ts';

/** The two streams to a peer: `control` for votes, heartbeats and acknowledgements, `bulk` for entries. */
export type LaneName = 'control' | 'bulk';

/** Why a node refuses another one. The names are those of peer.proto. */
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

/** A refusal between nodes. `detail` ends with the next step. */
export interface PeerRefusal {
  readonly code: PeerRefusalCode;
  readonly detail: string;
}

/** Whom a valid certificate names. */
export interface CallerFields {
  readonly who?: string;
  /** `unprotected`: the connection has no TLS, so nobody can prove who he is. */
  readonly role?: Role | 'unprotected' | undefined;
}

/** What an act was about. Keys and payloads have no place here. */
export interface ActDetails {
  readonly partition?: number;
  readonly index?: number;
  readonly fromIndex?: number;
  readonly offset?: number;
  readonly fromOffset?: number;
  readonly toOffset?: number;
  /** Sent to the client since the previous report of the same call. */
  readonly bytes?: number;
  readonly change?: 'add' | 'promote' | 'update' | 'remove' | 'replace';
  readonly member?: string;
  /** The node that replaces it. */
  readonly by?: string;
  /** Addresses of a new member, or new ones of an old member. */
  readonly peer?: string;
  readonly client?: string;
  readonly force?: boolean;
  /** Who was to lead, and who does now. */
  readonly to?: string;
  readonly leader?: string;
}

export interface ClientAct extends CallerFields, ActDetails {
  readonly kind: 'client-acted';
  readonly remote: string;
  readonly act:
    | 'change-members'
    | 'take-snapshot'
    | 'transfer-leadership'
    | 'settle-key'
    | 'read-entries'
    | 'read-snapshot'
    | 'read-log'
    | 'read-state';
  readonly outcome: 'done' | 'unchanged' | 'begun' | 'sent' | 'refused' | 'unknown';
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
  /** A client has used up a rate, and is served more slowly. `by`: which key of the section `limits`. */
  | { readonly kind: 'client-slowed'; readonly client: string; readonly by: string }
  /** The peer accepted our stream. */
  | { readonly kind: 'peer-connected'; readonly node: NodeId; readonly lane: LaneName; readonly address: string }
  /** Our stream to a peer ended or could not be opened. Of several equal attempts only the first is reported. */
  | { readonly kind: 'peer-lost'; readonly node: NodeId; readonly lane: LaneName; readonly address: string; readonly reason: string }
  /** A peer refuses this node. */
  | {
      readonly kind: 'peer-refused-us';
      readonly node: NodeId;
      readonly lane: LaneName;
      readonly address: string;
      readonly refusal: PeerRefusal;
    }
  /** This node refuses another one. `node` is the id that it claims, without proof. */
  | { readonly kind: 'peer-refused'; readonly node: string; readonly remote: string; readonly refusal: PeerRefusal }
  /** Nodes of the first release do not say their version. */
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
  /** A client changed the cluster, settled a key or copied data, or tried to. */
  | ClientAct
  /** The certificate at the other end is no longer valid, so the connection was closed. */
  | {
      readonly kind: 'certificate-ended';
      readonly name: string;
      readonly remote: string;
      readonly why: 'expired' | 'revoked' | 'untrusted';
    };

/** Takes events for the log. Must not throw. */
export type LogRpc = (event: RpcEvent) => void;

/** Makes the spans of a node for transactions whose clients record one. Must not throw. */
export interface SubmitTracer {
  /**
   * A transaction came whose client says `traceparent`. What it returns is called with the answer, unless the client is
   * gone by then.
   */
  received(partition: number, traceparent: string): (result: WireResult) => void;
}

/** Takes what clients are answered, for whoever measures it. Must not throw. */
export interface ClientMeter {
  /**
   * Transactions came in one message. What it returns is called once the last of them is answered, unless that one was
   * refused.
   */
  received(partition: number): () => void;
  /** A transaction was refused. */
  refused(partition: number, code: string): void;
}
