// The form in which the importer compares the content of two records.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { trimmed, withoutPadding } from '../../../../../cmd/import/records/import-key.ts';
import { runsOf } from '../../../../support/property-runs.ts';

test('a string has one form, whatever its padding and its escapes', () => {
  const written = fc.constantFrom('a', ' ', '\u00a0', '\u200b', '\\t', '\\"', '\\/', '\\u0061', '\ud800', '😀', ',', ':');
  const hasOneForm = (parts: string[]): void => {
    const string = `"${parts.join('')}"`;
    assert.equal(withoutPadding(`{"n":${string}}`), JSON.stringify({ n: trimmed(JSON.parse(string)) }));
  };
  fc.assert(fc.property(fc.array(written, { maxLength: 4 }), hasOneForm), { seed: 1, numRuns: runsOf(2000) });
});
