// The size of random and exhaustive tests. `make test` and the fixed list of CI run them at the quick size, and
// everything else at full size. PROPERTY_RUNS=10 runs ten times as many cases.

/** Set to `quick` for the quick size. */
export const SIZE_VARIABLE = 'LEDGERLINE_TEST_SIZE';

const QUICK_DIVISOR = 8;

/** The value for the size of this run. */
export function sized<T>({ quick, full }: { readonly quick: T; readonly full: T }): T {
  return process.env[SIZE_VARIABLE] === 'quick' ? quick : full;
}

/** The number of random cases, given that of the full size. Set `quick` if a test needs more than the usual share. */
export function runsOf(full: number, { quick = Math.ceil(full / QUICK_DIVISOR) }: { readonly quick?: number } = {}): number {
  return sized({ quick, full }) * Number(process.env.PROPERTY_RUNS ?? 1);
}
