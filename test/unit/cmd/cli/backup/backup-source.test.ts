// What a backup concludes from the status of the nodes: where their logs start, and which should complete a snapshot.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeStatus, StorageStatus } from '@ledgerline/client';
import { localLogsOf } from '../../../../../cmd/cli/backup/backup-source.ts';
import { HEALTHY_STORAGE } from '../../../../support/storage-status.ts';

function node(id: string, role: NodeStatus['role'], last: number, storage: Partial<StorageStatus>) {
  return { id, role, last, storage: { ...HEALTHY_STORAGE, ...storage } };
}

test('the log of a lagging node counts only if the other logs continue it', () => {
  const leader = node('n1', 'leader', 200, { firstIndex: 101 });
  const firstIndexWith = (last: number) => localLogsOf([node('n2', 'follower', last, { firstIndex: 1 }), leader]).firstIndex;
  assert.deepEqual([100, 99, 0].map(firstIndexWith), [1, 101, 101]);
});

test('followers are asked before the leader, and full or unreachable nodes are not asked', () => {
  const { newest } = localLogsOf([
    node('n1', 'leader', 200, { snapshotIndex: 190 }),
    node('n2', 'follower', 199, { snapshotIndex: 180 }),
    node('n3', 'follower', 200, { snapshotIndex: 190, isFull: true }),
    { id: 'n4', role: 'unreachable', last: 0, storage: undefined },
  ]);
  assert.deepEqual(newest, [
    { node: 'n2', index: 180 },
    { node: 'n1', index: 190 },
  ]);
});
