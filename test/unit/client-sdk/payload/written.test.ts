// What is written for a payload: the caller's input without the fields that its schema strips.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { describe, test } from 'node:test';
import { Ledgerline, type PayloadSchema } from '@ledgerline/client';
import { z } from 'zod';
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
        assert.deepEqual([code, outcome, message.includes(`\`${field}\``)], ['INVALID', 'none', true]);
      }
      assert.equal(await ledger.committedOffset(), 0);
    }
  });

  test('may set a field whose default is the time, but may not leave it out later', async () => {
    await using ledger = await Ledgerline.connect(url, { types: { t: z.object({ at: z.number().default(Date.now) }) } });
    assert.equal((await ledger.submit({ type: 't', payload: { at: 1 } })).offset, 1);
    assert.equal((await failureOf(ledger.submit({ type: 't', payload: {} }))).code, 'INVALID');
  });
});
