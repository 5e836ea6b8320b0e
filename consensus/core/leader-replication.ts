// The leader's side of log replication (Raft §5.3, §5.4.2): appending proposals, sending entries, handling responses
// and advancing the commit index.

import { assert, defined } from '../vocabulary/assert.ts';
import { CATCH_UP_ENTRIES_MAX } from '../vocabulary/limits.ts';
import type { AppendAccepted, AppendReceived, AppendRejected } from '../vocabulary/messages.ts';
import { catchUpHeartbeats } from '../vocabulary/raft-timing.ts';
import type { Progress } from './progress.ts';
import { quorumValue } from './quorum.ts';
import { offerSnapshot } from './snapshots.ts';
import { type LeaderState, progressOf, type StepContext } from './state.ts';

/**
 * Appends a proposal to the leader's log. The entries are sent at the end of the step, in parallel with the local
 * write.
 */
export function appendProposal({ state, effects }: StepContext, sizes: readonly number[]): void {
  assert(sizes.length > 0, 'a proposal has entries');
  const fromIndex = state.log.lastIndex + 1;
  const terms = sizes.map(() => state.term);
  state.log.append(terms);
  state.sizes.append(sizes);
  effects.setAppend({ fromIndex, terms, source: { kind: 'proposal' } });
}

/** Advances the follower's match index, which frees part of its window. */
export function handleAppendAccepted({ state }: StepContext, leading: LeaderState, message: AppendAccepted): void {
  // If a follower acknowledges more than the leader has, either the leader has lost entries or the follower has
  // spurious ones. Halting is safest.
  assert(message.matchIndex <= state.log.lastIndex, 'the match index does not exceed the last index of the leader');
  progressOf(leading, message.from).acknowledged(message.matchIndex, state.log.base.index);
}

/**
 * The follower has received the log up to `matchIndex`, possibly not durably. This neither commits entries nor frees
 * the window.
 */
export function handleAppendReceived({ state }: StepContext, leading: LeaderState, message: AppendReceived): void {
  assert(message.matchIndex <= state.log.lastIndex, 'the received index does not exceed the last index of the leader');
  progressOf(leading, message.from).received(message.matchIndex);
}

/**
 * Handles a log mismatch: backs up to where the logs may agree, skipping whole terms on both sides (Raft §5.3). If that
 * is below the base, the follower needs a snapshot.
 */
export function handleAppendRejected(context: StepContext, leading: LeaderState, message: AppendRejected): void {
  const progress = progressOf(leading, message.from);
  if (!progress.isNewRejection(message.rejectedIndex)) return;
  const common = context.state.log.lastAtOrBelow({ index: message.hintIndex, term: message.hintTerm });
  const agreed = common === undefined ? 0 : Math.min(message.rejectedIndex, common.index + 1);
  const nextIndex = Math.max(progress.matchIndex + 1, agreed);
  if (nextIndex > context.state.log.base.index) {
    progress.becomeProbe(nextIndex);
    sendEmptyAppend(context, progress);
    return;
  }
  progress.becomeSnapshot();
  offerSnapshot(context, progress);
}

/**
 * If a follower replies to heartbeats but acknowledges nothing, an append or its response may have been lost. An empty
 * append after the last sent entry detects this, because it arrives after any appends that are merely slow. If the
 * follower rejects it, probing finds where to resume.
 */
export function recoverIfStalled(context: StepContext, progress: Progress): void {
  if (progress.maybeStalled()) sendEmptyAppend(context, progress);
}

/**
 * Sends each follower as many entries as its window allows, and an empty append if it has yet to learn the commit
 * index.
 */
export function sendAppends(context: StepContext, leading: LeaderState): void {
  const { config, state } = context;
  const window = { bytesMax: config.windowBytesMax, messagesMax: config.windowMessagesMax };
  for (const progress of leading.followers) {
    probeAfterBase(context, progress);
    while (progress.nextIndex <= state.log.lastIndex && progress.canSend(window)) {
      if (state.sizes.isKnown(progress.nextIndex)) sendEntries(context, progress);
      else if (!maybeSendCatchUp(context, progress)) break;
    }
    if (progress.mode === 'replicate' && progress.sentCommit < Math.min(state.commitIndex, progress.nextIndex - 1)) {
      sendEmptyAppend(context, progress);
    }
  }
}

/**
 * Commits the entries that are durable on a quorum. The leader counts only its own durable entries. Only an entry of
 * the current term is committed by counting replicas; earlier entries commit with it (Raft §5.4.2, Figure 8).
 */
export function advanceCommit({ config, state }: StepContext, leading: LeaderState): void {
  if (state.commitIndex === state.log.lastIndex) return;
  const held = quorumValue(state.configurations.current, (id) =>
    id === config.id ? state.durability.persistedIndex : progressOf(leading, id).matchIndex,
  );
  if (held > state.commitIndex && state.log.matches(held, state.term)) state.commitIndex = held;
}

/**
 * With `acknowledge: received`, advances the index up to which a majority has received the log. The leader counts its
 * own entries immediately. As with commits, only entries of the current term count: a leader whose log ends in a later
 * term can overwrite an older entry, however many nodes have it (Raft Figure 8). Only acknowledgements to clients use
 * this index.
 */
export function advanceAccepted({ config, state, effects }: StepContext, leading: LeaderState): void {
  if (config.acknowledge !== 'received') return;
  const received = quorumValue(state.configurations.current, (id) =>
    id === config.id ? state.log.lastIndex : progressOf(leading, id).receivedIndex,
  );
  if (received <= leading.acceptedIndex || !state.log.matches(received, state.term)) return;
  leading.acceptedIndex = received;
  if (received > state.commitIndex) effects.accepted = { to: received };
}

/**
 * If the next entries are compacted, the follower may still have them without the leader knowing. The leader therefore
 * probes at the base, the earliest position that it knows, and sends a snapshot only if that probe is rejected.
 */
function probeAfterBase({ state }: StepContext, progress: Progress): void {
  const { base } = state.log;
  if (progress.mode !== 'snapshot' && progress.nextIndex <= base.index) progress.becomeProbe(base.index + 1);
}

/** Sends one append with as many entries from `nextIndex` on as fit, and at least one. */
function sendEntries(context: StepContext, progress: Progress): void {
  const { config, state } = context;
  const from = progress.nextIndex;
  const sizes: number[] = [];
  let bytes = 0;
  for (let index = from; index <= state.log.lastIndex; index++) {
    const size = state.sizes.sizeAt(index);
    if (sizes.length > 0 && bytes + size > config.appendBytesMax) break;
    sizes.push(size);
    bytes += size;
  }
  sendAppend(context, progress, { sizes, bytes });
}

/**
 * Sends a catch-up append: entries from `nextIndex` on whose sizes are unknown. The driver reads them, and drops those
 * that do not fit into a message. As with a probe, only the response reveals how many arrived, so only one such append
 * is in flight at a time.
 */
function maybeSendCatchUp(context: StepContext, progress: Progress): boolean {
  if (progress.inFlight.length > 0) return false;
  const { log, sizes } = context.state;
  const from = progress.nextIndex;
  const count = Math.min(log.lastIndex - from + 1, CATCH_UP_ENTRIES_MAX);
  const estimated = Array.from({ length: count }, (_, position) => sizes.sizeAt(from + position));
  progress.becomeProbe(from);
  sendAppend(context, progress, { sizes: estimated, bytes: 0 });
  progress.sentCatchUp(catchUpHeartbeats(context.config));
  return true;
}

/** An empty append carries the commit index, and checks that the logs match below `nextIndex`. */
function sendEmptyAppend(context: StepContext, progress: Progress): void {
  sendAppend(context, progress, { sizes: [], bytes: 0 });
}

function sendAppend(
  { config, state, effects }: StepContext,
  progress: Progress,
  { sizes, bytes }: { readonly sizes: readonly number[]; readonly bytes: number },
): void {
  const previousIndex = progress.nextIndex - 1;
  const lastIndex = previousIndex + sizes.length;
  effects.messages.push({
    kind: 'append',
    from: config.id,
    to: progress.id,
    term: state.term,
    previousIndex,
    previousTerm: defined(state.log.termAt(previousIndex), 'the term before an append'),
    terms: sizes.length === 0 ? [] : state.log.termsOf(previousIndex + 1, lastIndex),
    sizes,
    commit: state.commitIndex,
  });
  progress.sent({ lastIndex, bytes, commit: state.commitIndex });
}
