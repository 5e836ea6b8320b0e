// A listing, totals or a tree over past counters. It first sums the postings to undo from the log, step by step, up
// to the next stored balances or else to the present. It then runs the ordinary scan over a view without them.
import type { AccountBook } from '../../accounts/account-book.ts';
import type { Grant } from '../../accounts/grant.ts';
import { FUTURE_DATE_MS_MAX } from '../../accounts/rules.ts';
import type { TableView } from '../../accounts/table-view.ts';
import { type PastBounds, UndonePostings } from '../../accounts/undone-postings.ts';
import type { ReportQuery, ScanPart } from '../../ports/account-reads.ts';
import { type AccountCounters, ArchiveUnavailableError, type StoredBalances } from '../../ports/archive.ts';
import type { ReleaseBudget } from '../../ports/service.ts';
import { defined } from '../../vocabulary/assert.ts';
import type { PartitionContext } from '../background/context.ts';
import { entriesFrom } from './log-scan.ts';
import { type AppliedLog, firstOffsetAt } from './offset-at-time.ts';
import type { ReadPacer } from './read-pacer.ts';
import { PROGRESS, type ScannedView, ScanSteps } from './scan-steps.ts';

/** A report that has found no stored balances searches again after this time. The archive may have been unavailable. */
const SEARCH_INTERVAL_MS = 20_000;
/**
 * A search that takes longer continues in the background, so that a hung store does not delay reads of the local log.
 */
const SEARCH_WAIT_MS = 1_000;
const SEARCH_MS_MAX = 120_000;

/** The work of a report, which the next page or a retry continues. */
export interface PastSums {
  readonly undone: UndonePostings;
  readonly firstOffset: number;
  /** The balances up to which the log is read. `groups` has the counters that are not in `undone` yet, if any. */
  stored?: Pick<StoredBalances, 'offset' | 'bytes'> & { groups: Iterator<readonly AccountCounters[]> | undefined };
}

export interface PastParts extends Pick<PartitionContext, 'timers' | 'closableTimers'> {
  readonly book: AccountBook;
  readonly grant?: Grant | undefined;
  readonly pacer: ReadPacer;
  readonly appliedLog: (onWait?: ReleaseBudget) => AppliedLog;
  /** Whether the result can never change. Called when the view opens. */
  readonly isFinal: () => boolean;
  /** Called when the report has finished reading the log, and when it is closed. */
  readonly onSummed: () => void;
  /** The sums of an earlier report with equivalent bounds, which this one continues. */
  readonly earlier: PastSums | undefined;
  /** Receives the sums when the scan is closed, for the next page or a retry. */
  readonly keep: (sums: PastSums) => void;
}

export class PastSteps {
  readonly #report: ReportQuery;
  readonly #bounds: PastBounds;
  readonly #parts: PastParts;
  #sums: PastSums | undefined;
  #searchAt = Number.NEGATIVE_INFINITY;
  /** The offset of the view. It opens only near the end, so that it keeps few before-images. */
  #lastOffset: number;
  #view: TableView | undefined;
  #final = false;
  #steps: ScanSteps | undefined;
  #isClosed = false;

  constructor(report: ReportQuery, bounds: PastBounds, parts: PastParts) {
    this.#report = report;
    this.#bounds = bounds;
    this.#parts = parts;
    this.#sums = parts.earlier;
    this.#lastOffset = parts.appliedLog().lastOffset;
  }

  get memoryBytes(): number {
    const { undone, stored } = this.#sums ?? {};
    const storedBytes = stored?.groups === undefined ? 0 : stored.bytes;
    return (undone?.memoryBytes ?? 0) + storedBytes + (this.#steps?.memoryBytes ?? this.#view?.memoryBytes ?? 0);
  }

  get heapBytes(): number {
    return (this.#sums?.undone.heapBytes ?? 0) + (this.#steps?.heapBytes ?? 0);
  }

  /** The view is open, and the sums are being extended to its offset. */
  get isCatchingUp(): boolean {
    return this.#view !== undefined && this.#steps === undefined;
  }

  /** Rejects with `HistoryError` or `ArchiveUnavailableError`. The result is meaningless once the scan is closed. */
  async next(release?: ReleaseBudget): Promise<ScanPart> {
    if (this.#steps !== undefined) return { ...this.#steps.next(), final: this.#final };
    const { book, grant, appliedLog, timers, closableTimers, isFinal } = this.#parts;
    const log = appliedLog(release);
    const sums = this.#sums;
    if (sums === undefined) {
      const firstOffset = await this.#firstOffset(log);
      this.#sums = { undone: new UndonePostings(this.#bounds, firstOffset), firstOffset };
      return PROGRESS;
    }
    const { undone, stored, firstOffset } = sums;
    if (undone.nextOffset <= this.#endOf(sums)) {
      const maySearch = stored === undefined && undone.excludesRest && this.#view === undefined && timers.monotonic() >= this.#searchAt;
      if (maySearch) await closableTimers.within(this.#searchBalances(sums, log), SEARCH_WAIT_MS);
      if (undone.nextOffset <= this.#endOf(sums)) await this.#readLog(sums, log);
      return { ...PROGRESS, progress: { done: undone.nextOffset - firstOffset, total: this.#endOf(sums) + 1 - firstOffset } };
    }
    if (stored?.groups !== undefined) this.#addStored(undone, stored);
    else if (this.#view === undefined) {
      this.#view = book.table.openView();
      this.#lastOffset = log.lastOffset;
      this.#final = isFinal();
    } else {
      this.#parts.onSummed();
      const offset = Math.min(this.#lastOffset, this.#bounds.asOf);
      this.#steps = new ScanSteps(this.#report, book, () => offset, { view: pastView(this.#view, undone, offset), grant });
    }
    return PROGRESS;
  }

  close(): void {
    this.#isClosed = true;
    this.#parts.onSummed();
    this.#steps?.close();
    this.#view?.close();
    if (this.#sums !== undefined) this.#parts.keep(this.#sums);
    this.#sums = undefined;
  }

  /** The offset that the sums must reach. */
  #endOf({ stored }: PastSums): number {
    return stored?.offset ?? this.#lastOffset;
  }

  /** Stored balances only save time, so the report continues without them if the archive is unavailable. */
  async #searchBalances(sums: PastSums, { reader }: AppliedLog): Promise<void> {
    this.#searchAt = Number.POSITIVE_INFINITY;
    const offsets = { from: sums.undone.nextOffset - 1, to: this.#lastOffset };
    const found = await reader.firstBalancesIn(offsets, { ms: SEARCH_MS_MAX }).catch(() => undefined);
    this.#searchAt = this.#parts.timers.monotonic() + (found === undefined ? SEARCH_INTERVAL_MS : 0);
    // The report may have passed the balances meanwhile.
    if (found === undefined || found.offset < sums.undone.nextOffset - 1 || this.#view !== undefined || this.#isClosed) return;
    sums.stored = { offset: found.offset, bytes: found.bytes, groups: found.groups() };
  }

  async #readLog(sums: PastSums, log: AppliedLog): Promise<void> {
    const { book, pacer } = this.#parts;
    const entries = await entriesFrom(log, sums.undone.nextOffset);
    // Another scan may own the sums by now.
    if (this.#isClosed) return;
    const bytes = entries.reduce((sum, { payload }) => sum + payload.length, 0);
    pacer.charge('logByte', bytes);
    pacer.timed(() => {
      for (const entry of entries) sums.undone.add(entry, { lastOffset: this.#endOf(sums), accountCount: book.table.count });
    });
  }

  #addStored(undone: UndonePostings, stored: NonNullable<PastSums['stored']>): void {
    const { table } = this.#parts.book;
    const sums = this.#sums;
    // After a failure, the sums have only some of the counters, and must not be kept.
    this.#sums = undefined;
    undone.useStoredCounters(table.count);
    const { done, value } = defined(stored.groups, 'the remaining counters').next();
    if (done) stored.groups = undefined;
    for (const counters of done ? [] : value) {
      const account = table.find(counters.id);
      if (account === undefined)
        throw new ArchiveUnavailableError(`the balances stored at offset ${stored.offset} have an unknown account`);
      undone.addStored(account, counters);
    }
    this.#sums = sums;
  }

  /** No posting is dated much later than its timestamp, and none precedes the first account. */
  async #firstOffset(log: AppliedLog): Promise<number> {
    const { asOf, effectiveBefore } = this.#bounds;
    const { table } = this.#parts.book;
    const firstOpened = table.count === 0 ? log.lastOffset + 1 : table.read(0).openedAt;
    const firstDated = Number.isFinite(effectiveBefore) ? await firstOffsetAt(log, effectiveBefore - FUTURE_DATE_MS_MAX) : asOf + 1;
    return Math.min(Math.max(firstOpened, Math.min(asOf + 1, firstDated ?? 1)), log.lastOffset + 1);
  }
}

/** The accounts that were open at `offset`, without the undone postings. */
function pastView(view: TableView, undone: UndonePostings, offset: number): ScannedView {
  let count = 0;
  for (let high = view.count; count < high; ) {
    const middle = (count + high) >>> 1;
    if (view.read(middle).openedAt <= offset) count = middle + 1;
    else high = middle;
  }
  return {
    count,
    get memoryBytes() {
      return view.memoryBytes;
    },
    read: (account) => undone.subtractFrom(account, view.read(account)),
    readPosted: (account) => undone.subtractFrom(account, view.readPosted(account)),
    releaseBelow: (end) => view.releaseBelow(end),
    close: () => view.close(),
  };
}
