// Nodes and clients refuse a node of a release before the last one, although it has their protocol versions. That node
// is this build with another version number.
import assert from 'node:assert/strict';
import { cp, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { VERSION } from '../../../rpc/version.ts';
import { leaderOf, MAIN, READY_MS, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';

async function programOfVersion(context: TestContext, version: string): Promise<string> {
  const root = await temporaryDirectory(context);
  const bin = join(root, 'bin');
  await cp(dirname(MAIN), bin, { recursive: true });
  await symlink(resolve('node_modules'), join(root, 'node_modules'));
  for (const name of (await readdir(bin)).filter((one) => one.endsWith('.mjs'))) {
    const code = await readFile(join(bin, name), 'utf8');
    const changed = code.replace(`VERSION = "${VERSION}"`, `VERSION = "${version}"`);
    if (changed !== code) await writeFile(join(bin, name), changed);
  }
  return join(bin, basename(MAIN));
}

test('a node and a client refuse a node of 0.7.0, and name the next step', async (context) => {
  const programs = new Map<string, string>();
  const cluster = await startCluster(context, { program: (id) => programs.get(id) ?? MAIN });
  const leader = await leaderOf(cluster);
  const outdated = cluster.ids().find((id) => id !== leader) ?? assert.fail();
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const nodesOf = async () => (await ledger.status()).partitions[0]?.nodes ?? [];
  const address = cluster.url.replace('ledgerline://', '').split(',')[cluster.ids().indexOf(outdated)];
  const restartWith = async (program: string): Promise<void> => {
    programs.set(outdated, program);
    await cluster.kill(outdated, 'SIGTERM');
    cluster.startNode(outdated);
  };

  await restartWith(await programOfVersion(context, '0.7.0'));
  const step = new RegExp(
    `${outdated} runs version 0\\.7\\.0, but n\\d needs peers of 0\\.8\\.0 or later: upgrade every node to 0\\.8\\.0 first`,
  );
  for (const id of [leader, outdated])
    await until(`${id} logs the next step`, async () => step.test(await readFile(cluster.logFile(id), 'utf8')), READY_MS);
  await assert.rejects(Ledgerline.connect(`ledgerline://${address}`, { deadlineMs: READY_MS }), {
    code: 'VERSION_SKEW',
    message: /runs version 0\.7\.0: upgrade every node to 0\.8\.0 or later/,
  });
  await ledger.submit({ type: 'note', key: 'two-nodes-suffice', data: '' });
  const applied = Math.max(...(await nodesOf()).map((node) => node.applied));

  await restartWith(await programOfVersion(context, '0.8.0'));
  await ready(cluster, { everyNode: true });
  const hasCaughtUp = async () => (await nodesOf()).some((node) => node.version === '0.8.0' && node.applied >= applied);
  await until('the upgraded node has caught up', hasCaughtUp, READY_MS);
});
