// Ledgerline behind a `ledgerline gateway` process in the transfer benchmark: one HTTP request for each payment.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Pool } from 'undici';
import { startGateway } from '../../support/gateway.ts';
import { type CleanupScope, command, temporaryDirectory } from '../../support/processes.ts';
import { transferOf } from './ledgerline.ts';
import type { Answer, PaymentSystem } from './workloads.ts';

/** One for each call in flight, because requests are not pipelined. */
export const HTTP_CONNECTIONS = 256;
/** Higher than any rate of the benchmark, so that the rate limiter runs but rejects nothing. */
const REQUESTS_PER_SECOND_MAX = 1_000_000;

/** Pays between the accounts of `direct`, which is a client of the cluster at `url` and also verifies the result. */
export async function withGateway(scope: CleanupScope, url: string, direct: PaymentSystem): Promise<PaymentSystem> {
  const { hasPaid } = direct;
  assert(hasPaid !== undefined, `${direct.name} must resolve failed calls`);
  const tokens = join(await temporaryDirectory(scope), 'tokens.txt');
  const created = await command(['gateway', 'token', 'create', 'bench', '--role', 'writer', '--tokens', tokens, '-o', 'json']);
  assert.equal(created.code, 0, created.err);
  const authorization = `Bearer ${JSON.parse(created.out).token}`;
  const gateway = await startGateway(scope, url, { args: ['--tokens', tokens, '--max-rate', `${REQUESTS_PER_SECOND_MAX}`] });
  const pool = new Pool(gateway.http, { connections: HTTP_CONNECTIONS, pipelining: 1 });
  scope.after(() => pool.destroy());

  const post = async (key: string, transfer: object): Promise<{ readonly status: number; readonly text: string }> => {
    const { statusCode, body } = await pool.request({
      method: 'POST',
      path: '/v1/transfers',
      headers: { authorization, 'content-type': 'application/json', 'idempotency-key': key },
      body: JSON.stringify(transfer, (_, value) => (typeof value === 'bigint' ? `${value}` : value)),
    });
    return { status: statusCode, text: await body.text() };
  };
  return {
    name: 'Ledgerline HTTP',
    description: `the same cluster behind one gateway; a bearer token, and ${HTTP_CONNECTIONS} keep-alive connections without TLS`,
    pids: [...direct.pids, gateway.process.pid as number],
    pay(name, legs) {
      const { key, ...transfer } = transferOf(`http-${name}`, legs);
      return post(key, transfer).then(answerOf, () => 'failed');
    },
    hasPaid: (name) => hasPaid(`http-${name}`),
    balances: () => direct.balances(),
  };
}

/** Throws if the gateway rejects the request itself, which is a mistake of the benchmark. */
function answerOf({ status, text }: { readonly status: number; readonly text: string }): Answer {
  if (status === 429 || status >= 500) return 'failed';
  if (status !== 200 && status !== 422) throw new Error(`the gateway returned ${status}: ${text}`);
  if (JSON.parse(text).duplicate === true) return 'repeat';
  return status === 200 ? 'paid' : 'declined';
}
