// The history variables and the safety properties that use them: what was committed, the leader of each term, the
// votes, and the pending reads. The node states may no longer show these. A violation ends the search.

import { comparePositions } from '../../../consensus/core/log-terms.ts';
import { assert } from '../../../consensus/vocabulary/assert.ts';
import type { LogPosition } from '../../../consensus/vocabulary/types.ts';
import type { Note } from './local.ts';
import { changesAfter, entryAt, isMatching, type Log, lastPosition, logEnd, termAt, termOf } from './log.ts';
import { isQuorumOf, type Members } from './members.ts';

/** Plain data: equal histories have equal JSON. */
export interface History {
  /** The entries that any node has ever known to be committed, in log order. */
  readonly committed: readonly number[];
  /** For each entry, the term of the node that first knew it to be committed. */
  readonly committedIn: readonly number[];
  /** For each entry, the configuration in effect on that node. */
  readonly committedUnder: readonly Members[];
  /** The node that led each term, plus one; 0 for none. */
  readonly leaders: readonly number[];
  /** By node and term, the externally visible vote: the candidate's number plus one, or 0 for none. */
  readonly votes: readonly (readonly number[])[];
  /** The pending reads, each with its node and the highest committed index at the time of the request. */
  readonly reads: readonly { readonly id: number; readonly node: number; readonly committed: number }[];
}

/** The part of a node's state that the checks use. */
export interface Seen {
  readonly node: number;
  readonly term: number;
  readonly commitIndex: number;
  readonly memory: Log;
  readonly disk: Log;
  /** The configuration in effect now, and the one that would be after a crash. */
  readonly members: Members;
  readonly diskMembers: Members;
  /** The position that a candidate's log must reach to get this node's vote after a crash. */
  readonly required: LogPosition;
}

export class Violation extends Error {
  override readonly name = 'Violation';
  /** The violated property. */
  readonly kind: string;

  constructor(kind: string, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** The initial history. The entries in `committed` were committed under `members`. */
export function historyOf(nodes: number, committed: readonly number[], members: Members): History {
  const votes = Array.from({ length: nodes }, () => []);
  return { committed, committedIn: committed.map(termOf), committedUnder: committed.map(() => members), leaders: [], votes, reads: [] };
}

/** Adds a pending read. */
export function withRead(history: History, read: { readonly id: number; readonly node: number }): History {
  return { ...history, reads: [...history.reads, { ...read, committed: history.committed.length }] };
}

/**
 * Returns the history after a node has reached the state `seen` with these notes. Throws a `Violation`. `nodeOf` maps a
 * node id to its number.
 */
export function advance(history: History, seen: Seen, notes: readonly Note[], nodeOf: (id: string) => number): History {
  let next = history;
  for (const note of notes) next = noted(next, seen, note, nodeOf);
  return committedMore(next, seen);
}

function noted(history: History, seen: Seen, note: Note, nodeOf: (id: string) => number): History {
  switch (note.kind) {
    case 'leads':
      return led(history, seen, note.term);
    case 'changes':
      checkChange(seen);
      return history;
    case 'vote': {
      const candidate = nodeOf(note.candidate) + 1;
      const mine = history.votes[seen.node] ?? [];
      const before = mine[note.term] ?? 0;
      if (before === candidate) return history;
      if (before !== 0) throw new Violation('vote', `n${seen.node + 1} votes twice in term ${note.term}: for n${before} and n${candidate}`);
      return { ...history, votes: history.votes.map((votes, node) => (node === seen.node ? put(votes, note.term, candidate) : votes)) };
    }
    case 'read-granted': {
      const read = history.reads.find(({ id }) => id === note.id);
      if (read === undefined) throw new Violation('read', `read ${note.id} is granted, but was never requested`);
      if (note.index < read.committed) {
        throw new Violation(
          'read',
          `read ${note.id} is granted at ${note.index}, but ${read.committed} was committed when it was requested`,
        );
      }
      return withoutReads(history, ({ id }) => id === note.id);
    }
    case 'read-rejected':
      return withoutReads(history, ({ id }) => id === note.id);
    case 'restarted':
      return withoutReads(history, ({ node }) => node === seen.node);
  }
}

function withoutReads(history: History, isOver: (read: History['reads'][number]) => boolean): History {
  return { ...history, reads: history.reads.filter((read) => !isOver(read)) };
}

/**
 * A leader changes the configuration only after an entry of its own term is committed, and one change at a time (thesis
 * §4.1; raft-dev, Ongaro 2015). The change is its last entry.
 */
function checkChange({ node, term, commitIndex, memory }: Seen): void {
  const isPending = changesAfter(memory, commitIndex).length > 1;
  if (isPending || termAt(memory, commitIndex) !== term) {
    const why = isPending ? 'while another change is pending' : 'before it has committed an entry of its own term';
    throw new Violation('changes-in-turn', `n${node + 1} changes the configuration ${why}`);
  }
}

/** Election safety, and leader completeness (Raft §5.2, §5.4.3). */
function led(history: History, { node, memory, members }: Seen, term: number): History {
  const before = history.leaders[term] ?? 0;
  if (!isQuorumOf(members, (voter) => history.votes[voter]?.[term] === node + 1)) {
    throw new Violation('elected-by-members', `n${node + 1} becomes leader of term ${term} without a quorum of votes`);
  }
  if (before !== 0) throw new Violation('election-safety', `n${before} was already the leader of term ${term}, and now n${node + 1} is`);
  history.committed.forEach((entry, position) => {
    // A leader that is elected late for an earlier term is harmless, because a quorum has left that term.
    if ((history.committedIn[position] ?? 0) < term && !holds(memory, position + 1, entry)) {
      throw new Violation(
        'leader-completeness',
        `n${node + 1} leads term ${term} without ${positionText(position + 1, entry)}, which is committed`,
      );
    }
  });
  return { ...history, leaders: put(history.leaders, term, node + 1) };
}

/** State machine safety: all nodes commit the same entry at each index (Raft §5.4.3). */
function committedMore(history: History, { node, term, commitIndex, memory, members }: Seen): History {
  const { committed } = history;
  const base = committed[memory.base.index - 1];
  if (memory.base.index > committed.length || (base !== undefined && termOf(base) !== memory.base.term)) {
    throw new Violation(
      'state-machine-safety',
      `the log of n${node + 1} begins after ${memory.base.index}^${memory.base.term}, which is not committed`,
    );
  }
  let added: number[] | undefined;
  for (let index = memory.base.index + 1; index <= commitIndex; index++) {
    const entry = entryAt(memory, index);
    assert(entry !== undefined, 'a committed entry is in the log');
    const known = committed[index - 1];
    if (known === undefined) added = [...(added ?? committed), entry];
    else if (known !== entry) {
      throw new Violation(
        'state-machine-safety',
        `n${node + 1} commits ${positionText(index, entry)}, but ${positionText(index, known)} is committed`,
      );
    }
  }
  if (added === undefined) return history;
  return {
    ...history,
    committed: added,
    committedIn: added.map((_, position) => history.committedIn[position] ?? term),
    committedUnder: added.map((_, position) => history.committedUnder[position] ?? members),
  };
}

/** Checks the global invariants, which hold in every state. Throws a `Violation`. */
export function checkAll(history: History, nodes: readonly Seen[]): void {
  for (const one of nodes) {
    for (const other of nodes) {
      if (
        one.node <= other.node &&
        !(isMatching(one.memory, other.memory) && isMatching(one.disk, other.disk) && isMatching(one.memory, other.disk))
      ) {
        throw new Violation('log-matching', `the logs of n${one.node + 1} and n${other.node + 1} agree on an entry and differ before it`);
      }
    }
  }
  for (const [position, entry] of history.committed.entries()) {
    checkDurable(nodes, { index: position + 1, entry, members: history.committedUnder[position] ?? 0 });
  }
}

interface Committed {
  readonly index: number;
  readonly entry: number;
  /** The configuration in effect on the node that committed it. */
  readonly members: Members;
}

/**
 * A quorum holds the entry durably, so no node that lacks it can win an election (Raft §5.4.1), either now or after a
 * crash. The check assumes that such a node uses its own configuration, and that every node that may vote for it does.
 */
function checkDurable(nodes: readonly Seen[], { index, entry, members }: Committed): void {
  const isHolder = (node: number) => nodes.some((seen) => seen.node === node && holds(seen.disk, index, entry));
  if (!isQuorumOf(members, isHolder)) {
    const holders = nodes.filter(({ node }) => isHolder(node)).length;
    throw new Violation('durability', `${positionText(index, entry)} is committed, and durable on ${holders} of ${nodes.length}`);
  }
  for (const { node, memory, disk, members: ownMembers, diskMembers } of nodes) {
    for (const [log, asked] of [
      [memory, ownMembers],
      [disk, diskMembers],
    ] as const) {
      if (holds(log, index, entry)) continue;
      const last = lastPosition(log);
      const mayVote = (voter: number) =>
        voter === node || nodes.some((other) => other.node === voter && comparePositions(last, other.required) >= 0);
      if (isQuorumOf(asked, mayVote))
        throw new Violation(
          'leader-completeness',
          `n${node + 1} lacks ${positionText(index, entry)}, which is committed, and could be elected`,
        );
    }
  }
}

function holds(log: Log, index: number, entry: number): boolean {
  if (index < log.base.index) return true;
  if (index === log.base.index) return termAt(log, index) === termOf(entry);
  return index <= logEnd(log) && entryAt(log, index) === entry;
}

function positionText(index: number, entry: number): string {
  return `${index}^${termOf(entry)}`;
}

function put(list: readonly number[], at: number, value: number): number[] {
  const next = Array.from({ length: Math.max(list.length, at + 1) }, (_, position) => list[position] ?? 0);
  next[at] = value;
  return next;
}
