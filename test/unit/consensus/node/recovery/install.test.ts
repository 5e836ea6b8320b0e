// A node installs a snapshot if the leader has compacted the entries that it needs. If the installation is interrupted
// at any point, the next start recovers.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Ledger } from '../../../../../consensus/ledger/ledger.ts';
import { SNAPSHOT_FETCH_BYTES, SNAPSHOT_LARGE_BYTES } from '../../../../../consensus/vocabulary/limits.ts';
import { packKeys } from '../../../../support/key-rows.ts';
import { type Host, TestCluster, valuesOf } from '../../../../support/node-cluster.ts';
import { sized } from '../../../../support/property-runs.ts';

/** Three or more nodes, one of which has missed entries that the others have compacted. */
async function lagging(nodes = 3, { hasSnapshot = false } = {}): Promise<{ cluster: TestCluster; behind: Host }> {
  const cluster = await TestCluster.started(nodes, { retention: { keep: 'snapshot' } });
  await cluster.commitMany(4);
  await cluster.caughtUp();
  if (hasSnapshot) await cluster.snapshot();
  const behind = await cluster.follower();
  await cluster.stop(behind);
  const others = cluster.hosts.filter((host) => host !== behind);
  await cluster.commitMany(12);
  await cluster.snapshot(others);
  await cluster.commitMany(12);
  await cluster.snapshot(others);
  await cluster.commitMany(3);
  for (const host of others) assert.ok(host.log.base.index > behind.log.lastIndex, 'what it lacks is compacted');
  return { cluster, behind };
}

/** Copies the leader's newest snapshot to the node, and returns it. */
async function fetched(cluster: TestCluster, behind: Host) {
  const { snapshots } = await cluster.leading();
  const newest = snapshots.kept.find(({ info }) => info.index === snapshots.list()[0]?.index) ?? assert.fail();
  behind.snapshots.kept.push(newest);
  return newest;
}

async function checkWhole(cluster: TestCluster, behind: Host): Promise<void> {
  await cluster.caughtUp();
  assert.equal(behind.node?.replica(1)?.ledger.hasDroppedAccounts, false);
  const last = await cluster.commit([['put', 'last', 'yes']], { named: true });
  assert.deepEqual(valuesOf(await cluster.get(behind, ['key1', 'key4', 'last'], last)), ['value1', 'value4', 'yes']);
  const leader = await cluster.leading();
  for (const host of [behind, leader]) await cluster.stored(host, last);
  assert.deepEqual([...behind.state.pairs].sort(), [...leader.state.pairs].sort());
  const index = await cluster.snapshot();
  assert.deepEqual((await behind.keyIndex.stored()).keys, (await leader.keyIndex.stored()).keys);
  const digests = cluster.hosts.map((host) => Buffer.from(host.snapshots.list().find((info) => info.index === index)?.fileDigest ?? []));
  assert.ok(digests.every((digest) => digest.length === 32 && digest.equals(digests[0] as Buffer)));
}

test('a lagging node installs the leader’s snapshot and continues from it', async () => {
  const { cluster, behind } = await lagging();
  await cluster.start(behind);
  await checkWhole(cluster, behind);
  assert.equal(cluster.logged(behind, 'installing').length, 1);
  assert.equal(cluster.logged(behind, 'installed').length, 1);
  assert.equal(behind.log.calls.filter((call) => call.startsWith('reset')).length, 1);
  await cluster.close();
});

test('installing a snapshot frees the accounts of the snapshot that the node started from', async (context) => {
  const { cluster, behind } = await lagging(3, { hasSnapshot: true });
  const restored = context.mock.method(Ledger, 'restored');
  await cluster.start(behind);
  const books = restored.mock.calls.map((call) => new WeakRef(call.arguments[0].tables.accounts));
  restored.mock.resetCalls();
  await checkWhole(cluster, behind);
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  assert.equal(cluster.logged(behind, 'installed').length, 1);
  assert.deepEqual(
    books.map((book) => book.deref() === undefined),
    [true],
  );
  await cluster.close();
});

test('a snapshot that was fetched before a restart is installed without being fetched again', async () => {
  const { cluster, behind } = await lagging();
  const newest = await fetched(cluster, behind);
  await cluster.start(behind);
  assert.ok(cluster.partition(behind).status().appliedIndex < newest.info.index, 'the log is what it was');
  await checkWhole(cluster, behind);
  assert.equal(cluster.logged(behind, 'installing').length, 0);
  await cluster.close();
});

test('a node that stops between the log reset and the restore starts from the snapshot', async () => {
  const { cluster, behind } = await lagging();
  const newest = await fetched(cluster, behind);
  behind.log.isOpen = true;
  await behind.log.reset(newest.info);
  await cluster.start(behind);
  assert.equal(behind.state.loads, 1);
  assert.equal(cluster.partition(behind).status().appliedIndex, newest.info.index);
  await checkWhole(cluster, behind);
  await cluster.close();
});

test('an interrupted installation leaves no earlier key, whatever the offset of the key index was', async () => {
  const { cluster, behind } = await lagging();
  const newest = await fetched(cluster, behind);
  behind.log.isOpen = true;
  await behind.log.reset(newest.info);
  const offset = newest.info.nextOffset - 1;
  const record = { offset, content: new Uint8Array(16), isVoid: false };
  await behind.keyIndex.edit((index) => index.put(1, packKeys([{ id: new Uint8Array(16).fill(0xee), record }]), offset));
  await cluster.start(behind);
  await checkWhole(cluster, behind);
  await cluster.close();
});

test('chunks that were already received are not requested again', async () => {
  const { cluster, behind } = await lagging();
  const leader = await cluster.leading();
  const asked: number[] = [];
  let fails = true;
  for (const host of cluster.hosts) {
    if (host === behind) continue;
    cluster.peerStubs.set(host.id, {
      snapshotBytes: async (request) => {
        asked.push(request.position);
        if (request.position > 0 && fails) throw new Error('away');
        return (await host.node?.snapshotBytes({ ...request, length: Math.min(request.length, 200) })) ?? new Uint8Array(0);
      },
    });
  }
  await cluster.start(behind);
  await cluster.time.until(() => asked.length >= 3);
  assert.deepEqual(asked.slice(0, 3), [0, 200, 200]);
  assert.equal(cluster.logged(behind, 'install-failed').length, 1);
  fails = false;
  await checkWhole(cluster, behind);
  assert.equal(asked.filter((position) => position === 0).length, 1);
  assert.ok(leader.node !== undefined);
  await cluster.close();
});

// The leader's file has undetected bit rot, so fetching it again cannot succeed.
test('a snapshot that arrives damaged from the leader is fetched from another node with an identical copy', async () => {
  const { cluster, behind } = await lagging();
  const leader = await cluster.leading();
  const { node } = leader;
  cluster.peerStubs.set(leader.id, {
    snapshotBytes: async (request) => {
      const bytes = (await node?.snapshotBytes(request)) ?? new Uint8Array(0);
      return bytes.map((byte, at) => (at === 100 ? byte ^ 1 : byte));
    },
  });
  await cluster.start(behind);
  await cluster.time.until(() => cluster.logged(behind, 'installed').length === 1);
  assert.equal(cluster.logged(behind, 'install-failed').length, 1);
  cluster.peerStubs.clear();
  await checkWhole(cluster, behind);
  await cluster.close();
});

test('while a snapshot is restored nothing is looked up in half-loaded tables', async () => {
  const { cluster, behind } = await lagging();
  let open: () => void = () => undefined;
  const { load } = behind.ports.stateStore;
  const gate = new Promise<void>((resolve) => {
    open = resolve;
  });
  behind.ports.stateStore.load = async (partition, pairs, progress) => {
    await gate;
    return load(partition, pairs, progress);
  };
  await cluster.start(behind);
  await cluster.time.until(() => behind.log.calls.some((call) => call.startsWith('reset')));
  await cluster.time.pass(50);
  const partition = cluster.partition(behind);
  const id = new Uint8Array(16);
  assert.deepEqual(await cluster.resolved(partition.lookup({ kind: 'named', id })), {
    kind: 'refused',
    code: 'OVERLOADED',
    outcome: 'none',
  });
  assert.equal((await cluster.get(behind, ['key1'], 1)).kind, 'refused');
  open();
  await checkWhole(cluster, behind);
  await cluster.close();
});

// The core learns of a snapshot when its point is applied, unless another snapshot is being processed. The compactor
// must not go by the snapshots on disk, because the core asserts that a snapshot covers what is compacted.
test('fetched snapshots that the log caught up with are reported to the core before the log is compacted up to them', async () => {
  const cluster = await TestCluster.withCommitted(4);
  const behind = await cluster.follower();
  await cluster.stop(behind);
  const others = cluster.hosts.filter((host) => host !== behind);
  for (let round = 0; round < 3; round++) {
    await cluster.commitMany(5);
    const index = await cluster.snapshot(others);
    const [taken] = others[0]?.snapshots.kept.filter(({ info }) => info.index === index) ?? [];
    assert.ok(taken !== undefined);
    behind.snapshots.kept.push(taken);
  }
  await cluster.commitMany(5);
  const [, second] = behind.snapshots.list();
  Object.assign(cluster, { storage: { ...cluster.storage, retention: { keep: 'snapshot' } } });
  await cluster.start(behind);
  await cluster.caughtUp();
  await cluster.time.until(() => behind.log.calls.includes(`compact ${second?.index}`));
  await checkWhole(cluster, behind);
  await cluster.close();
});

// Each node that is down costs a request timeout, whereas the leader may have lost only one response.
test('after a failure the leader is retried before each of the other nodes, which may be down', async () => {
  const { cluster, behind } = await lagging(5);
  const leader = await cluster.leading();
  const { node } = leader;
  let answers = 0;
  const asked: string[] = [];
  for (const host of cluster.hosts) {
    if (host === behind) continue;
    cluster.peerStubs.set(host.id, {
      snapshots: async (partition, kind) => {
        asked.push(host === leader ? 'leader' : 'other');
        if (host !== leader || answers++ === 0) throw new Error('away');
        return node?.snapshots(partition, kind) ?? [];
      },
    });
  }
  await cluster.start(behind);
  await checkWhole(cluster, behind);
  assert.deepEqual(asked.slice(0, 3), ['leader', 'other', 'leader']);
  await cluster.close();
});

/** The peers serve their newest snapshot with padding that makes it large. They fail from `stopsAt` on. */
async function enlarged(cluster: TestCluster, behind: Host) {
  const { snapshots } = await cluster.leading();
  const { index, bytes: length } = snapshots.list()[0] ?? assert.fail();
  const file = Buffer.alloc(SNAPSHOT_LARGE_BYTES + 2 * SNAPSHOT_FETCH_BYTES, ' ');
  file.set(await snapshots.readBytes({ index, position: 0, length }));
  const padded = { bytes: file.length, fileDigest: new Uint8Array(createHash('sha256').update(file).digest()) };
  const transfer = { index, bytes: file.length, sent: 0, stopsAt: file.length };
  for (const host of cluster.hosts.filter((each) => each !== behind)) {
    host.snapshots.kept = host.snapshots.kept.map((kept) =>
      kept.info.index === index ? { ...kept, info: { ...kept.info, ...padded } } : kept,
    );
    cluster.peerStubs.set(host.id, {
      snapshotBytes: async (request) => {
        if (request.index !== index) return host.snapshots.readBytes(request);
        if (request.position >= transfer.stopsAt) throw new Error('away');
        transfer.sent += request.length;
        return file.subarray(request.position, request.position + request.length);
      },
    });
  }
  return transfer;
}

if (sized({ quick: false, full: true })) {
  test('a large download is finished after a restart of the leader, although a newer snapshot is offered', async () => {
    const { cluster, behind } = await lagging();
    const [leader, transfer] = [await cluster.leading(), await enlarged(cluster, behind)];
    transfer.stopsAt -= SNAPSHOT_FETCH_BYTES;
    await cluster.start(behind);
    await cluster.time.until(() => transfer.sent === transfer.stopsAt);
    const newer = await cluster.snapshot(cluster.hosts.filter((host) => host !== behind));
    await cluster.stop(leader);
    let offered = 0;
    cluster.onSend = (_, { message }) => {
      if (message.kind === 'install-snapshot') offered = message.index;
    };
    await cluster.start(leader);
    await cluster.time.until(() => offered === newer);
    await cluster.time.pass(3000);
    transfer.stopsAt = transfer.bytes;
    await checkWhole(cluster, behind);
    assert.deepEqual([cluster.logged(behind, 'installed').map(({ index }) => index), transfer.sent], [[transfer.index], transfer.bytes]);
    await cluster.close();
  });

  test('a large download starts only when it fits beside the reserve of disk space', async () => {
    const { cluster, behind } = await lagging();
    const transfer = await enlarged(cluster, behind);
    behind.freeBytes = cluster.storage.spaceReserveBytes + transfer.bytes - 1;
    await cluster.start(behind);
    await cluster.time.pass(3000);
    assert.deepEqual(
      [cluster.logged(behind, 'install-failed').map(({ why }) => why), transfer.sent],
      [[`not enough free disk space for the remaining ${transfer.bytes} bytes of the snapshot`], 0],
    );
    behind.freeBytes += SNAPSHOT_FETCH_BYTES;
    await checkWhole(cluster, behind);
    assert.equal(transfer.sent, transfer.bytes);
    await cluster.close();
  });
}
