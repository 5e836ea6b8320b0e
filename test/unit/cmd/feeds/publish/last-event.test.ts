// What a publisher skips after it has compared the last event of a NATS subject with the log of a real ledger.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { parseCursor } from '@ledgerline/client/internal';
import { memoryStore } from '@ledgerline/client/memory';
import { pino } from 'pino';
import { Activity } from '../../../../../cmd/feeds/delivery/delivery-activity.ts';
import { PUBLISHER } from '../../../../../cmd/feeds/delivery/delivery-kind.ts';
import { DeliveryRecords } from '../../../../../cmd/feeds/delivery/fenced-records.ts';
import { writeAnnounced } from '../../../../../cmd/feeds/delivery/rewind-record.ts';
import { type EventMessage, messageEncoder, referenceTo } from '../../../../../cmd/feeds/publish/event-message.ts';
import { LastEvents } from '../../../../../cmd/feeds/publish/last-event.ts';
import { describeError } from '../../../../../cmd/shared/exit.ts';
import { memoryLedger } from '../../../../../cmd/testkit/index.ts';

const SELECTION = { filters: ['--partition', '1'], partitions: [1] };
const withDigest = (place: string, digit: string) => place.replace(/\w+$/, digit.repeat(32));

/** The log has three transactions, and `last` is the third. `failure` replaces the result of the check. */
async function publisherOf(context: TestContext, failure?: Error) {
  const memory = await memoryLedger();
  context.after(() => memory.close());
  const { ledger } = memory;
  for (let count = 0; count < 3; count++) await ledger.submit({ type: 'note', data: 'x' });
  const last = messageEncoder(undefined)((await ledger.get(3)) ?? assert.fail());
  const checkCursor = async (after: string): Promise<void> => {
    if (failure !== undefined) throw failure;
    for await (const _ of ledger.tail({ after, to: parseCursor(after).offset }));
  };
  const database = { kind: PUBLISHER, store: memoryStore(), label: 'memory', [Symbol.asyncDispose]: async () => {} };
  const moveCommand = (_: number, offset: number | string) => `move ${offset}`;
  const identity = { kind: PUBLISHER, name: 'events', cluster: ledger.cluster, moveCommand };
  const [records, activity] = [new DeliveryRecords(database, identity), new Activity()];
  await records.start(SELECTION, new Map([[1, 0]]), []);
  const fenced = records.fencedStore(SELECTION, activity);
  await fenced.write('', (_, stored) => stored.set('turn/publisher/events', 'a 1'));
  const client = { ledger, signal: context.signal, isScoped: false, checkCursor, checkGrant: async () => {} };
  const stops: string[] = [];
  const events = new LastEvents({
    ...{ delivery: { ...identity, client, records, database }, activity, rewind: true },
    log: pino({ enabled: false }),
    stop: (error) => stops.push(`${describeError(error).code} ${/`(.*?)`/.exec(describeError(error).hint ?? '')?.[1]}`),
  });
  return {
    ...{ records, stops, place: last.place ?? assert.fail(), timestamp: last.timestamp },
    announce: (restoredOffset: number) =>
      fenced.write('', (_, stored) =>
        writeAnnounced(stored, { prefix: 'publisher/events', partition: 1 }, { cluster: ledger.cluster, restoredOffset }),
      ),
    whole: () => events.storedThrough(last.body, { partition: 1, offset: 2 }),
    /** The stream ends with a reference to the third transaction, with these changes. */
    after: (changes: Partial<EventMessage>, offset = 2) =>
      events.storedThrough(referenceTo({ ...last, ...changes }).body, { partition: 1, offset }),
  };
}

test('an event that the log has is skipped, as is its reference', async (context) => {
  const { whole, after, place, stops } = await publisherOf(context);
  assert.deepEqual([await whole(), await after({}), await after({ place: withDigest(place, '0') }), stops], [3, 3, 3, []]);
});

test('an event of the same cluster that the log lacks stops the feed', async (context) => {
  const { after, place, stops } = await publisherOf(context);
  await assert.rejects(after({ place: place.replace('-1-3-', '-1-4-') }));
  await assert.rejects(after({ place: withDigest(place, '1') }, 3));
  await assert.rejects(after({ place: withDigest(place, '1') }, 4));
  assert.deepEqual(stops, ['OTHER_HISTORY move 2', 'OTHER_HISTORY move 3', 'OTHER_HISTORY move OFFSET']);
});

test('a scoped event with the same offset and index, but another time, stops the feed', async (context) => {
  const { after, place, timestamp, stops } = await publisherOf(context);
  await assert.rejects(after({ place: withDigest(place, '0'), timestamp: timestamp - 1 }));
  assert.deepEqual(stops, ['OTHER_HISTORY move 2']);
});

test('nothing is skipped for a compacted event, and an outage does not stop the feed', async (context) => {
  const compacted = await publisherOf(context, new LedgerlineError('COMPACTED', 'compacted'));
  const cutOff = await publisherOf(context, new LedgerlineError('DEADLINE', 'no response'));
  await assert.rejects(cutOff.whole(), /no response/);
  assert.deepEqual([await compacted.whole(), compacted.stops, cutOff.stops], [0, [], []]);
});

test('the events of another cluster are skipped only up to the offset of the notice', async (context) => {
  const { whole, after, announce, place } = await publisherOf(context);
  const earlier = { place: place.replace(/^p1-\w+/, `p1-${'a'.repeat(16)}`) };
  assert.equal(await after(earlier), 3);
  await announce(2);
  assert.deepEqual([await after(earlier), await whole()], [2, 3]);
});

test('an instance that has lost its lease does not continue after its own last event', async (context) => {
  const { whole, records } = await publisherOf(context);
  await records.move(1, 1, '');
  await assert.rejects(whole(), /lost its lease/);
});
