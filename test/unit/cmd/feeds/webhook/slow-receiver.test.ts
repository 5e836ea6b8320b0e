// Delivery advances although the receiver always needs longer than the first timeout.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { Destination } from '../../../../../cmd/feeds/webhook/destination.ts';
import { useMockTime } from '../../../../support/mock-time.ts';

test('a receiver that needs 20 seconds acknowledges the second attempt', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const pass = useMockTime(t);
  const destination = new Destination(new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`), [Buffer.alloc(32)]);
  const attempt = async (): Promise<string> => {
    const outcome = destination.deliver({ id: 'one', body: '{}' }, new AbortController().signal).then(() => 'delivered', String);
    const [, response] = await once(server, 'request');
    await pass(20_000);
    (response as ServerResponse).end();
    return outcome;
  };
  assert.deepEqual([await attempt(), await attempt()], ['Error: no response within 15000 ms', 'delivered']);
});
