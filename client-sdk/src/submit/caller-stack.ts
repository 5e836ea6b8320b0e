// Gives the error of a write the stack of the code that awaits it. The error is created in a callback of a socket or a
// timer, where that code is not on the stack. Capturing a stack at the start would slow down every call.
import { LedgerlineError } from '../api/errors.ts';

/** The message line, and the frame of `withCallerStack`. */
const OWN_LINES = 2;

/** Returns a replacement for the `reject` function of the promise that `resolve` belongs to. */
export function rejectWithCallerStack(resolve: (rejection: Promise<never>) => void): (error: unknown) => void {
  return (error) => resolve(throwToCaller(error));
}

async function throwToCaller(error: unknown): Promise<never> {
  // The caller's promise subscribes to this one in a microtask that runs between these two.
  await undefined;
  await undefined;
  throw withCallerStack(error);
}

/** Appends the frames that the error lacks. In a resumed async function, they include the functions that await it. */
export function withCallerStack(error: unknown): unknown {
  if (!(error instanceof LedgerlineError) || typeof error.stack !== 'string') return error;
  const { stack } = error;
  // An overloaded client omits the stack traces, which cost several times as much as a call.
  if (error.code === 'OVERLOADED' && !stack.includes('\n')) return error;
  const frames = String(new Error().stack).split('\n');
  error.stack = [stack, ...frames.slice(OWN_LINES).filter((frame) => !stack.includes(frame))].join('\n');
  return error;
}
