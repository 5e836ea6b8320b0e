// The code of docs/recipes/disputes.md: books a chargeback with its fee, and undoes both if the merchant wins.
import type { Ledgerline } from '@ledgerline/client';
import { isLegacyPayment } from './earlier-results.ts';

/** `payment` is the id of a payment of partial-refund.ts. Both amounts come from the provider's message. */
export interface Dispute {
  readonly id: string;
  readonly payment: string;
  readonly merchant: string;
  readonly amount: bigint;
  readonly fee: bigint;
}

export async function openDispute(ledger: Ledgerline, { id, payment, merchant, amount, fee }: Dispute, prefix = '') {
  if (await isLegacyPayment(ledger.accounts(), payment, prefix)) throw new Error(`${payment} is a legacy payment`);
  await ledger
    .begin({ type: 'dispute.v1', key: `${prefix}dispute:${id}` })
    .reverse({ of: `${prefix}payment:${payment}`, amount, force: true })
    .transfer({ from: merchant, to: 'fees', amount: fee, force: true })
    .commit();
}

export async function winDispute(ledger: Ledgerline, dispute: Dispute, prefix = '') {
  await openDispute(ledger, dispute, prefix); // the messages can arrive in either order
  const [key, of] = [`${prefix}dispute-won:${dispute.id}`, `${prefix}dispute:${dispute.id}`];
  await ledger.accounts().reverse({ key, of, reinstate: true, force: true });
}
