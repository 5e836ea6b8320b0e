// The `--load` of docs/chaos-service.md: customers pay orders until SIGTERM, and retry as real clients do. Order
// N costs N cents, so that check.ts can find its payments without trusting the service's idempotency keys.
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const { CHAOS_SERVICE_URL, CHAOS_INSTANCE_URLS = '', CHAOS_DIRECTORY = '.', CHAOS_PREFIX = '' } = process.env;
/** Separates the runs on a staging cluster. The name of a user cannot contain a slash. */
const prefix = CHAOS_PREFIX.replaceAll('/', '-');
const CUSTOMERS = 4;
/** Shorter than a pause of an instance, so that a retry can overtake the first attempt. */
const ATTEMPT_MS = 1_000;
const PAUSE_MS = 50;

let isStopping = false;
process.on('SIGTERM', () => {
  isStopping = true;
});

/** After a 5xx, a timeout or a lost connection the outcome is unknown, so this retries with the same key. */
async function post(url: string, key: string, body: object): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const request = { method: 'POST', headers: { 'idempotency-key': prefix + key }, body: JSON.stringify(body) };
    const reply = await fetch(url, { ...request, signal: AbortSignal.timeout(attempt * ATTEMPT_MS) })
      .then(async (response) => ({ status: response.status, text: await response.text() }))
      .catch(() => undefined);
    if (reply?.status === 200) return;
    if (reply !== undefined && reply.status < 500) throw new Error(`${key} was rejected: ${reply.status} ${reply.text}`);
    await sleep(PAUSE_MS);
  }
}

// The setup bypasses the load balancer, so that `kill-service` always loses the response to a payment.
const [from, to] = [`${prefix}customer`, `${prefix}shop`];
const deposits = `${CHAOS_INSTANCE_URLS.split(',')[0]}/deposits`;
await post(deposits, 'fund-customer', { to: from, cents: 1_000_000_000_000 });
await post(deposits, 'fund-shop', { to, cents: 1 });

let orders = 0;
async function customer(): Promise<void> {
  while (!isStopping) {
    const order = ++orders;
    await post(`${CHAOS_SERVICE_URL}/payments`, `order-${order}`, { from, to, cents: order });
    appendFileSync(join(CHAOS_DIRECTORY, 'paid-orders.txt'), `${order}\n`);
    await sleep(PAUSE_MS);
  }
}
await Promise.all(Array.from({ length: CUSTOMERS }, customer));
