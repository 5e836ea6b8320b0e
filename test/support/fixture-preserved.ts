// Writes the part of a release fixture that is a preserved log: the only history, which a late node has moved aside.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { packDirectory } from './fixture-cluster.ts';
import { type CleanupScope, READY_MS, ready, temporaryDirectory, until } from './processes.ts';
import { releasedVersion, type SupportedRelease } from './released.ts';

export async function writePreservedFixture(scope: CleanupScope, commit: SupportedRelease, fixture: string): Promise<void> {
  const { main, Ledgerline } = await releasedVersion(commit);
  const directory = await temporaryDirectory(scope);
  const cluster = await DevCluster.prepare({ directory, nodes: 3, partitions: 1, basePort: 0, program: () => main });
  scope.after(() => cluster.stop('SIGKILL'));
  for (const id of cluster.ids()) {
    const original = parse(await readFile(cluster.configFile(id), 'utf8')) as object;
    const storage = { retention: id === 'n3' ? 'everything' : { bytes: '2MiB' }, snapshotInterval: '256KiB' };
    await writeFile(cluster.configFile(id), stringify({ ...original, storage }));
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const nodes = async () => (await ledger.status()).partitions[0]?.nodes ?? [];
  await ledger.submit({ type: 'note', data: 'old-invoice' });
  await ready(cluster, { everyNode: true });
  const last = Math.max(...(await nodes()).map((node) => node.last));
  await cluster.kill('n3', 'SIGTERM');
  await until('n1 and n2 compact', async () => {
    for (let count = 0; count < 10; count++) await ledger.submit({ type: 'note', data: new Uint8Array(500_000) });
    return (await nodes()).filter(({ storage }) => (storage?.firstIndex ?? 0) > last + 10).length === 2;
  });
  cluster.startNode('n3');
  await until('n3 preserves its log', async () => (await readdir(cluster.dataDirectory('n3'))).includes('.preserved-log'));
  await ready(cluster, { everyNode: true });
  await cluster.stop();
  await packDirectory({ from: join(cluster.dataDirectory('n3'), '.preserved-log'), to: fixture });
}
