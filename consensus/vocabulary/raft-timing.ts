// The configurable election timeout and heartbeat interval, and the waits that are derived from them. They affect only
// liveness: no safety property depends on a timeout, so the nodes of a cluster may use different values.
import { CATCH_UP_HEARTBEATS, ELECTION_TICKS, FOLLOWER_SLEEP_TICKS, HEARTBEAT_TICKS, TICK_MS } from './limits.ts';

export interface RaftTiming {
  /** The minimum election timeout. The actual timeout is random, up to twice as long. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
}

export const DEFAULT_RAFT_TIMING: RaftTiming = { electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS };

/** The fewest heartbeats in an election timeout, so that one late heartbeat does not cause an election. */
export const ELECTION_HEARTBEATS_MIN = 3;

/** An election with one split vote takes up to two rounds, each of up to twice the minimum timeout. */
const SLOW_ELECTION_TIMEOUTS = 4;

/** Extends a wait that must outlast an election, if the election timeout requires it. */
export function outlastElectionMs(waitMs: number, { electionTicks }: RaftTiming = DEFAULT_RAFT_TIMING): number {
  return Math.max(waitMs, SLOW_ELECTION_TIMEOUTS * electionTicks * TICK_MS);
}

/** The election timeout on which the limits of fitness are based. Disks and pings are no faster with a short one. */
export function fitnessTimeoutMs({ electionTicks }: RaftTiming = DEFAULT_RAFT_TIMING): number {
  return Math.max(electionTicks, ELECTION_TICKS) * TICK_MS;
}

/** The whole factor by which the election timeout exceeds the default. Round trips are assumed to grow with it. */
export function roundTripFactor({ electionTicks }: RaftTiming): number {
  return Math.max(1, Math.floor(electionTicks / ELECTION_TICKS));
}

/** `CATCH_UP_HEARTBEATS` for this timing. The replies span two thirds of the election timeout, as by default. */
export function catchUpHeartbeats({ electionTicks, heartbeatTicks }: RaftTiming): number {
  if (electionTicks <= ELECTION_TICKS) return CATCH_UP_HEARTBEATS;
  return Math.ceil((CATCH_UP_HEARTBEATS * electionTicks) / (ELECTION_HEARTBEATS_MIN * heartbeatTicks));
}

/** `FOLLOWER_SLEEP_TICKS` for this timing. It exceeds the heartbeat interval by the same margin as by default. */
export function followerSleepTicks({ heartbeatTicks }: RaftTiming): number {
  return heartbeatTicks + FOLLOWER_SLEEP_TICKS - HEARTBEAT_TICKS;
}
