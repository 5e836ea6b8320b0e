// The HTTP endpoints of a node: readiness, the reported metrics, and Prometheus naming conventions.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { listenForScrapes } from '../../../../../cmd/server/metrics/metrics-server.ts';
import { NodeMetrics } from '../../../../../cmd/server/metrics/node-metrics.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { memoryDisk } from '../../../../../log/memory/memory-disk.ts';
import { ListenError } from '../../../../../rpc/server-options.ts';
import { VERSION } from '../../../../../rpc/version.ts';
import { FakeNode } from '../../../../support/fake-node.ts';
import { needs } from '../../../../support/prerequisites.ts';

type Ask = (path: string, method?: string) => Promise<readonly [number, string]>;

async function serve(t: TestContext, metrics: NodeMetrics): Promise<{ readonly ask: Ask; readonly port: number }> {
  const server = await listenForScrapes('127.0.0.1:0', metrics);
  t.after(() => server.close());
  const ask: Ask = async (path, method = 'GET') => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`, { method });
    return [response.status, await response.text()];
  };
  return { ask, port: server.port };
}

/** Returns the sample lines of one metric, without its comments. */
async function linesOf(metrics: NodeMetrics, name: string): Promise<string[]> {
  return (await metrics.text()).split('\n').filter((line) => line.startsWith(`${name}{`));
}

test('a node is live before it serves, ready while it knows all leaders, and not ready during shutdown', async (t) => {
  const metrics = new NodeMetrics('n1');
  const { ask } = await serve(t, metrics);
  assert.deepEqual(await ask('/livez'), [200, 'ok\n']);
  assert.match((await ask('/readyz')).join(), /^503,this node does not serve clients/);
  assert.deepEqual(await linesOf(metrics, 'ledgerline_ready'), ['ledgerline_ready{node="n1"} 0']);
  metrics.serve({ node: new FakeNode(), openStreams: () => ['tail', 'tail'], audit: { waiting: 7, missing: 0 } });
  assert.deepEqual(await linesOf(metrics, 'ledgerline_audit_lines_waiting'), ['ledgerline_audit_lines_waiting{node="n1"} 7']);
  assert.deepEqual(await ask('/readyz?verbose'), [200, 'ok\n']);
  assert.deepEqual(await ask('/caught-up'), [200, 'ok\n']);
  assert.deepEqual(await linesOf(metrics, 'ledgerline_client_streams'), [
    'ledgerline_client_streams{call="submit",node="n1"} 0',
    'ledgerline_client_streams{call="tail",node="n1"} 2',
  ]);
  metrics.stopping();
  assert.equal((await ask('/readyz'))[0], 503);
  assert.match((await ask('/caught-up')).join(), /^503,this node does not serve clients/);
  assert.deepEqual(await linesOf(metrics, 'ledgerline_has_leader'), []);
});

test('a partition that cannot serve fails only /caught-up, and a slow one fails no check', async (t) => {
  const metrics = new NodeMetrics('n1');
  const { ask } = await serve(t, metrics);
  const node = new FakeNode();
  const partition = node.partitions[1] ?? assert.fail();
  metrics.serve({ node, openStreams: () => [] });
  for (const reason of ['loading', 'lagging', 'stalled-disk', 'stalled-network', 'full-disk'] as const) {
    partition.unfit = { reason, forMs: 0, hasFitterPeer: false };
    assert.deepEqual(await ask('/caught-up'), [503, `this node cannot serve partition 2: ${reason}\n`]);
    for (const path of ['/livez', '/readyz']) assert.deepEqual(await ask(path), [200, 'ok\n']);
  }
  partition.unfit = { reason: 'wrong-clock', forMs: 60_000, hasFitterPeer: true };
  assert.deepEqual(await ask('/caught-up'), [200, 'ok\n']);
  partition.unfit = { ...partition.unfit, reason: 'slow-disk' };
  partition.readState = async () => ({ kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
  assert.deepEqual(await ask('/caught-up'), [200, 'ok\n']);
});

test('the metrics of fitness follow the verdict, and no reason outlives it', async () => {
  const metrics = new NodeMetrics('n1');
  const node = new FakeNode();
  const partition = node.partitions[1] ?? assert.fail();
  metrics.serve({ node, openStreams: () => [] });
  const lines = async () => (await metrics.text()).match(/(?<=^ledgerline_)(is_voter|can_serve|unfit|follower_link)\w*{partition="2".*/gm);
  partition.unfit = { reason: 'stalled-network', forMs: 1_500, hasFitterPeer: true };
  partition.followers = [{ id: 'n2' as NodeId, matchIndex: 0, isActive: true, isLinkStalled: true }];
  assert.deepEqual(await lines(), [
    'is_voter{partition="2",node="n1"} 1',
    'can_serve{partition="2",node="n1"} 0',
    'follower_link_stalled{partition="2",follower="n2",node="n1"} 1',
    'unfit_seconds{partition="2",reason="stalled-network",node="n1"} 1.5',
  ]);
  partition.unfit = undefined;
  partition.followers = [];
  assert.deepEqual(await lines(), ['is_voter{partition="2",node="n1"} 1', 'can_serve{partition="2",node="n1"} 1']);
});

test('the archive has metrics only while it is configured, and repeated scrapes do not inflate its counters', async () => {
  const metrics = new NodeMetrics('n1');
  const node = new FakeNode();
  const partition = node.partitions[0] ?? assert.fail();
  metrics.serve({ node, openStreams: () => [] });
  const archiveLines = async () => (await metrics.text()).split('\n').filter((line) => line.startsWith('ledgerline_archive'));
  assert.deepEqual(await archiveLines(), []);
  const failure = { code: 'STORE', message: 'down' } as const;
  const archive = {
    url: 's3://b',
    offset: 7,
    restorableOffset: 6,
    lagMs: 1_500,
    snapshotOffset: 5,
    failure,
    failures: 3,
    uploadedBytes: 4_096,
    packingFailures: 5,
  };
  partition.storage = { ...partition.storage, archive };
  await archiveLines();
  assert.deepEqual(await archiveLines(), [
    'ledgerline_archive_lag_seconds{partition="1",node="n1"} 1.5',
    'ledgerline_archive_offset{partition="1",node="n1"} 7',
    'ledgerline_archive_restorable_offset{partition="1",node="n1"} 6',
    'ledgerline_archive_failing{partition="1",node="n1"} 1',
    'ledgerline_archive_failures_total{partition="1",node="n1"} 3',
    'ledgerline_archive_packing_failures_total{partition="1",node="n1"} 5',
    'ledgerline_archive_uploaded_bytes_total{partition="1",node="n1"} 4096',
  ]);
  partition.storage = { ...partition.storage, archive: { ...archive, offset: undefined, restorableOffset: undefined, failure: undefined } };
  assert.deepEqual((await archiveLines()).slice(1, 3), [
    'ledgerline_archive_offset{partition="1",node="n1"} 0',
    'ledgerline_archive_failing{partition="1",node="n1"} 0',
  ]);
  metrics.stopping();
  assert.deepEqual(await archiveLines(), []);
});

test('accounts, holds, memory, transfers and declines are read from each partition at every scrape', async () => {
  const metrics = new NodeMetrics('n1');
  const node = new FakeNode();
  const declines = new Map([['INSUFFICIENT_FUNDS', 6]]);
  const stats = { accounts: 1, openHolds: 2, memoryBytes: 3, memoryBytesMax: 1000, transfers: 4, legs: 5, forcedLegs: 2, declines };
  Object.assign(node.partitions[0] ?? assert.fail(), { accountStats: () => stats });
  metrics.serve({ node, openStreams: () => [] });
  const accountLines = async () => (await metrics.text()).split('\n').filter((line) => line.startsWith('ledgerline_account'));
  await accountLines();
  const lines = await accountLines();
  assert.deepEqual(
    lines.filter((line) => !line.endsWith(' 0')),
    [
      'ledgerline_accounts{partition="1",node="n1"} 1',
      'ledgerline_account_open_holds{partition="1",node="n1"} 2',
      'ledgerline_account_memory_bytes{partition="1",node="n1"} 3',
      'ledgerline_account_memory_limit_bytes{node="n1"} 1000',
      'ledgerline_account_transfers_total{partition="1",node="n1"} 4',
      'ledgerline_account_legs_total{partition="1",node="n1"} 5',
      'ledgerline_account_forced_legs_total{partition="1",node="n1"} 2',
      'ledgerline_account_declines_total{partition="1",reason="INSUFFICIENT_FUNDS",node="n1"} 6',
    ],
  );
  assert.ok(lines.includes('ledgerline_account_declines_total{partition="1",reason="HOLD_EXPIRED",node="n1"} 0'));
  metrics.stopping();
  assert.deepEqual(await accountLines(), []);
});

test('probes give the same status to every method that a load balancer may use', async (t) => {
  const { ask } = await serve(t, new NodeMetrics('n1'));
  for (const method of ['GET', 'HEAD', 'OPTIONS', 'POST']) {
    const statuses = await Promise.all(['/livez', '/readyz', '/caught-up'].map(async (path) => (await ask(path, method))[0]));
    assert.deepEqual(statuses, [200, 503, 503], method);
  }
});

test('unknown paths, unsupported methods and a port in use are errors', async (t) => {
  const { ask, port } = await serve(t, new NodeMetrics('n1'));
  assert.equal((await ask('/'))[0], 404);
  assert.equal((await ask('/metrics', 'POST'))[0], 405);
  assert.deepEqual(await ask('/metrics', 'HEAD'), [200, '']);
  await assert.rejects(listenForScrapes(`127.0.0.1:${port}`, new NodeMetrics('n2')), (error) => {
    return error instanceof ListenError && error.message.startsWith(`127.0.0.1:${port} is in use`);
  });
});

test('unprotected ports and certificate expiry are reported', async () => {
  const metrics = new NodeMetrics('n1');
  const values = async () => [
    ...(await linesOf(metrics, 'ledgerline_unprotected')),
    ...(await linesOf(metrics, 'ledgerline_certificate_expires_timestamp_seconds')),
  ];
  metrics.protect({ isProtected: false, certificateExpiry: () => undefined, expiresSoon: () => false });
  assert.deepEqual(
    (await values()).map((line) => line.split(' ').at(-1)),
    ['1', '0'],
  );
  metrics.protect({ isProtected: true, certificateExpiry: () => 5_000, expiresSoon: () => true });
  assert.deepEqual(
    (await values()).map((line) => line.split(' ').at(-1)),
    ['0', '5'],
  );
});

test('events of a partition are counted from zero', async () => {
  const metrics = new NodeMetrics('n1');
  metrics.serve({ node: new FakeNode(), openStreams: () => [] });
  const elections = () => linesOf(metrics, 'ledgerline_elections_total');
  assert.equal((await elections())[0], 'ledgerline_elections_total{partition="1",node="n1"} 0');
  metrics.handleNodeEvent({ kind: 'core', partition: 1, event: { kind: 'became-candidate', term: 2 } });
  metrics.handleNodeEvent({ kind: 'repaired', partition: 1, from: 3, to: 4 });
  metrics.handleNodeEvent({ kind: 'clock-jumped', byMs: 5 });
  assert.equal((await elections())[0], 'ledgerline_elections_total{partition="1",node="n1"} 1');
  assert.equal(
    (await linesOf(metrics, 'ledgerline_damage_repaired_total'))[0],
    'ledgerline_damage_repaired_total{partition="1",node="n1"} 1',
  );
});

test('peers of other versions, and peers rejected for lost data, are reported', async () => {
  const metrics = new NodeMetrics('n1');
  metrics.serve({ node: new FakeNode(), openStreams: () => [], peerVersions: () => [VERSION, undefined, '9.9.9'] });
  const refused = (code: 'ROLLED_BACK' | 'REMOVED') =>
    metrics.handleRpcEvent({ kind: 'peer-refused', node: 'n2', remote: 'h:1', refusal: { code, detail: '' } });
  const rolledBack = () => linesOf(metrics, 'ledgerline_rolled_back_nodes_total');
  assert.deepEqual(await linesOf(metrics, 'ledgerline_nodes_of_other_versions'), ['ledgerline_nodes_of_other_versions{node="n1"} 2']);
  refused('REMOVED');
  assert.deepEqual(await rolledBack(), ['ledgerline_rolled_back_nodes_total{node="n1"} 0']);
  refused('ROLLED_BACK');
  assert.deepEqual(await rolledBack(), ['ledgerline_rolled_back_nodes_total{node="n1"} 1']);
});

// A hung disk completes no fsync, so no histogram records it, and its node still responds to the leader.
test('an outage is reported for as long as it lasts', async () => {
  const metrics = new NodeMetrics('n1');
  metrics.serve({ node: new FakeNode(), openStreams: () => [] });
  const outages = () => linesOf(metrics, 'ledgerline_outage');
  const outage = { kind: 'outage', silent: [], since: 0 } as const;
  metrics.handleNodeEvent({ ...outage, partitions: [1, 2], why: 'no-leader' });
  metrics.handleNodeEvent({ ...outage, partitions: [1], why: 'not-acknowledged' });
  assert.deepEqual(await outages(), [
    'ledgerline_outage{partition="1",why="not-acknowledged",node="n1"} 1',
    'ledgerline_outage{partition="2",why="no-leader",node="n1"} 1',
  ]);
  metrics.handleNodeEvent({ kind: 'outage-over', partitions: [1, 2], lastedMs: 5 });
  assert.deepEqual(await outages(), []);
});

test('synced writes and syncs of a disk are measured, other writes are not', async () => {
  const metrics = new NodeMetrics('n1');
  const disk = metrics.timed(memoryDisk());
  await disk.makeDirectory('/data');
  const synced = await disk.open('/data/a', { create: true, syncedWrites: true });
  await synced.write(0, [Uint8Array.of(1)]);
  const plain = await disk.open('/data/b', { create: true });
  await plain.write(0, [Uint8Array.of(1)]);
  await plain.write(1, [Uint8Array.of(2)]);
  await plain.sync();
  assert.deepEqual(await plain.read(0, 9), Uint8Array.of(1, 2));
  assert.deepEqual(await linesOf(metrics, 'ledgerline_sync_duration_seconds_count'), [
    'ledgerline_sync_duration_seconds_count{node="n1"} 2',
  ]);
});

test('metric names follow the Prometheus conventions', async (t) => {
  const metrics = new NodeMetrics('n1');
  metrics.serve({ node: new FakeNode(), openStreams: () => [] });
  await metrics.text();
  for (const { name, type } of metrics.registry.getMetricsAsArray()) {
    assert.match(name, /^ledgerline_[a-z_]+$/);
    assert.equal(name.endsWith('_total'), String(type) === 'counter', name);
  }
  await t.test('promtool accepts them', { skip: needs('promtool') }, async () => {
    const checked = spawnSync('promtool', ['check', 'metrics'], { input: await metrics.text(), encoding: 'utf8' });
    assert.deepEqual([checked.status, checked.stderr], [0, '']);
  });
});
