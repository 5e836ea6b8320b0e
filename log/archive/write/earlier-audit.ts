// Checks, one listing at a time, that the earlier archives still hold the history before the start of this one.
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { ArchiveError } from '../archive-types.ts';
import { directoryStartOf } from '../numbered-objects.ts';
import type { ArchiveHistory, EarlierLink } from '../read/archive-history.ts';
import { ChunkFinder } from '../read/find-chunk.ts';
import { acceptLoss } from './chunk-repair.ts';

export interface EarlierAuditOptions {
  readonly partition: number;
  readonly history: Pick<ArchiveHistory, 'earlierLinks'>;
  readonly now: () => number;
  /** The lowest index at which an archive of this cluster is recorded to start. */
  readonly recordedStart: () => number | undefined;
  /** The last offset whose loss the operator has accepted. */
  readonly lostThrough: number;
}

/** The newer archives hold everything after `needed`. The chunks of `link` up to `to` are yet to be listed. */
interface Cursor {
  readonly link: number;
  readonly needed: LogBase | undefined;
  readonly to: number | undefined;
}

const PASS_START: Cursor = { link: 0, needed: undefined, to: undefined };

export class EarlierAudit {
  readonly #options: EarlierAuditOptions;
  #cursor = PASS_START;

  constructor(options: EarlierAuditOptions) {
    this.#options = options;
  }

  /** Returns whether a pass is complete. Rejects with `UNRESTORABLE`, and then repeats the step at the next call. */
  async step(start: LogBase): Promise<boolean> {
    const { partition, history, recordedStart, lostThrough } = this.#options;
    const needed = this.#cursor.needed ?? start;
    const offset = needed.nextOffset - 1;
    const link = (await history.earlierLinks())[this.#cursor.link];
    const lost = (why: string, cause?: unknown): ArchiveError =>
      new ArchiveError('UNRESTORABLE', {
        what: `the history of partition ${partition} up to offset ${offset} is not available: ${why}`,
        next: `Make its archive available again. If it has moved, add it to history.archives. ${acceptLoss(partition, offset)}`,
        cause,
      });
    // A restored cluster that compacted its log before it had an archive cannot reach its source.
    if (offset > lostThrough && link !== undefined && needed.index <= (link.through?.index ?? needed.index)) {
      this.#cursor = await this.#check(link, needed).catch((error: unknown) => {
        throw error instanceof ArchiveError ? lost(error.message, error) : error;
      });
      return false;
    }
    if (offset > lostThrough && needed.index > (recordedStart() ?? needed.index))
      throw lost(`it was archived from entry ${(recordedStart() ?? 0) + 1} on, but the archives now start at entry ${needed.index + 1}`);
    this.#cursor = PASS_START;
    return true;
  }

  async #check(link: EarlierLink, needed: LogBase): Promise<Cursor> {
    const { partition, now } = this.#options;
    const next = { link: this.#cursor.link + 1, needed, to: undefined };
    if (needed.index <= link.floor) return next;
    const archive = await link.open();
    await archive.checkIdentity();
    const chunks = archive.partition(partition);
    const lacks = (what: string) => new ArchiveError('DAMAGED', { what: `${archive.url} lacks ${what}`, next: 'Put it back.' });
    let { to } = this.#cursor;
    if (to === undefined) {
      const head = await new ChunkFinder(chunks, now).find({ index: needed.index });
      // An archive may start after the entry, or may have been replaced before its first chunk.
      if (head === undefined && (await chunks.chunkHead(1)) !== undefined) return next;
      if (head === undefined && link.through === undefined && (await chunks.lastChunkNumber()) === 0) return next;
      const chunk = head && (await chunks.chunk(head.number));
      if (chunk === undefined || chunk.last.index < needed.index) throw lacks(`the chunk with entry ${needed.index}`);
      to = chunk.number;
    }
    const from = directoryStartOf(to);
    const missing = (await chunks.missingChunks(from, to)).at(-1);
    if (missing === undefined && from > 1) return { ...this.#cursor, needed, to: from - 1 };
    const start = (await chunks.chunkHead((missing ?? 0) + 1))?.base;
    if (start === undefined) throw lacks(`chunk ${(missing ?? 0) + 1}`);
    if (missing === undefined || start.nextOffset - 1 <= this.#options.lostThrough) return { ...next, needed: start };
    // The error then names the last offset that is lost.
    this.#cursor = { ...this.#cursor, needed: start, to: undefined };
    return this.#cursor;
  }
}
