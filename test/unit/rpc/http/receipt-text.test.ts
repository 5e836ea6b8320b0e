// The hand-written JSON of a receipt must equal that of `JSON.stringify`, byte for byte.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SubmitReceipt } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { keyJson } from '../../../../rpc/formats/transaction-json.ts';
import { receiptText } from '../../../../rpc/http/response-json.ts';

function check(receipt: SubmitReceipt): void {
  const { partition, offset, duplicate, durable, key, place, legs, balances, holds, created } = receipt;
  const fields = { partition, offset, duplicate, durable, key: keyJson(key), place, legs, balances, holds, created };
  assert.equal(
    receiptText(receipt),
    JSON.stringify(fields, (_, value) => (typeof value === 'bigint' ? `${value}` : value)),
  );
}

test('the receipts of all kinds of writes and keys', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const ids = ['toJSON', '__proto__', '10', '2', 'a"\\é'];
  check(await memory.ledger.submit({ type: 'plain', data: '' }));
  check(await accounts.open(['bank', ...ids].map((id) => ({ id, asset: 'EUR/2', min: null }))));
  const transfer = { key: Buffer.of(0xff), legs: ids.map((to) => ({ from: 'bank', to, amount: 2n ** 70n })) };
  check(await accounts.transfer(transfer));
  check(await accounts.transfer(transfer));
  check(await accounts.hold({ key: 'hold', from: 'bank', to: '2', amount: 5n }));
});

test('every character that JSON escapes is escaped', () => {
  const characters = [...Array.from({ length: 256 }, (_, code) => String.fromCharCode(code)), '\u2028', '\ud800', '\u{1f4b6}'];
  for (const id of characters.flatMap((character) => [`a${character}`, `${character}a`])) {
    const effects = { legs: [{ from: id, to: id, amount: 0n }], balances: { [id]: -1n }, created: [id] };
    check({ partition: 1, offset: 1, duplicate: false, durable: true, key: { named: id }, ...effects });
  }
});
