// Makes the files below a path hang, crawl or fill up for real processes, through faulty-volume.c.
import { execFileSync } from 'node:child_process';
import { rename, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { type CleanupScope, temporaryDirectory } from './processes.ts';

export interface FaultyVolume {
  /** The variables of a process that is subject to the faults. */
  readonly env: Readonly<Record<string, string>>;
  /** Replaces the previous fault. Without `pid`, it applies to all processes. */
  inject(fault: 'hung' | 'slow' | 'full', pathPrefix: string, pid?: number): Promise<void>;
  heal(): Promise<void>;
}

/** Needs `GCC with glibc`. */
export async function faultyVolume(scope: CleanupScope): Promise<FaultyVolume> {
  const directory = await temporaryDirectory(scope);
  const env = { LD_PRELOAD: join(directory, 'faults.so'), FAULTY_VOLUME: join(directory, 'fault') };
  execFileSync('gcc', ['-shared', '-fPIC', '-o', env.LD_PRELOAD, 'test/support/faulty-volume.c', '-ldl']);
  return {
    env,
    heal: () => rm(env.FAULTY_VOLUME, { force: true }),
    inject: async (fault, pathPrefix, pid = 0) => {
      await symlink(`${fault} ${pid} ${pathPrefix}`, join(directory, 'next'));
      await rename(join(directory, 'next'), env.FAULTY_VOLUME);
    },
  };
}
