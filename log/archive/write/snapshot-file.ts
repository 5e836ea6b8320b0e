// Streams the file of a complete snapshot through one open descriptor, which keeps it readable after the node has
// deleted it. The archive verifies the bytes.
import type { Disk } from '../../../consensus/ports/disk.ts';
import type { SnapshotInfo } from '../../../consensus/vocabulary/types.ts';
import { unless } from '../../format/errors.ts';
import { snapshotName } from '../../snapshots/snapshot-format.ts';
import type { OpenSnapshot } from './snapshot-uploader.ts';

/** Hashing and encrypting one piece blocks the event loop for less than a millisecond. */
const PIECE_BYTES = 256 * 1024;

/** `directory` is that of the partition. Returns `undefined` if the snapshot has been deleted. */
export async function openSnapshotFile(disk: Disk, directory: string, { index, bytes }: SnapshotInfo): Promise<OpenSnapshot | undefined> {
  const file = await unless('ENOENT', disk.open(`${directory}/${snapshotName(index)}`, { create: false }));
  if (file === undefined) return undefined;
  return {
    bytes,
    async *open() {
      for (let position = 0; position < bytes; position += PIECE_BYTES) yield await file.read(position, PIECE_BYTES);
    },
    close: () => file.close(),
  };
}
