// The size of a run's filter, which is part of the format, and the false positives that the documentation states.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { ID_BYTES } from '../../../../consensus/vocabulary/batch.ts';
import { KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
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
