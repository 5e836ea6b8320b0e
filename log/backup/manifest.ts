// The manifest of a backup: a JSON file that identifies the cluster and its history, and lists the files with their
// digests. A save writes it last and atomically. Everything that it lists is complete, and stays valid during a later
// save. See FORMAT.md ("Backups").

import { type ClusterFormat, isClusterFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { ClusterLimits, LogBase } from '../../consensus/vocabulary/types.ts';
import { readSmallFile, removeIfExists, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { type Ancestry, ancestryField, ancestryIn } from '../format/ancestry.ts';
import { fromHex, toHex } from '../format/bytes.ts';
import { LogError, unknownVersion, unless } from '../format/errors.ts';
import { baseJson, HEX_64, integerAt, limitsJson, limitsOf, listOf, logBaseOf, recordOf, sha256, stringAt } from '../format/json-fields.ts';
import { type RestoreKind, restoreKindOf } from '../format/restore-kind.ts';
import { type ArchiveSource, archiveSourceJson, archiveSourceOf } from '../identity/archive-source-file.ts';
import { DATA_DIRECTORY_FORMAT } from '../identity/format-file.ts';
import { isInherited } from './archive-link.ts';

export const MANIFEST_FILE = 'manifest.json';
const FORMAT = 'ledgerline backup';
/** The format for the backup of a drill. Earlier releases would restore it as a ledger, and refuse it. */
const DRILL_FORMAT = 'ledgerline drill backup';
/** The version that is hashed into the history digest. It is fixed, so the digest is the same in every format. */
const HISTORY_VERSION = 1;
/** A terabyte in 64 MiB segments needs a manifest of about 4 MiB. */
const BYTES_MAX = 64 * 1024 * 1024;
const DATA_NAME = /^data-[0-9]{4}$/;
const FILE_NAME = /^partition-[0-9]{4}\/[0-9]{16}(?:-[0-9a-f]{8}\.segment|\.snapshot)$/;

/** A file of the backup. Anything after the first `bytes` bytes belongs to a later save and is ignored. */
export interface BackupFile {
  /** Relative to the data directory of the backup. */
  readonly name: string;
  readonly bytes: number;
  /** SHA-256 of the first `bytes` bytes, hexadecimal. */
  readonly sha256: string;
  /** The file is no longer appended to. */
  readonly isSealed: boolean;
}

/** The state digest that the cluster reported for one of its snapshots, for verifying a restored state. */
export interface StateMark {
  readonly index: number;
  readonly stateDigest: Uint8Array;
  readonly stateKeys: number;
}

/** What is known about the end of a partition that was saved from the data directories of stopped nodes. */
export interface FromData {
  /** Everything up to this offset is proven to be committed. Later transactions may be uncommitted. */
  readonly provenOffset: number;
  /** Whether acknowledged transactions after that offset are missing. */
  readonly missing: Missing;
}

const MISSING = ['nothing', 'perhaps', 'certainly'] as const;
export type Missing = (typeof MISSING)[number];

export interface PartitionRange {
  readonly partition: number;
  /** The history starts with the snapshot of this entry. Index 0 if the history is complete. */
  readonly base: LogBase;
  /** The state of the history after its last entry. */
  readonly last: LogBase;
}

/** Everything that identifies a restored history. */
export interface History {
  readonly cluster: string;
  readonly limits: ClusterLimits;
  /** All partitions of the cluster, ascending. */
  readonly partitions: readonly PartitionRange[];
}

export interface BackedUpPartition extends PartitionRange {
  /** The snapshot of `base`, unless its index is 0, followed by the segments in order. */
  readonly files: readonly BackupFile[];
  /** `undefined` if the cluster had no snapshot between `base` and `last`. */
  readonly state: StateMark | undefined;
  /** Absent if the partition was saved from a running cluster, in which case all of it is committed. */
  readonly fromData?: FromData;
}

/** The value of `savedAtIs` which indicates that `savedAt` is the start of the save. */
const BEGINNING = 'beginning';

export interface BackupManifest extends History, RestoreKind {
  /** When the save started, in milliseconds since 1970. The backup contains everything acknowledged before then. */
  readonly savedAt: number;
  /** `savedAt` is the end of the save, which is what earlier versions recorded. The start time is unknown. */
  readonly isEndTime?: true;
  /** Stored as the version of the manifest, so that a release without this format refuses the backup. */
  readonly clusterFormat: ClusterFormat;
  /** Name of the data directory inside the backup. */
  readonly data: string;
  readonly partitions: readonly BackedUpPartition[];
  /** The archive with the history up to each `base`. `earlier` omits that archive, unless `isInherited`. */
  readonly archive?: ArchiveSource;
  /** That of the saved cluster. */
  readonly ancestry?: Ancestry;
  /** The archive in which a restore marks the cluster as replaced. The backup does not depend on it. */
  readonly ownArchive?: ArchiveSource;
}

/** The digest of a history, as 64 hexadecimal digits. A restored cluster records it as its origin. */
export function historyDigest({ cluster, limits, partitions }: History): string {
  const history = {
    format: FORMAT,
    version: HISTORY_VERSION,
    cluster,
    limits: limitsJson(limits),
    partitions: partitions.map(({ partition, base, last }) => ({ partition, base: baseJson(base), last: baseJson(last) })),
  };
  return sha256(JSON.stringify(history));
}

/** Replaces the file atomically. Durable when it resolves. */
export async function writeManifest(disk: Disk, directory: string, manifest: BackupManifest, name = MANIFEST_FILE): Promise<void> {
  await removeIfExists(disk, `${directory}/${name}${TEMPORARY_SUFFIX}`);
  const body = manifestJson(manifest);
  const text = JSON.stringify({ ...body, checksum: sha256(JSON.stringify(body)) }, undefined, 2);
  await writeSmallFile(disk, { directory, name }, Buffer.from(`${text}\n`, 'utf8'));
}

/** Returns `undefined` if the file is absent or is the manifest of a data directory. Throws `CORRUPT`, `VERSION`. */
export async function readManifest(disk: Disk, directory: string, name = MANIFEST_FILE): Promise<BackupManifest | undefined> {
  const file = `${directory}/${name}`;
  const bytes = await unless('ENOENT', readSmallFile(disk, file, BYTES_MAX));
  if (bytes === undefined) return undefined;
  const text = Buffer.from(bytes).toString('utf8');
  let body: Record<string, unknown>;
  try {
    const { checksum, ...rest } = recordOf(JSON.parse(text));
    if (checksum !== sha256(JSON.stringify(rest))) throw new TypeError('it does not match its checksum');
    body = rest;
  } catch (error) {
    throw damaged(file, error);
  }
  if (body.format === DATA_DIRECTORY_FORMAT) return undefined;
  if ((body.format !== FORMAT && body.format !== DRILL_FORMAT) || !isClusterFormat(body.version)) {
    throw unknownVersion(`the manifest has format ${JSON.stringify(body.version)}, this version supports up to ${NEWEST_CLUSTER_FORMAT}`, {
      file,
    });
  }
  try {
    return manifestOf(body, body.version);
  } catch (error) {
    throw damaged(file, error);
  }
}

function damaged(file: string, error: unknown): LogError {
  return new LogError('CORRUPT', {
    what: `the manifest of the backup is damaged: ${messageOf(error)}`,
    next: 'Use another backup, or save again into another directory.',
    location: { file },
    cause: error,
  });
}

function manifestJson(manifest: BackupManifest): Record<string, unknown> {
  const { savedAt, cluster, limits, data, partitions, archive } = manifest;
  return {
    format: manifest.isDrill ? DRILL_FORMAT : FORMAT,
    version: manifest.clusterFormat,
    digest: historyDigest(manifest),
    savedAt: new Date(savedAt).toISOString(),
    savedAtIs: BEGINNING,
    cluster,
    limits: limitsJson(limits),
    data,
    partitions: partitions.map(({ partition, base, last, files, state, fromData }) => ({
      partition,
      base: baseJson(base),
      last: baseJson(last),
      files: files.map(({ name, bytes, sha256: digest, isSealed }) => ({ name, bytes, sha256: digest, isSealed })),
      state: state === undefined ? null : { index: state.index, stateDigest: toHex(state.stateDigest), stateKeys: state.stateKeys },
      ...(fromData === undefined ? {} : { fromData: { provenOffset: fromData.provenOffset, missing: fromData.missing } }),
    })),
    // Version 0.2.0 would take an inherited link under the key `archive` for an archive of this cluster.
    ...(archive === undefined ? {} : { [isInherited(archive) ? 'source' : 'archive']: archiveSourceJson(archive) }),
    ...ancestryField(manifest.ancestry),
    ...(manifest.ownArchive && { ownArchive: archiveSourceJson(manifest.ownArchive) }),
    ...(manifest.wasPaused && { paused: true }),
  };
}

/** Throws `TypeError`. The checksum has been verified, so an invalid value must come from another program. */
function manifestOf(body: Record<string, unknown>, clusterFormat: ClusterFormat): BackupManifest {
  const archive = body.archive ?? body.source;
  const manifest: BackupManifest = {
    savedAt: Date.parse(stringAt(body, 'savedAt', /^/)),
    ...(body.savedAtIs === BEGINNING ? {} : { isEndTime: true }),
    clusterFormat,
    cluster: stringAt(body, 'cluster', HEX_64),
    limits: limitsOf(body.limits),
    data: stringAt(body, 'data', DATA_NAME),
    partitions: listOf(body.partitions).map(partitionOf),
    ...(archive === undefined ? {} : { archive: archiveSourceOf(recordOf(archive)) }),
    ...ancestryField(ancestryIn(body, listOf(body.partitions).length)),
    ...(body.ownArchive === undefined ? {} : { ownArchive: archiveSourceOf(recordOf(body.ownArchive)) }),
    ...restoreKindOf({ wasPaused: body.paused === true, isDrill: body.format === DRILL_FORMAT }),
  };
  const inOrder = manifest.partitions.every(({ partition }, at) => partition === at + 1);
  if (!inOrder || manifest.partitions.length === 0) throw new TypeError('its partitions are not numbered consecutively from 1');
  if (body.digest !== historyDigest(manifest)) throw new TypeError('its digest does not match its content');
  return manifest;
}

function partitionOf(value: unknown): BackedUpPartition {
  const record = recordOf(value);
  const state = record.state === null ? undefined : recordOf(record.state);
  return {
    partition: integerAt(record, 'partition'),
    base: logBaseOf(record.base),
    last: logBaseOf(record.last),
    files: listOf(record.files).map((file) => {
      const fields = recordOf(file);
      return {
        name: stringAt(fields, 'name', FILE_NAME),
        bytes: integerAt(fields, 'bytes'),
        sha256: stringAt(fields, 'sha256', HEX_64),
        isSealed: fields.isSealed === true,
      };
    }),
    state:
      state === undefined
        ? undefined
        : {
            index: integerAt(state, 'index'),
            stateDigest: fromHex(stringAt(state, 'stateDigest', HEX_64)),
            stateKeys: integerAt(state, 'stateKeys'),
          },
    ...(record.fromData === undefined ? {} : { fromData: fromDataOf(recordOf(record.fromData)) }),
  };
}

function fromDataOf(record: Record<string, unknown>): FromData {
  const missing = MISSING.find((known) => known === record.missing);
  if (missing === undefined) throw new TypeError('fromData.missing is invalid');
  return { provenOffset: integerAt(record, 'provenOffset'), missing };
}
