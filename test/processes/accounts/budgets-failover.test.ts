// Callers in TypeScript and Python race for budgets while leaders are killed. The log must show that no budget was
// passed and no payment with room was declined, and a replay into a restored cluster must end with the same counts.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { type Accounts, type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { Random } from '../../../cmd/shared/random.ts';
import { startGateway } from '../../support/gateway.ts';
import { CLIENT_PYTHON, needs } from '../../support/prerequisites.ts';
import { leaderOf, ready, SETTLE_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { connectTo, reconcile, restorePaused, saveBackup } from '../../support/reconciliation.ts';
import { zoneAtNoon } from '../../support/zone-at-noon.ts';

const CALLERS_PER_LANGUAGE = 32;
const KILLS = 3;
const CARDS = ['card-0', 'card-1', 'card-2', 'card-3'];
const PRICE_MAX = 40;
/** What the test adds to the budgets at a time. The cards can together spend more than their family. */
const STEPS = new Map([['family', 3_000n], ...CARDS.map((id, at) => [id, 500n * BigInt(at + 1)] as const)]);
const timeZone = zoneAtNoon();

/** Does what `pay` does, until its input ends. */
const PYTHON_CALLERS = `
import random, sys, threading
from concurrent.futures import ThreadPoolExecutor
from ledgerline_client import Declined, Ledgerline
done = threading.Event()
def pay(caller):
    dice, number = random.Random(caller), 0
    with Ledgerline([sys.argv[1]], deadline=${SETTLE_MS / 1000}) as ledger:
        while not done.is_set():
            number += 1
            key, amount = f"python-{caller}-{number}", dice.randint(1, ${PRICE_MAX})
            leg = dict(from_=dice.choice(${JSON.stringify(CARDS)}), to="shop", amount=amount)
            try:
                if dice.random() < 0.5:
                    ledger.transfer(key=key, **leg)
                else:
                    ledger.hold(key=key, id=key, **leg)
                    ledger.capture(key=key + "-end", hold=key, amount=dice.randint(1, amount))
            except Declined as decline:
                assert decline.reason == "BUDGET_EXCEEDED", decline.reason
                done.wait(0.2)
with ThreadPoolExecutor(${CALLERS_PER_LANGUAGE}) as pool:
    results = pool.map(pay, range(${CALLERS_PER_LANGUAGE}))
    sys.stdin.read()
    done.set()
    list(results)
`;

async function pay(accounts: Accounts, caller: number, signal: AbortSignal): Promise<void> {
  const random = new Random(caller);
  for (let number = 1; !signal.aborted; number++) {
    const [key, amount] = [`typescript-${caller}-${number}`, random.integer(1, PRICE_MAX)];
    const leg = { key, from: random.pick(CARDS), to: 'shop', amount: BigInt(amount) };
    const end = { key: `${key}-end`, hold: key };
    try {
      if (random.chance(0.5)) await accounts.transfer(leg);
      else {
        await accounts.hold({ ...leg, id: key });
        await (random.chance(0.3) ? accounts.release(end) : accounts.capture({ ...end, amount: BigInt(random.integer(1, amount)) }));
      }
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'DECLINED' || error.reason !== 'BUDGET_EXCEEDED') throw error;
      await setTimeout(200);
    }
  }
}

/** Recounts the budgets from the log, and checks every payment and decline. */
class Recount {
  readonly used = new Map([...STEPS.keys()].map((id) => [id, 0n]));
  /** The last offset of each language's payments and declines, and of the declines by a family or a card. */
  readonly lastOffsets = new Map<string, number>();
  readonly #amounts = new Map<string, bigint>();
  #offset = 0;

  async catchUp(ledger: Ledgerline): Promise<void> {
    const to = await ledger.committedOffset();
    if (to === this.#offset) return;
    for await (const transaction of ledger.tail({ from: this.#offset + 1, to, declined: true })) {
      const { offset, key, declined, changed = [], legs = [], holds = [] } = transaction;
      const [language] = 'named' in key ? Buffer.from(key.named).toString().split('-') : [];
      for (const { id, budget } of changed) this.#amounts.set(id, budget?.day ?? 0n);
      const [hold] = holds;
      if (declined !== undefined) {
        const { account = '', amount = 0n } = declined;
        assert.ok(amount > this.#roomOf(account), `offset ${offset} declines ${amount}, but ${account} has room`);
        this.lastOffsets.set(`${language} is declined`, offset).set(`${account.split('-')[0]} declines`, offset);
      }
      const payment = hold ?? legs[0];
      if (payment === undefined) continue;
      this.lastOffsets.set(`${language} pays`, offset);
      for (const owner of [payment.from, 'family']) {
        const change = hold === undefined || hold.state === 'open' ? payment.amount : -hold.amount;
        this.used.set(owner, (this.used.get(owner) ?? 0n) + change);
        assert.ok(this.#roomOf(owner) >= 0n, `offset ${offset} passes the budget of ${owner}`);
      }
    }
    this.#offset = to;
  }

  #roomOf(owner: string): bigint {
    return (this.#amounts.get(owner) ?? 0n) - (this.used.get(owner) ?? 0n);
  }
}

async function usedIn(ledger: Ledgerline): Promise<Map<string, bigint | undefined>> {
  const accounts = await ledger.accounts().get([...STEPS.keys()]);
  return new Map(accounts.map((account) => [account?.id ?? '', account?.budgetUsed?.day]));
}

test('64 callers in two languages keep to budgets through three leader kills', {
  timeout: 600_000,
  skip: needs('httpx'),
}, async (context) => {
  const cluster = await startCluster(context, { nodes: 3 });
  const ledger = await connectTo(context, cluster, { reconcile: false, defaultDeadlineMs: SETTLE_MS });
  const accounts = ledger.accounts();
  const common = { asset: 'EUR/2', min: null };
  await accounts.open([
    ...['shop', 'family'].map((id) => ({ id, ...common })),
    ...CARDS.map((id) => ({ id, ...common, budgetGroups: ['family'] })),
  ]);
  let steps = 0n;
  const raiseBudgets = (): Promise<unknown> => {
    const raise = ledger.begin({ type: 'raise', key: `raise-${++steps}` });
    for (const [id, step] of STEPS) raise.update({ id, budget: { day: step * steps, timeZone } });
    return raise.commit();
  };
  await raiseBudgets();
  const backup = await saveBackup(cluster, join(await temporaryDirectory(context), 'backup'));

  const { http } = await startGateway(context, cluster);
  const env = { ...process.env, PYTHONPATH: 'client-sdk/python/src', PYTHONDONTWRITEBYTECODE: '1' };
  const python = spawn(CLIENT_PYTHON, ['-c', PYTHON_CALLERS, http], { env, stdio: ['pipe', 'inherit', 'inherit'] });
  const exited = once(python, 'close');
  const stop = new AbortController();
  context.after(() => {
    stop.abort();
    python.kill('SIGKILL');
  });
  const callers = Promise.all(Array.from({ length: CALLERS_PER_LANGUAGE }, (_, caller) => pay(accounts, caller, stop.signal)));
  const recount = new Recount();
  const untilSeen = async (events: readonly string[], meanwhile?: () => Promise<unknown>): Promise<void> => {
    const since = await ledger.committedOffset();
    const hasSeen = async (): Promise<boolean> => {
      await meanwhile?.();
      await recount.catchUp(ledger);
      return events.every((event) => (recount.lastOffsets.get(event) ?? 0) > since);
    };
    await Promise.race([callers, until(events.join(', '), hasSeen, SETTLE_MS)]);
  };
  for (let kill = 0; kill < KILLS; kill++) {
    await untilSeen(['python pays', 'typescript pays'], raiseBudgets);
    const leader = await leaderOf(cluster);
    // Payments are in flight, and the next leader has to stop them.
    await raiseBudgets();
    await cluster.kill(leader, 'SIGKILL');
    await untilSeen(['python is declined', 'typescript is declined', 'family declines']);
    cluster.startNode(leader);
    await ready(cluster, { everyNode: true });
  }
  stop.abort();
  python.stdin.end();
  assert.deepEqual((await Promise.all([exited, callers]))[0], [0, null]);
  await recount.catchUp(ledger);
  assert.ok(recount.lastOffsets.has('card declines'));
  assert.deepEqual(await usedIn(ledger), recount.used);

  await cluster.stop('SIGKILL');
  const { cluster: restored } = await restorePaused(context, backup);
  const { code, next } = await reconcile(restored, ...cluster.ids().map((id) => cluster.dataDirectory(id)), '--apply', '--yes');
  assert.equal(code, 0, next.text);
  assert.deepEqual(await usedIn(await connectTo(context, restored)), recount.used);
});
