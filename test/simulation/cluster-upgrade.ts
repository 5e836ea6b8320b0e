// The cluster format of a simulated history, and the format in which each entry was written. All nodes change from
// format 2 to 3 at once: the handshakes that spread it in a real cluster are not simulated.
import type { LogPosition } from '../../consensus/vocabulary/types.ts';

export class ClusterUpgrade {
  #format: 2 | 3;
  /** By partition and term, the last index that was written in format 2. Later terms are absent. */
  readonly #lastIndexes = new Map<number, ReadonlyMap<number, number>>();

  constructor(format: 2 | 3) {
    this.#format = format;
  }

  get format(): 2 | 3 {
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
    this.#format = 3;
  }

  formatOf(partition: number, { term, index }: LogPosition): 2 | 3 {
    return index <= (this.#lastIndexes.get(partition)?.get(term) ?? 0) ? 2 : this.#format;
  }
}
