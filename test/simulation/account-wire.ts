// Converts the operations, keys, tags and details of account transactions between the client protocol and the model.
import {
  byteStringOf,
  decodeAnnotations,
  decodeDecline,
  decodeTags,
  encodeTags,
  latin1,
  textOfBytes,
  type WireAccountOperation,
  type WireKey,
  WireReader,
} from '@ledgerline/client/internal';
import type { HoldId } from '../../consensus/vocabulary/accounts.ts';
import { shortDigest } from '../../rpc/protocol/digests.ts';
import { envelopeKey } from '../../rpc/protocol/envelope.ts';
import {
  CONDITION_AMOUNTS,
  type Details,
  NO_ATTEMPT,
  type Operation,
  type Reference,
  RIGHTS,
  type Tags,
} from '../support/account-books.ts';
import type { BudgetSettings } from '../support/budget-model.ts';
import { refundLinksOf } from '../support/refund-model.ts';

/** Field 4 of `AccountOutcome`, length-delimited. */
const DECLINE_TAG = 0x22;
const NO_BOUNDS = { eq: undefined, gte: undefined, lte: undefined };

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
  const {
    effectiveAt = timestamp,
    tags,
    changed,
    reverses,
    forcedLegs,
    refundedLegs,
    attempted,
    closedBefore,
    ...links
  } = decodeAnnotations(outcome);
  return {
    effectiveAt,
    tags: tagsOf(tags),
    changed: changed.map((change) => ({ ...change, metadata: JSON.parse(change.metadata || '{}') })),
    reverses: reverses.map(referenceOf),
    ...refundLinksOf(links, referenceOf),
    refundedLegs,
    forcedLegs,
    attempt: { ...NO_ATTEMPT, ...attempted },
    failedOperation: failedOperationOf(outcome),
    closedBefore,
  };
}

export function wireOperationOf(operation: Operation, wireKeyOf = namedKey): WireAccountOperation {
  switch (operation.kind) {
    case 'open': {
      const { kind, id, asset, min = 0n, max = null, metadata } = operation;
      return {
        kind,
        id: byteStringOf(id),
        asset: byteStringOf(asset),
        min,
        max,
        metadata: metadata === undefined ? '' : byteStringOf(JSON.stringify(metadata)),
        ...wireBudgetsOf(operation),
      };
    }
    case 'update': {
      const { kind, id, min, max, status, metadata } = operation;
      return {
        kind,
        id: byteStringOf(id),
        min,
        max,
        status,
        metadata: metadata && byteStringOf(JSON.stringify(metadata)),
        ...wireBudgetsOf(operation),
      };
    }
    case 'leg': {
      const { kind, from, to, amount, upTo = false, force, atLeast } = operation;
      const sources = operation.sources?.map(({ account, atMost, keep }) => ({ account: byteStringOf(account), atMost, keep }));
      return { kind, from: byteStringOf(from), to: byteStringOf(to), amount, upTo, force, sources, atLeast };
    }
    case 'hold': {
      const { kind, id, from, to, amount, expiresInMs, expiresAt, upTo, atLeast } = operation;
      return {
        kind,
        hold: byteStringOf(id),
        from: byteStringOf(from),
        to: byteStringOf(to),
        amount,
        expiresInMs,
        expiresAt,
        upTo,
        atLeast,
      };
    }
    case 'adjust':
      return { ...operation, hold: byteStringOf(operation.hold) };
    case 'require': {
      const [balance, available, heldDebits, heldCredits] = CONDITION_AMOUNTS.map(
        (name) => operation[name] && { ...NO_BOUNDS, ...operation[name] },
      );
      return { ...operation, account: byteStringOf(operation.account), balance, available, heldDebits, heldCredits };
    }
    case 'capture':
      return { ...operation, hold: byteStringOf(operation.hold), keepRest: operation.keepRest ?? false };
    case 'release':
      return { kind: 'release', hold: byteStringOf(operation.hold) };
    case 'reverse':
      return { ...operation, of: wireKeyOf(operation.of) };
    case 'closePeriod':
      return operation;
    case 'grant': {
      const lists = Object.fromEntries(RIGHTS.map((right) => [right, operation[right].map(byteStringOf)]));
      const { name, keyPrefix, readTags = [], readKeys = [], reverseKeys = [], holdsMax } = operation;
      const reads = {
        readTags: readTags.map(byteStringOf),
        readKeys: readKeys.map(byteStringOf),
        reverseKeys: reverseKeys.map(byteStringOf),
      };
      return { ...operation, ...lists, ...reads, name: byteStringOf(name), keyPrefix: byteStringOf(keyPrefix), holdsMax };
    }
    case 'revoke':
      return { ...operation, name: byteStringOf(operation.name) };
    case 'expire':
      throw new Error('clients do not expire holds');
  }
}

function wireBudgetsOf({ budget, budgetGroups }: BudgetSettings) {
  return { budget: budget && { timeZone: 'UTC', ...budget }, budgetGroups: budgetGroups?.map(byteStringOf) };
}

export function namedKey(name: string): WireKey {
  return { kind: 'named', bytes: Buffer.from(name) };
}
