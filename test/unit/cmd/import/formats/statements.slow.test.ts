// An import must not treat summary rows, the envelope of an API response or the padding of an id as payment data.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import fc from 'fast-check';
import { runImport } from '../../../../../cmd/cli/import/run-records.ts';
import { type ImportFlags, imported } from '../imported.ts';

const BY_COLUMNS = { keyField: ['Date', 'Text', 'Amount'] };
const HEADER = 'Date;Text;Amount;Balance\n';
const ENTRIES = [
  { id: 'p-1', cents: -1250 },
  { id: 'p-2', cents: -4000 },
];
const ENTRY_LINES = ENTRIES.map((entry) => `${entry.id} ${JSON.stringify(entry)}`);

const linesOf = async (content: string, flags?: ImportFlags): Promise<readonly string[]> => (await imported(content, flags)).lines;
const SUMMARY = /^2! a summary row/;

async function assertSummary(content: string, flags?: ImportFlags): Promise<void> {
  const [line = ''] = await linesOf(content, flags);
  assert.match(line, SUMMARY, `${content}is imported as: ${line}`);
}

async function assertNoSummary(content: string, flags?: ImportFlags): Promise<void> {
  const [line = ''] = await linesOf(content, flags);
  assert.doesNotMatch(line, SUMMARY, `${content}is imported as: ${line}`);
}

test('totals, balances and counts are summary rows', async () => {
  const rows = [
    '01.03.2024;Opening balance;;100,00',
    '03/01/2024;Beginning balance as of 03/01/2024;100.00;100.00',
    '1 Mar 2024;BALANCE BROUGHT FORWARD;0.00;100.00',
    '2024-03-31;Balance c/f;;80.00',
    '2024-03-31;End of day balance;;80.00',
    '31.03.2024;Endsaldo;80,00;',
    '31.03.2024;Kontostand am 31.03.2024;80,00;EUR',
    '31/03/2024;Solde au 31/03/2024;80,00;',
    '31/03/2024;Saldo final;80,00;80,00',
    '31.03.2024;Total credits;20,00;',
    '31.03.2024;Zwischensumme;20,00;',
    'Total;3 payments;20,00;80,00',
    'Total (EUR);;20,00;',
    'Totals for March 2024;;20,00;',
    ';*** GRAND TOTAL ***;20,00;80,00',
    'Number of transactions: 3;;;',
    'Subtotal;20,00',
    ';;20,00;80,00',
    ';;$;-',
    ';;EUR;(EUR)',
  ];
  for (const row of rows) await assertSummary(`${HEADER}${row}\n`, BY_COLUMNS);
  for (const row of ['Total,20.50', 'Closing balance,20.50', ',20.50']) await assertSummary(`id,amount\n${row}\n`);
});

test('payments that resemble summary rows are payments', async () => {
  const rows = [
    '02.03.2024;Total;-50,00;50,00',
    '02.03.2024;Total Energies Lyon;-50,00;',
    '02.03.2024;Balance Yoga Studio;-12,00;',
    '02.03.2024;New Balance Store;-99,00;',
    '02.03.2024;Balance transfer;-300,00;',
    '02.03.2024;Sum Up *Cafe;-3,20;',
    '02.03.2024;;-3,20;',
    ';ATM;-20,00;',
  ];
  for (const row of rows) await assertNoSummary(`${HEADER}${row}\n`, BY_COLUMNS);
  await assertNoSummary('id,text,amount\n17,Opening balance,100\n');
  await assertNoSummary('id,amount\nTotal,20.50\n', { summaryRows: 'keep' });
});

test('a dated payment may have a payee or a memo that reads like a balance', async () => {
  const header = 'Date;Type;Text;Amount;Balance\n';
  const rows = [
    '02.03.2024;Card;New Balance;-99,00;1,00',
    '02.03.2024;;NEW BALANCE 0231;-99,00;1,00',
    '02.03.2024;Übertrag;Tagesgeld;-500,00;',
    '02.03.2024;Transfer;Balance for invoice 4711;-250,00;',
    '02.03.2024;Transfer;Final balance;-250,00;',
    '02/03/2024;Bonifico;Saldo al fornitore;-250,00;',
    '02/03/2024;Virement;Solde;-250,00;',
    '02.03.2024;Balance;Refund of order 17;25,00;',
  ];
  for (const row of rows) await assertNoSummary(`${header}${row}\n`, BY_COLUMNS);
  for (const row of ['31.03.2024;;New balance;80,00;80,00', '31.03.2024;;Saldo;80,00 EUR;', '31.03.2024;Info;Closing balance;80,00;'])
    await assertSummary(`${header}${row}\n`, BY_COLUMNS);
});

test('labels of other banks and languages mark summary rows', async () => {
  const labels = [
    ...['Closing book balance', 'Cleared balance', 'Balance at end of period', 'Closing Balance INR', 'Opening Bal', 'Account total'],
    ...['Closing balance - March 2024', 'Net movement', '3 transactions', 'Records: 3', 'Saldo do dia', 'S A L D O', 'Saldo contabile'],
    ...['Eindtotaal', 'Umsatzsumme', 'Toplam', 'Összesen', 'Исходящий остаток', '期末余额', '小计'],
  ];
  for (const label of labels) await assertSummary(`id,amount\n${label},20.50\n`);
});

test('a label in place of the date or the id marks a summary row in any language', async () => {
  const kinds = async (content: string, flags?: ImportFlags) =>
    (await linesOf(content, flags)).map((line) => (/^\d+! a summary row/.test(line) ? 'summary' : 'payment'));
  const byColumns = `${HEADER}02.03.2024;Rent;-50,00;50,00\n;Same day;-5,00;45,00\nPending;Cafe;-3,00;\nΣύνολο;;-55,00;EUR\n`;
  assert.deepEqual(await kinds(byColumns, BY_COLUMNS), ['payment', 'payment', 'payment', 'summary']);
  const byId = 'id,date,amount\np-1,2024-03-02,5\np-2,,6\nrent,2024-03-02,7\np-3,2024-03-02,8\nFunds held,,26\n';
  assert.deepEqual(await kinds(byId), ['payment', 'payment', 'payment', 'payment', 'summary']);
  assert.deepEqual(await kinds('memo,id,amount\n2024-03-02,17,5\nRent,18,6\n'), ['payment', 'payment']);
  assert.deepEqual(await kinds(`${HEADER}1709337600;01.03.2024;-5;\n1709337700;Rent;-6;\n`, BY_COLUMNS), ['payment', 'payment']);
});

test('every page counts in the choice of the list', async () => {
  const [first, second] = ENTRIES;
  const pages = (...objects: object[]): string => objects.map((page) => JSON.stringify(page)).join('\n');
  await assert.rejects(
    linesOf(pages({ credits: [first], debits: [] }, { credits: [], debits: [second] })),
    /the lists 'credits', 'debits' may hold the records/,
  );
  assert.deepEqual(await linesOf(pages({ data: [] }, { data: ENTRIES })), ENTRY_LINES);
  assert.deepEqual((await linesOf(pages({ data: [{ pending: true }, ...ENTRIES] }))).slice(1), ENTRY_LINES);
  const withPreamble = await linesOf(pages({ exported: 'today', accounts: [{ id: 'a-1' }] }, ...ENTRIES), { skipBad: true });
  assert.deepEqual(withPreamble.slice(1), ENTRY_LINES);
});

test('pending or removed entries do not take the place of an empty list of payments', async () => {
  for (const response of [
    { transactions: { booked: [], pending: ENTRIES } },
    { added: [], removed: ENTRIES },
    { data: [], errors: ENTRIES },
  ])
    await assert.rejects(linesOf(JSON.stringify(response)), /may not be payments/);
  assert.deepEqual(await linesOf(JSON.stringify({ booked: [], pending: ENTRIES }), { records: 'pending' }), ENTRY_LINES);
});

test('a payment that lacks its key is a bad line, not an empty page', async () => {
  assert.deepEqual(await linesOf('{"ref":"p-1","cents":5,"tags":[]}'), ["1! no field 'id' to take the key from"]);
  assert.deepEqual(await linesOf('{"data":[],"errors":[]}\n{"data":[],"errors":[]}'), []);
});

test('a list inside the elements of another list is found, or chosen with a star', async () => {
  const statements = (id?: string) => ({ statements: [...ENTRIES.map((entry) => ({ id, entries: [entry] })), { id, entries: [] }] });
  for (const indent of [0, 2]) {
    assert.deepEqual(await linesOf(JSON.stringify(statements(), null, indent)), ENTRY_LINES);
    assert.deepEqual(await linesOf(JSON.stringify(statements('s-1'), null, indent), { records: 'statements.*.entries' }), ENTRY_LINES);
  }
  const misspelt = linesOf(JSON.stringify(statements(), null, 2), { records: 'statements.*.rows' });
  await assert.rejects(misspelt, /line 3: the object has no list 'rows'; it has 'entries'/);
});

test('the only list whose elements have the key holds the records', async () => {
  const documents = [
    { data: ENTRIES, more: false },
    { meta: { links: [{ rel: 'next' }], tags: ['a', ']'] }, result: { page: 1, data: ENTRIES }, errors: [] },
  ];
  for (const document of documents)
    for (const indent of [0, 2]) assert.deepEqual(await linesOf(JSON.stringify(document, null, indent)), ENTRY_LINES);
  const pages = ENTRIES.map((entry) => JSON.stringify({ data: [entry] }));
  for (const text of [pages.join('\n'), `[${pages}]`]) assert.deepEqual(await linesOf(text), ENTRY_LINES);
  assert.deepEqual(await imported('{"data":[],"more":false}'), { read: "JSON, UTF-8, records in 'data'", lines: [] });
});

test('an ambiguous object is refused with the names of its lists, and --records chooses', async () => {
  const statement = JSON.stringify({ id: 'statement-3', entries: ENTRIES });
  await assert.rejects(linesOf(statement), /both the object and the elements of its list 'entries' have a key/);
  assert.deepEqual(await linesOf(statement, { records: 'entries' }), ENTRY_LINES);
  for (const flags of [{ records: '.' }, { name: 'orders.ndjson' }, { lockField: ['entries.*.id'] }])
    assert.deepEqual(await linesOf(statement, flags), [`statement-3 ${statement}`]);
  await assert.rejects(
    linesOf(JSON.stringify({ booked: ENTRIES, pending: ENTRIES })),
    /the lists 'booked', 'pending' may hold the records/,
  );
  await assert.rejects(linesOf('{"data":[{"ref":"a"}]}'), /neither the object nor the elements of 'data' have the field 'id'/);
  await assert.rejects(linesOf(statement, { records: 'rows' }), /has no list 'rows'; it has 'entries'/);
  await assert.rejects(linesOf(statement.slice(0, -1), { records: 'entries' }), /the file is truncated/);
  await assert.rejects(linesOf('id\n1\n', { records: 'entries' }), /this is CSV/);
});

test('a list is read as JSON.parse reads it, whatever surrounds it and wherever the file is split', async () => {
  const parts = fc.tuple(fc.jsonValue(), fc.array(fc.jsonValue(), { maxLength: 4 }), fc.jsonValue(), fc.integer({ min: 1, max: 40 }));
  await fc.assert(
    fc.asyncProperty(parts, async ([before, values, after, chunkBytes]) => {
      const data = values.map((value, position) => ({ id: `k${position}`, value }));
      const text = JSON.stringify({ before, result: { data, after } }, null, chunkBytes % 3);
      const lines = await linesOf(text, { records: 'result.data', chunkBytes, format: 'json' });
      assert.deepEqual(
        lines,
        data.map((record) => `${record.id} ${JSON.stringify(record)}`),
      );
    }),
  );
});

test('equal records in one line of JSON get a count each', async () => {
  const keys = (await linesOf('[{"id":"a"},{"id":"b"},{"id":"a"}]', { equalRows: 'count' })).map((line) => line.split(' ')[0]);
  assert.deepEqual([keys[0], keys[1], keys[2]?.length], ['a', 'b', 64]);
});

/** A ledger, and the import command of this version and of the last release. */
async function open(context: TestContext) {
  const directory = await mkdtemp(join(tmpdir(), 'statements-'));
  const testing = await memoryLedger();
  context.after(() => Promise.all([testing.close(), rm(directory, { recursive: true })]));
  const file = join(directory, 'export');
  const env = { LEDGERLINE_URL: testing.url, LEDGERLINE_CONFIG: '', XDG_CONFIG_HOME: directory };
  const notes: string[] = [];
  return {
    ledger: testing.ledger,
    notes,
    async run(content: string, flags: ImportFlags = {}): Promise<{ committed: number; duplicates: number }> {
      await writeFile(file, content);
      let out = '';
      const streams = { out: (text: string) => (out += text), err: (text: string) => notes.push(text) };
      const args = { file, keyField: ['id'], lockField: [], type: 'import', skipBad: false, window: '9', partition: '1', output: 'json' };
      await runImport({ ...args, ...flags }, { env, streams, signal: new AbortController().signal, isTerminal: false });
      const { committed, duplicates } = JSON.parse(out);
      return { committed, duplicates };
    },
  };
}

const PADDED = 'id,amount\n"p-1\t",12.50\n p-2\u00a0,8.00\n';

test('an id is the same key with and without padding', async (context) => {
  const { ledger, run } = await open(context);
  assert.deepEqual(await run(PADDED), { committed: 2, duplicates: 0 });
  assert.deepEqual(await ledger.lookup('p-2'), { kind: 'committed', offset: 2, isVoid: false });
  assert.deepEqual(await run('id,amount\np-1,12.50\np-2,8.00\np-2 ,8.00\n'), { committed: 0, duplicates: 3 });
  await assert.rejects(run('id,amount\np-1 ,12.51\n'), /KEY_REUSED/);
  assert.equal(await ledger.committedOffset(), 2);
});

test('overlapping exports in one line of JSON lose no counted payment', async (context) => {
  const page = (...ids: string[]): string => JSON.stringify(ids.map((id) => ({ id })));
  for (const [a = '', b = ''] of ['ab', 'ba']) {
    const { run } = await open(context);
    await run(page(a, a), { equalRows: 'count' });
    assert.deepEqual(await run(page(a, a, a, b, b), { equalRows: 'count' }), { committed: 3, duplicates: 2 });
    assert.deepEqual(await run(page(a, a, a, b, b), { equalRows: 'count' }), { committed: 0, duplicates: 5 });
  }
});

test('counted rows that differ only in padding are a payment each', async (context) => {
  const { run } = await open(context);
  const flags = { keyField: ['day', 'text'], equalRows: 'count' };
  await run('day,text\n1,rent \n', flags);
  assert.deepEqual(await run('day,text\n1,rent \n1,rent\n', { ...flags, skipBad: true }), { committed: 1, duplicates: 1 });
  assert.deepEqual(await run('day,text\n1,rent\n1,rent \n', flags), { committed: 0, duplicates: 2 });
});

test('summary rows are named, the payments around them commit, and the import fails until that is confirmed', async (context) => {
  const { ledger, run, notes } = await open(context);
  const statement = 'id,amount\nOpening balance,100\np-1,12.50\nTotal,12.50\n';
  await assert.rejects(run(statement), /line 2: a summary row \('Opening balance'\)/);
  assert.match(notes.join(''), /line 4: a summary row \('Total'\)/);
  assert.equal(await ledger.committedOffset(), 1);
  assert.deepEqual(await run(statement, { summaryRows: 'skip' }), { committed: 0, duplicates: 1 });
  assert.deepEqual(await run(statement, { summaryRows: 'keep' }), { committed: 2, duplicates: 1 });
});

test('of equal records in one line of JSON, which 0.1.0 committed once, a rerun commits the others', async (context) => {
  const { run } = await open(context);
  await run('[{"id":"a"},{"id":"b"}]');
  const oneLine = '[{"id":"a"},{"id":"b"},{"id":"a"}]';
  assert.deepEqual(await run(oneLine, { equalRows: 'count' }), { committed: 1, duplicates: 2 });
  assert.deepEqual(await run(oneLine, { equalRows: 'count' }), { committed: 0, duplicates: 3 });
});
