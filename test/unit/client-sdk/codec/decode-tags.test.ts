// The fast path of `decodeTags` must accept and reject exactly what the general parser does.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeTags, encodeTags, readTag, type WireTag } from '#client-sdk/dist/protocol/account-tags.js';
import { WireReader } from '#client-sdk/dist/protocol/wire.js';

function parseTags(encoded: string): WireTag[] {
  const tags: WireTag[] = [];
  for (const reader = new WireReader(Buffer.from(encoded, 'latin1')); !reader.isAtEnd; tags.push(readTag(reader.field()))) reader.varint();
  return tags;
}

function outcomeOf(decode: typeof decodeTags, encoded: string): WireTag[] | string {
  try {
    return decode(encoded);
  } catch (error) {
    return String(error);
  }
}

test('tags of every length are decoded', () => {
  for (let length = 1; length <= 128; length++) {
    const tags = ['a', 'order'].map((name) => ({ name, value: 'v'.repeat(length) }));
    assert.deepEqual(decodeTags(encodeTags(tags)), tags);
  }
});

test('tags that are truncated, or have any byte replaced, are decoded as by the general parser', () => {
  const encoded = encodeTags(['a', 'bc'].map((name) => ({ name, value: '\x12\x01v' })));
  for (let at = 0; at < encoded.length; at++) {
    const replaced = Array.from({ length: 256 }, (_, code) => encoded.slice(0, at) + String.fromCharCode(code) + encoded.slice(at + 1));
    for (const damaged of [encoded.slice(0, at), ...replaced])
      assert.deepEqual(outcomeOf(decodeTags, damaged), outcomeOf(parseTags, damaged));
  }
});
