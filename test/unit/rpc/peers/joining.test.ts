// A node joins a cluster over real gRPC on loopback. It is probed, waits, receives its membership, saves that before
// the genesis, and is then accepted as a peer.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { credentials, ServerCredentials } from '@grpc/grpc-js';
import { Joining } from '../../../../consensus/node/membership/joining-machine.ts';
import type { FormingMachine } from '../../../../consensus/ports/forming-protocol.ts';
import { genesisTextOf, parseGenesis } from '../../../../consensus/ports/genesis.ts';
import type { MembershipAt } from '../../../../consensus/ports/members-view.ts';
import { genesisMembership, type MemberRecord, membershipOf } from '../../../../consensus/ports/membership.ts';
import { DEFAULT_CLUSTER_LIMITS, FORMING_INTRODUCE_MS, PEER_HELLO_TIMEOUT_MS } from '../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { clusterIdOf } from '../../../../log/identity/genesis-file.ts';
import { FormingDriver } from '../../../../rpc/peers/forming-driver.ts';
import { PeerDirectory } from '../../../../rpc/peers/peer-directory.ts';
import { PeerServer } from '../../../../rpc/peers/peer-server.ts';
import { PipePeerTransport } from '../../../../rpc/peers/peer-transport.ts';
import { FaultyLink } from '../../../support/faulty-link.ts';
import { until } from '../../../support/until.ts';

const N1 = 'n1' as NodeId;
const N4 = 'n4' as NodeId;
const FOUNDER: MemberRecord = { id: N1, incarnation: '1'.repeat(32), peerAddress: 'n1:7501', clientAddress: 'n1:7401', memberSince: 0 };
const TEXT = genesisTextOf({ formatVersion: 1, partitions: 1, limits: DEFAULT_CLUSTER_LIMITS, members: [FOUNDER] });
const GENESIS = parseGenesis(TEXT, clusterIdOf);

interface TestNode {
  readonly introducer: FormingDriver;
  readonly server: PeerServer;
  readonly address: string;
  readonly saved: unknown[];
}

async function nodeOf(t: TestContext, machine: FormingMachine, join: readonly string[]): Promise<TestNode> {
  const saved: unknown[] = [];
  const introducer = new FormingDriver({
    machine,
    peers: join.map((address) => ({ id: address, peerAddress: address })),
    credentials: credentials.createInsecure(),
    saveJoined: async (joined) => {
      saved.push(joined);
    },
    saveGenesis: async (text) => {
      saved.push(text);
    },
    log: () => undefined,
  });
  const server = await PeerServer.listen({
    address: '127.0.0.1:0',
    credentials: ServerCredentials.createInsecure(),
    log: () => undefined,
    introduce: (introduction) => introducer.answer(introduction),
    waitingFor: () => introducer.waitingFor(),
  });
  t.after(async () => {
    introducer.close();
    await server.close();
  });
  return { introducer, server, address: `127.0.0.1:${server.port}`, saved };
}

function joiningOf(id: NodeId, addresses: readonly string[], changes: Partial<ConstructorParameters<typeof Joining>[0]> = {}): Joining {
  const given = { partitions: undefined, limits: {}, acknowledge: undefined };
  const incarnation = id.slice(1).repeat(32);
  return new Joining({
    id,
    incarnation,
    addresses,
    given,
    genesis: undefined,
    joined: undefined,
    hash: clusterIdOf,
    newestMembership: () => undefined,
    ...changes,
  });
}

test('a new node is probed, joins once a membership names it, and is accepted by a node that has not applied that yet', async (t) => {
  let newest: MembershipAt = { index: 0, membership: genesisMembership(GENESIS, 1) };
  const founder = await nodeOf(t, joiningOf(N1, ['unused:1'], { genesis: TEXT, newestMembership: () => newest }), []);
  const comer = await nodeOf(t, joiningOf(N4, [founder.address]), [founder.address]);
  const forming = comer.introducer.form();
  await until(() => comer.introducer.waitingFor().includes('members add n4'), 'it says what it waits for');

  const asked = await founder.introducer.ask(comer.address);
  assert.deepEqual(asked, { id: N4, incarnation: '4'.repeat(32), isFormed: false });
  assert.deepEqual(comer.saved, [], 'to be asked is not to be a member');

  const member: MemberRecord = {
    id: N4,
    incarnation: asked.incarnation,
    peerAddress: comer.address,
    clientAddress: 'n4:7401',
    memberSince: 7,
  };
  const learners = [N4];
  newest = {
    index: 7,
    membership: membershipOf({ voters: [N1], outgoing: [], learners }, { voters: [N1], learners, retired: [] }, [FOUNDER, member]),
  };
  assert.deepEqual(await forming, GENESIS);
  assert.deepEqual(comer.saved, [newest, TEXT], 'how it joined, and only then the genesis');
  assert.deepEqual(await founder.introducer.ask(comer.address), { ...asked, isFormed: true });

  const unknownPeers: NodeId[] = [];
  const logs = { partitions: 1, findRollback: () => undefined };
  const served = {
    clusterId: GENESIS.clusterId,
    id: N1,
    ...logs,
    receive: () => undefined,
    onAccepted: () => undefined,
    onUnknownPeerGone: () => undefined,
  };
  founder.server.serve({
    ...served,
    view: () => ({ members: [FOUNDER], appliedIndex: 6 }),
    onUnknownPeer: ({ node }) => unknownPeers.push(node),
  });
  const transport = new PipePeerTransport({
    clusterId: GENESIS.clusterId,
    id: N4,
    incarnation: asked.incarnation,
    own: () => member,
    introducer: () => founder.introducer.introducer(),
    logEnds: () => ({ run: 'a'.repeat(16), indexes: [0] }),
    directory: new PeerDirectory(N4, [{ ...FOUNDER, peerAddress: founder.address }]),
    credentials: credentials.createInsecure(),
    log: () => undefined,
    unreachable: () => undefined,
    removed: () => undefined,
    rolledBack: () => undefined,
  });
  t.after(() => transport.close());
  transport.dial();
  await until(() => transport.connections().every(({ control, bulk }) => control && bulk), 'it is heard');
  assert.deepEqual(unknownPeers, [N4, N4]);
});

test('a node that cannot save its join record saves no genesis', async (t) => {
  const learners = [N4];
  const member: MemberRecord = { id: N4, incarnation: '4'.repeat(32), peerAddress: 'n4:7501', clientAddress: 'n4:7401', memberSince: 7 };
  const newest = {
    index: 7,
    membership: membershipOf({ voters: [N1], outgoing: [], learners }, { voters: [N1], learners, retired: [] }, [FOUNDER, member]),
  };
  const founder = await nodeOf(t, joiningOf(N1, ['unused:1'], { genesis: TEXT, newestMembership: () => newest }), []);
  const introducer = new FormingDriver({
    machine: joiningOf(N4, [founder.address]),
    peers: [{ id: founder.address, peerAddress: founder.address }],
    credentials: credentials.createInsecure(),
    saveJoined: () => Promise.reject(new Error('EIO')),
    saveGenesis: () => assert.fail('not without what names it'),
    log: () => undefined,
  });
  t.after(() => introducer.close());
  await assert.rejects(introducer.form(), /EIO/);
});

test('probing an address without a node fails with a clear error', async (t) => {
  const founder = await nodeOf(t, joiningOf(N1, ['unused:1'], { genesis: TEXT }), []);
  await assert.rejects(founder.introducer.ask('127.0.0.1:1'), /does not respond at 127\.0\.0\.1:1/);
});

test('a node reaches a peer whose connections take longer to establish than the first timeout', { timeout: 60_000 }, async (t) => {
  const newest: MembershipAt = { index: 0, membership: genesisMembership(GENESIS, 1) };
  const founder = await nodeOf(t, joiningOf(N1, ['unused:1'], { genesis: TEXT, newestMembership: () => newest }), []);
  const slow = createServer((socket) => {
    const timer = setTimeout(
      () => pipeline(socket, connect(founder.server.port, '127.0.0.1'), socket, () => {}),
      1.2 * FORMING_INTRODUCE_MS,
    );
    socket.on('error', () => {}).on('close', () => clearTimeout(timer));
  });
  await once(slow.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void slow.close());
  const address = `127.0.0.1:${(slow.address() as AddressInfo).port}`;
  const comer = await nodeOf(t, joiningOf(N4, [address]), [address]);
  comer.introducer.form().catch(() => {});
  await until(() => comer.introducer.waitingFor().includes('members add n4'), 'the peer has responded');
});

test('a probe with a longer timeout reaches a node that is slow to connect', async (t) => {
  const founder = await nodeOf(t, joiningOf(N1, ['unused:1']), []);
  const slow = await nodeOf(t, joiningOf(N4, [founder.address]), []);
  const link = await FaultyLink.to(t, slow.server.port);
  const address = `127.0.0.1:${link.port}`;
  const paused = link.pause(PEER_HELLO_TIMEOUT_MS + 500);
  const patient = founder.introducer.ask(address, 30_000);
  await assert.rejects(founder.introducer.ask(address), /does not respond/);
  await paused;
  assert.equal((await patient).id, N4);
});
