// Both ports close within their grace period, whatever is connected. By itself, grpc-js waits for unfinished calls and
// stalled readers.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import { Client, credentials, ServerCredentials, type ServiceError } from '@grpc/grpc-js';
import { SERVER_CLOSE_MS } from '../../../consensus/vocabulary/limits.ts';
import { healthService } from '../../../rpc/health/health.ts';
import { createServer, listen, shutDown } from '../../../rpc/server-options.ts';
import { bigEntry, openTail, worldOf } from '../../support/client-world.ts';

/** Without a forced close, only the server's keepalive ends a connection, which takes at least ten seconds. */
const timeout = SERVER_CLOSE_MS + 5_000;

/** grpc-js reports INTERNAL instead of UNAVAILABLE if the socket closes while the client is handling GOAWAY. */
const CONNECTION_CLOSED = /^14 UNAVAILABLE|^13 INTERNAL: .*Call ended without gRPC status/;

test('the client port closes while a health check is watched and a reader has stopped reading', { timeout }, async (t) => {
  const world = await worldOf(t);
  const { path, requestSerialize, responseDeserialize } = healthService.watch;
  // A separate, idle connection: grpc-js reports INTERNAL instead of UNAVAILABLE if a write to a closed socket fails.
  const watcher = new Client(world.client.getChannel().getTarget(), credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
  t.after(() => watcher.close());
  const watch = watcher.makeServerStreamRequest(path, requestSerialize, responseDeserialize, { service: 'readiness' } as never);
  const watchEnded = new Promise<ServiceError>((resolve) => watch.on('error', resolve));
  await once(watch, 'data');
  world.partition.appliedOffset = 1_000;
  world.partition.readApplied = async ({ fromOffset }) => [bigEntry(fromOffset)];
  const tail = openTail(world, {});
  await tail.next(1);
  tail.call.pause();
  await world.server.close();
  await world.server.close();
  assert.match((await watchEnded).message, CONNECTION_CLOSED);
  assert.ok(tail.call.isPaused());
});

test('any server closes while a call is never answered', { timeout }, async (t) => {
  const server = createServer(1_000);
  let asked: () => void = () => undefined;
  const isAsked = new Promise<void>((resolve) => {
    asked = resolve;
  });
  server.addService({ check: healthService.check }, { check: () => asked() });
  const port = await listen(server, '127.0.0.1:0', ServerCredentials.createInsecure());
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  t.after(() => client.close());
  const { path, requestSerialize, responseDeserialize } = healthService.check;
  const answered = new Promise<ServiceError | null>((resolve) => {
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, { service: '' } as never, (error) => resolve(error));
  });
  await isAsked;
  await shutDown(server, 10);
  assert.match((await answered)?.message ?? 'no error', CONNECTION_CLOSED);
});

test('any server closes while it is terminating a connection', { timeout }, async (t) => {
  let ended: Promise<void> | undefined;
  const server = createServer(1_000, {
    watch: (http2Server) =>
      http2Server.once('session', (session) => {
        session.destroy();
        ended = shutDown(server, 10);
      }),
  });
  server.addService({ check: healthService.check }, { check: () => undefined });
  const port = await listen(server, '127.0.0.1:0', ServerCredentials.createInsecure());
  const socket = connect(port, '127.0.0.1').resume();
  t.after(() => socket.destroy());
  await once(socket, 'close');
  assert.ok(ended !== undefined);
  await ended;
});
