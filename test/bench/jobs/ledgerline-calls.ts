// Ledgerline in the rows of reads and `transact`.
import assert from 'node:assert/strict';
import { Agent, get, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import type { Accounts } from '@ledgerline/client';
import { startGateway } from '../../support/gateway.ts';
import type { CleanupScope } from '../../support/processes.ts';
import { idOf, openAccounts, transferOf, withTransact } from '../transfers/ledgerline.ts';
import { type Sdk, startConnected } from '../transfers/systems.ts';
import { balanceJob, orderCount, orderLeg, type Reads, readJobs, transactJobs } from './calls.ts';
import { type Jobs, type Sizes, settle } from './job.ts';
import { payAll } from './pay-all.ts';

export async function ledgerlineCalls(scope: CleanupScope, sizes: Sizes, sdk: Sdk): Promise<Jobs> {
  const { ledger, pids, url } = await startConnected(scope, {}, sdk);
  const [reads, state, gateway] = await Promise.all([
    withOrders(ledger.accounts(), sizes),
    withTransact(ledger, pids),
    startGateway(scope, url),
  ]);
  await settle(pids);
  return { ...readJobs(reads, sizes), 'http-balance-1': balanceJob(httpBalance(gateway.http), sizes, 1), ...transactJobs(state, sizes) };
}

/** Opens the accounts, and pays the orders. */
export async function withOrders(accounts: Accounts, sizes: Sizes): Promise<Reads> {
  await openAccounts(accounts);
  await payAll(accounts, orderCount(sizes), (order) => ({
    ...transferOf(`order-${order}`, [orderLeg(order)]),
    tags: { order: `${order}` },
  }));
  return {
    balance: async (customer) => Number((await accounts.get(idOf(customer)))?.balance),
    byKey: async (order) => Number((await accounts.transaction(`order-${order}`))?.legs[0]?.amount),
    async byTag(order) {
      const amounts = [];
      for await (const { legs } of accounts.transactions({ tags: { order: `${order}` }, limit: 1 })) amounts.push(Number(legs[0]?.amount));
      return amounts;
    },
    async statement(customer, limit) {
      const amounts = [];
      for await (const { amount } of accounts.statement(idOf(customer), { newestFirst: true, limit })) amounts.push(-Number(amount));
      return amounts;
    },
  };
}

function httpBalance(gateway: string): Reads['balance'] {
  const agent = new Agent({ keepAlive: true });
  return async (customer) => {
    const url = `${gateway}/v1/accounts/${encodeURIComponent(idOf(customer))}`;
    const response = await new Promise<IncomingMessage>((resolve, reject) => get(url, { agent }, resolve).on('error', reject));
    assert.equal(response.statusCode, 200);
    return Number(((await json(response)) as { readonly balance: string }).balance);
  };
}
