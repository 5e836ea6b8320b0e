// Payloads whose schema compares a field with the clock stay readable after that time has passed.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { Ledgerline, type PayloadSchema } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';

const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 24 * 60 * MINUTE_MS;

const future = z.number().refine((time) => time > Date.now(), 'must be in the future');
const recent = z.number().refine((time) => time <= Date.now() && time > Date.now() - 5 * MINUTE_MS);
const withoutZod: PayloadSchema = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) => (new Date(Number(value)) > new Date() ? { value } : { issues: [{ message: 'expired' }] }),
  },
};

/** Commits `at`, relative to the cluster's time, without validation. Returns a read of it that happens a year later. */
async function committed(context: TestContext, schema: PayloadSchema, atMs: number) {
  await using memory = await memoryLedger();
  const at = memory.clock.now() + atMs;
  const { offset } = await memory.ledger.submit({ type: 't', data: String(at) });
  await using reader = await Ledgerline.connect(memory.url, { types: { t: schema } });
  const transaction = await reader.get(offset);
  const read = (): unknown => {
    context.mock.timers.enable({ apis: ['Date'], now: at + YEAR_MS });
    const clock = Date;
    try {
      return Reflect.get(Object(transaction), 'payload');
    } finally {
      assert.equal(Date, clock);
      context.mock.timers.reset();
    }
  };
  return { at, read };
}

const VALID: readonly (readonly [string, PayloadSchema, number])[] = [
  ['a future time', future, 10 * MINUTE_MS],
  ['a future time that passed while the request was retried', future, -10_000],
  ['a recent time', recent, -MINUTE_MS],
  ['a recent time from a writer whose clock is ahead', recent, 30_000],
  ['a future time, checked by another library', withoutZod, 10 * MINUTE_MS],
];

for (const [name, schema, atMs] of VALID) {
  test(`${name} is readable a year later`, async (context) => {
    const { at, read } = await committed(context, schema, atMs);
    assert.equal(read(), at);
  });
}

test('a lower bound that the reader fixed at its startup does not apply to earlier commits', async (context) => {
  const startup = Date.now() + YEAR_MS / 2;
  const date = z.coerce.date().min(new Date(startup));
  for (const schema of [date.transform(Number), z.number().min(startup), future.gt(startup).pipe(z.number().min(startup))]) {
    const { at, read } = await committed(context, schema, 10 * MINUTE_MS);
    assert.equal(read(), at);
    assert.equal(schema.safeParse(at).success, false);
  }
});

test('other bounds and rules still apply beside a bound that was fixed at startup', async (context) => {
  const startup = z.number().min(Date.now() + YEAR_MS / 2);
  const schemas = [z.number().min(Date.now() - 10 * MINUTE_MS), z.number().min(Date.now() + 3 * YEAR_MS), startup.negative()];
  for (const schema of schemas) {
    assert.throws((await committed(context, schema, -20 * MINUTE_MS)).read, { name: 'PayloadError' });
  }
});

test('the transforms after a rule about the time still run', async (context) => {
  const { at, read } = await committed(context, future.transform(BigInt), MINUTE_MS);
  assert.equal(read(), BigInt(at));
});

test('a payload that was invalid when it was committed is a PayloadError', async (context) => {
  const expired = await committed(context, future, -2 * MINUTE_MS);
  assert.throws(expired.read, { name: 'PayloadError', message: /must be in the future/ });
  const negative = future.refine((time) => time < 0, 'must be negative');
  assert.throws((await committed(context, negative, MINUTE_MS)).read, { name: 'PayloadError', message: /must be negative/ });
});

test('a rule about the time that has a fallback gives the same value a year later', async (context) => {
  const schemas = [
    future.catch(0),
    z.union([future, z.number().transform(() => 0)]),
    z.number().transform((time) => (new Date(time) > new Date() ? time : 0)),
  ];
  for (const schema of schemas) {
    const { at, read } = await committed(context, schema, MINUTE_MS);
    assert.equal(read(), at);
  }
});

test('a reader sets the clock of a schema even if `Date` is frozen', async () => {
  await using memory = await memoryLedger({ startTime: new Date('2020-01-01') });
  const at = memory.clock.now() + MINUTE_MS;
  const { offset } = await memory.ledger.submit({ type: 't', data: String(at) });
  await using reader = await Ledgerline.connect(memory.url, { types: { t: future.refine(() => new Date() instanceof Date).catch(0) } });
  const transaction = await reader.get(offset);
  const original = Date;
  Reflect.set(globalThis, 'Date', Object.freeze(runInNewContext('Date')));
  try {
    assert.equal(Reflect.get(Object(transaction), 'payload'), at);
  } finally {
    Reflect.set(globalThis, 'Date', original);
  }
});
