// The server's bounded wait and its backoff, in virtual time.
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { backoffMs } from '../../../../consensus/waits/backoff.ts';
import { resolvesWithin, within } from '../../../../consensus/waits/within.ts';

const hang = (): Promise<never> => new Promise(() => undefined);
const outcomeOf = (wait: Promise<unknown>): Promise<unknown> => Promise.race([wait, turn('waiting')]);
const orElse = (cause: string): string => cause;
const referencedTimers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;

// A node on a full disk must exit on shutdown, although its state store is waiting for space.
test('work that hangs is abandoned at its timeout, and no sooner', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const waits = [within(hang, { timeoutMs: 100 }), within(hang, { timeoutMs: 100, orElse }), resolvesWithin(hang(), 100)];
  t.mock.timers.tick(99);
  assert.deepEqual(await Promise.all(waits.map(outcomeOf)), ['waiting', 'waiting', 'waiting']);
  t.mock.timers.tick(1);
  assert.deepEqual(await Promise.all(waits.map(outcomeOf)), [undefined, 'timeout', false]);
});

test('work that settles in time decides the outcome, and leaves no timer or listener', async () => {
  const bound = { timeoutMs: 60_000, signal: new AbortController().signal, orElse };
  const before = referencedTimers();
  assert.equal(await within(async () => 'done', bound), 'done');
  assert.equal(await resolvesWithin(Promise.resolve(), 60_000), true);
  for (const work of [async () => assert.fail('refused'), () => assert.fail('refused')])
    await assert.rejects(within(work, bound), /refused/);
  assert.deepEqual([referencedTimers(), getEventListeners(bound.signal, 'abort')], [before, []]);
});

test('the timer keeps the process running, unless `ref` is false', async () => {
  const before = referencedTimers();
  const addedTimers = async (): Promise<number> => referencedTimers() - before;
  assert.equal(await within(addedTimers, { timeoutMs: 60_000 }), 1);
  assert.equal(await within(addedTimers, { timeoutMs: 60_000, ref: false }), 0);
});

test('an abort ends the wait, even if the work fails because of it', async () => {
  const controller = new AbortController();
  const { signal } = controller;
  const work = () => new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('cancelled'))));
  const wait = within(work, { signal, orElse: () => Promise.reject(signal.reason) });
  controller.abort(new Error('closed'));
  await assert.rejects(wait, /closed/);
  assert.equal(await outcomeOf(within(hang, { signal, orElse })), 'abort');
});

test('the grace period starts at the abort, and does not extend the timeout', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const controller = new AbortController();
  const waits = [1_000, 79].map((timeoutMs) => within(hang, { timeoutMs, signal: controller.signal, graceMs: 30, orElse }));
  t.mock.timers.tick(50);
  controller.abort();
  t.mock.timers.tick(29);
  assert.deepEqual(await Promise.all(waits.map(outcomeOf)), ['waiting', 'timeout']);
  t.mock.timers.tick(1);
  assert.deepEqual(await Promise.all(waits.map(outcomeOf)), ['abort', 'timeout']);
});

test('the backoff doubles up to its maximum, and one random number selects 50% to 100% of it', (t) => {
  const random = t.mock.method(Math, 'random', () => 1);
  const delays = () => [1, 2, 3, 4, 5_000].map((failures) => backoffMs(failures, { firstMs: 100, longestMs: 500 }));
  assert.deepEqual(delays(), [100, 200, 400, 500, 500]);
  random.mock.mockImplementation(() => 0);
  assert.deepEqual(delays(), [50, 100, 200, 250, 250]);
  assert.equal(random.mock.callCount(), 10);
});
