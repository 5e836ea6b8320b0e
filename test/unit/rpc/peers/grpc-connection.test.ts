// The HTTP/2 client of peer calls, against a server that resets its streams.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { constants, createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { ChannelCredentials, status as Status } from '@grpc/grpc-js';
import { GrpcConnection, GrpcFailure } from '../../../../rpc/peers/grpc-connection.ts';
import { N2 } from '../../../support/peer-world.ts';

// Node.js 20 loops forever if a session with an open stream is destroyed while it handles the reset of another one.
test('a connection with another call in flight can be closed when the peer resets a call', async (t) => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connection = new GrpcConnection({ address, to: N2, credentials: ChannelCredentials.createInsecure() });
  const codes: unknown[] = [];
  const call = async () => {
    connection.call('/call', {
      request: Buffer.alloc(1),
      ended: (result) => {
        codes.push(result instanceof GrpcFailure && result.code);
        connection.close();
      },
    });
    return (await once(server, 'stream'))[0].on('error', () => undefined).resume();
  };
  const first = await call();
  await call();
  const closed = once(first.session, 'close');
  first.close(constants.NGHTTP2_CANCEL);
  await closed;
  assert.deepEqual(codes, [Status.UNAVAILABLE, Status.CANCELLED]);
});
