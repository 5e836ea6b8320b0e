// Parses and validates an account operation (client.proto, `AccountOperation`) in any valid encoding, from its
// description. rpc/protocol/leg-scanner.ts has the fast parser.
import { isUtf8 } from 'node:buffer';
import type { AmountBounds, LegSource } from '../model/account-operations.gen.ts';
import { BUDGET_PERIODS, type Budget, budgetOfFields } from '../model/budget.ts';
import {
  ACCOUNT_AMOUNT_MAX,
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_METADATA_BYTES_MAX,
  AMOUNTS_MAX,
  ASSET_BYTES_MAX,
  absentValue,
  BOUND_NAMES,
  BUDGET_GROUPS_MAX,
  COUNT_VALUE_MAX,
  type Field,
  type FieldValue,
  type FieldValues,
  HOLD_EXPIRY_MS_MAX,
  isRequired,
  isSet,
  LEG_SOURCES_MAX,
  limitsMoney,
  listed,
  NAME_BYTES_MAX,
  NO_LIMIT,
  numberedValues,
  protoName,
  SOURCE_NAMES,
  TIME_ZONE_NAME,
  withTypesFirst,
} from './account-fields.ts';
import { byOperation, OPERATION_FIELDS, OPERATIONS, type OperationKind } from './account-operations.ts';
import { checkedTime, isTagName, TAG_NAME_RULE, unzigzag } from './account-tags.ts';
import { GENERATED_KEY_BYTES, KEY_BYTES_MAX } from './codec-parts.ts';
import type { WireKey } from './messages.ts';
import { type ByteString, textOfBytes, type WireAccountOperation } from './messages-accounts.ts';
import { liftsLimit } from './unset-values.ts';
import { latin1, tag, unknownField, WIRE_BYTES, WIRE_VARINT, WireError, type WireReader } from './wire.ts';

const GENERATED_TAG = tag(1, WIRE_BYTES);
const NAMED_TAG = tag(2, WIRE_BYTES);
/** Bounds and sources are both messages of three strings. */
const MEMBER_TAGS = [1, 2, 3].map((number) => tag(number, WIRE_BYTES));
/** The strings of a budget. It and a list of groups end with the flag `none`. */
const BUDGET_TAGS = [1, 2, 3, 4].map((number) => tag(number, WIRE_BYTES));
const GROUP_TAG = tag(1, WIRE_BYTES);
const NONE_TAGS = { budget: tag(5, WIRE_VARINT), groups: tag(2, WIRE_VARINT) };
const AMOUNT = /^(?:0|[1-9][0-9]{0,38})$/;
const SIGNED_AMOUNT = /^(?:0|-?[1-9][0-9]{0,38})$/;

interface Layout {
  readonly kind: OperationKind;
  readonly tag: number;
  readonly fieldsByTag: ReadonlyMap<number, Field>;
  /** In the order of validation. */
  readonly fields: readonly Field[];
}

const LAYOUTS: readonly Layout[] = Object.values(
  byOperation(({ number }, kind) => ({
    kind,
    tag: tag(number, WIRE_BYTES),
    fieldsByTag: new Map(OPERATION_FIELDS[kind].map((field) => [tag(field.number, isVarint(field) ? WIRE_VARINT : WIRE_BYTES), field])),
    fields: withTypesFirst(OPERATION_FIELDS[kind], ['duration']),
  })),
);

function isVarint({ type }: Field): boolean {
  return type === 'flag' || type === 'count' || type === 'duration' || type === 'time' || type === 'enum';
}

function isList({ type }: Field): boolean {
  return type === 'patterns' || type === 'names' || type === 'tagNames' || type === 'amounts' || type === 'sources';
}

/** The encoded fields of one operation, by field number. The last occurrence of a field wins. */
class Occurrences {
  readonly layout: Layout;
  readonly #bytes: Uint8Array;
  /** The value of a varint, or the start of any other field. */
  readonly #values: (number | undefined)[] = [];
  readonly #ends: (number | undefined)[] = [];
  readonly #keyTags: (number | undefined)[] = [];
  /** The items of a list, the members of bounds or of a budget, or those of one source after another. */
  readonly #lists: (ByteString[] | undefined)[] = [];
  /** The names of the members of bounds, sources or a budget that are present but empty, by their place. */
  readonly emptyMembers = new Map<string, string>();

  constructor(layout: Layout, bytes: Uint8Array) {
    this.layout = layout;
    this.#bytes = bytes;
  }

  merge(reader: WireReader): void {
    while (!reader.isAtEnd) {
      const fieldTag = reader.varint();
      const field = this.layout.fieldsByTag.get(fieldTag);
      if (field === undefined) throw unknownField(`the ${this.layout.kind}`, fieldTag);
      if (field.type === 'key') this.#mergeKey(reader.field(), field);
      else if (field.type === 'bounds') this.#mergeMembers(reader.field(), field, 0);
      else if (field.type === 'sources') this.#mergeMembers(reader.field(), field, this.list(field).length);
      else if (field.type === 'budget' || field.type === 'groups') this.#mergeRemovable(reader.field(), field, NONE_TAGS[field.type]);
      else if (isList(field)) this.#appendItem(reader.view(), field);
      else if (!isVarint(field)) this.#readText(reader, field);
      else this.#values[field.number] = field.type === 'flag' ? Number(reader.boolean()) : reader.varint();
    }
  }

  /** Checks every occurrence, as other protobuf parsers do. */
  #readText(reader: WireReader, field: Field): void {
    this.#readRange(reader, field);
    let bits = 0;
    for (let at = this.#values[field.number] ?? 0; at < reader.at; at++) bits |= this.#bytes[at] as number;
    if (bits >= 0x80) checkUtf8(field, this.view(field));
  }

  #readRange(reader: WireReader, { number }: Field): void {
    const end = reader.fieldEnd();
    this.#values[number] = reader.at;
    this.#ends[number] = end;
    reader.at = end;
  }

  #mergeKey(reader: WireReader, field: Field): void {
    while (!reader.isAtEnd) {
      const keyTag = reader.varint();
      if (keyTag !== GENERATED_TAG && keyTag !== NAMED_TAG) throw unknownField(quoted(field), keyTag);
      this.#keyTags[field.number] = keyTag;
      this.#readRange(reader, field);
    }
  }

  #mergeMembers(reader: WireReader, field: Field, first: number): void {
    if (first >= LEG_SOURCES_MAX * MEMBER_TAGS.length) throw new WireError(`${quoted(field)} has more than ${LEG_SOURCES_MAX} accounts`);
    const members = this.list(field);
    this.#lists[field.number] = members;
    if (members.length === first) members.push('', '', '');
    while (!reader.isAtEnd) {
      const memberTag = reader.varint();
      if (!MEMBER_TAGS.includes(memberTag)) throw unknownField(quoted(field), memberTag);
      const at = MEMBER_TAGS.indexOf(memberTag);
      members[first + at] = latin1(checkUtf8(field, reader.view()));
      const name = `${field.name}.${(field.type === 'bounds' ? BOUND_NAMES : SOURCE_NAMES)[at]}`;
      if (members[first + at] === '') this.emptyMembers.set(`${first} ${name}`, name);
      else this.emptyMembers.delete(`${first} ${name}`);
    }
  }

  /** Merges a budget or groups. Their flag `none` becomes the value of the field. */
  #mergeRemovable(reader: WireReader, field: Field, noneTag: number): void {
    const members = this.list(field);
    this.#lists[field.number] = members;
    while (!reader.isAtEnd) {
      const memberTag = reader.varint();
      if (memberTag === noneTag) this.#values[field.number] = Number(reader.boolean());
      else if (field.type === 'groups' && memberTag === GROUP_TAG) {
        if (members.length === BUDGET_GROUPS_MAX) throw new WireError(`${quoted(field)} has more than ${BUDGET_GROUPS_MAX} accounts`);
        this.#appendItem(reader.view(), field);
      } else if (field.type === 'budget' && BUDGET_TAGS.includes(memberTag)) {
        const at = BUDGET_TAGS.indexOf(memberTag);
        members[at] = latin1(checkUtf8(field, reader.view()));
        const name = `${field.name}.${BUDGET_PERIODS[at]}`;
        if (members[at] === '' && at < BUDGET_PERIODS.length) this.emptyMembers.set(name, name);
        else this.emptyMembers.delete(name);
      } else throw unknownField(quoted(field), memberTag);
    }
  }

  #appendItem(bytes: Uint8Array, field: Field): void {
    const items = this.list(field);
    this.#lists[field.number] = items;
    const item = parseText(field, checkUtf8(field, bytes), field.type === 'names' ? NAME_BYTES_MAX : ACCOUNT_ID_BYTES_MAX);
    if (field.type === 'tagNames' && !isTagName(item))
      throw new WireError(`${quoted(field)} has ${shown(item)}: expected ${TAG_NAME_RULE}`);
    if (items.push(item) > AMOUNTS_MAX) throw new WireError(`${quoted(field)} has more than ${AMOUNTS_MAX} items`);
  }

  /** An empty string and the enum value 0 are absent too. */
  isAbsent(field: Field): boolean {
    const { number, type } = field;
    if (type === 'bounds' || type === 'budget' || type === 'groups' || isList(field)) return this.#lists[number] === undefined;
    const value = this.#values[number];
    return value === undefined || (type === 'enum' && value === 0) || (type !== 'key' && value === this.#ends[number]);
  }

  /** Whether a string is present, but empty. */
  isEmpty(field: Field): boolean {
    return !isVarint(field) && this.#values[field.number] !== undefined && this.isAbsent(field);
  }

  varint({ number }: Field): number {
    return this.#values[number] ?? 0;
  }

  view({ number }: Field): Uint8Array {
    return this.#bytes.subarray(this.#values[number] ?? 0, this.#ends[number] ?? 0);
  }

  list({ number }: Field): ByteString[] {
    return this.#lists[number] ?? [];
  }

  keyTag({ number }: Field): number | undefined {
    return this.#keyTags[number];
  }
}

interface ParseOptions {
  readonly isLogged?: boolean;
  /** Called with the name of an empty string that lifts a limit. It is parsed like an absent one. */
  readonly onEmptyLimit?: (name: string) => void;
}

/**
 * Parses the operation in the range of `reader`. The last member of the oneof wins, and consecutive occurrences of one
 * member merge. Throws WireError, whose message names the `position` of the operation. With `isLogged`, an update may
 * have all settings of its account, whose `min` an earlier update can have left above its `max`.
 */
export function parseAccountOperation(
  reader: WireReader,
  position: number,
  { isLogged = false, onEmptyLimit }: ParseOptions = {},
): WireAccountOperation {
  try {
    let found: Occurrences | undefined;
    while (!reader.isAtEnd) {
      const fieldTag = reader.varint();
      const layout = LAYOUTS.find((candidate) => candidate.tag === fieldTag);
      if (layout === undefined) throw unknownField('it', fieldTag);
      if (layout !== found?.layout) found = new Occurrences(layout, reader.bytes);
      found.merge(reader.field());
    }
    if (found === undefined) throw new WireError(`it is empty: set one of ${listed(Object.keys(OPERATION_FIELDS), 'and')}`);
    const operation = operationOf(found, { checksBounds: !isLogged || found.layout.kind !== 'update' });
    const empty = onEmptyLimit && findEmptyLimit(found, operation as FieldValues);
    if (empty !== undefined) onEmptyLimit?.(empty);
    return operation;
  } catch (cause) {
    if (cause instanceof WireError) throw new WireError(`account operation ${position}: ${cause.message}`);
    throw cause;
  }
}

function findEmptyLimit(found: Occurrences, operation: FieldValues): string | undefined {
  const { kind, fields } = found.layout;
  const [member] = found.emptyMembers.values();
  return member ?? fields.find((field) => found.isEmpty(field) && limitsMoney(field) && liftsLimit(kind, field.name, operation))?.name;
}

function operationOf(found: Occurrences, { checksBounds }: { readonly checksBounds: boolean }): WireAccountOperation {
  const { kind, fields } = found.layout;
  const operation: Record<string, FieldValue> = { kind };
  for (const field of fields) {
    const mayBeAbsent =
      !isRequired(field) || (field.replacedBy !== undefined && fields.some((one) => one.name === field.replacedBy && !found.isAbsent(one)));
    const value = mayBeAbsent && found.isAbsent(field) ? absentValue(field) : parsedValue(field, found);
    const { differsFrom, notBelow, excludes } = field;
    if (excludes !== undefined && isSet(value) && isSet(operation[excludes]))
      throw new WireError(`${quoted(field)} cannot be combined with \`${protoName(excludes)}\``);
    if (differsFrom !== undefined && value === operation[differsFrom]) {
      const id = JSON.stringify(textOfBytes(String(value)));
      throw new WireError(`\`${protoName(differsFrom)}\` and ${quoted(field)} are both ${id}: they must differ`);
    }
    const bound = notBelow === undefined || !checksBounds ? undefined : operation[notBelow];
    if (notBelow !== undefined && typeof bound === 'bigint' && typeof value === 'bigint' && value < bound)
      throw new WireError(`${quoted(field)} ${value} is below \`${protoName(notBelow)}\` ${bound}`);
    operation[field.property] = value;
  }
  const error = OPERATIONS[kind].check?.(operation, (name) => quoted({ name }));
  if (error !== undefined) throw new WireError(error);
  // The type is generated from the same description.
  return operation as WireAccountOperation;
}

function parsedValue(field: Field, found: Occurrences): FieldValue {
  switch (field.type) {
    case 'accountId':
    case 'holdId':
      return parseText(field, found.view(field), ACCOUNT_ID_BYTES_MAX);
    case 'asset':
      return parseText(field, found.view(field), ASSET_BYTES_MAX);
    case 'name':
      return parseText(field, found.view(field), NAME_BYTES_MAX);
    case 'patterns':
    case 'names':
    case 'tagNames':
      return found.list(field);
    case 'metadata': {
      const metadata = parseText(field, found.view(field), ACCOUNT_METADATA_BYTES_MAX);
      if (!isJsonObject(textOfBytes(metadata))) throw new WireError(`${quoted(field)} is not a JSON object`);
      return metadata;
    }
    case 'amount':
      return parseAmount(field, latin1(found.view(field)));
    case 'amounts':
      return found.list(field).map((text) => parseAmount(field, text));
    case 'sources':
      return parseSources(found.list(field));
    case 'signedAmount':
      return parseSigned(field, latin1(found.view(field)));
    case 'bounds':
      return parseBounds(field, found.list(field));
    case 'limit': {
      const text = latin1(found.view(field));
      return text === NO_LIMIT ? null : parseSigned(field, text, '"none", or ');
    }
    case 'budget':
      return isNone(field, found) ? null : parseBudget(field, found.list(field));
    case 'groups':
      return isNone(field, found) ? [] : found.list(field);
    case 'flag':
      return found.varint(field) === 1;
    case 'count': {
      const count = found.varint(field);
      if (count > COUNT_VALUE_MAX) throw new WireError(`${quoted(field)} is ${count}: expected at most 2^32 - 1`);
      return count;
    }
    case 'duration': {
      const ms = found.varint(field);
      if (ms > HOLD_EXPIRY_MS_MAX) throw new WireError(`${quoted(field)} is ${ms}: expected at most 2^52`);
      return ms;
    }
    case 'time':
      if (found.isAbsent(field)) throw new WireError(`${quoted(field)} is missing`);
      return checkedTime(unzigzag(found.varint(field)), quoted(field));
    case 'enum': {
      const value = numberedValues(field.enumeration)[found.varint(field)];
      if (value === undefined) throw new WireError(`${quoted(field)} ${found.varint(field)} is unknown`);
      return value;
    }
    case 'key':
      return parseKey(field, found.keyTag(field), found.view(field));
  }
}

function parseText(field: Pick<Field, 'name'>, bytes: Uint8Array, bytesMax: number): ByteString {
  if (bytes.length < 1 || bytes.length > bytesMax)
    throw new WireError(`${quoted(field)} has ${bytes.length} bytes: expected 1 to ${bytesMax}`);
  return latin1(bytes);
}

function checkUtf8(field: Field, bytes: Uint8Array): Uint8Array {
  if (!isUtf8(bytes)) throw new WireError(`${quoted(field)} is not valid UTF-8`);
  return bytes;
}

function parseAmount(field: Pick<Field, 'name'>, text: ByteString): bigint {
  const amount = AMOUNT.test(text) ? BigInt(text) : undefined;
  if (amount !== undefined && amount <= ACCOUNT_AMOUNT_MAX) return amount;
  throw new WireError(`${quoted(field)} is ${shown(text)}: expected an integer from 0 to 2^128 - 1, without a sign or leading zeros`);
}

function parseSigned(field: Pick<Field, 'name'>, text: ByteString, alternative = ''): bigint {
  const amount = SIGNED_AMOUNT.test(text) ? BigInt(text) : undefined;
  if (amount !== undefined && amount <= ACCOUNT_AMOUNT_MAX && amount >= -ACCOUNT_AMOUNT_MAX) return amount;
  throw new WireError(
    `${quoted(field)} is ${shown(text)}: expected ${alternative}an integer from -(2^128 - 1) to 2^128 - 1 without leading zeros`,
  );
}

function parseBounds(field: Field, texts: readonly ByteString[]): AmountBounds {
  if (!texts.some((text) => text !== '')) throw new WireError(`${quoted(field)} is empty: set ${listed(BOUND_NAMES, 'or')}`);
  const [eq, gte, lte] = BOUND_NAMES.map((name, at) => (texts[at] ? parseSigned({ name: `${field.name}.${name}` }, texts[at]) : undefined));
  return { eq, gte, lte };
}

/** An empty message is invalid, because a program that forgot to fill it would remove a limit. */
function isNone(field: Field, found: Occurrences): boolean {
  const hasMembers = found.list(field).some((member) => member !== '');
  if (hasMembers === (found.varint(field) === 1)) throw new WireError(`${quoted(field)} needs either \`none\` or its other fields`);
  return !hasMembers;
}

function parseBudget(field: Field, texts: readonly ByteString[]): Budget {
  const budget = budgetOfFields(texts, (digits, period) => parseAmount({ name: `${field.name}.${period}` }, digits));
  if (!BUDGET_PERIODS.some((period) => period in budget))
    throw new WireError(`${quoted(field)} has no amount: set ${listed(BUDGET_PERIODS, 'or')}`);
  if (!TIME_ZONE_NAME.test(budget.timeZone))
    throw new WireError(`\`${field.name}.time_zone\` is ${shown(budget.timeZone)}: expected an IANA name, such as Asia/Tokyo`);
  return budget;
}

function parseSources(members: readonly ByteString[]): LegSource[] {
  return Array.from({ length: members.length / MEMBER_TAGS.length }, (_, at) => {
    const [account = '', atMost, keep] = members.slice(at * MEMBER_TAGS.length);
    return {
      account: parseText({ name: `sources[${at}].account` }, Buffer.from(account, 'latin1'), ACCOUNT_ID_BYTES_MAX),
      atMost: atMost ? parseAmount({ name: `sources[${at}].atMost` }, atMost) : undefined,
      keep: keep ? parseSigned({ name: `sources[${at}].keep` }, keep) : undefined,
    };
  });
}

function parseKey(field: Field, keyTag: number | undefined, bytes: Uint8Array): WireKey {
  if (keyTag === undefined) throw new WireError(`${quoted(field)} is missing`);
  if (keyTag === GENERATED_TAG) {
    if (bytes.length !== GENERATED_KEY_BYTES) throw new WireError(`${quoted(field)}: a generated key has ${GENERATED_KEY_BYTES} bytes`);
    return { kind: 'generated', bytes };
  }
  if (bytes.length < 1 || bytes.length > KEY_BYTES_MAX)
    throw new WireError(`${quoted(field)}: a named key has 1 to ${KEY_BYTES_MAX} bytes`);
  return { kind: 'named', bytes };
}

function quoted({ name }: Pick<Field, 'name'>): string {
  return `\`${protoName(name)}\``;
}

/** Quotes an invalid value for an error message, truncated to 48 bytes. */
function shown(text: ByteString): string {
  return JSON.stringify(textOfBytes(text.length > 48 ? `${text.slice(0, 48)}...` : text));
}

function isJsonObject(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value);
  } catch {
    return false;
  }
}
