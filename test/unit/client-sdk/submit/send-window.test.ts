// The send window and the backlog together, tick by tick, against a leader with a given capacity and commit latency.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TICK_MS } from '#client-sdk/dist/src/cluster/ticker.js';
import { Backlog, type BacklogItem } from '#client-sdk/dist/src/submit/backlog.js';
import { SendWindow } from '#client-sdk/dist/src/submit/send-window.js';

const SECOND = 1_000 / TICK_MS;
const DEADLINE = 10 * SECOND;
const CAPACITY = 10;

interface Call {
  readonly startedAt: number;
  readonly dueTick: number;
  /** The tick of its result, once it is sent. */
  endsAt: number;
}

/** Times and rates are in ticks. `arrivals` also receives the number of open calls. */
function simulate({ latency = 1, seconds = 50 }, arrivals: (second: number, open: number) => number) {
  const [window, backlog] = [new SendWindow(), new Backlog()];
  const [calls, inFlight]: [Call[], Call[]] = [[], []];
  let [now, sent, busyUntil, open] = [0, 0, 0, [] as Call[]];
  for (; now < seconds * SECOND + DEADLINE; now++) {
    for (; (inFlight[0]?.endsAt ?? now + 1) <= now; inFlight.shift()) window.onResults(1);
    const resultsPerSecond = window.onTick({ sent, outstanding: inFlight.length });
    if (resultsPerSecond !== undefined) backlog.review({ resultsPerSecond, inFlight: inFlight.length });
    open = open.filter(({ endsAt, dueTick }) => endsAt > now && dueTick > now);
    for (let count = now < seconds * SECOND ? arrivals(now / SECOND, open.length) : 0; count > 0; count--) {
      const call = { startedAt: now, dueTick: now + DEADLINE, endsAt: Number.POSITIVE_INFINITY };
      calls.push(call);
      open.push(call);
      backlog.firstAttempts.push(new ListOfOne(call, () => now) as unknown as BacklogItem);
    }
    const room = window.isLimited ? window.size - inFlight.length : Number.POSITIVE_INFINITY;
    const taken = backlog.take(room) as unknown as ListOfOne[];
    for (const { call } of taken) {
      window.beforeSend({ sent: sent++, outstanding: inFlight.length });
      busyUntil = Math.max(busyUntil, now) + 1 / CAPACITY;
      call.endsAt = busyUntil + latency;
      inFlight.push(call);
    }
    if (taken.length < room && !backlog.hasWork()) window.lift();
  }
  /** The latencies in seconds of the calls that started from this second on. */
  return (from = 0) =>
    calls.filter(({ startedAt }) => startedAt >= from * SECOND).map(({ startedAt, endsAt }) => (endsAt - startedAt) / SECOND);
}

class ListOfOne {
  readonly count = 1;
  readonly bytes = 1;
  readonly call: Call;
  readonly #now: () => number;

  constructor(call: Call, now: () => number) {
    this.call = call;
    this.#now = now;
  }

  get firstWaiting() {
    return this.call.dueTick > this.#now() ? { deadlineMs: DEADLINE * TICK_MS } : undefined;
  }
}

const countAbove = (latencies: readonly number[], seconds: number): number => latencies.filter((latency) => latency > seconds).length;

for (const factor of [1.5, 3]) {
  test(`at ${factor} times the capacity, calls complete in time at that capacity`, () => {
    const latencies = simulate({}, () => factor * CAPACITY)();
    assert.ok(latencies.length - countAbove(latencies, 10) > 0.95 * 50 * SECOND * CAPACITY);
  });
}

test('latency is normal ten seconds after an overload', () => {
  assert.equal(countAbove(simulate({}, (second) => (second < 20 ? 3 : 0.5) * CAPACITY)(30), 0.2), 0);
});

test('a peak that fits the deadlines fails no call', () => {
  assert.equal(countAbove(simulate({}, (second) => (second < 9 ? 2 : 0.8) * CAPACITY)(), 10), 0);
});

test('slow commits fail no call, and soon add no delay', () => {
  for (const seconds of [1.2, 2.5]) {
    const latencies = simulate({ latency: seconds * SECOND }, () => CAPACITY / 2);
    assert.deepEqual([countAbove(latencies(), 10), countAbove(latencies(25), seconds + 0.2)], [0, 0]);
  }
});

test('a fixed number of workers stops failing after an overload', () => {
  const latencies = simulate({}, (second, open) => (second < 15 ? 3 * CAPACITY : 3 * SECOND * CAPACITY - open));
  assert.deepEqual([countAbove(latencies(), 10) > 0, countAbove(latencies(40), 10)], [true, 0]);
});

test('retries are sent first while shedding, and expired calls are dropped behind an open one', () => {
  const backlog = new Backlog();
  const [retry, oldest, expired, newest] = [1, 1, 0, 1].map(
    (dueTick, startedAt) => new ListOfOne({ startedAt, dueTick, endsAt: 0 }, () => 0),
  );
  backlog.retries.push(retry as unknown as BacklogItem);
  for (const item of [oldest, expired, newest]) backlog.firstAttempts.push(item as unknown as BacklogItem);
  backlog.review({ resultsPerSecond: 1, inFlight: 10 });
  assert.equal(backlog.firstAttempts.size, 2);
  assert.deepEqual([...backlog.take(1), ...backlog.take(1), ...backlog.take(1)], [retry, newest, oldest]);
});
