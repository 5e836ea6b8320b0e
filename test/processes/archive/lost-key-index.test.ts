// The only node of a cluster is killed with unarchived payments, and loses its key index. It rebuilds the index from
// the archive. The combined backup of docs/operating/restore.md also keeps every payment and key.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import { Cleanups, READY_MS, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { restoreFromBackup } from '../../support/restore-page.ts';
import { Payments, transfer } from './payments.ts';
import { fill, MiB, untilArchived, untilCompacted } from './progress.ts';
import { startNodes } from './site.ts';

const storage = { retention: { bytes: '2MiB' } };
const KEYS = 3_000;

async function withoutKeyIndex(context: TestContext) {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const directory = await temporaryDirectory(cleanups);
  const [store, keyFile] = [join(directory, 'archive'), join(directory, 'archive.key')];
  const url = pathToFileURL(store).href;
  await writeFile(keyFile, randomBytes(32).toString('hex'), { mode: 0o600 });
  const cluster = await startCluster(cleanups, { nodes: 1, storage, archive: { url, keyFile } });
  const data = cluster.dataDirectory('n1');
  const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS });
  cleanups.after(() => ledger.close());
  const payments = await Payments.open(ledger);
  await Promise.all(Array.from({ length: KEYS }, () => payments.pay(ledger)));
  await fill(ledger, payments, 2 * MiB);
  await untilCompacted(ledger, ({ firstIndex, archive }) => firstIndex > 1 && (archive?.snapshotOffset ?? 0) > 0);
  await untilArchived(ledger);

  const archived = new Set(await readdir(store, { recursive: true }));
  const archivedOffset = await ledger.committedOffset();
  for (let count = 0; count < 5; count++) await payments.pay(ledger);
  await cluster.stop('SIGKILL');
  // On a slow machine the node may have uploaded the last payments before it was killed.
  for (const name of await readdir(store, { recursive: true }))
    if (!archived.has(name)) await rm(join(store, name), { recursive: true, force: true });
  // The node deletes outdated complete snapshots only after a delay, for which the test does not wait.
  for (const name of await readdir(join(data, 'partition-0001')))
    if (name.endsWith('.snapshot')) await rm(join(data, 'partition-0001', name));
  await rm(join(data, 'key-index'), { recursive: true });

  const assertComplete = async (restored: Ledgerline): Promise<void> => {
    assert.equal(await restored.committedOffset(), archivedOffset + 5);
    const repeated = payments.of(1).filter(({ offset }) => offset % 100 === 0 || offset > archivedOffset);
    for (const payment of repeated) {
      const { offset, duplicate } = await transfer(restored, payment);
      assert.deepEqual([offset, duplicate], [payment.offset, true]);
    }
    await payments.checkComplete(restored);
  };
  return { cleanups, directory, url, keyFile, cluster, data, assertComplete };
}

test('a single node rebuilds its key index from the archive, without loss', async (context) => {
  const { cleanups, cluster, assertComplete } = await withoutKeyIndex(context);
  await assertComplete(await startNodes(cleanups, cluster));
});

test('a node without its key index is recovered from its directory and the archive, without loss', async (context) => {
  const { cleanups, directory, url, keyFile, data, assertComplete } = await withoutKeyIndex(context);
  const archive = { url: `${url}-next`, keyFile };
  const next = await DevCluster.prepare({ directory: join(directory, 'next'), nodes: 1, partitions: 1, basePort: 0, storage, archive });
  cleanups.after(() => next.stop('SIGKILL'));
  const page = new Page('docs/operating/restore.md#combine-by-hand');
  const shell = await OperatorShell.open(cleanups, { url: '' });
  const backup = { '/backup/left': join(directory, 'left') };
  const values = { ...backup, '/var/lib/ledgerline.old': data, 's3://acme-ledger/production': url, 'archive.key': keyFile };
  const { out, err } = await shell.run(page.next('ledgerline backup save'), { values });
  assert.match(err, /nothing that was acknowledged is missing/);
  assert.ok(out.includes(`earlier history: ${url}`), out);
  await shell.run(restoreFromBackup(), { values: { ...backup, 'node.yaml': next.configFile('n1') } });
  page.end();

  const restored = await startNodes(cleanups, next, { reconcile: true });
  await assertComplete(restored);
});
