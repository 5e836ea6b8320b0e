// `jsonText` must write the same text as `JSON.stringify` with a replacer for amounts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import fc from 'fast-check';
import { accountTransactionFields, jsonText, statementLineFields } from '../../../../rpc/formats/transaction-json.ts';

function assertSameText(value: unknown): void {
  assert.equal(
    jsonText(value),
    JSON.stringify(value, (_name, member: unknown) => (typeof member === 'bigint' ? String(member) : member)),
  );
}

test('any value has its amounts as strings, whatever its members are named', () => {
  const key = fc.oneof(fc.string(), fc.constantFrom('__proto__', 'toJSON', 'constructor', '7'));
  fc.assert(fc.property(fc.anything({ key, withBigInt: true, withDate: true, withNullPrototype: true }), assertSameText));
});

test("the SDK's accounts, transactions and lines keep their text, even with ids that name a built-in property", async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const ids = ['__proto__', 'toJSON', 'shop'];
  const metadata = JSON.parse(`{"__proto__":${'['.repeat(20)}${']'.repeat(20)}}`);
  await accounts.open(ids.map((id) => ({ id, asset: 'EUR/2', min: null, metadata, budget: { day: 100n } })));
  await accounts.transfer({ key: 'paid', from: '__proto__', to: 'toJSON', amount: 9n, tags: { order: '1' }, data: Uint8Array.of(255) });
  await accounts.reverse({ key: 'refund', of: 'paid', amount: 2n });
  await accounts.hold({ key: 'held', from: 'shop', to: '__proto__', amount: 1n });
  await assert.rejects(accounts.transfer({ key: 'declined', from: 'shop', to: 'toJSON', amount: 101n }), { code: 'DECLINED' });
  for (const key of ['paid', 'refund', 'held', 'declined'])
    assertSameText(accountTransactionFields((await accounts.transaction(key)) ?? assert.fail()));
  for await (const line of accounts.statement('toJSON', { withData: true })) assertSameText(statementLineFields(line));
  for (const value of [await accounts.get(ids), await accounts.totals(), await accounts.tree(), await accounts.getHold('held')])
    assertSameText(value);
});
