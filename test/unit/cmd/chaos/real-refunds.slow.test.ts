// The checker raises no false alarm for what a real node does with random refunds, reinstatements and sources of a
// service. Some calls are recorded with `chaosHistory`. The others combine operations, and appear only in the log.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Ledgerline, LedgerlineError, type SubmitReceipt } from '@ledgerline/client';
import { type ChaosHistory, chaosHistory, memoryLedger } from '@ledgerline/client/testing';
import { CONTAINS_REFUND, TOPPED_UP_PAYER } from '#model/refund-refusals.js';
import { checkEvidence } from '../../../../cmd/chaos/check/check-run.ts';
import { readHistory } from '../../../../cmd/chaos/record/read-run.ts';
import { Random } from '../../../../cmd/shared/random.ts';
import { transactionJson } from '../../../../rpc/formats/transaction-json.ts';
import { temporaryDirectory } from '../../../support/processes.ts';
import { ValidRun } from './valid-run.ts';

const ORDERS = 80;
const STEPS_PER_ORDER = 12;

/** Resolves to undefined after a decline, or a refusal with one of these messages. */
async function attempt(call: Promise<SubmitReceipt>, refusals: readonly string[] = []): Promise<SubmitReceipt | undefined> {
  try {
    return await call;
  } catch (error) {
    if (LedgerlineError.is(error) && (error.code === 'DECLINED' || refusals.includes(error.message))) return undefined;
    throw error;
  }
}

async function runOrder(order: string, ledger: Ledgerline, history: ChaosHistory): Promise<void> {
  const random = new Random(1).fork(order);
  const cents = (least: number, most: number): bigint => BigInt(random.integer(least, most));
  const accounts = ledger.accounts();
  await accounts.transfer({ key: `${order}/top-up`, from: 'bank', to: random.pick(['promo', 'cash']), amount: cents(0, 60) });
  await accounts.update({ key: `${order}/status`, id: 'promo', status: random.chance(0.2) ? 'frozen' : 'open' });
  const [price, fee] = [cents(20, 120), cents(0, 20)];
  const sources = [
    { account: 'promo', atMost: cents(0, 50) },
    { account: 'cash', keep: cents(-40, 40) },
    { account: 'bank', atMost: 70n },
  ];
  const topUp = random.pick([0n, 0n, 7n]);
  const legs = [
    { sources, to: 'escrow', amount: price },
    { from: 'escrow', to: 'shop', amount: price - fee + topUp },
    { from: 'escrow', to: 'fees', amount: fee },
    ...(price % 5n === 0n ? [{ from: 'fees', to: 'bank', amount: 0n }] : []),
    ...(random.chance(0.5) ? [{ from: 'issuer', to: 'points', amount: cents(0, 9) << 100n }] : []),
  ];
  const pay = () => accounts.transfer({ key: order, legs, tags: { order } });
  if ((await attempt(history.record({ op: 'transfer', key: order, legs }, pay))) === undefined) return;
  const posted = (await accounts.transaction(order))?.legs ?? [];
  if (random.chance(0.3)) await accounts.transfer({ key: `${order}/payout`, from: 'shop', to: 'bank', amount: 10n ** 6n, upTo: true });
  const keys = [order];
  const refusals = topUp > 0n ? [CONTAINS_REFUND, TOPPED_UP_PAYER] : [CONTAINS_REFUND];
  const reversal = () =>
    random.pick([
      { of: order, amount: cents(1, 10) },
      { of: order, amount: cents(1, 70) },
      { of: order, amounts: posted.map((_, at) => cents(at === 0 ? 1 : 0, 3)) },
      { of: random.pick(keys) },
      { of: random.pick(keys.slice(-3)), reinstate: true },
    ]);
  // Otherwise a reinstatement rarely commits together with a partial refund.
  const second = () => (random.chance(0.5) ? reversal() : { of: keys.at(-1) ?? order, reinstate: true });
  for (let step = 0; step < STEPS_PER_ORDER; step++) {
    const key = `${order}/${step}`;
    const input = reversal();
    const begin = () => ledger.begin({ type: 'dispute.v1', key }).reverse(input);
    const call = random.chance(0.65)
      ? history.record({ op: 'reverse', key, ...input }, () => accounts.reverse({ key, ...input }))
      : (random.chance(0.6) ? begin().reverse(second()) : begin().transfer({ from: 'bank', to: 'fees', amount: 15n })).commit();
    if ((await attempt(call, refusals)) !== undefined) keys.push(key);
  }
}

test('random refunds of a real node cause no anomaly, although they inherit a unique tag', async (context) => {
  await using testing = await memoryLedger();
  const { ledger } = testing;
  const minimums = { bank: null, escrow: null, promo: 0n, cash: -20n, shop: 0n, fees: 0n };
  await ledger.accounts().open(Object.entries(minimums).map(([id, min]) => ({ id, asset: 'EUR/2', min })));
  await ledger.accounts().open(['issuer', 'points'].map((id) => ({ id, asset: 'POINTS/0', min: null })));
  const path = join(await temporaryDirectory(context), 'service.ndjson');
  for (let order = 0; order < ORDERS; order++) await runOrder(`order-${order}`, ledger, chaosHistory(path));

  const lines: string[] = [];
  for await (const transaction of ledger.tail({ to: await ledger.committedOffset() })) lines.push(transactionJson(transaction));
  const accounts = [];
  for await (const { id, balance, min } of ledger.accounts().list())
    accounts.push([id, { balance: String(balance), held: '0', min: min?.toString() ?? null, max: null }] as const);
  const replicas = [{ node: 'n1', partition: 1, from: 1, to: lines.length, digest: 'd', accounts: Object.fromEntries(accounts) }];
  const records = new ValidRun(1).finish();
  const calls = await readHistory(path, path, records.problems);
  const { checks } = checkEvidence({ ...records, run: { ...records.run, uniqueTags: ['order'] }, calls, replicas, log: () => lines });

  assert.deepEqual(records.problems, []);
  for (const name of ['durability', 'exactly-once', 'unique-tags', 'declines', 'conservation', 'limits']) {
    const check = checks.find((one) => one.name === name);
    assert.equal(check?.status, 'passed', JSON.stringify(check?.violations[0] ?? check));
  }
  const expected = [/EXCEEDS_ORIGINAL/, /ALREADY_REVERSED/, /UNKNOWN_TRANSFER/, /INSUFFICIENT_FUNDS/, /partlyReverses.*reinstates/];
  assert.deepEqual(
    expected.filter((pattern) => !lines.some((line) => pattern.test(line))),
    [],
  );
});
