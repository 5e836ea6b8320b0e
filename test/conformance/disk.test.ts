// Runs the disk suite on the real disk, the disk of in-memory nodes, and the crashable disk of the log tests.
import assert from 'node:assert/strict';
import { constants } from 'node:fs';
import { mkdtemp, readdir, readFile, readlink, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { memoryDisk, overlayDisk } from '../../log/memory/memory-disk.ts';
import { MemoryDisk } from '../support/memory-disk.ts';
import { needs } from '../support/prerequisites.ts';
import { diskSuite } from './disk-suite.ts';

diskSuite('node', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-disk-'));
  return { disk: nodeDisk(), directory, dispose: () => rm(directory, { recursive: true }) };
});

diskSuite('node, synced writes in two calls', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-disk-'));
  return { disk: nodeDisk({ syncInWrite: false }), directory, dispose: () => rm(directory, { recursive: true }) };
});

diskSuite('memory', async () => {
  const disk = memoryDisk();
  await disk.makeDirectory('/here');
  return { disk, directory: '/here', dispose: async () => undefined };
});

diskSuite('crashable memory', async () => {
  const disk = new MemoryDisk();
  await disk.makeDirectory('/here');
  return { disk, directory: '/here', dispose: async () => undefined };
});

diskSuite('overlay', async () => {
  const below = memoryDisk();
  await below.makeDirectory('/here');
  return { disk: overlayDisk(below), directory: '/here', dispose: async () => undefined };
});

test('writes to an overlay do not reach the disk below, even in the middle of a file', async () => {
  const below = memoryDisk();
  await below.makeDirectory('/here');
  const file = await below.open('/here/a', { create: true });
  await file.write(0, [Buffer.alloc(10_000, 'a')]);
  const disk = overlayDisk(below);
  const over = await disk.open('/here/a', { create: false });
  await over.write(4_000, [Buffer.alloc(5_000, 'b')]);
  await disk.rename('/here/a', '/here/b');
  const expected = Buffer.concat([Buffer.alloc(4_000, 'a'), Buffer.alloc(5_000, 'b'), Buffer.alloc(1_000, 'a')]);
  const again = await disk.open('/here/b', { create: false });
  assert.deepEqual(Buffer.from(await again.read(0, 20_000)), expected);
  assert.deepEqual(Buffer.from(await again.read(8_000, 1_500)), expected.subarray(8_000, 9_500));
  assert.deepEqual(await disk.list('/here'), ['b']);
  assert.deepEqual(await below.list('/here'), ['a']);
  assert.deepEqual(Buffer.from(await file.read(0, 20_000)), Buffer.alloc(10_000, 'a'));
});

test('the real disk creates files and directories that only their owner can access', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-disk-'));
  const disk = nodeDisk();
  await disk.makeDirectory(`${directory}/d`);
  await (await disk.open(`${directory}/d/f`, { create: true })).close();
  assert.equal((await stat(`${directory}/d`)).mode & 0o777, 0o700);
  assert.equal((await stat(`${directory}/d/f`)).mode & 0o777, 0o600);
  await rm(directory, { recursive: true });
});

/** The flags of each descriptor that this process has open on a file. */
async function flagsOf(path: string): Promise<number[]> {
  const flags: number[] = [];
  for (const fd of await readdir('/proc/self/fd')) {
    // The descriptor of the directory listing is already closed.
    const target = await readlink(`/proc/self/fd/${fd}`).catch(() => undefined);
    if (target !== path) continue;
    const [, octal = ''] = /^flags:\s*(\d+)$/m.exec(await readFile(`/proc/self/fdinfo/${fd}`, 'utf8')) ?? [];
    flags.push(Number.parseInt(octal, 8));
  }
  return flags;
}

test('on Linux, the real disk uses O_DSYNC only for handles with synced writes', {
  skip: needs('Linux'),
}, async () => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-disk-'));
  const disk = nodeDisk();
  const path = `${directory}/f`;
  const plain = await disk.open(path, { create: true });
  assert.deepEqual(
    (await flagsOf(path)).map((flags) => flags & constants.O_DSYNC),
    [0],
  );
  await plain.close();
  const synced = await disk.open(path, { create: false, syncedWrites: true });
  assert.deepEqual(
    (await flagsOf(path)).map((flags) => flags & constants.O_DSYNC),
    [constants.O_DSYNC],
  );
  await synced.close();
  await rm(directory, { recursive: true });
});
