// The counters of accounts after the leader's pending transfer rows, in a hash table without objects. Applying a
// transfer removes nothing: a slot is outdated once the account's own last offset has reached that of the slot.
import { keepLoads } from '#model/groups.js';
import { hashWord } from '../vocabulary/key-rows.ts';
import type { NumericAccount } from './numeric-account.ts';

/** The fields of a slot. The offset of an empty slot is 0. */
const ACCOUNT = 0;
const OFFSET = 1;
const DEBITS = 2;
const CREDITS = 3;
const SLOT_FIELDS = 4;
const SLOTS_MIN = 64;

type Counters = Pick<NumericAccount, 'debits' | 'credits' | 'lastOffset'>;

export class PendingCounters {
  /** Slots up to this offset may be dropped. */
  appliedOffset = 0;
  #slots = new Float64Array(SLOT_FIELDS * SLOTS_MIN);
  #mask = SLOTS_MIN - 1;
  #used = 0;
  readonly #seed: number;

  /** The seed differs between nodes, so that a client cannot choose accounts with long probe sequences. */
  constructor(seed: number) {
    this.#seed = seed | 0;
  }

  /** Overwrites the counters of `target` if a pending transfer follows its `lastOffset`. Returns whether one does. */
  maybeRead(account: number, target: Counters): boolean {
    const slots = this.#slots;
    const at = this.#find(account);
    if ((slots[at + OFFSET] as number) <= target.lastOffset) return false;
    target.lastOffset = slots[at + OFFSET] as number;
    target.debits = slots[at + DEBITS] as number;
    target.credits = slots[at + CREDITS] as number;
    return true;
  }

  /** Records the counters after the transfer at `offset`. */
  set(account: number, offset: number, { debits, credits }: Omit<Counters, 'lastOffset'>): void {
    const slots = this.#slots;
    const at = this.#find(account);
    if (slots[at + OFFSET] === 0) this.#used++;
    slots[at + ACCOUNT] = account;
    slots[at + OFFSET] = offset;
    slots[at + DEBITS] = debits;
    slots[at + CREDITS] = credits;
    if (2 * this.#used > this.#mask) this.#rebuild();
  }

  /** Loads the first slot of each account into the CPU cache. */
  preload(accounts: Int32Array, count: number): void {
    const slots = this.#slots;
    let sum = 0;
    for (let position = 0; position < count; position++) {
      const at = SLOT_FIELDS * ((accounts[position] as number) & this.#mask);
      sum += (slots[at + ACCOUNT] as number) + (slots[at + CREDITS] as number);
    }
    keepLoads(sum);
  }

  /**
   * The position of the account's slot, or of the empty slot where it belongs. Account numbers are dense, so the first
   * probe needs no hash. Later ones step by an odd number, which visits every slot.
   */
  #find(account: number): number {
    const slots = this.#slots;
    for (let slot = account & this.#mask; ; slot = (slot + (hashWord(this.#seed, account) | 1)) & this.#mask) {
      const at = SLOT_FIELDS * slot;
      if (slots[at + ACCOUNT] === account || slots[at + OFFSET] === 0) return at;
    }
  }

  /** Drops the outdated slots. Afterwards at most a quarter of the slots is used. */
  #rebuild(): void {
    const old = this.#slots;
    let live = 0;
    for (let at = 0; at < old.length; at += SLOT_FIELDS) if ((old[at + OFFSET] as number) > this.appliedOffset) live++;
    let capacity = SLOTS_MIN;
    while (capacity < 4 * live) capacity *= 2;
    const slots = new Float64Array(SLOT_FIELDS * capacity);
    this.#slots = slots;
    this.#mask = capacity - 1;
    this.#used = live;
    for (let from = 0; from < old.length; from += SLOT_FIELDS) {
      if ((old[from + OFFSET] as number) <= this.appliedOffset) continue;
      const to = this.#find(old[from + ACCOUNT] as number);
      for (let field = 0; field < SLOT_FIELDS; field++) slots[to + field] = old[from + field] as number;
    }
  }
}
