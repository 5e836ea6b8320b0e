// Runs the recipe for escrow with concurrent callers, and kills the leader while they pay.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { fundOrder, payFromOrder, refundOrder } from '../../../client-sdk/examples/recipes/escrow.ts';
import { leaderOf, startCluster } from '../../support/processes.ts';
import { funded } from '../../support/recipe-scenarios.ts';

const USERS = ['ann', 'ben', 'cat', 'dan'];
const [CALLERS, CALLS] = [16, 20];
/** The leader is killed after this many calls, when no order is exhausted yet. */
const CALLS_BEFORE_KILL = 40;

type Call = (ledger: Ledgerline, call: { id: string; user: string }) => Promise<unknown>;

/** Makes every call, and then repeats it, which must have the same result. Returns the number of successes. */
async function callThroughKill(context: TestContext, setUp: (ledger: Ledgerline) => Promise<unknown>, call: Call) {
  const cluster = await startCluster(context);
  const connect = () => Ledgerline.connect(cluster.url, { deadlineMs: 60_000 });
  const clients = [await connect(), await connect()] as const;
  context.after(() => Promise.all(clients.map((client) => client.close())));
  await setUp(clients[0]);
  const leader = await leaderOf(cluster);
  let calls = 0;
  const runCaller = async (caller: number, ledger: Ledgerline) => {
    const results = [];
    for (let at = 0; at < CALLS; at++) {
      const result = call(ledger, { id: `${caller}:${at}`, user: USERS[at % USERS.length] ?? '' });
      const killed = ++calls === CALLS_BEFORE_KILL && cluster.kill(leader);
      results.push((await Promise.all([result, killed]))[0]);
    }
    return results;
  };
  const runAll = async (shift: number) =>
    (await Promise.all(Array.from({ length: CALLERS }, (_, at) => runCaller(at, clients[(at + shift) % 2] ?? assert.fail())))).flat();
  const results = await runAll(0);
  assert.equal(cluster.isRunning(leader), false);
  assert.deepEqual(await runAll(1), results);
  return { ledger: clients[0], successes: results.filter((result) => result === 'ok').length };
}

const wallets = (amount: bigint) => Object.fromEntries(USERS.map((user) => [`wallets:${user}`, amount]));

test('each order in escrow pays exactly its own money through a leader kill', async (context) => {
  const setUp = async (ledger: Ledgerline) => {
    const sellers = Object.fromEntries(USERS.map((user) => [`sellers:${user}`, 0n]));
    await funded({ ...wallets(50n), ...sellers, 'wallets:other': 1000n, escrow: 0n })(ledger.accounts());
    for (const id of [...USERS, 'other']) await fundOrder(ledger, { id, order: id, buyer: id, amount: id === 'other' ? 1000n : 50n });
  };
  const { ledger, successes } = await callThroughKill(context, setUp, (ledger, { id, user }) => {
    const part = { id, order: user, amount: 1n };
    const step = id.startsWith('1') ? refundOrder(ledger.accounts(), part) : payFromOrder(ledger, { ...part, seller: user });
    return step.then(
      () => 'ok',
      (error) => (LedgerlineError.is(error) && error.code === 'DECLINED' ? error.reason : Promise.reject(error)),
    );
  });
  assert.equal(successes, 50 * USERS.length);
  for (const user of USERS) {
    const [buyer, seller] = await ledger.accounts().get([`wallets:${user}`, `sellers:${user}`]);
    assert.equal((buyer?.balance ?? 0n) + (seller?.balance ?? 0n), 50n, user);
  }
  const escrow = await ledger.accounts().get('escrow');
  assert.deepEqual([escrow?.balance, escrow?.available], [1000n, 0n]);
});
