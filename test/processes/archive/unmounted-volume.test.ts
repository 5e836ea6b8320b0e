// A node with an empty data directory starts before the volume of its `file://` archive is mounted.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { metricsAddress } from '../../support/alerts.ts';
import { commandsOf, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

test('the node neither creates the directory nor pays an old key again', async (context) => {
  const volume = join(await temporaryDirectory(context), 'volume');
  await mkdir(join(volume, 'archive'), { recursive: true });
  const url = pathToFileURL(join(volume, 'archive')).href;
  const cluster = await startCluster(context, { nodes: 1, archive: { url }, hasMetrics: true });
  const { run } = commandsOf(cluster);
  assert.equal((await run('submit', 'payment', '--key', 'payout-1')).code, 0);
  await until('the payment is archived', async () => (await run('status')).out.includes('offset 1   lag 0 ms'));
  await cluster.stop();
  await rm(cluster.dataDirectory('n1'), { recursive: true });
  await rename(volume, `${volume}-unmounted`);

  cluster.startNode('n1');
  const readiness = async () => (await fetch(`http://${await metricsAddress(cluster, 'n1')}/readyz`)).text();
  await until('the node reports the missing directory', async () => /does not exist/.test(await readiness().catch(() => '')));
  assert.notEqual((await run('submit', 'payment', '--key', 'payout-1', '--timeout', '1s')).code, 0);
  assert.equal(existsSync(volume), false);

  await rename(`${volume}-unmounted`, volume);
  await until('the node names the restore', async () => (await readiness()).includes(`ledgerline restore ${url}`));
});
