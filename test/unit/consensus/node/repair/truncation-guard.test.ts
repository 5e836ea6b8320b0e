// How often the leader must have been asked for damaged entries before its appends may truncate the log. Only attempts
// that sent a request count.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClosableTimers } from '../../../../../consensus/node/background/closable-timers.ts';
import type { FreeSpace } from '../../../../../consensus/node/background/free-space.ts';
import { TruncationGuard } from '../../../../../consensus/node/recovery/usable-log.ts';
import { Repairer } from '../../../../../consensus/node/repair/repairer.ts';
import type { PartitionStorage } from '../../../../../consensus/ports/partition-storage.ts';
import type { PeerRequests } from '../../../../../consensus/ports/peer-requests.ts';
import type { SnapshotStores } from '../../../../../consensus/ports/snapshot-store.ts';
import type { Timers } from '../../../../../consensus/ports/timers.ts';
import { REPAIR_FUTILE_ATTEMPTS } from '../../../../../consensus/vocabulary/limits.ts';
import type { DamagedRange, NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { MemorySnapshots } from '../../../../support/memory-stores.ts';
import { knownPeers, partitionContext, sourcesOf } from '../../../../support/partition-context.ts';

const LEADER = 'n2' as NodeId;
const DIGEST = new Uint8Array(32);
const RANGE: DamagedRange = { from: 3, to: 3, digestBefore: DIGEST, digest: DIGEST, file: 'f', position: 0, why: 'rot' };

/** Makes `attempts` repair attempts. Returns whether a leader may then truncate, and how often it was asked. */
async function tried(attempts: number, isFull: boolean): Promise<{ readonly mayTruncate: boolean; readonly asked: number }> {
  let left = attempts;
  let asked = 0;
  let resolveOver: () => void = () => undefined;
  const over = new Promise<void>((resolve) => {
    resolveOver = resolve;
  });
  const after = (_: number, action: () => void) => {
    if (--left > 0) queueMicrotask(action);
    else resolveOver();
    return () => undefined;
  };
  const closableTimers = new ClosableTimers({ after } as Partial<Timers> as Timers);
  const peerRequests: Partial<PeerRequests> = {
    entries: async () => {
      asked++;
      return [];
    },
    damagedCopy: async () => undefined,
  };
  const context = partitionContext({
    storage: {
      damage: [RANGE],
      base: { index: 0, term: 0, nextOffset: 1, digest: DIGEST },
      lastIndex: 9,
      read: async () => [],
      readUnverified: async () => [],
      readDamaged: async () => undefined,
      reconstruct: async () => undefined,
    } as Partial<PartitionStorage> as PartitionStorage,
    snapshots: { list: () => [], thin: new MemorySnapshots().thin } as Partial<SnapshotStores> as SnapshotStores,
    closableTimers,
    peers: knownPeers(LEADER),
    peerRequests: peerRequests as PeerRequests,
    space: { isFull } as FreeSpace,
  });
  const repairer = new Repairer(context, sourcesOf(context), { handleUnrepairable: () => undefined, handleAttempt: () => undefined });
  const overwriting = new TruncationGuard(repairer);
  assert.equal(overwriting.mayTruncate(LEADER, 2), false, 'not when it first wants to');
  const done = repairer.repair();
  await over;
  const mayTruncate = overwriting.mayTruncate(LEADER, 2);
  closableTimers.close();
  await done;
  return { mayTruncate, asked };
}

test('a leader may truncate entries after damage once it was asked often enough', async () => {
  const enough = REPAIR_FUTILE_ATTEMPTS + 1;
  assert.deepEqual(await tried(enough, false), { mayTruncate: true, asked: enough });
  assert.deepEqual(await tried(enough - 1, false), { mayTruncate: false, asked: enough - 1 });
});

// Otherwise the leader would truncate as soon as space is free.
test('attempts with a full disk send no request and do not count', async () => {
  assert.deepEqual(await tried(20, true), { mayTruncate: false, asked: 0 });
});
