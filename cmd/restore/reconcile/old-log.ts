// The log of one partition of the old cluster, joined from its archive and from the history that its directories and
// backups yield. It states how much is proven to be committed, and refuses a gap.
import type { Entry } from '../../../consensus/vocabulary/types.ts';
import type { ChunkWalk } from '../../../log/archive/restore/chunk-walk.ts';
import type { ChosenHistory } from '../../../log/backup/chosen-history.ts';
import type { SalvagedHistory } from '../../../log/backup/salvaged-source.ts';
import { CommandError } from '../../shared/exit.ts';
import { type LoggedTransaction, transactionSlicesIn, transactionsIn } from '../source/logged-changes.ts';

interface Copy {
  readonly lastOffset: number;
  /** Starts at or before the entry with this offset. `undefined` if the copy begins later. */
  entriesFrom(offset: number): Promise<AsyncIterable<Entry> | undefined>;
}

export class OldLog {
  readonly partition: number;
  readonly lastOffset: number;
  /** Later transactions may be those of a deposed leader, which the cluster has overwritten. */
  readonly provenOffset: number;
  /** Whether it provably has every commit of its cluster. */
  readonly isComplete: boolean;
  /** Where the source of the restore ended. A log that ends earlier is a stale copy, whatever it seems to prove. */
  readonly sourceEnd: number;
  readonly #copies: readonly Copy[];
  #recentEntry: Entry | undefined;

  private constructor(copies: readonly Copy[], known: Pick<OldLog, 'partition' | 'provenOffset' | 'isComplete' | 'sourceEnd'>) {
    this.#copies = copies;
    this.partition = known.partition;
    this.lastOffset = Math.max(0, ...copies.map(({ lastOffset }) => lastOffset));
    this.sourceEnd = known.sourceEnd;
    this.isComplete = known.isComplete && this.lastOffset >= known.sourceEnd;
    // A history that has every commit contradicts no acknowledgement, even if it ends with uncommitted entries.
    this.provenOffset = this.isComplete ? this.lastOffset : known.provenOffset;
  }

  /** Throws `HISTORY_GAP` if damage hides entries of the directories, and the errors of the archive. */
  static async join(
    { partition, sourceEnd }: Pick<OldLog, 'partition' | 'sourceEnd'>,
    salvaged: SalvagedHistory | undefined,
    walk: ChunkWalk | undefined,
  ): Promise<OldLog> {
    const end = walk === undefined || walk.lastNumber === 0 ? undefined : (await walk.chunk(walk.lastNumber)).last;
    const archivedOffset = (end?.nextOffset ?? 1) - 1;
    const archived = walk === undefined ? [] : [archiveCopy(walk, archivedOffset)];
    if (salvaged === undefined) return new OldLog(archived, { partition, sourceEnd, provenOffset: archivedOffset, isComplete: false });
    const { history, provenOffset, missing } = salvaged;
    if (history.lost.some(({ through }) => through > (end?.index ?? 0)))
      throw gapError(partition, Math.max(history.end.nextOffset, archivedOffset + 1));
    // An archive has only committed entries, so it overrules the unproven end of a history that lacks one of them.
    const isCurrent = end === undefined || (history.end.index >= end.index && !(await history.conflictsWith(end)));
    return new OldLog([historyCopy(history, isCurrent ? history.end.nextOffset - 1 : provenOffset), ...archived], {
      partition,
      sourceEnd,
      provenOffset: Math.max(provenOffset, archivedOffset),
      isComplete: isCurrent && missing === 'nothing',
    });
  }

  /** The entry with this offset, if a copy has it. */
  async entryAt(offset: number): Promise<Entry | undefined> {
    for await (const entry of (await this.#seek(offset))?.entries ?? []) if (entry.firstOffset + entry.count > offset) return entry;
    return undefined;
  }

  /** The transaction at this offset, if a copy has it. */
  async transactionAt(offset: number): Promise<LoggedTransaction | undefined> {
    const isRecent = (entry: Entry | undefined) =>
      entry !== undefined && entry.firstOffset <= offset && offset < entry.firstOffset + entry.count;
    if (!isRecent(this.#recentEntry)) this.#recentEntry = await this.entryAt(offset);
    return this.#recentEntry && transactionsIn(this.#recentEntry, offset, offset)[0];
  }

  /** Throws `HISTORY_GAP` unless the copies join up from this offset on. */
  async checkContinuous(from: number): Promise<void> {
    for (let next = from; next <= this.lastOffset; ) {
      const found = await this.#seek(next);
      if (found === undefined) throw gapError(this.partition, next);
      next = found.lastOffset + 1;
    }
  }

  /** Yields every transaction from this offset on, a few at a time. Throws `HISTORY_GAP`. */
  async *transactions(from: number): AsyncGenerator<readonly LoggedTransaction[], void, undefined> {
    for (let next = from; next <= this.lastOffset; ) {
      const { entries = [], lastOffset = next } = (await this.#seek(next)) ?? {};
      for await (const entry of entries) {
        if (entry.firstOffset > next) break;
        for (const transactions of transactionSlicesIn(entry, next)) {
          next += transactions.length;
          yield transactions;
        }
        if (next > lastOffset) break;
      }
      if (next <= lastOffset) throw gapError(this.partition, next);
    }
  }

  async #seek(offset: number): Promise<{ readonly entries: AsyncIterable<Entry>; readonly lastOffset: number } | undefined> {
    for (const { lastOffset, entriesFrom } of this.#copies) {
      const entries = offset <= lastOffset ? await entriesFrom(offset) : undefined;
      if (entries !== undefined) return { entries, lastOffset };
    }
    return undefined;
  }
}

function archiveCopy(walk: ChunkWalk, lastOffset: number): Copy {
  return {
    lastOffset,
    async entriesFrom(offset) {
      const found = await walk.runWith({ offset });
      return found && walk.entriesAfter(found.run.base);
    },
  };
}

function historyCopy(history: ChosenHistory, lastOffset: number): Copy {
  async function* entries(index: number): AsyncGenerator<Entry, void, undefined> {
    for await (const read of history.entries(index)) yield* read;
  }
  return {
    lastOffset,
    async entriesFrom(offset) {
      let [low, high] = [history.firstIndex, history.end.index];
      const first = await entries(low).next();
      if (first.done || first.value.firstOffset > offset) return undefined;
      while (low < high) {
        const middle = Math.floor((low + high) / 2);
        if ((await history.offsetAt(middle)) < offset) low = middle + 1;
        else high = middle;
      }
      return entries(low);
    },
  };
}

function gapError(partition: number, offset: number): CommandError {
  return new CommandError(`partition ${partition}: the source has a gap at offset ${offset}, which is compacted or damaged`, {
    code: 'HISTORY_GAP',
    hint: 'add a source that has it: the URL of the old archive, a backup, or the directory of another old node',
  });
}
