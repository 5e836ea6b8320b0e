// Receives a snapshot from another node into a temporary file that survives restarts. A transfer resumes after the
// valid prefix of an earlier attempt. The file is not used until all of it matches the announced snapshot.

import type { DiskFile } from '../../consensus/ports/disk.ts';
import type { SnapshotReceiver } from '../../consensus/ports/snapshot-store.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { SNAPSHOT_SYNC_BYTES } from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { rewrite } from '../disk/resync.ts';
import { removeIfExists } from '../disk/small-file.ts';
import { asLogError, hasCode, LogError } from '../format/errors.ts';
import { RECEIVING_SUFFIX, snapshotName } from './snapshot-format.ts';
import { validPrefixBytes, verifySnapshot } from './snapshot-reader.ts';
import type { SnapshotDestination } from './snapshot-writer.ts';

/** Resumes a partial transfer of the same snapshot, or starts a new one. */
export async function receiveSnapshot(location: SnapshotDestination, info: SnapshotInfo): Promise<SnapshotReceiver> {
  const { disk, directory } = location;
  const path = `${directory}/${snapshotName(info.index, info)}${RECEIVING_SUFFIX}`;
  const partial = await openIfExists(location, path);
  if (partial !== undefined) {
    const received = await validPrefixOrZero(partial, path, info);
    if (received > 0) {
      // A previous process wrote this data and may have exited on a failed fsync. In that case the final fsync flushes
      // the data only if it is rewritten.
      await rewrite(partial, { position: 0, bytes: received });
      return new SnapshotFileReceiver({ location, info, path, file: partial, received });
    }
    await partial.close();
    await disk.remove(path);
  }
  return new SnapshotFileReceiver({ location, info, path, file: await disk.open(path, { create: true }), received: 0 });
}

async function openIfExists({ disk }: SnapshotDestination, path: string): Promise<DiskFile | undefined> {
  try {
    return await disk.open(path, { create: false });
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return undefined;
    throw error;
  }
}

/** Returns 0 for an unreadable file, so that a bad sector restarts the transfer instead of blocking it forever. */
async function validPrefixOrZero(file: DiskFile, path: string, info: SnapshotInfo): Promise<number> {
  try {
    return await validPrefixBytes({ file, path }, info);
  } catch (error) {
    if (hasCode(error, 'EIO')) return 0;
    throw error;
  }
}

class SnapshotFileReceiver implements SnapshotReceiver {
  readonly #location: SnapshotDestination;
  readonly #info: SnapshotInfo;
  readonly #path: string;
  readonly #file: DiskFile;
  #received: number;
  #syncedTo: number;
  #isEnded = false;

  constructor(options: { location: SnapshotDestination; info: SnapshotInfo; path: string; file: DiskFile; received: number }) {
    this.#location = options.location;
    this.#info = options.info;
    this.#path = options.path;
    this.#file = options.file;
    this.#received = options.received;
    this.#syncedTo = 0;
  }

  get received(): number {
    return this.#received;
  }

  async write(position: number, bytes: Uint8Array): Promise<void> {
    assert(!this.#isEnded, 'a closed receiver is not written to');
    assert(position === this.#received, 'a snapshot is received without gaps');
    if (position + bytes.length > this.#info.bytes) throw this.#mismatch('it is larger than the announced size');
    await this.#try(() => this.#file.write(position, [bytes]));
    this.#received += bytes.length;
    if (this.#received - this.#syncedTo < SNAPSHOT_SYNC_BYTES) return;
    this.#syncedTo = this.#received;
    await this.#try(() => this.#file.sync());
  }

  async finish(): Promise<SnapshotInfo> {
    assert(!this.#isEnded, 'a snapshot is finished once');
    assert(this.#received === this.#info.bytes, 'a snapshot is fully received before it is finished');
    this.#isEnded = true;
    const { disk, directory, onEnd } = this.#location;
    try {
      await this.#try(async () => {
        await this.#file.sync();
        await this.#verify();
        await this.#file.close();
        await disk.rename(this.#path, `${directory}/${snapshotName(this.#info.index, this.#info)}`);
        await disk.syncDirectory(directory);
      });
    } catch (error) {
      onEnd(undefined);
      throw error;
    }
    onEnd(this.#info);
    return this.#info;
  }

  async close(): Promise<void> {
    if (this.#isEnded) return;
    this.#isEnded = true;
    await this.#try(() => this.#file.close());
    this.#location.onEnd(undefined);
  }

  /** Deletes the received file if it is not the announced snapshot. */
  async #verify(): Promise<void> {
    try {
      await verifySnapshot({ file: this.#file, path: this.#path }, this.#info);
    } catch (error) {
      await this.#file.close();
      if (!hasCode(error, 'CORRUPT') && !hasCode(error, 'VERSION') && !hasCode(error, 'EIO')) throw error;
      await removeIfExists(this.#location.disk, this.#path);
      throw this.#mismatch(messageOf(error), error);
    }
  }

  #mismatch(why: string, cause?: unknown): LogError {
    return new LogError('CORRUPT', {
      what: `the received file is not the announced snapshot: ${why}`,
      next: 'It is discarded, and the node requests it again.',
      location: { file: this.#path, position: this.#received },
      cause,
    });
  }

  async #try<T>(action: () => Promise<T>): Promise<T> {
    try {
      return await action();
    } catch (error) {
      throw asLogError('cannot store the received snapshot', this.#path, error);
    }
  }
}
