// Finds the account transactions of an entry that each tailing grant may see, in one pass for all of them. The result
// is a superset: it may have transactions that `visibleTo` hides, but lacks none that it shows.

import { ByteReader, type ByteString, bytesOf } from '#model/bytes.js';
import { PostedColumns } from '#model/posted-columns.js';
import { bytesTag } from '#model/protobuf-fields.js';
import { TransferRow } from '#model/transfer-row.js';
import type { Grant } from '../../accounts/grant.ts';
import type { Cancel, Timers } from '../../ports/timers.ts';
import { type BatchRow, type GeneralRow, RowCursor } from '../../vocabulary/batch.ts';
import { postedOf } from '../../vocabulary/posted.ts';
import type { Entry } from '../../vocabulary/types.ts';

/** The cached results of a partition may have this many candidates, and refer to entries of this many bytes. */
const CACHED_CANDIDATES_MAX = 65_536;
const CACHED_BYTES_MAX = 4 * 1024 * 1024;
/** Tails that have caught up read an entry within this time of each other, so the cache is then dropped. */
const CACHED_MS = 1_000;
/** What an entry counts for the limit on bytes, apart from its payload. */
const RESULT_BYTES = 512;
const NAMED_KEY_TAG = bytesTag(5);
/** Not a byte, so that an id and the equal prefix have different hashes. */
const END_OF_ID = 0x100;
const NONE: readonly Candidate[] = [];

export interface Candidate {
  /** The position of the transaction in its entry. */
  readonly position: number;
  readonly row: BatchRow;
}

interface Result {
  /** The number of grants that were indexed when the entry was scanned. */
  readonly grants: number;
  readonly bySlot: Map<number, Candidate[]>;
  readonly bytes: number;
  candidates: number;
}

export class GrantIndex {
  /** By name. It has one grant for each name that has tailed, and is rebuilt when one of them changes. */
  readonly #slots = new Map<ByteString, { readonly grant: Grant; readonly slot: number }>();
  #accounts = new PatternTable();
  /** Named keys and hold ids, and the callers of generated keys. */
  #keys = new PatternTable();
  /** By the index of the entry, oldest first. */
  readonly #results = new Map<number, Result>();
  #cachedCandidates = 0;
  #cachedBytes = 0;
  #cancelExpiry: Cancel | undefined;
  readonly #timers: Pick<Timers, 'after'>;
  readonly #isCurrent: (grant: Grant) => boolean;

  /** `isCurrent` returns whether a grant is still in force. */
  constructor(timers: Pick<Timers, 'after'>, isCurrent: (grant: Grant) => boolean) {
    this.#timers = timers;
    this.#isCurrent = isCurrent;
  }

  /** The transactions of a committed batch that the grant may see, in order. */
  candidates(grant: Grant, entry: Entry): readonly Candidate[] {
    const known = this.#slots.get(grant.fields.name);
    const slot = known?.grant === grant ? known.slot : this.#add(grant);
    let result = this.#results.get(entry.index);
    if (result === undefined || slot >= result.grants) {
      result = this.#scan(entry);
      this.#cache(entry.index, result);
    }
    return result.bySlot.get(slot) ?? NONE;
  }

  /** Drops the cached results, and their timer. */
  dropCache(): void {
    this.#cancelExpiry?.();
    this.#cancelExpiry = undefined;
    for (const index of this.#results.keys()) this.#evict(index);
  }

  /** Returns the slot of the grant. */
  #add(grant: Grant): number {
    const { name, read } = grant.fields;
    const isOutdated = (other: Grant): boolean => other.fields.name === name || !this.#isCurrent(other);
    const indexed = Array.from(this.#slots.values(), (one) => one.grant);
    if (indexed.some(isOutdated)) this.#rebuild(indexed.filter((other) => !isOutdated(other)));
    const slot = this.#slots.size;
    this.#slots.set(name, { grant, slot });
    for (const pattern of read) this.#accounts.add(pattern, slot);
    for (const prefix of grant.readableKeyPrefixes) this.#keys.add(`${prefix}*`, slot);
    this.#keys.add(name, slot);
    return slot;
  }

  #rebuild(grants: readonly Grant[]): void {
    this.#slots.clear();
    this.#accounts = new PatternTable();
    this.#keys = new PatternTable();
    this.dropCache();
    for (const grant of grants) this.#add(grant);
  }

  #scan({ payload, count }: Entry): Result {
    const result: Result = { grants: this.#slots.size, bySlot: new Map(), bytes: payload.length + RESULT_BYTES, candidates: 0 };
    const found: number[] = [];
    const record = (candidate: Candidate): void => {
      for (let slot = found.pop(); slot !== undefined; slot = found.pop()) {
        const candidates = result.bySlot.get(slot);
        if (candidates?.at(-1) === candidate) continue;
        if (candidates === undefined) result.bySlot.set(slot, [candidate]);
        else candidates.push(candidate);
        result.candidates++;
      }
    };
    const cursor = new RowCursor(payload);
    for (let position = 0; position < count; ) {
      const group = cursor.takeGroup(count - position);
      if (group instanceof PostedColumns) {
        for (let row = 0; row < group.count; row++, position++) {
          this.#matchTransfer(group, row, found);
          if (found.length > 0) record({ position, row: new TransferRow(group.bytes, group.rowAt[row] as number) });
        }
      } else {
        if (group.hasEffects) this.#matchGeneral(group, found);
        if (found.length > 0) record({ position, row: group });
        position++;
      }
    }
    return result;
  }

  /** A transfer row always has a named key, and no holds. */
  #matchTransfer({ bytes, firstAccount, idAt, idEnd, fieldsAt, fieldsEnd }: PostedColumns, row: number, found: number[]): void {
    for (let account = firstAccount[row] as number; account < (firstAccount[row + 1] as number); account++)
      this.#accounts.match(bytes, idAt[account] as number, idEnd[account] as number, found);
    const fields = new ByteReader(bytes, fieldsAt[row], fieldsEnd[row]);
    for (let tag = fields.varint(); tag !== NAMED_KEY_TAG; tag = fields.varint()) fields.skip(tag);
    const keyAt = fields.advance(fields.varint());
    this.#keys.match(bytes, keyAt, fields.at, found);
  }

  #matchGeneral(row: GeneralRow, found: number[]): void {
    const { key } = postedOf(row).label();
    const { accounts, holds, caller = '' } = row.decodeOutcome();
    for (const { id } of accounts) this.#accounts.match(bytesOf(id), 0, id.length, found);
    const keys = key.kind === 'named' ? [key.bytes] : [caller, ...holds.map(({ id }) => id)].map((text) => bytesOf(text));
    for (const bytes of keys) this.#keys.match(bytes, 0, bytes.length, found);
  }

  #cache(index: number, result: Result): void {
    this.#evict(index);
    this.#cachedCandidates += result.candidates;
    this.#cachedBytes += result.bytes;
    for (const oldest of this.#results.keys()) {
      if (this.#cachedCandidates <= CACHED_CANDIDATES_MAX && this.#cachedBytes <= CACHED_BYTES_MAX) break;
      this.#evict(oldest);
    }
    this.#results.set(index, result);
    this.#cancelExpiry ??= this.#timers.after(CACHED_MS, () => this.dropCache());
  }

  #evict(index: number): void {
    const result = this.#results.get(index);
    if (result === undefined) return;
    this.#results.delete(index);
    this.#cachedCandidates -= result.candidates;
    this.#cachedBytes -= result.bytes;
  }
}

/** Maps the hashes of ids and of prefixes to slots. A collision only adds a candidate. */
class PatternTable {
  readonly #slots = new Map<number, number[]>();
  /** For each length: whether a prefix has it. */
  readonly #isPrefixLength: boolean[] = [];

  /** A pattern is an id, or a prefix followed by `*`. */
  add(pattern: ByteString, slot: number): void {
    const isPrefix = pattern.endsWith('*');
    const length = pattern.length - (isPrefix ? 1 : 0);
    let hash = 0;
    for (let at = 0; at < length; at++) hash = nextHash(hash, pattern.charCodeAt(at));
    if (isPrefix) {
      while (this.#isPrefixLength.length <= length) this.#isPrefixLength.push(false);
      this.#isPrefixLength[length] = true;
    }
    const key = isPrefix ? hash : nextHash(hash, END_OF_ID);
    this.#slots.set(key, [...(this.#slots.get(key) ?? []), slot]);
  }

  /** Appends the slots of the patterns that match the id in this range. */
  match(bytes: Uint8Array, start: number, end: number, found: number[]): void {
    const isPrefixLength = this.#isPrefixLength;
    let hash = 0;
    for (let length = 0; ; length++) {
      if (length < isPrefixLength.length && isPrefixLength[length]) this.#append(hash, found);
      if (start + length === end) break;
      hash = nextHash(hash, bytes[start + length] as number);
    }
    this.#append(nextHash(hash, END_OF_ID), found);
  }

  #append(key: number, found: number[]): void {
    const slots = this.#slots.get(key);
    if (slots !== undefined) for (const slot of slots) found.push(slot);
  }
}

/** A step of FNV-1a, reduced to the 30 bits that V8 stores without allocating. */
function nextHash(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x01000193) & 0x3fffffff;
}
