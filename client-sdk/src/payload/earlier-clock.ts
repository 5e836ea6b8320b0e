// Runs synchronous code as if it were earlier, to find schemas whose output depends on the date. The clock goes back,
// never forward, because generators of monotonic IDs remember the latest time that they have seen.

/** Replaces the global `Date` for the duration of `run`. Has no effect if the global object is frozen. */
export function withEarlierClock<T>(earlierMs: number, run: () => T): T {
  const original = Date;
  const now = (): number => original.now() - earlierMs;
  const earlier = new Proxy(original, {
    get: (target, name) => (name === 'now' ? now : Reflect.get(target, name)),
    construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
  });
  Reflect.set(globalThis, 'Date', earlier);
  try {
    return run();
  } finally {
    Reflect.set(globalThis, 'Date', original);
  }
}
