// The HTTP interface of the payment service: it validates requests and maps results to status codes. The service keeps
// no state, so any number of instances can run. docs/first-service.md lists the routes.
import { createServer, type IncomingMessage } from 'node:http';
import { LedgerlineError } from '@ledgerline/client';
import { z } from 'zod';
import { connect } from './connect.ts';
import { accountOf, nameOf, openPayments, REFUSALS } from './payments.ts';
import { postWebhooks } from './webhooks.ts';

const { WEBHOOK_URL, PORT = '8080' } = process.env;
const BODY_CHARACTERS_MAX = 4096;
const STATEMENT_LINES_MAX = 1000;

const ledger = await connect();
const accounts = ledger.accounts();
const payments = await openPayments(ledger);
if (WEBHOOK_URL !== undefined) postWebhooks(ledger, WEBHOOK_URL);

const id = z.string().regex(/^[ -~]{1,64}$/);
const name = z.string().regex(/^[a-z0-9-]{1,40}$/);
// `JSON.parse` rounds numbers above 2^53, so larger amounts must be strings.
const digits = z.union([z.int(), z.string().regex(/^\d{1,30}$/)]);
const cents = digits.transform(BigInt).pipe(z.bigint().positive());
const payment = z.strictObject({ from: name, to: name, cents }).refine(({ from, to }) => from !== to, 'both accounts are the same');
const hold = payment.safeExtend({ expiresInMs: z.int().min(1).max(2_592_000_000).optional() });
const page = z.strictObject({ after: z.string().optional(), since: z.coerce.date().optional() });

// The schemas are strict: if a misspelled `cents` were ignored, a partial refund would become a full one.
const writes = new Map<string, (key: string, body: unknown) => Promise<string>>([
  ['deposits', (key, body) => payments.deposit(key, z.strictObject({ to: name, cents }).parse(body))],
  ['transfers', (key, body) => payments.transfer(key, payment.parse(body))],
  ['payments', (key, body) => payments.pay(key, payment.safeExtend({ giftCard: name.optional() }).parse(body))],
  ['holds', (key, body) => payments.hold(key, hold.parse(body))],
  ['captures', (key, body) => payments.capture(key, z.strictObject({ hold: id, cents: cents.optional() }).parse(body))],
  ['releases', (key, body) => payments.release(key, z.strictObject({ hold: id }).parse(body))],
  ['refunds', (key, body) => payments.refund(key, z.strictObject({ payment: id, cents: cents.optional() }).parse(body))],
]);

interface Reply {
  readonly status: number;
  readonly body: unknown;
}

async function read(request: IncomingMessage): Promise<Reply> {
  const [, route, owner, query] = /^\/(accounts|balances)\/([^/?]*)(\?.*)?$/.exec(request.url ?? '') ?? [];
  if (route === undefined) return { status: 404, body: 'no such endpoint' };
  const account = await accounts.get(accountOf(name.parse(owner)));
  if (account === undefined) return { status: 404, body: 'no such account' };
  if (route === 'balances') return { status: 200, body: { balance: account.balance, available: account.available } };
  const options = { ...page.parse(Object.fromEntries(new URLSearchParams(query))), limit: STATEMENT_LINES_MAX };
  const lines = [];
  for await (const { key, type, counterparty, amount, balance, timestamp, cursor } of accounts.statement(account.id, options)) {
    lines.push({
      id: key,
      type,
      counterparty: nameOf(counterparty) ?? counterparty,
      cents: amount,
      balance,
      at: new Date(timestamp),
      cursor,
    });
  }
  return { status: 200, body: lines };
}

/** A retry with the same `Idempotency-Key` gets the reply of the first request, from any instance. */
async function write(request: IncomingMessage): Promise<Reply> {
  const operation = request.method === 'POST' ? writes.get(request.url?.slice(1) ?? '') : undefined;
  if (operation === undefined) return { status: 404, body: 'no such endpoint' };
  const key = id.safeParse(request.headers['idempotency-key']).data;
  if (key === undefined) return { status: 400, body: 'send an Idempotency-Key of 1 to 64 ASCII characters' };
  let body = '';
  for await (const chunk of request.setEncoding('utf8')) if (body.length <= BODY_CHARACTERS_MAX) body += chunk;
  if (body.length > BODY_CHARACTERS_MAX) return { status: 413, body: 'the request is too large' };
  const answer = await operation(key, JSON.parse(body));
  return { status: REFUSALS.includes(answer) ? 409 : 200, body: answer };
}

/** A 4xx is final. After a 5xx the money may have moved, and only a retry with the same key is safe. */
function replyTo(request: IncomingMessage, error: unknown): Reply {
  if (error instanceof z.ZodError) return { status: 400, body: z.prettifyError(error) };
  if (error instanceof SyntaxError) return { status: 400, body: error.message };
  // A retry would be refused again. The hint warns if an earlier attempt may have paid, or has.
  if (LedgerlineError.is(error) && (error.code === 'INVALID' || (error.code === 'KEY_REUSED' && error.duplicate)))
    return { status: error.code === 'INVALID' ? 400 : 422, body: `${error.message}; ${error.hint}` };
  if (LedgerlineError.is(error) && error.outcome === 'none') {
    if (error.code === 'DECLINED') return { status: 409, body: error.reason };
    if (error.code === 'TOO_LARGE') return { status: 409, body: 'too many partial refunds: refund the rest at once' };
    if (error.code === 'KEY_REUSED') return { status: 422, body: 'this Idempotency-Key was used for a different request' };
    if (error.code === 'VOID') return { status: 410, body: 'this Idempotency-Key was cancelled, and nothing was paid' };
    if (error.code === 'COMPACTED' && request.method === 'GET') return { status: 410, body: 'no longer retained: pass a later `since`' };
    if (error.code === 'COMPACTED') return { status: 410, body: 'this request may have been processed; do not repeat it under a new key' };
  }
  console.error(error);
  return { status: LedgerlineError.is(error) && error.retryable ? 503 : 500, body: 'retry with the same Idempotency-Key' };
}

const server = createServer(async (request, response) => {
  const { status, body } = await (request.method === 'GET' ? read(request) : write(request)).catch((error) => replyTo(request, error));
  const json = JSON.stringify(body, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
  response.writeHead(status, { 'content-type': 'application/json' }).end(`${json}\n`);
});
server.listen(Number(PORT), '127.0.0.1', () => console.log('listening on', server.address()));
process.once('SIGTERM', () => server.close(() => ledger.close().then(() => process.exit())));
