// A connection is closed when the certificate with which it was opened expires or is revoked.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { after, before, type TestContext, test } from 'node:test';
import { Ledgerline, LedgerlineError, type TlsOptions } from '@ledgerline/client';
import { TlsIdentity } from '@ledgerline/client/internal';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../../rpc/clients/client-server.ts';
import type { RpcEvent } from '../../../../rpc/events.ts';
import { type ClientLimits, DEFAULT_CLIENT_LIMITS } from '../../../../rpc/limits/client-usage.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { Connections } from '../../../../rpc/tls/connections.ts';
import { peerCredentials } from '../../../../rpc/tls/node-name.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../../support/certificates.ts';
import { FakeNode } from '../../../support/fake-node.ts';
import { isConnected, receiverAt, senderTo } from '../../../support/peer-world.ts';
import { Cleanups, until } from '../../../support/processes.ts';

/** A time after the certificates of this test have expired. */
const LATER_MS = 2 * 86_400_000;

const cleanups = new Cleanups();
let authority: Authority;
let bob: TlsOptions;

before(async () => {
  authority = await Authority.make(cleanups);
  bob = await authority.issue('/O=ledgerline-reader/CN=bob');
});
after(() => cleanups.run());

const identityOf = async (node: string) => TlsIdentity.open(await authority.issue(`/O=ledgerline-node/CN=${node}`));

interface World {
  readonly url: string;
  readonly connections: Connections;
  readonly ended: string[];
  /** Whether the certificates of all peers and clients are revoked. */
  isRevoked: boolean;
  authorities: readonly X509Certificate[] | undefined;
}

async function worldOf(t: TestContext, limits: Partial<ClientLimits> = {}): Promise<World> {
  const ended: string[] = [];
  const log = (event: RpcEvent): void => {
    if (event.kind === 'certificate-ended') ended.push(`${event.name} ${event.why}`);
  };
  const connections = new Connections({ log, isRevoked: () => world.isRevoked, authorities: () => world.authorities });
  const credentials = tlsServerCredentials(await identityOf('n1'), accessBy(CLIENT_ROLES, log, connections));
  const server = await ClientServer.listen({
    address: '127.0.0.1:0',
    log,
    waitingFor: () => '',
    credentials,
    limits: { ...DEFAULT_CLIENT_LIMITS, ...limits },
  });
  t.after(() => server.close());
  server.serve(new FakeNode());
  const world: World = { url: `ledgerline://127.0.0.1:${server.port}`, connections, ended, isRevoked: false, authorities: undefined };
  return world;
}

test('a client whose certificate expires is disconnected, and reconnects if it has a new one', async (t) => {
  const world = await worldOf(t);
  await using reader = await Ledgerline.connect(world.url, { tls: bob });
  await reader.committedOffset();
  world.connections.endInvalid(Date.now());
  assert.deepEqual(world.ended, []);
  world.connections.endInvalid(Date.now() + LATER_MS);
  assert.deepEqual(world.ended, ['bob expired']);
  assert.equal(typeof (await reader.committedOffset()), 'number');
});

// Otherwise a client with a stolen key of the old CA would stay connected.
test('a client is disconnected when its CA is no longer trusted', async (t) => {
  const world = await worldOf(t);
  await using reader = await Ledgerline.connect(world.url, { tls: bob });
  await reader.committedOffset();
  const [own, other] = await Promise.all(
    [authority, await Authority.make(t)].map(async ({ ca }) => new X509Certificate(await readFile(ca))),
  );
  assert.ok(own !== undefined && other !== undefined);
  for (const authorities of [[own], [other, own]]) {
    world.authorities = authorities;
    world.connections.endInvalid(Date.now());
    assert.deepEqual(world.ended, []);
  }
  world.authorities = [other];
  world.connections.endInvalid(Date.now());
  assert.deepEqual(world.ended, ['bob untrusted']);
});

test('a client whose certificate is revoked is disconnected, and gets the reason on later attempts', async (t) => {
  const world = await worldOf(t);
  await using reader = await Ledgerline.connect(world.url, { tls: bob });
  await reader.committedOffset();
  world.isRevoked = true;
  world.connections.endInvalid(Date.now());
  assert.deepEqual(world.ended, ['bob revoked']);
  const refused = { code: 'FORBIDDEN', message: /the certificate of 'bob' was revoked/ };
  await until('the client is refused', async () => {
    const error: unknown = await reader.committedOffset({ deadlineMs: 500 }).catch((cause: unknown) => cause);
    return LedgerlineError.is(error) && error.code === 'FORBIDDEN' && refused.message.test(error.message);
  });
  await assert.rejects(Ledgerline.connect(world.url, { tls: bob }), refused);
  world.connections.endInvalid(Date.now());
  assert.deepEqual(world.ended, ['bob revoked'], 'who is refused stays to learn why');
});

test('a node disconnects from a peer whose certificate is revoked', async (t) => {
  let isRevoked = false;
  const ended: RpcEvent[] = [];
  const connections = new Connections({ log: (event) => ended.push(event), isRevoked: () => isRevoked });
  const credentials = tlsServerCredentials(
    await identityOf('n2'),
    accessBy(new Map(), () => undefined),
  );
  const receiver = await receiverAt(t, { credentials });
  const sender = senderTo(t, receiver.server.port, { credentials: peerCredentials(await identityOf('n1'), connections) });
  await until('the lanes are open', () => isConnected(sender));
  isRevoked = true;
  connections.endInvalid(Date.now());
  assert.equal(ended.length, 2, 'both lanes');
  const isLeft = (event: RpcEvent): boolean => event.kind === 'peer-lost' && /the certificate of 'n2' was revoked/.test(event.reason);
  await until('the other node is left', () => sender.events.some(isLeft));
});

test('with TLS a client is identified by the name in its certificate, whatever its address', async (t) => {
  const world = await worldOf(t, { connections: 1 });
  const alice = await authority.issue('/O=ledgerline-reader/CN=alice');
  await using first = await Ledgerline.connect(world.url, { tls: bob });
  await using other = await Ledgerline.connect(world.url, { tls: alice });
  assert.deepEqual([await first.committedOffset(), await other.committedOffset()], [0, 0]);
  await assert.rejects(Ledgerline.connect(world.url, { tls: bob, deadlineMs: 300 }), { code: 'UNREACHABLE', outcome: 'none' });
});

test('a connection that never sends anything is closed', async (t) => {
  const world = await worldOf(t);
  const { port } = new URL(world.url.replace('ledgerline', 'http'));
  const silent = connect(Number(port), '127.0.0.1').resume();
  t.after(() => silent.destroy());
  await new Promise((resolve) => silent.once('close', resolve));
});
