// Exports of statements through nginx with its defaults, which include HTTP/1.0 to the gateway.
import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import { startNginx } from '../../support/nginx.ts';
import { needs } from '../../support/prerequisites.ts';
import { serveApi } from '../../unit/rpc/http/served-api.ts';

/** Enough for several writes. */
const LINES = 500;

test('behind nginx, a complete export is unchanged, and one that is cut short fails', { skip: needs('nginx') }, async (t) => {
  const memory = await memoryLedger();
  const api = await serveApi(memory);
  t.after(() => api.close().then(() => memory.close()));
  const accounts = memory.ledger.accounts();
  await accounts.open(['bank', 'shöp', 'idle'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.transfer({ key: 'many', legs: Array.from({ length: LINES }, () => ({ from: 'bank', to: 'shöp', amount: 1n })) });
  const proxy = await startNginx(t, `location / { proxy_pass http://127.0.0.1:${api.port}; }`);
  const proxied = async (path: string): Promise<Buffer> => Buffer.from(await (await fetch(proxy + path)).arrayBuffer());
  const onNextResponse = (listener: (response: ServerResponse) => void) =>
    api.app.server.prependOnceListener('request', (_, response: ServerResponse) => listener(response));

  for (const format of ['csv', 'xlsx']) {
    for (const query of ['id=idle', 'id=bank&since=2020-01-01T00:00:00Z', 'id=bank&newestFirst=true']) {
      const path = `/v1/accounts/-/statement?format=${format}&${query}`;
      const direct = await buffer(await api.open('GET', path));
      assert.ok(direct.equals(await proxied(path)), path);
    }

    // A crash closes the connection normally, between two writes.
    onNextResponse((response) => {
      response.write = (part: string) => {
        response.socket?.write(part, () => response.destroy());
        response.write = () => true;
        response.end = () => response;
        return true;
      };
    });
    await assert.rejects(proxied(`/v1/accounts/bank/statement?format=${format}`), { message: 'terminated' });
  }
});

test('behind nginx, a payment during an export does not change its length', { skip: needs('nginx') }, async (t) => {
  const memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  let payments = 0;
  const pay = () => accounts.transfer({ key: `payment-${++payments}`, from: 'bank', to: 'shop', amount: 1n });
  const read = accounts.statement.bind(accounts);
  t.mock.method(memory.ledger, 'accounts', () => accounts);
  t.mock.method(accounts, 'statement', async function* (...args: Parameters<typeof read>) {
    await pay();
    yield* read(...args);
  });
  const api = await serveApi(memory);
  t.after(() => api.close().then(() => memory.close()));
  const proxy = await startNginx(t, `location / { proxy_pass http://127.0.0.1:${api.port}; }`);
  const text = await (await fetch(`${proxy}/v1/accounts/shop/statement?format=csv&newestFirst=true`)).text();
  assert.deepEqual([text.match(/payment-\d/g), payments], [['payment-1'], 2]);
});
