// The archived history of one partition: the cluster's own archive, preceded by those of the clusters from which it was
// restored. It opens each archive on first use, and selects the one that holds an entry.

import { type ArchivedHistory, ArchiveUnavailableError } from '../../../consensus/ports/archive.ts';
import { AssertionError, defined } from '../../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import type { Entry, LogBase } from '../../../consensus/vocabulary/types.ts';
import { hasCode } from '../../format/errors.ts';
import { type Archive, ArchiveError, type EarlierArchive } from '../archive-types.ts';
import type { ChunkCache } from './chunk-cache.ts';
import { PartitionReader } from './partition-reader.ts';
import { SharedRequests } from './shared-requests.ts';

/** How long the finding that the own archive is another cluster's remains valid. An operator may correct it. */
const FOREIGN_VALID_MS = 30_000;

export interface ArchiveHistoryOptions {
  readonly partition: number;
  /** The id of this node's cluster. */
  readonly cluster: string;
  readonly cache: ChunkCache;
  /** Opens the configured archive, and is called until it succeeds. `undefined` if the node has none. */
  readonly openOwn: (() => Promise<Archive | undefined>) | undefined;
  /** As recorded in the data directory. If it is empty, the list in the identity of the own archive is used. */
  readonly earlier: readonly EarlierArchive[];
  /** Opens an earlier archive, and is called until it succeeds. */
  readonly openEarlier: (earlier: EarlierArchive) => Promise<Archive | undefined>;
}

/** The entries after `after` up to `through` are read from one archive. */
interface Span {
  /** `undefined` for the own archive, whose span has no upper bound. */
  readonly earlier: EarlierArchive | undefined;
  readonly through: LogBase | undefined;
  after: LogBase | undefined;
  reader: PartitionReader | undefined;
}

export class ArchiveHistory implements ArchivedHistory {
  readonly #options: ArchiveHistoryOptions;
  readonly #own: Span = { earlier: undefined, through: undefined, after: undefined, reader: undefined };
  readonly #opening: SharedRequests<Span, PartitionReader>;
  /** Newest first, starting with `#own`. `undefined` until the list of earlier archives is known. */
  #spans: readonly Span[] | undefined;
  #foreignUntil = Number.NEGATIVE_INFINITY;
  #localBase: LogBase | undefined;

  constructor(options: ArchiveHistoryOptions) {
    this.#options = options;
    this.#opening = new SharedRequests(options.cache.now);
    if (options.earlier.length > 0 || options.openOwn === undefined) this.#setEarlier(options.earlier);
  }

  /**
   * Only the start of an archive is considered, because it never changes. Its end may lag behind the base of a follower
   * that has installed a snapshot, and such entries are unavailable, not compacted.
   */
  startBefore(base: LogBase): LogBase | undefined {
    this.#localBase = base;
    let position = base;
    for (const span of this.#spans ?? [this.#own]) {
      const after = span.after?.index ?? 0;
      if (position.index <= after) continue;
      if (span === this.#own && this.#options.openOwn === undefined) return position;
      const start = span.reader?.start;
      if (start === undefined) {
        // A failure is reported by the read that follows.
        this.#loadStarts(position).catch(() => undefined);
        return span === this.#own && this.#options.cache.now() < this.#foreignUntil ? position : undefined;
      }
      if (start.index < position.index) position = start;
      if (position.index > after) return position;
      position = span.after ?? position;
    }
    return position;
  }

  read({ from, to, bytesMax }: { readonly from: number; readonly to: number; readonly bytesMax: number }): Promise<Entry[]> {
    return orUnavailable(async () => {
      const span = await this.#spanWhere((after) => after.index < from);
      const reader = await this.#open(span);
      return await reader.read({ from, to: Math.min(to, span.through?.index ?? to), bytesMax });
    });
  }

  indexOfOffset(offset: number): Promise<number> {
    return orUnavailable(async () => {
      const reader = await this.#open(await this.#spanWhere((after) => after.nextOffset <= offset));
      return await reader.indexOfOffset(offset);
    });
  }

  firstEntryAt({ time, to }: { readonly time: number; readonly to: number }): Promise<Entry | undefined> {
    return orUnavailable(async () => {
      let found: Entry | undefined;
      // The failure of a newer archive is irrelevant if an older one holds the entry.
      let failure: unknown;
      for (const span of await this.#allSpans()) {
        const after = span.after?.index ?? 0;
        const last = Math.min(to, span.through?.index ?? to);
        if (last <= after) continue;
        try {
          const reader = await this.#open(span);
          const entry = await reader.firstEntryAt({ time, to: last });
          if (entry === undefined) break;
          found = entry;
          failure = undefined;
          if (entry.index > after + 1) break;
        } catch (error) {
          if (error instanceof AssertionError) throw error;
          failure = error;
        }
      }
      if (failure !== undefined) throw failure;
      return found;
    });
  }

  #setEarlier(archives: readonly EarlierArchive[]): void {
    const spans = [this.#own];
    let newer = this.#own;
    for (const earlier of archives) {
      const recorded = defined(earlier.through[this.#options.partition - 1], 'the end of an earlier archive');
      // A restore may have returned to a point before an earlier restore.
      const through = newer.through !== undefined && newer.through.index < recorded.index ? newer.through : recorded;
      if (through.index === 0) break;
      newer.after = through;
      newer = { earlier, through, after: undefined, reader: undefined };
      spans.push(newer);
    }
    this.#spans = spans;
  }

  async #allSpans(): Promise<readonly Span[]> {
    if (this.#spans === undefined) await this.#open(this.#own);
    return defined(this.#spans, 'the archives of the cluster');
  }

  /** The newest span whose lower bound precedes the target. */
  async #spanWhere(precedes: (after: LogBase) => boolean): Promise<Span> {
    const span = (await this.#allSpans()).find(({ after }) => after === undefined || precedes(after));
    return defined(span, 'the oldest span, which has no lower bound');
  }

  /** Loads the starts that `startBefore` needs from this position on. */
  async #loadStarts({ index }: LogBase): Promise<void> {
    for (const span of await this.#allSpans()) {
      const after = span.after?.index ?? 0;
      if (index <= after) continue;
      const reader = await this.#open(span);
      await reader.loadStart();
      if (reader.start === undefined || reader.start.index > after) return;
    }
  }

  async #open(span: Span): Promise<PartitionReader> {
    if (span.reader !== undefined) return span.reader;
    return await this.#opening.run(span, async () => {
      span.reader = span.earlier === undefined ? await this.#openOwn() : await this.#openEarlier(span, span.earlier);
      if (this.#spans === undefined) this.#setEarlier(span.reader.archive.identity.earlier);
      return span.reader;
    });
  }

  async #openOwn(): Promise<PartitionReader> {
    const { openOwn, cluster, cache } = this.#options;
    try {
      if (openOwn === undefined)
        throw new ArchiveUnavailableError('the entry is not archived, because this node has no archive configured');
      const archive = await openOwn();
      this.#foreignUntil = Number.NEGATIVE_INFINITY;
      if (archive === undefined) throw new ArchiveUnavailableError('the archive of this cluster has not been created yet');
      return this.#readerOf(this.#own, archive, cluster);
    } catch (error) {
      if (hasCode(error, 'OTHER_HISTORY')) this.#foreignUntil = cache.now() + FOREIGN_VALID_MS;
      throw error;
    }
  }

  async #openEarlier(span: Span, earlier: EarlierArchive): Promise<PartitionReader> {
    const archive = await this.#options.openEarlier(earlier);
    if (archive === undefined) {
      const what = `${earlier.url}, which holds the history before this cluster was restored, is no longer an archive`;
      throw new ArchiveError('DAMAGED', { what, next: 'Put a copy of the archive back at that URL.' });
    }
    const reader = this.#readerOf(span, archive, earlier.cluster);
    await reader.checkHolds(defined(span.through, 'the end of an earlier archive'));
    return reader;
  }

  #readerOf(span: Span, archive: Archive, cluster: string): PartitionReader {
    const { partition, cache } = this.#options;
    if (archive.identity.cluster !== cluster || archive.identity.partitions < partition) {
      throw new ArchiveError('OTHER_HISTORY', {
        what: `${archive.url} is the archive of cluster ${archive.identity.cluster.slice(0, 12)}, not of cluster ${cluster.slice(0, 12)}`,
        next: 'Check the URL of the archive.',
      });
    }
    // After `through`, an earlier archive may continue with entries that the restore discarded.
    const anchors = (): LogBase[] => [span.after, span.through ?? this.#localBase].filter((anchor) => anchor !== undefined);
    return new PartitionReader(archive, { partition, cache, anchors });
  }
}

async function orUnavailable<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof AssertionError || error instanceof ArchiveUnavailableError) throw error;
    const message = error instanceof ArchiveError ? `${error.message.replace(/\.$/, '')}. ${error.next}` : messageOf(error);
    throw new ArchiveUnavailableError(message, { cause: error });
  }
}
