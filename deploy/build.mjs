// Builds the contents of the two packages, the image and the examples, and with --all the tests. npm runs it before
// packing and when installing from a git URL, so it needs neither make nor a shell, and installs missing dependencies.
// It is plain JavaScript because nothing is compiled yet.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';

const BUNDLERS = ['client-sdk/bundles.mjs', 'client-sdk/testing.mjs', 'deploy/bundle.mjs'];
/** Everything that the bundlers read or write. The lock file stands for the dependencies. */
const BUNDLED = [
  ...BUNDLERS,
  'deploy/fold-bindings.mjs',
  ...['package.json', 'package-lock.json', 'client-sdk/package.json', 'client-sdk/dist', 'client-sdk/gen', 'rpc/gen', 'cmd'],
  ...['bin', 'cmd', 'consensus', 'log', 'rpc'].map((folder) => join('build', folder)),
];
/** The compiler's default. */
const CHECKERS_MAX = 4;
const FINGERPRINT = join('build', '.bundled');

process.chdir(dirname(import.meta.dirname));
// `npx ledgerline` in a clone runs this script every time. Keep the existing build, which may be in use.
if (process.env.npm_command === 'exec' && existsSync('build/bin/ledgerline.js')) process.exit();

if (!existsSync('node_modules/typescript')) {
  // Override the settings inherited from the calling npm, such as those of `npm pack --dry-run` in production mode.
  const flags = ['--ignore-scripts', '--include=dev', '--no-dry-run', '--no-audit', '--no-fund'];
  execFileSync('npm', ['ci', ...flags], { stdio: 'inherit' });
}
// The compiler is faster with no more checkers than cores.
const projects = process.argv.includes('--all') ? [] : ['cmd/cli', 'log/journal', 'client-sdk/examples'];
run('node_modules/typescript/bin/tsc', '-b', '--checkers', String(Math.min(CHECKERS_MAX, availableParallelism())), ...projects);
if (!existsSync(FINGERPRINT) || readFileSync(FINGERPRINT, 'utf8') !== fingerprint()) {
  rmSync(FINGERPRINT, { force: true });
  for (const script of BUNDLERS) run(script);
  writeFileSync(FINGERPRINT, fingerprint());
}

/** Runs a Node.js script, and exits if it fails. The script reports its own errors. */
function run(...args) {
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

/** A digest that changes when a file in `BUNDLED` is added, modified or removed. */
function fingerprint() {
  const hash = createHash('sha256');
  const pending = [...BUNDLED];
  for (const path of pending) {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) pending.push(...readdirSync(path).map((name) => join(path, name)));
    else if (!path.endsWith('tsbuildinfo')) hash.update(`${path} ${stats?.size} ${stats?.mtimeMs}\n`);
  }
  return hash.digest('hex');
}
