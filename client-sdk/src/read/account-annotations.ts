// Converts what the log records about an account transaction, besides its effects, to the public types.

import { isUtf8 } from 'node:buffer';
import type { OutcomeAnnotations, WireTransactionRef } from '../../protocol/account-annotations.ts';
import { withJson } from '../../protocol/account-json.ts';
import { decodeTags, type EncodedTags } from '../../protocol/account-tags.ts';
import type { WireKey } from '../../protocol/messages.ts';
import { textOfBytes } from '../../protocol/messages-accounts.ts';
import type { CommittedTransaction, KeyInput } from '../api/api.ts';
import type { AccountAnnotations, Tags, TransactionRef } from '../api/api-account-annotations.ts';
import { withText } from '../input/key-forms.ts';

export function publicAnnotations(
  found: OutcomeAnnotations,
  { partition, timestamp }: Pick<CommittedTransaction, 'partition' | 'timestamp'>,
): AccountAnnotations {
  const { effectiveAt = timestamp, caller, via, closedBefore, forcedLegs } = found;
  const changed = found.changed.map((change) => withJson({ ...change, metadata: JSON.parse(change.metadata || '{}') }));
  const reverses = found.reverses.map((original) => publicRef(original, partition));
  const annotations = { effectiveAt, tags: publicTags(found.tags), changed, reverses };
  if (caller) Object.assign(annotations, via ? { caller, via } : { caller });
  if (forcedLegs.length > 0) Object.assign(annotations, { forcedLegs });
  return closedBefore === undefined ? annotations : { ...annotations, closedBefore };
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
