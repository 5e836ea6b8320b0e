// Detects a replica that applies entries much later than its peers, whatever the cause. It measures time, because a
// number of entries means nothing without the rate at which they arrive.

/** The delay at which a replica lags, in election timeouts. */
const LAG_TIMEOUTS = 10;

export class LagWatch {
  isLagging = false;
  readonly #limitMs: number;
  /** An index that a peer has applied, and the time that this replica has left to apply it. */
  #goal: { readonly index: number; remainingMs: number } | undefined;

  constructor(timeoutMs: number) {
    this.#limitMs = LAG_TIMEOUTS * timeoutMs;
  }

  /** The index that a lagging replica has yet to apply. */
  get goalIndex(): number {
    return this.#goal?.index ?? 0;
  }

  /** A lagging replica recovers when no peer is ahead of it, or when it reaches a new goal in time. */
  check(now: { readonly elapsedMs: number; readonly appliedIndex: number; readonly peerIndex: number; readonly peerWaitMs: number }): void {
    const { elapsedMs, appliedIndex, peerIndex, peerWaitMs } = now;
    const goal = this.#goal;
    if (goal !== undefined && appliedIndex < goal.index) {
      goal.remainingMs -= elapsedMs;
      if (goal.remainingMs <= 0) this.isLagging = true;
      return;
    }
    const isBehind = appliedIndex < peerIndex;
    if (!isBehind || (goal?.remainingMs ?? 0) > 0) this.isLagging = false;
    // If all disks are slow, the same entry can become durable a whole write later than on the peer.
    this.#goal = isBehind ? { index: peerIndex, remainingMs: this.#limitMs + Math.min(peerWaitMs, this.#limitMs) } : undefined;
  }
}
