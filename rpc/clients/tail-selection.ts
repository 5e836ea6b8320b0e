// Filters the entries of a tail ("Filters" in client.proto). It sends the matching transactions together with the range
// that was scanned, so that the reader can verify that it missed nothing. Also applies `omit_data`.
import {
  DATA_TAG,
  DELTA_TAG,
  type FilterPredicate,
  filterPredicate,
  type TailBatch,
  TRANSACTION_TAG,
  type WireFilter,
  WireReader,
  WireWriter,
} from '#protocol';
import { type BatchRow, batchRows } from '../../consensus/vocabulary/batch.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';

/** An entry whose outcomes are encoded only for the transactions that match. */
export interface ScannedEntry extends Omit<TailBatch, 'selection' | 'transactions' | 'outcomes'> {
  readonly rows: readonly Pick<BatchRow, 'transaction' | 'outcome' | 'decodeOutcome'>[];
}

export function scannedEntryOf({ firstOffset, index, term, timestamp, count, digest, payload }: Entry): ScannedEntry {
  return { firstOffset, index, term, timestamp, count, digest, rows: batchRows(payload, count) };
}

export class TailSelection {
  readonly #matches: FilterPredicate;
  readonly #toOffset: number;
  /** The start of the scanned range that has not been reported to the reader yet. 0 before the first entry. */
  #fromOffset = 0;
  #nextOffset = 0;
  /** The last scanned entry, if it has not been reported yet. It has no matching transactions. */
  #unreported: TailBatch | undefined;

  constructor(filter: WireFilter, toOffset: number | undefined) {
    this.#matches = filterPredicate(filter);
    this.#toOffset = toOffset ?? Number.POSITIVE_INFINITY;
  }

  /** Returns the batches to send: the entries with matching transactions, and always the first entry of the stream. */
  select(entries: readonly ScannedEntry[]): readonly TailBatch[] {
    const batches: TailBatch[] = [];
    for (const { rows, ...entry } of entries) {
      // The last cursor that the reader receives must be that of the last requested offset.
      if (entry.firstOffset > this.#toOffset) break;
      const positions: number[] = [];
      const matching: Uint8Array[] = [];
      const encoded: Uint8Array[] = [];
      for (const [position, row] of rows.entries()) {
        const { transaction } = row;
        if (!this.#matches(transaction, () => row.decodeOutcome())) continue;
        positions.push(position);
        matching.push(transaction);
        encoded.push(row.outcome);
      }
      const outcomes = encoded.some(({ length }) => length > 0) ? encoded : undefined;
      const isFirst = this.#fromOffset === 0;
      // A gap must not be reported as scanned, or the reader could not detect it.
      if (entry.firstOffset !== this.#nextOffset) this.#fromOffset = entry.firstOffset;
      this.#nextOffset = entry.firstOffset + entry.count;
      const selection = { fromOffset: this.#fromOffset, positions };
      this.#unreported = { ...entry, selection, outcomes, transactions: Buffer.concat(matching) };
      if (isFirst || positions.length > 0) batches.push(...this.takeUnreported());
    }
    return batches;
  }

  /** Returns an empty batch that reports how far the node has scanned, or nothing if that was already reported. */
  takeUnreported(): readonly TailBatch[] {
    const batch = this.#unreported;
    if (batch === undefined) return [];
    this.#unreported = undefined;
    this.#fromOffset = batch.firstOffset + batch.count;
    return [batch];
  }
}

/** The batch without the data and the deltas of its transactions, which are last in the canonical encoding. */
export function withoutData(batch: TailBatch): TailBatch {
  const bytes = batch.transactions;
  const writer = new WireWriter(bytes.length);
  for (const reader = new WireReader(bytes); !reader.isAtEnd; ) {
    reader.varint();
    const end = reader.fieldEnd();
    const start = reader.at;
    while (reader.at < end && bytes[reader.at] !== DATA_TAG && bytes[reader.at] !== DELTA_TAG) reader.skip(reader.varint());
    writer.head(TRANSACTION_TAG, reader.at - start);
    writer.raw(bytes.subarray(start, reader.at));
    reader.at = end;
  }
  return { ...batch, transactions: writer.buffer.subarray(0, writer.at) };
}
