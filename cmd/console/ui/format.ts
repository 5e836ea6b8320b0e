// Formats amounts, counts and times. Amounts are never rounded, and times are in UTC.

const DAY_MS = 86_400_000;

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

/** The start or end of a date in UTC. A malformed date is returned unchanged, for the gateway to report. */
export function timeOfDate(date: string | null, edge: 'start' | 'end'): string | undefined {
  return date === null ? undefined : (new Date(Date.parse(`${date}T00:00:00Z`) + (edge === 'end' ? DAY_MS : 0)).toJSON() ?? date);
}

/** `2026-01-31 12:00:00`. */
export function timeText(timeMs: number): string {
  const date = new Date(timeMs);
  return Number.isNaN(date.getTime()) ? `${timeMs} ms` : date.toISOString().replace('T', ' ').slice(0, -5);
}
