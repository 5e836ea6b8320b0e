// Reads that are too large for one event-loop iteration: a long list of ids, a listing, open holds, totals, and the
// tree. Each is a generator whose steps take a few milliseconds, and whose result is consistent at one offset.
// open-scans.ts runs and bounds them.
import type { AccountBook } from '../../accounts/account-book.ts';
import { usedOf } from '../../accounts/budget-rules.ts';
import { isBudgeted } from '../../accounts/budgets.ts';
import type { Calendar } from '../../accounts/calendar.ts';
import type { Grant } from '../../accounts/grant.ts';
import { type Hold, NO_HOLDS } from '../../accounts/holds.ts';
import { type IdRange, prefixRange, successorOf } from '../../accounts/ordered-ids.ts';
import type { FrozenList } from '../../accounts/record-store.ts';
import { type Account, TableView } from '../../accounts/table-view.ts';
import { visibleHoldId } from '../../accounts/visible-outcome.ts';
import type { AccountState, CurrentScanQuery, ScanPart } from '../../ports/account-reads.ts';
import { ACCOUNT_SCAN_PART_ITEMS, ACCOUNT_SCAN_STEP_ROWS } from '../../vocabulary/limits.ts';
import { AssetSums } from './asset-sums.ts';
import { readableRanges } from './scoped-reads.ts';
import { TreeLevel } from './tree-level.ts';

/** Summing current counters is at least this many times as fast as summing past ones, so a step covers more. */
const CURRENT_STEP_FACTOR = 4;

export const PROGRESS: ScanPart = {
  kind: 'part',
  offset: 0,
  accounts: [],
  holds: [],
  totals: [],
  children: [],
  isLast: false,
  final: false,
};

export type ScannedView = Pick<TableView, 'count' | 'memoryBytes' | 'read' | 'readPosted' | 'releaseBelow' | 'close'>;

type Query<Kind> = Extract<CurrentScanQuery, { readonly kind: Kind }>;
type Steps = Generator<ScanPart, void>;

interface OpenedView {
  readonly view: ScannedView;
  readonly offset: number;
}

export interface ScanOptions {
  /** The scan reads this view instead of the present, and closes it. */
  readonly view?: ScannedView;
  /** Restricts a report to the accounts that the grant may read. */
  readonly grant?: Grant | undefined;
  /** Without it, as in a report over past counters, accounts lack their budgets. */
  readonly calendar?: Calendar;
}

export class ScanSteps {
  readonly #grant: Grant | undefined;
  readonly #calendar: Calendar | undefined;
  readonly #book: AccountBook;
  readonly #appliedOffset: () => number;
  readonly #steps: Steps;
  #view: ScannedView | undefined;
  #listedHolds = NO_HOLDS;
  #ownBytes: () => number = () => 0;
  /** The number of accounts that the current step has examined. */
  #examined = 0;

  /** The result is consistent as of the applied offset at one of the steps, so it is never older than this call. */
  constructor(query: CurrentScanQuery, book: AccountBook, appliedOffset: () => number, { view, grant, calendar }: ScanOptions = {}) {
    this.#calendar = calendar;
    this.#grant = grant;
    this.#view = view;
    this.#book = book;
    this.#appliedOffset = appliedOffset;
    this.#steps = this.#stepsOf(query);
  }

  get memoryBytes(): number {
    return this.heapBytes + this.#listedHolds.memoryBytes() + (this.#view?.memoryBytes ?? 0);
  }

  /** The part of `memoryBytes` that is on the JavaScript heap. */
  get heapBytes(): number {
    return this.#ownBytes();
  }

  /** Must not be called after the last part, or after `close`. */
  next(): ScanPart {
    this.#examined = 0;
    return this.#steps.next().value as ScanPart;
  }

  /** Releases the memory. Idempotent. */
  close(): void {
    this.#steps.return();
    this.#view?.close();
    this.#listedHolds = NO_HOLDS;
    this.#ownBytes = () => 0;
  }

  #stepsOf(query: CurrentScanQuery): Steps {
    switch (query.kind) {
      case 'get':
        return this.#get(query);
      case 'list':
        return this.#list(query);
      case 'holds':
        return this.#holds(query);
      case 'totals':
        return this.#totals(query);
      case 'tree':
        return this.#tree(query);
    }
  }

  get #isStepOver(): boolean {
    return this.#examined >= ACCOUNT_SCAN_STEP_ROWS * (this.#view instanceof TableView ? CURRENT_STEP_FACTOR : 1);
  }

  #openView(): OpenedView {
    this.#view ??= this.#book.table.openView();
    return { view: this.#view, offset: this.#appliedOffset() };
  }

  /** Opens a view whose accounts are all in the ordered index. It takes steps only while the index is being built. */
  *#openOrderedView(): Generator<ScanPart, OpenedView> {
    // Most of the work precedes the view, so that it keeps few before-images.
    yield* this.#extendOrder((this.#view ?? this.#book.table).count);
    const opened = this.#openView();
    yield* this.#extendOrder(opened.view.count);
    return opened;
  }

  *#extendOrder(count: number): Steps {
    const { order } = this.#book.table;
    while (order.count < count) {
      order.buildStep({ isAwaited: true });
      yield PROGRESS;
    }
  }

  /** Yields the view's readable accounts of the range in batches, which may be empty. */
  *#inIdOrder({ count }: ScannedView, range: IdRange): Generator<number[], void> {
    for (const readable of this.#grant === undefined ? [range] : readableRanges(this.#grant, range)) {
      for (const batch of this.#book.table.order.batches(readable)) {
        this.#examined += batch.length;
        const accounts = numbersBelow(batch, count);
        this.#book.table.preload(accounts, accounts.length);
        yield accounts;
      }
    }
  }

  /** Yields all accounts of the view in batches, and releases the before-images of each batch afterwards. */
  *#inTableOrder(view: ScannedView): Generator<number[], void> {
    for (let number = 0; number < view.count; view.releaseBelow(number)) {
      const batch: number[] = [];
      while (number < view.count && batch.length < ACCOUNT_SCAN_STEP_ROWS) batch.push(number++);
      this.#examined += batch.length;
      yield batch;
    }
  }

  *#get({ ids }: Query<'get'>): Steps {
    const { view, offset } = this.#openView();
    for (const { items, isLast } of partsOf(ids)) {
      const accounts = items.map((id) => {
        const number = this.#book.table.find(id);
        return number === undefined || number >= view.count ? undefined : stateOf(view.read(number), this.#book, this.#calendar);
      });
      yield { ...PROGRESS, offset, accounts, isLast };
    }
  }

  *#list({ prefix, after, limit = Number.POSITIVE_INFINITY }: Query<'list'>): Steps {
    const { view, offset } = yield* this.#openOrderedView();
    const range = { ...prefixRange(prefix), from: after < prefix ? prefix : successorOf(after) };
    let accounts: AccountState[] = [];
    let left = limit;
    for (const batch of this.#inIdOrder(view, range)) {
      for (const number of batch.slice(0, left)) {
        if (accounts.length === ACCOUNT_SCAN_PART_ITEMS) {
          yield { ...PROGRESS, offset, accounts };
          accounts = [];
        }
        accounts.push(stateOf(view.read(number), this.#book, this.#calendar));
        left--;
      }
      if (left === 0) break;
      if (this.#isStepOver) yield PROGRESS;
    }
    yield { ...PROGRESS, offset, accounts, isLast: true };
  }

  *#holds({ account, afterOffset }: Query<'holds'>): Steps {
    const { table } = this.#book;
    const number = table.find(account);
    const all = number === undefined ? NO_HOLDS : this.#book.holds.of(number);
    const offset = this.#appliedOffset();
    this.#listedHolds = all;
    let from = firstPlacedAfter(all, afterOffset);
    do {
      // A part ends with the last hold of a transaction, because a reader resumes after an offset.
      const last = from + ACCOUNT_SCAN_PART_ITEMS - 1;
      const end = last >= all.length ? all.length : firstPlacedAfter(all, all.at(last).placedAt);
      const holds = Array.from({ length: end - from }, (_, position) => {
        const hold = all.at(from + position);
        const { id, amount, expiresAt, placedAt } = hold;
        return {
          id: this.#grant === undefined ? id : visibleHoldId(this.#grant, id),
          from: table.idOf(hold.from),
          to: table.idOf(hold.to),
          amount,
          expiresAt,
          placedAt,
        };
      });
      from = end;
      yield { ...PROGRESS, offset, holds, isLast: end === all.length };
    } while (from < all.length);
  }

  *#totals({ prefix }: Query<'totals'>): Steps {
    const sums = new AssetSums();
    this.#ownBytes = () => sums.memoryBytes;
    // The trial balance needs no index, and reads memory sequentially.
    const isWholeTable = prefix === '' && this.#grant === undefined;
    const { view, offset } = isWholeTable ? this.#openView() : yield* this.#openOrderedView();
    const { closedBefore } = this.#book;
    const closed = Number.isFinite(closedBefore) ? { closedBefore } : {};
    for (const batch of isWholeTable ? this.#inTableOrder(view) : this.#inIdOrder(view, prefixRange(prefix))) {
      sums.add(view, batch);
      if (this.#isStepOver) yield PROGRESS;
    }
    view.close();
    for (const { items, isLast } of partsOf(sums.totals())) yield { ...PROGRESS, ...closed, offset, totals: items, isLast };
  }

  *#tree(query: Query<'tree'>): Steps {
    const level = new TreeLevel(query, this.#book.table);
    this.#ownBytes = () => level.memoryBytes;
    const { view, offset } = yield* this.#openOrderedView();
    for (const batch of this.#inIdOrder(view, level.range)) {
      level.add(view, batch);
      if (level.isComplete) break;
      if (this.#isStepOver) yield PROGRESS;
    }
    view.close();
    for (const { children, isLast } of level.parts()) yield { ...PROGRESS, offset, children, isLast };
  }
}

/** Several times as fast as the `filter` of a typed array. */
function numbersBelow(numbers: Uint32Array, end: number): number[] {
  const below: number[] = [];
  for (const number of numbers) if (number < end) below.push(number);
  return below;
}

export function stateOf(account: Account, { table }: AccountBook, calendar: Calendar | undefined): AccountState {
  const { id, settings, debits, credits, heldDebits, heldCredits } = account;
  const { asset, min, max, status, metadata, budgets } = settings;
  const state = { id, asset, debits, credits, heldDebits, heldCredits, min, max, status, metadata };
  if (calendar === undefined || !isBudgeted(budgets)) return state;
  const budgetGroups = budgets.groups.map((group) => table.idOf(group.account));
  return { ...state, budget: budgets.budget ?? undefined, budgetGroups, budgetUsed: usedOf(budgets, calendar) };
}

/** Splits the items into parts. Always yields at least one part. */
function* partsOf<T>(all: Iterable<T>): Generator<{ readonly items: T[]; readonly isLast: boolean }, void> {
  let items: T[] = [];
  for (const item of all) {
    if (items.length === ACCOUNT_SCAN_PART_ITEMS) {
      yield { items, isLast: false };
      items = [];
    }
    items.push(item);
  }
  yield { items, isLast: true };
}

/** `holds` must be in placement order. Returns `holds.length` if no hold was placed after `offset`. */
function firstPlacedAfter(holds: FrozenList<Hold>, offset: number): number {
  let [low, high] = [0, holds.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds.at(middle).placedAt > offset) high = middle;
    else low = middle + 1;
  }
  return low;
}
