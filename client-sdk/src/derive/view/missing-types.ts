// Searches the log for a transaction that a reader needs and that a build has skipped because of its `types`. If there
// is none, the build is as good as one with the reader's types, so adding a type does not interrupt reads by itself.
import { LedgerlineError } from '../../api/errors.ts';
import type { Ledgerline } from '../../ledgerline.ts';
import { includesType, includesTypes } from './coverage.ts';
import type { Types, Wanted } from './records.ts';

/** The first transaction of a partition that a build may lack. */
export interface Missing {
  readonly partition: number;
  readonly offset: number;
  /** `undefined`: the log is compacted there, so the type is unknown. */
  readonly type: string | undefined;
}

/** The search in one partition. It continues across reads, so each part of the log is searched once. */
interface Search {
  readonly partition: number;
  readonly applied: Types;
  searchedTo: number;
  found?: Missing;
  running?: Promise<void> | undefined;
}

export class MissingTypes {
  readonly #ledger: Pick<Ledgerline, 'tail'>;
  readonly #needed: Types;
  readonly #signal: AbortSignal;
  /** By partition and applied types. */
  readonly #searches = new Map<string, Search>();

  constructor(ledger: Pick<Ledgerline, 'tail'>, needed: Types, signal: AbortSignal) {
    this.#ledger = ledger;
    this.#needed = needed;
    this.#signal = signal;
  }

  /** A needed transaction up to `offsets` whose type is not in `applied`, if there is one. */
  async find(applied: Types, offsets: Wanted): Promise<Missing | undefined> {
    if (includesTypes(applied, this.#needed)) return undefined;
    for (const [partition, to] of offsets) {
      const key = JSON.stringify([partition, applied]);
      const search = this.#searches.get(key) ?? { partition, applied, searchedTo: 0 };
      this.#searches.set(key, search);
      while (search.found === undefined && search.searchedTo < to) {
        search.running ??= this.#search(search, to).finally(() => {
          search.running = undefined;
        });
        await search.running;
      }
      if (search.found !== undefined && search.found.offset <= to) return search.found;
    }
    return undefined;
  }

  async #search(search: Search, to: number): Promise<void> {
    const { partition, applied } = search;
    const isMissing = (type: string): boolean => includesType(this.#needed, type) && !includesType(applied, type);
    const tail = this.#ledger.tail({
      partition,
      from: search.searchedTo + 1,
      to,
      types: this.#needed?.filter(isMissing),
      signal: this.#signal,
    });
    try {
      for await (const page of tail.pages()) {
        const found = page.transactions.find(({ isVoid, type }) => !isVoid && isMissing(type));
        if (found !== undefined) {
          search.found = { partition, offset: found.offset, type: found.type };
          return;
        }
        search.searchedTo = page.offset;
      }
      search.searchedTo = to;
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
      search.found = { partition, offset: search.searchedTo + 1, type: undefined };
    }
  }
}

/** Completes a sentence about the tables, such as "the tables …". */
export function describeMissing({ partition, offset, type }: Missing): string {
  const where = `offset ${offset} of partition ${partition}`;
  return type === undefined
    ? `may have been built with other \`types\`, and the log is compacted at ${where}`
    : `may have been built without the type ${type}, which occurs at ${where}`;
}
