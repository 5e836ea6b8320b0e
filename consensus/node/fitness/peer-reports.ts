// The latest fitness report of each peer that has recently sent a message for one partition.

import type { FitnessReport, StorageTimes } from '../../vocabulary/fitness.ts';
import type { Message, PeerMessage } from '../../vocabulary/messages.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import { NewestReport } from './newest-report.ts';

/** A report expires after this many election timeouts. An idle follower replies once in each. */
export const EXPIRY_TIMEOUTS = 4;
/** After this many election timeouts, a leader whose control lanes have all stalled has been replaced. */
const MISSING_HEARTBEATS_TIMEOUTS = 12;

/** Acknowledgements are on the path of every commit, so they carry a report only when it has changed. */
export function isAcknowledgement({ kind }: Message): boolean {
  return kind === 'append-accepted' || kind === 'append-received';
}

export class PeerReports {
  /** How much longer `lacksHeartbeats` holds without another append. */
  #lacksHeartbeatsMs = 0;
  /** The time since the first append that no heartbeat has followed. */
  #appendsOnlyMs: number | undefined;
  #appendTerm = 0;
  readonly #timeoutMs: number;
  /** A peer has no report if only acknowledgements without one have arrived from it. */
  readonly #peers = new Map<NodeId, { report: FitnessReport | undefined; ageMs: number }>();
  /** It does not expire, because a message can be delayed for any time. */
  readonly #newest = new Map<NodeId, NewestReport>();
  #nowMs = 0;
  #lastTimes: StorageTimes = { waitMs: 0, logWriteMs: 0, stateWriteMs: 0 };

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Appends keep arriving without any heartbeat. The replica then has a leader, but cannot compare itself. */
  get lacksHeartbeats(): boolean {
    return this.#lacksHeartbeatsMs > 0;
  }

  get senders(): NodeId[] {
    return [...this.#peers.keys()];
  }

  /** The highest index that a peer has applied. */
  get appliedIndex(): number {
    let index = 0;
    for (const { report } of this.#peers.values()) index = Math.max(index, report?.appliedIndex ?? 0);
    return index;
  }

  isRecent(node: NodeId): boolean {
    return this.#peers.has(node);
  }

  of(node: NodeId): FitnessReport | undefined {
    return this.#peers.get(node)?.report;
  }

  /**
   * The lower median of each time. While a majority is healthy, it is no worse than that of a healthy peer. If no peer
   * reports the time of a write, the last known one applies: peers are silent while they write their votes.
   * A follower uses only the report of its `leader`, because the others date from the election.
   */
  typicalTimes(leader?: NodeId): StorageTimes {
    const ofLeader = leader && this.of(leader);
    const reports = ofLeader ? [ofLeader] : [...this.#peers.values()].flatMap(({ report }) => report ?? []);
    const timeOf = (write: 'logWriteMs' | 'stateWriteMs') =>
      lowerMedian(reports.map((report) => report[write]).filter((ms) => ms > 0)) || this.#lastTimes[write];
    const waitMs = lowerMedian(reports.map((report) => report.waitMs));
    this.#lastTimes = { waitMs, logWriteMs: timeOf('logWriteMs'), stateWriteMs: timeOf('stateWriteMs') };
    return this.#lastTimes;
  }

  record(from: NodeId, message: PeerMessage): void {
    if ('entries' in message) {
      // The last append of a leader may precede that of its successor by a whole election.
      if (this.#appendsOnlyMs === undefined || message.message.term > this.#appendTerm) this.#appendsOnlyMs = 0;
      this.#appendTerm = Math.max(this.#appendTerm, message.message.term);
      const limitMs = MISSING_HEARTBEATS_TIMEOUTS * this.#timeoutMs;
      if (this.#appendsOnlyMs >= limitMs && !this.#peers.has(from)) this.#lacksHeartbeatsMs = limitMs;
      return;
    }
    if (message.message.kind === 'heartbeat' || message.message.kind === 'heartbeat-reply') {
      this.#appendsOnlyMs = undefined;
      this.#lacksHeartbeatsMs = 0;
    }
    const newest = this.#newest.get(from) ?? new NewestReport(EXPIRY_TIMEOUTS * this.#timeoutMs);
    if (message.fitness !== undefined || !isAcknowledgement(message.message)) newest.record(message.fitness, this.#nowMs);
    this.#newest.set(from, newest);
    this.#peers.set(from, { report: newest.report, ageMs: 0 });
  }

  expire(elapsedMs: number): void {
    this.#nowMs += elapsedMs;
    this.#lacksHeartbeatsMs = Math.max(0, this.#lacksHeartbeatsMs - elapsedMs);
    if (this.#appendsOnlyMs !== undefined) this.#appendsOnlyMs += elapsedMs;
    for (const [node, peer] of this.#peers) {
      peer.ageMs += elapsedMs;
      if (peer.ageMs > EXPIRY_TIMEOUTS * this.#timeoutMs) this.#peers.delete(node);
    }
  }
}

function lowerMedian(values: number[]): number {
  return values.sort((left, right) => left - right)[Math.floor((values.length - 1) / 2)] ?? 0;
}
