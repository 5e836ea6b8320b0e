// How the cluster format spreads between peers, over real gRPC. A node without a `LocalFormat` behaves like a released
// version.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { credentials, ServerCredentials } from '@grpc/grpc-js';
import { OutdatedNodeError } from '../../../../consensus/ports/cluster-format.ts';
import type { PeerRequestHandler } from '../../../../consensus/ports/peer-requests.ts';
import type { RpcEvent } from '../../../../rpc/events.ts';
import { introduceTo, introductionOf, probeMember } from '../../../../rpc/peers/introduce-call.ts';
import { PeerDirectory } from '../../../../rpc/peers/peer-directory.ts';
import { GrpcPeerRequests } from '../../../../rpc/peers/peer-requests.ts';
import { PeerServer } from '../../../../rpc/peers/peer-server.ts';
import { MemoryFormat } from '../../../support/local-format.ts';
import {
  CLUSTER,
  formingHelloOf,
  heartbeat,
  isConnected,
  MEMBERS,
  memberOf,
  N1,
  N2,
  OWN,
  receiverAt,
  senderTo,
} from '../../../support/peer-world.ts';
import { until } from '../../../support/until.ts';

function refusalsIn(events: readonly RpcEvent[]): string[] {
  return events.flatMap((event) => (event.kind === 'peer-refused-us' ? [`${event.refusal.code}: ${event.refusal.detail}`] : []));
}

test('a node of format 1 and a released version keep communicating, in both directions', async (t) => {
  const [own, other] = [new MemoryFormat(), new MemoryFormat()];
  const toRelease = senderTo(t, (await receiverAt(t)).server.port, { format: own });
  const fromRelease = senderTo(t, (await receiverAt(t, { format: other })).server.port);
  await until(() => isConnected(toRelease) && isConnected(fromRelease));
  assert.deepEqual([own.current, other.current], [1, 1]);
});

test('a node accepts no stream of a finalized member before its own format is durable', async (t) => {
  const format = new MemoryFormat();
  format.write = () => Promise.reject(new Error('the disk is full'));
  const receiver = await receiverAt(t, { format });
  const sender = senderTo(t, receiver.server.port, { format: new MemoryFormat(2) });
  await until(() => format.causes.length > 2, 'each attempt tries to raise the format');
  assert.deepEqual([receiver.accepted, format.current, format.causes[0]], [[], 1, 'n1 has format 2']);
  format.write = () => Promise.resolve();
  await until(() => isConnected(sender));
  assert.equal(format.current, 2);
});

test('a finalized node of another cluster does not raise the format', async (t) => {
  const format = new MemoryFormat();
  const sender = senderTo(t, (await receiverAt(t, { format })).server.port, { format: new MemoryFormat(2), clusterId: 'd'.repeat(64) });
  await until(() => refusalsIn(sender.events).length > 0);
  assert.deepEqual(format.causes, []);
});

test('a node that raises its format sends nothing more on the streams that announced format 1', async (t) => {
  const [own, other] = [new MemoryFormat(), new MemoryFormat()];
  const receiver = await receiverAt(t, { format: other });
  const sender = senderTo(t, receiver.server.port, { format: own });
  await until(() => isConnected(sender));
  own.current = 2;
  sender.directory.setMembers([memberOf(N2, { peerAddress: `127.0.0.1:${receiver.server.port}` })]);
  sender.transport.send(N2, heartbeat(1));
  await until(() => isConnected(sender));
  sender.transport.send(N2, heartbeat(2));
  await until(() => receiver.received.length > 0);
  assert.deepEqual([other.current, receiver.received], [2, [heartbeat(2)]]);
});

test('a node that raises its format ends the open streams of a released version, and names the version that it needs', async (t) => {
  const format = new MemoryFormat();
  const receiver = await receiverAt(t, { format });
  const release = senderTo(t, receiver.server.port);
  await until(() => isConnected(release));
  format.current = 2;
  receiver.server.membersChanged();
  await until(() => refusalsIn(release.events).length === 2);
  assert.match(refusalsIn(release.events)[0] ?? '', /^PROTOCOL: the cluster has format 2, which needs version 0\.8\.0 or later/);
  assert.equal(isConnected(release), false);
});

/** n2, which answers introductions, and requests for snapshot bytes with `snapshotBytes`. */
async function answering(t: TestContext, format: MemoryFormat | undefined, snapshotBytes = async () => Uint8Array.of(7)) {
  const server = await PeerServer.listen({
    address: '127.0.0.1:0',
    credentials: ServerCredentials.createInsecure(),
    log: () => undefined,
    introduce: () => ({ kind: 'introduction', introduction: introductionOf(formingHelloOf(N2), format) }),
    waitingFor: () => '',
    format,
  });
  t.after(() => server.close());
  const ignore = () => undefined;
  server.serve({
    ...{ clusterId: CLUSTER, id: N2, partitions: 1, view: () => ({ members: MEMBERS, appliedIndex: 10 }) },
    ...{ findRollback: ignore, receive: ignore, onAccepted: ignore, onUnknownPeer: ignore, onUnknownPeerGone: ignore },
    answers: { partitions: 1, handler: { snapshotBytes } as Pick<PeerRequestHandler, 'snapshotBytes'> as PeerRequestHandler },
  });
  return memberOf(N2, { peerAddress: `127.0.0.1:${server.port}` });
}

test('a node of format 1 gets no data from one that is finalized, even while that reads the answer', async (t) => {
  const [own, other] = [new MemoryFormat(), new MemoryFormat()];
  const member = await answering(t, other, async () => {
    other.current = 2;
    return Uint8Array.of(7);
  });
  const requests = new GrpcPeerRequests({
    ...{ clusterId: CLUSTER, id: N1, incarnation: memberOf(N1).incarnation, own: () => OWN, format: own },
    ...{ directory: new PeerDirectory(N1, [member]), credentials: credentials.createInsecure() },
  });
  t.after(() => requests.close());
  const fetch = () => requests.snapshotBytes(N2, { partition: 1, index: 1, position: 0, length: 1 });
  await assert.rejects(fetch(), { code: 'REFUSED', message: /n1 has not switched to cluster format 2/ });
  own.current = 2;
  assert.deepEqual([...(await fetch())], [7]);
});

test('a probe distinguishes outdated, ready, finalized and unreachable members, from either format', async (t) => {
  const members = [await answering(t, undefined), await answering(t, new MemoryFormat()), await answering(t, new MemoryFormat(2))];
  const replaced = { ...(members[1] ?? assert.fail()), incarnation: 'f'.repeat(32) };
  for (const format of [new MemoryFormat(), new MemoryFormat(2)]) {
    const own = { hello: formingHelloOf(N1), credentials: credentials.createInsecure(), format };
    const found = await Promise.all([...members, replaced].map((member) => probeMember(member, own, 2)));
    assert.deepEqual(found, ['outdated', 'ready', 'finalized', 'unreachable']);
  }
});

test('a member of format 2 is ready for format 3, and one of format 3 has finalized both', async (t) => {
  const members = [await answering(t, new MemoryFormat(2)), await answering(t, new MemoryFormat(3))];
  const own = { hello: formingHelloOf(N1), credentials: credentials.createInsecure(), format: new MemoryFormat(2) };
  const probe = (target: 2 | 3) => Promise.all(members.map((member) => probeMember(member, own, target)));
  assert.deepEqual(await probe(3), ['ready', 'finalized']);
  assert.deepEqual(await probe(2), ['finalized', 'finalized']);
});

test('a node adopts exactly the format of a member, and never a lower one', async (t) => {
  const format = new MemoryFormat();
  const { server } = await receiverAt(t, { format });
  for (const [announced, adopted] of [
    [2, 2],
    [3, 3],
    [2, 3],
  ] as const) {
    const sender = senderTo(t, server.port, { format: new MemoryFormat(announced) });
    await until(() => isConnected(sender));
    assert.equal(format.current, adopted);
    await sender.transport.close();
  }
});

test('a finalized cluster cannot add a released version, and a cluster of format 1 cannot add a node of format 2', async (t) => {
  const own = (format: MemoryFormat) => ({ hello: formingHelloOf(N1), credentials: credentials.createInsecure(), format });
  const [release, finalized] = [await answering(t, undefined), await answering(t, new MemoryFormat(2))];
  await assert.rejects(introduceTo(release.peerAddress, own(new MemoryFormat(2))), OutdatedNodeError);
  assert.equal((await introduceTo(release.peerAddress, own(new MemoryFormat()))).isFormed, false);
  assert.equal((await introduceTo(finalized.peerAddress, own(new MemoryFormat()))).isFormed, true);
  assert.equal((await introduceTo(finalized.peerAddress, own(new MemoryFormat(2)))).isFormed, false);
});
