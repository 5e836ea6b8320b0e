// The ids of derived and ordered records are part of the disk format.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteString, bytesOf } from '#model/bytes.js';
import { declinePartId } from '../../../../consensus/accounts/derived-records.ts';
import { orderedId, TagIndexer, tagPrefix } from '../../../../consensus/accounts/ordered-records.ts';
import { toHex } from '../../../../log/format/bytes.ts';

const OFFSET = 0x1234_f678_9abc;
const TAGS = [7, 14, 17, 200].map((length) => String.fromCharCode(10, length, ...(length < 128 ? [] : [1])) + 'é'.repeat(length));

test('tag prefixes and derived ids keep their stored values', () => {
  assert.deepEqual(
    TAGS.map((tag) => toHex(bytesOf(tagPrefix(tag)))),
    ['f7275c4212b1987605ca', '989eb15ad3666ae1e212', 'de1d5b67c38654e2e821', '91f7e396c027b043d116'],
  );
  assert.equal(toHex(declinePartId(OFFSET, 0x8765_4321)), '945565eb02bc9a78f6341221436587eb');
});

test('each transaction gets one tag record for each distinct prefix', () => {
  const indexer = new TagIndexer();
  const bytes = bytesOf(['x', ...TAGS, ...TAGS, 'x'].join(''));
  for (const offset of [1, OFFSET]) {
    const ids: string[] = [];
    indexer.index(bytes, 1, bytes.length - 1, { offset, isDecline: false }, { deriveOrdered: ({ id }) => ids.push(byteString(id)) });
    assert.deepEqual(
      ids,
      TAGS.map((tag) => orderedId(tagPrefix(tag), offset)),
    );
  }
});
