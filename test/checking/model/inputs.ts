// Checks inputs and their effect on the term, the vote and the tallies (Raft Figure 2, Rules for Servers; RequestVote).
// The other files in this folder check the resulting writes, commits and messages.
import type { Message } from '../../../consensus/vocabulary/messages.ts';
import type { LogPosition } from '../../../consensus/vocabulary/types.ts';
import { checkChanges, nonElectorSince } from './members.ts';
import { durableIndexOf, holds, isAtLeast, isStanding, lastIndexOf, persist } from './model-node.ts';
import { noteAnswered, noteRead } from './reads.ts';
import type { RecordOf, Step } from './step.ts';

/** Checks that a received message was sent and released by its sender, and applies it as Figure 2 prescribes. */
export function receive(step: Step, record: RecordOf<'receive'>): void {
  const { message } = record;
  const { cluster, node } = step;
  step.allow(message.to === node.id, 'message-was-sent', `it is addressed to ${message.to}`);
  const sending = cluster.sendingOf(message);
  step.allow(sending !== 'never-sent', 'message-was-sent', `${message.from} never sent ${JSON.stringify(message)}`);
  step.allow(
    sending !== 'held',
    'sent-when-durable',
    `${message.from} sent ${message.kind} before the write that it waits for was durable`,
  );
  checkChanges(step, record);
  enterTerm(step, message);
  if (message.term === step.before.term) count(step, message);
}

/** Checks that the message, or a candidacy, justifies the term and vote after the step. */
function enterTerm(step: Step, message: Message): void {
  const { after } = step;
  const campaigns = step.changes('became-candidate') ? 1 : 0;
  const entered = after.term - campaigns;
  const allowed = [step.before.term];
  const isPromise = message.kind === 'pre-vote-request' || (message.kind === 'pre-vote-reply' && message.granted);
  if (message.term > step.before.term && !isPromise) allowed.push(message.term);
  // Beyond Figure 2: a node with a claim leaves the term of a leader that may rely on the entries that it lost.
  if (step.before.claim !== null && message.term === step.before.term) allowed.push(step.before.term + 1);
  step.allow(
    allowed.includes(entered),
    'term-rises',
    `from term ${step.before.term} to ${after.term} by a ${message.kind} of term ${message.term}`,
  );
  moveTo(step, entered);
  if (message.kind === 'vote-request' && campaigns === 0) maybeVote(step, message);
}

/** A new term starts without a vote. */
export function moveTo({ node }: Step, term: number): void {
  if (term === node.term) return;
  node.term = term;
  node.votedFor = null;
}

/**
 * Figure 2, RequestVote receiver 2: if votedFor is null or the candidate, and the candidate's log is at least as up to
 * date.
 */
function maybeVote(step: Step, message: Extract<Message, { readonly kind: 'vote-request' }>): void {
  const { node, after } = step;
  if (after.votedFor === node.votedFor) return;
  const isRequested = after.votedFor === message.from && message.term === node.term;
  step.allow(
    node.votedFor === null && isRequested,
    'one-vote-a-term',
    `the vote goes from ${node.votedFor} to ${after.votedFor} in term ${node.term}`,
  );
  checkUpToDate(step, message);
  node.votedFor = message.from;
}

/**
 * Checks that the candidate's log is at least as up to date as this node's claim, and as its log up to the entry that
 * ended its time as a voter.
 */
export function checkUpToDate(step: Step, asked: { readonly lastIndex: number; readonly lastTerm: number }): void {
  const { node } = step;
  const log: LogPosition = { index: asked.lastIndex, term: asked.lastTerm };
  const removal = nonElectorSince(node);
  const own: LogPosition =
    removal === undefined ? { index: lastIndexOf(node), term: step.after.lastTerm } : { index: removal, term: node.log[removal] ?? 0 };
  step.allow(isAtLeast(log, own), 'vote-up-to-date', `a log up to ${text(log)} is behind ${text(own)}`);
  step.allow(node.claim === null || isAtLeast(log, node.claim), 'claim-binds', `a log up to ${text(log)} does not reach the claim`);
}

/** Only replies from the node's current term count. */
function count({ node }: Step, message: Message): void {
  const { from } = message;
  if (message.kind === 'vote-reply' && message.granted && isStanding(node)) node.votes.add(from);
  if (node.role !== 'leader') return;
  const raise = (map: Map<typeof from, number>, to: number) => map.set(from, Math.max(map.get(from) ?? 0, to));
  if (message.kind === 'append-accepted') {
    raise(node.match, message.matchIndex);
    raise(node.received, message.matchIndex);
  } else if (message.kind === 'append-received') {
    raise(node.received, message.matchIndex);
  } else if (message.kind === 'heartbeat-reply') {
    noteAnswered(node, from, message.round);
  }
}

/** A granted pre-vote carries the term in which the node would campaign. */
export function countPreVote({ node, before }: Step, message: Message): void {
  if (message.kind !== 'pre-vote-reply' || !message.granted) return;
  if (node.role === 'pre-candidate' && message.term === before.term + 1) node.preVotes.add(message.from);
}

/** Handles an input other than a message. Without a message, only starting an election changes the term. */
export function input(step: Step, { input }: RecordOf<'input'>): void {
  const { node, after } = step;
  const campaigns = step.changes('became-candidate') ? 1 : 0;
  step.allow(after.term === node.term + campaigns, 'term-rises', `from term ${node.term} to ${after.term} without a message`);
  handle(step, input);
}

function handle(step: Step, input: RecordOf<'input'>['input']): void {
  const { node } = step;
  switch (input.kind) {
    case 'persisted':
      step.allow(
        input.sequence >= node.instance.persistedSequence && input.sequence <= node.lastSequence,
        'state-says-so',
        `write ${input.sequence} is reported as durable, but only 1..${node.lastSequence} were issued`,
      );
      persist(node, input.sequence);
      return;
    case 'applied':
      applied(step, input.index);
      return;
    case 'snapshotted':
      step.allow(
        input.position.index <= node.commitIndex,
        'snapshot-committed',
        `at ${text(input.position)}, committed up to ${node.commitIndex}`,
      );
      noteSnapshot(step, input.position);
      return;
    case 'compacted':
      if (input.base.index <= node.base.index) return;
      step.allow(
        input.base.index <= node.appliedIndex && input.base.index <= node.snapshot.index && holds(node, input.base),
        'snapshot-committed',
        `${text(input.base)} is compacted, applied up to ${node.appliedIndex}, snapshot at ${text(node.snapshot)}`,
      );
      node.base = input.base;
      return;
    case 'hold-back':
      node.isHeldBack = input.isHeldBack;
      return;
    case 'claim-lowered':
      if (node.claim !== null && isAtLeast(node.claim, input.furthest)) node.claim = input.furthest;
      return;
    case 'read':
      noteRead(step, input.id);
      return;
    default:
  }
}

/** The driver may still report a snapshot as applied after a later reset has superseded it. That report is ignored. */
function applied(step: Step, index: number): void {
  const { node } = step;
  if (index > node.applyingIndex && node.resetUnderWay !== undefined) return;
  step.allow(
    index >= node.appliedIndex && index <= Math.max(node.applyingIndex, node.base.index),
    'apply-committed',
    `applied up to ${index}, but only ${node.applyingIndex} was passed to the driver`,
  );
  node.appliedIndex = index;
}

/** A newer snapshot replaces an older one, and must be of an entry that some leader has committed. */
export function noteSnapshot(step: Step, position: LogPosition): void {
  const { node, cluster } = step;
  if (position.index <= node.snapshot.index) return;
  step.allow(cluster.committed[position.index] === position.term, 'snapshot-committed', `${text(position)} is not committed`);
  node.snapshot = position;
}

/** Beyond Figure 2: a claim is released when the durable log has reached it. */
export function settleClaim(step: Step): void {
  const { node } = step;
  const index = durableIndexOf(node);
  const reached: LogPosition = { index, term: node.log[index] ?? 0 };
  step.allow(node.claim !== null && isAtLeast(reached, node.claim), 'claim-binds', `durable is ${text(reached)}`);
  node.claim = null;
}

export function text({ index, term }: LogPosition): string {
  return `${index}^${term}`;
}
