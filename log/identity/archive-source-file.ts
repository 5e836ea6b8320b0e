// The `archive-source` file: which archives hold the history before a node's log. It names the archive from which the
// node was restored, and those of its own cluster. This module contacts none. See FORMAT.md ("Data directory").

import type { Disk } from '../../consensus/ports/disk.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { LogBase } from '../../consensus/vocabulary/types.ts';
import { readSmallFile, removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { LogError, unknownVersion } from '../format/errors.ts';
import { baseJson, HEX_64, integerAt, integersAt, listOf, logBaseOf, recordOf, sha256, stringAt } from '../format/json-fields.ts';

export const ARCHIVE_SOURCE_FILE = 'archive-source';
export const COPY_ARCHIVE_SOURCE = 'Replace it with a copy from another node of the cluster, a restored one if this node was restored.';
const VERSION = 1;
/** Each earlier archive takes about 150 bytes for each partition. */
const BYTES_MAX = 16 * 1024 * 1024;
const FIRST_LINE = /^ledgerline archive-source ([0-9]+) ([0-9a-f]{64})\n/;
const CREDENTIALS = ['static', 'instance', 'container', 'web-identity'] as const;

/** How an archive is reached. It contains no secret. */
export interface ArchiveAccess {
  /** It has the shape of `StoreSettings` in log/archive, a higher layer. */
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
}

/** An archive of the node's own cluster. */
export interface RecordedArchive extends ArchiveAccess {
  /** For each partition in order, the index that precedes its first chunk, or `null` if the node has seen none. */
  readonly starts: readonly (number | null)[];
  /** By partition number, the newest chunk that is known to be lost. */
  readonly holes?: Readonly<Record<number, LostChunk>>;
}

/** The number of a chunk, and the index of its last entry. */
export type LostChunk = Readonly<Record<'chunk' | 'index', number>>;

/** The archive from which a node was restored. */
export interface ArchiveSource extends ArchiveAccess {
  /** The archive at `settings.url`, followed by those that precede it, in the shape of `EarlierArchive`. */
  readonly earlier: readonly {
    readonly url: string;
    readonly cluster: string;
    readonly through: readonly LogBase[];
    readonly restoredOffsets: readonly number[];
  }[];
}

export interface ArchiveRecord {
  readonly source: ArchiveSource | undefined;
  /** Newest first. */
  readonly own: readonly RecordedArchive[];
}

/** Writes the file of a restored node durably, replacing any existing one. */
export function writeArchiveSource(disk: Disk, directory: string, source: ArchiveSource): Promise<void> {
  return writeArchiveRecord(disk, directory, { source, own: [] });
}

/** Writes the file durably, replacing any existing one. The record must name an archive. */
export async function writeArchiveRecord(disk: Disk, directory: string, { source, own }: ArchiveRecord): Promise<void> {
  // Version 0.2.0 requires the keys of a source, and ignores one without `earlier`.
  const body = archiveSourceJson(source ?? { ...defined(own[0], 'an archive to record'), earlier: [] });
  if (own.length > 0) body.own = own.map((archive) => ({ ...accessJson(archive), starts: archive.starts, holes: archive.holes }));
  const text = Buffer.from(JSON.stringify(body));
  const firstLine = Buffer.from(`ledgerline archive-source ${VERSION} ${sha256(text)}\n`);
  await removeIfExists(disk, `${directory}/${ARCHIVE_SOURCE_FILE}${TEMPORARY_SUFFIX}`);
  await writeSmallFile(disk, { directory, name: ARCHIVE_SOURCE_FILE }, Buffer.concat([firstLine, text]));
}

/** Returns `undefined` if the node was not restored from an archive. Throws like `readArchiveRecord`. */
export async function readArchiveSource(disk: Disk, directory: string, names: ReadonlySet<string>): Promise<ArchiveSource | undefined> {
  return (await readArchiveRecord(disk, directory, names))?.source;
}

/** Returns `undefined` if the file is not among `names`, the directory's files. Throws `CORRUPT` or `VERSION`. */
export async function readArchiveRecord(disk: Disk, directory: string, names: ReadonlySet<string>): Promise<ArchiveRecord | undefined> {
  if (!names.has(ARCHIVE_SOURCE_FILE)) return undefined;
  const file = `${directory}/${ARCHIVE_SOURCE_FILE}`;
  const damaged = (what: string, cause?: unknown) =>
    new LogError('CORRUPT', { what: `the archive-source file ${what}`, next: COPY_ARCHIVE_SOURCE, location: { file }, cause });
  const contents = Buffer.from(await readSmallFile(disk, file, BYTES_MAX));
  const first = FIRST_LINE.exec(contents.toString('latin1'));
  if (first === null) throw damaged('has no valid first line');
  const text = contents.subarray(first[0].length);
  if (sha256(text) !== first[2]) throw damaged('does not match its digest');
  const version = Number(first[1]);
  if (version !== VERSION)
    throw unknownVersion(`the archive-source file has format ${version}, this version supports ${VERSION}`, { file });
  try {
    const body = recordOf(JSON.parse(text.toString('utf8')));
    const source = archiveSourceOf(body);
    const own = listOf(body.own ?? []).map((value) => recordedArchiveOf(recordOf(value)));
    return { source: own.length > 0 && source.earlier.length === 0 ? undefined : source, own };
  } catch (cause) {
    throw damaged(`has invalid values: ${messageOf(cause)}`, cause);
  }
}

function accessJson({ settings, keyFile }: ArchiveAccess): Record<string, unknown> {
  const { url, endpoint, region, pathStyle, credentials, proxy } = settings;
  return { settings: { url, endpoint, region, pathStyle, credentials, proxy }, keyFile };
}

export function archiveSourceJson(source: ArchiveSource): Record<string, unknown> {
  return {
    ...accessJson(source),
    earlier: source.earlier.map((archive) => ({
      url: archive.url,
      cluster: archive.cluster,
      through: archive.through.map(baseJson),
      restoredOffsets: archive.restoredOffsets,
    })),
  };
}

function accessOf(body: Record<string, unknown>): ArchiveAccess {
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
  };
}

function recordedArchiveOf(body: Record<string, unknown>): RecordedArchive {
  const starts = listOf(body.starts).map((start) => (start === null ? null : integerAt({ start }, 'start')));
  const holes = recordOf(body.holes ?? {});
  const lostChunkOf = (hole: Record<string, unknown>): LostChunk => ({ chunk: integerAt(hole, 'chunk'), index: integerAt(hole, 'index') });
  const entries = Object.entries(holes).map(([partition, hole]) => [partition, lostChunkOf(recordOf(hole))]);
  return { ...accessOf(body), starts, ...(entries.length > 0 && { holes: Object.fromEntries(entries) }) };
}

/** Throws `TypeError`. */
export function archiveSourceOf(body: Record<string, unknown>): ArchiveSource {
  return {
    ...accessOf(body),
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
