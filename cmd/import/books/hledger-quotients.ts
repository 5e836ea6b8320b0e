// When hledger infers a price, it splits the quantity among the postings of the other commodity, and prints each share
// with 255 decimals. No asset can hold such a share, but the shares of one account add up to the exact quantity.
import type { Amount } from './row-reader.ts';

/** An amount with more decimals is a rounded quotient. An asset has at most 99. */
const EXACT_DECIMALS_MAX = 100;
/** The digits after those, which absorb the rounding errors of the quotients. */
const GUARD_DIGITS = 20;

interface Share {
  readonly account: string;
  readonly commodity: string | undefined;
  readonly terms: readonly Amount[];
}

/** The number of decimals that an asset needs for the amount. A quotient does not count. */
export function exactDecimals({ value }: Amount): number {
  const decimals = typeof value === 'bigint' ? 0 : (value.fraction?.length ?? 0);
  return decimals > EXACT_DECIMALS_MAX ? 0 : decimals;
}

/** Replaces the quotients of each account and commodity with their sum, at the position of the first. */
export function withQuotientsAdded<Row extends Share>(rows: readonly Row[]): Row[] {
  const sums = new Map<string | number, { readonly row: Row; sum?: bigint }>();
  for (const [at, row] of rows.entries()) {
    const [{ sign = 0n, value = 0n } = {}, other] = row.terms;
    const { whole = '', fraction = '' } = typeof value === 'bigint' ? {} : value;
    if (fraction.length <= EXACT_DECIMALS_MAX || other !== undefined) {
      sums.set(at, { row });
      continue;
    }
    const name = JSON.stringify([row.account, row.commodity]);
    const digits = fraction.padEnd(EXACT_DECIMALS_MAX + GUARD_DIGITS, '0').slice(0, EXACT_DECIMALS_MAX + GUARD_DIGITS);
    sums.set(name, { row, sum: (sums.get(name)?.sum ?? 0n) + sign * BigInt(whole + digits) });
  }
  return [...sums.values()].map(({ row, sum }) => (sum === undefined ? row : { ...row, terms: [rounded(sum, row.account)] }));
}

function rounded(sum: bigint, account: string): Amount {
  const guard = 10n ** BigInt(GUARD_DIGITS);
  const digits = String(((sum < 0n ? -sum : sum) + guard / 2n) / guard).padStart(EXACT_DECIMALS_MAX + 1, '0');
  const value = { whole: digits.slice(0, -EXACT_DECIMALS_MAX), fraction: digits.slice(-EXACT_DECIMALS_MAX) };
  return { what: `the sum of the rows of '${account}'`, sign: sum < 0n ? -1n : 1n, value };
}
