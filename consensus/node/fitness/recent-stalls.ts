// Remembers which peers have stalled, in any partition, so that the balancer does not return leaderships to them soon.
// The memory is kept by their peers, so it survives a restart of the faulty node.

import type { BrokenLinks, UnfitReason } from '../../vocabulary/fitness.ts';
import type { PeerMessage } from '../../vocabulary/messages.ts';
import type { NodeId } from '../../vocabulary/types.ts';

/** A fault that comes and goes, or shows only under a leader's load, then interrupts clients at most this often. */
const MEMORY_MS = 300_000;
/** For this long after it was down or loading, a peer that lags is only catching up. */
const CATCH_UP_MS = 60_000;
const STALLS: readonly UnfitReason[] = ['slow-disk', 'stalled-disk', 'stalled-network', 'unreachable-address'];

export class RecentStalls {
  readonly #id: NodeId;
  /** The remaining time for each peer. */
  readonly #stalledMs = new Map<NodeId, number>();
  readonly #catchingUpMs = new Map<NodeId, number>();

  /** `id` is the id of this node. */
  constructor(id: NodeId) {
    this.#id = id;
  }

  has(node: NodeId): boolean {
    return this.#stalledMs.has(node);
  }

  add(node: NodeId): void {
    this.#stalledMs.set(node, MEMORY_MS);
  }

  record(from: NodeId, message: PeerMessage): void {
    if ('entries' in message || message.fitness === undefined) return;
    const { reason, stalledPeers } = message.fitness;
    if (stalledPeers.includes(this.#id)) this.add(from);
    if (reason === undefined) return;
    if (reason === 'loading' || reason === 'missing-keys') this.#catchingUpMs.set(from, CATCH_UP_MS);
    if (STALLS.includes(reason) || (reason === 'lagging' && !this.#catchingUpMs.has(from))) this.add(from);
  }

  check(elapsedMs: number, { stalledPeers, downPeers }: BrokenLinks): void {
    countDown(this.#stalledMs, elapsedMs);
    countDown(this.#catchingUpMs, elapsedMs);
    for (const node of stalledPeers) this.add(node);
    for (const node of downPeers) this.#catchingUpMs.set(node, CATCH_UP_MS);
  }
}

function countDown(remainingMs: Map<NodeId, number>, elapsedMs: number): void {
  for (const [node, ms] of remainingMs) {
    if (ms > elapsedMs) remainingMs.set(node, ms - elapsedMs);
    else remainingMs.delete(node);
  }
}
