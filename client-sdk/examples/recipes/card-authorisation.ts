// The code of docs/recipes/card-authorisation.md: one function for each message of a card network.
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';

const WEEK_MS = 7 * 24 * 3_600_000;

/** `id` identifies one message of the network, and `hold` is the `id` of an authorisation. */
type Debit = { readonly id: string; readonly user: string; readonly amount: bigint };
type Authorisation = Debit & { readonly at: Date; readonly dailyLimit: bigint; readonly allowsPartial: boolean };
type Clearing = Debit & { readonly hold: string; readonly isLast: boolean };

/** Returns the approved amount, or the reason for the decline. `at` is the time in the network's message. */
export async function authorise(accounts: Accounts, request: Authorisation) {
  const { id, user, amount, at, dailyLimit, allowsPartial } = request;
  const day = `network:${user}:${at.toISOString().slice(0, 10)}`;
  // If the account exists with another limit, this is declined, and the day keeps its first limit.
  await resultOf(accounts.open({ id: day, asset: 'EUR/2', max: dailyLimit }));
  const hold = { id, from: `wallets:${user}`, to: day, amount, expiresAt: new Date(at.getTime() + WEEK_MS) };
  try {
    const { holds } = await accounts.hold({ key: `authorise:${id}`, ...hold, upTo: allowsPartial });
    if (holds?.[0] === undefined) throw new Error(`the authorisation ${id} is no longer retained`);
    return holds[0].amount;
  } catch (error) {
    return reasonOf(error);
  }
}

/** An incremental authorisation, or with a negative `by` a partial reversal. */
export function adjust(accounts: Accounts, { id, hold, by }: { id: string; hold: string; by: bigint }) {
  return resultOf(accounts.adjust({ key: `adjust:${id}`, hold, by }));
}

export async function cancel(ledger: Ledgerline, hold: string) {
  const accounts = ledger.accounts();
  // The authorisation may still be in flight. After `resolve`, it is either committed or never will be.
  const { kind } = await ledger.resolve(`authorise:${hold}`, { partition: accounts.partition });
  if (kind === 'void') return 'ok';
  const result = await resultOf(accounts.release({ key: `cancel:${hold}`, hold }));
  return result === 'HOLD_EXPIRED' || result === 'HOLD_RELEASED' ? 'ok' : result;
}

/** The last clearing ends the hold. It can exceed the hold, as with a tip, and can arrive after the expiry. */
export async function clear(accounts: Accounts, request: Clearing) {
  const { id, hold, amount, isLast } = request;
  const rest = isLast ? { excess: 'forced' as const } : { keepRest: true };
  const result = await resultOf(accounts.capture({ key: `clearing:${id}`, hold, amount, ...rest }));
  return result === 'ok' ? result : forceDebit(accounts, 'clearing', request);
}

export function chargeBack(accounts: Accounts, request: Debit) {
  return forceDebit(accounts, 'chargeback', request);
}

/** `id` identifies one attempt. Returns CONDITION_FAILED if the wallet has a balance or an open hold. */
export function close(ledger: Ledgerline, { id, user }: { id: string; user: string }) {
  const [account, zero] = [`wallets:${user}`, { eq: 0n }];
  const closing = ledger.begin({ type: 'close.v1', key: `close:${id}` });
  closing.require({ account, balance: zero, heldDebits: zero, heldCredits: zero });
  return resultOf(closing.update({ id: account, status: 'closed' }).commit());
}

/** Posts money that the network has already taken. If the wallet is closed or unknown, `suspense` pays. */
async function forceDebit(accounts: Accounts, kind: string, { id, user, amount }: Debit) {
  // A decline is permanent under its key, so every call makes the same attempts, and at most one of them posts.
  for (let attempt = 0; ; attempt++) {
    const from = attempt === 0 ? `wallets:${user}` : 'suspense';
    try {
      await accounts.transfer({ key: `${kind}${attempt}:${id}`, from, to: 'network:other', amount, force: true });
      return attempt === 0 ? 'ok' : 'in suspense';
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'DECLINED' || (attempt > 0 && !error.duplicate)) throw error;
    }
  }
}

const resultOf = (write: Promise<unknown>) => write.then(() => 'ok' as const, reasonOf);

/** Only a decline or a void is final. After any other error, retry the call. */
function reasonOf(error: unknown) {
  if (LedgerlineError.is(error) && error.code === 'DECLINED') return error.reason;
  if (LedgerlineError.is(error) && error.code === 'VOID') return 'CANCELLED';
  throw error;
}
