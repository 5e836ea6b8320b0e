// Peers with TLS: both sides of a connection identify each other by certificate.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { connect, createSecureContext } from 'node:tls';
import type { TlsOptions } from '@ledgerline/client';
import { TlsIdentity } from '@ledgerline/client/internal';
import type { FormingHello } from '../../../../consensus/ports/forming-protocol.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import type { RpcEvent } from '../../../../rpc/events.ts';
import { introduceTo, introductionOf } from '../../../../rpc/peers/introduce-call.ts';
import { PeerServer } from '../../../../rpc/peers/peer-server.ts';
import { ALIVE, frameLength, preambleOf } from '../../../../rpc/peers/pipe-format.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { Connections } from '../../../../rpc/tls/connections.ts';
import { isNamed, peerCredentials } from '../../../../rpc/tls/node-name.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../../support/certificates.ts';
import { heartbeat, isConnected, receiverAt, type Sender, senderTo, startFrame } from '../../../support/peer-world.ts';
import { Cleanups } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';

const cleanups = new Cleanups();
let authority: Authority;

before(async () => {
  authority = await Authority.make(cleanups);
});
after(() => cleanups.run());

const contextOf = async (node: string) => TlsIdentity.open(await authority.issue(`/O=ledgerline-node/CN=${node}`));

async function pemOf({ ca, certificate, key }: TlsOptions) {
  return { ca: await readFile(ca), cert: await readFile(certificate), key: await readFile(key) };
}

/** What was logged about a peer that is not trusted. */
function reasons(events: readonly RpcEvent[]): string[] {
  return events.flatMap((event) => {
    if (event.kind === 'peer-lost') return [event.reason];
    return event.kind === 'peer-refused-us' ? [`${event.refusal.code}: ${event.refusal.detail}`] : [];
  });
}

async function firstReason({ events }: Sender): Promise<string> {
  await until(() => reasons(events).length > 0);
  return reasons(events)[0] ?? '';
}

test('nodes with their own certificates communicate', async (t) => {
  const receiver = await receiverAt(t, {
    credentials: tlsServerCredentials(
      await contextOf('n2'),
      accessBy(new Map(), () => undefined),
    ),
  });
  const sender = senderTo(t, receiver.server.port, { credentials: peerCredentials(await contextOf('n1')) });
  await until(() => isConnected(sender));
  sender.transport.send('n2' as never, heartbeat(1));
  await until(() => receiver.received.length === 1);
});

test('a node with another node’s certificate is rejected by the peer that it dials', async (t) => {
  const receiver = await receiverAt(t, {
    credentials: tlsServerCredentials(
      await contextOf('n2'),
      accessBy(new Map(), () => undefined),
    ),
  });
  const sender = senderTo(t, receiver.server.port, { credentials: peerCredentials(await contextOf('n3')) });
  assert.equal(await firstReason(sender), "UNKNOWN_NODE: n1 has the certificate of 'n3': give it its own, with CN=n1");
  assert.deepEqual(receiver.accepted, []);
});

test('a node that responds with another node’s certificate is rejected', async (t) => {
  const receiver = await receiverAt(t, {
    credentials: tlsServerCredentials(
      await contextOf('n3'),
      accessBy(new Map(), () => undefined),
    ),
  });
  const sender = senderTo(t, receiver.server.port, { credentials: peerCredentials(await contextOf('n1')) });
  assert.match(await firstReason(sender), /is not trusted: the node has the certificate of 'n3', not of n2$/);
});

test('a node whose pipes are closed because of its certificate logs the reason', async (t) => {
  const access = accessBy(new Map(), () => undefined);
  const receiver = await receiverAt(t, { credentials: tlsServerCredentials(await contextOf('n2'), access) });
  for (const [files, reason] of [
    [await authority.issue('/O=ledgerline-admin/CN=n1'), /refuses this node: .*O=ledgerline-admin/],
    [await authority.issue('/O=ledgerline-node/CN=n1', -1), /refuses this node: .*expired/],
  ] as const) {
    const identity = { secureContext: createSecureContext(await pemOf(files)), isPlainAccepted: false } as TlsIdentity;
    const { events, transport } = senderTo(t, receiver.server.port, { credentials: peerCredentials(identity) });
    await until(() => reasons(events).some((logged) => /refuses this node/.test(logged)));
    assert.match(reasons(events).join('\n'), reason);
    transport.close();
  }
  assert.deepEqual(receiver.accepted, []);
});

test('raw TCP connections require a valid node certificate, even while plaintext connections are accepted', async (t) => {
  const own = await authority.issue('/O=ledgerline-node/CN=n1');
  const revoked = await authority.issue('/O=ledgerline-node/CN=n1');
  const { serialNumber: taken } = new X509Certificate(await readFile(revoked.certificate));
  const connections = new Connections({ isRevoked: ({ serialNumber }) => serialNumber === taken });
  const identity = await TlsIdentity.open({ ...(await authority.issue('/O=ledgerline-node/CN=n2')), plain: 'accepted' });
  const credentials = tlsServerCredentials(
    identity,
    accessBy(new Map(), () => undefined, connections),
  );
  const receiver = await receiverAt(t, { credentials });
  const hello = startFrame();
  /** The first response, which is empty if the connection was closed. */
  const answerTo = async (files: TlsOptions | undefined): Promise<string> => {
    const shown = files === undefined ? {} : { cert: await readFile(files.certificate), key: await readFile(files.key) };
    const socket = connect({ host: '127.0.0.1', port: receiver.server.port, rejectUnauthorized: false, ...shown });
    socket.write(Buffer.concat([preambleOf('control'), frameLength(hello.length), hello]));
    for await (const bytes of socket) return String(bytes);
    return '';
  };
  assert.equal(await answerTo(own), ALIVE.toString());
  assert.match(await answerTo(await authority.issue('/O=ledgerline-node/CN=n3')), /n1 has the certificate of 'n3'/);
  const strangers = await Authority.make(cleanups);
  const others = {
    none: undefined,
    admin: await authority.issue('/O=ledgerline-admin/CN=n1'),
    expired: await authority.issue('/O=ledgerline-node/CN=n1', -1),
    foreign: await strangers.issue('/O=ledgerline-node/CN=n1'),
    revoked,
  };
  for (const [kind, files] of Object.entries(others)) assert.equal(await answerTo(files), '', kind);
  assert.deepEqual(receiver.accepted, ['n1']);
});

// A node that is being added or bootstrapping is dialed by address, so the handshake accepts the certificate of any
// node.
test('a node whose introduction does not match its certificate is rejected', async (t) => {
  const helloOf = (node: string): FormingHello => {
    return {
      node: node as NodeId,
      incarnation: '1'.repeat(32),
      configuration: '',
      state: 'unformed',
      genesis: undefined,
      membership: undefined,
    };
  };
  const access = accessBy(new Map(), () => undefined);
  const introduced = async (node: string): Promise<string> => {
    const server = await PeerServer.listen({
      address: '127.0.0.1:0',
      credentials: tlsServerCredentials(await contextOf('n3'), access),
      log: () => undefined,
      waitingFor: () => '',
      introduce: () => ({ kind: 'introduction', introduction: introductionOf(helloOf(node)) }),
    });
    t.after(() => server.close());
    const { id } = await introduceTo(`127.0.0.1:${server.port}`, {
      hello: helloOf('n1'),
      credentials: peerCredentials(await contextOf('n1')),
    });
    return id;
  };
  assert.equal(await introduced('n3'), 'n3');
  await assert.rejects(introduced('n2'), /is not trusted at .*: n2 has the certificate of 'n3'/);
});

test('a certificate is valid for one id, and for the ids generated for the stable identity of that name', () => {
  assert.ok(isNamed('n1', 'n1') && isNamed('ledgerline-0-0a1b2c3d', 'ledgerline-0'));
  const others = [
    ['n1', 'n2'],
    ['n10', 'n1'],
    ['n1-b', 'n1'],
    ['n1', ''],
    ['-0a1b2c3d', ''],
    ['ledgerline-0-0a1b2c3', 'ledgerline-0'],
  ];
  for (const [id = '', name = ''] of others) assert.ok(!isNamed(id, name), `${id} ${name}`);
});
