// Resolves the `archive` and `history` sections of the configuration, and derives the storage settings that keep the
// log within its size limit. It loads no store client, and makes no request.
import type { Retention } from '../../../consensus/ports/storage-options.ts';
import { SEGMENT_BYTES, SNAPSHOT_INTERVAL_BYTES, SNAPSHOT_INTERVALS_MAX } from '../../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { type ArchiveUrl, parseArchiveUrl } from '../../../log/archive/stores/archive-url.ts';
import type { StoreSettings } from '../../../log/archive/stores/object-store.ts';
import { inapplicableSetting } from '../../shared/store-settings.ts';

const MiB = 1024 * 1024;

export const SNAPSHOT_INTERVAL_BYTES_MIN = 64 * 1024;

/** The default of `archive.cache`. It also applies to a restored node without that section. */
export const ARCHIVE_CACHE_BYTES = 128 * MiB;

export interface ArchiveConfig {
  /** `url` is normalized. */
  readonly settings: StoreSettings;
  /** An absolute path, or `undefined` if the archive is not encrypted. */
  readonly keyFile: string | undefined;
  /** Further keys to try on other archives. */
  readonly formerKeyFiles?: readonly string[];
  /** The memory for archived chunks, shared by all partitions. */
  readonly cacheBytes: number;
}

/** The `archive` section, as the schema returns it. */
interface Section extends StoreSettings {
  readonly keyFile?: string | undefined;
  readonly formerKeyFiles?: readonly string[] | undefined;
  readonly cache: number;
}

interface Sections {
  readonly storage: { readonly retention: Retention; readonly snapshotInterval?: number | undefined };
  readonly archive?: Section | undefined;
}

interface Surroundings {
  /** The file or variable that set `archive.url`. */
  readonly origin: string;
  readonly configError: (message: string, cause?: unknown) => Error;
  /** Resolves the path in a key. */
  readonly pathAt: (key: string, text: string) => string;
}

/** Throws a `CommandError` if the URL is invalid, or a setting cannot apply to it. */
export function archiveConfigOf(section: Section, { origin, pathAt, configError }: Surroundings): ArchiveConfig {
  const { keyFile, formerKeyFiles, cache, ...settings } = section;
  const location = locationOf(settings.url, { key: 'archive.url', origin, configError });
  checkApplicable(settings, { section: 'archive', configError });
  if (settings.kmsKeyId !== undefined && settings.serverSideEncryption === 'AES256')
    throw configError('archive.kmsKeyId: expected no key, because archive.serverSideEncryption is AES256');
  return {
    settings: { ...settings, url: location.url },
    keyFile: keyFile === undefined ? undefined : pathAt('archive.keyFile', keyFile),
    ...(formerKeyFiles && { formerKeyFiles: formerKeyFiles.map((file, at) => pathAt(`archive.formerKeyFiles[${at}]`, file)) }),
    cacheBytes: cache,
  };
}

export interface HistoryConfig {
  /** `knownAs` is the URL under which the cluster knows the archive. */
  readonly archives: readonly (Pick<ArchiveConfig, 'settings' | 'keyFile'> & { readonly knownAs: string })[];
  /** By partition, the last offset whose loss the operator has accepted. */
  readonly lostThrough: Readonly<Record<string, number>>;
}

/** The `history` section, as the schema returns it. */
interface HistorySection extends Pick<HistoryConfig, 'lostThrough'> {
  readonly archives: readonly (Omit<Section, 'cache'> & { readonly movedFrom?: string | undefined })[];
}

/** Throws like `archiveConfigOf`. */
export function historyConfigOf({ archives, lostThrough }: HistorySection, surroundings: Surroundings): HistoryConfig {
  return {
    archives: archives.map(({ keyFile, movedFrom, ...settings }, at) => {
      const urlAt = (name: string, url: string) => locationOf(url, { ...surroundings, key: `history.archives[${at}].${name}` }).url;
      const url = urlAt('url', settings.url);
      checkApplicable(settings, { ...surroundings, section: `history.archives[${at}]` });
      return {
        settings: { ...settings, url },
        keyFile: keyFile === undefined ? undefined : surroundings.pathAt(`history.archives[${at}].keyFile`, keyFile),
        knownAs: movedFrom === undefined ? url : urlAt('movedFrom', movedFrom),
      };
    }),
    lostThrough,
  };
}

function locationOf(
  url: string,
  { key, origin, configError }: Pick<Surroundings, 'origin' | 'configError'> & { readonly key: string },
): ArchiveUrl {
  try {
    return parseArchiveUrl(url);
  } catch (cause) {
    throw configError(`${origin}: ${key}: ${messageOf(cause)}`, cause);
  }
}

function checkApplicable(
  settings: StoreSettings,
  { section, configError }: Pick<Surroundings, 'configError'> & { readonly section: string },
): void {
  const found = inapplicableSetting(settings);
  if (found !== undefined) throw configError(`${section}.${found.key}: ${found.problem}; ${found.next}`);
}

export interface LogSizing {
  readonly retention: Retention;
  readonly snapshotIntervalBytes: number;
  /** `undefined` for the default. */
  readonly segmentBytes: number | undefined;
}

/**
 * Without an archive, `retention.bytes` is the history to keep, and the log exceeds it between compactions. With an
 * archive, it is a ceiling. Compaction runs after each snapshot and deletes whole segments, so both must be small
 * relative to the limit, and compaction must leave room for the growth until the next one.
 */
export function logSizingOf({ storage: { retention, snapshotInterval }, archive }: Sections): LogSizing {
  if (archive === undefined || retention.keep !== 'bytes')
    return { retention, snapshotIntervalBytes: snapshotInterval ?? SNAPSHOT_INTERVAL_BYTES, segmentBytes: undefined };
  const { bytes } = retention;
  const segmentBytes = Math.min(SEGMENT_BYTES, Math.max(1, Math.floor(bytes / 8 / MiB)) * MiB);
  const snapshotIntervalBytes =
    snapshotInterval ?? Math.min(SNAPSHOT_INTERVAL_BYTES, Math.max(SNAPSHOT_INTERVAL_BYTES_MIN, Math.floor(bytes / 16)));
  const headroomBytes = Math.min(Math.floor(bytes / 2), 2 * segmentBytes + (SNAPSHOT_INTERVALS_MAX + 1) * snapshotIntervalBytes);
  return { retention: { keep: 'bytes', bytes: bytes - headroomBytes }, snapshotIntervalBytes, segmentBytes };
}
