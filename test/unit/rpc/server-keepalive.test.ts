// A server closes connections that do not answer its ping, and allows for data that is queued before the ping.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type ServerHttp2Session } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { SERVER_PING_MS, SERVER_PING_TIMEOUT_MS, SLOW_LINK_BYTES_PER_SECOND } from '../../../consensus/vocabulary/limits.ts';
import { keepAlive } from '../../../rpc/server-keepalive.ts';
import { FaultyLink } from '../../support/faulty-link.ts';

/** A server session that has sent a response of this size, under mocked timers. */
async function sessionAfter(t: TestContext, responseBytes: number) {
  const server = createServer((_, response) => response.end(Buffer.alloc(responseBytes)));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const link = await FaultyLink.to(t, (server.address() as AddressInfo).port);
  const client = connect(`http://127.0.0.1:${link.port}`).on('error', () => undefined);
  t.after(() => client.destroy());
  const [session] = (await once(server, 'session')) as [ServerHttp2Session];
  await client.request().toArray();
  const roundTrip = () => new Promise((resolve) => session.ping(resolve));
  await roundTrip();
  t.mock.timers.enable({ apis: ['setTimeout'] });
  keepAlive(session);
  return { session, link, roundTrip };
}

test('a connection that answers pings stays open, and a silent one is closed', async (t) => {
  const { session, link, roundTrip } = await sessionAfter(t, 1);
  for (let ping = 0; ping < 3; ping++) {
    t.mock.timers.tick(SERVER_PING_MS);
    await roundTrip();
  }
  link.stall('forward');
  t.mock.timers.tick(SERVER_PING_MS);
  assert.equal(session.destroyed, false);
  t.mock.timers.tick(SERVER_PING_TIMEOUT_MS + 100);
  assert.equal(session.destroyed, true);
});

test('a ping behind data gets the time that a slow link needs for that data', async (t) => {
  const seconds = 20;
  const { session, link } = await sessionAfter(t, seconds * SLOW_LINK_BYTES_PER_SECOND);
  link.stall('forward');
  t.mock.timers.tick(SERVER_PING_MS);
  t.mock.timers.tick(1000 * seconds);
  assert.equal(session.destroyed, false);
  t.mock.timers.tick(SERVER_PING_TIMEOUT_MS + 100);
  assert.equal(session.destroyed, true);
});

test('the socket of a silent connection is closed even if its last write never completes', async (t) => {
  const { session, link } = await sessionAfter(t, 1);
  const socket = session.socket.on('error', () => undefined);
  t.mock.method(socket, '_final', () => undefined);
  link.stall('forward');
  t.mock.timers.tick(SERVER_PING_MS);
  t.mock.timers.tick(SERVER_PING_TIMEOUT_MS + 100);
  assert.deepEqual([session.destroyed, socket.destroyed], [true, false]);
  t.mock.timers.tick(SERVER_PING_TIMEOUT_MS + 100);
  assert.equal(socket.destroyed, true);
});
