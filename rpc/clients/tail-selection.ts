// Filters the entries of a tail ("Filters" in client.proto). It sends the matching transactions together with the range
// that was scanned, so that the reader can verify that it missed nothing. Also applies `omit_data` and `assets`.
import type { OutcomeAccount } from '#model/outcome.js';
import { storedOutcome } from '#model/outcome-reader.js';
import {
  type ByteString,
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
import type { PartitionService } from '../../consensus/ports/service.ts';
import { batchRows } from '../../consensus/vocabulary/batch.ts';
import { type Posted, postedOf } from '../../consensus/vocabulary/posted.ts';
import type { Entry, Refusal } from '../../consensus/vocabulary/types.ts';

/** `position` is that within the entry. It is absent if the entry has all its rows. */
type ScannedRow = Pick<Posted, 'transaction' | 'outcome' | 'fieldReader' | 'decodeOutcome'> & { readonly position?: number };

interface Match {
  readonly position: number;
  readonly transaction: Uint8Array;
  readonly outcome: Uint8Array;
}

/** An entry with the transactions that the caller may see. A transfer row is encoded only if it matches. */
export interface ScannedEntry extends Omit<TailBatch, 'selection' | 'transactions' | 'outcomes'> {
  readonly rows: readonly ScannedRow[];
}

export function scannedEntryOf({ firstOffset, index, term, timestamp, count, digest, payload }: Entry): ScannedEntry {
  return { firstOffset, index, term, timestamp, count, digest, rows: batchRows(payload, count).map(postedOf) };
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
    let unreported: ScannedEntry | undefined;
    for (const entry of entries) {
      // The last cursor that the reader receives must be that of the last requested offset.
      if (entry.firstOffset > this.#toOffset) break;
      const isFirst = this.#fromOffset === 0;
      // A gap must not be reported as scanned, or the reader could not detect it.
      if (entry.firstOffset !== this.#nextOffset) this.#fromOffset = entry.firstOffset;
      this.#nextOffset = entry.firstOffset + entry.count;
      const matching = this.#matchesIn(entry.rows);
      unreported = isFirst || matching.length > 0 ? undefined : entry;
      if (unreported !== undefined) continue;
      batches.push(this.#batchOf(entry, matching));
      this.#unreported = undefined;
      this.#fromOffset = this.#nextOffset;
    }
    if (unreported !== undefined) this.#unreported = this.#batchOf(unreported, []);
    return batches;
  }

  #matchesIn(rows: readonly ScannedRow[]): readonly Match[] {
    const matching: Match[] = [];
    for (let at = 0; at < rows.length; at++) {
      const row = rows[at] as ScannedRow;
      if (this.#matches(row)) matching.push({ position: row.position ?? at, transaction: row.transaction, outcome: row.outcome });
    }
    return matching;
  }

  #batchOf({ firstOffset, index, term, timestamp, count, digest, scope }: ScannedEntry, rows: readonly Match[]): TailBatch {
    const selection = { fromOffset: this.#fromOffset, positions: rows.map(({ position }) => position) };
    const encoded = rows.map(({ outcome }) => outcome);
    const outcomes = encoded.some(({ length }) => length > 0) ? encoded : undefined;
    const transactions = Buffer.concat(rows.map(({ transaction }) => transaction));
    const batch = { firstOffset, index, term, timestamp, count, digest, selection, outcomes, transactions };
    return scope === undefined ? batch : { ...batch, scope };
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

/** Adds the assets of the accounts that the legs and holds of each batch refer to. */
export function withAssets(batches: readonly TailBatch[], partition: PartitionService): readonly TailBatch[] | Refusal {
  const completed: TailBatch[] = [];
  for (const batch of batches) {
    const ids = [...movedAccounts(batch)];
    const assets = ids.length === 0 ? [] : partition.assetsOf(ids);
    if ('code' in assets) return assets;
    completed.push({ ...batch, assets: ids.map((id, at) => ({ id, asset: assets[at] as ByteString })) });
  }
  return completed;
}

function movedAccounts({ outcomes = [] }: TailBatch): ReadonlySet<ByteString> {
  const ids = new Set<ByteString>();
  for (const encoded of outcomes) {
    const { accounts, legs, holds } = storedOutcome(encoded);
    const idAt = (at: number): ByteString => (accounts[at] as OutcomeAccount).id;
    for (const { from, to } of [...legs, ...holds]) ids.add(idAt(from)).add(idAt(to));
  }
  return ids;
}
