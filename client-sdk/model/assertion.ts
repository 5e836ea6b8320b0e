// The failure of a decoder of data that a node has written itself. Unlike a `WireError`, it is never a client's fault.

/** A programming error, which terminates a node. */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}
