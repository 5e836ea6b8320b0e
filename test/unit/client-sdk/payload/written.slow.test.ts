// What is written for a payload: the caller's input without the fields that its schema strips.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { Ledgerline, type PayloadSchema } from '@ledgerline/client';
import { z } from 'zod';
import { literally } from '../../../support/literally.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

class Money {
  readonly #parts: unknown[];

  constructor(...parts: unknown[]) {
    this.#parts = parts;
  }

  toString(): string {
    return JSON.stringify(this.#parts);
  }
}

const cents = z.string().transform(BigInt);
const renamed = z.object({ amount: z.string() }).transform(({ amount }) => ({ cents: BigInt(amount) }));
const card = '4111';
const many = <T>(element: T): T[] => Array.from({ length: 200 }, () => element);

const today = (): string => new Date().toISOString().slice(0, 10);

/** Without the field, readers would get another value as soon as the default changes. */
const EQUAL_TO_DEFAULT: readonly (readonly [string, z.ZodType, unknown])[] = [
  ['an enum', z.enum(['EUR', 'USD']).default('EUR'), 'EUR'],
  ['a date', z.iso.date().default('2026-01-31'), '2026-01-31'],
  ['a transformed string', cents.default(0n), '0'],
  ['a number', z.number().default(1), 1],
  ['a boolean', z.boolean().default(false), false],
  ['an empty array', z.array(z.string()).default([]), []],
  ['an object', z.object({ cents }).default({ cents: 5n }), { cents: '5' }],
];

/** Name, schema, input, and what is written if that differs. */
const CASES: readonly (readonly [string, PayloadSchema, unknown, unknown?])[] = [
  [
    'nested objects and arrays',
    z.object({ a: z.array(z.object({ b: z.number() })) }),
    { card, a: [{ b: 1, c: { card } }] },
    { a: [{ b: 1 }] },
  ],
  ['the order of fields', z.object({ a: z.number(), b: z.number() }), { b: 1, card, a: 2 }, { b: 1, a: 2 }],
  ['loose objects and unknown values', z.looseObject({ note: z.unknown() }), { note: { card }, more: 1 }],
  ['records', z.record(z.string(), z.object({ cents })), { alice: { cents: '1', card } }, { alice: { cents: '1' } }],
  [
    'transformed values',
    z.object({ cents, at: z.coerce.date() }),
    { cents: '01', at: '2026-01-01', card },
    { cents: '01', at: '2026-01-01' },
  ],
  ['constant defaults', z.object({ currency: z.string().default('EUR') }), {}],
  ['a transformed value that equals its default', z.object({ fee: cents.default(0n) }), { fee: '0' }],
  ['renamed fields', renamed, { amount: '1', card }, { amount: '1' }],
  ['renamed fields of a long array', z.array(renamed), many({ amount: '1', card }), many({ amount: '1' })],
  [
    'a transform to a string',
    z.object({ a: z.object({ b: z.string() }) }).transform(({ a }) => a.b),
    { a: { b: 'x', card } },
    { a: { b: 'x' } },
  ],
  ['a stripped name that a transform adds', z.object({}).transform(() => ({ card: 'none' })), { card }, {}],
  ['an optional field that a transform drops', z.object({ cvc: z.string().optional() }).transform(() => ({})), { cvc: '123' }, {}],
  ...EQUAL_TO_DEFAULT.map(
    ([name, field, value]) =>
      [
        `a renamed field that equals its default: ${name}`,
        z.object({ given: field, cvc: z.string().optional() }).transform(({ given }) => ({ renamed: given })),
        { given: value, cvc: '123', card },
        { given: value },
      ] as const,
  ),
  ['a field that a transform needs', z.object({ card: z.string() }).transform((all) => ({ last: all.card.at(-1) })), { card }],
  ['a preprocessor that copies', z.preprocess((all) => ({ ...Object(all) }), renamed), { amount: '1', card }, { amount: '1' }],
  [
    'unions whose members use different fields',
    z.array(z.union([z.object({ kind: z.literal('card'), card: z.string() }).transform((all) => all.card), renamed])),
    [
      { kind: 'card', card },
      { amount: '1', card },
    ],
    [{ kind: 'card', card }, { amount: '1' }],
  ],
  [
    'fields that only private state holds',
    z.object({ currency: z.string().optional(), note: z.unknown().optional() }).transform((all) => new Money(all.currency, all.note)),
    { currency: 'USD', note: { a: 1 }, card },
    { currency: 'USD', note: { a: 1 } },
  ],
  [
    'fields that only a closure holds',
    z.object({ currency: z.string().optional() }).transform(({ currency }) => ({ format: () => currency })),
    { currency: 'USD', card },
    { currency: 'USD' },
  ],
];

const GENERATED: readonly (readonly [PayloadSchema, unknown, string])[] = [
  [z.object({ id: z.string().default(randomUUID) }), {}, 'id'],
  [z.object({ lines: z.array(z.object({ at: z.number().default(Date.now) })) }), { lines: [{}] }, 'lines.0.at'],
  [z.object({ at: z.date().default(() => new Date()) }), {}, 'at'],
  [z.object({}).transform(() => ({ at: new Date().toISOString() })), {}, 'at'],
  [z.object({ seconds: z.number().default(() => Math.floor(Date.now() / 1000)) }), {}, 'seconds'],
  [z.object({ day: z.string().default(today) }), {}, 'day'],
  [z.object({ year: z.number().default(() => new Date().getFullYear()) }), {}, 'year'],
  [z.object({ day: z.string().default(today), born: z.number().refine((at) => at < Date.now()) }), { born: Date.now() - 2e8 }, 'day'],
];

describe('the payload in the log', () => {
  let url: string;
  eachWithCluster(({ cluster }) => ({ url } = cluster), { nodes: 1 });

  for (const [name, schema, payload, written = payload] of CASES) {
    test(`is the input without stripped fields: ${name}`, async () => {
      await using ledger = await Ledgerline.connect(url, { types: { t: schema } });
      await ledger.submit({ type: 't', payload });
      await ledger.transact({ type: 't' }, (decision) => void decision.payload(payload));
      assert.equal(Buffer.from((await ledger.get(1))?.data ?? '').toString(), JSON.stringify(written));
      assert.deepEqual((await ledger.get(2))?.deltas, [{ kind: 'record', data: Buffer.from(JSON.stringify(written)) }]);
    });
  }

  test('is INVALID if the schema generates a field, which the error names', async () => {
    for (const [schema, payload, field] of GENERATED) {
      await using ledger = await Ledgerline.connect(url, { types: { t: schema } });
      for (const call of [
        () => ledger.submit({ type: 't', payload }),
        () => ledger.submit({ type: 't', key: 'k', payload }),
        () => ledger.transact({ type: 't', key: 'k' }, (decision) => void decision.payload(payload)),
      ]) {
        const { code, outcome, message } = await failureOf(call());
        assert.equal(code, 'INVALID');
        assert.equal(outcome, 'none');
        assert.match(message, literally(`\`${field}\``));
      }
      assert.equal(await ledger.committedOffset(), 0);
    }
  });

  test('may set a field whose default is the time, but may not leave it out later', async () => {
    await using ledger = await Ledgerline.connect(url, { types: { t: z.object({ at: z.number().default(Date.now) }) } });
    assert.equal((await ledger.submit({ type: 't', payload: { at: 1 } })).offset, 1);
    assert.equal((await failureOf(ledger.submit({ type: 't', payload: {} }))).code, 'INVALID');
  });

  test('keeps a renamed field that equals a generated default, and may not leave it out later', async () => {
    const t = z.object({ value_date: z.string().default(today) }).transform((all) => ({ valueDate: all.value_date }));
    await using ledger = await Ledgerline.connect(url, { types: { t } });
    const payload = { value_date: today() };
    await ledger.submit({ type: 't', payload });
    assert.equal(Buffer.from((await ledger.get(1))?.data ?? '').toString(), JSON.stringify(payload));
    assert.equal((await failureOf(ledger.submit({ type: 't', payload: {} }))).code, 'INVALID');
  });

  test('may be validated against the clock, which is intact afterwards', async () => {
    const original = Date;
    const at = z.coerce.date().refine((date) => Math.abs(Date.now() - date.getTime()) < 600_000);
    await using ledger = await Ledgerline.connect(url, { types: { t: z.object({ at }) } });
    assert.equal((await ledger.submit({ type: 't', payload: { at: Date.now() } })).offset, 1);
    assert.equal(Date, original);
  });

  test('is INVALID, without an unhandled rejection, if an asynchronous refinement or transform rejects', async () => {
    const outage = (): Promise<never> => Promise.reject(new Error('the database is down'));
    for (const field of [z.string().refine(outage), z.string().superRefine(outage), z.string().transform(outage)]) {
      await using ledger = await Ledgerline.connect(url, { types: { t: z.object({ account: field.optional() }) } });
      await ledger.submit({ type: 't', payload: {} });
      assert.equal((await failureOf(ledger.submit({ type: 't', payload: { account: 'a' } }))).code, 'INVALID');
      await using untyped = await Ledgerline.connect(url);
      const stored = await ledger.get((await untyped.submit({ type: 't', data: '{"account":"a"}' })).offset);
      assert.throws(() => Reflect.get(Object(stored), 'payload'), { name: 'PayloadError' });
    }
  });
});
