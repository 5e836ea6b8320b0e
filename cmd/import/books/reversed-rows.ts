// Finds the transactions of a file that other transactions of the same file reverse, and tracks which of them have
// committed. A reversal of any other would refund money that the import has not paid.

import type { ImportLine } from '../formats/import-records.ts';
import { trimmed } from '../records/import-key.ts';
import { orBadLine } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { RowReader } from './row-reader.ts';
import type { FileTransfer, Leg } from './transfer-rows.ts';

export interface Original {
  /** The text by which a reversal names it. */
  readonly id: string;
  /** True if that text is its key, which takes precedence over a column `id` that has something else. */
  readonly isNamedByKey: boolean;
  /** `undefined` if the row has no valid key. */
  readonly key: string | undefined;
  readonly line: number;
}

/** Memory use grows with the number of reversals, not with that of all transactions. */
export class ReversedRows {
  /** By trimmed id. The list is empty if the file lacks the original. */
  readonly #originals = new Map<string, Original[]>();
  /** By the key of an original. `undefined` until it is paid. */
  readonly #paidLegs = new Map<string | undefined, readonly Leg[] | undefined>();
  #unreadableLine: number | undefined;

  get hasReversals(): boolean {
    return this.#originals.size > 0;
  }

  /** The first line without a key. It may be any original that was not found. */
  get unreadableLine(): number | undefined {
    return this.#unreadableLine;
  }

  /** Passes the records on, and notes the ids that they reverse. */
  async *survey(file: RowFile): AsyncGenerator<readonly ImportLine[]> {
    const reader = new RowReader(file);
    for await (const items of file.records()) {
      for (const id of reader.reversedIds(items.filter((item) => item.kind !== 'bad'))) this.#originals.set(trimmed(id), []);
      yield items;
    }
  }

  /** Call this after `survey`. It makes one pass, if the file has reversals, and also finds originals that are bad. */
  async findOriginals(file: RowFile): Promise<void> {
    if (!this.hasReversals) return;
    const reader = new RowReader(file);
    for await (const items of file.records()) {
      for (const record of items) {
        const read = record.kind === 'bad' ? record : orBadLine(record, () => reader.key(record));
        const key = typeof read === 'string' ? read : undefined;
        if (key === undefined) this.#unreadableLine ??= record.line;
        if (record.kind === 'bad') continue;
        // A bad original may lack any other field.
        const { id: name, offset } = Object(record.value);
        // An export names an original by its `id`, or by its offset if it could not read the key.
        const byKey = name !== undefined && offset !== undefined ? undefined : key?.slice(file.keyPrefix.length);
        for (const id of [byKey ?? '', String(name ?? ''), `offset ${offset}`]) {
          const found = this.#originals.get(trimmed(id));
          if (found === undefined) continue;
          if (!found.some((other) => other.id === id && other.key === key))
            found.push({ id, isNamedByKey: id === byKey, key, line: record.line });
          this.#paidLegs.set(key, undefined);
        }
      }
    }
  }

  /** Call this for each row that has committed, in this run or an earlier one, or that moves nothing. */
  addPaid({ key, legs }: FileTransfer): void {
    if (this.#paidLegs.has(key)) this.#paidLegs.set(key, legs);
  }

  paidLegsOf(key: string): readonly Leg[] | undefined {
    return this.#paidLegs.get(key);
  }

  isOriginal({ key }: FileTransfer): boolean {
    return this.#paidLegs.has(key);
  }

  /** An original of the row that is in the file, and has not been paid so far. */
  unpaidOriginalOf(row: FileTransfer): Original | undefined {
    return this.#originalsOf(row).find(({ key }) => !this.#paidLegs.get(key));
  }

  /** The key of the transaction that has this id in the file, if there is exactly one. */
  keyOf(id: string): string | undefined {
    const [original, other] = this.#originalsOf({ originalIds: [id] });
    return other === undefined ? original?.key : undefined;
  }

  /** The trimmed ids of the row's originals that the file lacks. */
  absentOriginalsOf({ originalIds = [] }: FileTransfer): string[] {
    return originalIds.map(trimmed).filter((id) => !this.#originals.get(id)?.length);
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
        if (this.#paidLegs.has(row.key)) passed.add(row.key);
        for (const reversal of waiting.get(row.key) ?? []) stack.push(reversal);
        waiting.delete(row.key);
      }
      yield ready;
    }
    // The originals of these rows were skipped.
    yield [...delayed.values()];
  }

  #originalsOf({ originalIds = [] }: Pick<FileTransfer, 'originalIds'>): Original[] {
    return originalIds.flatMap((id) => {
      const found = this.#originals.get(trimmed(id)) ?? [];
      // With another key column, ids that differ only in padding are separate transactions.
      const exact = found.filter((original) => original.id === id);
      return [found.filter(({ isNamedByKey }) => isNamedByKey), exact].find((list) => list.length > 0) ?? found;
    });
  }
}
