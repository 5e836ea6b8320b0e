// TigerBeetle in the rows of reads. The tag of an order is its `user_data_64`, and its key is an ascending id.
import assert from 'node:assert/strict';
import { AccountFilterFlags, CreateTransferStatus, id, type Transfer } from 'tigerbeetle-node';
import type { CleanupScope } from '../../support/processes.ts';
import { accountId, appendPayment, inRequests, startTigerBeetle } from '../transfers/tigerbeetle.ts';
import { orderCount, orderLeg, type Reads, readJobs } from './calls.ts';
import { type Jobs, type Sizes, settle } from './job.ts';

/** A filter ignores the fields that are zero. */
const ANY = { user_data_128: 0n, user_data_64: 0n, user_data_32: 0, code: 0, timestamp_min: 0n, timestamp_max: 0n };
const NEWEST_FIRST = AccountFilterFlags.debits | AccountFilterFlags.credits | AccountFilterFlags.reversed;

const tagOf = (order: number): bigint => BigInt(order + 1);
const amountsOf = (transfers: readonly Transfer[]): number[] => transfers.map(({ amount }) => Number(amount));

export async function tigerBeetleCalls(scope: CleanupScope, sizes: Sizes): Promise<Jobs> {
  const { client, pids } = await startTigerBeetle(scope, 'ascending');
  const orders: Transfer[] = [];
  for (let order = 0; order < orderCount(sizes); order++) appendPayment(orders, [orderLeg(order)], id);
  for (const [order, transfer] of orders.entries()) transfer.user_data_64 = tagOf(order);
  for (const { status } of await inRequests(orders, (part) => client.createTransfers(part)))
    assert.equal(status, CreateTransferStatus.created);
  await settle(pids);
  const reads: Reads = {
    async balance(customer) {
      const account = (await client.lookupAccounts([accountId(customer)]))[0] ?? assert.fail();
      return Number(account.credits_posted - account.debits_posted);
    },
    byKey: async (order) => Number((await client.lookupTransfers([(orders[order] as Transfer).id]))[0]?.amount),
    byTag: (order) => client.queryTransfers({ ...ANY, user_data_64: tagOf(order), ledger: 0, limit: 1, flags: 0 }).then(amountsOf),
    statement: (customer, limit) =>
      client.getAccountTransfers({ ...ANY, account_id: accountId(customer), limit, flags: NEWEST_FIRST }).then(amountsOf),
  };
  return readJobs(reads, sizes);
}
