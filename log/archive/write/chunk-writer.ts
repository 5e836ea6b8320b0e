// Appends a log to one partition of an archive, and keeps the invariants of FORMAT.md. It has no timers and does not
// retry: partition-archiver.ts and `backup save` decide when to call it.
import type { ChunkEnd } from '../../../consensus/ports/archive.ts';
import { ENTRY_OVERHEAD_BYTES } from '../../../consensus/vocabulary/limits.ts';
import type { Entry, LogBase, SnapshotInfo } from '../../../consensus/vocabulary/types.ts';
import { type ArchivedPartition, ArchiveError } from '../archive-types.ts';
import type { StreamedContent } from '../stores/object-store.ts';

/** A chunk ends with the entry that reaches this size. It bounds the memory of an upload and the latency of a read. */
export const CHUNK_TARGET_BYTES = 4 * 1024 * 1024;

/** The last chunk of a range that is uploaded again takes whatever remains. The format allows twice this size. */
const REFILL_BYTES_MAX = 4 * CHUNK_TARGET_BYTES;

export const NEW_URL = 'Set archive.url to a new, empty location on all nodes.';

/** The committed log that is archived. Errors of its methods are passed through. */
export interface ChunkSource {
  /** The index of the first entry that the source has. */
  firstIndex(): number | Promise<number>;
  /** Consecutive committed entries from `from` on, about `bytesMax` bytes. None if `from` is not readable now. */
  entries(range: { readonly from: number; readonly bytesMax: number }): Promise<readonly Entry[]>;
  /** The chain digest at an index from `firstIndex() - 1` on. `undefined` if the entry is not readable now. */
  digestAt(index: number): Promise<Uint8Array | undefined>;
}

/**
 * How a position in the archive relates to the source. `behind`: the source does not have that entry yet. `gap`: the
 * source no longer has it.
 */
export type Comparison = 'matches' | 'behind' | 'gap';

export interface AppendOptions {
  /** The last entry to upload. */
  readonly to?: number;
  /** The entry with which an empty archive starts. Default: the source's first. */
  readonly startIndex?: number;
  readonly bytesMax?: number;
}

export type AppendResult =
  /** `isFull`: the chunk reached its size limit, so more entries may be waiting. */
  | { readonly kind: 'created'; readonly end: ChunkEnd; readonly bytes: number; readonly isFull: boolean }
  /** Another writer created the chunk first. The next call continues after it. */
  | { readonly kind: 'exists'; readonly end: ChunkEnd }
  /** Nothing was written. `matches` means that the source has no further entries. */
  | { readonly kind: Comparison };

/** The methods reject with `ArchiveError`. Calls of `findEnd` and `append` must not overlap. */
export class ChunkWriter {
  readonly #archive: ArchivedPartition;
  readonly #source: ChunkSource;
  /** `undefined` if the end has to be read from the store. */
  #known: { readonly end: ChunkEnd | undefined } | undefined;

  constructor(archive: ArchivedPartition, source: ChunkSource) {
    this.#archive = archive;
    this.#source = source;
  }

  /** Downloads and verifies the newest chunk. Returns `undefined` if there is none. It does not consult the source. */
  async findEnd(): Promise<ChunkEnd | undefined> {
    this.#known = undefined;
    const number = await this.#archive.lastChunkNumber();
    const end = number === 0 ? undefined : await this.#endOf(number);
    this.#known = { end };
    return end;
  }

  /** Compares a position in the archive with the source. Rejects with `OTHER_HISTORY` if the chain digests differ. */
  async compare(position: Pick<LogBase, 'index' | 'digest'>): Promise<Comparison> {
    if (position.index < (await this.#source.firstIndex()) - 1) return 'gap';
    const digest = await this.#source.digestAt(position.index);
    if (digest === undefined) return 'behind';
    this.#checkDigest(position, digest);
    return 'matches';
  }

  /** Uploads the next chunk. After a rejection the chunk may exist, so the next call reads the end again. */
  async append({ to = Number.MAX_SAFE_INTEGER, startIndex, bytesMax = CHUNK_TARGET_BYTES }: AppendOptions = {}): Promise<AppendResult> {
    const end = this.#known === undefined ? await this.findEnd() : this.#known.end;
    const firstIndex = await this.#source.firstIndex();
    const from = end === undefined ? (startIndex ?? firstIndex) : end.last.index + 1;
    if (from < firstIndex) return { kind: 'gap' };
    const { entries, isFull } = await this.#collect({ from, to, bytesMax });
    const [first, last] = [entries[0], entries.at(-1)];
    if (first === undefined || last === undefined) return { kind: end === undefined ? 'matches' : await this.compare(end.last) };
    if (end !== undefined) this.#checkDigest(end.last, first.previousDigest);
    const number = (end?.number ?? 0) + 1;
    this.#known = undefined;
    const { isCreated, bytes } = await this.#archive.createChunk(number, entries);
    const next = isCreated ? { number, last: baseAfter(last) } : await this.#endOf(number);
    this.#known = { end: next };
    return isCreated ? { kind: 'created', end: next, bytes, isFull } : { kind: 'exists', end: next };
  }

  /**
   * The entries of a chunk that is uploaded again: all up to `to` if `isWhole`, and otherwise as many as fill a chunk.
   * Returns `undefined` if the source does not have them.
   */
  async entriesOfChunk({ from, to, isWhole }: { readonly from: number; readonly to: number; readonly isWhole: boolean }) {
    if (from < (await this.#source.firstIndex())) return undefined;
    const { entries, isFull } = await this.#collect({ from, to, bytesMax: isWhole ? REFILL_BYTES_MAX : CHUNK_TARGET_BYTES });
    return entries.at(-1)?.index === to || (isFull && !isWhole) ? entries : undefined;
  }

  /** Uploads a complete snapshot of the source, unless it exists. `early`: the chunks do not reach its entry yet. */
  async appendSnapshot(info: SnapshotInfo, content: StreamedContent): Promise<'created' | 'exists' | 'early'> {
    const end = this.#known === undefined ? await this.findEnd() : this.#known.end;
    if (end === undefined || end.last.index < info.index || (await this.compare(end.last)) !== 'matches') return 'early';
    return (await this.#archive.createSnapshot(info, content)).isCreated ? 'created' : 'exists';
  }

  async #collect({ from, to, bytesMax }: { readonly from: number; readonly to: number; readonly bytesMax: number }) {
    const entries: Entry[] = [];
    let bytes = 0;
    while (from + entries.length <= to) {
      const page = await this.#source.entries({ from: from + entries.length, bytesMax: bytesMax - bytes });
      if (page.length === 0) break;
      for (const entry of page) {
        if (entry.index > to) break;
        entries.push(entry);
        bytes += entry.payload.length + ENTRY_OVERHEAD_BYTES;
        if (bytes >= bytesMax) return { entries, isFull: true };
      }
    }
    return { entries, isFull: false };
  }

  async #endOf(number: number): Promise<ChunkEnd> {
    const name = `chunk ${number} of partition ${this.#archive.partition}`;
    const chunk = await this.#archive.chunk(number).catch((cause: unknown) => {
      if (!(cause instanceof ArchiveError) || cause.code !== 'DAMAGED') throw cause;
      const next = `Delete ${name}, the newest one, from the store. It is then uploaded again.`;
      throw new ArchiveError('DAMAGED', { what: cause.message, next, cause });
    });
    if (chunk !== undefined) return { number, last: chunk.last };
    throw new ArchiveError('STORE', { what: `${name} has disappeared`, next: 'Check that nothing deletes objects from the archive.' });
  }

  #checkDigest(position: Pick<LogBase, 'index' | 'digest'>, digest: Uint8Array): void {
    if (Buffer.compare(position.digest, digest) === 0) return;
    throw new ArchiveError('OTHER_HISTORY', {
      what: `the archive has another history of partition ${this.#archive.partition}: the chain digests differ at entry ${position.index}`,
      next: 'Archive this cluster to a new, empty location.',
    });
  }
}

function baseAfter({ index, term, firstOffset, count, digest }: Entry): LogBase {
  return { index, term, nextOffset: firstOffset + count, digest };
}
