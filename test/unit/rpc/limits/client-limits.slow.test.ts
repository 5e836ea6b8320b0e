// What happens to a client that exceeds the limits of a node, over real gRPC.
import assert from 'node:assert/strict';
import { type ClientHttp2Session, connect as connectHttp2, constants } from 'node:http2';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { Ledgerline } from '@ledgerline/client';
import * as sdk from '@ledgerline/client/internal';
import type { PartitionService } from '../../../../consensus/ports/service.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import {
  CLIENT_REQUEST_BYTES_MAX,
  CLIENT_WAITING_BYTES_MAX,
  METADATA_BYTES_MAX,
  STATE_READ_VALUES_BYTES_MAX,
} from '../../../../consensus/vocabulary/limits.ts';
import {
  bigEntry,
  callUnary,
  HELLO,
  openSubmit,
  openTail,
  resultsOf,
  submitRequest,
  transactionOf,
  type World,
  worldOf,
} from '../../../support/client-world.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

/** A connection from another address of this machine, so that it counts as another client. */
async function connectFrom(t: TestContext, { server }: World, localAddress: string): Promise<ClientHttp2Session> {
  const { port } = server;
  const session = connectHttp2(`http://127.0.0.1:${port}`, {
    createConnection: () => connect({ port, host: '127.0.0.1', localAddress }),
  });
  session.on('error', () => undefined);
  t.after(() => session.destroy());
  await new Promise((resolve) => session.once('remoteSettings', resolve).once('close', resolve));
  return session;
}

test('a call above the limit is refused before it is read, and others are served once one has ended', async (t) => {
  const world = await worldOf(t, { limits: { streams: 2 } });
  const [tail, submit] = [openTail(world, {}), openSubmit(world)];
  submit.call.write(submitRequest(1, []));
  await Promise.all([tail.next(1), submit.next(1)]);
  const third = openSubmit(world);
  third.call.write(submitRequest(1, [transactionOf(1)]));
  const failure = await third.ended;
  assert.deepEqual([failure?.status, failure?.code], [8, 'OVERLOADED']);
  assert.match(failure?.details ?? '', /^'127\.0\.0\.1' has 2 open calls, which is the maximum: see limits\.streams$/);
  assert.equal(world.partition.submitted, 0);
  assert.ok(world.events.some((event) => event.kind === 'client-refused' && event.code === 'OVERLOADED' && event.call === 'Submit'));

  tail.call.cancel();
  await until(() => world.server.openStreams().length === 1, 'the tail is over');
  const next = openSubmit(world);
  next.call.write(submitRequest(1, [transactionOf(1)]));
  await next.next(2);
  submit.call.end();
  next.call.end();
  assert.deepEqual([await submit.ended, await next.ended], [undefined, undefined]);
});

test('a connection above the limit is closed, and those of other clients are not', async (t) => {
  const world = await worldOf(t, { limits: { connections: 1 } });
  const first = await connectFrom(t, world, '127.0.0.2');
  const second = await connectFrom(t, world, '127.0.0.2');
  await until(() => second.closed, 'the second one is closed');
  const other = await connectFrom(t, world, '127.0.0.3');
  assert.deepEqual([first.closed, other.closed], [false, false]);
  assert.ok(world.events.some((event) => event.kind === 'client-refused' && /^'127\.0\.0\.2' has 1 conn/.test(event.detail)));
  first.destroy();
  while ((await connectFrom(t, world, '127.0.0.2')).closed);
});

test('a client that exceeds its rate limit is delayed, not rejected', async (t) => {
  useSteadyTime(t);
  const world = await worldOf(t, { limits: { requestsPerSecond: 1_000 } });
  const stream = openSubmit(world);
  stream.call.write(
    submitRequest(
      1,
      Array.from({ length: 500 }, (_, at) => transactionOf(at)),
    ),
  );
  await until(() => world.partition.submitted >= 200, 'what was saved up is there');
  assert.ok(world.partition.submitted < 500, 'and not all');
  await until(() => resultsOf(stream.messages).length === 500, 'all are answered');
  assert.ok(resultsOf(stream.messages).every(({ result }) => result.kind === 'committed'));
  const slowed = world.events.filter(({ kind }) => kind === 'client-slowed');
  assert.deepEqual(slowed, [{ kind: 'client-slowed', client: '127.0.0.1', by: 'requestsPerSecond' }]);
  stream.call.cancel();
});

test('a rate-limited reader still gets heartbeats', async (t) => {
  useSteadyTime(t);
  const world = await worldOf(t, { limits: { bytesPerSecond: 1024 * 1024 } });
  world.partition.entries.push(...[1, 2, 3, 4].map(bigEntry));
  world.partition.appliedOffset = 4;
  const tail = openTail(world, {});
  await until(() => tail.messages.some(({ batches }) => batches.length === 0 && tail.messages.length > 2), 'a heartbeat between batches');
  assert.ok(tail.messages.flatMap(({ batches }) => batches).length < 4);
  tail.call.cancel();
});

test('readers that are catching up count toward the rate limit of their client, and can exhaust it', async (t) => {
  const world = await worldOf(t, { limits: { bytesPerSecond: 1024 * 1024 } });
  world.partition.entries.push(...Array.from({ length: 20 }, (_, at) => bigEntry(at + 1)));
  world.partition.appliedOffset = 20;
  // At any time, one of the tails has overdrawn the rate limit.
  const tails = [openTail(world, {}), openTail(world, {}), openTail(world, {})];
  await Promise.all(tails.map((tail) => tail.next(2)));
  const submit = openSubmit(world);
  submit.call.write(submitRequest(1, [transactionOf(1)]));
  await submit.next(2);
  assert.equal(resultsOf(submit.messages).length, 1);
  assert.ok(tails.every(({ messages }) => messages.flatMap(({ batches }) => batches).length < 20));
  for (const { call } of [...tails, submit]) call.cancel();
});

/** Makes one call over raw HTTP/2. Returns its gRPC status code, or how it ended without one. */
function callOver(session: ClientHttp2Session, headers: Record<string, string> = {}) {
  const { path } = sdk.ledgerService.submit;
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers', ...headers });
  const answered = new Promise<unknown>((resolve) => {
    stream.on('response', (answer) => resolve(answer['grpc-status'] ?? 'served'));
    stream.on('error', () => undefined).on('close', () => resolve(`closed with ${stream.rstCode}`));
  });
  return { stream, answered };
}

function frameOf(message: Uint8Array, isPacked: 0 | 1): Buffer {
  const head = Buffer.from([isPacked, 0, 0, 0, 0]);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

test('compressed messages are served, and those that are too large after decompression end their calls', async (t) => {
  const world = await worldOf(t);
  const session = await connectFrom(t, world, '127.0.0.2');
  const calls = [Buffer.alloc(sdk.MESSAGE_BYTES_MAX + 1), submitRequest(1, [transactionOf(1)])].map((message) => {
    const call = callOver(session, { 'grpc-encoding': 'gzip' });
    call.stream.write(frameOf(gzipSync(message), 1));
    return call.answered;
  });
  assert.deepEqual(await Promise.all(calls), ['8', 'served']);
});

test('a request without long fields is refused above 512 KiB: at its length prefix, and during decompression', async (t) => {
  const world = await worldOf(t);
  const session = await connectFrom(t, world, '127.0.0.2');
  const request = sdk.encodeDescribeRequest({ hello: HELLO });
  const padded = (bytes: number): Buffer => {
    const head = Buffer.of(0x7a, 0, 0, 0);
    const padding = bytes - request.length - head.length;
    sdk.writeVarint(head, 1, padding);
    return Buffer.concat([request, head, Buffer.alloc(padding)]);
  };
  const statusOf = (frame: Buffer, encoding: string): Promise<unknown> => {
    const call = callOver(session, { ':path': sdk.ledgerService.describe.path, 'grpc-encoding': encoding });
    call.stream.end(frame);
    return call.answered;
  };
  assert.equal(await statusOf(frameOf(padded(CLIENT_REQUEST_BYTES_MAX), 0), 'identity'), 'served');
  assert.equal(await statusOf(frameOf(padded(CLIENT_REQUEST_BYTES_MAX + 1), 0).subarray(0, 5), 'identity'), '8');
  assert.equal(await statusOf(frameOf(gzipSync(padded(CLIENT_REQUEST_BYTES_MAX)), 1), 'gzip'), 'served');
  assert.equal(await statusOf(frameOf(gzipSync(padded(CLIENT_REQUEST_BYTES_MAX + 1)), 1), 'gzip'), '8');
});

test('the bounds of a range and the types of a filter may exceed 512 KiB, as released clients send them', async (t) => {
  const world = await worldOf(t);
  const service: PartitionService = world.partition;
  service.readState = async () => ({ kind: 'pairs', offset: 0, pairs: [], more: false });
  const long = 'x'.repeat(CLIENT_REQUEST_BYTES_MAX);
  const query = { kind: 'range', from: Buffer.from(long), to: undefined, limit: 1 } as const;
  const request = sdk.encodeReadStateRequest({ hello: HELLO, partition: 1, at: { kind: 'local' }, query, timeoutMs: 0 });
  assert.equal(sdk.decodeReadStateResponse(await callUnary(world, 'readState', request)).answer.kind, 'pairs');
  const tail = openTail(world, { filter: { types: [long], headers: [], lockPrefixes: [] } });
  assert.equal(await Promise.race([tail.ended, tail.next(1).then(() => 'served')]), 'served');
  tail.call.cancel();
});

test('requests of open calls are refused when they hold too much memory, and accepted again when calls end', async (t) => {
  const world = await worldOf(t);
  const filter = { types: [], headers: [], lockPrefixes: [Buffer.alloc(500_000)] };
  const tails = [];
  for (;;) {
    const tail = openTail(world, { filter });
    const failure = await Promise.race([tail.ended, tail.next(1).catch(() => tail.ended)]);
    if (failure !== undefined) {
      assert.equal(failure.code, 'OVERLOADED');
      break;
    }
    assert.ok(tails.push(tail) * 500_000 <= CLIENT_WAITING_BYTES_MAX);
  }
  for (const { call } of tails) call.cancel();
  await until(() => world.server.openStreams().length === 0, 'the calls have ended');
  const again = openTail(world, { filter });
  await again.next(1);
  again.call.cancel();
});

test('submit messages that wait for the rate are refused as not written when they hold too much memory', async (t) => {
  const world = await worldOf(t, { limits: { requestsPerSecond: 0.01 } });
  const message = submitRequest(1, [transactionOf(1), transactionOf(2), transactionOf(3, { data: Buffer.alloc(8 * 1024 * 1024) })]);
  const streams: ReturnType<typeof openSubmit>[] = [];
  for (let count = 0; count < 12; count++) {
    const stream = openSubmit(world);
    streams.push(stream);
    stream.call.write(message);
    await stream.next(1);
  }
  const refusals = () => streams.flatMap(({ messages }) => resultsOf(messages)).filter(({ result }) => result.kind === 'refused');
  await until(() => refusals().length > 0, 'the last message is refused');
  assert.deepEqual(
    refusals(),
    [1, 2, 3].map((id) => ({ id, result: { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } })),
  );
  for (const { call } of streams) call.cancel();
});

test('no more log reads run at once than fit the budget, and all tails are served', async (t) => {
  const world = await worldOf(t);
  const count = 100;
  const payload = encodeBatch([parseEnvelope(transactionOf(1), { transactionBytesMax: 1_000, locksMax: 1 })]);
  world.partition.entries.push(...Array.from({ length: count }, (_, at) => ({ ...bigEntry(at + 1), payload })));
  world.partition.appliedOffset = count;
  const readApplied = world.partition.readApplied.bind(world.partition);
  let started = 0;
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  world.partition.readApplied = async (range) => {
    started++;
    await released;
    return readApplied(range);
  };
  const tails = Array.from({ length: count }, (_, at) => openTail(world, { fromOffset: at + 1, toOffset: at + 1 }));
  await Promise.all(tails.map((tail) => tail.next(1)));
  assert.equal(started, 32);
  release();
  assert.deepEqual(await Promise.all(tails.map(({ ended }) => ended)), Array(count).fill(undefined));
});

test('long multiGets run two at a time, and short reads do not wait for them', async (t) => {
  const world = await worldOf(t);
  let started = 0;
  let waiting = 0;
  const finishers: (() => void)[] = [];
  const service: PartitionService = world.partition;
  service.readState = async (query, _at, _timeoutMs, schedule) => {
    const isLong = query.kind === 'get-many' && query.keys.length > 1;
    waiting++;
    await schedule?.((isLong ? 16 : 0.5) * 1024 * 1024, async () => {
      if (isLong && ++started <= 2) await new Promise<void>((finish) => finishers.push(finish));
    });
    return { kind: 'values', offset: 0, values: [] };
  };
  const read = (count: number) => {
    const query = { kind: 'get-many', keys: Array(count).fill(Buffer.of(1)) } as const;
    return callUnary(
      world,
      'readState',
      sdk.encodeReadStateRequest({ hello: HELLO, partition: 1, at: { kind: 'local' }, query, timeoutMs: 0 }),
    );
  };
  const long = [read(100), read(100), read(100)];
  await until(() => waiting === 3, 'the long reads have arrived');
  await read(1);
  assert.equal(started, 2);
  for (const finish of finishers) finish();
  await Promise.all(long);
});

test('large multiGets wait until earlier replies are sent, instead of being ended for holding too much memory', async (t) => {
  const world = await worldOf(t);
  // The reply timeout must not expire on a slow machine.
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const value = Buffer.alloc(STATE_READ_VALUES_BYTES_MAX);
  const service: PartitionService = world.partition;
  service.readState = async (_query, _at, _timeoutMs, schedule) => {
    await schedule?.(value.length, () => nextTurn());
    return { kind: 'values', offset: 0, values: [value] };
  };
  const query = { kind: 'get-many', keys: [Buffer.of(1)] } as const;
  const request = sdk.encodeReadStateRequest({ hello: HELLO, partition: 1, at: { kind: 'local' }, query, timeoutMs: 0 });
  const read = () => callUnary(world, 'readState', request).then(({ length }) => length > value.length, String);
  assert.deepEqual(await Promise.all(Array.from({ length: 12 }, read)), Array(12).fill(true));
  t.mock.timers.reset();
});

test('a call with too much metadata is rejected', async (t) => {
  const world = await worldOf(t);
  const session = await connectFrom(t, world, '127.0.0.2');
  assert.match(String(await callOver(session, { long: 'x'.repeat(METADATA_BYTES_MAX) }).answered), /^closed with /);
  assert.equal(session.destroyed, false);
});

test('calls with incomplete messages are ended when they hold too much memory, and other calls are not', async (t) => {
  const world = await worldOf(t);
  const honest = openSubmit(world);
  honest.call.write(submitRequest(1, [transactionOf(1)]));
  await honest.next(2);
  const session = await connectFrom(t, world, '127.0.0.2');
  const unfinished = frameOf(Buffer.alloc(sdk.MESSAGE_BYTES_MAX), 0).subarray(0, -1);
  const ended = Array.from({ length: 8 }, () => {
    const call = callOver(session);
    call.stream.write(unfinished);
    return call.answered;
  });
  assert.equal(await Promise.race(ended), `closed with ${constants.NGHTTP2_ENHANCE_YOUR_CALM}`);
  honest.call.write(submitRequest(2, [transactionOf(2)]));
  await until(() => resultsOf(honest.messages).length === 2, 'the honest client is served');
  honest.call.cancel();
});

test('stalled readers are ended when they hold too much memory, and an active reader continues', async (t) => {
  const world = await worldOf(t);
  world.partition.entries.push(...[1, 2, 3].map(bigEntry));
  world.partition.appliedOffset = 3;
  const reader = openTail(world, {});
  await until(() => reader.messages.flatMap(({ batches }) => batches).length === 3, 'it has everything');
  const session = await connectFrom(t, world, '127.0.0.2');
  const request = sdk.encodeTailRequest({ hello: HELLO, partition: 1, fromOffset: 1, toOffset: undefined, filter: undefined });
  for (let at = 0; at < 80; at++) callOver(session, { ':path': sdk.ledgerService.tail.path }).stream.end(frameOf(request, 0));
  await until(() => world.events.some((event) => event.kind === 'client-refused' && event.call === 'Tail'), 'some are ended');
  assert.ok(world.events.every((event) => event.kind === 'client-refused' && event.remote.startsWith('127.0.0.2:')));
  const heard = reader.messages.length;
  await reader.next(heard + 1);
  reader.call.cancel();
});

test('a rejected service learns the reason, and that nothing was written', async (t) => {
  useSteadyTime(t);
  const world = await worldOf(t, { limits: { streams: 1 } });
  const tail = openTail(world, {});
  await tail.next(1);
  const refused = { code: 'OVERLOADED', outcome: 'none', message: /limits\.streams/ };
  await assert.rejects(Ledgerline.connect(`ledgerline://127.0.0.1:${world.server.port}`, { deadlineMs: 300 }), refused);
  tail.call.cancel();
});
