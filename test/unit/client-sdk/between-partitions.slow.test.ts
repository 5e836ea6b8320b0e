// The recipe docs/recipes/between-partitions.md, with a consumer that crashes before and after each of its writes.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { after, before, test } from 'node:test';
import { type AccountsOptions, Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { openClearing, send, settle, statusOf, types } from '../../../client-sdk/examples/recipes/between-partitions.ts';
import { until } from '../../support/processes.ts';

let testing: MemoryLedger<typeof types>;

before(async () => {
  testing = await memoryLedger({ types, partitions: 2 });
  await openClearing(testing.ledger, 'EUR/2');
  for (const partition of [1, 2]) await testing.ledger.accounts({ partition }).open({ id: 'bank', asset: 'EUR/2', min: null });
});
after(() => testing.close());

async function balanceOf(partition: number, id: string): Promise<bigint> {
  return (await testing.ledger.accounts({ partition }).get(id))?.balance ?? assert.fail(`${id} does not exist`);
}

const keyOf = (step: string, id: string): string => `${step}:${hash('sha256', `1:${id}`, 'base64url')}`;
const inFlight = async (): Promise<bigint> => (await balanceOf(1, 'clearing:2')) + (await balanceOf(2, 'clearing:1'));

/** A payment of 30 from a new payer who has 100 to a new payee. */
async function prepare(id: string, { fromPartition = 1, toPartition = 2 } = {}) {
  const [from, to] = [`payer-${fromPartition}-${id}`, `payee-${toPartition}-${id}`];
  const accounts = testing.ledger.accounts({ partition: fromPartition });
  await accounts.open({ id: from, asset: 'EUR/2' });
  await accounts.transfer({ key: `fund-${id}`, from: 'bank', to: from, amount: 100n });
  await testing.ledger.accounts({ partition: toPartition }).open({ id: to, asset: 'EUR/2' });
  return { id, from, to, fromPartition, toPartition, amount: 30n };
}

/** Runs a consumer of new debits, calls `start`, and crashes the consumer before or after its `write`th write. */
async function crashAt(point: { readonly write: number; readonly isCommitted: boolean }, start: () => Promise<void>): Promise<void> {
  const ledger = await Ledgerline.connect(testing.url, { types });
  const crashed = new AbortController();
  const [accounts, consume] = [ledger.accounts.bind(ledger), ledger.consume.bind(ledger)];
  let writes = 0;
  const crashing = (options: AccountsOptions) => ({
    transaction: (key: string) => accounts(options).transaction(key),
    transfer: async (input: Parameters<ReturnType<typeof accounts>['transfer']>[0]) => {
      crashed.signal.throwIfAborted();
      if (++writes < point.write) return accounts(options).transfer(input);
      if (point.isCommitted) await Promise.allSettled([accounts(options).transfer(input)]);
      crashed.abort();
      throw crashed.signal.reason;
    },
  });
  let isLive = false;
  const onState = ({ kind }: { readonly kind: string }): void => {
    isLive ||= kind === 'live';
  };
  Object.assign(ledger, {
    accounts: crashing,
    consume: (options: Parameters<typeof consume>[0]) => consume({ ...options, onState, from: 'now' }),
  });
  settle(ledger, memoryStore());
  await until('the consumer is live', () => isLive);
  await start();
  await until('the consumer crashes', () => crashed.signal.aborted);
  await ledger.close();
}

/** Starts two consumers without a checkpoint, so both repeat every payment so far. */
async function recover(): Promise<void> {
  const consumers = [memoryStore(), memoryStore()].map((store) => settle(testing.ledger, store));
  await until('no money is in flight', async () => (await inFlight()) === 0n);
  for (const consumer of consumers) await consumer.close();
}

const OUTCOMES = [
  { status: 'paid', writes: 1, balances: [70n, 30n] },
  { status: 'refunded', writes: 2, balances: [100n, 0n] },
  { status: 'in suspense', writes: 3, balances: [70n, 0n] },
];

for (const { status, writes, balances } of OUTCOMES) {
  test(`a payment ends as "${status}" exactly once, wherever the consumer crashes`, async () => {
    const suspense = await balanceOf(1, 'suspense');
    for (let write = 1; write <= writes; write++) {
      for (const isCommitted of [false, true]) {
        const payment = await prepare(`${writes}-${write}-${isCommitted}`);
        const { id, from, to } = payment;
        const update = (partition: number, change: { id: string; status?: 'open' | 'closed'; max?: bigint }) =>
          testing.ledger.accounts({ partition }).update({ key: `${id}-${change.status ?? 'limit'}`, ...change });
        if (writes > 1) await update(2, { id: to, status: 'closed' });
        if (writes > 2) await update(1, { id: from, max: 70n });
        await crashAt({ write, isCommitted }, () => send(testing.ledger, payment));
        const isDone = write === writes && isCommitted;
        assert.deepEqual([await statusOf(testing.ledger, payment), await inFlight()], isDone ? [status, 0n] : ['in flight', 30n]);
        // Once the credit is declined, reopening the payee must not lead to a credit as well as a refund.
        if (writes > 1 && (write > 1 || isCommitted)) await update(2, { id: to, status: 'open' });
        await send(testing.ledger, payment);
        await recover();
        assert.equal(await statusOf(testing.ledger, payment), status);
        assert.deepEqual([await balanceOf(1, from), await balanceOf(2, to)], balances);
      }
    }
    assert.equal((await balanceOf(1, 'suspense')) - suspense, status === 'in suspense' ? 180n : 0n);
  });
}

test('a payment leaves the clearing account once the accounts that declined every step are corrected', async () => {
  const accounts = testing.ledger.accounts();
  const restrictions = [
    { id: 'clearing:2', status: 'frozen' },
    { id: 'suspense', status: 'closed' },
    { id: 'suspense', max: 0n },
  ] as const;
  for (const [at, restriction] of restrictions.entries()) {
    const payment = await prepare(`stuck-${at}`);
    const suspense = await balanceOf(1, 'suspense');
    await testing.ledger.accounts({ partition: 2 }).update({ key: `close-payee-${at}`, id: payment.to, status: 'closed' });
    await accounts.update({ key: `limit-payer-${at}`, id: payment.from, max: 70n });
    await send(testing.ledger, payment);
    await accounts.update({ key: `restrict-${at}`, ...restriction });
    const consumer = settle(testing.ledger, memoryStore());
    const key = keyOf('suspense', payment.id);
    await until('the last step is declined', async () => (await testing.ledger.lookup(key, { partition: 1 })).kind === 'void');
    await consumer.close();
    assert.deepEqual([await statusOf(testing.ledger, payment), await inFlight()], ['in flight', 30n]);
    await accounts.update({ key: `correct-${at}`, id: restriction.id, status: 'open', max: null });
    await recover();
    assert.deepEqual([await statusOf(testing.ledger, payment), await balanceOf(1, 'suspense')], ['in suspense', suspense + 30n]);
  }
});

test('payments with the same id in opposite directions are distinct', async () => {
  const payments = [await prepare('same'), { ...(await prepare('same', { fromPartition: 2, toPartition: 1 })), amount: 5n }];
  for (const payment of payments) await send(testing.ledger, payment);
  await recover();
  assert.deepEqual([await balanceOf(2, 'payee-2-same'), await balanceOf(1, 'payee-1-same')], [30n, 5n]);
});

test('a payment without funds, to an unknown partition or to a clearing account is not sent', async () => {
  const payment = await prepare('refused');
  await assert.rejects(send(testing.ledger, { ...payment, amount: 101n }), { reason: 'INSUFFICIENT_FUNDS' });
  await assert.rejects(send(testing.ledger, { ...payment, id: 'far', toPartition: 3 }), { reason: 'UNKNOWN_ACCOUNT' });
  await assert.rejects(send(testing.ledger, { ...payment, id: 'odd', to: 'clearing:1' }), { code: 'INVALID' });
  assert.deepEqual([await statusOf(testing.ledger, payment), await inFlight()], ['not sent', 0n]);
});

test('a payload that the key and the leg do not confirm pays nothing, and does not block the payment with its id', async (context) => {
  const logged = context.mock.method(console, 'error', () => {});
  await using other = await memoryLedger({ partitions: 2 });
  await using ledger = await Ledgerline.connect(other.url, { types });
  await openClearing(ledger, 'EUR/2');
  const [first, second] = [other.ledger.accounts({ partition: 1 }), other.ledger.accounts({ partition: 2 })];
  for (const accounts of [first, second]) await accounts.open(['a', 'b', 'c'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const [outside, inside] = [
    { from: 'a', to: 'b', amount: 1000n },
    { from: 'a', to: 'clearing:2', amount: 1n },
  ];
  const claim = (id: string, changes = {}) => ({
    key: keyOf('debit', id),
    data: JSON.stringify({ id, from: 'a', to: 'c', toPartition: 2, ...changes }),
  });
  for (const forged of [
    { ...claim('other account'), legs: [outside] },
    { ...claim('two legs'), legs: [outside, inside] },
    { ...claim('other payer', { from: 'b' }), legs: [inside] },
    { ...claim('other partition', { toPartition: 9 }), legs: [inside] },
    { ...claim('proper'), key: 'other:1', legs: [inside] },
    ...['{"invoice":7}', 'text', ''].map((data) => ({ key: `data:${data}`, data, legs: [inside] })),
  ])
    await first.transfer({ type: 'remittance.v1', ...forged });
  const payment = { id: 'proper', from: 'a', to: 'b', fromPartition: 1, toPartition: 2, amount: 30n };
  await send(ledger, payment);
  const consumer = settle(ledger, memoryStore());
  await until('the payment arrives', async () => (await statusOf(ledger, payment)) === 'paid');
  await consumer.close();
  assert.deepEqual(
    (await second.get(['b', 'c', 'clearing:1'])).map((account) => account?.balance),
    [30n, 0n, -30n],
  );
  assert.equal(logged.mock.callCount(), 7);
});

test('a refunded payment is not credited if a restore has lost the decline of its credit', async () => {
  const { ledger } = testing;
  const [refunded, later] = [await prepare('restored'), await prepare('later')];
  await send(ledger, refunded);
  await ledger.accounts().transfer({ key: keyOf('refund', refunded.id), from: 'clearing:2', to: refunded.from, amount: 30n });
  await send(ledger, later);
  const consumer = settle(ledger, memoryStore());
  await until('the later payment arrives', async () => (await statusOf(ledger, later)) === 'paid');
  await consumer.close();
  assert.deepEqual([await balanceOf(2, refunded.to), await inFlight()], [0n, 0n]);
});

test('a payment is refunded if another caller has taken the key of its credit', async () => {
  const { ledger } = testing;
  const accounts = ledger.accounts({ partition: 2 });
  const uses = {
    voided: (key: string) => ledger.resolve(key, { partition: 2 }),
    submitted: (key: string) => ledger.submit({ key, type: 'note', data: '', partition: 2 }),
    paid: (key: string) => accounts.transfer({ key, from: 'bank', to: 'suspense', amount: 1n }),
    declined: (key: string) => assert.rejects(accounts.transfer({ key, from: 'bank', to: 'absent', amount: 1n }), { code: 'DECLINED' }),
  };
  for (const [id, use] of Object.entries(uses)) {
    const payment = await prepare(id);
    await use(keyOf('credit', id));
    await send(ledger, payment);
    assert.equal(await statusOf(ledger, payment), 'in flight');
    await recover();
    assert.deepEqual([await statusOf(ledger, payment), await balanceOf(1, payment.from)], ['refunded', 100n]);
  }
});
