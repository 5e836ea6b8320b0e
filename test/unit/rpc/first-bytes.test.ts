// The detection of a connection's protocol.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { divertConnections } from '../../../rpc/first-bytes.ts';

// A client port that migrates to TLS has three detections, and their listeners made Node.js warn of a leak.
test('a detection leaves no close listener on the socket', async (t) => {
  const server = createServer((socket) => socket.resume().end(String(socket.listenerCount('close'))));
  t.after(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const listeners = () => text(connect((server.address() as AddressInfo).port, '127.0.0.1').end('P'));
  const before = await listeners();
  divertConnections(server, { event: 'connection', matches: () => false, accept: () => assert.fail() });
  assert.equal(await listeners(), before);
});
