// Posts a webhook for each transfer, payment, capture and refund, at least once. Declines are not delivered. One
// instance of the service does the work at a time, and PostgreSQL stores its checkpoint.
import type { Ledgerline } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import pg from 'pg';
import { nameOf } from './payments.ts';

export function postWebhooks(ledger: Ledgerline, url: string): void {
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
  // An idle connection fails when PostgreSQL restarts. Without a listener, that would crash the process.
  pool.on('error', (error) => console.error('lost a database connection:', error.message));
  const consumer = ledger.consume({
    name: 'webhooks',
    store: postgresStore({ pool }),
    types: ['transfer.v1', 'payment.v1', 'capture.v1', 'refund.v1'],
    attempts: 2_000, // about a day of retries
    handle: async ({ key, type, legs = [] }, { idempotencyKey, signal }) => {
      const parts = legs
        .map(({ from, to, amount }) => ({ from: nameOf(from), to: nameOf(to), cents: `${amount}` }))
        .filter(({ from, to }) => from !== undefined && to !== undefined);
      // A grant hides the keys of other services, whose transactions are not this service's orders.
      if (parts.length === 0 || key === undefined) return;
      // A payment with a gift card, and its refunds, can have two parts.
      const body = JSON.stringify({ type, ...(parts.length === 1 ? parts[0] : { parts }) });
      // The receiver also deduplicates by order, because `idempotencyKey` can change with the role or key prefix.
      const order = encodeURIComponent(`${key}`);
      const headers = { 'content-type': 'application/json', 'idempotency-key': idempotencyKey, 'order-id': order };
      const response = await fetch(url, { method: 'POST', headers, body, signal });
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
    },
  });
  consumer.ended.catch((error: unknown) => console.error('no more webhooks until a restart:', error));
}
