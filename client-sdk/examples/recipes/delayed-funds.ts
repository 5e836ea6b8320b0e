// The code of docs/recipes/delayed-funds.md: credits a seller at once, but makes the money available only later.
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat } from './repeated-step.ts';

/** The largest payout. */
const PAYOUT_MAX = 1_000_000_00n;

type Payout = { readonly id: string; readonly seller: string };
type Sale = Payout & { readonly buyer: string; readonly amount: bigint; readonly availableAt: Date };

export async function sell(ledger: Ledgerline, { id, buyer, seller, amount, availableAt }: Sale, prefix = '') {
  const [key, account] = [`${prefix}sale:${id}`, `sellers:${seller}`];
  await ledger
    .begin({ type: 'sale.v1', key })
    .transfer({ from: `wallets:${buyer}`, to: account, amount })
    .hold({ id: key, from: account, to: 'payouts', amount, upTo: true, atLeast: 0n, expiresAt: availableAt })
    .commit();
}

/** Pays out what is available, but no overdraft. Rejects with DECLINED if that is nothing. */
export async function payOut(accounts: Accounts, { id, seller }: Payout, prefix = '') {
  const sources = [{ account: `sellers:${seller}`, keep: 0n }];
  await accounts.transfer({ key: `${prefix}payout:${id}`, sources, to: 'payouts', amount: PAYOUT_MAX, upTo: true });
}

/** `id` identifies one attempt. The hold ends in the same transaction, so that no payout can take the money. */
export async function refundSale(ledger: Ledgerline, { id, sale }: { id: string; sale: string }, prefix = '') {
  const [type, of] = ['sale-refund.v1', `${prefix}sale:${sale}`];
  const key = `${prefix}sale-refund0:${id}`;
  try {
    await ledger.begin({ type, key }).release({ hold: of }).reverse({ of }).commit().catch(ignoreRepeat);
  } catch (error) {
    if (!LedgerlineError.is(error) || (error.code !== 'DECLINED' && error.code !== 'VOID')) throw error;
    if (error.code === 'VOID') {
      // A restore can turn the decline into a void, which has no reason.
      const hold = await ledger.accounts().getHold(of);
      if (hold?.state !== 'expired' && hold?.state !== 'released') throw error;
    } else if (error.reason !== 'HOLD_EXPIRED' && error.reason !== 'HOLD_RELEASED') throw error;
    await ledger
      .accounts()
      .reverse({ type, key: `${prefix}sale-refund1:${id}`, replaces: [key], of })
      .catch(ignoreRepeat);
  }
}
