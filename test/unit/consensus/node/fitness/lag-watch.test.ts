// A replica lags if it applies an entry much later than a peer, with an allowance for disks that are all slow.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LagWatch } from '../../../../../consensus/node/fitness/lag-watch.ts';

const CHECK_MS = 100;

/** The time after which a replica lags if it stays one entry behind. */
function lagsAfterMs(peerWaitMsAt: (nowMs: number) => number): number {
  const watch = new LagWatch(300);
  for (let nowMs = 0; nowMs < 10_000; nowMs += CHECK_MS) {
    watch.check({ elapsedMs: CHECK_MS, appliedIndex: 1, peerIndex: 2, peerWaitMs: peerWaitMsAt(nowMs) });
    if (watch.isLagging) return nowMs;
  }
  return Number.POSITIVE_INFINITY;
}

test('the storage wait of the peers extends the limit of ten election timeouts, up to twice its length', () => {
  const limits = [0, 1_000, 60_000].map((waitMs) => lagsAfterMs(() => waitMs));
  assert.deepEqual(limits, [3_000, 4_000, 6_000]);
});

test('a wait of the peers also counts if it is reported only after the replica fell behind', () => {
  const limitMs = lagsAfterMs((nowMs) => (nowMs === 2_000 ? 2_000 : 0));
  assert.equal(limitMs, 5_000);
});
