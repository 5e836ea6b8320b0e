// Whether a restored cluster was paused or is a drill, according to its records and its genesis.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Genesis } from '../../../../consensus/vocabulary/types.ts';
import { restoreKindIn, restoreKindOf } from '../../../../log/format/restore-kind.ts';

test('a cluster was paused, or is a drill, if any of its records says so', () => {
  assert.deepEqual(restoreKindOf({}, { wasPaused: false, isDrill: undefined }), {});
  assert.deepEqual(restoreKindOf({}, { wasPaused: true }), { wasPaused: true });
  assert.deepEqual(restoreKindOf({ isDrill: true }, { wasPaused: true, isDrill: false }), { wasPaused: true, isDrill: true });
});

test('a genesis gives the kind of its restore', () => {
  const kindOf = (fields: Pick<Genesis, 'paused' | 'drill'>) => restoreKindIn(fields as Genesis);
  assert.deepEqual(kindOf({}), {});
  assert.deepEqual(kindOf({ paused: true }), { wasPaused: true });
  assert.deepEqual(kindOf({ paused: true, drill: true }), { wasPaused: true, isDrill: true });
});
