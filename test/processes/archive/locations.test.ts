// A node whose archive is unmounted, replaced by a new one, moved, and finally lost, with the steps of
// docs/operating/archive.md.
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { Cleanups, commandsOf, READY_MS, ready, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { Payments } from './payments.ts';
import { displace, MiB, untilEveryNode, untilFailure } from './progress.ts';

test('history stays readable wherever its archive is, and its absence is reported until the loss is accepted', async (context) => {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const directory = await temporaryDirectory(cleanups);
  const pathOf = (name: string): string => join(directory, name);
  const urlOf = (name: string): string => pathToFileURL(pathOf(name)).href;
  const cluster = await startCluster(cleanups, { nodes: 1, storage: { retention: { bytes: '2MiB' } }, archive: { url: urlOf('first') } });
  const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  const configuration = await readFile(cluster.configFile('n1'), 'utf8');
  const restart = async (archive: string, history = ''): Promise<void> => {
    await cluster.stop();
    await writeFile(cluster.configFile('n1'), configuration.replace(urlOf('first'), urlOf(archive)) + history);
    cluster.startNode('n1');
    await ready(cluster, { everyNode: true });
  };
  const untilRestorable = () =>
    untilEveryNode(ledger, 'everything can be restored', ({ archive }, end) => archive?.restorableOffset === end && !archive.failure);
  const checkExit = async () => (await commandsOf(cluster).run('status', '--check')).code;
  const payments = await Payments.open(ledger);
  const old = await payments.pay(ledger);
  await displace(ledger, payments, 2 * MiB);
  await untilRestorable();

  await cluster.stop();
  await rename(pathOf('first'), pathOf('volume'));
  // The mount point stays behind.
  await mkdir(pathOf('first'));
  await restart('first');
  await untilFailure(ledger, 'DAMAGED');
  assert.deepEqual([await checkExit(), await readdir(pathOf('first'))], [1, []]);
  await rename(pathOf('volume'), pathOf('first'));
  await untilRestorable();

  await restart('second');
  await ledger.snapshots().take();
  await untilRestorable();
  await payments.reverse(ledger, old);

  await rename(pathOf('first'), pathOf('moved'));
  await restart('second');
  await untilFailure(ledger, 'UNRESTORABLE');
  assert.equal(await checkExit(), 1);
  await restart('second', `history: { archives: [{ url: "${urlOf('moved')}", movedFrom: "${urlOf('first')}" }] }\n`);
  await payments.checkComplete(ledger);

  await rm(pathOf('moved'), { recursive: true });
  await restart('second');
  await untilFailure(ledger, 'UNRESTORABLE');
  const accepted = /history\.lostThrough to (\{.*?\})/.exec((await commandsOf(cluster).run('status')).out)?.[1];
  await restart('second', `history: { lostThrough: ${accepted} }\n`);
  await untilRestorable();
  assert.equal(await checkExit(), 0);
  await assert.rejects(payments.reverse(ledger, payments.acknowledged[1] ?? assert.fail()), { code: 'COMPACTED' });
});
