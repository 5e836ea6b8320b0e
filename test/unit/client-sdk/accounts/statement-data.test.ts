// The data of statement lines, through the SDK, HTTP and the command, against a real node in memory.
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { type AccountStatementOptions, Ledgerline } from '@ledgerline/client';
import { readXlsx } from 'hucre/xlsx';
import { z } from 'zod';
import { runCommandLine } from '../../../../cmd/cli/command-line.ts';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { collect, openUnlimited } from '../../../support/account-journal.ts';
import { allPages, assertProblem, serveApi } from '../../rpc/http/served-api.ts';

const ORDERS: readonly AccountStatementOptions[] = [
  {},
  { newestFirst: true },
  { by: 'effectiveAt' },
  { by: 'effectiveAt', newestFirst: true },
];
const BINARY = Buffer.of(0xff, 0);
const RENT = '=Miete, "März"';

const memory = await memoryLedger();
const api = await serveApi(memory);
after(() => api.close().then(() => memory.close()));
const accounts = memory.ledger.accounts();
await openUnlimited(accounts, ['ann', 'bank', 'long']);
const leg = { from: 'bank', to: 'ann', amount: 5n };
await accounts.transfer({ key: 'own:rent', legs: [leg, leg], data: RENT, effectiveAt: new Date('2026-01-01') });
await accounts.transfer({ key: 'plain', ...leg });
await accounts.transfer({ key: 'shared:binary', ...leg, data: BINARY });
await accounts.hold({ key: 'hold', ...leg, data: 'of the hold' });
await accounts.capture({ key: 'own:capture', hold: 'hold' });
await accounts.reverse({ key: 'refund', of: 'plain', data: 'secret' });
const DATA = [RENT, RENT, '', BINARY, '', 'secret'].map((data) => Buffer.from(data));

async function dataIn(ledger: Ledgerline, options: AccountStatementOptions): Promise<(Uint8Array | undefined)[]> {
  const data = (await collect(ledger.accounts().statement('ann', { ...options, withData: true }))).map((line) => line.data);
  return options.newestFirst ? data.reverse() : data;
}

test('`withData` adds the data of its own transaction to each line, in every order, and changes nothing else', async () => {
  for (const order of ORDERS) {
    assert.deepEqual(await dataIn(memory.ledger, order), DATA);
    const lines = await collect(accounts.statement('ann', { ...order, withData: true }));
    const withoutData = lines.map(({ data: _, ...line }) => line);
    for (const withData of [undefined, false])
      assert.deepEqual(await collect(accounts.statement('ann', { ...order, withData })), withoutData);
  }
  assert.throws(() => accounts.statement('ann', { withData: 'yes' as never }), { code: 'INVALID' });
});

test('the payload of an account write is the data of its line', async () => {
  await using typed = await Ledgerline.connect(memory.url, { types: { 'rent.v1': z.object({ memo: z.string() }) } });
  await openUnlimited(accounts, ['typed']);
  await typed.accounts().transfer({ key: 'typed', ...leg, to: 'typed', type: 'rent.v1', payload: { memo: 'Rent' } });
  const [line] = await collect(accounts.statement('typed', { withData: true }));
  assert.equal(String(line?.data), '{"memo":"Rent"}');
});

test('a scoped caller gets the data of exactly the lines whose key it may read', async () => {
  await accounts.grant({ key: 'grant', name: 'shop', keyPrefix: 'own:', readKeys: ['shared:'], read: ['ann'] });
  await using scoped = await Ledgerline.connect(memory.url, { onBehalfOf: { name: 'shop', role: 'scoped' } });
  for (const order of ORDERS) assert.deepEqual(await dataIn(scoped, order), [DATA[0], DATA[1], undefined, DATA[3], DATA[4], undefined]);
});

test('HTTP returns text as `data` and other bytes as `dataBase64`, on every page', async () => {
  for (const by of ['', '&by=effectiveAt']) {
    const lines = (await allPages(api, `/v1/accounts/ann/statement?withData=true&limit=2${by}`)).flat();
    assert.deepEqual(
      lines.map(({ data, dataBase64 }) => data ?? { dataBase64 }),
      [RENT, RENT, '', { dataBase64: '/wA=' }, '', 'secret'],
    );
  }
  assert.doesNotMatch((await api.get('/v1/accounts/ann/statement')).text, /"data/);
  assertProblem(await api.get('/v1/accounts/ann/statement?withData=yes'), [400, 'INVALID']);
});

async function command(...args: string[]): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  const write = (part: string | Uint8Array): void => void parts.push(Buffer.from(part));
  const code = await runCommandLine(['accounts', 'statement', ...args], {
    env: { LEDGERLINE_URL: memory.url },
    streams: { out: write, err: write },
    signal: new AbortController().signal,
    isTerminal: false,
    isStdoutTerminal: false,
    writeBytes: async (bytes) => write(bytes),
  });
  assert.equal(code, 0, String(Buffer.concat(parts)));
  return Buffer.concat(parts);
}

async function file(id: string, format: string): Promise<Buffer> {
  const bytes = await buffer(await api.open('GET', `/v1/accounts/${id}/statement?withData=true&format=${format}`));
  assert.deepEqual(await command(id, '--with-data', '-o', format), bytes);
  return bytes;
}

const lastCells = async (id: string) => (await readXlsx(await file(id, 'xlsx'))).sheets[0]?.rows.map((row) => row[14] ?? '');

test('files from HTTP and the command end with the column `data`, which cannot be a formula', async () => {
  const rows = String(await file('ann', 'csv')).split('\r\n');
  const ends = [',reinstates,data', `,"'=Miete, ""März"""`, `,"'=Miete, ""März"""`, ',', ',base64 /wA=', ',', ',plain,,,secret', ''];
  assert.deepEqual(
    rows.map((row, at) => row.slice(row.length - (ends[at]?.length ?? 0))),
    ends,
  );
  assert.deepEqual(await lastCells('ann'), ['data', RENT, RENT, '', 'base64 /wA=', '', 'secret']);
  assert.match(String(await command('ann', '--with-data')), /Miete/);
  assert.equal(JSON.parse(String(await command('ann', '--with-data', '-o', 'json')))[3].dataBase64, '/wA=');
});

test('a workbook marks data that exceeds a cell as truncated', async () => {
  const full = 'x'.repeat(32_767);
  for (const data of [full, `${full}x`]) await accounts.transfer({ key: `long-${data.length}`, ...leg, to: 'long', data });
  assert.deepEqual(await lastCells('long'), ['data', full, `${full.slice(12)} [truncated]`]);
});
