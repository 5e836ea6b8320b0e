// Where the log ended when an instance of a consumer started. Waiting for the store and the lease first would skip what
// commits meanwhile.
import type { ReadOptions } from '../../api/api.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { offsetAt } from '../../read/offset-at.ts';
import { readPosition } from '../../read/read-position.ts';

/** How far the clock of this process may be ahead of the cluster's. */
const SKEW_MS_MAX = 60_000;

type StartLedger = Pick<LedgerReader, 'get' | 'committedOffset'>;

export class InstanceStart {
  readonly #ledger: StartLedger;
  readonly #timeMs = Date.now();
  readonly #partition: number;
  readonly #known: number;
  /** The committed offset that was requested at the start. `undefined` if that has failed. */
  readonly end: Promise<number | undefined>;

  /** `known` is the highest offset that the client has seen. */
  constructor(ledger: StartLedger, { partition, known, signal }: ReadOptions & { readonly partition: number; readonly known: number }) {
    this.#ledger = ledger;
    this.#partition = partition;
    this.#known = known;
    this.end = ledger.committedOffset({ partition, signal }).catch(() => undefined);
  }

  /**
   * A recent offset that was committed before the start. `end` can include the first writes of this instance, and the
   * known offset is old if the client was idle, or has connected to a node that lags.
   */
  async before(signal: AbortSignal): Promise<number> {
    const [partition, known, end = 0] = [this.#partition, this.#known, await this.end];
    if (end <= known) return known;
    // A compacted transaction cannot be handled, so it counts as old.
    const timeOf = async (offset: number): Promise<number> => {
      if (offset <= known) return 0;
      const { timestamp, isCompacted } = await readPosition(this.#ledger, offset, { partition, signal });
      return isCompacted ? 0 : (timestamp ?? this.#timeMs);
    };
    return (await offsetAt(this.#timeMs - SKEW_MS_MAX, { partition, end, timeOf })) - 1;
  }
}
