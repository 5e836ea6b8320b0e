// Compares the keys before a gap with those of a peer. No log links them to the snapshot after the gap, and they belong
// to another history if a majority has lost them with its disks (docs/internals/key-index.md).
import { HIGHEST_ID, type KeyPage, type KeyRange, type KeySource, type KeyTransfer, LOWEST_ID } from '../../ports/key-transfer.ts';
import { ID_BYTES } from '../../vocabulary/batch.ts';
import { KEY_ROW_BYTES, keyOffsetAt } from '../../vocabulary/key-rows.ts';
import { DivergenceError } from '../background/events.ts';

/** The newest key is sought in this many offsets. An older one would show little about the end of the history. */
const SEARCHED_OFFSETS = 1_024;
/** Bounds the search if these offsets are in large runs, as they are after the load of a snapshot. */
const PAGES_MAX = 64;

export class KeptKeys {
  readonly #partition: number;
  readonly #transfer: KeyTransfer;
  /** The offset before the first gap, and the newest key up to it while no peer has confirmed that key. */
  #edge: { readonly offset: number; readonly key: KeyRange | undefined } | undefined;

  constructor(partition: number, transfer: KeyTransfer) {
    this.#partition = partition;
    this.#transfer = transfer;
  }

  /** The first gap stays open until the comparison has passed, so the index answers no lookup, also after a restart. */
  mayFetch({ after }: KeyRange): boolean {
    return after !== this.#transfer.flushedOffset || (this.#edge?.offset === after && this.#edge.key === undefined);
  }

  /** Lets the first gap be filled without the comparison. */
  waive(): void {
    this.#edge = { offset: this.#transfer.flushedOffset, key: undefined };
  }

  /**
   * Rejects with `DivergenceError` if the source lacks the newest key before the first gap, and with
   * `KeysUnavailableError` if this node cannot read it.
   */
  async compare(source: KeySource): Promise<void> {
    const { flushedOffset: offset, appliedOffset } = this.#transfer;
    if (offset === appliedOffset) return;
    if (this.#edge?.offset !== offset) this.#edge = { offset, key: await this.#newestKey(offset) };
    const { key } = this.#edge;
    const page = key && (await source(key));
    if (key === undefined || page === undefined) return;
    if (page.rows.length === 0)
      throw new DivergenceError(
        `partition ${this.#partition}: the key index belongs to another history: a peer lacks its key of offset ${key.through}, ` +
          'so a disk of this node or of the others was rolled back',
      );
    this.#edge = { offset, key: undefined };
  }

  async #newestKey(through: number): Promise<KeyRange | undefined> {
    const after = Math.max(0, through - SEARCHED_OFFSETS);
    let newest: KeyRange | undefined;
    let first: Uint8Array | undefined = LOWEST_ID;
    for (let pages = 0; first !== undefined && after < through && pages < PAGES_MAX; pages++) {
      const { rows, next }: KeyPage = await this.#transfer.read({ after, through, first, last: HIGHEST_ID });
      for (let at = 0; at < rows.length; at += KEY_ROW_BYTES) {
        const offset = keyOffsetAt(rows, at);
        if (offset <= (newest?.through ?? 0)) continue;
        const id = new Uint8Array(rows.subarray(at, at + ID_BYTES));
        newest = { after: offset - 1, through: offset, first: id, last: id };
      }
      first = next;
    }
    return newest;
  }
}
