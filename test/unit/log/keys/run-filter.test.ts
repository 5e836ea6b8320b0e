// The size and the bits of a run's filter, which are part of the format, and its documented false positive rate.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { ID_BYTES } from '../../../../consensus/vocabulary/batch.ts';
import { KEY_FLAGS_AT, KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { FilterBuilder, FilterProbe, filterBytesFor } from '../../../../log/keys/run-filter.ts';

const LARGE_RUN_KEYS = 2 ** 24;
const SAMPLE_KEYS = 2 ** 16;

/** Adds one half of the sample to a filter of this density, and returns the share of the other half that matches. */
function falsePositives(bitsPerKey: number): number {
  const ids = createHash('shake128', { outputLength: 2 * SAMPLE_KEYS * ID_BYTES }).digest();
  const filter = new Uint8Array((SAMPLE_KEYS * bitsPerKey) / 8);
  const rows = new Uint8Array(SAMPLE_KEYS * KEY_ROW_BYTES);
  for (let key = 0; key < SAMPLE_KEYS; key++) ids.copy(rows, key * KEY_ROW_BYTES, key * ID_BYTES, (key + 1) * ID_BYTES);
  new FilterBuilder(filter, 1).add(rows);
  const probe = new FilterProbe(1);
  let matches = 0;
  for (let key = 0; key < 2 * SAMPLE_KEYS; key++) {
    probe.select(ids, key * ID_BYTES);
    if (probe.pretest([{ filter }]) && probe.mayBeIn(filter)) matches++;
  }
  return matches / SAMPLE_KEYS - 1;
}

test('a filter has 14 bits for each key, and 10 in a run of 2^24 keys or more', () => {
  assert.equal(filterBytesFor(LARGE_RUN_KEYS - 1), (LARGE_RUN_KEYS * 14) / 8);
  assert.equal(filterBytesFor(LARGE_RUN_KEYS), (LARGE_RUN_KEYS * 10) / 8);
});

test('false positives are about 0.2 % with 14 bits, and 1 % with 10', () => {
  const [small, large] = [falsePositives(14), falsePositives(10)];
  assert.ok(small > 0.001 && small < 0.003, `${small}`);
  assert.ok(large > 0.005 && large < 0.0125, `${large}`);
});

test('a filter has the same bits as in version 0.2.0, and matches each of its keys', () => {
  const [keys, seed] = [1000, 0x8765_4321];
  const rows = createHash('shake128', { outputLength: keys * KEY_ROW_BYTES }).digest();
  for (let key = 0; key < keys; key++) rows[key * KEY_ROW_BYTES + KEY_FLAGS_AT] = 0;
  const filter = new Uint8Array(filterBytesFor(keys));
  new FilterBuilder(filter, seed).add(rows);
  assert.equal(createHash('sha256').update(filter).digest('hex'), '83c09cb8978fd863d95e70c3455fe61ee65c94425d6e4acfa46f2a55411f7659');
  const probe = new FilterProbe(seed);
  for (let key = 0; key < keys; key++) {
    probe.select(rows, key * KEY_ROW_BYTES);
    assert.ok(probe.pretest([{ filter }]) && probe.mayBeIn(filter));
  }
});
