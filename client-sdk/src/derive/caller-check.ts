// Compares this instance's name and read rights with those recorded for a checkpoint (views.md, "Callers and grants").
// The lease holder compares the rights that selected each page, before it handles the page. Other instances query a
// node only if they are scoped and have another name, so that reads normally work without the cluster.
import type { TailOptions } from '../api/api-tail.ts';
import { isOutOfScope, LedgerlineError } from '../api/errors.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { GrowingTimeout } from '../cluster/growing-timeout.ts';
import { Timer } from '../cluster/timer.ts';
import type { LedgerReader } from '../read/ledger-reader.ts';
import { presentRights } from '../read/present-rights.ts';
import { compareRights, isSameRights, type ReadRights, type RightsChange } from '../read/read-rights.ts';
import { TailOverload } from '../read/tail-overload.ts';
import type { CallerRecord, CallerRecords } from './caller-records.ts';

/** The deadline of a query for the caller's rights, and the multiple of it up to which slow queries extend it. */
const QUERY_MS = 3_000;
const QUERY_FACTOR_MAX = 4;
/** Reads share the result of a query for this long. */
const CACHE_MS = 1_000;
const REFUSAL = Symbol.for('ledgerline.callerRefusal');

type Refusal = 'other-caller' | 'lost-rights';

export interface CallerCheckOptions {
  readonly ledger: Pick<LedgerReader, 'tail' | 'committedOffset'>;
  readonly caller: Cluster['caller'];
  readonly label: string;
  readonly filter: CallerRecord['filter'];
  /** Whole transactions go to a third party, so another name must not widen them. */
  readonly forwardsBodies?: boolean | undefined;
  /** The step that accepts a change. `next` is the first unprocessed offset, if it is known. */
  readonly acceptHint: (partition: number, next: number | undefined) => string;
  /** Aborted when the view or consumer closes. */
  readonly signal: AbortSignal;
}

/** The rights under which the lease holder reads a partition from `offset` on. */
export interface RightsAt {
  readonly partition: number;
  readonly offset: number;
  readonly rights: ReadRights;
}

interface CachedRights {
  readonly stored: ReadRights;
  readonly queriedAt: number;
  readonly rights: ReadRights | undefined;
}

export function callerRefusalOf(error: unknown): Refusal | undefined {
  return Reflect.get(Object(error), REFUSAL);
}

export class CallerCheck {
  readonly #options: CallerCheckOptions;
  readonly #cache = new Map<number, CachedRights>();
  /** The queries in flight, by partition. Concurrent reads would otherwise exceed the caller's stream limit. */
  readonly #queries = new Map<number, Promise<ReadRights | undefined>>();
  readonly #queryTimeout = new GrowingTimeout(QUERY_MS, { factorMax: QUERY_FACTOR_MAX });

  constructor(options: CallerCheckOptions) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.caller().name;
  }

  /** Whether the record has this caller's name and kind of role. The log then shows every change of its rights. */
  #isOwn(stored: CallerRecord): boolean {
    const { name, isScoped } = this.#options.caller();
    return stored.name === name && isScoped === (stored.grant !== undefined);
  }

  /** Whether the record is this caller's own, or both are unscoped. */
  readsLike(stored: CallerRecord): boolean {
    return this.#isOwn(stored) || (stored.grant === undefined && !this.#options.caller().isScoped);
  }

  /**
   * Rejects with FORBIDDEN if the records belong to another caller. Returns whether the recorded rights deliver other
   * data than this caller's. With `mayBeStale`, an earlier query can replace the cluster.
   */
  async admit(records: CallerRecords | undefined, { mayBeStale = false } = {}): Promise<boolean> {
    let isChanged = false;
    for (const [partition, stored] of records ?? []) {
      const rights = this.readsLike(stored) ? undefined : await this.#cachedRights(partition, stored, mayBeStale);
      if (rights !== undefined && this.changeSince(stored, rights, partition) !== undefined) isChanged = true;
    }
    return isChanged;
  }

  /** The rights for a new lease holder to record, because an idle log yields no page. `undefined` if unknown. */
  async rightsAtStart(partition: number, stored: CallerRecord | undefined): Promise<ReadRights | undefined> {
    if (stored !== undefined && this.#isOwn(stored)) return stored;
    return this.#presentRights(partition).catch((error: unknown) => {
      // The first page is checked in any case, and the tail reports an outage.
      if (LedgerlineError.is(error) && error.retryable) return undefined;
      throw error;
    });
  }

  /** The record to store before reading with these rights. Throws FORBIDDEN if it belongs to another caller. */
  nextRecord(stored: CallerRecord | undefined, { partition, offset, rights }: RightsAt): CallerRecord {
    const { filter } = this.#options;
    if (stored === undefined) return { ...onlyRights(rights), filter };
    const changedAt = this.changeSince(stored, rights, partition) === undefined ? undefined : offset;
    return { ...onlyRights(rights), filter, changedAt: stored.changedAt ?? changedAt };
  }

  /** Throws FORBIDDEN if these rights hide anything that the recorded ones deliver, or are another caller's. */
  checkNoLoss(stored: CallerRecord | undefined, { partition, offset, rights }: RightsAt): void {
    const { label, acceptHint } = this.#options;
    const change = stored && this.changeSince(stored, rights, partition);
    if (change === undefined || !isLoss(change)) return;
    throw refusal('lost-rights', `${label} stopped before offset ${offset} of partition ${partition}: its caller has ${change.summary}`, {
      offset,
      hint: `restore the grant and start it again. To continue without what is now hidden, first ${acceptHint(partition, offset)}`,
    });
  }

  /** `undefined` if the filter delivers the same with both. Throws FORBIDDEN if the record is another caller's. */
  changeSince(stored: CallerRecord, rights: ReadRights, partition: number): RightsChange | undefined {
    const { filter, forwardsBodies = false } = this.#options;
    const change = compareRights(stored, rights, filter);
    // Two tenants can have different filters, and each would advance the checkpoint past the other's transactions.
    const selectsOthers = [change, compareRights(stored, rights, stored.filter)].some(
      ({ selection }) => selection.narrowed || selection.widened,
    );
    if (change.isRenamed && (selectsOthers || (forwardsBodies && change.content.widened)))
      throw this.#otherCaller(stored, rights, partition);
    return isLoss(change) || change.selection.widened || change.content.widened ? change : undefined;
  }

  #otherCaller(stored: ReadRights, rights: ReadRights, partition: number): LedgerlineError {
    const { label, acceptHint } = this.#options;
    const message = `${label} belongs to ${described(stored)}, whose read rights in partition ${partition} differ from those of ${described(rights)}`;
    return refusal('other-caller', message, {
      hint: `give each caller its own name or database. To transfer it instead, stop the other caller's instances, and ${acceptHint(partition, undefined)}`,
    });
  }

  async #cachedRights(partition: number, stored: ReadRights, mayBeStale: boolean): Promise<ReadRights | undefined> {
    const cached = this.#cache.get(partition);
    const queriedAt = performance.now();
    if (cached !== undefined && isSameRights(cached.stored, stored)) {
      // A difference is always checked again, because the grants of two callers are not changed at the same moment.
      const isEqual = cached.rights === undefined || isSameRights({ ...cached.rights, name: stored.name }, stored);
      if ((mayBeStale && isEqual) || queriedAt - cached.queriedAt < CACHE_MS) return cached.rights;
    }
    const rights = await this.#presentRights(partition).catch((error: unknown) => {
      if (mayBeStale && cached !== undefined && LedgerlineError.is(error) && error.retryable) return cached.rights;
      // The node's hint would advise a grant in the other caller's partition.
      if (LedgerlineError.is(error) && isOutOfScope(error) && stored.name !== this.name)
        throw this.#otherCaller(stored, { name: this.name }, partition);
      throw error;
    });
    this.#cache.set(partition, { stored, queriedAt, rights });
    return rights;
  }

  async #presentRights(partition: number): Promise<ReadRights | undefined> {
    const { name, isScoped } = this.#options.caller();
    if (!isScoped) return { name };
    const query =
      this.#queries.get(partition) ??
      this.#queryTimeout.measure((timeoutMs) => this.#query(partition, timeoutMs)).finally(() => this.#queries.delete(partition));
    this.#queries.set(partition, query);
    return query;
  }

  async #query(partition: number, timeoutMs: number): Promise<ReadRights | undefined> {
    const { ledger, label, signal } = this.#options;
    const overload = new TailOverload();
    const tail = (options?: TailOptions) => ledger.tail({ ...options, onState: (state) => overload.onState(state) });
    const timeout = new AbortController();
    const timer = new Timer(() => timeout.abort(), timeoutMs);
    try {
      const options = { partition, signal: AbortSignal.any([signal, timeout.signal]) };
      return await presentRights({ tail, committedOffset: (read) => ledger.committedOffset(read) }, options);
    } catch (cause) {
      if (!timeout.signal.aborted) throw cause;
      throw (
        overload.error ??
        new LedgerlineError('UNREACHABLE', `${label}: no node reported its caller's rights within ${timeoutMs} ms`, { cause })
      );
    } finally {
      timer.stop();
    }
  }
}

function refusal(kind: Refusal, message: string, details: { readonly hint: string; readonly offset?: number }): LedgerlineError {
  return Object.defineProperty(new LedgerlineError('FORBIDDEN', message, { ...details, denial: 'scope' }), REFUSAL, { value: kind });
}

function isLoss({ selection, content }: RightsChange): boolean {
  return selection.narrowed || content.narrowed;
}

function onlyRights({ name, grant }: ReadRights): ReadRights {
  return grant === undefined ? { name } : { name, grant };
}

function described({ name }: ReadRights): string {
  return name === '' ? 'a caller without credentials' : `the caller '${name}'`;
}
