// The code of docs/recipes/wallet-top-up.md: credits a wallet once for each charge that a payment provider reports.
import { type Accounts, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat } from './repeated-step.ts';

export async function setUp(accounts: Accounts): Promise<void> {
  await accounts.open([
    { id: 'provider', asset: 'EUR/2', min: null }, // money enters the ledger here
    { id: 'to-return', asset: 'EUR/2' },
  ]);
}

export async function openWallet(accounts: Accounts, user: string): Promise<void> {
  await accounts.open({ id: `wallets:${user}`, asset: 'EUR/2', max: 150_00n });
}

/** Call this for every delivery of the provider's "charge succeeded" webhook. If it rejects, call it again. */
export async function topUp(accounts: Accounts, charge: { id: string; user: string; amount: bigint }, prefix = '') {
  const { id, user, amount } = charge;
  const earlier: string[] = [];
  const post = (key: string, to: string) => {
    const replaces = earlier.slice(-256);
    earlier.push(key);
    return declineOf(accounts.transfer({ key, replaces, from: 'provider', to, amount }));
  };
  if ((await post(`${prefix}top-up:${id}`, `wallets:${user}`)) === undefined) return 'credited';
  // A decline is permanent under its key. Skip the attempts that earlier calls made, and make one more.
  for (let attempt = 0; ; attempt++) {
    const decline = await post(`${prefix}return${attempt || ''}:${id}`, 'to-return');
    if (decline === undefined) return 'to be returned';
    if (decline.code === 'DECLINED' && !decline.duplicate) throw decline;
  }
}

/** Returns `undefined` if the write committed. After any error but a decline or a void, it may have committed too. */
async function declineOf(write: Promise<unknown>) {
  try {
    await write.catch(ignoreRepeat);
    return undefined;
  } catch (error) {
    if (LedgerlineError.is(error) && (error.code === 'DECLINED' || error.code === 'VOID')) return error;
    throw error;
  }
}
