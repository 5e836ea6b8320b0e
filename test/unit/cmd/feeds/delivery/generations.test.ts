// The stored form of a publisher's origin, and when its generation changes.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { memoryStore } from '@ledgerline/client/memory';
import { Activity } from '../../../../../cmd/feeds/delivery/delivery-activity.ts';
import { type DeliveryKind, PUBLISHER, WEBHOOK } from '../../../../../cmd/feeds/delivery/delivery-kind.ts';
import { consumerRecords } from '../../../../../cmd/feeds/delivery/delivery-records.ts';
import { DeliveryRecords } from '../../../../../cmd/feeds/delivery/fenced-records.ts';
import { readLoss, readSequence, writeLoss, writeSequence } from '../../../../../cmd/feeds/delivery/stream-losses.ts';

const SELECTION = { filters: ['--partition', '1'], partitions: [1] };
/** Streams keep it in their messages, so every later version must derive the same. */
const FIRST_GENERATION = '86fe9c31d7c8abbd';

async function started(kind: DeliveryKind, first = 0) {
  const store = memoryStore();
  const database = { kind, store, label: 'memory', [Symbol.asyncDispose]: async () => {} };
  const records = new DeliveryRecords(database, { kind, name: 'events', cluster: 'c1', moveCommand: () => 'move' });
  await records.start(SELECTION, new Map([[1, first]]), []);
  const activity = new Activity();
  const acquire = (lease: string, owner = activity) =>
    records.fencedStore(SELECTION, owner).write('', (_, stored) => stored.set(`turn/${kind.noun}/events`, lease));
  return {
    ...{ records, database, acquire },
    stored: async () => Object.fromEntries(await store.read(kind.space, (_, stored) => stored.list(`${kind.noun}/`))),
    generation: (selection = SELECTION) => records.generation(selection, 1, activity),
  };
}

test('a new publisher stores its origin, and a webhook stores none', async () => {
  const definition = '{"v":1,"filters":["--partition","1"],"clusters":{"1":"c1"}}';
  const publisher = await started(PUBLISHER);
  assert.deepEqual(await publisher.stored(), {
    'publisher/events/definition': definition,
    'publisher/events/origin/1': '0',
    'publisher/events/place/1': '0',
  });
  await publisher.acquire('a 1');
  assert.equal(await publisher.generation(), FIRST_GENERATION);
  assert.deepEqual(await (await started(WEBHOOK)).stored(), { 'webhook/events/definition': definition, 'webhook/events/place/1': '0' });
});

test('another start, other filters and each move have their own generation', async () => {
  const [{ records, acquire, generation }, later] = [await started(PUBLISHER), await started(PUBLISHER, 7)];
  await Promise.all([acquire('a 1'), later.acquire('a 1')]);
  const all = [await generation(), await later.generation(), await generation({ ...SELECTION, filters: ['--type', 'a'] })];
  for (const lease of ['b 1', 'c 1']) {
    await records.move(1, 1, '');
    await acquire(lease);
    all.push(await generation());
  }
  assert.equal(new Set(all).add(undefined).size, 6);
});

test('an instance gets no generation after a move, a takeover or a rewind in another cluster', async () => {
  const { records, database, acquire, generation } = await started(PUBLISHER, 90);
  await acquire('a 1');
  await records.move(1, 91, '');
  assert.equal(await generation(), undefined);
  await acquire('other 1', new Activity());
  assert.equal(await generation(), undefined);
  await acquire('b 1');
  assert.notEqual(await generation(), undefined);
  const restored = new DeliveryRecords(database, { kind: PUBLISHER, name: 'events', cluster: 'c2', moveCommand: () => 'move' });
  await restored.start(SELECTION, new Map(), [{ partition: 1, position: '90', cluster: 'c1', fork: 50 }]);
  assert.equal(await generation(), undefined);
});

test('a loss of the stream outlasts a rewind, which replays nothing before the fork, but not a move', async () => {
  const { database } = await started(PUBLISHER, 90);
  const [name, loss] = [
    { kind: PUBLISHER, name: 'events' },
    { sequence: 3, detectedAt: '2027-01-05T09:30:00.000Z', isBlocking: true as const },
  ];
  const shown = () => database.store.read(PUBLISHER.space, (_, stored) => readLoss(stored, name, 1));
  await database.store.write(PUBLISHER.space, (_, stored) => writeLoss(stored, name, { ...loss, isWitnessed: true }));
  const restored = new DeliveryRecords(database, { ...name, cluster: 'c2', moveCommand: () => 'move' });
  await restored.start(SELECTION, new Map(), [{ partition: 1, position: '90', cluster: 'c1', fork: 50 }]);
  assert.deepEqual(await shown(), loss);
  await restored.move(1, 3, '');
  assert.equal(await shown(), undefined);
});

test('the records of a loss, a sequence and a reach are written and read as in their fixture', async () => {
  const fixture: Record<string, string> = JSON.parse(await readFile('test/fixtures/feed-records-1/records.json', 'utf8'));
  const name = { kind: PUBLISHER, name: 'events' };
  const loss = { sequence: 3, detectedAt: '2027-01-05T09:30:00.000Z', isBlocking: true as const };
  const [destination, reach] = ['the stream LEDGER', { cluster: 'c1', run: 'r1', through: 95 }];
  const { database, stored } = await started(PUBLISHER, 90);
  await database.store.write(PUBLISHER.space, async (_, records) => {
    await writeLoss(records, name, { ...loss, isWitnessed: true });
    await writeSequence(records, name, { destination, sequence: 12 });
    await consumerRecords(records, name).beginRun(1, { cluster: 'c1', run: 'r1' });
    await consumerRecords(records, name).endRun(1, reach);
  });
  assert.deepEqual(await stored(), fixture);
  const read = await memoryStore().write(PUBLISHER.space, async (_, records) => {
    for (const [key, text] of Object.entries(fixture)) await records.set(key, text);
    return [
      await readLoss(records, name, 1),
      await readSequence(records, name, destination),
      await consumerRecords(records, name).reach(1),
    ];
  });
  assert.deepEqual(read, [loss, 12, reach]);
});

test('only the latest run ends the reach, and only a move in another cluster discards it', async () => {
  const { database, records } = await started(PUBLISHER, 90);
  const name = { kind: PUBLISHER, name: 'events' };
  const use = <T>(run: (consumer: ReturnType<typeof consumerRecords>) => Promise<T>) =>
    database.store.write(PUBLISHER.space, (_, stored) => run(consumerRecords(stored, name)));
  for (const [run, earlier] of Object.entries({ r1: 0, r2: Number.POSITIVE_INFINITY }))
    assert.equal(await use((consumer) => consumer.beginRun(1, { cluster: 'c1', run })), earlier);
  await use((consumer) => consumer.endRun(1, { cluster: 'c1', run: 'r1', through: 95 }));
  await records.move(1, 91, '');
  assert.deepEqual(await use((consumer) => consumer.reach(1)), { cluster: 'c1', run: 'r2' });
  await new DeliveryRecords(database, { ...name, cluster: 'c2', moveCommand: () => 'move' }).move(1, 91, '');
  assert.equal(await use((consumer) => consumer.reach(1)), undefined);
});
