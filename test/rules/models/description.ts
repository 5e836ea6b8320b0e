// Describes the models of the HTTP API without reference to a language, from the OpenAPI document. The emitters beside
// this file turn the description into source code.
import { limitsMoney, OPERATION_FIELDS } from '#protocol';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { ROUTES } from '../../../rpc/http/api.ts';
import { openApiDocument } from '../../../rpc/http/openapi.ts';

/** The comments give the JSON form. */
export type Scalar =
  | 'string'
  | 'boolean'
  | 'integer' // up to 2^53
  | 'amount' // a string of digits, which may be negative
  | 'limit' // an amount, or "none"; only in requests
  | 'timeMs' // milliseconds since 1970
  | 'timeText' // RFC 3339; only in requests
  | 'base64'
  | 'key' // a string, {"base64": ...} or {"generated": ...}
  | 'json'; // an object with any members

export type FieldType =
  | { readonly kind: Scalar }
  /** A string. A response can have a value that is not listed. */
  | { readonly kind: 'enum'; readonly values: readonly string[] }
  /** The keys of a map are strings. */
  | { readonly kind: 'list' | 'map'; readonly of: FieldType }
  | { readonly kind: 'model'; readonly name: string };

export interface Field {
  /** The name in JSON. */
  readonly name: string;
  /** It can be empty. */
  readonly doc: string;
  readonly type: FieldType;
  /** False if the field can be absent or null. */
  readonly isRequired: boolean;
  /**
   * Set if omitting it lifts a limit on money, so that a client must not treat null as absent. With `send`, the gateway
   * refuses it, and reports that an earlier attempt may have paid.
   */
  readonly onNull?: 'refuse' | 'send' | undefined;
  /** True if a request can send "none" instead of a value of `type`, which removes the setting. */
  readonly isRemovable?: boolean;
  /** Its row in `ADDED_RESPONSE_FIELDS`, from 1. Otherwise 0. */
  readonly revision?: number;
}

export interface Model {
  /** The name of the component in /openapi.json. */
  readonly name: string;
  readonly doc: string;
  /** No model is part of both a request and a response. */
  readonly isRequest: boolean;
  readonly fields: readonly Field[];
}

/** Returns the content of each generated file, by its path in the repository. */
export type Emitter = () => Readonly<Record<string, string>>;

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly format?: string;
  readonly contentEncoding?: string;
  readonly enum?: readonly string[];
  readonly const?: string;
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly required?: readonly string[];
  readonly 'x-ledgerline-type'?: keyof typeof MARKS;
}

const MARKS = { amount: 'amount', limit: 'limit', time: 'timeMs', key: 'key' } as const;
/** The phrases about the JSON form, which do not apply to the types of a client. */
const JSON_NOTES = [
  /, as a string of digits\. A JSON number is also accepted if it is a safe integer/,
  /, in milliseconds since 1970/,
  /^Milliseconds since 1970\./,
  / An RFC 3339 time is also accepted\./,
];

const LIMIT_NAMES = Object.values(OPERATION_FIELDS).flatMap((fields) =>
  fields.filter((field) => limitsMoney(field) && field.type !== 'limit').map(({ name }) => name),
);
/** The limits for which every release has refused null. No such call can have paid. */
const REFUSES_NULL = /^(Source\.(atMost|keep)$|Revers\w+\.amounts?$|(LegRequest|\w*Transfer\w*)\.(sources|atLeast)$)/;
/**
 * One row for each release that extends a released response, with `field` or `Model.field`. These fields come last, so
 * constructors stay valid.
 */
const ADDED_RESPONSE_FIELDS = [
  ['partlyReverses', 'reinstates', 'refundedLegs', 'reversible', 'reversalOffsets'],
  [
    ...['StatementLine.data', 'StatementLine.dataBase64'],
    ...['Account.budget', 'Account.budgetGroups', 'Account.budgetUsed', 'AccountChange.budget', 'AccountChange.budgetGroups'],
  ],
];

/** Returns the named components and all that they refer to. Each model follows those that it uses. */
export function describeModels(names: readonly string[]): Model[] {
  const { schemas } = (openApiDocument(ROUTES) as { components: { schemas: Record<string, Schema> } }).components;
  const models = new Map<string, Model>();

  function componentType(name: string): FieldType {
    const schema = defined(schemas[name], `the component ${name}`);
    if (schema.properties === undefined) return typeOf(schema);
    const fields = Object.entries(schema.properties).map(([fieldName, field]) => ({
      name: fieldName,
      doc: JSON_NOTES.reduce((doc, note) => doc.replace(note, ''), field.description ?? ''),
      type: typeOf(withoutNone(withoutNull(field))),
      isRemovable: withoutNone(field) !== field,
      isRequired: schema.required?.includes(fieldName) === true && withoutNull(field) === field,
      onNull: REFUSES_NULL.test(`${name}.${fieldName}`) ? ('refuse' as const) : isLimit(schema, fieldName) ? ('send' as const) : undefined,
      revision: ADDED_RESPONSE_FIELDS.findIndex((row) => row.includes(fieldName) || row.includes(`${name}.${fieldName}`)) + 1,
    }));
    fields.sort((a, b) => a.revision - b.revision);
    models.set(name, { name, doc: schema.description ?? '', isRequest: schema.additionalProperties === false, fields });
    return { kind: 'model', name };
  }

  function typeOf(schema: Schema): FieldType {
    const { $ref, type, items, additionalProperties: values, 'x-ledgerline-type': mark } = schema;
    if (mark !== undefined) return { kind: MARKS[mark] };
    if ($ref !== undefined) return componentType($ref.replace(/.*\//, ''));
    if (schema.enum !== undefined) return { kind: 'enum', values: schema.enum };
    if (schema.format === 'date-time') return { kind: 'timeText' };
    if (schema.contentEncoding === 'base64') return { kind: 'base64' };
    if (type === 'string' || type === 'boolean' || type === 'integer') return { kind: type };
    if (items !== undefined) return { kind: 'list', of: typeOf(items) };
    if (type !== 'object' || schema.properties !== undefined) throw new Error(`no model type describes ${JSON.stringify(schema)}`);
    return typeof values === 'object' && Object.keys(values).length > 0 ? { kind: 'map', of: typeOf(values) } : { kind: 'json' };
  }

  for (const name of names) componentType(name);
  return [...models.values()];
}

/** An optional field of a request that limits money, or an amount inside such a field. */
function isLimit({ additionalProperties, required = [], properties = {} }: Schema, name: string): boolean {
  if (additionalProperties !== false || required.includes(name)) return false;
  // A transfer needs its `amount`, unless it has `legs`.
  if (name === 'amount' && 'legs' in properties) return false;
  // A new account has no maximum or budget by default, whereas its default minimum is safe. An update keeps them all.
  if (['max', 'budget', 'budgetGroups'].includes(name)) return 'asset' in properties;
  // `status` is a condition in `require`, but a setting in `update`.
  if (name === 'status' && !('balance' in properties)) return false;
  return LIMIT_NAMES.includes(name) || properties[name]?.['x-ledgerline-type'] === 'amount';
}

/** Returns the same object unless the schema is a union with "none". */
function withoutNone(schema: Schema): Schema {
  const [first, second] = schema.anyOf ?? [];
  return first !== undefined && second?.const === 'none' ? first : schema;
}

/** Returns the same object if the schema does not allow null. */
function withoutNull(schema: Schema): Schema {
  if (Array.isArray(schema.type) && schema.type[1] === 'null') return { ...schema, type: schema.type[0] };
  const [first, second] = schema.anyOf ?? [];
  return first !== undefined && second?.type === 'null' ? first : schema;
}
