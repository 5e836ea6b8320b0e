// A repeated frame reuses the earlier bytes and decoded messages. A frame that differs is encoded and decoded again.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClockSample, PeerMessage } from '../../../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { decodeFrame } from '../../../../rpc/peers/peer-codec.ts';
import { FrameDecoder, FrameEncoder } from '../../../../rpc/peers/repeated-frames.ts';
import { encodeFrame } from '../../../support/encode-frame.ts';
import { fitnessOf } from '../../../support/partition-context.ts';

const FROM = 'n1' as NodeId;
const TO = 'n2' as NodeId;

function heartbeat(fields: { partition?: number; commit?: number; round?: number; isQuiet?: true; clock?: ClockSample } = {}) {
  const { partition = 1, commit = 7, round = 0, isQuiet, clock } = fields;
  const message = {
    kind: 'heartbeat',
    from: FROM,
    to: TO,
    term: 3,
    commit,
    round,
    ...(isQuiet === undefined ? {} : { isQuiet }),
  } as const;
  return { partition, message, ...(clock === undefined ? {} : { clock }) } satisfies PeerMessage;
}

const DIFFERENT: readonly (readonly [string, PeerMessage[]])[] = [
  ['of another partition', [heartbeat({ partition: 2 })]],
  ['of another commit index', [heartbeat({ commit: 8 })]],
  ['of a later round', [heartbeat({ round: 1 })]],
  ['that wants no answer', [heartbeat({ isQuiet: true })]],
  ['with a clock', [heartbeat({ clock: { time: 5, majority: 0, asks: 1, answers: 0 } })]],
  ['and one more', [heartbeat(), heartbeat({ partition: 2 })]],
];

test('a repeated frame of heartbeats is encoded once', () => {
  const encoder = new FrameEncoder();
  const first = encoder.encode([heartbeat()]);
  assert.deepEqual(first, [encodeFrame([heartbeat()])]);
  assert.equal(encoder.encode([heartbeat()])[0], first[0]);
});

test('a frame with a fitness report is reused until the report changes', () => {
  let isLoading = false;
  const fitness = fitnessOf({ isLoading: () => isLoading });
  const encoder = new FrameEncoder();
  const nextFrame = () => {
    fitness.check({ elapsedMs: 100, lateMs: 0 }, undefined);
    return encoder.encode([fitness.annotate(heartbeat())])[0];
  };
  const first = nextFrame();
  assert.equal(nextFrame(), first);
  isLoading = true;
  assert.notDeepEqual(nextFrame(), first);
});

for (const [what, messages] of DIFFERENT) {
  test(`a frame with a heartbeat ${what} is encoded again`, () => {
    const encoder = new FrameEncoder();
    encoder.encode([heartbeat()]);
    assert.deepEqual(Buffer.concat(encoder.encode(messages)), encodeFrame(messages));
  });
}

test('a repeated frame is decoded once, and a different frame is decoded again', () => {
  const decoder = new FrameDecoder();
  const first = decoder.decode(encodeFrame([heartbeat()]));
  assert.deepEqual(first, [heartbeat()]);
  assert.equal(decoder.decode(encodeFrame([heartbeat()])), first);
  for (const [, messages] of DIFFERENT) {
    const frame = encodeFrame(messages);
    assert.deepEqual(decoder.decode(frame), decodeFrame(frame));
  }
  assert.deepEqual(decoder.decode(encodeFrame([heartbeat()])), [heartbeat()]);
});

test('the rounds of frequent reads in one partition do not evict the frames of another', () => {
  const encoder = new FrameEncoder();
  const [idle] = encoder.encode([heartbeat({ partition: 2 })]);
  for (let round = 1; round <= 100; round++) encoder.encode([heartbeat({ round })]);
  assert.equal(encoder.encode([heartbeat({ partition: 2 })])[0], idle);
});

test('a frame of acknowledgements is never reused', () => {
  const encoder = new FrameEncoder();
  const accepted = { partition: 1, message: { kind: 'append-accepted', from: TO, to: FROM, term: 3, matchIndex: 9 } } as const;
  const first = encoder.encode([accepted]);
  const second = encoder.encode([accepted]);
  assert.notEqual(second, first);
  assert.deepEqual(second, first);
});
