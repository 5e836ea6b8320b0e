// What a new archive of real nodes has from its start: a chunk for every partition, and only the links that apply.
import assert from 'node:assert/strict';
import { appendFile, cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { liftDrill } from '../../support/drill.ts';
import { Cleanups, commandInProcess, temporaryDirectory, until } from '../../support/processes.ts';
import { Payments } from './payments.ts';
import { displace, MiB, untilArchived, untilEveryNode } from './progress.ts';
import { startNodes } from './site.ts';

async function siteOf(context: TestContext) {
  const scope = new Cleanups();
  context.after(() => scope.run());
  const directory = await temporaryDirectory(scope);
  const pathOf = (name: string): string => join(directory, name);
  const urlOf = (name: string): string => pathToFileURL(pathOf(name)).href;
  const prepare = async (name: string, partitions = 1): Promise<DevCluster> => {
    const settings = { storage: { retention: { bytes: '2MiB' } }, archive: { url: urlOf(name) } };
    const cluster = await DevCluster.prepare({ directory: pathOf(`${name}-nodes`), nodes: 1, partitions, basePort: 0, ...settings });
    scope.after(() => cluster.stop('SIGKILL'));
    return cluster;
  };
  return { scope, pathOf, urlOf, prepare };
}

test('the archive of a cluster without transactions verifies within its first minute', async (context) => {
  const { scope, urlOf, prepare } = await siteOf(context);
  await startNodes(scope, await prepare('archive', 2));
  await until('the archive verifies', async () => (await commandInProcess(['backup', 'verify', urlOf('archive')])).code === 0, 30_000);
});

test('the original of a copy is not taken for an earlier archive of the cluster that is restored from the copy', async (context) => {
  const { scope, pathOf, urlOf, prepare } = await siteOf(context);
  const old = await prepare('original');
  const ledger = await startNodes(scope, old);
  const payments = await Payments.open(ledger);
  await payments.pay(ledger);
  await displace(ledger, payments, 2 * MiB);
  await ledger.snapshots().take();
  await untilEveryNode(ledger, 'the snapshot is archived', ({ archive }, end) => archive?.snapshotOffset === end);
  await old.stop();
  await cp(pathOf('original'), pathOf('copy'), { recursive: true });

  for (const state of ['readable', 'lost'])
    await context.test(`if the original is ${state}`, async () => {
      if (state === 'lost') await rm(pathOf('original'), { recursive: true });
      const next = await prepare(state);
      const config = ['--config', next.configFile('n1')];
      await appendFile(next.configFile('n1'), `history: { archives: [{ url: "${urlOf('original')}" }] }\n`);
      const restore = await commandInProcess(['restore', urlOf('copy'), '--drill', ...config]);
      assert.equal(restore.code, 0, restore.err);
      await liftDrill(next.dataDirectory('n1'));
      const restored = await startNodes(scope, next);
      await new Payments(payments.acknowledged).checkComplete(restored);
      await untilArchived(restored);
      await untilEveryNode(restored, 'it is restorable', ({ archive }, end) => archive?.restorableOffset === end && !archive.failure);
      await next.stop();

      const verified = await commandInProcess(['backup', 'verify', urlOf(state), '-o', 'json']);
      assert.deepEqual([verified.code, JSON.parse(verified.out).earlierArchives], [0, [urlOf('copy')]], verified.err);
      const { checks } = JSON.parse((await commandInProcess(['doctor', ...config, '-o', 'json'])).out) as {
        checks: { check: string; result: string; says: string }[];
      };
      assert.deepEqual(
        checks.filter(({ check, result }) => check === 'archive' && result !== 'OK').map(({ result, says }) => `${result} ${says}`),
        [`WARN ${urlOf('original')} is not an earlier archive of this cluster, but the original of ${urlOf('copy')}`],
      );
    });
});
