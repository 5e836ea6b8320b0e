// Filters the entries of a tail ("Filters" in client.proto). It sends the matching transactions together with the range
// that was scanned, so that the reader can verify that it missed nothing. Also applies `omit_data`.
import {
  DATA_TAG,
  DELTA_TAG,
  type FilterPredicate,
  filterPredicate,
  splitTransactions,
  type TailBatch,
  TRANSACTION_TAG,
  type WireFilter,
  WireReader,
  WireWriter,
} from '#protocol';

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
  select(entries: readonly TailBatch[]): readonly TailBatch[] {
    const batches: TailBatch[] = [];
    for (const entry of entries) {
      // The last cursor that the reader receives must be that of the last requested offset.
      if (entry.firstOffset > this.#toOffset) break;
      const positions: number[] = [];
      const matching: Uint8Array[] = [];
      for (const [position, transaction] of splitTransactions(entry.transactions).entries()) {
        if (!this.#matches(transaction, entry.outcomes?.[position])) continue;
        positions.push(position);
        matching.push(transaction);
      }
      const isFirst = this.#fromOffset === 0;
      // A gap must not be reported as scanned, or the reader could not detect it.
      if (entry.firstOffset !== this.#nextOffset) this.#fromOffset = entry.firstOffset;
      this.#nextOffset = entry.firstOffset + entry.count;
      const selection = { fromOffset: this.#fromOffset, positions };
      this.#unreported = { ...entry, selection, outcomes: selectedOutcomes(entry, positions), transactions: Buffer.concat(matching) };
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

/** `undefined` if no transaction at these positions has an outcome. */
function selectedOutcomes({ outcomes }: TailBatch, positions: readonly number[]): readonly Uint8Array[] | undefined {
  if (outcomes === undefined) return undefined;
  const selected = positions.flatMap((position) => outcomes[position] ?? []);
  return selected.some((outcome) => outcome.length > 0) ? selected : undefined;
}
