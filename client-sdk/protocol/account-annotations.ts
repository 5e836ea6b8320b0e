// Converts the fields that cluster formats from 3 on add to an `AccountOutcome`. Receipts do not need them.
import { NONE, type Outcome, type OutcomeChange } from '../model/outcome.ts';
import { numberedValues } from './account-fields.ts';
import { ACCOUNT_STATUS } from './account-operations.ts';
import { receivedOutcome } from './account-outcome.ts';
import { checkedTags, decodeTags, encodeTags } from './account-tags.ts';
import { key } from './codec-parts.ts';
import { convert, message, optional, repeated, type ValueOf } from './description.ts';
import { amount, byteString, enumeration, integerOf, string, uint64 } from './fields.ts';
import { textOfBytes } from './messages-accounts.ts';

export const balanceLimit = convert(string, { decode: (text) => (text ? integerOf(text) : null), encode: (limit) => String(limit ?? '') });
export const status = enumeration(numberedValues(ACCOUNT_STATUS), 'account status');
export const transactionRef = message({ key: optional(key), offset: uint64 });
export type WireTransactionRef = ValueOf<typeof transactionRef>;
const tagList = repeated(message({ name: byteString, value: byteString }));
/** The tags of a logged transaction, which include inherited ones. */
export const loggedTags = convert(tagList, { decode: encodeTags, encode: decodeTags });
export const requestedTags = convert(tagList, { decode: checkedTags, encode: decodeTags });

/** client.proto documents the fields. */
export type OutcomeAnnotations = ReturnType<typeof annotationsOf>;

/** Throws WireError. */
export function decodeAnnotations(outcome: Uint8Array): OutcomeAnnotations {
  return annotationsOf(receivedOutcome(outcome));
}

/** Throws WireError. */
export function annotationsOf(outcome: Outcome) {
  const { legs, effectiveAt, tags, caller, via, changed, reverses, partlyReverses, reinstates, attempted, closedBefore } = outcome;
  const forcedLegs: number[] = [];
  for (let leg = 0; leg < legs.length; leg++) if (legs[leg]?.isForced) forcedLegs.push(leg);
  return {
    effectiveAt,
    tags,
    caller: caller && textOfBytes(caller),
    via: via && textOfBytes(via),
    changed: changed.map(changeOf),
    reverses,
    partlyReverses,
    reinstates,
    refundedLegs: reverses.length + partlyReverses.length === 0 ? NONE : refundedLegsOf(legs),
    attempted: attempted && {
      from: textOfBytes(attempted.from) || undefined,
      to: textOfBytes(attempted.to) || undefined,
      amount: attempted.amount === '' ? undefined : amount.decode(attempted.amount, 'amount'),
    },
    closedBefore,
    forcedLegs,
  };
}

function refundedLegsOf(legs: Outcome['legs']) {
  return legs.flatMap(({ original }, leg) => (original === undefined ? [] : { leg, offset: original.offset, originalLeg: original.leg }));
}

/** An empty `metadata` stands for `{}`. */
function changeOf(change: OutcomeChange) {
  return {
    id: textOfBytes(change.id),
    asset: textOfBytes(change.asset),
    min: balanceLimit.decode(change.min, 'min'),
    max: balanceLimit.decode(change.max, 'max'),
    status: status.decode(change.status, 'status'),
    metadata: textOfBytes(change.metadata),
    ...(change.budget && { budget: change.budget }),
    ...(change.budgetGroups && { budgetGroups: change.budgetGroups.map(textOfBytes) }),
  };
}
