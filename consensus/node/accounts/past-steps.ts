// A listing, totals or a tree over past counters. It first sums the postings to undo from the log, step by step, and
// then runs the ordinary scan over a view without them.
import type { AccountBook } from '../../accounts/account-book.ts';
import type { Grant } from '../../accounts/grant.ts';
import { FUTURE_DATE_MS_MAX } from '../../accounts/rules.ts';
import type { TableView } from '../../accounts/table-view.ts';
import { type PastBounds, UndonePostings } from '../../accounts/undone-postings.ts';
import type { ReportQuery, ScanPart } from '../../ports/account-reads.ts';
import { entriesFrom } from './log-scan.ts';
import { type AppliedLog, firstOffsetAt } from './offset-at-time.ts';
import type { ReadPacer } from './read-pacer.ts';
import { PROGRESS, type ScannedView, ScanSteps } from './scan-steps.ts';

export interface PastParts {
  readonly book: AccountBook;
  readonly grant?: Grant | undefined;
  readonly pacer: ReadPacer;
  readonly appliedLog: () => AppliedLog;
  /** Whether the result can never change. Called when the view opens. */
  readonly isFinal: () => boolean;
  /** The sums of an earlier report with equivalent bounds, which this one continues. */
  readonly earlier: UndonePostings | undefined;
  /** Receives the sums when the scan is closed, for the next page or a retry. */
  readonly keep: (undone: UndonePostings) => void;
}

export class PastSteps {
  readonly #report: ReportQuery;
  readonly #bounds: PastBounds;
  readonly #parts: PastParts;
  #undone: UndonePostings | undefined;
  /** The sums must reach this offset. The view opens only near the end, so that it keeps few before-images. */
  #lastOffset: number;
  #view: TableView | undefined;
  #final = false;
  #steps: ScanSteps | undefined;
  #isClosed = false;

  constructor(report: ReportQuery, bounds: PastBounds, parts: PastParts) {
    this.#report = report;
    this.#bounds = bounds;
    this.#parts = parts;
    this.#undone = parts.earlier;
    this.#lastOffset = parts.appliedLog().lastOffset;
  }

  get memoryBytes(): number {
    return (this.#undone?.memoryBytes ?? 0) + (this.#steps?.memoryBytes ?? this.#view?.memoryBytes ?? 0);
  }

  /** The view is open, and the sums are being extended to its offset. */
  get isCatchingUp(): boolean {
    return this.#view !== undefined && this.#steps === undefined;
  }

  /** Rejects with `HistoryError` or `ArchiveUnavailableError`. The result is meaningless once the scan is closed. */
  async next(): Promise<ScanPart> {
    if (this.#steps !== undefined) return { ...this.#steps.next(), final: this.#final };
    const { book, grant, pacer, appliedLog, isFinal } = this.#parts;
    const log = appliedLog();
    const undone = this.#undone;
    if (undone === undefined) this.#undone = new UndonePostings(this.#bounds, await this.#firstOffset(log));
    else if (undone.nextOffset <= this.#lastOffset) {
      const entries = await entriesFrom(log, undone.nextOffset);
      // Another scan may own the sums by now.
      if (this.#isClosed) return PROGRESS;
      const bytes = entries.reduce((sum, { payload }) => sum + payload.length, 0);
      pacer.charge('logByte', bytes);
      pacer.timed(() => {
        for (const entry of entries) undone.add(entry, { lastOffset: this.#lastOffset, accountCount: book.table.count });
      });
    } else if (this.#view === undefined) {
      this.#view = book.table.openView();
      this.#lastOffset = log.lastOffset;
      this.#final = isFinal();
    } else {
      const offset = Math.min(this.#lastOffset, this.#bounds.asOf);
      this.#steps = new ScanSteps(this.#report, book, () => offset, { view: pastView(this.#view, undone, offset), grant });
    }
    return PROGRESS;
  }

  close(): void {
    this.#isClosed = true;
    this.#steps?.close();
    this.#view?.close();
    if (this.#undone !== undefined) this.#parts.keep(this.#undone);
    this.#undone = undefined;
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
