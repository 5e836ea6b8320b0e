// Behaviour of a real node's timers beyond the port's contract (test/conformance/timers-suite.ts).
import { deepStrictEqual } from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { NodeTimers } from '../../../../cmd/server/node-timers.ts';

// Peer frames are built in a microtask. It must run after all callbacks, so that one frame has all their messages.
test('all end-of-iteration callbacks run before their microtasks, and callbacks that they add run in the next iteration', async () => {
  const timers = new NodeTimers();
  const calls: string[] = [];
  const ended = new Promise<void>((resolve) => {
    for (const name of ['a', 'b']) {
      timers.endOfIteration(() => {
        calls.push(name);
        queueMicrotask(() => calls.push(`microtask of ${name}`));
        timers.endOfIteration(() => {
          calls.push(`next turn of ${name}`);
          if (name === 'b') resolve();
        });
      });
    }
  });
  await ended;
  deepStrictEqual(calls, ['a', 'b', 'microtask of a', 'microtask of b', 'next turn of a', 'next turn of b']);
});

test('fake timers that are discarded do not stop the end-of-iteration callbacks', async ({ mock }) => {
  const timers = new NodeTimers();
  const calls: string[] = [];
  mock.timers.enable({ apis: ['setImmediate'] });
  timers.endOfIteration(() => calls.push('during'));
  mock.timers.reset();
  timers.endOfIteration(() => calls.push('after'));
  await setImmediate();
  deepStrictEqual(calls, ['during', 'after']);
});
