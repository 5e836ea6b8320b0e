// A node with a claim may have acknowledged entries that it cannot read. These tests cover how it votes, that it does
// not campaign, and what resolves the claim.
import { deepStrictEqual, strictEqual, throws } from 'node:assert/strict';
import { test } from 'node:test';
import type { Raft } from '../../../../consensus/core/raft.ts';
import {
  appendOf,
  at,
  CONFIG,
  expectReady,
  N1,
  N2,
  N3,
  type OnDisk,
  receive,
  restored,
  tickUntilEffect,
} from '../../../support/core-steps.ts';

/** n1 recovered in term 4 with 1^1 2^4; it may have acknowledged up to 5^4. */
const claiming = (disk: OnDisk = {}): Raft => restored({ term: 4, log: [1, 4], claim: at(5, 4), ...disk });
const settled = (index: number, term: number) => ({ kind: 'claim-settled', claim: at(index, term) }) as const;
const UNKNOWN = at(Number.MAX_SAFE_INTEGER, 4);

/** Whether n1 grants a pre-vote and a vote to n2, whose log ends at the given position. */
function votesFor(raft: Raft, lastIndex: number, lastTerm: number): boolean {
  const request = { from: N2, to: N1, term: raft.status().term + 1, lastIndex, lastTerm } as const;
  const [preVote] = receive(raft, { kind: 'pre-vote-request', ...request }).messages;
  const { replies, replySequence } = receive(raft, { kind: 'vote-request', ...request, isTransfer: false });
  const [vote] = replies;
  raft.step({ kind: 'persisted', sequence: replySequence });
  if (preVote?.kind !== 'pre-vote-reply' || vote?.kind !== 'vote-reply') throw new Error('no answer');
  strictEqual(preVote.granted, vote.granted);
  return vote.granted;
}

test('a node with a claim does not campaign, however long it has no leader', () => {
  const raft = claiming();
  for (let tick = 0; tick < 10 * CONFIG.electionTicks; tick++) expectReady(raft.step({ kind: 'tick' }), {});
});

test('a node with a claim votes only for candidates whose logs reach the claim', () => {
  strictEqual(votesFor(claiming(), 5, 4), true);
  strictEqual(votesFor(claiming(), 4, 4), false);
  strictEqual(votesFor(claiming(), 3, 5), true);
  strictEqual(votesFor(claiming(), 9, 3), false);
});

test('a claim without an upper index is reached only by a later term', () => {
  strictEqual(votesFor(claiming({ claim: UNKNOWN }), 1_000_000, 4), false);
  strictEqual(votesFor(claiming({ claim: UNKNOWN }), 3, 5), true);
});

test('a claim that the recovered log reaches is dropped, and a claim above the recovered term is rejected', () => {
  const raft = claiming({ claim: at(2, 4) });
  strictEqual(raft.status().claim, undefined);
  strictEqual(tickUntilEffect(raft).events[0]?.kind, 'became-pre-candidate');
  throws(() => claiming({ claim: at(2, 5) }), /the claim has no later term than the recovered one/);
});

test('a claim is settled by durable entries, not by pending writes', () => {
  const raft = claiming();
  receive(raft, appendOf({ term: 5, previousIndex: 2, previousTerm: 4, terms: [4, 4] }));
  receive(raft, appendOf({ term: 5, previousIndex: 4, previousTerm: 4, terms: [4] }));
  expectReady(raft.step({ kind: 'persisted', sequence: 1 }), { replySequence: 2 });
  deepStrictEqual(raft.status().claim, at(5, 4));
  expectReady(raft.step({ kind: 'persisted', sequence: 2 }), { events: [settled(5, 4)] });
  strictEqual(raft.status().claim, undefined);
});

test('an entry of a later term settles a claim, even at a lower index or if the claim has no upper index', () => {
  for (const claim of [at(5, 4), UNKNOWN]) {
    const raft = claiming({ claim });
    receive(raft, appendOf({ term: 6, previousIndex: 2, previousTerm: 4, terms: [6] }));
    expectReady(raft.step({ kind: 'persisted', sequence: 1 }), { events: [{ kind: 'claim-settled', claim }] });
  }
});

test('a write that was overwritten before it became durable does not settle a claim', () => {
  const raft = claiming();
  receive(raft, appendOf({ term: 5, previousIndex: 2, previousTerm: 4, terms: [4, 4, 4] }));
  receive(raft, appendOf({ from: N3, term: 6, previousIndex: 2, previousTerm: 4, terms: [4, 4] }));
  receive(raft, appendOf({ from: N3, term: 6, previousIndex: 2, previousTerm: 4, terms: [4, 4, 5] }));
  expectReady(raft.step({ kind: 'persisted', sequence: 2 }), { replySequence: 3 });
  expectReady(raft.step({ kind: 'persisted', sequence: 3 }), { events: [settled(5, 4)] });
});

test('a node with a claim follows a leader and acknowledges entries', () => {
  const raft = claiming();
  const { replies } = receive(raft, appendOf({ term: 5, previousIndex: 2, previousTerm: 4, terms: [4] }));
  deepStrictEqual(replies, [{ kind: 'append-accepted', from: N1, to: N2, term: 5, matchIndex: 3 }]);
});

test('a node with a claim follows no leader of its recovered term, which may rely on the lost entries', () => {
  const leaves = { sequence: 1, hardState: { term: 5, votedFor: undefined }, reset: undefined, append: undefined } as const;
  const leader = { from: N2, to: N1, term: 4 } as const;
  expectReady(receive(claiming(), { kind: 'heartbeat', ...leader, commit: 5, round: 7 }), {
    write: leaves,
    messages: [{ kind: 'heartbeat-reply', from: N1, to: N2, term: 5, round: 0 }],
  });
  expectReady(receive(claiming(), appendOf({ ...leader, previousIndex: 5, previousTerm: 4, terms: [4] })), {
    write: leaves,
    replies: [{ kind: 'append-rejected', from: N1, to: N2, term: 5, rejectedIndex: 0, hintIndex: 0, hintTerm: 0 }],
  });
  expectReady(receive(claiming(), { kind: 'install-snapshot', ...leader, index: 3, indexTerm: 4 }), { write: leaves });
});

test('a node follows a leader of any other term, and of the recovered term if it has no claim', () => {
  const heartbeat = { kind: 'heartbeat', from: N2, to: N1, commit: 0, round: 0 } as const;
  receive(claiming(), { ...heartbeat, term: 5 });
  const later = claiming();
  receive(later, { ...heartbeat, term: 5 });
  strictEqual(later.status().term, 5);
  strictEqual(later.status().leader, N2);
  const whole = restored({ term: 4, log: [1, 4] });
  receive(whole, { ...heartbeat, term: 4 });
  strictEqual(whole.status().leader, N2);
  const early = claiming();
  receive(early, { ...heartbeat, term: 3 });
  strictEqual(early.status().term, 4);
});

test('a claim is lowered to the most advanced log once all voters have responded', () => {
  const raft = claiming();
  expectReady(raft.step({ kind: 'claim-lowered', furthest: at(4, 4) }), {});
  deepStrictEqual(raft.status().claim, at(4, 4));
  strictEqual(votesFor(raft, 3, 4), false);
  strictEqual(votesFor(raft, 4, 4), true);
});

test('a claim is settled if no other log is ahead of the node’s own durable log', () => {
  for (const furthest of [at(0, 0), at(9, 1), at(2, 4)]) {
    const raft = claiming();
    expectReady(raft.step({ kind: 'claim-lowered', furthest }), { events: [{ kind: 'claim-settled', claim: furthest }] });
    strictEqual(tickUntilEffect(raft).events[0]?.kind, 'became-pre-candidate');
  }
});

test('a claim is never raised, and a settled claim is not restored', () => {
  const raft = claiming();
  raft.step({ kind: 'claim-lowered', furthest: at(9, 4) });
  deepStrictEqual(raft.status().claim, at(5, 4));
  raft.step({ kind: 'claim-lowered', furthest: at(0, 0) });
  expectReady(raft.step({ kind: 'claim-lowered', furthest: at(9, 4) }), {});
  strictEqual(raft.status().claim, undefined);
});

// Only n1 and the leader have acknowledged 6^2, and the snapshot ends before that entry, so a reset keeps the claim.
test('an installed snapshot settles a claim only if it reaches the claim, and only once the reset is durable', () => {
  const install = (index: number) => {
    const raft = claiming();
    receive(raft, { kind: 'heartbeat', from: N2, to: N1, term: 5, commit: 0, round: 0 });
    raft.step({ kind: 'persisted', sequence: 1 });
    receive(raft, { kind: 'install-snapshot', from: N2, to: N1, term: 5, index, indexTerm: 4 });
    raft.step({ kind: 'installed', position: at(index, 4) });
    return raft;
  };
  const below = install(4);
  expectReady(below.step({ kind: 'persisted', sequence: 2 }), {});
  deepStrictEqual(below.status().claim, at(5, 4));
  const reached = install(5);
  deepStrictEqual(reached.status().claim, at(5, 4));
  expectReady(reached.step({ kind: 'persisted', sequence: 2 }), { events: [settled(5, 4)] });
});

test('a claim survives a dump', () => {
  const raft = claiming();
  strictEqual(restored().dump() === raft.dump(), false);
  raft.step({ kind: 'claim-lowered', furthest: at(3, 4) });
  deepStrictEqual(JSON.parse(raft.dump()).claim, at(3, 4));
});
