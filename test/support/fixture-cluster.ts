// Stores and loads the data directories of a cluster. Its membership fixes the addresses, so it needs the same ports.
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { checkPortsFree, DevCluster, type DevClusterOptions } from '../../cmd/testkit/dev-cluster.ts';
import { copyToFixture } from './fixture-node.ts';
import { type CleanupScope, Cleanups, READY_MS, temporaryDirectory, until } from './processes.ts';

type Copy = Readonly<Record<'from' | 'to', string>>;

/** Waits until no other test uses the ports. Starts no node. */
export async function prepareOnFixedPorts(scope: CleanupScope, options: Omit<DevClusterOptions, 'directory'>): Promise<DevCluster> {
  const cleanups = new Cleanups();
  scope.after(() => cleanups.run());
  const arePortsFree = () =>
    checkPortsFree(options.basePort, options.nodes).then(
      () => true,
      () => false,
    );
  await until(`the ports from ${options.basePort} on are free`, arePortsFree, READY_MS);
  const cluster = await DevCluster.prepare({ ...options, directory: await temporaryDirectory(cleanups) });
  cleanups.after(() => cluster.stop('SIGKILL'));
  return cluster;
}

async function pathsIn(directory: string, suffix: string): Promise<string[]> {
  return (await readdir(directory, { recursive: true })).filter((name) => name.endsWith(suffix)).map((name) => join(directory, name));
}

/** Copies a data directory into a fixture. The segments are compressed, because they are mostly zeros or filler. */
export async function packDirectory({ from, to }: Copy): Promise<void> {
  await copyToFixture(from, to);
  for (const path of await pathsIn(to, '.segment')) {
    await writeFile(`${path}.gz`, gzipSync(await readFile(path)));
    await rm(path);
  }
}

export async function unpackDirectory({ from, to }: Copy): Promise<void> {
  await cp(from, to, { recursive: true });
  for (const path of await pathsIn(to, '.gz')) {
    await writeFile(path.replace(/\.gz$/, ''), gunzipSync(await readFile(path)));
    await rm(path);
  }
}
