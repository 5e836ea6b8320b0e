// Peer requests over real gRPC on loopback. The other node's handler answers each one, invalid peers are rejected as on
// streams, limits hold on both sides, and each kind of failure has its own code.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import { freePorts } from '../../../../cmd/testkit/dev-cluster.ts';
import type { MemberRecord } from '../../../../consensus/ports/membership.ts';
import type { PeerRequestHandler } from '../../../../consensus/ports/peer-requests.ts';
import { AssertionError } from '../../../../consensus/vocabulary/assert.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import { KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import {
  PEER_APPEND_ENTRIES_MAX,
  PEER_REQUESTS_PENDING_MAX,
  PEER_TRANSFERS_MAX,
  READ_BYTES_MAX,
  SNAPSHOT_FETCH_BYTES,
} from '../../../../consensus/vocabulary/limits.ts';
import type { EntryBody, NodeId, SnapshotInfo } from '../../../../consensus/vocabulary/types.ts';
import type { RpcEvent } from '../../../../rpc/events.ts';
import { PeerDirectory } from '../../../../rpc/peers/peer-directory.ts';
import { GrpcPeerRequests, PeerRequestError, type PeerRequestErrorCode } from '../../../../rpc/peers/peer-requests.ts';
import { decodeAskReply } from '../../../../rpc/peers/peer-requests-codec.ts';
import { PeerServer } from '../../../../rpc/peers/peer-server.ts';
import { type PeerHello, peerService } from '../../../../rpc/peers/peer-service.ts';
import { FaultyLink } from '../../../support/faulty-link.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { submissionOf } from '../../../support/submissions.ts';
import { until } from '../../../support/until.ts';

const N1 = 'n1' as NodeId;
const N2 = 'n2' as NodeId;
const CLUSTER = 'c'.repeat(64);
const ADDRESSES = { peerAddress: 'n:7501', clientAddress: 'n:7401' };
const MEMBERS: readonly MemberRecord[] = [
  { id: N1, incarnation: '1'.repeat(32), memberSince: 0, ...ADDRESSES },
  { id: N2, incarnation: '2'.repeat(32), memberSince: 0, ...ADDRESSES },
];
const SERVED = {
  partitions: 2,
  findRollback: () => undefined,
  clusterId: CLUSTER,
  id: N2,
  view: () => ({ members: MEMBERS, appliedIndex: 10 }),
  receive: () => undefined,
  onUnknownPeer: () => undefined,
  onAccepted: () => undefined,
  onUnknownPeerGone: () => undefined,
};
const DIGEST = new Uint8Array(32).fill(6);
const SNAPSHOT: SnapshotInfo = {
  partition: 1,
  index: 9,
  term: 2,
  timestamp: 5,
  digest: DIGEST,
  nextOffset: 4,
  bytes: 3_000_000,
  stateDigest: DIGEST,
  fileDigest: DIGEST,
  stateKeys: 2,
  namedKeys: 1,
};

function batchOf(bytes: number): EntryBody {
  const payload = encodeBatch([submissionOf(new Uint8Array(bytes).fill(5))]);
  return { term: 1, type: 'batch', timestamp: 1, firstOffset: 1, count: 1, payload };
}

function noOp(): EntryBody {
  return { term: 1, type: 'no-op', timestamp: 1, firstOffset: 1, count: 0, payload: new Uint8Array(0) };
}

const HANDLER: PeerRequestHandler = {
  logEnd: async (partition) => ({
    last: { index: 10 * partition, term: 2 },
    firstIndex: 3,
    claim: { index: 12, term: 2 },
    electors: [N1, N2],
    leads: false,
  }),
  entries: async () => [noOp()],
  damagedCopy: async ({ index }) => (index === 5 ? { seed: 7, bytes: Uint8Array.of(1, 2, 3) } : undefined),
  committedOffset: async (partition) => (partition === 1 ? 77 : undefined),
  snapshots: async () => [SNAPSHOT],
  keys: async () => ({ rows: new Uint8Array(0), next: undefined, spanRows: 0 }),
  snapshotBytes: async ({ length }) => new Uint8Array(length).fill(9),
};

interface Answering {
  readonly server: PeerServer;
  readonly events: RpcEvent[];
}

/** n2's peer port. */
async function answeringAt(
  t: TestContext,
  handler: Partial<PeerRequestHandler> = {},
  options: { serves?: boolean } = {},
): Promise<Answering> {
  const events: RpcEvent[] = [];
  const server = await PeerServer.listen({
    address: `127.0.0.1:${(await freePorts(1))[0]}`,
    credentials: ServerCredentials.createInsecure(),
    log: (event) => events.push(event),
    introduce: () => ({ kind: 'refused', refusal: { code: 'FORMING', detail: 'not in this test' } }),
    waitingFor: () => 'n3',
  });
  if (options.serves !== false) {
    const answers = { partitions: 2, handler: { ...HANDLER, ...handler } };
    server.serve({ ...SERVED, answers });
  }
  t.after(() => server.close());
  return { server, events };
}

interface Changes {
  readonly clusterId?: string;
  readonly incarnation?: string;
  readonly id?: NodeId;
  readonly to?: NodeId;
  readonly timeoutMs?: number;
}

/** The client for n1's requests to n2. */
function asking(t: TestContext, port: number, { to = N2, ...rest }: Changes = {}): GrpcPeerRequests {
  return askingBy(
    t,
    new PeerDirectory(rest.id ?? N1, [{ id: to, incarnation: '2'.repeat(32), peerAddress: `127.0.0.1:${port}`, memberSince: 0 }]),
    rest,
  );
}

function askingBy(t: TestContext, directory: PeerDirectory, changes: Omit<Changes, 'to'> = {}): GrpcPeerRequests {
  const requests = new GrpcPeerRequests({
    clusterId: CLUSTER,
    id: N1,
    incarnation: '1'.repeat(32),
    own: () => ({ memberSince: 0, ...ADDRESSES }),
    directory,
    credentials: credentials.createInsecure(),
    timeoutMs: 60_000,
    ...changes,
  });
  t.after(() => requests.close());
  return requests;
}

async function failsWith(code: PeerRequestErrorCode, message: RegExp, ask: () => Promise<unknown>): Promise<void> {
  await assert.rejects(ask, (error: unknown) => {
    assert.ok(error instanceof PeerRequestError, String(error));
    assert.equal(error.code, code, error.message);
    assert.match(error.message, message);
    return true;
  });
}

test('each request is answered by the handler of the target node', async (t) => {
  const asked: unknown[] = [];
  const { server } = await answeringAt(t, {
    entries: async (request) => {
      asked.push(request);
      return [noOp(), noOp()];
    },
    snapshotBytes: async (request) => {
      asked.push(request);
      return Uint8Array.of(1, 2, 3);
    },
  });
  const requests = asking(t, server.port);
  assert.deepEqual(await requests.logEnd(N2, 1), {
    last: { index: 10, term: 2 },
    firstIndex: 3,
    claim: { index: 12, term: 2 },
    electors: [N1, N2],
    leads: false,
  });
  assert.equal((await requests.entries(N2, { partition: 1, from: 5, to: 6, bytesMax: 1000 })).length, 2);
  assert.equal(await requests.committedOffset(N2, 1), 77);
  assert.equal(await requests.committedOffset(N2, 2), undefined);
  assert.deepEqual(await requests.snapshots(N2, 1), [SNAPSHOT]);
  const copy = await requests.damagedCopy(N2, { partition: 1, index: 5 });
  assert.deepEqual([copy?.seed, [...(copy?.bytes ?? [])]], [7, [1, 2, 3]]);
  assert.equal(await requests.damagedCopy(N2, { partition: 1, index: 6 }), undefined);
  const piece = await requests.snapshotBytes(N2, { partition: 1, index: 9, position: 100, length: 50 });
  assert.deepEqual(Uint8Array.from(piece), Uint8Array.of(1, 2, 3));
  assert.deepEqual(asked, [
    { partition: 1, from: 5, to: 6, bytesMax: 1000 },
    { partition: 1, index: 9, position: 100, length: 50 },
  ]);
});

test('the largest entry and the largest chunk arrive, and the handler is never asked for more than fits into a message', async (t) => {
  const asked: { to: number; bytesMax: number }[] = [];
  const largest = batchOf(8 * 1024 * 1024 - 200);
  const { server } = await answeringAt(t, {
    entries: async ({ to, bytesMax }) => {
      asked.push({ to, bytesMax });
      return [largest, { ...largest, firstOffset: 2 }];
    },
  });
  const requests = asking(t, server.port);
  const entries = await requests.entries(N2, { partition: 1, from: 1, to: Number.MAX_SAFE_INTEGER, bytesMax: Number.MAX_SAFE_INTEGER });
  assert.equal(entries.length, 1, 'what does not fit is asked for again');
  assert.equal(entries[0]?.payload.length, largest.payload.length);
  assert.deepEqual(asked, [{ to: PEER_APPEND_ENTRIES_MAX, bytesMax: READ_BYTES_MAX }]);
  const piece = await requests.snapshotBytes(N2, { partition: 1, index: 9, position: 0, length: 2 * SNAPSHOT_FETCH_BYTES });
  assert.equal(piece.length, SNAPSHOT_FETCH_BYTES);
});

test('the largest page of keys is transferred, and so is the request for a thin snapshot', async (t) => {
  const range = { partition: 1, after: 3, through: 9, first: Buffer.alloc(16, 1), last: Buffer.alloc(16, 3) };
  const page = { rows: Buffer.alloc((64 * 1024 + 1) * KEY_ROW_BYTES, 7), next: new Uint8Array(16).fill(2), spanRows: 10 ** 10 };
  const { server } = await answeringAt(t, {
    keys: async (request) => {
      assert.deepEqual({ ...request, first: Buffer.from(request.first), last: Buffer.from(request.last) }, range);
      return page;
    },
    snapshotBytes: async ({ isThin }) => Uint8Array.of(Number(isThin === true)),
  });
  const requests = asking(t, server.port);
  const { rows, next, spanRows } = await requests.keys(N2, range);
  assert.deepEqual([page.rows.equals(rows), next, spanRows], [true, page.next, page.spanRows]);
  assert.equal((await requests.snapshotBytes(N2, { partition: 1, index: 9, position: 0, length: 1, isThin: true }))[0], 1);
});

test('an oversized reply from a handler is truncated to what was requested', async (t) => {
  const { server } = await answeringAt(t, {
    entries: async () => [noOp(), noOp(), noOp()],
    snapshotBytes: async () => new Uint8Array(100),
    snapshots: async () => Array.from({ length: 40 }, (_, at) => ({ ...SNAPSHOT, index: 100 - at })),
  });
  const requests = asking(t, server.port);
  assert.equal((await requests.entries(N2, { partition: 1, from: 5, to: 6, bytesMax: 1000 })).length, 2);
  assert.equal((await requests.snapshotBytes(N2, { partition: 1, index: 9, position: 0, length: 10 })).length, 10);
  assert.equal((await requests.snapshots(N2, 1)).length, 16);
});

test('invalid peers are rejected with a reason, as on streams, and each is logged once', async (t) => {
  const { server, events } = await answeringAt(t);
  const ask = (changes: Changes): Promise<unknown> => asking(t, server.port, changes).logEnd(changes.to ?? N2, 1);
  await failsWith('REFUSED', /belongs to cluster dddddddddddd/, () => ask({ clusterId: 'd'.repeat(64) }));
  await failsWith('REFUSED', /n9 was removed/, () => ask({ id: 'n9' as NodeId }));
  await failsWith('REFUSED', /is incarnation 4{32}/, () => ask({ incarnation: '4'.repeat(32) }));
  await failsWith('REFUSED', /is incarnation 4{32}/, () => ask({ incarnation: '4'.repeat(32) }));
  await failsWith('REFUSED', /dialed n7 and reached n2/, () => ask({ to: 'n7' as NodeId }));
  await failsWith('UNREACHABLE', /n2 is not another node/, () => ask({ id: N2, incarnation: '2'.repeat(32) }));
  const codes = events.map((event) => (event.kind === 'peer-refused' ? event.refusal.code : event.kind));
  assert.deepEqual(codes, ['OTHER_CLUSTER', 'REMOVED', 'OTHER_INCARNATION', 'WRONG_NODE']);
});

test('before the bootstrap a node rejects requests with what it is waiting for, and does not log that', async (t) => {
  const { server, events } = await answeringAt(t, {}, { serves: false });
  await failsWith('REFUSED', /is not part of a cluster yet: waiting for n3/, () => asking(t, server.port).logEnd(N2, 1));
  assert.deepEqual(events, []);
});

test('a bootstrapped node reports that it has no handler yet', async (t) => {
  const { server } = await answeringAt(t, {}, { serves: false });
  server.serve(SERVED);
  await failsWith('FAILED', /does not serve requests yet/, () => asking(t, server.port).logEnd(N2, 1));
});

test('a request for a nonexistent partition never reaches the handler', async (t) => {
  const { server } = await answeringAt(t);
  const requests = asking(t, server.port);
  assert.deepEqual((await requests.logEnd(N2, 2)).last, { index: 20, term: 2 });
  await failsWith('REFUSED', /partition 3 of 2/, () => requests.logEnd(N2, 3));
});

test('the handler’s error is passed to the caller as the reason', async (t) => {
  const { server } = await answeringAt(t, { logEnd: async () => Promise.reject(new Error('the disk is on fire')) });
  const requests = asking(t, server.port);
  await failsWith('FAILED', /n2 cannot serve the request: the disk is on fire/, () => requests.logEnd(N2, 1));
  assert.equal(await requests.committedOffset(N2, 1), 77);
});

test('a request that causes an internal error is answered and logged, and crashes no process', async (t) => {
  const { server, events } = await answeringAt(t, { logEnd: async () => Promise.reject(new AssertionError('half a \ud83d character')) });
  await failsWith('FAILED', /the node failed to serve a request: half a . character/, () => asking(t, server.port).logEnd(N2, 1));
  assert.deepEqual(
    events.map(({ kind }) => kind),
    ['peer-refused'],
  );
});

test('a node rejects requests above its concurrency limit, and accepts them again when others finish', async (t) => {
  const release: (() => void)[] = [];
  const { server } = await answeringAt(t, {
    committedOffset: () => new Promise((resolve) => release.push(() => resolve(1))),
  });
  const requests = asking(t, server.port);
  const waiting = Array.from({ length: PEER_REQUESTS_PENDING_MAX }, () => requests.committedOffset(N2, 1));
  while (release.length < PEER_REQUESTS_PENDING_MAX) await new Promise((resolve) => setTimeout(resolve, 5));
  await failsWith('FAILED', /already serving 32 requests/, () => requests.logEnd(N2, 1));
  for (const done of release) done();
  assert.deepEqual(new Set(await Promise.all(waiting)), new Set([1]));
  assert.equal((await requests.logEnd(N2, 1)).firstIndex, 3);
});

test('a peer that is down, unknown or silent, and a closed client, each give their own code, and the peer is reached once it is back', async (t) => {
  const { server } = await answeringAt(t, { committedOffset: () => new Promise(() => undefined) });
  await failsWith('UNREACHABLE', /n9 is not another node/, () => asking(t, server.port).logEnd('n9' as NodeId, 1));
  await failsWith('TIMEOUT', /did not respond at 127.0.0.1:\d+ within 100 ms/, () =>
    asking(t, server.port, { timeoutMs: 100 }).committedOffset(N2, 1),
  );
  const requests = asking(t, server.port);
  const underWay = failsWith('CLOSED', /shutting down/, () => requests.committedOffset(N2, 1));
  requests.close();
  requests.close();
  await underWay;
  await failsWith('CLOSED', /shutting down/, () => requests.logEnd(N2, 1));

  const others = asking(t, server.port);
  assert.equal((await others.logEnd(N2, 1)).firstIndex, 3);
  await server.close();
  await failsWith('UNREACHABLE', /cannot be reached at 127.0.0.1/, () => others.logEnd(N2, 1));
  const back = await PeerServer.listen({
    address: `127.0.0.1:${server.port}`,
    credentials: ServerCredentials.createInsecure(),
    log: () => undefined,
    introduce: () => ({ kind: 'refused', refusal: { code: 'FORMING', detail: 'not in this test' } }),
    waitingFor: () => 'n3',
  });
  t.after(() => back.close());
  back.serve({ ...SERVED, answers: { partitions: 2, handler: HANDLER } });
  assert.equal((await others.logEnd(N2, 1)).firstIndex, 3);
});

test('the server rejects a garbage request, and the client rejects a garbage reply', async (t) => {
  const { server } = await answeringAt(t);
  const client = new Client(`127.0.0.1:${server.port}`, credentials.createInsecure());
  t.after(() => client.close());
  const { path, requestSerialize, responseDeserialize } = peerService.ask;
  const reply = await new Promise<Buffer | undefined>((resolve, reject) => {
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, Buffer.from('garbage'), (error, value) =>
      error === null ? resolve(value) : reject(error),
    );
  });
  const decoded = decodeAskReply(reply ?? Buffer.alloc(0), { kind: 'log-end', partition: 1 });
  assert.equal(decoded.kind === 'refused' && decoded.refusal.code, 'MALFORMED');

  const faultyServer = new Server();
  faultyServer.addService(
    { ask: peerService.ask },
    { ask: (_: unknown, callback: (error: null, value: Buffer) => void) => callback(null, Buffer.from('garbage')) },
  );
  const port = await new Promise<number>((resolve) => {
    faultyServer.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, bound) => resolve(bound));
  });
  t.after(() => faultyServer.forceShutdown());
  await failsWith('MALFORMED', /sent a malformed reply/, () => asking(t, port).logEnd(N2, 1));
});

test('a leader that is not yet in the member list is queried at its announced address, and a removed member is not queried', async (t) => {
  const { server } = await answeringAt(t);
  const book = new PeerDirectory(N1, [{ id: N2, incarnation: '2'.repeat(32), peerAddress: '127.0.0.1:1', memberSince: 0 }]);
  const requests = askingBy(t, book);
  await failsWith('UNREACHABLE', /cannot be reached/, () => requests.logEnd(N2, 1));
  book.setMembers([]);
  const stranger: PeerHello = {
    cluster: CLUSTER,
    node: N2,
    incarnation: '3'.repeat(32),
    protocolMin: 1,
    protocolMax: 1,
    to: N1,
    memberSince: 9,
    peerAddress: `127.0.0.1:${server.port}`,
    clientAddress: 'n:7401',
  };
  book.addUnknownPeer(stranger);
  assert.equal((await requests.logEnd(N2, 1)).firstIndex, 3);
  book.removeUnknownPeer(stranger);
  await failsWith('UNREACHABLE', /n2 is not another node/, () => requests.logEnd(N2, 1));
  book.setMembers([{ id: N2, incarnation: '2'.repeat(32), peerAddress: `127.0.0.1:${server.port}`, memberSince: 0 }]);
  assert.equal((await requests.logEnd(N2, 1)).firstIndex, 3);
  book.setMembers([]);
  await failsWith('UNREACHABLE', /n2 is not another node/, () => requests.logEnd(N2, 1));
});

test('transfers that take longer than the timeout complete while bytes arrive, and delay no query', async (t) => {
  useSteadyTime(t);
  const bytes = 200_000;
  const { server } = await answeringAt(t, {
    entries: async () => [batchOf(bytes)],
    damagedCopy: async () => ({ seed: 7, bytes: new Uint8Array(bytes) }),
  });
  const link = await FaultyLink.to(t, server.port);
  link.bytesPerSecond = 2 * bytes;
  const requests = asking(t, link.port, { timeoutMs: 1_000 });
  const pieceOf = async (partition: number) =>
    (await requests.snapshotBytes(N2, { partition, index: 9, position: 0, length: bytes })).length;
  const transfers = Promise.all([
    requests.entries(N2, { partition: 1, from: 1, to: 1, bytesMax: bytes }).then((entries) => entries.length),
    requests.damagedCopy(N2, { partition: 1, index: 5 }).then((copy) => copy?.bytes.length),
    ...[1, 2, 1, 2].map(pieceOf),
  ]);
  assert.equal(await Promise.race([transfers, requests.committedOffset(N2, 1)]), 77);
  assert.deepEqual(await transfers, [1, bytes, bytes, bytes, bytes, bytes]);
});

test('a transfer that stops in the middle times out, and the next one uses a new connection', async (t) => {
  useSteadyTime(t);
  const { server } = await answeringAt(t);
  const link = await FaultyLink.to(t, server.port);
  const requests = asking(t, link.port, { timeoutMs: 400 });
  const piece = (length: number) => requests.snapshotBytes(N2, { partition: 1, index: 9, position: 0, length });
  await piece(1);
  link.bytesPerSecond = 100_000;
  setTimeout(() => link.stall('backward'), 200);
  await failsWith('TIMEOUT', /did not respond at/, () => piece(SNAPSHOT_FETCH_BYTES));
  assert.equal((await piece(10)).length, 10);
  assert.equal(link.connections, 2);
});

test('only a few transfers are in flight, and those that wait fail together with them', async (t) => {
  useSteadyTime(t);
  let started = 0;
  const { server } = await answeringAt(t, { snapshotBytes: () => new Promise(() => started++) });
  const requests = asking(t, server.port, { timeoutMs: 1_000 });
  const piece = () => requests.snapshotBytes(N2, { partition: 1, index: 9, position: 0, length: 1 });
  const failures = Array.from({ length: 3 * PEER_TRANSFERS_MAX }, () => failsWith('TIMEOUT', /within 1000 ms/, piece));
  await until(() => started > 0);
  await Promise.all(failures);
  assert.equal(started, PEER_TRANSFERS_MAX);
});
