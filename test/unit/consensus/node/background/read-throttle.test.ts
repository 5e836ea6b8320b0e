// The share of a node's time that long reads get, with and without writes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  READ_CREDIT_MS,
  READ_DELAY_MS_MAX,
  READ_SHARE,
  ReadThrottle,
  WRITES_IDLE_MS,
} from '../../../../../consensus/node/background/read-throttle.ts';

function world() {
  const node = { now: 0, entries: 0 };
  return { node, throttle: new ReadThrottle({ monotonic: () => node.now }, () => node.entries) };
}

test('a looping reader gets its share of the time beside writes, and all of it without them', () => {
  const shareOf = (entriesPerRead: number): number => {
    const { node, throttle } = world();
    for (let read = 0; read < 10_000; read++) {
      node.entries += entriesPerRead;
      node.now += throttle.delayMs() + 2;
      throttle.charge(2);
    }
    return Number((20_000 / node.now).toFixed(2));
  };
  assert.deepEqual([shareOf(1), shareOf(0)], [READ_SHARE, 1]);
});

test('an occasional read does not wait, but unused time is not saved indefinitely', () => {
  const { node, throttle } = world();
  node.now = 3_600_000;
  node.entries++;
  throttle.charge(READ_CREDIT_MS * READ_SHARE);
  assert.equal(Math.round(throttle.delayMs()), 0);
  throttle.charge(10 * READ_SHARE);
  assert.equal(Math.round(throttle.delayMs()), 10);
});

test('a delay is bounded, and does not apply once the writes have stopped', () => {
  const { node, throttle } = world();
  node.entries++;
  throttle.charge(60_000);
  node.now = WRITES_IDLE_MS - 1;
  assert.equal(throttle.delayMs(), READ_DELAY_MS_MAX - node.now);
  node.now++;
  assert.equal(throttle.delayMs(), 0);
});
