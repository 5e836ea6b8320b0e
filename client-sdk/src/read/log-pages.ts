// Decodes the batches of one partition into pages of transactions, and applies the tail's filter and `data: false`.
// Nodes apply them too, but a proxy that re-encodes the request drops the conditions that its schema lacks.

import { decodeAnnotations } from '../../protocol/account-annotations.ts';
import { withJson } from '../../protocol/account-json.ts';
import { receivedOutcome } from '../../protocol/account-outcome.ts';
import { canonicalTransaction } from '../../protocol/canonical.ts';
import { type FilterPredicate, filterableOf, filterPredicate } from '../../protocol/filter.ts';
import type { TailBatch, WireFilter } from '../../protocol/messages.ts';
import { textOfBytes } from '../../protocol/messages-accounts.ts';
import { transactionEnd } from '../../protocol/stream-codec.ts';
import { WireError, WireReader } from '../../protocol/wire.ts';
import type { CommittedTransaction } from '../api/api.ts';
import type { TailPage } from '../api/api-tail.ts';
import { LedgerlineError } from '../api/errors.ts';
import { CursorFormatter } from '../input/cursor.ts';
import type { Payloads } from '../payload/payloads.ts';
import { committedRange, committedWithoutData, type TransactionPosition } from './committed-transaction.ts';
import { rawTransaction } from './raw-transaction.ts';
import { withRights } from './read-rights.ts';
import { asScopedPage, scopedTransaction } from './scoped-transaction.ts';
import type { TailReader } from './tail-reader.ts';
import type { ReceivedBatch } from './tail-stream.ts';

/** The source of a tail's pages. */
export interface PageSource<Transaction = CommittedTransaction> {
  /**
   * Returns the next page, or `undefined` at the end. The page has everything received so far, or ends with the entry
   * that brings it to `transactionsMin`, or where the caller's rights change. Calls must not overlap.
   * Rejects with LedgerlineError.
   */
  next(transactionsMin: number): Promise<TailPage<Transaction> | undefined>;
  /** The last page of the range was delivered. */
  readonly isComplete: boolean;
  /** The source was cancelled. Nothing more may be delivered, not even the rest of a received page. */
  readonly isCancelled: boolean;
  /** Releases all resources. Pages that were already returned remain valid. */
  close(): void;
  /** Cancels the source immediately. */
  cancel(): void;
}

interface LogRange {
  /** The cluster id. */
  readonly cluster: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number | undefined;
  readonly filter: WireFilter | undefined;
  readonly omitData: boolean;
  readonly assets: boolean;
  /** See `RAW_TRANSACTIONS`. */
  readonly isRaw?: boolean;
  readonly payloads: Payloads;
}

interface Failure {
  readonly batch: TailBatch;
  readonly cause: unknown;
}

export class LogPages implements PageSource {
  readonly #reader: TailReader;
  readonly #range: LogRange;
  readonly #cursors: CursorFormatter;
  /** `undefined` if there is no filter. */
  readonly #isWanted: FilterPredicate | undefined;
  /** The last offset of the last page. */
  #offset: number;
  /** An unreadable batch ends a page, and fails the next call. */
  #failure: Failure | undefined;

  constructor(reader: TailReader, range: LogRange) {
    this.#reader = reader;
    this.#range = range;
    this.#cursors = new CursorFormatter(range.cluster, range.partition);
    this.#isWanted = range.filter === undefined ? undefined : filterPredicate(range.filter);
    this.#offset = range.from - 1;
  }

  get isComplete(): boolean {
    return this.#offset === this.#range.to;
  }

  get isCancelled(): boolean {
    return this.#reader.isCancelled;
  }

  close(): void {
    this.#reader.close();
  }

  cancel(): void {
    this.#reader.cancel();
  }

  async next(transactionsMin: number): Promise<TailPage | undefined> {
    if (this.#failure !== undefined && !this.isCancelled) throw this.#cancelled(this.#failure);
    const transactions: CommittedTransaction[] = [];
    let last: ReceivedBatch | undefined;
    for (let batch = await this.#reader.next(); batch !== undefined; batch = this.#reader.takeUnder(batch.rights)) {
      const { length } = transactions;
      try {
        this.#parse(batch, transactions);
      } catch (cause) {
        transactions.length = length;
        this.#failure = { batch, cause };
        if (last === undefined) throw this.#cancelled(this.#failure);
        break;
      }
      this.#offset = Math.min(batch.firstOffset + batch.count - 1, this.#range.to ?? Number.POSITIVE_INFINITY);
      last = batch;
      if (transactions.length >= transactionsMin) break;
    }
    if (last === undefined) return undefined;
    const { partition } = this.#range;
    const page = { partition, transactions, offset: this.#offset, place: this.#cursors.cursorAt(this.#offset, last) };
    return withRights(last.scope === undefined ? page : asScopedPage(page, last.timestamp), last.rights);
  }

  /** Discards the buffered batches, which would otherwise be delivered after a gap, and returns the error to throw. */
  #cancelled({ batch, cause }: Failure): unknown {
    this.#reader.cancel();
    if (!(cause instanceof WireError)) return cause;
    const text = `the entry at index ${batch.index} is unreadable: ${cause.message}`;
    return new LedgerlineError('PROTOCOL', text, { offset: batch.firstOffset, cause });
  }

  /** Appends the transactions of the batch that are in range and were not delivered yet. Throws WireError. */
  #parse(batch: TailBatch, transactions: CommittedTransaction[]): void {
    const { partition, to = Number.POSITIVE_INFINITY, omitData, filter, payloads, isRaw } = this.#range;
    const { index, term, timestamp, selection, outcomes, scope, transactions: bytes } = batch;
    const assets = this.#range.assets ? assetsOf(batch, isRaw ? String : textOfBytes) : undefined;
    const reader = new WireReader(bytes);
    let position = 0;
    for (; !reader.isAtEnd; position++) {
      const start = reader.at;
      const end = transactionEnd(reader);
      const offset = batch.firstOffset + (selection === undefined ? position : (selection.positions[position] ?? 0));
      if (offset <= this.#offset || offset > to) continue;
      const where = { partition, offset, place: this.#cursors.cursorAt(offset, batch), index, term, timestamp };
      const outcome = outcomes?.[position];
      const transaction = this.#maybeWanted(new WireReader(bytes, start, end), where, outcome, scope);
      if (transaction === undefined) continue;
      if (!omitData) payloads.attach(transaction);
      if (isRaw) (transaction as { entryAssets?: unknown }).entryAssets = assets;
      else if (assets !== undefined) addAssets(transaction, assets);
      if (filter?.declined === true) addAttemptedLeg(transaction, outcome);
      transactions.push(transaction);
    }
    const count = selection === undefined ? batch.count : selection.positions.length;
    if (position !== count) throw new WireError(`it holds ${position} transactions, not ${count}`);
  }

  /** The transaction in the range of `reader`, or `undefined` if the filter rejects it. Throws WireError. */
  #maybeWanted(
    reader: WireReader,
    where: TransactionPosition,
    outcome: Uint8Array | undefined,
    scope: TailBatch['scope'],
  ): CommittedTransaction | undefined {
    const { bytes, at, end } = reader;
    let canonical: Uint8Array | undefined;
    let transaction: CommittedTransaction;
    try {
      transaction = this.#decode(reader, where, outcome, scope);
    } catch (cause) {
      if (!(cause instanceof WireError)) throw cause;
      // Nodes send canonical bytes, but a proxy may have re-encoded the message.
      canonical = canonicalTransaction(bytes.subarray(at, end)).bytes;
      transaction = this.#decode(new WireReader(canonical), where, outcome, scope);
    }
    // A node that serves scoped tails knows every condition.
    if (scope !== undefined) return transaction;
    return this.#isWanted?.(filterableOf(canonical ?? bytes.subarray(at, end), () => outcome && receivedOutcome(outcome))) === false
      ? undefined
      : transaction;
  }

  #decode(
    reader: WireReader,
    where: TransactionPosition,
    outcome: Uint8Array | undefined,
    scope: TailBatch['scope'],
  ): CommittedTransaction {
    const { omitData } = this.#range;
    if (scope !== undefined) return scopedTransaction(reader, where, outcome, { keyPrefix: scope.keyPrefix, omitData });
    if (this.#range.isRaw) return rawTransaction(reader, where, outcome);
    return omitData ? committedWithoutData(reader, where, outcome) : committedRange(reader, where, outcome);
  }
}

function assetsOf({ assets = [] }: TailBatch, decode: (bytes: string) => string): ReadonlyMap<string, string> {
  const byAccount = new Map<string, string>();
  for (const { id, asset } of assets) byAccount.set(decode(id), decode(asset));
  return byAccount;
}

/** `assets` are those of the whole batch, by account. */
function addAssets(transaction: CommittedTransaction, assets: ReadonlyMap<string, string>): void {
  const { legs = [], holds = [] } = transaction;
  const entries: [string, string][] = [];
  for (const { from, to } of [...legs, ...holds]) {
    for (const id of [from, to]) {
      const asset = assets.get(id);
      if (asset !== undefined) entries.push([id, asset]);
    }
  }
  (transaction as { assets?: object }).assets = Object.fromEntries(entries);
}

function addAttemptedLeg({ declined }: CommittedTransaction, outcome: Uint8Array | undefined): void {
  if (declined === undefined || outcome === undefined) return;
  const { from, to, amount } = decodeAnnotations(outcome).attempted ?? {};
  withJson(Object.assign(declined, { from, to, amount }));
}
