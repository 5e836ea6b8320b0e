// The transactions with legs on one account. Each links to the previous one, and every 32nd is a checkpoint in the key
// index, so any offset is reached by a binary search and at most 32 reads of the log (docs/internals/accounts.md).

import { CHECKPOINT_TRANSACTIONS, checkpointId } from '../../accounts/derived-records.ts';
import type { ChainHead } from '../../accounts/ordered-records.ts';
import type { Account } from '../../accounts/table-view.ts';
import type { OffsetRange } from '../../ports/account-reads.ts';
import { LostHistoryError } from '../../ports/archive.ts';
import { assert, defined } from '../../vocabulary/assert.ts';
import { BATCH_TRANSACTIONS_MAX } from '../../vocabulary/limits.ts';
import type { OwnLegs } from '../../vocabulary/posted.ts';
import type { ArchiveWait } from '../log/archive-fetches.ts';
import { type AccountHistory, type LoggedTransaction, UNAVAILABLE } from './account-history.ts';
import type { ReadPacer } from './read-pacer.ts';

/** The entries that one reader loads concurrently and keeps in memory: one for each thread of the I/O pool. */
const CONCURRENT_READS_MAX = 4;

/** Thrown when a read needs account history that is compacted or temporarily unreadable. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  readonly reason: 'compacted' | typeof UNAVAILABLE;

  constructor(reason: HistoryError['reason']) {
    super(`the history of an account is ${reason}`);
    this.reason = reason;
  }
}

/** Whether a read failed because its history is compacted or lost, so that no retry can succeed. */
export function isGoneHistory(error: unknown): boolean {
  return error instanceof LostHistoryError || (error instanceof HistoryError && error.reason === 'compacted');
}

/** One transaction of a chain. It keeps a whole log entry in memory, so readers must not accumulate links. */
export interface Link extends OwnLegs {
  readonly transaction: LoggedTransaction;
}

/** The links from the offset `from` to the link at `to`. It is empty if `to` is below `from`. */
export interface LinkRange {
  readonly from: number;
  readonly to: number;
}

/** `from` is at least 1 and inclusive, and `end` is exclusive. */
export interface Bounds {
  readonly from: number;
  readonly end: number;
}

/**
 * An account's chain as of the time when `account` was read. Any method may reject with `HistoryError` or
 * `ArchiveUnavailableError`.
 */
export class LegChain {
  readonly account: Account;
  readonly history: AccountHistory;
  readonly #pacer: ReadPacer;
  readonly #wait: ArchiveWait;
  /** The pseudo-checkpoint number of the newest link: one more than the last real checkpoint. */
  readonly #head: number;

  constructor(account: Account, history: AccountHistory, pacer: ReadPacer, wait: ArchiveWait) {
    this.account = account;
    this.history = history;
    this.#pacer = pacer;
    this.#wait = wait;
    this.#head = Math.floor(account.transactions / CHECKPOINT_TRANSACTIONS) + 1;
  }

  /** Throws `HistoryError` if the read is abandoned. */
  checkWanted(): void {
    if (this.#wait.isAbandoned?.()) throw new HistoryError(UNAVAILABLE);
  }

  /** The chain as it was earlier. Its account keeps the current counters. */
  asOf(head: ChainHead): LegChain {
    return new LegChain({ ...this.account, ...head }, this.history, this.#pacer, this.#wait);
  }

  /**
   * Splits the links from `from` to `end`, exclusive, at the checkpoints. Each group has as many ranges as the `wanted`
   * number of further links need, and as may be read concurrently. The newest range may include links from `end` on.
   */
  async *rangesUp({ from, end }: Bounds, wanted: () => number): AsyncGenerator<LinkRange[], void> {
    if (this.account.lastOffset < from) return;
    let next = from;
    for (let checkpoint = await this.#checkpointFrom(from); checkpoint <= this.#head && next < end; ) {
      const length = Math.min(rangeCountFor(wanted()), this.#head + 1 - checkpoint);
      const ranges: LinkRange[] = [];
      for (const to of await this.#offsetsOf(Array.from({ length }, () => checkpoint++))) {
        if (next < end) ranges.push({ from: next, to });
        next = to + 1;
      }
      yield ranges;
    }
  }

  /** Like `rangesUp`, the newest first. Links point in this direction, so the last range may span many checkpoints. */
  async *rangesDown({ from, end }: Bounds, wanted: () => number): AsyncGenerator<LinkRange[], void> {
    let checkpoint = await this.#checkpointFrom(end);
    let to = await this.#offsetOf(checkpoint);
    while (to >= from && checkpoint > 1 && wanted() > CHECKPOINT_TRANSACTIONS) {
      const length = Math.min(rangeCountFor(wanted()), checkpoint - 1);
      const ranges: LinkRange[] = [];
      for (const below of await this.#offsetsOf(Array.from({ length }, () => --checkpoint))) {
        ranges.push({ from: Math.max(from, below + 1), to });
        to = below;
      }
      yield ranges;
    }
    yield [{ from, to }];
  }

  /** Whether a range is in the local log, and so wide that it shares few entries with its neighbours. */
  canReadConcurrently({ from, to }: LinkRange): boolean {
    return from >= this.history.firstOffset && !this.history.isArchived(from) && to - from >= BATCH_TRANSACTIONS_MAX / 2;
  }

  /** The oldest link at or after `from`, which is at least 1. */
  async firstFrom(from: number): Promise<Link | undefined> {
    if (this.account.lastOffset < from) return undefined;
    const to = await this.#offsetOf(await this.#checkpointFrom(from));
    let link = await this.linkAt(this.#skipKnown({ from, to }));
    while (link.previous >= from) link = await this.linkAt(this.#skipKnown({ from, to: link.previous }));
    return link;
  }

  /** Follows remembered links back from the one at `to`, without a read, and returns the last offset reached. */
  #skipKnown({ from, to }: LinkRange): number {
    for (let offset = to; ; ) {
      const previous = this.history.knownPrevious({ account: this.account.number, offset });
      if (previous === undefined || previous < from) return offset;
      offset = previous;
    }
  }

  /** Whether links from this offset on may have to be read from the archive. */
  reachesArchive(from: number): boolean {
    return this.history.isArchived(Math.max(from, this.history.firstOffset));
  }

  /** The offsets of the first links in the range, up to a checkpoint, ascending. */
  async oldestOffsets({ since, until }: OffsetRange): Promise<number[]> {
    const to = await this.#offsetOf(await this.#checkpointFrom(since));
    return (await this.offsetsIn({ from: since, to })).filter((offset) => offset < until);
  }

  /** The offsets of the last links in the range, as many as two checkpoints are apart, ascending. */
  async newestOffsets({ since, until }: OffsetRange): Promise<number[]> {
    return this.offsetsIn({ from: since, to: await this.lastBefore(until) }, CHECKPOINT_TRANSACTIONS);
  }

  /** The offsets of the links from `from` to the link at `to`, or of the last `countMax` of them, ascending. */
  async offsetsIn({ from, to }: LinkRange, countMax = Number.POSITIVE_INFINITY): Promise<number[]> {
    const offsets: number[] = [];
    for (let offset = to; offset >= from && offsets.length < countMax; ) {
      offsets.unshift(offset);
      offset = await this.previousOf(offset);
    }
    return offsets;
  }

  /** The offset of the link before the one at `offset`, or 0. */
  async previousOf(offset: number): Promise<number> {
    return this.history.knownPrevious({ account: this.account.number, offset }) ?? (await this.linkAt(offset)).previous;
  }

  /** The offset of the newest link before `end`, or 0. That link may have been compacted. */
  async lastBefore(end: number): Promise<number> {
    return (await this.firstFrom(end))?.previous ?? this.account.lastOffset;
  }

  async linkAt(offset: number): Promise<Link> {
    const transaction = await this.#pacer.run(() => this.history.transactionAt(offset, this.#wait));
    if (typeof transaction === 'string') throw new HistoryError(transaction);
    const { legs, previous } = transaction.posted.legsOf(this.account.number);
    assert(legs.length > 0, 'a linked transaction has a leg on its account');
    assert(previous < offset, 'a link points to an earlier offset');
    this.history.rememberLink({ account: this.account.number, offset, previous });
    return { transaction, legs, previous };
  }

  /** The links at these offsets, in order. It reads ahead, but not beyond the `wanted` number of further links. */
  async *linksAt(offsets: readonly number[], wanted: () => number): AsyncGenerator<Link, void> {
    const reads: Promise<Link>[] = [];
    for (let at = 0; at < offsets.length; at++) {
      const upcoming = offsets.slice(at, at + Math.max(1, Math.min(wanted(), CONCURRENT_READS_MAX)));
      while (reads.length < upcoming.length && (reads.length === 0 || this.#canReadAhead(upcoming, reads.length))) {
        const read = this.linkAt(upcoming[reads.length] as number);
        // A failure matters only if the caller reaches this link.
        read.catch(() => undefined);
        reads.push(read);
      }
      yield await (reads.shift() as Promise<Link>);
    }
  }

  /** Nearby offsets may share an entry, which is then read once. The archive gets one request at a time. */
  #canReadAhead(offsets: readonly number[], at: number): boolean {
    const offset = offsets[at] as number;
    return !this.history.isArchived(offset) && offsets.slice(0, at).every((other) => Math.abs(offset - other) >= BATCH_TRANSACTIONS_MAX);
  }

  /** The number of the first checkpoint at or after `from`, or else that of the newest link. */
  async #checkpointFrom(from: number): Promise<number> {
    if (this.account.lastOffset < from) return this.#head;
    let [low, high] = [1, this.#head];
    while (low < high && from > this.account.openedAt) {
      // The newest checkpoint is tried first, because many reads are of recent links.
      const middle = high === this.#head ? high - 1 : Math.floor((low + high) / 2);
      if ((await this.#offsetOf(middle)) >= from) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  async #offsetOf(checkpoint: number): Promise<number> {
    if (checkpoint === this.#head) return this.account.lastOffset;
    this.checkWanted();
    const records = await this.history.records([checkpointId(this.account.number, checkpoint)]);
    if (records === UNAVAILABLE) throw new HistoryError(records);
    return defined(records[0], 'a statement checkpoint').offset;
  }

  #offsetsOf(checkpoints: readonly number[]): Promise<number[]> {
    return Promise.all(checkpoints.map((checkpoint) => this.#offsetOf(checkpoint)));
  }
}

function rangeCountFor(links: number): number {
  return Math.min(Math.ceil(links / CHECKPOINT_TRANSACTIONS), CONCURRENT_READS_MAX);
}
