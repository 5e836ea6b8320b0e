// `make kubernetes-test`: runs the manifests of deploy/kubernetes on a real Kubernetes cluster. This file builds the
// image and creates the namespaces for everything else. Their network is isolated, and their processes terminate with
// this one.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, rmdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { type ContainerRuntimeClient, GenericContainer } from 'testcontainers';
import { buildImage, IMAGE, removeImages } from '../../support/container-image.ts';
import { cniDirectory, containerEngine, needs } from '../../support/prerequisites.ts';

/** The pod sandbox image, which replaces the pause image that Kubernetes would pull. */
const PAUSE = IMAGE.replace('ledgerline:', 'ledgerline-pause:');
const PAUSE_FILE = `FROM ${IMAGE}\nENTRYPOINT ["node","-e","process.on('SIGTERM',()=>process.exit());setInterval(()=>{},1e9)"]\n`;

/** PID 1 of a namespace must reap orphaned processes, which bash does. */
const FIRST = 'ip link set lo up && "$@"; exit $?';
const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];

const { values } = parseArgs({ options: { only: { type: 'string' } } });
process.exitCode = await main();

async function main(): Promise<number> {
  const missing = needs('root', 'OpenSSL', 'a Kubernetes control plane', 'a Kubernetes node');
  const client = missing || (await containerEngine());
  if (typeof client === 'string') {
    console.log(`skipped: ${client}. deploy/README.md lists the programs.`);
    return 0;
  }
  const plugins = cniDirectory() ?? '';
  const before = new Set(await controlGroups());
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-kubernetes-'));
  try {
    const images = join(directory, 'images.tar');
    await saveImages(client, { directory, images });
    return await runInside({ directory, plugins });
  } finally {
    await rm(directory, { recursive: true, force: true });
    // A cgroup that still has processes belongs to another program, and cannot be removed.
    for (const group of await controlGroups()) if (!before.has(group)) await rmdir(group).catch(() => undefined);
  }
}

/** Lists the cgroups of containers, which remain after their namespace is killed. */
async function controlGroups(): Promise<string[]> {
  const root = '/sys/fs/cgroup';
  const parents = [root, ...(await readdir(root)).map((name) => join(root, name))].map((folder) => join(folder, 'k8s.io'));
  const groups = parents.map(async (parent) => {
    const entries = await readdir(parent, { withFileTypes: true }).catch(() => []);
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(parent, name));
  });
  return (await Promise.all(groups)).flat();
}

async function saveImages(client: ContainerRuntimeClient, { directory, images }: { directory: string; images: string }): Promise<void> {
  const { dockerode } = client.container;
  const scratch = join(directory, 'image');
  try {
    await mkdir(join(scratch, 'pause'), { recursive: true });
    await buildImage(client, scratch);
    await writeFile(join(scratch, 'pause', 'Dockerfile'), PAUSE_FILE);
    await GenericContainer.fromDockerfile(join(scratch, 'pause')).build(PAUSE, { deleteOnExit: false });
    // Saves both images in one file, because they share their layers.
    await pipeline(await dockerode.getImage(IMAGE).get(), createWriteStream(images));
    await pipeline(await dockerode.getImage(PAUSE).get(), createWriteStream(`${images}.pause`));
  } finally {
    await dockerode
      .getImage(PAUSE)
      .remove({ force: true })
      .catch(() => undefined);
    await removeImages(client);
    await rm(scratch, { recursive: true, force: true });
  }
}

async function runInside({ directory, plugins }: { directory: string; plugins: string }): Promise<number> {
  const only = values.only === undefined ? [] : ['--test-name-pattern', values.only];
  const test = [process.execPath, '--test', '--test-reporter=spec', ...only, join(import.meta.dirname, 'scenario.js')];
  const env = { ...process.env, KUBERNETES_DIRECTORY: directory, KUBERNETES_PLUGINS: plugins, KUBERNETES_IMAGES: [IMAGE, PAUSE].join() };
  const child = spawn('unshare', [...NAMESPACES, 'bash', '-c', FIRST, 'first', ...test], { env, stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => child.kill('SIGKILL'));
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
}
