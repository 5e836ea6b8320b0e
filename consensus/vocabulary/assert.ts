// Assertions that stay enabled in production. A failed assertion is a programming error and terminates the process.
import { AssertionError } from '#model/assertion.js';

export { AssertionError };

/** Throws unless `condition` holds. Use one assertion for each condition. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** Returns the value. Throws if it is `undefined`. */
export function defined<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new AssertionError(`${what} is missing`);
  return value;
}

/** Returns the value. Throws unless it is a safe integer of at least `min`. */
export function checkInteger(value: number, min: number, what: string): number {
  if (!Number.isSafeInteger(value) || value < min) throw new AssertionError(`${what} is ${value}, not an integer of at least ${min}`);
  return value;
}

/** Exhaustiveness check for a union. It is reached at run time only if data bypassed validation. */
export function unreachable(value: never): never {
  throw new AssertionError(`unexpected case ${JSON.stringify(value)}`);
}
