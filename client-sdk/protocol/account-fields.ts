// How an account operation and its fields are described, and the limits of each type of field. account-operations.ts
// has the descriptions.

import type { AmountBounds, LegSource } from '../model/account-operations.gen.ts';
import type { Budget } from '../model/budget.ts';
import type { ClusterFormat } from '../model/formats.ts';
import type { WireKey } from './messages.ts';
import type { ByteString } from './messages-accounts.ts';

/** The maximum size of an account id or a hold id. */
export const ACCOUNT_ID_BYTES_MAX = 256;
export const ASSET_BYTES_MAX = 32;
export const ACCOUNT_METADATA_BYTES_MAX = 1024;
export const ACCOUNT_AMOUNT_MAX = 2n ** 128n - 1n;
/** A timestamp plus this duration is still a safe integer. */
export const HOLD_EXPIRY_MS_MAX = 2 ** 52;
/** The maximum size of a caller's name and of a key prefix. */
export const NAME_BYTES_MAX = 64;
/** The limits of all lists of one grant together. With them, the grants of a partition fit in one message. */
export const GRANT_PATTERNS_MAX = 256;
export const GRANT_PATTERN_BYTES_MAX = 8 * 1024;
export const LEG_SOURCES_MAX = 16;
export const BUDGET_GROUPS_MAX = 4;
/** The form of an IANA name. It excludes offsets, which only some versions of Node.js accept. */
export const TIME_ZONE_NAME = /^[A-Za-z][\w+/-]{0,63}$/;
/** No transaction has more legs. */
export const AMOUNTS_MAX = 0xffff;
/** The members of a source, which are numbered from 1. */
export const SOURCE_NAMES = ['account', 'atMost', 'keep'] as const;
/** The largest value of a field of the type `count`. */
export const COUNT_VALUE_MAX = 2 ** 32 - 1;
/** The encoding of the limit `null`. */
export const NO_LIMIT = 'none';
/** The members of a field of the type `bounds`, which are numbered from 1. */
export const BOUND_NAMES = ['eq', 'gte', 'lte'] as const;

/**
 * A new type needs a case in the generator, the SDK's validation, the writer, the parser and the HTTP schemas. A `flag`
 * is always optional, and false equals absent. A `duration` is in milliseconds, and a `time` in milliseconds since
 * 1970. A `key` is an idempotency key. `bounds` are one to three signed amounts. `patterns` are a list of account ids
 * and prefixes, `names` a list of key prefixes, and `tagNames` a list of tag names. An empty one equals absent.
 * `amounts` and `sources` are lists that must not be empty. `groups` are account ids, and differ from absent if empty.
 */
export type FieldType =
  | 'accountId'
  | 'holdId'
  | 'asset'
  | 'name'
  | 'patterns'
  | 'names'
  | 'tagNames'
  | 'count'
  | 'amount'
  | 'amounts'
  | 'sources'
  | 'signedAmount'
  | 'bounds'
  | 'limit'
  | 'budget'
  | 'groups'
  | 'metadata'
  | 'flag'
  | 'duration'
  | 'time'
  | 'key';

/** The value of a field in a `WireAccountOperation`. */
export type FieldValue =
  | ByteString
  | readonly ByteString[]
  | bigint
  | number
  | boolean
  | WireKey
  | AmountBounds
  | Budget
  | readonly bigint[]
  | readonly LegSource[]
  | null
  | undefined;

export type FieldValues = Readonly<Record<string, FieldValue>>;
/** Quotes the name of a field for an error message. */
export type Quote = (name: string) => string;

export interface Documented {
  /** The doc comment in the SDK. */
  readonly doc: string;
  /** The comment in client.proto, or `null` for none. Default: `doc`. */
  readonly protoDoc?: string | null;
}

export interface Enumeration<Value extends string = string> {
  /** The name of the type in the SDK, in client.proto and in /openapi.json. */
  readonly name: string;
  readonly doc: string;
  readonly httpDoc: string;
  /** Numbered from 1 in this order, so only append. */
  readonly values: Readonly<Record<Value, Documented>>;
}

interface CommonDescription extends Documented {
  /** The field number in client.proto. At most 15, because the writer assumes that a tag is one byte. */
  readonly number: number;
  /** The lowest cluster format in which a request may set the field. */
  readonly format: ClusterFormat;
  /** The lowest cluster format in which a request may omit a field that earlier formats require. */
  readonly optionalFromFormat?: ClusterFormat;
  /** An absent value is `undefined`, and is not encoded. */
  readonly optional?: true;
  /** The value of an absent field. It is not encoded either, so both forms of a request have the same digest. */
  readonly default?: FieldValue;
  /** It limits money, although its type does not show that. */
  readonly isCondition?: true;
  /** The SDK sends the idempotency key of the call for an absent value. */
  readonly defaultsToKey?: true;
  /** The property of the `WireAccountOperation`. Default: the name of the field. */
  readonly property?: string;
  /** A field that takes the place of this required text, which is then empty. */
  readonly replacedBy?: string;
  /** An earlier field that must name another account. */
  readonly differsFrom?: string;
  /** An earlier field whose value is a lower bound, if both are integers. */
  readonly notBelow?: string;
  /** An earlier field that must not be set together with this one. */
  readonly excludes?: string;
  /** The description in /openapi.json, or `null` for the general description of the type. Default: `doc`. */
  readonly httpDoc?: string | null;
}

export type FieldDescription = CommonDescription &
  ({ readonly type: FieldType } | { readonly type: 'enum'; readonly enumeration: Enumeration });

export interface OperationDescription extends Documented {
  /** The field number in the oneof of `AccountOperation`. At most 15. */
  readonly number: number;
  /** The lowest cluster format that has the operation. */
  readonly format: ClusterFormat;
  /** Whether it can post legs. It then takes a value date, and is declined in a closed period. */
  readonly posts: boolean;
  /** Whether it can change a balance or a held amount, and therefore needs an idempotency key. */
  readonly movesMoney: boolean;
  /** The type of a transaction that has only this operation. `null` if the SDK has no such call. */
  readonly defaultType: `ledgerline.account.${string}` | null;
  /** The name of the SDK's input type. */
  readonly input: string;
  /** The description in /openapi.json. Default: `doc`. */
  readonly httpDoc?: string;
  /** By their names in the SDK and in HTTP, in the order in which the references list them. */
  readonly fields: Readonly<Record<string, FieldDescription>>;
  /** Returns the error message if the values break a rule that the fields do not describe. */
  readonly check?: (values: FieldValues, quote: Quote) => string | undefined;
}

export type Field = FieldDescription & { readonly name: string; readonly property: string };

/** The fields of an operation in the order of their numbers. */
export function fieldsOf({ fields }: OperationDescription): Field[] {
  return Object.entries(fields)
    .map(([name, field]) => ({ ...field, name, property: field.property ?? name }))
    .sort((left, right) => left.number - right.number);
}

/** Moves the fields of these types to the front. The order decides which of several errors is reported. */
export function withTypesFirst(fields: readonly Field[], types: readonly Field['type'][]): Field[] {
  return fields.toSorted((left, right) => Number(types.includes(right.type)) - Number(types.includes(left.type)));
}

export function isRequired(field: FieldDescription): boolean {
  return field.type !== 'flag' && field.optional === undefined && field.default === undefined;
}

const MONEY_TYPES: readonly Field['type'][] = ['amount', 'amounts', 'signedAmount', 'sources', 'bounds', 'limit', 'budget', 'groups'];

/** Whether omitting the field can lift a limit on money. An empty value is then a mistake, also in its members. */
export function limitsMoney(field: FieldDescription): boolean {
  return (field.isCondition ?? MONEY_TYPES.includes(field.type)) && !isRequired(field);
}

export function absentValue(field: FieldDescription): FieldValue {
  if (field.replacedBy !== undefined) return '';
  return field.type === 'flag' ? false : field.default;
}

export function isSet(value: FieldValue): boolean {
  return value !== undefined && value !== false;
}

/** The values of an enumeration, each at the index of its number. */
export function numberedValues<Value extends string>({ values }: Enumeration<Value>): readonly (Value | undefined)[] {
  return [undefined, ...(Object.keys(values) as Value[])];
}

/** The name of a field in client.proto. */
export function protoName(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** Joins names for a message: `a, b or c`. */
export function listed(names: readonly string[], conjunction: 'and' | 'or'): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${conjunction} ${names.at(-1)}`;
}
