// The stored form of a publisher's origin, and when its generation changes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '@ledgerline/client/memory';
import { type DeliveryKind, PUBLISHER, WEBHOOK } from '../../../../../cmd/feeds/delivery/delivery-kind.ts';
import { DeliveryRecords } from '../../../../../cmd/feeds/delivery/delivery-records.ts';

const SELECTION = { filters: ['--partition', '1'], partitions: [1] };
/** Streams keep it in their messages, so every later version must derive the same. */
const FIRST_GENERATION = '86fe9c31d7c8abbd';

async function started(kind: DeliveryKind, first = 0) {
  const store = memoryStore();
  const database = { kind, store, label: 'memory', [Symbol.asyncDispose]: async () => {} };
  const records = new DeliveryRecords(database, { kind, name: 'events', cluster: 'c1', moveCommand: () => 'move' });
  await records.start(SELECTION, new Map([[1, first]]), []);
  return {
    records,
    stored: async () => Object.fromEntries(await store.read(kind.space, (_, stored) => stored.list(`${kind.noun}/`))),
    generation: (startedAfter = first, selection = SELECTION) => records.generation(selection, { partition: 1, startedAfter }),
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
  assert.equal(await publisher.generation(), FIRST_GENERATION);
  assert.deepEqual(await (await started(WEBHOOK)).stored(), { 'webhook/events/definition': definition, 'webhook/events/place/1': '0' });
});

test('another start, other filters and each move have their own generation', async () => {
  const { records, generation } = await started(PUBLISHER);
  const all = [await generation(), await (await started(PUBLISHER, 7)).generation()];
  all.push(await generation(0, { ...SELECTION, filters: ['--type', 'a', '--partition', '1'] }));
  for (const offset of [1, 1]) all.push(await records.move(1, offset, '').then(() => generation()));
  assert.equal(new Set(all).add(undefined).size, 6);
});

test('an instance that has started beyond a moved checkpoint gets no generation', async () => {
  const { records, generation } = await started(PUBLISHER, 90);
  await records.move(1, 11, '');
  assert.equal(await generation(11), undefined);
  assert.notEqual(await generation(10), undefined);
});
