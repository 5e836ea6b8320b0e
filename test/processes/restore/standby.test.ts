// Runs the manual's commands for a standby, with a proxy that delays and cuts the link between two regions.
import assert from 'node:assert/strict';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { FaultProxy, type IdentifySource, PROXY_HOST } from '../../../cmd/chaos/targets/proxy.ts';
import { identifyByPreamble } from '../../../cmd/chaos/targets/proxy-preamble.ts';
import { linksBetween } from '../../../cmd/chaos/targets/target.ts';
import { type DevAddresses, DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { emulateSystemctl, OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import { READY_MS, ready, temporaryDirectory, until, variablesFor } from '../../support/processes.ts';
import { restoreFromBackup, saveWithoutArchive } from '../../support/restore-page.ts';

const PRIMARY = ['n1', 'n2', 'n3'];
const REMOTE = ['n4', 'n5', 'n6'];
/** Clients are in the primary region. */
const BETWEEN_REGIONS = linksBetween([...PRIMARY, 'client'], REMOTE);
const ONE_WAY_MS = 100;

const page = new Page('docs/operating/maintenance.md#standby-in-another-region');
const commands = {
  add: page.next('ledgerline members add'),
  transaction: page.next('ledgerline get'),
  get: page.next('ledgerline state get'),
  list: page.next('ledgerline members list'),
  lag: page.next('ledgerline status'),
  fence: page.next('for node'),
  promote: page.next('ledgerline members promote'),
  replace: { n5: page.next('ledgerline members replace n1'), n6: page.next('ledgerline members replace n2') },
  transfer: page.next('ledgerline transfer-leader'),
  remove: page.next('ledgerline members remove'),
  stop: new Page('docs/operating/restore.md').next('sudo systemctl stop'),
};
page.end();

/** Starts the voters with TLS. `settings` is appended to the configuration of every node. */
async function twoRegions(context: TestContext, settings = '') {
  const proxy = new FaultProxy();
  proxy.apply(BETWEEN_REGIONS, { kind: 'delay', ms: ONE_WAY_MS, jitterMs: 0 });
  const route = async (to: string, address: string, identify: IdentifySource) =>
    `${PROXY_HOST}:${await proxy.listen({ to, port: Number(address.split(':')[1]), identify })}`;
  const startProxy = async ({ id, client, peer }: DevAddresses) => ({
    id,
    client: await route(id, client, (_, accept) => accept('client')),
    peer: await route(
      id,
      peer,
      identifyByPreamble(() => [...PRIMARY, ...REMOTE]),
    ),
  });
  const clusters: DevCluster[] = [];
  // Registered first, so that the nodes stop before their directory is removed.
  context.after(async () => {
    for (const one of clusters) await one.stop('SIGKILL');
    proxy.close();
  });
  const directory = await temporaryDirectory(context);
  const prepare = async (name: string, options: { nodes: number; proxy?: typeof startProxy }) => {
    const prepared = await DevCluster.prepare({ directory: join(directory, name), partitions: 1, basePort: 0, isTls: true, ...options });
    clusters.push(prepared);
    return prepared;
  };
  const cluster = await prepare('old', { nodes: 3, proxy: startProxy });
  const start = async (id: string): Promise<void> => {
    await appendFile(cluster.configFile(id), settings);
    cluster.startNode(id);
  };
  for (const id of PRIMARY) await start(id);
  await ready(cluster);
  const shell = await OperatorShell.inProcess(context, {
    url: cluster.url,
    env: variablesFor(cluster),
    onStubCall: (call) => emulateSystemctl(cluster, call),
  });
  /** Starts a joining node, and repeats the command until the node is up and has been added. */
  const joinWith = async (id: string, command: string): Promise<void> => {
    const { peer, client } = await cluster.startJoining(id);
    await cluster.kill(id);
    await start(id);
    await shell.repeat(command, { values: { [`${id}:7501`]: peer, [`${id}:7401`]: client } });
  };
  return { proxy, cluster, shell, directory, prepare, joinWith };
}

const connect = (cluster: DevCluster, { reconcile = false } = {}) =>
  Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, reconcile, ...cluster.connectTls });

/** Commits the orders `from` to `to`, and returns their receipts. */
function order(ledger: Ledgerline, from: number, to: number) {
  const keys = Array.from({ length: to - from + 1 }, (_, at) => `orders/${from + at}`);
  return Promise.all(keys.map((key) => ledger.submit({ type: 'order', key, deltas: [{ put: key, value: 'paid' }] })));
}

test('commits do not wait for the standby, it catches up after a cut, and a failover keeps all that it had', {
  timeout: 300_000,
}, async (context) => {
  const { proxy, cluster, shell, directory, prepare, joinWith } = await twoRegions(context);
  await joinWith('n4', commands.add);
  await using ledger = await connect(cluster);
  const standbyHas = (offset: number) => until(`n4 has ${offset}`, async () => (await ledger.committedOffset({ node: 'n4' })) === offset);
  const cut = () => proxy.apply(linksBetween(PRIMARY, REMOTE), { kind: 'block' });
  const kept = await order(ledger, 1, 20);
  await standbyHas(20);
  assert.match((await shell.repeat(commands.list)).out, /n4.*learner/);

  const firstCut = cut();
  kept.push(...(await order(ledger, 21, 1_500)));
  await standbyHas(20);
  assert.match((await shell.repeat(commands.transaction)).out, /orders\/\d+/);
  assert.match((await shell.repeat(commands.get)).out, /paid/);
  await shell.repeat(commands.lag, { exit: 1 });
  firstCut.remove();
  await standbyHas(1_500);
  await shell.repeat(commands.lag);

  cut();
  await order(ledger, 1_501, 1_510);
  await shell.run(commands.fence);
  await shell.run(commands.stop, { on: 'n4' });
  const values = { '/backup/left': join(directory, 'backup') };
  const saved = await shell.run(saveWithoutArchive(), { values: { ...values, '/var/lib/ledgerline.old': cluster.dataDirectory('n4') } });
  assert.match(saved.out + saved.err, /AFTER OFFSET \d+ MAY BE MISSING/);
  await shell.run('ledgerline backup verify /backup/left', { values });
  const next = await prepare('new', { nodes: 1 });
  await shell.run(restoreFromBackup(), { values: { ...values, 'node.yaml': next.configFile('n1') } });
  next.startNode('n1');

  await using restored = await connect(next, { reconcile: true });
  assert.equal(await restored.committedOffset(), 1_500);
  const again = await order(restored, 1, 1_510);
  assert.deepEqual(
    again.slice(0, 1_500).map(({ offset, duplicate }) => [offset, duplicate]),
    kept.map(({ offset }) => [offset, true]),
  );
  assert.equal(await restored.committedOffset(), 1_510);
});

test('with the documented election timeout, the cluster moves to the other region and keeps every commit', {
  timeout: 300_000,
}, async (context) => {
  const [settings] = /^raft: .*\n/m.exec(await readFile('docs/operating/sizing.md', 'utf8')) ?? assert.fail('no example');
  const { cluster, shell, joinWith } = await twoRegions(context, settings);
  await using ledger = await connect(cluster);
  await order(ledger, 1, 10);
  await joinWith('n4', commands.add);
  await shell.repeat(commands.promote);
  for (const [id, command] of Object.entries(commands.replace)) await joinWith(id, command);
  await order(ledger, 11, 20);
  await shell.repeat(commands.transfer);
  // The client follows the leader, and so knows a node of the new region before it loses the nodes of its URL.
  await order(ledger, 21, 25);
  await shell.repeat(`LEDGERLINE_URL='${cluster.url}' ${commands.remove}`);
  await Promise.all(PRIMARY.map((id) => cluster.kill(id)));

  await order(ledger, 1, 30);
  assert.equal(await ledger.committedOffset(), 30);
  assert.deepEqual((await ledger.members()).intended, { voters: REMOTE, learners: [] });
});
