// What `upgrade finalize` refuses and changes. upgrade.test.ts runs the whole procedure under load, and
// earlier-formats.test.ts runs it on the data of earlier releases.

import assert from 'node:assert/strict';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { linesSinceStart } from '../../support/file-damage.ts';
import { removeFormatMarkers, startFormat1Cluster } from '../../support/format-1-cluster.ts';
import { commandsOf, leaderOf, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

const ACCOUNTS = [
  { id: 'bank', asset: 'EUR/2', min: null },
  { id: 'alice', asset: 'EUR/2' },
];

function connect(cluster: DevCluster): Promise<Ledgerline> {
  return Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
}

function untilLogged(cluster: DevCluster, id: string, words: RegExp): Promise<void> {
  return until(`${id} logs ${words}`, async () => words.test(JSON.stringify(await linesSinceStart(cluster, id))), READY_MS);
}

test('finalize needs every member, and survives failover', async (context) => {
  const cluster = await startFormat1Cluster(context, { partitions: 2 });
  const commands = commandsOf(cluster);
  const scratch = await temporaryDirectory(context);
  await using ledger = await connect(cluster);
  const blocked = async (why: string): Promise<void> => {
    const { code, err } = await commands.run('upgrade', 'finalize');
    assert.equal(code, 1, err);
    assert.match(err, new RegExp(`UPGRADE_BLOCKED: the upgrade cannot be finalized: ${why}\n`));
    assert.equal(await ledger.clusterFormat(), 1);
  };

  await context.test('until then, account calls and status name the step', async () => {
    await assert.rejects(ledger.accounts().open(ACCOUNTS), { code: 'NOT_FINALIZED', outcome: 'none', hint: /ledgerline upgrade finalize/ });
    assert.match((await commands.run('status')).out, /^upgrade not finalized: .*`ledgerline upgrade finalize`$/m);
    const { isUpgradePending, attention } = (await commands.json('status')) as { isUpgradePending: true; attention: string[] };
    assert.deepEqual([isUpgradePending, attention.filter((words) => /final/.test(words))], [true, []]);
  });

  await context.test('members that are down block it, also without a quorum', async () => {
    await cluster.kill('n3', 'SIGTERM');
    await blocked('n3 cannot be reached');
    await cluster.kill('n2', 'SIGTERM');
    await blocked('n2, n3 cannot be reached');
    for (const id of ['n1', 'n2', 'n3']) await appendFile(cluster.configFile(id), `audit: { file: ${join(scratch, `${id}.audit`)} }\n`);
    await cluster.stop();
    for (const id of cluster.ids()) cluster.startNode(id);
    await ready(cluster, { everyNode: true });
  });

  await context.test('it uses no offset, is audited, and can be repeated', async () => {
    assert.deepEqual(await commands.json('upgrade', 'finalize'), { format: 5, changed: true, pending: [] });
    assert.deepEqual(await ledger.finalizeUpgrade(), { format: 5, changed: false, pending: [] });
    assert.deepEqual([await ledger.committedOffset(), (await ledger.status()).isUpgradePending], [0, undefined]);
    assert.match(
      (await commands.run('upgrade', 'finalize')).out,
      /^upgrade these tools to 0\.3\.0 .*restore.*receipt.*\n.*restore and log need 0\.6\.0/m,
    );
    const audits = () => Promise.all(cluster.ids().map((id) => readFile(join(scratch, `${id}.audit`), 'utf8')));
    await until('it is audited', async () => /"event":"finalize-upgrade".*"outcome":"done"/.test((await audits()).join()));
  });

  await context.test('accounts work in every partition, and after a failover', async () => {
    for (const partition of [1, 2]) await ledger.accounts({ partition }).open(ACCOUNTS);
    const leader = await leaderOf(cluster);
    await cluster.kill(leader);
    for (const partition of [1, 2]) await ledger.accounts({ partition }).transfer({ key: 'k', from: 'bank', to: 'alice', amount: 5n });
    assert.deepEqual(await ledger.finalizeUpgrade(), { format: 5, changed: false, pending: [leader] });
    cluster.startNode(leader);
    await ready(cluster, { everyNode: true });
  });

  await context.test('an empty node gets the format when it joins', async () => {
    const { peer, client } = await cluster.startJoining('n4');
    await until('n4 is added', async () => (await commands.run('members', 'add', 'n4', '--peer', peer, '--client', client)).code === 0);
    await untilLogged(cluster, 'n4', /"format-raised"/);
  });
});

test('a member of format 1 adopts the format from its peers before it receives accounts', async (context) => {
  const cluster = await startCluster(context);
  await cluster.kill('n3', 'SIGTERM');
  // Simulates a member that stopped between the check and the switch, with an empty key index.
  await removeFormatMarkers(cluster, 'n3');
  await using ledger = await connect(cluster);
  assert.equal((await ledger.accounts().open(ACCOUNTS)).offset, 1, 'a new cluster has accounts at once');
  cluster.startNode('n3');
  await ready(cluster, { everyNode: true });
  const events = (await linesSinceStart(cluster, 'n3')).flatMap(({ event }) =>
    event === 'format-raised' || event === 'peer-accepted' ? [event] : [],
  );
  assert.deepEqual(events.slice(0, 2), ['format-raised', 'peer-accepted']);
});

test('a backup has the format of its cluster', async (context) => {
  const cluster = await startFormat1Cluster(context, { nodes: 1 });
  const [backup, { json }] = [join(await temporaryDirectory(context), 'backup'), commandsOf(cluster)];
  const savedFormat = async (): Promise<number> => {
    await json('backup', 'save', backup);
    return JSON.parse(await readFile(join(backup, 'manifest.json'), 'utf8')).version;
  };
  await json('submit', 'before');
  assert.equal(await savedFormat(), 1);
  await json('upgrade', 'finalize');
  assert.equal(await savedFormat(), 5);
});
