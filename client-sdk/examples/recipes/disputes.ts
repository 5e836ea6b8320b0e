// The code of docs/recipes/disputes.md: books a chargeback with its fee, and undoes both if the merchant wins.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat, isRepeat } from './repeated-step.ts';

/** Only a concurrent refund causes another attempt, and a payment has at most 255 partial refunds. */
const ATTEMPTS_MAX = 257;

/** `payment` is the id of a payment of partial-refund.ts. Both amounts come from the provider's message. */
export interface Dispute {
  readonly id: string;
  readonly payment: string;
  readonly merchant: string;
  readonly amount: bigint;
  readonly fee: bigint;
}

type Attempt = { readonly key: string; readonly replaces: string[]; readonly of: string };

/** Returns the key of the chargeback, and whether it has reversed any part of the payment. */
export async function openDispute(ledger: Ledgerline, dispute: Dispute, prefix = '') {
  const { id, payment, merchant, amount, fee } = dispute;
  const [key, of] = [`${prefix}dispute:${id}`, `${prefix}payment:${payment}`];
  const earlier: string[] = [];
  // A decline is permanent under its key, so every call tries the same keys, and at most one of them posts.
  for (let attempt = 0; ; attempt++) {
    const next = { key: `${prefix}dispute${attempt || ''}:${id}`, replaces: earlier.slice(-256), of };
    try {
      if (attempt > 0) return await postWithExcess(ledger, dispute, next);
      await ledger
        .begin({ type: 'dispute.v1', key })
        .reverse({ of, amount, force: true })
        .transfer({ from: merchant, to: 'fees', amount: fee, force: true })
        .commit();
      return { key, isRefund: true };
    } catch (error) {
      if (!LedgerlineError.is(error) || attempt === ATTEMPTS_MAX) throw error;
      if (isRepeat(error)) return { key, isRefund: true };
      earlier.push(next.key);
      if (error.code === 'VOID') continue;
      if (error.reason !== 'EXCEEDS_ORIGINAL' && error.reason !== 'ALREADY_REVERSED') throw error;
    }
  }
}

/** Reverses what refunds have left, and transfers the excess and the fee, in one transaction. */
async function postWithExcess(ledger: Ledgerline, dispute: Dispute, { key, replaces, of }: Attempt) {
  const { merchant, amount, fee } = dispute;
  const { legs = [], reversible = [] } = (await ledger.accounts().transaction(of)) ?? {};
  const payer = legs[0]?.from;
  if (payer === undefined) throw new Error(`${of} is not a payment`);
  const left = reversible.reduce((sum, part, at) => (legs[at]?.from === payer ? sum + part : sum), 0n);
  const chargeback = ledger.begin({ type: 'dispute.v1', key, replaces });
  const excess = left < amount ? amount - left : 0n;
  if (left > 0n) chargeback.reverse({ of, amount: amount - excess, force: true });
  if (excess > 0n) chargeback.transfer({ from: merchant, to: payer, amount: excess, force: true });
  try {
    await chargeback.transfer({ from: merchant, to: 'fees', amount: fee, force: true }).commit();
    return { key, isRefund: left > 0n };
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'KEY_REUSED') throw error;
    // An earlier call found another remainder. Its result stands.
    const first = await ledger.accounts().transaction(key);
    const { offset, declined } = first ?? {};
    if (declined !== undefined) {
      throw new LedgerlineError('DECLINED', `${key} was declined`, { offset, declined, duplicate: true });
    }
    if (first?.status === 'void') throw new LedgerlineError('VOID', `${key} was cancelled`, { offset });
    if (first?.type !== 'dispute.v1') throw error;
    return { key, isRefund: first.reverses.length > 0 || first.partlyReverses !== undefined };
  }
}

export async function winDispute(ledger: Ledgerline, dispute: Dispute, prefix = '') {
  const { key: of, isRefund } = await openDispute(ledger, dispute, prefix); // the messages can arrive in either order
  const key = `${prefix}dispute-won:${dispute.id}`;
  await ledger.accounts().reverse({ key, of, reinstate: isRefund, force: true }).catch(ignoreRepeat);
}
