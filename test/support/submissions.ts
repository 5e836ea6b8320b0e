// Small, readable submissions for the tests of batches and of the ledger.
import { encodeBatch } from '../../consensus/vocabulary/batch.ts';
import type { ClusterLimits, Key, Lock, LockMode, Submission } from '../../consensus/vocabulary/types.ts';

/** Generous limits. A test of one limit overrides it. */
export const GENEROUS_LIMITS: ClusterLimits = { transactionBytesMax: 64, locksMax: 8, lockRows: 64, recentKeys: 64 };

/** A 16-byte id that ends in `number`. */
export function idOf(number: number): Uint8Array {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setUint32(12, number);
  return id;
}

/** A generated key: 7 bytes of creation offset, then `number`. */
export function generated(number: number, creationOffset = 0): Key & { readonly kind: 'generated' } {
  const id = idOf(number);
  const view = new DataView(id.buffer);
  view.setUint32(3, creationOffset);
  return { kind: 'generated', id, creationOffset };
}

export function named(number: number): Key {
  return { kind: 'named', id: idOf(number) };
}

export function lock(mode: LockMode, number: number): Lock {
  return { mode, id: idOf(number), name: Uint8Array.of(number) };
}

/** By default, a blind write without locks. */
export function submission(parts: Partial<Submission> & { readonly key: Key }): Submission {
  return { content: idOf(0), seen: undefined, locks: [], isVoid: false, hasDeltas: false, bytes: Uint8Array.of(1), ...parts };
}

export function voidOf(key: Key): Submission {
  return submission({ key, isVoid: true });
}

/** The batch with which followers apply these submissions. */
export function batchOf(...submissions: readonly Submission[]): { payload: Uint8Array; count: number } {
  return { payload: encodeBatch(submissions), count: submissions.length };
}

/** A blind write of these bytes, whose generated key and content digest are both `id`. */
export function submissionOf(bytes: Uint8Array, id: Uint8Array = idOf(0)): Submission {
  return submission({ key: { kind: 'generated', id, creationOffset: 0 }, content: id, bytes });
}
