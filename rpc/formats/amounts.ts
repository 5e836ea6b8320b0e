// Converts between decimal text and integer amounts in the smallest unit of an asset. It never rounds, and never uses
// floating point.
import { AMOUNT_MAX } from '../../consensus/vocabulary/accounts.ts';

const DECIMALS_SUFFIX = /\/\d{1,2}$/;

/** An amount that cannot be converted. The message continues a sentence that begins with the amount. */
export class AmountError extends RangeError {
  override readonly name = 'AmountError';
  readonly problem: 'syntax' | 'no-point' | 'too-fine' | 'too-large' | 'unknown-decimals';

  constructor(problem: AmountError['problem'], message: string) {
    super(message);
    this.problem = problem;
  }
}

/** An unsigned decimal number, as the digits before and after its decimal point. */
export interface Decimal {
  readonly whole: string;
  /** `undefined` if the number has no decimal point. */
  readonly fraction: string | undefined;
}

/** The number of decimals that the suffix of an asset declares: 2 for `EUR/2`, 0 for `JPY`. */
export function decimalsOf(asset: string): number {
  return DECIMALS_SUFFIX.test(asset) ? Number(asset.slice(asset.lastIndexOf('/') + 1)) : 0;
}

/** An asset without its number of decimals: `EUR` for `EUR/2`. */
export function assetCode(asset: string): string {
  return asset.replace(/(?<=.)\/\d{1,2}$/, '');
}

/** False for an asset such as `EUR/100`, whose suffix is not understood. A pair such as `BTC/USD` has no suffix. */
export function hasKnownDecimals(asset: string): boolean {
  return /\/(?:\d{1,2}|[A-Z]{3,})$/.test(asset) || !asset.normalize('NFKC').includes('/');
}

/** Like `unitsOf`, for an amount that moves money: it does not assume that an unknown suffix means no decimals. */
export function paymentUnitsOf(decimal: Decimal, asset: string): bigint {
  if (hasKnownDecimals(asset)) return unitsOf(decimal, asset);
  throw new AmountError('unknown-decimals', `cannot be converted, because the suffix of the asset '${asset}' is not a number of decimals`);
}

/** Formats an amount with all decimals of its asset: `-0.05` for -5 of `EUR/2`. */
export function decimalText(units: bigint, asset: string): string {
  const decimals = decimalsOf(asset);
  if (decimals === 0) return String(units);
  const digits = String(units < 0n ? -units : units).padStart(decimals + 1, '0');
  return `${units < 0n ? '-' : ''}${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}

/** Parses `12`, `12.50` or `.5`. Throws an `AmountError` for a sign, an exponent or a thousands separator. */
export function parseDecimal(text: string): Decimal {
  const [, whole, fraction] = /^(?=.)(\d*)(?:\.(\d+))?$/.exec(text) ?? [];
  if (whole === undefined) throw syntaxError(text, 'is not a decimal number such as 1234.50');
  return { whole, fraction };
}

/** Parses an amount in the smallest unit. Throws an `AmountError`. */
export function parseUnits(text: string): bigint {
  if (!/^\d+$/.test(text)) throw syntaxError(text, 'is not a whole number (digits only)');
  return checkRange(BigInt(text));
}

/**
 * Converts to the smallest unit, or throws an `AmountError`. If the asset has decimals, the point is required: `12`
 * could mean 12.00 or 0.12. Extra trailing zeros are refused too, because `12.000` may mean twelve thousand.
 */
export function unitsOf({ whole, fraction }: Decimal, asset: string): bigint {
  const decimals = decimalsOf(asset);
  if (fraction === undefined && decimals > 0)
    throw new AmountError('no-point', `needs a decimal point, because ${asset} has ${decimalsText(decimals)}`);
  if (fraction !== undefined && fraction.length > decimals)
    throw new AmountError('too-fine', `has more decimals than ${asset}, which has ${decimalsText(decimals)}`);
  return checkRange(BigInt(whole + (fraction ?? '').padEnd(decimals, '0')));
}

/** Parses valid JSON, but returns each number as its source text. */
export function parseWithNumbersAsText(json: string): unknown {
  return JSON.parse(json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => (token.startsWith('"') ? token : `"${token}"`)));
}

function syntaxError(text: string, message: string): AmountError {
  return new AmountError('syntax', /^-[\d.]/.test(text) ? 'is negative' : message);
}

function checkRange(units: bigint): bigint {
  if (units > AMOUNT_MAX) throw new AmountError('too-large', 'exceeds 2^128 - 1 in the smallest unit');
  return units;
}

function decimalsText(decimals: number): string {
  return decimals === 1 ? '1 decimal' : `${decimals === 0 ? 'no' : decimals} decimals`;
}
