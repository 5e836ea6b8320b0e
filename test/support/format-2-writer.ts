// Makes a ledger log its decisions as a leader of cluster format 2 did, so that tests can continue on such data.
// released-rows.slow.test.ts compares the result with the bytes of a release.
import { ByteWriter } from '#model/bytes.js';
import { beginEffects, endEffects } from '#model/effects-layout.js';
import { writeMovements } from '#model/outcome.js';
import type { Ledger } from '../../consensus/ledger/ledger.ts';
import type { Decline } from '../../consensus/vocabulary/accounts.ts';
import { type BatchItem, batchRows, encodeBatch } from '../../consensus/vocabulary/batch.ts';
import { type Mutation, writeMutation } from '../../consensus/vocabulary/effects.ts';
import { postedOf } from '../../consensus/vocabulary/posted.ts';

/** `target` is a ledger, or `Ledger.prototype` for those of nodes. Returns a function that undoes the change. */
export function logInFormat2(target: Ledger, isActive: () => boolean = () => true): () => void {
  const { admit, maybeAcceptTransfer } = target;
  target.maybeAcceptTransfer = function (this: Ledger, ...values) {
    return isActive() ? undefined : maybeAcceptTransfer.apply(this, values);
  };
  target.admit = function (this: Ledger, ...values) {
    const decision = admit.apply(this, values);
    if (!isActive() || decision.kind !== 'decided') return decision;
    const logged = { ...decision.logged, effects: effectsInFormat2(decision.logged), annotationBytes: 0 } as typeof decision.logged;
    return { ...decision, logged, decline: decision.decline && withoutOperation(decision.decline) };
  };
  return () => Object.assign(target, { admit, maybeAcceptTransfer });
}

/** The outcome has no annotations. */
function effectsInFormat2(logged: BatchItem): Uint8Array {
  const [posted] = batchRows(encodeBatch([logged]), 1).map(postedOf);
  if (posted === undefined) throw new Error('a batch has its row');
  const writer = new ByteWriter();
  beginEffects(writer);
  for (const mutation of posted.mutations().flatMap(mutationInFormat2)) writeMutation(writer, mutation);
  const outcomeAt = writer.length;
  const outcome = posted.decodeOutcome();
  writeMovements(writer, { ...outcome, decline: outcome.decline && withoutOperation(outcome.decline) });
  endEffects(writer, outcomeAt);
  return writer.take();
}

/** Holds are not indexed, and a change of a hold records neither the captured amount nor the expiry. */
function mutationInFormat2(mutation: Mutation): Mutation[] {
  if (mutation.kind === 'date' || mutation.kind === 'tags') return [];
  if (mutation.kind === 'hold') return [{ ...mutation, isIndexed: false }];
  if (mutation.kind === 'decline') return [{ ...mutation, decline: withoutOperation(mutation.decline) }];
  return [mutation.kind === 'revision' ? ({ ...mutation, kind: 'change' } as Mutation) : mutation];
}

function withoutOperation({ reason, leg, account }: Decline): Decline {
  return { reason, leg, account };
}
