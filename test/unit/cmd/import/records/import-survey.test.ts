// The checks that block an import: keys that two payments would share, and ids that a spreadsheet shortened.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { Fingerprints } from '../../../../../cmd/import/records/fingerprints.ts';
import { imported } from '../imported.ts';

const COFFEES = 'date,amount,text\n2024-03-01,-2.50,Coffee\n2024-03-01,-2.50,Coffee\n2024-03-02,-2.50,Coffee\n';
const COLUMNS = ['date', 'amount', 'text'];

function digest(parts: readonly (string | number)[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex');
}

async function keys(content: string, flags = {}): Promise<readonly string[]> {
  return (await imported(content, flags)).lines.map((line) => line.split(' ')[0] ?? '');
}

test('identical rows without a unique id are rejected with both lines, unless a flag specifies how to treat them', async () => {
  const refusal = /lines 2 and 3 have the same key '2024-03-01 -2.50 Coffee'/;
  await assert.rejects(keys(COFFEES, { keyField: COLUMNS }), refusal);
  await assert.rejects(keys(COFFEES, { keyField: COLUMNS, skipBad: true }), refusal);
  const [first, third] = [digest(['2024-03-01', '-2.50', 'Coffee']), digest(['2024-03-02', '-2.50', 'Coffee'])];
  assert.deepEqual(await keys(COFFEES, { keyField: COLUMNS, equalRows: 'once' }), [first, first, third]);
  const second = digest(['2024-03-01', '-2.50', 'Coffee', 2]);
  assert.deepEqual(await keys(COFFEES, { keyField: COLUMNS, equalRows: 'count' }), [first, second, third]);
});

test('a multi-column key is the same in every file format', async () => {
  const files = [
    'Date;Amount;Text\r\n2024-03-02;-2.50;Coffee\r\n',
    'Account 5\n\n" DATE "\tamount\ttext\t\n2024-03-02\t-2.50\t"Coffee"\t\n',
    '[{"text":"Coffee",\n"date":"2024-03-02","amount":"-2.50"}]',
  ];
  for (const file of files) assert.deepEqual(await keys(file, { keyField: COLUMNS }), [digest(['2024-03-02', '-2.50', 'Coffee'])], file);
});

test('different rows with one key are rejected with both lines, or marked to be skipped', async () => {
  const content = 'date,amount\n1 March,5\n1 March,6\n';
  await assert.rejects(keys(content, { keyField: ['date'] }), /lines 2 and 3 have the same key '1 March', and differ/);
  await assert.rejects(keys(content, { keyField: ['date'], equalRows: 'count' }), /and differ/);
  assert.deepEqual(await keys(content, { keyField: ['date'], skipBad: true }), ['1', '1']);
});

test('a repeated unique id with the same content is the same payment', async () => {
  for (const name of ['id', 'Transaction ID', 'uuid']) {
    assert.deepEqual(await keys(`${name},n\na,1\nb,2\na,1\n`, { keyField: [name] }), ['a', 'b', 'a']);
  }
  await assert.rejects(keys('customer id,n\na,1\na,1\n', { keyField: ['customer id'] }), /lines 2 and 3 have the same key 'a'/);
});

test('ids that a spreadsheet shortened are refused, alone and in pairs', async () => {
  await assert.rejects(
    keys('id,n\n1.23457E+19,1\n17,2\n1.23457E+19,1\n'),
    /lines 2 and 4: the spreadsheet truncated the ids: 1\.23457E\+19/,
  );
  await assert.rejects(keys('id;n\n17;2\n1,23457E+19;1\n'), /line 3: the spreadsheet truncated the ids: 1,23457E\+19/);
  await assert.rejects(keys('id,n\n12345678901234500000,1\n12345678901234500000,1\n'), /lines 2 and 3 .* keeps only 15 digits/);
  assert.deepEqual(await keys('id,n\n1E10,1\n12345678901234500000,1\n'), ['1E10', '12345678901234500000']);
  assert.deepEqual(await keys('id,n\n1.23457E+19,1\n17,2\n', { skipBad: true }), ['2!', '17']);
});

test('the rows of a key stay together and in order when they spill into the file', async () => {
  await using fingerprints = new Fingerprints();
  const count = 2_000;
  for (let line = 1; line <= count; line++)
    fingerprints.add({ key: `k${line % 2}`, content: `${line}`, line, nth: 0, mayRepeat: line === 2 });
  const rows = [...fingerprints.buckets()].flat();
  for (const parity of [0, 1]) {
    const key = rows.find(({ line }) => line % 2 === parity)?.key;
    assert.deepEqual(
      rows.filter((row) => row.key === key).map(({ line }) => line),
      Array.from({ length: count / 2 }, (_, at) => 2 * at + (parity === 0 ? 2 : 1)),
    );
  }
  assert.equal(new Set(rows.map(({ content }) => content)).size, count);
  assert.deepEqual(
    rows.filter(({ mayRepeat }) => mayRepeat).map(({ line }) => line),
    [2],
  );
});
