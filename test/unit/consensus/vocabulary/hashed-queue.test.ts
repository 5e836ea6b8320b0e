// The queue of pending state, compared with an array.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HashedQueue } from '../../../../consensus/vocabulary/hashed-queue.ts';

interface Value {
  readonly key: number;
  readonly offset: number;
}

const hasKey = (value: Value, key: number): boolean => value.key === key;

const CASES = [
  { name: 'keys that share hashes', method: 'push', hashOf: (key: number) => key % 7 },
  { name: 'superseded keys that share buckets', method: 'supersede', hashOf: (key: number) => key * 2 ** 24 },
] as const;

for (const { name, method, hashOf } of CASES) {
  test(`finds the newest queued value of ${name} while the queue grows, wraps and drains`, () => {
    const queue = new HashedQueue<Value>();
    const model: Value[] = [];
    let state = 1;
    const below = (limit: number): number => {
      state = (state * 48_271) % 2_147_483_647;
      return state % limit;
    };
    for (let step = 0; step < 20_000; step++) {
      const pushPercent = Math.floor(step / 2000) % 2 === 0 ? 60 : 35;
      if (below(100) < pushPercent) {
        const value = { key: below(200), offset: step };
        queue[method](hashOf(value.key), value, step);
        model.push(value);
      } else assert.equal(queue.maybeShift(model[0]?.offset ?? step), model.shift());
      const key = below(200);
      const newest = model.findLast((value) => value.key === key);
      const slot = queue.find(hashOf(key), key, hasKey);
      const found = slot === undefined ? undefined : [queue.valueAt(slot), queue.offsetAt(slot)];
      assert.deepEqual(found, newest && [newest, newest.offset]);
    }
  });
}

test('removes the oldest value only for its own offset', () => {
  const queue = new HashedQueue<string>();
  assert.equal(queue.maybeShift(0), undefined);
  queue.push(1, 'first', 5);
  queue.push(1, 'second', 6);
  assert.deepEqual(
    [6, 4, 5, 5, 6].map((offset) => queue.maybeShift(offset)),
    [undefined, undefined, 'first', undefined, 'second'],
  );
});
