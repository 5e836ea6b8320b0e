// The manifest of one partition's runs: which runs hold its keys, and up to which offset (log/FORMAT.md). Replacing it
// is the only commit point of the index.
import { NoSpaceError } from '../../consensus/ports/errors.ts';
import { readSmallFile, writeSmallFile } from '../disk/small-file.ts';
import { checksum, getUint64, setUint64, viewOf } from '../format/bytes.ts';
import { ioFailed, isNoSpace, unknownVersion } from '../format/errors.ts';
import { manifestName, type RunDirectory, type RunFiles } from './run-directory.ts';

/** `LLKM` */
const MAGIC = 0x4d4b4c4c;
const VERSION = 1;
const HEADER_BYTES = 32;
const RUN_BYTES = 20;
const CRC_BYTES = 4;
/** Enough for 50,000 runs. */
const BYTES_MAX = 1024 * 1024;

export interface RunInfo {
  readonly number: number;
  readonly keys: number;
  /** CRC of the fences and the filter. */
  readonly summaryCrc: number;
}

export interface Manifest {
  /** An unsigned 32-bit seed for the filters' hashes and the runs' checksums. */
  readonly seed: number;
  readonly appliedOffset: number;
  /** During a migration, the keys up to this offset are still in LevelDB and not in the runs. Otherwise 0. */
  readonly levelOffset: number;
  readonly runs: readonly RunInfo[];
}

/** Atomic and durable. Rejects with `NoSpaceError`, having changed nothing, if the disk is full. */
export async function writeManifest(directory: RunDirectory, partition: number, manifest: Manifest): Promise<void> {
  const bytes = new Uint8Array(HEADER_BYTES + manifest.runs.length * RUN_BYTES + CRC_BYTES);
  const view = viewOf(bytes);
  view.setUint32(0, MAGIC, true);
  view.setUint32(4, VERSION, true);
  view.setUint32(8, partition, true);
  view.setUint32(12, manifest.seed, true);
  setUint64(view, 16, manifest.appliedOffset);
  setUint64(view, 24, manifest.levelOffset);
  let at = HEADER_BYTES;
  for (const { number, keys, summaryCrc } of manifest.runs) {
    setUint64(view, at, number);
    setUint64(view, at + 8, keys);
    view.setUint32(at + 16, summaryCrc, true);
    at += RUN_BYTES;
  }
  view.setUint32(at, checksum(bytes.subarray(0, at)), true);
  try {
    await writeSmallFile(directory.disk, { directory: directory.path, name: manifestName(partition) }, bytes);
  } catch (error) {
    if (error instanceof NoSpaceError || !isNoSpace(error)) throw error;
    // A plain ENOSPC comes from the fsync after the rename. The new manifest is in place, so its runs must be kept.
    throw ioFailed('cannot sync the directory of the key index', directory.path, error);
  }
}

/** Throws `CORRUPT`, or `VERSION` if a later version wrote it. */
export async function readManifest(directory: RunFiles, partition: number): Promise<Manifest> {
  const name = manifestName(partition);
  const file = `${directory.path}/${name}`;
  const bytes = await readSmallFile(directory.disk, file, BYTES_MAX);
  const view = viewOf(bytes);
  const end = bytes.length - CRC_BYTES;
  if (end < HEADER_BYTES || view.getUint32(end, true) !== checksum(bytes.subarray(0, end))) {
    throw directory.damaged(name, 'a manifest does not match its checksum');
  }
  const isOwn = view.getUint32(0, true) === MAGIC && view.getUint32(8, true) === partition;
  if (!isOwn) throw directory.damaged(name, `this is not the manifest of partition ${partition}`);
  const version = view.getUint32(4, true);
  if (version !== VERSION)
    throw unknownVersion(`the key index has a manifest of format ${version}, this version supports ${VERSION}`, { file });
  const runs: RunInfo[] = [];
  for (let at = HEADER_BYTES; at < end; at += RUN_BYTES) {
    runs.push({ number: getUint64(view, at), keys: getUint64(view, at + 8), summaryCrc: view.getUint32(at + 16, true) });
  }
  return { seed: view.getUint32(12, true), appliedOffset: getUint64(view, 16), levelOffset: getUint64(view, 24), runs };
}
