// A cluster that migrates from plaintext to TLS: which nodes and clients can communicate at each step.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { after, before, type TestContext, test } from 'node:test';
import { ServerCredentials } from '@grpc/grpc-js';
import { Ledgerline, type TlsOptions } from '@ledgerline/client';
import { TlsIdentity } from '@ledgerline/client/internal';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { TcpAddressProber } from '../../../../rpc/address-probe.ts';
import { CLIENT_ROLES } from '../../../../rpc/clients/client-roles.ts';
import { ClientServer } from '../../../../rpc/clients/client-server.ts';
import { PortLimit } from '../../../../rpc/connection-limit.ts';
import { accessBy } from '../../../../rpc/tls/access.ts';
import { peerCredentials } from '../../../../rpc/tls/node-name.ts';
import { tlsServerCredentials } from '../../../../rpc/tls/server-credentials.ts';
import { Authority } from '../../../support/certificates.ts';
import { FakeNode } from '../../../support/fake-node.ts';
import { isConnected, receiverAt, type Sender, senderTo } from '../../../support/peer-world.ts';
import { Cleanups } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';

/** Without TLS; with certificates and `plain: accepted`; with TLS only. */
const STEPS = ['before', 'moving', 'protected'] as const;
type Step = (typeof STEPS)[number];

const cleanups = new Cleanups();
const files = new Map<string, TlsOptions>();

before(async () => {
  const authority = await Authority.make(cleanups);
  for (const node of ['n1', 'n2']) files.set(node, await authority.issue(`/O=ledgerline-node/CN=${node}`));
  files.set('bob', await authority.issue('/O=ledgerline-reader/CN=bob'));
});
after(() => cleanups.run());

async function identityOf(node: string, step: Step): Promise<TlsIdentity | undefined> {
  const own = files.get(node) ?? assert.fail(node);
  if (step === 'before') return undefined;
  const identity = await TlsIdentity.open(step === 'moving' ? { ...own, plain: 'accepted' } : own);
  cleanups.after(async () => identity.close());
  return identity;
}

async function portAt(step: Step): Promise<ServerCredentials> {
  const identity = await identityOf('n2', step);
  const access = accessBy(CLIENT_ROLES, () => undefined);
  return identity === undefined ? ServerCredentials.createInsecure() : tlsServerCredentials(identity, access);
}

/** n1 at one step dials n2 at another. */
async function dial(t: TestContext, from: Step, to: Step): Promise<Sender> {
  const receiver = await receiverAt(t, { credentials: await portAt(to) });
  const identity = await identityOf('n1', from);
  return senderTo(t, receiver.server.port, identity === undefined ? {} : { credentials: peerCredentials(identity) });
}

test('nodes at adjacent steps communicate, and a TLS-only node never uses plaintext', async (t) => {
  for (const from of STEPS) {
    for (const to of STEPS) {
      const sender = await dial(t, from, to);
      const isApart = Math.abs(STEPS.indexOf(from) - STEPS.indexOf(to)) > 1;
      await until(() => (isApart ? sender.events.some(({ kind }) => kind === 'peer-lost') : isConnected(sender)));
      assert.equal(isConnected(sender), !isApart, `${from} to ${to}`);
    }
  }
});

async function clientPort(t: TestContext, step: Step): Promise<string> {
  const common = { address: '127.0.0.1:0', log: () => undefined, waitingFor: () => '' };
  const portLimit = new PortLimit(100);
  const prober = new TcpAddressProber({ id: 'n2' as NodeId, portLimit, isConnected: () => false });
  const server = await ClientServer.listen({ ...common, portLimit, prober, credentials: await portAt(step) });
  t.after(() => server.close());
  server.serve(new FakeNode());
  return `127.0.0.1:${server.port}`;
}

test('a migrating node accepts both kinds of clients, and enforces the roles of those with a certificate', async (t) => {
  const url = `ledgerline://${await clientPort(t, 'moving')}`;
  await using stranger = await Ledgerline.connect(url);
  assert.equal((await stranger.submit({ type: 'a', data: 'x' })).offset > 0, true);
  await using reader = await Ledgerline.connect(url, { tls: files.get('bob') });
  assert.equal(typeof (await reader.committedOffset()), 'number');
  await assert.rejects(reader.submit({ type: 'a', data: 'x' }), { code: 'FORBIDDEN' });
});

test('a client uses plaintext only with a node without TLS, and only if that is configured', async (t) => {
  const [open, closed] = [await clientPort(t, 'before'), await clientPort(t, 'protected')];
  const tls = { ...(files.get('bob') ?? assert.fail()), plain: 'accepted' as const };
  for (const address of [open, closed]) {
    await using ledger = await Ledgerline.connect(`ledgerline://${address}`, { tls });
    assert.equal(typeof (await ledger.committedOffset()), 'number');
  }
  const refused = Ledgerline.connect(`ledgerline://${open}`, { tls: files.get('bob'), deadlineMs: 500 });
  await assert.rejects(refused, { code: 'UNREACHABLE' });
  const wrong = { ...tls, plain: 'yes' as 'accepted' };
  await assert.rejects(Ledgerline.connect(`ledgerline://${open}`, { tls: wrong }), {
    code: 'INVALID',
    message: /tls\.plain: expected 'accepted'/,
  });
});

test('a connection that sends nothing or a partial handshake does not affect other clients', async (t) => {
  const address = await clientPort(t, 'moving');
  const [host = '', port = ''] = address.split(':');
  for (const words of ['', 'P', '\x16', '\x16\x03\x01 and more that is no handshake', 'GET / HTTP/1.1\r\n\r\n']) {
    const socket = connect({ host, port: Number(port) }).on('error', () => undefined);
    await once(socket, 'connect');
    if (words === '') socket.resetAndDestroy();
    else socket.end(words, 'latin1');
    socket.resume();
    await once(socket, 'close');
  }
  await using ledger = await Ledgerline.connect(`ledgerline://${address}`);
  assert.equal(typeof (await ledger.committedOffset()), 'number');
});
