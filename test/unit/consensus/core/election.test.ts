// Elections: the exact effects of each input (Raft §5.2, §5.4.1; thesis §9.6, §6.2).
import { deepStrictEqual, ok, strictEqual } from 'node:assert/strict';
import { test } from 'node:test';
import type { Message, VoteRequest } from '../../../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { appendOf, CONFIG, expectReady, leader, N1, N2, N3, receive, restored, tickUntilEffect } from '../../../support/core-steps.ts';

const voteRequest = (fields: Partial<VoteRequest>): Message => ({
  kind: 'vote-request',
  from: N2,
  to: N1,
  term: 3,
  lastIndex: 3,
  lastTerm: 2,
  isTransfer: false,
  ...fields,
});

test('the election timeout is randomized between one and two base timeouts, and differs between nodes', () => {
  const waits = new Set<number>();
  for (let seed = 0; seed < 200; seed++) {
    const raft = restored({}, { seed });
    let ticks = 1;
    while (raft.step({ kind: 'tick' }).events.length === 0) ticks++;
    ok(ticks >= CONFIG.electionTicks && ticks <= 2 * CONFIG.electionTicks, `${ticks} ticks`);
    waits.add(ticks);
  }
  strictEqual(waits.size, CONFIG.electionTicks + 1);
});

test('a sole voter campaigns on the first tick', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] }, { voters: [N1] });
  expectReady(raft.step({ kind: 'tick' }), {
    write: { sequence: 1, hardState: { term: 3, votedFor: N1 }, reset: undefined, append: undefined },
    events: [
      { kind: 'became-pre-candidate', term: 3 },
      { kind: 'became-candidate', term: 3 },
    ],
  });
});

test('a follower requests pre-votes when its leader is silent, and keeps its term and vote', () => {
  const raft = restored({ term: 2, votedFor: N3, log: [1, 2, 2] });
  const request = { kind: 'pre-vote-request', from: N1, term: 3, lastIndex: 3, lastTerm: 2 } as const;
  expectReady(tickUntilEffect(raft), {
    messages: [
      { ...request, to: N2 },
      { ...request, to: N3 },
    ],
    events: [{ kind: 'became-pre-candidate', term: 3 }],
  });
  strictEqual(raft.status().term, 2);
});

test('a majority of pre-votes starts the election, and vote requests wait until the self-vote is durable', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] });
  tickUntilEffect(raft);
  const request = { kind: 'vote-request', from: N1, term: 3, lastIndex: 3, lastTerm: 2, isTransfer: false } as const;
  expectReady(receive(raft, { kind: 'pre-vote-reply', from: N3, to: N1, term: 3, granted: true }), {
    write: { sequence: 1, hardState: { term: 3, votedFor: N1 }, reset: undefined, append: undefined },
    replies: [
      { ...request, to: N2 },
      { ...request, to: N3 },
    ],
    events: [{ kind: 'became-candidate', term: 3 }],
  });
});

test('rejected, duplicate and wrong-term pre-votes do not count', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] }, { voters: [N1, N2, N3, 'n4', 'n5'].map((id) => id as typeof N1) });
  tickUntilEffect(raft);
  const reply = { kind: 'pre-vote-reply', from: N3, to: N1, term: 3, granted: true } as const;
  expectReady(receive(raft, { ...reply, term: 2, granted: false }), {});
  expectReady(receive(raft, { ...reply, term: 4 }), {});
  expectReady(receive(raft, reply), {});
  expectReady(receive(raft, reply), {});
  strictEqual(raft.status().role, 'pre-candidate');
});

test('a pre-vote rejection with a later term makes the node a follower in that term', () => {
  const raft = restored({ term: 2 });
  tickUntilEffect(raft);
  expectReady(receive(raft, { kind: 'pre-vote-reply', from: N3, to: N1, term: 6, granted: false }), {
    write: { sequence: 1, hardState: { term: 6, votedFor: undefined }, reset: undefined, append: undefined },
    events: [{ kind: 'became-follower', term: 6, leader: undefined }],
  });
});

test('a candidate wins with a majority that includes its own vote, once that vote is durable', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] });
  tickUntilEffect(raft);
  receive(raft, { kind: 'pre-vote-reply', from: N3, to: N1, term: 3, granted: true });
  expectReady(receive(raft, { kind: 'vote-reply', from: N2, to: N1, term: 3, granted: true }), {});
  const append = { kind: 'append', from: N1, term: 3, previousIndex: 3, previousTerm: 2, terms: [3], sizes: [128], commit: 0 } as const;
  expectReady(raft.step({ kind: 'persisted', sequence: 1 }), {
    write: { sequence: 2, hardState: undefined, reset: undefined, append: { fromIndex: 4, terms: [3], source: { kind: 'no-op' } } },
    messages: [
      { ...append, to: N2 },
      { ...append, to: N3 },
    ],
    events: [
      { kind: 'became-leader', term: 3, noOpIndex: 4 },
      { kind: 'leader-changed', term: 3, leader: N1 },
    ],
  });
});

test('the self-vote does not count when only an earlier write is durable', () => {
  const raft = restored({ term: 2 });
  receive(raft, appendOf({ terms: [2], previousIndex: 0 }));
  tickUntilEffect(raft);
  receive(raft, { kind: 'pre-vote-reply', from: N3, to: N1, term: 3, granted: true });
  receive(raft, { kind: 'vote-reply', from: N2, to: N1, term: 3, granted: true });
  expectReady(raft.step({ kind: 'persisted', sequence: 1 }), { replySequence: 2 });
  strictEqual(raft.status().role, 'candidate');
  raft.step({ kind: 'persisted', sequence: 2 });
  strictEqual(raft.status().role, 'leader');
});

test('rejected votes and votes of another term do not count', () => {
  const raft = restored({ term: 2 });
  tickUntilEffect(raft);
  receive(raft, { kind: 'pre-vote-reply', from: N3, to: N1, term: 3, granted: true });
  raft.step({ kind: 'persisted', sequence: 1 });
  expectReady(receive(raft, { kind: 'vote-reply', from: N2, to: N1, term: 3, granted: false }), {});
  expectReady(receive(raft, { kind: 'vote-reply', from: N2, to: N1, term: 2, granted: true }), {});
  strictEqual(raft.status().role, 'candidate');
});

test('a vote is granted to an equal log, and the reply waits until the vote is durable', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] });
  expectReady(receive(raft, voteRequest({})), {
    write: { sequence: 1, hardState: { term: 3, votedFor: N2 }, reset: undefined, append: undefined },
    replies: [{ kind: 'vote-reply', from: N1, to: N2, term: 3, granted: true }],
  });
});

test('a vote is persisted even if its term was already persisted without a vote', () => {
  expectReady(receive(restored({ term: 3, log: [1, 2, 2] }), voteRequest({})), {
    write: { sequence: 1, hardState: { term: 3, votedFor: N2 }, reset: undefined, append: undefined },
    replies: [{ kind: 'vote-reply', from: N1, to: N2, term: 3, granted: true }],
  });
});

test('a node votes for one candidate per term, and repeats that vote on request', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] });
  receive(raft, voteRequest({}));
  expectReady(receive(raft, voteRequest({ from: N3 })), {
    replySequence: 1,
    replies: [{ kind: 'vote-reply', from: N1, to: N3, term: 3, granted: false }],
  });
  expectReady(receive(raft, voteRequest({})), {
    replySequence: 1,
    replies: [{ kind: 'vote-reply', from: N1, to: N2, term: 3, granted: true }],
  });
});

test('a vote survives a restart', () => {
  const raft = restored({ term: 3, votedFor: N3 });
  expectReady(receive(raft, voteRequest({})), { replies: [{ kind: 'vote-reply', from: N1, to: N2, term: 3, granted: false }] });
  expectReady(receive(raft, voteRequest({ from: N3 })), { replies: [{ kind: 'vote-reply', from: N1, to: N3, term: 3, granted: true }] });
});

test('logs are compared by last term first, then by length', () => {
  const granted = (lastIndex: number, lastTerm: number): boolean => {
    const ready = receive(restored({ term: 2, log: [1, 2, 2] }), voteRequest({ lastIndex, lastTerm }));
    const [reply] = ready.replies;
    ok(reply?.kind === 'vote-reply');
    return reply.granted;
  };
  deepStrictEqual([granted(3, 2), granted(4, 2), granted(2, 2), granted(1, 3), granted(9, 1)], [true, true, false, true, false]);
});

test('a rejected vote request still raises the term', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] });
  expectReady(receive(raft, voteRequest({ term: 7, lastIndex: 2 })), {
    write: { sequence: 1, hardState: { term: 7, votedFor: undefined }, reset: undefined, append: undefined },
    replies: [{ kind: 'vote-reply', from: N1, to: N2, term: 7, granted: false }],
  });
});

test('a pre-vote request is answered immediately from the log, and changes no state', () => {
  const raft = restored({ term: 2, votedFor: N3, log: [1, 2, 2] });
  const request = { kind: 'pre-vote-request', from: N2, to: N1, term: 3, lastIndex: 3, lastTerm: 2 } as const;
  expectReady(receive(raft, request), { messages: [{ kind: 'pre-vote-reply', from: N1, to: N2, term: 3, granted: true }] });
  expectReady(receive(raft, { ...request, lastIndex: 2 }), {
    messages: [{ kind: 'pre-vote-reply', from: N1, to: N2, term: 2, granted: false }],
  });
  expectReady(receive(raft, { ...request, term: 2 }), {
    messages: [{ kind: 'pre-vote-reply', from: N1, to: N2, term: 2, granted: false }],
  });
});

test('a follower ignores vote and pre-vote requests of later terms for an election timeout after hearing from its leader', () => {
  const raft = restored({ term: 2, log: [1] });
  receive(raft, { kind: 'heartbeat', from: N3, to: N1, term: 2, commit: 0, round: 0 });
  const preVote = { kind: 'pre-vote-request', from: N2, to: N1, term: 9, lastIndex: 9, lastTerm: 2 } as const;
  expectReady(receive(raft, preVote), {});
  expectReady(receive(raft, voteRequest({ term: 9, lastIndex: 9 })), {});
  strictEqual(raft.status().term, 2);
  for (let tick = 0; tick < CONFIG.electionTicks; tick++) raft.step({ kind: 'tick' });
  const [reply] = receive(raft, preVote).messages;
  deepStrictEqual(reply, { kind: 'pre-vote-reply', from: N1, to: N2, term: 9, granted: true });
});

test('a leader ignores vote requests of later terms', () => {
  const raft = leader();
  expectReady(receive(raft, voteRequest({ term: 9, lastIndex: 9 })), {});
  strictEqual(raft.status().role, 'leader');
});

test('a candidate or pre-candidate follows a leader of its own term', () => {
  const raft = restored({ term: 2 });
  tickUntilEffect(raft);
  receive(raft, { kind: 'pre-vote-reply', from: N3, to: N1, term: 3, granted: true });
  expectReady(receive(raft, { kind: 'heartbeat', from: N2, to: N1, term: 3, commit: 0, round: 0 }), {
    replySequence: 1,
    messages: [{ kind: 'heartbeat-reply', from: N1, to: N2, term: 3, round: 0 }],
    events: [
      { kind: 'became-follower', term: 3, leader: N2 },
      { kind: 'leader-changed', term: 3, leader: N2 },
    ],
  });
});

test('a message of a later term deposes a leader, which emits one step-down event and one follower event', () => {
  const raft = leader({ term: 1 });
  raft.step({ kind: 'read', id: 7 });
  expectReady(receive(raft, { kind: 'heartbeat', from: N2, to: N1, term: 5, commit: 0, round: 0 }), {
    write: { sequence: 3, hardState: { term: 5, votedFor: undefined }, reset: undefined, append: undefined },
    messages: [{ kind: 'heartbeat-reply', from: N1, to: N2, term: 5, round: 0 }],
    rejectedReads: [7],
    events: [
      { kind: 'stepped-down', term: 2, reason: 'higher-term' },
      { kind: 'became-follower', term: 5, leader: N2 },
      { kind: 'leader-changed', term: 5, leader: N2 },
    ],
  });
});

test('a leader steps down unless it hears from a majority within an election timeout', () => {
  const raft = leader();
  receive(raft, { kind: 'append-accepted', from: N2, to: N1, term: 1, matchIndex: 1 });
  for (let tick = 0; tick < CONFIG.electionTicks; tick++) deepStrictEqual(raft.step({ kind: 'tick' }).events, []);
  for (let tick = 1; tick < CONFIG.electionTicks; tick++) deepStrictEqual(raft.step({ kind: 'tick' }).events, []);
  expectReady(raft.step({ kind: 'tick' }), {
    events: [
      { kind: 'stepped-down', term: 1, reason: 'no-quorum' },
      { kind: 'became-follower', term: 1, leader: undefined },
      { kind: 'leader-changed', term: 1, leader: undefined },
    ],
  });
});

test('a single-node cluster elects its node once the vote is durable', () => {
  const raft = restored({}, { voters: [N1] });
  expectReady(tickUntilEffect(raft), {
    write: { sequence: 1, hardState: { term: 1, votedFor: N1 }, reset: undefined, append: undefined },
    events: [
      { kind: 'became-pre-candidate', term: 1 },
      { kind: 'became-candidate', term: 1 },
    ],
  });
  expectReady(raft.step({ kind: 'persisted', sequence: 1 }), {
    write: { sequence: 2, hardState: undefined, reset: undefined, append: { fromIndex: 1, terms: [1], source: { kind: 'no-op' } } },
    events: [
      { kind: 'became-leader', term: 1, noOpIndex: 1 },
      { kind: 'leader-changed', term: 1, leader: N1 },
    ],
  });
  expectReady(raft.step({ kind: 'persisted', sequence: 2 }), { commit: { from: 1, to: 1 } });
});

test('a request with a stale term is answered with the current term, and a reply with a stale term is ignored', () => {
  const raft = restored({ term: 5, log: [1] });
  const base = { from: N2, to: N1, term: 3 } as const;
  const reply = { from: N1, to: N2, term: 5 } as const;
  expectReady(receive(raft, { kind: 'pre-vote-request', ...base, lastIndex: 1, lastTerm: 1 }), {
    messages: [{ kind: 'pre-vote-reply', ...reply, granted: false }],
  });
  expectReady(receive(raft, voteRequest(base)), { replies: [{ kind: 'vote-reply', ...reply, granted: false }] });
  expectReady(receive(raft, appendOf({ ...base, previousIndex: 4, previousTerm: 3 })), {
    replies: [{ kind: 'append-rejected', ...reply, rejectedIndex: 0, hintIndex: 0, hintTerm: 0 }],
  });
  expectReady(receive(raft, { kind: 'heartbeat', ...base, commit: 1, round: 4 }), {
    messages: [{ kind: 'heartbeat-reply', ...reply, round: 0 }],
  });
  expectReady(receive(raft, { kind: 'append-accepted', ...base, matchIndex: 9 }), {});
});

// Failover from a killed leader must wait neither for an election timeout nor for a second pre-vote.
test('losing the connection to the leader ends leader stickiness', () => {
  const follower = () => {
    const raft = restored({ term: 2, log: [1] });
    receive(raft, { kind: 'heartbeat', from: N2, to: N1, term: 2, commit: 0, round: 0 });
    return raft;
  };
  const asked = { kind: 'pre-vote-request', from: N3, to: N1, term: 3, lastIndex: 1, lastTerm: 1 } as const;
  const granted = { kind: 'pre-vote-reply', from: N1, to: N3, term: 3, granted: true } as const;
  const raft = follower();
  expectReady(receive(raft, asked), {});
  expectReady(raft.step({ kind: 'unreachable', node: N2 }), {});
  expectReady(receive(raft, asked), { messages: [granted] });

  const other = follower();
  other.step({ kind: 'unreachable', node: N3 });
  expectReady(receive(other, asked), {});

  const back = follower();
  back.step({ kind: 'unreachable', node: N2 });
  receive(back, { kind: 'heartbeat', from: N2, to: N1, term: 2, commit: 0, round: 0 });
  expectReady(receive(back, asked), {});
});

// With random timeouts, two nodes could campaign at once and split the vote.
test('followers that lose the leader connection campaign in staggered order, which rotates between Raft groups', () => {
  const electors = ['n1', 'n2', 'n3', 'n4', 'n5'] as NodeId[];
  const ticksOf = (id: NodeId, succession: number) => {
    const raft = restored({ term: 2, log: [1] }, { id, voters: electors, succession });
    receive(raft, { kind: 'heartbeat', from: N2, to: id, term: 2, commit: 0, round: 0 });
    raft.step({ kind: 'unreachable', node: N2 });
    let ticks = 1;
    while (raft.step({ kind: 'tick' }).events.length === 0) ticks++;
    return ticks;
  };
  const others = electors.filter((id) => id !== N2);
  deepStrictEqual(
    [0, 1, 2, 3, 4].map((succession) => others.map((id) => ticksOf(id, succession))),
    [
      [2, 5, 8, 10],
      [5, 8, 10, 2],
      [8, 10, 2, 5],
      [10, 2, 5, 8],
      [2, 5, 8, 10],
    ],
  );
});

// If both won the pre-vote, they would split the vote.
test('of two concurrent pre-candidates, the one with the lower id gets the pre-vote unless its log is behind', () => {
  const answerOf = (id: NodeId, from: NodeId, { lastIndex = 1, laterTicks = 0 } = {}) => {
    const raft = restored({ term: 2, log: [1] }, { id, succession: 1 });
    tickUntilEffect(raft);
    if (laterTicks > 0) raft.step({ kind: 'tick', ticks: laterTicks - 1 });
    const [reply] = receive(raft, { kind: 'pre-vote-request', from, to: id, term: 3, lastIndex, lastTerm: 1 }).messages;
    return reply?.kind === 'pre-vote-reply' && reply.granted;
  };
  strictEqual(answerOf(N2, N1), true);
  strictEqual(answerOf(N1, N2), false);
  strictEqual(answerOf(N1, N2, { lastIndex: 2 }), true, 'the other log is longer');
  strictEqual(answerOf(N1, N2, { laterTicks: 2 }), false);
  strictEqual(answerOf(N1, N2, { laterTicks: 3 }), true, 'perhaps n1 reaches nobody else');
});

test('a non-voter that loses the connection to the sole voter does not campaign', () => {
  const raft = restored({ term: 2, log: [1] }, { id: N3, voters: [N2] });
  receive(raft, { kind: 'heartbeat', from: N2, to: N3, term: 2, commit: 0, round: 0 });
  raft.step({ kind: 'unreachable', node: N2 });
  strictEqual(raft.ticksToDue(), Infinity);
  expectReady(raft.step({ kind: 'tick', ticks: 100 }), {});
});

// ---- Held back until its log is repaired

const hold = (isHeldBack: boolean) => ({ kind: 'hold-back', isHeldBack }) as const;

test('a held-back leader steps down immediately and rejects its reads', () => {
  const raft = leader();
  raft.step({ kind: 'read', id: 7 });
  expectReady(raft.step(hold(true)), {
    replySequence: 2,
    rejectedReads: [7],
    events: [
      { kind: 'stepped-down', term: 1, reason: 'held-back' },
      { kind: 'became-follower', term: 1, leader: undefined },
      { kind: 'leader-changed', term: 1, leader: undefined },
    ],
  });
  strictEqual(raft.status().isHeldBack, true);
  expectReady(raft.step({ kind: 'propose', sizes: [10] }), { replySequence: 2, rejectedProposal: true });
});

test('a held-back node does not campaign until the first tick after its release', () => {
  const raft = restored({ term: 2 });
  raft.step(hold(true));
  for (let tick = 0; tick < 10 * CONFIG.electionTicks; tick++) expectReady(raft.step({ kind: 'tick' }), {});
  expectReady(raft.step(hold(false)), {});
  deepStrictEqual(raft.step({ kind: 'tick' }).events, [{ kind: 'became-pre-candidate', term: 3 }]);
});

test('a held-back node votes, follows and acknowledges', () => {
  const raft = restored({ term: 2, log: [1, 2, 2] });
  raft.step(hold(true));
  strictEqual(receive(raft, voteRequest({})).replies[0]?.kind, 'vote-reply');
  strictEqual(receive(raft, appendOf({ term: 3, previousIndex: 3, previousTerm: 2, terms: [3] })).replies[0]?.kind, 'append-accepted');
});

test('a held-back pre-candidate or candidate becomes a follower and cannot win its election', () => {
  const raft = restored({ term: 2 });
  tickUntilEffect(raft);
  expectReady(raft.step(hold(true)), { events: [{ kind: 'became-follower', term: 2, leader: undefined }] });
  expectReady(receive(raft, { kind: 'pre-vote-reply', from: N2, to: N1, term: 3, granted: true }), {});
  raft.step(hold(false));
  tickUntilEffect(raft);
  receive(raft, { kind: 'pre-vote-reply', from: N2, to: N1, term: 3, granted: true });
  raft.step({ kind: 'persisted', sequence: 1 });
  expectReady(raft.step(hold(true)), { events: [{ kind: 'became-follower', term: 3, leader: undefined }] });
  expectReady(receive(raft, { kind: 'vote-reply', from: N2, to: N1, term: 3, granted: true }), {});
});

test('holding back and releasing a node are idempotent', () => {
  const raft = restored({ term: 2 });
  expectReady(raft.step(hold(false)), {});
  raft.step(hold(true));
  expectReady(raft.step(hold(true)), {});
});
