// The leader's replication state for one follower (thesis §10.2.1). It is in one of three modes:
//   probe      the match index, or how many entries fit into an append, is unknown: one append at a time
//   replicate  the match index is known: appends are pipelined until the window is full
//   snapshot   the follower needs compacted entries: each heartbeat offers a snapshot, and no appends are sent
import { assert } from '../vocabulary/assert.ts';
import { CATCH_UP_HEARTBEATS } from '../vocabulary/limits.ts';
import type { NodeId } from '../vocabulary/types.ts';

/** An append with entries that was sent and not yet acknowledged. */
export interface InFlight {
  readonly lastIndex: number;
  readonly bytes: number;
}

/** The serialized form of `Progress` in a dump. */
export interface ProgressData {
  readonly id: NodeId;
  readonly mode: 'probe' | 'replicate' | 'snapshot';
  readonly matchIndex: number;
  readonly receivedIndex: number;
  readonly nextIndex: number;
  readonly probeInFlight: boolean;
  readonly graceHeartbeats: number;
  readonly inFlight: readonly InFlight[];
  readonly inFlightBytes: number;
  readonly sentCommit: number;
  readonly round: number;
  readonly recentlyActive: boolean;
  readonly wasActive: boolean;
  readonly advanced: boolean;
}

export class Progress {
  readonly id: NodeId;
  mode: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** The follower's durable log matches the leader's up to this index. Never decreases within a term; 0 if unknown. */
  matchIndex = 0;
  /**
   * The follower reported receiving the log up to this index, possibly not durably, and there is no sign that it lost
   * the entries. At least `matchIndex`.
   */
  receivedIndex = 0;
  /** Index of the next entry to send. Always above `matchIndex`. Unused in `snapshot` mode. */
  nextIndex: number;
  /** In `probe` mode: an append was sent, and no response has arrived yet. */
  probeInFlight = false;
  /**
   * In `probe` mode, with a catch-up append in flight: how many more heartbeat replies may arrive before it is presumed
   * lost. Until then, a response that does not cover its entries belongs to an earlier message. Acting on that response
   * would send the entries twice, and the two responses would duplicate every later append as well.
   */
  graceHeartbeats = 0;
  /** In `replicate` mode: the unacknowledged appends, oldest first. */
  inFlight: InFlight[] = [];
  inFlightBytes = 0;
  /** The commit index that the follower will know once it has handled the last append sent to it. */
  sentCommit = 0;
  /** The highest ReadIndex round that the follower has confirmed. */
  round = 0;
  /** The follower has responded in this term since the last quorum check. */
  recentlyActive = false;
  /** The value of `recentlyActive` at the last quorum check. */
  wasActive = false;
  /** `matchIndex` has increased since the last heartbeat reply. */
  advanced = false;

  constructor(id: NodeId, nextIndex: number) {
    this.id = id;
    this.nextIndex = nextIndex;
  }

  static fromDump(data: ProgressData): Progress {
    return Object.assign(new Progress(data.id, data.nextIndex), data);
  }

  /** Starts probing for the match index, which is below `nextIndex`. */
  becomeProbe(nextIndex: number): void {
    assert(nextIndex > this.matchIndex, 'the next index is above the match index');
    this.mode = 'probe';
    this.resetInFlight(nextIndex);
  }

  /** Called when the logs can match only at an entry that the leader has compacted. */
  becomeSnapshot(): void {
    this.mode = 'snapshot';
    this.resetInFlight(this.matchIndex + 1);
  }

  private resetInFlight(nextIndex: number): void {
    this.nextIndex = nextIndex;
    this.receivedIndex = this.matchIndex;
    this.probeInFlight = false;
    this.graceHeartbeats = 0;
    this.inFlight = [];
    this.inFlightBytes = 0;
    this.sentCommit = 0;
  }

  /** Whether an append with entries may be sent now. The last append may overshoot the window. */
  canSend(window: { readonly bytesMax: number; readonly messagesMax: number }): boolean {
    if (this.mode === 'snapshot') return false;
    if (this.mode === 'probe') return !this.probeInFlight;
    return this.inFlight.length < window.messagesMax && this.inFlightBytes < window.bytesMax;
  }

  /** Records a sent append that ends at `lastIndex` and carries `bytes` bytes of entries (0 if it is empty). */
  sent(append: { readonly lastIndex: number; readonly bytes: number; readonly commit: number }): void {
    assert(this.mode !== 'snapshot', 'no appends are sent in snapshot mode');
    this.sentCommit = Math.max(this.sentCommit, Math.min(append.commit, append.lastIndex));
    if (this.mode === 'probe') {
      this.probeInFlight = true;
      return;
    }
    if (append.lastIndex < this.nextIndex) return;
    this.nextIndex = append.lastIndex + 1;
    this.inFlight.push({ lastIndex: append.lastIndex, bytes: append.bytes });
    this.inFlightBytes += append.bytes;
  }

  /** Marks the append just sent as a catch-up append. Only its response reveals how many entries the driver sent. */
  sentCatchUp(graceHeartbeats = CATCH_UP_HEARTBEATS): void {
    assert(this.mode === 'probe' && this.probeInFlight, 'a catch-up append is sent as a probe');
    this.graceHeartbeats = graceHeartbeats;
  }

  /**
   * Handles a lost connection: appends in flight are probably lost, and sending pauses until the follower responds.
   * `nextIndex` is where to resume if appends were pipelined.
   */
  disconnected(nextIndex: number): void {
    if (this.mode === 'snapshot') return;
    if (this.mode === 'replicate') this.becomeProbe(nextIndex);
    this.probeInFlight = true;
    this.graceHeartbeats = 0;
  }

  /**
   * Records that the follower's log matches up to `matchIndex`. Stale acknowledgements are ignored. `baseIndex` is the
   * base of the leader's log: a follower below it needs compacted entries.
   */
  acknowledged(matchIndex: number, baseIndex: number): void {
    if (matchIndex < this.matchIndex) return;
    if (matchIndex > this.matchIndex) this.advanced = true;
    this.matchIndex = matchIndex;
    this.receivedIndex = Math.max(this.receivedIndex, matchIndex);
    if (this.graceHeartbeats > 0 && matchIndex < this.nextIndex) return;
    this.graceHeartbeats = 0;
    if (this.mode !== 'replicate') {
      if (this.mode === 'snapshot') this.nextIndex = matchIndex + 1;
      if (matchIndex < baseIndex) return;
      this.mode = 'replicate';
      this.probeInFlight = false;
      this.nextIndex = matchIndex + 1;
      // The driver may have truncated the probe.
      this.sentCommit = Math.min(this.sentCommit, matchIndex);
      return;
    }
    this.nextIndex = Math.max(this.nextIndex, matchIndex + 1);
    let freed = 0;
    for (const append of this.inFlight) {
      if (append.lastIndex > matchIndex) break;
      this.inFlightBytes -= append.bytes;
      freed++;
    }
    this.inFlight.splice(0, freed);
  }

  /** Records that the follower has received the log up to `index`. Ignored until the match index is known. */
  received(index: number): void {
    if (this.mode === 'replicate') this.receivedIndex = Math.max(this.receivedIndex, index);
  }

  /** Whether a rejection at `rejectedIndex` is current. Responses can be late, duplicated or reordered. */
  isNewRejection(rejectedIndex: number): boolean {
    if (this.mode === 'snapshot') return false;
    if (this.mode === 'probe') return rejectedIndex === this.nextIndex - 1;
    return rejectedIndex > this.matchIndex && rejectedIndex < this.nextIndex;
  }

  /**
   * Called for each heartbeat reply. Returns whether earlier appends may have been lost: some are in flight, but none
   * was acknowledged since the previous heartbeat reply.
   */
  maybeStalled(): boolean {
    if (this.mode === 'snapshot') return false;
    if (this.graceHeartbeats > 0) {
      this.graceHeartbeats--;
      return false;
    }
    const stalled = this.mode === 'probe' || (!this.advanced && this.matchIndex < this.nextIndex - 1);
    this.advanced = false;
    return stalled;
  }
}
