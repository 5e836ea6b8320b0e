// How an import parses a file into keyed records and bad lines.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { imported } from '../imported.ts';

async function lines(content: string | Uint8Array, flags = {}): Promise<readonly string[]> {
  return (await imported(content, flags)).lines;
}

test('each NDJSON line keeps its text and its number, and empty lines are counted but skipped', async () => {
  assert.deepEqual(await lines('{"id":"a", "n": 1.10}\n\n  {"id":"b"}\r\n{"n":1}\n{"id":"c","n":9007199254740993}'), [
    'a {"id":"a", "n": 1.10}',
    'b {"id":"b"}',
    "4! no field 'id' to take the key from",
    'c {"id":"c","n":9007199254740993}',
  ]);
});

test('a line that is not a JSON object is bad, even the first', async () => {
  const found = await lines('{"a":\n{"id":1}\n[1]\nnull\n5\n{"id":2}\n');
  assert.match(found[0] ?? '', /^1! not JSON: /);
  assert.deepEqual(found.slice(1), ['1 {"id":1}', '3! not a JSON object', '4! not a JSON object', '5! not a JSON object', '2 {"id":2}']);
});

test('a line of NDJSON that is too long is bad, and the next one is read', async () => {
  const line = (bytes: number): string => `{"id":"k","a":"${'x'.repeat(bytes - 17)}"}`;
  const most = 4 * 1024 * 1024;
  const found = await lines([line(most), line(most + 1), '{"id":"b"}'].join('\n'), { chunkBytes: 65_536 });
  assert.deepEqual(
    found.map((text) => text.slice(0, 40)),
    [`k ${line(most).slice(0, 38)}`, '2! longer than 4194304 bytes', 'b {"id":"b"}'],
  );
});

test('arrays and indented objects are accepted, and each object is stored on one line with exact numbers', async () => {
  const expected = ['a {"id":"a","n":1.10,"x":" [{\\""}', 'b {"id":"b"}'];
  const [first, second] = ['{\n  "id": "a",\n  "n": 1.10,\n  "x": " [{\\""\n}', '{"id":"b"}'];
  for (const text of [`[${first},\n${second}]`, `[\r\n${first}\r\n]\r\n[${second}]`, `${first}\n${second}`]) {
    assert.deepEqual(await lines(text), expected, text);
    assert.equal((await imported(text)).read, 'JSON, UTF-8');
  }
  assert.deepEqual(await lines('{"id":"a"}\r{"id":"b"}\r'), ['a {"id":"a"}', 'b {"id":"b"}']);
});

test('a truncated array is rejected before any of it is used', async () => {
  await assert.rejects(lines('[{"id":"a"},\n{"id":"b"'), /line 2: a JSON object that is not closed: the file is truncated/);
  await assert.rejects(lines('[{"id":"a"},\n{"id":"b"}\n'), /line 3: the list is not closed: the file is truncated/);
  await assert.rejects(lines('[{"id":"a"},\n5]'), /line 2: not a list of JSON objects: "5/);
});

test('an integer of any length is a key with all its digits', async () => {
  assert.deepEqual(
    await lines('{"id":12345678901234567890,"x":"9\\""}\n{"id":12345678901234567891}\n{"id":-12345678901234567890}\n{"id":1e20}'),
    [
      '12345678901234567890 {"id":12345678901234567890,"x":"9\\""}',
      '12345678901234567891 {"id":12345678901234567891}',
      '-12345678901234567890 {"id":-12345678901234567890}',
      "4! the key in 'id' is 100000000000000000000, neither a string nor a whole number",
    ],
  );
});

test('a CSV row becomes an object of strings in column order', async () => {
  assert.deepEqual(await lines('id,cents\na,007\n"b ""x""","1,5"\n'), [
    'a {"id":"a","cents":"007"}',
    'b "x" {"id":"b \\"x\\"","cents":"1,5"}',
  ]);
});

test('a row with too few or too many cells is bad and parsing continues, and blank rows are ignored', async () => {
  const fix = '(quote a value that contains the separator, or add the missing column to the header)';
  assert.deepEqual(await lines('id,t\n1\n2,x\n3,y,z\n,\n4,u,,\n\n'), [
    '2! 1 fields where the header has 2',
    '2 {"id":"2","t":"x"}',
    `4! 3 fields where the header has 2 ${fix}`,
    `6! 4 fields where the header has 2 ${fix}`,
  ]);
});

test('an unnamed column is kept where it has a value, and a duplicate name is numbered', async () => {
  assert.deepEqual(await lines('id;EUR;;EUR;\n1;5;S;6;\n2;5;;6;\n'), [
    '1 {"id":"1","EUR":"5","column 3":"S","EUR 2":"6"}',
    '2 {"id":"2","EUR":"5","EUR 2":"6"}',
  ]);
  await assert.rejects(lines('id,id\n1,2\n'), /'id' may mean 'id' and 'id' in line 1/);
});

test('a totals row below the payments is a bad line, but a payment with that label is not', async () => {
  const header = 'id;date;amount;text\n';
  assert.deepEqual(await lines(`${header}a;1.3.;5;Total\nTotal;;5;\n;Summe:;5;\n`), [
    'a {"id":"a","date":"1.3.","amount":"5","text":"Total"}',
    "3! a summary row ('Total'), not a payment",
    "4! a summary row ('Summe:'), not a payment",
  ]);
  assert.deepEqual(await lines(`${header}Total;1.3.;5;\nTotal-7;;5;\n`), [
    'Total {"id":"Total","date":"1.3.","amount":"5","text":""}',
    'Total-7 {"id":"Total-7","date":"","amount":"5","text":""}',
  ]);
});

test('concatenated exports are read as one, each with its own header, title, byte-order mark and column order', async () => {
  const expected = ['a {"id":"a","n":"1"}', 'b {"id":"b","n":"2"}'];
  assert.deepEqual(await lines('id,n\na,1\n\ufeffid,n\nb,2\n'), expected);
  assert.deepEqual(await lines('Account;1\n\nid;n\na;1\nAccount;1\n\nid;n\nb;2\n'), expected);
  assert.deepEqual(await lines('id,n\na,1\nn,id\n2,b\n'), ['a {"id":"a","n":"1"}', 'b {"n":"2","id":"b"}']);
  await assert.rejects(lines('id,n,x\na,1,2\nid,n,y\nb,2,3\n'), /line 3: another header, with other columns/);
  await assert.rejects(lines('A;1\nB;2\nid;n\na;1\nA;1\nC;2\nid;n\nb;2\n'), /line 6: a payment or a title of the next header/);
});

test('a row before the second header is a payment unless it is a title', async () => {
  assert.deepEqual(await lines('Account;1\nid;n\na;1\nid;n\nb;2\n'), ['a {"id":"a","n":"1"}', 'b {"id":"b","n":"2"}']);
});

test('a header that cannot be decoded is rejected, even when bad lines are skipped', async () => {
  const bytes = iconv.encode('id;Сумма\n1;5\n', 'windows-1251');
  await assert.rejects(lines(bytes, { encoding: 'utf-8', skipBad: true }), /line 1 is not UTF-8/);
});

test('an empty or header-only file has no records', async () => {
  assert.deepEqual(await lines(''), []);
  assert.deepEqual(await lines('\n', { name: 'a.csv' }), []);
  assert.deepEqual(await lines('id,n\n'), []);
});

test('a file gets the same keys and data as before 0.1.0, so it commits once', async () => {
  // Each line is what the release 0.1.0 sent.
  const files: readonly (readonly [name: string, content: string, expected: readonly string[]])[] = [
    [
      'a.csv',
      'id, date,2024\r\nx 1, 5,"a, ""b"""\r\nx 2,,"l\r\nm"\r\n',
      ['x 1 {"2024":"a, \\"b\\"","id":"x 1"," date":" 5"}', 'x 2 {"2024":"l\\r\\nm","id":"x 2"," date":""}'],
    ],
    ['a.csv', '\ufeffid,a;b\n1,2;3\n', ['1 {"id":"1","a;b":"2;3"}']],
    ['a.txt', '\ufeff {"id": 7, "a.b": 1.50 }\n', ['7 {"id": 7, "a.b": 1.50 }']],
    ['a.json', '{"id":"x"}\n{"id":"x"}\n', ['x {"id":"x"}', 'x {"id":"x"}']],
  ];
  for (const [name, content, expected] of files) assert.deepEqual(await lines(content, { name }), expected);
  assert.deepEqual(await lines('reference\nx\n', { keyField: ['*'], lockField: ['*'] }), ['x {"reference":"x"}']);
});
