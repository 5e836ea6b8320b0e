// A cluster changes its archive from A to B, and is then recovered in every way. Each result must read and reverse a
// payment that only A has. The archives are encrypted directories.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { appendFile, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { ARCHIVE_SOURCE_FILE, readArchiveSource, writeArchiveSource } from '../../../log/identity/archive-source-file.ts';
import { liftDrill } from '../../support/drill.ts';
import { needs } from '../../support/prerequisites.ts';
import { type CleanupScope, Cleanups, command, commandInProcess, MAIN, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { Payments } from './payments.ts';
import { displace, MiB, untilArchived, untilEveryNode } from './progress.ts';
import { startNodes } from './site.ts';

const LIMIT_BYTES = 2 * MiB;
const storage = { retention: { bytes: '2MiB' } };

const WITHOUT_AWS = {
  ...Object.fromEntries(Object.keys(process.env).flatMap((name) => (name.startsWith('AWS_') ? [[name, '']] : []))),
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
};

const cleanups = new Cleanups();
let directory: string;
let original: DevCluster;
let payments: Payments;
/** The `ledgerline` command of the original node, if it is not this build's. */
let released: string | undefined;
let format: number;

const pathOf = (name: string): string => join(directory, name);
const urlOf = (name: string): string => pathToFileURL(pathOf(name)).href;
const archiveAt = (name: string) => ({ url: urlOf(name), keyFile: pathOf('key') });

async function prepare(scope: CleanupScope, name: string, options: Partial<DevClusterOptions> = {}): Promise<DevCluster> {
  const cluster = await DevCluster.prepare({ directory: pathOf(name), nodes: 1, partitions: 1, basePort: 0, ...options });
  scope.after(() => cluster.stop('SIGKILL'));
  return cluster;
}

async function succeeds(words: readonly string[], url?: string): Promise<string> {
  const { code, out, err } = await commandInProcess(words, url === undefined ? {} : { url });
  assert.equal(code, 0, out + err);
  assert.doesNotMatch(err, /cannot (be )?read/);
  return out;
}

/** Restores and starts a cluster, which must read every payment, and reverse one that only A has. */
async function recover(context: TestContext, name: string, from: { words: string[]; kept?: Payments; archive?: string }) {
  const cluster = await prepare(context, name, from.archive === undefined ? {} : { storage, archive: archiveAt(from.archive) });
  await succeeds(['restore', ...from.words, '--drill', '--config', cluster.configFile('n1')]);
  await liftDrill(cluster.dataDirectory('n1'));
  const ledger = await startNodes(context, cluster);
  const kept = new Payments((from.kept ?? payments).acknowledged);
  await kept.reverse(ledger, kept.of(1)[from.kept === undefined ? 0 : 1] ?? assert.fail());
  await kept.checkComplete(ledger);
  return { cluster, ledger, kept };
}

describe('a cluster whose archive.url has changed', () => {
  before(async () => {
    directory = await temporaryDirectory(cleanups);
    await writeFile(pathOf('key'), 'ab'.repeat(32));
    // The last release creates the cluster, so that it can open its format.
    if (!needs('the release history')) released = (await releasedVersion(LAST_RELEASE)).main;
    original = await prepare(cleanups, 'original', { storage, archive: archiveAt('A'), program: () => released ?? MAIN });
    const ledger = await startNodes(cleanups, original);
    await original.stop();
    released = undefined;
    await startNodes(cleanups, original);
    format = await ledger.clusterFormat();
    payments = await Payments.open(ledger);
    for (let count = 0; count < 2; count++) await payments.pay(ledger);
    await displace(ledger, payments, LIMIT_BYTES);
    await original.stop();
    const file = original.configFile('n1');
    await writeFile(file, (await readFile(file, 'utf8')).replace(urlOf('A'), urlOf('B')));
    await startNodes(cleanups, original);
    await displace(ledger, payments, LIMIT_BYTES);
    await ledger.snapshots().take();
    await untilEveryNode(ledger, 'the snapshot is archived', ({ archive }, end) => archive?.snapshotOffset === end);
    await untilArchived(ledger);
    await succeeds(['backup', 'save', pathOf('online')], original.url);
    await original.stop();
  });
  after(() => cleanups.run());

  test('is restored from the new archive, which verifies without a gap', async (context) => {
    const words = [urlOf('B'), '--key-file', pathOf('key')];
    const { gaps, earlierArchives } = JSON.parse(await succeeds(['backup', 'verify', ...words, '-o', 'json']));
    assert.deepEqual([gaps, earlierArchives], [[], [urlOf('A')]]);
    const { ledger } = await recover(context, 'from-archive', { words });
    assert.equal(await ledger.clusterFormat(), format);
  });

  test('is restored from an online backup, and again from an online backup of the restored cluster', async (context) => {
    const { cluster, ledger, kept } = await recover(context, 'from-online', { words: [pathOf('online')], archive: 'C' });
    await untilArchived(ledger);
    await succeeds(['backup', 'save', pathOf('online-again')], cluster.url);
    await cluster.stop();
    await recover(context, 'from-online-again', { words: [pathOf('online-again'), '--key-file', pathOf('key')], kept });
  });

  test('is restored from a data directory, and again from that of the restored cluster, which has no archive', async (context) => {
    await succeeds(['backup', 'save', pathOf('left'), '--from-data', original.dataDirectory('n1')]);
    const { cluster, kept } = await recover(context, 'from-data', { words: [pathOf('left')] });
    await cluster.stop();
    await succeeds(['backup', 'save', pathOf('left-again'), '--from-data', cluster.dataDirectory('n1')]);
    await recover(context, 'from-data-again', { words: [pathOf('left-again')], kept });
  });

  test('leaves the creation of its archive, which must have the links, to the nodes', async (context) => {
    await rename(pathOf('B'), pathOf('B-unmounted'));
    context.after(async () => {
      await original.stop();
      await rm(pathOf('B'), { recursive: true, force: true });
      await rename(pathOf('B-unmounted'), pathOf('B'));
    });
    await startNodes(context, original);
    const { code, err } = await commandInProcess(['backup', 'save', urlOf('B'), '--key-file', pathOf('key')], { url: original.url });
    assert.equal(code, 1, err);
    assert.match(err, /only a node can create/);
    assert.equal(existsSync(pathOf('B/archive.json')), false, err);
  });

  test('is restored without the location of its archive, and fails status --check until the loss is accepted', async (context) => {
    const cluster = await prepare(context, 'not-located', { env: WITHOUT_AWS });
    await succeeds(['restore', pathOf('online'), '--key-file', pathOf('key'), '--drill', '--config', cluster.configFile('n1')]);
    await liftDrill(cluster.dataDirectory('n1'));
    // An online backup has only the URL. The node has no S3 credentials, so it cannot send a request.
    const data = cluster.dataDirectory('n1');
    const { earlier = [] } = (await readArchiveSource(nodeDisk(), data, new Set([ARCHIVE_SOURCE_FILE]))) ?? {};
    const url = 's3://bucket/old';
    await writeArchiveSource(nodeDisk(), data, { settings: { url }, earlier: earlier.slice(0, 1).map((link) => ({ ...link, url })) });
    const check = () => commandInProcess(['status', '--check'], { url: cluster.url });
    const ledger = await startNodes(context, cluster);
    await untilEveryNode(ledger, 'the audit fails', ({ archive }) => archive?.failure !== undefined);
    const { code, out, err } = await check();
    assert.equal(code, 1, out + err);
    assert.match(out + err, /no S3 endpoint or region.*history\.archives/);
    await cluster.stop();
    await appendFile(cluster.configFile('n1'), '\nhistory: { lostThrough: { 1: 1000000 } }\n');
    await startNodes(context, cluster);
    assert.equal((await check()).code, 0);
  });

  test('is restored without an archive of its own, and fails status --check while an earlier archive is missing', async (context) => {
    const cluster = await prepare(context, 'source-missing');
    await succeeds(['restore', urlOf('B'), '--key-file', pathOf('key'), '--drill', '--config', cluster.configFile('n1')]);
    await liftDrill(cluster.dataDirectory('n1'));
    const check = () => commandInProcess(['status', '--check'], { url: cluster.url });
    await rename(pathOf('A'), pathOf('A-unmounted'));
    try {
      await startNodes(context, cluster);
      await until('the check fails', async () => (await check()).code === 1);
      const { out, err } = await check();
      assert.match(out + err, /the history of partition 1 up to offset \d+ is not available/);
    } finally {
      await rename(pathOf('A-unmounted'), pathOf('A'));
    }
    await until('the archive is found again', async () => (await check()).code === 0);
  });

  test('is rolled back to the last release, which reads both archives and verifies the backup', {
    skip: needs('the release history'),
  }, async (context) => {
    released = (await releasedVersion(LAST_RELEASE)).main;
    const verified = await command(['backup', 'verify', pathOf('online')], { program: released });
    assert.equal(verified.code, 0, verified.out + verified.err);
    const ledger = await startNodes(context, original);
    await payments.reverse(ledger, payments.of(1)[0] ?? assert.fail());
    await payments.checkComplete(ledger);
  });
});
