// The writes of `ledger.accounts()` against a real node: receipts, retries, declines and invalid input.
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { z } from 'zod';
import { failureOf } from '../../../support/sdk-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { bankOf, declineOf, OPEN, PAY, TOO_MUCH } from './bank.ts';

const NO_FUNDS = { reason: 'INSUFFICIENT_FUNDS', leg: 0, account: 'alice' };

test('a receipt has the amounts that were moved, and a retry gets the same receipt', async (t) => {
  const { accounts } = await bankOf(t);
  const legs = [PAY, { from: 'shop', to: 'bank', amount: '099', upTo: true }];
  const receipt = await accounts.transfer({ key: 'k', legs });
  assert.deepEqual(receipt.legs, [PAY, { from: 'shop', to: 'bank', amount: 30n }]);
  assert.deepEqual(receipt.balances, { alice: 70n, shop: 0n, bank: -70n });
  await accounts.update({ key: 'close', id: 'alice', status: 'closed' });
  for (const key of ['k', Buffer.from('k'), receipt.key])
    assert.deepEqual({ ...(await accounts.transfer({ key, legs })), key: receipt.key }, { ...receipt, duplicate: true });
});

test('JSON has the amounts of a receipt as strings of digits, for any account id', async (t) => {
  const { accounts } = await bankOf(t);
  for (const to of ['zoë', 'toJSON', '__proto__']) {
    await accounts.open({ id: to, asset: 'EUR/2' });
    const { legs, balances } = JSON.parse(JSON.stringify(await accounts.transfer({ key: to, from: 'bank', to, amount: 2n ** 100n })));
    assert.deepEqual([legs, balances[to]], [[{ from: 'bank', to, amount: String(2n ** 100n) }], String(2n ** 100n)]);
  }
});

test('a receipt prints, clones and destructures as plain data', async (t) => {
  const { accounts } = await bankOf(t);
  const receipt = await accounts.transfer({ key: 'k', from: 'bank', to: 'shop', amount: 1n });
  assert.deepEqual(structuredClone(receipt), receipt);
  assert.equal(inspect(receipt), inspect(structuredClone(receipt)));
  assert.deepEqual(Object.keys(receipt.balances ?? {}), ['bank', 'shop']);
  assert.equal(JSON.parse(JSON.stringify(receipt.balances)).shop, '1');
});

test('open lists what it created, and declines other limits', async (t) => {
  const { accounts } = await bankOf(t);
  assert.deepEqual((await accounts.open([...OPEN, { id: 'new', asset: 'X', min: '-5', max: 5 }])).created, ['new']);
  const { leg, account } = await declineOf(accounts.open([...OPEN, { id: 'new', asset: 'X' }]), 'ACCOUNT_EXISTS');
  assert.deepEqual([leg, account], [3, 'new']);
});

test('the order of metadata keys does not make a retry another request', async (t) => {
  const { accounts } = await bankOf(t);
  await accounts.update({ key: 'k', id: 'alice', metadata: { a: 'é', b: { c: 1, d: 2 } } });
  assert.equal((await accounts.update({ key: 'k', id: 'alice', metadata: { b: { d: 2, c: 1 }, a: 'é' } })).duplicate, true);
  await accounts.update({ key: 'clear', id: 'alice', metadata: {} });
  assert.deepEqual((await accounts.get('alice'))?.metadata, {});
});

test('a capture of zero posts zero, and one without an amount posts the rest', async (t) => {
  const { accounts } = await bankOf(t);
  const { key, holds } = await accounts.hold({ key: Buffer.from('auth'), ...PAY });
  assert.deepEqual(holds, [{ id: 'auth', ...PAY, state: 'open', expiresAt: undefined }]);
  assert.equal((await accounts.hold({ key, ...PAY })).duplicate, true);
  assert.equal((await accounts.capture({ key: 'none', hold: 'auth', amount: 0, keepRest: true })).balances?.alice, 100n);
  const capture = await accounts.capture({ key: 'all', hold: 'auth' });
  assert.deepEqual(capture.legs, [PAY]);
  assert.equal((await declineOf(accounts.release({ key: 'late', hold: 'auth' }), 'HOLD_CAPTURED')).account, undefined);
  assert.deepEqual((await accounts.reverse({ key: 'undo', of: capture.key })).balances, { alice: 100n, shop: 0n });
  await declineOf(accounts.reverse({ key: 'undo-2', of: 'all' }), 'ALREADY_REVERSED');
});

test('a decline stays under its key, and is a void to lookup and resolve', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const first = await declineOf(accounts.transfer({ key: 'k', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
  assert.deepEqual([first.leg, first.account, first.offset, first.duplicate], [0, 'alice', 3, false]);
  await accounts.transfer({ key: 'more', from: 'bank', to: 'alice', amount: 5_000n });
  const again = await declineOf(accounts.transfer({ key: first.key ?? '', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
  assert.deepEqual([again.offset, again.duplicate], [3, true]);
  for (const linearizable of [false, true])
    assert.deepEqual(await ledger.lookup('k', { linearizable }), { kind: 'void', offset: 3, isVoid: true, declined: NO_FUNDS });
  assert.deepEqual(await ledger.resolve('k'), { kind: 'void', declined: NO_FUNDS });
});

test('another request under a declined key is never reported as a payment', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  await declineOf(accounts.transfer({ key: 'k', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
  const { code, outcome, declined, hint } = await failureOf(accounts.transfer({ key: 'k', ...PAY }));
  assert.deepEqual([code, outcome, declined], ['KEY_REUSED', 'none', NO_FUNDS]);
  assert.match(hint, /^no money moved/);
  assert.deepEqual((await failureOf(ledger.submit({ type: 'a', key: 'k', data: '' }))).declined, NO_FUNDS);
});

test('a decline settles an earlier call whose outcome is unknown', async (t) => {
  useSteadyTime(t);
  const { memory, accounts } = await bankOf(t);
  await memory.dropResponses(() => failureOf(accounts.transfer({ key: 'lost', ...PAY, deadlineMs: 200 })));
  assert.equal((await failureOf(accounts.transfer({ key: 'lost', ...PAY, amount: -1 }))).outcome, 'unknown');
  const { key } = await declineOf(accounts.transfer({ key: 'k', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
  await declineOf(accounts.transfer({ key: key ?? '', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
  assert.equal((await failureOf(accounts.transfer({ key: 'k', ...PAY, amount: -1 }))).outcome, 'none');
});

test('a call whose first response is lost gets the effects of its first attempt', async (t) => {
  const { memory, accounts } = await bankOf(t);
  memory.dropNextResponse();
  const { duplicate, balances } = await accounts.transfer({ key: 'k', ...PAY });
  assert.deepEqual([duplicate, balances], [true, { alice: 70n, shop: 30n }]);
});

test('a new version of the type is a retry only with the same account operations', async (t) => {
  const v1 = z.object({ order: z.number() });
  const { ledger, accounts } = await bankOf(t, { types: { 'pay.v1': v1, 'pay.v2': v1.extend({ memo: z.string() }) } });
  const payload = { order: 1, memo: 'm' };
  const receipt = await accounts.transfer({ key: 'k', type: 'pay.v1', payload, ...PAY });
  assert.deepEqual(await accounts.transfer({ key: 'k', type: 'pay.v2', payload, ...PAY }), { ...receipt, duplicate: true });
  await ledger.submit({ key: 'plain', type: 'pay.v1', payload });
  for (const other of [
    () => accounts.transfer({ key: 'k', type: 'pay.v1', payload, ...PAY, amount: 31n }),
    () => accounts.transfer({ key: 'k', type: 'pay.v2', payload, ...PAY, amount: 31n }),
    () => accounts.hold({ key: 'k', type: 'pay.v1', payload, ...PAY }),
    () => ledger.submit({ key: 'k', type: 'pay.v1', payload }),
    () => accounts.transfer({ key: 'plain', type: 'pay.v2', payload, ...PAY }),
  ]) {
    const { code, outcome } = await failureOf(other());
    assert.deepEqual([code, outcome], ['KEY_REUSED', 'none']);
  }
  assert.equal((await accounts.get('shop'))?.balance, 30n);
});

test('a key without a partition finds a decline in any partition, unless another has a commit', async (t) => {
  const { ledger, accounts } = await bankOf(t, { partitions: 3 });
  const second = ledger.accounts({ partition: 2 });
  assert.match((await declineOf(second.transfer({ key: 'k', ...PAY }), 'UNKNOWN_ACCOUNT')).hint, /partition 2/);
  const declined = { reason: 'UNKNOWN_ACCOUNT', leg: 0, account: 'alice' };
  assert.deepEqual(await ledger.lookup('k'), { kind: 'void', offset: 1, isVoid: true, declined, partition: 2 });
  assert.deepEqual(await ledger.resolve('k'), { kind: 'void', declined });
  await declineOf(accounts.transfer({ key: 'both', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
  const { offset, key } = await ledger.submit({ type: 'a', key: 'both', data: '', partition: 3 });
  assert.deepEqual(await ledger.resolve('both'), { kind: 'committed', offset, partition: 3 });
  assert.equal((await failureOf(second.reverse({ key: 'r', of: key }))).code, 'INVALID');
  assert.equal(ledger.accounts({ route: 'x' }).partition, ledger.partitionOf('x'));
  assert.throws(() => ledger.accounts({ partition: 4 }), { code: 'UNKNOWN_PARTITION' });
  assert.throws(() => ledger.accounts({ partiton: 2 } as never), { code: 'INVALID' });
});

test('malformed requests are INVALID, and write nothing', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const generated = (await accounts.open(OPEN)).key;
  const pay = { key: 'k', ...PAY };
  const amounts = [-1, '-0', 1.5, 2 ** 53, '12.50', '', ' 1', '0x10', null, undefined, 2n ** 128n];
  const transfers = [
    { to: 'alice' },
    { to: '' },
    { to: 'é'.repeat(129) },
    { to: '\ud800' },
    { legs: [PAY] },
    { upTo: 1 },
    { partition: 2 },
  ];
  const contents = [{ key: undefined }, { key: null }, { payload: {} }, { type: 'ledgerline.account.hold' }, { deadlineMs: 0 }];
  const opens = [{ asset: 'x'.repeat(33) }, { max: -1 }, { metadata: [] }, { metadata: { a: 1n } }, { metadata: { a: 'x'.repeat(1_017) } }];
  const calls: (readonly [string, unknown, unknown?])[] = [
    ...[...amounts.map((amount) => ({ amount })), ...transfers, ...contents].map((change) => ['transfer', { ...pay, ...change }] as const),
    ...opens.map((change) => ['open', { id: 'a', asset: 'X', ...change }] as const),
    ['transfer', undefined],
    ['transfer', { ...pay, key: generated }],
    ['transfer', pay, { partition: 2 }],
    ['transfer', { key: 'k', legs: [] }],
    ['open', []],
    ['open', null],
    ['update', { key: 'k', id: 'alice', status: 'gone' }],
    ['hold', { ...pay, upTo: 1 }],
    ['hold', { ...pay, expiresIn: 5 }],
    ['hold', { ...pay, expiresInMs: -1 }],
    ['hold', { ...pay, key: Uint8Array.of(0xff) }],
    ['capture', { key: 'k', hold: 'h', amout: 1 }],
    ['capture', { key: 'k', hold: 'h', amount: null }],
    ['release', { key: 'k', hold: 'h', amount: 1 }],
    ['reverse', { key: 'k' }],
    ['transferMany', pay],
  ];
  for (const [at, [name, input, options]] of calls.entries())
    assert.equal((await failureOf(Reflect.get(accounts, name).call(accounts, input, options))).code, 'INVALID', `call ${at}: ${name}`);
  assert.equal(await ledger.committedOffset(), 3);
});

test('a signal works in the input and in the options', async (t) => {
  const { accounts } = await bankOf(t);
  const signal = AbortSignal.abort();
  for (const call of [
    () => accounts.transfer({ key: 'k', ...PAY, signal }),
    () => accounts.transfer({ key: 'k', ...PAY }, { signal }),
    () => accounts.open({ id: 'a', asset: 'X', signal }),
    () => accounts.open(OPEN, { signal }),
  ])
    assert.equal((await failureOf(call())).code, 'ABORTED');
});

test('a list that an event listener aborts while its message is being built does not commit with the outcome none', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const [list, item] = [new AbortController(), new AbortController()];
  const abortFirst = (event: unknown) => {
    if (String((event as { key: { named: unknown } }).key.named) === 'stopped') list.abort();
  };
  subscribe('ledgerline:submit', abortFirst);
  t.after(() => unsubscribe('ledgerline:submit', abortFirst));
  const first = accounts.transferMany([{ key: 'first', ...PAY }], { signal: list.signal });
  const second = accounts.transferMany([
    { key: 'aborted', ...PAY, signal: item.signal },
    { key: 'stopped', ...PAY },
  ]);
  item.abort();
  const outcomes = [...(await first), ...(await second)].map((result) => result.ok || result.error.outcome);
  await accounts.transfer({ key: 'barrier', ...PAY });
  const committed = await Promise.all(['first', 'aborted', 'stopped'].map(async (key) => (await ledger.lookup(key)).kind === 'committed'));
  assert.deepEqual({ outcomes, committed }, { outcomes: ['unknown', 'none', 'none'], committed: [true, false, false] });
});

test('transferMany copies its list, keeps its order over several messages, and fails only bad items', async (t) => {
  const { memory, ledger } = await bankOf(t);
  const client = await Ledgerline.connect(memory.url);
  const data = Buffer.from('memo');
  const list = Array.from({ length: 1_500 }, (_, at) => ({
    key: `k${at}`,
    data,
    ...(at % 2 === 0 ? { from: 'bank', to: 'shop' } : { from: 'shop', to: 'bank' }),
    amount: 5,
  }));
  memory.dropNextResponse();
  const pending = client.accounts().transferMany([{ key: 'bad', ...PAY, amount: -1 }, { key: 'no', ...TOO_MUCH }, ...list]);
  data.fill(0);
  for (const item of list) item.amount = 6;
  await client.close({ finish: true });
  const results = (await pending).map((result) => (result.ok ? result.receipt.offset : result.error.code));
  assert.deepEqual(results, ['INVALID', 'DECLINED', ...list.map((_, at) => at + 4)]);
  const last = await ledger.get(1_503);
  assert.deepEqual([String(last?.data), last?.legs?.[0]?.amount], ['memo', 5n]);
  assert.deepEqual(await ledger.accounts().transferMany([]), []);
});

for (const [path, extra] of [
  ['the one-pass writer', {}],
  ['the general path', { deadlineMs: 60_000 }],
] as const) {
  test(`transfer without receipts returns the offset, and rejects as with receipts, on ${path}`, async (t) => {
    const { accounts } = await bankOf(t);
    const pay = (input: object, options?: object) =>
      accounts.transfer({ key: 'k', ...PAY, ...extra, ...input }, { receipts: false, ...options });
    assert.deepEqual(await pay({}), { ok: true, offset: 3, duplicate: false });
    assert.deepEqual(await pay({}), { ok: true, offset: 3, duplicate: true });
    assert.deepEqual((await accounts.transfer({ key: 'k', ...PAY, ...extra }, { receipts: true })).legs, [PAY]);
    await pay({ key: 'typed', type: 'pay.v1', tags: { order: '7' } });
    assert.deepEqual(await pay({ key: 'typed', type: 'pay.v2', tags: { order: '7' } }), { ok: true, offset: 4, duplicate: true });
    const { leg, account, key } = await declineOf(pay({ key: 'no', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
    assert.deepEqual([leg, account, `${key}`], [0, 'alice', 'no']);
    await assert.rejects(pay({ amount: 1n }), { code: 'KEY_REUSED', outcome: 'none' });
    await assert.rejects(pay({}, { signal: AbortSignal.abort() }), { code: 'ABORTED' });
    await assert.rejects(pay({}, { receipts: 0 }), { code: 'INVALID', message: /transfer: `receipts` is 0: expected true or false/ });
    await assert.rejects(pay({}, { receipt: false }), { code: 'INVALID', message: /unknown field `receipt`/ });
    await assert.rejects(pay({ receipts: false }), { code: 'INVALID', message: /unknown field `receipts`/ });
    await assert.rejects(accounts.hold({ key: 'h', ...PAY }, { receipts: false } as object), { code: 'INVALID' });
  });
}

test('transferMany without receipts returns the offset of each success, and the same errors', async (t) => {
  const { accounts } = await bankOf(t);
  const { offset } = await accounts.transfer({ key: 'old', ...PAY });
  const list = [
    { key: 'no', ...TOO_MUCH },
    { key: 'old', ...PAY },
    { key: 'new', ...PAY },
  ];
  const results = await accounts.transferMany(list, { receipts: false });
  assert.deepEqual(
    results.map((result) => (result.ok ? result : result.error.code)),
    ['DECLINED', { ok: true, offset, duplicate: true }, { ok: true, offset: offset + 2, duplicate: false }],
  );
  await assert.rejects(accounts.transferMany(list, { receipts: 0 as never }), { code: 'INVALID' });
});
