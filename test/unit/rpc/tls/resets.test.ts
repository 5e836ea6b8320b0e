// An HTTP/2 connection with TLS reports a TCP reset that one of its writes is the first to encounter.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createSecureServer, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { after, test } from 'node:test';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { dialCredentials, NodeConnection, TlsIdentity } from '@ledgerline/client/internal';
import { GrpcConnection } from '../../../../rpc/peers/grpc-connection.ts';
import { Authority } from '../../../support/certificates.ts';
import { N2 } from '../../../support/peer-world.ts';
import { Cleanups } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';

const cleanups = new Cleanups();
after(() => cleanups.run());

type Dial = (address: string, credentials: ChannelCredentials) => { call(): Promise<unknown>; close(): void };

const DIALERS: Record<string, Dial> = {
  client: (address, credentials) => {
    const connection = new NodeConnection(address, credentials);
    const call = () => connection.unary('describe', Buffer.alloc(0), { timeoutMs: 600_000 }).catch(() => undefined);
    return { call, close: () => connection.close() };
  },
  peer: (address, credentials) => {
    const connection = new GrpcConnection({ address, to: N2, credentials });
    const call = async () =>
      connection.acceptsCalls && new Promise((ended) => connection.call('/call', { request: Buffer.alloc(0), ended }));
    return { call, close: () => connection.close() };
  },
};

for (const [name, dial] of Object.entries(DIALERS)) {
  test(`the calls of a ${name} end when a reset follows several responses`, { timeout: 20_000 }, async (t) => {
    const identity = await TlsIdentity.open(await (await Authority.make(cleanups)).issue('/O=ledgerline-node/CN=n2'));
    const streams: ServerHttp2Stream[] = [];
    const server = createSecureServer(identity.options).on('stream', (stream) =>
      streams.push(stream.on('error', () => undefined).resume()),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const proxy = createServer({ noDelay: true });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const { call, close } = dial(`127.0.0.1:${(proxy.address() as AddressInfo).port}`, dialCredentials(identity));
    const callers = Array.from({ length: 4 }, () => call().then(call));
    const [front] = (await once(proxy, 'connection')) as [Socket];
    proxy.close();
    const back = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true });
    t.after(() => [close(), back.destroy(), server.close(), identity.close()]);
    front.pipe(back).pipe(front);
    await until(() => streams.length === callers.length);

    // Each response has TLS records of its own, and all of them arrive together with the reset.
    front.cork();
    for (const stream of streams) {
      stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 })).end(Buffer.alloc(5));
      await once(stream, 'close');
    }
    assert.notEqual(front.writableLength, 0);
    back.unpipe(front);
    front.uncork();
    front.resetAndDestroy();
    await Promise.all(callers);
  });
}
