// Names the releases, and builds the last one from the repository's history, for the tests of upgrades. The build uses
// the installed packages, so it needs no network, and it is cached under build/. Earlier releases have only fixtures.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Ledgerline } from '@ledgerline/client';
import { type BuildOptions, build } from 'esbuild';
import { LAST_RELEASE, LAST_VERSION } from './last-release.ts';

export { LAST_RELEASE, LAST_VERSION };
/** Every released commit, oldest first: the first release, and then 0.1.0, 0.2.0 and so on. Each has a fixture. */
export const ALL_RELEASES = ['5da6cc2', '3da0ee5', '568f56a', 'f47f8a6', '2f08052', 'e106efe', '6f3c8a0', '6b5cdc4', LAST_RELEASE] as const;
/** A release whose programs must work with this build. No test builds another. */
export type SupportedRelease = typeof LAST_RELEASE;
export type Release = (typeof ALL_RELEASES)[number];

/** The given release and all later ones. */
export function releasesFrom(first: Release): readonly Release[] {
  return ALL_RELEASES.slice(ALL_RELEASES.indexOf(first));
}

const BUILD = join(process.cwd(), 'build');
const run = promisify(execFile);

export interface Released {
  /** The release's `ledgerline` command. */
  readonly main: string;
  /** The version that its nodes report. */
  readonly version: string;
  /** The release's client. It may lack methods that this type declares. */
  readonly Ledgerline: typeof Ledgerline;
  /** The sample node configuration of the release. */
  readonly nodeYaml: string;
  /** Holds client.js, the release's files in source/, memory.js, postgres.js and sqlite.js. */
  readonly directory: string;
}

/** A shallow clone lacks the commit, so a test that calls this needs the release history. */
export async function releasedVersion(commit: SupportedRelease): Promise<Released> {
  const directory = join(BUILD, `release-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory);
  const client = (await import(pathToFileURL(join(directory, 'client.js')).href)) as Pick<Released, 'Ledgerline'>;
  const nodeYaml = join(directory, 'source', 'deploy', 'node.yaml');
  return { main: join(directory, 'ledgerline.js'), version: LAST_VERSION, Ledgerline: client.Ledgerline, nodeYaml, directory };
}

/** The `/internal` module and the client.proto of a release. */
export async function releasedProtocol(commit: SupportedRelease): Promise<{ readonly codec: object; readonly proto: string }> {
  const directory = join(BUILD, `release-protocol-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory, bundleProtocol);
  const codec = (await import(pathToFileURL(join(directory, 'internal.js')).href)) as object;
  return { codec, proto: await readFile(join(directory, 'source', 'client-sdk', 'client.proto'), 'utf8') };
}

async function bundleProtocol(work: string): Promise<void> {
  const source = join(work, 'source');
  const modules = [
    'client-sdk/src/internal.ts',
    ...['submit-codec', 'submit-one-codec', 'tail-codec'].map((name) => `rpc/protocol/${name}.ts`),
    'test/support/submit-request.ts',
  ];
  const exports = modules.map((path) => `export * from './${path}';`);
  const stdin = { contents: exports.join('\n'), resolveDir: source };
  await build({ ...optionsFor(source), stdin, outfile: join(work, 'internal.js'), packages: 'external' });
}

/** The functions of `ledgerline deploy` of a release. */
export async function releasedDeploy(commit: SupportedRelease): Promise<object> {
  const directory = join(BUILD, `release-deploy-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory, bundleDeploy);
  return (await import(pathToFileURL(join(directory, 'source', 'deploy.js')).href)) as object;
}

/** The output is inside the release's package, so that it reads the release's own systemd units. */
async function bundleDeploy(work: string): Promise<void> {
  const source = join(work, 'source');
  const contents = ['run-init', 'run-deploy'].map((name) => `export * from './cmd/cli/deploy/${name}.ts';`).join('\n');
  await build({
    ...optionsFor(source),
    stdin: { contents, resolveDir: source },
    outfile: join(source, 'deploy.js'),
    packages: 'external',
    target: 'node20',
  });
}

/** The arguments of `String.replace` for one source file. */
type Edit = Readonly<Record<'file' | 'find' | 'replace', string>>;

/** Builds a variant of the command of a release, such as one with smaller limits, and returns its path. */
export async function releasedWithEdits(commit: SupportedRelease, variant: string, edits: readonly Edit[]): Promise<string> {
  const directory = join(BUILD, `release-${variant}-${commit}`);
  await rm(directory, { recursive: true, force: true });
  await buildRelease(commit, directory, async (work) => {
    for (const { file, find, replace } of edits) {
      const path = join(work, 'source', file);
      const text = await readFile(path, 'utf8');
      assert.ok(text.includes(find), `${file} of ${commit} lacks: ${find}`);
      await writeFile(path, text.replace(find, replace));
    }
    await bundle(work);
  });
  return join(directory, 'ledgerline.js');
}

/** Resolves the imports that refer to the output of the release's compiler to its sources. */
export function optionsFor(source: string): BuildOptions {
  const alias = {
    '@ledgerline/client': join(source, 'client-sdk', 'src', 'index.ts'),
    '@ledgerline/client/internal': join(source, 'client-sdk', 'src', 'internal.ts'),
    '@ledgerline/client/postgres': join(source, 'client-sdk', 'src', 'stores', 'postgres.ts'),
    '@ledgerline/client/sqlite': join(source, 'client-sdk', 'src', 'stores', 'sqlite.ts'),
    '#model': join(source, 'client-sdk', 'model'),
    '#protocol': join(source, 'client-sdk', 'protocol', 'index.ts'),
  };
  return { alias, bundle: true, format: 'esm', platform: 'node', logLevel: 'error' };
}

async function buildRelease(commit: string, directory: string, compile = bundle): Promise<void> {
  await mkdir(BUILD, { recursive: true });
  const work = await mkdtemp(join(BUILD, 'release-'));
  try {
    await checkOut(commit, work);
    await compile(work);
    await rename(work, directory);
  } catch (error) {
    // A concurrent test file may have finished the same build first.
    if (!existsSync(directory)) throw error;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** Writes the commit's files to source/. A separate index file leaves the repository's index unchanged. */
async function checkOut(commit: string, work: string): Promise<void> {
  const env = { ...process.env, GIT_INDEX_FILE: join(work, 'index') };
  await run('git', ['read-tree', commit], { env });
  await run('git', ['checkout-index', '--all', `--prefix=${join(work, 'source')}/`], { env });
}

/** Bundles like the release's own build, but directly from the TypeScript files. */
async function bundle(work: string): Promise<void> {
  const source = join(work, 'source');
  const sdk = join(source, 'client-sdk', 'src');
  const main = join(source, 'cmd', 'cli', 'main.ts');
  const stores = ['memory', 'postgres', 'sqlite'].map((name) => [name, join(sdk, 'stores', `${name}.ts`)] as const);
  await build({
    ...optionsFor(source),
    entryPoints: {
      ledgerline: main,
      client: join(sdk, 'index.ts'),
      ...Object.fromEntries(stores),
    },
    outdir: work,
    splitting: true,
    target: 'node20',
    external: ['level', '@grpc/reflection', 'classic-level', 'pg', 'better-sqlite3'],
    banner: { js: "import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);" },
  });
}
