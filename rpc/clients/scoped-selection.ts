// Selects the batches of a scoped tail ("Scoped tails" in client.proto): the filter applies to what the caller's
// present grant shows. It does no I/O and has no timers. tail-handler.ts reads the entries and sends the batches.
import { byteStringOf, type TailBatch, type TailRequest, type WireFilter } from '#protocol';
import type { ScopedLog } from '../../consensus/ports/scoped-log.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { ByteString } from '../../consensus/vocabulary/accounts.ts';
import { type Entry, type Refusal, ZERO_DIGEST } from '../../consensus/vocabulary/types.ts';
import { TailSelection } from './tail-selection.ts';

/** How long a node tries to reach the leader's commit index. The client then tries another node. */
const CATCH_UP_MS = 3_000;
const EVERYTHING: WireFilter = { types: [], headers: [], lockPrefixes: [] };

export class ScopedSelection {
  readonly #log: ScopedLog;
  readonly #selection: TailSelection;

  private constructor(log: ScopedLog, selection: TailSelection) {
    this.#log = log;
    this.#selection = selection;
  }

  /** Waits until the node has applied the leader's commit index, and checks the grant named `scope`. */
  static async open(
    partition: PartitionService,
    scope: ByteString,
    { filter = EVERYTHING, toOffset }: Pick<TailRequest, 'filter' | 'toOffset'>,
  ): Promise<ScopedSelection | Refusal> {
    const log = await partition.openScopedLog({ scope, accounts: filter.accounts?.map(byteStringOf) ?? [], timeoutMs: CATCH_UP_MS });
    if (log.kind === 'refused') return log;
    const selection = new ScopedSelection(log, new TailSelection(filter, toOffset));
    return selection.check() ?? selection;
  }

  /** The refusal that must end the stream now, if any. */
  check(): Refusal | undefined {
    const grant = this.#log.presentGrant();
    return grant.kind === 'refused' ? grant : undefined;
  }

  /** See `TailSelection.select`. It takes the grant after the entries were read, so the grant is at least as recent. */
  select(entries: readonly Entry[]): readonly TailBatch[] | Refusal {
    const grant = this.#log.presentGrant();
    if (grant.kind === 'refused') return grant;
    const scope = { keyPrefix: grant.keyPrefix };
    const scanned = entries.map((entry) => {
      const { firstOffset, index, term, timestamp, count } = entry;
      return { firstOffset, index, term, timestamp, count, digest: ZERO_DIGEST, scope, rows: grant.visibleRows(entry) };
    });
    return this.#selection.select(scanned);
  }

  /** See `TailSelection.takeUnreported`. */
  takeUnreported(): readonly TailBatch[] {
    return this.#selection.takeUnreported();
  }
}
