// Runs the code of docs/recipes/prepaid-credit.md in memory: its order of payment, expiry, races and crashes.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { promote, reserve, settle } from '../../../client-sdk/examples/recipes/prepaid-credit.ts';
import { until } from '../../support/processes.ts';
import { documentedRights, funded, PREFIX, RUN_AT } from '../../support/recipe-scenarios.ts';

const HOUR_MS = 3_600_000;
const [user, PROMO, CASH] = ['ann', 'wallets:ann:promo', 'wallets:ann:cash'];

/** Ann has 10.00 in cash, and 5.00 of promotional credit for an hour. A reservation lasts two. Calls are scoped. */
async function start(context: TestContext) {
  const testing = await memoryLedger({ startTime: RUN_AT });
  const ledger = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'service', role: 'scoped' } });
  context.after(() => ledger.close().then(() => testing.close()));
  const accounts = testing.ledger.accounts();
  await accounts.grant({ key: 'grant', name: 'service', keyPrefix: PREFIX, ...documentedRights().get('prepaid-credit') });
  await funded({ [CASH]: 10_00n, 'wallets:bob:cash': 1_00n, promotions: 0n, shop: 0n }, { promotions: { min: null } })(accounts);
  const promoted = (id: string, amount: bigint) =>
    promote(ledger, { id, user, amount, expiresAt: new Date(testing.clock.now() + HOUR_MS) }, PREFIX);
  await promoted('welcome', 5_00n);
  const expiresAt = new Date(RUN_AT + 2 * HOUR_MS);
  return {
    testing,
    ledger,
    accounts,
    promoted,
    reserved: (id: string, amount: bigint, changes = {}, client = ledger) =>
      reserve(client, { id, user, amount, expiresAt, ...changes }, PREFIX),
    settled: (reservation: string, amount: bigint, id = reservation, client = ledger) =>
      settle(client, { id, reservation, amount }, PREFIX),
    /** The available promotional credit and cash, and what the shop has earned. */
    row: async () => (await accounts.get([PROMO, CASH, 'shop'])).map((account) => account?.available),
  };
}

test('the events of the page have the results of its table, and no retry changes them', async (context) => {
  const { testing, reserved, settled, row } = await start(context);
  const events = [
    [() => reserved('r1', 12_00n), 'ok', 0n, 3_00n, 0n],
    [() => settled('r1', 3_00n), 'ok', 2_00n, 10_00n, 3_00n],
    [() => reserved('r2', 13_00n), 'INSUFFICIENT_FUNDS', 2_00n, 10_00n, 3_00n],
    [() => testing.clock.advance(HOUR_MS).then(() => reserved('r3', 4_00n)), 'ok', 2_00n, 6_00n, 3_00n],
    [() => settled('r3', 1_00n), 'ok', 2_00n, 9_00n, 4_00n],
  ] as const;
  for (const [call, ...expected] of events) assert.deepEqual([await call(), ...(await row())], expected);
  for (const [call, result] of events) assert.equal(await call(), result);
  assert.deepEqual(await row(), [2_00n, 9_00n, 4_00n]);
});

test('a settlement takes cash only beyond the promotional credit, at most the reservation, and once', async (context) => {
  const { reserved, settled, row } = await start(context);
  await assert.rejects(settled('r1', 1n), /not reserved yet/);
  await reserved('r1', 12_00n);
  assert.equal(await settled('r1', 12_01n, 'too much'), 'EXCEEDS_HOLD');
  assert.deepEqual((await Promise.all(['a', 'b'].map((id) => settled('r1', 8_00n, id)))).sort(), ['HOLD_CAPTURED', 'ok']);
  assert.deepEqual(await row(), [0n, 7_00n, 8_00n]);
  await reserved('r2', 7_00n);
  assert.deepEqual([await settled('r2', 0n), await row()], ['ok', [0n, 7_00n, 8_00n]]);
  await assert.rejects(reserved('r1', 1n), { code: 'KEY_REUSED' });
});

test('credit that was reserved in time can be settled, but what it frees has expired', async (context) => {
  const { testing, accounts, promoted, reserved, settled, row } = await start(context);
  await reserved('early', 5_00n);
  await testing.clock.advance(HOUR_MS);
  assert.deepEqual([await reserved('early', 5_00n), await settled('early', 1_00n)], ['ok', 'ok']);
  assert.deepEqual([await reserved('over', 10_01n), await reserved('late', 10_00n)], ['INSUFFICIENT_FUNDS', 'ok']);
  // The new promotion replaces the expired 4.00, and changes no earlier reservation.
  await promoted('second', 2_00n);
  assert.deepEqual([await reserved('early', 5_00n), await reserved('late', 10_00n), await row()], ['ok', 'ok', [2_00n, 0n, 1_00n]]);
  assert.equal((await accounts.get('promotions'))?.balance, -3_00n);
});

test('a user whose promotional credit is missing or frozen pays in cash', async (context) => {
  const { accounts, reserved, settled, row } = await start(context);
  await accounts.update({ key: 'freeze', id: PROMO, status: 'frozen' });
  assert.deepEqual([await reserved('bob', 1_00n, { user: 'bob' }), await reserved('ann', 2_00n)], ['ok', 'ok']);
  assert.deepEqual([await settled('bob', 1_00n), await settled('ann', 2_00n), await row()], ['ok', 'ok', [5_00n, 8_00n, 3_00n]]);
});

test('of 64 concurrent reservations, exactly those that fit pass', async (context) => {
  const { reserved, row } = await start(context);
  const results = await Promise.all(Array.from({ length: 64 }, (_, at) => reserved(`r${at}`, 1_30n)));
  const [promo = 0n, cash = 0n] = await row();
  assert.deepEqual([results.filter((result) => result === 'ok').length, promo + cash], [11, 15_00n - 11n * 1_30n]);
});

/** A reservation with its settlement, and a declined reservation, each have three writes. */
for (const [amount, result, finished] of [
  [12_00n, 'ok', [0n, 7_00n, 8_00n]],
  [16_00n, 'INSUFFICIENT_FUNDS', [5_00n, 10_00n, 0n]],
] as const) {
  for (const writes of [1, 2, 3]) {
    for (const isRetried of [true, false]) {
      test(`a crash after write ${writes} of a reservation that is ${result} loses nothing, retried: ${isRetried}`, async (context) => {
        const { testing, ledger, reserved, settled, row } = await start(context);
        const run = async (client: Ledgerline) => {
          const first = await reserved('r1', amount, {}, client);
          return first === 'ok' ? settled('r1', 8_00n, 's1', client) : first;
        };
        const doomed = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'service', role: 'scoped' } });
        const last = (await testing.ledger.committedOffset()) + writes;
        const crash = async (): Promise<void> => {
          await until('the write is committed', async () => (await testing.ledger.committedOffset()) === last);
          await doomed.close();
        };
        let seen = 0;
        const beforeWrite = async (): Promise<void> => {
          if (++seen < writes) void testing.beforeNextCommit(beforeWrite);
          else void testing.dropResponses(crash);
        };
        void testing.beforeNextCommit(beforeWrite);
        await assert.rejects(run(doomed), { code: 'CLOSED' });
        if (isRetried) assert.deepEqual([await run(ledger), await row()], [result, finished]);
        await testing.clock.advance(3 * HOUR_MS);
        assert.deepEqual(await row(), isRetried || writes === 3 ? finished : [5_00n, 10_00n, 0n]);
      });
    }
  }
}
