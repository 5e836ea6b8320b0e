// A delayed fitness report never hides missing keys, and a sender that restarts is not ignored.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXPIRY_TIMEOUTS } from '../../../../../consensus/node/fitness/peer-reports.ts';
import type { KeyTransfer } from '../../../../../consensus/ports/key-transfer.ts';
import type { PeerMessage } from '../../../../../consensus/vocabulary/messages.ts';
import { fitnessTimeoutMs } from '../../../../../consensus/vocabulary/raft-timing.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { fitnessOf } from '../../../../support/partition-context.ts';

const [from, to] = ['n2', 'n1'] as [NodeId, NodeId];
const EXPIRY_MS = EXPIRY_TIMEOUTS * fitnessTimeoutMs();
const BARE = { partition: 1, message: { kind: 'append-accepted', from, to, term: 1, matchIndex: 1 } } as const;

/** The acknowledgements of one run of a follower: before, during and after a gap. */
function messagesOf(run: number, { isFull = false } = {}) {
  const transfer = { isMissing: false, flushedOffset: 0, replicatedOffset: 0 };
  const fitness = fitnessOf({ id: from, run, keyTransfer: () => transfer as KeyTransfer, isFull: () => isFull });
  const next = (isMissing: boolean): PeerMessage => {
    transfer.isMissing = isMissing;
    return fitness.annotate(BARE);
  };
  return { before: next(false), gap: next(true), after: next(false) };
}

/** Whether a leader that has offered no snapshot sees a gap after these messages and pauses. */
function seesGap(...steps: readonly (PeerMessage | number)[]): boolean | undefined {
  const leader = fitnessOf();
  for (const step of steps) {
    if (typeof step === 'number') leader.reports.expire(step);
    else leader.record(from, step);
  }
  return leader.keys.of(from)?.isMissing;
}

test('a delayed report is ignored, even after the newer one has expired', () => {
  const { before, gap, after } = messagesOf(7);
  for (const pauseMs of [0, 10 * EXPIRY_MS]) {
    assert.equal(seesGap(gap, pauseMs, before), true);
    assert.equal(seesGap(gap, pauseMs, BARE), true);
    assert.equal(seesGap(gap, after, pauseMs, gap), false);
  }
});

test('a gap is reported at once, although a full disk hides its reason', () => {
  const { before, gap } = messagesOf(7, { isFull: true });
  assert.equal(seesGap(before, gap, before), true);
});

test('another run can report a gap at once, but clears one only if it alone keeps reporting', () => {
  const { gap } = messagesOf(7);
  for (const other of [messagesOf(6).after, messagesOf(8).before]) {
    assert.equal(seesGap(other, gap), true);
    assert.equal(seesGap(gap, other, EXPIRY_MS, other), true);
    assert.equal(seesGap(gap, other, EXPIRY_MS + 1, other), true);
    assert.equal(seesGap(gap, other, EXPIRY_MS, gap, other, 1, other), true);
    assert.equal(seesGap(gap, other, EXPIRY_MS, other, 1, other), false);
  }
});

test('the delayed end of a gap in an earlier run does not hide the gap of the current one', () => {
  const [earlier, { gap, after }] = [messagesOf(6), messagesOf(7)];
  assert.equal(seesGap(gap, earlier.gap, earlier.after), true);
  assert.equal(seesGap(earlier.gap, gap, earlier.after), true);
  assert.equal(seesGap(earlier.gap, gap, EXPIRY_MS, gap, 1, after), false);
});
