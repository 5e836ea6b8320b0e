// A node whose /etc/fstab lists a volume that is not mounted. Each command has its own mount namespace.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { MAIN, temporaryDirectory } from '../../support/processes.ts';
import { Instance } from '../webhook/instances.ts';

const OPTIONS = { skip: needs('PID namespaces', 'mount namespaces') };
const WITH_FSTAB = ['--mount', 'sh', '-c', 'mount --bind "$0" /etc/fstab && exec "$@" >&2'];

async function site(context: TestContext) {
  const directory = await temporaryDirectory(context);
  const [archive, fstab] = [join(directory, 'archive'), join(directory, 'fstab')];
  await mkdir(archive);
  const cluster = await DevCluster.prepare({
    directory,
    nodes: 1,
    partitions: 1,
    basePort: 0,
    archive: { url: pathToFileURL(archive).href },
  });
  const serve = async (unmounted: string, ...flags: string[]): Promise<Instance> => {
    await writeFile(fstab, `/dev/absent ${unmounted} ext4 nofail 0 2\n`);
    const command = [process.execPath, MAIN, 'serve', '--config', cluster.configFile('n1'), ...flags];
    return Instance.of(context, spawn('unshare', [...WITH_FSTAB, fstab, ...command], { env: { PATH: process.env.PATH } }));
  };
  return { archive, data: cluster.dataDirectory('n1'), serve };
}

test('a node creates no data directory there, but keeps using one that exists', OPTIONS, async (context) => {
  const { data, serve } = await site(context);
  await mkdir(data, { recursive: true });
  for (const flags of [['--check-config'], []]) await (await serve(data, ...flags)).exits(1, /its volume \S+ is not mounted/);
  assert.deepEqual(await readdir(data), []);
  for (const unmounted of [`${data}-other`, data]) {
    const node = await serve(unmounted);
    await node.logs(/"serving"/);
    await node.stop();
  }
});

test('a cluster does not bootstrap with its archive there', OPTIONS, async (context) => {
  const { archive, serve } = await site(context);
  const node = await serve(archive);
  await node.logs(/does not bootstrap a new cluster, because the volume \S+ of file:\S+ is not mounted/);
  await node.stop();
  assert.deepEqual(await readdir(archive), []);
});
