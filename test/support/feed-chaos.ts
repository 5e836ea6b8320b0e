// Chaos runs in which two instances of a mirror or of a webhook are the service, and the built-in workloads write.
// LEDGERLINE_FEED_SECONDS=600 is the long form, with all default faults and a random seed.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { type ChaosContext, type ChaosOptions, runChaos } from '@ledgerline/client/testing';
import { Webhook } from 'standardwebhooks';
import { shellLine } from '../../cmd/shared/shell.ts';
import { TestPostgres } from './postgres.ts';
import { temporaryDirectory } from './processes.ts';

const SECONDS = process.env.LEDGERLINE_FEED_SECONDS;
const FAULTS = ['kill-leader', 'kill-all', 'interrupt-service', 'pause-service', 'webhook-errors'];
const LENGTH: ChaosOptions =
  SECONDS === undefined ? { seed: 1, durationMs: 10_000, faults: FAULTS } : { durationMs: 1000 * Number(SECONDS) };
const PARTITIONS = [1, 2];
/** How long a feed may take for its backlog after the faults. */
const BACKLOG_MS = 100_000;
const TYPES = ['ledgerline.account.transfer', 'ledgerline.account.capture'];

interface Delivery {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

const execute = promisify(execFile);

async function startDatabase(context: TestContext) {
  const postgres = await TestPostgres.start(context);
  const { host, user, database } = postgres.address;
  return { pool: postgres.pool(), url: `postgres://${user}@${encodeURIComponent(host)}/${database}` };
}

async function passChaos(context: TestContext, options: ChaosOptions): Promise<void> {
  const out = await temporaryDirectory(context);
  const cluster = { tls: true, partitions: PARTITIONS.length, rate: 20, maxUnavailableMs: 120_000 };
  const result = await runChaos({ ...LENGTH, ...cluster, instances: 2, out, ...options });
  const invariant = result.checks.find(({ name }) => name === 'invariant');
  assert.deepEqual([result.verdict, invariant?.status], ['PASS', 'passed'], `${result.summary} ${invariant?.detail} (seed ${result.seed})`);
  context.diagnostic(result.summary);
}

/** Returns at the latest after `BACKLOG_MS`, and leaves it to the caller to report what is missing. */
async function waitForBacklog(isDone: () => Promise<boolean>): Promise<void> {
  for (const end = performance.now() + BACKLOG_MS; !(await isDone()) && performance.now() < end; ) await sleep(200);
}

/** `command` is the path of `ledgerline`. */
export async function checkMirrorUnderChaos(context: TestContext, command: string): Promise<void> {
  const { pool, url: database } = await startDatabase(context);
  const check = async ({ url, connectOptions }: ChaosContext): Promise<void> => {
    await using ledger = await Ledgerline.connect(url, connectOptions);
    const committed = await Promise.all(PARTITIONS.map((partition) => ledger.committedOffset({ partition })));
    const isComplete = async (): Promise<boolean> => {
      const { rows } = await pool.query('SELECT log_offset FROM ledger.progress ORDER BY partition');
      return committed.every((offset, at) => Number(rows[at]?.log_offset) >= offset);
    };
    await waitForBacklog(isComplete);
    assert.ok(await isComplete(), 'the mirror has not caught up');
    const tls = (['ca', 'certificate', 'key'] as const).flatMap((name) => [`--tls-${name}`, String(connectOptions.tls?.[name])]);
    await execute(command, ['mirror', 'verify', '--url', url, '--database', database, ...tls]);
    const [{ count }] = (await pool.query('SELECT count(*) FROM ledger.postings')).rows;
    assert.ok(Number(count) > 0, 'the workloads have made no payment');
    context.diagnostic(`${committed.join(' and ')} transactions, ${count} postings`);
  };
  await passChaos(context, { service: `exec ${shellLine([command, 'mirror', 'run', '--database', database])} --listen $PORT`, check });
}

/** `command` is the path of `ledgerline`. */
export async function checkWebhookUnderChaos(context: TestContext, command: string): Promise<void> {
  const { url: database } = await startDatabase(context);
  const secretFile = join(await temporaryDirectory(context), 'orders.secret');
  const { stdout: secret } = await execute(command, ['webhook', 'secret']);
  writeFileSync(secretFile, secret);
  const verifier = new Webhook(secret.trim());
  const check = async ({ url, connectOptions, webhookUrl = '' }: ChaosContext): Promise<void> => {
    await using ledger = await Ledgerline.connect(url, connectOptions);
    const expected: string[] = [];
    for (const partition of PARTITIONS) {
      const to = await ledger.committedOffset({ partition });
      for await (const { type, offset } of ledger.tail({ partition, to }))
        if (TYPES.includes(type)) expected.push(`${partition}/${offset}`);
    }
    let deliveries: Delivery[] = [];
    const positions = new Map<string, string>();
    await waitForBacklog(async () => {
      deliveries = (await (await fetch(webhookUrl)).json()) as Delivery[];
      return new Set(deliveries.map(({ headers }) => headers['webhook-id'])).size >= expected.length;
    });
    for (const { headers, body } of deliveries) {
      const { 'webhook-id': id = '', 'webhook-timestamp': seconds, 'webhook-signature': signature } = headers;
      // `verify` would reject the early deliveries of a long run as too old.
      assert.equal(signature, verifier.sign(id, new Date(1000 * Number(seconds)), body));
      const { partition, offset } = JSON.parse(body).data;
      assert.equal(positions.get(id) ?? `${partition}/${offset}`, `${partition}/${offset}`, 'two transactions share an id');
      positions.set(id, `${partition}/${offset}`);
    }
    assert.ok(expected.length > 0, 'the workloads have made no payment');
    assert.deepEqual([...positions.values()].sort(), expected.sort());
    context.diagnostic(`${expected.length} events, ${deliveries.length - expected.length} repeated deliveries`);
  };
  const flags = ['--database', database, '--secret-file', secretFile, '--from', 'beginning', '--concurrency', '4'];
  const words = [command, 'webhook', 'run', 'orders', ...flags, ...TYPES.flatMap((type) => ['--type', type])];
  await passChaos(context, { service: `exec ${shellLine(words)} --to "$CHAOS_WEBHOOK_URL" --listen $PORT`, check });
}
