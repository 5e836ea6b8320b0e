// The guards of guards.test.ts, for every account write and for an argument that takes the place of the options.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { collectWarnings } from '../../../support/warnings.ts';

const { ledger, url, close } = await memoryLedger({ strict: true });
const accounts = ledger.accounts();
await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));

const PAY = { from: 'bank', to: 'shop', amount: 1n };
const BUILT_FROM_OBJECT = { code: 'INVALID', message: /built from an object/ };

describe('guarded calls', () => {
  after(close);

  test('every account write of a strict client rejects a key that was built from an object', async () => {
    const key = `reward:${{}}`;
    const writes = {
      open: { id: 'other', asset: 'EUR/2' },
      update: { id: 'shop', max: 1_000n },
      transfer: PAY,
      hold: PAY,
      adjust: { hold: 'h', by: 2n },
      capture: { hold: 'h' },
      release: { hold: 'h' },
      reverse: { of: 'k' },
      closePeriod: { before: new Date('2020-01-01') },
      grant: { name: 'cards', keyPrefix: 'card:' },
      revoke: { name: 'cards' },
    };
    const reads = ['get', 'list', 'holds', 'getHold', 'statement', 'transaction', 'transactions', 'totals', 'tree', 'movements', 'grants'];
    const names = [...Object.keys(accounts), ...Object.getOwnPropertyNames(Object.getPrototypeOf(accounts))];
    const methods = names.filter((name) => name !== 'constructor' && typeof Reflect.get(accounts, name) === 'function');
    assert.deepEqual(methods.sort(), [...Object.keys(writes), 'transferMany', ...reads].sort());
    for (const [name, input] of Object.entries(writes))
      await assert.rejects(async () => Reflect.get(accounts, name).call(accounts, { ...input, key }), BUILT_FROM_OBJECT, name);
    const [result] = await accounts.transferMany([{ ...PAY, key }], { receipts: false });
    assert.match(result?.ok === false ? result.error.message : 'committed', BUILT_FROM_OBJECT.message);
    await using transfers = ledger.transfers({ debit: () => true, credit: () => true });
    await assert.rejects(transfers.pay({ ...PAY, key, amount: '1' }), BUILT_FROM_OBJECT);
  });

  test('a date, a map or a promise in place of the options is reported', async (context) => {
    const warnings = collectWarnings(context);
    await using lenient = await Ledgerline.connect(url);
    for (const options of [new Date(0), new Map([['asOf', 1]]), Promise.resolve({ asOf: 1 })] as never[]) {
      await assert.rejects(accounts.totals(options), { code: 'INVALID', message: /^accounts\.totals: a \w+ was passed as the options/ });
      for (const _ of [1, 2]) await lenient.accounts().get('shop', options);
    }
    assert.deepEqual(
      warnings.map((warning) => warning.replace(/ was passed.*/, '')),
      ['accounts.get: a Date', 'accounts.get: a Map', 'accounts.get: a Promise'],
    );
  });
});
