// Reads that are too large for one event-loop iteration: a long list of ids, a listing, open holds, totals, and the
// tree. Each is a generator whose steps take a few milliseconds, and whose result is consistent at one offset.
// open-scans.ts runs and bounds them.
import type { AccountBook } from '../../accounts/account-book.ts';
import type { Grant } from '../../accounts/grant.ts';
import type { Hold } from '../../accounts/holds.ts';
import type { Account, TableView } from '../../accounts/table-view.ts';
import type { AccountState, CurrentScanQuery, ScanPart } from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { ACCOUNT_LIST_SELECTION_MAX, ACCOUNT_SCAN_PART_ITEMS, ACCOUNT_SCAN_STEP_ROWS } from '../../vocabulary/limits.ts';
import { AssetSums } from './asset-sums.ts';
import { IdOrder } from './id-order.ts';
import { LowestNames } from './lowest-names.ts';
import { TreeLevel } from './tree-level.ts';

/** The estimated heap usage of the longest id in a map, and of one hold in a copied list. */
const SELECTED_ID_BYTES = 320;
const LISTED_HOLD_BYTES = 64;
/** The tree first samples one account in this many. */
const TREE_SAMPLE_STRIDE = 64;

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

export interface ScanOptions {
  /** The scan reads this view instead of the present, and closes it. */
  readonly view?: ScannedView;
  /** Restricts a report to the accounts that the grant may read. */
  readonly grant?: Grant | undefined;
}

export class ScanSteps {
  readonly #grant: Grant | undefined;
  readonly #book: AccountBook;
  readonly #appliedOffset: () => number;
  readonly #steps: Steps;
  #view: ScannedView | undefined;
  #ownBytes: () => number = () => 0;

  /** The result is consistent as of the applied offset at one of the steps, so it is never older than this call. */
  constructor(query: CurrentScanQuery, book: AccountBook, appliedOffset: () => number, { view, grant }: ScanOptions = {}) {
    this.#grant = grant;
    this.#view = view;
    this.#book = book;
    this.#appliedOffset = appliedOffset;
    this.#steps = this.#stepsOf(query);
  }

  get memoryBytes(): number {
    return this.#ownBytes() + (this.#view?.memoryBytes ?? 0);
  }

  /** Must not be called after the last part, or after `close`. */
  next(): ScanPart {
    return this.#steps.next().value as ScanPart;
  }

  /** Releases the memory. Idempotent. */
  close(): void {
    this.#steps.return();
    this.#view?.close();
    this.#ownBytes = () => 0;
  }

  #stepsOf(query: CurrentScanQuery): Steps {
    switch (query.kind) {
      case 'get':
        return this.#get(query);
      case 'list':
        return query.limit !== undefined && query.limit <= ACCOUNT_LIST_SELECTION_MAX ? this.#page(query, query.limit) : this.#list(query);
      case 'holds':
        return this.#holds(query);
      case 'totals':
        return this.#totals(query);
      case 'tree':
        return this.#tree(query);
    }
  }

  get #accountCount(): number {
    return (this.#view ?? this.#book.table).count;
  }

  #isReadable(id: ByteString): boolean {
    return this.#grant === undefined || this.#grant.allows('read', id);
  }

  #openView(): { readonly view: ScannedView; readonly offset: number } {
    this.#view ??= this.#book.table.openView();
    return { view: this.#view, offset: this.#appliedOffset() };
  }

  *#get({ ids }: Query<'get'>): Steps {
    const { view, offset } = this.#openView();
    for (const { items, isLast } of partsOf(ids)) {
      const accounts = items.map((id) => {
        const number = this.#book.table.find(id);
        return number === undefined || number >= view.count ? undefined : stateOf(view.read(number));
      });
      yield { ...PROGRESS, offset, accounts, isLast };
    }
  }

  *#page({ prefix, after }: Query<'list'>, limit: number): Steps {
    const { table } = this.#book;
    const lowest = new LowestNames<number>(limit);
    this.#ownBytes = () => lowest.size * SELECTED_ID_BYTES;
    // Ids never change, so the view opens only after the pass, which includes the accounts that are opened meanwhile.
    for (let number = 0; number < this.#accountCount; number++) {
      if (number > 0 && number % ACCOUNT_SCAN_STEP_ROWS === 0) yield PROGRESS;
      const id = table.idOf(number);
      if (lowest.isCandidate(id) && id > after && id.startsWith(prefix) && this.#isReadable(id)) lowest.add(id, number);
    }
    const { view, offset } = this.#openView();
    for (const { items, isLast } of partsOf(lowest.sorted()))
      yield { ...PROGRESS, offset, accounts: items.map((number) => stateOf(view.read(number))), isLast };
  }

  *#list({ prefix, after, limit = Number.POSITIVE_INFINITY }: Query<'list'>): Steps {
    const { table } = this.#book;
    const order = new IdOrder(table, (id) => id.startsWith(prefix) && id > after && this.#isReadable(id));
    this.#ownBytes = () => order.memoryBytes;
    // The view opens only once the sort has covered the whole table, so it keeps no before-images during the sort.
    const addRun = (): void => order.addRun(Math.min(ACCOUNT_SCAN_STEP_ROWS, this.#accountCount - order.examined));
    for (addRun(); order.examined < this.#accountCount; addRun()) yield PROGRESS;
    const { view, offset } = this.#openView();
    for (let left = limit, isLast = false; !isLast; ) {
      const accounts: AccountState[] = [];
      for (; accounts.length < ACCOUNT_SCAN_PART_ITEMS && left > 0 && !order.isEmpty; left--)
        accounts.push(stateOf(view.read(order.take())));
      isLast = left === 0 || order.isEmpty;
      yield { ...PROGRESS, offset, accounts, isLast };
    }
  }

  *#holds({ account, afterOffset }: Query<'holds'>): Steps {
    const { table } = this.#book;
    const number = table.find(account);
    const all = number === undefined ? [] : this.#book.holds.of(number);
    const offset = this.#appliedOffset();
    this.#ownBytes = () => all.length * LISTED_HOLD_BYTES;
    let from = firstPlacedAfter(all, afterOffset);
    do {
      // A part ends with the last hold of a transaction, because a reader resumes after an offset.
      const last = all[from + ACCOUNT_SCAN_PART_ITEMS - 1];
      const end = last === undefined ? all.length : firstPlacedAfter(all, last.placedAt);
      const holds = all.slice(from, end).map((hold) => {
        const { id, amount, expiresAt, placedAt } = hold;
        return {
          id: this.#grant?.owns(id) === false ? '' : id,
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
    const { view, offset } = this.#openView();
    yield* this.#visitAll(view, (number, id) => {
      if (id.startsWith(prefix)) sums.add(view.readPosted(number));
    });
    for (const { items, isLast } of partsOf(sums.totals())) yield { ...PROGRESS, offset, totals: items, isLast };
  }

  *#tree(query: Query<'tree'>): Steps {
    const level = new TreeLevel(query);
    this.#ownBytes = () => level.memoryBytes;
    const { view, offset } = this.#openView();
    // The sample bounds the names of the page. Without it, if the accounts were opened in descending order of id, each
    // one would become a child and then be displaced.
    for (let number = 0; number < view.count; number += TREE_SAMPLE_STRIDE) {
      if (number > 0 && number % (TREE_SAMPLE_STRIDE * ACCOUNT_SCAN_STEP_ROWS) === 0) yield PROGRESS;
      const id = this.#book.table.idOf(number);
      if (this.#isReadable(id)) level.add(view, number, id);
    }
    level.restart();
    yield* this.#visitAll(view, (number, id) => level.add(view, number, id));
    for (const { children, isLast } of level.parts()) yield { ...PROGRESS, offset, children, isLast };
  }

  /** Visits every readable account of the view, and closes it. */
  *#visitAll(view: ScannedView, visit: (number: number, id: ByteString) => void): Steps {
    const { table } = this.#book;
    for (let number = 0; number < view.count; number++) {
      if (number > 0 && number % ACCOUNT_SCAN_STEP_ROWS === 0) {
        view.releaseBelow(number);
        yield PROGRESS;
      }
      const id = table.idOf(number);
      if (this.#isReadable(id)) visit(number, id);
    }
    view.close();
  }
}

export function stateOf({ id, settings, debits, credits, heldDebits, heldCredits }: Account): AccountState {
  const { asset, min, max, status, metadata } = settings;
  return { id, asset, debits, credits, heldDebits, heldCredits, min, max, status, metadata };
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
function firstPlacedAfter(holds: readonly Hold[], offset: number): number {
  let [low, high] = [0, holds.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((holds[middle] as Hold).placedAt > offset) high = middle;
    else low = middle + 1;
  }
  return low;
}
