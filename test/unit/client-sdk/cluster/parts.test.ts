// Self-contained SDK utilities: timers, signals, queues, backoff and keys.
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { describe, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { creationOffsetOf, KeyGenerator } from '#client-sdk/dist/protocol/generated-key.js';
import { commonProtocol } from '#client-sdk/dist/protocol/hello.js';
import { LedgerlineError } from '#client-sdk/dist/src/api/errors.js';
import { AbortHub } from '#client-sdk/dist/src/cluster/abort-hub.js';
import { backoffMs, sleep, spaceMs } from '#client-sdk/dist/src/cluster/backoff.js';
import { TICK_MS, Ticker } from '#client-sdk/dist/src/cluster/ticker.js';
import { parseUrl } from '#client-sdk/dist/src/cluster/url.js';
import { startPlainTimer, within } from '#client-sdk/dist/src/cluster/within.js';
import { pauseMs } from '#client-sdk/dist/src/derive/consume/partition-consumer.js';
import { Fifo } from '#client-sdk/dist/src/submit/fifo.js';

describe('AbortHub', () => {
  test('keeps one listener for 100,000 calls on a signal, and none after the last', () => {
    const { signal } = new AbortController();
    const hub = new AbortHub();
    const live = new Set<unknown>();
    const add = signal.addEventListener.bind(signal);
    signal.addEventListener = (type: string, listener: () => void) => {
      live.add(listener);
      add(type, listener);
    };
    signal.removeEventListener = (_: string, listener: () => void) => {
      live.delete(listener);
    };
    const calls = Array.from({ length: 100_000 }, () => ({ onAbort: () => {} }));
    for (const call of calls) hub.watch(signal, call);
    assert.equal(live.size, 1);
    for (const call of calls) hub.unwatch(signal, call);
    assert.equal(live.size, 0);
  });

  test('notifies each watching call once, and no other call', () => {
    const controller = new AbortController();
    const hub = new AbortHub();
    const told: string[] = [];
    const call = (name: string) => ({ onAbort: (reason: unknown) => told.push(`${name} ${reason}`) });
    const [a, b, c] = [call('a'), call('b'), call('c')];
    for (const item of [a, b, c]) hub.watch(controller.signal, item);
    hub.unwatch(controller.signal, b);
    controller.abort('why');
    hub.unwatch(controller.signal, a);
    assert.deepEqual(told, ['a why', 'c why']);
  });
});

describe('Ticker', () => {
  test('fires on time, never early, and never after removal', async () => {
    const ticker = new Ticker();
    const startedAt = performance.now();
    const called: string[] = [];
    const entry = (name: string) => ({ dueTick: 0, onTime: () => called.push(`${name} ${performance.now() - startedAt >= Number(name)}`) });
    const removed = entry('60');
    ticker.add(entry('200'), 200);
    ticker.add(entry('50'), 50);
    ticker.add(removed, 60);
    ticker.remove(removed);
    ticker.remove(removed);
    await new Promise<void>((resolve) => ticker.add({ dueTick: 0, onTime: resolve }, 400));
    assert.deepEqual(called, ['50 true', '200 true']);
  });

  test('entries beyond one rotation of the wheel do not fire early', async () => {
    const ticker = new Ticker();
    let isCalled = false;
    const far = { dueTick: 0, onTime: () => (isCalled = true) };
    ticker.add(far, 256 * TICK_MS + 50);
    await new Promise<void>((resolve) => ticker.add({ dueTick: 0, onTime: resolve }, 150));
    assert.equal(isCalled, false);
    ticker.clear();
  });
});

test('a callback may remove other entries of the same tick, and add itself again', async () => {
  const ticker = new Ticker();
  const called: string[] = [];
  const entry = (name: string) => ({ dueTick: 0, onTime: () => called.push(name) });
  const [second, third] = [entry('second'), entry('third')];
  const first = {
    dueTick: 0,
    onTime: () => {
      ticker.remove(second);
      if (called.push('first') === 1) ticker.add(first, 0);
    },
  };
  for (const item of [first, second, third]) ticker.add(item, 0);
  assert.deepEqual(ticker.entries(), [first, second, third]);
  await new Promise<void>((resolve) => ticker.add({ dueTick: 0, onTime: resolve }, 200));
  assert.deepEqual([called, ticker.entries()], [['first', 'third', 'first'], []]);
});

test('Fifo keeps order from both ends', () => {
  const fifo = new Fifo<number>();
  assert.equal(fifo.shift(), undefined);
  for (const item of [3, 4, 5]) fifo.push(item);
  assert.equal(fifo.shift(), 3);
  fifo.pushFront([1, 2]);
  fifo.retain((item) => item !== 4);
  assert.deepEqual([fifo.size, fifo.shift(), fifo.shift(), fifo.shift(), fifo.shift(), fifo.size], [3, 1, 2, 5, undefined, 0]);
});

// A tail whose consumer always lags slightly must not retain everything that it has read.
test('a Fifo that never drains releases the items that were removed', () => {
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const fifo = new Fifo<object>();
  const taken: WeakRef<object>[] = [];
  fifo.push({});
  for (let count = 0; count < 5_000; count++) {
    fifo.push({ count });
    taken.push(new WeakRef(fifo.shift() ?? assert.fail()));
  }
  return new Promise<void>((resolve) => setImmediate(resolve)).then(() => {
    collect();
    assert.deepEqual([fifo.size, taken.filter((item) => item.deref() !== undefined).length], [1, 0]);
  });
});

test('backoff grows, is capped, and never waits less than half', (t) => {
  const random = t.mock.method(Math, 'random', () => 1);
  const delays = () => [1, 2, 3, 4, 5, 5_000].map((failures) => backoffMs(failures));
  const slowerDelays = () => [spaceMs(), pauseMs(1), pauseMs(9), pauseMs(10)];
  assert.deepEqual(
    [delays(), slowerDelays()],
    [
      [20, 40, 80, 160, 250, 250],
      [1_000, 200, 51_200, 60_000],
    ],
  );
  random.mock.mockImplementation(() => 0);
  assert.deepEqual(
    [delays(), slowerDelays()],
    [
      [10, 20, 40, 80, 125, 125],
      [500, 100, 25_600, 30_000],
    ],
  );
  assert.equal(random.mock.callCount(), 20);
});

/** The outcome of `wait`, or `waiting` if it has none in this turn of the event loop. */
function outcomeOf(wait: Promise<unknown>): Promise<unknown> {
  return Promise.race([wait, turn('waiting')]);
}

test('sleep ends early when aborted', async () => {
  const controller = new AbortController();
  const sleeping = sleep(2_000, controller.signal);
  assert.equal(await outcomeOf(sleeping), 'waiting');
  controller.abort();
  assert.equal(await outcomeOf(sleeping), undefined);
  assert.equal(await outcomeOf(sleep(2_000, controller.signal)), undefined, 'with a signal that is already aborted');
});

describe('within', () => {
  const hang = (): Promise<never> => new Promise(() => undefined);

  test('abandons work at its timeout, and no sooner', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const waits = [within(hang, { timeoutMs: 100 }), within(hang, { timeoutMs: 100, startTimer: startPlainTimer, orElse: () => 'late' })];
    t.mock.timers.tick(99);
    assert.deepEqual(await Promise.all(waits.map(outcomeOf)), ['waiting', 'waiting']);
    t.mock.timers.tick(1);
    assert.deepEqual(await Promise.all(waits.map(outcomeOf)), [undefined, 'late']);
  });

  test('ends at an abort, even an earlier one, and ignores a later rejection of the work', async () => {
    const controller = new AbortController();
    const bound = { signal: controller.signal, orElse: () => assert.fail('closed') };
    const work = () => turn().then(() => assert.fail('too late'));
    const wait = within(work, bound);
    controller.abort();
    await assert.rejects(wait, /closed/);
    await assert.rejects(within(work, bound), /closed/);
    await turn();
  });

  test('settles like work that ends in time, and leaves no timer or listener', async () => {
    let timers = 0;
    const startTimer = () => {
      timers++;
      return () => void timers--;
    };
    const bound = { timeoutMs: 1, startTimer, signal: new AbortController().signal };
    assert.equal(await within(async () => timers, bound), 1);
    for (const work of [async () => assert.fail('refused'), () => assert.fail('refused')])
      await assert.rejects(within(work, bound), /refused/);
    assert.deepEqual([timers, getEventListeners(bound.signal, 'abort')], [0, []]);
  });
});

describe('generated keys', () => {
  test('contain their creation offset in big-endian order, and are unique', () => {
    const keys = new KeyGenerator();
    const seen = new Set<string>();
    for (const creationOffset of [0, 1, 255, 256, 2 ** 32, 2 ** 48, 2 ** 53 - 1]) {
      const key = keys.next(creationOffset);
      assert.equal(creationOffsetOf(key), creationOffset);
      assert.equal(BigInt(`0x${Buffer.from(key.subarray(0, 7)).toString('hex')}`), BigInt(creationOffset));
    }
    for (let count = 0; count < 5_000; count++) seen.add(Buffer.from(keys.next(1)).toString('hex'));
    assert.equal(seen.size, 5_000);
    assert.throws(() => keys.next(2 ** 53), RangeError);
    assert.throws(() => keys.next(-1), RangeError);
  });

  test('are invalid with another length, or with a creation offset above 2^53 - 1', () => {
    assert.equal(creationOffsetOf(Buffer.alloc(15)), undefined);
    assert.equal(creationOffsetOf(Buffer.alloc(17)), undefined);
    assert.equal(creationOffsetOf(Buffer.concat([Buffer.of(0x20), Buffer.alloc(15)])), undefined);
  });
});

test('negotiation selects the highest common protocol version', () => {
  assert.equal(commonProtocol({ protocolMin: 1, protocolMax: 1 }), 1);
  assert.equal(commonProtocol({ protocolMin: 0, protocolMax: 9 }), 4);
  assert.equal(commonProtocol({ protocolMin: 5, protocolMax: 9 }), undefined);
  assert.equal(commonProtocol({ protocolMin: 0, protocolMax: 0 }), undefined);
});

test('connect URLs are parsed into addresses', () => {
  assert.deepEqual(parseUrl('ledgerline://a:1,b.example:65535,[::1]:7,a:1/'), ['a:1', 'b.example:65535', '[::1]:7']);
});

test('an error is recognised across copies of the package', () => {
  const error = new LedgerlineError('DEADLINE', 'm', { outcome: 'unknown', attempts: 2 });
  assert.ok(LedgerlineError.is(error));
  assert.ok(LedgerlineError.is(Object.assign(new Error('m'), { name: 'LedgerlineError', code: 'DEADLINE', outcome: 'none' })));
  assert.equal(LedgerlineError.is(new Error('m')), false);
  assert.match(error.hint, /resolve/);
});
