// The `--service` of a scoped merchant. It keeps a view of its orders in its own PostgreSQL database, and posts a
// webhook for each. The view has no filter and no unique key, so that it records whatever the cluster delivers.
import { createServer } from 'node:http';
import { postgresStore } from '@ledgerline/client/postgres';
import { Pool } from 'pg';
import { connect } from '../../../client-sdk/examples/payment-service/connect.ts';
import { accountOf, merchantOf, receivedOf } from './orders.ts';

/** Shorter than a pause of an instance, so that the other one takes the lease. */
const TAKEOVER_MS = 1_000;
const READ_MS = 60_000;

const { CHAOS_INSTANCE, CHAOS_WEBHOOK_URL, PORT } = process.env;
const merchant = merchantOf(Number(CHAOS_INSTANCE));
const ledger = await connect();
const pool = new Pool({ database: merchant }).on('error', (error) => console.warn(error));
const common = { store: postgresStore({ pool }), takeoverMs: TAKEOVER_MS };

const orders = ledger.view({
  ...common,
  name: 'orders',
  clear: async (db) => void (await db.query('CREATE TABLE orders ("order" text, cents integer, text text)')),
  async apply(transaction, db) {
    const received = receivedOf(transaction, merchant);
    if (received !== undefined) await db.query('INSERT INTO orders VALUES ($1, $2, $3)', [received.order, received.cents, received.text]);
  },
});

const consumer = ledger.consume({
  ...common,
  name: 'paid',
  accounts: [accountOf(merchant)],
  attempts: 1_000,
  async handle(transaction, { idempotencyKey, signal }) {
    const received = receivedOf(transaction, merchant);
    if (received === undefined) return;
    const body = JSON.stringify({ ...received, idempotencyKey });
    const response = await fetch(`${CHAOS_WEBHOOK_URL}/${merchant}`, { method: 'POST', body, signal });
    await response.arrayBuffer();
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
  },
});

createServer((_request, response) => {
  const read = orders.read((db) => db.query('SELECT * FROM orders'), { deadlineMs: READ_MS });
  read.then(
    ({ rows }) => response.end(JSON.stringify(rows)),
    (error: unknown) => response.writeHead(503).end(String(error)),
  );
}).listen(Number(PORT), '127.0.0.1');

// A consumer that stops ends the process, which fails the run.
await consumer.ended;
