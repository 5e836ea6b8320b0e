// Validates the options of the test kit.
import { LedgerlineError } from '@ledgerline/client';
import { checkNames as checkSdkNames, type OptionNames } from '@ledgerline/client/internal';

/** Throws `INVALID` for an unknown option. */
export function checkNames(call: string, options: unknown, names: OptionNames): void {
  try {
    checkSdkNames(call, options, names);
  } catch (error) {
    // The CommonJS bundle has its own copy of the internal modules, whose error class is not the exported one.
    throw LedgerlineError.is(error) ? new LedgerlineError(error.code, error.message, { hint: error.hint }) : error;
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
