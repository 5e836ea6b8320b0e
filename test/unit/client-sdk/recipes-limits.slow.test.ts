// Runs the code of docs/recipes/spending-limits.md on a ledger in memory, across the turns of days and months.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import {
  captureMetered,
  type Limit,
  openMeters,
  type Payment,
  payMetered,
  refundMetered,
} from '../../../client-sdk/examples/recipes/spending-limits.ts';
import { funded } from '../../support/recipe-scenarios.ts';

const DAY_MS = 24 * 3_600_000;
const OVER = 'CONDITION_FAILED';
const DAILY: Limit = { owner: 'alice', period: 'day', amount: 10_00n };
const MONTHLY: Limit = { owner: 'alice', period: 'month', amount: 15_00n };

/** Alice and Bob have 100.00 each, at noon on the last day but one of a year. `limits` is the default of a payment. */
async function start(context: TestContext, limits = [DAILY]) {
  const testing = await memoryLedger({ startTime: Date.parse('2026-12-30T12:00Z') });
  context.after(() => testing.close());
  const { ledger, clock } = testing;
  const accounts = ledger.accounts();
  await funded({ alice: 100_00n, bob: 100_00n, shop: 0n })(accounts);
  await openMeters(accounts, limits);
  const now = (skewMs = 0) => new Date(clock.now() + skewMs);
  const pay = (id: string, amount: bigint, rest: Partial<Payment> = {}) =>
    payMetered(ledger, { id, from: 'alice', to: 'shop', amount, at: now(), limits, ...rest });
  let checks = 0;
  /** Spends the rest of a limit, and asserts that it is exactly `amount`. */
  const assertLeft = async (amount: bigint, rest: Partial<Payment> = {}) =>
    assert.deepEqual([await pay(`over${++checks}`, amount + 1n, rest), await pay(`rest${checks}`, amount, rest)], [OVER, 'ok']);
  const moveTo = (time: string) => clock.advance(Date.parse(time) - clock.now());
  const received = async () => (await accounts.get('shop'))?.balance;
  return { testing, accounts, clock, now, pay, assertLeft, moveTo, received };
}

const concurrently = <T>(count: number, call: (at: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, at) => call(at)));
const paidIn = (results: readonly unknown[]) => results.filter((result) => result === 'ok').length;

test('concurrent payments spend exactly the limit of each day and month, and nothing carries over', async (context) => {
  const { clock, pay, received } = await start(context, [DAILY, MONTHLY]);
  const paid = [];
  for (const [round, days] of [0, 1, 1, 70].entries()) {
    await clock.advance(days * DAY_MS);
    paid.push(paidIn(await concurrently(64, (at) => pay(`p${round}:${at}`, 1_00n))));
  }
  assert.deepEqual([paid, await received()], [[10, 5, 10, 10], 35_00n]);
});

test('a group shares a limit, beside the limit of a member', async (context) => {
  const family: Limit = { owner: 'family', period: 'day', amount: 12_00n };
  const { pay, assertLeft } = await start(context, [DAILY, family]);
  await assertLeft(10_00n);
  await assertLeft(2_00n, { from: 'bob', limits: [family] });
  assert.equal(await pay('unlimited', 50_00n, { from: 'bob', limits: [] }), 'ok');
});

test('a declined payment counts nothing, and neither does a plain transfer', async (context) => {
  const { accounts, pay, assertLeft } = await start(context);
  await accounts.transfer({ key: 'plain', from: 'alice', to: 'bob', amount: 95_00n });
  assert.equal(await pay('p1', 6_00n), 'INSUFFICIENT_FUNDS');
  assert.equal(await pay('p2', 1_00n, { to: 'nobody' }), 'UNKNOWN_ACCOUNT');
  await accounts.transfer({ key: 'back', from: 'bob', to: 'alice', amount: 95_00n });
  await assertLeft(10_00n);
});

test('a payment before its meter is opened is declined, and does not block the period', async (context) => {
  const { accounts, pay, assertLeft } = await start(context, []);
  assert.equal(await pay('early', 1_00n, { limits: [DAILY] }), 'UNKNOWN_ACCOUNT');
  await openMeters(accounts, [DAILY]);
  await assertLeft(10_00n, { limits: [DAILY] });
  assert.equal(await pay('early', 1_00n, { limits: [DAILY] }), 'UNKNOWN_ACCOUNT');
});

test('a retry on a later day, in a later month or with another limit returns the first result', async (context) => {
  const { testing, clock, now, pay, assertLeft, received } = await start(context);
  const [first, holdUntil] = [now(), now(9 * DAY_MS)];
  const all = async (rest: Partial<Payment>) => [
    await pay('paid', 6_00n, rest),
    await pay('declined', 5_00n, rest),
    await pay('held', 4_00n, { ...rest, holdUntil }),
  ];
  testing.dropNextResponse();
  for (let day = 0; day < 3; day++) {
    if (day > 0) await clock.advance(DAY_MS);
    for (const rest of [{ at: first }, {}, { limits: [{ ...DAILY, amount: 50_00n }] }])
      assert.deepEqual(await all(rest), ['ok', OVER, 'ok']);
  }
  for (const other of [{ amount: 1n }, { from: 'bob' }, { to: 'bob' }, { holdUntil }])
    await assert.rejects(pay('paid', 6_00n, other), { code: 'KEY_REUSED' });
  assert.equal(await received(), 6_00n);
  await assertLeft(10_00n);
});

test('a slow clock cannot spend the limit of an earlier day', async (context) => {
  const { now, pay, assertLeft, moveTo } = await start(context);
  await moveTo('2026-12-30T23:59:59.999Z');
  assert.equal(await pay('in time', 1_00n), 'ok');
  await moveTo('2026-12-31T00:00Z');
  await assert.rejects(pay('late', 1_00n, { at: now(-1) }), { code: 'TOO_LATE' });
  assert.equal(await pay('late', 1_00n), 'ok');
  await assertLeft(9_00n);
});

test('a fast clock cannot start the next day', async (context) => {
  const { now, pay, assertLeft, moveTo } = await start(context);
  assert.equal(await pay('p1', 6_00n), 'ok');
  await moveTo('2026-12-30T23:59:59.999Z');
  for (const skewMs of [1, DAY_MS, 400 * DAY_MS]) await assert.rejects(pay('early', 1_00n, { at: now(skewMs) }), { code: 'INVALID' });
  await assertLeft(4_00n);
  await moveTo('2026-12-31T00:00Z');
  assert.equal(await pay('early', 1_00n), 'ok');
});

test('payments that are in flight at midnight count on the day of their commit', async (context) => {
  const { testing, now, pay, moveTo, received } = await start(context);
  assert.equal(await pay('p1', 1_00n), 'ok');
  const yesterday = now();
  const midnight = testing.beforeNextCommit(() => moveTo('2026-12-31T00:00Z'));
  await assert.rejects(pay('delayed', 1_00n), { code: 'TOO_LATE' });
  await midnight;
  const results = await concurrently(40, (at) =>
    pay(`racing${at}`, 1_00n, at % 8 === 0 ? {} : { at: yesterday }).catch((error) =>
      error.code === 'TOO_LATE' ? pay(`racing${at}`, 1_00n) : Promise.reject(error),
    ),
  );
  assert.deepEqual([paidIn(results), await received()], [10, 11_00n]);
});

test('a hold counts in full, and its unused part is restored once', async (context) => {
  const { accounts, now, pay, assertLeft, received } = await start(context);
  assert.equal(await pay('h1', 8_00n, { holdUntil: now(DAY_MS) }), 'ok');
  assert.equal(await captureMetered(accounts, { id: 'excess', payment: 'h1', amount: 8_01n }), 'EXCEEDS_HOLD');
  await assertLeft(2_00n);
  const results = await concurrently(6, (at) => captureMetered(accounts, { id: `c${at % 2}`, payment: 'h1', amount: 3_00n }));
  assert.deepEqual([paidIn(results), await received()], [3, 5_00n]);
  await assertLeft(5_00n);
});

test('a cancelled hold is restored, and an expired one after a call of captureMetered', async (context) => {
  const { accounts, clock, now, pay, assertLeft } = await start(context);
  await pay('cancelled', 7_00n, { holdUntil: now(DAY_MS) });
  await pay('expired', 3_00n, { holdUntil: now(1000) });
  await clock.advance(2000);
  assert.equal(await captureMetered(accounts, { id: 'c1', payment: 'cancelled', amount: 0n }), 'ok');
  await assertLeft(7_00n);
  assert.equal(await captureMetered(accounts, { id: 'c2', payment: 'expired', amount: 1_00n }), 'HOLD_EXPIRED');
  assert.equal(await captureMetered(accounts, { id: 'c3', payment: 'unknown', amount: 1_00n }), 'UNKNOWN_HOLD');
  await assertLeft(3_00n);
});

test('a refund restores the limit once, and never exceeds the payment or its capture', async (context) => {
  const { accounts, now, pay, assertLeft, received } = await start(context);
  const refund = (id: string, payment: string, amount: bigint) => refundMetered(accounts, { id, payment, amount });
  await pay('p1', 6_00n);
  await pay('h1', 4_00n, { holdUntil: now(DAY_MS) });
  assert.equal(await pay('declined', 1n), OVER);
  await assert.rejects(refund('r0', 'declined', 1n), /is not paid/);
  await assert.rejects(refund('r3', 'h1', 1_00n), /is not captured/);
  await captureMetered(accounts, { id: 'c1', payment: 'h1', amount: 3_00n });
  assert.deepEqual(await concurrently(3, () => refund('r1', 'p1', 2_00n)), ['ok', 'ok', 'ok']);
  assert.deepEqual([await refund('r2', 'p1', 4_01n), await refund('r3', 'h1', 1_00n)], ['EXCEEDS_ORIGINAL', 'ok']);
  assert.deepEqual([await refund('r4', 'h1', 2_01n), await received()], ['EXCEEDS_ORIGINAL', 6_00n]);
  await assertLeft(4_00n);
});

// The error of the second step must not have the outcome `none`, which invites a refund under a new id.
for (const [name, call, lastStep, left] of [
  ['refund', refundMetered, 'reverse', 6_00n],
  ['capture', captureMetered, 'transaction', 8_00n],
] as const) {
  test(`a failure after a ${name} does not claim that nothing has changed, and a retry restores the limit`, async (context) => {
    const { testing, accounts, now, pay, assertLeft, received } = await start(context);
    await pay('p1', 6_00n, name === 'capture' ? { holdUntil: now(DAY_MS) } : {});
    const part = { id: 'a1', payment: 'p1', amount: 2_00n };
    const client = await Ledgerline.connect(testing.url);
    context.after(() => client.close());
    const closing = client.accounts();
    const step: (input: never) => Promise<unknown> = closing[lastStep].bind(closing);
    context.mock.method(closing, lastStep, (input: never) => step(input).finally(() => client.close()));
    await assert.rejects(call(closing, part), (error) => !LedgerlineError.is(error) && /with the same id/.test(String(error)));
    assert.equal(await call(accounts, part), 'ok');
    assert.equal(await received(), 10_00n - left);
    await assertLeft(left);
  });
}

for (const [when, days, monthLeft] of [
  ['on the next day', 1, 3_00n],
  ['in the next month', 2, 0n],
] as const) {
  test(`a refund or a capture ${when} restores only the periods that have not ended`, async (context) => {
    const { accounts, clock, now, pay, assertLeft } = await start(context, [DAILY, MONTHLY]);
    await pay('p1', 2_00n);
    await pay('h1', 3_00n, { holdUntil: now(9 * DAY_MS) });
    await clock.advance(days * DAY_MS);
    await assertLeft(10_00n);
    await assertLeft(days === 1 ? 0n : 5_00n, { limits: [MONTHLY] });
    assert.equal(await refundMetered(accounts, { id: 'r1', payment: 'p1', amount: 2_00n }), 'ok');
    assert.equal(await captureMetered(accounts, { id: 'c1', payment: 'h1', amount: 2_00n }), 'ok');
    await assertLeft(0n, { limits: [DAILY] });
    await assertLeft(monthLeft, { limits: [MONTHLY] });
  });
}

test('a plain reversal of an old payment makes room in the current period, as the page warns', async (context) => {
  const { accounts, clock, pay, assertLeft } = await start(context);
  await pay('p1', 6_00n);
  await clock.advance(DAY_MS);
  await assertLeft(10_00n);
  await accounts.reverse({ key: 'plain', of: 'metered:p1' });
  await assertLeft(6_00n);
});

// The refund must not erase the count of the other payment.
test('a refund above the count of a hold that was raised restores nothing', async (context) => {
  const { accounts, now, pay, assertLeft } = await start(context);
  await pay('other', 8_00n);
  await pay('h1', 1_00n, { holdUntil: now(DAY_MS) });
  await accounts.adjust({ key: 'raise', hold: 'metered:h1', by: 7_00n });
  assert.equal(await captureMetered(accounts, { id: 'c1', payment: 'h1', amount: 8_00n }), 'ok');
  assert.equal(await refundMetered(accounts, { id: 'r1', payment: 'h1', amount: 8_00n }), 'ok');
  await assertLeft(1_00n);
});

// Such an id must not pay, because the keys of its later steps would be too long.
test('a payment is refused if its id is too long for the later steps, or if it names a meter twice', async (context) => {
  const { accounts, clock, now, pay, assertLeft, received } = await start(context, [DAILY, MONTHLY]);
  const id = 'é'.repeat(24);
  await assert.rejects(pay(`${id}x`, 1_00n), /at most 48 bytes/);
  await assert.rejects(pay('twice', 1_00n, { limits: [DAILY, { ...DAILY, amount: 5_00n }] }), /one limit for each/);
  const holdUntil = now(9 * DAY_MS);
  assert.equal(await pay(id, 6_00n, { holdUntil }), 'ok');
  await clock.advance(DAY_MS);
  assert.equal(await pay(id, 6_00n, { holdUntil }), 'ok');
  assert.equal(await captureMetered(accounts, { id, payment: id, amount: 3_00n }), 'ok');
  assert.equal(await refundMetered(accounts, { id, payment: id, amount: 1_00n }), 'ok');
  assert.equal(await received(), 2_00n);
  await assertLeft(13_00n, { limits: [MONTHLY] });
});

test('a reinstated refund is not counted again, as the page warns, and its repetition restores nothing', async (context) => {
  const { accounts, pay, assertLeft } = await start(context);
  await pay('p1', 6_00n);
  await refundMetered(accounts, { id: 'r1', payment: 'p1', amount: 6_00n });
  await accounts.reverse({ key: 'failed refund', of: 'metered-refund:r1', reinstate: true });
  await assertLeft(10_00n);
  assert.equal(await refundMetered(accounts, { id: 'r2', payment: 'p1', amount: 6_00n }), 'ok');
  await assertLeft(0n);
});

test('a payment that is resubmitted on the next day stays in its own period', async (context) => {
  const { testing, accounts, clock, now, pay, assertLeft, received } = await start(context);
  await pay('kept', 1_00n);
  const [at, before] = [now(), (await accounts.get('meters:alice:day'))?.balance ?? assert.fail()];
  await clock.advance(DAY_MS);
  await assert.rejects(pay('lost', 9_00n, { at }), { code: 'TOO_LATE' });
  await testing.ledger
    .begin({ type: 'metered.v1', key: 'metered:lost' })
    .transfer({ from: 'alice', to: 'shop', amount: 9_00n })
    .transfer({ from: 'meters:alice:day', to: 'meters', amount: 9_00n })
    .require({ account: 'meters:alice:day', balance: { gte: before - 9_00n, lte: before + 1_00n } })
    .commit();
  assert.deepEqual([await pay('lost', 9_00n), await received()], ['ok', 10_00n]);
  await assertLeft(10_00n);
  assert.equal(await refundMetered(accounts, { id: 'r1', payment: 'lost', amount: 9_00n }), 'ok');
  await assertLeft(0n);
});

test('restoring uses the 255 refunds of a payment, and the last refund succeeds without it', async (context) => {
  const { accounts, pay, assertLeft } = await start(context, [DAILY, MONTHLY]);
  const refund = (payment: string, at: number) => refundMetered(accounts, { id: `${payment}:${at}`, payment, amount: 1n });
  await pay('both', 2_00n);
  await pay('daily', 8_00n, { limits: [DAILY] });
  for (let at = 0; at < 85; at++) assert.equal(await refund('both', at), 'ok');
  await assert.rejects(refund('both', 85), { code: 'TOO_LARGE' });
  for (let at = 0; at < 128; at++) assert.equal(await refund('daily', at), 'ok');
  await assertLeft(85n + 127n);
});

test('a service that cannot read the meters learns which right it lacks, and its retry restores the limit', async (context) => {
  const { testing, accounts, pay, assertLeft } = await start(context);
  const ids = ['alice', 'shop', 'meters', 'meters:*'];
  await accounts.grant({ key: 'grant', name: 'desk', keyPrefix: 'desk:', debit: ids, credit: ids, read: ['meters:*'] });
  await using ledger = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'desk', role: 'scoped' } });
  await pay('other', 4_00n);
  const at = new Date(testing.clock.now());
  await payMetered(ledger, { id: 'p1', from: 'alice', to: 'shop', amount: 6_00n, at, limits: [DAILY] }, 'desk:');
  await accounts.grant({ key: 'less', name: 'desk', keyPrefix: 'desk:', debit: ids, credit: ids });
  const part = { id: 'r1', payment: 'p1', amount: 2_00n };
  await assert.rejects(refundMetered(ledger.accounts(), part, 'desk:'), (error: Error) =>
    /right to read meters:alice:day/.test(String(error.cause)),
  );
  await accounts.grant({ key: 'again', name: 'desk', keyPrefix: 'desk:', debit: ids, credit: ids, read: ['meters:*'] });
  assert.equal(await refundMetered(ledger.accounts(), part, 'desk:'), 'ok');
  await assertLeft(2_00n);
});

test('a refund fails if the key of the capture is hidden from the service, and changes nothing', async (context) => {
  const { testing, accounts, now } = await start(context);
  const ids = ['alice', 'shop', 'meters', 'meters:*'];
  await accounts.grant({ key: 'grant', name: 'desk', keyPrefix: 'desk:', debit: ids, credit: ids, read: ids });
  await using ledger = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'desk', role: 'scoped' } });
  const payment = { id: 'p1', from: 'alice', to: 'shop', amount: 6_00n, at: now(), limits: [DAILY], holdUntil: now(DAY_MS) };
  await payMetered(ledger, payment, 'desk:');
  await accounts.capture({ type: 'metered-capture.v1', key: 'support:c1', hold: 'desk:metered:p1' });
  const offset = await testing.ledger.committedOffset();
  await assert.rejects(refundMetered(ledger.accounts(), { id: 'r1', payment: 'p1', amount: 2_00n }, 'desk:'), /another caller/);
  assert.equal(await testing.ledger.committedOffset(), offset);
});
