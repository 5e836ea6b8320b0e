// Keys that were, or may have been, built from an absent value. No call succeeds under one unless it has paid.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { type AccountStatementLine, Ledgerline, type Scoped } from '@ledgerline/client';
import { listOf } from '../../../support/account-history.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { bankOf } from '../accounts/bank.ts';

const PAY = { from: 'bank', to: 'shop', amount: 1n };
const NOTE = { type: 'note.v1', data: '' };
const REUSED = { code: 'KEY_REUSED', outcome: 'none', duplicate: true, hint: /^this key has paid(?!.*replaces)/ };
type Write = (ledger: Ledgerline, key: never) => Promise<unknown>;

/** Sends the item at the end of a list, in which `length` items share a message. */
async function inList(ledger: Ledgerline, key: string, { length, receipts }: { readonly length: number; readonly receipts: boolean }) {
  const others = Array.from({ length }, () => ({ from: 'bank', to: 'alice', amount: 1n, key: crypto.randomUUID() }));
  const result = (await ledger.accounts().transferMany([...others, { ...PAY, key }], { receipts } as object)).at(-1);
  if (!result?.ok) throw result?.error;
}

/** Each pays 1 to `shop`. */
const PAYMENTS: Readonly<Record<string, Write>> = {
  transfer: (ledger, key) => ledger.accounts().transfer({ ...PAY, key }),
  'transfer without a receipt': (ledger, key) => ledger.accounts().transfer({ ...PAY, key }, { receipts: false }),
  'transfer with replaces': (ledger, key) => ledger.accounts().transfer({ ...PAY, key, replaces: ['earlier'] }),
  list: (ledger, key) => inList(ledger, key, { length: 1, receipts: true }),
  'bulk list': (ledger, key) => inList(ledger, key, { length: 600, receipts: false }),
  begin: (ledger, key) => ledger.begin({ type: 'pay.v1', key }).transfer(PAY).commit(),
  transact: (ledger, key) => ledger.transact({ type: 'pay.v1', key }, (decision) => void decision.transfer(PAY)),
  'transact that reads': (ledger, key) =>
    ledger.transact({ type: 'pay.v1', key }, async (decision) => {
      decision.put('count', `${await decision.text('count')}+`).transfer(PAY);
    }),
};
const OTHER_WRITES: Readonly<Record<string, Write>> = {
  open: (ledger, key) => ledger.accounts().open({ id: 'other', asset: 'EUR/2' }, { key } as object),
  update: (ledger, key) => ledger.accounts().update({ key, id: 'shop', max: 1_000n }),
  hold: (ledger, key) => ledger.accounts().hold({ ...PAY, key, id: 'hold' }),
  adjust: (ledger, key) => ledger.accounts().adjust({ key, hold: 'hold', by: 2n }),
  capture: (ledger, key) => ledger.accounts().capture({ key, hold: 'hold', amount: 1n, keepRest: true }),
  release: (ledger, key) => ledger.accounts().release({ key, hold: 'hold' }),
  reverse: (ledger, key) => ledger.accounts().reverse({ key, of: 'deposit', amount: 1n }),
  closePeriod: (ledger, key) => ledger.accounts().closePeriod({ key, before: new Date('2020-01-01') }),
  grant: (ledger, key) => ledger.accounts().grant({ key, name: 'cards', keyPrefix: 'card:' }),
  revoke: (ledger, key) => ledger.accounts().revoke({ key, name: 'cards' }),
  submit: (ledger, key) => ledger.submit({ ...NOTE, key }),
};
const WRITES = Object.entries({ ...PAYMENTS, ...OTHER_WRITES });
const paidOf = async (ledger: Ledgerline) => Number((await ledger.accounts().get('shop'))?.balance);

test('every write refuses a key that is certainly a mistake, in every form, and advises resolving it first', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const refused = { code: 'INVALID', outcome: 'unknown', retryable: false, hint: /may already have paid, so first call `resolve/ };
  const { key: returned } = await failureOf(accounts.transfer({ ...PAY, key: 'fee:undefined' }));
  assert.deepEqual(returned, { named: 'fee:undefined', partition: 1 });
  const bytes = Buffer.from('gebühr_undefined_1');
  for (const key of ['undefined', bytes, returned, JSON.parse(JSON.stringify({ named: bytes }))])
    for (const [name, write] of WRITES) if (name !== 'bulk list') await assert.rejects(write(ledger, key as never), refused, name);
  const { key: paid } = await accounts.transfer({ ...PAY, key: 'paid' });
  for (const key of [`fee:${{}}`, `${Promise.resolve()}`, JSON.stringify(paid), JSON.stringify((await ledger.submit(NOTE)).key)])
    await assert.rejects(accounts.transfer({ ...PAY, key }), refused, key);
  assert.equal(await paidOf(ledger), 1);
});

test('every write accepts a suspicious key once, and any later call gets KEY_REUSED with its offset', async (t) => {
  const { ledger, memory } = await bankOf(t);
  await using other = await Ledgerline.connect(memory.url);
  for (const [name, write] of WRITES) {
    const key = `${name}:null` as never;
    await write(ledger, key);
    const offset = await ledger.committedOffset();
    for (const client of [ledger, other]) await assert.rejects(write(client, key), { ...REUSED, offset }, name);
  }
  assert.equal(await paidOf(ledger), Object.keys(PAYMENTS).length + 1);
});

test('a key is suspicious if it has the text of an absent value as a part, or a glued `undefined`', async (t) => {
  const { accounts } = await bankOf(t);
  const digest = hash('sha256', '1:2574334', 'base64url');
  assert.match(digest, /-NaN-/);
  const suspicious = ['null', 'a_NaN', 'a-None-b', 'a:<nil>', 'a:%!s(MISSING)', 'feeundefined', `a:${new Date('')}`, '["a",null]'];
  suspicious.push(`${digest}:null`, `${digest}-NaN`, 'fee-NaN-'.padEnd(43, 'a'), 'chargeback-pi_3MtwBwLkdIwHu7ix28a3tqPa-null');
  const plain = ['annulled', 'nullable:1', 'ab3NaN9', 'énull', 'NULL', 'vanilla', '{"order":1,"named":"a"}', `credit:${digest}`];
  for (const key of [...suspicious, ...plain]) await accounts.transfer({ ...PAY, key });
  for (const key of suspicious) await assert.rejects(accounts.transfer({ ...PAY, key }), REUSED, key);
  for (const key of plain) assert.equal((await accounts.transfer({ ...PAY, key })).duplicate, true, key);
});

test("the SDK's own resend after a lost response succeeds, unless the key had paid before the call", async (t) => {
  const { ledger, memory } = await bankOf(t);
  for (const [name, write] of Object.entries(PAYMENTS)) {
    // The first dropped response must be that of the payment.
    if (name.includes('list') || name.includes('replaces')) continue;
    memory.dropNextResponse();
    await write(ledger, `${name}:null` as never);
    memory.dropNextResponse();
    await assert.rejects(write(ledger, `${name}:null` as never), REUSED, name);
  }
  assert.equal(await paidOf(ledger), 5);
});

test('of concurrent calls under a suspicious key, only one succeeds, even if all their responses are lost', async (t) => {
  const { ledger, accounts, memory } = await bankOf(t);
  const whileDropping = async <T>(call: () => Promise<T>, key: string): Promise<T> => {
    const { pending } = await memory.dropResponses(async () => {
      const pending = call();
      while ((await ledger.lookup(key)).kind === 'not-yet');
      return { pending };
    });
    return pending;
  };
  const item = { ...PAY, key: 'list:null' };
  const listed = await whileDropping(() => accounts.transferMany([item, item, item]), item.key);
  assert.deepEqual(
    listed.map((result) => result.ok || result.error.code),
    [true, 'KEY_REUSED', 'KEY_REUSED'],
  );
  for (const name of ['transfer', 'transact']) {
    const key = `${name}:null` as never;
    const settled = await whileDropping(() => Promise.allSettled([1, 2, 3].map(() => PAYMENTS[name]?.(ledger, key))), key);
    assert.deepEqual(settled.map((one) => (one.status === 'fulfilled' ? 'paid' : one.reason.code)).sort(), [
      'KEY_REUSED',
      'KEY_REUSED',
      'paid',
    ]);
  }
  assert.equal(await paidOf(ledger), 3);
});

test('a suspicious key that has paid nothing repeats its decline or its stored result', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  for (const duplicate of [false, true]) {
    await assert.rejects(accounts.transfer({ key: 'a:null', from: 'shop', to: 'bank', amount: 1n }), { code: 'DECLINED', duplicate });
    const { value, receipt } = await ledger.transact({ type: 'a', key: 'b:null' }, (decision) => decision.refuse('no'));
    assert.deepEqual([value, receipt?.duplicate], ['no', duplicate]);
  }
});

test('a client with `reconcile` repeats every key, and any client can read, resolve, reverse and replace it', async (t) => {
  const { ledger, accounts, memory } = await bankOf(t);
  await using reconciling = await Ledgerline.connect(memory.url, { reconcile: true });
  for (const [at, key] of ['fee:undefined', `fee:${{}}`, 'fee:null', '{"named":"a"}'].entries()) {
    for (const duplicate of [false, true]) assert.equal((await reconciling.accounts().transfer({ ...PAY, key })).duplicate, duplicate);
    const answers = [(await ledger.lookup(key)).kind, (await ledger.resolve(key)).kind, (await accounts.transaction(key))?.status];
    assert.deepEqual(answers, ['committed', 'committed', 'committed']);
    await assert.rejects(accounts.transfer({ ...PAY, key: `next-${at}`, replaces: [key] }), { code: 'ALREADY_PAID', paidKey: key });
    await accounts.reverse({ key: `refund-${at}`, of: key });
  }
  assert.equal(await paidOf(ledger), 0);
});

test('every call refuses the text of a generated or binary key, but accepts a key derived from it', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const refused = { code: 'INVALID', message: /text of a generated or binary key/ };
  const reads: Write[] = [(_, key) => ledger.lookup(key), (_, key) => ledger.resolve(key), (_, key) => accounts.transaction(key)];
  for (const given of [undefined, Buffer.of(0xff)]) {
    const text = `${(await ledger.submit({ ...NOTE, key: given })).key}`;
    for (const key of [text, Buffer.from(text), { named: text }] as never[]) {
      for (const call of [...WRITES.flatMap(([name, write]) => (name === 'bulk list' ? [] : write)), ...reads])
        await assert.rejects(call(ledger, key), { ...refused, outcome: 'unknown' }, String(call));
      await assert.rejects(accounts.reverse({ key: 'refund', of: key }), { ...refused, outcome: 'none' });
    }
    for (const derived of [`reward:${text}`, `${text}:reward`]) await accounts.transfer({ ...PAY, key: derived });
  }
  for (const key of [`generated:${'0'.repeat(32)}`, 'base64:/w==']) await accounts.transfer({ ...PAY, key });
});

test('`Scoped` makes the fields optional that a grant hides, so that no key is built from them', async (t) => {
  const { accounts, memory } = await bankOf(t);
  const { offset } = await accounts.hold({ ...PAY, key: 'hold' });
  await accounts.transfer({ ...PAY, key: 'paid' });
  await accounts.grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['shop'] });
  await using shop = await Ledgerline.connect(memory.url, { onBehalfOf: { name: 'shop', role: 'scoped' } });
  const transaction: Scoped = (await shop.get(offset)) ?? assert.fail();
  const line: Scoped<AccountStatementLine> = (await listOf(shop.accounts().statement('shop')))[0] ?? assert.fail();
  const hold = transaction.holds?.[0] ?? assert.fail();
  // This compiles only if each field is optional.
  const hidden: [typeof transaction.key, typeof line.key, typeof hold.id] = [undefined, undefined, undefined];
  assert.deepEqual([transaction.key, line.key, hold.id], hidden);
  assert.equal(line.amount + hold.amount, 2n);
});
