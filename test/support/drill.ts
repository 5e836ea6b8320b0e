// Lets a test of a restored history use its cluster at once. The fence, the pause and drills have their own tests.
import { readdir } from 'node:fs/promises';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { readOrigin, writeRestoredFrom } from '../../log/identity/backup-markers-file.ts';

/** The flag that makes a restore a drill, unless these words make it a recovery. */
export function drillUnlessReplacing(words: readonly string[]): string[] {
  return words.includes('--replace') ? [] : ['--drill'];
}

/**
 * Gives a drill that has not started version 1 of `restored-from`, so that it serves every client without a pause.
 * A recovery stays as it is.
 */
export async function liftDrill(data: string): Promise<void> {
  const { restoredFrom } = await readOrigin(nodeDisk(), data, new Set(await readdir(data)));
  if (restoredFrom?.isDrill) await writeRestoredFrom(nodeDisk(), data, { digest: restoredFrom.digest, isComplete: true });
}
