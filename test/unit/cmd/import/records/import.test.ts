// How a record becomes a transaction: its key, its locks, its data.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ImportArguments, parseImport } from '../../../../../cmd/cli/import/import-flags.ts';
import type { ImportRecord } from '../../../../../cmd/import/formats/import-records.ts';
import { transactionOf } from '../../../../../cmd/import/records/import-plan.ts';

function plan(options: Partial<ImportArguments> = {}): ReturnType<typeof parseImport> {
  const defaults = { file: 'f.ndjson', keyField: ['id'], lockField: [], type: 'import', skipBad: false, window: '1024', partition: '1' };
  return parseImport({ ...defaults, ...options });
}

function record(value: unknown): ImportRecord {
  return { kind: 'record', line: 1, value, data: JSON.stringify(value) };
}

test('the transaction consists of the key, the locks of every path and the data of the line', () => {
  const value = { id: 'bc-1', postings: [{ account: 'A:x' }, { account: 'B' }, { account: 'A:x' }], who: 'w' };
  const input = transactionOf(
    record(value),
    plan({ lockField: ['postings.*.account', 'who'], type: 'journal', header: '7', partition: '2' }),
  );
  assert.deepEqual(input, {
    type: 'journal',
    header: 7,
    key: 'bc-1',
    partition: 2,
    data: JSON.stringify(value),
    locks: [
      { mode: 'write', name: 'A:x' },
      { mode: 'write', name: 'B' },
      { mode: 'write', name: 'w' },
    ],
  });
});

test('an invalid type is rejected before anything is read', () => {
  for (const type of ['', 'x'.repeat(65), 'ledgerline.void']) assert.throws(() => plan({ type }), { code: 'USAGE' });
  assert.equal(plan({ type: 'x'.repeat(64) }).type.length, 64);
});

test('an integer serves as a key and as a lock, with all its digits', () => {
  assert.equal(transactionOf(record({ id: 17 }), plan()).key, '17');
  const data = '{"id":9007199254740993,"postings":[{"account":9007199254740995},{"account":7}]}';
  const input = transactionOf({ ...record(JSON.parse(data)), data }, plan({ lockField: ['postings.*.account'] }));
  assert.equal(input.key, '9007199254740993');
  assert.deepEqual(input.locks, [
    { mode: 'write', name: '9007199254740995' },
    { mode: 'write', name: '7' },
  ]);
  for (const id of [1.5, true, null, {}, ['a']]) assert.throws(() => transactionOf(record({ id }), plan()), RangeError);
});

test('a line without exactly one key is bad', () => {
  assert.throws(() => transactionOf(record({ name: 'x' }), plan()), /no field 'id'/);
  assert.throws(() => transactionOf(record({ ids: ['a', 'b'] }), plan({ keyField: ['ids.*'] })), /more than one field/);
});

test('a key has 1 to 64 bytes', () => {
  assert.equal(transactionOf(record({ id: 'k'.repeat(64) }), plan()).key, 'k'.repeat(64));
  assert.throws(() => transactionOf(record({ id: 'k'.repeat(65) }), plan()), /65 bytes/);
  assert.throws(() => transactionOf(record({ id: 'é'.repeat(33) }), plan()), /66 bytes/);
  assert.throws(() => transactionOf(record({ id: '' }), plan()), /0 bytes/);
});

test('a line without the field of a lock is bad, and so is a lock that is too long', () => {
  assert.throws(() => transactionOf(record({ id: 'a', postings: [] }), plan({ lockField: ['postings.*.account'] })), /no field/);
  assert.throws(() => transactionOf(record({ id: 'a', l: 'x'.repeat(257) }), plan({ lockField: ['l'] })), /257 bytes/);
});

test('a field is found by its path, then by its whole name, even in another form', () => {
  const keyIn = (value: unknown, name: string): unknown => transactionOf(record(value), plan({ keyField: [name] })).key;
  assert.equal(keyIn({ a: { b: 'path' }, 'a.b': 'name' }, 'a.b'), 'path');
  assert.equal(keyIn({ 'a.b': 'name' }, 'a.b'), 'name');
  assert.equal(keyIn({ 'Transaction No.': 'x' }, 'transaction no.'), 'x');
  assert.throws(() => keyIn({ ID: 'x', Id: 'y' }, 'id'), /no field 'id'/);
});

test('invalid flags are rejected before anything is read', () => {
  for (const name of ['', ' ', '..']) assert.throws(() => plan({ keyField: [name] }), /--key-field/);
  assert.throws(() => plan({ lockField: ['.'] }), /--lock-field/);
  assert.throws(() => plan({ partition: '0' }), /--partition/);
  assert.throws(() => plan({ window: '0' }), /--window/);
});
