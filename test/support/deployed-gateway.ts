// The check that every deployment of the gateway must pass: it serves HTTPS, requires credentials, and makes a payment.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import type { TlsOptions } from '@ledgerline/client';
import { Agent, fetch } from 'undici';
import { until } from './processes.ts';

export interface DeployedGateway {
  readonly url: string;
  /** The name for which its certificate must be valid. */
  readonly host: string;
  /** A token of a writer, or of a scoped caller with the grant `shop` of deploy/README.md. */
  readonly token: string;
  /** The files of an admin certificate. */
  readonly operator: TlsOptions;
}

/** Opens two accounts with the operator's certificate, and pays from one to the other with the token. */
export async function checkPayment({ url, host, token, operator }: DeployedGateway): Promise<void> {
  const [ca, cert, key] = await Promise.all([operator.ca, operator.certificate, operator.key].map((file) => readFile(file, 'utf8')));
  const call = async (path: string, options: { body?: object; token?: string; hasCertificate?: boolean } = {}) => {
    const dispatcher = new Agent({ connect: { ca, servername: host, ...(options.hasCertificate ? { cert, key } : {}) } });
    const headers = {
      ...(options.body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(path === '/v1/transfers' ? { 'idempotency-key': `shop:paid-through-${host}` } : {}),
      ...(options.token === undefined ? {} : { authorization: `Bearer ${options.token}` }),
    };
    const request = options.body === undefined ? {} : { method: 'POST', body: JSON.stringify(options.body) };
    try {
      const response = await fetch(url + path, { dispatcher, headers, ...request });
      return { status: response.status, text: await response.text() };
    } finally {
      await dispatcher.close();
    }
  };
  /** Repeats a request until it succeeds, as a caller must after an unknown outcome. */
  const succeed = async (...request: Parameters<typeof call>): Promise<string> => {
    let text = '';
    await until(`${request[0]} succeeds`, async () => {
      const response = await call(...request);
      text = response.text;
      return response.status === 200;
    }).catch((cause: unknown) => assert.fail(new Error(`${request[0]}: ${text}`, { cause })));
    return text;
  };
  const [from, to] = [`wallets:${host}`, `shop:${host}`];
  const body = { from, to, amount: '1200' };
  await succeed('/readyz');
  assert.match(await succeed('/'), /<html/);
  assert.equal((await call('/v1/transfers', { body })).status, 401);
  const accounts = [
    { id: from, asset: 'EUR/2', min: 'none' },
    { id: to, asset: 'EUR/2' },
  ];
  await succeed('/v1/accounts', { body: accounts, hasCertificate: true });
  await succeed('/v1/transfers', { body, token });
  assert.equal(JSON.parse(await succeed(`/v1/accounts/${to}`, { token })).balance, '1200');
}
