// The transitions of a submit call (docs/internals/sdk.md), and the outcome with which it would fail after each.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WireRefusal } from '@ledgerline/client/internal';
import { KeyGenerator } from '#client-sdk/dist/protocol/generated-key.js';
import { InDoubtKeys } from '#client-sdk/dist/src/submit/in-doubt-keys.js';
import type { SubmitCall } from '#client-sdk/dist/src/submit/submit-call.js';
import { callWith, someCall } from '../../../support/some-call.ts';

const CONFLICT: WireRefusal = { kind: 'refused', code: 'CONFLICT', outcome: 'none' };

const refusedWith = (code: WireRefusal['code'], outcome: WireRefusal['outcome']) => (call: SubmitCall) => {
  call.markAnswered();
  call.noteRefusal({ kind: 'refused', code, outcome });
};

const STEPS = {
  send: (call) => call.markSent(10 + call.attempts),
  answer: (call) => call.markAnswered(),
  lose: (call) => call.markLost(),
  succeed: (call) => call.succeed({ offset: 1, place: undefined, duplicate: false, durable: true }, undefined),
  fail: (call) => call.fail(call.error('DEADLINE', 'timed out')),
  rekey: (call) => call.rekey(new KeyGenerator(), 0),
  OVERLOADED: refusedWith('OVERLOADED', 'none'),
  LEADERSHIP_LOST: refusedWith('LEADERSHIP_LOST', 'unknown'),
  KEY_EXPIRED: refusedWith('KEY_EXPIRED', 'unknown'),
} satisfies Record<string, (call: SubmitCall) => void>;

function callAfter(...steps: readonly (keyof typeof STEPS)[]): SubmitCall {
  const call = someCall();
  call.setLocation({ holder: undefined, buffer: Buffer.alloc(16), start: 0, end: 16, keyAt: 0 });
  for (const step of steps) STEPS[step](call);
  return call;
}

const STATES = {
  queued: { isDone: false, isInFlight: false },
  sent: { isDone: false, isInFlight: true },
  abandoned: { isDone: true, isInFlight: true },
  done: { isDone: true, isInFlight: false },
};

for (const [steps, state] of [
  [[], 'queued'],
  [['fail'], 'done'],
  [['send'], 'sent'],
  [['send', 'answer'], 'queued'],
  [['send', 'answer', 'succeed'], 'done'],
  [['send', 'lose'], 'queued'],
  [['send', 'lose', 'send'], 'sent'],
  [['send', 'fail'], 'abandoned'],
  [['send', 'fail', 'answer'], 'done'],
  [['send', 'fail', 'lose'], 'done'],
] as const) {
  test(`a call is ${state} after [${steps.join(', ')}]`, () => {
    const { isDone, isInFlight } = callAfter(...steps);
    assert.deepEqual({ isDone, isInFlight }, STATES[state]);
  });
}

for (const [steps, outcome] of [
  [[], 'none'],
  [['send'], 'unknown'],
  [['send', 'OVERLOADED'], 'none'],
  [['send', 'OVERLOADED', 'send'], 'unknown'],
  [['send', 'lose'], 'unknown'],
  [['send', 'lose', 'send', 'OVERLOADED'], 'unknown'],
  [['send', 'LEADERSHIP_LOST'], 'unknown'],
  [['send', 'LEADERSHIP_LOST', 'send', 'OVERLOADED'], 'unknown'],
  [['send', 'KEY_EXPIRED'], 'none'],
  [['send', 'lose', 'send', 'KEY_EXPIRED'], 'unknown'],
  [['send', 'lose', 'send', 'KEY_EXPIRED', 'rekey'], 'none'],
] as const) {
  test(`a timeout has the outcome ${outcome} after [${steps.join(', ')}]`, () => {
    assert.equal(callAfter(...steps).error('DEADLINE', 'timed out').outcome, outcome);
  });
}

test('a retry has a new id, and keeps the last refusal until an attempt is lost', () => {
  const call = callAfter('send', 'OVERLOADED', 'send');
  assert.deepEqual([call.attempts, call.sentId, call.refusal?.code], [2, 11, 'OVERLOADED']);
  call.markLost();
  assert.equal(call.refusal, undefined);
});

test('only a refusal that no other attempt can change resolves a lost attempt', () => {
  const call = callAfter('send', 'lose', 'send', 'answer');
  assert.deepEqual([call.refusalError(CONFLICT, true).outcome, call.refusalError(CONFLICT, false).outcome], ['none', 'unknown']);
});

test('an unsent call has an unknown outcome once another call under its key has one', () => {
  const inDoubtKeys = new InDoubtKeys();
  const givenKey = { named: 'payment', partition: 1 };
  const call = callWith({ givenKey, owner: { inDoubtKeys, expire: () => {}, abort: () => {}, fail: () => {} } });
  assert.equal(call.outcome, 'none');
  inDoubtKeys.note(givenKey, 'unknown');
  assert.deepEqual([call.outcome, call.refusalError(CONFLICT, true).outcome], ['unknown', 'unknown']);
});

test('a call gets one grace period, and only with a retry in flight that can still make its outcome definite', () => {
  const call = callAfter('send', 'OVERLOADED', 'send');
  assert.deepEqual(
    [call.isOverdue, call.maybeStartGracePeriod(), call.isOverdue, call.maybeStartGracePeriod()],
    [false, true, true, false],
  );
  for (const other of [callAfter('send'), callAfter('send', 'OVERLOADED'), callAfter('send', 'LEADERSHIP_LOST', 'send')])
    assert.equal(other.maybeStartGracePeriod(), false);
});
