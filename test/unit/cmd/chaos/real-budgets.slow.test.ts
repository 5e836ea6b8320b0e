// The checker of budgets accepts what a real node does with random payments and holds, and reports the same log with
// another budget.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { chaosHistory, memoryLedger } from '@ledgerline/client/testing';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import { readHistory } from '../../../../cmd/chaos/record/read-run.ts';
import { Random } from '../../../../cmd/shared/random.ts';
import { transactionJson } from '../../../../rpc/formats/transaction-json.ts';
import { temporaryDirectory } from '../../../support/processes.ts';
import { zoneAtNoon } from '../../../support/zone-at-noon.ts';
import { ValidRun } from './valid-run.ts';

const STEPS = 300;

function ignoreDecline(error: unknown): void {
  if (!LedgerlineError.is(error) || error.code !== 'DECLINED') throw error;
}

test('the checker counts budgets as a real node does', async (context) => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const accounts = ledger.accounts();
  const [common, timeZone] = [{ asset: 'EUR/2', min: null }, zoneAtNoon()];
  await accounts.open([
    { id: 'shop', ...common },
    { id: 'family', ...common, budget: { day: 300n, timeZone } },
    { id: 'ann', ...common, budget: { week: 120n, timeZone }, budgetGroups: ['family'] },
    { id: 'bob', ...common, budgetGroups: ['family'] },
    { id: 'cy', ...common, budget: { month: 20n, timeZone } },
  ]);
  const path = join(await temporaryDirectory(context), 'service.ndjson');
  const history = chaosHistory(path);
  const random = new Random(1);
  const holds = ['none'];
  for (let step = 0; step < STEPS; step++) {
    const [key, hold, amount] = [`step-${step}`, random.pick(holds.slice(-3)), BigInt(random.integer(1, 20))];
    const leg = { from: random.pick(['ann', 'bob', 'cy']), to: 'shop', amount };
    const legs = [{ sources: ['cy', 'shop'].map((account) => ({ account })), to: 'bob', amount }];
    const place = () => history.record({ op: 'hold', key, hold: key, ...leg }, () => accounts.hold({ key, id: key, ...leg }));
    const calls: (() => Promise<unknown>)[] = [
      () => history.record({ op: 'transfer', key, legs: [leg] }, () => accounts.transfer({ key, ...leg })),
      () => accounts.transfer({ key, ...leg, force: true }),
      () => history.record({ op: 'transfer', key, legs }, () => accounts.transfer({ key, legs })),
      () => place().then(() => holds.push(key)),
      () => place().then(() => holds.push(key)),
      () => accounts.adjust({ key, hold, by: random.pick([amount, -amount]) }),
      () => accounts.capture({ key, hold, amount, excess: random.pick(['checked', 'forced'] as const) }),
      () => accounts.capture({ key, hold, amount, keepRest: true }),
      () => accounts.release({ key, hold }),
      () => accounts.reverse({ key, of: `step-${random.integer(0, step) - 1}` }),
    ];
    await random.pick(calls)().catch(ignoreDecline);
  }

  const lines: string[] = [];
  for await (const transaction of ledger.tail({ to: await ledger.committedOffset(), declined: true }))
    lines.push(transactionJson(transaction));
  const final = [];
  for await (const { id, balance, heldDebits } of accounts.list())
    final.push([id, { balance: String(balance), held: String(heldDebits), min: null, max: null }] as const);
  const replicas = [{ node: 'n1', partition: 1, from: 1, to: lines.length, digest: 'd', accounts: Object.fromEntries(final) }];
  const records = new ValidRun(1).finish();
  const calls = await readHistory(path, path, records.problems);
  const anomaliesWith = (day: number): string[] => {
    const log = () => lines.map((line) => line.replace('"day":"300"', `"day":"${day}"`));
    const { checks } = checkEvidence({ ...records, calls, replicas, log });
    const relevant = checks.filter(({ name }) => ['declines', 'conservation', 'limits'].includes(name));
    return [...new Set(relevant.flatMap(({ violations }) => violations.map(({ anomaly }) => anomaly)))];
  };
  assert.deepEqual([300, 250, 600].map(anomaliesWith), [[], ['limit-exceeded'], ['unjustified-decline']]);
});
