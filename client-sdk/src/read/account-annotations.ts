// Converts what the log records about an account transaction, besides its effects, to the public types.

import { isUtf8 } from 'node:buffer';
import type { Link } from '../../model/outcome.ts';
import type { OutcomeAnnotations, WireTransactionRef } from '../../protocol/account-annotations.ts';
import { withJson } from '../../protocol/account-json.ts';
import { decodeTags, type EncodedTags } from '../../protocol/account-tags.ts';
import type { WireKey } from '../../protocol/messages.ts';
import { textOfBytes } from '../../protocol/messages-accounts.ts';
import type { CommittedTransaction, KeyInput } from '../api/api.ts';
import type { AccountAnnotations, Tags, TransactionRef } from '../api/api-account-annotations.ts';
import { withText } from '../input/key-forms.ts';

/** Adds the annotations to `target`. Assignments are several times as fast as `Object.assign`. */
export function withAnnotations<Target extends object>(
  target: Target,
  annotations: OutcomeAnnotations,
  { partition, timestamp }: Pick<CommittedTransaction, 'partition' | 'timestamp'>,
): Target & AccountAnnotations {
  const { effectiveAt, tags, changed, caller, via, forcedLegs, refundedLegs, closedBefore } = annotations;
  const result = target as { -readonly [Name in keyof AccountAnnotations]: AccountAnnotations[Name] };
  result.effectiveAt = effectiveAt ?? timestamp;
  result.tags = publicTags(tags);
  result.changed = changed.length === 0 ? [] : changed.map(publicChange);
  setLinks(result, annotations, partition);
  if (refundedLegs.length > 0) result.refundedLegs = refundedLegs;
  if (caller) result.caller = caller;
  if (caller && via) result.via = via;
  if (forcedLegs.length > 0) result.forcedLegs = forcedLegs;
  if (closedBefore !== undefined) result.closedBefore = closedBefore;
  return result as Target & AccountAnnotations;
}

export function setLinks(
  target: { -readonly [Name in Link]?: readonly TransactionRef[] },
  { reverses, partlyReverses, reinstates }: Readonly<Record<Link, readonly WireTransactionRef[]>>,
  partition: number,
): void {
  target.reverses = reverses.length === 0 ? [] : reverses.map((original) => publicRef(original, partition));
  if (partlyReverses.length > 0) target.partlyReverses = partlyReverses.map((original) => publicRef(original, partition));
  if (reinstates.length > 0) target.reinstates = reinstates.map((refund) => publicRef(refund, partition));
}

function publicChange(change: OutcomeAnnotations['changed'][number]) {
  return withJson({
    ...change,
    metadata: JSON.parse(change.metadata || '{}'),
    ...(change.budget && { budget: withJson({ ...change.budget }) }),
  });
}

/** Unlike an assignment, `Object.fromEntries` can define a tag that is named `__proto__`. */
export function publicTags(tags: EncodedTags): Tags {
  return tags === '' ? {} : Object.fromEntries(decodeTags(tags).map(({ name, value }) => [textOfBytes(name), textOfBytes(value)]));
}

export function publicRef({ key, offset }: WireTransactionRef, partition: number): TransactionRef {
  return key === undefined ? { offset } : { key: publicKey(key, partition), offset };
}

/** Copies the bytes, so that a stored key does not keep its whole page in memory. */
export function publicKey({ kind, bytes }: WireKey, partition: number): string | KeyInput {
  const copy = Buffer.from(bytes);
  if (kind === 'generated') return withText({ generated: copy, partition });
  return isUtf8(copy) ? copy.toString() : withText({ named: copy, partition });
}
