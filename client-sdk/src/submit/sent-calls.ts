// The in-flight calls of one stream, by id.
import type { CommittedRun } from '../../protocol/messages.ts';
import type { BulkAttempt } from './bulk-attempt.ts';
import type { SubmitCall } from './submit-call.ts';

/** The initial capacity of the ring, a power of two. */
const SLOTS_MIN = 64;

/**
 * A ring buffer indexed by the sequential ids. A `Map` would be rehashed repeatedly, and its old hash tables would
 * retain their entries.
 */
export class SentCalls {
  #slots: (SubmitCall | undefined)[] = emptySlots(SLOTS_MIN);
  /** Calls that were in flight for so long that a later call needed their slot. */
  readonly #overflow = new Map<number, SubmitCall>();
  /** Each holds a range of ids, and is expanded when one of them is taken. */
  readonly #bulks = new Set<BulkAttempt>();
  #size = 0;
  #nextId = 1;

  get size(): number {
    return this.#size;
  }

  /** Whether any caller still waits for one of the calls. */
  get hasOpenCalls(): boolean {
    const isOpen = (call: SubmitCall | undefined): boolean => call?.isDone === false;
    return this.#bulks.size > 0 || this.#slots.some(isOpen) || [...this.#overflow.values()].some(isOpen);
  }

  /** The id of the next call. */
  get nextId(): number {
    return this.#nextId;
  }

  /** Marks the call as sent, with the next id. */
  add(call: SubmitCall): void {
    call.markSent(this.#nextId++);
    this.#place(call);
    this.#size++;
  }

  /** The attempt must have been encoded with `nextId` as its first id. */
  addBulk(attempt: BulkAttempt): void {
    this.#bulks.add(attempt);
    this.#nextId += attempt.count;
    this.#size += attempt.count;
  }

  #place(call: SubmitCall): void {
    if (this.#size * 2 >= this.#slots.length) this.#grow();
    const slot = this.#slotOf(call.sentId);
    const late = this.#slots[slot];
    if (late !== undefined) this.#overflow.set(late.sentId, late);
    this.#slots[slot] = call;
  }

  has(id: number): boolean {
    return this.#slots[this.#slotOf(id)]?.sentId === id || this.#overflow.has(id) || this.#bulkWith(id) !== undefined;
  }

  /** The attempt whose next items are those of the run, if there is one. */
  bulkOf({ firstId, count }: CommittedRun): BulkAttempt | undefined {
    const attempt = this.#bulkWith(firstId);
    return attempt?.nextId === firstId && count <= attempt.count ? attempt : undefined;
  }

  /** Removes and commits the items of the run, until the caller's code expands the attempt. Returns their number. */
  commitBulk(attempt: BulkAttempt, { firstOffset, count }: CommittedRun): number {
    let committed = 0;
    while (committed < count && !attempt.isExpanded) {
      this.#size--;
      attempt.commitNext(firstOffset + committed++);
    }
    if (attempt.count === 0 && this.#bulks.delete(attempt)) attempt.finish();
    return committed;
  }

  /** Replaces every bulk attempt with its calls. */
  expandAll(): void {
    for (const attempt of this.#bulks) this.#expand(attempt);
  }

  #expand(attempt: BulkAttempt): void {
    this.#bulks.delete(attempt);
    for (const call of attempt.expand()) this.#place(call);
  }

  #bulkWith(id: number): BulkAttempt | undefined {
    for (const attempt of this.#bulks) if (id >= attempt.nextId && id < attempt.nextId + attempt.count) return attempt;
    return undefined;
  }

  /** Removes and returns the call with this id, if there is one. */
  take(id: number): SubmitCall | undefined {
    const attempt = this.#bulks.size === 0 ? undefined : this.#bulkWith(id);
    if (attempt !== undefined) this.#expand(attempt);
    const slot = this.#slotOf(id);
    const call = this.#slots[slot];
    if (call?.sentId !== id) return this.#takeOverflow(id);
    this.#slots[slot] = undefined;
    this.#size--;
    return call;
  }

  #takeOverflow(id: number): SubmitCall | undefined {
    const call = this.#overflow.get(id);
    if (this.#overflow.delete(id)) this.#size--;
    return call;
  }

  /** Removes all calls, and returns them in the order in which they were sent. */
  takeAll(): SubmitCall[] {
    this.expandAll();
    const calls = [...this.#overflow.values(), ...this.#slots.filter((call) => call !== undefined)].sort((a, b) => a.sentId - b.sentId);
    this.#slots = emptySlots(SLOTS_MIN);
    this.#overflow.clear();
    this.#size = 0;
    return calls;
  }

  #slotOf(id: number): number {
    return id & (this.#slots.length - 1);
  }

  #grow(): void {
    const calls = this.#slots;
    this.#slots = emptySlots(calls.length * 2);
    for (const call of calls) if (call !== undefined) this.#slots[this.#slotOf(call.sentId)] = call;
  }
}

function emptySlots(length: number): (SubmitCall | undefined)[] {
  return new Array<SubmitCall | undefined>(length).fill(undefined);
}
