// Writes one snapshot to a temporary file: the chunks, then the trailer. It then fsyncs the file, verifies it by
// reading it back, renames it, and fsyncs the directory. The caller supplies the content, and the store lists the
// result.

import { createHash } from 'node:crypto';
import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import type { SnapshotSection, SnapshotWriter } from '../../consensus/ports/snapshot-store.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { SNAPSHOT_IO_BYTES, SNAPSHOT_SYNC_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { SnapshotHeader, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { removeIfExists } from '../disk/small-file.ts';
import { equalBytes } from '../format/bytes.ts';
import { asLogError } from '../format/errors.ts';
import { SnapshotEncoder } from './snapshot-encoder.ts';
import {
  infoOf,
  isSameSnapshot,
  snapshotDamaged,
  snapshotName,
  TRAILER_BYTES,
  TRAILER_DIGESTED_BYTES,
  WRITING_SUFFIX,
} from './snapshot-format.ts';
import { readSnapshotInfo } from './snapshot-reader.ts';

/** The destination of a snapshot file, and a callback for the outcome. */
export interface SnapshotDestination {
  readonly disk: Disk;
  readonly directory: string;
  /** Called with `info` once the snapshot is durable under its final name, or with `undefined` if it was abandoned. */
  readonly onEnd: (info: SnapshotInfo | undefined) => void;
}

/** Starts writing a snapshot. Its temporary file must not exist. */
export async function createSnapshot(location: SnapshotDestination, header: SnapshotHeader): Promise<SnapshotWriter> {
  const encoder = new SnapshotEncoder(header);
  const path = `${location.directory}/${snapshotName(header.index, header)}${WRITING_SUFFIX}`;
  const file = await location.disk.open(path, { create: true });
  const writer = new SnapshotFileWriter({ location, header, file, path, encoder });
  await writer.begin(encoder.headerBytes);
  return writer;
}

class SnapshotFileWriter implements SnapshotWriter {
  readonly #location: SnapshotDestination;
  readonly #header: SnapshotHeader;
  readonly #file: DiskFile;
  readonly #path: string;
  readonly #encoder: SnapshotEncoder;
  /** Buffers the bytes from `#position` on. Later it is reused for reading the file back. */
  readonly #buffer = new Uint8Array(SNAPSHOT_IO_BYTES);
  #buffered = 0;
  /** Everything before this position has been written. */
  #position = 0;
  #syncedTo = 0;
  #state: 'writing' | 'finishing' | 'ended' = 'writing';

  constructor(options: { location: SnapshotDestination; header: SnapshotHeader; file: DiskFile; path: string; encoder: SnapshotEncoder }) {
    this.#location = options.location;
    this.#header = options.header;
    this.#file = options.file;
    this.#path = options.path;
    this.#encoder = options.encoder;
  }

  /** Writes the header. */
  async begin(header: Uint8Array): Promise<void> {
    try {
      await this.#add([header]);
    } catch (error) {
      await this.#abortQuietly();
      throw error;
    }
  }

  async write(section: SnapshotSection, record: Uint8Array): Promise<void> {
    assert(this.#state === 'writing', 'a finished snapshot is not written to');
    await this.#add([this.#encoder.add(section, record), record]);
  }

  async finish(onRead?: (bytes: number) => Promise<void>): Promise<SnapshotInfo> {
    assert(this.#state === 'writing', 'a snapshot is finished once');
    this.#state = 'finishing';
    try {
      const info = await this.#writeTrailer();
      await this.#verify(info, onRead);
      await this.#rename();
      this.#state = 'ended';
      this.#location.onEnd(info);
      return info;
    } catch (error) {
      await this.#abortQuietly();
      throw error;
    }
  }

  async abort(): Promise<void> {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    await this.#try(async () => {
      await this.#file.close();
      await removeIfExists(this.#location.disk, this.#path);
    });
    this.#location.onEnd(undefined);
  }

  /** Aborts after a failure, without masking the original error. */
  async #abortQuietly(): Promise<void> {
    try {
      await this.abort();
    } catch {
      // The next startup deletes the temporary file.
      this.#location.onEnd(undefined);
    }
  }

  /** Reads the whole file back. The records were validated before they were written, so comparing digests suffices. */
  async #verify(info: SnapshotInfo, onRead: ((bytes: number) => Promise<void>) | undefined): Promise<void> {
    const file = this.#file;
    const found = await this.#try(() => readSnapshotInfo({ file, path: this.#path }));
    const hash = createHash('sha256');
    const digestedTo = info.bytes - TRAILER_BYTES + TRAILER_DIGESTED_BYTES;
    for (let position = 0; position < digestedTo; ) {
      const length = Math.min(this.#buffer.length, digestedTo - position);
      const bytes = await this.#try(() => file.read(position, length, this.#buffer));
      if (bytes.length < length) throw snapshotDamaged('it is truncated', this.#path, position);
      hash.update(bytes);
      position += length;
      await onRead?.(length);
    }
    const isSame = isSameSnapshot(found, info) && equalBytes(hash.digest(), info.fileDigest);
    if (!isSame) throw snapshotDamaged('it does not read back as it was written', this.#path, 0);
  }

  async #rename(): Promise<void> {
    const { disk, directory } = this.#location;
    await this.#try(async () => {
      await this.#file.close();
      await disk.rename(this.#path, `${directory}/${snapshotName(this.#header.index, this.#header)}`);
      await disk.syncDirectory(directory);
    });
  }

  /** Writes the trailer and fsyncs the file. */
  async #writeTrailer(): Promise<SnapshotInfo> {
    await this.#flush();
    const { trailer, bytes } = this.#encoder.finish();
    await this.#try(() => this.#file.write(trailer.position, [bytes]));
    await this.#try(() => this.#file.sync());
    return infoOf(this.#header, trailer);
  }

  /** Appends bytes through the write buffer. */
  async #add(parts: readonly Uint8Array[]): Promise<void> {
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    if (this.#buffered + bytes > this.#buffer.length) await this.#flush();
    if (bytes > this.#buffer.length) {
      await this.#write(parts);
      return;
    }
    for (const part of parts) {
      this.#buffer.set(part, this.#buffered);
      this.#buffered += part.length;
    }
  }

  async #flush(): Promise<void> {
    const buffered = this.#buffer.subarray(0, this.#buffered);
    this.#buffered = 0;
    await this.#write([buffered]);
  }

  async #write(parts: readonly Uint8Array[]): Promise<void> {
    const position = this.#position;
    for (const part of parts) this.#position += part.length;
    await this.#try(() => this.#file.write(position, parts));
    if (this.#position - this.#syncedTo < SNAPSHOT_SYNC_BYTES) return;
    this.#syncedTo = this.#position;
    await this.#try(() => this.#file.sync());
  }

  async #try<T>(action: () => Promise<T>): Promise<T> {
    try {
      return await action();
    } catch (error) {
      throw asLogError('cannot write the snapshot', this.#path, error);
    }
  }
}
