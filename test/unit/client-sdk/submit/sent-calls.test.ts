// The in-flight calls of a stream.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SentCalls } from '#client-sdk/dist/src/submit/sent-calls.js';
import { someCall } from '../../../support/some-call.ts';

test('each call is found by its id once, however long an older one stays in flight', () => {
  const sent = new SentCalls();
  const calls = Array.from({ length: 1_000 }, someCall);
  for (const call of calls) {
    sent.add(call);
    if (call.sentId > 1) assert.equal(sent.take(call.sentId), call);
  }
  assert.deepEqual([sent.size, sent.nextId], [1, 1_001]);
  assert.deepEqual([sent.take(0), sent.take(65), sent.take(1_001)], [undefined, undefined, undefined]);
  assert.equal(sent.take(1), calls[0]);
  assert.equal(sent.take(1), undefined);
  assert.equal(sent.size, 0);
});

test('unanswered calls are returned in the order in which they were sent', () => {
  const sent = new SentCalls();
  const calls = Array.from({ length: 300 }, someCall);
  for (const call of calls.slice(0, 200)) sent.add(call);
  for (let id = 1; id <= 150; id++) sent.take(id);
  for (const call of calls.slice(200)) sent.add(call);
  sent.add(someCall());
  for (let id = 302; id <= 2_000; id++) {
    sent.add(someCall());
    sent.take(id);
  }
  assert.deepEqual(
    sent.takeAll().map(({ sentId }) => sentId),
    Array.from({ length: 151 }, (_, position) => position + 151),
  );
  assert.deepEqual([sent.size, sent.takeAll()], [0, []]);
});
