// The abort of one call leaves a healthy connection open. unread-responses.slow.test.ts covers stalled connections.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, constants, createSecureServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { setImmediate as nextIteration, setTimeout as sleep } from 'node:timers/promises';
import { CLIENT_SUSPEND_MS } from '../../../../consensus/vocabulary/limits.ts';
import { abortStream } from '../../../../rpc/limits/abort-stream.ts';
import { Authority } from '../../../support/certificates.ts';

test('a pause of the server right after an abort does not close a TLS connection', async (t) => {
  const identity = await (await Authority.make(t)).issueForLoopback();
  const server = createSecureServer(identity).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const session = connect(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, { ca: identity.cert });
  t.after(() => session.destroy());
  const response = session.request().on('error', () => undefined);
  const [stream] = (await once(server, 'stream')) as [ServerHttp2Stream];
  stream.on('error', () => undefined).respond({}, { waitForTrailers: true });
  stream.write(Buffer.alloc(1_000));
  await once(response, 'data');
  // The abort then starts a socket write.
  setImmediate(() => stream.write(Buffer.alloc(1_000)));
  abortStream(stream);
  await nextIteration();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1.1 * CLIENT_SUSPEND_MS);
  await sleep(200);
  assert.deepEqual([response.rstCode, session.destroyed], [constants.NGHTTP2_ENHANCE_YOUR_CALM, false]);
});
