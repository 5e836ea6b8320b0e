// The signal that ends the steps of one call.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EndSignal } from '#client-sdk/dist/src/cluster/end-signal.js';

test('each remaining listener is called once, in order, even if listeners remove themselves', () => {
  const signal = new EndSignal();
  const called: string[] = [];
  const listen = (name: string): (() => void) => {
    const listener = (): void => {
      called.push(`${name} ${signal.aborted}`);
      signal.removeEventListener('abort', listener);
    };
    signal.addEventListener('abort', listener);
    return listener;
  };
  const [, second] = [listen('first'), listen('second'), listen('third')] as const;
  signal.removeEventListener('abort', second);
  signal.removeEventListener('abort', second);
  assert.equal(signal.aborted, false);
  signal.abort();
  listen('late');
  signal.abort();
  assert.deepEqual(called, ['first true', 'third true']);
});
