// Disables the async hook with which node:test tracks every promise, and which takes up to half of the time of a test.
// node:test needs it only to find the current test: for a global `test` or `after`, and for an uncaught error. Without
// the hook, such an error fails the process instead. Import this module before the first test is declared.
import { type AsyncHook, createHook } from 'node:async_hooks';
import { after } from 'node:test';

const hooks: AsyncHook[] = [];
const prototype = Object.getPrototypeOf(createHook({})) as AsyncHook;
const { enable } = prototype;

// node:test enables its hook when it is first used, and has no option to disable it.
prototype.enable = function (this: AsyncHook) {
  hooks.push(this);
  return enable.call(this);
};
after(() => undefined);
prototype.enable = enable;

/** Call it when all tests are declared. */
export function stopTracking(): void {
  for (const hook of hooks) hook.disable();
}
