// Paths that no shell has expanded.
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { pathOf } from '../../../../cmd/shared/paths.ts';

let directory = '';
before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'paths-'));
});
after(() => rm(directory, { recursive: true }));

test('a tilde and $HOME expand to the home directory', () => {
  const home = homedir();
  for (const text of ['~/x/y', '$HOME/x/y', `\${HOME}/x/y`]) assert.equal(pathOf(text, directory), join(home, 'x', 'y'));
  assert.equal(pathOf('~', directory), home);
});

test('other paths are absolute or relative to the base', () => {
  assert.equal(pathOf('a/~/b', directory), join(directory, 'a/~/b'));
  assert.equal(pathOf('~old', directory), join(directory, '~old'));
  assert.equal(pathOf('/a/b', directory), '/a/b');
  assert.equal(pathOf('a'), resolve('a'));
});

test('a directory that a version before 0.1.0 created under the unexpanded name is still used', async () => {
  await mkdir(join(directory, '~/kept'), { recursive: true });
  await mkdir(join(directory, '$DATA/kept'), { recursive: true });
  assert.equal(pathOf('~/kept', directory), join(directory, '~/kept'));
  assert.equal(pathOf('$DATA/kept', directory), join(directory, '$DATA/kept'));
});

test('other shell expansions are rejected', () => {
  for (const text of ['$DATA/x', `\${DATA}/x`, '~bob/x', '%APPDATA%\\x'])
    assert.throws(() => pathOf(text, directory), { code: 'USAGE' }, text);
});
