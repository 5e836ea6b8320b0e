// TigerBeetle in the transfer benchmark: three replicas of the server that TIGERBEETLE_BIN names, and its own client.
// The legs of a payment are linked transfers, and an account's flag refuses an overdraft.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomFillSync } from 'node:crypto';
import { join } from 'node:path';
import {
  AccountFlags,
  type Client,
  CreateAccountStatus,
  CreateTransferStatus,
  createClient,
  id,
  type Transfer,
  TransferFlags,
} from 'tigerbeetle-node';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { ServerProcess } from '../../support/brokers/broker.ts';
import { type CleanupScope, temporaryDirectory } from '../../support/processes.ts';
import { ACCOUNTS, type Answer, FUNDS, type Leg, type PaymentSystem } from './workloads.ts';

const REPLICAS = 3;
const GRID_CACHE = '256MiB';
/** The most events in one request. */
const REQUEST_EVENTS_MAX = 8_189;
/** It funds the other accounts, so it has no limit. */
const BANK = ACCOUNTS;
const UNUSED = { user_data_128: 0n, user_data_64: 0n, user_data_32: 0, ledger: 1, code: 1, timestamp: 0n };
const ANSWERS: ReadonlyMap<CreateTransferStatus, Answer> = new Map([
  [CreateTransferStatus.created, 'paid'],
  [CreateTransferStatus.exceeds_credits, 'declined'],
  [CreateTransferStatus.exists, 'repeat'],
  [CreateTransferStatus.id_already_failed, 'repeat'],
]);

/** TigerBeetle recommends ascending ids. Ledgerline hashes every key, so it always does the work of random ones. */
export type IdOrder = 'ascending' | 'random';

/** The id 0 is reserved. */
export const accountId = (account: number): bigint => BigInt(account + 1);

export async function startTigerBeetle(scope: CleanupScope, order: IdOrder): Promise<PaymentSystem & { readonly client: Client }> {
  const program = process.env.TIGERBEETLE_BIN;
  if (!program) throw new Error('these rows need TIGERBEETLE_BIN, the path of a server that is no older than tigerbeetle-node');
  const { addresses, pids } = await startReplicas(scope, program);
  const client = createClient({ cluster_id: 0n, replica_addresses: addresses });
  scope.after(async () => client.destroy());
  const nextId = order === 'ascending' ? id : randomIds();
  const send = async (payments: readonly (readonly Leg[])[], newId: () => bigint): Promise<Answer[]> => {
    const transfers: Transfer[] = [];
    const firsts = payments.map((legs) => appendPayment(transfers, legs, newId));
    const results = await client.createTransfers(transfers);
    return firsts.map((at) => answerOf(results[at] ?? assert.fail()));
  };
  const accounts = Array.from({ length: ACCOUNTS }, (_, account) => account);
  const opened = await inRequests([...accounts, BANK], (part) => client.createAccounts(part.map(accountOf)));
  assert(opened.every(({ status }) => status === CreateAccountStatus.created));
  await inRequests(accounts, (part) =>
    send(
      part.map((account) => [[BANK, account, FUNDS]]),
      nextId,
    ),
  );
  /** Only the check of the guards repeats a key, and it pays separately. */
  const idsByKey = new Map<string, readonly bigint[]>();
  const version = execFileSync(program, ['version'], { encoding: 'utf8' }).replace('TigerBeetle', '').trim();
  return {
    client,
    name: `TigerBeetle, ${order} ids`,
    description: `${version}; ${REPLICAS} replicas, each with ${GRID_CACHE} of grid cache; one client, without TLS`,
    pids,
    async pay(key, legs) {
      const ids = [...(idsByKey.get(key) ?? legs.map(() => nextId()))];
      idsByKey.set(key, [...ids]);
      return (await send([legs], () => ids.shift() ?? 0n))[0] ?? assert.fail();
    },
    payMany: (payments) =>
      send(
        payments.map(({ legs }) => legs),
        nextId,
      ),
    async balances() {
      const found = await inRequests(accounts.map(accountId), (ids) => client.lookupAccounts(ids));
      return found.map(({ credits_posted, debits_posted }) => Number(credits_posted - debits_posted));
    },
  };
}

async function startReplicas(scope: CleanupScope, program: string): Promise<{ readonly addresses: string[]; readonly pids: number[] }> {
  const directory = await temporaryDirectory(scope);
  const addresses = (await freePorts(REPLICAS)).map((port) => `127.0.0.1:${port}`);
  const starts = addresses.map(async (_, replica) => {
    const file = join(directory, `${replica}.tigerbeetle`);
    execFileSync(program, ['format', '--cluster=0', `--replica=${replica}`, `--replica-count=${REPLICAS}`, file], { stdio: 'pipe' });
    const server = new ServerProcess(scope, [program, 'start', `--addresses=${addresses}`, `--cache-grid=${GRID_CACHE}`, file]);
    await server.start(() => server.log.includes('listening on'));
    return server.pid ?? assert.fail();
  });
  return { addresses, pids: await Promise.all(starts) };
}

function answerOf({ status }: { readonly status: CreateTransferStatus }): Answer {
  return ANSWERS.get(status) ?? assert.fail(`TigerBeetle answered ${CreateTransferStatus[status]}`);
}

function accountOf(account: number) {
  const flags = account === BANK ? AccountFlags.none : AccountFlags.debits_must_not_exceed_credits;
  return {
    ...UNUSED,
    id: accountId(account),
    debits_pending: 0n,
    debits_posted: 0n,
    credits_pending: 0n,
    credits_posted: 0n,
    reserved: 0,
    flags,
  };
}

/** Returns the position of the first leg, whose result is that of the payment. */
export function appendPayment(transfers: Transfer[], legs: readonly Leg[], newId: () => bigint): number {
  // A literal without a spread keeps the cost of the client low.
  for (const [at, [from, to, amount]] of legs.entries())
    transfers.push({
      id: newId(),
      debit_account_id: accountId(from),
      credit_account_id: accountId(to),
      amount: BigInt(amount),
      pending_id: 0n,
      user_data_128: 0n,
      user_data_64: 0n,
      user_data_32: 0,
      timeout: 0,
      ledger: 1,
      code: 1,
      flags: at < legs.length - 1 ? TransferFlags.linked : TransferFlags.none,
      timestamp: 0n,
    });
  return transfers.length - legs.length;
}

function randomIds(): () => bigint {
  const words = new BigUint64Array(4096);
  let used = words.length;
  return () => {
    if (used === words.length) randomFillSync(words);
    used = (used % words.length) + 2;
    return ((words[used - 2] ?? 0n) << 64n) | (words[used - 1] ?? 0n);
  };
}

export async function inRequests<Event, Result>(
  events: readonly Event[],
  request: (part: Event[]) => Promise<Result[]>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let at = 0; at < events.length; at += REQUEST_EVENTS_MAX)
    results.push(...(await request(events.slice(at, at + REQUEST_EVENTS_MAX))));
  return results;
}
