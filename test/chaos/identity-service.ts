// A `--service` that reports its identity: the accounts that it can list in partition 2, and the caller that the
// gateway recognizes in its token.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { get } from 'node:https';
import { json } from 'node:stream/consumers';
import { connect } from '../../client-sdk/examples/payment-service/connect.ts';

const { LEDGERLINE_HTTP, LEDGERLINE_TOKEN, LEDGERLINE_TLS_CA = '', PORT } = process.env;
const ledger = await connect();

createServer(async (_request, response) => {
  const readable: string[] = [];
  for await (const { id } of ledger.accounts({ partition: 2 }).list()) readable.push(id);
  const options = { ca: readFileSync(LEDGERLINE_TLS_CA), headers: { authorization: `Bearer ${LEDGERLINE_TOKEN}` } };
  const [reply] = await once(get(`${LEDGERLINE_HTTP}/v1/caller`, options), 'response');
  const { name, role } = (await json(reply)) as Record<string, unknown>;
  response.end(JSON.stringify({ readable, gatewayCaller: { name, role } }));
}).listen(Number(PORT), '127.0.0.1');
