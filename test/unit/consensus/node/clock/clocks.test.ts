// How a node estimates the clock of a peer, and which readings it discards.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Clocks } from '../../../../../consensus/node/clock/clocks.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const n2 = 'n2' as NodeId;
const HOUR = 3_600_000;

/** A node with one peer, which replies with `time` and `majority`. */
function asking() {
  const time = new VirtualTime();
  const clocks = new Clocks({ timers: time, others: () => [n2], onJump: () => undefined });
  const heard = (answers: number, wrongBy: number) => {
    const now = time.wallClock() + wrongBy;
    clocks.record(n2, { time: now, asks: 0, answers, majority: now });
  };
  /** The estimated lead of the peer's clock, or `undefined` if there is no reading. */
  const ahead = () => clocks.readings({ sinceJump: false }).map((reading) => reading.time - time.wallClock())[0];
  return { time, clocks, heard, ahead };
}

test('a reading is dated at the midpoint between request and reply', async () => {
  const { time, clocks, heard, ahead } = asking();
  const asked = time.monotonic();
  await time.pass(200);
  heard(asked, 5_000);
  assert.equal(ahead(), 5_100);
  assert.equal((clocks.reportedMajority() ?? 0) - time.wallClock(), 5_100);
  clocks.close();
});

test('a reply that is slow, unsolicited or not a valid time is discarded', async () => {
  const { time, clocks, heard, ahead } = asking();
  const asked = time.monotonic();
  await time.pass(1_001);
  heard(asked, 5_000);
  heard(time.monotonic() + 1, 5_000);
  heard(0, 5_000);
  heard(time.monotonic(), 8.64e15);
  assert.equal(ahead(), undefined);
  assert.equal(clocks.reportedMajority(), undefined);
  clocks.close();
});

test('the reading of a silent node is kept for an hour', async () => {
  const { time, clocks, heard, ahead } = asking();
  heard(time.monotonic(), 5_000);
  await time.pass(HOUR);
  assert.equal(ahead(), 5_000);
  assert.equal(clocks.reportedMajority(), undefined, 'its report about the other nodes is stale');
  await time.pass(1);
  assert.equal(ahead(), undefined);
  clocks.close();
});
