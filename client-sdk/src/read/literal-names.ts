// Decides whether a value of a filter or a grant that looks like a mistake is meant literally. It is if an account or a
// recent transaction has that name in any partition, because a reader may follow partitions that lack it.
import type { CallOptions } from '../api/api.ts';
import type { TailFilter, TailOptions } from '../api/api-tail.ts';
import { invalid, isOutOfScope, LedgerlineError } from '../api/errors.ts';
import type { DoubtfulValue } from '../input/literal-wildcards.ts';
import type { LedgerReader } from './ledger-reader.ts';

/** The log is searched this far back, so that a mistake is reported within seconds. */
const SEARCHED_OFFSETS_MAX = 1_000_000;
/** Bounds the memory of a client whose filters come from its users. */
const REMEMBERED_MAX = 1_000;
const UNMATCHABLE = Symbol.for('ledgerline.unmatchable');

/** An internal option of a tail, whose filter is then not checked for mistakes. */
export const UNCHECKED_FILTER = Symbol('unchecked filter');

type NamedLedger = Pick<LedgerReader, 'partitions' | 'tail' | 'committedOffset' | 'accounts'>;

interface Search extends CallOptions {
  /** It is searched first. A scoped caller must have a grant there. */
  readonly partition: number;
}

export class LiteralNames {
  readonly #ledger: NamedLedger;
  /** The conditions that were met, as JSON. */
  readonly #met = new Set<string>();

  constructor(ledger: NamedLedger) {
    this.#ledger = ledger;
  }

  /** The problem of the first value that nothing matches, if any. Rejects with LedgerlineError. */
  async findProblem(values: readonly DoubtfulValue[], search: Search): Promise<string | undefined> {
    for (const { problem, condition } of values) if (condition === undefined || !(await this.#isMet(condition, search))) return problem;
    return undefined;
  }

  async #isMet(condition: TailFilter, search: Search): Promise<boolean> {
    const text = JSON.stringify(condition);
    if (this.#met.has(text)) return true;
    let isMet = await this.#isMetIn(condition, search);
    for (let partition = 1; partition <= this.#ledger.partitions && !isMet; partition++) {
      if (partition === search.partition) continue;
      isMet = await this.#isMetIn(condition, { ...search, partition }).catch((error: unknown) =>
        LedgerlineError.is(error) && isOutOfScope(error) ? false : Promise.reject(error),
      );
    }
    if (isMet && this.#met.size < REMEMBERED_MAX) this.#met.add(text);
    return isMet;
  }

  async #isMetIn(condition: TailFilter, { partition, signal, deadlineMs }: Search): Promise<boolean> {
    const [[id] = [], [prefix] = []] = [condition.accounts, condition.accountPrefixes];
    if (id !== undefined) return (await this.#ledger.accounts({ partition }).get(id, { signal, deadlineMs })) !== undefined;
    if (prefix === undefined) return this.#isInLog(condition, { partition, signal });
    for await (const _ of this.#ledger.accounts({ partition }).list({ prefix, limit: 1, signal, deadlineMs })) return true;
    return false;
  }

  async #isInLog(condition: TailFilter, { partition, signal }: Search): Promise<boolean> {
    const to = await this.#ledger.committedOffset({ partition, signal });
    for (let from = Math.max(1, to - SEARCHED_OFFSETS_MAX + 1); from <= to; ) {
      const options = { ...condition, partition, from, to, signal, data: false, [UNCHECKED_FILTER]: true };
      try {
        for await (const _ of this.#ledger.tail(options)) return true;
        return false;
      } catch (error) {
        if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
        if (error.offset === undefined || error.offset <= from) return false;
        from = error.offset;
      }
    }
    return false;
  }
}

/** Rejects with INVALID if the filter cannot match as meant. An empty range checks it, and reads nothing. */
export async function checkCanMatch(ledger: Pick<LedgerReader, 'tail'>, options: TailOptions): Promise<void> {
  for await (const _ of ledger.tail({ ...options, to: 0 }));
}

/** The refusal of a filter that cannot match as meant. */
export function unmatchable(problem: string): LedgerlineError {
  return Object.defineProperty(invalid(problem), UNMATCHABLE, { value: true });
}

export function isUnmatchable(error: unknown): error is LedgerlineError {
  return UNMATCHABLE in Object(error);
}
