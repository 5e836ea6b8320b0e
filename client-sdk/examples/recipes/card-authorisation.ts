// The code of docs/recipes/card-authorisation.md: one function for each message of a card network.
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ignoreRepeat } from './repeated-step.ts';

const DAY_MS = 24 * 3_600_000;
const HOLD_DAYS = 7;

/** `id` identifies one message of the network, and `hold` is the `id` of an authorisation. */
type Debit = { readonly id: string; readonly user: string; readonly amount: bigint };
type Authorisation = Debit & { readonly at: Date; readonly allowsPartial: boolean };
type Clearing = Debit & { readonly hold: string; readonly isLast: boolean };
/** `clearing` is the `id` of a clearing. */
type Refund = Debit & { readonly clearing: string };

/** Limits what the wallet spends in a day. `id` identifies one change, which keeps what is used today. */
export async function setDailyLimit(accounts: Accounts, { id, user, amount }: Debit, prefix = '') {
  const wallet = `wallets:${user}`;
  // An update replaces the whole budget, including its other periods and its zone.
  const budget = { ...(await accounts.get(wallet))?.budget, day: amount };
  await accounts.update({ key: `${prefix}daily-limit:${id}`, id: wallet, budget }).catch(ignoreRepeat);
}

/** Returns the approved amount, or the reason for the decline. `at` is the time in the network's message. */
export async function authorise(accounts: Accounts, request: Authorisation, prefix = '') {
  const { id, user, amount, at, allowsPartial } = request;
  const key = `${prefix}authorise:${id}`;
  const expiresAt = new Date(at.getTime() + HOLD_DAYS * DAY_MS);
  const hold = { key, id: prefix + id, from: `wallets:${user}`, amount, expiresAt, upTo: allowsPartial };
  const wallet = await accounts.get(hold.from);
  const lacksLimit = wallet !== undefined && wallet.status !== 'closed' && wallet.budget?.day === undefined;
  // With a deadline in the past, a retry returns its first result, and a new message reserves nothing.
  const deadline = lacksLimit ? { commitBefore: new Date(1) } : {};
  const place = (to: string) => accounts.hold({ ...hold, ...deadline, to }).catch(ignoreRepeat);
  try {
    const receipt = await place('network:other').catch((error) => repeatEarlierHold(error, request, place));
    const { holds } = receipt ?? (await accounts.transaction(key)) ?? {};
    if (holds?.[0] === undefined) throw new Error(`the authorisation ${id} is no longer retained`);
    return holds[0].amount;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'TOO_LATE')
      throw new Error(`${hold.from} has no daily limit: call setDailyLimit, and retry the authorisation ${id}`);
    return reasonOf(error);
  }
}

/**
 * Up to 0.8.0, this recipe placed the hold on an account for the day. Repeating that request returns its result,
 * and cannot place a hold, because the key is used.
 */
async function repeatEarlierHold<T>(error: unknown, { user, at }: Authorisation, place: (to: string) => Promise<T>) {
  let last = error;
  for (const day of [Math.floor(at.getTime() / DAY_MS) % 8, at.toISOString().slice(0, 10)]) {
    if (!LedgerlineError.is(last) || last.code !== 'KEY_REUSED' || last.duplicate) break;
    try {
      return await place(`network:${user}:${day}`);
    } catch (next) {
      last = next;
    }
  }
  throw last;
}

/** An incremental authorisation, or with a negative `by` a partial reversal. */
export function adjust(accounts: Accounts, { id, hold, by }: { id: string; hold: string; by: bigint }, prefix = '') {
  return resultOf(accounts.adjust({ key: `${prefix}adjust:${id}`, hold: prefix + hold, by }));
}

export async function cancel(ledger: Ledgerline, hold: string, prefix = '') {
  const accounts = ledger.accounts();
  // The authorisation may still be in flight. After `resolve`, it is either committed or never will be.
  const { kind } = await ledger.resolve(`${prefix}authorise:${hold}`, { partition: accounts.partition });
  if (kind === 'void') return 'ok';
  const result = await resultOf(accounts.release({ key: `${prefix}cancel:${hold}`, hold: prefix + hold }));
  return result === 'HOLD_EXPIRED' || result === 'HOLD_RELEASED' ? 'ok' : result;
}

/** The last clearing ends the hold. It can exceed the hold, as with a tip, and can arrive after the expiry. */
export async function clear(accounts: Accounts, request: Clearing, prefix = '') {
  const { id, hold, amount, isLast } = request;
  const rest = isLast ? { excess: 'forced' as const } : { keepRest: true };
  const key = `${prefix}clearing:${id}`;
  const result = await resultOf(accounts.capture({ key, hold: prefix + hold, amount, ...rest }));
  return result === 'ok' ? result : forcePost(accounts, `${prefix}clearing`, request, { earlier: [key] });
}

export function chargeBack(accounts: Accounts, request: Debit, prefix = '') {
  return forcePost(accounts, `${prefix}chargeback`, request, { earlier: [] });
}

/** Returns all or part of a clearing, and changes no daily limit. Rejects until that clearing is posted. */
export async function refund(ledger: Ledgerline, request: Refund, prefix = '') {
  const key = `${prefix}card-refund:${request.id}`;
  const result = await reverseClearing(ledger, key, request, prefix);
  if (result === 'ok') return result;
  // The network has already moved the money. Only the refund of an unreadable clearing still goes to the wallet.
  const options = { earlier: [key], isCredit: true, skipsWallet: result !== 'COMPACTED' };
  try {
    return await forcePost(ledger.accounts(), `${prefix}card-refund`, request, options);
  } catch (error) {
    // Both mean that an earlier call has credited the wallet.
    if (LedgerlineError.is(error) && ['ALREADY_PAID', 'COMPACTED'].includes(error.code)) return 'ok';
    throw error;
  }
}

/** The ledger declines a reversal that exceeds what is left of the clearing. */
async function reverseClearing(ledger: Ledgerline, key: string, { user, amount, clearing }: Refund, prefix: string) {
  // The clearing is the attempt of `clear` that has a leg.
  for (let attempt = -1; ; attempt++) {
    const of = `${prefix}clearing${attempt < 0 ? '' : attempt}:${clearing}`;
    try {
      const found = await ledger.accounts().transaction(of);
      if (found === undefined) throw new Error(`the clearing ${clearing} is not posted yet: retry the refund after it`);
      if (found.legs[0] === undefined) continue;
      const { from, to } = found.legs[0];
      if (from !== `wallets:${user}`) return 'OTHER_PAYER';
      const refunding = ledger.begin({ type: 'card-refund.v1', key });
      // Up to version 0.8.0, a clearing credited an account for the day, whose balance may have been swept since.
      if (to !== 'network:other') refunding.transfer({ from: 'network:other', to, amount, force: true });
      await refunding.reverse({ of, amount, force: true }).commit().catch(ignoreRepeat);
      return 'ok';
    } catch (error) {
      // If the clearing is readable, its last refund is lost, and may have returned all of it.
      if (isCompacted(error)) return (await isReadable(ledger, of)) ? 'UNKNOWN_REST' : 'COMPACTED';
      return LedgerlineError.is(error) && error.code === 'TOO_LARGE' ? error.code : reasonOf(error);
    }
  }
}

/**
 * Unlike `accounts.transaction`, this does not read the refunds of the transaction. It rejects while a node is down,
 * because that node may retain what the others have compacted.
 */
async function isReadable(ledger: Ledgerline, key: string) {
  const { partition } = ledger.accounts();
  const answer = await ledger.lookup(key, { partition, linearizable: true });
  if (answer.kind === 'not-yet') return false;
  for (const { id } of (await ledger.members()).members) {
    try {
      if ((await ledger.get(answer.offset, { partition, node: id })) !== undefined) return true;
    } catch (error) {
      if (!isCompacted(error)) throw error;
    }
  }
  return false;
}

const isCompacted = (error: unknown) => LedgerlineError.is(error) && error.code === 'COMPACTED';

/** `id` identifies one attempt. Returns CONDITION_FAILED if the wallet has a balance or an open hold. */
export function close(ledger: Ledgerline, { id, user }: { id: string; user: string }, prefix = '') {
  const [account, zero] = [`wallets:${user}`, { eq: 0n }];
  const closing = ledger.begin({ type: 'close.v1', key: `${prefix}close:${id}` });
  closing.require({ account, balance: zero, heldDebits: zero, heldCredits: zero });
  return resultOf(closing.update({ id: account, status: 'closed' }).commit());
}

/** `earlier` has the keys of the attempts so far. */
type Posting = { readonly earlier: string[]; readonly isCredit?: boolean; readonly skipsWallet?: boolean };

/** Posts money that the network has already moved. If the wallet is closed or unknown, `suspense` takes its place. */
async function forcePost(accounts: Accounts, keyStart: string, { id, user, amount }: Debit, posting: Posting) {
  const { earlier, isCredit, skipsWallet } = posting;
  if (skipsWallet) earlier.push(`${keyStart}0:${id}`);
  // A decline is permanent under its key, so every call makes the same attempts, and at most one of them posts.
  for (let attempt = skipsWallet ? 1 : 0; ; attempt++) {
    const account = attempt === 0 ? `wallets:${user}` : 'suspense';
    const leg = isCredit ? { from: 'network:other', to: account } : { from: account, to: 'network:other' };
    const keys = { key: `${keyStart}${attempt}:${id}`, replaces: earlier.slice(-256) };
    try {
      await accounts.transfer({ ...keys, ...leg, amount, force: true }).catch(ignoreRepeat);
      return attempt === 0 ? 'ok' : 'in suspense';
    } catch (error) {
      if (!LedgerlineError.is(error) || (error.code !== 'DECLINED' && error.code !== 'VOID')) throw error;
      if (error.code === 'DECLINED' && attempt > 0 && !error.duplicate) throw error;
      earlier.push(keys.key);
    }
  }
}

const resultOf = (write: Promise<unknown>) => write.catch(ignoreRepeat).then(() => 'ok' as const, reasonOf);

/** Only a decline or a void is final. After any other error, retry the call. */
function reasonOf(error: unknown) {
  if (LedgerlineError.is(error) && error.code === 'DECLINED') return error.reason;
  if (LedgerlineError.is(error) && error.code === 'VOID') return 'CANCELLED';
  throw error;
}
