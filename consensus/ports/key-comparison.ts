// Compares the contents of a key index with the last transactions that it covers. This identifies the history of an
// index that has no current binding (binding.ts). The caller reads the entries and the rows.
import { batchRows, ID_BYTES, isBatch } from '../vocabulary/batch.ts';
import { compareIds, KEY_CONTENT_AT, KEY_ROW_BYTES, type KeyRows, keyOffsetAt } from '../vocabulary/key-rows.ts';
import type { EntryBody } from '../vocabulary/types.ts';

/** Bounds the memory of a comparison, and the log that it reads. */
const COMPARED_TRANSACTIONS_MAX = 100_000;

export class KeyComparison {
  /** The first offset that is compared. */
  readonly from: number;
  readonly #to: number;
  /** By offset, the id and the content digest of each named key that has not been found in the index yet. */
  readonly #expected = new Map<number, Uint8Array>();
  /** The offsets without account effects. The index has no derived record for them. */
  readonly #plain = new Set<number>();
  #unexpected: number | undefined;

  /** `to` is the applied offset of the index. */
  constructor(to: number) {
    this.from = Math.max(1, to - COMPARED_TRANSACTIONS_MAX + 1);
    this.#to = to;
  }

  /** Adds an entry of the log. All entries must be added before the first rows. Missing ones are not compared. */
  addEntry({ type, payload, count, firstOffset }: EntryBody): void {
    if (type !== 'batch' || firstOffset + count <= this.from || firstOffset > this.#to || !isBatch(payload, count)) return;
    for (const [at, row] of batchRows(payload, count).entries()) {
      const offset = firstOffset + at;
      if (offset < this.from || offset > this.#to) continue;
      if (row.keyKind === 'named') this.#expected.set(offset, Uint8Array.of(...row.keyId, ...row.content));
      if (!row.hasEffects) this.#plain.add(offset);
    }
  }

  /** Adds rows of the index, in any order. */
  addRows(rows: KeyRows): void {
    for (let at = 0; at < rows.length; at += KEY_ROW_BYTES) {
      const offset = keyOffsetAt(rows, at);
      if (offset < this.from) continue;
      const key = this.#expected.get(offset);
      const isExpected =
        key !== undefined && compareIds(rows, at, key, 0) === 0 && compareIds(rows, at + KEY_CONTENT_AT, key, ID_BYTES) === 0;
      if (isExpected) this.#expected.delete(offset);
      else if (this.#plain.has(offset)) this.#unexpected ??= offset;
    }
  }

  /** The first difference, once all rows have been added. */
  get difference(): string | undefined {
    const [missing] = this.#expected.keys();
    if (missing !== undefined) return `it lacks the key of offset ${missing}`;
    return this.#unexpected === undefined ? undefined : `it has a key at offset ${this.#unexpected} that is not in the log`;
  }
}
