// Validates the arguments of account writes against their description, and copies them into operations. It rejects
// unknown fields: ignoring a misspelled `amount` would capture a whole hold. It throws INVALID.

import { isUtf8 } from 'node:buffer';
import type { AmountBounds, LegSource } from '../../model/account-operations.gen.ts';
import { BUDGET_PERIODS, type Budget, DEFAULT_TIME_ZONE, periodAmounts } from '../../model/budget.ts';
import {
  ACCOUNT_AMOUNT_MAX,
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_METADATA_BYTES_MAX,
  AMOUNTS_MAX,
  ASSET_BYTES_MAX,
  absentValue,
  BOUND_NAMES,
  COUNT_VALUE_MAX,
  type Field,
  type FieldValue,
  HOLD_EXPIRY_MS_MAX,
  isRequired,
  isSet,
  listed,
  NAME_BYTES_MAX,
  SOURCE_NAMES,
  TIME_ZONE_NAME,
  withTypesFirst,
} from '../../protocol/account-fields.ts';
import { byOperation, OPERATION_FIELDS, OPERATIONS, type OperationKind } from '../../protocol/account-operations.ts';
import { isTagName, TAG_NAME_RULE } from '../../protocol/account-tags.ts';
import type { WireKey } from '../../protocol/messages.ts';
import { type ByteString, byteStringOf, type WireAccountOperation } from '../../protocol/messages-accounts.ts';
import { latin1 } from '../../protocol/wire.ts';
import type { AccountBudgetInput, AccountKey, AccountLegInput, AccountOpen, AccountSource } from '../api/api-account-inputs.gen.ts';
import type { AccountSourcedLeg, AccountTransferInput } from '../api/api-accounts.ts';
import { invalid } from '../api/errors.ts';
import { checkTime } from '../input/annotations.ts';
import { checkList, checkRecord, shown } from '../input/arguments.ts';
import { checkNoEmptyLimit } from '../input/empty-limits.ts';
import { ENCODED_KEY_TEXT, hasText } from '../input/key-forms.ts';
import { isKeyHandle, partitionedKey } from '../input/keys.ts';
import { refusedWrite } from '../input/refused-write.ts';
import { bytesOf, isAscii, namedKey } from '../input/transaction-input.ts';
import { canonicalJson, hasBigint } from '../payload/json.ts';
import { invalidRefund } from './account-errors.ts';

/** The fields that an argument may have in addition to those of its operation. */
type OtherFields = readonly string[];

const NO_OTHER_FIELDS: OtherFields = [];

/** What the validation needs to know about the call. */
export interface OperationContext {
  readonly others?: OtherFields;
  /** The default id of a hold. It is `undefined` in `begin` and `transact`, which may place several holds. */
  readonly key?: AccountKey | undefined;
  /** The partition of the transaction, which a key in the operation must belong to. Default: 1. */
  readonly partition?: number;
}

const FIELD_NAMES = byOperation(({ fields }) => Object.keys(fields));
const CHECKED_FIELDS = byOperation((_, kind) => withTypesFirst(OPERATION_FIELDS[kind], ['enum', 'duration']));
/** The fields whose description refers to another field. */
const RELATED_FIELDS = byOperation((_, kind) => CHECKED_FIELDS[kind].filter((one) => one.excludes ?? one.differsFrom ?? one.notBelow));
const TRANSFER_FIELDS = [...FIELD_NAMES.leg, 'legs'];
/** Bounds the cost of parsing. The largest amount has 39 digits; the rest allows for leading zeros. */
const DIGITS_MAX = 128;

/** Returns `input`, which must be an object with no other fields than these. A field that is `undefined` is absent. */
export function checkFields<T extends object>(input: T, what: string, fields: readonly string[], others = NO_OTHER_FIELDS): T {
  for (const name in checkRecord(input, what)) {
    if (fields.includes(name) || others.includes(name) || input[name] === undefined) continue;
    const advice = name === 'partition' ? '; select it with `ledger.accounts({ partition })`' : '';
    throw invalid(`${what}: unknown field \`${name}\`: expected ${[...fields, ...others].join(', ')}${advice}`);
  }
  return input;
}

/** The operation of a call that has exactly one. */
export function singleOperation(kind: OperationKind, input: object, context: OperationContext = {}): WireAccountOperation[] {
  return [operationOf(kind, checkFields(input, kind, FIELD_NAMES[kind], context.others), kind, context)];
}

/** `others` apply only to a single account, not to the items of a list. */
export function openOperations(input: AccountOpen | readonly AccountOpen[], others = NO_OTHER_FIELDS): WireAccountOperation[] {
  if (!Array.isArray(input)) return singleOperation('open', input, { others });
  if (checkList(input, 'open').length === 0) throw invalid('open: the list of accounts is empty');
  return input.map((account, at) => operationOf('open', checkFields(account, `open[${at}]`, FIELD_NAMES.open), `open[${at}]`));
}

export function transferOperations(input: AccountTransferInput, others = NO_OTHER_FIELDS): WireAccountOperation[] {
  const { legs } = checkFields(input, 'transfer', TRANSFER_FIELDS, others);
  return legs === undefined ? [operationOf('leg', input, 'transfer')] : legOperations(input, legs);
}

function legOperations(input: AccountTransferInput, legs: readonly (AccountLegInput | AccountSourcedLeg)[]): WireAccountOperation[] {
  for (const name of FIELD_NAMES.leg)
    if (name !== 'force' && Reflect.get(input, name) !== undefined)
      throw invalid(`transfer: \`${name}\` cannot be combined with \`legs\`: put it in a leg`);
  if (checkList(legs, 'transfer: `legs`').length === 0) throw invalid('transfer: `legs` is empty');
  const force = checkFlag(input.force, 'transfer', 'force');
  return legs.map((leg, at) => {
    const what = `transfer: legs[${at}]`;
    const operation = operationOf('leg', checkFields(leg, what, FIELD_NAMES.leg), what);
    if (force && leg.upTo) throw invalid(`${what}: \`force\` cannot be combined with \`upTo\``);
    if (force && Reflect.get(leg, 'sources') !== undefined) throw invalid(`${what}: \`force\` cannot be combined with \`sources\``);
    return force && operation.kind === 'leg' ? { ...operation, force } : operation;
  });
}

/** `input` has no unknown fields. */
function operationOf(kind: OperationKind, input: object, what: string, context: OperationContext = {}): WireAccountOperation {
  const operation: Record<string, FieldValue> = { kind };
  for (const field of CHECKED_FIELDS[kind]) {
    const given = (input as Readonly<Record<string, unknown>>)[field.name];
    const isAbsent =
      given === undefined && (!isRequired(field) || (field.replacedBy !== undefined && Reflect.get(input, field.replacedBy) !== undefined));
    operation[field.property] = isAbsent ? absentValue(field) : checkValue(given, field, what, context);
  }
  for (const { name, property, differsFrom, notBelow, excludes } of RELATED_FIELDS[kind]) {
    const value = operation[property];
    if (excludes !== undefined && isSet(value) && isSet(operation[excludes]))
      throw invalid(`${what}: \`${name}\` cannot be combined with \`${excludes}\``);
    if (differsFrom !== undefined && value === operation[differsFrom])
      throw sameAccount(Reflect.get(input, name), what, [differsFrom, name]);
    const bound = notBelow === undefined ? undefined : operation[notBelow];
    if (typeof bound === 'bigint' && typeof value === 'bigint' && value < bound)
      throw invalid(`${what}: \`${name}\` (${value}) is below \`${notBelow}\` (${bound})`);
  }
  const error = OPERATIONS[kind].check?.(operation, (name) => `\`${name}\``);
  if (error !== undefined) throw (kind === 'reverse' ? invalidRefund : invalid)(`${what}: ${error}`);
  checkNoEmptyLimit(kind, input, operation, what);
  // The type is generated from the same description.
  return operation as WireAccountOperation;
}

function checkValue(value: unknown, field: Field, what: string, { key, partition = 1 }: OperationContext): FieldValue {
  const { name } = field;
  switch (field.type) {
    case 'accountId':
      return checkId(value, what, name);
    case 'holdId':
      return value === undefined && field.defaultsToKey && key !== undefined ? holdIdOf(key) : checkId(value, what, name);
    case 'asset':
      return checkText(value, what, name, ASSET_BYTES_MAX);
    case 'name':
      return value === '' && field.default === '' ? '' : checkText(value, what, name, NAME_BYTES_MAX);
    case 'patterns':
      if (!Array.isArray(value)) throw wrongValue(value, { what, name, expected: "a list of patterns, such as ['wallets:*']" });
      return Array.from(value, (pattern, at) => checkId(pattern, what, `${name}[${at}]`));
    case 'names':
      if (!Array.isArray(value)) throw wrongValue(value, { what, name, expected: "a list of key prefixes, such as ['pay:']" });
      return Array.from(value, (prefix, at) => checkText(prefix, what, `${name}[${at}]`, NAME_BYTES_MAX));
    case 'tagNames':
      if (!Array.isArray(value)) throw wrongValue(value, { what, name, expected: "a list of tag names, such as ['order']" });
      return Array.from(value, (tag, at) => checkTagName(tag, what, `${name}[${at}]`));
    case 'count':
      if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= COUNT_VALUE_MAX) return value;
      throw wrongValue(value, { what, name, expected: 'an integer from 0 to 2^32 - 1, or omit it for no limit' });
    case 'metadata':
      return checkMetadata(value as object, `${what}: \`${name}\``);
    case 'amount':
      return checkAmount(value, what, name);
    case 'amounts':
      if (!Array.isArray(value) || value.length > AMOUNTS_MAX)
        throw wrongValue(value, { what, name, expected: 'a list with one amount for each leg of the original' });
      return Array.from(value, (amount, at) => checkAmount(amount, what, `${name}[${at}]`));
    case 'sources':
      if (!Array.isArray(value)) throw wrongValue(value, { what, name, expected: "a list, such as [{ account: 'ann:cash' }]" });
      return Array.from(value, (source, at) => checkSource(source, what, `${name}[${at}]`));
    case 'signedAmount':
      return checkSigned(value, what, name);
    case 'bounds':
      return checkBounds(value as object, what, name);
    case 'limit':
      return value === null ? null : checkSigned(value, what, name, 'null for no limit, or ');
    case 'budget':
      return value === null ? null : checkBudget(value as AccountBudgetInput, what, name);
    case 'groups':
      if (!Array.isArray(value))
        throw wrongValue(value, { what, name, expected: "a list of account ids, such as ['family'], or [] for none" });
      return Array.from(value, (id, at) => checkId(id, what, `${name}[${at}]`));
    case 'flag':
      return checkFlag(value, what, name);
    case 'duration':
      if (value === 0)
        throw refusedWrite(`${what}: \`${name}\` is 0, so the hold would reserve nothing`, 'pass its lifetime, or omit it for no expiry');
      if (typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= HOLD_EXPIRY_MS_MAX) return value;
      throw wrongValue(value, { what, name, expected: 'an integer from 1 to 2^52, or omit it for no expiry' });
    case 'time':
      return checkTime(value, what, name);
    case 'enum': {
      const { values } = field.enumeration;
      if (typeof value === 'string' && Object.hasOwn(values, value)) return value;
      const choices = Object.keys(values).map((choice) => `'${choice}'`);
      throw wrongValue(value, { what, name, expected: listed(choices, 'or') });
    }
    case 'key':
      return checkOriginalKey(value as AccountKey | undefined, `${what}: \`${name}\``, partition);
  }
}

function holdIdOf(key: AccountKey): ByteString {
  const { bytes } = isKeyHandle(key) ? partitionedKey(key, undefined, key.partition ?? 1).wire : namedKey(key);
  if (!isUtf8(bytes)) throw invalid('hold: the key is not UTF-8, so it cannot be the id of the hold: pass an `id`');
  return latin1(bytes);
}

function checkOriginalKey(key: AccountKey | undefined, name: string, partition: number): WireKey {
  if (key === undefined) throw invalid(`${name} is missing: pass the key of the transaction to reverse`);
  if (!isKeyHandle(key)) return checkNotKeyText(namedKey(key, name), name);
  if (key.partition !== undefined && key.partition !== partition)
    throw invalid(`${name} is a key of partition ${shown(key.partition)}, so it cannot be reversed in partition ${partition}`);
  const { wire } = partitionedKey(key, partition, partition);
  return hasText(key) ? wire : checkNotKeyText(wire, name);
}

/** This is not the key of the call, so nothing is in doubt. */
function checkNotKeyText(key: WireKey, name: string): WireKey {
  const text = latin1(key.bytes);
  if (key.kind === 'generated' || !ENCODED_KEY_TEXT.test(text)) return key;
  throw invalid(`${name}: ${shown(text)} is only the text of a generated or binary key: pass the key itself, or its parsed JSON`);
}

function checkId(id: unknown, what: string, name: string): ByteString {
  return checkText(id, what, name, ACCOUNT_ID_BYTES_MAX);
}

function checkTagName(tag: unknown, what: string, name: string): ByteString {
  const bytes = typeof tag === 'string' ? latin1(bytesOf(tag, `${what}: \`${name}\``)) : '';
  if (!isTagName(bytes)) throw wrongValue(tag, { what, name, expected: TAG_NAME_RULE });
  return bytes;
}

function checkText(text: unknown, what: string, name: string, bytesMax: number): ByteString {
  if (typeof text !== 'string') throw wrongValue(text, { what, name, expected: 'a string' });
  const bytes = isAscii(text) ? text : latin1(bytesOf(text, `${what}: \`${name}\``));
  if (bytes.length < 1 || bytes.length > bytesMax)
    throw invalid(`${what}: \`${name}\` has ${bytes.length} bytes: expected 1 to ${bytesMax}`);
  return bytes;
}

function sameAccount(id: unknown, what: string, [first, second]: readonly [string, string]): Error {
  return invalid(`${what}: \`${first}\` and \`${second}\` are both ${shown(id)}: they must be different accounts`);
}

function checkFlag(flag: unknown, what: string, name: string): boolean {
  if (flag !== undefined && typeof flag !== 'boolean') throw wrongValue(flag, { what, name, expected: 'true or false' });
  return flag === true;
}

function checkAmount(value: unknown, what: string, name: string): bigint {
  const amount = maybeInteger(value);
  if (amount !== undefined && amount >= 0n && amount <= ACCOUNT_AMOUNT_MAX && (typeof value !== 'string' || value[0] !== '-'))
    return amount;
  const expected = 'an integer from 0 to 2^128 - 1 in the smallest unit of the asset, as a bigint, a safe integer or a string of digits';
  throw wrongValue(value, { what, name, expected });
}

function checkSigned(value: unknown, what: string, name: string, alternative = ''): bigint {
  const amount = maybeInteger(value);
  if (amount !== undefined && amount >= -ACCOUNT_AMOUNT_MAX && amount <= ACCOUNT_AMOUNT_MAX) return amount;
  const expected = `${alternative}an integer within ±(2^128 - 1) in the smallest unit of the asset, as a bigint, a safe integer or a string of digits`;
  throw wrongValue(value, { what, name, expected });
}

function checkBounds(bounds: object, what: string, name: string): AmountBounds {
  checkFields(bounds, `${what}: \`${name}\``, BOUND_NAMES);
  const [eq, gte, lte] = BOUND_NAMES.map((bound) => {
    const value: unknown = Reflect.get(bounds, bound);
    return value === undefined ? undefined : checkSigned(value, what, `${name}.${bound}`);
  });
  if ((eq ?? gte ?? lte) === undefined) throw invalid(`${what}: \`${name}\` is empty: set ${listed(BOUND_NAMES, 'or')}`);
  return { eq, gte, lte };
}

/** Only the leader's zone database decides whether the zone exists. */
function checkBudget(budget: AccountBudgetInput, what: string, name: string): Budget {
  const { timeZone = DEFAULT_TIME_ZONE } = checkFields(budget, `${what}: \`${name}\``, BUDGET_PERIODS, ['timeZone']);
  const amounts = periodAmounts((period) =>
    budget[period] === undefined ? undefined : checkAmount(budget[period], what, `${name}.${period}`),
  );
  if (Object.keys(amounts).length === 0)
    throw invalid(`${what}: \`${name}\` has no amount: set ${listed(BUDGET_PERIODS, 'or')}, or pass null for no budget`);
  if (typeof timeZone !== 'string' || !TIME_ZONE_NAME.test(timeZone))
    throw wrongValue(timeZone, { what, name: `${name}.timeZone`, expected: "an IANA name, such as 'Asia/Tokyo'" });
  return { ...amounts, timeZone };
}

function checkSource(source: AccountSource, what: string, name: string): LegSource {
  const { account, atMost, keep } = checkFields(source, `${what}: \`${name}\``, SOURCE_NAMES);
  return {
    account: checkId(account, what, `${name}.account`),
    atMost: atMost === undefined ? undefined : checkAmount(atMost, what, `${name}.atMost`),
    keep: keep === undefined ? undefined : checkSigned(keep, what, `${name}.keep`),
  };
}

/** `BigInt` alone would also accept an empty string, white space and hexadecimal. */
function maybeInteger(value: unknown): bigint | undefined {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : undefined;
  if (typeof value !== 'string' || value.length > DIGITS_MAX) return undefined;
  const start = value[0] === '-' ? 1 : 0;
  for (let at = start; at < value.length; at++) {
    const code = value.charCodeAt(at);
    if (code < 0x30 || code > 0x39) return undefined;
  }
  return value.length > start ? BigInt(value) : undefined;
}

/** The keys are sorted, so that a retry has the same content however its object was built. */
function checkMetadata(metadata: object, name: string): ByteString {
  const json = canonicalJson(checkRecord(metadata, name), name);
  if (hasBigint(json)) throw invalid(`${name} contains a bigint, which is not JSON: convert it to a string`);
  const bytes = byteStringOf(json);
  if (bytes.length > ACCOUNT_METADATA_BYTES_MAX)
    throw invalid(`${name} has ${bytes.length} bytes as JSON: at most ${ACCOUNT_METADATA_BYTES_MAX} are allowed`);
  return bytes;
}

function wrongValue(value: unknown, { what, name, expected }: Readonly<Record<'what' | 'name' | 'expected', string>>): Error {
  return invalid(`${what}: \`${name}\` is ${value === undefined ? 'missing' : shown(value)}: expected ${expected}`);
}
