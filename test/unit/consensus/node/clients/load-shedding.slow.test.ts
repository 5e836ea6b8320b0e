// What a leader admits and refuses when transactions arrive faster than it can read their keys.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PENDING_TRANSACTIONS_MAX, SHEDDING_MS } from '../../../../../consensus/vocabulary/limits.ts';
import { outcomesOf, withSlowKeys } from './slow-keys.ts';

const REFUSED = 'OVERLOADED none';

test('at three times its capacity, a leader keeps its rate, answers in time, and wastes no read', async (t) => {
  const { cluster, host, connect, named, disk, time } = await withSlowKeys(t, { keyMs: 5 });
  const [busy, small] = [connect(), connect()];
  const requests = [];
  for (let tenth = 0; tenth < 200; tenth++) {
    requests.push({ large: busy.send(named(60)), single: small.send(named(1)) });
    await time.pass(100);
  }
  assert.ok(cluster.partition(host).status().appliedOffset > 0.95 * 4_000);
  await time.pass(2_500);
  const late = requests.slice(100).flatMap(({ large }) => large.answers);
  assert.equal(late.filter(({ waitedMs }) => waitedMs < 2_500).length, 6_000);
  assert.deepEqual(new Set(outcomesOf(late)), new Set(['new', REFUSED]));
  assert.deepEqual(outcomesOf(requests.flatMap(({ single }) => single.answers)), ['new']);
  assert.equal(disk.reads, cluster.partition(host).status().appliedOffset);

  await time.pass(SHEDDING_MS);
  const burst = Array.from({ length: 9 }, () => busy.send(named(100)));
  for (const { all } of burst) assert.deepEqual(outcomesOf(await all()), ['new'], 'a later burst of 4.5 s is queued');
});

test('after a refusal, no later part of the request is admitted', async (t) => {
  const { connect, named, time } = await withSlowKeys(t, { keyMs: 5 });
  const { send } = connect();
  const first = send(named(2_000), 1);
  await time.pass(4_900);
  const [second, other] = [send(named(1), 1), send(named(1), 2)];
  assert.deepEqual(outcomesOf([...(await first.all()), ...(await second.all())]), ['new', REFUSED]);
  assert.deepEqual(outcomesOf(await other.all()), ['new']);
});

test('a lone request is not refused while it advances', async (t) => {
  const { connect, named } = await withSlowKeys(t, { keyMs: 5 });
  const { send } = connect();
  for (const { all } of [send(named(1_200), 1), send(named(200), 1)]) assert.deepEqual(outcomesOf(await all()), ['new']);
});

test('busy streams leave room in the queue for others', async (t) => {
  const { connect, named } = await withSlowKeys(t, { keyMs: 1 });
  const [busy, message] = [[connect(), connect()], named(1_024)];
  const sent = Array.from({ length: PENDING_TRANSACTIONS_MAX / message.length }, () => busy.map(({ send }) => send(message))).flat();
  assert.deepEqual(outcomesOf(sent.at(-1)?.answers ?? []), [REFUSED]);
  assert.deepEqual(outcomesOf(await connect().send(named(10)).all()), ['new']);
});
