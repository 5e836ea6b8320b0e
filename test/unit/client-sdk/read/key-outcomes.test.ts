// `lookup`, `resolve` and `accounts.transaction` agree, and report `committed` only for a write that took effect.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';

const PAY = { from: 'bank', to: 'shop', amount: 1n };
/** By key: the results of `lookup`, `resolve` and `accounts.transaction`. */
const OUTCOMES = {
  'shop:paid': 'committed committed committed',
  'shop:written': 'committed committed committed',
  'shop:disguised': 'committed committed committed',
  'shop:declined': 'void void declined',
  'shop:refused': 'void void void',
  'shop:idle': 'void void void',
  'shop:voided': 'void void void',
};

async function ledgerWithOutcomes(t: TestContext, partition: number) {
  const testing = await memoryLedger({ partitions: 2 });
  t.after(() => testing.close());
  const { ledger } = testing;
  const accounts = ledger.accounts({ partition });
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.transfer({ key: 'shop:paid', ...PAY });
  await accounts.transfer({ key: 'shop:disguised', type: 'transact.answer', ...PAY });
  await assert.rejects(accounts.transfer({ key: 'shop:declined', ...PAY, to: 'nobody' }), { code: 'DECLINED' });
  const order = (key: string) => ({ type: 'order', key, partition });
  await ledger.transact(order('shop:written'), (decision) => void decision.put('a', 'b'));
  await ledger.transact(order('shop:refused'), (decision) => decision.transfer(PAY).refuse('sold out'));
  await ledger.transact(order('shop:idle'), () => 'nothing to do');
  await ledger.resolve('shop:voided');
  return { ledger, accounts, url: testing.url };
}

for (const partition of [1, 2]) {
  test(`all reads agree on the outcome of each key in partition ${partition}`, async (t) => {
    const { ledger, accounts } = await ledgerWithOutcomes(t, partition);
    for (const options of [{ partition }, {}])
      for (const [key, expected] of Object.entries(OUTCOMES)) {
        const [found, resolved] = [await ledger.lookup(key, options), await ledger.resolve(key, options)];
        assert.equal(`${found.kind} ${resolved.kind} ${(await accounts.transaction(key))?.status}`, expected, key);
      }
    assert.deepEqual(await ledger.resolve('shop:refused'), { kind: 'void', isRefused: true });
    const retry = await ledger.transact({ type: 'order', key: 'shop:refused', partition }, (decision) => void decision.transfer(PAY));
    assert.deepEqual([retry.value, (await accounts.get('shop'))?.balance], ['sold out', 2n]);
  });
}

test('a scoped caller gets the same outcomes for its own keys, and for those that it may read', async (t) => {
  const { accounts, url } = await ledgerWithOutcomes(t, 1);
  await accounts.grant({ key: 'grant-1', name: 'shop', keyPrefix: 'shop:', read: ['*'] });
  await accounts.grant({ key: 'grant-2', name: 'support', keyPrefix: 'support:', readKeys: ['shop:'], read: ['*'] });
  for (const name of ['shop', 'support']) {
    await using scoped = await Ledgerline.connect(url, { onBehalfOf: { name, role: 'scoped' } });
    for (const [key, expected] of Object.entries(OUTCOMES)) {
      const { kind } = await scoped.lookup(key, { partition: 1 });
      const resolved = name === 'shop' ? (await scoped.resolve(key, { partition: 1 })).kind : kind;
      assert.equal(`${kind} ${resolved} ${(await scoped.accounts().transaction(key))?.status}`, expected, `${name} ${key}`);
    }
  }
});

test('a refusal in one partition does not hide a payment in another', async (t) => {
  const { ledger } = await ledgerWithOutcomes(t, 1);
  const { offset } = await ledger.submit({ type: 'order', key: 'shop:refused', partition: 2, data: 'paid' });
  assert.deepEqual(await ledger.resolve('shop:refused'), { kind: 'committed', offset, partition: 2 });
});
