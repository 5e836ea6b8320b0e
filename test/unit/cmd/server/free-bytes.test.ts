// Free space in bytes, including on file systems whose preferred transfer size is larger than their block size.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { FileSystemSpace } from '../../../../cmd/server/free-bytes.ts';
import { needs } from '../../../support/prerequisites.ts';

const MiB = 1024 * 1024;

// On a FUSE mount with 1 MiB transfers, the transfer size would overstate the free space 256 times.
test('free blocks are counted in fragments, not in the preferred transfer size', async () => {
  const asked: string[] = [];
  const space = new FileSystemSpace('/data', {
    statfs: async () => ({ bavail: 1000, bsize: MiB }),
    fragmentBytes: async (path) => {
      asked.push(path);
      return 4096;
    },
  });
  assert.equal(await space.bytes(), 1000 * 4096);
  assert.equal(await space.bytes(), 1000 * 4096);
  assert.deepEqual(asked, ['/data'], 'the size of a fragment is asked for once');
});

test('the fragment size from Node.js is used without consulting another source', async () => {
  const space = new FileSystemSpace('/data', {
    statfs: async () => ({ bavail: 10, bsize: MiB, frsize: 512 }),
    fragmentBytes: async () => assert.fail('not asked'),
  });
  assert.equal(await space.bytes(), 5120);
});

test('an unknown fragment size defaults to the block size', async () => {
  const space = new FileSystemSpace('/data', { statfs: async () => ({ bavail: 10, bsize: 4096 }), fragmentBytes: async () => undefined });
  assert.equal(await space.bytes(), 40_960);
});

test('the result for the real file system matches df', { skip: needs('Linux') }, async () => {
  const path = tmpdir();
  const dfBytes = (): number => Number(execFileSync('df', ['-B1', '--output=avail', path], { encoding: 'utf8' }).split('\n')[1]);
  const [before, bytes, after] = [dfBytes(), await new FileSystemSpace(path).bytes(), dfBytes()];
  const moved = 256 * MiB;
  assert.ok(bytes > Math.min(before, after) - moved && bytes < Math.max(before, after) + moved, `${bytes} beside ${before} and ${after}`);
});
