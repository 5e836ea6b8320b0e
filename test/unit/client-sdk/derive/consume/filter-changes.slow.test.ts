// Consumers whose instances have different filters, as during a rolling deploy, on a real in-memory node.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ConsumeOptions, Ledgerline } from '@ledgerline/client';
import { ConsumerRecords } from '@ledgerline/client/internal';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { needs } from '../../../../support/prerequisites.ts';
import { LAST_RELEASE, releasedVersion } from '../../../../support/released.ts';
import { failureOf } from '../../../../support/sdk-world.ts';
import { until } from '../../../../support/until.ts';

const DAY_MS = 86_400_000;
const [SALES, BOTH] = [{ types: ['sale'] }, { types: ['payout', 'sale'] }];
const RECORD = 'consumer/bank/filters/1';

/** Each payment is known by its amount. All instances share one store, and one list of what they have handled. */
async function setUp({ ageMs = 0 } = {}) {
  const testing = await memoryLedger({ partitions: 2, startTime: Date.now() - ageMs });
  const { ledger } = testing;
  for (const partition of [1, 2])
    await ledger
      .accounts({ partition })
      .open(['bank', 'shop', 'kiosk'].map((id) => ({ id, asset: 'EUR', min: id === 'bank' ? null : 0n })));
  const store = memoryStore();
  const handled: number[] = [];
  const pay = (type: string, amount: number, more = {}, partition = 1) =>
    ledger.accounts({ partition }).transfer({ key: `pay-${amount}`, type, from: 'bank', to: 'shop', amount: BigInt(amount), ...more });
  const start = (options: Partial<ConsumeOptions>, client: Ledgerline = ledger) => {
    let state = '';
    const consumer = client.consume({
      ...{ name: 'bank', store, partitions: [1], takeoverMs: 1_000 },
      handle: ({ legs = [], declined }) => handled.push(...[...legs, ...(declined ? [declined] : [])].map(({ amount }) => Number(amount))),
      onState: ({ kind }) => (state = kind),
      ...options,
    });
    const reaches = async (kind: string) => {
      await until(() => state === kind || state === 'stopped');
      if (state === 'stopped') await consumer.ended;
      return consumer;
    };
    return Object.assign(consumer, { reaches, drain: () => reaches('live').then(() => consumer.close()) });
  };
  const payAndWait = (type: string, amount: number) => pay(type, amount).then(() => until(() => handled.includes(amount)));
  const record = () => store.read('ledgerline', (_, records) => records.get(RECORD));
  return { testing, store, handled, pay, payAndWait, start, record, [Symbol.asyncDispose]: () => testing.close() };
}

for (const holder of ['this release', 'the last release']) {
  const skip = holder === 'this release' ? false : needs('the release history');
  test(`what a holder of ${holder} skips is handled once, even if the new instance restarts`, { skip }, async () => {
    await using world = await setUp();
    const { start, pay, payAndWait } = world;
    const Client = holder === 'this release' ? Ledgerline : (await releasedVersion(LAST_RELEASE)).Ledgerline;
    const client = await Client.connect(world.testing.url);
    await pay('payout', 1);
    await start(SALES, client).drain();
    const old = await start(SALES, client).reaches('live');
    const first = await start(BOTH).reaches('waiting');
    await pay('payout', 2);
    await payAndWait('sale', 3);
    await pay('payout', 4);
    await payAndWait('sale', 5);
    await Promise.all([first.close(), old.close()]);
    await client.close();
    await pay('payout', 6);
    for (const _ of [1, 2]) await start(BOTH).drain();
    assert.deepEqual([world.handled, await world.record()], [[3, 5, 2, 4, 6], undefined]);
  });
}

test('an old instance that takes the lease back loses and repeats nothing', async () => {
  await using world = await setUp();
  const { start, pay, handled } = world;
  await pay('payout', 1);
  await start(BOTH).drain();
  await pay('payout', 2);
  await pay('sale', 3);
  await start(SALES).drain();
  await pay('payout', 4);
  await pay('fee', 5);
  await start({ types: ['fee', 'sale'] }).drain();
  await start(BOTH).drain();
  assert.deepEqual(handled, [1, 3, 5, 2, 4]);
});

test('skipped transactions survive a failure in the middle of their handling', async () => {
  await using world = await setUp();
  const { start, pay, handled } = world;
  await start(BOTH).drain();
  for (const amount of [1, 2, 3, 4]) await pay(amount % 2 === 1 ? 'payout' : 'sale', amount);
  await start(SALES).drain();
  const handle: ConsumeOptions['handle'] = ({ legs }) => (legs?.[0]?.amount === 1n ? handled.push(1) : assert.fail());
  await assert.rejects(start({ ...BOTH, attempts: 1, handle }).ended, { name: 'StoppedError' });
  await start(SALES).drain();
  await start(BOTH).drain();
  assert.deepEqual(handled, [2, 4, 1, 3]);
});

test('a late write of the old holder cannot move the checkpoint past what the new one is handling', async () => {
  await using world = await setUp();
  await world.pay('sale', 1);
  await world.start(SALES).drain();
  const records = new ConsumerRecords(world.store, 'bank');
  const from = (await records.resume(1)) ?? assert.fail();
  const { place = assert.fail() } = await world.pay('payout', 2);
  const moves: boolean[] = [];
  const handle = async () => moves.push(await records.move(1, { from, to: { position: place, ahead: undefined }, deadLetters: [] }));
  await world.start({ ...BOTH, handle }).drain();
  assert.deepEqual([moves, await records.read(1)], [[false], place]);
});

test('a wider filter gets nothing from before its first instance', async () => {
  await using world = await setUp();
  await world.pay('payout', 1);
  await world.start(SALES).drain();
  await world.pay('payout', 2);
  await world.start(BOTH).drain();
  assert.deepEqual(world.handled, [2]);
});

for (const ageMs of [DAY_MS / 24, 2 * DAY_MS])
  test(`a wider filter gets nothing that is ${ageMs} ms older than its instance, even if the client was idle`, async () => {
    await using world = await setUp({ ageMs });
    await using idle = await Ledgerline.connect(world.testing.url);
    await world.pay('payout', 1);
    await world.pay('sale', 2);
    await world.start(SALES).drain();
    // The clock of the ledger is behind, which must not hide what commits from now on.
    const old = await world.start(SALES).reaches('live');
    const waiting = world.start(BOTH, idle);
    await waiting.reaches('waiting');
    const { offset } = await world.pay('payout', 3);
    await world.payAndWait('sale', 4);
    await old.close();
    if (ageMs > DAY_MS) assert.equal((await failureOf(waiting.ended)).offset, offset);
    else assert.deepEqual(await waiting.drain().then(() => world.handled), [2, 4, 3]);
  });

test('new accounts, declines and partitions are handled too', async () => {
  await using world = await setUp();
  const { start, pay, payAndWait } = world;
  const old = await start({ accounts: ['shop'], from: 'now' }).reaches('live');
  const wider = { accounts: ['kiosk', 'shop'], declined: true, partitions: [1, 2], from: 'now' } as const;
  await (await start(wider).reaches('waiting')).close();
  await pay('sale', 1, { to: 'kiosk' });
  await assert.rejects(pay('sale', 2, { from: 'shop', to: 'bank' }), { code: 'DECLINED' });
  await pay('sale', 3, {}, 2);
  await payAndWait('sale', 4);
  await old.close();
  await start(wider).drain();
  assert.deepEqual(world.handled.toSorted(), [1, 2, 3, 4]);
});

for (const [choice, expected] of [
  [0, [2, 1, 2]],
  [1, [2]],
] as const)
  test(`a consumer stops before transactions that were skipped over a day ago, until move ${choice + 1} of its hint`, async () => {
    await using world = await setUp({ ageMs: 2 * DAY_MS });
    const { start, pay, handled } = world;
    await start(BOTH).drain();
    const { offset } = await pay('payout', 1);
    await pay('sale', 2);
    await start(SALES).drain();
    const stopped = start(BOTH);
    const error = await failureOf(stopped.ended);
    assert.deepEqual([error.code, error.offset, handled], ['INVALID', offset, [2]]);
    await stopped.moveTo({ partition: 1, offset: Number([...error.hint.matchAll(/offset: (\d+)/g)][choice]?.[1]) });
    await start(BOTH).drain();
    assert.deepEqual(handled, expected);
  });

test('the record of the filters has a fixed format, expires after a week, and is refused in a later version', async () => {
  for (const [days, v, expected] of [
    [6, 1, [1]],
    [8, 1, []],
    [6, 2, undefined],
  ] as const) {
    await using world = await setUp();
    await world.pay('payout', 1);
    await world.start(SALES).drain();
    const entry = `{"filter":{"types":["payout"],"declined":false},"offset":1,"hasHeld":false,"recordedAt":${Date.now() - days * DAY_MS}}`;
    await world.store.write('ledgerline', (_, records) => records.set(RECORD, `{"v":${v},"filters":[${entry}]}`));
    if (expected === undefined) await assert.rejects(world.start(BOTH).ended, { message: /later version/ });
    else
      assert.deepEqual(
        await world
          .start(BOTH)
          .drain()
          .then(() => world.handled),
        expected,
      );
  }
});

test("`from: 'now'` includes what commits while the store is slow", async () => {
  await using world = await setUp();
  const { store } = world;
  await world.pay('sale', 1);
  let open = (): void => {};
  const opened = new Promise<void>((resolve) => (open = resolve));
  const write: typeof store.write = (...call) => opened.then(() => store.write(...call));
  const consumer = world.start({ from: 'now', store: Object.assign(memoryStore(), { write }) });
  await world.testing.ledger.committedOffset();
  await world.pay('sale', 2);
  open();
  await consumer.drain();
  assert.deepEqual(world.handled, [2]);
});
