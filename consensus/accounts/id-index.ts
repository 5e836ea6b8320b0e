// Finds the number of an account by its id: open addressing with linear probing. The index is split into shards that
// grow separately, so that no insertion rehashes more than a small part of it.
import type { ByteString } from '../vocabulary/accounts.ts';
import { assert } from '../vocabulary/assert.ts';

const SHARD_BITS = 8;
const FIRST_SLOTS = 8;
const NO_SLOTS = new Uint32Array(1);

/** The index stores only numbers. It reads ids and hashes from the table. */
export interface IndexedAccounts {
  hashOf(account: number): number;
  idOf(account: number): ByteString;
  hasId(account: number, id: ByteString): boolean;
  hasIdBytes(account: number, bytes: Uint8Array, start: number, end: number): boolean;
}

export class IdIndex {
  readonly #accounts: IndexedAccounts;
  readonly #seed: number;
  /** A slot holds an account's number plus 1, or 0 if it is empty. */
  readonly #shards: Uint32Array[] = new Array(2 ** SHARD_BITS).fill(NO_SLOTS);
  readonly #counts = new Uint32Array(2 ** SHARD_BITS);
  /** The index contains the accounts whose numbers are below this count. */
  #count = 0;

  /** The seed differs between nodes, so that a client cannot choose ids that collide. */
  constructor(accounts: IndexedAccounts, seed: number) {
    this.#accounts = accounts;
    this.#seed = seed;
  }

  /** Returns the same hash that `find` computes for the string form of the id. */
  hashOfBytes(bytes: Uint8Array, start: number, end: number): number {
    let hash = this.#seed | 0;
    for (let at = start; at < end; at++) hash = mix(hash, bytes[at] as number);
    return finish(hash);
  }

  find(id: ByteString): number | undefined {
    let hash = this.#seed | 0;
    for (let at = 0; at < id.length; at++) hash = mix(hash, id.charCodeAt(at));
    hash = finish(hash);
    const slots = this.#shards[hash >>> (32 - SHARD_BITS)] as Uint32Array;
    const mask = slots.length - 1;
    for (let at = hash & mask; slots[at] !== 0; at = (at + 1) & mask) {
      const account = (slots[at] as number) - 1;
      if (this.#accounts.hashOf(account) === hash && this.#accounts.hasId(account, id)) return account;
    }
    return undefined;
  }

  /** Like `find`, for the id in this range of `bytes`. */
  findBytes(bytes: Uint8Array, start: number, end: number): number | undefined {
    const hash = this.hashOfBytes(bytes, start, end);
    const slots = this.#shards[hash >>> (32 - SHARD_BITS)] as Uint32Array;
    const mask = slots.length - 1;
    for (let at = hash & mask; slots[at] !== 0; at = (at + 1) & mask) {
      const account = (slots[at] as number) - 1;
      if (this.#accounts.hashOf(account) === hash && this.#accounts.hasIdBytes(account, bytes, start, end)) return account;
    }
    return undefined;
  }

  /** Sizes the index for `count` accounts. It must be empty. */
  reserve(count: number): void {
    let slots = FIRST_SLOTS;
    while (isOverfull(count / this.#shards.length, slots)) slots *= 2;
    if (slots > FIRST_SLOTS) for (const shard of this.#shards.keys()) this.#shards[shard] = new Uint32Array(slots);
  }

  /**
   * Adds the table's accounts below `count` that the index lacks. Throws if two have the same id. Nearly every access
   * is a cache miss, so the work is split into short loops in which the misses overlap.
   */
  extend(count: number): void {
    const accounts = this.#accounts;
    const first = this.#count;
    const hashes: number[] = [];
    for (; this.#count < count; this.#count++) hashes.push(accounts.hashOf(this.#count));
    for (const hash of hashes) this.#makeRoom(hash >>> (32 - SHARD_BITS));
    const occupants = hashes.map((hash) => {
      const slots = this.#shards[hash >>> (32 - SHARD_BITS)] as Uint32Array;
      return slots[hash & (slots.length - 1)] as number;
    });
    // Pairs of a new account and one that its probe has passed.
    const collisions: number[] = [];
    for (let account = first; account < count; account++) {
      const hash = hashes[account - first] as number;
      const slots = this.#shards[hash >>> (32 - SHARD_BITS)] as Uint32Array;
      const mask = slots.length - 1;
      let at = hash & mask;
      for (let slot = occupants[account - first] || slots[at]; slot !== 0; slot = slots[at]) {
        collisions.push(account, (slot as number) - 1);
        at = (at + 1) & mask;
      }
      slots[at] = account + 1;
    }
    for (let at = 0; at < collisions.length; at += 2) {
      const account = collisions[at] as number;
      const other = collisions[at + 1] as number;
      if (accounts.hashOf(other) === hashes[account - first])
        assert(!accounts.hasId(other, accounts.idOf(account)), 'an account is opened once');
    }
  }

  /** Counts one more account in the shard, and doubles the shard if necessary. */
  #makeRoom(shard: number): void {
    const count = (this.#counts[shard] as number) + 1;
    this.#counts[shard] = count;
    const slots = this.#shards[shard] as Uint32Array;
    if (!isOverfull(count, slots.length)) return;
    const larger = new Uint32Array(Math.max(FIRST_SLOTS, 2 * slots.length));
    const mask = larger.length - 1;
    for (const slot of slots) {
      if (slot === 0) continue;
      let at = this.#accounts.hashOf(slot - 1) & mask;
      while (larger[at] !== 0) at = (at + 1) & mask;
      larger[at] = slot;
    }
    this.#shards[shard] = larger;
  }
}

function isOverfull(count: number, slots: number): boolean {
  return 3 * count > 2 * slots;
}

function mix(hash: number, byte: number): number {
  const product = Math.imul(hash ^ byte, 0x5bd1e995);
  return product ^ (product >>> 15);
}

/** Hashes are signed, so that V8 passes them without allocating. */
function finish(hash: number): number {
  const product = Math.imul(hash, 0x85ebca6b);
  return product ^ (product >>> 13);
}
