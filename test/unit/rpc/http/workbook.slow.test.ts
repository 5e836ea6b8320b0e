// Statements as Excel workbooks, over HTTP and from the command line.
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { AccountStatementLine } from '@ledgerline/client';
import { readXlsx } from 'hucre/xlsx';
import { runCommandLine } from '../../../../cmd/cli/command-line.ts';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { statementXlsx } from '../../../../rpc/formats/statement-xlsx.ts';
import { XLSX_TYPE } from '../../../../rpc/formats/workbook.ts';
import { assertProblem, serveApi } from './served-api.ts';

const IDS = ['000123', '3/4', '4111111111111111111', '1E5', '=1+1', 'TRUE', ' <a&b> ', '_x0041_', '\uffff', '__proto__', '😀'];
const memory = await memoryLedger();
const api = await serveApi(memory);
after(() => api.close().then(() => memory.close()));
const accounts = memory.ledger.accounts();
await accounts.open(['shop', 'rich', 'idle', ...IDS].map((id) => ({ id, asset: 'EUR/2', min: null })));
for (const id of IDS) await accounts.transfer({ key: id, from: id, to: 'shop', amount: 1250n });
await accounts.transfer({ key: 'a\u0001\r\nb', from: 'rich', to: '1E5', amount: 10n ** 15n - 1n });
await accounts.transfer({ key: 'long', from: 'rich', to: '1E5', amount: 2n });

const rowsOf = async (bytes: Uint8Array) => (await readXlsx(bytes)).sheets[0]?.rows ?? [];

async function download(id: string): Promise<Buffer> {
  const response = await api.open('GET', `/v1/accounts/${id}/statement?format=xlsx`);
  const { 'content-type': type, 'content-disposition': disposition } = response.headers;
  assert.deepEqual([type, disposition], [XLSX_TYPE, `attachment; filename="statement-${id}.xlsx"`]);
  return buffer(response);
}

async function firstLine(): Promise<AccountStatementLine> {
  for await (const line of accounts.statement('shop')) return line;
  assert.fail('the statement is empty');
}

test('a workbook keeps ids and keys as text, and has numbers and times as such', async () => {
  const [header, ...rows] = await rowsOf(await download('shop'));
  assert.deepEqual(header, [
    'offset',
    'timestamp',
    'key',
    'type',
    'counterparty',
    'amount',
    'balance',
    'asset',
    'cursor',
    'effectiveAt',
    'tags',
    'reverses',
    'partlyReverses',
    'reinstates',
  ]);
  assert.deepEqual(
    rows.map((row) => row.slice(2, 8)),
    IDS.map((id, at) => [id, 'ledgerline.account.transfer', id, 12.5, 12.5 * (at + 1), 'EUR/2']),
  );
  const { offset, timestamp } = await firstLine();
  assert.deepEqual(rows[0]?.slice(0, 2), [offset, new Date(timestamp)]);
});

test('a value date is a time, or text if a spreadsheet cannot show it', async () => {
  await accounts.open(['old', 'older'].map((id) => ({ id, asset: 'X', min: null })));
  const dates = ['1900-03-01T00:00:00.000Z', '1900-02-28T23:59:59.999Z'] as const;
  for (const key of dates) await accounts.transfer({ key, from: 'old', to: 'older', amount: 1, effectiveAt: new Date(key) });
  const [, ...rows] = await rowsOf(await download('old'));
  assert.deepEqual(
    rows.map((row) => row[9]),
    [new Date(dates[0]), dates[1]],
  );
});

test('an amount that a spreadsheet would round is text', async () => {
  const [, ...rows] = await rowsOf(await download('rich'));
  assert.deepEqual(
    rows.map((row) => [row[2], row[5], row[6]]),
    [
      ['a\u0001\r\nb', -9999999999999.99, -9999999999999.99],
      ['long', -0.02, '-10000000000000.01'],
    ],
  );
});

test('an empty statement has only the header, and a failure before the first line is a problem', async () => {
  assert.equal((await rowsOf(await download('idle'))).length, 1);
  assertProblem(await api.get('/v1/accounts/nobody/statement?format=xlsx'), [404, 'NOT_FOUND']);
  assertProblem(await api.get('/v1/accounts/shop/statement?format=xlsx&cursor=wrong'), [400, 'INVALID']);
});

test('a workbook is read no faster than it is consumed, and a failure of the statement is its failure', async () => {
  const line = await firstLine();
  const failure = new Error('the cluster is gone');
  let read = 0;
  async function* lines(): AsyncGenerator<AccountStatementLine> {
    for (; read < 2_000; read++) yield line;
    throw failure;
  }
  const file = statementXlsx(lines(), { asset: 'EUR/2' });
  await file.next();
  for (let turns = 0; turns < 100; turns++) await turn();
  assert.ok(read < 10, `${read} lines were read`);
  await assert.rejects(buffer(file), (error) => error === failure);
});

test('`accounts statement -o xlsx` writes the same workbook, but not to a terminal', async () => {
  const run = async (isStdoutTerminal: boolean) => {
    const parts: Uint8Array[] = [];
    let text = '';
    const write = (more: string): void => {
      text += more;
    };
    const code = await runCommandLine(['accounts', 'statement', 'shop', '-o', 'xlsx'], {
      env: { LEDGERLINE_URL: memory.url },
      streams: { out: write, err: write },
      signal: new AbortController().signal,
      isTerminal: false,
      isStdoutTerminal,
      writeBytes: async (bytes) => void parts.push(bytes),
    });
    return { code, text, bytes: Buffer.concat(parts) };
  };
  assert.deepEqual(await run(false), { code: 0, text: '', bytes: await download('shop') });
  const { code, text, bytes } = await run(true);
  assert.deepEqual([code, bytes.length], [2, 0]);
  assert.match(text, /> statement\.xlsx/);
});
