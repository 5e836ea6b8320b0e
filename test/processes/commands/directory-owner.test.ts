// Offline commands that root runs leave files that the owner of the directory can use.
import assert from 'node:assert/strict';
import { chown, cp, lstat, mkdir, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { flip } from '../../../cmd/chaos/faults/segment-damage.ts';
import { filesOf } from '../../support/file-damage.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, ready, startCluster, temporaryDirectory } from '../../support/processes.ts';

const USER = 65_534;
// Only root can give files to another user.
const skip = needs('root');

async function pathsIn(directory: string): Promise<string[]> {
  return [directory, ...(await readdir(directory, { recursive: true })).map((name) => join(directory, name))];
}

async function assertOwned(directory: string): Promise<void> {
  for (const path of await pathsIn(directory)) {
    const { uid, gid } = await lstat(path);
    assert.deepEqual([path, uid, gid], [path, USER, USER]);
  }
}

test('backup save, restore and log repair give their files to the owner of the directory', { skip, timeout: 120_000 }, async (context) => {
  const cluster = await startCluster(context, { nodes: 1 });
  const commands = commandsOf(cluster);
  const directory = await temporaryDirectory(context);
  const owned = async (name: string): Promise<string> => {
    await mkdir(join(directory, name));
    await chown(join(directory, name), USER, USER);
    return join(directory, name);
  };
  for (const data of ['the first payment', 'second', 'third']) await commands.json('submit', data);
  const backup = await owned('backup');
  await commands.json('backup', 'save', backup);
  await assertOwned(backup);

  const restore = async (data: string) => {
    const config = join(directory, 'node.yaml');
    await writeFile(config, (await readFile(cluster.configFile('n1'), 'utf8')).replace('data: data', `data: ${data}`));
    const result = await commands.run('restore', backup, '--drill', '--config', config);
    assert.equal(result.code, 0, result.err);
    return result.err;
  };
  assert.equal(await restore(await owned('existing')), '');
  await assertOwned(join(directory, 'existing'));
  await restore(join(await owned('parent'), 'absent', 'data'));
  await assertOwned(join(directory, 'parent'));
  assert.match(await restore(join(directory, 'of-root')), /belongs to root.*chown -R/);

  // A copy of the node's directory is repaired from the node. A link in it must not lead root to another file.
  const copy = join(directory, 'copy');
  await cluster.kill('n1', 'SIGTERM');
  await cp(cluster.dataDirectory('n1'), copy, { recursive: true });
  cluster.startNode('n1');
  await ready(cluster);
  const [original = ''] = await filesOf(cluster, 'n1', '.segment');
  const segment = original.replace(cluster.dataDirectory('n1'), copy);
  await flip(segment, [(await readFile(segment)).indexOf('the first payment')]);
  for (const path of await pathsIn(copy)) await chown(path, USER, USER);
  const link = join(copy, 'state', 'link');
  await symlink(join(directory, 'node.yaml'), link);
  assert.match((await commands.run('log', 'repair', copy, '--from', cluster.url)).out, / repaired /);
  assert.equal((await lstat(join(directory, 'node.yaml'))).uid, 0);
  await rm(link);
  await assertOwned(copy);
});
