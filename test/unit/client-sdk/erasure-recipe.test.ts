// Runs the code of docs/recipes/erasure.md on a ledger in memory, before and after a person is erased.
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { type Ledgerline, verifyReceipt } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { decrypt, detailsOf, encrypt, type KeyStore, type Payment, pay, register } from '../../../client-sdk/examples/recipes/erasure.ts';

const ADDRESS = 'Alice Example, 1 Sample Street';

function memoryKeys(): KeyStore {
  const rows = new Map<string, Uint8Array | 'erased'>();
  return {
    insert: async (person, secret) => void rows.set(person, rows.get(person) ?? secret),
    get: async (person) => rows.get(person),
    erase: async (person) => void rows.set(person, 'erased'),
  };
}

/** Two people with 100.00 each. */
async function shop(context: TestContext) {
  const testing = await memoryLedger();
  context.after(() => testing.close());
  const { ledger } = testing;
  const accounts = ledger.accounts();
  const keys = memoryKeys();
  const [alice, bob] = [randomUUID(), randomUUID()];
  await accounts.open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'shop', asset: 'EUR/2' },
  ]);
  for (const person of [alice, bob]) {
    await register(ledger, keys, person);
    await accounts.transfer({ key: `fund:${person}`, from: 'bank', to: `wallets:${person}`, amount: 100_00n });
  }
  const payment = (changes: Partial<Payment> = {}): Payment => ({
    id: randomUUID(),
    person: alice,
    amount: 30_00n,
    details: ADDRESS,
    ...changes,
  });
  const sales = async () => (await accounts.get('shop'))?.balance;
  return { testing, ledger, accounts, keys, alice, bob, payment, sales };
}

/** Whether the raw bytes of any log entry contain the text. */
async function logContains(ledger: Ledgerline, text: string): Promise<boolean> {
  for await (const entries of ledger.entries()) if (entries.some(({ payload }) => Buffer.from(payload).includes(text))) return true;
  return false;
}

test('encryption is deterministic and authenticated, and uses another nonce for another text or payment', () => {
  const secret = randomBytes(32);
  const data = encrypt(secret, 'p1', ADDRESS);
  assert.deepEqual([encrypt(secret, 'p1', ADDRESS), decrypt(secret, 'p1', data)], [data, ADDRESS]);
  const all = [data, encrypt(secret, 'p1', `${ADDRESS}.`), encrypt(secret, 'p2', ADDRESS)];
  assert.equal(new Set(all.map((bytes) => bytes.toString('hex', 0, 12))).size, 3);
  assert.throws(() => decrypt(secret, 'p2', data), /authenticate/);
  assert.throws(() => decrypt(randomBytes(32), 'p1', data), /authenticate/);
  assert.throws(() => decrypt(secret, 'p1', data.with(12, data.readUInt8(12) ^ 1)), /authenticate/);
});

test('retries pay once, and other bytes under the same key are KEY_REUSED', async (context) => {
  const { testing, ledger, keys, alice, payment, sales } = await shop(context);
  const first = payment();
  testing.dropNextResponse();
  assert.deepEqual(await Promise.all([1, 2, 3].map(() => pay(ledger, keys, first))), ['paid', 'paid', 'paid']);
  await register(ledger, keys, alice);
  assert.equal(await pay(ledger, keys, first), 'paid');
  await assert.rejects(pay(ledger, keys, { ...first, details: 'another address' }), { code: 'KEY_REUSED' });
  await assert.rejects(pay(ledger, keys, payment({ person: 'unknown' })), /unknown has no key/);
  assert.equal(await sales(), 30_00n);
});

test('a frozen wallet or a limit declines a payment for good, and the balance can be paid out after erasure', async (context) => {
  const { ledger, accounts, keys, alice, payment, sales } = await shop(context);
  const wallet = `wallets:${alice}`;
  const frozen = payment();
  await accounts.update({ key: 'freeze', id: wallet, status: 'frozen' });
  assert.equal(await pay(ledger, keys, frozen), 'declined');
  await accounts.update({ key: 'unfreeze', id: wallet, status: 'open' });
  await accounts.update({ key: 'limit', id: 'shop', max: 60_00n });
  const results = await Promise.all([1, 2, 3].map(() => pay(ledger, keys, payment())));
  assert.deepEqual([results.sort(), await sales()], [['declined', 'paid', 'paid'], 60_00n]);
  await keys.erase(alice);
  assert.equal(await pay(ledger, keys, frozen), 'declined');
  const { balances } = await accounts.transfer({ key: 'payout', from: wallet, to: 'bank', amount: 40_00n });
  assert.equal(balances?.[wallet], 0n);
});

test('a retry after erasure gets the first result, and neither recreates the key nor pays', async (context) => {
  const { ledger, keys, alice, payment, sales } = await shop(context);
  const payments = [payment(), payment({ amount: 500_00n })];
  for (const one of payments) await pay(ledger, keys, one);
  await keys.erase(alice);
  await register(ledger, keys, alice);
  const results = await Promise.all([...payments, payment()].map((one) => pay(ledger, keys, one)));
  assert.deepEqual([results, await keys.get(alice), await sales()], [['paid', 'declined', 'cancelled'], 'erased', 30_00n]);
});

test('an attempt that read the key before erasure cannot commit after a retry was cancelled', async (context) => {
  const { ledger, keys, alice, payment, sales } = await shop(context);
  const late = payment();
  const slowKeys: KeyStore = {
    ...keys,
    get: async (person) => {
      const secret = await keys.get(person);
      await keys.erase(alice);
      assert.equal(await pay(ledger, keys, late), 'cancelled');
      return secret;
    },
  };
  assert.deepEqual([await pay(ledger, slowKeys, late), await sales()], ['cancelled', 0n]);
});

test('after erasure, balances, statements and receipts verify, a view rebuilds, and the log has no plaintext', async (context) => {
  const { ledger, accounts, keys, alice, bob, payment, sales } = await shop(context);
  const payments = [payment(), payment({ person: bob, details: 'Bob Example' })];
  for (const one of payments) await pay(ledger, keys, one);
  const statement = async () => {
    const lines = [];
    for await (const line of accounts.statement(`wallets:${alice}`)) lines.push(line);
    return lines;
  };
  const rebuiltDetails = async (name: string) => {
    await using view = ledger.view({
      name,
      store: memoryStore<Uint8Array>(),
      clear: (db) => {
        for (const [account] of db) db.delete(account);
      },
      apply: ({ type, legs, data }, db) => {
        if (type === 'pay.v1') for (const { from } of legs ?? []) db.set(from, data);
      },
    });
    const rows = await view.read((db) => new Map(db));
    return await Promise.all(payments.map((one) => detailsOf(keys, one, rows.get(`wallets:${one.person}`) ?? assert.fail(one.person))));
  };
  const before = await statement();
  const place = before.find(({ amount }) => amount === -30_00n)?.place ?? assert.fail('the payment is in the statement');
  const receipt = await ledger.receipt(place);
  assert.deepEqual(await rebuiltDetails('before'), [ADDRESS, 'Bob Example']);

  await keys.erase(alice);
  assert.deepEqual(await rebuiltDetails('after'), [undefined, 'Bob Example']);
  assert.deepEqual(await statement(), before);
  assert.deepEqual([(await accounts.get(`wallets:${alice}`))?.balance, await sales()], [70_00n, 60_00n]);
  for (const text of [receipt, await ledger.receipt(place)]) assert.equal(verifyReceipt(text, place).legs?.[0]?.amount, 30_00n);
  assert.equal(await logContains(ledger, 'Example'), false);
  await ledger.submit({ type: 'planted', data: Buffer.from(ADDRESS) });
  assert.equal(await logContains(ledger, 'Example'), true);
});
