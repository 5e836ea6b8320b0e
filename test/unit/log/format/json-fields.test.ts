// The readers of JSON fields reject every value of the wrong kind.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { integerAt, listOf, recordOf } from '../../../../log/format/json-fields.ts';

test('only an object is a record, and only an array is a list', () => {
  for (const value of ['text', null, []]) assert.throws(() => recordOf(value), /expected a JSON object/);
  for (const value of ['text', null, {}]) assert.throws(() => listOf(value), /expected a JSON array/);
  assert.deepEqual([recordOf({}), listOf([])], [{}, []]);
});

test('an integer field is a safe integer from zero on', () => {
  for (const index of ['1', 0.5, -1, 2 ** 53]) assert.throws(() => integerAt({ index }, 'index'), /index is not a whole number/);
  for (const index of [0, 2 ** 53 - 1]) assert.equal(integerAt({ index }, 'index'), index);
});
