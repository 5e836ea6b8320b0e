// The leader's side of replication, one input at a time (Raft §5.3, §5.4.2).
import { deepStrictEqual, strictEqual, throws } from 'node:assert/strict';
import { test } from 'node:test';
import type { Ready } from '../../../../consensus/core/interface.ts';
import type { Raft } from '../../../../consensus/core/raft.ts';
import { CATCH_UP_ENTRIES_MAX, CATCH_UP_HEARTBEATS } from '../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { appendOf, expectReady, leader, N1, N2, N3, receive, restored, tickUntilEffect } from '../../../support/core-steps.ts';

const append = (fields: Parameters<typeof appendOf>[0]) => appendOf({ from: N1, to: N2, term: 1, ...fields });

function accept(raft: Raft, from: typeof N1, matchIndex: number, term = 1): Ready {
  return receive(raft, { kind: 'append-accepted', from, to: N1, term, matchIndex });
}

/** n1 leads term 1. All nodes know that its no-op 1^1 is committed. */
function settled(config = {}): Raft {
  const raft = leader({}, config);
  accept(raft, N2, 1);
  accept(raft, N3, 1);
  return raft;
}

test('a proposal is written and sent immediately', () => {
  expectReady(settled().step({ kind: 'propose', sizes: [10, 20] }), {
    write: { sequence: 3, hardState: undefined, reset: undefined, append: { fromIndex: 2, terms: [1, 1], source: { kind: 'proposal' } } },
    messages: [N2, N3].map((to) => append({ to, previousIndex: 1, previousTerm: 1, terms: [1, 1], sizes: [10, 20], commit: 1 })),
  });
});

test('a non-leader rejects a proposal and writes nothing', () => {
  expectReady(restored({ log: [1], term: 1 }).step({ kind: 'propose', sizes: [10] }), { rejectedProposal: true });
});

test('an empty proposal is a programming error', () => {
  throws(() => settled().step({ kind: 'propose', sizes: [] }), /a proposal has entries/);
});

test('a majority commits an entry, and the leader counts itself only once the entry is durable', () => {
  const raft = settled();
  raft.step({ kind: 'propose', sizes: [10] });
  expectReady(accept(raft, N2, 2), { replySequence: 3 });
  expectReady(raft.step({ kind: 'persisted', sequence: 3 }), {
    messages: [N2, N3].map((to) => append({ to, previousIndex: 2, previousTerm: 1, commit: 2 })),
    commit: { from: 2, to: 2 },
  });
});

test('followers alone can commit an entry, but the leader delivers only locally durable entries', () => {
  const raft = settled();
  raft.step({ kind: 'propose', sizes: [10] });
  accept(raft, N2, 2);
  expectReady(accept(raft, N3, 2), { messages: [N2, N3].map((to) => append({ to, previousIndex: 2, previousTerm: 1, commit: 2 })) });
  strictEqual(raft.status().commitIndex, 2);
  expectReady(raft.step({ kind: 'persisted', sequence: 3 }), { commit: { from: 2, to: 2 } });
});

test('an entry of an earlier term commits only with an entry of the current term, not by counting replicas', () => {
  const raft = leader({ term: 2, log: [1, 2] });
  expectReady(accept(raft, N2, 2, 3), {
    messages: [append({ term: 3, previousIndex: 2, previousTerm: 2, terms: [3], sizes: [128] })],
  });
  strictEqual(raft.status().commitIndex, 0);
  expectReady(accept(raft, N2, 3, 3), {
    messages: [append({ term: 3, previousIndex: 3, previousTerm: 3, commit: 3 })],
    commit: { from: 1, to: 3 },
  });
});

test('the commit index is piggybacked on the next entries, if there are any', () => {
  const raft = settled({ windowMessagesMax: 1 });
  raft.step({ kind: 'propose', sizes: [10] });
  raft.step({ kind: 'propose', sizes: [10] });
  raft.step({ kind: 'persisted', sequence: 4 });
  expectReady(accept(raft, N2, 2), {
    messages: [
      append({ previousIndex: 2, previousTerm: 1, terms: [1], sizes: [10], commit: 2 }),
      append({ to: N3, previousIndex: 2, previousTerm: 1, commit: 2 }),
    ],
    commit: { from: 2, to: 2 },
  });
});

test('an append holds as many entries as fit, and at least one', () => {
  const { messages } = settled().step({ kind: 'propose', sizes: [60, 40, 1, 500, 10] });
  deepStrictEqual(
    messages.flatMap((message) => (message.kind === 'append' && message.to === N2 ? [message.sizes] : [])),
    [[60, 40], [1], [500]],
  );
});

test('a full window pauses replication, and an acknowledgement resumes it', () => {
  const raft = settled({ windowMessagesMax: 2 });
  for (let count = 0; count < 3; count++) raft.step({ kind: 'propose', sizes: [10] });
  const { messages } = accept(raft, N2, 2);
  deepStrictEqual(messages, [append({ previousIndex: 3, previousTerm: 1, terms: [1], sizes: [10], commit: 1 })]);
});

/**
 * n1 leads term 2 after a restart with `count` entries, and has learned that n2 has none. `ready` holds what it sends
 * next.
 */
function restartedLeader(count: number): { readonly raft: Raft; readonly ready: Ready } {
  const raft = leader({ term: 1, log: Array.from({ length: count }, () => 1) });
  receive(raft, { kind: 'append-rejected', from: N2, to: N1, term: 2, rejectedIndex: count, hintIndex: 0, hintTerm: 0 });
  return { raft, ready: accept(raft, N2, 0, 2) };
}

/** The index range of each append of a step. */
function rangesOf({ messages }: Ready): { readonly from: number; readonly to: number }[] {
  return messages.flatMap((message) =>
    message.kind === 'append' && message.to === N2
      ? [{ from: message.previousIndex + 1, to: message.previousIndex + message.terms.length }]
      : [],
  );
}

// With one entry per message and 32 messages in flight, these entries would take 625 round trips.
test('entries from before a restart are sent in batches, with one message in flight', () => {
  const count = 20_000;
  const { raft, ready } = restartedLeader(count);
  let rounds = 0;
  for (let ranges = rangesOf(ready); ranges.length > 0; rounds++) {
    strictEqual(ranges.length, 1);
    const [range] = ranges;
    const matchIndex = range?.to ?? 0;
    strictEqual((range?.from ?? 0) + CATCH_UP_ENTRIES_MAX - 1 === matchIndex || matchIndex === count + 1, true);
    ranges = matchIndex > count ? [] : rangesOf(accept(raft, N2, matchIndex, 2));
  }
  strictEqual(rounds, Math.ceil((count + 1) / CATCH_UP_ENTRIES_MAX));
});

test('if the driver shortens an append, the next append continues from the acknowledged index', () => {
  const { raft, ready } = restartedLeader(5);
  deepStrictEqual(rangesOf(ready), [{ from: 1, to: 6 }]);
  deepStrictEqual(rangesOf(accept(raft, N2, 2, 2)), [{ from: 3, to: 6 }]);
  deepStrictEqual(rangesOf(accept(raft, N2, 5, 2)), [{ from: 6, to: 6 }]);
});

test('the commit index that a shortened append could not convey is sent later', () => {
  const raft = restored({ term: 1, log: [1, 1, 1] });
  tickUntilEffect(raft);
  receive(raft, { kind: 'pre-vote-reply', from: N3, to: N1, term: 2, granted: true });
  raft.step({ kind: 'persisted', sequence: 1 });
  receive(raft, { kind: 'vote-reply', from: N3, to: N1, term: 2, granted: true });
  raft.step({ kind: 'persisted', sequence: 2 });
  accept(raft, N3, 4, 2);
  receive(raft, { kind: 'append-rejected', from: N2, to: N1, term: 2, rejectedIndex: 3, hintIndex: 0, hintTerm: 0 });
  const all = { term: 2, terms: [1, 1, 1, 2], sizes: [128, 128, 128, 128], commit: 4 };
  expectReady(accept(raft, N2, 0, 2), { messages: [append({ ...all, previousIndex: 0, previousTerm: 0 })] });
  expectReady(accept(raft, N2, 3, 2), {
    messages: [append({ term: 2, previousIndex: 3, previousTerm: 1, terms: [2], sizes: [128], commit: 4 })],
  });
});

test('old entries wait until all earlier appends are acknowledged', () => {
  const progressOf = (raft: Raft) => raft.followers().find(({ id }) => id === N2);
  const { raft } = restartedLeader(3);
  strictEqual(progressOf(raft)?.isCaughtUp, false);
  deepStrictEqual(rangesOf(raft.step({ kind: 'propose', sizes: [10] })), []);
  deepStrictEqual(rangesOf(accept(raft, N2, 1, 2)), [{ from: 2, to: 5 }]);
  accept(raft, N2, 5, 2);
  strictEqual(progressOf(raft)?.isCaughtUp, true);
});

const heartbeatReply = { kind: 'heartbeat-reply', from: N2, to: N1, term: 2, round: 0 } as const;

test('a lost append of old entries is probed for after a few heartbeats, and resent', () => {
  const { raft } = restartedLeader(3);
  for (let beat = 1; beat <= CATCH_UP_HEARTBEATS; beat++) deepStrictEqual(rangesOf(receive(raft, heartbeatReply)), []);
  deepStrictEqual(rangesOf(receive(raft, heartbeatReply)), [{ from: 1, to: 0 }]);
  deepStrictEqual(rangesOf(accept(raft, N2, 0, 2)), [{ from: 1, to: 4 }]);
});

// Otherwise a duplicate reply would send the next append twice, and the duplication would continue to the end of the
// log.
test('replies to earlier appends do not resend old entries', () => {
  const { raft } = restartedLeader(5);
  deepStrictEqual(rangesOf(accept(raft, N2, 0, 2)), []);
  deepStrictEqual(rangesOf(accept(raft, N2, 2, 2)), [{ from: 3, to: 6 }]);
  deepStrictEqual(rangesOf(accept(raft, N2, 2, 2)), []);
  // The follower has all entries, and they are committed.
  deepStrictEqual(rangesOf(accept(raft, N2, 6, 2)), [{ from: 7, to: 6 }]);
});

test('old entries that were in flight when the connection broke are resent once the follower responds', () => {
  const { raft } = restartedLeader(3);
  raft.step({ kind: 'unreachable', node: N2 });
  deepStrictEqual(rangesOf(receive(raft, heartbeatReply)), [{ from: 1, to: 0 }]);
  deepStrictEqual(rangesOf(accept(raft, N2, 0, 2)), [{ from: 1, to: 4 }]);
});

test('after a rejection the leader probes the last possible match with an empty append', () => {
  const raft = leader({ term: 6, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6] });
  const rejected = { kind: 'append-rejected', from: N2, to: N1, term: 7, rejectedIndex: 10, hintIndex: 7, hintTerm: 4 } as const;
  expectReady(receive(raft, rejected), { messages: [append({ term: 7, previousIndex: 5, previousTerm: 4 })] });
  expectReady(receive(raft, rejected), {});
});

test('a stale rejection of a matched index is ignored', () => {
  const raft = settled();
  expectReady(receive(raft, { kind: 'append-rejected', from: N2, to: N1, term: 1, rejectedIndex: 1, hintIndex: 0, hintTerm: 0 }), {});
});

test('a broken connection pauses replication until the follower answers a heartbeat', () => {
  const raft = settled();
  raft.step({ kind: 'propose', sizes: [10] });
  expectReady(raft.step({ kind: 'unreachable', node: N2 }), { replySequence: 3 });
  expectReady(raft.step({ kind: 'propose', sizes: [10] }), {
    write: { sequence: 4, hardState: undefined, reset: undefined, append: { fromIndex: 3, terms: [1], source: { kind: 'proposal' } } },
    messages: [append({ to: N3, previousIndex: 2, previousTerm: 1, terms: [1], sizes: [10], commit: 1 })],
  });
  expectReady(receive(raft, { kind: 'heartbeat-reply', from: N2, to: N1, term: 1, round: 0 }), {
    messages: [append({ previousIndex: 1, previousTerm: 1, commit: 1 })],
  });
  expectReady(accept(raft, N2, 1), {
    messages: [append({ previousIndex: 1, previousTerm: 1, terms: [1, 1], sizes: [10, 10], commit: 1 })],
  });
});

test('an unreachable report is ignored by a follower, and by a leader if the node is unknown', () => {
  expectReady(settled().step({ kind: 'unreachable', node: 'n9' as NodeId }), {});
  expectReady(restored().step({ kind: 'unreachable', node: N2 }), {});
});

test('a leader halts if a follower acknowledges more entries than the leader has', () => {
  throws(() => accept(settled(), N2, 2), /the match index does not exceed the last index of the leader/);
});

test('acknowledgements of another term, or to a non-leader, are ignored', () => {
  const raft = leader({ term: 2, log: [1] });
  expectReady(accept(raft, N2, 2, 2), {});
  strictEqual(raft.status().commitIndex, 0);
  expectReady(accept(restored({ term: 1, log: [1] }), N2, 1), {});
});

test('heartbeats are sent at their interval, with the commit index capped at each follower’s match index', () => {
  const raft = leader();
  accept(raft, N2, 1);
  expectReady(raft.step({ kind: 'tick' }), {});
  const heartbeat = { kind: 'heartbeat', from: N1, term: 1, round: 0 } as const;
  expectReady(raft.step({ kind: 'tick' }), {
    messages: [
      // n2 has just responded and is up to date.
      { ...heartbeat, to: N2, commit: 1, isQuiet: true },
      { ...heartbeat, to: N3, commit: 0 },
    ],
  });
});

test('the applied index cannot exceed the delivered index or decrease', () => {
  const raft = settled();
  throws(() => raft.step({ kind: 'applied', index: 2 }), /only entries passed to the driver are applied/);
  raft.step({ kind: 'applied', index: 1 });
  strictEqual(raft.status().appliedIndex, 1);
  throws(() => raft.step({ kind: 'applied', index: 0 }), /the applied index never decreases/);
});
