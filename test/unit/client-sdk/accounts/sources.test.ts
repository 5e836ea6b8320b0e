// Legs with `sources` or `atLeast` through every write of the SDK, against a real node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AccountSource, AccountSourcedLeg, AccountTransferInput } from '@ledgerline/client';
import { bankOf, declineOf, PAY, TOO_MUCH } from './bank.ts';

const SOURCES: readonly AccountSource[] = [{ account: 'alice', atMost: 4n }, { account: 'bank' }];
const SPLIT: AccountSourcedLeg = { to: 'shop', amount: 10n, sources: SOURCES };
const LEGS = [
  { from: 'alice', to: 'shop', amount: 4n },
  { from: 'bank', to: 'shop', amount: 6n },
];

/** Like an instance of a class, it has `name` as a getter that is inherited and not enumerable. */
function withGetter<T extends object>(fields: T, name: keyof T): T {
  const { [name]: value, ...rest } = fields;
  return Object.assign(Object.create(Object.defineProperty({}, name, { get: () => value })), rest);
}

test('every write posts the same split, also from the getters of a class', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const sources = SOURCES.map((source) => ('atMost' in source ? withGetter(source, 'atMost') : source));
  const inputs: AccountTransferInput[] = [SPLIT, { legs: [withGetter({ ...SPLIT, sources }, 'sources')] }];
  for (const [at, input] of inputs.entries()) {
    const many = await accounts.transferMany([
      { key: `plain:${at}`, ...PAY },
      { key: `many:${at}`, ...input },
    ]);
    assert.deepEqual(
      many.map(({ ok }) => ok),
      [true, true],
    );
    await accounts.transfer({ key: `one:${at}`, ...input });
    await ledger
      .begin({ type: 't', key: `begin:${at}` })
      .transfer(input)
      .commit();
    await ledger.transact({ type: 't', key: `transact:${at}` }, ({ transfer }) => void transfer(input));
    for (const name of ['many', 'one', 'begin', 'transact']) assert.deepEqual((await accounts.transaction(`${name}:${at}`))?.legs, LEGS);
    assert.equal((await accounts.transfer({ key: `many:${at}`, ...SPLIT }, { receipts: false })).duplicate, true);
  }
});

test('the fast path for plain transfers does not drop a getter of `atLeast` or `sources`', async (t) => {
  const { accounts } = await bankOf(t);
  const short = { ...TOO_MUCH, upTo: true, atLeast: 101n };
  for (const input of [withGetter({ key: 'a', ...short }, 'atLeast'), { key: 'b', legs: [withGetter(short, 'atLeast')] }]) {
    assert.equal((await accounts.transferMany([input]))[0]?.ok, false);
    await declineOf(accounts.transfer(input), 'INSUFFICIENT_FUNDS');
  }
  const both = { ...PAY, sources: SOURCES };
  for (const input of [withGetter({ key: 'c', ...both }, 'sources'), { key: 'c', legs: [withGetter(both, 'sources')] }])
    await assert.rejects(accounts.transfer(input), { code: 'INVALID', message: /`sources` cannot be combined with `from`/ });
});

test('zero is a limit of a source, and differs from an absent one', async (t) => {
  const { accounts } = await bankOf(t);
  for (const name of ['atMost', 'keep']) {
    const { legs } = await accounts.transfer({ key: name, ...SPLIT, sources: [{ account: 'bank', [name]: 0n }, { account: 'alice' }] });
    assert.deepEqual(legs, [{ ...PAY, amount: 10n }]);
  }
});

test('malformed sources are INVALID in every write, and nothing is sent', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const before = await ledger.committedOffset();
  const many = (length: number) => Array.from({ length }, (_, at) => ({ account: `wallet:${at}` }));
  const members = [{ atMost: null }, { atMost: '' }, { atMost: -1n }, { keep: null }, { keep: 0.5 }, { max: 1n }, { account: '' }];
  const lists = [null, 'alice', [], ['alice'], [null], [{}], Array(1), many(17), [...SOURCES, ...SOURCES], [{ account: 'shop' }]];
  const cases: readonly object[] = [
    ...lists.map((sources) => ({ ...SPLIT, sources })),
    ...members.map((member) => ({ ...SPLIT, sources: [{ account: 'alice', ...member }] })),
    ...[null, -1n, 11n].map((atLeast) => ({ ...SPLIT, upTo: true, atLeast })),
    { ...SPLIT, atLeast: 0n },
    { ...SPLIT, force: true },
    { ...PAY, sources: [] },
    { legs: [SPLIT], force: true },
    { legs: [PAY], sources: SOURCES },
    { legs: [PAY], atLeast: 1n },
  ];
  const refusal = { code: 'INVALID', attempts: 0, message: /`(sources|atLeast)/ };
  for (const input of cases as AccountTransferInput[]) {
    await assert.rejects(accounts.transfer({ key: 'k', ...input }), refusal);
    await assert.rejects(
      accounts.transferMany([{ key: 'k', ...input }]).then(([one]) => one?.ok || Promise.reject(one?.error)),
      refusal,
    );
    assert.throws(() => ledger.begin({ type: 't', key: 'k' }).transfer(input), refusal);
  }
  const inexact = ledger.transact({ type: 't', key: 'k' }, ({ transfer }) => void transfer({ ...SPLIT, upTo: true }));
  await assert.rejects(inexact, { code: 'INVALID', message: /cannot use `upTo`/ });
  assert.equal(await ledger.committedOffset(), before);
  await declineOf(accounts.transfer({ key: 'k', ...SPLIT, sources: many(16) }), 'UNKNOWN_ACCOUNT');
});
