// The object of a snapshot: a description, followed by the snapshot file. No I/O. See FORMAT.md ("Snapshot").

import { createHash } from 'node:crypto';
import type { SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { checksum, equalBytes, fromHex, getUint64, setUint64, toHex, viewOf } from '../format/bytes.ts';
import { hasCode } from '../format/errors.ts';
import {
  decodeSnapshotHeader,
  decodeTrailer,
  encodeSnapshotHeader,
  infoOf,
  isSameSnapshot,
  SNAPSHOT_HEADER_BYTES,
  snapshotSeed,
  TRAILER_BYTES,
  TRAILER_DIGESTED_BYTES,
  whyMisplaced,
} from '../snapshots/snapshot-format.ts';
import { decodeIn, objectDamaged, objectTooNew } from './archive-errors.ts';
import type { ArchiveError } from './archive-types.ts';
import type { ByteReader } from './byte-reader.ts';

export const DESCRIPTION_BYTES = 264;
const MAGIC = Buffer.from('LLARSNAP');
const VERSION = 1;
const CLUSTER_AT = 16;
const HEADER_AT = 48;
const BYTES_AT = 176;
const STATE_KEYS_AT = 184;
const NAMED_KEYS_AT = 192;
const STATE_DIGEST_AT = 200;
const FILE_DIGEST_AT = 232;

/** Where a snapshot belongs. `url` is used only in errors. */
export interface SnapshotLocation {
  readonly cluster: string;
  readonly partition: number;
  readonly index: number;
  readonly url: string;
}

export function encodeDescription(info: SnapshotInfo, cluster: string): Uint8Array {
  const bytes = new Uint8Array(DESCRIPTION_BYTES);
  const view = viewOf(bytes);
  bytes.set(MAGIC);
  view.setUint32(12, VERSION, true);
  bytes.set(fromHex(cluster), CLUSTER_AT);
  bytes.set(encodeSnapshotHeader(info), HEADER_AT);
  setUint64(view, BYTES_AT, info.bytes);
  setUint64(view, STATE_KEYS_AT, info.stateKeys);
  setUint64(view, NAMED_KEYS_AT, info.namedKeys);
  bytes.set(info.stateDigest, STATE_DIGEST_AT);
  bytes.set(info.fileDigest, FILE_DIGEST_AT);
  view.setUint32(8, checksum(bytes.subarray(12)), true);
  return bytes;
}

/** Throws `DAMAGED`, `VERSION`. */
export function decodeDescription(bytes: Uint8Array, { cluster, partition, index, url }: SnapshotLocation): SnapshotInfo {
  if (bytes.length !== DESCRIPTION_BYTES) throw objectDamaged(url, 'it is truncated');
  const view = viewOf(bytes);
  const isValid = equalBytes(bytes.subarray(0, 8), MAGIC) && view.getUint32(8, true) === checksum(bytes.subarray(12));
  if (!isValid) throw objectDamaged(url, 'its description does not match its checksum');
  const version = view.getUint32(12, true);
  if (version !== VERSION) throw objectTooNew(url, `it has format ${version}, this version supports ${VERSION}`);
  if (toHex(bytes.subarray(CLUSTER_AT, HEADER_AT)) !== cluster) throw objectDamaged(url, 'it belongs to another cluster');
  const header = decodeIn(url, () => decodeSnapshotHeader(bytes.subarray(HEADER_AT, BYTES_AT), url));
  const problem = whyMisplaced(header, { partition, index });
  if (problem !== undefined) throw objectDamaged(url, problem);
  const sizes = { bytes: getUint64(view, BYTES_AT), stateKeys: getUint64(view, STATE_KEYS_AT), namedKeys: getUint64(view, NAMED_KEYS_AT) };
  if (!Object.values(sizes).every(Number.isSafeInteger) || sizes.bytes < SNAPSHOT_HEADER_BYTES + TRAILER_BYTES)
    throw objectDamaged(url, 'its description has invalid values');
  const stateDigest = new Uint8Array(bytes.subarray(STATE_DIGEST_AT, FILE_DIGEST_AT));
  return { ...header, ...sizes, stateDigest, fileDigest: new Uint8Array(bytes.subarray(FILE_DIGEST_AT)) };
}

/**
 * Yields the rest of `reader`, which must be the file that `info` describes. The trailer is withheld until every byte
 * has been verified, so a consumer never receives the whole of a corrupt file. Throws the result of `damaged`.
 */
export async function* verifiedSnapshotFile(
  reader: ByteReader,
  info: SnapshotInfo,
  damaged: (why: string) => ArchiveError,
): AsyncGenerator<Uint8Array, void, undefined> {
  const header = encodeSnapshotHeader(info);
  if (!equalBytes(await reader.take(SNAPSHOT_HEADER_BYTES), header)) throw damaged('the header of the file is not the expected one');
  const hash = createHash('sha256').update(header);
  yield header;
  const position = info.bytes - TRAILER_BYTES;
  for (let at = SNAPSHOT_HEADER_BYTES; at < position; ) {
    const piece = await reader.some(position - at);
    if (piece.length === 0) throw damaged('the file is truncated');
    hash.update(piece);
    at += piece.length;
    yield piece;
  }
  // The extra byte reveals a file that is too long.
  const trailer = await reader.take(TRAILER_BYTES + 1);
  let found: SnapshotInfo;
  try {
    found = infoOf(info, decodeTrailer(trailer, { position, seed: snapshotSeed(header), file: '' }));
  } catch (error) {
    throw hasCode(error, 'CORRUPT') ? damaged('the file does not end with a valid trailer') : error;
  }
  const digest = hash.update(trailer.subarray(0, TRAILER_DIGESTED_BYTES)).digest();
  if (!isSameSnapshot(found, info) || !equalBytes(digest, info.fileDigest)) throw damaged('the file does not match its digest');
  yield trailer;
}
