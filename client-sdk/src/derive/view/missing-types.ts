// Searches the log for a transaction that a reader needs and that a build has skipped because of its filter. If there
// is none, the build is equivalent to one with the reader's filter, so merely adding a type or an account does not
// interrupt reads.
import { LedgerlineError } from '../../api/errors.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { conditionsOf } from '../follow-options.ts';
import type { RequiredOffsets, Types } from './records.ts';
import { includesConditions, includesFilter, includesType, parseFilter, selects, type ViewFilter } from './stored-filter.ts';

/** The first transaction of a partition that a build may lack. */
export interface Missing {
  readonly partition: number;
  readonly offset: number;
  /** `undefined`: the log is compacted there, so the type is unknown. */
  readonly type: string | undefined;
  /** The build has the type, but another of its conditions rejects the transaction. */
  readonly isOfOtherAccounts?: boolean;
}

/** The search in one partition. It continues across reads, so each part of the log is searched once. */
interface Search {
  readonly partition: number;
  readonly applied: ViewFilter;
  searchedTo: number;
  found?: Missing;
  running?: Promise<void> | undefined;
}

export class MissingTypes {
  readonly #ledger: Pick<LedgerReader, 'tail'>;
  readonly #needed: ViewFilter;
  readonly #signal: AbortSignal;
  /** By partition and applied types. */
  readonly #searches = new Map<string, Search>();

  constructor(ledger: Pick<LedgerReader, 'tail'>, needed: ViewFilter, signal: AbortSignal) {
    this.#ledger = ledger;
    this.#needed = needed;
    this.#signal = signal;
  }

  /** Finds a needed transaction up to `offsets` that the stored filter does not select, if there is one. */
  async find(stored: Types, offsets: RequiredOffsets): Promise<Missing | undefined> {
    const applied = parseFilter(stored);
    if (includesFilter(applied, this.#needed)) return undefined;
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
    const needed = this.#needed;
    const tail = this.#ledger.tail({
      partition,
      from: search.searchedTo + 1,
      to,
      ...conditionsOf(needed),
      types: includesConditions(applied, needed) ? needed.types?.filter((type) => !includesType(applied, type)) : needed.types,
      signal: this.#signal,
    });
    try {
      for await (const page of tail.pages()) {
        // The tail has applied the other conditions.
        const found = page.transactions.find(
          (transaction) => selects({ types: needed.types }, transaction) && !selects(applied, transaction),
        );
        if (found !== undefined) {
          search.found = { partition, offset: found.offset, type: found.type, isOfOtherAccounts: includesType(applied, found.type) };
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

/** Returns the rest of an error message that begins with "the tables". */
export function describeMissing({ partition, offset, type, isOfOtherAccounts }: Missing): string {
  const where = `offset ${offset} of partition ${partition}`;
  if (isOfOtherAccounts === true)
    return `may have been built with other \`accounts\`, \`accountPrefixes\`, \`callers\` or \`tags\`, without the transaction at ${where}`;
  return type === undefined
    ? `may have been built with other \`types\`, and the log is compacted at ${where}`
    : `may have been built without the type ${type}, which occurs at ${where}`;
}
