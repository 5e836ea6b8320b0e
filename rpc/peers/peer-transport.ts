// Implements `PeerTransport` with two lanes to every other node. The receiving side is in peer-server.ts.

import type { ChannelCredentials } from '@grpc/grpc-js';
import type { LogEnds } from '../../consensus/ports/log-ends.ts';
import type { PeerTransport } from '../../consensus/ports/peer-requests.ts';
import type { LaneProgress } from '../../consensus/vocabulary/fitness.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { LogRpc } from '../events.ts';
import { isSamePeer, type Peer, type PeerDirectory } from './peer-directory.ts';
import { PeerLane, type PeerLaneOptions } from './peer-lane.ts';
import { type DialingNode, helloOf, protocolsOf } from './peer-service.ts';

export interface PeerTransportOptions extends DialingNode {
  /** Called before each stream is dialed. */
  readonly logEnds: () => LogEnds;
  readonly introducer: PeerLaneOptions['introducer'];
  /** The peers to dial. */
  readonly directory: PeerDirectory;
  readonly credentials: ChannelCredentials;
  readonly log: LogRpc;
  /** Messages to `node` were lost, because its stream broke or its queue was full. Never called from inside `send`. */
  readonly unreachable: (node: NodeId) => void;
  /**
   * The peer `by` refused a stream with `REMOVED`. Called again on each attempt. The peer may be wrong, because it lags
   * or has appended a change that never commits, so the owner decides whether to act on it.
   */
  readonly removed: (by: NodeId, detail: string) => void;
  /**
   * The peer `by` refused a stream with `ROLLED_BACK`: this node has lost entries that it acknowledged, and must stop.
   */
  readonly rolledBack: (by: NodeId, detail: string) => void;
}

interface Lanes {
  readonly peer: Peer;
  /** The values in this node's hello when the lanes were created. A later hello may have newer ones. */
  readonly memberSince: number;
  readonly protocolMin: number;
  readonly control: PeerLane;
  readonly bulk: PeerLane;
}

/** Keeps connections to all peers from `dial` until `close`. */
export class PipePeerTransport implements PeerTransport {
  readonly #options: PeerTransportOptions;
  readonly #lanes = new Map<NodeId, Lanes>();
  #isClosed = false;

  constructor(options: PeerTransportOptions) {
    this.#options = options;
  }

  /**
   * Starts dialing, and follows changes of the peers: dials new ones, disconnects removed ones, and redials those with
   * a new address or incarnation.
   */
  dial(): void {
    this.#options.directory.subscribe(() => this.#reconcile());
    this.#reconcile();
  }

  /** Appends use the bulk lane and all other messages the control lane, so that a vote never waits behind entries. */
  send(to: NodeId, message: PeerMessage): void {
    const lanes = this.#lanes.get(to);
    if (lanes === undefined) return;
    if (message.message.kind === 'append') lanes.bulk.send(message);
    else lanes.control.send(message);
  }

  /** Called when `from` has dialed this node, and is therefore reachable again. */
  resetBackoff(from: NodeId): void {
    const lanes = this.#lanes.get(from);
    lanes?.control.resetBackoff();
    lanes?.bulk.resetBackoff();
  }

  /** Whether this peer has accepted the control stream. */
  isConnected(node: NodeId): boolean {
    return this.#lanes.get(node)?.control.isOpen ?? false;
  }

  laneProgress(node: NodeId): LaneProgress {
    const lanes = this.#lanes.get(node);
    return { control: lanes?.control.pollProgress() ?? 0, bulk: lanes?.bulk.pollProgress() ?? 0 };
  }

  /** The state of the streams to each peer, for status and metrics. */
  connections(): { readonly node: NodeId; readonly control: boolean; readonly bulk: boolean }[] {
    return [...this.#lanes].map(([node, { control, bulk }]) => ({ node, control: control.isOpen, bulk: bulk.isOpen }));
  }

  close(): void {
    this.#isClosed = true;
    for (const lanes of this.#lanes.values()) closeLanes(lanes);
  }

  /**
   * Reconciles the lanes with the peers. A hello is sent only once per stream, so this node redials all peers when it
   * learns that its own addresses changed: a lagging peer can learn them only from the hello. It also redials after a
   * format upgrade, because a peer must learn of the new format before it receives any data in that format.
   */
  #reconcile(): void {
    if (this.#isClosed) return;
    const { memberSince } = this.#options.own();
    const { protocolMin } = protocolsOf(this.#options.format);
    const peers = this.#options.directory.peers();
    for (const [id, lanes] of this.#lanes) {
      const peer = peers.get(id);
      const isSameHello = memberSince === lanes.memberSince && protocolMin === lanes.protocolMin;
      if (peer !== undefined && isSamePeer(peer, lanes.peer) && isSameHello) continue;
      closeLanes(lanes);
      this.#lanes.delete(id);
    }
    for (const peer of peers.values()) {
      if (!this.#lanes.has(peer.id)) this.#lanes.set(peer.id, { ...this.#openLanes(peer), memberSince, protocolMin });
    }
  }

  #openLanes(peer: Peer): Omit<Lanes, 'memberSince' | 'protocolMin'> {
    const { credentials, introducer, log, logEnds, unreachable, removed, rolledBack } = this.#options;
    const common = {
      address: peer.peerAddress,
      to: peer.id,
      start: () => ({ hello: helloOf(this.#options, peer.id), logEnds: logEnds() }),
      introducer,
      credentials,
      log,
      unreachable: () => unreachable(peer.id),
      removed: (detail: string) => removed(peer.id, detail),
      rolledBack: (detail: string) => rolledBack(peer.id, detail),
    };
    return { peer, control: new PeerLane({ ...common, lane: 'control' }), bulk: new PeerLane({ ...common, lane: 'bulk' }) };
  }
}

function closeLanes({ control, bulk }: Lanes): void {
  control.close();
  bulk.close();
}
