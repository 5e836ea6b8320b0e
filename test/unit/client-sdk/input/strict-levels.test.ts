// Keys with an absent part, and unset times: level 2 refuses them, and lower levels warn once.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { type AccountStatementLine, Ledgerline, type Scoped } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { listOf } from '../../../support/account-history.ts';
import { level2Inputs, PAY } from '../../../support/level-2-inputs.ts';
import { collectWarnings } from '../../../support/warnings.ts';

test('level 2 refuses an absent part of a key and an unset time in every call, and writes nothing', async (t) => {
  collectWarnings(t);
  await using testing = await memoryLedger({ strict: 2 });
  const { ledger } = testing;
  const { keys, times } = await level2Inputs(ledger);
  const before = await ledger.committedOffset();
  for (const [name, call] of Object.entries(keys))
    await assert.rejects(call, { code: 'INVALID', hint: /may already be paid: `resolve` it before you choose another/ }, name);
  for (const [name, call] of Object.entries(times)) await assert.rejects(call, { code: 'INVALID', message: /unset time/ }, name);
  assert.equal(await ledger.committedOffset(), before);
  for (const key of ['annulled', 'nullable:1', 'ab3NaN9', 'énull', 'NULL', 'undefinedness'])
    await ledger.accounts().transfer({ ...PAY, key, effectiveAt: new Date('0001-01-02') });
});

test('level 1 warns once of each, and level 2 can still resolve, read and refer to such keys', async (t) => {
  const warnings = collectWarnings(t);
  await using testing = await memoryLedger({ strict: true });
  const { keys, times } = await level2Inputs(testing.ledger);
  for (const call of Object.values(keys)) await call();
  assert.equal(warnings.length, 1);
  for (const call of Object.values(times)) await call();
  assert.equal(warnings.filter((warning) => warning.includes('`effectiveAt`')).length, 1);

  await using ledger = await Ledgerline.connect(testing.url, { strict: 2 });
  const accounts = ledger.accounts();
  const key = 'shop:fee:undefined';
  const answers = [await ledger.resolve(key), await ledger.lookup(key), await ledger.resolve('unused:null')];
  assert.deepEqual(
    answers.map(({ kind }) => kind),
    ['committed', 'committed', 'void'],
  );
  await accounts.reverse({ key: 'refund', of: key });
  await accounts.capture({ key: 'capture', hold: 'undefined-hold' });
  assert.equal((await accounts.transaction(key))?.reversedBy?.key, 'refund');
});

test('the refusal of a payment that a lower level made warns of that attempt', async (t) => {
  collectWarnings(t);
  await using testing = await memoryLedger();
  await level2Inputs(testing.ledger);
  await using ledger = await Ledgerline.connect(testing.url, { strict: 2 });
  for (const fields of [{ key: `fee:${{}}` }, { key: 'dated', effectiveAt: new Date('0001-01-01') }]) {
    await testing.ledger.accounts().transfer({ ...PAY, ...fields });
    await assert.rejects(ledger.accounts().transfer({ ...PAY, ...fields }), { hint: /may (already be paid|have committed)/ });
  }
  await assert.rejects(ledger.accounts().transfer({ ...PAY, key: 'dated' }), { code: 'KEY_REUSED' });
});

test('a digest in base64url, as in the recipe for two partitions, may contain NaN by chance', async () => {
  await using testing = await memoryLedger({ strict: 2 });
  const submit = (key: string) => testing.ledger.submit({ key, type: 'a', data: '' });
  const digest = hash('sha256', '1:2574334', 'base64url');
  assert.match(digest, /-NaN-/);
  await submit(`credit:${digest}`);
  const asLongAsDigest = 'chargeback-pi_3MtwBwLkdIwHu7ix28a3tqPa-null';
  for (const key of [asLongAsDigest, `${digest}:null`, `${digest}-NaN`, 'fee-NaN-'.padEnd(43, 'a'), 'fee-null-'.padEnd(43, 'A')])
    await assert.rejects(submit(key), { code: 'INVALID' }, key);
});

test('`Scoped` makes the fields optional that a grant hides', async () => {
  await using testing = await memoryLedger();
  await level2Inputs(testing.ledger);
  await testing.ledger.accounts().grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['shop'] });
  await using shop = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'shop', role: 'scoped' } });
  const transaction: Scoped = (await shop.get(2)) ?? assert.fail();
  const line: Scoped<AccountStatementLine> = (await listOf(shop.accounts().statement('shop')))[0] ?? assert.fail();
  const hold = transaction.holds?.[0] ?? assert.fail();
  // This compiles only if each field is optional.
  const hidden: [typeof transaction.key, typeof line.key, typeof hold.id] = [undefined, undefined, undefined];
  assert.deepEqual([transaction.key, line.key, hold.id], hidden);
  assert.equal(line.amount + hold.amount, 2n);
});
