// Attaches entries to the appends for one follower and sends them in order. The core specifies only terms. If the log
// has since been overwritten, the append is dropped, and replication recovers as from any lost message. If an append is
// too large or partly unreadable, only a prefix is sent, and the core learns that from the follower's response. An
// empty append that only advances the commit index is delayed briefly, because the next entries usually carry that
// index too, which saves a round trip. Appends that no commit waits for are delayed too, and sent as one.
import { DamagedEntriesError } from '../../ports/errors.ts';
import {
  CATCH_UP_BYTES_MAX,
  COMMIT_NOTICE_MS_MAX,
  COMMIT_NOTICE_MS_MIN,
  ENTRY_OVERHEAD_BYTES,
  READ_BYTES_MAX,
} from '../../vocabulary/limits.ts';
import type { Append } from '../../vocabulary/messages.ts';
import type { Entry, LogPosition, NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { EntryReader } from '../log/entry-reader.ts';
import type { LogBases } from '../log/log-bases.ts';

/** Coalesced entries are sent with the first append that comes this long after the last entries were sent. */
const COALESCE_MS = 20;
/** From this size on, the fixed cost of a message and an fsync is small, so entries are sent immediately. */
export const COALESCE_BYTES = 64 * 1024;

/** The entry that precedes an append. Its index and term identify it even if the log changes. */
type EntryRef = LogPosition & { readonly digest: Uint8Array };

export class AppendSender {
  readonly #context: PartitionContext;
  readonly #to: NodeId;
  readonly #reader: EntryReader;
  readonly #bases: LogBases;
  #waiting: Append[] = [];
  #reading = false;
  /** Prefetched entries, which a follower that is catching up will need next. */
  #prefetched: Entry[] = [];
  /**
   * The last entry of the previous append, and the entry that preceded that append. The next append follows the former,
   * and probes refer to the latter until the follower responds.
   */
  #recentEnds: readonly EntryRef[] = [];
  /** The last index of the previous append. */
  #lastIndex: number | undefined;
  /** When entries were last pushed, and when they were last sent, in monotonic milliseconds. */
  #pushedAt = 0;
  #sentAt = 0;
  /** The latency of the last commit. */
  #commitMs = 0;
  /** All delayed appends, merged into one. */
  #delayed: (Append & { terms: number[]; sizes: number[]; commit: number }) | undefined;
  #delayedBytes = 0;
  readonly #flushDelayed = (): void => this.flush();

  constructor(context: PartitionContext, options: { readonly to: NodeId; readonly reader: EntryReader; readonly bases: LogBases }) {
    this.#context = context;
    this.#to = options.to;
    this.#reader = options.reader;
    this.#bases = options.bases;
  }

  get hasDelayedEntries(): boolean {
    return this.#delayedBytes > 0;
  }

  /** `canWait`: the leader is committing without this follower. */
  push(append: Append, { canWait } = { canWait: false }): void {
    const { previousIndex, terms, sizes, commit } = append;
    const now = this.#context.timers.monotonic();
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    const isContinuation = previousIndex === this.#lastIndex && append.term === (this.#delayed ?? append).term;
    this.#lastIndex = previousIndex + terms.length;
    if (terms.length > 0) this.#pushedAt = now;
    else this.#commitMs = now - this.#pushedAt;

    // A follower that is sent committed entries is catching up.
    const mayCoalesce = canWait && commit <= previousIndex && bytes < COALESCE_BYTES;
    if (isContinuation && (terms.length === 0 || mayCoalesce)) {
      this.#delay(append, bytes);
      if (terms.length > 0 && (now - this.#sentAt >= COALESCE_MS || this.#delayedBytes >= COALESCE_BYTES)) this.flush();
      return;
    }
    if (this.hasDelayedEntries) this.flush();
    else this.discard();
    this.#sentAt = now;
    this.#send(append);
  }

  /** Sends the delayed append now, if there is one. */
  flush(): void {
    const delayed = this.#delayed;
    if (this.hasDelayedEntries) this.#sentAt = this.#context.timers.monotonic();
    this.discard();
    if (delayed !== undefined) this.#send(delayed);
  }

  /** Drops the delayed append, if there is one. */
  discard(): void {
    if (this.#delayed === undefined) return;
    this.#context.scheduler.cancel(this.#flushDelayed);
    this.#delayed = undefined;
    this.#delayedBytes = 0;
  }

  /** The timer of delayed entries restarts while commits keep up, so it fires only in an idle or stalled partition. */
  #delay(append: Append, bytes: number): void {
    const before = this.#delayed?.commit;
    this.#delayed ??= { ...append, terms: [], sizes: [] };
    this.#delayed.terms.push(...append.terms);
    this.#delayed.sizes.push(...append.sizes);
    this.#delayed.commit = append.commit;
    this.#delayedBytes += bytes;
    if (before === undefined || (this.hasDelayedEntries && (append.commit > before || before >= append.previousIndex)))
      this.#restartTimer(bytes > 0 ? 2 : 1);
  }

  /**
   * The delay follows the commit latency. It is therefore short in a fast cluster, and long enough for the next entries
   * to arrive in a slow one.
   */
  #restartTimer(latencies: number): void {
    const { scheduler } = this.#context;
    const ms = Math.min(latencies * Math.max(COMMIT_NOTICE_MS_MIN, this.#commitMs), COMMIT_NOTICE_MS_MAX);
    scheduler.cancel(this.#flushDelayed);
    scheduler.defer(this.#flushDelayed, { ms, slackMs: COMMIT_NOTICE_MS_MIN });
  }

  #send(append: Append): void {
    if (!this.#reading && this.#trySend(append)) return;
    this.#waiting.push(append);
    if (!this.#reading) void this.#drain().catch(this.#context.fatal);
  }

  async #drain(): Promise<void> {
    this.#reading = true;
    try {
      for (let append = this.#waiting.shift(); append !== undefined; append = this.#waiting.shift()) {
        if (!this.#trySend(append)) await this.#fetchAndSend(append);
      }
    } finally {
      this.#reading = false;
      this.#prefetched = [];
    }
  }

  /**
   * Sends the append if all its entries are cached or prefetched. Drops it if it starts before the log base, because
   * the follower then needs a snapshot. Returns false if entries must be read first.
   */
  #trySend(append: Append): boolean {
    if (append.previousIndex < this.#bases.core.index) return true;
    const { from, to } = this.#needed(append);
    const entries = to < from ? [] : (this.#reader.cached(from, to) ?? this.#takePrefetched(from, to));
    if (entries === undefined) return false;
    this.#sendEntries(append, entries);
    return true;
  }

  /** The range to read: the entries of the append, plus the preceding entry unless it is already known. */
  #needed(append: Append): { readonly from: number; readonly to: number } {
    const isPreviousKnown = this.#knownPrevious(append) !== undefined;
    return { from: append.previousIndex + (isPreviousKnown ? 1 : 0), to: append.previousIndex + append.terms.length };
  }

  #knownPrevious({ previousIndex, previousTerm }: Append): EntryRef | undefined {
    const isPrevious = ({ index, term }: LogPosition) => index === previousIndex && term === previousTerm;
    return this.#recentEnds.find(isPrevious) ?? (isPrevious(this.#bases.core) ? this.#bases.core : undefined);
  }

  async #fetchAndSend(append: Append): Promise<void> {
    const { from: first, to } = this.#needed(append);
    const entries: Entry[] = [];
    for (let from = first, bytes = 0; from <= to && bytes < CATCH_UP_BYTES_MAX; ) {
      const read = await this.#readAhead(from, append.terms.length === 0 ? to : Math.max(to, first + READ_AHEAD_ENTRIES));
      if (read.length === 0) break;
      entries.push(...read);
      from += read.length;
      for (const entry of read) if (entry.index > append.previousIndex) bytes += bytesOf(entry);
    }
    const wanted = to - first + 1;
    this.#prefetched = entries.slice(Math.max(0, wanted - 1));
    this.#sendEntries(append, entries.slice(0, wanted));
  }

  /**
   * Returns no entries if they are corrupt or no longer in the log. The core treats an unsent append as lost, and
   * retries it.
   */
  async #readAhead(from: number, to: number): Promise<Entry[]> {
    try {
      return await this.#reader.read({ from, to, bytesMax: READ_BYTES_MAX });
    } catch (error) {
      if (error instanceof DamagedEntriesError) return [];
      throw error;
    }
  }

  #takePrefetched(from: number, to: number): Entry[] | undefined {
    const start = from - (this.#prefetched[0]?.index ?? from + 1);
    if (start < 0 || start + (to - from) >= this.#prefetched.length) return undefined;
    const taken = this.#prefetched.slice(start, start + to - from + 1);
    this.#prefetched = this.#prefetched.slice(start + to - from);
    return taken;
  }

  /**
   * `found` begins with the entry at `previousIndex`, unless its digest is already known. It may hold only a prefix of
   * the append.
   */
  #sendEntries(append: Append, found: readonly Entry[]): void {
    const isPreviousFound = found[0]?.index === append.previousIndex;
    const previous = isPreviousFound ? found[0] : this.#knownPrevious(append);
    if (previous?.index !== append.previousIndex || previous.term !== append.previousTerm) return;
    const entries = prefixThatFits(isPreviousFound ? found.slice(1) : found);
    const last = entries.at(-1);
    if (last === undefined && append.terms.length > 0) return;
    if (!entries.every((entry, at) => entry.index === append.previousIndex + 1 + at && entry.term === append.terms[at])) return;
    const message = { ...append, terms: entries.map(({ term }) => term), sizes: entries.map(bytesOf) };
    this.#context.transport.send(this.#to, { partition: this.#context.partition, message, entries, digestBefore: previous.digest });
    if (last !== undefined) this.#recentEnds = [refOf(last), refOf(previous)];
  }
}

function refOf({ index, term, digest }: EntryRef): EntryRef {
  return { index, term, digest };
}

/** The longest prefix that fits into a message, and at least one entry. */
function prefixThatFits(entries: readonly Entry[]): readonly Entry[] {
  if (entries.length <= 1) return entries;
  let bytes = 0;
  const excess = entries.findIndex((entry, at) => {
    bytes += bytesOf(entry);
    return at > 0 && bytes > CATCH_UP_BYTES_MAX;
  });
  return excess < 0 ? entries : entries.slice(0, excess);
}

function bytesOf(entry: Entry): number {
  return entry.payload.length + ENTRY_OVERHEAD_BYTES;
}

/** The minimum number of entries to prefetch for a lagging follower, subject to `READ_BYTES_MAX`. */
const READ_AHEAD_ENTRIES = 1024;
