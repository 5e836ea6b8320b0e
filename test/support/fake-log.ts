// The in-memory log of a fake cluster, and the limits and storage status that its nodes report.
import assert from 'node:assert/strict';
import type { ResolveAnswer, StorageDescription, WireKey, WireResult } from '@ledgerline/client/internal';
import { Ledger } from '../../consensus/ledger/ledger.ts';
import { encodeBatch } from '../../consensus/vocabulary/batch.ts';
import type { LookupResult, Submission } from '../../consensus/vocabulary/types.ts';
import { envelopeKey, voidEnvelope } from '../../rpc/protocol/envelope.ts';
import { parseEnvelope } from './parse-envelope.ts';

export const LIMITS = { transactionBytesMax: 64 * 1024, locksMax: 8, lockRows: 1024, recentKeys: 4096 };

export const HEALTHY: StorageDescription = {
  firstIndex: 1,
  logBytes: 4_096,
  stateIndex: 0,
  snapshotIndex: 0,
  damage: [],
  damagedRanges: 0,
  repairedRanges: 0,
  claim: undefined,
  scrubbedAt: 0,
  scrubbedIndex: 0,
  diverged: [],
  freeBytes: 1_000_000,
  isFull: false,
};

/** One log that all nodes share. An append commits immediately, under the rules of the real ledger. */
export class FakeLog {
  readonly transactions: Uint8Array[] = [];
  readonly #ledger = new Ledger({ limits: LIMITS, namedKeysIndexedThrough: 0 });
  readonly #listeners = new Set<() => void>();

  append(bytes: Uint8Array): WireResult {
    return this.#commit(parseEnvelope(Buffer.from(bytes), LIMITS));
  }

  /** Voids the key, unless a transaction is committed under it. */
  settle(key: WireKey): ResolveAnswer {
    const result = this.#commit(voidEnvelope(key));
    if (result.kind === 'refused') return result;
    const found = this.lookup(key);
    return { kind: found.kind === 'committed' && found.isVoid ? 'void' : 'committed', offset: result.offset };
  }

  #commit(submission: Submission): WireResult {
    // All named keys stay in the ledger's memory, because there is no key index.
    const decision = this.#ledger.admit(submission, { record: undefined, appliedOffset: this.#ledger.appliedOffset });
    if (decision.kind === 'answered') return decision.result;
    assert.equal(decision.kind, 'admitted');
    this.#ledger.apply({ firstOffset: this.#ledger.lastOffset, payload: encodeBatch([submission]), count: 1 });
    this.transactions.push(submission.bytes);
    for (const listener of this.#listeners) listener();
    return { kind: 'committed', offset: this.transactions.length, duplicate: false };
  }

  lookup(key: WireKey): LookupResult {
    const found = this.#ledger.lookup(envelopeKey(key), { record: undefined, appliedOffset: this.#ledger.appliedOffset });
    assert.ok(found.kind !== 'lookup-needed');
    return found;
  }

  onAppend(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
