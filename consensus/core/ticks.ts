// The core measures time in ticks, most of which only increment counters. This file computes the next tick that may
// have an effect, so that the driver can sleep until then.
import { isOnlyElector } from './configurations.ts';
import { mayCampaign } from './election.ts';
import { isRemovedLeader } from './membership-change.ts';
import type { State, StepContext } from './state.ts';

/**
 * Extra election timeouts by which a node that is unfit to lead delays its campaign, so that another node can win. It
 * still campaigns eventually, because it may be the only node with all committed entries.
 */
const CAMPAIGN_DELAY_TIMEOUTS = 3;

/** Advances the timers. Any resulting timeout is handled by the next `tick` input. */
export function countTicks(state: State, ticks: number): void {
  state.electionElapsedTicks += ticks;
  if (state.role.kind === 'leader') state.heartbeatElapsedTicks += ticks;
}

/**
 * The ticks after which this node campaigns. A sole voter campaigns immediately, but only as a follower: as a candidate
 * it is waiting for its own vote to become durable, and a new attempt would delay that.
 */
export function electionTimeoutTicks({ config, state }: Pick<StepContext, 'config' | 'state'>): number {
  const isSoleVoter = state.role.kind === 'follower' && isOnlyElector(state.configurations.current, config.id);
  if (isSoleVoter) return 1;
  return state.electionTimeoutTicks + (state.isCampaignDelayed ? CAMPAIGN_DELAY_TIMEOUTS * config.electionTicks : 0);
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
