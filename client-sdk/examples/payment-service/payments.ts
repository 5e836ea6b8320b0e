// The business logic of the payment service. The cluster keeps the balances and enforces every limit. Each write takes
// the caller's idempotency key, which is also the id of the payment or hold that it creates.
import type { Decision, Ledgerline } from '@ledgerline/client';

const ASSET = 'EUR/2';
/** The asset of the accounts that count refunds. It is not money. */
const REFUNDS = 'REFUNDED-EUR/2';
const FEE_PERCENT = 3n;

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
    { id: 'refunds', asset: REFUNDS, min: null },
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

    pay: (key: string, request: Payment) =>
      decide('payment.v1', key, request, async (decision) => {
        decision.transfer({ from: accountOf(request.from), to: accountOf(request.to), amount: request.cents });
        return completePayment(decision, key, request);
      }),

    hold: (key: string, request: Payment & { readonly expiresInMs?: number | undefined }) =>
      decide('hold.v1', key, request, async (decision) => {
        const { from, to, cents, expiresInMs = 7 * 24 * 3_600_000 } = request;
        decision.hold({ id: key, from: accountOf(from), to: accountOf(to), amount: cents, expiresInMs });
        decision.put(`holds/${key}`, JSON.stringify({ from, to, cents: `${cents}` }));
        return 'held';
      }),

    /** Pays `cents`, by default the whole hold, and releases the rest. */
    capture: (key: string, request: { readonly hold: string; readonly cents?: bigint | undefined }) =>
      decide('capture.v1', key, request, async (decision) => {
        const { from, to, cents: held } = JSON.parse((await decision.text(`holds/${request.hold}`)) ?? decision.refuse('UNKNOWN_HOLD'));
        const cents = request.cents ?? BigInt(held);
        decision.capture({ hold: request.hold, amount: cents });
        return completePayment(decision, key, { from, to, cents });
      }),

    async release(key: string, { hold }: { readonly hold: string }) {
      await accounts.release({ type: 'release.v1', key, hold });
      return 'released';
    },

    /** Returns `cents`, by default the whole payment. Only a full refund also returns the fee to the payee. */
    refund: (key: string, request: { readonly payment: string; readonly cents?: bigint | undefined }) =>
      decide('refund.v1', key, request, async (decision) => {
        const paid = JSON.parse((await decision.text(`payments/${request.payment}`)) ?? decision.refuse('UNKNOWN_PAYMENT'));
        const cents = request.cents ?? BigInt(paid.cents);
        // This account counts the refunds of the payment. Its `max` declines any excess with LIMIT_EXCEEDED.
        const refunded = `refunded:${request.payment}`;
        decision.open({ id: refunded, asset: REFUNDS, max: paid.cents }).transfer({ from: 'refunds', to: refunded, amount: cents });
        if (cents === BigInt(paid.cents)) decision.transfer({ from: 'fees', to: accountOf(paid.to), amount: paid.fee });
        decision.transfer({ from: accountOf(paid.to), to: accountOf(paid.from), amount: cents });
        return 'refunded';
      }),
  };

  /** `transact` compares a retry by its `request`, so it gets the first result even after the fee has changed. */
  async function decide(type: string, key: string, request: object, run: (decision: Decision) => Promise<string>): Promise<string> {
    return (await ledger.transact({ type, key, request }, run)).value;
  }
}

/** Charges the fee to the payee, and stores the record that a refund needs, atomically with the payment. */
function completePayment(decision: Decision, id: string, { from, to, cents }: Payment): string {
  const fee = feeOf(cents);
  decision.transfer({ from: accountOf(to), to: 'fees', amount: fee });
  decision.put(`payments/${id}`, JSON.stringify({ from, to, cents: `${cents}`, fee: `${fee}` }));
  return 'paid';
}
