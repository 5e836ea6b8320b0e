// The two lossless layouts of docs/operating/sizing.md lose the leader's region under load. A proxy delays the links
// between regions.
import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { FaultProxy, PROXY_HOST } from '../../../cmd/chaos/targets/proxy.ts';
import { identifyByPreamble } from '../../../cmd/chaos/targets/proxy-preamble.ts';
import { linksBetween } from '../../../cmd/chaos/targets/target.ts';
import { type DevAddresses, DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { yamlIn } from '../../support/page.ts';
import { type CleanupScope, commandsOf, makeLeader, ready, temporaryDirectory, until, variablesFor } from '../../support/processes.ts';
import { connectTo } from '../../support/reconciliation.ts';
import { restoreFromBackup, saveWithoutArchive } from '../../support/restore-page.ts';

const PAGE = 'docs/operating/sizing.md';
const ONE_WAY_MS = 30;
const WRITERS = 4;
/** A node that a busy machine has stalled receives no partition for five minutes. */
const RETURN_MS = 420_000;

async function prepare(scope: CleanupScope, options: Partial<DevClusterOptions>): Promise<DevCluster> {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-test-'));
  const cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 1, basePort: 0, ...options });
  scope.after(async () => {
    await cluster.stop('SIGKILL');
    await rm(directory, { recursive: true, force: true });
  });
  return cluster;
}

/** Starts a cluster that n1 leads. `raft` is added to the manual's timeouts for distant voters. */
async function startRegions(context: TestContext, regions: string[][], raft = {}) {
  const proxy = new FaultProxy();
  context.after(() => proxy.close());
  const links = regions.flatMap((region, at) => linksBetween(region, regions.slice(at + 1).flat()));
  proxy.apply(links, { kind: 'delay', ms: ONE_WAY_MS, jitterMs: 0 });
  const ids = regions.flat();
  const settings = `raft: ${JSON.stringify({ ...yamlIn(`${PAGE}#election-timeouts`).raft, ...raft })}\n`;
  const route = async ({ id, client, peer }: DevAddresses) => {
    const port = await proxy.listen({ to: id, port: Number(peer.split(':')[1]), identify: identifyByPreamble(() => ids) });
    return { id, client, peer: `${PROXY_HOST}:${port}` };
  };
  const cluster = await prepare(context, { nodes: ids.length, proxy: route });
  for (const id of ids) {
    await appendFile(cluster.configFile(id), settings);
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });
  await makeLeader(cluster, 'n1');
  const ledger = await connectTo(context, cluster, { reconcile: false });
  return { cluster, ledger, cut: () => proxy.apply(links, { kind: 'block' }) };
}

function startOrders(ledger: Ledgerline) {
  const offsets = new Map<string, number>();
  const stopping = new AbortController();
  const { signal } = stopping;
  const errors: unknown[] = [];
  const write = async (writer: number): Promise<void> => {
    for (let count = 0; !signal.aborted; count++) {
      const key = `orders/${writer}/${count}`;
      offsets.set(key, (await ledger.submit({ type: 'order', key, data: key }, { signal })).offset);
    }
  };
  const writers = Array.from({ length: WRITERS }, (_, at) => write(at).catch((error) => signal.aborted || errors.push(error)));
  return {
    progress: (): Promise<void> => {
      const goal = offsets.size + 50;
      return until('more orders are acknowledged', () => offsets.size >= goal);
    },
    stop: async (): Promise<ReadonlyMap<string, number>> => {
      stopping.abort();
      await Promise.all(writers);
      assert.deepEqual(errors, []);
      return offsets;
    },
  };
}

async function checkKept(ledger: Ledgerline, offsets: ReadonlyMap<string, number>): Promise<void> {
  const again = await Promise.all([...offsets.keys()].map((key) => ledger.submit({ type: 'order', key, data: key })));
  assert.deepEqual(
    again.map(({ offset, duplicate }) => [offset, duplicate]),
    [...offsets.values()].map((offset) => [offset, true]),
  );
}

test('losing one of three regions loses nothing, and leadership returns under load', { timeout: 600_000 }, async (context) => {
  const preferredLeaders = [...yamlIn(`${PAGE}#preferred-leaders`).raft.preferredLeaders, 'n9'];
  const { cluster, ledger } = await startRegions(context, [['n1'], ['n2'], ['n3']], { preferredLeaders });
  const orders = startOrders(ledger);
  await orders.progress();
  await cluster.kill('n1');
  await orders.progress();
  cluster.startNode('n1');
  await until('n1 leads again', async () => (await ledger.status()).partitions[0]?.leader === 'n1', RETURN_MS);
  await orders.progress();
  await checkKept(ledger, await orders.stop());
  const warnings = (await cluster.lastLines('n2', 1_000)).split('\n').filter((line) => line.includes('raft.preferredLeaders lists'));
  assert.equal(warnings.length, 1);
  assert.match(warnings.join(), /about\W+n9/);
});

test('two survivors of four voters restore every commit, with nothing to reconcile', { timeout: 300_000 }, async (context) => {
  const { cluster, ledger, cut } = await startRegions(context, [
    ['n1', 'n2'],
    ['n3', 'n4'],
  ]);
  const { run } = commandsOf(cluster);
  await until('four voters are healthy', async () => (await run('status', '--check')).code === 0);
  assert.match((await run('doctor')).out, /unless half of them are in each of two regions/);
  const orders = startOrders(ledger);
  await orders.progress();
  // Only n4 receives the last commits.
  await cluster.kill('n3');
  await orders.progress();
  cut();
  await Promise.all(['n1', 'n2'].map((id) => cluster.kill(id)));
  const offsets = await orders.stop();
  await cluster.stop('SIGKILL');

  const next = await prepare(context, {});
  const shell = await OperatorShell.inProcess(context, { url: next.url, env: variablesFor(next) });
  const values = { '/backup/left': join(await temporaryDirectory(context), 'left') };
  const survivors = { '/var/lib/ledgerline.old': cluster.dataDirectory('n3'), '/mnt/n4': cluster.dataDirectory('n4') };
  const saved = await shell.run(`${saveWithoutArchive()} --from-data /mnt/n4`, { values: { ...values, ...survivors } });
  assert.match(saved.out + saved.err, /nothing that was acknowledged is missing/);
  await shell.run(restoreFromBackup(), { values: { ...values, 'node.yaml': next.configFile('n1') } });
  next.startNode('n1');
  await ready(next);
  await shell.run('ledgerline reconcile /backup/left && ledgerline resume', { values });
  await checkKept(await connectTo(context, next, { reconcile: false }), offsets);
});
