// Flips bits in the log files of a stopped node.
import { open } from 'node:fs/promises';
import { assert } from '../../../consensus/vocabulary/assert.ts';
import { SCRUB_BYTES_PER_SECOND } from '../../../consensus/vocabulary/limits.ts';
import { FRAME_HEADER_BYTES } from '../../../log/format/frame.ts';
import { takeInventory } from '../../../log/inspect/inventory.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { isSupersededEntry, walkDirectory } from '../../../log/inspect/walk-directory.ts';

/** The location of an entry's frame: its header and its payload. */
export interface StoredEntry {
  readonly index: number;
  readonly file: string;
  readonly position: number;
  readonly bytes: number;
}

/** After a start, the scrubber reads this much of the sealed segments within a few seconds. */
const SCRUBBED_BYTES = 3 * SCRUB_BYTES_PER_SECOND;

/**
 * Lists the entries of partition 1 in an index range whose corruption the node detects soon after its next start. It
 * reads the `newest` segment in full, and scrubs the `sealed` ones from the start of the log. The last two writes are
 * excluded: a kill can tear the last one, and corruption at the end of the valid log is an in-doubt tail, which the
 * node resolves without a repair.
 */
export async function entriesVerifiedAtStartup(
  dataDirectory: string,
  { segments, from, to }: { readonly segments: 'newest' | 'sealed'; readonly from: number; readonly to: number },
): Promise<StoredEntry[]> {
  const disk = readOnlyDisk();
  const inventory = await takeInventory(disk, dataDirectory);
  const newest = inventory.partitions.find(({ partition }) => partition === 1)?.segments.find(({ limit }) => limit === undefined);
  if (newest === undefined) return [];
  const range = segments === 'newest' ? { from: newest.firstIndex, to } : { from: 1, to: newest.firstIndex - 1 };
  const entries: StoredEntry[] = [];
  /** The position in `entries` of each write's first entry. */
  const writeStarts: number[] = [];
  let walkedBytes = 0;
  for await (const found of walkDirectory(disk, inventory, { partition: 1, withVoid: false, ...range })) {
    if (found.kind !== 'record') continue;
    const { segment, record } = found;
    if (record.kind === 'write') writeStarts.push(entries.length);
    if (record.kind !== 'frame' || isSupersededEntry(segment, record.header.index)) continue;
    const { index, payloadBytes } = record.header;
    const bytes = FRAME_HEADER_BYTES + payloadBytes;
    if (index >= from && index <= to) entries.push({ index, file: segment.file, position: record.position, bytes });
    walkedBytes += bytes;
    if (segments === 'sealed' && walkedBytes > SCRUBBED_BYTES) break;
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
