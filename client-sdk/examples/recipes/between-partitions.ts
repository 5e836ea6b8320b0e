// The code of docs/recipes/between-partitions.md: pays between accounts of two partitions through clearing accounts.
import { hash } from 'node:crypto';
import { type Ledgerline, LedgerlineError, type Store } from '@ledgerline/client';
import { z } from 'zod';

const customer = z.string().regex(/^(?!clearing:)[\w:.-]{1,256}$/);
export const types = {
  'remittance.v1': z.object({ id: z.string(), from: customer, to: customer, toPartition: z.number().int().min(1) }),
};
type Ledger = Ledgerline<typeof types>;
type Payment = z.infer<(typeof types)['remittance.v1']> & { fromPartition: number; amount: bigint };

const clearing = (peer: number) => `clearing:${peer}`;
const suspenseStep = (attempt: number) => `suspense${attempt || ''}`;

/** Idempotency keys are unique only within a partition, so the digest includes the payer's. */
function keyOf(step: string, fromPartition: number, id: string) {
  return `${step}:${hash('sha256', `${fromPartition}:${id}`, 'base64url')}`;
}

export async function openClearing(ledger: Ledger, asset: string) {
  const all = Array.from({ length: ledger.partitions }, (_, at) => at + 1);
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
    concurrency: 64,
    handle: async ({ partition, legs = [], payload: { id, from, to, toPartition } }, { signal }) => {
      const amount = legs[0]?.amount ?? 0n;
      const post = (step: string, where: number, leg: { from: string; to: string }) => {
        const key = keyOf(step, partition, id);
        return declineOf(ledger.accounts({ partition: where }).transfer({ key, ...leg, amount, signal }));
      };
      const back = clearing(toPartition);
      if ((await post('credit', toPartition, { from: clearing(partition), to })) === undefined) return;
      if ((await post('refund', partition, { from: back, to: from })) === undefined) return;
      // A decline is permanent under its key. Skip the attempts that earlier calls made, and make one more.
      for (let attempt = 0; ; attempt++) {
        const decline = await post(suspenseStep(attempt), partition, { from: back, to: 'suspense' });
        if (decline === undefined) return;
        if (!decline.duplicate) throw decline;
      }
    },
  });
}

/** Only a decline is final. After any other error the write may have committed, so the consumer must retry it. */
async function declineOf(write: Promise<unknown>) {
  try {
    await write;
    return undefined;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'DECLINED') return error;
    throw error;
  }
}

export async function statusOf(ledger: Ledger, { id, fromPartition, toPartition }: Payment) {
  const stateOf = async (step: string, partition: number) =>
    (await ledger.accounts({ partition }).transaction(keyOf(step, fromPartition, id)))?.status;
  if ((await stateOf('credit', toPartition)) === 'committed') return 'paid';
  if ((await stateOf('refund', fromPartition)) === 'committed') return 'refunded';
  for (let attempt = 0; ; attempt++) {
    const state = await stateOf(suspenseStep(attempt), fromPartition);
    if (state === 'committed') return 'in suspense';
    if (state === undefined) return (await stateOf('debit', fromPartition)) === 'committed' ? 'in flight' : 'not sent';
  }
}
