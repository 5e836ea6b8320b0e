// What the benchmarks of webhooks and publishers share: a backlog of transfers, and the rate of a webhook.
import { spawn } from 'node:child_process';
import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Ledgerline } from '@ledgerline/client';
import { type CleanupScope, MAIN, temporaryDirectory, until } from '../support/processes.ts';
import { cpuMicroseconds } from './server-usage.ts';

export const RUN_MS = 300_000;
const KEY = randomBytes(32);

interface WebhookRun {
  readonly backlog: string;
  readonly concurrency: number;
  readonly events: number;
}

export async function openAccounts(ledger: Ledgerline): Promise<void> {
  await ledger.accounts().open(['buyer', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
}

/** `--tag run=RUN` selects the payments of a run. */
export function pay(ledger: Ledgerline, run: string, number: number) {
  const order = `${run}-${number}`;
  return ledger.accounts().transfer({ key: order, from: 'buyer', to: 'shop', amount: 1_250n, tags: { order, run } });
}

export async function commitBacklog(ledger: Ledgerline, run: string, events: number): Promise<void> {
  for (let sent = 0; sent < events; sent += 1_000)
    await Promise.all(Array.from({ length: Math.min(1_000, events - sent) }, (_, at) => pay(ledger, run, sent + at)));
}

/** Measures from the first event to the last, so the time includes the warm-up of the sender, but not its startup. */
export async function measureWebhook(cleanups: CleanupScope, { backlog, concurrency, events }: WebhookRun, flags: readonly string[]) {
  const secretFile = join(await temporaryDirectory(cleanups), 'secret');
  await writeFile(secretFile, `whsec_${KEY.toString('base64')}`);
  const ids = new Set<unknown>();
  const marks: { readonly at: number; readonly cpu: number }[] = [];
  let requests = 0;
  const server = createServer((request, response) => {
    const { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signature } = request.headers;
    const hmac = createHmac('sha256', KEY).update(`${id}.${timestamp}.`);
    request.on('data', (chunk) => hmac.update(chunk));
    request.on('end', () => {
      if (signature === `v1,${hmac.digest('base64')}`) ids.add(id);
      if (++requests === 1 || requests === events) marks.push({ at: performance.now(), cpu: cpuMicroseconds([sender.pid ?? 0]) });
      response.writeHead(204).end();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.after(async () => server.close().closeAllConnections());
  const own = `run_${concurrency} --from beginning --concurrency ${concurrency} --tag run=${backlog}`.split(' ');
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const sender = spawn(process.execPath, [MAIN, 'webhook', 'run', ...own, '--to', to, '--secret-file', secretFile, ...flags], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  cleanups.after(async () => void sender.kill('SIGKILL'));
  const [closed, log] = [once(sender, 'close'), sender.stderr.toArray()];
  await until('every event is received', () => requests >= events || sender.exitCode !== null, RUN_MS);
  sender.kill('SIGTERM');
  const [[code], [first, last]] = [await closed, marks];
  if (code !== 0 || requests !== events || ids.size !== events || first === undefined || last === undefined)
    throw new Error(`${requests} requests with ${ids.size} valid ids for ${events} events:\n${(await log).join('')}`);
  return { perSecond: ((events - 1) / (last.at - first.at)) * 1000, microseconds: (last.cpu - first.cpu) / events };
}
