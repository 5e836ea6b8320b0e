// Reads the log of a running cluster for a save to an archive, and distinguishes holes from its compacted start.
import { ENTRY_OVERHEAD_BYTES } from '../../../consensus/vocabulary/limits.ts';
import type { Entry } from '../../../consensus/vocabulary/types.ts';
import { type ClusterSource, CompactedError } from '../../backup/saving.ts';
import type { ChunkSource } from '../write/chunk-writer.ts';

type ReadRange = Parameters<ChunkSource['entries']>[0];

/** The log of a cluster, whose first index is known only once a read has been refused. */
export class RemoteLog implements ChunkSource {
  /** The position of the first entry that was read since the first index last changed. */
  firstRead: Pick<Entry, 'index' | 'firstOffset'> | undefined;
  readonly #source: ClusterSource;
  readonly #partition: number;
  #firstIndex = 1;
  /** The first entry of the last hole that a read has met. */
  #holeIndex: number | undefined;

  constructor(source: ClusterSource, partition: number) {
    this.#source = source;
    this.#partition = partition;
  }

  firstIndex(): number {
    return this.#firstIndex;
  }

  maybeAdvanceFirstIndex({ firstIndex = 0 }: CompactedError): boolean {
    if (firstIndex <= this.#firstIndex) return false;
    this.#firstIndex = firstIndex;
    this.firstRead = undefined;
    return true;
  }

  /** Ends before a hole. Unlike compacted entries, those of a hole follow an entry that the cluster still has. */
  async entries(range: ReadRange): Promise<Entry[]> {
    const found: Entry[] = [];
    const isRefused = async (from: number) => (await this.#entryAt(from)) instanceof CompactedError;
    try {
      return await this.#read(range, found);
    } catch (error) {
      const index = range.from + found.length;
      if (!(error instanceof CompactedError) || index <= this.#firstIndex) throw error;
      // A node with a longer log may have returned since the refusal, so that is checked again.
      if ((await isRefused(index - 1)) || !(await isRefused(index))) throw error;
      this.#holeIndex = index;
      return found;
    }
  }

  /** `undefined` unless a hole starts at this index. */
  async entryAfterHole(index: number): Promise<Entry | undefined> {
    if (index !== this.#holeIndex) return undefined;
    for (let from = index; ; ) {
      const found = await this.#entryAt(from);
      if (!(found instanceof CompactedError)) return from === index ? undefined : found;
      if (found.firstIndex === undefined || found.firstIndex <= from) throw found;
      from = found.firstIndex;
    }
  }

  async #entryAt(from: number): Promise<Entry | CompactedError | undefined> {
    try {
      return (await this.#read({ from, bytesMax: 1 }))[0];
    } catch (error) {
      if (error instanceof CompactedError) return error;
      throw error;
    }
  }

  /** After a rejection, `found` has the entries that were received. */
  async #read({ from, bytesMax }: ReadRange, found: Entry[] = []): Promise<Entry[]> {
    let bytes = 0;
    for await (const entries of this.#source.entries(this.#partition, from)) {
      for (const entry of entries) {
        this.firstRead ??= { index: entry.index, firstOffset: entry.firstOffset };
        found.push(entry);
        bytes += entry.payload.length + ENTRY_OVERHEAD_BYTES;
      }
      if (bytes >= bytesMax) break;
    }
    return found;
  }

  async digestAt(index: number): Promise<Uint8Array | undefined> {
    if (index >= this.#firstIndex) return (await this.#read({ from: index, bytesMax: 1 }))[0]?.digest;
    const [next] = await this.#read({ from: index + 1, bytesMax: 1 });
    return next?.previousDigest ?? (await this.#source.snapshots(this.#partition)).find(({ info }) => info.index === index)?.info.digest;
  }
}
