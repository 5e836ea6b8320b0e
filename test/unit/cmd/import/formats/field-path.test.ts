// The path language of `import`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFieldPath, valuesAt } from '../../../../../cmd/import/formats/field-path.ts';

const line = { id: 'a1', postings: [{ account: 'x', n: 1 }, { account: 'y' }, 'odd'], map: { k1: { v: 1 }, k2: { v: 2 } } };

function at(path: string): unknown[] {
  return valuesAt(line, parseFieldPath(path));
}

test('a name selects the field of that name', () => {
  assert.deepEqual(at('id'), ['a1']);
});

test('a star selects every element of a list, and skips those without the field', () => {
  assert.deepEqual(at('postings.*.account'), ['x', 'y']);
});

test('a star selects every value of an object', () => {
  assert.deepEqual(at('map.*.v'), [1, 2]);
});

test('digits select one element of a list', () => {
  assert.deepEqual(at('postings.1.account'), ['y']);
  assert.deepEqual(at('postings.3.account'), []);
  assert.deepEqual(at('postings.01'), [{ account: 'y' }]);
});

test('a missing field yields nothing', () => {
  assert.deepEqual(at('nothing.at.all'), []);
  assert.deepEqual(at('id.length'), []);
});

test('inherited properties are not fields', () => {
  assert.deepEqual(at('toString'), []);
  assert.deepEqual(at('postings.length'), []);
  assert.deepEqual(at('__proto__'), []);
});

test('an empty name is rejected in any position', () => {
  for (const path of ['', '.', 'a.', '.a', 'a..b']) assert.throws(() => parseFieldPath(path), RangeError);
});

test('a path with too many matches is rejected', () => {
  const wide = Array.from({ length: 300 }, () => Array.from({ length: 300 }, () => 1));
  assert.throws(() => valuesAt(wide, parseFieldPath('*.*')), /more than 65536 values/);
});
