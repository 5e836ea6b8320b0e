// Assembles images from existing bundles with deploy/build-image.mjs, and loads them on the machines of the rig.
import { chmod, cp, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import { releasedVersion, type SupportedRelease } from '../../../support/released.ts';
import { run } from './namespace.ts';

/** The `image` value of the chart. */
export interface Image {
  readonly repository: string;
  readonly tag: string;
}

/** The image of the current build. */
export function buildImage(tag: string): Promise<Image> {
  return assemble({ source: '.', bundles: 'build/bin', tag });
}

/** The image of a release. It has the installed dependencies and SDK, and no console. */
export async function buildReleasedImage(commit: SupportedRelease): Promise<Image> {
  const { directory, version } = await releasedVersion(commit);
  return assemble({ source: join(directory, 'source'), bundles: directory, tag: version });
}

async function assemble({ source, bundles, tag }: { source: string; bundles: string; tag: string }): Promise<Image> {
  const context = await mkdtemp(join(tmpdir(), 'ledgerline-image-'));
  try {
    for (const path of ['deploy', 'package.json', 'LICENSE']) await cp(join(source, path), join(context, path), { recursive: true });
    for (const path of ['node_modules', 'package-lock.json', 'client-sdk']) await symlink(resolve(path), join(context, path));
    await cp(bundles, join(context, 'build/bin'), { recursive: true, filter: (path) => path !== source });
    await cp('build/bin/LICENSES.txt', join(context, 'build/bin/LICENSES.txt'));
    if (source !== '.') await addPg(join(context, 'build/bin/node_modules/pg'));
    for (const path of ['build/bin', 'build/bin/ledgerline.js']) await chmod(join(context, path), 0o755);
    // There is nothing to compile.
    await writeFile(join(context, 'deploy/build.mjs'), '');
    await run('bash', ['test/rigs/kubernetes.sh', 'image', context, `ledgerline:${tag}`]);
    return { repository: 'ledgerline', tag };
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}

/** The tests' build of a release imports `pg`, which its real build contains. */
async function addPg(folder: string): Promise<void> {
  const stdin = { contents: "module.exports = require('pg');", resolveDir: '.' };
  await build({ stdin, bundle: true, platform: 'node', outfile: join(folder, 'index.js'), external: ['pg-native'] });
  await writeFile(join(folder, 'package.json'), '{ "main": "index.js" }');
}
