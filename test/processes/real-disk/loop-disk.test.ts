// CI stops tests at its time limit, so their file systems must not stay mounted.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { needs } from '../../support/prerequisites.ts';
import { until } from '../../support/processes.ts';

test('a loop disk is removed when its test process is killed', { skip: needs('ext4 on a loop device') }, async () => {
  const program = `import { LoopDisk } from '${new URL('./loop-disk.js', import.meta.url)}';
    process.stdout.write((await LoopDisk.make('ext4')).folder, () => process.kill(process.pid, 'SIGKILL'));`;
  const { stdout: folder, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' });
  assert.match(folder, /ledgerline-disk-/, stderr);
  await until('the disk is removed', () => !existsSync(folder));
});
