// The manifest of a backup: which files hold what of the history of which cluster, with a digest of each. JSON, whole
// or not at all, and the last thing that a save writes: what it names is complete, and stays valid while a later save
// is under way. FORMAT.md ("Backups").

import { createHash } from 'node:crypto';
import type { Disk } from '../../consensus/ports/disk.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { ClusterLimits, LogBase } from '../../consensus/vocabulary/types.ts';
import { readSmallFile, removeIfThere, TEMPORARY_SUFFIX, writeSmallFile } from '../disk/small-file.ts';
import { fromHex, toHex } from '../format/bytes.ts';
import { hasCode, LogError, unknownVersion } from '../format/errors.ts';

export const MANIFEST_FILE = 'manifest.json';
const FORMAT = 'ledgerline backup';
const VERSION = 1;
/** A terabyte in segments of 64 MiB takes four. */
const BYTES_MAX = 64 * 1024 * 1024;
const HEX_64 = /^[0-9a-f]{64}$/;
const DATA_NAME = /^data-[0-9]{4}$/;
const FILE_NAME = /^partition-[0-9]{4}\/[0-9]{16}(?:-[0-9a-f]{8}\.segment|\.snapshot)$/;

/** A file of the backup. Bytes after the first `bytes` are of a later save, and do not count. */
export interface BackupFile {
  /** Relative to the data directory of the backup. */
  readonly name: string;
  readonly bytes: number;
  /** SHA-256 of the first `bytes` bytes, hexadecimal. */
  readonly sha256: string;
  /** Nothing is appended to it any more. */
  readonly isSealed: boolean;
}

/** What the cluster itself says of its state at one of its snapshots, to compare a restored one with. */
export interface StateMark {
  readonly index: number;
  readonly stateDigest: Uint8Array;
  readonly stateKeys: number;
}

/** Of a partition that was saved from the data directories of stopped nodes: what is known of its end. */
export interface FromData {
  /** Everything up to this offset is proven to be committed. What follows was in a log, and may not have been. */
  readonly provenOffset: number;
  /** Whether acknowledged transactions after that offset are missing. */
  readonly missing: Missing;
}

const MISSING = ['nothing', 'perhaps', 'certainly'] as const;
export type Missing = (typeof MISSING)[number];

export interface BackedUpPartition {
  readonly partition: number;
  /** The history begins after this entry, of which `files` has a snapshot; 0^0 if it is whole. */
  readonly base: LogBase;
  /** The history right after its last entry. */
  readonly last: LogBase;
  /** The snapshot of `base`, if it is not 0^0, then segments in their order. */
  readonly files: readonly BackupFile[];
  /** `undefined`: the cluster had no snapshot between `base` and `last`. */
  readonly state: StateMark | undefined;
  /** Absent: it was saved from a running cluster, and everything in it is committed. */
  readonly fromData?: FromData;
}

/** Of the save: what its time is. */
const BEGINNING = 'beginning';

export interface BackupManifest {
  /** When the save began: all that was acknowledged before is in the backup. Milliseconds since 1970. */
  readonly savedAt: number;
  /** Earlier versions wrote when the save ended. Nobody knows when it began. */
  readonly isEndTime?: true;
  readonly cluster: string;
  readonly limits: ClusterLimits;
  /** Name of the data directory inside the backup. */
  readonly data: string;
  /** All of the cluster, ascending. */
  readonly partitions: readonly BackedUpPartition[];
}

/**
 * Digest of the history that a backup holds, 64 hexadecimal digits: what a cluster that is restored from it names as
 * its origin.
 */
export function historyDigest(manifest: BackupManifest): string {
  const { cluster, limits, partitions } = manifest;
  const history = {
    format: FORMAT,
    version: VERSION,
    cluster,
    limits: limitsJson(limits),
    partitions: partitions.map(({ partition, base, last }) => ({ partition, base: baseJson(base), last: baseJson(last) })),
  };
  return sha256(JSON.stringify(history));
}

/** Replaces the file atomically. Durable when it resolves. */
export async function writeManifest(disk: Disk, directory: string, manifest: BackupManifest, name = MANIFEST_FILE): Promise<void> {
  await removeIfThere(disk, `${directory}/${name}${TEMPORARY_SUFFIX}`);
  const body = manifestJson(manifest);
  const text = JSON.stringify({ ...body, checksum: sha256(JSON.stringify(body)) }, undefined, 2);
  await writeSmallFile(disk, { directory, name }, Buffer.from(`${text}\n`, 'utf8'));
}

/** `undefined` if there is none. Throws `CORRUPT`, `VERSION`. */
export async function readManifest(disk: Disk, directory: string, name = MANIFEST_FILE): Promise<BackupManifest | undefined> {
  const file = `${directory}/${name}`;
  let text: string;
  try {
    text = Buffer.from(await readSmallFile(disk, file, BYTES_MAX)).toString('utf8');
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return undefined;
    throw error;
  }
  let body: Record<string, unknown>;
  try {
    const { checksum, ...rest } = recordOf(JSON.parse(text));
    if (checksum !== sha256(JSON.stringify(rest))) throw new TypeError('it does not match its checksum');
    body = rest;
  } catch (error) {
    throw damaged(file, error);
  }
  if (body.format !== FORMAT || body.version !== VERSION) {
    throw unknownVersion(`the manifest has format ${JSON.stringify(body.version)}, this version knows ${VERSION}`, { file });
  }
  try {
    return manifestOf(body);
  } catch (error) {
    throw damaged(file, error);
  }
}

function damaged(file: string, error: unknown): LogError {
  return new LogError('CORRUPT', {
    what: `the manifest of the backup is damaged: ${messageOf(error)}`,
    next: 'Use another backup; or save again into another directory.',
    place: { file },
    cause: error,
  });
}

function manifestJson(manifest: BackupManifest): Record<string, unknown> {
  const { savedAt, cluster, limits, data, partitions } = manifest;
  return {
    format: FORMAT,
    version: VERSION,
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
  };
}

function limitsJson({ transactionBytesMax, locksMax, lockRows, recentKeys }: ClusterLimits): ClusterLimits {
  return { transactionBytesMax, locksMax, lockRows, recentKeys };
}

function baseJson({ index, term, nextOffset, digest }: LogBase): Record<string, unknown> {
  return { index, term, offset: nextOffset - 1, digest: toHex(digest) };
}

/** Throws `TypeError`. The checksum was right: what is wrong here, another program wrote. */
function manifestOf(body: Record<string, unknown>): BackupManifest {
  const limits = recordOf(body.limits);
  const manifest: BackupManifest = {
    savedAt: Date.parse(matching(body, 'savedAt', /^/)),
    ...(body.savedAtIs === BEGINNING ? {} : { isEndTime: true }),
    cluster: matching(body, 'cluster', HEX_64),
    limits: {
      transactionBytesMax: wholeAt(limits, 'transactionBytesMax'),
      locksMax: wholeAt(limits, 'locksMax'),
      lockRows: wholeAt(limits, 'lockRows'),
      recentKeys: wholeAt(limits, 'recentKeys'),
    },
    data: matching(body, 'data', DATA_NAME),
    partitions: listOf(body.partitions).map(partitionOf),
  };
  const inOrder = manifest.partitions.every(({ partition }, at) => partition === at + 1);
  if (!inOrder || manifest.partitions.length === 0) throw new TypeError('its partitions are not 1, 2, 3 and so on');
  if (body.digest !== historyDigest(manifest)) throw new TypeError('its digest does not match its content');
  return manifest;
}

function partitionOf(value: unknown): BackedUpPartition {
  const record = recordOf(value);
  const state = record.state === null ? undefined : recordOf(record.state);
  return {
    partition: wholeAt(record, 'partition'),
    base: baseOf(record.base),
    last: baseOf(record.last),
    files: listOf(record.files).map((file) => {
      const fields = recordOf(file);
      return {
        name: matching(fields, 'name', FILE_NAME),
        bytes: wholeAt(fields, 'bytes'),
        sha256: matching(fields, 'sha256', HEX_64),
        isSealed: fields.isSealed === true,
      };
    }),
    state:
      state === undefined
        ? undefined
        : {
            index: wholeAt(state, 'index'),
            stateDigest: fromHex(matching(state, 'stateDigest', HEX_64)),
            stateKeys: wholeAt(state, 'stateKeys'),
          },
    ...(record.fromData === undefined ? {} : { fromData: fromDataOf(recordOf(record.fromData)) }),
  };
}

function fromDataOf(record: Record<string, unknown>): FromData {
  const missing = MISSING.find((known) => known === record.missing);
  if (missing === undefined) throw new TypeError('missing is invalid');
  return { provenOffset: wholeAt(record, 'provenOffset'), missing };
}

function baseOf(value: unknown): LogBase {
  const record = recordOf(value);
  return {
    index: wholeAt(record, 'index'),
    term: wholeAt(record, 'term'),
    nextOffset: wholeAt(record, 'offset') + 1,
    digest: fromHex(matching(record, 'digest', HEX_64)),
  };
}

function recordOf(value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new TypeError('a value in it is not an object');
  return value as Record<string, unknown>;
}

function listOf(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw new TypeError('a value in it is not a list');
  return value;
}

function wholeAt(record: Record<string, unknown>, key: string): number {
  const value = record[key];
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) throw new TypeError(`${key} is not a whole number`);
  return value;
}

function matching(record: Record<string, unknown>, key: string, shape: RegExp): string {
  const value = record[key];
  if (typeof value !== 'string' || !shape.test(value)) throw new TypeError(`${key} is invalid`);
  return value;
}

function sha256(text: string): string {
  return createHash('sha256').update(text, 'utf8').digest('hex');
}
