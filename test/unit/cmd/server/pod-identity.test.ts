// Which node has a stable identity, according to the configuration and the data directory.
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { newIncarnation, reassignTo, wipeIfReassigned } from '../../../../cmd/server/next-identity.ts';
import { isScaledAway, replicasIn } from '../../../../cmd/server/pod-scale-down.ts';
import { parseConfig, resolvePodNodeId, type ServerConfig } from '../../../../cmd/server/server-config.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { loadIdentity, saveIdentity } from '../../../../log/identity/identity-file.ts';

const PLACES = `{ first: 3, peer: "127.0.1.{n}:7501", client: "127.0.1.{n}:7401" }`;

function configOf(id: string, { places = PLACES, data = '/nowhere', more = '' } = {}): ServerConfig {
  return parseConfig(`node: { id: ${id}, data: "${data}" }\ncluster: { places: ${places}${more} }`, { file: '/node.yaml', env: {} });
}

test('the first identities bootstrap the cluster, and later ones join it', () => {
  const { cluster, listen } = configOf('wal-1');
  assert.deepEqual(listen, { client: '127.0.1.1:7401', peer: '127.0.1.1:7501' });
  assert.ok(cluster.kind === 'form');
  assert.deepEqual(
    cluster.initialMembers,
    [0, 1, 2].map((n) => ({ id: `wal-${n}`, peer: `127.0.1.${n}:7501`, client: `127.0.1.${n}:7401` })),
  );
  const later = configOf('wal-3').cluster;
  assert.ok(later.kind === 'join');
  assert.deepEqual(
    later.join,
    [0, 1, 2, 4, 5, 6].map((n) => `127.0.1.${n}:7501`),
    'whoever is there may have the data',
  );
});

test('an invalid identity is reported', () => {
  const wrong: readonly (readonly [() => unknown, RegExp])[] = [
    [() => configOf('wal'), /node\.id: with cluster\.places, expected a name that ends with the ordinal of its pod.*found 'wal'/],
    [() => configOf('wal-01'), /expected a number without leading zeros, found 01/],
    [() => configOf('wal-7'), /expected a number up to 6: a cluster has at most 7 nodes/],
    [() => configOf(`${'w'.repeat(58)}-0`), /expected a name that ends with/],
    [
      () => configOf('wal-0', { places: PLACES.replace('127.0.1.{n}:7501', '127.0.1.1:7501') }),
      /cluster\.places\.peer: expected host:port with/,
    ],
    [
      () => configOf('wal-0', { places: PLACES.replace('first: 3', 'first: 8') }),
      /cluster\.places\.first: expected a whole number from 1 to 7/,
    ],
    [() => configOf('wal-0', { more: ', join: ["127.0.1.1:7501"]' }), /expected only one of places, initialMembers and join/],
  ];
  for (const [parse, message] of wrong) assert.throws(parse, { code: 'CONFIG', message });
});

async function scratch(context: TestContext): Promise<string> {
  const data = await mkdtemp(join(tmpdir(), 'place-'));
  context.after(() => rm(data, { recursive: true, force: true }));
  return data;
}

test('the data directory determines the node id, and a new directory gets the initial id or a unique one', async (context) => {
  const data = await scratch(context);
  assert.equal((await resolvePodNodeId(configOf('wal-0', { data }))).node.id, 'wal-0');
  assert.match((await resolvePodNodeId(configOf('wal-3', { data }))).node.id, /^wal-3-[0-9a-f]{8}$/);
  await saveIdentity(nodeDisk(), data, { nodeId: 'wal-0-b' as NodeId, incarnation: newIncarnation() });
  const { node, cluster } = await resolvePodNodeId(configOf('wal-0', { data }));
  assert.deepEqual([node.id, cluster.kind], ['wal-0-b', 'join']);
  assert.equal((await resolvePodNodeId(configOf('wal-1', { data }))).node.id, 'wal-1', 'is refused when the directory is opened');
});

test('a directory that was reassigned to another node is emptied, even after an interruption', async (context) => {
  const data = await scratch(context);
  const next = 'wal-0-b' as NodeId;
  assert.equal(await wipeIfReassigned(join(data, 'missing')), false);
  await saveIdentity(nodeDisk(), data, { nodeId: 'wal-0' as NodeId, incarnation: newIncarnation() });
  assert.equal(await wipeIfReassigned(data), false);
  for (const isCutOff of [false, true]) {
    await mkdir(join(data, 'partition-0001'));
    await writeFile(join(data, 'partition-0001', 'hard-state'), 'old');
    await reassignTo(data, next);
    if (isCutOff) await rm(join(data, 'identity'));
    assert.equal(await wipeIfReassigned(data), true);
    assert.deepEqual(await readdir(data), ['identity']);
    assert.equal((await loadIdentity(nodeDisk(), data)).nodeId, next);
  }
});

test('a node leaves when its pod is scaled away, unless the set is scaled below three', () => {
  const leaves = (number: number, replicas: number) => isScaledAway({ number }, replicas);
  assert.deepEqual([leaves(3, 3), leaves(4, 3), leaves(2, 3), leaves(4, 5)], [true, true, false, false]);
  assert.deepEqual([leaves(2, 2), leaves(4, 2), leaves(0, 0)], [false, false, false]);
});

test('a StatefulSet reports its desired replica count, unless it is being deleted', () => {
  assert.equal(replicasIn({ metadata: {}, spec: { replicas: 3 } }), 3);
  assert.throws(() => replicasIn({ metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' }, spec: { replicas: 3 } }), /being deleted/);
  assert.throws(() => replicasIn({ spec: {} }), /has no replica count/);
});
