// A read-only view of one directory's log of a partition, for comparison with other logs: the indexes with a known
// chain digest, the readable entries, and the index and term of its last entry.

import type { PartitionStorage } from '../../consensus/ports/partition-storage.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { DamagedRange, Entry, LogBase, LogPosition } from '../../consensus/vocabulary/types.ts';
import { equalBytes } from '../format/bytes.ts';

type Readable = Pick<PartitionStorage, 'read' | 'damage' | 'termRuns' | 'memberships' | 'lastIndex' | 'lastDigest'>;

/** A log from its base up to a chosen last index. */
export class SalvagedLog {
  /** The path of the data directory, as the operator gave it. */
  readonly owner: string;
  readonly base: LogBase;
  /** Index of the last entry, or of the base if there are no entries. */
  readonly lastIndex: number;
  /** `undefined` if the log consists only of a base that a snapshot covers. */
  readonly #storage: Readable | undefined;

  private constructor(owner: string, base: LogBase, storage: Readable | undefined, lastIndex: number) {
    this.owner = owner;
    this.base = base;
    this.lastIndex = lastIndex;
    this.#storage = storage;
  }

  static ofStorage(owner: string, storage: Readable & Pick<PartitionStorage, 'base'>): SalvagedLog {
    return new SalvagedLog(owner, storage.base, storage, storage.lastIndex);
  }

  /** An empty log whose base is a snapshot. */
  static ofSnapshot(owner: string, base: LogBase): SalvagedLog {
    return new SalvagedLog(owner, base, undefined, base.index);
  }

  /** Returns this log truncated after `lastIndex`, or `undefined` if its base is later. */
  cutTo(lastIndex: number): SalvagedLog | undefined {
    if (lastIndex < this.base.index) return undefined;
    return new SalvagedLog(this.owner, this.base, this.#storage, Math.min(this.lastIndex, lastIndex));
  }

  /** The last position. The term may be wrong if that entry is damaged. */
  get last(): LogPosition {
    return { index: this.lastIndex, term: this.termAt(this.lastIndex) };
  }

  termAt(index: number): number {
    const run = this.#storage?.termRuns.findLast(({ firstIndex }) => firstIndex <= index);
    return index === this.base.index ? this.base.term : defined(run, 'the term of an entry').term;
  }

  /** Indexes of the known membership entries. */
  get memberships(): readonly number[] {
    return (this.#storage?.memberships ?? []).filter((index) => index <= this.lastIndex);
  }

  /** The damaged range that contains entry `index`. */
  damageAt(index: number): DamagedRange | undefined {
    return this.#storage?.damage.find(({ from, to }) => from <= index && index <= to);
  }

  /** The last readable entry at or before `index`, or `undefined` if there is none. */
  readableUpTo(index: number): number | undefined {
    let at = Math.min(index, this.lastIndex);
    for (let range = this.damageAt(at); range !== undefined; range = this.damageAt(at)) at = range.from - 1;
    return at > this.base.index ? at : undefined;
  }

  /** The start of the contiguous run of readable entries that includes the readable entry `index`. */
  readableFrom(index: number): number {
    const before = this.#storage?.damage.findLast(({ to }) => to < index);
    return Math.max(this.base.index, before?.to ?? 0) + 1;
  }

  /** The last index between the base and `index`, inclusive, whose chain digest is known. */
  knownUpTo(index: number): number | undefined {
    const at = Math.min(index, this.lastIndex);
    if (at < this.base.index) return undefined;
    const range = this.damageAt(at);
    return range === undefined || range.to === at ? at : range.from - 1;
  }

  /** The chain digest at an index for which it is known. */
  async digestAt(index: number): Promise<Uint8Array> {
    if (index === this.base.index) return this.base.digest;
    const storage = defined(this.#storage, 'a log with entries');
    if (index === storage.lastIndex) return storage.lastDigest;
    const range = this.damageAt(index);
    if (range !== undefined) return range.digest;
    return storage.damage.find(({ from }) => from === index + 1)?.digestBefore ?? (await this.entryAt(index)).digest;
  }

  /** Whether the chain digest at this index is the given one, or `undefined` if it is not known. */
  async hasDigest({ index, digest }: Pick<LogBase, 'index' | 'digest'>): Promise<boolean | undefined> {
    return this.knownUpTo(index) === index ? equalBytes(await this.digestAt(index), digest) : undefined;
  }

  async entryAt(index: number): Promise<Entry> {
    const [entry] = await this.read({ from: index, to: index, bytesMax: 1 });
    return defined(entry, 'an entry of a read-only log');
  }

  /** As `PartitionStorage.read`. */
  read(options: { readonly from: number; readonly to: number; readonly bytesMax: number }): Promise<Entry[]> {
    return defined(this.#storage, 'a log with entries').read(options);
  }
}

/** Compares logs by last term and index (Raft §5.4.1). The result is positive if `left` is more up to date. */
export function compareLogs(left: LogPosition, right: LogPosition): number {
  return left.term - right.term || left.index - right.index;
}
