// The history of an aged ledger. The number of a payment, from 0, determines its content, time and offset, so the
// expected result of every read can be computed.

export const PAYMENT_INTERVAL_MS = 100;
export const CHUNK_PAYMENTS = 20;
export const DAY_MS = 86_400_000;
export const DAY_PAYMENTS = DAY_MS / PAYMENT_INTERVAL_MS;
export const YEAR_PAYMENTS = 365 * DAY_PAYMENTS;
/** `shop` receives one payment in this many. */
export const SHOP_STRIDE = 10;
export const USERS = 2_003;
/** A midnight gets stored balances if it has this many transactions on each side. */
export const BALANCES_TRANSACTIONS_MIN = 10_000;

export interface History {
  readonly payments: number;
  /** The payments in each log entry. It divides `CHUNK_PAYMENTS`. */
  readonly entryPayments: number;
  /** The time of the first payment. */
  readonly startMs: number;
  /** The offset of the first payment. */
  readonly firstOffset: number;
}

export interface BuiltHistory extends History {
  /** The size of all frames in the log, and of all chunks. */
  readonly logBytes: number;
  readonly chunkBytes: number;
}

export function paymentOf(number: number): { key: string; from: string; to: string; amount: bigint } {
  // Consecutive keys would make the log compress too well.
  const key = `payment-${(Math.imul(number, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0')}`;
  const to = number % SHOP_STRIDE === 0 ? 'shop' : `users:${(number * 7_919) % USERS}`;
  return { key, from: 'bank', to, amount: BigInt(amountOf(number)) };
}

export function amountOf(number: number): number {
  return 1 + ((Math.imul(number, 0x85ebca6b) >>> 0) % 9_973);
}

/** The total amount of the first `count` payments. */
export function totalOf(count: number): bigint {
  let total = 0;
  for (let number = 0; number < count; number++) total += amountOf(number);
  return BigInt(total);
}

export function timeOf({ startMs, entryPayments }: History, number: number): number {
  return startMs + (number - (number % entryPayments)) * PAYMENT_INTERVAL_MS;
}

/** The number of payments that were committed before this time. */
export function countBefore({ startMs, entryPayments, payments }: History, timeMs: number): number {
  return Math.min(payments, Math.ceil((timeMs - startMs) / (entryPayments * PAYMENT_INTERVAL_MS)) * entryPayments);
}

/** The one closed period ends before the payment `end`. The transaction that closes it precedes the payment `close`. */
export function periodOf({ payments }: History): { end: number; close: number } {
  const end = Math.floor(payments / CHUNK_PAYMENTS / 4) * CHUNK_PAYMENTS;
  return { end, close: 2 * end };
}

export function offsetOf(history: History, number: number): number {
  return history.firstOffset + number + (number >= periodOf(history).close ? 1 : 0);
}

/** The UTC midnights within the history, except one that too few payments follow. */
export function midnightsOf(history: History): number[] {
  const midnights: number[] = [];
  const endMs = timeOf(history, history.payments - BALANCES_TRANSACTIONS_MIN);
  for (let timeMs = (Math.floor(history.startMs / DAY_MS) + 1) * DAY_MS; timeMs < endMs; timeMs += DAY_MS) midnights.push(timeMs);
  return midnights;
}
