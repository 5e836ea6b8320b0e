// Checks, one listing at a time, that the earlier archives still hold the history before the start of this one.
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { acceptLoss, type LostThrough, needsEarlierHistory } from '../accepted-loss.ts';
import { ArchiveError } from '../archive-types.ts';
import { directoryStartOf } from '../numbered-objects.ts';
import type { ArchiveHistory, EarlierLink } from '../read/archive-history.ts';
import { ChunkFinder } from '../read/find-chunk.ts';

export interface EarlierAuditOptions {
  readonly partition: number;
  readonly history: Pick<ArchiveHistory, 'earlierLinks'>;
  readonly now: () => number;
  /** The lowest index at which an archive of this cluster is recorded to start. */
  readonly recordedStart: () => number | undefined;
  readonly lostThrough: LostThrough;
}

/** The archives checked so far hold everything after `needed`. */
interface Cursor {
  readonly needed?: LogBase;
  /** The chunks up to `to` of this archive are yet to be listed. */
  readonly listing?: { readonly of: EarlierLink['earlier']; readonly to: number };
}

export class EarlierAudit {
  readonly #options: EarlierAuditOptions;
  #cursor: Cursor = {};
  /** The index at which the current pass began. */
  #startIndex = 0;

  constructor(options: EarlierAuditOptions) {
    this.#options = options;
  }

  /** Returns whether a pass is complete. Rejects with `UNRESTORABLE`, and then repeats the step at the next call. */
  async step(start: LogBase): Promise<boolean> {
    const { partition, history, recordedStart, lostThrough } = this.#options;
    // Without an archive of its own, a node passes the base of its log, which a compaction moves.
    if (start.index !== this.#startIndex) this.#cursor = {};
    this.#startIndex = start.index;
    const needed = this.#cursor.needed ?? start;
    const isRequired = needsEarlierHistory(needed, lostThrough);
    const links = await history.earlierLinks();
    const lost = (why: string, cause?: unknown): ArchiveError =>
      new ArchiveError('UNRESTORABLE', {
        what: `the history of partition ${partition} up to offset ${needed.nextOffset - 1} is not available: ${why}`,
        next: `Make its archive available again. If it has moved, add it to history.archives. ${acceptLoss(partition, needed)}`,
        cause,
      });
    // Nodes that joined at different times list the archives of a cluster in different orders, so any may be next.
    let failure: ArchiveError | undefined;
    for (const link of isRequired ? links : []) {
      if (link.earlier !== (this.#cursor.listing?.of ?? link.earlier) || needed.index <= link.floor) continue;
      // A restored cluster that compacted its log before it had an archive cannot reach its source.
      if (needed.index > (link.through?.index ?? needed.index)) break;
      const cursor = await this.#check(link, needed).catch((error: unknown) => {
        if (!(error instanceof ArchiveError)) throw error;
        failure ??= error;
        return undefined;
      });
      if (cursor === undefined) continue;
      this.#cursor = cursor;
      return false;
    }
    if (failure !== undefined) throw lost(failure.message, failure);
    if (isRequired && needed.index > (recordedStart() ?? needed.index))
      throw lost(`it was archived from entry ${(recordedStart() ?? 0) + 1} on, but the archives now start at entry ${needed.index + 1}`);
    this.#cursor = {};
    return true;
  }

  /** Returns `undefined` if the archive starts after `needed`. */
  async #check(link: EarlierLink, needed: LogBase): Promise<Cursor | undefined> {
    const { partition, now } = this.#options;
    const archive = await link.open();
    await archive.checkIdentity();
    const chunks = archive.partition(partition);
    const lacks = (what: string) => new ArchiveError('DAMAGED', { what: `${archive.url} lacks ${what}`, next: 'Put it back.' });
    let to = this.#cursor.listing?.to;
    if (to === undefined) {
      const head = await new ChunkFinder(chunks, now).find({ index: needed.index });
      // An archive may start after the entry. One without any chunk may have lost them all, so it counts as a failure.
      if (head === undefined && (await chunks.chunkHead(1)) !== undefined) return undefined;
      const chunk = head && (await chunks.chunk(head.number));
      if (chunk === undefined || chunk.last.index < needed.index) throw lacks(`the chunk with entry ${needed.index}`);
      to = chunk.number;
    }
    const from = directoryStartOf(to);
    const missing = (await chunks.missingChunks(from, to)).at(-1);
    if (missing === undefined && from > 1) return { needed, listing: { of: link.earlier, to: from - 1 } };
    const start = (await chunks.chunkHead((missing ?? 0) + 1))?.base;
    if (start === undefined) throw lacks(`chunk ${(missing ?? 0) + 1}`);
    // After a missing chunk, the next step fails, and names the last offset that is lost.
    return { needed: start };
  }
}
