// Account transactions in tails, views, consumers, receipts and the commands that print them.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type CommittedTransaction, Ledgerline, type Store, type TailOptions, verifyReceipt } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { z } from 'zod';
import { listOf } from '../../../support/account-history.ts';
import { commandInProcess, temporaryDirectory, until } from '../../../support/processes.ts';

const types = { 'order.v1': z.object({ item: z.string() }), 'ledgerline.account.transfer': z.object({ note: z.string() }) };
const LARGE = 2n ** 100n;
/** The offsets of the transactions that `before` commits. */
const AT = { open: 1, deposit: 2, note: 3, order: 4, decline: 5, sweep: 6, hold: 7, capture: 8, odd: 9 };

let testing: MemoryLedger;
let ledger: Ledgerline;

before(async () => {
  testing = await memoryLedger();
  ({ ledger } = testing);
  const accounts = ledger.accounts();
  const ids = ['alice', 'shop', 'café', 'toJSON', '__proto__'];
  await accounts.open([{ id: 'bank', asset: 'EUR/2', min: null }, ...ids.map((id) => ({ id, asset: 'EUR/2' }))]);
  await accounts.transfer({ key: 'deposit', from: 'bank', to: 'alice', amount: LARGE });
  const order = { type: 'order.v1', data: '{"item":"tea"}' };
  const legs = [
    { from: 'alice', to: 'shop', amount: 1234n },
    { from: 'shop', to: 'café', amount: 34n },
  ];
  // One entry.
  await Promise.all([
    ledger.submit({ type: 'note.v1', key: 'note', data: 'ordinary', locks: [{ mode: 'write', name: 'a' }] }),
    accounts.transfer({ key: 'order', ...order, legs }),
    assert.rejects(accounts.transfer({ key: 'decline', ...order, from: 'café', to: 'shop', amount: 35n }), { code: 'DECLINED' }),
    accounts.transfer({ key: 'sweep', from: 'café', to: 'bank', amount: 100n, upTo: true }),
  ]);
  await accounts.hold({ key: 'auth', from: 'alice', to: 'shop', amount: 20n });
  await accounts.capture({ key: 'capture', hold: 'auth', amount: 15n });
  const odd = ledger.begin({ type: 'odd.v1', key: 'odd', seen: AT.capture });
  odd.transfer({ from: 'bank', to: 'toJSON', amount: 1n }).transfer({ from: 'bank', to: '__proto__', amount: 2n }).put('k', 'v');
  assert.equal((await odd.commit()).offset, AT.odd);
});
after(() => testing.close());

const get = async (offset: number): Promise<CommittedTransaction> => (await ledger.get(offset)) ?? assert.fail(`no offset ${offset}`);
const read = (options: TailOptions): Promise<CommittedTransaction[]> => listOf(ledger.tail({ to: AT.odd, ...options }));
const offsets = async (options: TailOptions): Promise<number[]> => (await read(options)).map(({ offset }) => offset);

test('a transaction has the legs that were posted, and the balances after it', async () => {
  const { legs, balances, holds, created } = await get(AT.sweep);
  const expected = { legs: [{ from: 'café', to: 'bank', amount: 34n }], balances: { café: 0n, bank: 34n - LARGE }, holds: [], created: [] };
  assert.deepEqual({ legs, balances, holds, created }, expected);
  assert.deepEqual((await get(AT.open)).created, ['bank', 'alice', 'shop', 'café', 'toJSON', '__proto__']);
});

test('a hold posts no leg, and its capture does', async () => {
  const [hold, capture] = await read({ from: AT.hold, to: AT.capture });
  const change = { id: 'auth', from: 'alice', to: 'shop', expiresAt: undefined };
  assert.deepEqual([hold?.legs, hold?.holds], [[], [{ ...change, state: 'open', amount: 20n }]]);
  assert.deepEqual(
    [capture?.legs, capture?.holds],
    [[{ from: 'alice', to: 'shop', amount: 15n }], [{ ...change, state: 'captured', amount: 5n }]],
  );
});

test('an ordinary transaction in an entry with transfers has no legs and no balances', async () => {
  const note = await get(AT.note);
  assert.equal(note.index, (await get(AT.sweep)).index);
  assert.deepEqual([note.legs, 'balances' in note, 'declined' in note], [[], false, false]);
});

test('a decline is a void with the reason and nothing of the request', async () => {
  const { type, isVoid, declined, legs, balances, data, deltas } = await get(AT.decline);
  assert.deepEqual([type, isVoid, legs, balances, data.length, deltas], ['ledgerline.void', true, [], undefined, 0, []]);
  assert.deepEqual(declined, { reason: 'INSUFFICIENT_FUNDS', leg: 0, account: 'café' });
});

test('JSON.stringify writes amounts as digits, also for a copy and for accounts with odd names', async () => {
  const json = (value: unknown) => JSON.parse(JSON.stringify(value));
  const deposit = await get(AT.deposit);
  for (const { legs, balances } of [json(deposit), json({ ...deposit })]) {
    assert.deepEqual(legs, [{ from: 'bank', to: 'alice', amount: `${LARGE}` }]);
    assert.deepEqual(balances, { bank: `-${LARGE}`, alice: `${LARGE}` });
  }
  assert.equal(json(await get(AT.hold)).holds[0].amount, '20');
  assert.deepEqual(Object.entries(json(await get(AT.odd)).balances).slice(1), [
    ['toJSON', '1'],
    ['__proto__', '2'],
  ]);
  assert.deepEqual(structuredClone(deposit).legs, deposit.legs);
});

test('a tail selects by account, alone and with other conditions', async () => {
  assert.deepEqual(await offsets({ accounts: ['café'] }), [AT.open, AT.order, AT.sweep]);
  assert.deepEqual(await offsets({ accounts: ['shop', '__proto__'], from: 2 }), [AT.order, AT.hold, AT.capture, AT.odd]);
  assert.deepEqual(await offsets({ accounts: ['bank'], types: ['ledgerline.account.transfer'] }), [AT.deposit, AT.sweep]);
  assert.deepEqual(await offsets({ accounts: ['bank'], lockPrefixes: ['k'] }), [AT.odd]);
  assert.deepEqual(await offsets({ accounts: ['caf', 'auth'] }), []);
});

test('a filtered tail has the same transactions as the whole log', async () => {
  const all = await read({});
  for (const type of new Set(all.map((transaction) => transaction.type)))
    assert.deepEqual(
      await read({ types: [type] }),
      all.filter((transaction) => transaction.type === type),
    );
});

test('a filter that is not a list of account ids is INVALID', () => {
  for (const accounts of ['alice', [], [''], [7], ['é'.repeat(129)], ['\ud800'], Array(257).fill('a')] as string[][]) {
    const error = { code: 'INVALID', message: /^accounts/ };
    const options = { name: 'invalid', store: memoryStore(), accounts };
    assert.throws(() => ledger.tail({ accounts }), error);
    assert.throws(() => ledger.consume({ ...options, handle: () => undefined }), error);
    assert.throws(() => ledger.view({ ...options, clear: () => undefined, apply: () => undefined }), error);
  }
});

test('a typed reader gets the payload of an account write, or undefined if it has none', async () => {
  await using typed = await Ledgerline.connect(testing.url, { types });
  const found = await listOf(typed.tail({ types: ['order.v1', 'ledgerline.account.transfer'], to: AT.odd }));
  assert.deepEqual(
    found.map(({ payload, legs }) => [payload, legs?.length]),
    [
      [undefined, 1],
      [{ item: 'tea' }, 2],
      [undefined, 1],
    ],
  );
});

test('a concurrent consumer gets the legs of its accounts, also when it retries a dead letter', async () => {
  const handled: bigint[][] = [];
  let isBroken = true;
  const handle = ({ offset, legs = [] }: CommittedTransaction): void => {
    if (offset === AT.order && isBroken) throw new Error('broken');
    handled.push(legs.map(({ amount }) => amount));
  };
  const options = { accounts: ['café'], concurrency: 4, orderBy: () => 0, attempts: 1, onFailure: 'dead-letter' } as const;
  await using consumer = ledger.consume({ name: 'cafe', store: memoryStore(), handle, ...options });
  await until('the sweep is handled', async () => handled.length === 2 && (await consumer.deadLetters()).length === 1);
  isBroken = false;
  assert.deepEqual(await consumer.retryDeadLetters(), []);
  assert.deepEqual(handled, [[], [34n], [1234n, 34n]]);
});

type Table = MemoryTable<number>;
const applied = (db: Table): number[] => [...db].map(([, offset]) => offset);

function openView(client: Ledgerline, store: Store<Table>, accounts: readonly string[] | undefined) {
  const apply = ({ offset }: CommittedTransaction, db: Table): void => void db.set(String(offset), offset);
  return client.view({ name: 'legs', store, accounts, clear: () => undefined, apply });
}

const UNFILTERED = Object.values(AT).filter((offset) => offset !== AT.decline);

test('a view selects by account, and a reader with more accounts waits for the rebuild', async () => {
  const store = memoryStore<number>();
  const first = openView(ledger, store, ['café']);
  assert.deepEqual(await first.read(applied), [AT.open, AT.order, AT.sweep]);
  await using unused = openView(ledger, store, ['café', 'unused']);
  assert.deepEqual(await unused.read(applied), [AT.open, AT.order, AT.sweep]);
  await unused.close();
  await using second = openView(ledger, store, ['café', 'toJSON']);
  await until('the view lacks a transaction', async () => (await second.status()).lacksTypes);
  await assert.rejects(second.read(applied, { deadlineMs: 300 }), { code: 'DEADLINE' });
  await first.close();
  assert.deepEqual(await second.read(applied), [AT.open, AT.order, AT.sweep, AT.odd]);
  await second.close();
  await using third = openView(ledger, store, undefined);
  assert.deepEqual(await third.read(applied), UNFILTERED);
});

test('a receipt proves the same effects as a tail', async () => {
  for (const transaction of await read({})) {
    const place = transaction.place ?? '';
    assert.deepEqual(verifyReceipt(await ledger.receipt(place), place), transaction);
  }
});

test('a receipt with a changed amount proves nothing, even with a new checksum', async () => {
  const place = (await get(AT.order)).place ?? '';
  const [body = ''] = (await ledger.receipt(place)).split(/(?=^checksum )/m);
  const forged = body.replace(/^entry (.*)$/m, (_, base64: string) => {
    const entry = Buffer.from(base64, 'base64');
    entry.write('9', entry.indexOf('1234'));
    return `entry ${entry.toString('base64')}`;
  });
  const text = `${forged}checksum ${createHash('sha256').update(forged).digest('hex')}\n`;
  assert.throws(() => verifyReceipt(text, place), { code: 'INVALID', message: /not the one that its cursor names/ });
});

async function command(...words: string[]): Promise<string> {
  const { code, out, err } = await commandInProcess(words, { url: testing.url });
  assert.equal(code, 0, out + err);
  return out;
}

test('tail --account prints the legs, as text and as JSON', async () => {
  assert.match(
    await command('tail', '--account', 'café'),
    /order\.v1 {2}leg alice -> shop 1234 units, leg shop -> café 34 units {3}{"item":"tea"}/,
  );
  const lines = (await command('tail', '--account', 'café', '--account', 'shop', '--last', '3', '-o', 'ndjson')).trim().split('\n');
  const [sweep, hold, capture] = lines.map((line) => JSON.parse(line));
  assert.deepEqual([lines.length, sweep.legs, sweep.balances.café], [3, [{ from: 'café', to: 'bank', amount: '34' }], '0']);
  assert.deepEqual([hold.legs, hold.holds], [[], [{ id: 'auth', from: 'alice', to: 'shop', state: 'open', amount: '20' }]]);
  assert.equal(capture.offset, AT.capture);
  assert.equal((await commandInProcess(['tail', '--account', ''], { url: testing.url })).code, 2);
});

test('get and receipt verify print legs, holds and declines', async (context) => {
  assert.match(await command('get', String(AT.capture)), /hold +auth captured: alice -> shop 5 units freed/);
  assert.equal(JSON.parse(await command('get', String(AT.odd), '-o', 'json')).balances.toJSON, '1');
  const directory = await temporaryDirectory(context);
  const verify = async (offset: number) => {
    const [place, file] = [(await get(offset)).place ?? '', join(directory, String(offset))];
    await command('receipt', 'save', place, file);
    const words = ['receipt', 'verify', file, '--digest', place];
    return { text: await command(...words), json: JSON.parse(await command(...words, '-o', 'json')).transaction };
  };
  const order = await verify(AT.order);
  assert.match(order.text, /^ {2}leg +alice -> shop 1234 units\n.*\n {2}balance alice \d+ units$/m);
  assert.equal(order.json.legs[0].amount, '1234');
  const decline = await verify(AT.decline);
  assert.match(decline.text, /declined INSUFFICIENT_FUNDS at position 0, account café\n {2}This is a void/);
  assert.deepEqual([decline.json.legs, decline.json.declined], [[], { reason: 'INSUFFICIENT_FUNDS', leg: 0, account: 'café' }]);
});
