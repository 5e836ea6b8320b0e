// Probes the client addresses of peers (docs/internals/consensus.md#client-addresses).

import type { Member, NodeId } from '../vocabulary/types.ts';

/** `inconclusive`: another node or program replied, or DNS is unavailable. Clients may still reach the node. */
export type ProbeResult = 'reached' | 'missed' | 'inconclusive';

export type ProbeTarget = Pick<Member, 'id' | 'clientAddress'>;

export interface AddressProber {
  /** Whether the peer is connected, so that a failed probe shows a fault of its client address. */
  canProbe(node: NodeId): boolean;
  /** Resolves within `timeoutMs`, and never rejects. */
  probe(target: ProbeTarget, timeoutMs: number): Promise<ProbeResult>;
  /** Whether this node's own client port has more connections than it can accept, so that probes of it may fail. */
  isPortBusy(): boolean;
}
