// Decodes the fields that cluster format 3 adds to an `AccountOutcome`. Receipts do not need them, so the decoder in
// account-outcome.ts skips them.
import { numberedValues } from './account-fields.ts';
import { ACCOUNT_STATUS } from './account-operations.ts';
import { checkedTags, decodeTags, EFFECTIVE_AT_TAG, type EncodedTags, encodeTags, TAGS_TAG, unzigzag } from './account-tags.ts';
import { key } from './codec-parts.ts';
import { codec, convert, message, nonDefault, optional, repeated, type ValueOf } from './description.ts';
import { amount, byteString, enumeration, integerOf, string, uint64 } from './fields.ts';
import { v1 } from './generated.ts';
import { latin1, tag, WIRE_BYTES, WIRE_VARINT, WireReader } from './wire.ts';

const LEGS_TAG = tag(2, WIRE_BYTES);
const FORCED_TAG = tag(4, WIRE_VARINT);
const CALLER_TAG = tag(5, WIRE_BYTES);
const VIA_TAG = tag(6, WIRE_BYTES);
const CHANGED_TAG = tag(7, WIRE_BYTES);
const REVERSES_TAG = tag(8, WIRE_BYTES);
const ATTEMPTED_TAG = tag(9, WIRE_BYTES);
const CLOSED_BEFORE_TAG = tag(10, WIRE_VARINT);

export const balanceLimit = convert(string, { decode: (text) => (text ? integerOf(text) : null), encode: (limit) => String(limit ?? '') });
export const status = enumeration(numberedValues(ACCOUNT_STATUS), 'account status');
export const transactionRef = message({ key: optional(key), offset: uint64 });
export type WireTransactionRef = ValueOf<typeof transactionRef>;
const tagList = repeated(message({ name: byteString, value: byteString }));
/** The tags of a logged transaction, which include inherited ones. */
export const loggedTags = convert(tagList, { decode: encodeTags, encode: decodeTags });
export const requestedTags = convert(tagList, { decode: checkedTags, encode: decodeTags });

export const transactionRefCodec = codec(v1, 'TransactionRef', transactionRef);
/** An empty `metadata` stands for `{}`. */
export const accountChangeCodec = codec(
  v1,
  'AccountChange',
  message({ id: string, asset: string, min: balanceLimit, max: balanceLimit, status, metadata: string }),
);
export const attemptedLegCodec = codec(
  v1,
  'AttemptedLeg',
  message({
    from: nonDefault(string),
    to: nonDefault(string),
    amount: convert(string, {
      decode: (text) => (text ? amount.decode(text, 'amount') : undefined),
      encode: (value) => String(value ?? ''),
    }),
  }),
);

/** client.proto documents the fields. */
export interface OutcomeAnnotations {
  effectiveAt: number | undefined;
  tags: EncodedTags;
  caller: string | undefined;
  via: string | undefined;
  readonly changed: ValueOf<typeof accountChangeCodec>[];
  readonly reverses: WireTransactionRef[];
  attempted: ValueOf<typeof attemptedLegCodec> | undefined;
  closedBefore: number | undefined;
  readonly forcedLegs: number[];
}

/** Keys are subarrays of `outcome`. Throws WireError. */
export function decodeAnnotations(outcome: Uint8Array): OutcomeAnnotations {
  const found: OutcomeAnnotations = {
    effectiveAt: undefined,
    tags: '',
    caller: undefined,
    via: undefined,
    changed: [],
    reverses: [],
    attempted: undefined,
    closedBefore: undefined,
    forcedLegs: [],
  };
  let legs = 0;
  for (const reader = new WireReader(outcome); !reader.isAtEnd; ) {
    const { at } = reader;
    const fieldTag = reader.varint();
    if (fieldTag === LEGS_TAG) {
      if (isForced(reader.field())) found.forcedLegs.push(legs);
      legs++;
    } else if (fieldTag === EFFECTIVE_AT_TAG) found.effectiveAt = unzigzag(reader.varint());
    else if (fieldTag === TAGS_TAG) found.tags += latin1(outcome.subarray(at, reader.field().end));
    else if (fieldTag === CALLER_TAG) found.caller = reader.string();
    else if (fieldTag === VIA_TAG) found.via = reader.string();
    else if (fieldTag === CHANGED_TAG) found.changed.push(accountChangeCodec.decode(reader.view()));
    else if (fieldTag === REVERSES_TAG) found.reverses.push(transactionRefCodec.decode(reader.view()));
    else if (fieldTag === ATTEMPTED_TAG) found.attempted = attemptedLegCodec.decode(reader.view());
    else if (fieldTag === CLOSED_BEFORE_TAG) found.closedBefore = unzigzag(reader.varint());
    else reader.skip(fieldTag);
  }
  return found;
}

function isForced(leg: WireReader): boolean {
  while (!leg.isAtEnd) {
    const fieldTag = leg.varint();
    if (fieldTag === FORCED_TAG) return leg.varint() !== 0;
    leg.skip(fieldTag);
  }
  return false;
}
