// CSV parsing: real-world quoting, all line endings, and the starting line number of each row.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { BrokenRowError } from '../../../../../cmd/import/formats/broken-row.ts';
import { csvRows } from '../../../../../cmd/import/formats/csv-reader.ts';
import { imported } from '../imported.ts';

async function read(parts: readonly string[], separator: string): Promise<string[]> {
  const found: string[] = [];
  try {
    for await (const batch of csvRows(Readable.from(parts), { separator, line: 1 }))
      for (const { line, cells } of batch) found.push(`${line}: ${cells.join('|')}`);
  } catch (error) {
    if (!(error instanceof BrokenRowError)) throw error;
    found.push(`${error.line}! ${error.message.replace(/ \(.*/, '')}`);
  }
  return found;
}

/** Returns `LINE: cells` for each row, and checks that the result is independent of chunk boundaries. */
async function rows(text: string, separator = ','): Promise<string[]> {
  const whole = await read([text], separator);
  for (const size of [1, 5]) assert.deepEqual(await read(text.match(new RegExp(`[^]{1,${size}}`, 'g')) ?? [], separator), whole);
  return whole;
}

test('CR LF, LF and CR each end a row, even when mixed in one file', async () => {
  assert.deepEqual(await rows('a,1\nb,2\r\nc,3\rd,4'), ['1: a|1', '2: b|2', '3: c|3', '4: d|4']);
});

test('a row is numbered by the line it starts on', async () => {
  assert.deepEqual(await rows('a,"two\nlines"\r\n\r\nb,"x\r\ny\rz"\nc,'), ['1: a|two\nlines', '3: ', '4: b|x\r\ny\rz', '7: c|']);
});

test('a quote is literal unless it opens or closes a cell', async () => {
  assert.deepEqual(await rows('Monitor 24" black,5"\n'), ['1: Monitor 24" black|5"']);
  assert.deepEqual(await rows('a, "Coffee, two" ,b\n'), ['1: a|Coffee, two|b']);
  assert.deepEqual(await rows('"Kauf "Edeka" Markt",5\n'), ['1: Kauf "Edeka" Markt|5']);
  assert.deepEqual(await rows('"a ""b""",""\n'), ['1: a "b"|']);
  assert.deepEqual(await rows('="0012",5\n'), ['1: 0012|5']);
});

test('spaces around an unquoted cell are preserved', async () => {
  assert.deepEqual(await rows('a, 5 ,\t\n'), ['1: a| 5 |\t']);
});

test('quotes that may have swallowed a row stop the parser', async () => {
  assert.deepEqual(await rows('a,1\nb,"x\nc,3\n'), ['1: a|1', '2! a quoted cell has no closing quote']);
  assert.deepEqual(await rows('a,"x,1\nb,"y",2\n'), ['1! a cell has unbalanced quotes']);
});

test('the byte-order mark of a concatenated file is dropped', async () => {
  assert.deepEqual(await rows('\ufeffid,x\n\ufeff"id",x\n'), ['1: id|x', '2: id|x']);
});

test('a row too large for any cluster stops the parser', async () => {
  assert.deepEqual(await read(['x'.repeat(4 * 1024 * 1024 + 2)], ','), ['1! a row of more than 4194304 bytes']);
});

test('loose quotes that leave the end of a cell unclear stop the parser', async () => {
  const cases = [
    ['"Kauf "Edeka" Markt, Berlin",5', ','],
    ['a, "two\nlines"', ','],
    ['a  "b"', ' '],
    ['a§ "b"', '§'],
  ] as const;
  for (const [text, separator] of cases) assert.deepEqual(await rows(text, separator), ['1! a cell has unbalanced quotes'], text);
  assert.deepEqual(await rows('a "b c" d', ' '), ['1: a|b c|d']);
  assert.deepEqual(await rows('a§"b"', '§'), ['1: a|b']);
});

test('a header with such quotes is not passed over for a later one', async () => {
  await assert.rejects(imported('id,"K "E" M, B"\n1,a\nid,t\n2,b\n'), /line 1: a cell has unbalanced quotes/);
});

test('nor is it passed over if another separator splits it, as a title may be', async () => {
  for (const header of ['id,\u00a0"K" E,\t"x"', '"ID","K "E" M, B"\tx,y', 'id,"K "E" M, B";x,y'])
    await assert.rejects(imported(`${header}\n1,a,b\nid,t,u\n2,b,c\n`), /line 1: a cell has unbalanced quotes/, header);
  assert.deepEqual((await imported('"Valid";"K, B"\nid;t\n2;b\n')).lines, ['2 {"id":"2","t":"b"}']);
});

// Each line of the fixture has a file of random odd cells and line endings, its key fields, and the keys and data that
// the parser of 0.8.0 gave, or `null` if it refused the file.
test('a file gives the keys and data of 0.8.0, or is refused', async () => {
  let same = 0;
  for (const line of readFileSync('test/fixtures/csv-keys.ndjson', 'utf8').trimEnd().split('\n')) {
    const [content, keyField, expected]: [string, string[], string[] | null] = JSON.parse(line);
    const found = await imported(content, { name: 'a.csv', keyField, skipBad: true, equalRows: 'count' }).then(
      ({ lines }) => lines.filter((text) => !/^\d+! /.test(text)),
      (error: Error) => error.message,
    );
    if (expected === null) assert.equal(typeof found, 'string', line);
    else if (typeof found === 'string') assert.match(found, /line \d+: .*quote/, line);
    else assert.deepEqual(found, expected, line);
    if (typeof found !== 'string') same++;
  }
  assert.ok(same >= 240, `${same} files were read`);
});
