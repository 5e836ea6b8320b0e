// The manifest of one partition's runs: which runs hold its keys, and up to which offset (log/FORMAT.md). Replacing it
// is the only commit point of the index.

import { NoSpaceError } from '../../consensus/ports/errors.ts';
import type { OffsetSpan } from '../../consensus/ports/key-transfer.ts';
import { ZERO_DIGEST } from '../../consensus/vocabulary/types.ts';
import { readSmallFile, writeSmallFile } from '../disk/small-file.ts';
import { checksum, getUint32, getUint64, setUint64, viewOf } from '../format/bytes.ts';
import { ioFailed, isNoSpace, unknownVersion } from '../format/errors.ts';
import { manifestName, type RunDirectory, type RunFiles } from './run-directory.ts';

/** `LLKM` */
const MAGIC = 0x4d4b4c4c;
/** Version 2 adds the gaps, and the placement and span of each run. */
const VERSION_MAX = 2;
const HEADER_BYTES = 32;
const RUN_BYTES = 20;
const SPAN_AT = 64;
const PLACED_RUN_BYTES = 80;
const REPLICATED_AT = 64;
const GAP_COUNT_AT = 72;
const GAPS_AT = 76;
const GAP_BYTES = 32;
const CRC_BYTES = 4;
/** A million runs. Ten years of 1,000 payments a second with two tags need about 60,000. */
const BYTES_MAX = PLACED_RUN_BYTES * 1024 * 1024;
export const MANIFEST_RUNS_MAX = BYTES_MAX / PLACED_RUN_BYTES - 1;
/** The limit of the releases before cluster format 5, which a rollback must respect. */
export const RELEASED_RUNS_MAX = 52_427;

/** The position of a run in the levels. */
export interface Placement {
  /** From 1. */
  readonly level: number;
  /** A random number on which the checksums of its blocks depend. */
  readonly salt: number;
  /** The number of keys for which its filter is sized. */
  readonly filterKeys: number;
  /** The ids of its first and last row. */
  readonly first: Uint8Array;
  readonly last: Uint8Array;
}

export interface RunInfo {
  readonly number: number;
  readonly keys: number;
  /** CRC of the fences and the filter. */
  readonly summaryCrc: number;
  readonly placement?: Placement;
  /** Contains the offsets of all its rows. */
  readonly span: OffsetSpan;
}

/** The runs lack the rows of this span from the id `first` on. */
export interface Gap extends OffsetSpan {
  readonly first: Uint8Array;
}

export interface TransferState {
  /** Oldest first. */
  readonly gaps: readonly Gap[];
  /** See `KeyTransfer.expect`. Zeros if there is none. */
  readonly expectedDigest: Uint8Array;
}

export const NO_TRANSFER: TransferState = { gaps: [], expectedDigest: ZERO_DIGEST };

export interface Manifest {
  /** An unsigned 32-bit seed for the filters' hashes and the runs' checksums. */
  readonly seed: number;
  readonly appliedOffset: number;
  /** During a migration, the keys up to this offset are still in LevelDB and not in the runs. Otherwise 0. */
  readonly levelOffset: number;
  readonly runs: readonly RunInfo[];
  /** Absent in version 1. */
  readonly transfer?: TransferState | undefined;
  /** See `KeyTransfer`. Version 1 does not store it. */
  readonly replicatedOffset?: number;
}

/** Atomic and durable. Rejects with `NoSpaceError`, having changed nothing, if the disk is full. */
export async function writeManifest(directory: RunDirectory, partition: number, manifest: Manifest): Promise<void> {
  const version = manifest.transfer !== undefined || manifest.runs.some(({ placement }) => placement !== undefined) ? 2 : 1;
  const transfer = version === 1 ? undefined : (manifest.transfer ?? NO_TRANSFER);
  const bytes = new Uint8Array(runsAt(transfer) + manifest.runs.length * runBytesOf(version) + CRC_BYTES);
  const view = viewOf(bytes);
  view.setUint32(0, MAGIC, true);
  view.setUint32(4, version, true);
  view.setUint32(8, partition, true);
  view.setUint32(12, manifest.seed, true);
  setUint64(view, 16, manifest.appliedOffset);
  setUint64(view, 24, manifest.levelOffset);
  if (transfer !== undefined) {
    writeTransfer(bytes, transfer);
    setUint64(view, REPLICATED_AT, manifest.replicatedOffset ?? 0);
  }
  let at = runsAt(transfer);
  for (const { number, keys, summaryCrc, placement, span } of manifest.runs) {
    setUint64(view, at, number);
    setUint64(view, at + 8, keys);
    view.setUint32(at + 16, summaryCrc, true);
    if (placement !== undefined) writePlacement(bytes.subarray(at + RUN_BYTES), placement);
    if (version > 1) writeSpan(view, at + SPAN_AT, span);
    at += runBytesOf(version);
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
  if (version < 1 || version > VERSION_MAX)
    throw unknownVersion(`the key index has a manifest of format ${version}, this version supports up to ${VERSION_MAX}`, { file });
  const runs: RunInfo[] = [];
  const appliedOffset = getUint64(view, 16);
  const transfer = version === 1 ? undefined : readTransfer(bytes);
  for (let at = runsAt(transfer); at < end; at += runBytesOf(version)) {
    const span = version === 1 ? { after: 0, through: appliedOffset } : readSpan(view, at + SPAN_AT);
    const info = { number: getUint64(view, at), keys: getUint64(view, at + 8), summaryCrc: view.getUint32(at + 16, true), span };
    const placement = version === 1 ? undefined : readPlacement(bytes.subarray(at + RUN_BYTES));
    runs.push(placement === undefined ? info : { ...info, placement });
  }
  return {
    seed: view.getUint32(12, true),
    appliedOffset,
    levelOffset: getUint64(view, 24),
    runs,
    ...(transfer && { transfer, replicatedOffset: getUint64(view, REPLICATED_AT) }),
  };
}

function runsAt(transfer: TransferState | undefined): number {
  return transfer === undefined ? HEADER_BYTES : GAPS_AT + transfer.gaps.length * GAP_BYTES;
}

function writeTransfer(bytes: Uint8Array, { gaps, expectedDigest }: TransferState): void {
  const view = viewOf(bytes);
  bytes.set(expectedDigest, HEADER_BYTES);
  view.setUint32(GAP_COUNT_AT, gaps.length, true);
  for (const [number, gap] of gaps.entries()) {
    const at = GAPS_AT + number * GAP_BYTES;
    writeSpan(view, at, gap);
    bytes.set(gap.first, at + 16);
  }
}

function readTransfer(bytes: Uint8Array): TransferState {
  const gaps = Array.from({ length: getUint32(bytes, GAP_COUNT_AT) }, (_, number) => {
    const at = GAPS_AT + number * GAP_BYTES;
    return { ...readSpan(viewOf(bytes), at), first: new Uint8Array(bytes.subarray(at + 16, at + GAP_BYTES)) };
  });
  return { gaps, expectedDigest: new Uint8Array(bytes.subarray(HEADER_BYTES, REPLICATED_AT)) };
}

function writeSpan(view: DataView, at: number, { after, through }: OffsetSpan): void {
  setUint64(view, at, after);
  setUint64(view, at + 8, through);
}

function readSpan(view: DataView, at: number): OffsetSpan {
  return { after: getUint64(view, at), through: getUint64(view, at + 8) };
}

function runBytesOf(version: number): number {
  return version === 1 ? RUN_BYTES : PLACED_RUN_BYTES;
}

function writePlacement(bytes: Uint8Array, { level, salt, filterKeys, first, last }: Placement): void {
  const view = viewOf(bytes);
  view.setUint32(0, level, true);
  view.setUint32(4, salt, true);
  view.setUint32(8, filterKeys, true);
  bytes.set(first, 12);
  bytes.set(last, 28);
}

function readPlacement(bytes: Uint8Array): Placement | undefined {
  const level = getUint32(bytes, 0);
  if (level === 0) return undefined;
  return {
    level,
    salt: getUint32(bytes, 4),
    filterKeys: getUint32(bytes, 8),
    first: new Uint8Array(bytes.subarray(12, 28)),
    last: new Uint8Array(bytes.subarray(28, 44)),
  };
}
