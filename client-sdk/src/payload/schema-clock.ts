// Runs a schema at a fixed time. This is the only code that replaces the global `Date`.

/**
 * `Date.now()` and `new Date()` return `time` during the synchronous call of `run`. Has no effect if the global object
 * is frozen.
 */
export function withClockAt<T>(time: number, run: () => T): T {
  const original = Date;
  let isRunning = true;
  // Code that `run` initializes may keep a reference to the replacement.
  const now = (): number => (isRunning ? time : original.now());
  const fixed: DateConstructor = new Proxy(original, {
    get: (target, name) => (name === 'now' ? now : Reflect.get(target, name)),
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget === fixed ? target : newTarget),
  });
  Reflect.set(globalThis, 'Date', fixed);
  try {
    return run();
  } finally {
    isRunning = false;
    Reflect.set(globalThis, 'Date', original);
  }
}
