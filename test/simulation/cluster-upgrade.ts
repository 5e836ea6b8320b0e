// The cluster format of a simulated history, and the format in which each entry was written. All nodes change to the
// next format at once: the handshakes that spread it in a real cluster are not simulated.
import type { LogPosition } from '../../consensus/vocabulary/types.ts';
import type { Format } from '../support/account-books.ts';

export class ClusterUpgrade {
  readonly #initial: Format;
  #format: Format;
  /** By partition and term, the last index that was written in the initial format. Later terms are absent. */
  readonly #lastIndexes = new Map<number, ReadonlyMap<number, number>>();

  constructor(format: Format) {
    this.#initial = format;
    this.#format = format;
  }

  get format(): Format {
    return this.#format;
  }

  /** `leaders` has the last index of each node that leads the partition now. `ledTerms` are all terms with a leader. */
  finalize(
    partition: number,
    { ledTerms, leaders }: { ledTerms: readonly number[]; leaders: readonly { term: number; lastIndex: number }[] },
  ): void {
    const lastIndexes = new Map(ledTerms.map((term) => [term, Number.POSITIVE_INFINITY]));
    for (const { term, lastIndex } of leaders) lastIndexes.set(term, lastIndex);
    this.#lastIndexes.set(partition, lastIndexes);
    this.#format = (this.#initial + 1) as Format;
  }

  formatOf(partition: number, { term, index }: LogPosition): Format {
    return index <= (this.#lastIndexes.get(partition)?.get(term) ?? 0) ? this.#initial : this.#format;
  }
}
