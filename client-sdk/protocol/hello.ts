// The handshake messages of client and node, protocol version negotiation, and the constants that both sides share.

/** The range of protocol versions that this code supports, inclusive. */
export const PROTOCOL_MIN = 1;
export const PROTOCOL_MAX = 4;
/** The first version with scoped tails, and with a tail's `assets`, `callers`, `accountPrefixes` and `declined`. */
export const PROTOCOL_FOLLOW = 3;
/** The first version whose nodes accept larger submit messages. */
const PROTOCOL_LARGE_SUBMITS = 3;
/** The first version whose statements have `withData`. */
export const PROTOCOL_STATEMENT_DATA = 4;

/** The most transactions in one submit message, by the highest version of the node. Splitting it blocks the node. */
export function messageTransactionsMax(protocol: number): number {
  return protocol < PROTOCOL_LARGE_SUBMITS ? 4_096 : 8_192;
}

export interface ClientHello {
  /** Cluster id; `undefined` on first contact. */
  readonly cluster: string | undefined;
  readonly protocolMin: number;
  readonly protocolMax: number;
  readonly client: string;
}

export interface ServerHello {
  readonly cluster: string;
  readonly node: string;
  readonly incarnation: string;
  readonly protocol: number;
  /** The software version of the node. The SDK refuses a node that sends none, or a malformed one. */
  readonly version?: string;
}

/** The `version` field of a hello. It is omitted if the value is missing or unsafe to display. */
export function versionField(reported: string | null | undefined): { readonly version?: string } {
  return typeof reported === 'string' && /^[0-9A-Za-z.+-]{1,64}$/.test(reported) ? { version: reported } : {};
}

/** The oldest release with whose nodes the SDK and the nodes of this one work. */
export const OLDEST_NODE_VERSION = '0.8.0';
/** The lowest version that the SDK requests. Every node of `OLDEST_NODE_VERSION` supports it. */
export const PROTOCOL_REQUIRED = 3;

/** Whether the `version` of a hello precedes `OLDEST_NODE_VERSION`. The first release sent none. */
export function isOutdatedNode(version: string | undefined): boolean {
  const [major = 0, minor = 0] = (version ?? '').split('.').map(Number);
  const [oldestMajor = 0, oldestMinor = 0] = OLDEST_NODE_VERSION.split('.').map(Number);
  return !(major > oldestMajor || (major === oldestMajor && minor >= oldestMinor));
}

/** The highest protocol version that both sides support, or `undefined` if there is none. */
export function commonProtocol(other: { readonly protocolMin: number; readonly protocolMax: number }): number | undefined {
  const highest = Math.min(PROTOCOL_MAX, other.protocolMax);
  return highest >= Math.max(PROTOCOL_MIN, other.protocolMin) ? highest : undefined;
}

/** The metadata of a Submit call whose client accepts absent balances: see "Scoped callers" in client.proto. */
export const ACCEPTS_METADATA = { key: 'ledgerline-accepts', value: 'omissions' } as const;

/** Trailer of a failed call: one of `StatusCode`. */
export const CODE_TRAILER = 'ledgerline-code';
/** Sent with `FORBIDDEN`: an index into `DENIALS`. */
export const DENIAL_TRAILER = 'ledgerline-denial';
export const DENIALS = [undefined, 'scope', 'role', 'proxy', 'scoped-proxy', 'certificate', 'caller-certificate', 'metadata'] as const;
/** Sent with `COMPACTED`: the first offset that can still be read. */
export const OFFSET_TRAILER = 'ledgerline-offset';
/** Sent with `COMPACTED` on a stream of entries: the first index that can still be read. */
export const INDEX_TRAILER = 'ledgerline-index';
/** Sent with `COMPACTED`: the index and last offset of the node's newest snapshot, if it has one. */
export const SNAPSHOT_INDEX_TRAILER = 'ledgerline-snapshot-index';
export const SNAPSHOT_OFFSET_TRAILER = 'ledgerline-snapshot-offset';

/** The value of `CODE_TRAILER` when a call fails without a response message. */
export type StatusCode =
  | 'WRONG_CLUSTER'
  | 'VERSION_SKEW'
  | 'FORBIDDEN'
  | 'UNKNOWN_PARTITION'
  | 'UNKNOWN_SNAPSHOT'
  | 'INVALID'
  | 'COMPACTED'
  | 'SHUTTING_DOWN'
  | 'OVERLOADED';

/** A node sends a heartbeat at least this often on every stream. */
export const HEARTBEAT_MS = 250;
/** The largest message that either side accepts: one batch of 8 MiB plus framing. */
export const MESSAGE_BYTES_MAX = 9 * 1024 * 1024;
/** The maximum time that a state read may wait for the node's state to catch up. */
export const STATE_WAIT_MS_MAX = 10_000;
/** The HTTP/2 flow-control window of both sides. The default of 64 KiB halves the throughput. */
export const FLOW_CONTROL_WINDOW_BYTES = 8 * 1024 * 1024;
/**
 * The `detail` of a LEADERSHIP_LOST refusal that makes the SDK fail the call as if its deadline had passed. Only the
 * proxy of a chaos run sends it.
 */
export const FORCED_TIMEOUT = 'a chaos run has forced a timeout';
