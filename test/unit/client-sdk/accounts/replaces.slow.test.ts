// `replaces` on the in-memory ledger: every entry point, the rules of the list, and calls that fail or race.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { z } from 'zod';
import { failureOf } from '../../../support/sdk-world.ts';
import { bankOf, declineOf, OPEN, PAY, TOO_MUCH } from './bank.ts';

const INVALID = { code: 'INVALID', outcome: 'none', message: /replaces/ };
const NOTE = { type: 'note', data: 'x' };
const SECOND = { key: 'b', replaces: ['a'] };
const keysOf = (length: number) => Array.from({ length }, (_, at) => `k${at}`);

test('every single write voids its earlier attempts first, or reports the one that has paid', async (t) => {
  const { ledger, accounts } = await bankOf(t, { types: { typed: z.object({}) } });
  const writes: Record<string, (attempt: typeof SECOND) => Promise<{ readonly offset: number } | undefined>> = {
    submit: (attempt) => ledger.submit({ ...attempt, ...NOTE }),
    payload: (attempt) => ledger.submit({ ...attempt, type: 'typed', payload: {} }),
    begin: (attempt) =>
      ledger
        .begin({ ...attempt, type: 'pay' })
        .put('k', 'v')
        .commit(),
    transact: async (attempt) => (await ledger.transact({ ...attempt, type: 'pay' }, (decision) => void decision.put('k', 'w'))).receipt,
    open: (attempt) => accounts.open({ ...attempt, id: 'new', asset: 'X' }),
    update: (attempt) => accounts.update({ ...attempt, id: 'new', status: 'frozen' }),
    transfer: (attempt) => accounts.transfer({ ...attempt, ...PAY }),
    status: (attempt) => accounts.transfer({ ...attempt, ...PAY }, { receipts: false }),
    reverse: (attempt) => accounts.reverse({ ...attempt, of: 'transfer' }),
    hidden: ({ key, replaces }) => accounts.transfer(Object.defineProperty({ key, ...PAY }, 'replaces', { value: replaces })),
    hold: (attempt) => accounts.hold({ ...attempt, ...PAY }),
    adjust: (attempt) => accounts.adjust({ ...attempt, hold: 'hold', by: 1n }),
    capture: (attempt) => accounts.capture({ ...attempt, hold: 'hold', amount: 1n, keepRest: true }),
    release: (attempt) => accounts.release({ ...attempt, hold: 'hold' }),
    closePeriod: (attempt) => accounts.closePeriod({ ...attempt, before: new Date(1e12) }),
    grant: (attempt) => accounts.grant({ ...attempt, name: 'shop', read: ['shop'] }),
    revoke: (attempt) => accounts.revoke({ ...attempt, name: 'shop' }),
  };
  for (const [key, write] of Object.entries(writes)) {
    const attempt = { key, replaces: [`first-${key}`] };
    const offset = (await write(attempt))?.offset ?? 0;
    assert.deepEqual(await ledger.lookup(`first-${key}`), { kind: 'void', offset: offset - 1, isVoid: true }, key);
    assert.equal((await write(attempt))?.offset, offset);
    const paid = { code: 'ALREADY_PAID', outcome: 'none', retryable: false, paidKey: key, offset, key: { named: 'next', partition: 1 } };
    await assert.rejects(write({ key: 'next', replaces: [...attempt.replaces, key] }), paid);
    assert.equal(await ledger.committedOffset(), offset);
  }
});

test('a decline and a refusal have not paid, and the list is not part of the content', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const { key, hint } = await declineOf(accounts.transfer({ key: 'a', ...TOO_MUCH }), 'INSUFFICIENT_FUNDS');
  assert.match(hint, /`replaces`/);
  await ledger.transact({ key: 'b', type: 'pay', tags: { order: '7' } }, (decision) => decision.transfer(PAY).refuse('no'));
  await accounts.transfer({ key: 'c', replaces: [JSON.parse(JSON.stringify(key)), 'b', 'b', 'unused'], ...PAY });
  assert.equal((await accounts.transfer({ key: 'c', ...PAY })).duplicate, true);
  await assert.rejects(accounts.transfer({ key: 'unused', ...PAY }), { code: 'VOID', hint: /`replaces`/ });
});

test('a payment counts as paid with the type of a refusal, under a binary key, and at the end of a long list', async (t) => {
  const { ledger, accounts } = await bankOf(t);
  const paidKey = Buffer.from([0xff]);
  await ledger.transact({ key: paidKey, type: 'transact.answer' }, (decision) => void decision.transfer(PAY));
  await assert.rejects(accounts.transfer({ key: 'b', replaces: [...keysOf(255), paidKey], ...PAY }), { code: 'ALREADY_PAID', paidKey });
});

test('an invalid list or write voids nothing', async (t) => {
  const { ledger } = await bankOf(t, { partitions: 2 });
  const { key: generated, offset } = await ledger.submit(NOTE);
  const items = ['b', Buffer.from('b'), '', 'x'.repeat(65), null, undefined, 7, {}, generated, String(generated)];
  const foreign = [{ named: 'c', partition: 2 }, `ledgerline:resume:${ledger.cluster.slice(0, 32)}`];
  const attempts: object[] = [
    ...[...items, ...foreign].map((item) => ({ key: 'b', replaces: ['a', item] })),
    ...['a', null, new Set(['a']), keysOf(257)].map((replaces) => ({ key: 'b', replaces })),
    ...[[], ['o'], ['o:attempt-2'], ['o', 'o:attempt-1'], ['o', 'p:attempt-2']].map((replaces) => ({ key: 'o:attempt-3', replaces })),
    { key: `o:attempt-${'9'.repeat(40)}`, replaces: ['o'] },
    { replaces: ['a'] },
  ];
  for (const attempt of attempts) {
    await assert.rejects(ledger.submit({ ...attempt, ...NOTE }), INVALID);
    await assert.rejects(
      ledger.transact({ ...attempt, type: 'pay' }, () => 1),
      INVALID,
    );
  }
  await assert.rejects(ledger.submit({ ...SECOND, ...NOTE, header: -1 }), { code: 'INVALID' });
  await assert.rejects(ledger.submit({ ...SECOND, ...NOTE }, { deadlineMs: 0 }), { code: 'INVALID' });
  assert.equal(await ledger.committedOffset(), offset);
});

test('the first attempt is the bare key or number 1, and a call without a list is not checked', async (t) => {
  const { ledger } = await bankOf(t);
  const lists = { 'a:attempt-1': [], 'b:attempt-3': ['b:attempt-2', 'b'], 'c:attempt-2': ['c:attempt-1'], 'd:attempt-9': undefined };
  for (const [key, replaces] of Object.entries(lists)) await ledger.submit({ key, replaces, ...NOTE });
});

test('every other entry point refuses the list', async (t) => {
  const list: object = { replaces: ['a'] };
  const { ledger, accounts } = await bankOf(t);
  const payment = { key: 'b', ...PAY, amount: '30' };
  const calls = [
    () => ledger.submit({ key: 'b', ...NOTE }, list),
    () => ledger.submit({ key: { named: 'b', ...list }, ...NOTE }),
    () => ledger.submit({ key: 'b', type: 'note', deltas: [{ record: 'x', ...list }] }),
    () => ledger.begin({ key: 'b', type: 'pay' }).transfer(PAY).commit(list),
    async () => ledger.begin({ key: 'b', type: 'pay' }).transfer({ ...PAY, ...list }),
    () => ledger.transact({ key: 'b', type: 'pay' }, (decision) => void decision.transfer({ ...PAY, ...list })),
    () => accounts.transfer(payment, list),
    () => accounts.hold(payment, list),
    () => accounts.transfer({ key: 'b', legs: [{ ...PAY, ...list }] }),
    () => accounts.open({ id: 'new', asset: 'X', ...SECOND }, list),
    () => accounts.transferMany([payment], list),
    () => accounts.transferMany([{ ...payment, ...list }]).then(([item]) => item?.ok || Promise.reject(item?.error)),
  ];
  for (const call of calls) await assert.rejects(call, { code: 'INVALID', message: /replaces/ }, String(call));
  assert.equal(await ledger.committedOffset(), 2);
});

test('the keys are resolved in the partition of the write', async (t) => {
  const { ledger } = await bankOf(t, { partitions: 2 });
  const route = keysOf(20).find((name) => ledger.partitionOf(name) === 2);
  await ledger.submit({ key: 'a', partition: 2, ...NOTE });
  await assert.rejects(
    ledger.transact({ ...SECOND, route, type: 'pay' }, () => 1),
    { paidKey: 'a' },
  );
  await assert.rejects(ledger.submit({ ...SECOND, key: { named: 'b', partition: 2 }, ...NOTE }), { paidKey: 'a' });
  await ledger.submit({ ...SECOND, ...NOTE });
});

test('a scoped caller replaces only its own keys, and needs a grant in one partition', async (t) => {
  const { memory, ledger } = await bankOf(t, { partitions: 2 });
  const admin = ledger.accounts({ partition: 2 });
  await admin.open(OPEN);
  await admin.grant({ key: 'grant', name: 'shop', keyPrefix: 's:', debit: ['bank'], credit: ['shop'] });
  await using scoped = await Ledgerline.connect(memory.url, { onBehalfOf: { name: 'shop', role: 'scoped' } });
  const pay = (key: string, replaces: string[]) => scoped.accounts({ partition: 2 }).transfer({ key, replaces, ...PAY, from: 'bank' });
  await ledger.transact({ key: 's:1', type: 'pay', partition: 2 }, (decision) => decision.refuse());
  await assert.rejects(pay('s:3', ['other']), { code: 'FORBIDDEN', denial: 'scope', key: { named: 's:3', partition: 2 } });
  await pay('s:3', ['s:1', 's:2']);
  await assert.rejects(pay('s:4', ['s:1', 's:2', 's:3']), { paidKey: 's:3' });
});

test('a cancelled call reports its own key, which stays in doubt if it was', async (t) => {
  const { memory, ledger, accounts } = await bankOf(t);
  async function checkCancelled(outcome: string): Promise<void> {
    const controller = new AbortController();
    const input = { ...SECOND, signal: controller.signal };
    const calls = [accounts.transfer({ ...input, ...PAY }), ledger.transact({ ...input, type: 'pay' }, () => 1)];
    controller.abort();
    await Promise.all(calls.map((call) => assert.rejects(call, { code: 'ABORTED', outcome, key: { named: 'b', partition: 1 } })));
  }
  await checkCancelled('none');
  assert.deepEqual(await ledger.lookup('b'), { kind: 'not-yet' });
  await failureOf(memory.dropResponses(() => accounts.transfer({ key: 'b', ...PAY, deadlineMs: 300 })));
  await checkCancelled('unknown');
  const retry = { key: { named: 'c', partition: 1 }, replaces: ['deposit'], ...PAY };
  await assert.rejects(accounts.transfer(retry), { code: 'ALREADY_PAID', outcome: 'none' });
});

test('the call copies its input, and a graceful close waits for it', async (t) => {
  const { memory, ledger } = await bankOf(t);
  const client = await Ledgerline.connect(memory.url);
  const [data, first] = [Buffer.from('x'), Buffer.from('a')];
  const call = client.submit({ key: 'b', replaces: [first], type: 'note', data });
  for (const buffer of [data, first]) buffer.fill('z');
  const [{ offset }] = await Promise.all([call, client.close({ finish: true })]);
  assert.deepEqual([String((await ledger.get(offset - 1))?.key), String((await ledger.get(offset))?.data)], ['a', 'x']);
});
