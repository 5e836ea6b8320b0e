// The filter of a tail: its encoder, and its predicate. The predicate reads only the leading fields of a transaction
// and the account ids, caller and tags of its outcome, so a node can scan a long log cheaply.

import { ledgerline } from '#gen/client.js';
import { splitTags } from '../model/annotations.ts';
import type { Outcome, OutcomeAccount } from '../model/outcome.ts';
import { type FieldReader, readText } from '../model/protobuf-fields.ts';
import { TRANSFER_TYPE } from '../model/transfer-expansion.ts';
import { requestedTags } from './account-annotations.ts';
import { decodeTags, encodeTags } from './account-tags.ts';
import type { WireFilter } from './messages.ts';
import { byteStringOf } from './messages-accounts.ts';
import { TRANSACTION_TAG } from './stream-codec.ts';
import { ANSWER_TYPE, HEADER_TAG, LOCK_TAG, TYPE_TAG } from './transaction.ts';
import { asBuffer, latin1, WireError, WireReader } from './wire.ts';

const v1 = ledgerline.client.v1;

/** The maximum number of values in each list of a filter. */
export const FILTER_VALUES_MAX = 256;

/** An encoded lock starts with two bytes for the mode, followed by the tag of the name. */
const LOCK_MODE_BYTES = 2;
const READ_MODE = 2;

/** What a filter reads of a transaction. The node's `Posted` implements it. */
export interface Filterable {
  /** Reads the fields in their canonical encoding. A transfer may omit its default type. */
  fieldReader(): FieldReader;
  decodeOutcome(): Outcome | undefined;
}

/** The predicate reads the fields and the outcome only if a condition needs them. */
export type FilterPredicate = (transaction: Filterable) => boolean;

/** `transaction` is canonical, and has its tag and length. The methods of the result throw WireError. */
export function filterableOf(transaction: Uint8Array, decodeOutcome: Filterable['decodeOutcome']): Filterable {
  const fieldReader = (): FieldReader => {
    const reader = new WireReader(transaction);
    if (reader.varint() !== TRANSACTION_TAG || reader.fieldEnd() !== reader.end || transaction[reader.at] !== TYPE_TAG)
      throw new WireError('not a transaction');
    return reader;
  };
  return { fieldReader, decodeOutcome };
}

export function encodeFilter(filter: WireFilter): Buffer {
  const { types, headers, lockPrefixes, accounts = [], tags = '', callers = [], accountPrefixes = [], declined } = filter;
  const message = {
    types: [...types],
    headers: [...headers],
    lockPrefixes: [...lockPrefixes],
    accounts: [...accounts],
    tags: requestedTags.encode(tags, 'tags') as object[],
    callers: [...callers],
    accountPrefixes: [...accountPrefixes],
    ...(declined && { declined }),
  };
  return asBuffer(v1.TailFilter.encode(message).finish());
}

/** The predicate that accepts the transactions which meet all conditions of the filter. */
export function filterPredicate(filter: WireFilter): FilterPredicate {
  const hasFields = fieldsPredicate(filter);
  const accounts = new Set(filter.accounts?.map(byteStringOf));
  const prefixes = filter.accountPrefixes?.map(byteStringOf) ?? [];
  const callers = new Set(filter.callers?.map(byteStringOf));
  const tags = decodeTags(filter.tags ?? '').map((one) => encodeTags([one]));
  if (accounts.size + prefixes.length + callers.size + tags.length === 0) return hasFields;
  const isAnswer = fieldsPredicate({ types: [ANSWER_TYPE], headers: [], lockPrefixes: [] });
  const isListed = ({ id }: Account): boolean => accounts.has(id);
  const hasPrefix = ({ id }: Account): boolean => prefixes.some((prefix) => id.startsWith(prefix));
  return (transaction) => {
    const outcome = hasFields(transaction) ? transaction.decodeOutcome() : undefined;
    if (outcome === undefined) return false;
    if (callers.size > 0 && (outcome.caller === undefined || !callers.has(outcome.caller))) return false;
    const touched = filter.declined && outcome.decline !== undefined ? attemptedAccounts(outcome) : outcome.accounts;
    if ((accounts.size > 0 && !touched.some(isListed)) || (prefixes.length > 0 && !touched.some(hasPrefix))) return false;
    if (tags.length === 0) return true;
    // A decline matches only on request, so that a reader cannot mistake it for the payment. So does an answer.
    if (outcome.decline !== undefined && !filter.declined) return false;
    const own = splitTags(outcome.tags);
    return tags.every((one) => own.includes(one)) && (filter.types.length > 0 || !isAnswer(transaction));
  };
}

type Account = Pick<OutcomeAccount, 'id'>;

function attemptedAccounts({ attempted }: Outcome): readonly Account[] {
  return attempted === undefined ? [] : [{ id: attempted.from }, { id: attempted.to }].filter(({ id }) => id !== '');
}

function fieldsPredicate(filter: WireFilter): FilterPredicate {
  const types = new Set(filter.types.map((type) => latin1(Buffer.from(type))));
  const headers = new Set(filter.headers);
  const prefixes = filter.lockPrefixes.map(latin1);
  if (types.size + headers.size + prefixes.length === 0) return () => true;
  return (transaction) => {
    const reader = transaction.fieldReader();
    const hasType = reader.bytes[reader.at] === TYPE_TAG;
    if (hasType) reader.at++;
    if (types.size > 0) {
      if (!types.has(hasType ? readText(reader) : TRANSFER_TYPE)) return false;
    } else if (hasType) reader.skip(TYPE_TAG);
    // A grant hides every other field of a foreign transaction.
    if (reader.isAtEnd) return headers.size + prefixes.length === 0;
    let next = reader.varint();
    const header = next === HEADER_TAG ? reader.varint() : 0;
    if (headers.size > 0 && !headers.has(header)) return false;
    if (prefixes.length === 0) return true;
    if (next === HEADER_TAG) next = reader.varint();
    for (; next === LOCK_TAG; next = reader.varint()) {
      const lock = reader.field();
      if (lock.bytes[lock.at + 1] === READ_MODE) continue;
      lock.at += LOCK_MODE_BYTES + 1;
      const name = readText(lock);
      if (prefixes.some((prefix) => name.startsWith(prefix))) return true;
    }
    return false;
  };
}
