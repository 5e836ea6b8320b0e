// A new backup of a cluster with thin snapshots requests a complete one, and survives failures while it waits.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SaveEvent } from '../../../../log/backup/saving.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { FakeCluster, save } from './fake-cluster.ts';
import { ThinNodes } from './thin-cluster.ts';

/** The local logs start after entry 3, and the store is down. n3 has a complete snapshot that precedes the logs. */
async function thinCluster(): Promise<{ cluster: FakeCluster; nodes: ThinNodes }> {
  const cluster = new FakeCluster();
  cluster.commit([10, 10]);
  await cluster.snapshot({ node: 'n3' });
  cluster.commit([10]);
  cluster.first[0] = 4;
  return { cluster, nodes: new ThinNodes(cluster) };
}

/** Saves into a new directory, and returns the indexes of the snapshot and of the last entry. */
async function savedRange(cluster: FakeCluster, events: SaveEvent[] = []): Promise<(number | undefined)[]> {
  const { data, partitions } = await save(new MemoryDisk(), cluster, events);
  assert.equal(data, 'data-0001');
  return [partitions[0]?.base.index, partitions[0]?.last.index];
}

test('one node completes a snapshot, and the wait is reported once', async () => {
  const { cluster, nodes } = await thinCluster();
  nodes.onCompleted = () => cluster.commit([10]);
  const events: SaveEvent[] = [];
  assert.deepEqual(await savedRange(cluster, events), [3, 4]);
  assert.deepEqual(nodes.requests, ['n1', 'n1', 'n1']);
  const waits = events.filter(({ kind }) => kind === 'waiting-for-snapshot');
  assert.deepEqual(waits, [{ kind: 'waiting-for-snapshot', partition: 1, node: 'n1' }]);
});

test('nothing is requested if the local logs continue a listed snapshot', async () => {
  const { cluster, nodes } = await thinCluster();
  await cluster.snapshot();
  assert.deepEqual([await savedRange(cluster), nodes.requests], [[3, 3], []]);
});

test('a new generation also requests a snapshot', async () => {
  const [disk, cluster] = [new MemoryDisk(), new FakeCluster()];
  cluster.commit([10]);
  await save(disk, cluster);
  cluster.commit([10, 10]);
  cluster.first[0] = 4;
  const nodes = new ThinNodes(cluster);
  const { data, partitions } = await save(disk, cluster);
  assert.deepEqual([data, partitions[0]?.base.index, nodes.requests.length], ['data-0002', 3, 3]);
});

test('another node is asked if the first one stops, and keeps the work when the first one returns', async () => {
  const { cluster, nodes } = await thinCluster();
  nodes.onRequest = (node) => {
    nodes.reachable = node === 'n1' ? ['n2', 'n3'] : ['n1', 'n2', 'n3'];
  };
  assert.deepEqual(
    [await savedRange(cluster), nodes.requests],
    [
      [3, 3],
      ['n1', 'n2', 'n2', 'n2'],
    ],
  );
});

test('a snapshot that disappears before it is fetched is requested again', async () => {
  const { cluster, nodes } = await thinCluster();
  const fetch = cluster.fetch.bind(cluster);
  cluster.fetch = () => {
    cluster.fetch = fetch;
    cluster.deleteSnapshots();
    throw new Error('no such snapshot');
  };
  assert.deepEqual([await savedRange(cluster), nodes.requests.length], [[3, 3], 6]);
});

test('a requested snapshot is used even if the nodes have archived and compacted the entries after it', async () => {
  const { cluster, nodes } = await thinCluster();
  nodes.onCompleted = () => {
    cluster.commit([10, 10]);
    nodes.firstIndex = cluster.log().length + 1;
  };
  assert.deepEqual([await savedRange(cluster), nodes.requests.length], [[3, 5], 3]);
});

test('the save fails with the reason if every completion fails', async () => {
  const { cluster, nodes } = await thinCluster();
  cluster.snapshot = () => Promise.reject(new Error('the completion failed'));
  await assert.rejects(savedRange(cluster), /or can complete one \(the completion failed\)\. Check the free space/);
  assert.deepEqual([...new Set(nodes.requests)], ['n1', 'n2', 'n3']);
});

test('the save fails if the nodes keep crashing before they finish', async () => {
  const { cluster, nodes } = await thinCluster();
  nodes.request = async (_partition, { node }) => {
    nodes.reachable = [node === 'n1' ? 'n2' : 'n1'];
  };
  await assert.rejects(savedRange(cluster), /no reachable node has a snapshot that the log continues, or can complete one\./);
});

test('the save fails with the error of the download if it fails from every node', async () => {
  const { cluster } = await thinCluster();
  cluster.snapshotBytes = 0;
  await assert.rejects(savedRange(cluster), /the node is gone/);
});

test('no state is recorded for comparison if the cluster lists no snapshot that the backup covers', async () => {
  const [disk, { cluster }] = [new MemoryDisk(), await thinCluster()];
  assert.equal((await save(disk, cluster)).partitions[0]?.state?.index, 3);
  cluster.deleteSnapshots();
  cluster.commit([10]);
  assert.equal((await save(disk, cluster)).partitions[0]?.state, undefined);
});

test('a snapshot is discarded if the entries after it are compacted meanwhile and cannot be read', async () => {
  const { cluster, nodes } = await thinCluster();
  nodes.onCompleted = () => {
    nodes.onCompleted = () => undefined;
    cluster.commit([10, 10]);
    cluster.first[0] = nodes.firstIndex = 6;
  };
  assert.deepEqual([await savedRange(cluster), cluster.fetchedFrom.length], [[5, 5], 2]);
});
