// CSV parsing: real-world quoting, all line endings, and the starting line number of each row.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'csv-parse/sync';
import fc from 'fast-check';
import { BrokenRowError, CsvRows } from '../../../../../cmd/import/formats/csv-rows.ts';
import { runsOf } from '../../../../support/property-runs.ts';

/** Returns `LINE: cells` for each row, and checks that the result is independent of chunk boundaries. */
function rows(text: string, separator = ','): string[] {
  const results = [1, 5, text.length + 1].map((size) => {
    const reader = new CsvRows(separator);
    const found: string[] = [];
    const parts = text.match(new RegExp(`[^]{1,${size}}`, 'g')) ?? [];
    try {
      // Like the decoder, never splits between CR and LF.
      for (const part of parts.join('\0').replaceAll('\r\0\n', '\r\n\0').split('\0')) {
        for (const { line, cells } of reader.push(part, { isEnd: false })) found.push(`${line}: ${cells.join('|')}`);
      }
      for (const { line, cells } of reader.push('', { isEnd: true })) found.push(`${line}: ${cells.join('|')}`);
    } catch (error) {
      if (!(error instanceof BrokenRowError)) throw error;
      found.push(`${error.line}! ${error.message}`);
    }
    return found;
  });
  assert.deepEqual(results[0], results[1]);
  assert.deepEqual(results[1], results[2]);
  return results[0] ?? [];
}

test('CR LF, LF and CR each end a row, even when mixed in one file', () => {
  assert.deepEqual(rows('a,1\nb,2\r\nc,3\rd,4'), ['1: a|1', '2: b|2', '3: c|3', '4: d|4']);
});

test('a row is numbered by the line it starts on', () => {
  assert.deepEqual(rows('a,"two\nlines"\r\n\r\nb,"x\r\ny\rz"\nc,'), ['1: a|two\nlines', '3: ', '4: b|x\r\ny\rz', '7: c|']);
});

test('a quote is literal unless it opens or closes a cell', () => {
  assert.deepEqual(rows('Monitor 24" black,5"\n'), ['1: Monitor 24" black|5"']);
  assert.deepEqual(rows('a, "Coffee, two" ,b\n'), ['1: a|Coffee, two|b']);
  assert.deepEqual(rows('"Kauf "Edeka" Markt",5\n'), ['1: Kauf "Edeka" Markt|5']);
  assert.deepEqual(rows('"a ""b""",""\n'), ['1: a "b"|']);
  assert.deepEqual(rows('="0012",5\n'), ['1: 0012|5']);
});

test('spaces around an unquoted cell are preserved', () => {
  assert.deepEqual(rows('a, 5 ,\t\n'), ['1: a| 5 |\t']);
});

test('quotes that may have swallowed a row stop the parser', () => {
  assert.deepEqual(rows('a,1\nb,"x\nc,3\n'), ['1: a|1', '2! a quoted cell has no closing quote']);
  assert.deepEqual(rows('a,"x,1\nb,"y",2\n'), ['1! a cell has unbalanced quotes']);
});

test('the byte-order mark of a concatenated file is dropped', () => {
  assert.deepEqual(rows('\ufeffid,x\n\ufeff"id",x\n'), ['1: id|x', '2: id|x']);
});

test('a row too large for any cluster stops the parser', () => {
  const reader = new CsvRows(',');
  assert.throws(() => [...reader.push('x'.repeat(4 * 1024 * 1024 + 1), { isEnd: false })], /a row of more than 4194304 characters/);
});

test('what csv-parse accepts is read as csv-parse reads it', () => {
  const cell = fc.oneof(
    fc.constantFrom('a', ' b ', '', '"q,;\t|"', '"l\nm"', '"x""y"', '""', 'ü€', "it's", '1.5'),
    fc.stringMatching(/^[ -~]{0,6}$/),
  );
  const text = fc.tuple(
    fc.array(fc.array(cell, { minLength: 1, maxLength: 4 }), { minLength: 1, maxLength: 5 }),
    fc.constantFrom(',', ';', '\t'),
    fc.constantFrom('\n', '\r\n'),
  );
  let accepted = 0;
  fc.assert(
    fc.property(text, ([table, separator, lineEnd]) => {
      const content = table.map((cells) => cells.join(separator)).join(lineEnd);
      let expected: string[][];
      try {
        expected = parse(content, { delimiter: separator, relax_column_count: true, skip_empty_lines: true });
      } catch {
        return;
      }
      accepted++;
      const found = [...new CsvRows(separator).push(content, { isEnd: true })].map(({ cells }) => cells);
      assert.deepEqual(
        found.filter((cells) => cells.join('') !== ''),
        expected.filter((cells) => cells.join('') !== ''),
      );
    }),
    { seed: 1, numRuns: runsOf(1_000) },
  );
  assert.ok(accepted > runsOf(300), `${accepted} of ${runsOf(1_000)} were accepted`);
});
