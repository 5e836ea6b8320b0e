// Two marker files: `backup-of` marks a directory as the backup of a cluster, and `restored-from` marks a node's
// directory as the target of a restore. They are written before anything else in the directory. data-directory.ts
// enforces them at startup. See FORMAT.md ("Backups").
import type { Disk } from '../../consensus/ports/disk.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { readSmallFile, removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { checksum } from '../format/bytes.ts';
import { corrupt, unknownVersion } from '../format/errors.ts';

export const BACKUP_OF_FILE = 'backup-of';
export const RESTORED_FROM_FILE = 'restored-from';

const VERSION = 1;
/** The version of `restored-from` for a paused restore. Earlier releases would ignore the pause, and refuse it. */
const PAUSED_VERSION = 2;
/** The version for a drill, which is paused too. Earlier releases would serve every client, and refuse it. */
const DRILL_VERSION = 3;
const BYTES_MAX = 1024;
const VERSION_LINE = /^ledgerline (?:backup-of|restored-from) ([0-9]+)\n/;
const BACKUP_OF = /^ledgerline backup-of 1\ncluster ([0-9a-f]{64})\n$/;
const RESTORED_FROM = /^ledgerline restored-from ([123])\nbackup ([0-9a-f]{64})\nstate (under-way|complete)\n$/;

/** The backup that a node was restored from. The node must not start while `isComplete` is false. */
export interface RestoredFrom {
  /** Digest of the backup's history, 64 hexadecimal digits. */
  readonly digest: string;
  readonly isComplete: boolean;
  /** Set when a paused restore completes. */
  readonly isPaused?: boolean | undefined;
  /** Set when a drill completes. It implies `isPaused`. */
  readonly isDrill?: boolean | undefined;
}

export interface Origin {
  /** Id of the cluster that this directory is a backup of. */
  readonly backupOf: string | undefined;
  readonly restoredFrom: RestoredFrom | undefined;
}

/** Reads the markers that exist among `names`, the directory's files. Throws `CORRUPT` or `VERSION`. */
export async function readOrigin(disk: Disk, directory: string, names: ReadonlySet<string>): Promise<Origin> {
  const read = (name: string, pattern: RegExp, versionMax = VERSION) =>
    names.has(name) ? readLines(disk, `${directory}/${name}`, { pattern, versionMax }) : Promise.resolve(undefined);
  const backup = await read(BACKUP_OF_FILE, BACKUP_OF);
  const restored = await read(RESTORED_FROM_FILE, RESTORED_FROM, DRILL_VERSION);
  return {
    backupOf: backup?.[1],
    restoredFrom:
      restored === undefined
        ? undefined
        : {
            digest: defined(restored[2], 'a digest'),
            isComplete: restored[3] === 'complete',
            ...(Number(restored[1]) >= PAUSED_VERSION && { isPaused: true }),
            ...(Number(restored[1]) === DRILL_VERSION && { isDrill: true }),
          },
  };
}

/** Whether the marker is that of a complete, paused restore of this kind. Its digest does not cover the kind. */
export function isCompleteAs(restoredFrom: RestoredFrom | undefined, { isDrill }: { readonly isDrill: boolean }): boolean {
  return restoredFrom?.isComplete === true && restoredFrom.isPaused === true && (restoredFrom.isDrill === true) === isDrill;
}

/** Writes the marker durably. */
export async function writeBackupOf(disk: Disk, directory: string, cluster: string): Promise<void> {
  await write(disk, { directory, name: BACKUP_OF_FILE }, `ledgerline backup-of ${VERSION}\ncluster ${cluster}\n`);
}

/** Writes the marker durably, replacing any existing one. */
export async function writeRestoredFrom(disk: Disk, directory: string, restoredFrom: RestoredFrom): Promise<void> {
  const { digest, isComplete, isPaused, isDrill } = restoredFrom;
  const state = isComplete ? 'complete' : 'under-way';
  const version = isDrill ? DRILL_VERSION : isPaused ? PAUSED_VERSION : VERSION;
  await write(disk, { directory, name: RESTORED_FROM_FILE }, `ledgerline restored-from ${version}\nbackup ${digest}\nstate ${state}\n`);
}

async function write(disk: Disk, location: { readonly directory: string; readonly name: string }, body: string): Promise<void> {
  await removeUnfinished(disk, location);
  await writeSmallFile(disk, location, Buffer.from(`${body}${checksumLine(body)}`, 'latin1'));
}

function removeUnfinished(disk: Disk, { directory, name }: { readonly directory: string; readonly name: string }): Promise<void> {
  return removeIfExists(disk, `${directory}/${name}${TEMPORARY_SUFFIX}`);
}

/** Verifies the checksum line and matches the rest of the file against `pattern`. */
async function readLines(
  disk: Disk,
  file: string,
  { pattern, versionMax }: { readonly pattern: RegExp; readonly versionMax: number },
): Promise<RegExpExecArray> {
  const text = Buffer.from(await readSmallFile(disk, file, BYTES_MAX)).toString('latin1');
  const at = text.lastIndexOf('checksum ');
  const body = text.slice(0, Math.max(0, at));
  if (at < 0 || text.slice(at) !== checksumLine(body)) throw corrupt('the backup marker file is damaged', { file });
  const version = Number(VERSION_LINE.exec(body)?.[1] ?? VERSION);
  if (version < VERSION || version > versionMax)
    throw unknownVersion(`it has format ${version}, this version supports ${versionMax}`, { file });
  const match = pattern.exec(body);
  if (match === null) throw corrupt('the backup marker file has invalid values', { file });
  return match;
}

function checksumLine(body: string): string {
  return `checksum ${checksum(Buffer.from(body, 'latin1')).toString(16).padStart(8, '0')}\n`;
}
