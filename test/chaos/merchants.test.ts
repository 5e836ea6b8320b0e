// Two scoped merchants each keep a PostgreSQL view and a consumer of their own orders through a chaos run with TLS.
// LEDGERLINE_MERCHANT_SECONDS=600 is the long form, with all default faults and a random seed.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { type ChaosContext, type ChaosOptions, runChaos } from '@ledgerline/client/testing';
import { shellLine } from '../../cmd/shared/shell.ts';
import { TestPostgres } from '../support/postgres.ts';
import { needs } from '../support/prerequisites.ts';
import { type CleanupScope, temporaryDirectory } from '../support/processes.ts';
import { accountOf, audit, grantOf, MERCHANTS, type Merchant, type Order, orderOf, paymentOf, type Records } from './merchants/orders.ts';

const SECONDS = process.env.LEDGERLINE_MERCHANT_SECONDS;
const FAULTS = ['kill-leader', 'kill-all', 'partition', 'reset', 'interrupt-service', 'pause-service', 'webhook-errors'];
const LENGTH: ChaosOptions =
  SECONDS === undefined ? { seed: 1, durationMs: 20_000, faults: FAULTS } : { durationMs: 1000 * Number(SECONDS) };
const ORDERS_MIN = 21;
const ORDER_PAUSE_MS = 100;
/** How long the consumers may take to deliver their backlog after the load. */
const BACKLOG_MS = 80_000;

/** Pays orders as the operator, and repeats each payment until its outcome is known. */
async function pay({ url, connectOptions, signal }: ChaosContext, orders: Order[]): Promise<void> {
  await using ledger = await Ledgerline.connect(url, { ...connectOptions, defaultDeadlineMs: 120_000 });
  const accounts = ledger.accounts();
  const empty = ['wallet', ...MERCHANTS.map(accountOf)].map((id) => ({ id, asset: 'EUR/2' }));
  await accounts.open([{ id: 'cards', asset: 'EUR/2', min: null }, ...empty]);
  while (!signal.aborted || orders.length < ORDERS_MIN) {
    const order = orderOf(orders.length + 1);
    await accounts.transfer(paymentOf(order)).catch((error: unknown) => {
      if (!order.isDeclined || !LedgerlineError.is(error) || error.code !== 'DECLINED') throw error;
    });
    orders.push(order);
    await sleep(ORDER_PAUSE_MS);
  }
}

/** Reads the view, and then waits until each payment to the merchant has had a webhook. */
async function recordsOf(merchant: Merchant, { instanceUrls, webhookUrl = '' }: ChaosContext): Promise<Records> {
  const response = await fetch(instanceUrls[MERCHANTS.indexOf(merchant)] ?? '');
  if (!response.ok) assert.fail(`the view of ${merchant} cannot be read: ${await response.text()}`);
  const rows = (await response.json()) as Records['rows'];
  for (const end = performance.now() + BACKLOG_MS; ; await sleep(200)) {
    const deliveries = (await (await fetch(webhookUrl)).json()) as { path: string; body: string }[];
    const webhooks: Records['webhooks'] = deliveries.filter(({ path }) => path.endsWith(merchant)).map(({ body }) => JSON.parse(body));
    const delivered = new Set(webhooks.map(({ order }) => order));
    if (rows.every(({ order, cents }) => cents === 0 || delivered.has(order)) || performance.now() > end) return { rows, webhooks };
  }
}

async function runMerchants(scope: CleanupScope, options: ChaosOptions) {
  const [postgres, out] = await Promise.all([TestPostgres.start(scope), temporaryDirectory(scope)]);
  const pool = postgres.pool();
  for (const merchant of MERCHANTS) await pool.query(`CREATE DATABASE ${merchant}`);
  const orders: Order[] = [];
  let records: Records[] = [];
  const result = await runChaos({
    tls: true,
    rate: 20,
    maxUnavailableMs: 120_000,
    service: shellLine([process.execPath, join(import.meta.dirname, 'merchants/service.js')]),
    env: { PGHOST: postgres.address.host, PGUSER: postgres.address.user },
    out,
    load: (context) => pay(context, orders),
    async check(context) {
      records = await Promise.all(MERCHANTS.map((merchant) => recordsOf(merchant, context)));
      for (const [at, merchant] of MERCHANTS.entries()) audit(merchant, orders, records[at] as Records);
    },
    ...options,
  });
  return { result, orders, records, invariant: result.checks.find(({ name }) => name === 'invariant') };
}

describe('two scoped merchants', { skip: needs('PostgreSQL') }, () => {
  test("each have every payment of their own once, and nothing of the other's", async (context) => {
    const { result, orders, records, invariant } = await runMerchants(context, { ...LENGTH, instances: 4, grants: MERCHANTS.map(grantOf) });
    assert.deepEqual(
      [result.verdict, invariant?.status],
      ['PASS', 'passed'],
      `${result.summary} ${invariant?.detail} (seed ${result.seed})`,
    );
    const repeats = records.reduce((sum, { rows, webhooks }) => sum + webhooks.length - rows.length, 0);
    context.diagnostic(`${orders.length} orders, ${result.counts.faults} faults, ${repeats} repeated webhooks`);

    await context.test('the audit finds a payment that is lost, repeated or without its order', () => {
      const { rows, webhooks } = records[0] as Records;
      const [first] = webhooks;
      assert.ok(first !== undefined);
      const faults: [Partial<Records>, RegExp][] = [
        [{ rows: rows.slice(1) }, /view of books lacks \[\S+ \d+\]/],
        [{ rows: [...rows, first] }, /view of books lacks \[\], and has too many of \[\S+ \d+\]/],
        [{ rows: rows.map((row) => ({ ...row, order: null })) }, /view of books .* too many of \[null/],
        [{ webhooks: webhooks.filter(({ order }) => order !== first.order) }, /consumer of books lacks \[\S+ \d+\]/],
        [{ webhooks: [...webhooks, { ...first, idempotencyKey: 'new' }] }, /consumer of books lacks \[\], and has too many/],
        [{ webhooks: webhooks.map((webhook) => ({ ...webhook, idempotencyKey: 'same' })) }, /consumer of books lacks \[\S+ \d+,/],
      ];
      for (const [fault, message] of faults) assert.throws(() => audit('books', orders, { rows, webhooks, ...fault }), message);
    });
  });

  test('fail the run if one may read the account of the other, or the other a further tag', async (context) => {
    const grants = [
      { ...grantOf('books'), read: ['merchants:*'] },
      { ...grantOf('games'), readTags: ['order', 'card'] },
    ];
    const { result, orders, records, invariant } = await runMerchants(context, { seed: 1, durationMs: 1_000, faults: [], grants });
    assert.deepEqual([result.verdict, invariant?.status], ['FAIL', 'failed'], result.summary);
    assert.throws(() => audit('books', orders, records[0] as Records), /books received what it may not read.*merchants:games/s);
    assert.throws(() => audit('games', orders, records[1] as Records), /games received what it may not read.*card: 'secret'/s);
  });
});
