// Formats amounts, counts and times. Amounts are never rounded.
import { DAY_MS, startOfDay, type TimeZone, wallClockAt } from '../../../rpc/formats/time-zone.ts';

/** The range of a `Date`, in both directions. */
const DATE_MS_MAX = 8.64e15;

/** Splits `EUR/2` into its symbol and its number of decimals. */
export function parseAsset(asset: string): { readonly symbol: string; readonly decimals: number } {
  const [, symbol = asset, decimals = 0] = /^(.*)\/(\d{1,2})$/s.exec(asset) ?? [];
  return { symbol, decimals: Number(decimals) };
}

/** `−1,234.50` for -123450 of `EUR/2`. */
export function amountText(units: string | bigint, asset: string): string {
  const { decimals } = parseAsset(asset);
  const value = BigInt(units);
  const digits = String(value < 0n ? -value : value).padStart(decimals + 1, '0');
  const point = digits.length - decimals;
  return `${value < 0n ? '−' : ''}${countText(BigInt(digits.slice(0, point)))}${decimals > 0 ? '.' : ''}${digits.slice(point)}`;
}

export function countText(count: number | bigint): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

export function counted(count: number, noun: string): string {
  return `${countText(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** Whether the text is a date of the calendar, such as `2026-01-31`. `Date` would read 31 November as 1 December. */
export function isDate(text: string): boolean {
  return /^\d{4}-\d\d-\d\d$/.test(text) && new Date(text).toJSON()?.startsWith(text) === true;
}

/** The start or end of a valid date. */
export function timeOfDate(date: string | null, edge: 'start' | 'end', timeZone: TimeZone): string | undefined {
  return date === null ? undefined : new Date(startOfDay(Date.parse(date) + (edge === 'end' ? DAY_MS : 0), timeZone)).toJSON();
}

/** `2026-01-31 12:00:00`. */
export function timeText(timeMs: number, timeZone: TimeZone): string {
  const isValid = Math.abs(timeMs) < DATE_MS_MAX - DAY_MS;
  return isValid ? wallClockAt(timeMs, timeZone).toISOString().replace('T', ' ').slice(0, -5) : `${timeMs} ms`;
}
