// Recognizes a volume that is not mounted. Its mount point looks like an unused directory, in which a node would start
// an empty ledger that pays old idempotency keys again. Only the volumes of /etc/fstab are known.
import { readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';

/** Both files have the format of fstab(5). */
const MOUNT_TABLES = { configured: '/etc/fstab', mounted: '/proc/self/mounts' };
/** These never hold an earlier ledger. */
const VOLATILE_TYPES = ['tmpfs', 'ramfs', 'swap'];

export const MOUNT_REMEDY = 'Mount the volume, or remove it from /etc/fstab if it is no longer used.';

/** The mount point of the unmounted volume that would contain `path`, which need not exist. */
export async function findUnmountedVolume(path: string, tables = MOUNT_TABLES): Promise<string | undefined> {
  const [configured, mounted] = await Promise.all([readTable(tables.configured), readTable(tables.mounted)]);
  if (configured === undefined || mounted === undefined) return undefined;
  const mountedPoints = new Set(mounted.map(({ point }) => point));
  // A mounted volume may hang, so its path is not resolved.
  const absent = configured.filter(({ point, type }) => !mountedPoints.has(point) && !VOLATILE_TYPES.includes(type));
  const absentPoints = await Promise.all(absent.map(({ point }) => withoutLinks(point)));
  for (let at = await withoutLinks(resolve(path)); at !== dirname(at) && !mountedPoints.has(at); at = dirname(at))
    if (absentPoints.includes(at)) return at;
  return undefined;
}

/** `undefined` if the system has no such file. */
async function readTable(file: string): Promise<{ readonly point: string; readonly type: string }[] | undefined> {
  const text = await readFile(file, 'utf8').catch(() => undefined);
  return text?.split('\n').flatMap((line) => {
    const [device = '', point = '', type = ''] = line.trim().split(/\s+/);
    if (device.startsWith('#') || !point.startsWith('/')) return [];
    return { point: resolve(point.replace(/\\([0-7]{3})/g, (_, octal) => String.fromCharCode(Number.parseInt(octal, 8)))), type };
  });
}

/** Resolves the symbolic links in the part of an absolute path that exists. */
async function withoutLinks(path: string): Promise<string> {
  let rest = '';
  for (let at = path; at !== dirname(at); at = dirname(at)) {
    const real = await realpath(at).catch(() => undefined);
    if (real !== undefined) return join(real, rest);
    rest = join(basename(at), rest);
  }
  return path;
}
