// Validates the records of a snapshot: sections in order, at most one membership, and ascending named keys and state
// keys. Also counts and hashes them. The writer and the reader share these checks, so the writer cannot produce a file
// that the reader rejects.

import { createHash, type Hash } from 'node:crypto';
import { MembershipError, readMembership } from '../../consensus/ports/membership.ts';
import { checkNamedKeysRecord, decodeStateRecord, SnapshotRecordError } from '../../consensus/ports/snapshot-records.ts';
import type { SnapshotSection } from '../../consensus/ports/snapshot-store.ts';
import { keyCountOf, lastRowOf } from '../../consensus/vocabulary/key-rows.ts';

const ORDER: readonly SnapshotSection[] = ['membership', 'tables', 'named-keys', 'state'];

export class SnapshotContent {
  records = 0;
  namedKeys = 0;
  stateKeys = 0;
  readonly #nextOffset: number;
  readonly #stateHash: Hash = createHash('sha256');
  /** The position in `ORDER` of the current section. */
  #section = -1;
  #lastKey: Uint8Array | undefined;

  /** `nextOffset` is the snapshot's next offset. Every named key must have a lower offset. */
  constructor(nextOffset: number) {
    this.#nextOffset = nextOffset;
  }

  /** Validates and counts the next record. Throws `SnapshotRecordError`. */
  add(section: SnapshotSection, record: Uint8Array): void {
    const rank = ORDER.indexOf(section);
    if (rank < this.#section) throw new SnapshotRecordError(`a record of section ${section} is out of order`);
    if (rank === this.#section && section === 'membership') throw new SnapshotRecordError('a second membership');
    if (section === 'membership') checkMembership(record);
    if (rank > this.#section) this.#lastKey = undefined;
    this.#section = rank;
    this.records++;
    if (section === 'named-keys') this.#addNamedKeys(record);
    if (section === 'state') this.#addState(record);
  }

  /** SHA-256 over the state records. Call this once, after the last record. */
  stateDigest(): Uint8Array {
    return new Uint8Array(this.#stateHash.digest());
  }

  #addNamedKeys(record: Uint8Array): void {
    const highestOffset = checkNamedKeysRecord(record, this.#lastKey);
    if (highestOffset >= this.#nextOffset) throw new SnapshotRecordError('a named key has an offset after the snapshot');
    this.namedKeys += keyCountOf(record);
    this.#lastKey = lastRowOf(record) ?? this.#lastKey;
  }

  #addState(record: Uint8Array): void {
    const pairs = decodeStateRecord(record, this.#lastKey);
    this.stateKeys += pairs.length;
    this.#lastKey = pairs.at(-1)?.key.slice() ?? this.#lastKey;
    this.#stateHash.update(record);
  }
}

/** Accepts any cluster id, because the first snapshot of a restored cluster may hold the original's membership. */
function checkMembership(record: Uint8Array): void {
  try {
    readMembership(record);
  } catch (error) {
    if (!(error instanceof MembershipError)) throw error;
    throw new SnapshotRecordError(error.message, { cause: error });
  }
}
