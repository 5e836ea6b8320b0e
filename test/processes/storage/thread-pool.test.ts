// The threads of a real node: it enlarges their pool itself, and reads cannot occupy all of them.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { POOL_THREADS } from '../../../cmd/shared/thread-pool.ts';
import { networkVolume } from '../../support/network-volume.ts';
import { needs } from '../../support/prerequisites.ts';
import { type CleanupScope, startCluster, temporaryDirectory } from '../../support/processes.ts';

async function startedWith(scope: CleanupScope, env: Readonly<Record<string, string>>) {
  const cluster = await startCluster(scope, { nodes: 1, env });
  const threads = await readdir(`/proc/${cluster.nodes()[0]?.pid}/task`);
  return { isLarge: threads.length > POOL_THREADS, warns: (await readFile(cluster.logFile('n1'), 'utf8')).includes('thread-pool-small') };
}

test('a node enlarges its thread pool, and warns if a preloaded module has started it', { skip: needs('Linux') }, async (t) => {
  const preload = join(await temporaryDirectory(t), 'preload.cjs');
  await writeFile(preload, "require('node:crypto').randomBytes(1, () => {});");
  const early = { NODE_OPTIONS: `--require ${preload}` };
  for (const env of [{}, { UV_THREADPOOL_SIZE: '4' }, { ...early, UV_THREADPOOL_SIZE: `${POOL_THREADS}` }])
    assert.deepEqual(await startedWith(t, env), { isLarge: true, warns: false });
  assert.deepEqual(await startedWith(t, early), { isLarge: false, warns: true });
});

test('a write overtakes queued reads, and closing a file waits for them', { skip: needs('GCC with glibc') }, async (t) => {
  const { directory, env } = await networkVolume(t, { delayMs: 200 });
  const program = `
    const { nodeDisk } = await import('${new URL('../../../log/disk/node-disk.js', import.meta.url)}');
    const file = await nodeDisk({ readsMax: Number(process.argv[1]) }).open(process.argv[2], { create: true });
    let reads = 0;
    const all = Promise.all(Array.from({ length: 24 }, () => file.read(0, 1).then(() => reads++)));
    await file.write(0, [Uint8Array.of(1)]);
    console.log(reads < 12 ? 'overtook' : 'waited');
    await Promise.all([file.close(), all]);`;
  const writeWith = async (readsMax: string): Promise<string> => {
    const words = ['--input-type=module', '--eval', program, readsMax, join(directory, readsMax)];
    return (await promisify(execFile)(process.execPath, words, { env })).stdout.trim();
  };
  assert.deepEqual(await Promise.all(['3', '24'].map(writeWith)), ['overtook', 'waited']);
});
