// Payloads round-trip exactly, or are rejected before anything is sent.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { decodeJson, encodeJson } from '#client-sdk/dist/src/payload/json.js';
import { runsOf } from '../../../support/property-runs.ts';

test('a payload round-trips, with integers of any size', () => {
  const payload = { amount: 9007199254740993n, fee: 0.1, to: ['bob', null, true, { '': -5n }], 'a "b"': 'é\u2028' };
  assert.deepEqual(decodeJson(encodeJson(payload)), payload);
  assert.equal(encodeJson({ amount: 5n }), '{"amount":{"$bigint":"5"}}');
});

test('any value round-trips or is rejected', () => {
  const values = fc.anything({ withBigInt: true, withDate: true, withMap: true, withNullPrototype: true, withSparseArray: true });
  const check = fc.property(values, (value) => {
    let text: string;
    try {
      text = encodeJson(value);
    } catch (error) {
      assert.equal(Reflect.get(Object(error), 'code'), 'INVALID');
      return;
    }
    assert.equal(encodeJson(decodeJson(text)), text);
    assert.deepEqual(withoutUndefined(decodeJson(text)), withoutUndefined(value));
  });
  fc.assert(check, { seed: 11, numRuns: runsOf(2_000) });
});

/** Normalizes a value as JSON does: no undefined fields, no -0, and only plain objects. */
function withoutUndefined(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutUndefined);
  if (value === 0) return 0;
  if (typeof value !== 'object' || value === null) return value;
  return new Map(
    Object.entries(value)
      .filter(([, field]) => field !== undefined)
      .map(([name, field]) => [name, withoutUndefined(field)]),
  );
}

test('a value that JSON would alter is rejected with its path', () => {
  const circle: Record<string, unknown> = {};
  circle.self = circle;
  for (const [value, message] of [
    [undefined, /missing/],
    [{ amount: Number.NaN }, /`amount` is NaN/],
    [{ amount: 2 ** 53 }, /`amount` is 9007199254740992.*bigint/],
    [{ at: new Date(0) }, /`at` is .*string/],
    [{ ids: new Set([1]) }, /`ids`/],
    [{ ids: [undefined] }, /list is undefined/],
    [{ call: () => 0 }, /`call`/],
    [{ $bigint: '5' }, /reserved/],
    [circle, /refers to itself/],
  ] as const)
    assert.throws(() => encodeJson(value), { code: 'INVALID', message });
});

test('a bigint is decoded at the root, under an escaped name, and in a field named __proto__', () => {
  assert.equal(decodeJson('{"\\u0024bigint":"5"}'), 5n);
  assert.deepEqual(Object.entries(Object(decodeJson('{"__proto__":{"$bigint":"5"}}'))), [['__proto__', 5n]]);
});

test('text that the encoder never produces is not a valid payload', () => {
  for (const text of ['', '{', '{"$bigint":5}', '{"$bigint":"05"}', '{"$bigint":"5","a":1}', '{"$bigint":"0x5"}'])
    assert.throws(() => decodeJson(text), SyntaxError);
});
