// Validates the options of the test kit.
import { type ConnectOptions, LedgerlineError } from '@ledgerline/client';
import { Guards, type OptionNames } from '@ledgerline/client/internal';

/** Warns of unknown options, or throws `INVALID` in strict mode. */
export function checkNames(call: string, options: unknown, names: OptionNames, mode: Pick<ConnectOptions, 'strict'> = {}): void {
  try {
    new Guards(mode).checkNames(call, options, names);
  } catch (error) {
    // The CommonJS bundle has its own copy of the internal modules, whose error class is not the exported one.
    throw LedgerlineError.is(error) ? new LedgerlineError(error.code, error.message) : error;
  }
}

/** Throws `INVALID`. */
export function checkInteger(
  value: number,
  { what, min, max }: { readonly what: string; readonly min: number; readonly max: number },
): number {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  throw new LedgerlineError('INVALID', `${what} is ${value}, not a whole number from ${min} to ${max}`);
}
