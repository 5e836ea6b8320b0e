// The code of docs/recipes/prepaid-credit.md: reserves promotional credit before cash, and settles for less.
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat } from './repeated-step.ts';

/** More than any promotion. */
const EVERYTHING = 10n ** 30n;

/** A promotion or a reservation. */
type Credit = { readonly id: string; readonly user: string; readonly amount: bigint; readonly expiresAt: Date };
/** `id` identifies one attempt, and `reservation` is the `id` of a reservation. */
type Settlement = { readonly id: string; readonly reservation: string; readonly amount: bigint };

/** Replaces what is left of the user's previous promotion. */
export async function promote(ledger: Ledgerline, { id, user, amount, expiresAt }: Credit, prefix = '') {
  const promo = `wallets:${user}:promo`;
  await ledger
    .begin({ type: 'promotion.v1', key: `${prefix}promotion:${id}` })
    .open({ id: promo, asset: 'EUR/2' })
    .transfer({ from: promo, to: 'promotions', amount: EVERYTHING, upTo: true, atLeast: 0n })
    .transfer({ from: 'promotions', to: promo, amount })
    .update({ id: promo, metadata: { expiresAt: expiresAt.getTime() } })
    .commit()
    .catch(ignoreRepeat);
}

/** Returns 'ok', or the reason for the decline. After an error or a crash, repeat the call. */
export async function reserve(ledger: Ledgerline, request: Credit, prefix = '') {
  const { id, user, amount, expiresAt } = request;
  const [accounts, promoKey] = [ledger.accounts(), `${prefix}reserve-promo:${id}`];
  const promo = await reservePromo(ledger, promoKey, request);
  const rest = { from: `wallets:${user}:cash`, to: 'shop', amount: amount - (promo ?? 0n), expiresAt };
  const result = await resultOf(accounts.hold({ key: `${prefix}reserve-cash:${id}`, ...rest }));
  if (result !== 'ok' && promo !== undefined)
    await resultOf(accounts.release({ key: `${prefix}reserve-undo:${id}`, hold: promoKey }));
  return result;
}

/** Returns the amount of the hold, or `undefined` if there is none and never will be. */
async function reservePromo(ledger: Ledgerline, key: string, { user, amount, expiresAt }: Credit) {
  const [accounts, from] = [ledger.accounts(), `wallets:${user}:promo`];
  const commitBefore = new Date(Number((await accounts.get(from))?.metadata.expiresAt ?? 1));
  try {
    const hold = { key, from, to: 'shop', amount, upTo: true, atLeast: 0n, expiresAt, commitBefore };
    const receipt = await accounts.hold(hold).catch(ignoreRepeat);
    if (receipt?.holds?.[0] !== undefined) return receipt.holds[0].amount;
  } catch (error) {
    if (!LedgerlineError.is(error) || !['TOO_LATE', 'VOID', 'DECLINED'].includes(error.code)) throw error;
    // A retry could otherwise use a later promotion, after the cash was reserved in full.
    if (error.code === 'TOO_LATE') await ledger.resolve(key, { partition: accounts.partition });
  }
  return promoOf(accounts, key);
}

async function promoOf(accounts: Accounts, key: string) {
  const found = await accounts.transaction(key);
  if (found === undefined) throw new Error(`${key} is not reserved yet: finish the reservation first`);
  return found.holds[0]?.amount;
}

/** Charges `amount`, from the promotional credit first, and frees the rest. An amount of zero cancels. */
export async function settle(ledger: Ledgerline, { id, reservation, amount }: Settlement, prefix = '') {
  const promoKey = `${prefix}reserve-promo:${reservation}`;
  const promo = await promoOf(ledger.accounts(), promoKey);
  const settling = ledger.begin({ type: 'settle.v1', key: `${prefix}settle-credit:${id}` });
  let rest = amount;
  if (promo !== undefined) {
    rest = amount > promo ? amount - promo : 0n;
    settling.capture({ hold: promoKey, amount: amount - rest });
  }
  settling.capture({ hold: `${prefix}reserve-cash:${reservation}`, amount: rest });
  return resultOf(settling.commit());
}

/** Only a decline is final. After any other error, retry the call. */
async function resultOf(write: Promise<unknown>) {
  try {
    await write.catch(ignoreRepeat);
    return 'ok';
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'DECLINED') return error.reason;
    throw error;
  }
}
