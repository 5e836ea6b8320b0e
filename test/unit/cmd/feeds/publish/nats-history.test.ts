// Which sequences of a NATS stream count as a loss of acknowledged messages.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StreamHistory } from '../../../../../cmd/feeds/publish/nats-history.ts';

function historyOf({ isContinued }: { readonly isContinued: boolean }) {
  const reports: number[] = [];
  const history = new StreamHistory({ isContinued: async () => isContinued, onTruncated: (sequence) => reports.push(sequence) });
  let lease = new AbortController();
  const find = (sequence: number, later = sequence) => history.found(sequence, lease.signal, async () => later);
  const regainLease = () => {
    lease.abort();
    lease = new AbortController();
  };
  return { history, reports, find, regainLease };
}

test('a new stream is no loss, until it is empty after an acknowledgement', async () => {
  const { history, reports, find } = historyOf({ isContinued: false });
  await find(0);
  history.stored(1);
  history.stored(7);
  await find(7);
  assert.deepEqual(reports, []);
  await find(0);
  assert.deepEqual(reports, [1], 'the report precedes the next acknowledgement');
  history.stored(1);
  assert.deepEqual(reports, [1]);
});

test('a sequence that is assigned twice is a loss', () => {
  const { history, reports } = historyOf({ isContinued: false });
  for (const sequence of [1, 7, 7, 8]) history.stored(sequence);
  assert.deepEqual(reports, [7]);
});

test('each loss is reported once, even if no write between them was acknowledged', async () => {
  const { reports, find } = historyOf({ isContinued: true });
  for (const sequence of [0, 0, 1, 0, 0]) await find(sequence);
  assert.deepEqual(reports, [1, 1]);
});

test('a stream that is empty again after an acknowledgement is another loss', async () => {
  const { history, reports, find } = historyOf({ isContinued: true });
  await find(0);
  history.stored(1);
  await find(0);
  assert.deepEqual(reports, [1, 1]);
});

test('an empty stream is reported once under each lease', async () => {
  const { reports, find, regainLease } = historyOf({ isContinued: true });
  await find(0);
  regainLease();
  await find(0);
  await find(0);
  assert.deepEqual(reports, [1, 1]);
});

test('a first message that is stored after the lease has ended may follow another loss', async () => {
  const { history, reports, find, regainLease } = historyOf({ isContinued: true });
  await find(0);
  regainLease();
  history.stored(1);
  assert.deepEqual(reports, [1, 1]);
});

test('a batch whose lease has ended leaves an empty stream for the successor to report', async () => {
  const { history, reports } = historyOf({ isContinued: true });
  const finding = history.found(0, AbortSignal.abort(), async () => 0);
  await assert.rejects(finding, { name: 'AbortError' });
  assert.deepEqual(reports, []);
});

test('a stream that a successor has filled since it was read is no loss', async () => {
  const { reports, find } = historyOf({ isContinued: true });
  await find(0, 5);
  assert.deepEqual(reports, []);
});

test('one response with an empty stream is no loss, even after an acknowledgement', async () => {
  const { history, reports, find } = historyOf({ isContinued: false });
  history.stored(7);
  await find(0, 7);
  history.stored(8);
  assert.deepEqual(reports, []);
});
