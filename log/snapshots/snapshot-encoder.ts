// Turns the records of one snapshot into the bytes of its file, and computes its trailer. No I/O: the caller writes or
// streams the header, then each chunk header followed by its record, then the trailer.

import { createHash, type Hash } from 'node:crypto';
import type { SnapshotSection } from '../../consensus/ports/snapshot-store.ts';
import type { SnapshotHeader } from '../../consensus/vocabulary/types.ts';
import { SnapshotContent } from './snapshot-content.ts';
import {
  encodeChunkHeader,
  encodeSnapshotHeader,
  encodeTrailer,
  type SnapshotTrailer,
  sealTrailer,
  snapshotSeed,
  TRAILER_DIGESTED_BYTES,
} from './snapshot-format.ts';

export class SnapshotEncoder {
  /** The first bytes of the file. */
  readonly headerBytes: Uint8Array;
  readonly #seed: number;
  readonly #hash: Hash = createHash('sha256');
  readonly #content: SnapshotContent;
  #position: number;

  constructor(header: SnapshotHeader) {
    this.headerBytes = encodeSnapshotHeader(header);
    this.#seed = snapshotSeed(this.headerBytes);
    this.#content = new SnapshotContent(header.nextOffset);
    this.#hash.update(this.headerBytes);
    this.#position = this.headerBytes.length;
  }

  /** Validates the next record, and returns the chunk header that precedes it. Throws `SnapshotRecordError`. */
  add(section: SnapshotSection, record: Uint8Array): Uint8Array {
    const chunk = encodeChunkHeader({ section, record, position: this.#position, seed: this.#seed });
    this.#content.add(section, record);
    this.#hash.update(chunk).update(record);
    this.#position += chunk.length + record.length;
    return chunk;
  }

  /** Returns the trailer and its bytes. Call this once, after the last record. */
  finish(): { readonly trailer: SnapshotTrailer; readonly bytes: Uint8Array } {
    const { records, namedKeys, stateKeys } = this.#content;
    const trailer = { position: this.#position, records, namedKeys, stateKeys, stateDigest: this.#content.stateDigest() };
    const bytes = encodeTrailer(trailer);
    const fileDigest = new Uint8Array(this.#hash.update(bytes.subarray(0, TRAILER_DIGESTED_BYTES)).digest());
    sealTrailer(bytes, fileDigest, this.#seed);
    return { trailer: { ...trailer, fileDigest }, bytes };
  }
}
