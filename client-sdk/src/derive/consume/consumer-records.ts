// The records of a consumer, in the `ledgerline` namespace of its store:
//
//   consumer/NAME/place/P          the checkpoint of partition P
//   consumer/NAME/ahead/P          what was handled out of order after that checkpoint, as JSON
//   consumer/NAME/bound/P          the cluster of that checkpoint if it is only an offset, as JSON
//   consumer/NAME/aside/P/OFFSET   a dead letter, as JSON
//   consumer/NAME/lost/ID/P/OFFSET a dead letter that the restore into cluster ID has lost; it is never read
//   consumer/NAME/caller/P         see caller-records.ts
//   consumer/NAME/filters/P        see filter-history.ts
//   consumer/NAME/reach/P          see reach.ts
//
// A checkpoint advances by compare-and-set, so an instance that has lost the lease cannot move it back. `ahead` only
// avoids redeliveries. Earlier releases update neither it nor `bound`, so each is valid only with the checkpoint
// stored inside it.

import type { DeadLetter } from '../../api/api-derive.ts';
import type { Records, Store } from '../../api/api-store.ts';
import type { TailOptions } from '../../api/api-tail.ts';
import { parseCursor } from '../../input/cursor.ts';
import type { VisibleParts } from '../../read/scoped-transaction.ts';
import { type CallerRecord, type CallerRecords, callerKey, changeCaller, listCallers } from '../caller-records.ts';
import { leaseRecordKey, SDK_SPACE } from '../lease.ts';
import { type ConsumerFilter, decodeEntries, encodeEntries, type FilterEntry, rewoundTo } from './filter-history.ts';
import { decodeReach, encodeReach, lastOffsetOf, type Reach } from './reach.ts';

/** More dead letters than this mean that the handler itself is broken. */
const DEAD_LETTERS_MAX = 1_000;
const AHEAD_VERSION = 1;
/** As in a cursor. Some stores limit the length of a key. */
const LOST_ID_DIGITS = 16;

/** A position in a partition: the cursor of a transaction, or its offset in decimal digits if the cursor is unknown. */
export type ConsumerPosition = string;

/** Every transaction up to `through` is handled, except those at the sorted offsets in `except`. */
export interface Ahead {
  readonly through: ConsumerPosition;
  readonly except: readonly number[];
}

export interface Checkpoint {
  /** Everything up to here is handled. */
  readonly position: ConsumerPosition;
  readonly ahead: Ahead | undefined;
}

export interface StoredDeadLetter extends DeadLetter {
  /** What the handler of a scoped consumer received. A retry must not handle less. */
  readonly visible?: VisibleParts | undefined;
}

export interface Move {
  /** The checkpoint that this instance expects in the store. */
  readonly from: Checkpoint;
  readonly to: Checkpoint;
  /** Stored atomically with the checkpoint that skips them. */
  readonly deadLetters: readonly StoredDeadLetter[];
}

export interface Rewind {
  /** The checkpoint that this instance expects in the store. */
  readonly from: ConsumerPosition;
  /** The last offset that the restored log shares with what was handled, preferably as a cursor. */
  readonly fork: ConsumerPosition;
  /** The id of the restored cluster. */
  readonly cluster: string;
}

export class ConsumerRecords {
  readonly #store: Pick<Store<unknown>, 'write'>;
  readonly #name: string;
  readonly #kind: string;
  readonly #prefix: string;

  constructor(store: Pick<Store<unknown>, 'write'>, name: string, kind = 'consumer') {
    this.#store = store;
    this.#name = name;
    this.#kind = kind;
    this.#prefix = `${kind}/${name}`;
  }

  /** Runs several calls in one transaction of the store. */
  atomically<T>(run: (records: ConsumerRecords) => Promise<T>): Promise<T> {
    return this.#store.write(SDK_SPACE, (db, stored) =>
      run(new ConsumerRecords({ write: (_, inner) => inner(db, stored) }, this.#name, this.#kind)),
    );
  }

  /** The name of the consumer's lease. */
  get leaseName(): string {
    return this.#prefix;
  }

  read(partition: number): Promise<ConsumerPosition | undefined> {
    return this.#write((records) => records.get(this.#checkpointKey(partition)));
  }

  /** The checkpoint to resume from; `undefined` for a new consumer. */
  resume(partition: number): Promise<Checkpoint | undefined> {
    return this.#write(async (records) => {
      const position = await records.get(this.#checkpointKey(partition));
      const text = (await records.list(this.#aheadKey(partition))).get(this.#aheadKey(partition));
      const ahead = text === undefined ? undefined : decodeAhead(text, position);
      if (text !== undefined && ahead === undefined) await records.set(this.#aheadKey(partition), undefined);
      return position === undefined ? undefined : { position, ahead };
    });
  }

  /** Stores the first checkpoint of a partition, unless there is one. Returns the stored checkpoint. */
  begin(partition: number, at: ConsumerPosition, cluster?: string): Promise<ConsumerPosition> {
    return this.#write(async (records) => {
      const stored = await records.get(this.#checkpointKey(partition));
      if (stored === undefined) await this.#place(records, partition, { position: at, cluster });
      return stored ?? at;
    });
  }

  /** The cluster of a checkpoint that is only an offset. If none is recorded, it is bound to `cluster` from now on. */
  bind(partition: number, { position, cluster }: { readonly position: ConsumerPosition; readonly cluster: string }): Promise<string> {
    return this.#write(async (records) => {
      const stored = await records.get(this.#checkpointKey(partition));
      const text = await records.get(this.#boundKey(partition));
      const bound = text === undefined ? undefined : (JSON.parse(text) as { readonly checkpoint: string; readonly cluster: string });
      if (bound?.checkpoint === position) return bound.cluster;
      if (stored === position) await this.#place(records, partition, { position, cluster });
      return cluster;
    });
  }

  async #place(
    records: Records,
    partition: number,
    { position, cluster }: { readonly position: ConsumerPosition; readonly cluster: string | undefined },
  ): Promise<void> {
    await records.set(this.#checkpointKey(partition), position);
    if (needsBinding(position)) await records.set(this.#boundKey(partition), cluster && JSON.stringify({ checkpoint: position, cluster }));
  }

  /** Forgets everything that was handled beyond the fork, unless the checkpoint is no longer `from`. Idempotent. */
  rewind(partition: number, { from, fork, cluster }: Rewind): Promise<void> {
    return this.#write(async (records) => {
      if ((await records.get(this.#checkpointKey(partition))) !== from) return;
      const last = offsetOf(fork);
      const text = await records.get(this.#aheadKey(partition));
      const found = text === undefined ? undefined : decodeAhead(text, from);
      // Without a cursor, the next restore could not check `through`.
      const isKept = found !== undefined && offsetOf(from) < last && last <= offsetOf(found.through) && !isOffsetOnly(fork);
      const ahead = isKept ? { through: fork, except: found.except.filter((one) => one <= last) } : undefined;
      await records.set(this.#aheadKey(partition), encodeAhead({ position: from, ahead }));
      if (offsetOf(from) > last) await this.#place(records, partition, { position: fork, cluster });
      const filters = await records.get(this.#filtersKey(partition));
      if (filters !== undefined)
        await records.set(this.#filtersKey(partition), encodeEntries(rewoundTo(decodeEntries(filters, Date.now()), last)));
      for (const [key, letter] of await records.list(`${this.#deadLetterKey()}${partition}/`)) {
        const { offset } = JSON.parse(letter) as DeadLetter;
        if (offset <= last) continue;
        await records.set(`${this.#prefix}/lost/${cluster.slice(0, LOST_ID_DIGITS)}/${partition}/${offset}`, letter);
        await records.set(key, undefined);
      }
    });
  }

  /** Returns false, and changes nothing, if the checkpoint is no longer `from`. Idempotent. */
  move(partition: number, { from, to, deadLetters }: Move): Promise<boolean> {
    return this.#write(async (records) => {
      const stored = await records.get(this.#checkpointKey(partition));
      // An earlier attempt may have committed although the store reported an error.
      if (stored !== from.position && stored !== to.position) return false;
      if (deadLetters.length > 0) await this.#addDeadLetters(records, deadLetters);
      if (from.ahead !== undefined || to.ahead !== undefined) await records.set(this.#aheadKey(partition), encodeAhead(to));
      if (stored !== to.position) await records.set(this.#checkpointKey(partition), to.position);
      return true;
    });
  }

  async #addDeadLetters(records: Records, deadLetters: readonly StoredDeadLetter[]): Promise<void> {
    const keys = new Set([...(await records.list(this.#deadLetterKey())).keys(), ...deadLetters.map((one) => this.#deadLetterKey(one))]);
    if (keys.size > DEAD_LETTERS_MAX)
      throw new Error(`the consumer has ${DEAD_LETTERS_MAX} dead letters, the maximum: call \`retryDeadLetters()\` first`);
    for (const one of deadLetters) await records.set(this.#deadLetterKey(one), JSON.stringify(one));
  }

  /**
   * Sets the checkpoint unconditionally and revokes the lease, so that the next holder starts from there. A forward
   * move keeps what was handled beyond the new checkpoint, if `isValid` accepts it.
   */
  async reset(partition: number, to: ConsumerPosition, isValid = (_: Ahead) => true, cluster?: string): Promise<void> {
    await this.#write(async (records) => {
      const from = await records.get(this.#checkpointKey(partition));
      const text = await records.get(this.#aheadKey(partition));
      const found = text === undefined ? undefined : decodeAhead(text, from);
      const offset = offsetOf(to);
      const isKept = found !== undefined && offsetOf(from ?? to) < offset && offset < offsetOf(found.through) && isValid(found);
      const ahead = isKept ? { through: found.through, except: found.except.filter((one) => one > offset) } : undefined;
      await this.#place(records, partition, { position: to, cluster });
      await records.set(this.#aheadKey(partition), encodeAhead({ position: to, ahead }));
      await records.set(leaseRecordKey(this.leaseName), undefined);
    });
  }

  /** Sets a checkpoint that leaves earlier transactions to be handled. */
  reopen(partition: number, to: Checkpoint, cluster: string): Promise<void> {
    return this.#write(async (records) => {
      await this.#place(records, partition, { position: to.position, cluster });
      await records.set(this.#aheadKey(partition), encodeAhead(to));
    });
  }

  reach(partition: number): Promise<Reach | undefined> {
    return this.#write(async (records) => decodeReach(await records.get(this.#reachKey(partition))));
  }

  /** Call it before the first handler. Returns the last offset that earlier runs in that cluster may have handled. */
  beginRun(partition: number, run: Omit<Reach, 'through'>): Promise<number> {
    return this.#write(async (records) => {
      const earlier = decodeReach(await records.get(this.#reachKey(partition)));
      await records.set(this.#reachKey(partition), encodeReach(run));
      return earlier?.cluster === run.cluster ? lastOffsetOf(earlier) : 0;
    });
  }

  /** Changes nothing if another run has begun since. */
  endRun(partition: number, reach: Reach): Promise<void> {
    return this.#write(async (records) => {
      const stored = decodeReach(await records.get(this.#reachKey(partition)));
      if (stored?.run === reach.run) await records.set(this.#reachKey(partition), encodeReach(reach));
    });
  }

  /** Part of a move in `cluster`, with which the operator accounts for what was handled in any other. */
  acceptCluster(partition: number, cluster: string): Promise<void> {
    return this.#write(async (records) => {
      const stored = decodeReach(await records.get(this.#reachKey(partition)));
      if (stored !== undefined && stored.cluster !== cluster) await records.set(this.#reachKey(partition), undefined);
    });
  }

  filters(partition: number): Promise<readonly FilterEntry[]> {
    return this.#write(async (records) => decodeEntries(await records.get(this.#filtersKey(partition)), Date.now()));
  }

  setFilters(partition: number, entries: readonly FilterEntry[]): Promise<void> {
    return this.#write((records) => records.set(this.#filtersKey(partition), encodeEntries(entries)));
  }

  /** Replaces the filter of the recorded caller, if there is one. */
  async setHeldFilter(partition: number, filter: ConsumerFilter): Promise<void> {
    const caller = (await this.callers()).get(partition);
    if (caller !== undefined) await this.changeCaller(partition, (stored) => ({ ...(stored ?? caller), filter }));
  }

  callers(): Promise<CallerRecords> {
    return this.#write((records) => listCallers(records, `${this.#prefix}/`));
  }

  changeCaller(partition: number, change: (stored?: CallerRecord) => CallerRecord): Promise<void> {
    return this.#write((records) => changeCaller(records, `${this.#prefix}/${callerKey(partition)}`, change));
  }

  /** Accepts another caller or changed rights: the next lease holder records its own. */
  forgetCaller(partition: number): Promise<void> {
    return this.#write((records) => records.set(`${this.#prefix}/${callerKey(partition)}`, undefined));
  }

  async deadLetters(): Promise<readonly StoredDeadLetter[]> {
    const found = await this.#write((records) => records.list(this.#deadLetterKey()));
    const all = [...found.values()].map((text) => JSON.parse(text) as StoredDeadLetter);
    return all.sort((one, other) => one.partition - other.partition || one.offset - other.offset);
  }

  async forget(one: DeadLetter): Promise<void> {
    await this.#write((records) => records.set(this.#deadLetterKey(one), undefined));
  }

  #checkpointKey(partition: number): string {
    return `${this.#prefix}/place/${partition}`;
  }

  #aheadKey(partition: number): string {
    return `${this.#prefix}/ahead/${partition}`;
  }

  #filtersKey(partition: number): string {
    return `${this.#prefix}/filters/${partition}`;
  }

  #reachKey(partition: number): string {
    return `${this.#prefix}/reach/${partition}`;
  }

  #boundKey(partition: number): string {
    return `${this.#prefix}/bound/${partition}`;
  }

  #deadLetterKey(one?: DeadLetter): string {
    return `${this.#prefix}/aside/${one === undefined ? '' : `${one.partition}/${one.offset}`}`;
  }

  #write<T>(run: (records: Records) => Promise<T>): Promise<T> {
    return this.#store.write(SDK_SPACE, (_, records) => run(records));
  }
}

function encodeAhead({ position, ahead }: Checkpoint): string | undefined {
  return ahead === undefined ? undefined : JSON.stringify({ v: AHEAD_VERSION, checkpoint: position, ...ahead });
}

function decodeAhead(text: string, position: ConsumerPosition | undefined): Ahead | undefined {
  const { v, checkpoint, through, except } = JSON.parse(text) as Ahead & { readonly v: number; readonly checkpoint: ConsumerPosition };
  return v === AHEAD_VERSION && checkpoint === position ? { through, except } : undefined;
}

export function positionOf({ place, offset }: { readonly place?: string | undefined; readonly offset: number }): ConsumerPosition {
  return place ?? String(offset);
}

export function isOffsetOnly(handled: ConsumerPosition): boolean {
  return /^\d+$/.test(handled);
}

/** A cursor names its own cluster, and offset 0 is the same in all of them. */
export function needsBinding(handled: ConsumerPosition): boolean {
  return isOffsetOnly(handled) && handled !== '0';
}

export function offsetOf(handled: ConsumerPosition): number {
  return isOffsetOnly(handled) ? Number(handled) : parseCursor(handled).offset;
}

/** The options of a tail that continues after `handled`. */
export function tailAfter(partition: number, handled: ConsumerPosition): Pick<TailOptions, 'partition' | 'from' | 'after'> {
  return isOffsetOnly(handled) ? { partition, from: Number(handled) + 1 } : { partition, after: handled };
}
