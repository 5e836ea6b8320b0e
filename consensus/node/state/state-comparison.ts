// Detects divergence. Snapshots at the same point must be identical on all nodes, so after taking one, this node
// compares digests with its peers and reports any mismatch. It repairs nothing, because only an operator can determine
// which node is wrong.

import { equalBytes } from '#model/bytes.js';
import { SNAPSHOT_COMPARE_ATTEMPTS, SNAPSHOT_COMPARE_MS } from '../../vocabulary/limits.ts';
import type { NodeId, SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';

export class StateComparison {
  readonly #context: PartitionContext;
  readonly #diverged = new Set<NodeId>();
  /** The index of the snapshot being compared. A later snapshot cancels the comparison. */
  #index = 0;

  constructor(context: PartitionContext) {
    this.#context = context;
  }

  /** The peers whose snapshot differed from this node's in the most recent comparison. */
  get diverged(): readonly NodeId[] {
    const peers = this.#context.peers.all();
    return [...this.#diverged].filter((node) => peers.includes(node)).sort();
  }

  /** Compares the snapshot with every peer. Peers that have not finished theirs are retried a few times. */
  async compare(info: SnapshotInfo): Promise<void> {
    const { peers, closableTimers } = this.#context;
    this.#index = info.index;
    let left = peers.all();
    for (let attempt = 1; attempt <= SNAPSHOT_COMPARE_ATTEMPTS && left.length > 0; attempt++) {
      if (attempt > 1) await closableTimers.wait(SNAPSHOT_COMPARE_MS);
      if (closableTimers.isClosed || this.#index !== info.index) return;
      const answers = await Promise.all(left.map((peer) => this.#compareWith(peer, info)));
      left = left.filter((_, at) => !answers[at]);
    }
  }

  /** Returns whether the peer has a snapshot at this point, and reports a mismatch. */
  async #compareWith(peer: NodeId, info: SnapshotInfo): Promise<boolean> {
    const { partition, peerRequests, closableTimers, observe } = this.#context;
    let other: SnapshotInfo | undefined;
    try {
      other = (await peerRequests.snapshots(peer, partition, info.isThin ? 'thin' : undefined)).find(({ index }) => index === info.index);
    } catch {
      // The peer is unreachable. It is retried, and otherwise compared at the next snapshot.
      return false;
    }
    if (other === undefined || closableTimers.isClosed) return false;
    const what = differenceOf(info, other);
    if (what === undefined) {
      this.#diverged.delete(peer);
    } else {
      this.#diverged.add(peer);
      observe({ kind: 'diverged', partition, node: peer, index: info.index, what });
    }
    return true;
  }
}

function differenceOf(own: SnapshotInfo, other: SnapshotInfo): string | undefined {
  if (own.term !== other.term || !equalBytes(own.digest, other.digest)) return 'the log up to the snapshot';
  if (own.nextOffset !== other.nextOffset) return 'the offset of the snapshot';
  if (!equalBytes(own.stateDigest, other.stateDigest)) return 'the state';
  if (!equalBytes(own.fileDigest, other.fileDigest)) return own.isThin ? 'the tables' : 'the tables or the named keys';
  return undefined;
}
