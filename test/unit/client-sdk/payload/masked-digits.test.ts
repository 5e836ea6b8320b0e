// A write is refused if its schema hides a long number that the log would keep.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';
import { Payloads } from '#client-sdk/dist/src/payload/payloads.js';

const CARD = '4242424242424242';
const mask = (text: string) => `****${text.slice(-4)}`;
const masked = z.string().transform(mask);
const isLuhn = (text: string) =>
  [...text].reverse().reduce((sum, digit, at) => sum + (at % 2 ? Math.floor((Number(digit) * 11) / 5) % 10 : Number(digit)), 0) % 10 === 0;
const checked = z.string().refine(isLuhn);
const record = z.record(z.string(), z.number());
const withKeys = (rename: (key: string) => string) =>
  record.transform((given) => Object.fromEntries(Object.entries(given).map(([key, value]) => [rename(key), value])));

class Private {
  readonly #text: string;
  constructor(text: string) {
    this.#text = text;
  }
  toString(): string {
    return this.#text;
  }
}

const REFUSED: Record<string, readonly [z.ZodType, unknown]> = {
  'twelve digits': [masked, '501800000009'],
  groups: [z.object({ card: masked }), { card: '4242 4242-4242 4242' }],
  'groups that were pasted': [masked, '4242\u00a04242\u202f4242\u20134242'],
  'wide gaps': [masked, '4242 - 4242  4242 - 4242'],
  slashes: [masked, '4242/4242/4242/4242'],
  'slashes with spaces': [masked, '3782 / 822463 / 10005'],
  'the key of a record': [z.object({ limits: withKeys(mask) }), { limits: { other: 1, [CARD]: 5, last: 2 } }],
  'a key that its own schema masks': [z.record(masked, z.object({})), { '4242/4242/4242/4242': {} }],
  'a key with a check digit': [z.record(checked.transform(mask), z.null()), { [CARD]: null }],
  'a dropped key': [record.transform(Object.values), { [CARD]: 5 }],
  'the digest of a key': [withKeys((key) => hash('sha256', key)), { [CARD]: 5 }],
  'a value under a number': [z.record(z.string(), masked), { '555555738192': CARD }],
  'a list': [z.object({ cards: z.array(z.object({ number: masked })) }), { cards: [{ number: '' }, { number: CARD }] }],
  'a check digit': [checked.transform(mask), CARD],
  'the first six digits too': [z.string().transform((text) => text.slice(0, 6) + mask(text)), CARD],
  'the first six, with a check digit': [
    checked.transform((text) => text.slice(0, 6) + mask(text)),
    `555555738192444${luhnDigit('555555738192444')}`,
  ],
  'another name': [z.object({ card: z.string() }).transform(({ card }) => ({ last4: card.slice(-4) })), { card: CARD }],
  'a dropped field': [z.object({ card: z.string(), id: z.string() }).transform(({ id }) => ({ id })), { card: CARD, id: 'a' }],
  'a sentence': [z.string().transform((text) => text.replace(/\d{12}/, '*')), `paid with ${CARD} today`],
  'an IBAN': [masked, 'DE89370400440532013000'],
  'a digest': [z.string().transform((text) => hash('sha256', text)), CARD],
};
const ACCEPTED: Record<string, readonly [z.ZodType, unknown]> = {
  'eleven digits': [masked, '50180000009'],
  'no transform': [z.object({ card: z.string() }), { card: CARD }],
  'a stripped field': [z.object({ id: z.string() }), { id: 'a', card: CARD }],
  'an amount': [z.string().transform(BigInt), '000123456789012345'],
  'a rounded number': [z.string().transform(Number), '12345678901234567890'],
  'a time': [z.string().transform((text) => new Date(Number(text.slice(0, 13)))), '1767225600123456789'],
  'a range of dates': [z.string().transform((text) => text.split(' - ').map((day) => new Date(day))), '2026-01-31 - 2026-12-01'],
  'the year of a path': [z.string().transform((text) => text.slice(0, 4)), '2026/01/31/14/03/59'],
  'removed slashes': [z.string().transform((text) => text.replaceAll('/', '')), '4242/4242/4242/4242'],
  'an unchanged key': [record, { [CARD]: 5 }],
  'a stripped key': [z.object({ id: z.string() }), { id: 'a', [CARD]: 5 }],
  'a key in a map': [record.transform((given) => new Map(Object.entries(given))), { [CARD]: 5 }],
  'a key in another base': [withKeys((key) => BigInt(key).toString(36)), { [CARD]: 5 }],
  'another base': [z.string().transform((text) => BigInt(text).toString(36)), CARD],
  'removed spaces': [z.string().transform((text) => text.replaceAll(' ', '')), '4242 4242 4242 4242'],
  parts: [checked.transform((text) => [text.slice(0, 8), text.slice(8)]), CARD],
  'a private field': [z.string().transform((text) => new Private(text)), CARD],
  'a shortened UUID': [z.string().transform((text) => text.slice(0, 8)), '550e8400-e29b-41d4-a716-446655440000'],
};

function luhnDigit(digits: string): string {
  return [...'0123456789'].find((digit) => isLuhn(digits + digit)) ?? assert.fail();
}

test('a schema may convert a long number, but not hide most of it', () => {
  const encode = ([schema, payload]: readonly [z.ZodType, unknown]) => new Payloads({ sale: schema }).textOf('sale', payload);
  for (const [name, sample] of Object.entries(REFUSED)) assert.throws(() => encode(sample), { message: /^\D*hides a long number/ }, name);
  for (const [name, sample] of Object.entries(ACCEPTED)) assert.doesNotThrow(() => encode(sample), name);
});

test('every write refuses it with an unknown outcome, and accepts the masked number under the same key', async () => {
  await using testing = await memoryLedger({ types: { sale: z.object({ card: masked }) } });
  const { ledger } = testing;
  const accounts = ledger.accounts();
  const { offset } = await accounts.open(['a', 'b'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const sale = { type: 'sale', key: 'sale', payload: { card: CARD } } as const;
  const transfer = { ...sale, from: 'a', to: 'b', amount: 1n };
  const writes = [
    () => ledger.submit(sale),
    () => accounts.transfer(transfer),
    () => accounts.transferMany([transfer]).then(([result]) => (result?.ok === false ? Promise.reject(result.error) : result)),
    () => ledger.transact({ type: 'sale', key: 'sale' }, (decision) => void decision.payload(sale.payload)),
  ];
  for (const write of writes) await assert.rejects(write, { code: 'INVALID', outcome: 'unknown', hint: /keep the key/ }, String(write));
  assert.equal(await ledger.committedOffset(), offset);
  await accounts.transfer({ ...transfer, payload: { card: mask(CARD) } });
});
