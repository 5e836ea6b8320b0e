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
  // A proxy cannot replace a property of a frozen target, so its target is a bound copy.
  const fixed: DateConstructor = new Proxy(original.bind(undefined) as DateConstructor, {
    get: (_, name) => (name === 'now' ? now : Reflect.get(original, name)),
    construct: (_, args, newTarget) =>
      Reflect.construct(original, args.length === 0 ? [now()] : args, newTarget === fixed ? original : newTarget),
  });
  Reflect.set(globalThis, 'Date', fixed);
  try {
    return run();
  } finally {
    isRunning = false;
    Reflect.set(globalThis, 'Date', original);
  }
}
