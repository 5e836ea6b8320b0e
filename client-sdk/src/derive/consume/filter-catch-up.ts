// Keeps a rolling deploy of a wider filter from losing transactions. An instance records its filter while it waits.
// When it takes the lease, it searches the log for what the other filters have skipped, and moves the checkpoint back
// with everything else marked as handled. filter-history.ts has the rules.
import type { CommittedTransaction } from '../../api/api.ts';
import { LedgerlineError } from '../../api/errors.ts';
import type { LedgerReader } from '../../read/ledger-reader.ts';
import { rightsOf } from '../../read/read-rights.ts';
import type { RightsAt } from '../caller-check.ts';
import { conditionsOf, shouldDeliver } from '../follow-options.ts';
import { checkLogContains } from '../view/build.ts';
import { CheckpointMoved } from './checkpoint-writer.ts';
import { type ConsumerPlan, PENDING_MAX } from './consumer-plan.ts';
import { type Checkpoint, type ConsumerPosition, type ConsumerRecords, isOffsetOnly, offsetOf } from './consumer-records.ts';
import { type ConsumerFilter, type FilterEntry, includes, isOwed, rewoundTo, withHeld, without, withWaiting } from './filter-history.ts';
import type { InstanceStart } from './instance-start.ts';

/** An older transaction may have been dealt with in another way, so an operator decides whether it is handled. */
const LATE_MS_MAX = 86_400_000;

export interface FilterCatchUpOptions {
  readonly ledger: Pick<LedgerReader, 'tail' | 'committedOffset' | 'cluster'>;
  readonly plan: ConsumerPlan;
  readonly records: ConsumerRecords;
  /** By partition. */
  readonly starts: ReadonlyMap<number, InstanceStart>;
  readonly positionAt: (offset: number, options: { readonly partition: number; readonly signal: AbortSignal }) => Promise<ConsumerPosition>;
}

interface Takeover {
  readonly partition: number;
  readonly stored: Checkpoint;
  /** Throws if the consumer must not read with these rights. */
  readonly checkRights: (at: RightsAt) => void;
  readonly signal: AbortSignal;
}

export class FilterCatchUp {
  readonly #options: FilterCatchUpOptions;
  readonly #filter: ConsumerFilter;

  constructor(options: FilterCatchUpOptions) {
    this.#options = options;
    this.#filter = { ...conditionsOf(options.plan), declined: options.plan.declined };
  }

  /** Records this filter if the lease holder's is narrower, so that a restart of this instance loses nothing. */
  async announce(partition: number, signal: AbortSignal): Promise<void> {
    const findCheckpoint = async (records: ConsumerRecords): Promise<ConsumerPosition | undefined> => {
      const held = (await records.callers()).get(partition)?.filter;
      return held === undefined || includes(held, this.#filter) ? undefined : records.read(partition);
    };
    const checkpoint = await this.#options.records.atomically(findCheckpoint);
    if (checkpoint === undefined) return;
    const own = await this.#ownEntry(partition, checkpoint, signal);
    await this.#options.records.atomically(async (records) => {
      if ((await findCheckpoint(records)) !== undefined)
        await records.setFilters(partition, withWaiting(await records.filters(partition), own));
    });
  }

  /** Returns the checkpoint to resume from. Rejects with CheckpointMoved, or if an operator must decide. */
  async takeOver(takeover: Takeover): Promise<Checkpoint> {
    const { partition, stored } = takeover;
    const { records, ledger } = this.#options;
    const held = (await records.callers()).get(partition)?.filter;
    if (held !== undefined && includes(held, this.#filter) && includes(this.#filter, held)) return stored;
    const found = await records.filters(partition);
    if (held === undefined && found.length === 0) return stored;
    const through = stored.ahead?.through ?? stored.position;
    // Nothing may be concluded from the offsets of another history.
    if (!isOffsetOnly(through)) await checkLogContains(ledger, through, takeover.signal);
    const heldUpTo = (entries: readonly FilterEntry[], position: ConsumerPosition) =>
      held === undefined ? entries : [...entries, { filter: held, offset: offsetOf(position), hasHeld: true, recordedAt: Date.now() }];
    // Without the last holder's filter, it is unknown what was handled since this instance started.
    const entries =
      held === undefined ? found : heldUpTo([...found, await this.#ownEntry(partition, stored.position, takeover.signal)], through);
    const isCovered = held !== undefined && includes(held, this.#filter);
    const next = isCovered ? stored : fenced(await this.#withSkipped(takeover, entries), stored);
    await records.atomically(async (now) => {
      if ((await now.read(partition)) !== stored.position) throw new CheckpointMoved('another instance has moved the checkpoint');
      if (next !== stored) await now.reopen(partition, next, ledger.cluster);
      await now.setFilters(partition, without(heldUpTo(await now.filters(partition), stored.position), this.#filter));
      if (held !== undefined) await now.setHeldFilter(partition, this.#filter);
    });
    return next;
  }

  /** Runs in the transaction of a move to just after `offset`, which settles everything before it for this filter. */
  async settle(records: ConsumerRecords, { partition, offset }: { readonly partition: number; readonly offset: number }): Promise<void> {
    const held = (await records.callers()).get(partition)?.filter;
    let entries = await records.filters(partition);
    if (entries.length === 0 && (held === undefined || (includes(held, this.#filter) && includes(this.#filter, held)))) return;
    for (const filter of [held, this.#filter])
      if (filter !== undefined) entries = withHeld(entries, { filter, offset, recordedAt: Date.now() });
    await records.setFilters(partition, rewoundTo(entries, offset));
  }

  async #ownEntry(partition: number, checkpoint: ConsumerPosition, signal: AbortSignal): Promise<FilterEntry> {
    const start = await this.#options.starts.get(partition)?.before(signal);
    const offset = Math.min(offsetOf(checkpoint), start ?? offsetOf(checkpoint));
    return { filter: this.#filter, offset, hasHeld: false, recordedAt: Date.now() };
  }

  async #withSkipped(takeover: Takeover, entries: readonly FilterEntry[]): Promise<Checkpoint> {
    const { partition, stored, signal } = takeover;
    const { ledger, positionAt } = this.#options;
    const handled = stored.ahead?.through ?? stored.position;
    const to = Math.min(offsetOf(handled), await ledger.committedOffset({ partition, signal }));
    const skipped = await this.#findSkipped(takeover, entries, to);
    const [first] = skipped;
    if (first === undefined) return stored;
    const position = first > offsetOf(stored.position) ? stored.position : await positionAt(first - 1, { partition, signal });
    // Only a cursor lets a later restore be detected.
    const through = isOffsetOnly(handled) && to === offsetOf(handled) ? await positionAt(to, { partition, signal }) : handled;
    const except = [...new Set([...skipped, ...(stored.ahead?.except ?? [])])].sort((one, other) => one - other);
    return { position, ahead: { through, except } };
  }

  async #findSkipped(takeover: Takeover, entries: readonly FilterEntry[], to: number): Promise<readonly number[]> {
    const { partition, checkRights, signal } = takeover;
    const { ledger, plan } = this.#options;
    const from = Math.min(...entries.map(({ offset }) => offset)) + 1;
    const skipped: number[] = [];
    if (from > to) return skipped;
    for await (const page of ledger.tail({ ...this.#filter, partition, from, to, data: false, signal }).pages()) {
      const rights = rightsOf(page);
      if (rights !== undefined) checkRights({ partition, offset: offsetOf(takeover.stored.position) + 1, rights });
      for (const transaction of page.transactions) {
        if (!shouldDeliver(plan, transaction) || !isOwed(entries, transaction)) continue;
        skipped.push(transaction.offset);
        if (isLate(transaction) || skipped.length > PENDING_MAX) throw this.#undecided(takeover, skipped[0] ?? from);
      }
    }
    return skipped;
  }

  #undecided({ partition, stored }: Takeover, first: number): LedgerlineError {
    const move = (offset: number): string => `\`consumer.moveTo({ partition: ${partition}, offset: ${offset} })\``;
    const problem = `instances with another filter have skipped transactions of partition ${partition} from offset ${first} on, which are more than a day old or more than ${PENDING_MAX}`;
    return new LedgerlineError('INVALID', `${this.#options.plan.label} stopped: ${problem}`, {
      offset: first,
      hint: `call ${move(first)} to handle them and repeat all later transactions, or ${move(offsetOf(stored.position) + 1)} to continue without them. Then start it again`,
    });
  }
}

/**
 * A late write of the previous holder would skip more. It expects the stored cursor, so it fails against the same
 * position in the form of an offset.
 */
function fenced(next: Checkpoint, stored: Checkpoint): Checkpoint {
  return next.position === stored.position ? { ...next, position: String(offsetOf(next.position)) } : next;
}

function isLate({ timestamp }: CommittedTransaction): boolean {
  return Date.now() - timestamp > LATE_MS_MAX;
}
