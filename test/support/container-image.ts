// Builds the node image from the checkout on the available container engine. It uses the Dockerfile's base image if
// that can be pulled, and otherwise one built from the local Node.js binary and its shared libraries.
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, createReadStream, mkdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type ContainerRuntimeClient, GenericContainer } from 'testcontainers';

const execute = promisify(execFile);
const ROOT = process.cwd();
const BASE = 'node:26-slim';
/** Unique to this run, so that concurrent runs on one engine do not remove each other's images. */
const LOCAL_BASE = `localhost/ledgerline-base:test-${process.pid}`;
const COMPILED = `localhost/ledgerline-compiled:test-${process.pid}`;
export const IMAGE = `localhost/ledgerline:test-${process.pid}`;
/** Timeout for the first byte from a registry. It does not apply to a pull that is making progress. */
const PULL_MS = 15_000;

/** The linter is over a third of the installed packages by size, and the image build does not need it. */
const LINTER = 'node_modules/@biomejs/';

/** Builds `IMAGE`; `directory` is scratch space. */
export async function buildImage(client: ContainerRuntimeClient, directory: string): Promise<void> {
  const context = join(directory, 'context');
  copyCheckout(context);
  const base = (await canPull(client)) ? BASE : await importBase(client, directory);
  const builder = GenericContainer.fromDockerfile(context, 'deploy/Dockerfile').withBuildArgs({ BASE: base });
  try {
    // Tags the build stage so that it can be removed later. The final image then reuses it from the cache.
    await builder.withTarget('build').build(COMPILED, { deleteOnExit: false });
    await builder.withTarget('').build(IMAGE, { deleteOnExit: false });
  } catch (cause) {
    throw new Error('the image was not built; DEBUG=testcontainers:build shows why', { cause });
  }
}

export async function removeImages(client: ContainerRuntimeClient): Promise<void> {
  for (const name of [IMAGE, COMPILED, LOCAL_BASE]) {
    try {
      await client.container.dockerode.getImage(name).remove({ force: true });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
}

/** Copies the tracked files and the installed packages, so that the build needs no registry. */
function copyCheckout(context: string): void {
  const listed = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], { cwd: ROOT, encoding: 'utf8' });
  for (const path of listed.split('\n')) {
    // .dockerignore would exclude the copied packages.
    if (path === '' || path === '.dockerignore' || path.startsWith('test/')) continue;
    const isThere = statSync(join(ROOT, path), { throwIfNoEntry: false }) !== undefined;
    if (isThere) cpSync(join(ROOT, path), join(context, path));
  }
  copyPackages(context);
}

/** Copies the runtime dependencies, the build tools and the bundled packages. */
function copyPackages(context: string): void {
  const isNeeded = (path: string): boolean => !`${path}/`.startsWith(join(ROOT, LINTER));
  cpSync(join(ROOT, 'node_modules'), join(context, 'node_modules'), { recursive: true, verbatimSymlinks: true, filter: isNeeded });
}

/** Whether the Dockerfile's base image is present or can be pulled. */
async function canPull(client: ContainerRuntimeClient): Promise<boolean> {
  const { dockerode } = client.container;
  try {
    await dockerode.getImage(BASE).inspect();
    return true;
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(), PULL_MS);
  try {
    const stream = await dockerode.pull(BASE, { abortSignal: silence.signal });
    return await new Promise((resume) =>
      dockerode.modem.followProgress(
        stream,
        (error) => resume(error === null),
        () => clearTimeout(timer),
      ),
    );
  } catch {
    return false;
  } finally {
    clearTimeout(timer);
  }
}

/** Imports a minimal image that has only the node binary, `env` for its scripts, and their shared libraries. */
async function importBase(client: ContainerRuntimeClient, directory: string): Promise<string> {
  const root = join(directory, 'base');
  const node = realpathSync(process.execPath);
  const programs = { node, env: realpathSync('/usr/bin/env') };
  const { stdout } = await execute('ldd', Object.values(programs));
  const libraries = [...stdout.matchAll(/^\s.*?(\/\S+) \(0x/gm)].map((match) => match[1] ?? '');
  for (const file of libraries) {
    mkdirSync(join(root, dirname(file)), { recursive: true });
    cpSync(realpathSync(file), join(root, file));
  }
  mkdirSync(join(root, 'usr', 'bin'), { recursive: true });
  for (const [name, file] of Object.entries(programs)) cpSync(file, join(root, 'usr', 'bin', name));
  mkdirSync(join(root, 'tmp'), { mode: 0o1777 });
  const archive = join(directory, `${basename(root)}.tar`);
  await execute('tar', ['-C', root, '-cf', archive, '.']);
  const [repo, tag] = LOCAL_BASE.split(':');
  const stream = await client.container.dockerode.importImage(createReadStream(archive), {
    repo,
    tag,
    changes: 'ENV PATH=/usr/local/bin:/usr/bin',
  });
  await new Promise((resume) => stream.on('end', resume).resume());
  return LOCAL_BASE;
}

function isNotFound(error: unknown): boolean {
  return error instanceof Error && 'statusCode' in error && error.statusCode === 404;
}
