// Determines whether a process has a data directory open. Linux lists all held locks in /proc/locks. Without that file,
// as on macOS, the lock itself is tested.

import { readdir, readFile, readlink, stat } from 'node:fs/promises';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { hasCode, unless } from '../format/errors.ts';
import { KEY_INDEX_DIRECTORY } from '../level/directories.ts';

/** Without /proc, the `pid` is unknown, and so is the result if the lock cannot be tested. */
export type InUse =
  | { readonly kind: 'free' }
  | { readonly kind: 'in-use'; readonly pid: number | 'unknown' }
  | { readonly kind: 'unknown'; readonly why: string };

/**
 * Finds the holder of the key index's LevelDB lock, which protects the whole directory. Processes on other machines or
 * in other PID namespaces are not visible, so for a shared disk the operator must ensure that the node is stopped.
 */
export async function findLockHolder(path: string): Promise<InUse> {
  const lock = `${path}/${KEY_INDEX_DIRECTORY}/LOCK`;
  let file: { readonly dev: bigint; readonly ino: bigint };
  try {
    file = await stat(lock, { bigint: true });
  } catch (error) {
    if (hasCode(error, 'ENOENT') || hasCode(error, 'ENOTDIR')) return { kind: 'free' };
    throw error;
  }
  let table: string;
  try {
    table = await readFile('/proc/locks', 'utf8');
  } catch {
    return testLock(lock);
  }
  for (const holder of holdersOf(table, file)) {
    if (holder.isSameDevice || (await hasOpen(holder.pid, lock))) return { kind: 'in-use', pid: holder.pid };
  }
  return { kind: 'free' };
}

async function testLock(lock: string): Promise<InUse> {
  try {
    const { isLockedByOtherProcess } = await import('../level/lock-probe.ts');
    return (await isLockedByOtherProcess(lock)) ? { kind: 'in-use', pid: 'unknown' } : { kind: 'free' };
  } catch (error) {
    return { kind: 'unknown', why: messageOf(error instanceof Error ? (error.cause ?? error) : error) };
  }
}

/**
 * Lists the processes that hold a lock on this inode. On multi-device file systems, the device number in /proc/locks
 * can differ from the one that `stat` reports.
 */
export function holdersOf(
  table: string,
  file: { readonly dev: bigint; readonly ino: bigint },
): { readonly pid: number; readonly isSameDevice: boolean }[] {
  const holders: { pid: number; isSameDevice: boolean }[] = [];
  for (const line of table.split('\n')) {
    const match = /(?:POSIX|OFDLCK|FLOCK) .* (-?\d+) ([0-9a-f]+):([0-9a-f]+):(\d+) /.exec(line);
    if (match === null || BigInt(match[4] ?? '') !== file.ino || line.includes('->')) continue;
    const [, pid, major, minor] = match;
    const isSameDevice = BigInt(`0x${major}`) === majorOf(file.dev) && BigInt(`0x${minor}`) === minorOf(file.dev);
    holders.push({ pid: Number(pid), isSameDevice });
  }
  return holders;
}

function majorOf(device: bigint): bigint {
  return ((device >> 8n) & 0xfffn) | ((device >> 32n) & ~0xfffn);
}

function minorOf(device: bigint): bigint {
  return (device & 0xffn) | ((device >> 12n) & ~0xffn);
}

/** Whether a process has the file open. Returns true if that cannot be determined. */
export async function hasOpen(pid: number, path: string): Promise<boolean> {
  const directory = `/proc/${pid}/fd`;
  try {
    for (const name of await readdir(directory)) {
      // The process may have closed this descriptor since the listing.
      const target = await unless('ENOENT', readlink(`${directory}/${name}`));
      if (target === path) return true;
    }
    return false;
  } catch (error) {
    return !hasCode(error, 'ENOENT');
  }
}
