// The connections to one node: each carries a limited number of calls, and is abandoned if it connects too slowly or
// stops receiving data. Name resolution and the clock are mocked. Servers and connections are real, on loopback.
import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Server, ServerCredentials, type ServerUnaryCall, type ServiceError, type sendUnaryData, status } from '@grpc/grpc-js';
import { encodeDescribeRequest, encodeTailRequest, ledgerService } from '@ledgerline/client/internal';
import { type CallSlot, Channels } from '#client-sdk/dist/src/cluster/channels.js';
import { NodeConnection } from '#client-sdk/dist/src/cluster/connection.js';
import { HELLO, worldOf } from '../../../support/client-world.ts';

const raw = (bytes: Buffer): Buffer => bytes;

/** Starts a node that responds with its name, or never responds if it is `mute`. */
async function nodeAt(
  t: TestContext,
  address: string,
  name: string,
): Promise<{ readonly port: number; isMute: boolean; onCall: () => void }> {
  const node = { port: 0, isMute: false, onCall: (): void => undefined };
  const server = new Server();
  const describe = (_call: ServerUnaryCall<Buffer, Buffer>, callback: sendUnaryData<Buffer>): void => {
    if (!node.isMute) callback(null, Buffer.from(name));
    node.onCall();
  };
  server.addService({ describe: ledgerService.describe }, { describe });
  t.after(() => server.forceShutdown());
  node.port = await new Promise((resolve, reject) => {
    server.bindAsync(address, ServerCredentials.createInsecure(), (error, port) => (error === null ? resolve(port) : reject(error)));
  });
  return node;
}

/** Resolves `node.test` to the address that `host` returns. */
function resolveTo(t: TestContext, host: () => string): void {
  t.mock.method(dns.promises, 'lookup', async () => [{ address: host(), family: 4 }]);
}

function ask(place: CallSlot): { readonly answer: Promise<string>; cancel(): void } {
  let cancel = (): void => undefined;
  const answer = new Promise<string>((resolve, reject) => {
    const call = place.client.makeUnaryRequest(
      ledgerService.describe.path,
      raw,
      raw,
      Buffer.alloc(0),
      (error: ServiceError | null, value) => {
        place.release(error?.code ?? status.OK);
        if (error === null) resolve(String(value));
        else reject(error);
      },
    );
    cancel = () => call.cancel();
  });
  return { answer, cancel };
}

test('a name that resolved to an unresponsive address is resolved again after three seconds', async (t) => {
  const found = await nodeAt(t, '127.0.0.3:0', 'found');
  const silent = createServer().listen(found.port, '127.0.0.2');
  const sockets: { destroy(): void }[] = [];
  silent.on('connection', (socket) => sockets.push(socket));
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    silent.close();
  });
  await once(silent, 'listening');
  let host = '127.0.0.2';
  resolveTo(t, () => host);
  let now = 10;
  const channels = new Channels(`node.test:${found.port}`, {}, () => now);
  t.after(() => channels.close());
  const first = channels.take();
  const call = ask(first);
  await once(silent, 'connection');
  host = '127.0.0.3';
  now += 2_999;
  const early = channels.take();
  assert.equal(early.client, first.client, 'a connection may take so long');
  early.release(status.OK);
  now += 1;
  assert.equal(await ask(channels.take()).answer, 'found');
  call.cancel();
  await assert.rejects(call.answer);
  assert.equal(channels.size, 1);
});

test('a connection is abandoned after a call times out only if it has received no data', async (t) => {
  const node = await nodeAt(t, '127.0.0.1:0', 'n1');
  let now = 10;
  const channels = new Channels(`127.0.0.1:${node.port}`, {}, () => now);
  t.after(() => channels.close());
  const first = channels.take();
  assert.equal(await ask(first).answer, 'n1');
  node.isMute = true;
  const cutAfter = async (ms: number, isHeard: boolean): Promise<void> => {
    const place = channels.take();
    const called = new Promise<void>((resolve) => {
      node.onCall = resolve;
    });
    const call = ask(place);
    await called;
    now += ms;
    if (isHeard) place.onMessage();
    call.cancel();
    await assert.rejects(call.answer);
  };
  const isKept = (): boolean => {
    const place = channels.take();
    place.release(status.OK);
    return place.client === first.client;
  };
  await cutAfter(749, false);
  assert.ok(isKept());
  await cutAfter(10_000, true);
  assert.ok(isKept());
  await cutAfter(750, false);
  assert.ok(!isKept());
  assert.equal(channels.size, 1);
});

// With TLS on a slow link, every call can time out just after the handshake, so the connection must outlive it.
test('a call that timed out while its connection was opening leaves the connection to its retry', async (t) => {
  const node = await nodeAt(t, '127.0.0.1:0', 'n1');
  let now = 10;
  const channels = new Channels(`127.0.0.1:${node.port}`, {}, () => now);
  t.after(() => channels.close());
  node.isMute = true;
  const first = channels.take();
  const call = ask(first);
  await new Promise<void>((resolve) => Object.assign(node, { onCall: resolve }));
  now += 1_000;
  call.cancel();
  await assert.rejects(call.answer);
  assert.ok(channels.take().client === first.client);
});

test('a connection that was slow to open is used again once it has delivered a response', async (t) => {
  const node = await nodeAt(t, '127.0.0.1:0', 'n1');
  let now = 10;
  const channels = new Channels(`127.0.0.1:${node.port}`, {}, () => now);
  t.after(() => channels.close());
  const first = channels.take();
  const held = channels.take();
  first.client.getChannel().getConnectivityState(true);
  await setImmediate();
  now += 3_000;
  assert.ok(channels.take().client !== first.client);
  await ask(first).answer;
  held.onMessage();
  held.release(status.OK);
  assert.ok(channels.take().client === first.client);
});

test('a connection carries at most a hundred calls, and a node gets at most thirty-two connections', (t) => {
  const channels = new Channels('127.0.0.1:1', {});
  t.after(() => channels.close());
  const places = Array.from({ length: 3_200 }, () => channels.take());
  const calls = new Map<unknown, number>();
  for (const { client } of places) calls.set(client, (calls.get(client) ?? 0) + 1);
  assert.deepEqual([...calls.values()], Array(32).fill(100));
  places.push(channels.take(), channels.take());
  assert.notEqual(places.at(-1)?.client, places.at(-2)?.client, 'the emptiest takes more');
  assert.equal(channels.size, 32);
  for (const place of places) place.release(status.OK);
  assert.equal(channels.take().client, places[0]?.client);
  assert.equal(channels.size, 32);
});

test('closed channels open no new connection, even if their last calls finish later', () => {
  const channels = new Channels('127.0.0.1:1', {});
  const place = channels.take();
  channels.close();
  place.release(status.CANCELLED);
  assert.throws(() => channels.take(), /closed/);
  channels.close();
  assert.equal(channels.size, 0);
});

test("tails beyond a node's per-connection limit block neither each other nor other calls", async (t) => {
  const { server } = await worldOf(t);
  const connection = new NodeConnection(`127.0.0.1:${server.port}`);
  t.after(() => connection.close());
  const request = encodeTailRequest({ hello: HELLO, partition: 1, fromOffset: 1, toOffset: undefined, filter: undefined });
  const tails = Array.from({ length: 300 }, () => connection.openReading('tail', request));
  for (const tail of tails) tail.on('error', () => undefined);
  await Promise.all(tails.map((tail) => once(tail, 'data')));
  assert.ok((await connection.unary('describe', encodeDescribeRequest({ hello: HELLO }), { timeoutMs: 5_000 })).length > 0);
  for (const tail of tails) tail.cancel();
});

test('a connection is replaced before its cancelled calls reach the limit of a node on resets', (t) => {
  let now = 0;
  const channels = new Channels('127.0.0.1:1', {}, () => now);
  t.after(() => channels.close());
  const connectionsFor = (calls: number, { code = status.CANCELLED, intervalMs = 0 }): number => {
    const clients = Array.from({ length: calls }, () => {
      now += intervalMs;
      const slot = channels.take();
      slot.release(code);
      return slot.client;
    });
    return new Set(clients).size;
  };
  assert.equal(connectionsFor(2_000, { code: status.OK }), 1);
  assert.equal(connectionsFor(2_000, { intervalMs: 40 }), 1);
  assert.equal(connectionsFor(900, {}), 2);
});

test('a connection to a node that does not serve is replaced by one to the next DNS record', async (t) => {
  const { port } = await nodeAt(t, '127.0.0.2:0', 'first');
  await nodeAt(t, `127.0.0.3:${port}`, 'second');
  t.mock.method(dns.promises, 'lookup', async () => ['127.0.0.2', '127.0.0.3'].map((address) => ({ address, family: 4 })));
  const channels = new Channels(`node.test:${port}`, { 'grpc.service_config_disable_resolution': 1, 'grpc.enable_http_proxy': 0 });
  t.after(() => channels.close());
  const reached = new Set<string>();
  for (let attempt = 0; attempt < 4; attempt++) {
    reached.add(await ask(channels.take()).answer);
    channels.take().release(status.UNAVAILABLE);
  }
  assert.deepEqual([...reached].sort(), ['first', 'second']);
});
