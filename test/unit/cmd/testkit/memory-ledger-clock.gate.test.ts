// The clock of the test ledger: timestamps, expiry of holds, and fake timers.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type MemoryLedger, memoryLedger } from '@ledgerline/client/testing';
import { failureOf } from '../../../support/sdk-world.ts';

const WEEK_MS = 7 * 86_400_000;
const START = Date.UTC(2001, 0, 1);

async function timestampOf({ ledger }: MemoryLedger): Promise<number | undefined> {
  return (await ledger.get((await ledger.submit({ type: 'tick', data: '' })).offset))?.timestamp;
}

/** Places holds that expire in a week. Returns a function that reads how many are still open. */
async function placeHolds({ ledger }: MemoryLedger, { count = 1, partition = 1 } = {}): Promise<() => Promise<bigint | undefined>> {
  const accounts = ledger.accounts({ partition });
  await accounts.open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'shop', asset: 'EUR/2' },
  ]);
  const hold = { from: 'bank', to: 'shop', amount: 1n, expiresInMs: WEEK_MS };
  await Promise.all(Array.from({ length: count }, (_, number) => accounts.hold({ key: `hold-${number}`, ...hold })));
  return async () => (await accounts.get('bank'))?.heldDebits;
}

test('with a start time, the clock moves only when it is advanced', async () => {
  await using testing = await memoryLedger({ startTime: new Date(START) });
  assert.deepEqual([testing.clock.now(), await timestampOf(testing)], [START, START]);
  for (const [ms, time] of [
    [0, START],
    [1, START + 1],
    [WEEK_MS, START + 1 + WEEK_MS],
  ] as const) {
    await testing.clock.advance(ms);
    assert.deepEqual([testing.clock.now(), await timestampOf(testing)], [time, time]);
  }
  const { value } = await testing.ledger.transact({ type: 'now' }, (decision) => decision.now);
  assert.equal(value, START + 1 + WEEK_MS);
});

test('without a start time, the clock runs ahead of `Date` by what was advanced', async () => {
  await using testing = await memoryLedger();
  const before = Date.now();
  await Promise.all([testing.clock.advance(WEEK_MS), testing.clock.advance(WEEK_MS)]);
  const time = ((await timestampOf(testing)) ?? 0) - 2 * WEEK_MS;
  assert.ok(time >= before && time <= Date.now(), `${time} is between ${before} and now`);
});

test('`advance` resolves when all due holds of all partitions have expired, and none expires early', async () => {
  await using testing = await memoryLedger({ startTime: START, partitions: 2 });
  const held = [await placeHolds(testing, { count: 1_500 }), await placeHolds(testing, { partition: 2 })];
  await testing.clock.advance(WEEK_MS - 1);
  assert.deepEqual(await Promise.all(held.map((read) => read())), [1_500n, 1n]);
  await testing.clock.advance(1);
  assert.deepEqual(await Promise.all(held.map((read) => read())), [0n, 0n]);
});

for (const when of ['before', 'after']) {
  test(`holds expire under fake timers that are installed ${when} the ledger starts`, async ({ mock }) => {
    const install = () => mock.timers.enable({ apis: ['Date', 'setTimeout', 'setInterval'] });
    if (when === 'before') install();
    await using testing = await memoryLedger();
    // The fake `Date` starts in 1970, which is then before the time of the log.
    if (when === 'after') install();
    const held = await placeHolds(testing, { count: 300 });
    await testing.clock.advance(WEEK_MS - 60_000);
    assert.equal(await held(), 300n);
    mock.timers.tick(60_000);
    await testing.clock.advance(0);
    assert.equal(await held(), 0n);
  });
}

test('a start time or a step that is not a whole number of milliseconds is INVALID', async () => {
  for (const startTime of [-1, 0.5, Number.NaN, new Date(Number.NaN), '2030-01-01', null, 1n]) {
    assert.equal((await failureOf(memoryLedger({ startTime: startTime as number }))).code, 'INVALID');
  }
  await using testing = await memoryLedger({ startTime: 0 });
  for (const ms of [-1, 0.5, Number.POSITIVE_INFINITY, 9e15, '5', undefined]) {
    assert.equal((await failureOf(testing.clock.advance(ms as number))).code, 'INVALID');
  }
  assert.equal(await timestampOf(testing), 0);
});

test('`advance` settles if the ledger closes', async () => {
  const testing = await memoryLedger({ startTime: START });
  await placeHolds(testing);
  await Promise.all([testing.clock.advance(WEEK_MS), testing.close()]);
  await testing.clock.advance(1);
  assert.equal(testing.clock.now(), START + WEEK_MS + 1);
});
