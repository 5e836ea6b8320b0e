// The core measures time in ticks, most of which only increment counters. This file computes the next tick that may
// have an effect, so that the driver can sleep until then.
import { isOnlyElector } from './configurations.ts';
import { isHardStateDurable } from './durability.ts';
import { mayCampaign } from './election.ts';
import { isRemovedLeader } from './membership-change.ts';
import type { State, StepContext } from './state.ts';

/**
 * Extra election timeouts by which a node that is unfit to lead delays its campaign, so that another node can win. It
 * still campaigns eventually, because it may be the only node with all committed entries.
 */
const CAMPAIGN_DELAY_TIMEOUTS = 3;

/**
 * After a node has written its term or vote, it waits this many times as long again for the election. A voter with an
 * equal disk may have to finish writing the term before it can write its vote.
 */
const VOTE_WRITES_AWAITED = 2;
/** The most election timeouts that this adds, so that a disk that hung for long does not delay a later campaign. */
const VOTE_WAIT_TIMEOUTS_MAX = 30;

/** Advances the timers. Any resulting timeout is handled by the next `tick` input. */
export function countTicks(state: State, ticks: number): void {
  if (isWritingVote(state)) state.voteWriteTicks += ticks;
  else state.electionElapsedTicks += ticks;
  if (state.role.kind === 'leader') state.heartbeatElapsedTicks += ticks;
}

/** Whether an election waits for this node's disk. A new attempt would only queue another write behind that one. */
function isWritingVote({ leader, durability }: State): boolean {
  return leader === undefined && !isHardStateDurable(durability);
}

/** The ticks after which this node campaigns. A sole voter campaigns immediately. */
export function electionTimeoutTicks({ config, state }: Pick<StepContext, 'config' | 'state'>): number {
  if (isWritingVote(state)) return Infinity;
  if (state.role.kind === 'follower' && isOnlyElector(state.configurations.current, config.id)) return 1;
  const voteWaitTicks = Math.min(VOTE_WRITES_AWAITED * state.voteWriteTicks, VOTE_WAIT_TIMEOUTS_MAX * config.electionTicks);
  return state.electionTimeoutTicks + voteWaitTicks + (state.isCampaignDelayed ? CAMPAIGN_DELAY_TIMEOUTS * config.electionTicks : 0);
}

/**
 * Whether this node took an election timeout to write its vote, and still waits for that election. It then ignores
 * pre-votes for later terms, like a node with a leader, because nodes with faster disks time out before it has voted.
 */
export function awaitsSlowElection(context: Pick<StepContext, 'config' | 'state'>): boolean {
  const { config, state } = context;
  return state.voteWriteTicks >= config.electionTicks && state.electionElapsedTicks < electionTimeoutTicks(context);
}

/** See `Raft.ticksToDue`. */
export function ticksToDue(context: Pick<StepContext, 'config' | 'state'>): number {
  const { config, state } = context;
  const { role } = state;
  if (role.kind !== 'leader')
    return mayCampaign(context) ? Math.max(1, electionTimeoutTicks(context) - state.electionElapsedTicks) : Infinity;
  const needsEveryTick = role.transfer !== null || isRemovedLeader(context);
  return needsEveryTick ? 1 : config.heartbeatTicks;
}
