// Finds the transactions of an export that other transactions of the same file reverse, and tracks which of them have
// committed. A reversal of any other would refund money that the import has not paid.

import type { ImportLine } from '../formats/import-records.ts';
import { trimmed } from '../records/import-key.ts';
import { reversedIds } from './exported-postings.ts';
import { orBadLine } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { RowReader } from './row-reader.ts';
import type { FileTransfer } from './transfer-rows.ts';

export interface Original {
  /** As the column `id` has it, whichever column the keys come from. */
  readonly id: string;
  /** `undefined` if the row has no valid key. */
  readonly key: string | undefined;
  readonly line: number;
}

/** Memory use grows with the number of reversals, not with that of all transactions. */
export class ReversedRows {
  /** By trimmed id. The list is empty if the file lacks the original. */
  readonly #originals = new Map<string, Original[]>();
  /** By the key of an original. */
  readonly #isPaid = new Map<string | undefined, boolean>();

  /** Passes the records on, and notes the ids that they reverse. */
  async *survey(records: AsyncIterable<readonly ImportLine[]>): AsyncGenerator<readonly ImportLine[]> {
    for await (const items of records) {
      for (const item of items) if (item.kind !== 'bad') for (const id of reversedIds(item)) this.#originals.set(trimmed(id), []);
      yield items;
    }
  }

  /** Call this after `survey`. It makes one pass, if the file has reversals, and also finds originals that are bad. */
  async findOriginals(file: RowFile): Promise<void> {
    if (this.#originals.size === 0) return;
    const reader = new RowReader(file);
    for await (const items of file.records()) {
      for (const record of items.filter((item) => item.kind !== 'bad')) {
        // A bad original may lack any other field.
        const { id: name, offset } = Object(record.value);
        // A reversal names its original by offset if the export could not read the key.
        for (const id of [String(name ?? ''), `offset ${offset}`]) {
          const found = this.#originals.get(trimmed(id));
          if (found === undefined) continue;
          const read = orBadLine(record, () => reader.key(record));
          const key = typeof read === 'string' ? read : undefined;
          if (!found.some((other) => other.id === id && other.key === key)) found.push({ id, key, line: record.line });
          this.#isPaid.set(key, false);
        }
      }
    }
  }

  /** Call this for each row that has committed, in this run or an earlier one, or that moves nothing. */
  addPaid({ key }: FileTransfer): void {
    if (this.#isPaid.has(key)) this.#isPaid.set(key, true);
  }

  /** An original of the row that is in the file, and has not been paid so far. */
  unpaidOriginalOf(row: FileTransfer): Original | undefined {
    return this.#originalsOf(row).find(({ key }) => !this.#isPaid.get(key));
  }

  /** Keeps the file order, except that a reversal which precedes one of its originals is moved directly behind it. */
  async *ordered(transfers: AsyncIterable<readonly FileTransfer[]>): AsyncGenerator<readonly FileTransfer[]> {
    const passed = new Set<string | undefined>();
    const delayed = new Map<string | undefined, FileTransfer>();
    /** By the key of the original that they wait for. */
    const waiting = new Map<string | undefined, FileTransfer[]>();
    for await (const items of transfers) {
      const ready: FileTransfer[] = [];
      const stack = items.toReversed();
      for (let row = stack.pop(); row !== undefined; row = stack.pop()) {
        const first = row.line;
        const awaited = this.#originalsOf(row).find(({ key, line }) => !passed.has(key) && (line > first || delayed.has(key)));
        if (awaited !== undefined) {
          delayed.set(row.key, row);
          waiting.set(awaited.key, [row, ...(waiting.get(awaited.key) ?? [])]);
          continue;
        }
        ready.push(row);
        delayed.delete(row.key);
        if (this.#isPaid.has(row.key)) passed.add(row.key);
        for (const reversal of waiting.get(row.key) ?? []) stack.push(reversal);
        waiting.delete(row.key);
      }
      yield ready;
    }
    // The originals of these rows were skipped.
    yield [...delayed.values()];
  }

  #originalsOf({ originalIds = [] }: FileTransfer): Original[] {
    return originalIds.flatMap((id) => {
      const found = this.#originals.get(trimmed(id)) ?? [];
      // With another key column, ids that differ only in padding are separate transactions.
      const exact = found.filter((original) => original.id === id);
      return exact.length > 0 ? exact : found;
    });
  }
}
