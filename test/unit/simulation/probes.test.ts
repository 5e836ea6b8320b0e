// When all nodes have the same fault, a reader that moves is flapping, unless its node lacks entries that it needs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../cmd/shared/random.ts';
import type { UnfitReason } from '../../../consensus/vocabulary/fitness.ts';
import { Probes, type ProbesOptions } from '../../simulation/probes.ts';

/** Whether a reader had to leave an unfit node, which is `behind` entries behind its peer. No read ever completes. */
function isMoveNeeded({ reason, behind, waitedMs }: { reason: UnfitReason; behind: number; waitedMs: number }): boolean | undefined {
  const statuses = [{ appliedIndex: 10 - behind, unfit: { reason, hasFitterPeer: true } }, { appliedIndex: 10 }];
  const nodes = statuses.map((status) => ({ node: {}, door: () => ({ service: { status: () => ({ leader: 'n3', ...status }) } }) }));
  const never = () => new Promise(() => undefined);
  const world = { scheduler: { now: 0 }, cluster: { nodes }, sleep: never };
  const partition = { links: [{ call: never }], workload: { prepare: () => undefined }, checker: { committed: { lastOffset: 1 } } };
  const moves: boolean[] = [];
  const probes = new Probes({
    ...({ world, partition } as unknown as Pick<ProbesOptions, 'world' | 'partition'>),
    random: new Random(1),
    dataBytes: 0,
    slowdownMs: 0,
    onReaderMoved: (_from, _why, { lacksEntries }) => moves.push(lacksEntries),
  });
  world.scheduler.now = waitedMs;
  probes.route();
  return moves[0];
}

test('a reader may leave a full disk at once, but only if another node is ahead', () => {
  const verdicts = [0, 1].map((behind) => isMoveNeeded({ reason: 'full-disk', behind, waitedMs: 0 }));
  assert.deepEqual(verdicts, [false, true]);
});

test('a reader may leave a lagging node after it has waited for five seconds', () => {
  const verdicts = [4_999, 5_000].map((waitedMs) => isMoveNeeded({ reason: 'lagging', behind: 1, waitedMs }));
  assert.deepEqual(verdicts, [false, true]);
});
