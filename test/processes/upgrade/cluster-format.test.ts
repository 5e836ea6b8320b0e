// This build beside a cluster of the last release that was never finalized. upgrade.test.ts upgrades one under load.

import assert from 'node:assert/strict';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { startFormat1Cluster } from '../../support/format-1-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, leaderOf, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const skip = needs('the release history');
const ACCOUNTS = [
  { id: 'bank', asset: 'EUR/2', min: null },
  { id: 'alice', asset: 'EUR/2' },
];

function connect(cluster: DevCluster): Promise<Ledgerline> {
  return Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
}

test('the commands and the SDK name the step, and finalize a cluster of the last release', { skip }, async (context) => {
  const { main } = await releasedVersion(LAST_RELEASE);
  const cluster = await startFormat1Cluster(context, { program: () => main });
  const commands = commandsOf(cluster);
  const backup = join(await temporaryDirectory(context), 'backup');
  const savedFormat = async (): Promise<number> => {
    await commands.json('backup', 'save', backup);
    return JSON.parse(await readFile(join(backup, 'manifest.json'), 'utf8')).version;
  };
  await using ledger = await connect(cluster);
  await assert.rejects(ledger.accounts().open(ACCOUNTS), { code: 'NOT_FINALIZED', outcome: 'none', hint: /ledgerline upgrade finalize/ });
  await assert.rejects(ledger.accounts().get('bank'), { code: 'NOT_FINALIZED' });
  assert.match((await commands.run('status')).out, /^upgrade not finalized: .*`ledgerline upgrade finalize`$/m);
  await commands.json('submit', 'before');
  assert.equal(await savedFormat(), 1);

  await cluster.kill('n3', 'SIGTERM');
  const { code, err } = await commands.run('upgrade', 'finalize');
  assert.match(err, /UPGRADE_BLOCKED: the upgrade cannot be finalized: n3 cannot be reached\n/);
  assert.deepEqual([code, await ledger.clusterFormat()], [1, 1]);
  cluster.startNode('n3');
  await ready(cluster, { everyNode: true });

  assert.deepEqual(await commands.json('upgrade', 'finalize'), { format: 5, changed: true, pending: [] });
  assert.equal((await ledger.status()).isUpgradePending, undefined);
  assert.equal(await savedFormat(), 5);
});

test('finalizing a new cluster changes nothing, is audited, and names the members that are down', async (context) => {
  const cluster = await startCluster(context);
  const scratch = await temporaryDirectory(context);
  await cluster.stop();
  for (const id of cluster.ids()) await appendFile(cluster.configFile(id), `audit: { file: ${join(scratch, id)} }\n`);
  for (const id of cluster.ids()) cluster.startNode(id);
  await ready(cluster, { everyNode: true });
  await using ledger = await connect(cluster);
  assert.deepEqual(await ledger.finalizeUpgrade(), { format: 6, changed: false, pending: [] });
  assert.equal(await ledger.committedOffset(), 0);
  const audits = () => Promise.all(cluster.ids().map((id) => readFile(join(scratch, id), 'utf8')));
  await until('it is audited', async () => /"event":"finalize-upgrade"/.test((await audits()).join()));
  const leader = await leaderOf(cluster);
  await cluster.kill(leader);
  assert.deepEqual(await ledger.finalizeUpgrade(), { format: 6, changed: false, pending: [leader] });
});
