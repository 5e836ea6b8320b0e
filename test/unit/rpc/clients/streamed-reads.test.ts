// A read over the Reads stream has the result, rights, limits and audit records of its own call.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type handleUnaryCall, InterceptingCall, type Interceptor, Server, ServerCredentials, status } from '@grpc/grpc-js';
import * as sdk from '@ledgerline/client/internal';
import type { ClientAction } from '../../../../rpc/events.ts';
import { HELLO, observe, type World, worldOf } from '../../../support/client-world.ts';

const OPTIONS = { timeoutMs: 30_000 };
const lookupOf = (partition = 1) => sdk.encodeLookupRequest({ hello: HELLO, partition, key: { kind: 'named', bytes: Buffer.from('k') } });
const stateRead = (keys: number) =>
  sdk.encodeReadStateRequest({
    hello: HELLO,
    partition: 1,
    at: { kind: 'linearizable' },
    timeoutMs: 1_000,
    query: { kind: 'get-many', keys: Array.from({ length: keys }, (_, at) => Buffer.of(at)) },
  });

/** A connection of the SDK, and the names of the gRPC calls that it makes. */
function connect(
  t: TestContext,
  { server }: { readonly server: { readonly port: number } },
  metadata: Record<string, string | Buffer> = {},
) {
  const calls: string[] = [];
  const watch: Interceptor = (options, nextCall) => {
    const { path } = options.method_definition;
    calls.push(path.slice(path.lastIndexOf('/') + 1));
    return new InterceptingCall(nextCall(options), {
      start: (sent, listener, next) => {
        for (const [key, value] of Object.entries(metadata)) sent.set(key, value);
        next(sent, listener);
      },
    });
  };
  const connection = new sdk.NodeConnection(`127.0.0.1:${server.port}`, undefined, undefined, { interceptors: [watch] });
  t.after(() => connection.close());
  /** Sends the request twice at once. The first is a call of its own, and the second uses the stream. */
  const both = (method: sdk.StreamedMethod, request: Buffer) =>
    Promise.all([1, 2].map(() => connection.unary(method, request, OPTIONS).catch(failureFields)));
  return { connection, calls, both };
}

function failureFields(error: unknown) {
  assert.ok(error instanceof sdk.TransportError, String(error));
  const { message, code, denial, isInvalid, isUnavailable, isTimeout } = error;
  return { message, code, denial, isInvalid, isUnavailable, isTimeout };
}

function openReads({ client }: World) {
  const { path, requestSerialize, responseDeserialize } = sdk.ledgerService.reads;
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  const send = (ids: readonly number[], cancelled: readonly number[] = []) =>
    call.write(
      sdk.encodeReadsRequest({ reads: ids.map((id) => ({ id, method: 'lookup', request: lookupOf(), timeoutMs: 0 })), cancelled }),
    );
  const stream = observe(call, sdk.decodeReadsResponse);
  return { call, send, ...stream, replies: () => stream.messages.flatMap(({ replies }) => replies) };
}

/** Makes every lookup wait for the returned `release`. */
function stallLookups({ partition }: World) {
  const lookup = partition.lookup.bind(partition);
  const stall = { started: 0, release: (): void => undefined };
  const released = new Promise<void>((resolve) => {
    stall.release = resolve;
  });
  partition.lookup = (key) => {
    stall.started++;
    return released.then(() => lookup(key));
  };
  return stall;
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await sleep(5);
}

/** This many of `REQUESTS` have a response. The others fail. */
const RESPONSES = 4;
const REQUESTS: readonly (readonly [string, sdk.StreamedMethod, Buffer])[] = [
  ['a lookup', 'lookup', lookupOf()],
  ['the committed offset', 'committedOffset', sdk.encodeCommittedOffsetRequest({ hello: HELLO, partition: 1 })],
  ['a read of the state', 'readState', stateRead(2)],
  ['a refusal', 'readAccounts', sdk.encodeReadAccountsRequest({ hello: HELLO, partition: 1, timeoutMs: 1, query: { kind: 'grants' } })],
  ['an unknown partition', 'lookup', lookupOf(9)],
  ['another cluster', 'committedOffset', sdk.encodeCommittedOffsetRequest({ hello: { ...HELLO, cluster: 'f'.repeat(64) }, partition: 1 })],
  ['a malformed request', 'readState', Buffer.of(0xff)],
];

for (const [at, [name, method, request]] of REQUESTS.entries()) {
  test(`${name} has the same result over the stream, without a second call`, async (t) => {
    const { calls, both } = connect(t, await worldOf(t));
    const [called, streamed] = await both(method, request);
    assert.deepEqual(streamed, called);
    assert.equal(Buffer.isBuffer(streamed), at < RESPONSES);
    assert.deepEqual(calls.slice(1), ['Reads']);
  });
}

test('a node that is forming, and a client of a drill, are refused over the stream too', async (t) => {
  const [forming, streamedForming] = await connect(t, await worldOf(t, { serves: false })).both('lookup', lookupOf());
  assert.deepEqual(streamedForming, forming);
  assert.match(JSON.stringify(forming), /is forming/);
  const [drill, streamedDrill] = await connect(t, await worldOf(t), { 'ledgerline-drill': 'true' }).both('lookup', lookupOf());
  assert.deepEqual(streamedDrill, drill);
  assert.match(JSON.stringify(drill), /WRONG_CLUSTER/);
});

test('a scoped caller cannot read the state over the stream, and each refusal is logged', async (t) => {
  const world = await worldOf(t);
  const { calls, both } = connect(t, world, { 'ledgerline-caller-bin': Buffer.from('shop'), 'ledgerline-caller-role': 'scoped' });
  const [called, streamed] = await both('readState', stateRead(1));
  assert.deepEqual(streamed, called);
  assert.match(JSON.stringify(streamed), /FORBIDDEN/);
  assert.deepEqual(calls, ['ReadState', 'Reads', 'ReadState']);
  assert.equal(world.events.filter((event) => event.kind === 'client-refused' && event.code === 'FORBIDDEN').length, 2);
});

test('a bulk read has the same audit records over the stream, and a small one has none', async (t) => {
  const audited: ClientAction[] = [];
  const { both } = connect(t, await worldOf(t, { onBulkRead: (read) => audited.push(read) }));
  await both('readState', stateRead(100));
  await both('readState', stateRead(99));
  const [begun, sent] = ['begun', 'sent'].map((outcome) => audited.filter((read) => read.outcome === outcome));
  assert.deepEqual([begun?.length, sent?.length], [2, 2]);
  assert.deepEqual([begun?.[1], sent?.[1]], [begun?.[0], sent?.[0]]);
});

test('reads count as open calls, until they are cancelled', async (t) => {
  const world = await worldOf(t, { limits: { streams: 3 } });
  const stall = stallLookups(world);
  const stream = openReads(world);
  stream.send([1, 2, 3]);
  await stream.next(1);
  assert.deepEqual(stream.replies(), [{ id: 3, response: Buffer.alloc(0), status: 0, details: '', trailers: [] }]);
  stream.send([], [1]);
  stream.send([4]);
  await until(() => stall.started === 3);
  stall.release();
  stream.call.end();
  assert.equal(await stream.ended, undefined);
  assert.deepEqual(
    stream.replies().map(({ id, response }) => [id, response.length > 0]),
    [
      [3, false],
      [2, true],
      [4, true],
    ],
  );
});

test('the node starts no read beyond the rate limit of its client', async (t) => {
  const stream = openReads(await worldOf(t, { limits: { requestsPerSecond: 4 } }));
  stream.send(Array.from({ length: 100 }, (_, at) => at));
  stream.call.end();
  await stream.ended;
  assert.equal(stream.replies().length, 100);
  assert.ok(stream.replies().filter(({ response }) => response.length > 0).length <= 3);
});

test('a message with too many reads ends the stream', async (t) => {
  const stream = openReads(await worldOf(t));
  stream.send(Array.from({ length: sdk.STREAMED_READS_MAX + 1 }, (_, at) => at));
  assert.equal((await stream.ended)?.status, status.INVALID_ARGUMENT);
});

test('a read that times out or is aborted leaves the others on the stream', async (t) => {
  const world = await worldOf(t);
  const stall = stallLookups(world);
  const { connection, calls, both } = connect(t, world);
  const waiting = both('lookup', lookupOf());
  const aborting = new AbortController();
  const aborted = connection.unary('lookup', lookupOf(), { ...OPTIONS, signal: aborting.signal });
  await assert.rejects(connection.unary('lookup', lookupOf(), { timeoutMs: 20 }), { isTimeout: true });
  aborting.abort();
  await assert.rejects(aborted, { name: 'TransportError', isTimeout: false });
  stall.release();
  const [called, streamed] = await waiting;
  assert.ok(Buffer.isBuffer(streamed));
  assert.deepEqual(streamed, called);
  assert.deepEqual(calls, ['Lookup', 'Reads']);
});

test('cancelled reads whose handlers hang do not block the other reads of their connection', async (t) => {
  const world = await worldOf(t);
  let started = 0;
  world.partition.committedOffset = () => new Promise(() => started++);
  const stall = stallLookups(world);
  const { connection, both } = connect(t, world);
  // The second keeps the stream open, and is the first of the reads that fill it.
  const waiting = both('lookup', lookupOf());
  const request = sdk.encodeCommittedOffsetRequest({ hello: HELLO, partition: 1 });
  while (started < sdk.STREAMED_READS_MAX - 1) {
    const aborting = new AbortController();
    const before = started;
    const read = connection.unary('committedOffset', request, { ...OPTIONS, signal: aborting.signal }).catch(failureFields);
    await until(() => started > before);
    aborting.abort();
    await read;
  }
  assert.ok(Buffer.isBuffer(await connection.unary('readState', stateRead(1), { timeoutMs: 10_000 }).catch(failureFields)));
  stall.release();
  assert.ok((await waiting).every(Buffer.isBuffer));
});

test('a node without the stream gets calls, and is asked only once', async (t) => {
  const server = new Server();
  const lookup: handleUnaryCall<Buffer, Buffer> = ({ request }, respond) => respond(null, request);
  server.addService({ lookup: sdk.ledgerService.lookup }, { lookup });
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  t.after(() => server.forceShutdown());
  const { calls, both } = connect(t, { server: { port } });
  const results = [...(await both('lookup', lookupOf())), ...(await both('lookup', lookupOf()))];
  assert.ok(results.every(Buffer.isBuffer));
  assert.deepEqual(calls, ['Lookup', 'Reads', 'Lookup', 'Lookup', 'Lookup']);
});

test('an idle stream closes, so that it does not keep the process alive', async (t) => {
  const world = await worldOf(t);
  const stall = stallLookups(world);
  const reads = connect(t, world).both('lookup', lookupOf());
  await until(() => stall.started === 2);
  assert.deepEqual(world.server.openStreams(), ['reads']);
  stall.release();
  await reads;
  await until(() => world.server.openStreams().length === 0);
});
