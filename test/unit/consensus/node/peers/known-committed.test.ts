// Checks that a leader's messages are consistent with the committed entries that this node has learned of, or had
// applied before its restart.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../../../consensus/core/interface.ts';
import { LogTerms } from '../../../../../consensus/core/log-terms.ts';
import type { Raft } from '../../../../../consensus/core/raft.ts';
import { OthersRolledBackError } from '../../../../../consensus/node/background/events.ts';
import type { CommittedAtStart } from '../../../../../consensus/node/log/starting-point.ts';
import { KnownCommitted } from '../../../../../consensus/node/peers/known-committed.ts';
import type { Message } from '../../../../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';

const ADDRESSED = { from: 'n2' as NodeId, to: 'n1' as NodeId, term: 5 };

/** A log that starts after 2^1 and has 3^1 4^1 5^2 6^2 7^3. The core's commit index is 4. */
function known(atStart: CommittedAtStart, own: Partial<Status> = {}): KnownCommitted {
  const runs = [
    { firstIndex: 3, term: 1 },
    { firstIndex: 5, term: 2 },
    { firstIndex: 7, term: 3 },
  ];
  const log = new LogTerms(runs, 7, { index: 2, term: 1 });
  const status = { term: 5, leader: undefined, commitIndex: 4, lastIndex: 7, base: log.base, ...own } as Status;
  const raft: Partial<Raft> = { status: () => status, holds: ({ index, term }) => log.matches(index, term) };
  return new KnownCommitted(3, atStart, raft as Raft);
}

function append(previousIndex: number, previousTerm: number, terms: readonly number[] = []): Message {
  return { kind: 'append', ...ADDRESSED, previousIndex, previousTerm, terms, sizes: terms.map(() => 1), commit: 0 };
}

const snapshot = (index: number, indexTerm: number): Message => ({ kind: 'install-snapshot', ...ADDRESSED, index, indexTerm });

/** The index of the entry that the sender of `message` is found to lack, or 0 if it may lead. */
function lacking(message: Message, index: number, own: Partial<Status> = {}): number {
  try {
    known({ index, termMax: 3 }, own).check(message);
    return 0;
  } catch (error) {
    assert.ok(error instanceof OthersRolledBackError && error.index !== undefined, String(error));
    assert.match(
      error.message,
      new RegExp(`^partition 3: this node knows that entries up to ${Math.max(4, index)} are committed, but the leader n2 `),
    );
    return error.index;
  }
}

test('a leader whose entry differs from a committed one is rejected, wherever its append starts', () => {
  assert.equal(lacking(append(6, 2, [4, 4]), 6), 0, 'entry 7 may be cut');
  assert.equal(lacking(append(6, 2, [4, 4]), 7), 7);
  assert.equal(lacking(append(3, 1, [1, 4]), 6), 5);
  assert.equal(lacking(append(5, 4), 6), 5, 'the entry before it');
  assert.equal(lacking(append(4, 2), 0), 4, 'what the core was told counts, too');
  assert.equal(lacking(append(5, 4), 0), 0);
  assert.equal(lacking(append(1, 1, [1, 1, 1, 2, 2, 3]), 7), 0, 'what is compacted cannot be compared, and the rest is the same');
  assert.equal(lacking(append(9, 4, [4]), 7), 0, 'the entries in between are unknown');
});

test('a leader that offers a snapshot of a conflicting entry is rejected, and one that offers a later entry is not', () => {
  assert.equal(lacking(snapshot(6, 4), 6), 6);
  assert.equal(lacking(snapshot(6, 2), 6), 0);
  assert.equal(lacking(snapshot(9, 4), 6), 0);
});

test('within a claimed, lost end of the log, a conflict is detected because terms never decrease', () => {
  assert.equal(lacking(append(7, 3, [4]), 9), 8);
  assert.equal(lacking(append(7, 3, [3, 3, 4]), 9), 0);
});

test('messages from a stale leader or a non-leader are not checked', () => {
  assert.equal(lacking(append(5, 4), 6, { term: 6 }), 0);
  assert.equal(lacking({ kind: 'vote-request', ...ADDRESSED, lastIndex: 3, lastTerm: 4, isTransfer: false }, 6), 0);
});

test('two leaders in one term reveal a lost vote', () => {
  const heartbeat: Message = { kind: 'heartbeat', ...ADDRESSED, commit: 0, round: 0 };
  const at = { index: 6, termMax: 3 };
  known(at, { leader: 'n2' as NodeId }).check(heartbeat);
  known(at, { leader: 'n3' as NodeId, term: 4 }).check(heartbeat);
  assert.throws(() => known(at, { leader: 'n3' as NodeId }).check(heartbeat), {
    name: 'OthersRolledBackError',
    message: /^partition 3: n2 leads term 5, and so does n3: some node voted for both, so other nodes have lost acknowledged data/,
  });
});
