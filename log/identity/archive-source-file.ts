// The `archive-source` file: for a node that was restored from an archive, where the history before its log is. This
// module does not contact the archive. See FORMAT.md ("Data directory").

import { createHash } from 'node:crypto';
import type { Disk } from '../../consensus/ports/disk.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { LogBase } from '../../consensus/vocabulary/types.ts';
import { readSmallFile, removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { LogError, unknownVersion } from '../format/errors.ts';
import { baseJson, HEX_64, integersAt, listOf, logBaseOf, recordOf, stringAt } from '../format/json-fields.ts';

export const ARCHIVE_SOURCE_FILE = 'archive-source';
export const COPY_ARCHIVE_SOURCE = 'Replace it with a copy from another restored node of the cluster.';
const VERSION = 1;
/** Each earlier archive takes about 150 bytes for each partition. */
const BYTES_MAX = 16 * 1024 * 1024;
const FIRST_LINE = /^ledgerline archive-source ([0-9]+) ([0-9a-f]{64})\n/;
const CREDENTIALS = ['static', 'instance', 'container', 'web-identity'] as const;

/** `settings` and `earlier` have the shapes of `StoreSettings` and `EarlierArchive` in log/archive, a higher layer. */
export interface ArchiveSource {
  /** How the restore reached the archive. It contains no secret. */
  readonly settings: {
    readonly url: string;
    readonly endpoint?: string | undefined;
    readonly region?: string | undefined;
    readonly pathStyle?: boolean | undefined;
    readonly credentials?: (typeof CREDENTIALS)[number] | undefined;
    readonly proxy?: string | undefined;
  };
  /** The absolute path of the key of an encrypted archive. */
  readonly keyFile?: string | undefined;
  /** The archive at `settings.url`, followed by those that precede it. */
  readonly earlier: readonly {
    readonly url: string;
    readonly cluster: string;
    readonly through: readonly LogBase[];
    readonly restoredOffsets: readonly number[];
  }[];
}

/** Writes the file durably, replacing any existing one. */
export async function writeArchiveSource(disk: Disk, directory: string, source: ArchiveSource): Promise<void> {
  const text = Buffer.from(JSON.stringify(archiveSourceJson(source)));
  const firstLine = Buffer.from(`ledgerline archive-source ${VERSION} ${digestOf(text)}\n`);
  await removeIfExists(disk, `${directory}/${ARCHIVE_SOURCE_FILE}${TEMPORARY_SUFFIX}`);
  await writeSmallFile(disk, { directory, name: ARCHIVE_SOURCE_FILE }, Buffer.concat([firstLine, text]));
}

/** Returns `undefined` if the file is not among `names`, the directory's files. Throws `CORRUPT` or `VERSION`. */
export async function readArchiveSource(disk: Disk, directory: string, names: ReadonlySet<string>): Promise<ArchiveSource | undefined> {
  if (!names.has(ARCHIVE_SOURCE_FILE)) return undefined;
  const file = `${directory}/${ARCHIVE_SOURCE_FILE}`;
  const damaged = (what: string, cause?: unknown) =>
    new LogError('CORRUPT', { what: `the archive-source file ${what}`, next: COPY_ARCHIVE_SOURCE, location: { file }, cause });
  const contents = Buffer.from(await readSmallFile(disk, file, BYTES_MAX));
  const first = FIRST_LINE.exec(contents.toString('latin1'));
  if (first === null) throw damaged('has no valid first line');
  const text = contents.subarray(first[0].length);
  if (digestOf(text) !== first[2]) throw damaged('does not match its digest');
  const version = Number(first[1]);
  if (version !== VERSION)
    throw unknownVersion(`the archive-source file has format ${version}, this version supports ${VERSION}`, { file });
  try {
    return archiveSourceOf(recordOf(JSON.parse(text.toString('utf8'))));
  } catch (cause) {
    throw damaged(`has invalid values: ${messageOf(cause)}`, cause);
  }
}

export function archiveSourceJson({ settings, keyFile, earlier }: ArchiveSource): Record<string, unknown> {
  const { url, endpoint, region, pathStyle, credentials, proxy } = settings;
  return {
    settings: { url, endpoint, region, pathStyle, credentials, proxy },
    keyFile,
    earlier: earlier.map((archive) => ({
      url: archive.url,
      cluster: archive.cluster,
      through: archive.through.map(baseJson),
      restoredOffsets: archive.restoredOffsets,
    })),
  };
}

/** Throws `TypeError`. */
export function archiveSourceOf(body: Record<string, unknown>): ArchiveSource {
  const settings = recordOf(body.settings);
  const { pathStyle } = settings;
  if (pathStyle !== undefined && typeof pathStyle !== 'boolean') throw new TypeError('pathStyle is invalid');
  const credentials = CREDENTIALS.find((known) => known === settings.credentials);
  if (credentials !== settings.credentials) throw new TypeError('credentials is invalid');
  return {
    settings: {
      url: stringAt(settings, 'url', /./),
      ...optionalString(settings, 'endpoint'),
      ...optionalString(settings, 'region'),
      ...(pathStyle === undefined ? {} : { pathStyle }),
      ...(credentials === undefined ? {} : { credentials }),
      ...optionalString(settings, 'proxy'),
    },
    ...optionalString(body, 'keyFile'),
    earlier: listOf(body.earlier)
      .map(recordOf)
      .map((archive) => ({
        url: stringAt(archive, 'url', /./),
        cluster: stringAt(archive, 'cluster', HEX_64),
        through: listOf(archive.through).map(logBaseOf),
        restoredOffsets: integersAt(archive, 'restoredOffsets'),
      })),
  };
}

function optionalString(record: Record<string, unknown>, key: string): Record<string, string> {
  return record[key] === undefined ? {} : { [key]: stringAt(record, key, /./) };
}

function digestOf(text: Uint8Array): string {
  return createHash('sha256').update(text).digest('hex');
}
