// The code of docs/recipes/spending-limits.md: limits what an account or a group spends in a day or a month of UTC.
// Each limit has one account, its meter. Period N starts at the balance -N * STEP, and every payment lowers it further.
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat } from './repeated-step.ts';

/** The distance between the starting balances of two periods. Every limit and amount must be far below it. */
const STEP = 10n ** 18n;
const DAY_MS = 24 * 3_600_000;
/** The ledger accepts an `effectiveAt` that is at most this far ahead of its clock. */
const FUTURE_DATE_MS_MAX = 60_000;
/** A key has at most 64 bytes, of which the steps of this recipe add up to 16. */
const ID_BYTES_MAX = 48;
const PERIODS = ['day', 'month'] as const;

type Period = (typeof PERIODS)[number];
/** `owner` names a user or a group. */
export type Limit = { readonly owner: string; readonly period: Period; readonly amount: bigint };
/** `id` identifies one attempt, and `at` is the current time. With `holdUntil`, the amount is only reserved. */
export interface Payment {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly amount: bigint;
  readonly at: Date;
  readonly limits: readonly Limit[];
  readonly holdUntil?: Date;
}
/** `id` identifies one attempt to capture or refund, and `payment` is the `id` of the payment. */
type Part = { readonly id: string; readonly payment: string; readonly amount: bigint };

const meterOf = ({ owner, period }: Limit) => `meters:${owner}:${period}`;
const dayOf = (at: Date) => Math.floor(at.getTime() / DAY_MS);
const monthOf = (at: Date) => at.getUTCFullYear() * 12 + at.getUTCMonth();
const startOf = ({ period }: Limit, at: Date) => -BigInt(period === 'day' ? dayOf(at) : monthOf(at)) * STEP;

function endOf(period: Period, number: number) {
  return new Date(period === 'day' ? (number + 1) * DAY_MS : Date.UTC(Math.floor(number / 12), (number % 12) + 1));
}

/** Needs the role admin. Meters have their own asset, so that no total of money includes them. */
export async function openMeters(accounts: Accounts, limits: readonly Limit[]) {
  const meters = limits.map((limit) => ({ id: meterOf(limit), asset: 'METER', min: null }));
  await accounts.open([{ id: 'meters', asset: 'METER' }, ...meters]);
}

/**
 * Returns 'ok', or the reason for the decline, which is CONDITION_FAILED for a limit. If `at` is not on the ledger's
 * current day, a new payment rejects with TOO_LATE or INVALID: repeat it with the same `id` and the current time.
 */
export async function payMetered(ledger: Ledgerline, request: Payment, prefix = '') {
  const { id, from, to, amount, at, limits, holdUntil } = request;
  if (Buffer.byteLength(prefix + id) > ID_BYTES_MAX)
    throw new Error(`prefix and id can have at most ${ID_BYTES_MAX} bytes`);
  if (new Set(limits.map(meterOf)).size < limits.length) throw new Error('pass one limit for each owner and period');
  const key = `${prefix}metered:${id}`;
  await startPeriods(ledger.accounts(), request, prefix);
  const payment = ledger.begin({ type: 'metered.v1', key, commitBefore: endOf('day', dayOf(at)) });
  if (holdUntil === undefined) payment.transfer({ from, to, amount });
  else payment.hold({ id: key, from, to, amount, expiresAt: holdUntil });
  for (const limit of limits) {
    const [meter, start] = [meterOf(limit), startOf(limit, at)];
    payment.transfer({ from: meter, to: 'meters', amount });
    payment.require({ account: meter, balance: { gte: start - limit.amount, lte: start } });
  }
  try {
    return await resultOf(payment.commit());
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'KEY_REUSED') throw error;
    // The first call had another day or other limits. Its result stands.
    const first = await ledger.accounts().transaction(key);
    if (first?.declined !== undefined) return first.declined.reason;
    const moved = holdUntil === undefined ? first?.legs[0] : first?.holds[0];
    if (moved?.from !== from || moved.to !== to || moved.amount !== amount) throw error;
    return 'ok';
  }
}

/**
 * Lowers each meter to the start of its period. A meter that is already there or below stays unchanged, so concurrent
 * payments can all do this. It is a separate transaction, so that no reversal of a payment can undo it.
 */
async function startPeriods(accounts: Accounts, { id, at, limits }: Payment, prefix: string) {
  if (limits.length === 0) return;
  const meters = await accounts.get(limits.map(meterOf));
  if (limits.every((limit, index) => (meters[index]?.balance ?? 0n) <= startOf(limit, at))) return;
  const legs = limits.map((limit) => {
    const keep = startOf(limit, at);
    return { sources: [{ account: meterOf(limit), keep }], to: 'meters', amount: -keep, upTo: true, atLeast: 0n };
  });
  // The ledger refuses this date until the day has begun on its own clock, so a fast clock cannot start a period.
  const effectiveAt = new Date(Math.max(at.getTime(), dayOf(at) * DAY_MS + FUTURE_DATE_MS_MAX));
  await tryMeters(accounts.transfer({ key: `${prefix}start:${dayOf(at)}:${id}`, legs, effectiveAt }));
}

/** Ends a hold, and restores the limits by what was not captured. An `amount` of zero cancels the payment. */
export async function captureMetered(accounts: Accounts, { id, payment, amount }: Part, prefix = '') {
  const [key, hold] = [`${prefix}metered-capture:${id}`, `${prefix}metered:${payment}`];
  const result = await resultOf(accounts.capture({ type: 'metered-capture.v1', key, hold, amount }));
  await restoreUnused(accounts, payment, prefix).catch(askForRetry);
  return result;
}

async function restoreUnused(accounts: Accounts, payment: string, prefix: string) {
  const hold = `${prefix}metered:${payment}`;
  const current = await accounts.getHold(hold);
  if (current?.captured === undefined || current.state === 'open') return;
  const original = await originalOf(accounts, hold);
  const unused = (original.holds[0]?.amount ?? 0n) - current.captured;
  // The key depends only on the payment, so that several attempts restore the limits once.
  if (unused > 0n) await restoreLimits(accounts, original, { key: `${prefix}unused:${payment}`, amount: unused });
}

/** Refunds a part of a payment or of its capture. Rejects until that is posted. */
export async function refundMetered(accounts: Accounts, { id, payment, amount }: Part, prefix = '') {
  const [key, paymentKey] = [`${prefix}metered-refund:${id}`, `${prefix}metered:${payment}`];
  const original = await originalOf(accounts, paymentKey);
  const { key: of, legs } = original.holds.length > 0 ? await captureOf(accounts, paymentKey) : original;
  if (of === undefined) throw new Error(`another caller has captured ${paymentKey}, and must refund it`);
  // Only the first leg is money. Reversing the others would credit the meters in whichever period is current.
  const amounts = legs.map((_, index) => (index === 0 ? amount : 0n));
  const result = await resultOf(accounts.reverse({ key, of, amounts }));
  if (result === 'ok')
    await restoreLimits(accounts, original, { key: `${prefix}refunded:${id}`, amount }).catch(askForRetry);
  return result;
}

/** The error of a later step may have `outcome: 'none'`, although the money has moved. A new `id` would repeat it. */
function askForRetry(cause: unknown): never {
  throw new Error('the money may have moved, but the limits are not restored: repeat the call with the same id', {
    cause,
  });
}

async function originalOf(accounts: Accounts, key: string) {
  const original = await accounts.transaction(key);
  if (original?.status !== 'committed') throw new Error(`${key} is not paid`);
  return { ...original, key };
}

async function captureOf(accounts: Accounts, hold: string) {
  for await (const found of accounts.transactions({ hold })) if (found.type === 'metered-capture.v1') return found;
  throw new Error(`${hold} is not captured`);
}

type Original = Awaited<ReturnType<typeof originalOf>>;

/**
 * Reverses a part of a payment's meter legs, so the ledger never restores more than they counted. `commitBefore` skips
 * the meters whose period has ended on the ledger's clock.
 */
async function restoreLimits(accounts: Accounts, original: Original, { key, amount }: { key: string; amount: bigint }) {
  for (const period of PERIODS) {
    const isCounted = ({ from, to }: Original['legs'][number]) => to === 'meters' && from.endsWith(`:${period}`);
    const meter = original.legs.find(isCounted)?.from;
    if (meter === undefined) continue;
    // The balance identifies the period. The dates of a payment change if it is resubmitted after a restore.
    const balance = original.balances[meter];
    if (balance === undefined) throw new Error(`grant this service the right to read ${meter}`);
    const commitBefore = endOf(period, Number(-balance / STEP));
    const amounts = original.legs.map((leg) => (isCounted(leg) ? amount : 0n));
    await tryMeters(accounts.reverse({ key: `${key}:${period}`, of: original.key, amounts, commitBefore }));
  }
}

/** A step that changes only meters may fail. That leaves less to spend, never more. */
async function tryMeters(step: Promise<unknown>) {
  try {
    await step;
  } catch (error) {
    const final = ['DECLINED', 'VOID', 'KEY_REUSED', 'TOO_LATE', 'TOO_LARGE'];
    if (!LedgerlineError.is(error) || !final.includes(error.code)) throw error;
  }
}

async function resultOf(write: Promise<unknown>) {
  try {
    await write.catch(ignoreRepeat);
    return 'ok';
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'DECLINED') return error.reason;
    throw error;
  }
}
