// Peers during membership changes, over real gRPC on loopback: removed, wiped and unknown peers, and which peers are
// dialed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberRecord } from '../../../../consensus/ports/membership.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import { PeerDirectory } from '../../../../rpc/peers/peer-directory.ts';
import type { PeerHello } from '../../../../rpc/peers/peer-service.ts';
import {
  HELLO,
  heartbeat,
  isConnected,
  MEMBERS,
  memberOf,
  N1,
  N2,
  N3,
  type Receiver,
  receiverAt,
  senderTo,
} from '../../../support/peer-world.ts';
import { until } from '../../../support/until.ts';

test('a removed node learns of its removal from every peer that it dials, and when its open streams are closed', async (t) => {
  const receiver = await receiverAt(t);
  const member = senderTo(t, receiver.server.port, { id: N3, incarnation: '3'.repeat(32) });
  await until(() => isConnected(member), 'connected');
  receiver.view = { members: MEMBERS.filter(({ id }) => id !== N3), appliedIndex: 11 };
  assert.deepEqual(member.removedBy, []);
  receiver.server.membersChanged();
  await until(() => member.removedBy.length >= 3, 'told by both streams, and by a new one');
  assert.deepEqual(new Set(member.removedBy), new Set([N2]));
  const refused = member.events.filter(({ kind }) => kind === 'peer-refused-us');
  assert.equal(refused.length, 2, 'logged once a lane');
  receiver.view = { ...receiver.view, appliedIndex: 12 };
  const notices = member.removedBy.length;
  await until(() => member.removedBy.length > notices + 1, 'told again');
  assert.equal(member.events.filter(({ kind }) => kind === 'peer-refused-us').length, 2, 'another entry is no news');
});

test('a wiped node is rejected whatever join index it reports, and streams end when the member list has another incarnation', async (t) => {
  const receiver = await receiverAt(t);
  const { port } = receiver.server;
  const joined = senderTo(t, port, { id: N3, incarnation: '3'.repeat(32) });
  await until(() => isConnected(joined), 'connected');
  for (const memberSince of [0, 11]) {
    const wiped = senderTo(t, port, { id: N3, incarnation: '9'.repeat(32), memberSince });
    await until(() => wiped.events.length > 0, 'refused');
    assert.ok(wiped.events[0]?.kind === 'peer-refused-us' && wiped.events[0].refusal.code === 'OTHER_INCARNATION');
    wiped.transport.close();
  }
  assert.ok(isConnected(joined), 'the one that joined never noticed');
  receiver.view = {
    members: MEMBERS.map((member) => (member.id === N3 ? memberOf(N3, { incarnation: '9'.repeat(32) }) : member)),
    appliedIndex: 10,
  };
  receiver.server.membersChanged();
  await until(() => joined.events.some((event) => event.kind === 'peer-refused-us' && event.refusal.code === 'OTHER_INCARNATION'), 'told');
  assert.deepEqual(receiver.unknownPeers, []);
});

test('an unknown peer is accepted until its join entry is applied, and is remembered while it has an open stream', async (t) => {
  const receiver = await receiverAt(t);
  const n4 = 'n4' as NodeId;
  const stranger = senderTo(t, receiver.server.port, { id: n4, incarnation: '4'.repeat(32), memberSince: 11 });
  await until(() => isConnected(stranger), 'accepted');
  stranger.transport.send(N2, heartbeat(1, { from: n4 }));
  await until(() => receiver.received.length === 1, 'heard');
  receiver.server.membersChanged();
  await new Promise((resolve) => setTimeout(resolve, 50));
  assert.ok(isConnected(stranger), 'nothing of it changed');
  assert.ok(!receiver.unknownPeers.includes('-n4'));
  receiver.view = { ...receiver.view, appliedIndex: 11 };
  receiver.server.membersChanged();
  await until(() => stranger.removedBy.length > 0, 'its entry is applied, and does not name it any more');
  assert.equal(receiver.unknownPeers.at(-1), '-n4');
  assert.equal(receiver.unknownPeers.filter((change) => change === '-n4').length, 1);
});

test('a moved member is dialed at its announced address until the member list catches up', () => {
  const book = new PeerDirectory(N1, MEMBERS);
  const addresses = () => [...book.peers().values()].map(({ peerAddress }) => peerAddress).join();
  const hello = { ...HELLO, node: N2, incarnation: '2'.repeat(32), to: N1, peerAddress: 'm2:7501' };
  book.noteAddress(hello);
  book.noteAddress({ ...hello, memberSince: 9, incarnation: '9'.repeat(32) });
  book.noteAddress({ ...hello, memberSince: 9, node: 'n9' as NodeId });
  assert.equal(addresses(), 'n2:7501,n3:7501');
  book.noteAddress({ ...hello, memberSince: 9 });
  book.noteAddress({ ...hello, memberSince: 8, peerAddress: 'older:1' });
  assert.equal(addresses(), 'm2:7501,n3:7501');
  book.setMembers(MEMBERS);
  assert.equal(addresses(), 'm2:7501,n3:7501');
  book.setMembers([memberOf(N2, { memberSince: 9, peerAddress: 'm2:7502' }), memberOf(N3)]);
  assert.equal(addresses(), 'm2:7502,n3:7501');
});

test('a node that learns that it has moved announces that to the peers that it had already dialed', async (t) => {
  const receiver = await receiverAt(t);
  const own = { memberSince: 0 };
  const sender = senderTo(t, receiver.server.port, own);
  await until(() => isConnected(sender), 'connected');
  const members = [memberOf(N2, { peerAddress: `127.0.0.1:${receiver.server.port}` })];
  sender.directory.setMembers(members);
  assert.ok(isConnected(sender), 'nothing is new');
  own.memberSince = 9;
  sender.directory.setMembers(members);
  await until(() => receiver.hellos.filter(({ memberSince }) => memberSince === 9).length === 2, 'a hello on both streams');
});

test('new members are dialed, removed ones are disconnected, and a changed address or incarnation causes a redial', async (t) => {
  const [first, second] = [await receiverAt(t), await receiverAt(t)];
  const accepted = ({ events }: Receiver) => events.filter(({ kind }) => kind === 'peer-accepted').length;
  const sender = senderTo(t, first.server.port);
  await until(() => isConnected(sender), 'connected');
  const at = ({ server }: Receiver, changes: Partial<MemberRecord> = {}) =>
    memberOf(N2, { peerAddress: `127.0.0.1:${server.port}`, ...changes });
  sender.directory.setMembers([at(first), memberOf(N1)]);
  assert.ok(isConnected(sender), 'the same peer keeps its streams');
  sender.directory.setMembers([at(second)]);
  await until(() => isConnected(sender) && accepted(second) === 2, 'dialed where it is now');
  sender.directory.setMembers([at(second, { incarnation: '9'.repeat(32) })]);
  await until(() => isConnected(sender) && accepted(second) === 4, 'dialed anew');
  sender.directory.setMembers([]);
  assert.deepEqual(sender.transport.connections(), []);
  sender.transport.send(N2, heartbeat(1));
  sender.directory.setMembers([at(first)]);
  await until(() => isConnected(sender), 'dialed again');
  assert.equal(accepted(first), 4);
  assert.deepEqual([first.received, second.received], [[], []]);
});

test('an unknown peer is dialed at its announced address until its id is in the member list or it is dropped', async (t) => {
  const receiver = await receiverAt(t);
  const sender = senderTo(t, 1);
  sender.directory.setMembers([]);
  const hello: PeerHello = {
    ...HELLO,
    node: N2,
    incarnation: '2'.repeat(32),
    to: N1,
    memberSince: 7,
    peerAddress: `127.0.0.1:${receiver.server.port}`,
  };
  sender.directory.addUnknownPeer(hello);
  await until(() => isConnected(sender) && sender.transport.connections().length === 1, 'the stranger is dialed');
  sender.directory.setMembers([]);
  assert.equal(sender.transport.connections()[0]?.control, true, 'a book that does not name it changes nothing');
  sender.directory.removeUnknownPeer({ ...hello, incarnation: '8'.repeat(32) });
  assert.equal(sender.transport.connections()[0]?.control, true, 'another one was dropped');
  sender.directory.setMembers([memberOf(N2, { peerAddress: hello.peerAddress })]);
  sender.directory.removeUnknownPeer(hello);
  assert.equal(sender.transport.connections()[0]?.control, true, 'the book names it: it is a peer as any other, on the same streams');
  sender.directory.addUnknownPeer({ ...hello, incarnation: '9'.repeat(32), peerAddress: '127.0.0.1:1' });
  assert.equal(sender.transport.connections()[0]?.control, true, 'nobody takes the place of one whom the book names');
  sender.directory.setMembers([]);
  assert.deepEqual(sender.transport.connections(), []);
  sender.directory.addUnknownPeer(hello);
  await until(() => sender.transport.connections()[0]?.control === true, 'a stranger again');
  sender.directory.removeUnknownPeer(hello);
  assert.deepEqual(sender.transport.connections(), []);
  sender.directory.addUnknownPeer({ ...hello, node: N1 });
  assert.deepEqual(sender.transport.connections(), [], 'a node does not dial itself');
});
