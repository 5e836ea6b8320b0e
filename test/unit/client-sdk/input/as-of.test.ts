// No read returns current figures for a request that names a past time.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { collect } from '../../../support/account-journal.ts';

const memory = await memoryLedger();
const { ledger } = memory;
const accounts = ledger.accounts();
await accounts.open([
  { id: 'bank', asset: 'EUR/2', min: null },
  { id: 'ann', asset: 'EUR/2' },
]);
const { offset } = await accounts.transfer({ key: 'january', from: 'bank', to: 'ann', amount: 100n });
await accounts.transfer({ key: 'february', from: 'bank', to: 'ann', amount: 900n });
const view = ledger.view({ name: 'empty', store: memoryStore(), apply: () => {}, clear: () => {} });

type Reads = Record<string, (options: object) => Promise<unknown>>;

const PAST_READS: Reads = {
  get: (options) => accounts.get('ann', options),
  totals: (options) => accounts.totals(options),
  tree: (options) => accounts.tree(options),
  list: async (options) => collect(accounts.list(options)),
};
const READS: Reads = {
  transaction: (options) => accounts.transaction('february', options),
  holds: async (options) => collect(accounts.holds('ann', options)),
  statement: async (options) => collect(accounts.statement('ann', options)),
  'state.get': (options) => ledger.state().get('key', options),
  'state.multiGet': (options) => ledger.state().multiGet(['key'], options),
  'state.range': async (options) => collect(ledger.state().range(options)),
  'view.read': (options) => view.read(() => 1, options),
  tail: async (options) => collect(ledger.tail({ to: 1, ...options })),
  lookup: (options) => ledger.lookup('february', options),
  committedOffset: (options) => ledger.committedOffset(options),
};
const MISSPELLINGS = ['asof', 'AsOf', 'as_of', 'as-of', 'AS_OF', 'asOff', 'asFo', 'asAt', 'asOfDate', 'as_of_time', 'asOfOffset'];

describe('a request for a past time', () => {
  after(() => memory.close());

  test('a read that cannot return the past rejects `asOf` in any spelling', async () => {
    for (const [read, call] of Object.entries(READS)) {
      for (const name of ['asOf', ...MISSPELLINGS])
        await assert.rejects(call({ [name]: offset }), { code: 'INVALID', message: new RegExp(`unknown option \`${name}\``) }, read);
    }
  });

  test('a read of past balances rejects a misspelled `asOf`', async () => {
    for (const name of MISSPELLINGS) {
      const options: object = { [name]: 0 };
      for (const call of Object.values(PAST_READS))
        await assert.rejects(call(options), { code: 'INVALID', message: /unknown option.*`?asOf/ }, name);
    }
  });

  test('an unset `asOf` is absent', async () => {
    const options: object = { asOf: undefined, as_of: undefined };
    for (const [read, call] of Object.entries({ ...READS, ...PAST_READS })) assert.deepEqual(await call(options), await call({}), read);
    assert.deepEqual(await accounts.totals({ asOf: null } as object), await accounts.totals());
    assert.equal((await accounts.get('ann', options))?.balance, 1_000n);
  });
});
