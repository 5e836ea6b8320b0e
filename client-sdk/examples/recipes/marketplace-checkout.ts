// The code of docs/recipes/marketplace-checkout.md: pays sellers, fees and tax atomically, once for each order.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { isRepeat } from './repeated-step.ts';

export interface Order {
  readonly id: string;
  readonly buyer: string;
  /** Prices exclude tax. */
  readonly items: readonly { readonly seller: string; readonly price: bigint }[];
}

/** Rounds half up. */
const percent = (amount: bigint, rate: bigint): bigint => (amount * rate + 50n) / 100n;

/** The id of the hold that marks an order as paid. */
export const orderMarker = (order: string, prefix = '') => `${prefix}checkout:order:${order}`;

/** `attempt` identifies one click on "Pay". Rejects with DECLINED if the buyer has insufficient funds. */
export async function checkout(ledger: Ledgerline, attempt: string, order: Order, prefix = '') {
  const key = `${prefix}checkout:${attempt}`;
  const [from, marker] = [`wallets:${order.buyer}`, orderMarker(order.id, prefix)];
  const total = (rate: bigint) => order.items.reduce((sum, { price }) => sum + percent(price, rate), 0n);
  const legs = [
    ...order.items.map(({ seller, price }) => ({ from, to: `sellers:${seller}`, amount: price - percent(price, 10n) })),
    { from, to: 'tax', amount: total(19n) },
    { from, to: 'fees', amount: total(10n) },
  ];
  try {
    const payment = ledger.begin({ type: 'checkout.v1', key });
    payment.hold({ id: marker, from, to: 'fees', amount: 0n }).release({ hold: marker });
    await payment.transfer({ legs }).commit();
    return 'paid';
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    if (error.code === 'DECLINED' && error.reason === 'HOLD_EXISTS') return 'already paid';
    if (isRepeat(error)) return 'paid';
    throw error;
  }
}
