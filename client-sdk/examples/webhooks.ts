// Posts a webhook for every payment to the shop, and retries until it is accepted. The receiver detects redeliveries by
// the idempotency key. Runs until SIGTERM.
import { Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';

const url = process.env.WEBHOOK_URL ?? 'http://127.0.0.1:8080/transfers';
const clusterUrl = process.env.LEDGERLINE_URL ?? 'ledgerline://127.0.0.1:7401,127.0.0.1:7402';
const ledger = await Ledgerline.connect(clusterUrl);

const consumer = ledger.consume({
  name: 'webhooks',
  store: memoryStore(), // use your database: this store loses the checkpoint when the process exits
  accounts: ['shop'],
  handle: async ({ offset, tags, legs = [] }, { idempotencyKey, signal }) => {
    const cents = legs.filter(({ to }) => to === 'shop').reduce((sum, { amount }) => sum + amount, 0n);
    if (cents === 0n) return;
    // The idempotency key can change with a role or a restore, so the receiver also marks each order paid only once.
    // The payer chooses the tag: the receiver must check the amount, and hold any other payment for review.
    const body = JSON.stringify({ offset, order: tags?.order, cents: `${cents}` });
    const headers = { 'content-type': 'application/json', 'idempotency-key': idempotencyKey };
    const response = await fetch(url, { method: 'POST', headers, body, signal });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
  },
});
process.once('SIGTERM', () => consumer.close());
await consumer.ended;
await ledger.close();
