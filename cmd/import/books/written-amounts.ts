// Parses decimal amounts as spreadsheets write them: with a decimal point or comma, and with thousands separators or
// a currency. An ambiguous amount is refused unless the user declares the decimal separator.
import { AmountError, type Decimal } from '../../../rpc/formats/amounts.ts';
import type { Currencies } from './currencies.ts';

export type DecimalSeparator = 'point' | 'comma';

/** Groups of three digits, or the Indian 12,34,567, with the same separator throughout. */
const grouped = (separators: string): string => String.raw`[1-9]\d{0,2}([${separators}'’ \u00a0\u202f])(?:\d{2,3}\2)*\d{3}`;
const FORMS: Readonly<Record<DecimalSeparator, RegExp>> = {
  point: new RegExp(String.raw`^(\d*|${grouped(',')})(?:\.(\d+))?$`),
  comma: new RegExp(String.raw`^(\d*|${grouped('.')})(?:,(\d+))?$`),
};
const DECLARE = 'pass --decimal-separator point or --decimal-separator comma';
const CURRENCY = String.raw`(?<currency>[\p{L}\p{Sc}]+)`;
const LEADING_CURRENCY = new RegExp(String.raw`^(?<before>[-−+(]?)\s?${CURRENCY}\s*(?<after>[-−+(]? ?\d.*)$`, 'u');
const TRAILING_CURRENCY = new RegExp(String.raw`^(?<before>.*\d[-)]?)\s*${CURRENCY}(?<after>[-)]?)$`, 'u');

/** Separates a currency code or symbol from the number, as in `$-5.00` and `(5,00 EUR)`. Other words stay. */
export function splitCurrency(text: string, currencies: Currencies): { readonly number: string; readonly currency?: string } {
  const leading = LEADING_CURRENCY.exec(text);
  const { before = '', currency, after = '' } = (leading ?? TRAILING_CURRENCY.exec(text))?.groups ?? {};
  // `K` is the symbol of the kyat, but `1.5K` is 1,500.
  if (currency === undefined || (leading === null && /^[A-Z]$/.test(currency))) return { number: text };
  const isKnown = currencies.isCode(currency) || currencies.codesOf(currency).length > 0;
  return isKnown ? { number: before + after, currency } : { number: text };
}

/** Whether the point of a number such as `25.000` could also be a thousands separator. */
export function hasAmbiguousPoint(text: string): boolean {
  return /^[1-9]\d{0,2}\.\d{3}$/.test(text);
}

/** The exact value of a number such as `1.20055E+03`, without trailing zeros. `undefined` for any other form. */
export function expandExponent(text: string): Decimal | undefined {
  const [, head, tail, exponent] = /^(\d+)(?:\.(\d+))?e([+-]?0*\d{1,3})$/i.exec(text) ?? [];
  if (head === undefined) return undefined;
  const point = head.length + Number(exponent);
  const digits = '0'.repeat(Math.max(0, -point)) + (head + (tail ?? '')).padEnd(point, '0');
  const whole = digits.slice(0, Math.max(0, point));
  // Like `1000`, `1e3` does not show whether it is in the smallest unit.
  const hasPoint = tail !== undefined || point < head.length;
  return { whole: whole || '0', fraction: hasPoint ? digits.slice(whole.length).replace(/0+$/, '') : undefined };
}

/** A decimal comma contradicts only points that could be thousands separators, so either line may be the bad one. */
export class DoubtfulPointError extends AmountError {}

/** The amounts of one file, which must agree on the decimal separator. */
export class WrittenAmounts {
  readonly #declared: DecimalSeparator | undefined;
  #first: { readonly separator: DecimalSeparator; readonly line: number } | undefined;
  #hasCertainSeparator = false;

  constructor(declared: DecimalSeparator | undefined) {
    this.#declared = declared;
  }

  /** Throws an `AmountError`. */
  parse(text: string, line: number): Decimal {
    if (this.#declared !== undefined) return read(text, this.#declared) ?? refuse(text, `with a decimal ${this.#declared}`);
    const [point, comma] = [read(text, 'point'), read(text, 'comma')];
    // In `1.234`, the point is decimal, as on the command line. `1,234` could have a decimal or a thousands separator.
    if (point !== undefined && comma !== undefined && text.includes(',')) throw new AmountError('syntax', `is ambiguous (${DECLARE})`);
    const decimal = point ?? comma ?? refuse(text, 'such as 1234.50');
    if (!/[.,]/.test(text)) return decimal;
    const separator = point === undefined ? 'comma' : 'point';
    this.#first ??= { separator, line };
    if (this.#first.separator === separator) {
      this.#hasCertainSeparator ||= !hasAmbiguousPoint(text);
      return decimal;
    }
    const other = `line ${this.#first.line} has a decimal ${this.#first.separator}`;
    const message = `has a decimal ${separator}, but ${other} (${DECLARE})`;
    throw this.#hasCertainSeparator ? new AmountError('syntax', message) : new DoubtfulPointError('syntax', message);
  }
}

function read(text: string, separator: DecimalSeparator): Decimal | undefined {
  const [, whole, , fraction] = FORMS[separator].exec(text) ?? [];
  return whole === undefined ? undefined : { whole: whole.replace(/\D/g, ''), fraction };
}

function refuse(text: string, expected: string): never {
  throw new AmountError(
    'syntax',
    /^[-−(]/.test(text) ? 'is negative (swap from and to, or pass --signed)' : `is not a decimal number ${expected}`,
  );
}
