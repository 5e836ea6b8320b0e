// Empty limits: level 3 refuses them, and lower levels warn once.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { limitsMoney, OPERATION_FIELDS } from '#protocol';
import { WALLETS } from '../../../support/refused-refunds.ts';
import { collectWarnings } from '../../../support/warnings.ts';

const PAY = { from: 'bank', to: 'shop', amount: 1n };
const INPUTS = {
  transfer: PAY,
  open: { id: 'new', asset: 'EUR/2' },
  update: { id: 'shop', status: 'open' },
  hold: { ...PAY, id: 'hold' },
  capture: { hold: 'hold' },
  reverse: { of: 'refund', reinstate: true },
  require: { account: 'shop', status: 'open', balance: { gte: 0n } },
};
type Case = readonly [method: keyof typeof INPUTS, field: string, input: object];
const FIELDS = Object.entries(OPERATION_FIELDS).flatMap(([kind, fields]) => {
  const method = (kind === 'leg' ? 'transfer' : kind) as Case[0];
  return fields.filter(limitsMoney).map(({ name }): Case => [method, name, { ...INPUTS[method], [name]: undefined }]);
});
const CASES: readonly Case[] = [
  ...FIELDS,
  ...['keep', 'atMost'].map((name): Case => {
    const sources = [{ account: 'bank' }, { account: 'ann', [name]: undefined }];
    return ['transfer', `sources.${name}`, { legs: [PAY, { sources, to: 'shop', amount: 1n }] }];
  }),
  ['require', 'balance.gte', { account: 'shop', balance: { gte: undefined, lte: 9n } }],
];

test('level 3 refuses every undefined limit in every call, and writes nothing', async () => {
  const names = 'sources atLeast min max min max atLeast amount amount amounts status balance available heldDebits heldCredits';
  assert.equal(FIELDS.map(([, name]) => name).join(' '), names);
  await using testing = await memoryLedger({ strict: 3 });
  const { ledger } = testing;
  const accounts = ledger.accounts();
  const { offset } = await accounts.open(WALLETS.map((account) => ({ ...account, max: null, metadata: undefined })));
  const options = { type: 'test', key: 'key' };
  for (const [method, field, input] of CASES) {
    const error = {
      code: 'INVALID',
      message: new RegExp(`^${method}: \`${field}\` is undefined, so strict level 3 refuses`),
      hint: /keep its key/,
    };
    if (method !== 'require') await assert.rejects(Reflect.apply(accounts[method], accounts, [{ ...input, key: 'key' }]), error);
    await assert.rejects(
      ledger
        .begin(options)
        [method](input as never)
        .commit(),
      error,
    );
    await assert.rejects(
      ledger.transact(options, (decision) => void decision[method](input as never)),
      error,
    );
  }
  assert.equal(await ledger.committedOffset(), offset);
  const results = await accounts.transferMany([
    { ...PAY, key: 'a' },
    { ...PAY, key: 'b', atLeast: undefined },
  ]);
  assert.deepEqual(
    results.map(({ ok }) => ok),
    [true, false],
  );
});

test('level 2 warns once of each undefined limit, and sends the same request as without it', async (t) => {
  const warnings = collectWarnings(t);
  await using testing = await memoryLedger({ strict: 2 });
  const accounts = testing.ledger.accounts();
  await accounts.open(WALLETS);
  await accounts.hold({ ...PAY, key: 'hold' });
  for (let attempt = 0; attempt < 2; attempt++) await accounts.capture({ key: 'capture', hold: 'hold', amount: undefined });
  assert.equal((await accounts.capture({ key: 'capture', hold: 'hold' })).duplicate, true);
  assert.match(warnings.join('\n'), /^capture: `amount` is undefined.*$/);
});
