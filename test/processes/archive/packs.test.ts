// A node packs an existing encrypted archive of small chunks without operator action. Reads, `backup verify` and
// `restore` use the packs, and survive their corruption. The last release reads them too.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { appendFile, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { createArchive, openArchive } from '../../../log/archive/archive.ts';
import { objectName, PACKS } from '../../../log/archive/numbered-objects.ts';
import { ChunkWalk } from '../../../log/archive/restore/chunk-walk.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import { metricsAddress } from '../../support/alerts.ts';
import { liftDrill } from '../../support/drill.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, command, enableMetrics, MAIN, SETTLE_MS, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { Payments } from './payments.ts';
import { fill, indexOf, MiB, untilArchived, untilCompacted } from './progress.ts';
import { startNodes } from './site.ts';

const skip = needs('the release history');
const PAYMENTS = 150;

/** Copies an archive with one chunk for each entry, as the archiver of a quiet ledger would have written it. */
async function divide({ from, to, key }: { readonly from: string; readonly to: string; readonly key: Uint8Array }): Promise<void> {
  const source = await openStore({ url: from }, { env: {}, isReadOnly: true });
  const target = await openStore({ url: to }, { env: {}, isReadOnly: false });
  const whole = defined(await openArchive(source), 'the saved archive');
  const divided = await createArchive(target, whole.identity, { key });
  await divided.raiseFormat(await whole.clusterFormat());
  for await (const entry of (await ChunkWalk.open(whole, 1)).entriesAfter({ index: 0 }))
    await divided.partition(1).createChunk(entry.index, [entry]);
  for (const store of [source, target]) store.close();
}

test('an archive of the last release is packed, and both versions restore it', { skip }, async (context) => {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const released = await releasedVersion(LAST_RELEASE);
  const directory = await temporaryDirectory(cleanups);
  const [path, keyFile, key] = [join(directory, 'archive'), join(directory, 'archive.key'), randomBytes(32)];
  const [url, whole] = [pathToFileURL(path).href, pathToFileURL(join(directory, 'whole')).href];
  await writeFile(keyFile, key.toString('hex'), { mode: 0o600 });
  let program = released.main;
  const prepare = async (name: string) => {
    const options = { nodes: 1, partitions: 1, basePort: 0, storage: { retention: { bytes: '2MiB' } }, program: () => program };
    const cluster = await DevCluster.prepare({ ...options, directory: join(directory, name) });
    cleanups.after(() => cluster.stop('SIGKILL'));
    return cluster;
  };
  const succeeds = async (...words: string[]) => {
    const { code, out, err } = await command(words, { program });
    assert.equal(code, 0, out + err);
    return out + err;
  };
  const verify = (...flags: string[]) => succeeds('backup', 'verify', url, '--key-file', keyFile, ...flags);

  const cluster = await prepare('cluster');
  const old = await startNodes(cleanups, cluster);
  const payments = await Payments.open(old);
  for (let count = 0; count < PAYMENTS; count++) await payments.pay(old);
  const last = { offset: await old.committedOffset(), index: await indexOf(old, await old.committedOffset()) };
  await succeeds('backup', 'save', whole, '--url', cluster.url);
  await old.close();
  await cluster.stop();
  await divide({ from: whole, to: url, key });

  program = MAIN;
  await appendFile(cluster.configFile('n1'), `archive: ${JSON.stringify({ url, keyFile })}\n`);
  await enableMetrics(cluster, 'n1');
  const obstacle = join(path, 'partition-0001/packs');
  await writeFile(obstacle, '');
  const ledger = await startNodes(cleanups, cluster);
  await fill(ledger, payments, 2 * MiB);
  await untilCompacted(ledger, ({ firstIndex }) => firstIndex > last.index);
  const metrics = async () => (await fetch(`http://${await metricsAddress(cluster, 'n1')}/metrics`)).text();
  await until('the failure is counted', async () => /archive_packing_failures_total\{.*\} [1-9]/.test(await metrics()), SETTLE_MS);
  await rm(obstacle);
  const pack = join(path, objectName(PACKS, { partition: 1, number: 1 }));
  await until('the first pack exists', () => existsSync(pack), SETTLE_MS);
  await untilArchived(ledger);
  await cluster.stop();
  await payments.checkComplete(await startNodes(cleanups, cluster));
  await cluster.stop();

  assert.match(await verify(), /with 1 packs.*read packs instead of 1\d\d chunks, which were only listed/s);
  assert.doesNotMatch(await verify('--all-chunks'), /only listed|WARNING/);
  // This offset precedes the snapshots, so a restore reads the packed entries.
  const restore = async (name: string): Promise<string> => {
    const restored = await prepare(name);
    const text = await succeeds(
      'restore',
      url,
      '--key-file',
      keyFile,
      '--to',
      `1:${last.offset}`,
      ...(program === MAIN ? ['--drill'] : []),
      '--config',
      restored.configFile('n1'),
    );
    if (program === MAIN) await liftDrill(restored.dataDirectory('n1'));
    await new Payments(payments.of(1, last.offset)).checkComplete(await startNodes(cleanups, restored));
    await restored.stop();
    return text;
  };
  assert.doesNotMatch(await restore('from-packs'), /instead of a pack/);
  program = released.main;
  await verify();
  await restore('by-release');

  program = MAIN;
  await truncate(pack, 5000);
  assert.match(await restore('from-chunks'), /reading chunks instead of a pack: .* it is truncated/);
  assert.match(await verify(), /WARNING: .*00000001\.pack is damaged/);
  await payments.checkComplete(await startNodes(cleanups, cluster));
  assert.match(await cluster.lastLines('n1', 100), /archive-pack-skipped.*it is truncated/);
});
