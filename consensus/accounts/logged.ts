// Builds the transactions that a leader appends for account operations: an accepted request with its effects, the void
// that records a decline, and the request that expires a hold.

import type { Annotations } from '#model/annotations.js';
import { ByteWriter, bytesOf } from '#model/bytes.js';
import { beginEffects, EFFECTS_HEADER_BYTES, endEffects } from '#model/posting-layout.js';
import { writeHeader } from '#model/protobuf-fields.js';
import type { Decline } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';
import type { Key, Submission } from '../vocabulary/types.ts';
import { NO_CONTENT } from './derived-records.ts';
import type { Attempt, Draft } from './draft.ts';
import { REVISION_EXTRA_BYTES, writePosting } from './effects.ts';
import type { Hold } from './holds.ts';
import {
  EXPIRY_TYPE,
  type OutcomeDetails,
  VOID_TYPE,
  writeAnnotations,
  writeBareTransaction,
  writeDeclineOutcome,
  writeOutcome,
} from './outcome.ts';

export interface Decided extends Submission {
  readonly effects: Uint8Array;
}

const writer = new ByteWriter();

/** In each of these functions, `annotations` is `undefined` before cluster format 3. */
export function acceptedTransaction(submission: Submission, draft: Draft, annotations: Annotations | undefined): Decided {
  let annotationBytes = beginAnnotated(annotations);
  const isFormat3 = annotations !== undefined;
  for (const posting of draft.postings) {
    if (posting.kind === 'hold') writePosting(writer, { ...posting, isIndexed: isFormat3 });
    else if (posting.kind === 'revision' && !isFormat3) writePosting(writer, { ...posting, kind: 'change' });
    else writePosting(writer, posting);
    if (posting.kind === 'revision' && isFormat3) annotationBytes += REVISION_EXTRA_BYTES;
  }
  const outcomeAt = writer.length;
  writeOutcome(writer, draft);
  annotationBytes += annotate(annotations, draft);
  // A batch with an empty outcome is invalid. An unauthenticated change of a grant therefore gets an empty `caller`.
  if (writer.length === outcomeAt) writeHeader(writer, 5, 0);
  const { key, content, seen, locks, hasDeltas, bytes } = submission;
  return { key, content, seen, locks, isVoid: false, hasDeltas, bytes, effects: takeEffects(outcomeAt), annotationBytes };
}

/** Builds the void for a decline. It has no type, payload or legs, so no reader mistakes it for a payment. */
export function declinedTransaction(
  { key, content, accounts }: Submission,
  { decline, attempt }: { readonly decline: Decline; readonly attempt: Attempt | undefined },
  annotations: Annotations | undefined,
): Decided {
  writeBareTransaction(writer, VOID_TYPE, key.kind, defined(accounts, 'the account operations of a decline').keyBytes);
  const bytes = writer.take();
  beginAnnotated(annotations);
  writePosting(writer, { kind: 'decline', decline });
  const outcomeAt = writer.length;
  writeDeclineOutcome(writer, decline);
  annotate(annotations, { attempt });
  return { key, content, seen: undefined, locks: [], isVoid: true, hasDeltas: false, bytes, effects: takeEffects(outcomeAt) };
}

export function expiryRequest({ id, digest }: Hold, key: Key & { readonly kind: 'generated' }): Submission {
  writeBareTransaction(writer, EXPIRY_TYPE, key.kind, key.id);
  const accounts = { operations: [{ kind: 'expire', hold: { id, digest: bytesOf(digest) } } as const], keyBytes: key.id };
  return { key, content: NO_CONTENT, seen: undefined, locks: [], isVoid: false, hasDeltas: false, bytes: writer.take(), accounts };
}

/** Returns the size of the postings that it writes. */
function beginAnnotated(annotations: Annotations | undefined): number {
  beginEffects(writer);
  if (annotations?.effectiveAt !== undefined) writePosting(writer, { kind: 'date', time: annotations.effectiveAt });
  if (annotations?.tags) writePosting(writer, { kind: 'tags', tags: annotations.tags });
  return writer.length - EFFECTS_HEADER_BYTES;
}

/** Returns the size of the fields that it appends to the outcome. */
function annotate(annotations: Annotations | undefined, details: OutcomeDetails): number {
  const { length } = writer;
  if (annotations !== undefined) writeAnnotations(writer, annotations, details);
  return writer.length - length;
}

function takeEffects(outcomeAt: number): Uint8Array {
  endEffects(writer, outcomeAt);
  return writer.take();
}
