// Tags, `transaction` and `transactions`, and what tails get about a transaction, against a real node in memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Accounts, type AccountTransactionsOptions, type CommittedTransaction, type Tags, verifyReceipt } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { collect } from '../../../support/account-journal.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { until } from '../../../support/until.ts';
import { bankOf, declineOf, PAY, TOO_MUCH } from './bank.ts';

const ORDER = { order: '17' };
const json = (value: unknown) => JSON.parse(JSON.stringify(value));
const manyTags = (length: number): Tags => Object.fromEntries(Array.from({ length }, (_, at) => [`t${at}`, 'v']));

async function keysOf(accounts: Accounts, options: AccountTransactionsOptions): Promise<unknown[]> {
  return (await collect(accounts.transactions(options))).map(({ key }) => key);
}

test('transaction returns a payment with its tags, assets and reversal', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  assert.equal(await accounts.transaction('pay'), undefined);
  const paid = await accounts.transfer({ key: 'pay', ...PAY, data: 'note', tags: { order: '17', customer: 'zoë' } });
  const refund = await accounts.reverse({ key: 'refund', of: 'pay' });
  const { timestamp } = (await ledger.get(paid.offset)) ?? assert.fail();
  assert.deepEqual(await accounts.transaction(paid.key), {
    status: 'committed',
    offset: paid.offset,
    cursor: paid.place,
    key: 'pay',
    type: 'ledgerline.account.transfer',
    timestamp,
    data: Buffer.from('note'),
    effectiveAt: timestamp,
    tags: { customer: 'zoë', order: '17' },
    legs: [PAY],
    holds: [],
    balances: { alice: 70n, shop: 30n },
    assets: { alice: 'EUR/2', shop: 'EUR/2' },
    changed: [],
    reverses: [],
    reversedBy: { key: 'refund', offset: refund.offset },
    reversible: [0n],
  });
  const reverses = [{ key: 'pay', offset: paid.offset }];
  const [line] = await collect(accounts.statement('shop', { newestFirst: true }));
  for (const found of [await accounts.transaction(Buffer.from('refund')), await ledger.get(refund.offset), line])
    assert.deepEqual([found?.reverses, found?.tags], [reverses, { customer: 'zoë', order: '17' }]);
  const { legs, balances } = json(await accounts.transaction('pay'));
  assert.deepEqual([legs[0].amount, balances.shop], ['30', '30']);
});

test('transaction distinguishes a decline, a void and a plain transaction', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const { declined, offset } = await declineOf(accounts.transfer({ key: 'no', ...TOO_MUCH, tags: ORDER }), 'INSUFFICIENT_FUNDS');
  assert.deepEqual(declined, { reason: 'INSUFFICIENT_FUNDS', leg: 0, account: 'alice' });
  const found = await accounts.transaction('no');
  assert.deepEqual([found?.status, found?.tags, found?.legs, found?.declined], ['declined', ORDER, [], { ...declined, ...TOO_MUCH }]);
  assert.equal(json(found).declined.amount, '1000');
  assert.deepEqual(await ledger.lookup('no'), { kind: 'void', offset, isVoid: true, declined });
  await ledger.resolve('void');
  assert.equal((await accounts.transaction('void'))?.status, 'void');
  const plain = await ledger.submit({ type: 'note', data: 'x' });
  const { status, key, tags } = (await accounts.transaction(plain.key)) ?? assert.fail();
  assert.deepEqual([status, key, tags], ['committed', plain.key, {}]);
  assert.equal('tags' in ((await ledger.get(plain.offset)) ?? assert.fail()), false);
});

test('the log records the settings after each open and update', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const { offset } = await ledger
    .begin({ type: 'onboard', key: 'k' })
    .open({ id: 'zoë', asset: 'XTS/2', metadata: { tier: 'é' } })
    .update({ id: 'zoë', min: -5n, status: 'frozen' })
    .commit();
  const opened = { id: 'zoë', asset: 'XTS/2', min: 0n, max: null, status: 'open', metadata: { tier: 'é' } };
  for (const found of [await accounts.transaction('k'), await ledger.get(offset)]) {
    assert.deepEqual(found?.changed, [opened, { ...opened, min: -5n, status: 'frozen' }]);
    assert.equal(json(found).changed[1].min, '-5');
  }
  for (const min of [0n, -5n]) assert.deepEqual((await accounts.open({ id: 'zoë', asset: 'XTS/2', min })).created, []);
  assert.match((await declineOf(accounts.open({ id: 'zoë', asset: 'XTS/2', min: -6n }), 'ACCOUNT_EXISTS')).hint, /current or original/);
});

test('every write takes tags, and copies them', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const writes: ((tags: Tags) => Promise<unknown>)[] = [
    (tags) => accounts.open({ id: 'one', asset: 'EUR/2', tags }),
    (tags) => accounts.open([{ id: 'two', asset: 'EUR/2' }], { tags }),
    (tags) => accounts.update({ key: 'update', id: 'one', status: 'frozen', tags }),
    (tags) => accounts.transferMany([{ key: Buffer.from('many'), ...PAY, tags }]),
    (tags) => accounts.hold({ key: 'hold', ...PAY, tags }),
    (tags) => accounts.capture({ key: 'capture', hold: 'hold', amount: 1n, keepRest: true, tags }),
    (tags) => accounts.release({ key: 'release', hold: 'hold', tags }),
    (tags) => accounts.reverse({ key: 'reverse', of: 'many', tags }),
    (tags) => accounts.closePeriod({ key: 'close', before: new Date(0), tags }),
    (tags) => ledger.begin({ type: 'state', tags }).put('k', 'v').commit(),
    (tags) => ledger.transact({ type: 'state', tags }, (decision) => decision.put('k', 'w')),
    (tags) => ledger.transact({ type: 'pay', key: 'transact', tags }, (decision) => decision.transfer(PAY)),
  ];
  for (const [at, write] of writes.entries()) {
    const tags = { write: String(at) };
    const written = write(tags);
    tags.write = 'changed';
    await written;
    const [last] = await collect(accounts.transactions({ newestFirst: true, limit: 1 }));
    assert.deepEqual(last?.tags, { write: String(at) });
  }
});

test('tags have limits, and bad input names the next step', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const valid = [manyTags(8), { ['é'.repeat(16)]: 'é'.repeat(64) }, JSON.parse('{"__proto__":"x","toJSON":"y"}') as Tags];
  for (const [at, tags] of valid.entries()) {
    await accounts.transfer({ key: `k${at}`, ...PAY, tags });
    const found = await collect(accounts.transactions({ tags }));
    assert.deepEqual(json(found.map((one) => Object.entries(one.tags ?? {}))), [Object.entries(tags)]);
  }
  const cases: [unknown, RegExp][] = [
    [manyTags(9), /more than 8 tags/],
    ...['', `${'é'.repeat(16)}x`, 'a:b', 'a=b'].map((name): [unknown, RegExp] => [{ [name]: 'v' }, /a name of 1 to 32 bytes/]),
    [{ a: '' }, /0 bytes: expected 1 to 128/],
    [{ a: `${'é'.repeat(64)}x` }, /129 bytes: expected 1 to 128/],
    [{ a: '\ud800' }, /not well-formed/],
    [{ order: 17 }, /"order" is 17: .*`String\(value\)`/],
    [{ order: undefined }, /"order" is undefined: .*omit the tag/],
    ...[null, 'order:17', ['a'], new Map([['a', 'b']])].map((tags): [unknown, RegExp] => [tags, /expected an object of strings/]),
  ];
  for (const [given, message] of cases) {
    const tags = given as Tags;
    const expected = { code: 'INVALID', outcome: 'none', message };
    await assert.rejects(accounts.transfer({ key: 'bad', ...PAY, tags }), expected);
    await assert.rejects(ledger.transact({ type: 't', tags }, assert.fail as () => never), expected);
    assert.throws(() => ledger.begin({ type: 't', tags }), expected);
    assert.throws(() => accounts.transactions({ tags }), expected);
    assert.throws(() => ledger.tail({ tags }), expected);
  }
});

test('a misspelled or unsupported option is rejected', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const follow = { name: 'n', store: memoryStore() };
  const calls: ((options: object) => unknown)[] = [
    (options) => accounts.transfer({ key: 'k', ...PAY, ...options }),
    (options) => accounts.get('alice', options),
    (options) => accounts.list(options),
    (options) => accounts.totals(options),
    (options) => accounts.tree(options),
    (options) => accounts.holds('alice', options),
    (options) => accounts.statement('alice', options),
    (options) => accounts.transaction('deposit', options),
    (options) => accounts.transactions(options),
    (options) => ledger.begin({ type: 't', ...options }),
    (options) => ledger.transact({ type: 't', ...options }, () => 1),
    (options) => ledger.tail(options),
    (options) => ledger.view({ ...follow, apply: () => {}, clear: () => {}, ...options }),
    (options) => ledger.consume({ ...follow, handle: () => {}, ...options }),
  ];
  for (const call of calls) {
    for (const name of ['tag', 'Tags', 'effective_before', 'effective_at', 'effectiveDate', 'valueDate'])
      await assert.rejects(async () => call({ [name]: 'x' }), { code: 'INVALID', message: new RegExp(`\`${name}\``) }, String(call));
  }
  await assert.rejects(accounts.totals({ tags: ORDER } as object), { code: 'INVALID', message: /unknown option `tags`/ });
});

test('tags and the value date are part of the request, but their order and empty values are not', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const effectiveAt = new Date(5);
  const calls: Record<string, (key: string, options: object) => Promise<{ readonly duplicate: boolean } | undefined>> = {
    transfer: (key, options) => accounts.transfer({ key, ...PAY, amount: 1n, ...options }),
    begin: (key, options) =>
      ledger
        .begin({ type: 't', key, ...options })
        .put('k', 'v')
        .commit(),
    transact: async (key, options) =>
      (await ledger.transact({ type: 't', key, ...options }, (run) => run.put('k', `${Math.random()}`))).receipt,
  };
  for (const [name, call] of Object.entries(calls)) {
    await call(name, { tags: { a: '1', b: '2' }, effectiveAt });
    assert.equal((await call(name, { tags: { b: '2', a: '1' }, effectiveAt }))?.duplicate, true, name);
    for (const other of [{}, { effectiveAt }, { tags: { a: '1', b: '2' } }, { tags: { a: '1', b: '3' }, effectiveAt }])
      await assert.rejects(call(name, other), { code: 'KEY_REUSED' }, name);
    await call(`${name} plain`, {});
    assert.equal((await call(`${name} plain`, { tags: {} }))?.duplicate, true, name);
    for (const other of [{ tags: ORDER }, { effectiveAt }])
      await assert.rejects(call(`${name} plain`, other), { code: 'KEY_REUSED' }, name);
  }
});

test('retries and reruns keep the tags', async (t) => {
  const { accounts, ledger, memory } = await bankOf(t);
  const input = { ...PAY, type: 'pay.v1', tags: ORDER };
  const lost = await memory.dropResponses(() => failureOf(accounts.transfer({ key: 'lost', ...input }, { deadlineMs: 100 })));
  await accounts.transfer({ key: lost.key ?? assert.fail(), ...input });
  assert.equal((await accounts.transfer({ key: 'lost', ...input, type: 'pay.v2' })).duplicate, true);
  await assert.rejects(accounts.transfer({ key: 'lost', ...input, type: 'pay.v2', tags: {} }), { code: 'KEY_REUSED' });
  const conflict = memory.beforeNextCommit((other) => other.begin({ type: 'other' }).put('k', 'v').commit());
  const { value } = await ledger.transact({ type: 't', key: 'rerun', tags: ORDER }, async (run) => {
    run.put('k', `${await run.text('k')}!`);
    return run.attempt;
  });
  await conflict;
  assert.deepEqual([value, await keysOf(accounts, { tags: ORDER })], [1, ['lost', 'rerun']]);
});

test('the end of a hold and a reversal inherit tags, and their own take precedence', async (t) => {
  const { accounts, memory } = await bankOf(t);
  await accounts.hold({ key: 'a', ...PAY, tags: { ...manyTags(7), ...ORDER } });
  await accounts.capture({ key: 'capture', hold: 'a', tags: { t0: 'own', extra: '1' } });
  await accounts.reverse({ key: 'refund', of: 'capture' });
  for (const key of ['capture', 'refund'])
    assert.deepEqual((await accounts.transaction(key))?.tags, { ...manyTags(7), ...ORDER, t0: 'own', extra: '1' });
  await accounts.hold({ key: 'b', ...PAY, expiresInMs: 10_000, tags: { order: '18' } });
  await memory.clock.advance(11_000);
  const found = await collect(accounts.transactions({ tags: { order: '18' } }));
  assert.deepEqual(
    found.map(({ holds }) => holds[0]?.state),
    ['open', 'expired'],
  );
});

test('a search combines tags, pages in both directions, and includes declines and refusals only on request', async (t) => {
  const { accounts, ledger, memory } = await bankOf(t);
  await accounts.transfer({ key: 'a', ...PAY, tags: { ...ORDER, customer: '1' } });
  await declineOf(accounts.transfer({ key: 'declined', ...TOO_MUCH, tags: ORDER }), 'INSUFFICIENT_FUNDS');
  await ledger.transact({ type: 'pay', key: 'refused', tags: ORDER }, (run) => run.refuse('no'));
  await ledger.submit({ type: 'plain', data: '' });
  await memory.clock.advance(1_000);
  const { offset } = await accounts.transfer({ key: 'b', ...PAY, tags: { ...ORDER, customer: '2' } });
  await accounts.transfer({ key: 'c', ...PAY, tags: { order: '170', customer: '2' } });
  const { cursor, timestamp } = (await accounts.transaction('b')) ?? assert.fail();
  const cases: [AccountTransactionsOptions, string[]][] = [
    [{ tags: ORDER }, ['a', 'b']],
    [{ tags: ORDER, limit: 2 }, ['a', 'b']],
    [{ tags: ORDER, limit: 0 }, []],
    [{ tags: ORDER, declined: true }, ['a', 'declined', 'refused', 'b']],
    [{ tags: { ...ORDER, customer: '2' } }, ['b']],
    [{ tags: { order: '1' } }, []],
    [{ tags: {}, since: 2 }, ['deposit', 'a', 'b', 'c']],
    [{ since: new Date(timestamp) }, ['b', 'c']],
    [{ tags: ORDER, until: offset }, ['a']],
    [{ after: cursor }, ['c']],
    [{ after: cursor, newestFirst: true, limit: 2 }, ['a', 'deposit']],
  ];
  for (const [options, keys] of cases) assert.deepEqual(await keysOf(accounts, options), keys, JSON.stringify(options));
  const tailed = async (filter: object) =>
    (await collect(ledger.tail({ to: offset + 1, tags: ORDER, ...filter }))).map((one) => one.offset);
  assert.deepEqual([await tailed({}), await tailed({ types: ['transact.answer'] })], [[3, offset], [5]]);
  assert.deepEqual(await tailed({ tags: { customer: '2' }, accounts: ['shop'] }), [offset, offset + 1]);
});

test('a search continues beyond one page, and rejects a cursor of another partition or history', async (t) => {
  const { accounts, ledger } = await bankOf(t, { partitions: 2 });
  const keys = Array.from({ length: 1_001 }, (_, at) => `k${at}`);
  await accounts.transferMany(keys.map((key) => ({ key, from: 'bank', to: 'shop', amount: 1n, tags: ORDER })));
  assert.deepEqual(await keysOf(accounts, { tags: ORDER }), keys);
  assert.deepEqual(await keysOf(accounts, { tags: ORDER, newestFirst: true }), keys.toReversed());
  const { cursor } = (await accounts.transaction('k0')) ?? assert.fail();
  assert.throws(() => ledger.accounts({ partition: 2 }).transactions({ after: cursor }), { code: 'INVALID', message: /partition 1/ });
  await assert.rejects(ledger.accounts({ partition: 2 }).transaction({ named: 'k0', partition: 1 }), { code: 'INVALID' });
  await assert.rejects(keysOf(accounts, { after: cursor.replace(/\w+$/, '0'.repeat(32)) }), { code: 'OTHER_HISTORY' });
  assert.throws(() => accounts.transactions({ after: 's1-1-3-0' }), { code: 'INVALID', message: /not a cursor/ });
});

test('views and consumers select by tag, and a view is rebuilt when its tags change', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  for (const order of ['17', '18']) await accounts.transfer({ key: order, ...PAY, tags: { order, shop: '1' } });
  await declineOf(accounts.transfer({ key: 'declined', ...TOO_MUCH, tags: ORDER }), 'INSUFFICIENT_FUNDS');
  const store = memoryStore<Tags | undefined>();
  const apply = ({ offset, tags }: CommittedTransaction, db: MemoryTable<Tags | undefined>): void => void db.set(String(offset), tags);
  for (const [tags, expected] of [
    [ORDER, '3'],
    [{ order: '18' }, '4'],
    [{ shop: '1' }, '3,4'],
    [{}, '1,2,3,4'],
  ] as const) {
    await using view = ledger.view({ name: 'orders', store, tags, clear: () => {}, apply });
    assert.equal(await view.read((db) => [...db].map(([offset]) => offset).join()), expected);
  }
  const handled: unknown[] = [];
  await using _ = ledger.consume({
    name: 'orders',
    store: memoryStore(),
    tags: { order: '18' },
    handle: ({ tags }) => void handled.push(tags),
  });
  await until(() => handled.length > 0, 'the payment is handled');
  assert.deepEqual(handled, [{ order: '18', shop: '1' }]);
});

test('a receipt proves the annotations, also of a row with more than 65,535 slots', async (t) => {
  const { accounts, ledger } = await bankOf(t);
  const metadata = { text: 'x'.repeat(1_000) };
  const many = Array.from({ length: 600 }, (_, at) => ({ id: `a${at}`, asset: 'EUR/2', metadata }));
  const { place = '', offset } = await accounts.open(many, { tags: ORDER });
  const proven = verifyReceipt(await ledger.receipt(place), place);
  assert.deepEqual([proven.tags, proven.changed?.length], [ORDER, 600]);
  assert.deepEqual(proven, await ledger.get(offset));
});
