// Buffer reuse between submit messages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BufferPool } from '#client-sdk/dist/protocol/buffer-pool.js';
import { OutgoingMessage } from '#client-sdk/dist/src/submit/outgoing-message.js';
import { someCall } from '../../../support/some-call.ts';

const BYTES = 50_000;
const INPUT = {
  fields: { type: Buffer.from('a'), header: 0, locks: [], key: undefined, seen: undefined, data: Buffer.alloc(BYTES, 1), deltas: [] },
  body: 3 + 18 + 4 + BYTES,
};

function messageOf(calls: readonly ReturnType<typeof someCall>[], buffers: BufferPool): ArrayBufferLike {
  const message = new OutgoingMessage(calls.length * (BYTES + 100), buffers);
  for (const call of calls) message.write(call, INPUT);
  return message.encode({ partition: 1, firstId: 1, acceptsPackedLegs: true }).buffer;
}

test('the buffer of a message is reused once all its transactions are in the log', () => {
  const buffers = new BufferPool();
  const calls = [someCall(), someCall()] as const;
  const memory = messageOf(calls, buffers);
  calls[0].releaseBuffer();
  assert.notEqual(messageOf([someCall()], buffers), memory);
  calls[1].releaseBuffer();
  assert.equal(messageOf([someCall()], buffers), memory);
  assert.notEqual(messageOf([someCall()], buffers), memory);
});

test('a message keeps its buffer if one of its transactions is resent', () => {
  const buffers = new BufferPool();
  const calls = [someCall(), someCall()] as const;
  const memory = messageOf(calls, buffers);
  const again = new OutgoingMessage(BYTES + 100, buffers);
  again.copy(calls[1]);
  again.encode({ partition: 1, firstId: 3, acceptsPackedLegs: true });
  for (const call of calls) call.releaseBuffer();
  const later = [messageOf([someCall()], buffers), messageOf([someCall(), someCall()], buffers)];
  assert.ok(!later.includes(memory));
});

test('an unsent message keeps its buffer', () => {
  const buffers = new BufferPool();
  const call = someCall();
  const message = new OutgoingMessage(BYTES + 100, buffers);
  message.write(call, INPUT);
  call.releaseBuffer();
  const memory = message.encode({ partition: 1, firstId: 1, acceptsPackedLegs: true }).buffer;
  assert.notEqual(messageOf([someCall()], buffers), memory);
});

test('the pool keeps 4 MiB of buffers, and none that is small or very large', () => {
  const buffers = new BufferPool();
  const given: Buffer[] = [1_000, 600_000, ...Array.from({ length: 9 }, () => 512 * 1024)].map((bytes) => Buffer.allocUnsafeSlow(bytes));
  for (const buffer of given) buffers.release(buffer);
  const taken = Array.from({ length: 9 }, () => buffers.take(16_384));
  assert.deepEqual(
    taken.map((buffer) => given.indexOf(buffer)),
    [3, 4, 5, 6, 7, 8, 9, 10, -1],
  );
  assert.equal(buffers.take(300).length, 300);
});
