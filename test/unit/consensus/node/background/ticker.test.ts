// Ticks: which partitions get them and when, and that all partitions of a node send their messages to a peer in one
// event-loop iteration.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ticker, type TickSubscription } from '../../../../../consensus/node/background/ticker.ts';
import { ELECTION_TICKS, FOLLOWER_SLEEP_TICKS, HEARTBEAT_TICKS, TICK_MS } from '../../../../../consensus/vocabulary/limits.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const BEAT_MS = HEARTBEAT_TICKS * TICK_MS;
const passed = (ticking: TickSubscription): number => ticking.takeElapsed();

test('the timer fires once per heartbeat interval for all current subscribers, in order', async () => {
  const time = new VirtualTime();
  const ticker = new Ticker(time);
  const calls: string[] = [];
  const ticksToDue = (): number => HEARTBEAT_TICKS;
  const first = ticker.add({ tick: () => calls.push('first'), ticksToDue });
  ticker.add({ tick: () => calls.push('second') });
  await time.pass(BEAT_MS);
  assert.deepEqual(calls.splice(0), ['first', 'second']);
  first.unsubscribe();
  first.unsubscribe();
  ticker.add({ tick: () => calls.push('third'), ticksToDue });
  await time.pass(BEAT_MS);
  assert.deepEqual(calls.splice(0), ['second', 'third']);
  ticker.close();
  ticker.close();
  await time.pass(BEAT_MS);
  assert.deepEqual(calls, []);
  assert.equal(time.running, 0);
});

test('a due tick is delivered on time, and each tick is counted once', async () => {
  const time = new VirtualTime();
  const ticker = new Ticker(time);
  let ticks = 0;
  const rings: number[] = [];
  let due = HEARTBEAT_TICKS + 1;
  const ticking = ticker.add({
    tick: () => {
      ticks += passed(ticking) + 1;
      rings.push(ticks);
    },
    ticksToDue: () => (due > ticks ? due - ticks : 100),
  });
  // The timer fires earlier, but does not notify subscribers that have no tick due.
  await time.pass(BEAT_MS + TICK_MS);
  assert.deepEqual(rings.splice(0), [HEARTBEAT_TICKS + 1]);
  await time.pass(TICK_MS);
  ticks += passed(ticking);
  assert.equal(ticks, HEARTBEAT_TICKS + 2, 'what passed between two rings is known to whoever asks');
  assert.equal(passed(ticking), 0);
  due = ticks + 1;
  ticking.reschedule();
  await time.pass(TICK_MS);
  assert.deepEqual(rings, [HEARTBEAT_TICKS + 3]);
  ticker.close();
});

test('a node that leads no partition sleeps longer than a heartbeat interval, but not long enough to campaign on waking', async () => {
  const time = new VirtualTime();
  const ticker = new Ticker(time);
  let rings = 0;
  ticker.add({ tick: () => rings++ });
  await time.pass(BEAT_MS);
  rings = 0;
  await time.pass(10 * FOLLOWER_SLEEP_TICKS * TICK_MS);
  assert.equal(rings, 10);
  assert.ok(FOLLOWER_SLEEP_TICKS > HEARTBEAT_TICKS && HEARTBEAT_TICKS + FOLLOWER_SLEEP_TICKS < ELECTION_TICKS);
  ticker.close();
});

test('the timers of nodes on one machine align soon after startup, and none fires late as a result', async () => {
  const time = new VirtualTime();
  const rings: number[][] = [];
  const tickers: Ticker[] = [];
  for (const wait of [0, 31, 62]) {
    await time.pass(wait);
    const own: number[] = [];
    rings.push(own);
    const ticker = new Ticker(time);
    ticker.add({ tick: () => own.push(time.now), ticksToDue: () => HEARTBEAT_TICKS });
    tickers.push(ticker);
  }
  await time.pass(30 * BEAT_MS);
  const [first, ...others] = rings.map((own) => own.slice(-5));
  for (const other of others) assert.deepEqual(other, first);
  for (const own of rings) {
    for (const [at, ring] of own.entries()) assert.ok(at === 0 || ring - (own[at - 1] ?? 0) <= BEAT_MS + TICK_MS / 4);
  }
  for (const ticker of tickers) ticker.close();
});

test('ticks between heartbeats are staggered across the nodes of a machine, so that two never campaign at once', async () => {
  const time = new VirtualTime();
  const rings = [-12, 0, 12].map((offsetMs) => {
    const own: number[] = [];
    const ticker = new Ticker(time, offsetMs);
    const ticking = ticker.add({
      tick: () => {
        assert.equal(passed(ticking), 0, 'each is told');
        own.push(time.now);
      },
      ticksToDue: () => 1,
    });
    return { own, ticker };
  });
  await time.pass(2 * BEAT_MS);
  const late = (tick: number) => rings.map(({ own }) => (own[tick - 1] ?? 0) - tick * TICK_MS);
  for (let tick = 1; tick <= 2 * HEARTBEAT_TICKS; tick++)
    assert.deepEqual(late(tick), tick % HEARTBEAT_TICKS === 0 ? [0, 0, 0] : [-12, 0, 12]);
  for (const { ticker } of rings) ticker.close();
});

test('a subscriber that joins while all others sleep is notified when its tick is due', async () => {
  const time = new VirtualTime();
  const ticker = new Ticker(time);
  let ticks = 0;
  ticker.add({ tick: () => ticks++, ticksToDue: () => 1 });
  await time.pass(TICK_MS);
  assert.equal(ticks, 1);
  ticker.close();
});

test('a paused process handles received messages first, and counts only the ticks that it meant to sleep', async () => {
  const time = new VirtualTime();
  let stoodMs = 0;
  const ticker = new Ticker({
    after: (ms, callback) => time.after(ms, callback),
    endOfIteration: (callback) => time.endOfIteration(callback),
    monotonic: () => time.monotonic() + stoodMs,
  });
  const calls: string[] = [];
  const ticking = ticker.add({ tick: () => calls.push(`tick after ${passed(ticking)}`) });
  // The timer is late. Messages that arrived in the meantime are handled in the iteration in which it fires.
  time.after(BEAT_MS, () => {
    stoodMs = 10 * BEAT_MS;
    calls.push(`message after ${passed(ticking)}`);
  });
  await time.pass(BEAT_MS);
  assert.deepEqual(calls, [`message after ${HEARTBEAT_TICKS - 1}`, 'tick after 0']);
  ticker.close();
});

test('the heartbeats of 64 partitions, and their replies, are sent in one job per peer and interval', async () => {
  const cluster = await TestCluster.started(2, {}, { partitions: 64 });
  await cluster.time.until(() => cluster.hosts.every((host) => host.node?.partition(64)?.status().leader !== undefined), 60_000);
  await cluster.time.pass(2_000);
  const jobs = new Map<string, number>();
  cluster.onSend = (from) => {
    const due = `${from} at ${cluster.time.now}`;
    jobs.set(due, (jobs.get(due) ?? 0) + 1);
  };
  await cluster.time.pass(1_000);
  const messages = [...jobs.values()].reduce((sum, count) => sum + count, 0);
  const beats = 1_000 / BEAT_MS;
  assert.ok(messages >= 64 * (beats - 1), `${messages} heartbeats and answers`);
  // Each node sends its heartbeats, and its replies to those of the other node.
  assert.ok(jobs.size <= 2 * 2 * (beats + 1), `in ${jobs.size} frames`);
  await cluster.close();
});

test('a follower replies to all leaders on a node together, whenever each was elected', async () => {
  const partitions = [1, 2, 3];
  const cluster = await TestCluster.started(3, {}, { partitions: partitions.length });
  const led = (host: Host) => partitions.filter((number) => cluster.partition(host, number).status().leader === host.id);
  await cluster.time.until(() => cluster.hosts.flatMap(led).length === partitions.length);
  const leader = cluster.host(1);
  for (const number of partitions) {
    const other = cluster.hosts.find((host) => host !== leader && led(host).includes(number));
    if (other !== undefined) await cluster.resolved(cluster.partition(other, number).transferLeadership(leader.id));
    await cluster.time.pass(BEAT_MS);
  }
  assert.deepEqual(led(leader), partitions);
  await cluster.time.pass(2 * ELECTION_TICKS * TICK_MS);
  const answers = new Map<string, number>();
  cluster.onSend = (from, { message }) => {
    const sent = `${from} at ${cluster.time.now}`;
    if (message.kind === 'heartbeat-reply') answers.set(sent, (answers.get(sent) ?? 0) + 1);
  };
  const timeouts = 5;
  await cluster.time.pass(timeouts * ELECTION_TICKS * TICK_MS);
  assert.deepEqual([...answers.values()], Array(2 * timeouts).fill(partitions.length));
  await cluster.close();
});

test('an idle leader sends three heartbeats per election timeout, and each follower replies once', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.time.pass(2_000);
  const calls = new Map<string, number>();
  cluster.onSend = (_from, { message }) => calls.set(message.kind, (calls.get(message.kind) ?? 0) + 1);
  const timeouts = 10;
  await cluster.time.pass(timeouts * ELECTION_TICKS * TICK_MS);
  assert.deepEqual(Object.fromEntries(calls), { heartbeat: timeouts * 2 * 3, 'heartbeat-reply': timeouts * 2 });
  await cluster.close();
});
