// Builds the transactions that a leader appends for account operations: an accepted request with its effects, the void
// that records a decline, and the request that expires a hold.

import type { Annotations } from '#model/annotations.js';
import { ByteWriter, bytesOf } from '#model/bytes.js';
import { beginEffects, EFFECTS_HEADER_BYTES, endEffects } from '#model/effects-layout.js';
import { emptyOutcome, NONE, type Outcome, writeAnnotations, writeMovements } from '#model/outcome.js';
import { writeHeader } from '#model/protobuf-fields.js';
import { annotationMutations, writeTransferLegs, writeTransferOutcome } from '#model/transfer-expansion.js';
import type { TransferRow } from '#model/transfer-row.js';
import type { Decline } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';
import { beginCounts, endCounts, type Mutation, REVISION_EXTRA_BYTES, writeMutation } from '../vocabulary/effects.ts';
import type { Key, Submission } from '../vocabulary/types.ts';
import type { Spender } from './budget-rules.ts';
import { writeCounts } from './budgets.ts';
import { NO_CONTENT } from './derived-records.ts';
import type { Attempt, Draft } from './draft.ts';
import type { Hold } from './holds.ts';
import { draftOutcome, EXPIRY_TYPE, VOID_TYPE, writeBareTransaction } from './outcome.ts';

export interface Decided extends Submission {
  readonly effects: Uint8Array;
}

/** A transfer of the fast path that changes counts. */
export interface CountedTransfer extends Decided {
  /** The same transfer without its counts, from which the reply is built. It is not logged. */
  readonly transferRow: TransferRow;
}

/** The accounts whose counts a transfer changes, with their new settings, and the time at which it was counted. */
export interface NewCounts {
  readonly owners: readonly Spender[];
  readonly time: number;
}

const writer = new ByteWriter();

export function acceptedTransaction(submission: Submission, draft: Draft, annotations: Annotations): Decided {
  let annotationBytes = beginAnnotated(annotations);
  for (const drafted of draft.mutations) {
    const mutation: Mutation = drafted.kind === 'hold' ? { ...drafted, isIndexed: true } : drafted;
    writeMutation(writer, mutation);
    if (mutation.kind === 'revision') annotationBytes += REVISION_EXTRA_BYTES;
  }
  const outcomeAt = writer.length;
  const outcome = draftOutcome(draft);
  annotationBytes += writeOutcome(outcome, annotations);
  // Neither the request nor the mutations bound the ids of groups, so they count towards the size of the row.
  for (const { budgetGroups = NONE } of outcome.changed) for (const id of budgetGroups) annotationBytes -= id.length;
  // A batch with an empty outcome is invalid. An unauthenticated change of a grant therefore gets an empty `caller`.
  if (writer.length === outcomeAt) writeHeader(writer, 5, 0);
  const { key, content, seen, locks, hasDeltas, bytes } = submission;
  return { key, content, seen, locks, isVoid: false, hasDeltas, bytes, effects: takeEffects(outcomeAt), annotationBytes };
}

/** A transfer row cannot store counts, so this expands it to what `acceptedTransaction` returns for the transfer. */
export function countedTransfer(
  { key, content, seen, locks, hasDeltas, bytes }: Submission,
  transferRow: TransferRow,
  { owners, time }: NewCounts,
): CountedTransfer {
  const posted = transferRow.decode();
  beginEffects(writer);
  for (const mutation of annotationMutations(posted, 0)) writeMutation(writer, mutation);
  writeTransferLegs(writer, posted, 0);
  for (const { number, settings } of owners) {
    const countsAt = beginCounts(writer, number, time);
    writeCounts(writer, settings.budgets.counts);
    endCounts(writer, countsAt);
  }
  const outcomeAt = writer.length;
  writeTransferOutcome(writer, posted, 0);
  return { key, content, seen, locks, isVoid: false, hasDeltas, bytes, effects: takeEffects(outcomeAt), transferRow };
}

export function isCountedTransfer(logged: Decided): logged is CountedTransfer {
  return 'transferRow' in logged;
}

/** Builds the void for a decline. It has no type, payload or legs, so no reader mistakes it for a payment. */
export function declinedTransaction(
  { key, content, accounts }: Submission,
  { decline, attempt }: { readonly decline: Decline; readonly attempt: Attempt | undefined },
  annotations: Annotations,
): Decided {
  writeBareTransaction(writer, VOID_TYPE, key.kind, defined(accounts, 'the account operations of a decline').keyBytes);
  const bytes = writer.take();
  beginAnnotated(annotations);
  writeMutation(writer, { kind: 'decline', decline });
  const outcomeAt = writer.length;
  const outcome = emptyOutcome();
  outcome.decline = decline;
  outcome.attempted = attempt && { from: attempt.from ?? '', to: attempt.to ?? '', amount: `${attempt.amount ?? ''}` };
  writeOutcome(outcome, annotations);
  return { key, content, seen: undefined, locks: [], isVoid: true, hasDeltas: false, bytes, effects: takeEffects(outcomeAt) };
}

export function expiryRequest({ id, digest }: Hold, key: Key & { readonly kind: 'generated' }): Submission {
  writeBareTransaction(writer, EXPIRY_TYPE, key.kind, key.id);
  const accounts = { operations: [{ kind: 'expire', hold: { id, digest: bytesOf(digest) } } as const], keyBytes: key.id };
  return { key, content: NO_CONTENT, seen: undefined, locks: [], isVoid: false, hasDeltas: false, bytes: writer.take(), accounts };
}

/** Returns the size of the mutations that it writes. */
function beginAnnotated({ effectiveAt, tags }: Annotations): number {
  beginEffects(writer);
  if (effectiveAt !== undefined) writeMutation(writer, { kind: 'date', time: effectiveAt });
  if (tags !== '') writeMutation(writer, { kind: 'tags', tags });
  return writer.length - EFFECTS_HEADER_BYTES;
}

/** Completes the outcome with the annotations, and returns their size. */
function writeOutcome(outcome: Outcome, { caller, effectiveAt, tags }: Annotations): number {
  writeMovements(writer, outcome);
  const { length } = writer;
  outcome.caller = caller?.name || undefined;
  outcome.via = caller?.via;
  outcome.effectiveAt = effectiveAt;
  outcome.tags = tags;
  writeAnnotations(writer, outcome);
  return writer.length - length;
}

function takeEffects(outcomeAt: number): Uint8Array {
  endEffects(writer, outcomeAt);
  return writer.take();
}
