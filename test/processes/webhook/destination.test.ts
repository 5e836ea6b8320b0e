// One attempt to deliver an event, for each kind of response.
import assert from 'node:assert/strict';
import { setMaxListeners } from 'node:events';
import type { ServerResponse } from 'node:http';
import { describe, type TestContext, test } from 'node:test';
import { Destination, Gone, type Rejection } from '../../../cmd/feeds/webhook/destination.ts';
import { Cleanups } from '../../support/processes.ts';
import { until } from '../../support/until.ts';
import { KEY, Receiver } from './receiver.ts';

async function setUp(context: TestContext, respond: Receiver['respond']) {
  const receiver = await Receiver.start(context);
  receiver.respond = respond;
  const destination = new Destination(new URL(receiver.url), [KEY]);
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  return { receiver, stop, deliver: (id = 'one') => destination.deliver({ id, body: '{}' }, stop.signal) };
}

describe('an attempt', { concurrency: true }, () => {
  test('fails after 15 seconds without a response', async (context) => {
    const { deliver } = await setUp(context, () => {});
    const startedAt = performance.now();
    await assert.rejects(deliver(), { message: 'no response within 15000 ms' });
    assert.ok(performance.now() - startedAt > 14_000);
  });

  test('succeeds only with a 2xx, and follows no redirect', async (context) => {
    const elsewhere = await Receiver.start(context);
    const { receiver, deliver } = await setUp(context, (response, { id }) =>
      response.writeHead(Number(id), { location: elsewhere.url }).end(),
    );
    for (const status of [200, 201, 202, 204, 299]) await deliver(String(status));
    for (const status of [300, 301, 302, 303, 304, 307, 308, 400, 401, 404, 409, 410, 422, 429, 500, 503])
      await assert.rejects(deliver(String(status)), (error: Error) => {
        assert.match(error.message, new RegExp(`^the receiver responded with ${status}${status < 400 ? ', and redirects' : '$'}`));
        return error instanceof Gone === (status === 410);
      });
    assert.deepEqual([receiver.deliveries.length, elsewhere.deliveries.length, elsewhere.unverified], [21, 0, 0]);
    const [{ path, headers } = assert.fail()] = receiver.deliveries;
    assert.deepEqual([path, headers['content-type']], ['/planted?token=planted', 'application/json']);
  });

  test('cancels an endless response, and ignores a broken one', async (context) => {
    const closed: ServerResponse[] = [];
    const flood = (response: ServerResponse): void => void response.write(Buffer.alloc(65_536), (error) => error ?? flood(response));
    const { receiver, deliver } = await setUp(context, (response) => {
      flood(response.on('close', () => closed.push(response)));
    });
    const startedAt = performance.now();
    await deliver();
    assert.ok(performance.now() - startedAt < 14_000, 'the size ends it, not the timeout');
    await until(() => closed.length === 1);
    receiver.respond = (response) => response.writeHead(200, { 'content-length': 10 }).write('a', () => response.socket?.end());
    await deliver();
  });

  test('does not wait for a body that never ends, and keeps at most 100 of them open', async (context) => {
    let closed = 0;
    const { deliver } = await setUp(context, (response, { id }) =>
      response
        .on('close', () => closed++)
        .writeHead(Number(id))
        .write('wait'),
    );
    const startedAt = performance.now();
    await assert.rejects(deliver('500'), { response: 'wait' });
    await Promise.all(Array.from({ length: 101 }, () => deliver('200')));
    await until(() => closed >= 2);
    assert.equal(closed, 2);
    assert.ok(performance.now() - startedAt < 14_000);
  });

  test('reports the start of a rejection as one line, without the secrets of the URL', async (context) => {
    const receiver = await Receiver.start(context);
    const destination = new Destination(new URL('/in/0123456789abcdef?t=short', receiver.url), [KEY]);
    receiver.respond = (response, { path }) => response.writeHead(404).end(`No\0\r\n${path} 0123456789abcdef ${'😀'.repeat(9_000)}`);
    const response = await destination.deliver({ id: 'one', body: '{}' }, context.signal).catch((error: Rejection) => error.response);
    assert.equal(response, `No (left out) (left out) ${'😀'.repeat(175)}`);
  });

  // A long Content-Security-Policy can exceed the 16 KiB of Node.js, and the 200 must still count.
  test('reads large headers, including Retry-After, and keeps the connection', async (context) => {
    const sockets = new Set<unknown>();
    const { deliver } = await setUp(context, (response, { id }) => {
      sockets.add(response.socket);
      response.writeHead(Number(id), { 'content-security-policy': 'a'.repeat(250_000), 'retry-after': '7' }).end();
    });
    await deliver('200');
    await assert.rejects(deliver('503'), /503; pausing for 7 s/);
    assert.equal(sockets.size, 1);
  });

  for (const [flaw, headers] of Object.entries({
    'headers beyond the limit': `a: ${'b'.repeat(2_000_000)}\r\n`,
    'very many headers': 'a: b\r\n'.repeat(200_000),
    'a control character': 'a: \x01\r\n',
    'a space in a name': 'a b: c\r\n',
    'a folded line': 'a: b\r\n c\r\n',
    'a bare line feed': 'a: b\n',
    'two lengths': 'content-length: 0\r\ncontent-length: 0\r\n',
  }))
    test(`is decided by the status despite ${flaw}`, async (context) => {
      const { receiver, deliver } = await setUp(context, (response, { id }) => response.socket?.end(`HTTP/1.1 ${id} X\r\n${headers}\r\n`));
      await deliver('200');
      await assert.rejects(deliver('410'), Gone);
      await assert.rejects(deliver('503'), /responded with 503, and its headers (exceed 256 KiB: shorten|are malformed .*: correct) them/);
      const hints = 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n';
      receiver.respond = (response) => response.socket?.end(`${hints}HTTP/1.1 204\r\n${headers}\r\n`);
      await deliver();
    });

  test('disconnects from endless headers', async (context) => {
    let isClosed = false;
    const { deliver } = await setUp(context, ({ socket }) => {
      const flood = (): void => void socket?.write('a: b\r\n'.repeat(10_000), (error) => error ?? flood());
      socket?.on('close', () => (isClosed = true)).write('HTTP/1.1 200 OK\r\n', flood);
    });
    await deliver();
    await until(() => isClosed);
  });

  test('is not acknowledged by a 200 outside the final status line', async (context) => {
    const { receiver, deliver } = await setUp(context, () => {});
    for (const [text, message] of [
      ['HTTP/1.1 2000 OK\r\n\r\n', /^the response is not valid HTTP.*: check the scheme and port of --to/],
      ['220 ready\r\n\r\nHTTP/1.1 200 OK\r\n\r\n', /^the response is not valid HTTP/],
      ['HTTP/1.1 103 Early Hints\r\nHTTP/1.1 200 OK\r\n\r\n', /^the response is not valid HTTP/],
      [`HTTP/1.1 103 Early Hints\r\na: ${'b'.repeat(2_000_000)}\r\n\r\n`, /^the response has no final status.* 256 KiB: shorten/],
      ['HTTP/1.1 500 Error\r\na b: c\r\n\r\nHTTP/1.1 200 OK\r\n\r\n', /^the receiver responded with 500/],
    ] as const) {
      receiver.respond = (response) => response.socket?.end(text);
      await assert.rejects(deliver(), { message });
    }
  });

  test('names the cause of a network failure', async (context) => {
    const { receiver, deliver } = await setUp(context, (response) => response.destroy());
    await assert.rejects(deliver(), { message: /^socket hang up$|ECONNRESET/ });
    for (const text of ['HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: other\r\n\r\n', 'planted\r\n']) {
      receiver.respond = (response) => response.socket?.end(text);
      await assert.rejects(deliver(), { message: /^the connection closed without a response$|^the response is not valid HTTP/ });
    }
    const cleanups = new Cleanups();
    const stopped = new Destination(new URL((await Receiver.start(cleanups)).url), [KEY]);
    await cleanups.run();
    await assert.rejects(stopped.deliver({ id: 'one', body: '{}' }, context.signal), { message: /^connect ECONNREFUSED 127.0.0.1:\d+$/ });
  });

  for (const [form, retryAfter] of Object.entries({
    seconds: (): string => '2',
    'a date': (): string => new Date(Date.now() + 3_000).toUTCString(),
  }))
    test(`with Retry-After as ${form} pauses other events too, which are signed afterwards`, async (context) => {
      const { receiver, deliver } = await setUp(context, (response, { id }) =>
        id === 'one' ? response.writeHead(429, { 'retry-after': retryAfter() }).end() : response.end(),
      );
      await assert.rejects(deliver(), /429/);
      await deliver('two');
      const [first = assert.fail(), second = assert.fail()] = receiver.deliveries;
      assert.ok(second.at - first.at > 1_900, `${second.at - first.at} ms`);
      assert.ok(Number(second.headers['webhook-timestamp']) > Number(first.headers['webhook-timestamp']));
    });

  test('that is paused sends nothing after a stop', async (context) => {
    const { receiver, stop, deliver } = await setUp(context, (response) => response.writeHead(503, { 'retry-after': '600' }).end());
    await assert.rejects(deliver(), /503; pausing for 600 s/);
    const paused = deliver();
    stop.abort();
    await assert.rejects(paused, { name: 'AbortError' });
    assert.equal(receiver.deliveries.length, 1);
  });

  test('that is in flight at a stop may still succeed, and is abandoned if it hangs', async (context) => {
    const responses = new Map<string, ServerResponse>();
    const { stop, deliver } = await setUp(context, (response, { id }) => responses.set(id, response));
    const [answered, hanging] = [deliver('answered'), assert.rejects(deliver('hanging'), /stopping/)];
    await until(() => responses.size === 2);
    stop.abort();
    responses.get('answered')?.end();
    await Promise.all([answered, hanging]);
  });
});
