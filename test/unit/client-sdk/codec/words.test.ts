// Fields that are handled four bytes at a time, at every length and alignment, compared with loops over their bytes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeVarint } from '#client-sdk/dist/protocol/wire.js';
import { areEqualRanges, isAsciiRange, putRange, putVarint, VARINT_BYTES_MAX } from '#model/words.js';

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer);
const LENGTHS = Array.from({ length: 14 }, (_, length) => length);

test('a varint is the shortest one, around every power of two', () => {
  const values = Array.from({ length: 53 }, (_, bits) => [2 ** bits - 1, 2 ** bits, 2 ** bits + 1]).flat();
  for (const value of [...values, Number.MAX_SAFE_INTEGER]) {
    const [actual, expected] = [new Uint8Array(1 + VARINT_BYTES_MAX), new Uint8Array(1 + VARINT_BYTES_MAX)];
    assert.equal(putVarint(viewOf(actual), 1, value), writeVarint(expected, 1, value), `${value}`);
    assert.deepEqual(actual, expected);
  }
});

test('a copy changes only its range', () => {
  for (const length of LENGTHS) {
    const source = Uint8Array.from({ length: length + 2 }, (_, at) => at + 1);
    const target = new Uint8Array(length + 4);
    assert.equal(putRange(viewOf(target), 3, viewOf(source), 1, 1 + length), 3 + length);
    assert.deepEqual([...target], [0, 0, 0, ...source.subarray(1, -1), 0]);
  }
});

test('a comparison and an ASCII check see every byte of their range, and no other', () => {
  for (const length of LENGTHS) {
    for (let changed = 0; changed < length + 2; changed++) {
      const bytes = new Uint8Array(length + 2).fill(0x7f).fill(0xff, changed, changed + 1);
      const isOutside = changed === 0 || changed === length + 1;
      assert.equal(areEqualRanges(viewOf(bytes), 1, viewOf(new Uint8Array(length).fill(0x7f)), 0, length), isOutside);
      assert.equal(isAsciiRange(viewOf(bytes), 1, 1 + length), isOutside);
    }
  }
});
