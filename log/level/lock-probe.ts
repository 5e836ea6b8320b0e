// Tests the lock of a LevelDB store without opening the store. Node.js cannot lock a file, so an empty scratch store
// does it, whose LOCK is a symlink to the real one.
import { mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Level } from 'level';
import { hasCode } from '../format/errors.ts';

/**
 * Whether another process holds the lock on `file`, which this call takes for a few milliseconds if it is free. Rejects
 * without write permission on the file. This process must not hold the lock: POSIX releases it with any descriptor.
 */
export async function isLockedByOtherProcess(file: string): Promise<boolean> {
  const scratch = await mkdtemp(join(tmpdir(), '.ledgerline-lock-'));
  try {
    await symlink(resolve(file), join(scratch, 'LOCK'));
    const level = new Level(scratch);
    await level.open();
    await level.close();
    return false;
  } catch (error) {
    if (error instanceof Error && hasCode(error.cause, 'LEVEL_LOCKED')) return true;
    throw error;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}
