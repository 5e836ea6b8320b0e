// A payment service over HTTP: accounts that never go below zero, statements in PostgreSQL, and a webhook for each
// transfer. Start as many instances as you like. The page is docs/first-service.md.
import { createServer, type IncomingMessage } from 'node:http';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import pg from 'pg';
import { z } from 'zod';

const { LEDGERLINE_URL = 'ledgerline://127.0.0.1:7401', DATABASE_URL, WEBHOOK_URL, PORT = '8080' } = process.env;
const BODY_CHARACTERS_MAX = 4096;

const account = z.string().regex(/^[a-z0-9-]{1,40}$/);
// `JSON.parse` rounds numbers above 2^53, so larger amounts must be strings.
const digits = z.union([z.int(), z.string().regex(/^\d+$/), z.bigint()]);
const cents = digits.transform(BigInt).pipe(z.bigint().positive());
const transfer = z.object({ from: account, to: account, cents }).refine(({ from, to }) => from !== to, 'both accounts are the same');
const deposit = z.object({ to: account, cents });

const ledger = await Ledgerline.connect(LEDGERLINE_URL, { types: { 'deposit.v1': deposit, 'transfer.v1': transfer } });
const pool = new pg.Pool({ connectionString: DATABASE_URL });
// An idle connection fails when PostgreSQL restarts. Without a listener, that would crash the process.
pool.on('error', (error) => console.error('lost a database connection:', error.message));
const store = postgresStore({ pool });

/** The balance check holds under concurrent payments: if a balance changes before the commit, the function reruns. */
function pay(key: string, payload: z.infer<typeof transfer>) {
  return ledger.transact({ type: 'transfer.v1', key, request: payload }, async (decision) => {
    const [from, to] = await Promise.all([decision.text(payload.from), decision.text(payload.to)]);
    if (from === undefined || to === undefined) return decision.refuse('no such account');
    if (BigInt(from) < payload.cents) return decision.refuse('too little money');
    decision.payload(payload);
    decision.put(payload.from, `${BigInt(from) - payload.cents}`).put(payload.to, `${BigInt(to) + payload.cents}`);
    return 'paid';
  });
}

/** The first deposit opens the account. */
function payIn(key: string, payload: z.infer<typeof deposit>) {
  return ledger.transact({ type: 'deposit.v1', key, request: payload }, async (decision) => {
    const balance = BigInt((await decision.text(payload.to)) ?? 0);
    decision.payload(payload).put(payload.to, `${balance + payload.cents}`);
    return 'paid';
  });
}

/** A projection of the log: one row for each credit and debit. */
const statements = ledger.view({
  name: 'statements',
  store,
  types: ['deposit.v1', 'transfer.v1'],
  clear: async (db) => {
    await db.query('CREATE TABLE IF NOT EXISTS movements (id bigserial PRIMARY KEY, account text, cents numeric, at timestamptz)');
    await db.query('DELETE FROM movements');
  },
  apply: async ({ type, payload, timestamp }, db) => {
    const at = new Date(timestamp);
    const insert = 'INSERT INTO movements (account, cents, at) VALUES ($1, $2, $3)';
    if (type === 'transfer.v1') await db.query(insert, [payload.from, -payload.cents, at]);
    await db.query(insert, [payload.to, payload.cents, at]);
  },
});

if (WEBHOOK_URL !== undefined) {
  const webhooks = ledger.consume({
    name: 'webhooks',
    store,
    types: ['transfer.v1'],
    attempts: 2_000, // about a day: the receiver may be down for long
    handle: async ({ payload }, { idempotencyKey, signal }) => {
      const body = JSON.stringify({ ...payload, cents: String(payload.cents) });
      const headers = { 'content-type': 'application/json', 'idempotency-key': idempotencyKey };
      const response = await fetch(WEBHOOK_URL, { method: 'POST', headers, body, signal });
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
    },
  });
  webhooks.ended.catch((error: unknown) => console.error('no more webhooks until a restart:', error));
}

interface Reply {
  readonly status: number;
  readonly body: unknown;
}

/** A retry with the same `Idempotency-Key` gets the reply of the first request. */
async function handle(request: IncomingMessage): Promise<Reply> {
  const [, path, name = ''] = (request.url ?? '').split(/[/?]/);
  if (request.method === 'GET' && path === 'accounts') {
    const movements = 'SELECT cents::text, at FROM movements WHERE account = $1 ORDER BY id';
    const owner = account.parse(name);
    const { rows } = await statements.read((db) => db.query(movements, [owner]));
    return rows.length === 0 ? { status: 404, body: 'no such account' } : { status: 200, body: rows };
  }
  if (request.method !== 'POST' || (path !== 'deposits' && path !== 'transfers')) return { status: 404, body: 'no such endpoint' };
  const key = request.headers['idempotency-key'];
  if (typeof key !== 'string' || !/^[ -~]{1,64}$/.test(key))
    return { status: 400, body: 'send an Idempotency-Key of 1 to 64 ASCII characters' };
  let body = '';
  for await (const chunk of request.setEncoding('utf8')) if (body.length <= BODY_CHARACTERS_MAX) body += chunk;
  if (body.length > BODY_CHARACTERS_MAX) return { status: 413, body: 'the request is too large' };
  const asked: unknown = JSON.parse(body);
  const { value } = path === 'deposits' ? await payIn(key, deposit.parse(asked)) : await pay(key, transfer.parse(asked));
  return { status: value === 'paid' ? 200 : 409, body: value };
}

/** A 4xx is final. After a 5xx the payment may have been made, and only a retry with the same key is safe. */
function replyTo(error: unknown): Reply {
  if (error instanceof SyntaxError || error instanceof z.ZodError) return { status: 400, body: error.message };
  if (LedgerlineError.is(error) && error.outcome === 'none' && error.key !== undefined) {
    if (error.code === 'KEY_REUSED') return { status: 422, body: 'this Idempotency-Key was used for a different request' };
    if (error.code === 'VOID') return { status: 410, body: 'this Idempotency-Key was cancelled, and nothing was paid' };
    if (error.code === 'COMPACTED') return { status: 410, body: 'this request was already processed; check the statement' };
  }
  console.error(error);
  return { status: LedgerlineError.is(error) && error.retryable ? 503 : 500, body: 'retry with the same Idempotency-Key' };
}

const server = createServer(async (request, response) => {
  const { status, body } = await handle(request).catch(replyTo);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
});
server.listen(Number(PORT), '127.0.0.1', () => console.log('listening on', server.address()));
process.once('SIGTERM', () => server.close(() => ledger.close().then(() => process.exit())));
