// The memory limit for unread responses covers the messages that wait behind the one that a stream is sending.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { after, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import * as sdk from '@ledgerline/client/internal';
import type { PartitionService } from '../../../../consensus/ports/service.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import {
  CLIENT_SUSPEND_MS,
  CLIENTS_HELD_BYTES_MAX,
  STATE_READ_VALUES_BYTES_MAX,
  TAIL_READ_BYTES_MAX,
} from '../../../../consensus/vocabulary/limits.ts';
import { reflectionService } from '../../../../rpc/clients/reflection.ts';
import { Authority } from '../../../support/certificates.ts';
import {
  bigEntry,
  callUnary,
  HELLO,
  openSubmit,
  resultsOf,
  submitRequest,
  transactionOf,
  type World,
  worldOf,
} from '../../../support/client-world.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { until } from '../../../support/until.ts';

const MiB = 1024 * 1024;
/** The tails start at different offsets, so that they share no reads. */
const tailOf = (at: number) => [
  sdk.encodeTailRequest({ hello: HELLO, partition: 1, fromOffset: 1 + 4 * at, toOffset: undefined, filter: undefined }),
];

const authority = await Authority.make({ after });
const certificates = {
  node: await authority.issue('/O=ledgerline-node/CN=n1'),
  caller: await authority.issue('/O=ledgerline-reader/CN=reports'),
};

interface Calls {
  readonly path: string;
  readonly count: number;
  readonly requestsOf: (at: number) => readonly Uint8Array[];
}

/** Opens calls on a connection with a receive window of zero, so the first response of each stays unsent. */
async function openStalled(t: TestContext, world: World, calls: Calls): Promise<void> {
  openCalls(await connectTo(t, world, 0), calls);
}

async function connectTo(t: TestContext, { server, caller }: World, windowBytes: number, port = server.port): Promise<ClientHttp2Session> {
  const options = { ...caller?.options, checkServerIdentity: () => undefined, settings: { initialWindowSize: windowBytes } };
  const session = connect(`${caller ? 'https' : 'http'}://127.0.0.1:${port}`, options).on('error', () => undefined);
  t.after(() => session.destroy());
  await once(session, 'localSettings');
  session.setLocalWindowSize(1024 * MiB);
  return session;
}

function openCalls(session: ClientHttp2Session, { path, count, requestsOf }: Calls): ClientHttp2Stream[] {
  return Array.from({ length: count }, (_, at) => {
    const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' });
    return stream.on('error', () => undefined).end(Buffer.concat(requestsOf(at).flatMap(framed)));
  });
}

function framed(message: Uint8Array): Uint8Array[] {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return [head, message];
}

const abortedCalls = ({ events }: World): string[] =>
  events.flatMap((event) => (event.kind === 'client-refused' && /holds too much memory: /.test(event.detail) ? [event.call] : []));

/** Lets the server run for many iterations. */
async function settle(world: World): Promise<void> {
  for (let calls = 0; calls < 20; calls++) await callUnary(world, 'describe', sdk.encodeDescribeRequest({ hello: HELLO }));
}

/** Gives the partition an endless log with one entry for each read. Returns the number of reads so far. */
function serveLog({ partition }: World, entryAt: typeof bigEntry): () => number {
  let reads = 0;
  partition.appliedOffset = 1_000;
  partition.readApplied = async ({ fromOffset }) => {
    reads++;
    return [entryAt(fromOffset)];
  };
  return () => reads;
}

test('tails are aborted although only their hello is being sent', async (t) => {
  const world = await worldOf(t);
  serveLog(world, bigEntry);
  await openStalled(t, world, { path: sdk.ledgerService.tail.path, count: 200, requestsOf: tailOf });
  await until(() => world.server.openStreams().length <= CLIENTS_HELD_BYTES_MAX / MiB && abortedCalls(world).length >= 136);
  assert.deepEqual(new Set(abortedCalls(world)), new Set(['Tail']));
});

/** Opens tails through a proxy that reads no response until the returned socket is resumed. */
async function openBlocked(t: TestContext, world: World, count: number): Promise<Socket> {
  const upstream = connectTcp(world.server.port, '127.0.0.1').on('error', () => undefined);
  const proxy = createServer((socket) => void pipeline(socket, upstream, socket, () => undefined));
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close());
  // The window ends inside each response.
  const session = await connectTo(t, world, 700_000, (proxy.address() as AddressInfo).port);
  upstream.unpipe().pause();
  openCalls(session, { path: sdk.ledgerService.tail.path, count, requestsOf: tailOf });
  return upstream;
}

for (const [transport, tls] of Object.entries({ plaintext: undefined, TLS: certificates })) {
  test(`${transport}: a connection is closed if its socket is still writing the response of an aborted call`, async (t) => {
    const world = await worldOf(t, { tls });
    serveLog(world, bigEntry);
    const upstream = await openBlocked(t, world, 60);
    await until(() => world.server.openStreams().length === 60);
    await settle(world);
    await openStalled(t, world, { path: sdk.ledgerService.tail.path, count: 10, requestsOf: tailOf });
    await until(() => abortedCalls(world).length > 10 && world.server.openStreams().length <= 10);
    upstream.resume();
    await until(() => upstream.destroyed);
  });

  test(`${transport}: the server keeps running when blocked clients read again and disconnect after their calls were aborted`, async (t) => {
    for (let rounds = 0; rounds < 2; rounds++) {
      const world = await worldOf(t, { tls });
      serveLog(world, bigEntry);
      const sockets = await Promise.all([1, 2, 3].map(() => openBlocked(t, world, 40)));
      await until(() => abortedCalls(world).length > 0);
      await sleep(1.5 * CLIENT_SUSPEND_MS);
      for (const socket of sockets) socket.resume();
      await settle(world);
      for (const socket of sockets) socket.destroy();
      await until(() => world.server.openStreams().length === 0);
    }
  });

  test(`${transport}: a connection that delivers the resets of its aborted calls stays open`, async (t) => {
    const world = await worldOf(t, { tls });
    serveLog(world, bigEntry);
    const session = await connectTo(t, world, 0);
    openCalls(session, { path: sdk.ledgerService.tail.path, count: 70, requestsOf: tailOf });
    await until(() => abortedCalls(world).length > 0);
    await sleep(1.5 * CLIENT_SUSPEND_MS);
    await settle(world);
    assert.equal(session.destroyed, false);
    assert.ok(world.server.openStreams().length > 0);
  });
}

test('a connection accepts calls after its client has cancelled 120 MiB of unsent responses', async (t) => {
  const world = await worldOf(t);
  serveLog(world, bigEntry);
  // The window admits the hello, so the first entry of each tail is being sent when the tail is cancelled.
  const session = await connectTo(t, world, 1_000);
  for (let rounds = 0; rounds < 4; rounds++) {
    const streams = openCalls(session, { path: sdk.ledgerService.tail.path, count: 30, requestsOf: tailOf });
    await until(() => streams.every(({ readableLength, closed }) => readableLength >= 1_000 || closed));
    assert.deepEqual(new Set(streams.map(({ closed }) => closed)), new Set([false]), `round ${rounds}`);
    for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL);
    await until(() => world.server.openStreams().length === 0);
  }
});

test("stalled tails do not abort their client's submit stream, although it is larger than any of them", async (t) => {
  const world = await worldOf(t);
  serveLog(world, bigEntry);
  const { path } = sdk.ledgerService.submit;
  const session = await connectTo(t, world, MiB);
  const submit = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' }).on('error', () => undefined);
  const unfinished = Buffer.concat(framed(Buffer.alloc(4 * MiB))).subarray(0, -1);
  await new Promise((resolve) => submit.write(unfinished, resolve));
  await openStalled(t, world, { path: sdk.ledgerService.tail.path, count: 100, requestsOf: tailOf });
  await until(() => abortedCalls(world).length > 0);
  assert.deepEqual(new Set(abortedCalls(world)), new Set(['Tail']));
});

test('submit streams are aborted when their unread results exceed the limit, but not for results that were read', async (t) => {
  const world = await worldOf(t);
  const entry = { index: 1, digest: new Uint8Array(32) };
  world.partition.answer = () => ({ kind: 'committed', offset: 1, duplicate: false, entry, accountOutcome: Buffer.alloc(MiB) });
  const transactions = Array.from({ length: 12 }, (_, at) => transactionOf(at));
  for (let count = 0; count < 8; count++) {
    const reader = openSubmit(world);
    t.after(() => reader.call.cancel());
    reader.call.write(submitRequest(1, transactions));
    await until(() => resultsOf(reader.messages).length === transactions.length);
  }
  assert.deepEqual(abortedCalls(world), []);
  await openStalled(t, world, { path: sdk.ledgerService.submit.path, count: 8, requestsOf: () => [submitRequest(1, transactions)] });
  await until(() => abortedCalls(world).length > 0);
  assert.deepEqual(new Set(abortedCalls(world)), new Set(['Submit']));
});

test('120 stalled tails of ordinary entries each buffer two reads, and none is aborted', async (t) => {
  const world = await worldOf(t);
  const transaction = transactionOf(1, { data: Buffer.alloc(TAIL_READ_BYTES_MAX - 1_000) });
  const payload = encodeBatch([parseEnvelope(transaction, { transactionBytesMax: MiB, locksMax: 1 })]);
  const reads = serveLog(world, (offset) => ({ ...bigEntry(offset), payload }));
  await openStalled(t, world, { path: sdk.ledgerService.tail.path, count: 120, requestsOf: tailOf });
  await until(() => reads() >= 240);
  await settle(world);
  assert.deepEqual([reads(), abortedCalls(world), world.server.openStreams().length], [240, [], 120]);
});

test('a stream of reads is aborted when its queued replies exceed the limit', async (t) => {
  const world = await worldOf(t);
  const service: PartitionService = world.partition;
  service.readState = async () => ({ kind: 'values', offset: 0, values: [Buffer.alloc(STATE_READ_VALUES_BYTES_MAX)] });
  const query = { kind: 'get-many', keys: [Buffer.of(1)] } as const;
  const request = sdk.encodeReadStateRequest({ hello: HELLO, partition: 1, at: { kind: 'local' }, query, timeoutMs: 0 });
  const reads = Array.from({ length: 10 }, (_, at) => ({ id: at + 1, method: 'readState' as const, request, timeoutMs: 0 }));
  await openStalled(t, world, {
    path: sdk.ledgerService.reads.path,
    count: 1,
    requestsOf: () => [sdk.encodeReadsRequest({ reads, cancelled: [] })],
  });
  await until(() => abortedCalls(world).length > 0 && world.server.openStreams().length === 0);
  assert.deepEqual(abortedCalls(world), ['Reads']);
});

test('reflection calls are aborted when their queued responses exceed the limit', async (t) => {
  const world = await worldOf(t, { loadReflector: () => import('../../../../rpc/reflection/reflector.ts') });
  const symbol = Buffer.from('ledgerline.client.v1.Ledger');
  const requests = Array<Uint8Array>(16).fill(Buffer.concat([Buffer.of(0x22, symbol.length), symbol]));
  for (let session = 0; session < 4; session++)
    await openStalled(t, world, { path: reflectionService.v1.path, count: 200, requestsOf: () => requests });
  await until(() => abortedCalls(world).length > 0);
  assert.deepEqual(new Set(abortedCalls(world)), new Set(['ServerReflectionInfo']));
});
