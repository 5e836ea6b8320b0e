// No external text may crash a node. grpc-js throws on a lone surrogate in the details of a status, and an exception
// there ends the process.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { test } from 'node:test';
import { Metadata, type ServiceError } from '@grpc/grpc-js';
import * as sdk from '@ledgerline/client/internal';
import fc from 'fast-check';
import { STATUS_TEXT_CHARACTERS_MAX } from '../../../consensus/vocabulary/limits.ts';
import { safeText, setTrailer } from '../../../rpc/safe-status.ts';
import { callUnary, failureOf, HELLO, openSubmit, openTail, submitRequest, transactionOf, worldOf } from '../../support/client-world.ts';
import { runsOf } from '../../support/property-runs.ts';

/**
 * Any sequence of UTF-16 code units, mostly unusual ones: lone surrogates, control characters, and characters that are
 * special in HTTP or URLs.
 */
const oddText = fc.oneof(
  fc.array(fc.nat(0xffff), { maxLength: 40 }).map((units) => String.fromCharCode(...units)),
  fc.string({ unit: fc.constantFrom('\ud83d', '\ude00', '\u{1f600}', '\0', '\r\n', '\x7f', 'é', '%', '%ED%A0%80', '"', 'x') }),
  fc.constantFrom('x'.repeat(200_000), '\u{1f600}'.repeat(100_000)),
);

test('any string is sanitized to fit into a status, and a valid one is unchanged', () => {
  fc.assert(
    fc.property(oddText, (text) => {
      const safe = safeText(text);
      assert.ok(safe.length <= STATUS_TEXT_CHARACTERS_MAX && encodeURI(safe).length < 60_000);
      assert.equal(safeText(safe), safe);
      const metadata = new Metadata();
      setTrailer(metadata, 'ledgerline-code', text);
      assert.equal(metadata.get('ledgerline-code').length, 1);
    }),
  );
  for (const text of ['', 'n1 hat „Grüße“ für 東京 \u{1f600}', 'x'.repeat(STATUS_TEXT_CHARACTERS_MAX)]) assert.equal(safeText(text), text);
  assert.equal(safeText('a\ud83d\nb'), 'a\ufffd\ufffdb');
});

test('any invalid string from a client is rejected with a status, on unary calls and streams', async (t) => {
  const world = await worldOf(t);
  await fc.assert(
    fc.asyncProperty(oddText, async (text) => {
      const hello = { ...HELLO, cluster: `b${text}` };
      // A lone surrogate is invalid UTF-8 and cannot be decoded, but protobufjs writes a replacement character in
      // strings of 40 or more units. Truncating decoded text can also split a surrogate pair.
      const expected = /\p{Cs}/u.test(text) && hello.cluster.length < 40 ? 'INVALID' : 'WRONG_CLUSTER';
      await assert.rejects(callUnary(world, 'describe', sdk.encodeDescribeRequest({ hello })), (error: ServiceError) => {
        assert.equal(failureOf(error).code, expected);
        return true;
      });
      // Streams refuse a hello of more than 16 KiB before they decode it.
      assert.equal((await openTail(world, { hello }).ended)?.code, text.length > 16_384 ? 'INVALID' : expected);
      const to = sdk.encodeTransferLeadershipRequest({ hello: HELLO, partition: 1, to: `b${text}` });
      await assert.rejects(callUnary(world, 'transferLeadership', to), (error: ServiceError) => failureOf(error).code === 'INVALID');
      await assert.rejects(callUnary(world, 'describe', Buffer.from(text)), (error: ServiceError) => error.code !== 4);
    }),
    { numRuns: runsOf(50), examples: [[`${'x'.repeat(10)}\u{1f600}`], [`${'x'.repeat(40)}\ud83d`]] },
  );
});

test('a health check name with a lone surrogate is rejected like any other unknown name', async (t) => {
  const world = await worldOf(t);
  const raw = (bytes: Buffer): Buffer => bytes;
  const half = Buffer.from([0x0a, 4, 0x78, 0xed, 0xa0, 0xbd]);
  const error = await new Promise<ServiceError | null>((resolve) => {
    world.client.makeUnaryRequest('/grpc.health.v1.Health/Check', raw, raw, half, (failure) => resolve(failure));
  });
  assert.ok(error !== null && error.code !== 4, String(error));
});

test('a submit that causes an internal error ends its stream, not the process', async (t) => {
  const world = await worldOf(t);
  world.partition.openSubmitStream = () => ({
    submit: () => {
      throw new TypeError('nobody expected this');
    },
    close: () => undefined,
  });
  const stream = openSubmit(world);
  stream.call.write(submitRequest(1, [transactionOf(1)]));
  const failure = await stream.ended;
  assert.equal(failure?.status, 13);
  assert.match(failure.details, /the node failed: nobody expected this/);
  assert.ok(world.events.some((event) => event.kind === 'client-refused' && event.code === 'INTERNAL'));
});

test('a request with non-ASCII headers is served, and writes nothing to standard error', async (t) => {
  const consoleError = t.mock.method(console, 'error', () => undefined);
  const { server } = await worldOf(t);
  const session = connect(`http://127.0.0.1:${server.port}`);
  t.after(() => session.close());
  const headers = { ':method': 'POST', ':path': sdk.ledgerService.describe.path, 'content-type': 'application/grpc', te: 'trailers' };
  const request = session.request({ ...headers, 'x-odd': 'é'.repeat(10_000) });
  request.end(Buffer.from([0, 0, 0, 0, 0]));
  const [answer] = await once(request, 'response');
  assert.equal(answer['grpc-status'], '3', 'there is no hello in it');
  assert.equal(consoleError.mock.callCount(), 0);
});
