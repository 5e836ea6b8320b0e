// The code of the recipe in docs/refunds.md: refunds a payment in parts, with a proportional share of its fee.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat, isRepeat } from './repeated-step.ts';

type Payment = { readonly id: string; readonly from: string; readonly to: string; readonly amount: bigint };
type Refund = { readonly id: string; readonly payment: string; readonly amount?: bigint };

/** The fee never passes through the payee's account, so an overdrawn payee can still be paid. */
export async function pay(ledger: Ledgerline, { id, from, to, amount }: Payment, prefix = '') {
  const [key, fee] = [`${prefix}payment:${id}`, (amount * 3n) / 100n];
  const legs = [
    { from, to, amount: amount - fee },
    { from, to: 'fees', amount: fee },
  ];
  await ledger.accounts().transfer({ type: 'payment.v1', key, legs }).catch(ignoreRepeat);
}

/** Without `amount`, refunds all that is left. Rejects with DECLINED if the payee has insufficient funds. */
export async function refund(ledger: Ledgerline, { id, payment, ...rest }: Refund, prefix = ''): Promise<string> {
  const part = 'amount' in rest ? { amount: rest.amount } : {};
  if (part.amount !== undefined && part.amount <= 0n) return 'not refundable';
  const request = { ...part, key: `${prefix}refund:${id}`, of: `${prefix}payment:${payment}` };
  try {
    await ledger.accounts().reverse({ type: 'refund.v1', ...request });
    return 'refunded';
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    if (isRepeat(error)) return 'refunded';
    if (error.reason === 'UNKNOWN_TRANSFER') return 'unknown payment';
    if (error.reason === 'EXCEEDS_ORIGINAL' || error.reason === 'ALREADY_REVERSED') return 'not refundable';
    throw error;
  }
}
