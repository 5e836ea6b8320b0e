// Finds or builds the checkout that this build is compared with. A commit is built by its own build script, because
// the bundle of the compatibility tests is not what users run, and differs in speed. The build uses the installed
// packages, so it needs no network, and it is cached under build/.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename, rm, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Sdk } from '../systems.ts';

/** `against` is a commit, or the path of a built checkout. Returns an absolute path. */
export async function builtCheckout(against: string): Promise<string> {
  if (existsSync(join(against, 'build', 'bin', 'ledgerline.js'))) return resolve(against);
  const directory = resolve('build', `checkout-${commitOf(against)}`);
  if (existsSync(directory)) return directory;
  console.error(`building ${against}`);
  const work = await mkdtemp(`${directory}-`);
  try {
    // A separate index file leaves the repository's index unchanged.
    const env = { ...process.env, GIT_INDEX_FILE: join(work, 'index') };
    execFileSync('git', ['read-tree', against], { env });
    execFileSync('git', ['checkout-index', '--all', `--prefix=${work}/`], { env });
    await linkPackages(work);
    execFileSync(process.execPath, [join(work, 'deploy', 'build.mjs')], { stdio: 'inherit' });
    await rename(work, directory);
    return directory;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** Imports a module of a checkout's SDK, such as `index.js`. */
export function sdkModule<Module>(checkout: string, path: string): Promise<Module> {
  return import(pathToFileURL(join(checkout, 'client-sdk', 'dist', 'src', path)).href);
}

export async function sdkOf(checkout: string): Promise<Sdk> {
  return (await sdkModule<{ readonly Ledgerline: Sdk }>(checkout, 'index.js')).Ledgerline;
}

function commitOf(name: string): string {
  try {
    return execFileSync('git', ['rev-parse', '--verify', '--quiet', `${name}^{commit}`], { encoding: 'utf8' }).trim();
  } catch (cause) {
    throw new Error(`'${name}' is neither a commit nor a built checkout`, { cause });
  }
}

/** Links every installed package except the SDK, which must be that of the checkout. */
async function linkPackages(checkout: string): Promise<void> {
  const packages = join(checkout, 'node_modules');
  await mkdir(join(packages, '@ledgerline'), { recursive: true });
  await symlink(join('..', '..', 'client-sdk'), join(packages, '@ledgerline', 'client'));
  for (const name of await readdir('node_modules')) {
    if (name !== '@ledgerline') await symlink(resolve('node_modules', name), join(packages, name));
  }
}
