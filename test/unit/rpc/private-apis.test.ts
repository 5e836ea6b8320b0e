// The functions that use private APIs of grpc-js and Node.js, against real connections. A failure after an update of
// either means that the private API has changed.
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { connect as connectHttp2, constants, createServer, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { TLSSocket } from 'node:tls';
import { gzipSync } from 'node:zlib';
import {
  Client,
  credentials,
  Server,
  ServerCredentials,
  ServerInterceptingCall,
  type ServerInterceptor,
  type ServerWritableStream,
  status,
} from '@grpc/grpc-js';
import { holdOneMessage, TlsIdentity } from '@ledgerline/client/internal';
import type { NodeId } from '../../../consensus/vocabulary/types.ts';
import { http2StreamOf } from '../../../rpc/limits/base-call.ts';
import { patchCall } from '../../../rpc/limits/incoming-messages.ts';
import { applyCredentials } from '../../../rpc/peers/peer-socket.ts';
import { listen } from '../../../rpc/server-options.ts';
import { isWriting, socketOf } from '../../../rpc/session-socket.ts';
import { accessBy } from '../../../rpc/tls/access.ts';
import { peerCredentials } from '../../../rpc/tls/node-name.ts';
import { tlsServerCredentials } from '../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../support/certificates.ts';
import { receiverAt } from '../../support/peer-world.ts';
import { Cleanups } from '../../support/processes.ts';
import { until } from '../../support/until.ts';

const PATH = '/test/Repeat';
const REPEATS = 3;
const BYTES_MAX = 1_000;
const same = (bytes: Buffer): Buffer => bytes;

/** Starts a server whose only method repeats the request. Returns its address. */
async function startServer(t: TestContext, interceptors: ServerInterceptor[] = []): Promise<string> {
  const server = new Server({ interceptors });
  const repeat = (call: ServerWritableStream<Buffer, Buffer>): void => {
    for (let count = 0; count < REPEATS; count++) call.write(call.request);
    call.end();
  };
  server.register(PATH, repeat, same, same, 'serverStream');
  t.after(() => server.forceShutdown());
  return `127.0.0.1:${await listen(server, '127.0.0.1:0', ServerCredentials.createInsecure())}`;
}

/** Starts a server that patches each call behind another interceptor. `events` emits `cancel` when a call is over. */
async function startPatchedServer(t: TestContext, schedule: Parameters<typeof patchCall>[2]) {
  const events = new EventEmitter();
  const address = await startServer(t, [
    (_, call) => new ServerInterceptingCall(call, { start: (next) => next({ onCancel: () => void events.emit('cancel') }) }),
    (_, call) => {
      patchCall(call, BYTES_MAX, schedule);
      return new ServerInterceptingCall(call);
    },
  ]);
  const session = connectHttp2(`http://${address}`).on('error', () => undefined);
  t.after(() => session.destroy());
  /** Sends a request of so many zero bytes. With `prefixOnly`, it sends only the length prefix. */
  const send = (bytes: number, { encoding = 'identity', prefixOnly = false } = {}) => {
    const message = encoding === 'gzip' ? gzipSync(Buffer.alloc(bytes)) : Buffer.alloc(bytes);
    const prefix = Buffer.of(encoding === 'gzip' ? 1 : 0, 0, 0, 0, 0);
    prefix.writeUInt32BE(message.length, 1);
    const stream = session.request({ ':method': 'POST', ':path': PATH, 'content-type': 'application/grpc', 'grpc-encoding': encoding });
    stream
      .on('error', () => undefined)
      .resume()
      .end(prefixOnly ? prefix : Buffer.concat([prefix, message]));
    const code = new Promise<number>((resolve) => {
      for (const event of ['response', 'trailers'])
        stream.on(event, (headers) => 'grpc-status' in headers && resolve(Number(headers['grpc-status'])));
    });
    return { stream, code };
  };
  return { send, events };
}

test('patchCall refuses an oversized message at its length prefix, and during decompression', async (t) => {
  let decompressions = 0;
  const { send } = await startPatchedServer(t, (decompress) => {
    decompressions++;
    return decompress();
  });
  assert.equal(await send(BYTES_MAX).code, status.OK);
  assert.equal(await send(BYTES_MAX + 1, { prefixOnly: true }).code, status.RESOURCE_EXHAUSTED);
  assert.equal(decompressions, 0);
  assert.equal(await send(BYTES_MAX, { encoding: 'gzip' }).code, status.OK);
  assert.equal(await send(BYTES_MAX + 1, { encoding: 'gzip' }).code, status.RESOURCE_EXHAUSTED);
  assert.equal(decompressions, 2);
});

test('patchCall does not decompress the message of a call that was cancelled while it waited', async (t) => {
  const waiting: (() => Promise<Buffer>)[] = [];
  const { send, events } = await startPatchedServer(t, (decompress) => new Promise(() => waiting.push(decompress)));
  const { stream } = send(BYTES_MAX, { encoding: 'gzip' });
  await until(() => waiting.length === 1);
  assert.equal((await waiting[0]?.())?.length, BYTES_MAX);
  stream.destroy();
  await once(events, 'cancel');
  assert.equal((await waiting[0]?.())?.length, 0);
});

test('http2StreamOf finds the stream of a call behind an interceptor', async (t) => {
  const server = new Server({ interceptors: [(_, call) => new ServerInterceptingCall(call)] });
  const abort = (call: ServerWritableStream<Buffer, Buffer>) =>
    (http2StreamOf(call) ?? assert.fail()).close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  server.register(PATH, abort, same, same, 'serverStream');
  t.after(() => server.forceShutdown());
  const address = `127.0.0.1:${await listen(server, '127.0.0.1:0', ServerCredentials.createInsecure())}`;
  const client = new Client(address, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  t.after(() => client.close());
  await assert.rejects(client.makeServerStreamRequest(PATH, same, same, Buffer.of(1)).toArray(), { code: status.RESOURCE_EXHAUSTED });
});

test('socketOf returns a socket that can be destroyed, and isWriting tells whether its write is blocked', async (t) => {
  const bytes = 64 * 1024 * 1024;
  const server = createServer({ maxSessionMemory: 1_000 }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const session = connectHttp2(`http://127.0.0.1:${port}`, { settings: { initialWindowSize: bytes } }).on('error', () => undefined);
  t.after(() => session.destroy());
  await once(session, 'localSettings');
  session.setLocalWindowSize(bytes);
  const response = session.request().on('error', () => undefined);
  const [stream] = (await once(server, 'stream')) as [ServerHttp2Stream];
  const socket = socketOf(stream.session ?? assert.fail());
  assert.equal(isWriting(socket), false);
  stream.on('error', () => undefined).respond();
  stream.write(Buffer.alloc(bytes));
  // The client shares this thread, so it reads nothing before the write has filled the buffers of the kernel.
  await new Promise((resolve) => process.nextTick(setImmediate, resolve));
  assert.equal(isWriting(socket), true);
  response.resume();
  await until(() => !isWriting(socket));
  socket.destroy();
  await until(() => session.destroyed);
});

test('holdOneMessage lowers the buffer of a grpc-js stream to one message, and loses none', async (t) => {
  const client = new Client(await startServer(t), credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  t.after(() => client.close());
  const stream = client.makeServerStreamRequest(PATH, same, same, Buffer.of(1));
  holdOneMessage(stream);
  assert.equal(stream.readableHighWaterMark, 1);
  assert.equal((await stream.toArray()).length, REPEATS);
});

test('applyCredentials leaves a plaintext socket as it is, and verifies the node name with TLS', async (t) => {
  const cleanups = new Cleanups();
  t.after(() => cleanups.run());
  const authority = await Authority.make(cleanups);
  const identityOf = async (node: string) => TlsIdentity.open(await authority.issue(`/O=ledgerline-node/CN=${node}`));
  const { server } = await receiverAt(t, {
    credentials: tlsServerCredentials(
      await identityOf('n2'),
      accessBy(new Map(), () => undefined),
    ),
  });
  const dial = async () => {
    const tcp = connect(server.port, '127.0.0.1');
    t.after(() => tcp.destroy());
    await once(tcp, 'connect');
    return tcp;
  };
  const target = { address: `127.0.0.1:${server.port}`, to: 'n2' as NodeId, credentials: peerCredentials(await identityOf('n1')) };
  const tcp = await dial();
  assert.equal(await applyCredentials(tcp, { ...target, credentials: credentials.createInsecure() }), tcp);
  tcp.destroy();
  const secured = await applyCredentials(await dial(), target);
  assert.ok(secured instanceof TLSSocket && secured.authorized);
  secured.destroy();
  await assert.rejects(applyCredentials(await dial(), { ...target, to: 'n3' as NodeId }), /n3/);
});
