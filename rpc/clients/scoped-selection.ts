// Selects the batches of a scoped tail ("Scoped tails" in client.proto): the filter applies to what the caller's
// present grant shows. It does no I/O and has no timers. tail-handler.ts reads the entries and sends the batches.
import { byteStringOf, type TailBatch, type TailRequest, type WireFilter, type WireReadRights } from '#protocol';
import type { ScopedLog } from '../../consensus/ports/scoped-log.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { ByteString, GrantFields } from '../../consensus/vocabulary/accounts.ts';
import { type Entry, type Refusal, ZERO_DIGEST } from '../../consensus/vocabulary/types.ts';
import { TailSelection } from './tail-selection.ts';

/** How long a node tries to reach the leader's commit index. The client then tries another node. */
const CATCH_UP_MS = 3_000;
const EVERYTHING: WireFilter = { types: [], headers: [], lockPrefixes: [] };

export class ScopedSelection {
  readonly #log: ScopedLog;
  readonly #selection: TailSelection;
  /** The grant of the last scan. */
  #grant: GrantFields;
  #isGrantReported = false;

  private constructor(log: ScopedLog, selection: TailSelection, grant: GrantFields) {
    this.#grant = grant;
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
    const grant = log.presentGrant();
    return grant.kind === 'refused' ? grant : new ScopedSelection(log, new TailSelection(filter, toOffset), grant.fields);
  }

  get rights(): WireReadRights {
    const { name, keyPrefix, read, readTags, readKeys } = this.#grant;
    return { name, grant: { keyPrefix, read, readTags, readKeys } };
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
    const earlier = grant.fields === this.#grant ? [] : this.#changeGrant(grant.fields);
    const scope = { keyPrefix: grant.fields.keyPrefix };
    const scanned = entries.map((entry) => {
      const { firstOffset, index, term, timestamp, count } = entry;
      return { firstOffset, index, term, timestamp, count, digest: ZERO_DIGEST, scope, rows: grant.visibleRows(entry) };
    });
    return [...earlier, ...this.#withRights(this.#selection.select(scanned))];
  }

  /** See `TailSelection.takeUnreported`. */
  takeUnreported(): readonly TailBatch[] {
    return this.#withRights(this.#selection.takeUnreported());
  }

  /** Returns the range that the previous grant has skipped. A later batch would attribute it to the new grant. */
  #changeGrant(grant: GrantFields): readonly TailBatch[] {
    const skipped = this.takeUnreported();
    this.#grant = grant;
    this.#isGrantReported = false;
    return skipped;
  }

  /** Only the first batch of each grant has the rights, because they can take 8 KiB. */
  #withRights(batches: readonly TailBatch[]): readonly TailBatch[] {
    const [first] = batches;
    if (this.#isGrantReported || first === undefined) return batches;
    this.#isGrantReported = true;
    return [{ ...first, scope: { keyPrefix: this.#grant.keyPrefix, rights: this.rights } }, ...batches.slice(1)];
  }
}
