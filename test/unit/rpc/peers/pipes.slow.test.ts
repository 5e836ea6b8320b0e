// The raw TCP peer transport: framing across arbitrary chunk boundaries, refusals, stalls and backpressure.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { credentials } from '@grpc/grpc-js';
import { PEER_BULK_QUEUE_BYTES_MAX, PEER_HELLO_BYTES_MAX, PEER_PIPE_SILENCE_MS } from '../../../../consensus/vocabulary/limits.ts';
import { encodeStreamEnd } from '../../../../rpc/peers/peer-service.ts';
import { ALIVE, frameLength, PipeReader, preambleOf } from '../../../../rpc/peers/pipe-format.ts';
import { PipeStream } from '../../../../rpc/peers/pipe-stream.ts';
import { encodeFrame } from '../../../support/encode-frame.ts';
import { seeded } from '../../../support/log-fixture.ts';
import { appendOf, heartbeat, isConnected, N2, receiverAt, senderTo, startFrame } from '../../../support/peer-world.ts';
import { until } from '../../../support/until.ts';

test('frames are reassembled across any chunk boundaries', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = seeded(seed);
    const below = (limit: number) => Math.floor(random() * limit);
    const frames = Array.from({ length: 1 + below(5) }, (_, at) => Buffer.alloc(below(3) === 0 ? below(3_000) : below(20), at + 1));
    const bytes = Buffer.concat([preambleOf('bulk'), ...frames.flatMap((frame) => [frameLength(frame.length), frame])]);
    const heard: unknown[] = [];
    const reader = new PipeReader({ opened: (lane) => heard.push(lane), frame: (frame) => heard.push(Buffer.from(frame)) }, 3_000);
    for (let at = 0; at < bytes.length; ) {
      const end = Math.min(bytes.length, at + 1 + below(below(2) === 0 ? 5 : 2_000));
      reader.read(bytes.subarray(at, end));
      at = end;
    }
    assert.deepEqual(heard, ['bulk', ...frames], `seed ${seed}`);
  }
});

test('a preamble of a later version and an oversized frame are rejected', () => {
  const reader = () => new PipeReader({ opened: () => undefined, frame: () => undefined }, 10);
  assert.equal(reader().read(Buffer.from('LLPEER2C')), 'unknown pipe preamble');
  assert.equal(reader().read(Buffer.concat([preambleOf('control'), frameLength(11)])), 'a frame of 11 bytes, more than 10');
});

interface Relay {
  readonly port: number;
  /** The first bytes of each connection. */
  readonly begun: string[];
  readonly sockets: Socket[];
}

/**
 * A proxy in front of a node. `lets` selects the connections to forward. If it returns `undefined`, the connection gets
 * no response.
 */
async function relayTo(t: TestContext, port: number, lets: (first: string) => boolean | undefined = () => true): Promise<Relay> {
  const relay = { port: 0, begun: [] as string[], sockets: [] as Socket[] };
  const server = createServer((near) => {
    relay.sockets.push(near.on('error', () => undefined));
    near.once('data', (bytes: Buffer) => {
      const first = bytes.toString('latin1', 0, 3);
      relay.begun.push(first);
      const isLet = lets(first);
      if (isLet === false) near.destroy();
      if (isLet !== true) return;
      const far = connect(port, '127.0.0.1').on('error', () => near.destroy());
      relay.sockets.push(far);
      far.write(bytes);
      near.pipe(far).pipe(near);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    for (const socket of relay.sockets) socket.destroy();
    server.close();
  });
  relay.port = (server.address() as AddressInfo).port;
  return relay;
}

test('two nodes use only raw TCP', async (t) => {
  const receiver = await receiverAt(t);
  const relay = await relayTo(t, receiver.server.port);
  const sender = senderTo(t, relay.port);
  await until(() => isConnected(sender));
  sender.transport.send(N2, appendOf(300_000));
  sender.transport.send(N2, heartbeat(1));
  await until(() => receiver.received.length === 2);
  assert.deepEqual(relay.begun, ['LLP', 'LLP']);
});

test('a pipe that is closed without a reason is redialed, and its loss is logged once', async (t) => {
  const receiver = await receiverAt(t);
  let pipes = 0;
  const relay = await relayTo(t, receiver.server.port, (first) => first !== 'LLP' || ++pipes > 8);
  const sender = senderTo(t, relay.port);
  await until(() => isConnected(sender));
  const reasons = sender.events.flatMap((event) => (event.kind === 'peer-lost' ? [event.reason] : []));
  assert.deepEqual(reasons, Array(2).fill(`the connection to 127.0.0.1:${relay.port} failed or was lost`));
});

test('a raw TCP connection whose peer goes silent is closed and redialed', async (t) => {
  const receiver = await receiverAt(t);
  const relay = await relayTo(t, receiver.server.port);
  const sender = senderTo(t, relay.port);
  await until(() => isConnected(sender));
  for (const socket of relay.sockets) socket.unpipe().pause();
  await until(() => receiver.accepted.length === 4, 'accepted anew');
});

test('a node that closes a raw TCP connection sends the reason without using gRPC', async (t) => {
  const receiver = await receiverAt(t);
  const relay = await relayTo(t, receiver.server.port);
  const foreigner = senderTo(t, relay.port, { clusterId: 'd'.repeat(64) });
  await until(() => foreigner.events.length === 2);
  for (const event of foreigner.events) assert.ok(event.kind === 'peer-refused-us' && event.refusal.code === 'OTHER_CLUSTER');
  foreigner.transport.close();
  const sender = senderTo(t, relay.port);
  await until(() => isConnected(sender));
  sender.transport.send(N2, appendOf(3_000_000));
  await receiver.server.close();
  await until(() => sender.events.length === 4);
  const reasons = sender.events.flatMap((event) => (event.kind === 'peer-lost' ? [event.reason] : []));
  assert.deepEqual(reasons, ['the node is shutting down', 'the node is shutting down']);
  assert.deepEqual(new Set(relay.begun), new Set(['LLP']));
});

test('the queue for a stalled peer is bounded, and is not sent on the next connection', async (t) => {
  const receiver = await receiverAt(t);
  const relay = await relayTo(t, receiver.server.port);
  const sender = senderTo(t, relay.port);
  await until(() => isConnected(sender));
  for (const socket of relay.sockets) socket.unpipe().pause();
  const large = appendOf(1024 * 1024);
  const isFull = () => sender.events.some(({ kind }) => kind === 'peer-queue-full');
  // Each message is sent in its own event-loop iteration. The sockets also buffer some of them.
  for (let bytes = 0; bytes < 2 * PEER_BULK_QUEUE_BYTES_MAX && !isFull(); bytes += 1024 * 1024) {
    sender.transport.send(N2, large);
    await setImmediate();
  }
  assert.ok(isFull(), 'the queue is bounded');
  for (const socket of relay.sockets) socket.destroy();
  await until(() => !isConnected(sender));
  receiver.received.length = 0;
  await until(() => isConnected(sender));
  const small = appendOf(10);
  sender.transport.send(N2, small);
  await until(() => receiver.received.length > 0);
  assert.deepEqual(
    receiver.received.map(({ message }) => message),
    [small.message],
  );
});

/** Sends these bytes, and returns the node's response up to the close of the connection. */
async function answerTo(port: number, bytes: Buffer): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.write(bytes);
  const answer: Buffer[] = [];
  for await (const piece of socket) answer.push(piece as Buffer);
  return Buffer.concat(answer).toString();
}

test('no message from a rejected node is delivered, whatever it sends after its hello', async (t) => {
  const receiver = await receiverAt(t);
  const frames = [startFrame({ cluster: 'd'.repeat(64) }), encodeFrame([heartbeat(1)])];
  const bytes = Buffer.concat([preambleOf('control'), ...frames.flatMap((frame) => [frameLength(frame.length), frame])]);
  assert.match(await answerTo(receiver.server.port, bytes), /cluster/);
  assert.deepEqual(receiver.received, []);
});

test('a raw TCP connection ends once, whatever the peer sends afterwards', async (t) => {
  const end = encodeStreamEnd({ code: 'REPLACED', detail: 'by a newer one' });
  const server = createServer((socket) => {
    socket.on('error', () => undefined).write(Buffer.concat([ALIVE, frameLength(end.length), end, ALIVE, frameLength(end.length), end]));
  });
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const heard: string[] = [];
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stream = new PipeStream(
    { lane: 'control', address, to: N2, credentials: credentials.createInsecure(), start: () => startFrame() },
    {
      opened: () => heard.push('opened'),
      ended: () => heard.push('ended'),
      lost: () => heard.push('lost'),
      writable: () => undefined,
    },
  );
  t.after(() => stream.close());
  await until(() => heard.length > 1);
  assert.deepEqual(heard, ['opened', 'ended']);
});

test('a raw TCP connection is closed if it sends too much before its hello, or no hello', async (t) => {
  const receiver = await receiverAt(t);
  const { port } = receiver.server;
  const tooMuch = Buffer.concat([preambleOf('bulk'), frameLength(PEER_HELLO_BYTES_MAX + 1)]);
  const answers = await Promise.all([tooMuch, preambleOf('bulk'), Buffer.from('LLP')].map((bytes) => answerTo(port, bytes)));
  assert.match(answers[0] ?? '', /a frame violated the peer protocol: a frame of 4097 bytes, more than 4096/);
  assert.match(answers[1] ?? '', /no Hello within 2000 ms/);
  assert.equal(answers[2], '');
});

test('a raw TCP connection is closed if the dialing node goes silent', async (t) => {
  const receiver = await receiverAt(t);
  t.mock.timers.enable({ apis: ['setInterval'] });
  const socket = connect(receiver.server.port, '127.0.0.1');
  t.after(() => socket.destroy());
  const closed = once(socket, 'close');
  const hello = startFrame();
  socket.write(Buffer.concat([preambleOf('bulk'), frameLength(hello.length), hello]));
  const [answer] = await once(socket, 'data');
  assert.deepEqual(answer, ALIVE);
  socket.resume();
  t.mock.timers.tick(PEER_PIPE_SILENCE_MS);
  assert.equal(receiver.server.versions().length, 1);
  t.mock.timers.tick(PEER_PIPE_SILENCE_MS / 5);
  await closed;
  await until(() => receiver.server.versions().length === 0);
});

test('an internal error while handling a message ends the process, not only the connection', async (t) => {
  const receiver = await receiverAt(t);
  const failure = new Error('an assertion of the core');
  receiver.received.push = () => {
    throw failure;
  };
  const uncaught: unknown[] = [];
  process.setUncaughtExceptionCaptureCallback((error) => uncaught.push(error));
  t.after(() => process.setUncaughtExceptionCaptureCallback(null));
  const sender = senderTo(t, receiver.server.port);
  await until(() => isConnected(sender));
  sender.transport.send(N2, heartbeat(1));
  await until(() => uncaught.length > 0 || sender.lost.length > 0);
  assert.deepEqual(uncaught, [failure]);
});
