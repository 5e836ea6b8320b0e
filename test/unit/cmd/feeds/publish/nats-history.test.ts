// Which states of a NATS stream count as a loss of acknowledged messages, and when a remembered event still applies.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { StreamHistory, type StreamState } from '../../../../../cmd/feeds/publish/nats-history.ts';

const NOW_MS = Date.parse('2027-01-02T00:00:00Z');
const LAG_MS_MAX = 30_000;
const timeAt = (offsetMs: number) => new Date(NOW_MS + offsetMs).toISOString();
const CREATED = timeAt(-60_000);

function historyOf(context: TestContext, { isContinued = false, isReplicated = false, saved = 0 } = {}) {
  context.mock.timers.enable({ apis: ['Date'], now: NOW_MS });
  const reports: number[] = [];
  const database = { isDown: false, saved, isWitnessed: false };
  const history = new StreamHistory({
    isContinued: async () => isContinued,
    lost({ sequence, isWitnessed }) {
      reports.push(sequence);
      database.isWitnessed = isWitnessed;
    },
    savedSequence: async () => database.saved,
    async saveSequence(sequence) {
      database.saved = sequence;
    },
    acknowledged: () => {},
    flush: async () => assert.ok(!database.isDown || reports.length === 0, 'the database is down'),
  });
  const stateAt = (sequence: number, created = CREATED): StreamState => ({ created, sequence, isReplicated });
  return {
    ...{ history, reports, database, stateAt },
    read: (sequence: number, created?: string) => history.read(async () => stateAt(sequence, created)),
    /** Gives the responses in turn. */
    readTwice: (...sequences: number[]) => history.read(async () => stateAt(Number(sequences.shift()))),
    remember: (sequence: number) => history.remember(1, { created: CREATED, sequence, generation: 'first', body: Buffer.from('event') }),
    recalls: (sequence: number, created?: string) => history.lastEvent(1, 'first', stateAt(sequence, created)) !== undefined,
  };
}

test('a new stream is no loss, until it is empty after an acknowledgement', async (context) => {
  const { reports, read, remember } = historyOf(context);
  await read(0);
  remember(7);
  assert.deepEqual(reports, []);
  await read(0);
  assert.deepEqual(reports, [1]);
});

test('each loss is reported once, even if no write between them was acknowledged', async (context) => {
  const { reports, read } = historyOf(context, { isContinued: true });
  for (const sequence of [0, 0, 1, 0, 0]) await read(sequence);
  assert.deepEqual(reports, [1, 1]);
});

test('an empty stream is reported again if it was created again', async (context) => {
  const { reports, read } = historyOf(context, { isContinued: true });
  for (const created of [CREATED, timeAt(1), timeAt(1)]) await read(0, created);
  assert.deepEqual(reports, [1, 1]);
});

test('concurrent reads report one loss', async (context) => {
  const { reports, read } = historyOf(context);
  await read(7);
  await Promise.all([read(5), read(5)]);
  assert.deepEqual(reports, [6]);
});

test('a stream that another instance has filled since it was read is no loss', async (context) => {
  const { reports, readTwice } = historyOf(context, { isContinued: true });
  await readTwice(0, 5);
  assert.deepEqual(reports, []);
});

test('one response with an empty stream is no loss, even after an acknowledgement', async (context) => {
  const { reports, read, readTwice } = historyOf(context);
  await read(7);
  await readTwice(0, 7);
  assert.deepEqual(reports, []);
});

test('a stream that was created again and refilled is a loss', async (context) => {
  const { reports, read } = historyOf(context);
  await read(7);
  await read(9, timeAt(0));
  assert.deepEqual(reports, [1]);
});

test('a creation time from before the last read is no loss', async (context) => {
  const { reports, read } = historyOf(context);
  await read(7);
  await read(7, timeAt(-1));
  assert.deepEqual(reports, []);
});

test('a leader that lags is no loss, unless it stays behind', async (context) => {
  const { reports, read } = historyOf(context, { isReplicated: true });
  for (const sequence of [7, 5, 7]) await read(sequence);
  context.mock.timers.tick(LAG_MS_MAX);
  await read(6);
  context.mock.timers.tick(LAG_MS_MAX - 1);
  await read(6);
  assert.deepEqual(reports, []);
  context.mock.timers.tick(1);
  await read(6);
  assert.deepEqual(reports, [7]);
});

test('a replicated stream is behind until it has caught up, or its loss is reported', async (context) => {
  const { history, reports, read } = historyOf(context, { isReplicated: true });
  for (const [sequence, isBehind] of [
    [7, false],
    [6, true],
    [7, false],
    [6, true],
  ] as const)
    assert.equal(history.isBehind(await read(sequence)), isBehind);
  context.mock.timers.tick(LAG_MS_MAX);
  assert.deepEqual([history.isBehind(await read(6)), reports], [false, [7]]);
});

test('a stream below the saved sequence is a loss that a move may have repaired, unlike the next one', async (context) => {
  const { history, reports, database, read } = historyOf(context, { isReplicated: true, saved: 7 });
  assert.equal(history.isBehind(await read(5)), true);
  context.mock.timers.tick(LAG_MS_MAX);
  database.isDown = true;
  await assert.rejects(read(5), /the database is down/);
  await assert.rejects(history.save(), /the database is down/);
  assert.deepEqual([reports, database.saved, database.isWitnessed], [[6], 7, false]);
  database.isDown = false;
  await history.save();
  assert.equal(database.saved, 5);
  await read(0);
  assert.deepEqual([reports, database.isWitnessed], [[6, 1], true]);
});

test('a stream at the saved sequence is no loss, whatever its creation time', async (context) => {
  const { reports, read } = historyOf(context, { saved: 7 });
  await read(7, timeAt(1));
  assert.deepEqual(reports, []);
});

test('nothing is written until a loss is recorded', async (context) => {
  const { history, reports, database, read } = historyOf(context, { isContinued: true });
  const write = context.mock.fn(async () => 1);
  database.isDown = true;
  await assert.rejects(read(0), /the database is down/);
  await assert.rejects(history.write('first', write), /the database is down/);
  assert.equal(write.mock.callCount(), 0);
  database.isDown = false;
  await history.write('first', write);
  assert.deepEqual([reports, write.mock.callCount()], [[1], 1]);
});

test('an event is kept while the sequence does not decrease', async (context) => {
  const { read, remember, recalls } = historyOf(context);
  await read(6);
  remember(7);
  for (const sequence of [7, 9]) await read(sequence);
  assert.deepEqual([recalls(6), recalls(7), recalls(9)], [false, true, true]);
});

test('an event applies only to its partition and generation', (context) => {
  const { history, remember, stateAt } = historyOf(context);
  remember(7);
  assert.deepEqual([history.lastEvent(2, 'first', stateAt(7)), history.lastEvent(1, 'second', stateAt(7))], [undefined, undefined]);
});

test('an event does not apply to a stream that was created again', (context) => {
  const { remember, recalls } = historyOf(context);
  remember(7);
  assert.equal(recalls(7, timeAt(0)), false);
});

test('a lost event stays forgotten when other partitions raise the sequence', async (context) => {
  const { read, remember, recalls } = historyOf(context);
  await read(6);
  remember(7);
  await read(6);
  assert.equal(recalls(9), false);
});

test('an event that is stored during a read outlasts the older state', async (context) => {
  const { history, reports, read, remember, recalls, stateAt } = historyOf(context);
  await read(7);
  await history.read(async () => {
    remember(8);
    return stateAt(7);
  });
  assert.deepEqual([recalls(8), reports], [true, []]);
});
