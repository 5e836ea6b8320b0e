// Recognizes a retry whose first attempt had other content, such as that of a legacy recipe
// (docs/upgrades/recipes.md). These functions only read, so KEY_REUSED can never lead to a second payment.
import { type AccountLeg, type Accounts, type AccountTransaction, LedgerlineError } from '@ledgerline/client';

type Checkout = { readonly key: string; readonly marker: string; readonly legs: readonly AccountLeg[] };
type Refund = { readonly key: string; readonly of: string; readonly amount?: bigint | undefined };

/** The migration voids this key if a plain transfer has refunded the payment. It is as long as the payment's key. */
export const legacyMarker = (payment: string, prefix: string) => `${prefix}refund:~${payment}`;

export function isLegacyPayment(accounts: Accounts, payment: string, prefix: string) {
  return exists(accounts.transaction(legacyMarker(payment, prefix)));
}

/** Only a key or a hold that exists can be COMPACTED. */
export async function exists(read: Promise<unknown>) {
  try {
    return (await read) !== undefined;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return true;
    throw error;
  }
}

/** Throws unless the key has paid this amount between these accounts, with any fee. */
export async function checkEarlierPayment(accounts: Accounts, key: string, { from, to, amount }: AccountLeg) {
  const first = await accounts.transaction(key);
  if (first?.legs.some((leg) => leg.from === from && leg.to === to) && netOf(first.legs, from) === -amount) return;
  throw errorOf(key, first);
}

export async function earlierCheckout(accounts: Accounts, { key, marker, legs }: Checkout) {
  const first = await accounts.transaction(key);
  if (first !== undefined && (await exists(accounts.getHold(marker)))) {
    if (first.legs.length === 0) return 'already paid';
    const isSame = legs.flatMap(({ from, to }) => [from, to]).every((id) => netOf(first.legs, id) === netOf(legs, id));
    if (isSame && first.holds.every(({ id }) => id === marker)) return 'paid';
  }
  throw errorOf(key, first);
}

/** A new refund of a legacy payment leaves its key unused, so that the legacy recipe can post it. */
export async function earlierRefund(accounts: Accounts, { key, of, amount, isLegacy }: Refund & { isLegacy: boolean }) {
  const first = await accounts.transaction(key);
  if (first === undefined && isLegacy) return 'legacy payment';
  if (first === undefined || (first.status !== 'committed' && first.type !== 'transact.answer'))
    throw errorOf(key, first);
  const payment = await accounts.transaction(of);
  const paid = payment !== undefined && payment.offset < first.offset ? payment.legs : [];
  if (first.type === 'transact.answer') return paid.length === 0 ? 'unknown payment' : 'not refundable';
  // A plain transfer does not name its payment, so only its accounts and its amount can be compared.
  const isPlain = first.reverses.length === 0 && first.partlyReverses === undefined;
  const isOfPayment = isPlain ? isLegacy : first.reverses.some(({ offset }) => offset === payment?.offset);
  const back = first.legs.find(
    ({ from, to }) => from !== 'fees' && paid.some((leg) => leg.from === to && leg.to === from),
  );
  if (isOfPayment && back !== undefined && (amount === undefined || amount === netOf(first.legs, back.to)))
    return 'refunded';
  throw errorOf(key, first);
}

function netOf(legs: readonly AccountLeg[], id: string) {
  return legs.reduce((sum, { from, to, amount }) => sum + (to === id ? amount : 0n) - (from === id ? amount : 0n), 0n);
}

/** The error for a request whose key has this result. */
export function errorOf(key: string, first: AccountTransaction | undefined) {
  const { offset, declined, status } = first ?? {};
  if (declined !== undefined) {
    return new LedgerlineError('DECLINED', `${key} was declined`, { offset, declined, duplicate: true });
  }
  if (status === 'void') return new LedgerlineError('VOID', `${key} was cancelled`, { offset });
  return new LedgerlineError('KEY_REUSED', `${key} belongs to a different request`, { offset });
}
