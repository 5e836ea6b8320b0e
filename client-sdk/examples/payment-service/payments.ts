// The business logic of the payment service. The cluster keeps the balances and enforces every limit. Each write takes
// the caller's idempotency key, which is also the id of the payment or hold that it creates.
import { type Decision, type Ledgerline, LedgerlineError } from '@ledgerline/client';

const ASSET = 'EUR/2';
const FEE_PERCENT = 3n;
/** The results that reject a request. */
export const REFUSALS = ['UNKNOWN_HOLD', 'UNKNOWN_PAYMENT', 'LEGACY_PAYMENT', 'TOO_OLD'];

interface Payment {
  readonly from: string;
  readonly to: string;
  readonly cents: bigint;
}

/** The prefix keeps a caller from naming one of the service's own accounts. */
export const accountOf = (name: string): string => `users:${name}`;
export const nameOf = (account: string): string | undefined => /^users:(.*)/.exec(account)?.[1];
const feeOf = (cents: bigint): bigint => (cents * FEE_PERCENT) / 100n;

/** Opens the service's own accounts, which is idempotent, and returns its operations. */
export async function openPayments(ledger: Ledgerline) {
  const accounts = ledger.accounts();
  await accounts.open([
    { id: 'bank', asset: ASSET, min: null },
    { id: 'fees', asset: ASSET },
  ]);

  return {
    /** The first deposit opens the account. */
    deposit: (key: string, request: Omit<Payment, 'from'>) =>
      decide('deposit.v1', key, request, async (decision) => {
        const to = accountOf(request.to);
        decision.open({ id: to, asset: ASSET }).transfer({ from: 'bank', to, amount: request.cents });
        return 'paid';
      }),

    /** Between two users: free of charge, and not refundable. */
    async transfer(key: string, { from, to, cents }: Payment) {
      await accounts.transfer({ type: 'transfer.v1', key, from: accountOf(from), to: accountOf(to), amount: cents });
      return 'paid';
    },

    /** The account `giftCard` pays as much as it can, and `from` pays the rest. */
    pay: (key: string, request: Payment & { readonly giftCard?: string | undefined }) =>
      decide('payment.v1', key, request, async (decision) => {
        const { giftCard, cents: amount } = request;
        const [from, to] = [accountOf(request.from), accountOf(request.to)];
        if (giftCard === undefined) decision.transfer({ from, to, amount });
        else decision.transfer({ sources: [{ account: accountOf(giftCard) }, { account: from }], to, amount });
        decision.transfer({ from: to, to: 'fees', amount: feeOf(amount) });
        return 'paid';
      }),

    hold: (key: string, request: Payment & { readonly expiresInMs?: number | undefined }) =>
      decide('hold.v1', key, request, async (decision) => {
        const { from, to, cents, expiresInMs = 7 * 24 * 3_600_000 } = request;
        decision.hold({ id: key, from: accountOf(from), to: accountOf(to), amount: cents, expiresInMs });
        return 'held';
      }),

    /** Pays `cents`, by default the whole hold, and releases the rest. */
    capture: (key: string, request: { readonly hold: string; readonly cents?: bigint | undefined }) =>
      decide('capture.v1', key, request, async (decision) => {
        const hold = await retained(decision, accounts.getHold(request.hold));
        if (hold === undefined || nameOf(hold.to) === undefined) return decision.refuse('UNKNOWN_HOLD');
        const amount = 'cents' in request ? request.cents : hold.amount;
        if (amount === undefined) throw new TypeError('`cents` is undefined: omit it to capture the whole hold');
        decision.capture({ hold: request.hold, amount }).transfer({ from: hold.to, to: 'fees', amount: feeOf(amount) });
        return 'paid';
      }),

    async release(key: string, { hold }: { readonly hold: string }) {
      await accounts.release({ type: 'release.v1', key, hold });
      return 'released';
    },

    /** Returns `cents`, by default all that is left. The payee gets that share of the fee back. */
    refund: (key: string, request: { readonly payment: string; readonly cents?: bigint | undefined }) =>
      decide('refund.v1', key, request, async (decision) => {
        const payment = await retained(decision, accounts.transaction(request.payment));
        if (payment?.type !== 'payment.v1' && payment?.type !== 'capture.v1') decision.refuse('UNKNOWN_PAYMENT');
        // This account exists only if a plain transfer has refunded the payment.
        if ((await accounts.get(`refunded:${request.payment}`)) !== undefined) decision.refuse('LEGACY_PAYMENT');
        // Without its record, a legacy instance cannot refund the payment again.
        const record = `payments/${request.payment}`;
        if ((await decision.get(record)) !== undefined) decision.delete(record);
        decision.reverse({ of: request.payment, ...('cents' in request && { amount: request.cents }) });
        return 'refunded';
      }),
  };

  /** `transact` compares a retry by its `request`, so it gets the first result even after the fee has changed. */
  async function decide(type: string, key: string, request: object, run: (decision: Decision) => Promise<string>): Promise<string> {
    return (await ledger.transact({ type, key, request }, run)).value;
  }
}

/** Refuses a request whose hold or payment is compacted. A retry still gets its first result. */
async function retained<Result>(decision: Decision, read: Promise<Result>): Promise<Result> {
  try {
    return await read;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') decision.refuse('TOO_OLD');
    throw error;
  }
}
