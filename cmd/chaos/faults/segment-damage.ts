// Flips bits in the log files of a stopped node.
import { open } from 'node:fs/promises';
import { assert } from '../../../consensus/vocabulary/assert.ts';
import { FRAME_HEADER_BYTES } from '../../../log/format/frame.ts';
import { takeInventory } from '../../../log/inspect/inventory.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { walkDirectory } from '../../../log/inspect/walk-directory.ts';

/** The location of an entry's frame: its header and its payload. */
export interface StoredEntry {
  readonly index: number;
  readonly file: string;
  readonly position: number;
  readonly bytes: number;
}

/**
 * Lists the entries of partition 1 up to index `to` whose corruption the node detects at its next start: those in the
 * newest segment, which it reads in full. The last two writes are excluded: a kill can tear the last one, and
 * corruption at the end of the valid log is an in-doubt tail, which the node resolves without a repair.
 */
export async function entriesVerifiedAtStartup(dataDirectory: string, to: number): Promise<StoredEntry[]> {
  const disk = readOnlyDisk();
  const inventory = await takeInventory(disk, dataDirectory);
  const newest = inventory.partitions.find(({ partition }) => partition === 1)?.segments.find(({ limit }) => limit === undefined);
  if (newest === undefined) return [];
  const entries: StoredEntry[] = [];
  /** The position in `entries` of each write's first entry. */
  const writeStarts: number[] = [];
  for await (const found of walkDirectory(disk, inventory, { partition: 1, withVoid: false, from: newest.firstIndex, to })) {
    if (found.kind !== 'record' || found.segment !== newest) continue;
    const { record } = found;
    if (record.kind === 'write') writeStarts.push(entries.length);
    if (record.kind !== 'frame' || record.header.index > to) continue;
    const { index, payloadBytes } = record.header;
    entries.push({ index, file: newest.file, position: record.position, bytes: FRAME_HEADER_BYTES + payloadBytes });
  }
  return entries.slice(0, writeStarts.at(-2) ?? 0);
}

/** Flips one bit of each of these bytes. */
export async function flip(path: string, positions: readonly number[]): Promise<void> {
  await using file = await open(path, 'r+');
  for (const position of positions) {
    const byte = Buffer.alloc(1);
    const { bytesRead } = await file.read(byte, 0, 1, position);
    assert(bytesRead === 1, `${path} has a byte ${position}`);
    await file.write(Buffer.of((byte[0] ?? 0) ^ 8), 0, 1, position);
  }
  await file.sync();
}
