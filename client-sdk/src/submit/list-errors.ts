// Keeps the errors of a long list small. A stack trace costs kilobytes, and retains the objects of its frames.
import type { LedgerlineError } from '../api/errors.ts';

/** The number of errors of a list that keep their stack traces. */
const TRACES_MAX = 100;

export class ListErrors {
  #count = 0;
  #last = { message: '', hint: '', stack: '' };

  /** Beyond the first errors, drops the stack trace, and shares the texts that equal those of the previous error. */
  compact(error: LedgerlineError): LedgerlineError {
    if (++this.#count <= TRACES_MAX || Object.isFrozen(error)) return error;
    const { name, message, hint } = error;
    if (message !== this.#last.message) this.#last = { ...this.#last, message, stack: `${name}: ${message}` };
    if (hint !== this.#last.hint) this.#last.hint = hint;
    return Object.assign(error, this.#last);
  }
}

/** `create` must not run the caller's code. */
export function withoutStackTraces<T>(create: () => T): T {
  const { stackTraceLimit } = Error;
  // An assignment would throw under `--frozen-intrinsics`.
  Reflect.set(Error, 'stackTraceLimit', 0);
  try {
    return create();
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}
