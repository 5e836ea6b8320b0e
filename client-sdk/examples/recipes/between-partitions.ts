// The code of docs/recipes/between-partitions.md: pays between accounts of two partitions through clearing accounts.
import { hash } from 'node:crypto';
import {
  type Accounts,
  type CommittedTransaction,
  type Ledgerline,
  LedgerlineError,
  type Store,
} from '@ledgerline/client';
import { z } from 'zod';

const customer = z.string().regex(/^(?!clearing:)[\w:.-]{1,256}$/);
export const types = {
  'remittance.v1': z.object({ id: z.string(), from: customer, to: customer, toPartition: z.number().int().min(1) }),
};
type Ledger = Ledgerline<typeof types>;
type Payment = z.infer<(typeof types)['remittance.v1']> & { fromPartition: number; amount: bigint };

const clearing = (peer: number) => `clearing:${peer}`;
const partitionsOf = (ledger: Ledger) => Array.from({ length: ledger.partitions }, (_, at) => at + 1);
const suspenseStep = (attempt: number) => `suspense${attempt || ''}`;

/** Idempotency keys are unique only within a partition, so the digest includes the payer's. */
function keyOf(step: string, fromPartition: number, id: string) {
  return `${step}:${hash('sha256', `${fromPartition}:${id}`, 'base64url')}`;
}

export async function openClearing(ledger: Ledger, asset: string) {
  const all = partitionsOf(ledger);
  for (const partition of all) {
    const peers = all.filter((peer) => peer !== partition).map((peer) => ({ id: clearing(peer), asset, min: null }));
    await ledger.accounts({ partition }).open([...peers, { id: 'suspense', asset }]);
  }
}

/** Step 1. Rejects with DECLINED if the payer has insufficient funds, or `toPartition` has no clearing account. */
export async function send(ledger: Ledger, { fromPartition, amount, ...payload }: Payment) {
  const debit = { key: keyOf('debit', fromPartition, payload.id), type: 'remittance.v1' as const, payload };
  const leg = { from: payload.from, to: clearing(payload.toPartition), amount };
  await ledger.accounts({ partition: fromPartition }).transfer({ ...debit, ...leg });
}

/** Steps 2 and 3. Run it in every instance of the service. */
export function settle(ledger: Ledger, store: Store<unknown>) {
  return ledger.consume({
    name: 'remittances',
    store,
    types: ['remittance.v1'],
    accounts: partitionsOf(ledger).map(clearing),
    concurrency: 64,
    handle: async (transaction, { signal }) => {
      const { partition, offset } = transaction;
      const payment = paymentOf(transaction);
      if (payment === undefined) return console.error(`partition ${partition}, offset ${offset}: not a remittance`);
      const { id, from, to, toPartition, amount } = payment;
      const post = (step: string, where: number, leg: { from: string; to: string; replaces?: string[] }) =>
        postStep(ledger.accounts({ partition: where }), { key: keyOf(step, partition, id), ...leg, amount, signal });
      // A restore can lose the decline of a credit, and keep the refund that followed it.
      if ((await returnOf(ledger, partition, id)) !== undefined) return;
      const back = clearing(toPartition);
      if ((await post('credit', toPartition, { from: clearing(partition), to })) === undefined) return;
      let failure = await post('refund', partition, { from: back, to: from });
      const earlier: string[] = [];
      // A failure is permanent under its key. Skip the attempts that earlier calls made, and make one more.
      for (let attempt = 0; failure !== undefined; attempt++) {
        if (failure.code !== 'KEY_REUSED') earlier.push(String(failure.key));
        const replaces = earlier.slice(-256);
        failure = await post(suspenseStep(attempt), partition, { from: back, to: 'suspense', replaces });
        if (failure?.code === 'DECLINED' && !failure.duplicate) throw failure;
      }
    },
  });
}

/** Any caller can write any type and payload. Grants restrict only keys and legs, so these must confirm the payload. */
function paymentOf({ partition, key, legs = [], data }: CommittedTransaction) {
  if (key === undefined) throw new Error('the grant hides the key of this transaction: add its prefix to `readKeys`');
  const payload = payloadOf(data);
  const [leg] = legs;
  if (payload === undefined || leg === undefined || legs.length > 1) return undefined;
  const name = 'named' in key ? Buffer.from(key.named).toString() : undefined;
  if (name !== keyOf('debit', partition, payload.id)) return undefined;
  if (leg.from !== payload.from || leg.to !== clearing(payload.toPartition)) return undefined;
  return { ...payload, amount: leg.amount };
}

function payloadOf(data: Uint8Array) {
  try {
    return types['remittance.v1'].parse(JSON.parse(Buffer.from(data).toString()));
  } catch {
    return undefined;
  }
}

/** Returns the error if the step can never post. After any other error it may have posted, so the consumer retries. */
async function postStep(accounts: Accounts, step: Parameters<Accounts['transfer']>[0] & { key: string }) {
  try {
    await accounts.transfer(step);
    return undefined;
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    if (error.code === 'DECLINED' || error.code === 'VOID') return error;
    if (error.code === 'KEY_REUSED' && error.duplicate) return undefined;
    if (error.code === 'KEY_REUSED' && (await hasPosted(accounts, step.key)) === false) return error;
    throw error;
  }
}

/** Whether money left a clearing account under this key. Returns `undefined` if the key is unused. */
async function hasPosted(accounts: Accounts, key: string) {
  const found = await accounts.transaction(key);
  return found && found.status === 'committed' && found.legs.some(({ from }) => /^clearing:\d+$/.test(from));
}

/** Where the money went after a failed credit, or `undefined` if it has not been returned. */
async function returnOf(ledger: Ledger, partition: number, id: string) {
  const accounts = ledger.accounts({ partition });
  if (await hasPosted(accounts, keyOf('refund', partition, id))) return 'refunded';
  for (let attempt = 0; ; attempt++) {
    const isPosted = await hasPosted(accounts, keyOf(suspenseStep(attempt), partition, id));
    if (isPosted) return 'in suspense';
    if (isPosted === undefined) return undefined;
  }
}

export async function statusOf(ledger: Ledger, { id, fromPartition, toPartition }: Payment) {
  if (await hasPosted(ledger.accounts({ partition: toPartition }), keyOf('credit', fromPartition, id))) return 'paid';
  const debit = await ledger.accounts({ partition: fromPartition }).transaction(keyOf('debit', fromPartition, id));
  if (debit?.status !== 'committed') return 'not sent';
  return (await returnOf(ledger, fromPartition, id)) ?? 'in flight';
}
