// Ledgerline behind a `ledgerline gateway` process in the transfer benchmark: one HTTP request for each payment.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { Pool } from 'undici';
import { startGateway } from '../../support/gateway.ts';
import { type CleanupScope, MAIN, temporaryDirectory } from '../../support/processes.ts';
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
  const create = ['gateway', 'token', 'create', 'bench', '--role', 'writer', '--tokens', tokens];
  const authorization = `Bearer ${execFileSync(process.execPath, [MAIN, ...create], { encoding: 'utf8', stdio: 'pipe' }).trim()}`;
  const gateway = await startGateway(scope, url, { args: ['--tokens', tokens, '--max-rate', `${REQUESTS_PER_SECOND_MAX}`] });
  const pool = new Pool(gateway.http, { connections: HTTP_CONNECTIONS, pipelining: 1 });
  scope.after(() => pool.destroy());

  // `dispatch` avoids the stream that `request` creates for each response. The client shares the servers' cores.
  const post = (key: string, transfer: object): Promise<{ readonly status: number; readonly text: string }> =>
    new Promise((resolve, reject) => {
      const headers = { authorization, 'content-type': 'application/json', 'idempotency-key': key };
      const body = JSON.stringify(transfer, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
      const response = { status: 0, text: '' };
      pool.dispatch(
        { method: 'POST', path: '/v1/transfers', headers, body },
        {
          onConnect: () => {},
          onHeaders: (status) => {
            response.status = status;
            return true;
          },
          onData: (chunk) => {
            response.text += chunk;
            return true;
          },
          onComplete: () => resolve(response),
          onError: reject,
        },
      );
    });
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
