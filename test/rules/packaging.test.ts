// The server package declares everything that it runs, and contains every file that its messages refer to.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

interface LockedPackage {
  readonly version?: string;
  readonly dev?: boolean;
  readonly devOptional?: boolean;
  readonly hasInstallScript?: boolean;
}

const read = (path: string): string => readFileSync(path, 'utf8');
const manifest = JSON.parse(read('package.json')) as { dependencies: object; allowScripts: Record<string, boolean> };
const locked = Object.entries((JSON.parse(read('package-lock.json')) as { packages: Record<string, LockedPackage> }).packages)
  .filter(([path]) => path.includes('node_modules/'))
  .map(([path, entry]) => ({ ...entry, path, name: path.split('node_modules/').at(-1) ?? '' }));
const isRuntime = (entry: LockedPackage): boolean => entry.dev !== true && entry.devOptional !== true;

/** Returns the entries of a LICENSES.txt that `npm audit --omit=dev` would not examine. */
function hiddenFromScanners(licenses: string): string[] {
  const declared = new Set(locked.filter(isRuntime).map(({ name, version }) => `${name} ${version}`));
  const bundled = licenses.split(/\n-{80}\n\n/).map((section) => section.split('\n', 1)[0] ?? '');
  return bundled.filter((entry) => !declared.has(entry));
}

test('every bundled package is a declared runtime dependency', () => {
  assert.deepEqual(hiddenFromScanners(read('build/bin/LICENSES.txt')), []);
  const planted = `typescript ${locked.find(({ name }) => name === 'typescript')?.version}`;
  assert.deepEqual(hiddenFromScanners(`${planted}\n\nlicence\n`), [planted]);
  for (const name of ['@grpc/grpc-js', 'protobufjs', 'level', 'pino', 'yargs']) assert.ok(name in manifest.dependencies, name);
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

test('the package contains the alerts, and every page that its messages, alerts and sample files name', () => {
  const listing = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], { encoding: 'utf8', stdio: 'pipe' });
  // npm 10 runs `prepare` despite --ignore-scripts, and its output precedes the listing.
  const [contents] = JSON.parse(listing.slice(listing.search(/^\[/m))) as { files: { path: string }[] }[];
  const packed = new Set(contents?.files.map(({ path }) => path));
  assert.ok(packed.has('deploy/monitoring/alerts.yaml'));
  assert.ok(packed.has('build/bin/console/index.html'));

  const sources = [
    ...[...packed].filter((path) => path.startsWith('build/bin/')),
    ...[...packed].filter((path) => /^deploy\/.*\.(yaml|json|service)$/.test(path)),
  ];
  // The bundle contains a comment of Fastify that names one of its own pages, under docs/Reference.
  // The AWS SDK links to its own supplemental-docs folder.
  const page = /(?<![\w-])(?:docs|deploy|log|client-sdk)\/(?!Reference\/)[\w/-]+\.(?:md|yaml)\b/g;
  const named = new Set(sources.flatMap((path) => read(path).match(page) ?? []));
  assert.ok(named.has('docs/operating/runbook.md'));
  assert.deepEqual(
    [...named].filter((path) => !packed.has(path)),
    [],
  );
});
