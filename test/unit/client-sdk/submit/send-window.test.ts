// When the calls in flight are limited, and to how many.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SendWindow } from '#client-sdk/dist/src/submit/send-window.js';

/** A window after three seconds with 2,000 calls in flight. */
function windowAfter(resultsAt: (tick: number) => number): SendWindow {
  const window = new SendWindow();
  for (let tick = 0; tick < 60; tick++) {
    window.addResults(resultsAt(tick));
    window.onTick(2_000);
  }
  return window;
}

test('the limit begins when the calls in flight need more than a second, but not during an outage', () => {
  assert.deepEqual(
    [100, 99, 0].map((results) => windowAfter(() => results).isLimited),
    [false, true, false],
  );
});

test('the window is the results of half a second, or of two seconds of slow commits, and at least 64', () => {
  const windows = [windowAfter(() => 50), windowAfter((tick) => (tick % 5 === 0 ? 250 : 0)), windowAfter(() => 1)];
  assert.deepEqual(
    windows.map(({ size }) => size),
    [500, 2_000, 64],
  );
});

test('only time with results makes an overload sustained', () => {
  const window = new SendWindow();
  window.limit();
  for (let tick = 0; tick < 200; tick++) window.onTick(64);
  assert.deepEqual([window.isSustained, windowAfter(() => 50).isSustained], [false, true]);
});
