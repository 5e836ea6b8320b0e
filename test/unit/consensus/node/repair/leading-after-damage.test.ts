// Unrecoverable damage that a node's own snapshot covers does not prevent it from leading, because a leader does not
// need those entries.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

/** Three nodes with a snapshot of entry `index`, and entries after it. */
async function withSnapshot(): Promise<{ cluster: TestCluster; index: number }> {
  const cluster = await TestCluster.started(3, { scrubBytesPerSecond: 1_000_000 });
  await cluster.commitMany(8);
  const index = await cluster.snapshot();
  await cluster.commitMany(12);
  await cluster.caughtUp();
  return { cluster, index };
}

function corrupt(hosts: readonly Host[], from: number, to: number): void {
  for (const host of hosts) host.log.corrupt(from, to, { noticed: true });
}

async function haveNoticed(cluster: TestCluster): Promise<void> {
  await cluster.time.until(() => cluster.hosts.every((host) => cluster.logged(host, 'waiting-for-repair').length > 0));
}

async function leads(cluster: TestCluster): Promise<boolean> {
  await cluster.time.pass(5_000);
  return cluster.hosts.some((host) => cluster.partition(host).status().role === 'leader');
}

test('a cluster continues if all nodes have the same damage below their snapshots, and the leader builds on no damaged entry', async () => {
  const { cluster } = await withSnapshot();
  corrupt(cluster.hosts, 3, 4);
  await haveNoticed(cluster);
  const leader = await cluster.leading();
  await cluster.commitMany(3);
  await cluster.caughtUp();
  assert.equal(leader.log.damage.length, 1);
  // A follower that needs the damaged entries is sent the snapshot.
  const other = await cluster.follower();
  await cluster.stop(other);
  await cluster.start(other);
  await cluster.caughtUp();
  await cluster.close();
});

test('a node is held back while an unreachable peer may have the entries', async () => {
  const { cluster } = await withSnapshot();
  const [away] = cluster.hosts;
  corrupt(cluster.hosts, 3, 4);
  cluster.peerStubs.set(away?.id as NodeId, { entries: () => Promise.reject(new Error('busy')) });
  await haveNoticed(cluster);
  for (const host of cluster.hosts) if (host !== away) await cluster.time.until(() => cluster.partition(host).status().role !== 'leader');
  await cluster.time.pass(5_000);
  assert.ok(cluster.hosts.every((host) => host === away || cluster.partition(host).status().role !== 'leader'));
  cluster.peerStubs.clear();
  await cluster.leading();
  await cluster.close();
});

test('damage after the snapshot holds a node back, even alongside covered damage or if it is found later', async () => {
  const { cluster, index } = await withSnapshot();
  corrupt(cluster.hosts, 3, 4);
  corrupt(cluster.hosts, index + 2, index + 2);
  await haveNoticed(cluster);
  assert.equal(await leads(cluster), false);
  await cluster.close();

  const later = await withSnapshot();
  corrupt(later.cluster.hosts, 3, 4);
  await haveNoticed(later.cluster);
  await later.cluster.leading();
  // The scrubber keeps running.
  for (const { log } of later.cluster.hosts) log.corrupt(later.index + 2, later.index + 2, { noticed: false });
  await later.cluster.time.until(() => later.cluster.hosts.every(({ log }) => log.damage.length === 2));
  assert.equal(await leads(later.cluster), false);
  await later.cluster.close();
});

test('a node whose damage has been compacted campaigns, although its repair still waits for a silent peer', async () => {
  const cluster = await TestCluster.started(3, { scrubBytesPerSecond: 1_000_000, retention: { keep: 'snapshot' } });
  await cluster.commitMany(8);
  await cluster.caughtUp();
  const host = await cluster.follower();
  const others = cluster.hosts.filter((other) => other !== host);
  const timeouts: (() => void)[] = [];
  const entries = () => new Promise<never>((_, reject) => timeouts.push(() => reject(new Error('timed out'))));
  for (const { id } of others) cluster.peerStubs.set(id, { entries });
  corrupt([host], 3, 4);
  await cluster.time.until(() => timeouts.length > 0);
  for (let snapshots = 0; host.log.damage.length > 0; snapshots++) {
    assert.ok(snapshots < 10, 'the damage is compacted');
    await cluster.commitMany(8);
    await cluster.snapshot();
    await cluster.time.pass(1_000);
  }
  const earlierEvents = host.events.length;
  cluster.isolated.add(host.id);
  await cluster.time.pass(3_000);
  const events = host.events.slice(earlierEvents);
  cluster.peerStubs.clear();
  for (const timeOut of timeouts) timeOut();
  await cluster.close();
  assert.ok(events.some((event) => event.kind === 'core' && event.event.kind === 'became-pre-candidate'));
});
