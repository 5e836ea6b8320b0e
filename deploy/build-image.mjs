// Collects a node's runtime files into a directory, for the Dockerfile. It needs no shell, and is plain JavaScript
// because it runs before compilation. Usage, in a checkout or the package: node deploy/build-image.mjs TARGET
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const target = process.argv[2];
if (target === undefined) throw new Error('usage: node deploy/build-image.mjs TARGET');
const app = join(target, 'app');

// The package is already built, and has neither sources nor a lock file.
const isCheckout = existsSync('deploy/build.mjs');
if (isCheckout) execFileSync(process.execPath, ['deploy/build.mjs'], { stdio: 'inherit' });

/** Copies a repository path to the same relative path in the application directory. */
function copy(path) {
  mkdirSync(dirname(join(app, path)), { recursive: true });
  cpSync(path, join(app, path), { recursive: true, dereference: true });
}

for (const path of ['build/bin', 'LICENSE']) copy(path);
cpSync('deploy/health-check.mjs', join(app, 'health-check.mjs'));

if (isCheckout) copyLockedDependencies();
// A global installation contains its dependencies. An unpacked or local one does not.
else if (existsSync('node_modules/level')) copy('node_modules');
else installDependencies();
copy('package.json');
describeBundledPackages();

/** Image scanners identify packages by their package.json files, so each bundled package gets one. */
function describeBundledPackages() {
  for (const section of readFileSync('build/bin/LICENSES.txt', 'utf8').split(/\n-{80}\n\n/)) {
    const [name, version] = section.split(/\s/, 2);
    const folder = join(app, 'bundled', `${name}@${version}`);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'package.json'), `${JSON.stringify({ name, version })}\n`);
  }
}

function copyLockedDependencies() {
  // The runtime dependencies of the server and the SDK, in the versions of the lock file.
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  for (const [path, entry] of Object.entries(packages)) {
    if (!path.startsWith('node_modules/') || entry.dev || entry.devOptional || entry.link || !existsSync(path)) continue;
    copy(path);
  }

  // The SDK, for programs that run in the image.
  const sdk = 'node_modules/@ledgerline/client';
  for (const name of ['package.json', 'dist', 'gen']) cpSync(join('client-sdk', name), join(app, sdk, name), { recursive: true });
}

function installDependencies() {
  const { dependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  writeFileSync(join(app, 'package.json'), JSON.stringify({ dependencies }));
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: app, stdio: 'inherit' });
}

// Puts the command on the PATH, for `docker exec NODE ledgerline status`.
mkdirSync(join(target, 'bin'), { recursive: true });
symlinkSync('/app/build/bin/ledgerline.js', join(target, 'bin', 'ledgerline'));

mkdirSync(join(target, 'etc'), { recursive: true });
cpSync('deploy/node.yaml', join(target, 'etc', 'node.yaml'));
mkdirSync(join(target, 'data'), { recursive: true });
mkdirSync(join(target, 'gateway'), { recursive: true });
writeFileSync(join(target, 'gateway', 'tokens.txt'), '', { mode: 0o600 });
