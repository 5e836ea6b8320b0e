// Leader election (Raft §5.2, §5.4.1) with pre-vote (thesis §9.6) and check-quorum (thesis §6.2).

import { defined } from '../vocabulary/assert.ts';
import type { PreVoteReply, PreVoteRequest, VoteReply, VoteRequest } from '../vocabulary/messages.ts';
import { roundTripFactor } from '../vocabulary/raft-timing.ts';
import type { LogPosition, NodeId } from '../vocabulary/types.ts';
import { isEligible, otherElectors } from './configurations.ts';
import { isHardStateDurable } from './durability.ts';
import { comparePositions } from './log-terms.ts';
import { isQuorum } from './quorum.ts';
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate, resetElectionTimer } from './role-changes.ts';
import { electionVotesOf, type LeaderState, type StepContext } from './state.ts';

/**
 * Elections are staggered when the connection to the leader is lost. The first node campaigns after
 * `FIRST_CAMPAIGN_TICKS`, by which time all nodes have noticed the loss and will grant votes. Each further node waits
 * another `CAMPAIGN_STAGGER_TICKS` to avoid a split vote. An election takes less than that, even with a cold JIT.
 * Both are multiplied by `roundTripFactor`.
 */
const FIRST_CAMPAIGN_TICKS = 2;
const CAMPAIGN_STAGGER_TICKS = 3;

/** Starts a pre-vote. Called after an election timeout without contact with a leader. */
export function startPreVote(context: StepContext): void {
  const { config, state, effects } = context;
  becomePreCandidate(context);
  const request = { from: config.id, term: state.term + 1, lastIndex: state.log.lastIndex, lastTerm: state.log.lastTerm };
  for (const to of otherElectors(state.configurations.current, config.id))
    effects.messages.push({ kind: 'pre-vote-request', to, ...request });
  maybeCampaign(context);
}

/**
 * Leader stickiness (thesis §4.2.3): a node that heard from a leader within the minimum election timeout ignores vote
 * and pre-vote requests of any term. This also holds for the leader itself, until it fails a quorum check.
 */
export function hasRecentLeaderContact({ config, state }: StepContext): boolean {
  return state.leader !== undefined && state.electionElapsedTicks < config.electionTicks;
}

/**
 * Handles a lost connection to the leader: ends leader stickiness until the next message from the leader, and schedules
 * a staggered campaign. This cannot depose a healthy leader, because the nodes still in contact with it do not vote.
 */
export function handleLeaderLost({ config, state }: StepContext, leader: NodeId): void {
  if (state.electionElapsedTicks >= config.electionTicks) return;
  const rank = successionRank(otherElectors(state.configurations.current, leader), config.id, config.succession);
  state.electionElapsedTicks = config.electionTicks;
  const delayTicks = (FIRST_CAMPAIGN_TICKS + rank * CAMPAIGN_STAGGER_TICKS) * roundTripFactor(config);
  state.electionTimeoutTicks = config.electionTicks + Math.min(delayTicks, config.electionTicks);
}

/** The position of `id`, from 0, in the order in which `electors` campaign after they lose their leader. */
export function successionRank(electors: readonly NodeId[], id: NodeId, succession = 0): number {
  const at = electors.indexOf(id);
  return at < 0 ? electors.length : (at + succession) % electors.length;
}

/** Whether this node may campaign: it is a voter, has no known corruption, and has all entries that it acknowledged. */
export function mayCampaign({ config, state }: Pick<StepContext, 'config' | 'state'>): boolean {
  const { isHeldBack, claim, configurations, commitIndex } = state;
  return !isHeldBack && claim === undefined && isEligible(configurations, config.id, commitIndex);
}

/** A candidate steps down if a snapshot shows that it is not a voter. */
export function maybeStopCampaigning(context: StepContext): void {
  const { state } = context;
  const isCampaigning = state.role.kind === 'pre-candidate' || state.role.kind === 'candidate';
  if (isCampaigning && !mayCampaign(context)) becomeFollower(context, { term: state.term, leader: undefined, reason: 'removed' });
}

/** A node that is held back does not campaign or lead. It still votes, follows and acknowledges appends. */
export function setHeldBack(context: StepContext, isHeldBack: boolean): void {
  const { state } = context;
  state.isHeldBack = isHeldBack;
  if (!isHeldBack || state.role.kind === 'follower') return;
  becomeFollower(context, { term: state.term, leader: undefined, reason: 'held-back' });
}

/**
 * Replies whether this node would grant the vote. The reply is not binding, and changes neither term nor vote. A node
 * that is still writing its term or vote refuses, because a new election would cancel the one that waits for it. Its
 * own candidate gets the pre-vote only after the vote, with which it may still win the earlier election.
 */
export function handlePreVoteRequest(context: StepContext, message: PreVoteRequest): void {
  const { config, state, effects } = context;
  if (winsTieBreak(context, message)) return;
  const wouldVote = (message.term > state.term || canVoteFor(context, message.from)) && isLogUpToDate(context, message);
  const isWriting = !isHardStateDurable(state.durability);
  const granted = wouldVote && (!isWriting || state.votedFor === message.from);
  const term = granted ? message.term : state.term;
  const reply = { kind: 'pre-vote-reply', from: config.id, to: message.from, term, granted } as const;
  if (granted && isWriting) effects.replies.push(reply);
  else effects.messages.push(reply);
}

/**
 * Tie-break between simultaneous pre-candidates with equal logs. If each granted the other's pre-vote, both would
 * campaign and split the vote, so the one with the lower id does not reply. This lasts only a few ticks, because that
 * node may be unable to reach a quorum while the other one can.
 */
function winsTieBreak({ config, state }: StepContext, { from, term, lastIndex, lastTerm }: PreVoteRequest): boolean {
  const hasJustStarted =
    state.role.kind === 'pre-candidate' && state.electionElapsedTicks < CAMPAIGN_STAGGER_TICKS * roundTripFactor(config);
  const isEqual = term === state.term + 1 && comparePositions({ index: lastIndex, term: lastTerm }, state.log.lastPosition) === 0;
  return config.succession !== undefined && hasJustStarted && isEqual && config.id < from;
}

/** Counts a granted pre-vote if it is for the term in which this node would campaign. */
export function handlePreVoteReply(context: StepContext, message: PreVoteReply): void {
  const { state } = context;
  if (state.role.kind !== 'pre-candidate' || !message.granted || message.term !== state.term + 1) return;
  addVote(state.role.votes, message.from);
  maybeCampaign(context);
}

/**
 * Grants at most one vote per term, and only to a candidate whose log is up to date (Raft §5.4.1). The reply is held
 * until the vote is durable.
 */
export function handleVoteRequest(context: StepContext, message: VoteRequest): void {
  const { config, state, effects } = context;
  const granted = canVoteFor(context, message.from) && isLogUpToDate(context, message);
  if (granted) {
    state.votedFor = message.from;
    resetElectionTimer(context);
  }
  effects.replies.push({ kind: 'vote-reply', from: config.id, to: message.from, term: state.term, granted });
}

export function handleVoteReply(context: StepContext, message: VoteReply): void {
  const votes = electionVotesOf(context.state.role);
  if (votes === undefined || !message.granted) return;
  addVote(votes, message.from);
  maybeWinElection(context);
}

/** Becomes leader if a quorum has granted its vote. The candidate cannot win before its own vote is durable. */
export function maybeWinElection(context: StepContext): boolean {
  const { config, state } = context;
  const votes = electionVotesOf(state.role);
  if (votes === undefined || !isHardStateDurable(state.durability)) return false;
  addVote(votes, config.id);
  if (!isQuorum(state.configurations.current, (voter) => votes.includes(voter))) return false;
  becomeLeader(context);
  return true;
}

/**
 * Runs once per election timeout. A leader that has not heard from a quorum since the last check may have been
 * replaced, and steps down.
 */
export function checkQuorum(context: StepContext, leading: LeaderState): void {
  const { state } = context;
  const isActive = isQuorumActive(context, leading);
  for (const progress of leading.followers) {
    progress.wasActive = progress.recentlyActive;
    progress.recentlyActive = false;
  }
  if (!isActive) becomeFollower(context, { term: state.term, leader: undefined, reason: 'no-quorum' });
}

/**
 * Whether the quorum check may run early, to align it with the other partitions that this node leads. This requires
 * that the check would pass, and that a heartbeat is due in the same tick to request new replies from all followers.
 */
export function mayCheckEarly(context: StepContext, leading: LeaderState): boolean {
  return context.state.heartbeatElapsedTicks >= context.config.heartbeatTicks && isQuorumActive(context, leading);
}

/** Whether a quorum, including this leader, has been active since the last check. */
function isQuorumActive({ config, state }: StepContext, { followers }: LeaderState): boolean {
  const active = new Set<NodeId>([config.id, ...followers.flatMap(({ id, recentlyActive }) => (recentlyActive ? [id] : []))]);
  return isQuorum(state.configurations.current, (voter) => active.has(voter));
}

function maybeCampaign(context: StepContext): void {
  const { state } = context;
  if (state.role.kind !== 'pre-candidate') return;
  const { votes } = state.role;
  if (isQuorum(state.configurations.current, (voter) => votes.includes(voter))) campaign(context, { isTransfer: false });
}

/** Starts an election in the next term, and requests the votes of all other electors. */
export function campaign(context: StepContext, { isTransfer }: { readonly isTransfer: boolean }): void {
  const { config, state, effects } = context;
  becomeCandidate(context, { isTransfer });
  const request = { from: config.id, term: state.term, lastIndex: state.log.lastIndex, lastTerm: state.log.lastTerm, isTransfer };
  for (const to of otherElectors(state.configurations.current, config.id)) effects.replies.push({ kind: 'vote-request', to, ...request });
}

/** Whether this node already voted for the candidate in this term, or has not voted and knows no leader. */
function canVoteFor({ state }: StepContext, candidate: NodeId): boolean {
  return state.votedFor === candidate || (state.votedFor === undefined && state.leader === undefined);
}

/** Raft §5.4.1: the candidate's log must be at least as up to date as the required entry and this node's claim. */
function isLogUpToDate(context: StepContext, message: { readonly lastIndex: number; readonly lastTerm: number }): boolean {
  const { claim } = context.state;
  const last = { index: message.lastIndex, term: message.lastTerm };
  const required = requiredEntry(context);
  if (comparePositions(last, required) < 0) return false;
  return claim === undefined || comparePositions(last, claim) >= 0;
}

/**
 * An elector requires its last entry. Any other node omits the uncommitted entries since it ceased to be one. It cannot
 * campaign with them, so requiring them could block the only node that can win. No commit relies on its copy of them:
 * a leader counts it only after a joint configuration has added it, which also needs a majority of the outgoing voters.
 */
function requiredEntry({ config, state }: StepContext): LogPosition {
  const { log, configurations, commitIndex } = state;
  const index = Math.max(commitIndex, configurations.nonElectorSince(config.id) ?? log.lastIndex);
  return { index, term: defined(log.termAt(index), 'the term of the required entry') };
}

function addVote(votes: NodeId[], from: NodeId): void {
  if (!votes.includes(from)) votes.push(from);
}
