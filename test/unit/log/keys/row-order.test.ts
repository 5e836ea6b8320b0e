// Sorting and merging of packed key rows, compared with a sort of objects.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeRows, sortRows } from '../../../../log/keys/row-order.ts';
import { chunksOf, keysOf, type NamedKey, packKeys, unpackKeys } from '../../../support/key-rows.ts';
import { hashedKeys, sortedById } from '../../../support/key-runs.ts';

const sorted = (keys: readonly NamedKey[]): NamedKey[] => Array.from(sortRows(packKeys(keys)), unpackKeys).flat();
const withPrefix = (keys: readonly NamedKey[], bytes: number) =>
  keys.map(({ id, record }) => ({ id: id.slice().fill(255, 0, bytes), record }));

for (const prefixBytes of [0, 3, 11]) {
  test(`rows whose ids share ${prefixBytes} bytes are sorted and merged by id`, async () => {
    const keys = withPrefix(hashedKeys(1, 9000), prefixBytes);
    const expected = packKeys(sortedById(keys));
    assert.deepEqual(packKeys(sorted(keys)), expected);
    const parts = [keys.slice(0, 1), [], keys.slice(1, 2000), keys.slice(2000)].map(sortedById);
    assert.deepEqual(packKeys(await keysOf(mergeRows(parts.map(chunksOf)))), expected);
  });
}

test('sorted groups that share a prefix are sorted among other rows', () => {
  const group = sortedById(withPrefix(hashedKeys(1, 5000), 10));
  const keys = hashedKeys(5001, 10_000).flatMap((key, at) => [key, group[at] as NamedKey]);
  assert.deepEqual(packKeys(sorted(keys)), packKeys(sortedById(keys)));
});

test('no rows sort and merge to none', async () => {
  assert.deepEqual([sorted([]), await keysOf(mergeRows([]))], [[], []]);
});

test('sorting many rows with one id is a programming error, not an endless loop', () => {
  assert.throws(() => sorted(withPrefix(hashedKeys(1, 30), 16)), /each key is put once/);
});

test('a merge that is abandoned closes its sources', async () => {
  let isClosed = false;
  async function* source(): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      yield* chunksOf(sortedById(hashedKeys(1, 1000)));
    } finally {
      isClosed = true;
    }
  }
  for await (const _ of mergeRows([source()])) break;
  assert.ok(isClosed);
});
