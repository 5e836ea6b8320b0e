// The request fields of each account operation, from its description. A valid value is an argument for the SDK.
import type { AccountKey, AccountLegInput, AccountOpen, AccountSourcedLeg } from '@ledgerline/client';
import { z } from 'zod';
import {
  BUDGET_GROUPS_MAX,
  COUNT_VALUE_MAX,
  type FieldDescription,
  isRequired,
  LEG_SOURCES_MAX,
  OPERATIONS,
  type OperationKind,
} from '#protocol';
import { accountId, amount, balanceLimit, base64, generatedKey, instant, list, metadata, signedAmount, text } from './fields.ts';
import { Problem } from './problem.ts';
import { enumerationSchema } from './response-schemas.ts';

/** The most accounts, legs or locks in one request. The cluster can have lower limits. */
export const COUNT_MAX = 0xffff;

type Shape<Input> = {
  [Name in keyof Input]-?: undefined extends Input[Name] ? z.ZodOptional<z.ZodType<Input[Name]>> : z.ZodType<Input[Name]>;
};

const key = z.union([text, z.strictObject({ base64 }), z.strictObject({ generated: generatedKey })]).meta({ 'x-ledgerline-type': 'key' });

const bounds = z
  .strictObject({ eq: signedAmount, gte: signedAmount, lte: signedAmount })
  .partial()
  .meta({ id: 'AmountBounds', description: 'At least one bound. `gte` and `lte` are inclusive.' });

const source = z
  .strictObject({
    account: accountId,
    atMost: amount.optional().describe('The most that it gives. Default: no limit.'),
    keep: signedAmount.optional().describe('The available balance that it keeps, which may be negative. Its `min` applies too.'),
  })
  .meta({ id: 'Source', description: 'An account from which a leg draws. It gives nothing while it is frozen or closed.' });

const budget = z
  .strictObject({
    day: amount.optional().describe('The amount for each date. Default: no limit.'),
    week: amount.optional().describe('The amount for each week from Monday. Default: no limit.'),
    month: amount.optional().describe('The amount for each month. Default: no limit.'),
    timeZone: z.string().optional().describe('The IANA name of the zone in which periods begin. Default: `UTC`.'),
  })
  .meta({ id: 'BudgetRequest', description: 'The most that may be spent in each kind of calendar period. It needs at least one amount.' });
const none = z.literal('none');

function keyOf(given: z.infer<typeof key>): AccountKey {
  if (typeof given === 'string') return given;
  return 'base64' in given ? Buffer.from(given.base64, 'base64') : { generated: Buffer.from(given.generated, 'hex') };
}

/** Some generated clients send `[]` for an unset list. As an absent field, it could make a partial refund whole. */
function nonEmptyList(item: z.ZodType, max: number, advice = 'send at least one element'): z.ZodType {
  return list(item, max)
    .refine((items) => items.length > 0, `is empty: ${advice}, or omit the field`)
    .meta({ minItems: 1 });
}

function valueSchema(field: FieldDescription): z.ZodType {
  const { doc, httpDoc = doc } = field;
  const described = <Schema extends z.ZodType>(schema: Schema): Schema => (httpDoc === null ? schema : schema.describe(httpDoc));
  switch (field.type) {
    case 'accountId':
      return described(accountId);
    case 'holdId':
    case 'asset':
    case 'name':
      return described(z.string());
    case 'patterns':
    case 'names':
    case 'tagNames':
      return described(list(z.string(), COUNT_MAX));
    case 'count':
      return described(z.int().min(0).max(COUNT_VALUE_MAX).meta({ format: 'int64' }));
    case 'metadata':
      return described(metadata);
    case 'amount':
      return described(amount);
    case 'amounts':
      return described(nonEmptyList(amount, COUNT_MAX));
    case 'sources':
      return described(nonEmptyList(source, LEG_SOURCES_MAX));
    case 'signedAmount':
      return described(signedAmount);
    case 'bounds':
      return described(bounds);
    case 'limit':
      return balanceLimit(httpDoc ?? 'A limit, or `none`.');
    case 'budget':
      return described(z.union([budget, none])).transform((given) => (given === 'none' ? null : given));
    case 'groups':
      return described(z.union([nonEmptyList(accountId, BUDGET_GROUPS_MAX, 'send "none" for no groups'), none])).transform((given) =>
        given === 'none' ? [] : given,
      );
    case 'flag':
      return described(z.boolean());
    case 'duration':
      return described(z.int().min(1, 'expected at least 1, or omit the field for a hold that never expires').meta({ format: 'int64' }));
    case 'time':
      return described(instant);
    case 'enum':
      return described(enumerationSchema(field.enumeration));
    case 'key':
      return described(key).transform(keyOf);
  }
}

/** `Input` is the SDK's type of the operation, which is generated from the same description. */
export function operationShape<Input>(kind: OperationKind): Shape<Input> {
  const entries = Object.entries(OPERATIONS[kind].fields).map(([name, field]) => {
    const schema = valueSchema(field);
    return [name, isRequired(field) && (field.defaultsToKey ?? field.replacedBy) === undefined ? schema : schema.optional()];
  });
  return Object.fromEntries(entries);
}

export const NewAccount = z
  .strictObject(operationShape<AccountOpen>('open'))
  .meta({ id: 'NewAccount', description: 'An account to open.' });

const LegRequest = z
  .strictObject(operationShape<Partial<AccountLegInput & AccountSourcedLeg>>('leg'))
  .meta({ id: 'LegRequest', description: 'A movement between two accounts with the same asset. It has either `from` or `sources`.' });
export const transferShape = { ...LegRequest.partial().shape, legs: list(LegRequest, COUNT_MAX).optional() };
export const TRANSFER_DOC =
  'Either `from`, `to` and `amount`, or `legs`, which apply atomically and in order. `sources` can replace `from`.';

/** `force` beside `legs` applies to all of them. */
const LEG_FIELDS = LegRequest.keyof().exclude(['force']).options;

export function checkTransfer(body: z.infer<z.ZodObject<typeof transferShape>>): void {
  const { sources, from = sources, to, amount, legs } = body;
  if (legs === undefined && from !== undefined && to !== undefined && amount !== undefined) return;
  const incomplete = legs?.findIndex((leg) => (leg.from ?? leg.sources) === undefined) ?? -1;
  if (incomplete >= 0)
    throw new Problem('INVALID', `the field \`legs[${incomplete}].from\` is missing`, { hint: 'give each leg `from` or `sources`' });
  if (legs !== undefined && LEG_FIELDS.every((name) => body[name] === undefined)) return;
  const missing = from === undefined ? 'from' : to === undefined ? 'to' : 'amount';
  const detail = legs === undefined ? `the field \`${missing}\` is missing` : 'the transfer has both `legs` and the fields of a single leg';
  throw new Problem('INVALID', detail, { hint: 'send either `from`, `to` and `amount`, or `legs`. `sources` can replace `from`' });
}
