// A directory with the latency of a network volume and no page cache, for real processes, through network-volume.c.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, realpath, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type CleanupScope, temporaryDirectory } from './processes.ts';

export interface NetworkVolume {
  readonly directory: string;
  /** The variables of a process that is subject to the delay. */
  readonly env: Readonly<Record<string, string>>;
  /** The reads of key runs that all such processes have started. */
  keyReads(): number;
}

/** Needs `GCC with glibc`. Pass `directory` and `env` to `startCluster`. */
export async function networkVolume(scope: CleanupScope, { delayMs }: { readonly delayMs: number }): Promise<NetworkVolume> {
  const parent = await realpath(await temporaryDirectory(scope));
  const env = {
    LD_PRELOAD: join(parent, 'delay.so'),
    VOLUME_PATH: join(parent, 'volume'),
    VOLUME_COUNTER: join(parent, 'counter'),
    VOLUME_DELAY_MICROS: `${Math.round(delayMs * 1000)}`,
    // io_uring would bypass the C library.
    UV_USE_IO_URING: '0',
  };
  await mkdir(env.VOLUME_PATH);
  await writeFile(env.VOLUME_COUNTER, new BigUint64Array(1));
  execFileSync('gcc', ['-shared', '-fPIC', '-o', env.LD_PRELOAD, 'test/support/network-volume.c', '-ldl']);
  return { directory: env.VOLUME_PATH, env, keyReads: () => Number(readFileSync(env.VOLUME_COUNTER).readBigUInt64LE()) };
}
