// Detects a replica that applies entries much later than its peers, whatever the cause. It measures time, because a
// number of entries means nothing without the rate at which they arrive.

/** The delay at which a replica lags, in election timeouts. */
const LAG_TIMEOUTS = 10;

export class LagWatch {
  isLagging = false;
  readonly #limitMs: number;
  /** An index that a peer has applied, the time since then, and the time that this replica may take to apply it. */
  #goal: { readonly index: number; ageMs: number; limitMs: number } | undefined;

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
      goal.ageMs += elapsedMs;
      // If all disks are slow, the same entry can become durable a whole write later than on the peer.
      goal.limitMs = Math.max(goal.limitMs, this.#limitMs + Math.min(peerWaitMs, this.#limitMs));
      if (goal.ageMs >= goal.limitMs) this.isLagging = true;
      return;
    }
    const isBehind = appliedIndex < peerIndex;
    if (!isBehind || (goal !== undefined && goal.ageMs < goal.limitMs)) this.isLagging = false;
    this.#goal = isBehind ? { index: peerIndex, ageMs: 0, limitMs: this.#limitMs } : undefined;
  }
}
