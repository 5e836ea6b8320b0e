// Makes transactions of what a tail reads of one partition, and leaves out what its filter does not want. Nodes leave
// it out too, but those of an earlier version send everything.
import type { CommittedTransaction } from '../api/api.ts';
import type { TailPage } from '../api/api-tail.ts';
import { LedgerlineError } from '../api/errors.ts';
import { canonicalTransaction } from '../codec/canonical.ts';
import { wantedBy } from '../codec/filter.ts';
import type { TailBatch, WireFilter } from '../codec/messages.ts';
import { transactionEnd } from '../codec/stream-codec.ts';
import { WireError, WireReader } from '../codec/wire.ts';
import { PlaceWriter } from '../input/place.ts';
import type { Payloads } from '../payload/payloads.ts';
import { committedRange, committedTransaction, type TransactionPlace } from './committed-transaction.ts';
import type { TailReader } from './tail-reader.ts';

/** Where a tail gets its pages from. */
export interface PageSource<Transaction = CommittedTransaction> {
  /**
   * The next page, `undefined` at the end. It has all that was received, or ends with the entry that brings it to so
   * many transactions. One call at a time. Rejects with LedgerlineError.
   */
  next(transactionsMin: number): Promise<TailPage<Transaction> | undefined>;
  /** The last page was handed out: nothing more comes. */
  readonly isComplete: boolean;
  /** Nothing more may be handed out, not even of a page that is already here. */
  readonly isCut: boolean;
  /** Releases everything. What was handed out stays good. */
  close(): void;
  /** Ends it at once. */
  cut(): void;
}

interface LogRange {
  /** Id of the cluster. */
  readonly cluster: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number | undefined;
  readonly filter: WireFilter | undefined;
  readonly payloads: Payloads;
}

export class LogPages implements PageSource {
  readonly #reader: TailReader;
  readonly #range: LogRange;
  readonly #places: PlaceWriter;
  /** `undefined`: everything is wanted. */
  readonly #isWanted: ((transaction: Uint8Array) => boolean) | undefined;
  /** The last offset of the last page. */
  #offset: number;

  constructor(reader: TailReader, range: LogRange) {
    this.#reader = reader;
    this.#range = range;
    this.#places = new PlaceWriter(range.cluster, range.partition);
    this.#isWanted = range.filter === undefined ? undefined : wantedBy(range.filter);
    this.#offset = range.from - 1;
  }

  get isComplete(): boolean {
    return this.#offset === this.#range.to;
  }

  get isCut(): boolean {
    return this.#reader.isCut;
  }

  close(): void {
    this.#reader.close();
  }

  cut(): void {
    this.#reader.cut();
  }

  async next(transactionsMin: number): Promise<TailPage | undefined> {
    let last = await this.#reader.next();
    if (last === undefined) return undefined;
    const transactions = this.#transactionsOf(last);
    while (transactions.length < transactionsMin) {
      const batch = this.#reader.take();
      if (batch === undefined) break;
      transactions.push(...this.#transactionsOf(batch));
      last = batch;
    }
    const { partition } = this.#range;
    return { partition, transactions, offset: this.#offset, place: this.#places.placeOf(this.#offset, last) };
  }

  /** The transactions of the range that were not handed out yet. */
  #transactionsOf(batch: TailBatch): CommittedTransaction[] {
    try {
      const transactions = this.#parse(batch);
      const { to = Number.POSITIVE_INFINITY } = this.#range;
      this.#offset = Math.min(batch.firstOffset + batch.count - 1, to);
      return transactions;
    } catch (cause) {
      // What was received after the error must not be handed out as if nothing were missing.
      this.#reader.cut();
      if (!(cause instanceof WireError)) throw cause;
      throw new LedgerlineError('PROTOCOL', `the entry at index ${batch.index} is unreadable: ${cause.message}`, {
        offset: batch.firstOffset,
        cause,
      });
    }
  }

  /** Throws WireError. */
  #parse(batch: TailBatch): CommittedTransaction[] {
    const { partition, to = Number.POSITIVE_INFINITY, payloads } = this.#range;
    const { index, term, timestamp, selection, transactions: bytes } = batch;
    const transactions: CommittedTransaction[] = [];
    const reader = new WireReader(bytes);
    let position = 0;
    for (; !reader.isAtEnd; position++) {
      const start = reader.at;
      const end = transactionEnd(reader);
      const offset = batch.firstOffset + (selection === undefined ? position : (selection.positions[position] ?? 0));
      if (offset <= this.#offset || offset > to) continue;
      const where = { partition, offset, place: this.#places.placeOf(offset, batch), index, term, timestamp };
      const transaction = this.#maybeWanted(new WireReader(bytes, start, end), where);
      if (transaction === undefined) continue;
      payloads.attach(transaction);
      transactions.push(transaction);
    }
    const count = selection === undefined ? batch.count : selection.positions.length;
    if (position !== count) throw new WireError(`it holds ${position} transactions, not ${count}`);
    return transactions;
  }

  /** The transaction in the range of `reader`, or `undefined` if the filter rejects it. Throws WireError. */
  #maybeWanted(reader: WireReader, where: TransactionPlace): CommittedTransaction | undefined {
    const { bytes, at, end } = reader;
    let canonical: Uint8Array | undefined;
    let transaction: CommittedTransaction;
    try {
      transaction = committedRange(reader, where);
    } catch (cause) {
      if (!(cause instanceof WireError)) throw cause;
      // Nodes send canonical bytes, but a proxy may have re-encoded the message.
      canonical = canonicalTransaction(bytes.subarray(at, end)).bytes;
      transaction = committedTransaction(canonical, where);
    }
    return this.#isWanted?.(canonical ?? bytes.subarray(at, end)) === false ? undefined : transaction;
  }
}
