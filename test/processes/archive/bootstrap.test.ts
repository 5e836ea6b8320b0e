// A cluster that has lost all disks does not bootstrap an empty ledger beside its own archive.
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { metricsAddress } from '../../support/alerts.ts';
import { liftDrill } from '../../support/drill.ts';
import { command, commandInProcess, commandsOf, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

test('empty nodes wait for a restore, even if the creator of the genesis has no archive', async (context) => {
  const url = pathToFileURL(join(await temporaryDirectory(context), 'archive')).href;
  const cluster = await startCluster(context, { nodes: 3, archive: { url }, hasMetrics: true });
  const { run } = commandsOf(cluster);
  const pay = async () => JSON.parse((await run('submit', 'payment', '--key', 'payout-1', '-o', 'json')).out).duplicate;
  const emptyAll = async (): Promise<void> => {
    await cluster.stop();
    for (const id of cluster.ids()) await rm(cluster.dataDirectory(id), { recursive: true });
  };
  assert.equal(await pay(), false);
  await until('the payment is archived', async () => (await run('status')).out.includes('offset 1   lag 0 ms'));
  await emptyAll();

  const file = cluster.configFile('n1');
  await writeFile(file, (await readFile(file, 'utf8')).replace(/^archive:.*\n( .*\n)*/m, ''));
  for (const id of cluster.ids()) cluster.startNode(id);
  const restore = `ledgerline restore ${url} --config FILE`;
  for (const id of cluster.ids()) {
    const readiness = async () => (await fetch(`http://${await metricsAddress(cluster, id)}/readyz`)).text();
    await until(`${id} names the restore`, async () => (await readiness().catch(() => '')).includes(restore));
  }
  const status = await run('status', '--timeout', '2s');
  assert.ok((status.out + status.err).includes(restore), status.out + status.err);

  await emptyAll();
  for (const id of cluster.ids()) {
    const { code, err } = await commandInProcess(['restore', url, '--drill', '--config', cluster.configFile(id)]);
    assert.equal(code, 0, err);
    await liftDrill(cluster.dataDirectory(id));
    cluster.startNode(id);
  }
  await ready(cluster);
  assert.equal(await pay(), true);
  assert.match((await run('upgrade', 'finalize')).out, /^nothing to do: the cluster already has format 6/);
});

test('an empty node starts a new ledger with an unused location or without an archive, and the old one stays restorable', async (context) => {
  const url = pathToFileURL(join(await temporaryDirectory(context), 'archive')).href;
  const cluster = await startCluster(context, { nodes: 1, archive: { url } });
  const { run } = commandsOf(cluster);
  const isDuplicate = async () => JSON.parse((await run('submit', 'payment', '--key', 'payout-1', '-o', 'json')).out).duplicate;
  assert.equal(await isDuplicate(), false);
  await until('the payment is archived', async () => (await run('status')).out.includes('offset 1   lag 0 ms'));
  const file = cluster.configFile('n1');
  const original = await readFile(file, 'utf8');
  for (const text of [original.replace(url, `${url}-new`), original.replace(/^archive:.*\n( .*\n)*/m, ''), original]) {
    await cluster.stop();
    await rm(cluster.dataDirectory('n1'), { recursive: true });
    await writeFile(file, text);
    if (text === original) {
      assert.equal((await commandInProcess(['restore', url, '--drill', '--config', cluster.configFile('n1')])).code, 0);
      await liftDrill(cluster.dataDirectory('n1'));
    }
    cluster.startNode('n1');
    await ready(cluster);
    assert.equal(await isDuplicate(), text === original);
  }
});

test('without an archive, the bootstrap record makes an emptied node wait for a restore', async (context) => {
  const directory = await temporaryDirectory(context);
  const [record, backup] = [join(directory, 'record'), join(directory, 'backup')];
  const env = { LEDGERLINE_BOOTSTRAP_RECORD: record };
  const cluster = await startCluster(context, { nodes: 1, env });
  const { run } = commandsOf(cluster);
  await run('submit', 'payment', '--key', 'payout-1');
  await run('backup', 'save', backup);
  const recorded = await readFile(record, 'utf8');
  assert.equal((await command(['backup', 'verify', backup], { env: { ...env, LEDGERLINE_NODE_ID: 'ledger-0' } })).code, 0);
  assert.equal(await readFile(record, 'utf8'), recorded, 'a trial restore does not use the record');

  await cluster.stop();
  await rm(cluster.dataDirectory('n1'), { recursive: true });
  cluster.startNode('n1');
  await until('the node waits', async () => (await cluster.lastLines('n1', 3)).includes('records an earlier ledger'));
  await cluster.stop();
  await rm(cluster.dataDirectory('n1'), { recursive: true });
  assert.equal((await commandInProcess(['restore', backup, '--drill', '--config', cluster.configFile('n1')])).code, 0);
  await liftDrill(cluster.dataDirectory('n1'));
  cluster.startNode('n1');
  await ready(cluster);
  assert.equal(JSON.parse((await run('submit', 'payment', '--key', 'payout-1', '-o', 'json')).out).duplicate, true);
});
