// A field that limits money and is `undefined` is refused where its default would lift the limit, and only there.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limitsMoney, OPERATION_FIELDS } from '#protocol';
import { bankOf } from '../accounts/bank.ts';

const PAY = { from: 'bank', to: 'shop', amount: 1n };
const CONDITION = { account: 'shop', status: 'open', balance: { gte: 0n } };
type Method = 'transfer' | 'open' | 'update' | 'hold' | 'capture' | 'reverse' | 'require';
/** The input lacks the field, which the tests add. */
type Case = readonly [method: Method, field: string, input: object];

const LIFTING: readonly Case[] = [
  ['transfer', 'atLeast', { ...PAY, upTo: true }],
  ['open', 'max', { id: 'new', asset: 'EUR/2' }],
  ...['budget', 'budgetGroups'].map((field): Case => ['open', field, { id: 'new', asset: 'EUR/2' }]),
  ['hold', 'atLeast', { ...PAY, id: 'other', upTo: true }],
  ['capture', 'amount', { hold: 'hold' }],
  ['reverse', 'amount', { of: 'deposit' }],
  ['reverse', 'amounts', { of: 'deposit' }],
  ...['status', 'balance', 'available', 'heldDebits', 'heldCredits'].map((field): Case => ['require', field, CONDITION]),
];
const HARMLESS: readonly Case[] = [
  ['transfer', 'sources', PAY],
  ['transfer', 'atLeast', PAY],
  ['open', 'min', { id: 'new', asset: 'EUR/2' }],
  ['update', 'min', { id: 'shop', status: 'open' }],
  ['update', 'max', { id: 'shop', status: 'open' }],
  ...['budget', 'budgetGroups'].map((field): Case => ['update', field, { id: 'shop', status: 'open' }]),
  ['hold', 'atLeast', { ...PAY, id: 'other' }],
  ['reverse', 'amounts', { of: 'deposit', amount: 1n }],
  ['reverse', 'amount', { of: 'deposit', amounts: [1n] }],
];
const withEmpty = ([method, field, input]: Case): Case => [method, field, { ...input, [field]: undefined }];
const MEMBERS: readonly Case[] = [
  ...['keep', 'atMost'].map((name): Case => {
    const sources = [{ account: 'bank' }, { account: 'alice', [name]: undefined }];
    return ['transfer', `sources.${name}`, { legs: [PAY, { sources, to: 'shop', amount: 1n }] }];
  }),
  ['require', 'balance.gte', { account: 'shop', balance: { gte: undefined, lte: 9n } }],
];

test('the cases cover every field that limits money', () => {
  const fields = Object.entries(OPERATION_FIELDS).flatMap(([kind, all]) =>
    all.filter(limitsMoney).map(({ name }) => `${kind === 'leg' ? 'transfer' : kind} ${name}`),
  );
  assert.deepEqual(new Set([...LIFTING, ...HARMLESS].map(([method, field]) => `${method} ${field}`)), new Set(fields));
});

test('every call refuses an undefined limit with an unknown outcome, and writes nothing', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const { offset } = await accounts.hold({ ...PAY, key: 'hold' });
  const options = { type: 'test', key: 'key' };
  for (const [method, field, input] of [...LIFTING.map(withEmpty), ...MEMBERS]) {
    const message = new RegExp(`^${method}.*: \`${field}\` is undefined, which would lift a limit`);
    const error = { code: 'INVALID', outcome: 'unknown', key: { named: 'key', partition: 1 }, message, hint: /keep the key/ };
    if (method !== 'require') await assert.rejects(Reflect.apply(accounts[method], accounts, [{ ...input, key: 'key' }]), error);
    assert.throws(() => ledger.begin(options)[method](input as never), error);
    await assert.rejects(
      ledger.transact(options, (decision) => void decision[method](input as never)),
      error,
    );
  }
  assert.equal(await ledger.committedOffset(), offset);
  const list = [{ key: 'a' }, { key: 'b', upTo: true, atLeast: undefined }, { key: 'c', atLeast: undefined }];
  const results = await accounts.transferMany(list.map((item) => ({ ...PAY, ...item })));
  assert.deepEqual(
    results.map((result) => result.ok || result.error.outcome),
    [true, 'unknown', true],
  );
});

test('an undefined field that lifts no limit is the same request as one without it', async (t) => {
  const { ledger } = await bankOf(t);
  for (const [at, one] of HARMLESS.entries()) {
    const send = ([method, , input]: Case) =>
      ledger
        .begin({ type: 'test', key: `key-${at}` })
        [method](input as never)
        .commit();
    assert.deepEqual([(await send(withEmpty(one))).duplicate, (await send(one)).duplicate], [false, true], one.join(' '));
  }
});

test('a retry of `transact` gets its stored result, even if the function now has an undefined limit', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  await accounts.hold({ ...PAY, key: 'hold' });
  const capture = (amount: bigint | undefined) =>
    ledger.transact({ type: 'test', key: 'key' }, (decision) => void decision.capture({ hold: 'hold', amount }));
  assert.deepEqual([(await capture(1n)).receipt?.duplicate, (await capture(undefined)).receipt?.duplicate], [false, true]);
});

test('the hint of a refusal does not take an earlier decline for a payment', async (t) => {
  const { accounts } = await bankOf(t);
  const capture = { key: 'key', hold: 'missing' };
  await assert.rejects(accounts.capture(capture), { code: 'DECLINED' });
  await assert.rejects(accounts.capture({ ...capture, amount: undefined }), { outcome: 'unknown', hint: /KEY_REUSED without `declined`/ });
  const { code, declined } = await accounts.capture({ ...capture, amount: 1n }).catch((error) => error);
  assert.deepEqual([code, declined?.reason], ['KEY_REUSED', 'UNKNOWN_HOLD']);
});
