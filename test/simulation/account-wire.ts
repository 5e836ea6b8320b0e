// Converts the keys, tags and details of account transactions between the client protocol and the model.
import {
  byteStringOf,
  decodeAnnotations,
  decodeDecline,
  decodeTags,
  encodeTags,
  latin1,
  textOfBytes,
  type WireKey,
  WireReader,
} from '@ledgerline/client/internal';
import type { HoldId } from '../../consensus/vocabulary/accounts.ts';
import { shortDigest } from '../../rpc/protocol/digests.ts';
import { envelopeKey } from '../../rpc/protocol/envelope.ts';
import { type Details, NO_ATTEMPT, type Reference, type Tags } from '../support/account-books.ts';

/** Field 4 of `AccountOutcome`, length-delimited. */
const DECLINE_TAG = 0x22;

/** The same text as `CommittedTransaction.key`. */
export function keyOf(key: WireKey): string {
  const { kind, id } = envelopeKey(key);
  return `${kind}:${latin1(id)}`;
}

export function referenceOf({ key, offset }: { readonly key: WireKey | undefined; readonly offset: number }): Reference {
  return { key: key === undefined ? '' : keyOf(key), offset };
}

export function holdIdOf(id: string): HoldId {
  return { id: byteStringOf(id), digest: shortDigest(Buffer.from(id)) };
}

export function encodedTagsOf(tags: Tags): string {
  const list = Object.entries(tags).map(([name, value]) => ({ name: byteStringOf(name), value: byteStringOf(value) }));
  return encodeTags(list.sort((one, other) => (one.name < other.name ? -1 : 1)));
}

export function tagsOf(encoded: string): Tags {
  return Object.fromEntries(decodeTags(encoded).map(({ name, value }) => [textOfBytes(name), textOfBytes(value)]));
}

function failedOperationOf(outcome: Uint8Array): number | undefined {
  for (const reader = new WireReader(outcome); !reader.isAtEnd; ) {
    const tag = reader.varint();
    if (tag === DECLINE_TAG) return decodeDecline(reader.field()).operation;
    reader.skip(tag);
  }
  return undefined;
}

/** Decodes the details of an `AccountOutcome`. */
export function detailsOf(outcome: Uint8Array, timestamp: number): Details & { readonly closedBefore: number | undefined } {
  const { effectiveAt = timestamp, tags, changed, reverses, forcedLegs, attempted, closedBefore } = decodeAnnotations(outcome);
  return {
    effectiveAt,
    tags: tagsOf(tags),
    changed: changed.map((change) => ({ ...change, metadata: JSON.parse(change.metadata || '{}') })),
    reverses: reverses.map(referenceOf),
    forcedLegs,
    attempt: { ...NO_ATTEMPT, ...attempted },
    failedOperation: failedOperationOf(outcome),
    closedBefore,
  };
}
