// The table of generated keys against a plain list, and its edge cases: eviction, generations and pending keys.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { RecentKeys, type RecentKeysCopy } from '../../../../consensus/ledger/recent-keys.ts';
import { sized } from '../../../support/property-runs.ts';
import { generated } from '../../../support/submissions.ts';

const idOf = (number: number, creationOffset = 0): Uint8Array => generated(number, creationOffset).id;

function add(keys: RecentKeys, id: Uint8Array, offset: number, isVoid = false): void {
  keys.add(id, 0, offset, isVoid);
}

/** For each row: the last four bytes of the id, the offset, and whether it is a void. */
function rowsOf({ size, parts }: RecentKeysCopy): [number, number, boolean][] {
  const bytes = Buffer.concat(parts);
  assert.equal(bytes.length, size * 24);
  return Array.from({ length: size }, (_, row) => {
    const high = bytes.readUInt32LE(24 * row + 20);
    return [bytes.readUInt32BE(24 * row + 12), (high % 2 ** 31) * 2 ** 32 + bytes.readUInt32LE(24 * row + 16), high >= 2 ** 31];
  });
}

test('a key has the offset at which it was applied, and other keys have none', () => {
  const keys = new RecentKeys({ rowsMax: 4 });
  add(keys, idOf(1), 5);
  add(keys, idOf(2), 7, true);
  assert.deepEqual(
    [1, 2, 3].map((number) => keys.holderOf(idOf(number))),
    [{ offset: 5, isVoid: false, content: undefined }, { offset: 7, isVoid: true, content: undefined }, undefined],
  );
});

test('keys that differ in one bit are different keys', () => {
  const keys = new RecentKeys({ rowsMax: 200 });
  const ids = Array.from({ length: 72 }, (_, bit) => {
    const id = idOf(0);
    id[7 + (bit >> 3)] = 1 << (bit & 7);
    return id;
  });
  for (const [at, id] of ids.entries()) add(keys, id, at + 1);
  assert.deepEqual(
    ids.map((id) => keys.holderOf(id)?.offset),
    ids.map((_, at) => at + 1),
  );
  assert.equal(keys.holderOf(idOf(0)), undefined);
});

test('offsets above 32 bits are preserved, also with the void flag', () => {
  const keys = new RecentKeys({ rowsMax: 8 });
  const offsets = [2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 45 + 1, Number.MAX_SAFE_INTEGER];
  for (const [at, offset] of offsets.entries()) add(keys, idOf(at), offset, at % 2 === 0);
  assert.deepEqual(
    rowsOf(keys.copy()),
    offsets.map((offset, at) => [at, offset, at % 2 === 0]),
  );
  assert.deepEqual(
    offsets.map((_, at) => keys.holderOf(idOf(at))),
    offsets.map((offset, at) => ({ offset, isVoid: at % 2 === 0, content: undefined })),
  );
});

test('a key is copied from any position in its buffer', () => {
  const keys = new RecentKeys({ rowsMax: 4 });
  const bytes = Buffer.concat([Buffer.alloc(3, 9), idOf(1), Buffer.alloc(2, 9)]);
  keys.add(bytes, 3, 1, false);
  bytes.fill(0);
  assert.equal(keys.holderOf(idOf(1))?.offset, 1);
  assert.throws(() => keys.add(bytes, 6, 2, false), { name: 'AssertionError' });
});

test('a duplicate key, an out-of-order offset and zero capacity are rejected', () => {
  const keys = new RecentKeys({ rowsMax: 4 });
  add(keys, idOf(1), 2);
  assert.throws(() => add(keys, idOf(1), 3), /at most once/);
  assert.throws(() => add(keys, idOf(2), 2), /added in order/);
  assert.throws(() => new RecentKeys({ rowsMax: 0 }), { name: 'AssertionError' });
});

test('a pending key is applied as it was admitted, or not at all', () => {
  const keys = new RecentKeys({ rowsMax: 4 });
  keys.addPending(idOf(1), 5, false);
  keys.addPending(idOf(2), 6, true);
  assert.equal(keys.holderOf(idOf(2))?.isVoid, true);
  assert.throws(() => add(keys, idOf(3), 7), /pending keys are applied first/);
  assert.throws(() => keys.applyPending(idOf(2), 0, 5), /that was admitted/);
  assert.throws(() => keys.applyPending(idOf(1), 0, 6), /that was admitted/);
  keys.applyPending(idOf(1), 0, 5);
  keys.applyPending(idOf(2), 0, 6);
  assert.throws(() => keys.applyPending(idOf(2), 0, 7), /where one was admitted/);
  assert.equal(keys.size, 2);
});

for (const rowsMax of sized({ quick: [1_000], full: [1_000, 70_000] })) {
  test(`exactly the newest ${rowsMax} keys are kept through many evictions, whatever their creation offset`, () => {
    const keys = new RecentKeys({ rowsMax });
    const isBornLate = (number: number) => number % 2 === 0;
    const id = (number: number) => idOf(number, isBornLate(number) ? number - 1 : 0);
    for (let number = 1; number <= 3 * rowsMax; number++) add(keys, id(number), number);
    for (let number = 1; number <= 3 * rowsMax; number++) {
      assert.equal(keys.holderOf(id(number))?.offset, number <= 2 * rowsMax ? undefined : number);
    }
    assert.deepEqual([keys.size, keys.evictedOffset], [rowsMax, 2 * rowsMax]);
  });
}

test('keys agree with a plain list, whatever is applied, pending, dropped and copied', () => {
  const step = fc.record({
    what: fc.constantFrom('add', 'add', 'apply', 'apply', 'drop', 'copy'),
    count: fc.integer({ min: 1, max: 30 }),
    advance: fc.integer({ min: 1, max: 3 }),
    isLate: fc.boolean(),
  });
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 60 }), fc.array(step, { maxLength: 60, size: 'max' }), (rowsMax, steps) => {
      const keys = new RecentKeys({ rowsMax });
      const applied: [number, number, boolean][] = [];
      let pending: [number, number, boolean][] = [];
      const ids = new Map<number, Uint8Array>();
      const copies: [RecentKeysCopy, typeof applied][] = [];
      let evicted = 0;
      let offset = 0;
      for (const { what, count, advance, isLate } of steps) {
        if (what === 'drop') {
          keys.dropPending();
          pending = [];
          offset = applied.at(-1)?.[1] ?? evicted;
        } else if (what === 'copy') {
          copies.push([keys.copy(), [...applied]]);
        } else if (what === 'add') {
          for (let at = 0; at < count; at++) {
            const number = ids.size + 1;
            const id = idOf(number, isLate ? offset : 0);
            offset += advance;
            ids.set(number, id);
            pending.push([number, offset, at % 5 === 0]);
            keys.addPending(id, offset, at % 5 === 0);
          }
        } else {
          for (const row of pending.splice(0, count)) {
            keys.applyPending(ids.get(row[0]) ?? new Uint8Array(), 0, row[1]);
            applied.push(row);
            if (applied.length > rowsMax) evicted = applied.shift()?.[1] ?? 0;
          }
        }
        assert.deepEqual([keys.size, keys.evictedOffset], [applied.length, evicted]);
      }
      const known = new Map([...applied, ...pending].map(([number, at, isVoid]) => [number, { offset: at, isVoid, content: undefined }]));
      for (const [number, id] of ids) assert.deepEqual(keys.holderOf(id), known.get(number));
      for (const [copy, then] of copies) assert.deepEqual(rowsOf(copy), then);
    }),
  );
});
