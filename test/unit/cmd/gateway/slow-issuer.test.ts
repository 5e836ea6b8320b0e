// The gateway accepts the tokens of an issuer that always needs longer than the first timeout.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { pino } from 'pino';
import { IssuerKeys, KEY_TIMING } from '../../../../cmd/gateway/issuer-keys.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

test('the keys of a slow issuer are loaded by a later fetch', async (t) => {
  useSteadyTime(t);
  const server = createServer((_, response) => setTimeout(() => response.end('{"keys":[{"kid":"a","kty":"OKP"}]}'), 150));
  t.after(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const source = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const timing = { ...KEY_TIMING, timeoutMs: 100, pauseMs: 1, retryMs: 1 };
  const keys = new IssuerKeys({ issuer: 'a', source, timing, log: pino({ enabled: false }) });
  t.after(() => keys.close());
  await until(() => keys.candidates('a').length === 1);
});
