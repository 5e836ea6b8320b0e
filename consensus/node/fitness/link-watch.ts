// Classifies the link from this node to each peer, for all partitions. A link is down if neither of its lanes delivers
// bytes, and stalled if only one does. Raft handles the first case itself, but takes the second for a working link.

import type { BrokenLinks, LaneProgress } from '../../vocabulary/fitness.ts';
import { PEER_PING_MS } from '../../vocabulary/limits.ts';
import type { NodeId } from '../../vocabulary/types.ts';

/** A link is down after this many election timeouts of silence. They span at least three pings. */
const DOWN_TIMEOUTS = 4;
/**
 * A silent lane is stalled once the other one has had this many confirmations, spread over `STALLED_TIMEOUTS`. Time
 * alone would not do, because the lanes of a peer that pauses or restarts stop and resume at different moments.
 */
const STALLED_CONFIRMATIONS = 4;
const STALLED_TIMEOUTS = 3;
/** A new connection may deliver a few bytes before it stalls too, so one confirmation does not end a stall. */
const RECOVERED_CONFIRMATIONS = 2;
/** A healthy lane has a confirmation within this many ping intervals and a round trip. */
const SILENT_PINGS = 2;

export interface LinkWatchOptions {
  readonly peers: () => readonly NodeId[];
  readonly isConnected: (node: NodeId) => boolean;
  /** Absent if the transport has no lanes. A link then works whenever it is connected. */
  readonly laneProgress?: ((node: NodeId) => LaneProgress) | undefined;
  readonly timeoutMs: number;
  /** Called when a working lane misses a ping although it stays connected, as with packet loss or a frozen peer. */
  readonly onSilence?: (node: NodeId) => void;
}

export class LinkWatch implements BrokenLinks {
  /** Each list is replaced only when its content changes. */
  stalledPeers: readonly NodeId[] = [];
  downPeers: readonly NodeId[] = [];
  readonly #options: LinkWatchOptions;
  readonly #links = new Map<NodeId, Link>();

  constructor(options: LinkWatchOptions) {
    this.#options = options;
  }

  check(elapsedMs: number): void {
    const peers = this.#options.peers();
    for (const node of this.#links.keys()) if (!peers.includes(node)) this.#links.delete(node);
    const states = peers.map((node) => this.#checkLink(node, elapsedMs));
    const stalled = peers.filter((_, at) => states[at] === 'stalled');
    const down = peers.filter((_, at) => states[at] === 'down');
    if (stalled.join() !== this.stalledPeers.join()) this.stalledPeers = stalled;
    if (down.join() !== this.downPeers.join()) this.downPeers = down;
  }

  #checkLink(node: NodeId, elapsedMs: number): LinkState {
    const { laneProgress, isConnected, timeoutMs, onSilence } = this.#options;
    const link = this.#links.get(node) ?? new Link(timeoutMs);
    this.#links.set(node, link);
    const state = laneProgress === undefined ? 'up' : link.check(laneProgress(node), elapsedMs);
    if (!isConnected(node)) link.laneSilenceMs.clear();
    for (const ms of link.laneSilenceMs.values()) if (ms > SILENT_PINGS * PEER_PING_MS + timeoutMs) onSilence?.(node);
    return state === 'up' && !isConnected(node) ? 'down' : state;
  }
}

type LinkState = 'up' | 'stalled' | 'down';

class Link {
  /** The time since the last confirmation, for each lane that has had one since the link connected. */
  readonly laneSilenceMs = new Map<keyof LaneProgress, number>();
  readonly #timeoutMs: number;
  #progress: LaneProgress = { control: 0, bulk: 0 };
  #silentMs = 0;
  /** The confirmations that one lane has had since the last one of the other, and the time since the first of them. */
  #streak: { readonly lane: keyof LaneProgress; count: number; ageMs: number } | undefined;
  #stall: { readonly lane: keyof LaneProgress; confirmations: number } | undefined;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  check(progress: LaneProgress, elapsedMs: number): LinkState {
    this.#silentMs += elapsedMs;
    for (const [lane, ms] of this.laneSilenceMs) this.laneSilenceMs.set(lane, ms + elapsedMs);
    if (this.#streak !== undefined) this.#streak.ageMs += elapsedMs;
    if (progress.control !== this.#progress.control) this.#handleConfirmation('control');
    if (progress.bulk !== this.#progress.bulk) this.#handleConfirmation('bulk');
    this.#progress = progress;
    if (this.#silentMs < DOWN_TIMEOUTS * this.#timeoutMs) return this.#stall === undefined ? 'up' : 'stalled';
    this.#streak = undefined;
    this.#stall = undefined;
    return 'down';
  }

  #handleConfirmation(lane: keyof LaneProgress): void {
    this.#silentMs = 0;
    this.laneSilenceMs.set(lane, 0);
    if (this.#stall?.lane === lane && ++this.#stall.confirmations >= RECOVERED_CONFIRMATIONS) this.#stall = undefined;
    if (this.#streak?.lane !== lane) this.#streak = { lane, count: 0, ageMs: 0 };
    if (++this.#streak.count >= STALLED_CONFIRMATIONS && this.#streak.ageMs >= STALLED_TIMEOUTS * this.#timeoutMs)
      this.#stall = { lane: lane === 'bulk' ? 'control' : 'bulk', confirmations: 0 };
  }
}
