// Serves the card recipe (docs/recipes/card-authorisation.md) to a card network: `POST /NAME` calls the function of
// that name. The service keeps no state, so any number of instances can run.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { LedgerlineError } from '@ledgerline/client';
import { z } from 'zod';
import { connect } from './payment-service/connect.ts';
import { adjust, authorise, cancel, chargeBack, clear, close, refund, setDailyLimit } from './recipes/card-authorisation.ts';

/** The `keyPrefix` of a scoped service, whose grant also needs `manage` on `network:other` and `suspense`. */
const prefix = process.env.KEY_PREFIX ?? '';
const ledger = await connect();
const accounts = ledger.accounts();
await accounts.open(['network:other', 'suspense'].map((id) => ({ id, asset: 'EUR/2' })));

const id = z.string().regex(/^[\w-]{1,40}$/);
const signed = z.string().regex(/^-?\d{1,30}$/);
const amount = signed.transform(BigInt).pipe(z.bigint().positive());
const debit = z.strictObject({ id, user: id, amount });
const at = z.iso.datetime().transform((text) => new Date(text));

const routes = new Map<string | undefined, (body: unknown) => Promise<unknown>>([
  ['/authorise', (body) => authorise(accounts, debit.extend({ at, allowsPartial: z.boolean() }).parse(body), prefix)],
  ['/setDailyLimit', (body) => setDailyLimit(accounts, debit.parse(body), prefix).then(() => 'ok')],
  ['/adjust', (body) => adjust(accounts, z.strictObject({ id, hold: id, by: signed.transform(BigInt) }).parse(body), prefix)],
  ['/cancel', (body) => cancel(ledger, z.strictObject({ hold: id }).parse(body).hold, prefix)],
  ['/clear', (body) => clear(accounts, debit.extend({ hold: id, isLast: z.boolean() }).parse(body), prefix)],
  ['/refund', (body) => refund(ledger, debit.extend({ clearing: id }).parse(body), prefix)],
  ['/chargeBack', (body) => chargeBack(accounts, debit.parse(body), prefix)],
  ['/close', (body) => close(ledger, z.strictObject({ id, user: id }).parse(body), prefix)],
]);

createServer(async (request, response) => {
  const route = request.method === 'POST' ? routes.get(request.url) : undefined;
  if (route === undefined) return response.writeHead(404).end('no such endpoint');
  try {
    return response.end(String(await route(await json(request))));
  } catch (error) {
    if (error instanceof z.ZodError || error instanceof SyntaxError) return response.writeHead(400).end(error.message);
    // A retry would be refused again. The hint warns if an earlier attempt may have paid, or has.
    if (LedgerlineError.is(error) && (error.code === 'INVALID' || (error.code === 'KEY_REUSED' && error.duplicate)))
      return response.writeHead(error.code === 'INVALID' ? 400 : 422).end(`${error.message}; ${error.hint}`);
    if (LedgerlineError.is(error) && error.code === 'KEY_REUSED') return response.writeHead(409).end('another message has this id');
    console.error(error);
    return response.writeHead(503).end('the outcome is unknown: send the same message again');
  }
}).listen(Number(process.env.PORT ?? 8080), '127.0.0.1');
