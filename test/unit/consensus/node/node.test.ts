// Node startup and its failures, with plain objects as storage.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LostEntriesError } from '../../../../consensus/node/background/events.ts';
import { FreeSpace } from '../../../../consensus/node/background/free-space.ts';
import { Node, type NodeOptions } from '../../../../consensus/node/node.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../../../consensus/ports/cluster-format.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import type { SnapshotStore } from '../../../../consensus/ports/snapshot-store.ts';
import type { StateProgress } from '../../../../consensus/ports/state-store.ts';
import { DEFAULT_STORAGE_OPTIONS } from '../../../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { Entry, Genesis, NodeId } from '../../../../consensus/vocabulary/types.ts';
import { entry, testDigest } from '../../../support/entries.ts';

const n1 = 'n1' as NodeId;

function storageOf(entries: readonly Entry[], onClose: () => void = () => undefined): PartitionStorage {
  return {
    recovery: { segments: 1, entries: entries.length, bytesRead: 0, tornBytes: 0, tornAt: undefined, unclearAt: undefined },
    base: { index: 0, term: 0, nextOffset: 1, digest: new Uint8Array(32) },
    claim: undefined,
    memberships: [],
    damage: [],
    bytes: 0,
    compact: async () => undefined,
    sealedSegments: () => [],
    reset: async () => undefined,
    repair: async () => undefined,
    onFailure: () => undefined,
    splitDamage: () => undefined,
    readUnverified: async () => [],
    readDamaged: async () => undefined,
    reconstruct: async () => undefined,
    raiseClaim: async () => undefined,
    dropClaim: async () => undefined,
    verify: async () => ({ bytes: 0, next: undefined, damage: [] }),
    hardState: { term: 1, votedFor: undefined },
    lastIndex: entries.length,
    lastDigest: entries.at(-1)?.digest ?? new Uint8Array(32),
    isCompacted: false,
    termRuns: entries.length === 0 ? [] : [{ firstIndex: 1, term: 1 }],
    saveHardState: async () => undefined,
    append: async () => undefined,
    read: async ({ from, to }) => entries.slice(from - 1, to),
    batchAtOffset: async () => undefined,
    indexOfOffset: async () => undefined,
    close: async () => onClose(),
  };
}

const NO_SNAPSHOTS: SnapshotStore = {
  list: () => [],
  damaged: () => [],
  quarantine: () => assert.fail('there is no snapshot'),
  create: () => assert.fail('no snapshot is taken'),
  read: () => assert.fail('there is no snapshot'),
  verify: () => assert.fail('there is no snapshot'),
  readBytes: () => assert.fail('there is no snapshot'),
  receive: () => assert.fail('no snapshot is installed'),
  keepNewest: async () => undefined,
  removeBelow: async () => undefined,
  remove: async () => undefined,
};

async function nobody(): Promise<never> {
  throw new Error('nobody is there');
}

/** Options for a node whose key index is complete up to `indexedThrough`, and a count of its active timers. */
function world(options: {
  readonly indexedThrough: number;
  readonly state?: StateProgress;
  readonly openPartition: NodeOptions['openPartition'];
  readonly partitions?: number;
}) {
  let running = 0;
  const start = () => {
    running++;
    return () => {
      running--;
    };
  };
  const member = { id: n1, incarnation: '0'.repeat(32), peerAddress: 'a:1', clientAddress: 'a:2' };
  const genesis: Genesis = {
    clusterId: '0'.repeat(64),
    formatVersion: 1,
    partitions: options.partitions ?? 1,
    limits: DEFAULT_CLUSTER_LIMITS,
    members: [member, { ...member, id: 'n2' as NodeId }, { ...member, id: 'n3' as NodeId }],
  };
  const node: NodeOptions = {
    id: n1,
    introduce: nobody,
    onMembersChanged: () => undefined,
    genesis,
    openPartition: options.openPartition,
    keyIndex: {
      batching: { keysMax: 4096, delayMs: 50 },
      mayContain: () => true,
      range: async (_, { from, to }) => ({ from, to, parts: [] }),
      getMany: async (_, ids) => ids.map(() => undefined),
      put: async () => undefined,
      putBound: async () => undefined,
      binding: async () => ({ cluster: genesis.clusterId, index: 0, digest: new Uint8Array(32), offset: options.indexedThrough }),
      bind: async () => undefined,
      appliedOffset: async () => options.indexedThrough,
      all: () => assert.fail('no snapshot is taken'),
      load: () => assert.fail('no snapshot is restored'),
      close: async () => undefined,
    },
    stateStore: {
      progress: async () => options.state ?? { index: 0, offset: 0 },
      apply: async () => undefined,
      binding: async () => undefined,
      clear: async () => undefined,
      view: () => assert.fail('nothing is read'),
      load: () => assert.fail('no snapshot is restored'),
      note: async () => undefined,
      saveNote: async () => undefined,
      close: async () => undefined,
    },
    openSnapshots: async () => ({ ...NO_SNAPSHOTS, thin: NO_SNAPSHOTS }),
    peerRequests: {
      logEnd: nobody,
      entries: nobody,
      damagedCopy: nobody,
      committedOffset: nobody,
      snapshots: nobody,
      snapshotBytes: nobody,
      keys: nobody,
    },
    deltasOf: () => [],
    space: new FreeSpace({ freeBytes: async () => 2 ** 40, reserveBytes: 0, timers: { every: start }, observe: () => undefined }),
    storage: DEFAULT_STORAGE_OPTIONS,
    timers: { wallClock: () => 1, monotonic: () => 1, idleMs: () => 0, every: start, after: start, endOfIteration: () => undefined },
    transport: { send: () => undefined },
    isConnected: () => false,
    chainDigest: testDigest,
    clusterFormat: () => NEWEST_CLUSTER_FORMAT,
    seed: 1,
    invariants: 'all',
    observe: () => undefined,
    fatal: (error) => assert.fail(String(error)),
  };
  return { options: node, running: () => running };
}

test('a log that ends where the key index ends, or later, is opened', async () => {
  for (const indexedThrough of [0, 3, 4]) {
    const entries = [entry({ index: 1, count: 2 }), entry({ index: 2, firstOffset: 3, count: 2 })];
    const { options, running } = world({ indexedThrough, openPartition: async () => storageOf(entries) });
    const node = await Node.open(options);
    assert.ok(running() > 0);
    await node.close();
    assert.equal(running(), 0);
  }
});

test('a node does not start if its log ends before its key index, because applied entries were lost', async () => {
  const entries = [entry({ index: 1, count: 2 }), entry({ index: 2, firstOffset: 3, count: 2 })];
  for (const [log, indexedThrough] of [
    [entries, 5],
    [[], 1],
  ] as const) {
    const { options, running } = world({ indexedThrough, openPartition: async () => storageOf(log) });
    await assert.rejects(Node.open(options), LostEntriesError);
    assert.equal(running(), 0);
  }
});

test('a node does not start if its log ends before its state', async () => {
  const entries = [entry({ index: 1, count: 2 }), entry({ index: 2, firstOffset: 3, count: 2 })];
  const openPartition = async () => storageOf(entries);
  const whole = world({ indexedThrough: 0, state: { index: 2, offset: 4 }, openPartition });
  await (await Node.open(whole.options)).close();
  const lost = world({ indexedThrough: 0, state: { index: 3, offset: 4 }, openPartition });
  await assert.rejects(Node.open(lost.options), LostEntriesError);
  assert.equal(lost.running(), 0);
});

test('if a partition cannot be opened, the earlier ones are closed and leave no timer or open storage', async () => {
  let closed = 0;
  const damaged = new Error('damaged');
  const openPartition = async (partition: number): Promise<PartitionStorage> => {
    if (partition === 3) throw damaged;
    return storageOf([], () => closed++);
  };
  const { options, running } = world({ indexedThrough: 0, openPartition, partitions: 3 });
  await assert.rejects(Node.open(options), damaged);
  assert.equal(closed, 2);
  assert.equal(running(), 0);
});

// A client can read while the node is closing.
test('a closed partition rejects requests, and reads of its log return no entries', async () => {
  const key = { kind: 'named', id: new Uint8Array(16).fill(1) } as const;
  const storage = storageOf([entry({ index: 1 })]);
  const { options } = world({ indexedThrough: 0, openPartition: async () => storage });
  const node = await Node.open(options);
  const partition = node.partition(1);
  assert.ok(partition !== undefined);
  const stream = partition.openSubmitStream();
  await node.close();
  const refused: string[] = [];
  const submission = { key, content: key.id, seen: undefined, locks: [], isVoid: false, hasDeltas: false, bytes: new Uint8Array(1) };
  stream.submit([submission], (_, result) => refused.push(result.kind === 'refused' ? result.code : result.kind));
  assert.deepEqual(refused, ['NOT_LEADER']);
  assert.deepEqual(await partition.lookup(key), { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' });
  assert.deepEqual(await partition.committedOffset(), { kind: 'refused', code: 'SHUTTING_DOWN', outcome: 'none' });
  assert.deepEqual(await partition.readApplied({ fromOffset: 1, bytesMax: 1 }), []);
  assert.equal(await partition.digestAt(1), undefined);
});
