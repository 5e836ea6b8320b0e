// The server package installs only what its bundle loads, and contains every file that its messages refer to.
// The links of each package work without the repository and without the other package.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkRuntime } from '../../cmd/feeds/publish/broker-target.ts';
import { deadLinks } from '../support/page-links.ts';
import { ROOT, temporaryDirectory } from './repository.ts';

interface LockedPackage {
  readonly version?: string;
  readonly resolved?: string;
  readonly engines?: { readonly node?: string };
  readonly dev?: boolean;
  readonly devOptional?: boolean;
  readonly hasInstallScript?: boolean;
}

const read = (path: string): string => readFileSync(path, 'utf8');
const manifest = JSON.parse(read('package.json')) as {
  engines: { node: string };
  dependencies: object;
  allowScripts: Record<string, boolean>;
};
const locked = Object.entries((JSON.parse(read('package-lock.json')) as { packages: Record<string, LockedPackage> }).packages)
  .filter(([path]) => path.includes('node_modules/'))
  .map(([path, entry]) => ({ ...entry, path, name: path.split('node_modules/').at(-1) ?? '' }));
const isRuntime = (entry: LockedPackage): boolean => entry.dev !== true && entry.devOptional !== true;

const { satisfies } = createRequire(import.meta.url)('semver') as { satisfies(version: string, range: string): boolean };
const bundle = readdirSync('build/bin').flatMap((name) => (/\.m?js$/.test(name) ? [read(`build/bin/${name}`)] : []));
/** The packages whose code is in the bundle, which precedes each module with a comment that has its path. */
const bundledPaths = new Set(bundle.flatMap((text) => text.match(/(?<=^ *\/\/ )(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/gm) ?? []));
const bundled = locked.filter(({ path }) => bundledPaths.has(`${path}/`));

/** The packages that a file of the bundle loads at run time. */
function loadedBy(text: string): string[] {
  const imports = text.matchAll(/(?:^import (?:.* from )?|^\} from |\b__require\(|\bimport\()"([^".][^"]*)"/gm);
  return [...imports].map(([, name = '']) => name).filter((name) => !isBuiltin(name));
}

test('the server depends only on the packages that its bundle loads', () => {
  assert.deepEqual([...new Set(bundle.flatMap(loadedBy))].sort(), ['@grpc/proto-loader', '@grpc/reflection', 'level']);
  // @grpc/grpc-js provides the version of @grpc/proto-loader that its bundled copy loads.
  assert.deepEqual(Object.keys(manifest.dependencies), ['@grpc/grpc-js', '@grpc/reflection', 'level']);
  const planted = 'import a from "a";\nimport {\n  b\n} from "b";\n__require("c"), __require("fs"), import("d"), import("./e.js");';
  assert.deepEqual(loadedBy(planted), ['a', 'b', 'c', 'd']);
});

test('the licence notices cover every bundled package, in its locked version', () => {
  const sections = read('build/bin/LICENSES.txt').split(/\n-{80}\n\n/);
  const headings = new Set(sections.map((section) => section.split('\n', 1)[0]));
  assert.equal(bundled.length, bundledPaths.size, 'every bundled package is in the lock file');
  assert.deepEqual(
    bundled.map(({ name, version }) => `${name} ${version}`).filter((heading) => !headings.has(heading)),
    [],
  );
  for (const name of ['@grpc/grpc-js', 'protobufjs', 'pino', 'yargs'])
    assert.ok(
      bundled.some((entry) => entry.name === name),
      name,
    );
});

const isOfKafka = ({ name }: { readonly name: string }): boolean => name.startsWith('@platformatic/');

test("every installed or bundled package supports the oldest supported Node.js, except Kafka's client", () => {
  const oldest = `${manifest.engines.node.replace('>=', '')}.0`;
  const unsupported = (entries: readonly LockedPackage[]) => entries.filter(({ engines }) => !satisfies(oldest, engines?.node ?? '*'));
  assert.deepEqual(unsupported([...locked.filter(isRuntime), ...bundled.filter((entry) => !isOfKafka(entry))]), []);
  assert.equal(unsupported([{ engines: { node: '>=22' } }]).length, 1);
});

test("a publisher refuses every Node.js that Kafka's client does not support", () => {
  const ranges = bundled.filter(isOfKafka).flatMap(({ engines }) => engines?.node ?? []);
  assert.notDeepEqual(ranges, []);
  const versions = Array.from({ length: 8 * 40 }, (_, at) => `${20 + Math.floor(at / 40)}.${at % 40}.0`);
  for (const version of versions.filter((one) => !ranges.every((range) => satisfies(one, range))))
    assert.throws(() => checkRuntime({ broker: 'kafka' }, version), /does not support Node.js/, version);
});

test('the lock file names no registry', () => {
  assert.deepEqual(
    locked.filter(({ resolved }) => resolved?.includes('://')),
    [],
  );
});

test('the generated codecs have no comments or factories, and the stores do not contain them', () => {
  for (const path of ['client-sdk/gen/client', 'rpc/gen/peer'].flatMap((name) => [`${name}.js`, `${name}.d.ts`]))
    assert.equal(/\/\*\*|\.create = |static create\(|interface I[A-Z]/.exec(read(path))?.[0], undefined, path);
  const hasCodecs = (name: string): boolean => read(`client-sdk/dist/commonjs/src/${name}.js`).includes('// client-sdk/gen/client.js');
  assert.deepEqual(['index', 'stores/memory', 'stores/postgres', 'stores/sqlite'].filter(hasCodecs), ['index']);
});

test('development dependencies that compile native code may not run install scripts', () => {
  // npm installs development dependencies, with their scripts, when it builds a package from a git URL.
  const compiles = ({ path }: { path: string }): boolean =>
    existsSync(`${path}/binding.gyp`) || (existsSync(`${path}/install.js`) && read(`${path}/install.js`).includes('node-gyp'));
  const native = locked.filter((entry) => !isRuntime(entry) && entry.hasInstallScript === true && compiles(entry));
  assert.ok(native.some(({ name }) => name === 'better-sqlite3'));
  assert.deepEqual(
    native.filter(({ name }) => manifest.allowScripts[name] !== false),
    [],
  );
});

test('the Python, Go and Java clients are outside both packages and the context of the image', () => {
  const listed: string[] = ['', 'client-sdk/'].flatMap((folder) =>
    JSON.parse(read(`${folder}package.json`)).files.map((path: string) => `${folder}${path}/`),
  );
  for (const client of ['client-sdk/python', 'client-sdk/go', 'client-sdk/java']) {
    assert.deepEqual(
      listed.filter((path) => path.startsWith(`${client}/`) || client.startsWith(path)),
      [],
    );
    assert.ok(read('.dockerignore').split('\n').includes(client), client);
  }
});

/** The files that npm packs in a folder. */
function packedIn(cwd: string): string[] {
  const listing = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], { cwd, encoding: 'utf8', stdio: 'pipe' });
  // npm 10 runs `prepare` despite --ignore-scripts, and its output precedes the listing.
  const [contents] = JSON.parse(listing.slice(listing.search(/^\[/m))) as { files: { path: string }[] }[];
  return contents?.files.map(({ path }) => path) ?? [];
}

let serverListing: string[] | undefined;
function serverFiles(): string[] {
  serverListing ??= packedIn(ROOT);
  return serverListing;
}

test('every link in the server package works', () => {
  assert.deepEqual(deadLinks(serverFiles(), read), []);
});

test('a planted link to a file outside the package, or to a missing heading, is found', () => {
  const dead = ['../cmd/cli/main.ts', '../cmd', '../../README.md', 'retries.md#planted', '#planted'];
  const links = [...dead, 'retries.md#giving-up', 'recipes/', '../client-sdk/examples/quickstart.ts'];
  const planted = `${links.map((link) => `[a](${link})`).join(' ')}\n\n[a]: ../Makefile\n`;
  const pages: Record<string, string> = { 'docs/README.md': planted, 'docs/retries.md': '## Giving up\n' };
  assert.deepEqual(
    deadLinks(serverFiles(), (path) => pages[path] ?? ''),
    [...dead, '../Makefile'].map((link) => `docs/README.md links ${link}`),
  );
});

test('the client package has the manual, and every link in it works', () => {
  // The copy omits the compiled code, which has no pages and is slow to compress.
  const copy = temporaryDirectory();
  cpSync('client-sdk', copy, { recursive: true, filter: (path) => !/client-sdk\/(?:dist|gen|src|go|java|python)$/.test(path) });
  execFileSync(process.execPath, [join(ROOT, 'client-sdk/manual.mjs')], { cwd: copy });
  const packed = packedIn(copy);
  assert.ok(packed.includes('manual/docs/node-sdk.md'));
  assert.deepEqual(
    deadLinks(packed, (path) => read(join(copy, path))),
    [],
  );
});

test('the package contains the alerts, and every page that its messages, alerts and sample files name', () => {
  const packed = new Set(serverFiles());
  assert.ok(packed.has('deploy/monitoring/alerts.yaml'));
  assert.ok(packed.has('build/bin/console/index.html'));

  const sources = [
    ...[...packed].filter((path) => path.startsWith('build/bin/')),
    ...[...packed].filter((path) => /^deploy\/.*\.(yaml|json|service)$/.test(path)),
  ];
  // The bundle contains a comment of Fastify that names one of its own pages, under docs/Reference.
  // The AWS SDK links to its own supplemental-docs folder.
  const page = /(?<![\w-])(?:docs|deploy|log|client-sdk|consensus)\/(?!Reference\/)[\w/-]+\.(?:md|yaml)\b/g;
  const named = new Set(sources.flatMap((path) => read(path).match(page) ?? []));
  assert.ok(named.has('docs/operating/runbook.md'));
  assert.deepEqual(
    [...named].filter((path) => !packed.has(path)),
    [],
  );
});
