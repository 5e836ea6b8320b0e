// Limits the chunks that are read ahead for sequential readers, for all partitions of a data directory together.
import { READ_AHEADS_MAX } from '../../consensus/vocabulary/limits.ts';

interface Holder {
  ahead?: unknown;
}

export class ReadAheads {
  /** The oldest first. */
  readonly #holders = new Set<Holder>();

  /** Beyond the limit the oldest chunk is dropped. Its reader reads it again if it continues. */
  add(holder: Holder): void {
    this.#holders.add(holder);
    const [oldest] = this.#holders;
    if (oldest === undefined || this.#holders.size <= READ_AHEADS_MAX) return;
    oldest.ahead = undefined;
    this.#holders.delete(oldest);
  }

  remove(holder: Holder): void {
    this.#holders.delete(holder);
  }
}
