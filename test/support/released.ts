// Builds a released commit from the repository's history, for compatibility tests. The build uses the installed
// packages, so it needs no network, and it is cached under build/. package.json therefore keeps the packages that only
// releases import, such as cli-table3.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Ledgerline } from '@ledgerline/client';
import { type BuildOptions, build } from 'esbuild';

/** The releases that the process tests run beside this build, oldest first. They predate accounts. */
export const RELEASES = ['5da6cc2', '3da0ee5'] as const;
/** The releases that cannot read cluster format 3. */
export const RELEASES_BEFORE_FORMAT_3 = [...RELEASES, '568f56a'] as const;
export const LAST_RELEASE = 'f702801';
/** Every released commit, oldest first. Public names, types and message bytes are compared with each. */
export const ALL_RELEASES = [...RELEASES_BEFORE_FORMAT_3, 'f47f8a6', '2f08052', 'e106efe', '6f3c8a0', '6b5cdc4', LAST_RELEASE] as const;
export type Release = (typeof ALL_RELEASES)[number];

/** The given release and all later ones. */
export function releasesFrom(first: Release): readonly Release[] {
  return ALL_RELEASES.slice(ALL_RELEASES.indexOf(first));
}

const VERSIONS: Readonly<Record<Release, string | undefined>> = {
  '5da6cc2': undefined,
  '3da0ee5': '0.1.0',
  '568f56a': '0.2.0',
  f47f8a6: '0.3.0',
  '2f08052': '0.4.0',
  e106efe: '0.5.0',
  '6f3c8a0': '0.6.0',
  '6b5cdc4': '0.7.0',
  f702801: '0.8.0',
};
const BUILD = join(process.cwd(), 'build');
const run = promisify(execFile);

export interface Released {
  /** The release's `ledgerline` command. */
  readonly main: string;
  /** The version that its nodes report. */
  readonly version: string | undefined;
  /** The release's client. It has fewer methods than this type declares. */
  readonly Ledgerline: typeof Ledgerline;
  /** The sample node configuration of the release. */
  readonly nodeYaml: string;
  /** Holds client.js, the release's files in source/ and, from 3da0ee5 on, memory.js, postgres.js and sqlite.js. */
  readonly directory: string;
}

/** A shallow clone lacks the commit, so a test that calls this needs the release history. */
export async function releasedVersion(commit: Release = '5da6cc2'): Promise<Released> {
  const directory = join(BUILD, `release-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory);
  const client = (await import(pathToFileURL(join(directory, 'client.js')).href)) as Pick<Released, 'Ledgerline'>;
  const nodeYaml = join(directory, 'source', 'deploy', 'node.yaml');
  return { main: join(directory, 'ledgerline.js'), version: VERSIONS[commit], Ledgerline: client.Ledgerline, nodeYaml, directory };
}

/** The `/internal` module and the client.proto of a release. */
export async function releasedProtocol(commit: string): Promise<{ readonly codec: object; readonly proto: string }> {
  const directory = join(BUILD, `release-protocol-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory, bundleProtocol);
  const codec = (await import(pathToFileURL(join(directory, 'internal.js')).href)) as object;
  return { codec, proto: await readFile(join(directory, 'source', 'client-sdk', 'client.proto'), 'utf8') };
}

async function bundleProtocol(work: string): Promise<void> {
  const source = join(work, 'source');
  // From 0.3.0 on, the server's halves of the stream codecs are in rpc/.
  // From 0.4.0 on, `decodeSubmitRequest` is a test helper around the node's parser.
  const modules = [
    'client-sdk/src/internal.ts',
    'rpc/protocol/submit-codec.ts',
    'rpc/protocol/tail-codec.ts',
    'test/support/submit-request.ts',
  ];
  const exports = modules.filter((path) => existsSync(join(source, path))).map((path) => `export * from './${path}';`);
  const stdin = { contents: exports.join('\n'), resolveDir: source };
  await build({ ...optionsFor(source), stdin, outfile: join(work, 'internal.js'), packages: 'external' });
}

/** The transaction parser, the ledger and the batch codec of a release from 0.3.0 on. */
export async function releasedLedger(commit: Release): Promise<object> {
  const directory = join(BUILD, `release-ledger-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory, bundleLedger);
  return (await import(pathToFileURL(join(directory, 'ledger.js')).href)) as object;
}

async function bundleLedger(work: string): Promise<void> {
  const source = join(work, 'source');
  const modules = ['rpc/protocol/envelope.ts', 'consensus/ledger/ledger.ts', 'consensus/vocabulary/batch.ts'];
  const stdin = { contents: modules.map((path) => `export * from './${path}';`).join('\n'), resolveDir: source };
  await build({ ...optionsFor(source), stdin, outfile: join(work, 'ledger.js'), packages: 'external' });
}

/** The Raft core of a release. */
export async function releasedCore(commit: string): Promise<object> {
  const directory = join(BUILD, `release-core-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory, bundleCore);
  return (await import(pathToFileURL(join(directory, 'core.js')).href)) as object;
}

async function bundleCore(work: string): Promise<void> {
  const source = join(work, 'source');
  await build({ ...optionsFor(source), entryPoints: [join(source, 'consensus', 'core', 'raft.ts')], outfile: join(work, 'core.js') });
}

/** The functions of `ledgerline deploy` of a release from 0.5.0 on. */
export async function releasedDeploy(commit: Release): Promise<object> {
  const directory = join(BUILD, `release-deploy-${commit}`);
  if (!existsSync(directory)) await buildRelease(commit, directory, bundleDeploy);
  return (await import(pathToFileURL(join(directory, 'source', 'deploy.js')).href)) as object;
}

/** The output is inside the release's package, so that it reads the release's own systemd units. */
async function bundleDeploy(work: string): Promise<void> {
  const source = join(work, 'source');
  const modules = ['init', 'scripts', 'run-init', 'run-deploy'].map((name) => `cmd/cli/deploy/${name}.ts`);
  const contents = modules.flatMap((path) => (existsSync(join(source, path)) ? `export * from './${path}';` : [])).join('\n');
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
export async function releasedWithEdits(commit: Release, variant: string, edits: readonly Edit[]): Promise<string> {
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
      ledgerline: existsSync(main) ? main : join(source, 'cmd', 'main.ts'),
      client: join(sdk, 'index.ts'),
      ...Object.fromEntries(stores.filter(([, path]) => existsSync(path))),
    },
    outdir: work,
    splitting: true,
    target: 'node20',
    external: ['level', '@grpc/reflection', 'classic-level', 'pg', 'better-sqlite3'],
    banner: { js: "import { createRequire as requireFrom } from 'node:module';\nconst require = requireFrom(import.meta.url);" },
  });
}
