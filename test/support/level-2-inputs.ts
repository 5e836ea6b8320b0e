// The calls that only strict level 2 refuses. They use nothing that version 0.4.0 lacks.
import type { Ledgerline } from '@ledgerline/client';
import { listOf } from './account-history.ts';

export const PAY = { from: 'bank', to: 'shop', amount: 1n };

/** Prepares an empty ledger, and returns the calls by name. Each succeeds if they run in order. */
export async function level2Inputs(ledger: Ledgerline): Promise<Record<'keys' | 'times', Record<string, () => Promise<unknown>>>> {
  const accounts = ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  for (const key of ['h1', 'h2', 'h3', 'h4']) await accounts.hold({ ...PAY, key });
  for (const key of ['t1', 't2']) await accounts.transfer({ ...PAY, key });
  const unset = new Date('0001-01-01T00:00:00Z');
  /** The first item of a list never takes the fast path. */
  const second = async (item: { key: string; effectiveAt?: Date }) => {
    const [, result] = await accounts.transferMany([{ key: 't1' }, item].map((one) => ({ ...PAY, ...one })));
    if (!result?.ok) throw result?.error;
  };
  const keys = {
    transfer: () => accounts.transfer({ ...PAY, key: 'shop:fee:undefined' }),
    transferMany: () => second({ key: 'null' }),
    bytes: () => accounts.transfer({ ...PAY, key: Buffer.from('gebühr_NaN_1') }),
    open: () => accounts.open({ id: 'other', asset: 'EUR/2' }, { key: 'open/null' } as object),
    update: () => accounts.update({ key: 'update.null', id: 'other', max: 1n }),
    hold: () => accounts.hold({ ...PAY, key: 'undefined-hold' }),
    adjust: () => accounts.adjust({ key: 'adjust NaN', hold: 'h1', by: 1n }),
    capture: () => accounts.capture({ key: '["capture",null]', hold: 'h1' }),
    release: () => accounts.release({ key: 'release:null', hold: 'h2' }),
    reverse: () => accounts.reverse({ key: 'reverse:null', of: 't1' }),
    submit: () => ledger.submit({ key: 'submit:null', type: 'a', data: '' }),
    begin: () => ledger.begin({ key: 'begin:null', type: 'a' }).transfer(PAY).commit(),
    transact: () => ledger.transact({ key: 'transact:null', type: 'a' }, () => 1),
    pay: async () => {
      await using transfers = ledger.transfers({ debit: () => true, credit: () => true });
      await transfers.pay({ ...PAY, key: 'pay:null', amount: '1' });
    },
  };
  const times = {
    transfer: () => accounts.transfer({ ...PAY, key: 'a', effectiveAt: unset }),
    transferMany: () => second({ key: 'b', effectiveAt: new Date('0001-01-01T00:00:00-08:00') }),
    hold: () => accounts.hold({ ...PAY, key: 'c', expiresAt: unset }),
    adjust: () => accounts.adjust({ key: 'd', hold: 'h3', by: 1n, expiresAt: unset }),
    capture: () => accounts.capture({ key: 'e', hold: 'h4', effectiveAt: unset }),
    reverse: () => accounts.reverse({ key: 'f', of: 't2', effectiveAt: unset }),
    begin: async () => ledger.begin({ key: 'g', type: 'a', effectiveAt: unset }).transfer(PAY).commit(),
    transact: () => ledger.transact({ key: 'h', type: 'a' }, (decision) => void decision.hold({ ...PAY, id: 'h', expiresAt: unset })),
    closePeriod: () => accounts.closePeriod({ key: 'i', before: unset }),
    asOf: () => accounts.totals({ asOf: unset }),
    effectiveBefore: () => accounts.get('shop', { effectiveBefore: unset }),
    statement: async () => listOf(accounts.statement('shop', { until: unset })),
    search: async () => listOf(accounts.transactions({ until: unset })),
    tail: async () => listOf(ledger.tail({ since: unset.getTime(), to: 1 })),
    offsetAt: () => ledger.offsetAt(unset),
  };
  return { keys, times };
}
