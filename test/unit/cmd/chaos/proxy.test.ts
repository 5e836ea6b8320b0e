// The fault proxy, with real sockets. That something was not delivered is checked after a round trip on an unaffected
// link. Durations have only lower bounds, which a slow machine cannot violate.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { FaultProxy } from '../../../../cmd/chaos/targets/proxy.ts';
import { QUEUE_BYTES_MAX } from '../../../../cmd/chaos/targets/proxy-flow.ts';
import { identifyByPreamble } from '../../../../cmd/chaos/targets/proxy-preamble.ts';
import { linksBetween } from '../../../../cmd/chaos/targets/target.ts';
import { preambleOf } from '../../../../cmd/testkit/agent-protocol.ts';
import { until } from '../../../support/until.ts';

const FORWARD = [{ from: 'n1', to: 'n2' }];
const BACKWARD = [{ from: 'n2', to: 'n1' }];
/** More than the kernel buffers of two loopback connections hold. */
const FLOOD_BYTES = 64 * 1024 * 1024;

/** One end of a connection, with everything that it has received. */
class End {
  readonly socket: Socket;
  readonly #chunks: Buffer[] = [];
  bytes = 0;
  state = 'open';

  constructor(socket: Socket) {
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      this.bytes += chunk.length;
    });
    socket.on('end', () => this.#become('ended'));
    socket.on('error', (error: NodeJS.ErrnoException) => this.#become(error.code ?? 'failed'));
  }

  get received(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  get text(): string {
    return this.received.toString();
  }

  #become(state: string): void {
    if (this.state === 'open') this.state = state;
  }
}

/** The node n2 behind a proxy that knows the nodes n1 and n3. */
async function behindProxy(t: TestContext) {
  const accepted: End[] = [];
  const dialed: End[] = [];
  const server = createServer({ allowHalfOpen: true }, (socket) => accepted.push(new End(socket)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = new FaultProxy();
  t.after(() => {
    proxy.close();
    server.close();
    for (const { socket } of [...accepted, ...dialed]) socket.destroy();
  });
  const route = { to: 'n2', port: (server.address() as AddressInfo).port, identify: identifyByPreamble(() => ['n1', 'n3']) };
  const port = await proxy.listen(route);
  const dial = (first: string): End => {
    const end = new End(connect({ host: '127.0.0.1', port, allowHalfOpen: true, noDelay: true }));
    end.socket.write(first);
    dialed.push(end);
    return end;
  };
  const open = async (source = 'n1'): Promise<[client: End, node: End]> => {
    const position = accepted.length;
    const client = dial(preambleOf(source));
    await until(() => accepted.length > position);
    return [client, accepted[position] as End];
  };
  const [bystander, echo] = await open('n3');
  echo.socket.pipe(echo.socket);
  accepted.length = 0;
  t.after(() => echo.socket.destroy());
  /** Whatever the proxy was going to forward at once has arrived by the time this resolves. */
  const settle = async (): Promise<void> => {
    const expected = bystander.bytes + 1;
    bystander.socket.write('.');
    await until(() => bystander.bytes === expected);
  };
  return { proxy, server, accepted, dial, open, settle };
}

test('without rules, both directions are forwarded intact and can be closed separately', async (t) => {
  const [client, node] = await (await behindProxy(t)).open();
  const [request, response] = [randomBytes(3_000_000), randomBytes(3_000_000)];
  client.socket.end(request);
  await until(() => node.state === 'ended');
  node.socket.end(response);
  await until(() => client.state === 'ended');
  assert.ok(node.received.equals(request));
  assert.ok(client.received.equals(response));
});

test('the preamble is removed, whether it is split or followed by data', async (t) => {
  const { dial, accepted, settle } = await behindProxy(t);
  const client = dial(preambleOf('n1').slice(0, -2));
  await settle();
  client.socket.write(`${preambleOf('n1').slice(-2)}hello`);
  await until(() => accepted[0]?.bytes === 5);
  assert.equal(accepted[0]?.text, 'hello');
});

test('a connection from an unidentified source is reset and never reaches the node', async (t) => {
  const { dial, accepted, settle } = await behindProxy(t);
  const clients = ['PRI * HTTP/2.0\r\n', preambleOf('n9'), preambleOf('n10'), preambleOf('')].map(dial);
  const truncated = dial(preambleOf('n1').trim());
  truncated.socket.end();
  await until(() => [...clients, truncated].every(({ state }) => state !== 'open'));
  await settle();
  assert.deepEqual(new Set(clients.map(({ state }) => state)), new Set(['ECONNRESET']));
  assert.equal(accepted.length, 0);
});

test('a connection to a dead node is reset, and a reset by the node is passed on', async (t) => {
  const { server, dial, open } = await behindProxy(t);
  const [earlier, node] = await open();
  server.close();
  node.socket.resetAndDestroy();
  const later = dial(preambleOf('n1'));
  await until(() => earlier.state !== 'open' && later.state !== 'open');
  assert.deepEqual([earlier.state, later.state], ['ECONNRESET', 'ECONNRESET']);
});

test('a block holds one direction, including its end, until the last rule is removed', async (t) => {
  const { proxy, open, settle } = await behindProxy(t);
  const [client, node] = await open();
  const [first, second] = [proxy.apply(FORWARD, { kind: 'block' }), proxy.apply(FORWARD, { kind: 'block' })];
  client.socket.end('held');
  node.socket.write('passed');
  await until(() => first.affected().bytes === 4 && client.text === 'passed');
  first.remove();
  await settle();
  assert.deepEqual([node.text, node.state, second.affected()], ['', 'open', { bytes: 4, connections: 1 }]);
  second.remove();
  await until(() => node.state === 'ended');
  assert.equal(node.text, 'held');
});

test('a connection that is opened during a block reaches the node afterwards, unless it was abandoned', async (t) => {
  const { proxy, dial, accepted, settle } = await behindProxy(t);
  const rule = proxy.apply(FORWARD, { kind: 'block' });
  const abandoned = dial(`${preambleOf('n1')}stale`);
  abandoned.socket.end();
  dial(`${preambleOf('n1')}fresh`);
  await until(() => rule.affected().bytes === 10 && abandoned.state !== 'open');
  await settle();
  assert.equal(accepted.length, 0);
  rule.remove();
  await until(() => accepted[0]?.bytes === 5);
  await settle();
  assert.deepEqual(
    accepted.map(({ text }) => text),
    ['fresh'],
  );
});

test('a blocked flow buffers a bounded amount, and loses nothing', async (t) => {
  const { proxy, open, settle } = await behindProxy(t);
  const [client, node] = await open();
  const rule = proxy.apply(FORWARD, { kind: 'block' });
  const data = randomBytes(8 * QUEUE_BYTES_MAX);
  client.socket.end(data);
  await until(() => rule.affected().bytes >= QUEUE_BYTES_MAX);
  for (let round = 0; round < 5; round++) await settle();
  assert.ok(rule.affected().bytes < 2 * QUEUE_BYTES_MAX, `${rule.affected().bytes} bytes were read`);
  rule.remove();
  await until(() => node.state === 'ended');
  assert.ok(node.received.equals(data));
});

test('a node that does not read applies backpressure to the sender', async (t) => {
  const { open, settle } = await behindProxy(t);
  const [client, node] = await open();
  node.socket.pause();
  client.socket.end(Buffer.alloc(FLOOD_BYTES));
  for (let round = 0; round < 100; round++) await settle();
  assert.equal(client.socket.writableFinished, false);
  node.socket.resume();
  await until(() => node.state === 'ended');
  assert.equal(node.bytes, FLOOD_BYTES);
});

test('a delay keeps the order despite jitter, and after it is removed', async (t) => {
  const { proxy, open } = await behindProxy(t);
  const [client, node] = await open();
  const rule = proxy.apply(FORWARD, { kind: 'delay', ms: 150, jitterMs: 100 });
  const start = performance.now();
  const arrival = once(node.socket, 'data').then(() => performance.now());
  for (const [position, letter] of [...'abcdefgh'].entries()) {
    client.socket.write(letter);
    await until(() => rule.affected().bytes > position);
  }
  rule.remove();
  client.socket.end('!');
  await until(() => node.state === 'ended');
  assert.equal(node.text, 'abcdefgh!');
  assert.ok((await arrival) - start >= 150);
});

test('a throttle limits the rate, and releases its backlog when it is removed', async (t) => {
  const { proxy, open } = await behindProxy(t);
  const [client, node] = await open();
  const rule = proxy.apply(BACKWARD, { kind: 'throttle', bytesPerSecond: 10_000 });
  const data = randomBytes(2_000_000);
  const start = performance.now();
  node.socket.end(data);
  await until(() => client.bytes > 2_000);
  assert.ok(client.bytes <= 10 * (performance.now() - start));
  rule.remove();
  await until(() => client.state === 'ended');
  assert.ok(client.received.equals(data));
});

test('half-open connections are silent until they are reset, while new connections work', async (t) => {
  const { proxy, open, settle } = await behindProxy(t);
  const [client, node] = await open();
  const rule = proxy.apply(linksBetween(['n1'], ['n2']), { kind: 'half-open' });
  client.socket.write('ping');
  node.socket.end('bye');
  const [newClient, newNode] = await open();
  newClient.socket.write('new');
  await until(() => newNode.text === 'new' && rule.affected().bytes === 7);
  await settle();
  assert.deepEqual([client.text, client.state, node.text, node.state], ['', 'open', '', 'open']);
  rule.remove();
  await until(() => client.state !== 'open' && node.state !== 'open');
  await settle();
  assert.deepEqual([client.text, client.state, node.text, newClient.state], ['', 'ECONNRESET', '', 'open']);
  assert.deepEqual(rule.affected(), { bytes: 7, connections: 1 });
});

test('removing a discard rule resets only the connections that lost data', async (t) => {
  const { proxy, open } = await behindProxy(t);
  const [client, node] = await open();
  const [idleClient, idleNode] = await open();
  const rule = proxy.apply(BACKWARD, { kind: 'discard' });
  client.socket.write('request');
  node.socket.write('reply');
  await until(() => node.text === 'request' && rule.affected().bytes === 5);
  rule.remove();
  idleNode.socket.write('later');
  await until(() => client.state !== 'open' && idleClient.text === 'later');
  assert.deepEqual([client.text, client.state, idleClient.state], ['', 'ECONNRESET', 'open']);
});

test('a reset affects both ends of the open connections on its links, and counts them', async (t) => {
  const { proxy, open, settle } = await behindProxy(t);
  const [closedClient, closedNode] = await open();
  closedClient.socket.end();
  closedNode.socket.end();
  await until(() => closedClient.socket.closed && closedNode.socket.closed);
  const ends = [...(await open()), ...(await open())];
  await settle();
  assert.equal(proxy.reset(BACKWARD), 2);
  await until(() => ends.every(({ state }) => state !== 'open'));
  assert.deepEqual(new Set(ends.map(({ state }) => state)), new Set(['ECONNRESET']));
  await settle();
  assert.equal(proxy.reset(BACKWARD), 0);
});

test('a packet above the MTU holds the rest of its connection in that direction, until the rule is removed', async (t) => {
  const { proxy, open, settle } = await behindProxy(t);
  const [[client, node], [other, otherNode]] = [await open(), await open()];
  const rule = proxy.apply(FORWARD, { kind: 'mtu', bytes: 4 });
  client.socket.write('fits');
  await until(() => node.text === 'fits');
  client.socket.write('large');
  await until(() => rule.affected().bytes > 0);
  client.socket.write('!');
  other.socket.write('ok');
  node.socket.write('a large reply');
  await until(() => otherNode.text === 'ok' && client.text === 'a large reply');
  await settle();
  assert.deepEqual([node.text, rule.affected()], ['fits', { bytes: 5, connections: 1 }]);
  rule.remove();
  await until(() => node.text === 'fitslarge!');
});
